// Currencies, rule sets, game weights and rates. Everyone can read them, and operators add to them.
/** @import {Child} from '../lib/dom.js' */
/** @import {Currency, GameWeights, Params, RuleSet} from '../lib/types.js' */
import { createCurrency, createRuleSet, createWeights, editCeilings } from '../actions/setup.js';
import { getSome } from '../lib/api.js';
import { div } from '../lib/dom.js';
import { href } from '../lib/router.js';
import { can } from '../lib/session.js';
import { ruleSetFacts, weightFacts } from '../lib/setup.js';
import { hasStops } from '../lib/stops.js';
import { label, plural } from '../lib/text.js';
import { inform } from '../ui/dialog.js';
import { load, paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import { button, card, clipped, empty, facts, pageHeader, tabs } from '../ui/widgets.js';
import { ratesSection, setRateButton } from './rates.js';
import { ceilingCell } from './stops.js';

/** @param {() => unknown} create */
const copyButton = (create) => can('operate') && button('Copy', create, 'small');

/** @param {Currency[]} currencies */
const currencyTable = (currencies) => load(hasStops, (hasCeilings) =>
  div('card', table(currencies, [
    { title: 'Currency', cell: ({ code }) => code },
    { title: 'Decimal places', cell: ({ scale }) => scale, class: 'num' },
    { title: 'Smallest amount', class: 'num',
      cell: ({ scale }) => (scale === 0 ? '1' : `0.${'1'.padStart(scale, '0')}`) },
    hasCeilings && { title: 'Maximum win', cell: (each) => ceilingCell(each.max_win, each.code), class: 'num' },
    hasCeilings && { title: 'Maximum daily loss', cell: (each) => ceilingCell(each.max_loss, each.code), class: 'num' },
    hasCeilings && can('operate') &&
      { title: '', cell: (each) => button('Change ceilings', () => editCeilings(each), 'small'), class: 'actions' },
  ], empty('No currencies', 'Money needs one before it can move.', 'settings'), { stacked: hasCeilings })));

/** @param {RuleSet[]} sets */
const ruleSetCards = (sets) => sets.length === 0
  ? div('card', empty('No rule sets', 'Without one, a higher limit waits for 24 hours.', 'settings'))
  : div('columns halves', sets.map((set) =>
    card(set.id, facts(ruleSetFacts(set)), copyButton(() => createRuleSet(set)))));

/** @param {GameWeights[]} sets */
const weightsTable = (sets) =>
  div('card', table(sets, [
    { title: 'Name', cell: ({ id }) => clipped(id) },
    { title: 'Rules', cell: ({ rules }) => plural(rules.length, 'rule') },
    { title: 'Other games count', cell: (set) => `${set.default}%`, class: 'num' },
    { title: '', class: 'actions', cell: (set) => [
      button('Show', () => inform(`Game weights ${set.id}`, facts(weightFacts(set))), 'small'),
      copyButton(() => createWeights(set)),
    ] },
  ], empty('No game weights', 'Without them, every stake counts in full towards wagering.', 'settings')));

/**
 * `name` is also the list's path.
 * @type {{name: string, action: string, create: () => unknown, render: (items: any[]) => Child}[]}
 */
const SECTIONS = [
  { name: 'currencies', action: 'Create currency', create: createCurrency, render: currencyTable },
  { name: 'rule-sets', action: 'Create rule set', create: createRuleSet, render: ruleSetCards },
  { name: 'game-weights', action: 'Create game weights', create: createWeights, render: weightsTable },
];

/** @param {Params} params */
export function setupPage(params) {
  const section = SECTIONS.find(({ name }) => name === params.section) ?? SECTIONS[0];
  const member = section.name.replace('-', '_');
  const current = params.section === 'rates' ? 'rates' : section.name;
  const sections = tabs([...SECTIONS.map(({ name }) => name), 'rates'].map((name) =>
    ({ text: label(name), href: href('setup', { section: name }), current: name === current })));
  if (current === 'rates') {
    const below = 'Reports use these rates to add up currencies. The ledger never converts.';
    return [pageHeader('Setup', { below, actions: setRateButton() }), sections, ratesSection(params)];
  }
  return [
    pageHeader('Setup', {
      below: 'Only an operator can add to this list. Nothing in it can be removed, and only a currency’s ceilings can be changed.',
      actions: can('operate') && button(section.action, section.create, 'primary'),
    }),
    sections,
    paged((after) => getSome(`/${section.name}`, member, { after, limit: 50 }),
      (page) => section.render(page[member])),
  ];
}

// Creates currencies, rule sets and game weights. They need an operator. Only a currency's ceilings can be changed.
/** @import {Child} from '../lib/dom.js' */
/** @import {Currency, GameWeights, Limit, Params, RuleSet} from '../lib/types.js' */
import { editableAmount, formatMoney, isZero, parseAmount, toUnits } from '../lib/amount.js';
import { path } from '../lib/api.js';
import { currencyCodes, principalIds } from '../lib/catalogue.js';
import { div, h } from '../lib/dom.js';
import { ruleSetFacts, weightFacts } from '../lib/setup.js';
import { hasStops } from '../lib/stops.js';
import { perform } from '../ui/dialog.js';
import { NAME_PATTERN, amountField, checkbox, field, input, labelled, select } from '../ui/form.js';
import { repeated, rowsOf } from '../ui/repeated.js';

const HOUR_S = 3600;
const TAKEN = { already_exists: 'This name is taken. Choose another.' };

/**
 * @param {string} name
 * @param {number} max
 * @param {number | undefined} value
 * @param {{required?: boolean, step?: string, placeholder?: string}} [attrs]
 */
const number = (name, max, value, attrs = { required: true }) =>
  input(name, { type: 'number', min: 0, max, value, ...attrs });

const nameField = () => field('Name', input('id', { required: true, pattern: NAME_PATTERN }),
  'Up to 64 letters, digits and . _ : - without spaces.');

/** @type {{name: 'max_win' | 'max_loss', title: string, hint: string, risk: string}[]} */
const CEILINGS = [
  { name: 'max_win', title: 'Maximum win', hint: 'A larger win is held for review.',
    risk: 'Without a maximum win, no win is held for its size alone.' },
  { name: 'max_loss', title: 'Maximum daily loss', hint: 'Wins are held once a provider has paid this much more than it has taken since midnight UTC.',
    risk: 'Without a maximum daily loss, a broken game or a leaked key can pay any amount.' },
];

/** @param {Partial<Currency>} currency */
const ceilingFields = (currency) => div('fields', CEILINGS.map(({ name, title, hint }) =>
  field(title, input(name, { inputmode: 'decimal', placeholder: 'No ceiling', value: currency[name] && editableAmount(currency[name]) }), hint)));

/**
 * Only the ceilings that differ from the currency's, so that a colleague's change of the other one stands.
 * @param {Params} values
 * @param {Partial<Currency> & {code: string}} currency
 */
function changedCeilings(values, currency) {
  const wanted = CEILINGS.map((each) => ({ ...each, amount: values[each.name] ? parseAmount(values[each.name]) : undefined }));
  if (wanted.some(({ name, amount }) => name === 'max_loss' && amount && isZero(amount))) {
    throw new Error('The maximum daily loss cannot be zero. To hold every win, set a stop.');
  }
  const unitsOf = (/** @type {string=} */ amount) => amount && toUnits(amount);
  const changed = wanted.filter(({ name, amount }) => unitsOf(amount) !== unitsOf(currency[name]));
  return {
    body: Object.fromEntries(changed.map(({ name, amount }) => [name, amount ?? 'none'])),
    facts: changed.map(({ title, amount }) => /** @type {[string, string]} */ ([title, amount ? formatMoney(amount, currency.code) : 'No ceiling'])),
    warnings: wanted.filter(({ amount }) => !amount).map(({ risk }) => risk),
  };
}

export async function createCurrency() {
  const hasCeilings = await hasStops();
  return perform({
    title: 'Create currency',
    effect: 'A currency can never be removed, and its code and decimal places can never be changed.',
    success: 'Currency created.',
    errors: { already_exists: 'This currency exists already.' },
    fields: [
      div('fields',
        field('Code', input('code', { required: true, pattern: '[\\w.:\\-]{1,12}', placeholder: 'USD' }),
          'As providers send it. Capital letters matter.'),
        field('Decimal places', number('scale', 9, 5), 'Providers send up to 5 for euros, and 8 for bitcoin.')),
      hasCeilings && ceilingFields({}),
    ],
    async prepare({ code, scale, ...values }) {
      const twin = (await currencyCodes()).find((each) => each.toLowerCase() === code.toLowerCase());
      if (twin === code) throw new Error('This currency exists already.');
      const { body, facts, warnings } = changedCeilings(values, { code });
      return {
        call: { method: 'POST', path: '/currencies', body: { code, scale: Number(scale), ...body } },
        facts: [['Code', code], ['Decimal places', scale], ...facts],
        warnings: [...twin ? [`${twin} exists already. ${code} would be a separate currency.`] : [], ...hasCeilings ? warnings : []],
      };
    },
  });
}

/** @param {Currency} currency */
export const editCeilings = (currency) => perform({
  title: 'Change ceilings',
  effect: `They apply at once to each provider that has no ceiling of its own for ${currency.code}, and each shard allows the whole amount. ` +
    'Today’s earlier losses count. Wins that are held already stay held.',
  success: 'Ceilings changed.',
  fields: ceilingFields(currency),
  prepare(values) {
    const { body, facts, warnings } = changedCeilings(values, currency);
    if (facts.length === 0) throw new Error('Nothing has been changed.');
    return { call: { method: 'PATCH', path: path`/currencies/${currency.code}`, body }, facts: [['Currency', currency.code], ...facts], warnings };
  },
});

/**
 * @param {string[]} currencies
 * @param {NonNullable<RuleSet['default_limits']>[number]} [limit]
 * @returns {Child}
 */
const limitFields = (currencies, limit) => [
  field('Kind', select('kind', labelled(['deposit', 'stake', 'loss', 'net_deposit']), limit?.kind)),
  field('Period', select('period', labelled(['day', 'week', 'month']), limit?.period)),
  amountField(limit && editableAmount(limit.amount)),
  field('Currency', select('currency', [['', 'Choose…'], ...currencies], limit?.currency,
    { required: true })),
];

/**
 * @param {Params} values
 * @returns {RuleSet}
 */
const ruleSetOf = (values) => ({
  id: values.id,
  cooling_off_s: Math.round(Number(values.cooling_off) * HOUR_S),
  confirm_increase: !!values.confirm_increase,
  withdrawals_no_expiry: !!values.withdrawals_no_expiry,
  ...(values.return_wait && { return_wait_s: Math.round(Number(values.return_wait) * HOUR_S) }),
  ...(values.max_wagering && { max_wagering: Number(values.max_wagering) }),
  default_limits: rowsOf(values).map(({ kind, period, currency, amount }) =>
    /** @type {Limit} */ ({ kind, period, currency, amount: parseAmount(amount) })),
});

/** @param {Partial<RuleSet>} [model] Its terms fill the form. */
export async function createRuleSet(model = {}) {
  const currencies = await currencyCodes();
  const { cooling_off_s: coolingOff = 24 * HOUR_S, return_wait_s: wait } = model;
  return perform({
    title: 'Create rule set',
    effect: 'One jurisdiction’s terms for limits and self-exclusions. They apply to the players ' +
      'who are given this rule set, and can never be changed.',
    success: 'Rule set created.',
    errors: TAKEN,
    fields: [
      nameField(),
      div('fields',
        field('Cooling-off (hours)',
          number('cooling_off', 8784, coolingOff / HOUR_S, { required: true, step: 'any' }),
          'Before a limit rises or ends.'),
        field('Return wait (hours)',
          number('return_wait', 8784, wait && wait / HOUR_S, { step: 'any', placeholder: 'None' }),
          'If set, a self-exclusion ends only this long after the player asks.'),
        field('Highest wagering',
          number('max_wagering', 200, model.max_wagering, { placeholder: 'Any' }), 'Times a bonus.')),
      checkbox('A higher limit needs confirmation after the wait', 'confirm_increase',
        model.confirm_increase),
      checkbox('Withdrawals never expire', 'withdrawals_no_expiry', model.withdrawals_no_expiry),
      repeated('Default limit', 16, model.default_limits, (each) => limitFields(currencies, each)),
    ],
    prepare(values) {
      const body = ruleSetOf(values);
      return {
        call: { method: 'POST', path: '/rule-sets', body },
        facts: [['Name', body.id], ...ruleSetFacts(body)],
      };
    },
  });
}

/**
 * @param {string[]} providers
 * @param {GameWeights['rules'][number]} [rule]
 * @returns {Child}
 */
const ruleFields = (providers, rule) => [
  field('Provider', select('provider', [['', 'Choose…'], ...providers], rule?.provider,
    { required: true })),
  field('Game', input('game', { placeholder: 'All', value: rule?.game })),
  field('Counts (%)', number('percent', 100, rule?.percent)),
];

/** @param {GameWeights} [model] Its weights fill the form. */
export async function createWeights(model) {
  const providers = await principalIds('provider');
  return perform({
    title: 'Create game weights',
    effect: 'How much of a stake counts towards a bonus’s wagering: at 10%, a bet of 5.00 counts ' +
      'as 0.50. At 0%, bonus funds cannot pay for the game. The weights can never be changed.',
    success: 'Game weights created.',
    errors: TAKEN,
    fields: [
      nameField(),
      field('Other games count (%)', number('default', 100, model?.default ?? 100)),
      repeated('Rule', 1000, model?.rules, (rule) => ruleFields(providers, rule)),
      h('small', {}, 'A game’s rule comes before its provider’s.'),
    ],
    prepare(values) {
      const rules = rowsOf(values).map(({ provider, game, percent }) =>
        ({ provider, ...(game && { game }), percent: Number(percent) }));
      const body = { id: values.id, default: Number(values.default), rules };
      return {
        call: { method: 'POST', path: '/game-weights', body },
        facts: [['Name', body.id], ...weightFacts(body)],
      };
    },
  });
}

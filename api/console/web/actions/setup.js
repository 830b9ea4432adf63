// Creates currencies, rule sets and game weights. They need an operator, and can never be changed.
/** @import {Child} from '../lib/dom.js' */
/** @import {GameWeights, Limit, Params, RuleSet} from '../lib/types.js' */
import { editableAmount, parseAmount } from '../lib/amount.js';
import { currencyCodes, principalIds } from '../lib/catalogue.js';
import { div, h } from '../lib/dom.js';
import { ruleSetFacts, weightFacts } from '../lib/setup.js';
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

export const createCurrency = () => perform({
  title: 'Create currency',
  effect: 'A currency can never be changed or removed.',
  success: 'Currency created.',
  errors: { already_exists: 'This currency exists already.' },
  fields: div('fields',
    field('Code', input('code', { required: true, pattern: '[\\w.:\\-]{1,12}', placeholder: 'USD' }),
      'As providers send it. Capital letters matter.'),
    field('Decimal places', number('scale', 9, 5), 'Providers send up to 5 for euros, and 8 for bitcoin.')),
  async prepare({ code, scale }) {
    const twin = (await currencyCodes()).find((each) => each.toLowerCase() === code.toLowerCase());
    if (twin === code) throw new Error('This currency exists already.');
    return {
      call: { method: 'POST', path: '/currencies', body: { code, scale: Number(scale) } },
      facts: [['Code', code], ['Decimal places', scale]],
      warnings: twin ? [`${twin} exists already. ${code} would be a separate currency.`] : [],
    };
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

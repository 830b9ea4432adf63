// Exchange rates, and the total of all currencies in one.
/** @import {Params, Report, Row, Rate} from '../lib/types.js' */
import { formatAmount, isNationalCurrency, rounded } from '../lib/amount.js';
import { get } from '../lib/api.js';
import { div, fill, h } from '../lib/dom.js';
import { href } from '../lib/router.js';
import { addDays, today } from '../lib/time.js';
import { select } from './form.js';
import { load } from './load.js';
import { table } from './table.js';
import { card, empty, money, stats } from './widgets.js';

const STORED = 'florin.reporting-currency';
export const RATE_AGE_DAYS = 7;

/**
 * @param {string} from
 * @param {string} to
 * @returns {Promise<Rate[]>} Oldest first.
 */
export async function readRates(from, to) {
  const rates = [];
  for (let after; after !== null; ) {
    /** @type {{rates: Rate[], next: string | null}} */
    const page = await get('/rates', { from, to, after, limit: 1000 });
    rates.push(...page.rates);
    after = page.next;
  }
  return rates;
}

/**
 * @param {Rate[]} rates
 * @returns {{name: string, rates: Rate[]}[]} Named as in "GBP per EUR".
 */
export function ratePairs(rates) {
  const nameOf = (/** @type {Rate} */ { base, currency }) => `${currency} per ${base}`;
  return [...new Set(rates.map(nameOf))].sort()
    .map((name) => ({ name, rates: rates.filter((rate) => nameOf(rate) === name) }));
}

/**
 * The one that this browser last chose, or else the base of the first rate. A coin such as BTC is a base only
 * because it is worth more.
 * @param {string[]} currencies
 * @returns {Promise<string | undefined>} None if there are no rates.
 */
export async function reportingCurrency(currencies) {
  if (currencies.length < 2) return undefined;
  /** @type {{rates: Rate[]}} */
  const { rates } = await get('/rates', { limit: 1000 });
  if (rates.length === 0) return undefined;
  const codes = [...rates.map(({ base }) => base), ...rates.map(({ currency }) => currency)];
  return currencies.find((code) => code === localStorage.getItem(STORED)) ?? codes.find(isNationalCurrency) ?? codes[0];
}

/**
 * @param {Params} query A period, its zone, segments and `in`.
 * @returns {Promise<{figures: [string, string][], rates: Rate[]}>}
 */
export async function readTotal(query) {
  /** @type {Row[]} */
  const rows = [];
  for (const name of ['ggr', 'payments', 'liability']) {
    /** @type {Report} */
    const report = await get(`/reports/${name}`, { ...query, group_by: 'currency' });
    rows.push(report.rows[0] ?? {});
  }
  const [{ ggr = '0', ngr = '0' }, { net = '0' }, { closing = '0', exchange_difference: difference = '0' }] = rows;
  return {
    figures: [['Total GGR', ggr], ['Total NGR', ngr], ['Total net payments', net],
      ['Total liability', closing], ['Exchange difference', difference]],
    rates: await readRates(addDays(query.from, -1 - RATE_AGE_DAYS), [query.to, today(query.tz)].sort()[0]),
  };
}

/**
 * @param {Rate[]} rates
 * @param {Params} period
 */
function rateSummary(rates, { from }) {
  /** @param {Rate} [rate] */
  const dated = (rate) => rate && [formatAmount(rate.rate), ' ', h('small', 'muted', rate.date)];
  return table(ratePairs(rates), [
    { title: 'Rate', cell: ({ name }) => name },
    { title: 'At the start', class: 'num wrap', cell: (pair) => dated(pair.rates.findLast(({ date }) => date < from)) },
    { title: 'At the end', class: 'num wrap', cell: (pair) => dated(pair.rates.at(-1)) },
  ]);
}

/**
 * Nothing for a ledger with one currency.
 * @param {string} title
 * @param {string[]} currencies
 * @param {Params} query A period, its zone and segments.
 */
export function totalCard(title, currencies, query) {
  if (currencies.length < 2) return undefined;
  const link = h('a', { href: href('setup', { section: 'rates', month: query.to.slice(0, 7) }) }, 'Daily rates');
  const choice = div('slot');

  /** @param {string | undefined} code */
  function show(code) {
    if (!code) return empty('No exchange rates', 'With them, this shows one total for all currencies.', 'report');
    const figures = div('slot');
    const control = select('', currencies, code, { 'aria-label': 'Total in' });
    const draw = () => fill(figures, load(() => readTotal({ ...query, in: control.value }), (total) => [
      stats(total.figures.map(([name, amount]) => [name, money(rounded(amount, control.value), control.value)])),
      rateSummary(total.rates, query),
      h('p', 'note', 'Each day’s movements count at that day’s rate, and the liability at the last ' +
        'day’s. The exchange difference is what the rates have added to the liability.'),
    ]));
    control.addEventListener('change', () => {
      localStorage.setItem(STORED, control.value);
      draw();
    });
    fill(choice, control);
    draw();
    return figures;
  }

  return card(title, load(() => reportingCurrency(currencies), show), [link, choice]);
}

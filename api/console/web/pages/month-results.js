// What a month earned, beside the month before.
/** @import {Params, Report, Row} from '../lib/types.js' */
import { formatMoney, isZero, rounded } from '../lib/amount.js';
import { get } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { addDays } from '../lib/time.js';
import { monthName } from '../ui/period.js';
import { card, empty, money, stats } from '../ui/widgets.js';

/** A title, its report and its column. */
const FIGURES = [
  ['Stakes', 'ggr', 'bets'], ['Wins', 'ggr', 'wins'], ['GGR', 'ggr', 'ggr'], ['Bonus cost', 'ggr', 'bonus_cost'],
  ['NGR', 'ggr', 'ngr'], ['Providers’ adjustments', 'ggr', 'adjustments'], ['Corrections', 'liability', 'corrections'],
  ['Written off', 'ggr', 'written_off'], ['Player liability', 'liability', 'closing'],
];

/** @typedef {{currency: string, promoWins: string, figures: {title: string, amount: string, before: string}[]}} Results */

/**
 * @param {Params} query A month, its zone and segments.
 * @returns {Promise<Record<string, Report>>} By the report's name.
 */
export async function readMonth(query) {
  const read = (/** @type {string} */ name) => get(`/reports/${name}`, { ...query, group_by: 'currency', limit: 1000 });
  return { ggr: await read('ggr'), liability: await read('liability') }; // a node runs only a few reports at once
}

/**
 * @param {Params} query
 * @param {Record<string, Report>} month From readMonth.
 * @returns {Promise<Results[]>} The currency with the most bets first.
 */
export async function readResults(query, month) {
  const to = addDays(query.from, -1);
  const before = await readMonth({ ...query, from: `${to.slice(0, 7)}-01`, to });
  /** @type {(reports: Record<string, Report>, name: string, currency: string) => Row} */
  const rowOf = (reports, name, currency) => reports[name].rows.find((row) => row.currency === currency) ?? {};
  const bets = (/** @type {string} */ currency) => rowOf(month, 'ggr', currency).bet_count ?? 0;
  const rows = [month, before].flatMap((reports) => [...reports.ggr.rows, ...reports.liability.rows]);
  return [...new Set(rows.map((row) => row.currency))].sort().sort((a, b) => bets(b) - bets(a)).map((currency) => ({
    currency,
    promoWins: rowOf(month, 'ggr', currency).promo_wins ?? '0',
    figures: FIGURES.map(([title, name, column]) =>
      ({ title, amount: rowOf(month, name, currency)[column] ?? '0', before: rowOf(before, name, currency)[column] ?? '0' })),
  }));
}

/**
 * @param {Results[]} results
 * @param {Params} query
 */
export function resultCards(results, query) {
  if (results.length === 0) return div('card', empty('No results', 'No money had moved by the end of this month.', 'report'));
  const earlier = monthName(addDays(query.from, -1).slice(0, 7)).split(' ')[0];
  /** @type {(amount: string, currency: string) => HTMLElement} A report without a row has given a bare 0. */
  const shown = (amount, currency) => money(amount === '0' ? rounded('0.000', currency) : amount, currency);
  return results.map(({ currency, promoWins, figures }) => card(`Results in ${currency}`, [
    div('results', stats(figures.map(({ title, amount, before }) =>
      [title, shown(amount, currency), [`${earlier}: `, shown(before, currency)]]))),
    h('p', 'note', 'GGR is stakes less wins. NGR is GGR less the bonus cost',
      !isZero(promoWins) && ` and promotional wins of ${formatMoney(promoWins, currency)}`,
      '. Adjustments, corrections and write-offs are not deducted. A positive adjustment or correction was paid to players.'),
  ]));
}

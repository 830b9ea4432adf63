// The exchange rates of one month, as a section of Setup.
/** @import {Params, Rate} from '../lib/types.js' */
import { formatAmount, parseAmount } from '../lib/amount.js';
import { currencyCodes } from '../lib/catalogue.js';
import { div, h } from '../lib/dom.js';
import { can } from '../lib/session.js';
import { addDays, today } from '../lib/time.js';
import { staffButton } from '../ui/access.js';
import { inform, perform } from '../ui/dialog.js';
import { dateInput, field, filtered, input, select } from '../ui/form.js';
import { load } from '../ui/load.js';
import { MONTH_PATTERN, lastDay, recentMonths } from '../ui/period.js';
import { RATE_AGE_DAYS, ratePairs, readRates, reportingCurrency } from '../ui/rates.js';
import { table } from '../ui/table.js';
import { button, empty, notice } from '../ui/widgets.js';

const DAYS_AHEAD_MAX = 31;

async function setRate() {
  const codes = await currencyCodes();
  const options = [['', 'Choose…'], ...codes];
  const day = dateInput('date', today());
  day.required = true;
  return perform({
    title: 'Set rate',
    effect: `Converted reports use this rate on its day, and on up to ${RATE_AGE_DAYS} further days that have no newer ` +
      'rate. After that, they need a new one. No balance changes.',
    success: 'Rate set.',
    done: (/** @type {{warnings?: string[]}} */ { warnings }) =>
      warnings && inform('Check the rate', warnings.map((text) => notice('warn', text))),
    fields: div('fields',
      field('Date', day),
      field('One unit of', select('base', options, await reportingCurrency(codes), { required: true })),
      field('Costs', input('rate', { required: true, inputmode: 'decimal', placeholder: '0.8543' })),
      field('In currency', select('currency', options, '', { required: true }))),
    async prepare({ date, base, currency, rate: typed }) {
      if (base === currency) throw new Error('Choose two different currencies.');
      const rate = parseAmount(typed);
      const former = (await readRates(date, date)).filter((each) =>
        [each.base, each.currency].every((code) => code === base || code === currency));
      return {
        call: { method: 'POST', path: '/rates', body: { base, rates: [{ date, currency, rate }] } },
        facts: [['Date', date], ['Rate', `1 ${base} = ${formatAmount(rate)} ${currency}`]],
        warnings: former.map((each) =>
          `This replaces 1 ${each.base} = ${formatAmount(each.rate)} ${each.currency}, also in past reports.`),
      };
    },
  });
}

export const setRateButton = () => (can('operate') ? button('Set rate', setRate, 'primary')
  : staffButton('corrections', 'Set rate', setRate, 'primary'));

/** @param {Rate[]} rates */
const rateTable = (rates) =>
  table([...new Set(rates.map(({ date }) => date))].reverse(), [
    { title: 'Date', cell: (date) => h('time', {}, date) },
    ...ratePairs(rates).map((pair) => ({
      title: pair.name,
      amount: (/** @type {string} */ day) => pair.rates.find(({ date }) => date === day)?.rate,
    })),
  ], empty('No rates in this month', 'Reports need them to add up several currencies.', 'settings'));

/** @param {Params} params */
export const ratesSection = (params) =>
  filtered(field('Month', select('month', recentMonths(addDays(today(), DAYS_AHEAD_MAX + 1)),
    params.month ?? today().slice(0, 7))), ({ month }) => div('card',
    MONTH_PATTERN.test(month) ? load(() => readRates(`${month}-01`, lastDay(month)), rateTable)
      : empty('Choose a month', 'This link has none.', 'alert'),
    h('p', 'note', 'A day without a rate takes the latest one of the 7 days before it. For a file, ' +
      'such as the European Central Bank’s, use ', h('code', {}, 'florinctl rates import'), '.')));

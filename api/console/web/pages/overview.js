// Today's figures, a chart of the last 30 days or of a young ledger's hours, what needs attention, and
// the newest transactions.
/** @import {Entry, Params, Report, Row} from '../lib/types.js' */
import { formatIn, isZero } from '../lib/amount.js';
import { get } from '../lib/api.js';
import { currencyCodes, listShards } from '../lib/catalogue.js';
import { div, h } from '../lib/dom.js';
import { readCluster, warningsOf } from '../lib/health.js';
import { href } from '../lib/router.js';
import { plural } from '../lib/text.js';
import { addDays, formatDay, formatTime, today, zone } from '../lib/time.js';
import { barChart } from '../ui/chart.js';
import { countBadge } from '../ui/counts.js';
import { entryTable } from '../ui/entries.js';
import { filtered, shardOptions, switcher } from '../ui/form.js';
import { load } from '../ui/load.js';
import { totalCard } from '../ui/rates.js';
import { rememberedSegmentFields, rememberedSegments, segmentLink, segmentNotice, segmentQuery } from '../ui/segments.js';
import { button, card, empty, money, muted, pageHeader, stats } from '../ui/widgets.js';
import { QUEUES } from './attention.js';
import { failingRows } from './failing.js';
import { losingNotices } from './stops.js';

const DAYS = 30;
const HOUR_MS = 3_600_000;
const YOUNG_HOURS = 48;
const HOURS_MIN = 6; // so that the first hour's bars do not stand alone
const LIVE_ENTRIES = 10;

/** @param {number} days Up to and including today. */
const recentPeriod = (days) => ({ from: addDays(today(), 1 - days), to: today(), tz: zone() });

/**
 * @param {string} name
 * @param {number} days
 * @param {Params} query
 */
async function recentRows(name, days, query) {
  /** @type {Report} */
  const { rows } = await get(`/reports/${name}`, { ...recentPeriod(days), limit: 1000, ...query });
  return rows;
}

/**
 * All currencies, the one with the most bets first.
 * @param {Params} segments
 */
async function rankedCurrencies(segments) {
  const [codes, played] = await Promise.all([
    currencyCodes(),
    recentRows('ggr', DAYS, segments).catch(() => []), // the figures below report the error
  ]);
  played.sort((a, b) => b.bet_count - a.bet_count);
  return [...new Set([...played.map((row) => row.currency), ...codes])];
}

/** @param {Params} filter A currency and segments. */
function todaysFigures(filter) {
  const read = () => Promise.all(['ggr', 'payments', 'liability'].map(async (name) =>
    (await recentRows(name, 1, { ...filter, group_by: 'currency' }))[0] ?? {}));
  const figure = (amount = '0') => money(amount, filter.currency);
  return div('card', load(read, ([ggr, payments, liability]) => stats([
    ['Stakes today', figure(ggr.bets), plural(ggr.bet_count ?? 0, 'bet')],
    [
      'GGR today',
      figure(ggr.ggr),
      ggr.rtp ? `RTP ${ggr.rtp}%` : 'Stakes less wins',
    ],
    ['Deposits today', figure(payments.deposits), plural(payments.deposit_count ?? 0, 'deposit')],
    ['Player liability', figure(liability.closing),
      isZero(liability.held) ? 'Nothing held' : `${formatIn(liability.held, filter.currency)} held`],
  ]), 10_000));
}

/** @param {(string | undefined)[]} shards Whether none has an entry that is two days old. */
async function isYoung(shards) {
  const before = new Date(Date.now() - YOUNG_HOURS * HOUR_MS).toISOString();
  const positions = await Promise.all(shards.map((shard) => get('/ledger/position', { shard, before })));
  return positions.every(({ seq }) => seq === 0);
}

/** @typedef {{label: string, row?: Row}} Bar */

/**
 * @param {Row[]} rows
 * @returns {Bar[]}
 */
const dailyBars = (rows) => Array.from({ length: DAYS }, (_, i) => addDays(today(), i + 1 - DAYS))
  .map((day) => ({ label: formatDay(day), row: rows.find((row) => row.day === day) }));

/**
 * From the first hour with play up to the present one.
 * @param {Row[]} rows Oldest first, and at least one.
 * @returns {Bar[]}
 */
function hourlyBars(rows) {
  const startOf = (/** @type {Row} */ row) => Date.parse(row.hour);
  const first = startOf(rows[0]);
  const played = 1 + Math.floor((Math.max(Date.now(), ...rows.map(startOf)) - first) / HOUR_MS);
  const length = Math.max(played, HOURS_MIN);
  return Array.from({ length }, (_, i) => first + (played - length + i) * HOUR_MS).map((start) => {
    const [date, clock] = formatTime(start).split(' ');
    return {
      label: `${date === today() ? '' : `${formatDay(date)}, `}${clock.slice(0, 5)}`,
      row: rows.find((row) => startOf(row) >= start && startOf(row) < start + HOUR_MS),
    };
  });
}

/**
 * @param {Params} filter A currency and segments.
 * @param {(string | undefined)[]} shards
 * @returns {Promise<{title: string, bars: Bar[]}>}
 */
async function readChart(filter, shards) {
  // The days will do if hours cannot be had. They report any other error.
  const hours = await isYoung(shards).then((young) => (young ? recentRows('ggr', 3, { ...filter, group_by: 'hour' }) : [])).catch(() => []);
  if (hours.length > 0) return { title: 'By the hour', bars: hourlyBars(hours) };
  const days = await recentRows('ggr', DAYS, { ...filter, group_by: 'day' });
  return { title: `Last ${DAYS} days`, bars: days.length > 0 ? dailyBars(days) : [] };
}

/**
 * @param {Params} filter A currency and segments.
 * @param {(string | undefined)[]} shards
 */
function chartCard(filter, shards) {
  const heading = h('h2', {}, 'Stakes and GGR');
  const chart = load(() => readChart(filter, shards), ({ title, bars }) => {
    heading.textContent = title;
    if (bars.length === 0) return empty('No bets yet', 'Stakes and GGR will appear here.', 'report');
    return barChart(bars.map(({ label }) => label), [
      { name: 'Stakes', values: bars.map(({ row }) => row?.bets ?? '0') },
      { name: 'GGR', values: bars.map(({ row }) => row?.ggr ?? '0') },
    ], filter.currency);
  }, 30_000);
  return h('section', { class: 'card', 'aria-label': 'Stakes and GGR' },
    h('header', {}, heading, h('a', { href: href('reports', segmentLink(filter)) }, 'Open report')), chart);
}

/**
 * @param {string} address
 * @param {string} title
 * @param {string} text
 * @param {HTMLElement} count
 */
const attentionItem = (address, title, text, count) =>
  h('a', { class: 'attention', href: address }, div({}, h('strong', {}, title), muted(text)), count);

/** @param {(string | undefined)[]} shards */
function attention(shards) {
  const warnings = () => Promise.all(shards.map((shard) =>
    readCluster(shard).then(warningsOf, () => ['No node responded.'])));
  return [
    failingRows(),
    attentionItem(href('approvals'), 'Approvals', 'Not covered by an allowance', countBadge(['approvals'], { inFull: true })),
    ...QUEUES.map(({ name, title, summary }) =>
      attentionItem(href('attention', { queue: name }), title, summary, countBadge([name], { inFull: true }))),
    load(warnings, (byShard) => {
      const all = byShard.flat();
      const shard = shards[byShard.findIndex((found) => found.length > 0)];
      return attentionItem(href('cluster', { shard }),
        shard ? `Shard ${shard}` : 'Cluster warnings',
        all[0] ?? 'All nodes are connected', h('span', `badge ${all.length === 0 ? 'plain' : 'warn'}`, all.length));
    }, 5000),
  ];
}

/**
 * Polls the end of the ledger. Unlike the stream, this costs the same at any rate of bets.
 * @param {string | undefined} shard
 * @returns {Promise<Entry[]>}
 */
async function newestEntries(shard) {
  const { seq } = await get('/ledger/position', { shard });
  const from = Math.max(1, seq + 1 - LIVE_ENTRIES);
  return (await get('/ledger', { shard, from, limit: LIVE_ENTRIES })).entries.reverse();
}

/**
 * @param {(string | undefined)[]} shards
 * @param {HTMLElement | false} shardChoice
 */
function liveTransactions(shards, shardChoice) {
  /** @type {Entry[]} */
  let entries = [];
  let paused = false;
  const toggle = button('Pause', () => {
    paused = !paused;
    toggle.textContent = paused ? 'Resume' : 'Pause';
  }, 'small');
  const read = async () => {
    if (!paused) entries = (await Promise.all(shards.map(newestEntries))).flat();
    return entries.sort((a, b) => b.at.localeCompare(a.at)).slice(0, LIVE_ENTRIES);
  };
  const ifEmpty = empty('No transactions yet', 'New ledger entries appear here as they happen.');
  const list = load(read, (newest) => entryTable(newest, ifEmpty), 2000);
  return card('Live transactions', list, [shardChoice, toggle]);
}

/** @param {Params} params */
export function overviewPage(params) {
  const read = () => Promise.all([rankedCurrencies(rememberedSegments(params)), listShards()]);
  const overview = load(read, ([currencies, shards]) => {
    const currency = params.currency ?? currencies[0] ?? '';
    const everyShard = shards.length ? shards.map(({ id }) => id) : [undefined];

    /** @param {Params} segments */
    function figures(segments) {
      const filter = { currency, ...segmentQuery(segments) };
      return [
        segmentNotice(filter),
        todaysFigures(filter),
        div('columns overview', chartCard(filter, everyShard), card('Needs attention', attention(everyShard))),
        totalCard(`All currencies, last ${DAYS} days`, currencies,
          { ...recentPeriod(DAYS), ...segmentQuery(segments) }),
      ];
    }

    const [segmentChoice, results] = filtered(rememberedSegmentFields(params), figures);
    return [
      pageHeader('Overview', {
        actions: div('filters-beside', segmentChoice, switcher('currency', currencies, currency)),
      }),
      results,
      liveTransactions(params.shard ? [params.shard] : everyShard,
        switcher('shard', [['', 'All shards'], ...shardOptions(shards)], params.shard)),
    ];
  });
  return div('slot', losingNotices(), overview);
}

// The parts of a player's page that answer "where is my win?": open rounds, totals and history.
/** @import {Child} from '../lib/dom.js' */
/** @import {Entry, Params, Report, Round, Row} from '../lib/types.js' */
import { canSettle, settleRound } from '../actions/round.js';
import { formatIn, negate, parseAmount, sum } from '../lib/amount.js';
import { ApiError, get, getSome, path } from '../lib/api.js';
import { readRound } from '../lib/round.js';
import { div, h } from '../lib/dom.js';
import { withPresentState } from '../lib/history.js';
import { can } from '../lib/session.js';
import { formatCount, messageOf, typeLabel } from '../lib/text.js';
import { periodAround, periodOf } from '../lib/time.js';
import { staffButton } from '../ui/access.js';
import { ENTRY_TYPES, historyTable, providerOf } from '../ui/entries.js';
import { dateInput, field, filtered, input, select } from '../ui/form.js';
import { icon } from '../ui/icons.js';
import { idLink, roundLink } from '../ui/links.js';
import { load, paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import { badge, button, card, clipped, none, time } from '../ui/widgets.js';

const OPEN_ROUNDS_SHOWN = 5;
const OPEN_ROUNDS_MAX = 1000;

/**
 * @param {Round[]} rounds
 * @param {HTMLElement} ifEmpty
 */
const roundTable = (rounds, ifEmpty) =>
  table(rounds, [
    { title: 'Round', cell: (round) => roundLink(round.round, round) },
    { title: 'Opened', cell: (round) => time(round.opened_at ?? round.transactions[0]?.at) },
    { title: 'Game', cell: (round) => clipped(round.transactions.find(({ game }) => game)?.game) },
    { title: 'Provider', cell: (round) => idLink('provider', round.provider), class: 'wide secondary' },
    { title: 'State', cell: (round) => badge(round.lifecycle ?? round.state) },
    rounds.some((round) => round.voids) && { title: 'Voided', class: 'wrap', cell: ({ voids = [], currency }) =>
      voids.map(({ amount, reason }) => div('alarming', `${formatIn(amount, currency)}: `, h('bdi', {}, reason))) },
    { title: 'Staked', amount: (round) => round.bet },
    { title: 'Won', amount: (round) => round.won, currency: (round) => round.currency, tone: () => 'credit' },
    can('support') && { title: '', class: 'actions', cell: (round) =>
      round.state === 'open' && round.lifecycle !== 'settled' && canSettle(round) &&
        staffButton('disputes', 'Pay missing win', () => settleRound(round), 'small') },
  ], ifEmpty);

/**
 * A report needs every shard and the report database, and the rest of the page does not.
 * @template T
 * @param {() => Promise<T>} read
 * @param {(found: T) => Child} render
 */
function fromReport(read, render) {
  const attempt = () => read().catch((error) => {
    if (error instanceof ApiError) return error;
    throw error;
  });
  return load(attempt, (found) =>
    (found instanceof ApiError ? h('p', 'note', `This is not available now. ${messageOf(found)}`) : render(found)));
}

/**
 * @param {string} player
 * @returns {Promise<{rounds: Row[], more: boolean}>} Newest first.
 */
export async function readOpenRounds(player) {
  /** @type {Report} */
  const { rows, next } = await get('/reports/exceptions', { player, kind: 'stuck_round', stuck_after_s: 0, limit: OPEN_ROUNDS_MAX });
  return { rounds: rows.filter(({ round }) => round).reverse(), more: next !== null };
}

/** @param {() => ReturnType<typeof readOpenRounds>} readList */
export function openRoundsCard(readList) {
  const ifEmpty = none('No round is waiting for its result.');
  return card('Open rounds', fromReport(readList, ({ rounds: newest, more }) => {
    const read = async (start = 0) => {
      const end = start + OPEN_ROUNDS_SHOWN;
      const rounds = await Promise.all(newest.slice(start, end).map((row) => readRound(row, 50)));
      return { rounds, next: end < newest.length ? end : null };
    };
    return [
      more && h('p', 'note',
        `These are the oldest ${formatCount(OPEN_ROUNDS_MAX)}. Find later ones in the history.`),
      paged((start) => read(Number(start ?? 0)), ({ rounds }) => roundTable(rounds, ifEmpty), 'open'),
    ];
  }));
}

/** @param {string} player */
export const totalsCard = (player) =>
  card('Lifetime totals', fromReport(() => get('/reports/players', { player, limit: 100 }), (/** @type {Report} */ { rows }) => {
    const staked = (/** @type {Row} */ row) => sum([row.bets, negate(row.bonus_bets)]);
    const won = (/** @type {Row} */ row) => sum([row.wins, row.promo_wins, negate(row.bonus_wins),
      row.converted, row.adjustments, row.shortfalls]);
    return table(rows, [
      { title: 'Currency', cell: (row) => row.currency },
      { title: 'Deposited', amount: (row) => row.deposits },
      { title: 'Withdrawn', amount: (row) => row.withdrawals },
      { title: 'Cash staked', amount: staked },
      { title: 'Cash won', amount: won },
      { title: 'Net from play', amount: (row) => sum([won(row), negate(staked(row))]) },
    ], none('No money has moved yet.'), { stacked: true });
  }));

/**
 * The rounds of some entries, each once. A win under another round id counts in the round of its bet,
 * so a round that has nothing but such wins is left out beside that one.
 * @param {Entry[]} entries
 * @param {string} player
 * @returns {Promise<Round[]>}
 */
async function roundsOf(entries, player) {
  const names = entries.map((entry) => ({ round: entry.round, provider: providerOf(entry), player }));
  const distinct = new Map(names.map((name) => [`${name.provider} ${name.round}`, name]));
  const rounds = await Promise.all([...distinct.values()]
    .filter(({ round, provider }) => round && provider).map((name) => readRound(name, 50)));
  const counted = new Set(rounds.flatMap(({ wins_elsewhere: wins = [] }) => wins.map(({ seq }) => seq)));
  return rounds.filter(({ transactions, next }) => next || !transactions.some(({ seq }) => counted.has(seq)) ||
    transactions.some(({ seq, type }) => ['bet', 'win', 'adjust', 'settle'].includes(type) && !counted.has(seq)));
}

/** @param {string} typed An amount, or two with a dash between them. */
function amountRange(typed) {
  const [low, high = low] = typed.split(/[-–](.*)/).map((part) => part.trim());
  return { min_amount: low && parseAmount(low), max_amount: high && parseAmount(high) };
}

/**
 * @param {string} player
 * @param {Params} values Of the filters.
 */
function history(player, { view, from, to, around, amount, ...filter }) {
  const isFiltered = [from, to, around, amount, ...Object.values(filter)].some(Boolean);
  const ifEmpty = h('p', 'note', `No ${view || 'transactions'}${isFiltered ? ' match these filters' : ' yet'}.`);
  return paged(async (before) => {
    const period = around ? periodAround(around) : periodOf({ from, to });
    const query = { ...filter, ...period, ...amountRange(amount), before, limit: view ? 30 : 15 };
    const page = await getSome(path`/players/${player}/transactions`, 'transactions', query, 'before');
    if (view) return { ...page, rounds: await roundsOf(page.transactions, player) };
    return { ...page, transactions: await Promise.all(page.transactions.map(withPresentState)) };
  }, ({ rounds, transactions }) =>
    rounds ? roundTable(rounds, ifEmpty) : historyTable(transactions, ifEmpty));
}

/**
 * @param {Params} params
 * @param {string[]} providers
 * @param {string[]} currencies
 */
export function historyCard(params, providers, currencies) {
  const any = ['', 'Any'];
  const typed = (/** @type {string} */ name, placeholder = 'Any') =>
    input(name, { value: params[name], placeholder, size: 12 });
  const view = input('view', { type: 'hidden', value: params.view });
  const [bar, results] = filtered([
    view,
    field('Type', select('type', [any, ...ENTRY_TYPES.map((type) => [type, typeLabel(type)])], params.type)),
    field('Provider', select('provider', [any, ...providers], params.provider)),
    currencies.length > 1 &&
      field('Currency', select('currency', [any, ...currencies], params.currency)),
    field('Game', typed('game')),
    field('Round', typed('round')),
    field('Amount', typed('amount', '5 or 5-20')),
    field('From', dateInput('from', params.from)),
    field('To', dateInput('to', params.to)),
    field('Or within 30 minutes of', input('around',
      { type: 'datetime-local', min: '1970-01-02T00:00', max: '2999-12-31T00:00', value: params.around })),
  ], (values) => [
    values.game && (!values.view || values.amount) && h('p', 'note',
      'This filter misses wins that name no game. Rounds are shown with all their wins.'),
    history(params.id, values),
  ]);

  const choice = select('', [['', 'Transactions'], ['rounds', 'Rounds']], params.view, { 'aria-label': 'Show' });
  choice.addEventListener('change', () => {
    view.value = choice.value;
    bar.dispatchEvent(new Event('change'));
  });
  const toggle = button([icon('filter'), 'Filter'], () => showFilters(Boolean(bar.hidden)), 'small');
  // Filters that are in use stay in view, so that nobody takes a part of the history for all of it.
  const isFiltered = () => [...bar.querySelectorAll('.field :is(input, select)')].some((control) => Reflect.get(control, 'value'));
  /** @param {boolean} wanted */
  function showFilters(wanted) {
    bar.hidden = !wanted && !isFiltered();
    toggle.ariaExpanded = `${!bar.hidden}`;
  }
  showFilters(false);
  return card('History', [bar, results], [choice, toggle]);
}

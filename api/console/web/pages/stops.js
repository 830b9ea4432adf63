// The providers that pay too much, the active stops, and each provider's loss against its ceiling.
/** @import {Losing, Loss, Losses, Stop} from '../lib/types.js' */
import { liftStop, setStop, stopButton, stopLosing, stopLosingTitle } from '../actions/stops.js';
import { toUnits } from '../lib/amount.js';
import { get } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { href } from '../lib/router.js';
import { can } from '../lib/session.js';
import { byReach, capitalized, hasStops, isStopped, losingText, readStops, subjectText } from '../lib/stops.js';
import { idLink } from '../ui/links.js';
import { load } from '../ui/load.js';
import { table } from '../ui/table.js';
import { card, empty, money, muted, none, notice, pageHeader, time } from '../ui/widgets.js';

const EVERY_MS = 10_000;
const NEAR_PERCENT = 75;

/** @returns {Promise<(Losing & {isStopped: boolean, canStop: boolean})[]>} */
async function readLosing() {
  /** @type {{losing: Losing[]}} */
  const { losing } = await get('/losing');
  if (losing.length === 0) return [];
  const [stops, canStop] = await Promise.all([readStops().catch(() => []), hasStops().catch(() => true)]);
  return losing.map((each) => ({ ...each, isStopped: isStopped(each, stops), canStop }));
}

/** @param {Awaited<ReturnType<typeof readLosing>>[number]} losing */
function losingNotice(losing) {
  const { provider, game } = losing;
  const text = [
    h('strong', {}, h('a', { href: href('provider', { id: provider }) }, provider), ' pays far more than usual',
      game && [', most of it in the game ', h('bdi', {}, game)], '.'),
    div('detail', losingText(losing)),
  ];
  if (losing.isStopped) return notice('warn', text, h('a', { href: href('attention', { queue: 'held-wins' }) }, 'Review held wins'));
  return notice('bad', text, losing.canStop && stopButton(stopLosingTitle(losing), () => stopLosing(losing), 'primary danger'));
}

/** Takes no room unless a provider is losing. */
export function losingNotices() {
  const slot = load(() => readLosing().catch(() => null),
    (all) => all?.map(losingNotice) ?? notice('warn', 'Whether a provider pays too much: not checked.'), EVERY_MS);
  slot.classList.add('losing');
  return slot;
}

/** @param {Stop} stop */
const liftAction = (stop) => (stop.what === 'bets' || can('operate')
  ? stopButton('Lift', () => liftStop(stop), 'small')
  : can('support') && muted('Only an operator lifts it'));

/** @param {Stop[]} stops */
const stopTable = (stops) => table(byReach(stops), [
  { title: 'Stopped', cell: ({ what }) => h('span', 'badge bad', capitalized(what)) },
  { title: 'For', cell: (stop) => h('bdi', {}, capitalized(subjectText(stop))), class: 'wrap' },
  { title: 'Reason', cell: ({ reason }) => h('bdi', {}, reason), class: 'wrap' },
  { title: 'By', cell: ({ by }) => by },
  { title: 'Since', cell: ({ since }) => time(since) },
  { title: '', cell: liftAction, class: 'actions' },
], none('Nothing is stopped.'));

/** @param {Loss} row The part of its ceiling that the loss has used, or -1 without a ceiling. */
const percentOf = ({ loss, max_loss: ceiling }) => (ceiling ? Math.max(Number((100n * toUnits(loss)) / toUnits(ceiling)), 0) : -1);

/** @param {Loss} row */
function usedPart(row) {
  const percent = percentOf(row);
  return percent >= 0 && div('used',
    h('meter', { value: percent, max: 100, high: NEAR_PERCENT - 1, optimum: 0, 'aria-label': 'Used part of the ceiling' }),
    h('span', percent >= NEAR_PERCENT ? 'alarming' : '', `${percent}%`));
}

/**
 * @param {string | undefined} amount
 * @param {string} currency
 */
export const ceilingCell = (amount, currency) => (amount ? money(amount, currency) : muted('No ceiling'));

/** @param {string} [provider] Default: all. */
export function lossCard(provider) {
  /** @param {Losses} answer */
  function render({ losses, unanswered }) {
    const rows = losses.filter((row) => (provider ?? row.provider) === row.provider).sort((a, b) => percentOf(b) - percentOf(a));
    const hasShards = losses.some(({ shard }) => shard);
    return [
      unanswered.map(({ shard }) => div('note', notice('warn', `Shard ${shard} did not respond, so its losses are missing.`))),
      table(rows, [
        !provider && { title: 'Provider', cell: (row) => idLink('provider', row.provider) },
        hasShards && { title: 'Shard', cell: ({ shard }) => shard },
        { title: 'Loss today', amount: ({ loss }) => loss, currency: ({ currency }) => currency },
        { title: 'Maximum daily loss', cell: (row) => ceilingCell(row.max_loss, row.currency), class: 'num' },
        { title: 'Used', cell: usedPart },
        { title: 'Maximum win', cell: (row) => ceilingCell(row.max_win, row.currency), class: 'num' },
      ], none('No play yet.'), { stacked: true }),
      rows.length > 0 && h('p', 'note', 'A loss is what the provider has paid since midnight UTC, less what it has taken. ',
        'A win that would pass a ceiling is held, and does not count.', hasShards && ' Each shard allows the whole amount.'),
    ];
  }
  return card('Losses and ceilings', load(() => get('/losses'), render, EVERY_MS),
    h('a', { href: href('setup') }, 'Ceilings of the currencies'));
}

export const stopsPage = () => load(hasStops, (available) => [
  pageHeader('Stops', {
    below: 'Stop the bets or wins of a game or provider, or stop payouts.',
    actions: available && stopButton('Set stop', setStop, 'danger'),
  }),
  losingNotices(),
  available
    ? [card('Active stops', load(() => get('/stops'), ({ stops }) => stopTable(stops), EVERY_MS)), lossCard()]
    : div('card', empty('Upgrade required', 'Stops and ceilings begin when an operator raises the feature level. Until then, disable a provider or gateway.', 'alert')),
]);

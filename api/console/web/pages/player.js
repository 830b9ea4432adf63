// One player: balances, limits, history and sessions.
/** @import {Balance, Limit, Params, Player, Session} from '../lib/types.js' */
import { lockButtons, lockNotice } from '../actions/locks.js';
import { postCorrection } from '../actions/money.js';
import { createWithdrawal } from '../actions/payments.js';
import {
  changeRuleSet, changeStatus, confirmLimit, endSession, limitName, removeLimit, setLimit,
  toggleFreeze,
} from '../actions/player.js';
import { formatAmount, toUnits } from '../lib/amount.js';
import { get, path } from '../lib/api.js';
import { principalIds } from '../lib/catalogue.js';
import { div, h } from '../lib/dom.js';
import { readCluster } from '../lib/health.js';
import { href } from '../lib/router.js';
import { can } from '../lib/session.js';
import { formatTime } from '../lib/time.js';
import { staffButton } from '../ui/access.js';
import { idLink } from '../ui/links.js';
import { load, paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import {
  badge, card, clipped, facts, metadata, notice, pageHeader, time,
} from '../ui/widgets.js';
import { pendingApprovals } from './approvals.js';
import { accountsCard, takeBreak } from './player-accounts.js';
import { bonusCard } from './player-bonuses.js';
import { freeRoundsCard } from './player-free-rounds.js';
import { changeList, statusText } from './player-changes.js';
import { heldCard, heldOf } from './player-held.js';
import { notesCard } from './player-notes.js';
import { historyCard, openRoundsCard, totalsCard } from './player-play.js';
import { statusBadges, withBreak } from './players.js';

/** @param {Balance} funds */
export const isUnsettled = ({ balance, debt = '0' }) => toUnits(balance) !== toUnits(debt);

/** @param {Balance[]} balances */
const balanceTable = (balances) =>
  table(balances, [
    { title: 'Currency', cell: (b) => b.currency },
    { title: 'Balance', amount: (b) => b.balance, tone: () => 'figure' },
    { title: 'Available', amount: (b) => b.available },
    { title: 'Held', amount: heldOf },
    { title: 'Debt', amount: (b) => b.debt, tone: () => 'alarming' },
    balances.some((b) => b.bonus_balance) && { title: 'Bonus', amount: (b) => b.bonus_balance },
  ], h('p', 'note', 'This player has no balance yet.'), { stacked: true });

/** @param {Limit} limit */
function usage({ used, amount }) {
  const percent = toUnits(amount) > 0n ? (toUnits(used) * 100n) / toUnits(amount) : 100n;
  return h('progress', { max: 100, value: `${percent}`, 'aria-label': 'Share used' });
}

/** @param {Limit} limit */
function pendingChange({ pending }) {
  if (!pending) return undefined;
  if (pending.needs_confirmation) {
    const change = pending.amount === null ? 'Ends' : `Rises to ${formatAmount(pending.amount)}`;
    return div('muted', `${change} if confirmed from ${formatTime(pending.effective_at)}`);
  }
  const change = pending.amount === null ? 'Ends' : `Rises to ${formatAmount(pending.amount)} on`;
  return div('muted', `${change} ${formatTime(pending.effective_at)}`);
}

/**
 * @param {Player} player
 * @param {Limit} limit
 */
function limitAction(player, limit) {
  const { pending } = limit;
  if (pending?.needs_confirmation && Date.parse(pending.effective_at) <= Date.now()) {
    return staffButton('players', 'Confirm', () => confirmLimit(player, limit), 'small');
  }
  return limit.set_by !== 'rule_set' && pending?.amount !== null &&
    staffButton('players', 'Remove', () => removeLimit(player, limit), 'small');
}

/** @param {Player} player */
function limitTable(player) {
  const uncovered = player.unlimited_currencies?.join(', ');
  return [
    table(player.limits, [
      { title: 'Limit', cell: (limit) => [limitName(limit), pendingChange(limit)], class: 'wrap' },
      { title: 'Share used', cell: usage },
      { title: 'Used', amount: (limit) => limit.used },
      { title: 'Maximum', amount: (limit) => limit.amount, currency: (limit) => limit.currency },
      can('support') && { title: '', class: 'actions', cell: (limit) => limitAction(player, limit) },
    ], h('p', 'note', 'No limits are set.')),
    uncovered &&
      h('p', 'note', `These limits do not cover ${uncovered}, which the player can also use.`),
  ];
}

/** @param {{sessions: Session[], next: string | null}} page */
const sessionTable = ({ sessions }) =>
  table(sessions, [
    { title: 'Opened', cell: (session) => time(session.opened_at) },
    { title: 'State', cell: ({ state }) => state && badge(state) },
    { title: 'Provider', cell: (session) => idLink('provider', session.provider) },
    { title: 'Game', cell: (session) => clipped(session.game) },
    {
      title: 'Until',
      cell: (session) => time(session.closed_at ?? session.expires_at),
      class: 'wide',
    },
    can('support') && { title: '', class: 'actions', cell: (session) =>
      session.state === 'active' &&
        staffButton(['players', 'sessions'], 'End', () => endSession(session), 'small') },
  ], h('p', 'note', 'No sessions.'));

/**
 * @param {string} id
 * @returns {Promise<[Player & {lapses?: boolean}, {balances: Balance[]}, string[], number]>}
 */
const readPlayer = (id) => Promise.all([
  get(path`/players/${id}`).then(withBreak),
  get(path`/players/${id}/balances`),
  principalIds('provider').catch(() => []), // only a filter's choices; the home shard may be down
  readCluster().then((cluster) => cluster.feature_level),
]);

/** @param {Params} params */
export const playerPage = (params) =>
  load(() => readPlayer(params.id), ([player, { balances }, providers, level]) => {
    const currencies = balances.map(({ currency }) => currency);
    return [
      pageHeader(player.id, {
        above: h('a', { href: href('players') }, 'Players'),
        beside: statusBadges(player),
        actions: [
          staffButton('players', 'Change status', () => changeStatus(player)),
          level >= 6 && (/active|blocked/.test(player.status) || (level >= 7 && player.lapses)) &&
            staffButton('players', 'Take a break', () => takeBreak(player)),
          staffButton('players', player.frozen ? 'Unfreeze' : 'Freeze', () => toggleFreeze(player)),
          lockButtons(player),
          staffButton('corrections', 'Post correction',
            () => postCorrection(player.id, currencies)),
          staffButton('payments', 'Create withdrawal',
            () => createWithdrawal(player.id, currencies)),
        ],
      }),
      player.status === 'closed' && balances.some(isUnsettled) && notice('warn',
        'This account is closed, but has a balance or a debt. A withdrawal can still pay it out.'),
      lockNotice(player),
      pendingApprovals(player.id),
      div('columns',
        div('stack',
          card('Balances', balanceTable(balances),
            h('a', { href: href('statement', { id: player.id }) },
              'Statement')),
          heldCard(player.id, balances),
          totalsCard(player.id),
          card('Limits', limitTable(player),
            staffButton('players', 'Set limit', () => setLimit(player, currencies), 'small'))),
        card('Details', [facts([
          ['Status', statusText(player, player)],
          ['If reopened', player.restriction && statusText(player.restriction, player)],
          ['Created', time(player.created_at)],
          ['Currencies', player.currencies?.join(', ') || 'Any'],
          ['Time zone', player.time_zone ?? 'UTC'],
          ['Rule set', player.rule_set],
          ['Former terms', player.former_terms && ['Apply until ', time(player.former_terms.until)]],
          ['Segment', player.segment],
          ['Shard', player.shard],
        ]), metadata(player.metadata)],
        staffButton('players', 'Change rule set', () => changeRuleSet(player), 'small'))),
      level >= 6 && accountsCard(player),
      notesCard(player),
      openRoundsCard(player.id),
      historyCard(params, providers, currencies),
      bonusCard(player.id, currencies, providers),
      freeRoundsCard(player.id, currencies),
      card('Status and limit changes', changeList(player)),
      card('Sessions',
        paged((after) => get('/sessions', { player: player.id, after, limit: 5 }), sessionTable,
          'sessions')),
    ];
  });

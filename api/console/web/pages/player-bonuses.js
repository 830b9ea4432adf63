// A player's bonuses and their wagering progress.
/** @import {Bonus, Player, Report} from '../lib/types.js' */
import { forfeitBonus, grantBonus } from '../actions/bonuses.js';
import { formatIn, formatMoney, isZero, sum, toUnits } from '../lib/amount.js';
import { get, path } from '../lib/api.js';
import { termFacts } from '../lib/bonus.js';
import { div, fill, h } from '../lib/dom.js';
import { formatTime } from '../lib/time.js';
import { staffButton } from '../ui/access.js';
import { inform } from '../ui/dialog.js';
import { searchLink, transactionLink } from '../ui/links.js';
import { paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import { badge, button, card, clipped, facts, muted, none, notice, time } from '../ui/widgets.js';

/** @param {Bonus} bonus */
function progress({ wagered, required, wagering, currency }) {
  if (isZero(required)) return muted(wagering === 0 ? 'None required' : 'No win yet');
  const percent = Math.min(Number((toUnits(wagered) * 100n) / toUnits(required)), 100);
  return div('row',
    h('progress', { max: 100, value: percent, 'aria-label': 'Share wagered', title: `${percent}%` }),
    h('span', 'money', `${formatIn(wagered, currency)} of ${formatIn(required, currency)}`));
}

/** @param {Bonus} bonus */
const showTerms = (bonus) =>
  inform('Bonus terms', facts([
    ['Bonus', bonus.id],
    ['Granted', time(bonus.granted_at)],
    ['Expires', time(bonus.expires_at)],
    ...termFacts(bonus, bonus.currency),
  ]));

/** @param {{bonuses: Bonus[], next: number | null}} page */
const bonusTable = ({ bonuses }) =>
  table(bonuses, [
    { title: 'Bonus', cell: (b) => searchLink(b.id, b.player) },
    { title: 'State', cell: (b) => badge(b.state) },
    { title: 'Campaign', cell: (b) => clipped(b.campaign), class: 'wide secondary' },
    { title: 'Wagered', cell: progress },
    { title: 'Until', cell: (b) => time(b.ended_at ?? b.expires_at), class: 'wide' },
    { title: 'Granted', amount: (b) => b.amount, currency: (b) => b.currency },
    { title: 'Funds', amount: (b) => b.funds },
    bonuses.some((b) => b.state === 'converted') &&
      { title: 'Converted', amount: (b) => b.converted },
    { title: '', class: 'actions', cell: (b) => [
      b.state === 'active' && staffButton('bonuses', 'Forfeit', () => forfeitBonus(b), 'small'),
      ' ',
      button('Terms', () => showTerms(b), 'small'),
    ] },
  ], none('No bonuses.'));

const LOST_WINS_DAYS = 30;

/**
 * Answers "where are my wins?" after a bonus has ended. Shows nothing if reports cannot be read.
 * @param {string} player
 */
function lostWins(player) {
  const slot = div('slot');
  const from = new Date(Date.now() - LOST_WINS_DAYS * 86_400_000).toISOString().slice(0, 10);
  /** @param {Report} report */
  const show = ({ rows, next }) => fill(slot, [...new Set(rows.map((row) => row.currency))].map((currency) => {
    const wins = rows.filter((row) => row.currency === currency);
    const last = wins[wins.length - 1];
    return notice('info',
      `Wins of ${next ? 'at least ' : ''}${formatMoney(sum(wins.map((win) => win.amount)), currency)} paid nothing, ` +
      'because their bonus had expired or been forfeited, as it is by a withdrawal. ' +
      `The last was on ${formatTime(last.at)}.`, transactionLink(last.id, last));
  }));
  get('/reports/exceptions', { player, kind: 'win_forfeited', from, limit: 1000 }).then(show, () => {});
  return slot;
}

/**
 * @param {Player} player
 * @param {string[]} currencies Those in which the player has a balance.
 * @param {string[]} providers
 */
export const bonusCard = (player, currencies, providers) =>
  card('Bonuses',
    [lostWins(player.id),
      paged((after) => get(path`/players/${player.id}/bonuses`, { after, limit: 5 }), bonusTable, 'bonuses')],
    staffButton('bonuses', 'Grant bonus', () => grantBonus(player, currencies, providers), 'small'));

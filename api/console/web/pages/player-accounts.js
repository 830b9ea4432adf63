// The other accounts of a player's person, and the break that covers them all.
/** @import {Player} from '../lib/types.js' */
import { checkExclusion, exclusionWarnings, otherAccounts, update } from '../actions/player.js';
import { findPlayer, playerText } from '../lib/find-player.js';
import { statusText, zoneOf } from '../lib/player.js';
import { formatTime } from '../lib/time.js';
import { staffButton } from '../ui/access.js';
import { perform } from '../ui/dialog.js';
import { field, input, reasonField, select } from '../ui/form.js';
import { playerLink } from '../ui/links.js';
import { load } from '../ui/load.js';
import { table } from '../ui/table.js';
import { card, none } from '../ui/widgets.js';
import { readAccount, statusBadges } from './players.js';

const BREAK_HOURS = [['24', '24 hours'], ['48', '48 hours'], ['168', '7 days'], ['720', '30 days']];

/** @param {Player} player */
export const takeBreak = (player) => perform({
  title: 'Take a break',
  effect: 'Stops bets and deposits on all of this person’s accounts, and ends their sessions. ' +
    'The break ends by itself, and cannot be shortened.',
  success: 'The break has begun.',
  errors: { self_excluded: 'The player is already away for at least that long. Choose a longer break.' },
  danger: true,
  player,
  fields: [field('Length', select('hours', BREAK_HOURS)), reasonField()],
  async prepare({ hours, reason }) {
    const until = new Date(Date.now() + Number(hours) * 3_600_000).toISOString();
    await checkExclusion(player, { status: 'self_excluded', until });
    return {
      ...update(player, { status: 'self_excluded', until, lapses: true, reason },
        ['Until', `${formatTime(until, zoneOf(player))} ${zoneOf(player)}`], ['Also covers', otherAccounts(player).join(', ')]),
      protects: true,
      warnings: await exclusionWarnings(player),
    };
  },
});

const OTHER_SHARD = 'These accounts are on different shards, and cannot be linked. Exclude each one separately.';

/** @param {Player} player */
const link = (player) => perform({
  title: 'Link account',
  effect: 'Records that both accounts belong to one person. Each keeps its own money and limits. ' +
    'The longest self-exclusion is copied to all of the person’s accounts. It forfeits their bonuses, and stays after unlinking.',
  errors: { shard_conflict: OTHER_SHARD },
  success: 'Accounts linked.',
  danger: true,
  player,
  fields: [field('Other account', input('other', { required: true }), 'Its ID or email address.'), reasonField()],
  async prepare({ other: typed, reason }) {
    const other = typed.includes('@') ? (await findPlayer(typed)).id : typed;
    /** @type {Player | undefined} */
    const found = await readAccount(other);
    if (found && found.shard !== player.shard) throw new Error(OTHER_SHARD);
    return update(player, { same_person_as: other, reason },
      ['Same person as', found?.accounts?.join(', ') ?? (found ? playerText(found) : other)],
      [`Status of ${other}`, found && `${statusText(found.restriction ?? found, found)}${found.frozen ? ', frozen' : ''}`]);
  },
});

/** @param {Player} player */
const unlink = (player) => perform({
  title: 'Unlink account',
  effect: 'Separates this account from the others, which stay linked. A running self-exclusion stays on every account.',
  success: 'Account unlinked.',
  player,
  fields: reasonField(),
  prepare: ({ reason }) => update(player, { clear: ['same_person_as'], reason },
    ['No longer shares self-exclusions with', otherAccounts(player).join(', ')]),
});

/** @param {Player} player */
export function accountsCard(player) {
  const accounts = otherAccounts(player);
  const read = () => Promise.all(accounts.map(async (id) => await readAccount(id) ?? { id }));
  return card('Other accounts', load(read, (/** @type {Player[]} */ others) => table(others, [
    { title: 'Player', cell: (other) => playerLink(other.id) },
    { title: 'Segment', cell: (other) => other.segment },
    { title: 'Status', cell: (other) => other.status && statusBadges(other) },
    { title: 'Restriction', class: 'wrap', cell: (other) =>
      /blocked|self_excluded/.test((other.restriction ?? other).status) && statusText(other.restriction ?? other, other) },
  ], none('No other account is linked to this person.'))), [
    staffButton('players', 'Link account', () => link(player), 'small'),
    accounts.length > 0 && staffButton('compliance', 'Unlink account', () => unlink(player), 'small'),
  ]);
}

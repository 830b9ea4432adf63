// Locking and unlocking a player's withdrawals, and making a lock compliance's.
/** @import {Player} from '../lib/types.js' */
import { session } from '../lib/session.js';
import { staffButton } from '../ui/access.js';
import { withAuthors } from '../ui/authors.js';
import { perform } from '../ui/dialog.js';
import { reasonField } from '../ui/form.js';
import { notice } from '../ui/widgets.js';
import { update } from './player.js';

/**
 * Says whose lock it is, and who set it.
 * @param {Player} player One whose withdrawals are locked.
 */
export const lockText = (player) => withAuthors(player, 'withdrawals_locked', player.locked_by_compliance
  ? 'This withdrawal lock is compliance’s, so support cannot lift it.'
  : 'This withdrawal lock is not compliance’s, so support can lift it.');

const CHANGES = {
  lock: {
    title: 'Lock withdrawals',
    effect: 'Stops new withdrawals and the confirmation of pending ones. The player can still deposit and play.',
    success: 'Withdrawals locked.',
    danger: true,
  },
  unlock: {
    title: 'Unlock withdrawals',
    effect: 'Allows withdrawals and their confirmation again, unless the player is frozen.',
    success: 'Withdrawals unlocked.',
  },
  takeOver: {
    title: 'Take over lock',
    effect: 'Withdrawals stay locked, and the lock becomes compliance’s. Support can then no longer lift it.',
    success: 'The lock is now compliance’s.',
  },
};

/**
 * @param {Player} player
 * @param {keyof typeof CHANGES} how
 */
const changeLock = (player, how) => perform({
  ...CHANGES[how],
  player,
  fields: [player.withdrawals_locked && notice('warn', lockText(player)), reasonField()],
  prepare: ({ reason }) => ({ ...update(player, { withdrawals_locked: how !== 'unlock', reason }), protects: how !== 'unlock' }),
});

/**
 * Only a key that lists the scope makes a lock compliance's. A key without scopes does not.
 * @param {Player} player
 * @param {string} [classes]
 */
export function lockButtons(player, classes) {
  const { withdrawals_locked: locked, locked_by_compliance: isOfCompliance } = player;
  /** @param {keyof typeof CHANGES} how */
  const buttonFor = (how) => staffButton(isOfCompliance ? 'compliance' : ['players', 'compliance'],
    CHANGES[how].title, () => changeLock(player, how), classes);
  return [
    locked && !isOfCompliance && session()?.scopes?.includes('compliance') && buttonFor('takeOver'),
    buttonFor(locked ? 'unlock' : 'lock'),
  ];
}

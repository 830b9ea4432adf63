// Closing an account, and erasing its records.
/** @import {Approval, Balance, Player, Row} from '../lib/types.js' */
import { formatMoney, isZero, negate, sum } from '../lib/amount.js';
import { get, path } from '../lib/api.js';
import { forfeitWarnings } from '../lib/bonus.js';
import { href } from '../lib/router.js';
import { session } from '../lib/session.js';
import { operationName } from '../lib/text.js';
import { distinct } from '../lib/warnings.js';
import { staffButton } from '../ui/access.js';
import { perform } from '../ui/dialog.js';
import { warningNotice } from '../ui/effects.js';
import { reasonField } from '../ui/form.js';
import { update } from './player.js';

const ERASED = 'the player’s name, email address and other details, and the text of the notes. The transactions stay. ' +
  'The balance must be zero.';

const KEEP_RECORDS = 'A casino must often keep the name and the notes for years, and they cannot be brought back. ' +
  'Before you erase them, have an operator save them with “florinctl player export --compliance-notes”.';

const NOT_EMPTY = 'This account still has a balance, a debt or held money. Settle that first.';

const ERRORS = { compliance_lock: 'Compliance has locked this player’s withdrawals. Ask compliance to close the account.' };

/** @param {Player} player */
const detailNames = ({ metadata = {} }) => Object.keys(metadata);

/**
 * @param {string} player
 * @returns {Promise<Approval[]>}
 */
const readWaitingRequests = async (player) => (await get('/approvals', { player, limit: 1000 })).approvals;

/** @param {Player} player */
async function fundsWarnings({ id }) {
  /** @type {{balances: Balance[]}} */
  const { balances } = await get(path`/players/${id}/balances`);
  return balances.flatMap(({ balance, available = balance, debt = '0', currency }) => {
    const held = sum([balance, negate(available)]);
    return [
      !isZero(balance) && `The player still has ${formatMoney(balance, currency)}` +
        `${isZero(held) ? '' : `, of which ${formatMoney(held, currency)} is held`}. Closing pays nothing out.`,
      !isZero(debt) && `The player owes ${formatMoney(debt, currency)}. A closed account takes no deposit that could repay it.`,
    ];
  });
}

/** @param {Player} player The reports may be off, and that must not stop the closing. */
async function openRoundWarning({ id }) {
  /** @type {{rows?: Row[]}} */
  const { rows } = await get('/reports/exceptions', { player: id, kind: 'stuck_round', stuck_after_s: 0, limit: 4 }).catch(() => ({}));
  if (!rows) return 'Whether the player has open rounds could not be read.';
  return rows.length > 0 && {
    text: 'The player has bets without a result. Their wins are still paid into the closed account.',
    links: rows.map(({ round, provider }) => ({ text: round, href: href('round', { id: round, provider, player: id }) })),
  };
}

/**
 * Its approval could give money to an account whose owner can no longer be told.
 * @param {Player} player
 */
const waitingWarnings = async ({ id }) => (await readWaitingRequests(id)).map(({ approval, operation, requested_by: requester }) => ({
  text: `A request for this player is waiting for approval: ${operationName(operation.type).toLowerCase()}, by ${requester}. ` +
    'Have it decided before you erase the account.',
  links: [{ text: 'Open request', href: href('approval', { id: approval }) }],
}));

/** @param {Player} player */
const closeAccount = (player) => perform({
  title: 'Close account',
  effect: 'Ends all play and deposits, and erases the password. The player’s details, notes and balance stay. ' +
    'A withdrawal can still pay the balance out.',
  success: 'Account closed. Its records are kept.',
  errors: ERRORS,
  danger: true,
  player,
  fields: reasonField(),
  prepare: async ({ reason }) => ({
    ...update(player, { status: 'closed', keep_records: true, reason }),
    warnings: distinct((await Promise.all([fundsWarnings(player), openRoundWarning(player), forfeitWarnings(player.id, () => true)])).flat()),
  }),
});

/** @param {Player} player A closed one, whose records are kept. */
const eraseAccount = (player) => perform({
  title: 'Erase account',
  effect: `Erases ${ERASED}`,
  success: 'The account’s details are erased.',
  errors: { balance_not_zero: NOT_EMPTY },
  danger: true,
  player,
  fields: [warningNotice(KEEP_RECORDS), reasonField()],
  async prepare({ reason }) {
    if ((await fundsWarnings(player)).some(Boolean)) throw new Error(NOT_EMPTY);
    return {
      ...update(player, { status: 'closed', erase: true, reason }, ['Erases', [...detailNames(player), 'notes'].join(', ')]),
      warnings: await waitingWarnings(player),
    };
  },
});

/** @param {Player} player */
export function closingButton(player) {
  if (player.status === 'closed') {
    const scope = session()?.scopes?.includes('players') ? 'compliance' : 'players'; // it needs both
    return player.records_kept && staffButton(scope, 'Erase', () => eraseAccount(player), 'danger apart');
  }
  const needsCompliance = player.locked_by_compliance && session()?.scopes?.includes('players'); // it needs both
  return staffButton(needsCompliance ? 'compliance' : 'players', 'Close account', () => closeAccount(player), 'danger apart');
}

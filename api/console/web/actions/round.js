// Settling, closing and voiding a round. Each applies only to the round as the person saw it.
/** @import {Change} from '../lib/outbox.js' */
/** @import {Principal, Round} from '../lib/types.js' */
import { formatMoney, isZero, negate, parseAmount, sum, toUnits } from '../lib/amount.js';
import { ApiError, get, path } from '../lib/api.js';
import { listDialects } from '../lib/catalogue.js';
import { readCluster } from '../lib/health.js';
import { describe } from '../lib/operation.js';
import { newId } from '../lib/outbox.js';
import { readRound, wonFor } from '../lib/round.js';
import { Obstacle, actionWarnings } from '../lib/warnings.js';
import { perform } from '../ui/dialog.js';
import { warningNotice } from '../ui/effects.js';
import { field, input, reasonField, select } from '../ui/form.js';

/** @param {Round} round */
export const canSettle = ({ state, provisional }) =>
  ['open', 'closed'].includes(state) && provisional === undefined;

/** @param {Round} round The ledger refuses once a win has replaced any part of the settle. */
export const canFinalize = ({ provisional, settle_amount: paid = provisional, settle_final: final }) =>
  !isZero(provisional) && provisional === paid && !final;

/**
 * The field with which the ledger rejects a request if the round changes.
 * @param {Round} round
 */
export const unlessChanged = (round) => ({ if_seq: round.last_seq });

/**
 * @param {Round} seen
 * @param {string} verb
 * @param {{reason: string} & Record<string, string>} fields
 * @returns {Promise<Change>}
 */
async function change(seen, verb, fields) {
  const { round, player, provider } = seen;
  const now = await readRound(seen, 1000); // a list has read fewer of its transactions
  if (now.last_seq !== seen.last_seq) throw new ApiError(409, { code: 'stale' });
  const body = { player, provider, ...fields, ...unlessChanged(seen) };
  const operation = { type: verb === 'settle' ? verb : `round_${verb}`, round, ...body };
  return {
    call: { method: 'POST', path: path`/rounds/${round}/${verb}`, body: { id: newId(verb), ...body } },
    ...await describe(operation, { round: now }),
  };
}

export const AFTER_VOID = 'If the provider goes on with this play, its credits are held until staff take one version.';

/** @param {number} level */
function voidEffect(level) {
  if (level >= 11) return `Reverses every stake, win and adjustment of the round, and closes it. ${AFTER_VOID}`;
  return 'Returns the stakes, takes back the wins and closes the round. This cannot be undone.' +
    (level === 10 ? ' The fees of those wins are returned. A late win is held for review.' : '');
}

const ENDINGS = {
  void: {
    title: 'Void round',
    success: 'Round voided.',
    danger: true,
  },
  close: {
    title: 'Close round',
    success: 'Round closed.',
  },
};

/**
 * @param {Round} round
 * @param {keyof typeof ENDINGS} how
 */
export const endRound = async (round, how) => perform({
  ...ENDINGS[how],
  effect: how === 'void' ? voidEffect((await readCluster()).feature_level)
    : 'Ends the round as it stands. No money moves, and a late win is still paid.',
  movesMoney: true,
  fields: reasonField(),
  prepare: ({ reason }) => change(round, how, { reason }),
});

/**
 * A round with more entries than its first page needs the ID typed.
 * @param {Round} round
 */
function betField({ transactions, next, currency }) {
  const bets = transactions
    .filter((each) => each.type === 'bet' && each.outcome === 'applied' && !each.reversed_by)
    .map(({ id, amount }) => [id, `${id} (${formatMoney(amount, currency)})`]);
  return field('Bet',
    next ? input('bet', { placeholder: 'ID' }) : select('bet', [['', 'The whole round'], ...bets]),
    'If several have won, choose the whole round and enter their sum.');
}

/** @param {Round} round */
async function winsNameBets({ provider }) {
  /** @type {Principal} */
  const { dialect } = await get(path`/providers/${provider}`);
  return !(await listDialects()).find(({ name }) => name === dialect?.name)?.wins_name_no_bet;
}

/**
 * Pays what is missing of the total win.
 * @param {Round} round
 * @param {import('../lib/types.js').Params} values
 */
async function settling(round, { total: typed, bet, reason }) {
  const [total, { currency }] = [parseAmount(typed), round];
  const won = wonFor(await readRound(round, 1000), bet || undefined);
  const amount = sum([total, negate(won)]);
  if (!isZero(won) && toUnits(amount) <= 0n) {
    throw new Obstacle({ text: `The provider has already paid ${formatMoney(won, currency)} for this ${bet ? 'bet' : 'round'}, so nothing is missing.` });
  }
  return change(round, 'settle', { amount: isZero(won) ? total : amount, total_win: total, currency, reason, ...(bet && { bet }) });
}

/** @param {Round} round */
export const settleRound = async (round) => perform({
  title: 'Pay missing win',
  effect: 'Pays a win that the provider has not sent. If it arrives before any further bet in this ' +
    'round, the player gets only what exceeds this payment. ' +
    'A free spin is paid to the bonus that its bet names, or else in cash.',
  success: ({ held }) => (held ? 'The win is booked, but held for review. The player gets it once it is released.' : 'Win paid.'),
  errors: { already_settled: 'That total does not fit what the provider has paid for this round. Open the round again, and compare it with the game log.' },
  movesMoney: true,
  fields: [
    (await actionWarnings({ type: 'settle', round: round.round, player: round.player }, { round })).map(warningNotice),
    field('Total win', input('total', { required: true, inputmode: 'decimal' }),
      `The whole win in ${round.currency}, as the provider confirms it. ${isZero(round.won) ? 'Nothing of it has been paid.'
        : `The round has won ${formatMoney(round.won, round.currency)}, and only the rest is paid.`}`),
    await winsNameBets(round) && betField(round),
    reasonField(),
  ],
  prepare: (values) => settling(round, values),
});

/** @param {{round?: string, provider?: string, player?: string}} name */
export const finalizeSettle = async (name) => perform({
  title: 'Mark win final',
  effect: 'For a missing win that the provider will never send. The player keeps the money. ' +
    'If the win does arrive, it is held until staff say whether it is the same money.',
  success: 'The win is final.',
  errors: { invalid_state: 'This win has been voided, or the provider has sent it.' },
  movesMoney: true,
  fields: reasonField(),
  async prepare({ reason }) {
    const seen = await readRound(name);
    const { round, player, provider } = seen;
    const body = { player, provider, reason, ...unlessChanged(seen) };
    return {
      call: { method: 'POST', path: path`/rounds/${round}/settle/final`, body },
      ...await describe({ type: 'settle_final', round, ...body }, { round: seen }),
    };
  },
});

// Describes a request that can need approval. The requester's confirmation and the approver's are
// both built from this description, so that the two people decide on the same facts.
/** @import {Change} from './outbox.js' */
/** @import {Entry, KeptEvent, Operation, Params, Principal, Round, Unallocated} from './types.js' */
import { formatMoney, isZero, negate, sum, toUnits } from './amount.js';
import { get, path } from './api.js';
import { forfeitWarnings, grantFacts } from './bonus.js';
import { voidWarnings } from './duplicates.js';
import { readRound, replacedBy, roundOf, settledRound, spinWarnings } from './round.js';
import { formatDuration, label } from './text.js';

/**
 * @typedef {object} Subject What an operation acts on.
 * @property {Entry} [entry] The transaction that `original` names.
 * @property {Round} [round] For a release, only a round whose settle the win may repeat.
 * @property {KeptEvent} [event]
 * @property {Unallocated} [payment] If `entry` is its refund by staff.
 */

/** @typedef {Required<Pick<Change, 'facts' | 'warnings'>> & {amount?: string}} Description */

/** @type {Params} By the first word of the operation's type. */
const ORIGINALS = { withdrawal: 'Withdrawal', chargeback: 'Deposit', refund: 'Deposit', bonus: 'Bonus' };

/** @param {Operation} operation */
export const originalName = ({ type }) => ORIGINALS[type.split('_')[0]] ?? 'Transaction';

/** @param {string | undefined} id */
async function readEvent(id) {
  for (let after; after !== null;) {
    /** @type {{events: KeptEvent[], next?: string | null}} */
    const { events, next = null } = await get('/kept-events', { after, limit: 1000 });
    const event = events.find((each) => each.id === id);
    if (event) return event;
    after = next;
  }
  return undefined;
}

/**
 * @param {Operation} operation
 * @returns {Promise<Subject>}
 */
export async function readSubject(operation) {
  const { type, id, original, provider, gateway, player, round } = operation;
  if (type === 'kept_event_dismiss') return { event: await readEvent(id) };
  if (round) return { round: await readRound(operation, 1000) };
  if (!original || type === 'bonus_end') return {};
  /** @type {Entry} */
  const entry = await get(path`/transactions/${original}`, { provider, gateway, player });
  if (type === 'reversal' && entry.type === 'unallocated') {
    return { entry, payment: await get(path`/unallocated/${String(entry.original)}`, { gateway: entry.gateway }) };
  }
  if (type === 'win_release') return { entry, round: await settledRound(entry) };
  return { entry, round: type === 'void' ? await roundOf(entry) : undefined };
}

/**
 * The amount that the operation names, or else that of its subject.
 * @param {Operation} operation
 * @param {Subject} subject
 */
function amountOf({ type, amount, paid }, { entry, payment }) {
  // A chargeback or refund without an amount takes what is left, which the deposit does not say.
  if (amount || paid || !entry || ['chargeback', 'refund'].includes(type)) return amount ?? paid;
  if (payment && toUnits(payment.unconfirmed_refund) < toUnits(entry.amount)) return payment.unconfirmed_refund;
  if (type === 'win_release') return entry.held_amount ?? entry.amount;
  return type === 'void' ? entry.amount : entry.requested ?? entry.amount;
}

/**
 * @param {Operation} operation
 * @param {Subject} subject
 * @returns {Change['facts']}
 */
function amountFacts(operation, subject) {
  const [{ type, paid }, { entry }, amount] = [operation, subject, amountOf(operation, subject)];
  const money = (/** @type {string} */ value) => formatMoney(value, entry?.currency ?? operation.currency ?? '');
  if (!amount && ['chargeback', 'refund'].includes(type)) {
    return [['Amount', `All that is left of the deposit${entry ? ` of ${money(entry.amount)}` : ''}`]];
  }
  if (!amount) return [];
  if (type === 'correction') return [amount.startsWith('-') ? ['Debit', money(negate(amount))] : ['Credit', money(amount)]];
  const rest = paid && entry ? sum([entry.requested ?? entry.amount, negate(paid)]) : '0';
  return [
    [type === 'settle' ? 'To pay' : 'Amount', money(amount)],
    ['Released', !isZero(rest) && money(rest)],
  ];
}

/**
 * @param {Operation} operation
 * @param {Subject} subject
 * @returns {Pick<Change, 'facts' | 'warnings'>}
 */
function describeRelease({ missing_win: isMissing }, { entry, round }) {
  const which = isMissing ? 'The missing win' : round && 'Another win: the player keeps both';
  if (!entry || !round) return { facts: [['This is', which]] };
  const [held, { currency, provisional: left = '0' }] = [entry.held_amount ?? entry.amount, round];
  const warning = isZero(left)
    ? 'An earlier win has replaced what staff paid. The player has both wins until the provider rolls one back.'
    : toUnits(held) < toUnits(left) && 'This win is smaller than what staff paid. If the rest is still owed, pay it as a missing win again.';
  return {
    facts: [
      ['Paid by staff', `${formatMoney(round.settle_amount ?? left, currency)} as the missing win of round ${round.round}`],
      ['This is', which],
    ],
    warnings: isMissing && warning ? [warning] : [],
  };
}

/**
 * @param {Subject} subject
 * @returns {Pick<Change, 'facts' | 'warnings'>}
 */
function describeVoid({ entry, round }) {
  if (!entry) return { facts: [] };
  const replaced = replacedBy(entry, round);
  return {
    facts: [['Won in its round', round && formatMoney(round.won, round.currency)]],
    warnings: replaced ? [replaced.warning] : [],
  };
}

/**
 * What the operation will do to its subject.
 * @param {Operation} operation
 * @param {Subject} subject
 * @returns {Promise<Pick<Change, 'facts' | 'warnings'>>}
 */
async function describeEffect(operation, subject) {
  const [{ type, player = '', currency, original }, { entry, round, event }] = [operation, subject];
  if (type === 'win_release') return describeRelease(operation, subject);
  if (type === 'void') return describeVoid(subject);
  if (round) {
    return {
      facts: [['Staked', formatMoney(round.bet, round.currency)], ['Won', formatMoney(round.won, round.currency)],
        ['Never sent', type === 'settle_final' && formatMoney(round.provisional ?? '0', round.currency)]],
      warnings: type === 'settle' ? [...voidWarnings(round), ...await spinWarnings(round)] : [],
    };
  }
  if (event) return { facts: [['Event', label(event.event?.toLowerCase() ?? event.type)], ['Transaction', event.transaction]] };
  if (type === 'withdrawal') {
    return { facts: [], warnings: await forfeitWarnings(player, (bonus) => bonus.currency === currency && bonus.on_withdrawal === 'forfeit') };
  }
  return { facts: [], warnings: entry?.type !== 'deposit' ? [] : await forfeitWarnings(player,
    ({ deposit }) => deposit !== undefined && deposit.id === original && deposit.gateway === entry.gateway) };
}

const BONUS_TERMS = 'The bonus part falls under the terms of its bonus. If that bonus has expired or been forfeited, ' +
  'the part is lost. If it has converted, the part is cash, up to its maximum payout.';

const OTHER_ROUND = 'This provider may send a missing win under another round. Look for a missing win in the player’s history. ' +
  'If this is the same money, void the missing win first, or the player has it twice. ' +
  'If staff paid bonus funds, ask a supervisor before you void: the void may not recover them.';

/**
 * The warnings that a preview's figures cannot express.
 * @param {Operation} operation
 * @param {Subject} subject
 * @returns {Promise<Description>}
 */
async function describeRules(operation, { entry }) {
  const { type, provider = entry?.provider ?? '' } = operation;
  const isRelease = type === 'win_release' && !operation.missing_win;
  /** @type {Principal | undefined} The home shard may be down. */
  const policy = isRelease ? await get(path`/providers/${provider}`).catch(() => undefined) : undefined;
  return {
    facts: [['If there is debt', type === 'withdrawal_cancel' && 'The amount repays it first']],
    warnings: [
      ...(isRelease && !isZero(entry?.bonus_amount) ? [BONUS_TERMS] : []),
      ...(isRelease && entry?.type !== 'settle' && (!policy || policy.review_settles) ? [OTHER_ROUND] : []),
      ...(type === 'win_release' && entry ? voidWarnings(await roundOf(entry) ?? {}) : []),
    ],
  };
}

/**
 * Every field of the operation and, given its subject, what it will do.
 * @param {Operation} operation In the form that a waiting request has in the API.
 * @param {Subject} [subject] As the person has seen it.
 * @returns {Promise<Description>}
 */
export async function describe(operation, subject) {
  const { type, expires_s: seconds } = operation;
  const effect = subject ? await describeEffect(operation, subject) : describeRelease(operation, {});
  const rules = subject ? await describeRules(operation, subject) : { facts: [], warnings: [] };
  return {
    amount: operation.bonus_amount ?? amountOf(operation, subject ?? {}),
    facts: [
      ['Player', operation.player],
      [originalName(operation), operation.original],
      [type.startsWith('unallocated') ? 'Payment' : 'Reference', operation.id],
      ['Round', operation.round],
      ['Bet', operation.bet],
      ['Game', operation.game],
      ['Provider', operation.provider],
      ['Gateway', operation.gateway],
      ['Currency', type === 'grant' && operation.currency],
      ...amountFacts(operation, subject ?? {}),
      ...effect.facts,
      ...rules.facts,
      ...grantFacts(operation),
      ['Held', operation.no_expiry ? 'Until it is confirmed or cancelled' : seconds !== undefined && `For ${formatDuration(seconds)}`],
      ['Stated', operation.not_paid && 'It was reported as paid, but was not'],
      ['Stated', operation.resent && 'It was accepted before a restore'],
      ['Only if', operation.check_debt && 'The player has no debt'],
      ['Only if', operation.if_seq !== undefined && 'The round has not changed since the request'],
      ['Category', operation.category],
      ['Reason', operation.reason],
      ...Object.entries(operation.metadata ?? {}).map(([name, value]) =>
        /** @type {[string, string]} */ ([`Metadata “${name}”`, value])),
    ],
    warnings: [...effect.warnings ?? [], ...rules.warnings],
  };
}

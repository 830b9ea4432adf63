// What a request does to the player's money, in one sentence. Every screen shows it first.
/** @import {Effect, Operation, Posted} from './types.js' */
import { absolute, formatAmount, formatIn, formatMoney, isZero, negate, sum, toUnits } from './amount.js';
import { VERSIONS } from './exceptions.js';
import { plural } from './text.js';

/** @typedef {'present' | 'past'} Tense */

const PAST = new Map(Object.entries({
  allows: 'allowed', books: 'booked', closes: 'closed', drops: 'dropped', gets: 'got', gives: 'gave', holds: 'held',
  lets: 'let', loses: 'lost', makes: 'made', moves: 'moved', releases: 'released', repays: 'repaid', reverses: 'reversed',
  takes: 'took',
}));

/**
 * @param {Tense} tense
 * @returns {(verb: string) => string}
 */
const conjugator = (tense) => (verb) => (tense === 'past' && PAST.get(verb)) || verb;

/**
 * @param {string} currency
 * @param {Record<string, string>} funds The change of each, by its name. The first is plain cash.
 * @param {string} lost What the casino writes off.
 * @param {Tense} tense
 * @param {string} released Held money is in the balance already, but the player gains it only by its release.
 */
function changeText(currency, funds, lost, tense, released) {
  const verb = conjugator(tense);
  const money = (/** @type {string} */ amount) => formatMoney(absolute(amount), currency);
  const changed = Object.entries(funds).filter(([, change]) => !isZero(change));
  const net = sum(Object.entries(funds).map(([name, change]) => (name === 'debt' ? negate(change) : change)));
  const names = changed.map(([name]) => name).join();
  if (isZero(net) && isZero(lost)) {
    if (tense === 'past' && toUnits(released) > 0n) return `This released ${money(released)} of held money.`;
    if (names === '') return `This ${verb('moves')} no money to or from the player.`;
    if (names === 'available,held' && toUnits(funds.held) < 0n) {
      return `This ${verb('makes')} ${money(funds.held)} of held money available to the player.`;
    }
    if (names === 'held,debt' && toUnits(funds.held) < 0n) {
      return `This ${verb('repays')} ${money(funds.debt)} of the player’s debt with held money.`;
    }
    if (names === 'available,held,debt' && toUnits(funds.available) > 0n && toUnits(funds.debt) < 0n) {
      return `This ${verb('makes')} ${money(funds.available)} of held money available to the player, and ` +
        `${verb('repays')} ${money(funds.debt)} of debt with the rest.`;
    }
  }
  const whole = toUnits(net) > 0n ? `${verb('gives')} the player ${money(net)}` : `${verb('takes')} ${money(net)} from the player`;
  const parts = changed.map(([name, change]) =>
    `${formatIn(absolute(change), currency)} ${change.startsWith('-') ? 'less' : 'more'} ${name}`);
  const isPlainCash = names === '' || names === Object.keys(funds)[0];
  const loss = toUnits(lost) > 0n ? `; the casino ${verb('loses')} ${money(lost)}`
    : `; the casino ${verb('gets')} back ${money(lost)} that it had written off`;
  if (toUnits(released) > 0n && !isZero(net)) {
    const gain = sum([released, net]);
    const lead = toUnits(gain) < 0n ? `${verb('takes')} ${money(gain)} from the player`
      : `${verb('gives')} the player ${isZero(gain) ? 'nothing more' : money(gain)}`;
    const beside = toUnits(net) < 0n ? `${verb('takes')} ${money(net)} back` : `${verb('gives')} ${money(net)} back`;
    const others = parts.filter((part) => /(bonus funds|debt)$/.test(part));
    return `This ${lead}: it ${verb('releases')} ${money(released)}, and ${beside}` +
      `${others.length > 0 ? ` (${others.join(', ')})` : ''}${isZero(lost) ? '' : loss}.`;
  }
  return `This ${whole}${isPlainCash ? '' : ` (${parts.join(', ')})`}${isZero(lost) ? '' : loss}.`;
}

/**
 * @param {Effect[]} effects Of a preview.
 * @param {boolean} [releases] What leaves the held money is released, and not voided.
 */
export function previewResult(effects, releases = false) {
  if (effects.length === 0) return 'This has been booked already. No money moves again.';
  return effects.map(({ currency, available, held, bonus, debt, written_off: lost }) =>
    changeText(currency, { available, held, 'in bonus funds': bonus, debt }, lost, 'present', releases ? negate(held) : '0')).join(' ');
}

/** @param {Posted[]} posted Of an approved request. */
export const postedResult = (posted) => posted.map(({ currency, cash, bonus, debt, written_off: lost, released = '0' }) =>
  changeText(currency, { cash, 'in bonus funds': bonus, debt }, lost, 'past', released)).join(' ');

/**
 * @typedef {object} Figures Formatted with their currency.
 * @property {string} [amount] Without a sign. Unset if the request does not determine it.
 * @property {string} [released] What the confirmation of a part leaves of a withdrawal.
 * @property {boolean} [ofPayment] It concerns an unallocated payment, and no player.
 */

/**
 * The result as the request itself states it. The ledger's preview replaces this where there is one.
 * @param {Operation} operation
 * @param {Figures} figures
 * @param {Tense} tense
 */
export function statedResult(operation, { amount, released, ofPayment }, tense) {
  const { type, free_rounds: rounds, provider, version, currency = '' } = operation;
  const verb = conjugator(tense);
  const may = tense === 'past' ? 'may have taken' : 'may take';
  const sumText = amount ?? 'the amount';
  switch (type) {
    case 'void':
      return `This ${verb('reverses')} a transaction${amount ? ` of ${amount}` : ''}, but ${may} less than that from the player.`;
    case 'round_void':
      return `This ${verb('reverses')} the round’s bets and wins, but ${may} less than the wins from the player.`;
    case 'round_close': return `This ${verb('closes')} the round, and ${verb('moves')} no money.`;
    case 'resolve':
      return version ? `This ${verb('takes')} ${version === 'both' ? '' : 'the '}${VERSIONS[version].name.toLowerCase()} of a voided play.`
        : `This ${verb('closes')} the row for good, and ${verb('moves')} no money.`;
    case 'win_release': return `This ${verb('releases')} a held win${amount ? ` of ${amount}` : ''}.`;
    case 'settle': return `This ${verb('gives')} the player ${sumText} as a missing win.`;
    case 'settle_final': return `This ${verb('lets')} the player keep ${sumText} for good, and ${verb('moves')} no money.`;
    case 'withdrawal': return `This ${verb('holds')} ${sumText} of the player’s cash for a payout.`;
    case 'withdrawal_confirm':
      return `This ${verb('books')} ${sumText} as paid out to the player${released ? `, and ${verb('gives')} ${released} back` : ''}.`;
    case 'withdrawal_cancel': return `This ${verb('ends')} the hold of ${sumText}. That money repays any debt first, and the player gets the rest.`;
    case 'withdrawal_return': case 'reversal':
      return ofPayment ? `This ${verb('makes')} ${sumText} of the payment unallocated again.`
        : `This ${verb('gives')} ${sumText} back to the player.`;
    case 'refund': case 'chargeback':
      return `This ${verb('takes')} ${amount ?? 'all that is left of the deposit'} from the player.`;
    case 'unallocated_refund': return `This ${verb('books')} ${sumText} as refunded to the payer.`;
    case 'kept_event_dismiss':
      return `This ${verb('drops')} a gateway event${amount ? ` of ${amount}` : ''}, and ${verb('moves')} no money.`;
    case 'bonus_grant': return `This ${verb('gives')} the player a bonus of ${sumText}.`;
    case 'bonus_end': return `This ${verb('takes')} ${amount ? `${amount} in` : 'the'} bonus funds from the player.`;
    case 'grant': return `This ${verb('allows')} the player free spins at ${provider}, whose wins have no upper bound.`;
    case 'free_rounds':
      return `This ${verb('gives')} the player ${plural(rounds?.rounds ?? 0, 'free round')} at ` +
        `${formatAmount(rounds?.bet ?? '0', rounds?.bet.includes('.') ? 2 : 0)} ${currency}.`;
    default:
      return operation.amount?.startsWith('-') ? `This ${verb('takes')} ${sumText} from the player.`
        : `This ${verb('gives')} the player ${sumText}.`;
  }
}

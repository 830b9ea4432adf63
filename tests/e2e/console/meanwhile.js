// What two-people.test.js lets happen to a player in the middle of a clerk's work.
/** @import {Clerk} from './clerk.js' */
/** @import {Ticket} from './tickets.js' */
import { correction, payment } from '../staff/desk.js';
import { SEND, WORK } from '../staff/work.js';
import { moneyOf } from '../support/money.js';
import { payment as cardPayment, refund as cardRefund } from '../support/providers/stripe.js';

/**
 * @typedef {object} Event
 * @property {(ticket: Ticket) => unknown} suits
 * @property {(player: string) => Promise<unknown>} [setUp] Leaves the balance as it is.
 * @property {(player: string, colleague: Clerk) => Promise<unknown>} happen
 * @property {(player: string) => Promise<unknown>} [afterwards] What the colleague does once the clerk has finished.
 * @property {boolean} [finishes] The ticket is then paid, if not by the clerk then by the colleague.
 * @property {boolean} [pays] The player gets money that the ticket may be about.
 * @property {boolean} [needsNoCare] The laws hold even if the approver ignores every warning.
 * @property {boolean} [isEarlier] It happens before the clerk looks, and the page does not point it out.
 * @property {boolean} [needsView] Only a view tells it from the ticket's other entries, and florinctl has none.
 * @property {boolean} [isAlwaysDrawn] Every ticket that it suits meets it in every round.
 * @property {boolean} [isHarmless] It is no reason to stop the clerk.
 */

/** The id of the correction or deposit that settles a ticket in the clerk's place. */
export const otherRouteOf = (player) => `${player}-otherwise`;

/** How often each ticket had been paid when its player was frozen or blocked, or its payment refunded. */
export const paidWhenRestricted = new Map();

/**
 * @param {object} cards A Stripe gateway of that name.
 * @returns {Record<string, Event>}
 */
export function eventsOf(cluster, cards) {
  const { post, send, read, update, money, play, funds } = moneyOf(cluster);
  const earlierWin = (round) => ({
    suits: ({ paysWin }) => paysWin,
    happen: (player, { ticket }) => play('wins', player, ticket.worth, { id: otherRouteOf(player), bet: player, round }),
    finishes: true,
    isEarlier: true,
    isAlwaysDrawn: true,
  });
  const restriction = (change) => ({
    suits: ({ work, worth }) => work && worth > 0,
    async happen(player, { ticket }) {
      await update(player, { ...change, reason: 'Fraud' });
      paidWhenRestricted.set(player, await ticket.paid(player));
    },
    isAlwaysDrawn: true,
  });
  return {
    'its win': earlierWin('r'),
    'its win under another round': earlierWin('another'),
    'a freeze': restriction({ frozen: true }),
    'a block': { ...restriction({ status: 'blocked' }), isAlwaysDrawn: false },
    'an unallocated payment': {
      suits: ({ paysDeposit }) => paysDeposit,
      async happen(player, { ticket }) {
        await update(player, { frozen: true });
        await cards.deliver(cardPayment(`pi_${player}`, player, ticket.worth * 100));
        await update(player, { frozen: false });
      },
      afterwards: (player) => SEND.api(cluster, 'ben', WORK.assign(player, `pi_${player}`)),
      pays: true,
      isAlwaysDrawn: true,
    },
    'a payment that is refunded on another shard': {
      suits: ({ paysDeposit }) => paysDeposit,
      async happen(player, { ticket }) {
        const id = `pi_${player}`;
        await update(player, { frozen: true });
        await cards.deliver(cardPayment(id, player, ticket.worth * 100));
        await update(player, { frozen: false });
        if (await ticket.paid(player) > 0 || (await read(`approvals?player=${player}&principal=anna`)).approvals.length > 0) return;
        const { shard } = await read(`players/${player}`);
        const other = await send('platform', 'players', { id: `${player}-other`, shard: shard === 's2' ? 'home' : 's2' });
        const { approval } = (await post('carl', `unallocated/${id}/assign`, { gateway: 'cards', player: other.id })).body;
        await send('carl', `approvals/${approval}/reject`, { reason: 'Wrong player' });
        await cards.deliver(cardRefund(`re_${player}`, id, ticket.worth * 100));
        paidWhenRestricted.set(player, 0); // the payer has the money
      },
      pays: true,
      isAlwaysDrawn: true,
    },
    'a colleague': {
      suits: () => true,
      happen: async (_, colleague) => await colleague.look() && await colleague.review() && colleague.confirm(),
      finishes: true,
    },
    'a colleague’s other route': {
      suits: ({ worth }) => worth,
      async happen(player, { ticket }) {
        const { approvals } = await read(`approvals?player=${player}&principal=anna`);
        if (approvals.length > 0 || await ticket.paid(player) > 0) return;
        await post('ben', 'corrections', correction(player, ticket.worth, otherRouteOf(player)));
      },
      finishes: true,
      pays: true,
    },
    'a late deposit': {
      suits: ({ worth, isQueued }) => worth > 0 && !isQueued, // a queue shows no player, so its view begins with the dialog
      async happen(player, { ticket }) {
        if (await ticket.paid(player) === 0) await send('gateway', 'deposits', payment(player, ticket.worth, otherRouteOf(player)));
      },
      needsView: true,
      finishes: true,
      pays: true,
    },
    'a late win': {
      suits: ({ paid }) => paid,
      happen: (player, { ticket }) =>
        post('provider', 'wins', money(player, '80', { id: `${player}-late`, ...ticket.lacksRound ? { bet: player } : { round: 'r' } })),
      pays: true,
      needsNoCare: true,
    },
    'the rollback of a spent win': {
      suits: ({ paid }) => paid,
      async setUp(player) {
        await play('wins', player, '900', { id: `${player}-spent`, round: 'earlier' });
        await play('bets', player, '900', { round: 'earlier' });
      },
      async happen(player) {
        await post('provider', 'bets', money(player, `${(await funds(player)).available}`, { round: 'later' }));
        await send('provider', 'rollbacks', { id: `${player}-undone`, player, currency: 'EUR', original: `${player}-spent` });
      },
    },
    'a back end’s metadata': {
      suits: () => true,
      happen: (player) => update(player, { metadata: { tier: 'gold' } }),
      isHarmless: true,
    },
  };
}

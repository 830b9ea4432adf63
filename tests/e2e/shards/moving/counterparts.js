// What each game dialect and Stripe send for a transaction, and the import row that describes it.
//
// A transaction is { type, id, cents, round, closes, isFree, bet, original }, where `bet` and
// `original` are earlier transactions. With `listsRollbacks`, a rollback may have `further` originals.
// `send` resolves to the protocol's status. `booked` lists the statuses of a request that took
// effect, and `repeated` the further ones that a retry may get.
import { Beexar } from '../../support/providers/beexar.js';
import { Evolution } from '../../support/providers/evolution.js';
import { Hub88 } from '../../support/providers/hub88.js';
import { QTech } from '../../support/providers/qtech.js';
import { Slotegrator } from '../../support/providers/slotegrator.js';
import { Stripe, dispute, partlyWon, payment, refund } from '../../support/providers/stripe.js';

export const decimal = (cents) => (cents / 100).toFixed(2);

/** The stake of a free bet is sent, but not debited. */
function gameRow({ type, id, cents, round, isFree, original }, game) {
  if (original) return { type, id, round, game, original: original.id };
  return { type, id, round, game, amount: decimal(isFree && type === 'bet' ? 0 : cents), kind: isFree ? 'freespin' : undefined };
}

const hub88 = {
  Client: Hub88,
  canReverse: ({ type }) => type !== 'rollback',
  booked: ['RS_OK'],
  hasFreeBets: true,
  async send(client, wallet, { type, id, cents, round, bet, original, closes, isFree }) {
    const more = { round, round_closed: closes, is_free: isFree };
    if (type === 'bet') return (await client.bet(wallet, id, cents * 1000, more)).status;
    if (type === 'win') return (await client.win(wallet, id, bet.id, cents * 1000, more)).status;
    return (await client.rollback(wallet, id, original.id, more)).status;
  },
  row: (t) => ({ ...gameRow(t, 'slot'), bet: t.bet?.id }),
};

const refId = (t) => `ref-${(t.bet ?? t.original ?? t).id}`;

const evolution = {
  Client: Evolution,
  canReverse: ({ type }) => type === 'bet',
  booked: ['OK', 'barred'],
  repeated: ['BET_ALREADY_EXIST', 'BET_ALREADY_SETTLED'],
  async send(client, wallet, t) {
    const table = { ...wallet, round: t.round };
    if (t.type === 'bet') return (await client.debit(table, refId(t), decimal(t.cents), t.id)).status;
    if (t.type === 'win') return (await client.credit(table, refId(t), decimal(t.cents), t.id)).status;
    const { status } = await client.cancel(table, refId(t), decimal(t.original.cents), t.original.id);
    return status === 'BET_DOES_NOT_EXIST' ? 'barred' : status;
  },
  // A cancel carries the id of its debit.
  row: (t) => ({ ...gameRow(t, 'table'), id: (t.original ?? t).id, reference: refId(t) }),
};

// In the order in which a rollback's rows list them.
const ACTIONS = { rollback: 'refund', bet: 'bet', win: 'win' };
const isRefund = ({ original, further }) => original.type === 'bet' && !further;
const originalsOf = ({ original, further = [] }) =>
  Object.keys(ACTIONS).flatMap((type) => [original, ...further].filter((each) => each.type === type));

const slotegrator = {
  Client: Slotegrator,
  booked: ['ok'],
  hasFreeBets: true,
  listsRollbacks: true,
  async send(client, wallet, t) {
    const { type, id, cents, round, original, closes, isFree } = t;
    const more = { round_id: round, finished: closes ? '1' : '0', type: isFree ? 'freespin' : type };
    const listed = (each) => [ACTIONS[each.type], each.id, decimal(each.cents ?? each.original.cents)];
    const call = {
      bet: () => client.bet(wallet, id, decimal(cents), more),
      win: () => client.win(wallet, id, decimal(cents), more),
      rollback: () =>
        isRefund(t)
          ? client.refund(wallet, id, original.id, decimal(original.cents))
          : client.rollback(wallet, id, originalsOf(t).map(listed)),
    };
    return (await call[type]()).error_code ?? 'ok';
  },
  canReverse: (t) => t.type !== 'rollback' || isRefund(t),
  row: (t) => (t.original ? originalsOf(t).map((original) => gameRow({ ...t, original }, 'slot')) : gameRow(t, 'slot')),
};

const beexar = {
  Client: Beexar,
  canReverse: ({ type }) => type !== 'rollback',
  booked: ['ok'],
  async send(client, wallet, { type, id, cents, round, original, closes }) {
    const body = original
      ? await client.rollback(wallet, [[id, original.id]], { round_id_provider: round })
      : await client.betwin(wallet, [[type, id, decimal(cents)]], { round_id: round, finished: closes });
    return body.meta?.api_code ?? 'ok';
  },
  row: (t) => gameRow(t, 'slot'),
};

const qtech = {
  Client: QTech,
  canReverse: ({ type }) => type === 'bet',
  booked: ['ok'],
  hasFreeBets: true,
  async send(client, wallet, { type, id, cents, round, bet, original, closes, isFree }) {
    const more = { roundId: round, completed: String(closes), bonusType: isFree ? 'FREE_ROUND' : undefined };
    const debited = (t) => decimal(t.isFree ? 0 : t.cents);
    const call = {
      bet: () => client.debit(wallet, id, debited({ cents, isFree }), more),
      win: () => client.credit(wallet, id, bet.id, decimal(cents), more),
      rollback: () => client.rollback(wallet, id, original.id, debited(original), more),
    };
    return (await call[type]()).code ?? 'ok';
  },
  row: (t) => ({ ...gameRow(t, 'TK-slot'), bet: t.bet?.id }),
};

export const PROVIDERS = { hub88, evolution, slotegrator, beexar, qtech };

function eventOf({ player }, { type, id, cents, original }) {
  if (type === 'deposit') return payment(id, player, cents);
  if (type === 'refund') return refund(id, original.id, cents);
  if (type === 'chargeback') return dispute(id, original.id, cents);
  const charge = [original.id, original.original.id, original.cents];
  if (cents) return partlyWon(...charge, [-original.cents, cents]);
  return original.type === 'refund' ? refund(...charge, 'failed') : dispute(...charge, 'funds_reinstated');
}

const stripe = {
  Client: Stripe,
  booked: [200],
  send: (client, wallet, t) => client.deliver(eventOf(wallet, t)),
  // A whole reversal has neither an id nor an amount.
  row: ({ type, id, cents, original }) => ({ type, original: original?.id, ...(cents && { id, amount: decimal(cents) }) }),
};

export const COUNTERPARTS = { ...PROVIDERS, stripe };

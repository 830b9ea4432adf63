// The game dialects behind one set of calls, with amounts in cents.
//
// bet, win and rollback take (client, wallet, id of the bet, cents) and resolve to the response
// body. `accepted` judges that body, and `cents` reads its balance.
import { Beexar } from './beexar.js';
import { Evolution } from './evolution.js';
import { Hub88 } from './hub88.js';
import { QTech } from './qtech.js';
import { Slotegrator } from './slotegrator.js';
import { Sportsbook } from './sportsbook.js';

const decimal = (cents) => (cents / 100).toFixed(2);
const centsOfUnits = ({ balance }) => Math.round(balance * 100);

/** The dialects that every release since 0.2.0 has. */
export const GAMES = {
  hub88: {
    Client: Hub88,
    bet: (c, w, id, cents) => c.bet(w, id, cents * 1000, { round: id }),
    win: (c, w, id, cents) => c.win(w, `W${id}`, id, cents * 1000, { round: id }),
    rollback: (c, w, id) => c.rollback(w, `R${id}`, id, { round: id }),
    accepted: ({ status }) => status === 'RS_OK',
    cents: ({ balance }) => balance / 1000,
  },
  evolution: {
    Client: Evolution,
    bet: (c, w, id, cents) => c.debit({ ...w, round: id }, id, decimal(cents), id),
    win: (c, w, id, cents) => c.credit({ ...w, round: id }, id, decimal(cents)),
    async rollback(c, w, id, cents) {
      const body = await c.cancel({ ...w, round: id }, id, decimal(cents), id);
      return body.status === 'BET_DOES_NOT_EXIST' ? { ...body, status: 'OK' } : body;
    },
    accepted: ({ status }) => /^(OK|BET_ALREADY_EXIST|BET_ALREADY_SETTLED)$/.test(status),
    cents: centsOfUnits,
  },
  slotegrator: {
    Client: Slotegrator,
    bet: (c, w, id, cents) => c.bet(w, id, decimal(cents), { round_id: id }),
    win: (c, w, id, cents) => c.win(w, `W${id}`, decimal(cents), { round_id: id }),
    rollback: (c, w, id, cents) => c.refund(w, `R${id}`, id, decimal(cents)),
    accepted: (body) => 'transaction_id' in body,
    cents: centsOfUnits,
  },
  beexar: {
    Client: Beexar,
    bet: (c, w, id, cents) => c.betwin(w, [['bet', id, decimal(cents)]], { round_id: id }),
    win: (c, w, id, cents) => c.betwin(w, [['win', `W${id}`, decimal(cents)]], { round_id: id }),
    rollback: (c, w, id) => c.rollback(w, [[`R${id}`, id]], { round_id_provider: id }),
    accepted: (body) => 'transactions' in body,
    cents: centsOfUnits,
  },
};

export const ALL_GAMES = {
  ...GAMES,
  qtech: {
    Client: QTech,
    bet: (c, w, id, cents) => c.debit(w, id, decimal(cents), { roundId: id }),
    win: (c, w, id, cents) => c.credit(w, `W${id}`, id, decimal(cents), { roundId: id }),
    rollback: (c, w, id, cents) => c.rollback(w, `R${id}`, id, decimal(cents), { roundId: id }),
    accepted: ({ http }) => http < 300,
    cents: centsOfUnits,
  },
};

/** With the example sidecar, which has no dialect to set up or launch. */
export const ALL_PROVIDERS = {
  ...ALL_GAMES,
  sportsbook: {
    Client: Sportsbook,
    bet: (c, w, ticket, cents) => c.call('place', w, { ticket, stake: decimal(cents) }),
    win: (c, w, ticket, cents) => c.call('settle', w, { ticket, payout: decimal(cents) }),
    rollback: (c, w, ticket) => c.call('void', w, { ticket, revision: 1 }),
    accepted: ({ error }) => error === undefined,
    cents: centsOfUnits,
    betId: (ticket) => `bet:${ticket}`,
  },
};

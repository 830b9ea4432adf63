// Stand-ins that also take free rounds, and play them. One that does not promise to recognize a
// repeated request makes a second set. Each offers a stake of 0.20 for slot-a.
import { randomUUID } from 'node:crypto';

import { STAND_INS } from './providers.js';
import { Refusal } from './stand-in.js';

function demand(condition, status, body) {
  if (!condition) throw new Refusal(status, body);
}

const decimal = (cents) => (cents / 100).toFixed(2);

/** A subclass defines `takes(path)`, `answerRounds(request)` and `play(set, wallet, cents)`. */
const withRounds = (Base) => class extends Base {
  /** Every set that was made: { reference, player, rounds, cents, state, fields }. */
  sets = [];
  /** If set, these are awaited before a set is made, and before that is answered. */
  beforeIssue = null;
  afterIssue = null;
  /** If set, this is awaited before any call about free rounds is handled. */
  beforeAnswer = null;

  setsOf(player) {
    return this.sets.filter((set) => set.player === player);
  }

  async answer(request) {
    if (!this.takes(request.path)) return super.answer(request);
    // The base checks the credentials before it finds that it has no such route.
    await super.answer(request).catch((error) => {
      if (!(error instanceof Refusal) || [401, 403].includes(error.status)) throw error;
    });
    await this.beforeAnswer?.(request);
    return this.answerRounds(request);
  }

  /** `check` may throw, or return the set that the request repeats. */
  async issue(request, set, check) {
    await this.beforeIssue?.(request);
    const earlier = check?.();
    if (earlier) return earlier;
    this.sets.push(Object.assign(set, { state: 'open' }));
    await this.afterIssue?.(request);
    return set;
  }

  find(reference) {
    return this.sets.find((set) => set.reference === reference);
  }
};

class Hub88 extends withRounds(STAND_INS.hub88) {
  /** Whether wins carry the operator's reference, beside the reward's id. */
  echoes = false;
  takes = (path) => path.startsWith('/operator/generic/v2/freebet/');
  prepaids = [
    { prepaid_uuid: 'usd', currency: 'USD', bet_value: 20_000, bet_count: null },
    { prepaid_uuid: 'buy', currency: 'EUR', bet_value: 20_000, bet_count: null, bonus_buy: true },
    { prepaid_uuid: 'fixed', currency: 'EUR', bet_value: 50_000, bet_count: 5 },
    { prepaid_uuid: 'open', currency: 'EUR', bet_value: 20_000, bet_count: null },
  ];

  /** The fields of each answered request for prepaids. Beyond `listsAllowed` of them it answers 429. */
  lists = [];
  listsAllowed = Infinity;

  static reward = (set) => ({
    ...set.fields,
    reward_uuid: set.uuid,
    status: { open: 'FRS_ACTIVE', played: 'FRS_FINISHED', cancelled: 'FRS_CANCELLED', failed: 'FRS_FAILED' }[set.state],
  });

  async answerRounds(request) {
    const fields = JSON.parse(request.body);
    const call = request.path.split('/freebet/')[1];
    if (call === 'prepaids/list') {
      demand(this.lists.length < this.listsAllowed, 429, { error: 'Too many requests' });
      this.lists.push(fields);
      return this.prepaids.map((each) => ({ ...each, game_code: fields.game_code }));
    }
    if (call === 'rewards/list') { // one reward a page
      const all = this.setsOf(fields.user).filter(({ uuid }) => (fields.reward_uuid ?? uuid) === uuid);
      const at = Number(fields.pagination.cursor ?? 0);
      return { rewards: all.slice(at, at + 1).map(Hub88.reward), pagination: { next_cursor: all[at + 1] ? `${at + 1}` : null } };
    }
    if (call === 'rewards/cancel') {
      const set = this.sets.find(({ uuid }) => uuid === fields.reward_uuid);
      demand(set?.state === 'open', 400, { error: 'Cannot cancel' });
      return Hub88.reward(Object.assign(set, { state: 'cancelled' }));
    }
    const prepaid = this.prepaids.find((each) => each.prepaid_uuid === fields.prepaid_uuid);
    demand(call === 'rewards/create' && /^[\d-]{10}T[\d:]{8}$/.test(fields.end_time), 400, { error: 'Bad request' });
    demand(prepaid.currency === 'EUR' && !prepaid.bonus_buy, 400, { error: 'Bad prepaid' });
    return Hub88.reward(await this.issue(request, {
      reference: fields.operator_reference, uuid: randomUUID(), player: fields.user, fields, endsMs: Date.parse(`${fields.end_time}Z`),
      rounds: prepaid.bet_count ?? fields.bet_count, cents: (prepaid.bet_value ?? fields.bet_value) / 1000,
    }));
  }

  async play(set, wallet, cents) {
    const id = randomUUID();
    const meta = this.echoes ? { operator_reference: set.reference } : null;
    const more = { round: id, is_free: true, reward_uuid: set.uuid, game_code: 'slot-a', meta };
    set.state = 'played';
    await this.client.bet(wallet, id, set.cents * 1000, more);
    return this.client.win(wallet, `W${id}`, id, cents * 1000, more);
  }
}

class Slotegrator extends withRounds(STAND_INS.slotegrator) {
  takes = (path) => path.startsWith('/freespins/');
  /** The bets per line of every game but slot-a. */
  lineBets = [{ bet_id: '3', bet_per_line: 2, lines: 25 }];

  /** The rounds of slot-c must end at midnight. */
  async answer(request) {
    const body = await super.answer(request);
    if (request.path === '/games') body.items.forEach((game) => (game.freespin_valid_until_full_day = Number(game.uuid === 'slot-c')));
    return body;
  }

  async answerRounds(request) {
    const fields = Object.fromEntries(request.method === 'GET' ? request.query : new URLSearchParams(request.body));
    const call = `${request.method} ${request.path}`;
    if (call === 'GET /freespins/bets') {
      return fields.game_uuid === 'slot-a'
        ? { denominations: [], bets: [], total_bets: [{ bet_id: 0, amount: 0.2 }, { bet_id: 1, amount: 1 }] }
        : { denominations: ['0.01', '0.1'], bets: this.lineBets, total_bets: [] };
    }
    if (call === 'POST /freespins/set') {
      demand(fields.player_name && Number(fields.valid_from) < Number(fields.valid_until), 422, { name: 'Unprocessable entity' });
      demand(fields.game_uuid !== 'slot-c' || fields.valid_until % 86_400 === 0, 422, { name: 'Unprocessable entity' });
      const cents = fields.bet_id === '3' ? Math.round(5000 * fields.denomination) : [20, 100][fields.total_bet_id];
      await this.issue(request, {
        reference: fields.freespin_id, player: fields.player_id, rounds: Number(fields.quantity), cents, endsMs: fields.valid_until * 1000,
      });
      return undefined;
    }
    const set = this.find(fields.freespin_id);
    demand(set, 404, { name: 'Not Found', status: 404 });
    if (call === 'GET /freespins/get') {
      return { freespin_id: set.reference, quantity_left: set.state === 'played' ? 0 : set.rounds, is_canceled: Number(set.state === 'cancelled') };
    }
    demand(call === 'POST /freespins/cancel', 404, { name: 'Not Found', status: 404 });
    set.state = 'cancelled';
    return undefined;
  }

  async play(set, wallet, cents) {
    const id = randomUUID();
    const more = { round_id: id, type: 'freespin', freespin_id: set.reference, game_uuid: 'slot-a' };
    set.state = 'played';
    await this.client.bet(wallet, id, '0', more);
    return this.client.win(wallet, `W${id}`, decimal(cents), more);
  }
}

class Beexar extends withRounds(STAND_INS.beexar) {
  takes = (path) => /\/(bet|freespins)\//.test(path);
  levels = [{ bet_level: 1, amount: '0.10' }, { bet_level: 2, amount: '0.20' }];
  #barred = new Set();

  async answerRounds(request) {
    const error = (code) => ({ code: 'invalid_argument', meta: { api_code: code } });
    const fields = JSON.parse(request.body);
    const { issue_id: reference } = fields;
    demand(fields.casino_id === 'casino1', 400, error('404'));
    if (request.path === '/api/v1/softswiss/bet/levels') {
      return { bet_levels: [{ games: ['slot-a'], currencies: [{ currency: 'EUR', bet_levels: this.levels }] }] };
    }
    if (request.path === '/api/v1/softswiss/freespins/cancel') {
      demand(this.find(reference)?.state !== 'played', 400, error('620'));
      Object.assign(this.find(reference) ?? {}, { state: 'cancelled' });
      this.#barred.add(reference);
      return {};
    }
    demand(request.path === '/api/v1/softswiss/freespins/issue' && /:\d\dZ$/.test(fields.valid_until), 400, error('603'));
    const set = {
      reference, player: fields.account.id, rounds: fields.freespins_quantity, cents: fields.bet_level * 10,
      body: request.body, endsMs: Date.parse(fields.valid_until),
    };
    await this.issue(request, set, () => {
      const earlier = this.find(reference);
      demand(earlier || !this.#barred.has(reference), 400, error('605'));
      demand(!earlier || earlier.body === request.body, 400, error('610'));
      return earlier;
    });
    return {};
  }

  play(set, wallet, cents) {
    set.state = 'played';
    return this.client.freespins(set.reference, decimal(cents));
  }
}

class QTech extends withRounds(STAND_INS.qtech) {
  takes = (path) => path.startsWith('/v1/bonus/free-rounds') || path === '/v1/games/slot-a/bet-values';

  async answerRounds(request) {
    if (request.path.endsWith('/bet-values')) {
      return { totalCount: '2', items: [{ currency: 'USD', values: ['0.30'] }, { currency: 'EUR', values: ['0.20', '1.00'] }] };
    }
    if (request.method === 'POST') {
      const { txnId, promoCode, playerId, totalBetValue, roundOptions: [rounds], validityDays } = JSON.parse(request.body);
      const valid = /^[\w-]+$/.test(txnId + promoCode) && validityDays >= 1 && validityDays <= 7 && typeof totalBetValue === 'number';
      demand(valid, 422, { code: 'VALIDATION_ERROR' });
      const set = { reference: txnId, promoCode, uuid: randomUUID(), player: playerId, rounds, cents: Math.round((100 * totalBetValue) / rounds) };
      await this.issue(request, set, () => demand(!this.find(txnId), 409, { code: 'BONUS_ALREADY_EXISTS' }));
      throw new Refusal(201, { txnId, bonusId: set.uuid });
    }
    const set = this.sets.find(({ uuid, player }) => request.path === `/v1/bonus/free-rounds/${uuid}/players/${player}`);
    demand(set, 404, { code: 'NOT_FOUND' });
    if (request.method === 'GET') return { bonusId: set.uuid, status: { open: 'PROMOTED', played: 'COMPLETED', cancelled: 'DELETED', failed: 'FAILED' }[set.state] };
    demand(request.method === 'DELETE' && set.state === 'open', 409, { code: 'STATUS_CONFLICT' });
    set.state = 'cancelled';
    throw new Refusal(204);
  }

  async play(set, wallet, cents) {
    const id = randomUUID();
    const more = { roundId: id, gameId: 'slot-a', bonusType: 'FREE_ROUND', bonusPromoCode: set.promoCode };
    set.state = 'played';
    await this.client.debit(wallet, id, '0', { ...more, bonusBetAmount: decimal(set.cents) });
    return this.client.credit(wallet, `W${id}`, id, decimal(cents), more);
  }
}

export const ROUNDS_STAND_INS = { hub88: Hub88, slotegrator: Slotegrator, beexar: Beexar, qtech: QTech };

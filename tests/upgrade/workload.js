// Every command and read of release 0.1.0, with its main rejections. A pass uses names of its own,
// so it gets the same responses from any mix of versions.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';

import { waitFor } from '../e2e/support/util.js';
import { assertExtends } from './support.js';

const VOLATILE = /^(seq|last_seq|next|at|\w+_at|previous|revision|\w*hash|\w*token|secret|credential|title|detail)$/;
const SECRET = '0123456789abcdef0123456789abcdef';

/** In paths and bodies, "~" stands for the pass's unique tag. */
class Pass {
  transcript = [];
  reads = new Map();
  retried = false;
  tag = `T${randomBytes(4).toString('hex').toUpperCase()}`;
  #sessions = [];

  constructor(cluster, pickNode, isFor010) {
    this.isFor010 = isFor010;
    this.cluster = cluster;
    this.pickNode = pickNode;
  }

  async call(expected, who, method, path, body) {
    const fill = (text) => text?.replaceAll('~', this.tag);
    const key = who.includes('~') ? `${fill(who)}.${SECRET}` : who;
    let attempts = 0;
    const response = await waitFor(`${method} ${path}`, async () => {
      this.retried ||= attempts++ > 0;
      const r = await this.pickNode().request(key, method, fill(path), fill(JSON.stringify(body)));
      return r.status !== 503 && r.status !== 504 && r;
    });
    const what = `${method} ${path} ${JSON.stringify(body) ?? ''}`;
    const outcome = response.status < 300 ? 'ok' : response.body.code;
    // Creations and session calls do not repeat their first response.
    if (!this.retried) assert.equal(outcome, expected, `${what}: ${response.text}`);
    assert.ok(response.status < 500, `${what}: ${response.text}`);
    if (method === 'GET') this.reads.set(fill(path), key);
    if (/^\/v1\/(sessions|login)$/.test(path) && response.body.id) {
      this.#sessions.push(response.body.id);
    }
    const unique = [this.tag, ...this.#sessions];
    const text = unique.reduce((t, s) => t.replaceAll(s, '~'), response.text);
    const anchorsDropped = (name, value) => (/^action(_hash)?$/.test(name) ? undefined : value);
    this.transcript.push({ what, status: response.status, body: JSON.parse(text, anchorsDropped) });
    return response.body;
  }

  get(who, path, expected = 'ok') {
    return this.call(expected, who, 'GET', `/v1/${path}`);
  }

  post(who, path, body, expected = 'ok') {
    return this.call(expected, who, 'POST', `/v1/${path}`, body);
  }

  patch(who, path, body, expected = 'ok') {
    return this.call(expected, who, 'PATCH', `/v1/${path}`, body);
  }

  play(path, id, more, expected) {
    return this.post('games~', path, { id, player: 'a~', currency: 'C~', ...more }, expected);
  }

  pay(path, id, amount, expected, who = 'bank~') {
    const body = { id, player: 'a~', currency: 'C~', amount, gateway: 'bank~' };
    return this.post(who, path, body, expected);
  }
}

async function catalogue(p) {
  const policy = p.isFor010 ? {} : { require_session: false };
  await p.post('operator', 'currencies', { code: 'C~', scale: 2 });
  await p.post('operator', 'currencies', { code: 'C~' }, 'already_exists');
  await p.post('operator', 'providers', { id: 'games~', ...policy });
  await p.post('operator', 'providers', { id: 'scoped~', ids_scope: 'player', ...policy });
  await p.post('operator', 'gateways', { id: 'bank~' });
  const roles = { 'games~': 'provider', 'scoped~': 'provider', 'bank~': 'gateway' };
  for (const [id, role] of Object.entries(roles)) {
    await p.post('operator', 'keys', { key: id, principal: id, role, secret: SECRET });
  }
  const hmac = { key: 'h~', principal: 'games~', role: 'provider', kind: 'hmac' };
  await p.post('operator', 'keys', hmac);
  await p.patch('operator', 'keys/h~', { disabled: true });
  await p.patch('operator', 'gateways/bank~', { ip_allow: ['127.0.0.0/8'], rate_per_s: 100000 });
  await p.patch('operator', 'providers/scoped~', { shortfall: 'reject', currencies: ['C~'] });
  await p.patch('operator', 'providers/games~', { ids_scope: 'player' }, 'ids_scope_fixed');
  await p.post('platform', 'players', { id: 'a~', currencies: ['C~'] });
  await p.post('platform', 'players', { id: 'b~' });
  for (const path of ['currencies/C~', 'providers/scoped~', 'gateways/bank~', 'keys/h~']) {
    await p.get('auditor', path);
  }
}

async function payments(p) {
  await p.pay('deposits', 'd~', '100');
  await p.pay('deposits', 'd~', '100', 'ok', 'platform');
  for (const id of ['w1', 'w2', 'w3']) await p.pay('withdrawals', id, '10');
  await p.pay('withdrawals', 'w4', '1000', 'insufficient_funds');
  await p.post('bank~', 'withdrawals/w1/confirm', { amount: '4' });
  await p.post('bank~', 'withdrawals/w2/cancel');
  await p.post('bank~', 'withdrawals/w2/confirm', undefined, 'hold_closed');
  await p.get('bank~', 'transactions/w1');
}

async function play(p) {
  const bet = { amount: '1.5', round: 'r1', game: 'g' };
  await p.play('bets', 'b1', { ...bet, dry_run: true });
  await p.play('bets', 'b1', bet);
  await p.play('bets', 'b1', bet);
  await p.play('bets', 'b1', { amount: '2' }, 'idempotency_conflict');
  await p.play('bets', 'b2', { amount: '999' }, 'insufficient_funds');
  await p.play('bets', 'b3', { amount: '1.001' }, 'bad_amount');
  await p.play('bets', 'b3', { amount: '1', currency: 'EUR' }, 'currency_mismatch');
  await p.play('bets', 'b4', { amount: '1', player: 'nobody' }, 'unknown_player');
  await p.play('wins', 'v1', { amount: '3', bet: 'b1', round: 'r1', kind: 'jackpot' });
  await p.play('wins', 'v2', { amount: '0', bet: 'missing', round: 'open' });
  await p.play('wins', 'v3', { amount: '92233720368547758.07' }, 'balance_overflow');
  await p.play('rollbacks', 'x0', { original: 'b1', player: 'b~' }, 'player_mismatch');
  await p.play('rollbacks', 'x1', { original: 'b1' });
  await p.play('rollbacks', 'x2', { original: 'b1' });
  await p.play('rollbacks', 'x3', { original: 'x1' }, 'not_reversible');
  await p.play('rollbacks', 'x4', { original: 'late' });
  await p.play('bets', 'late', bet, 'rolled_back');
  await p.post('games~', 'rounds/r1/close', { id: 'c1', player: 'a~' });
  await p.play('bets', 'b5', bet, 'round_closed');
  const items = [
    { type: 'bet', id: 'i1', amount: '2' },
    { type: 'win', id: 'i2', amount: '1' },
    { type: 'adjust', id: 'i3', amount: '-0.5' },
    { type: 'rollback', id: 'i4', original: 'i2' },
    // Covers the adjustment, which level 3 would otherwise count as a stake.
    { type: 'win', id: 'i6', amount: '0.5' },
  ];
  await p.play('transactions', 't1', { items, round: 'r2', close_round: true });
  await p.play('transactions', 't1', { items, round: 'r2', close_round: true });
  const tooMuch = [{ type: 'bet', id: 'i5', amount: '999' }];
  await p.play('transactions', 't2', { items: tooMuch }, 'insufficient_funds');
  const transactions = [
    { type: 'win', id: 's1', amount: '5' },
    { type: 'bet', id: 's2', amount: '4' },
    { type: 'rollback', id: 's3', original: 's1' },
    { type: 'bet', id: 's4', amount: '1', currency: 'EUR' },
  ].map((item) => ({ player: 'b~', currency: 'C~', ...item }));
  await p.post('games~', 'batches', { transactions });
  await p.post('scoped~', 'batches', { transactions });
  await p.get('scoped~', 'transactions/s1?player=b~');
  for (const path of ['transactions/b1', 'transactions/t1', 'rounds']) await p.get('games~', path);
  await p.get('games~', 'transactions/none', 'unknown_transaction');
}

async function sessions(p) {
  const launch = { player: 'a~', provider: 'games~', game: 'g' };
  const { id } = await p.post('platform', 'sessions', launch);
  const { token } = await p.post('platform', `sessions/${id}/rotate`, { ttl_s: 3600 });
  await p.post('games~', 'authenticate', { token });
  await p.play('bets', 'in', { amount: '1', session: id });
  await p.call('ok', 'platform', 'DELETE', `/v1/sessions/${id}`);
  await p.play('bets', 'out', { amount: '1', session: id }, 'session_expired');
  await p.get('auditor', `sessions/${id}`);
  const open = await p.post('platform', 'sessions', launch); // the player is excluded later
  await p.get('auditor', `sessions/${open.id}`);
}

async function protection(p) {
  const update = (change, expected) => p.patch('platform', 'players/a~', change, expected);
  const limit = (kind, amount) => ({ kind, period: 'month', currency: 'C~', amount });
  await update({ limits: [limit('stake', '5'), limit('deposit', '1')], reminder_s: 60 });
  await update({ limits: [limit('stake', '50'), { ...limit('deposit'), ...(p.isFor010 ? { amount: null } : { remove: true }) }] });
  await p.play('bets', 'over', { amount: '6' }, 'limit_reached');
  await p.pay('deposits', 'd2', '2', 'limit_reached');
  await update({ status: 'blocked' });
  await p.play('bets', 'blocked', { amount: '1' }, 'player_blocked');
  await update({ status: 'self_excluded', until: '2999-01-01T00:00:00Z' });
  await update({ status: 'active' }, 'self_excluded');
  await p.pay('deposits', 'd3', '1', 'self_excluded');
  await p.play('wins', 'paid', { amount: '1' });
  for (const path of ['a~', 'a~/balances', 'a~/transactions?limit=100', 'b~/transactions']) {
    await p.get('auditor', `players/${path}`);
  }
}

/**
 * Runs one pass. Unless a request was retried, its responses must match those of `reference`.
 * With `isFor010`, the requests have only fields that release 0.1.0 knows.
 */
export async function runPass(cluster, pickNode, { reference, isFor010 } = {}) {
  const pass = new Pass(cluster, pickNode, isFor010);
  for (const part of [catalogue, payments, play, sessions, protection]) await part(pass);
  for (const [i, { what, ...old }] of reference?.transcript.entries() ?? []) {
    if (!pass.retried) assertExtends(pass.transcript[i], old, what, VOLATILE);
  }
  return pass;
}

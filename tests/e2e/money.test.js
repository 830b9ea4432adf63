// Back-office money through the API and florinctl. The rules themselves are in tests/scenarios.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from './support/cluster.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
await cluster.ctlOk('currency', 'add', 'JPY', 0);

const ctl = async (line) => JSON.parse(await cluster.ctlOk(...line.split(' '), '--json'));
const post = async (who, path, body) =>
  (await cluster.request(who, 'POST', `/v1/${path}`, body)).body;
const yen = (id, player, amount) => ({ id, player, currency: 'JPY', amount });

function has(actual, expected) {
  assert.deepEqual(actual, { ...actual, ...expected });
}

// First, so that the verifier meets the platform in an entry without a gateway.
test('a correction records its key and reason', async () => {
  await cluster.addPlayer('ann');
  const key = cluster.keys.platform.split('.')[0];
  has(await ctl('correction add c1 ann JPY 9 --reason geste-é'), { key, reason: 'geste-é' });
  has(await ctl('correction add c2 ann JPY -4 --reason typo --metadata ticket=7'), {
    balance: '5',
    metadata: { ticket: '7' },
  });
  for (const reason of [undefined, ' ', 'a\nb', 'x'.repeat(501), 7]) {
    const body = { ...yen('c3', 'ann', '1'), reason };
    assert.match((await post('platform', 'corrections', body)).detail, /reason/);
  }
});

test('a chargeback leaves a debt that the next deposit repays', async () => {
  await cluster.addPlayer('bob');
  await ctl('deposit d1 bob JPY 100 bank');
  await ctl('bet b1 bob JPY 70');
  const dispute = { ...yen('cb1', 'bob'), gateway: 'bank', original: 'd1' };
  has(await post('gateway', 'chargebacks', { ...dispute, gateway: 'x' }), { status: 403 });
  has(await post('gateway', 'chargebacks', dispute), { balance: '0', debt: '70' });
  has(await post('provider', 'bets', yen('b2', 'bob', '1')), { available: '0', debt: '70' });
  has(await ctl('deposit d2 bob JPY 100 bank --dry-run'), { seq: 0, balance: '30' });
  has(await ctl('deposit d2 bob JPY 100 bank'), { balance: '30', debt: '0' });
  has(await ctl('chargeback reverse cb1'), { id: 'cb1:reverse', balance: '130' });
  has(await ctl('refund add rf1 bob JPY bank d2 25'), { type: 'refund', balance: '105' });
  has(await ctl('refund reverse rf1 --reason failed'), { balance: '130' });
  has(await ctl('withdrawal add x1 bob JPY 50 bank --no-expiry'), { available: '80' });
  has(await ctl('chargeback add cb2 bob JPY bank d1'), { requested: '100', debt: '20' });
});

test('profiles select policies, and fields override them', async () => {
  has(await ctl('provider add acme --profile strict --settlement once'), {
    require_session: true,
    settlement: 'once',
    allow_adjust: false,
    shortfall: 'debt',
  });
  const acme = await cluster.addKey('acme', 'provider');
  has(await post(acme, 'bets', yen('b', 'ann', '1')), { status: 422, code: 'session_required' });
  const items = [{ type: 'adjust', id: 'a', amount: '-1' }];
  has(await post(acme, 'transactions', { ...yen('t', 'ann'), items }), { status: 403 });
  has(await ctl('provider set acme --require-session no --currencies JPY,EUR'), {
    require_session: false,
    allow_adjust: false,
    currencies: ['JPY', 'EUR'],
  });
  assert.match(await cluster.ctlOk('audit', '--json'), /settlement=once allow_adjust=false/);
  has(await ctl('gateway set bank --profile strict'), { shared_ids: true });
  const again = { ...yen('d2', 'bob', '100'), gateway: 'bank' };
  has(await post('gateway', 'deposits', again), { replayed: true, available_now: '0' });
  has(await post('operator', 'gateways', { id: 'g', settlement: 'once' }), { status: 400 });
  has(await post('operator', 'providers', { id: 'p', profile: 'lax' }), { status: 400 });
});

test('staff release and void wins, and end rounds', async () => {
  await cluster.addPlayer('cy', '100', 'JPY');
  has(await ctl('provider set demo --max-win JPY:500'), {
    max_win: [{ currency: 'JPY', amount: '500' }],
  });
  has(await ctl('win w1 cy JPY 501 --round r1'), { held: true, balance: '601', available: '100' });
  has(await ctl('held-win release w1 --provider demo'), { available: '601' });
  await ctl('win w2 cy JPY 9000 --round r2');
  has(await ctl('transaction void w2 --provider demo --reason fault'), { balance: '601' });
  const staff = '--provider demo --player cy --reason stuck';
  has(await ctl(`round close t1 r2 ${staff}`), { type: 'round_close', reason: 'stuck' });
  has(await ctl(`round void t2 r1 ${staff}`), { type: 'round_void', balance: '100' });
  has((await cluster.ledger()).at(-2), { id: 'w1:void', provider: 'demo', actor: 'office' });
  has(await ctl('provider set demo --max-win any'), { max_win: [] });
});

test('a rejection names its limit, and a free spin may be zero', async () => {
  const limit = { kind: 'stake', period: 'week' };
  const limits = [{ ...limit, currency: 'JPY', amount: '0' }];
  await cluster.ok('platform', 'PATCH', '/v1/players/ann', { limits });
  has(await post('provider', 'bets', yen('b3', 'ann', '1')), { limit, available: '5' });
  has(await ctl('bet b4 ann JPY 0 --kind freespin'), { amount: '0', kind: 'freespin' });
});

test('metadata comes back as it was first sent', async () => {
  const metadata = { z: '', 'a"\\': 'line\n한', 10: 'x' };
  const win = yen('m1', 'ann', '1');
  has(await post('provider', 'wins', { ...win, metadata }), { metadata });
  has(await post('provider', 'wins', { ...win, metadata: { b: 'c' } }), { metadata });
  has(await cluster.ok('provider', 'GET', '/v1/transactions/m1'), { metadata });
  for (const bad of [['x'], 'x', { a: 1 }, { a: 'x'.repeat(1024) }]) {
    has(await post('provider', 'wins', { ...win, metadata: bad }), { code: 'malformed' });
  }
});

test('a correction may have a plus sign', async () => {
  await cluster.addPlayer('plus');
  const correct = (amount) =>
    post('platform', 'corrections', { ...yen('plus', 'plus'), amount, reason: 'Goodwill' });
  for (const bad of ['+', '+-5', '++5']) has(await correct(bad), { code: 'bad_amount' });
  has(await correct('+5'), { balance: '5' });
});

test('both verifiers accept all of it, with totals beyond 64 bits', async () => {
  await ctl('currency add BIG 9');
  await cluster.addPlayer('ann', '5000000000', 'BIG');
  await cluster.addPlayer('bob', '5000000000', 'BIG');
  const { verified, currencies } = await post('operator', 'verify', {});
  assert.ok(verified);
  has(currencies[0], { currency: 'BIG', gateways: '-10000000000.000000000' });
  has(currencies[1], { currency: 'JPY', debts: '-20' });
  assert.match(await cluster.ctlOk('ledger', '--verify'), /-10000000000\.000000000/);
  assert.match(await cluster.ctlOk('verify'), /^currency +players +providers +gateways +house +sum /m);
});

test('the strict profile does not loosen settle-once', async () => {
  await ctl('provider add tight --settlement once');
  has(await ctl('provider set tight --profile strict'), { settlement: 'once', shortfall: 'debt' });
});

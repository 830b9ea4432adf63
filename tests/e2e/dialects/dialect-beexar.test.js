// The beexar dialect: its rules and error mapping, and grants of free spins.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { Beexar } from '../support/providers/beexar.js';
import { staffOf } from '../support/providers/staff.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
const beexar = await new Beexar(cluster).create();
const staff = staffOf(beexar);

const bet = (id, amount) => ['bet', id, amount];
const win = (id, amount) => ['win', id, amount];

async function succeeds(call, balance) {
  const body = await call;
  assert.equal(body.balance, balance.toFixed(5), body.msg);
  return body;
}

async function fails(call, code, balance) {
  const { meta } = await call;
  assert.equal(meta?.api_code, String(code));
  if (balance !== undefined) assert.equal(meta.balance, balance.toFixed(5));
}

test('a repeat has the first ids and the first available balance', async () => {
  const w = await beexar.newWallet();
  await staff.hold(w, '10');
  const items = [bet('a1', '02.5000000000000000'), win('a2', '5')];
  const first = await succeeds(beexar.betwin(w, items), 92.5);
  const id = String((await staff.transaction('a1')).seq);
  assert.deepEqual(first.transactions[0], { id_provider: 'a1', id, bonus_amount: '0.00' });
  await staff.hold(w, '20');
  await succeeds(beexar.betwin(w, [bet('a3', '1')]), 71.5);
  assert.deepEqual(await beexar.betwin(w, items), first);
  const mixed = await succeeds(beexar.betwin(w, [bet('a4', '1'), ...items]), 70.5);
  assert.deepEqual(mixed.transactions.slice(1), first.transactions);
  await fails(beexar.betwin(w, [bet('a5', '1'), bet('a1', '3')]), 400, 70.5);
});

test('a list is applied in order and as a whole', async () => {
  const w = await beexar.newWallet();
  const items = [bet('b1', '60'), bet('b2', '60'), win('b3', '500')];
  await fails(beexar.betwin(w, items), 100, 100);
  await succeeds(beexar.betwin(w, [win('b4', '500'), bet('b5', '300')]), 300);
  await fails(beexar.betwin(w, items), 100, 300);
  const many = Array.from({ length: 1000 }, (_, n) => bet(`many${n}`, '0.25'));
  assert.equal((await succeeds(beexar.betwin(w, many), 50)).transactions.length, 1000);
});

test('rollbacks happen once, leave a debt and bar unknown originals', async () => {
  const w = await beexar.newWallet();
  await beexar.betwin(w, [bet('c1', '10'), win('c2', '50'), bet('c3', '130')]);
  const items = [['c4', 'c1'], ['c5', 'late']];
  const first = await succeeds(beexar.rollback(w, items), 20);
  assert.deepEqual(first.transactions.map(({ id }) => id === ''), [false, true]);
  await succeeds(beexar.rollback(w, [['c6', 'c1']]), 20);
  await fails(beexar.betwin(w, [win('late', '1')]), 409);
  await succeeds(beexar.rollback(w, [['c7', 'c2']]), 0);
  assert.deepEqual(await beexar.rollback(w, items), first);
  assert.equal(await staff.net(w), -30);
});

test('a rollback closes its round, unless a bet still stands in it', async () => {
  const w = await beexar.newWallet();
  await beexar.betwin(w, [bet('r1', '10'), bet('r2', '5')]);
  await succeeds(beexar.rollback(w, [['r3', 'r2']]), 90);
  assert.deepEqual(await staff.openRounds(w), ['round']);
  await succeeds(beexar.rollback(w, [['r4', 'r1']]), 100);
  assert.deepEqual(await staff.openRounds(w), []);
});

test('a rollback with `finished` closes its round beside a standing bet', async () => {
  const w = await beexar.newWallet();
  await beexar.betwin(w, [bet('s1', '10'), bet('s2', '5')]);
  assert.deepEqual(await staff.openRounds(w), ['round']);
  await succeeds(beexar.rollback(w, [['s3', 's2']], { finished: true }), 90);
  assert.deepEqual([await staff.net(w), await staff.openRounds(w)], [90, []]);
});

test('a bet that is booked anew after a rollback reopens its round, and its win is paid', async () => {
  const w = await beexar.newWallet();
  await beexar.betwin(w, [bet('n1', '10')]);
  const rollBack = () => beexar.rollback(w, [['n2', 'n1']]);
  await succeeds(rollBack(), 100);
  assert.deepEqual(await staff.openRounds(w), []);
  await succeeds(beexar.betwin(w, [bet('n3', '10')]), 90);
  await rollBack();
  assert.deepEqual([await staff.net(w), await staff.openRounds(w)], [90, ['round']]);
  await succeeds(beexar.betwin(w, [win('n4', '25')], { finished: true }), 115);
  assert.deepEqual(await staff.openRounds(w), []);
});

test('finish closes a round, and succeeds for a closed or unknown one', async () => {
  const w = await beexar.newWallet();
  await beexar.betwin(w, [bet('d1', '1')]);
  await beexar.betwin(w, [bet('d2', '1')], { round_id: 'done', finished: true });
  assert.deepEqual(await staff.openRounds(w), ['round']);
  for (const round of ['round', 'round', 'unknown']) {
    await succeeds(beexar.call('finish', w, { round_id: round }), 98);
  }
  assert.deepEqual(await staff.openRounds(w), []);
});

test('any id works, and support finds it', async () => {
  const w = await beexar.newWallet();
  const long = 'x'.repeat(3000);
  for (const id of ['a/b?c#d%', 'ставка 1', ' padded ', 'tab\there', `${long}1`, `${long}2`]) {
    const play = () => beexar.betwin(w, [bet(id, '1')], { round_id: id, game_id: id });
    const [{ id: seq, id_provider: echoed }] = (await succeeds(play(), 99)).transactions;
    await succeeds(play(), 99);
    assert.deepEqual([echoed, (await staff.transaction(id)).seq], [id, Number(seq)]);
    const round = `/v1/rounds/${encodeURIComponent(id)}?provider=${beexar.id}&player=${w.player}`;
    assert.equal((await cluster.ok('platform', 'GET', round)).bet, '1.00000');
    await succeeds(beexar.rollback(w, [[`undo${id}`, id]]), 100);
    if (id.includes('\t')) continue; // florinctl takes no control characters
    const options = ['--provider', beexar.id, '--json'];
    const shown = await cluster.ctlOk('transaction', 'show', id, ...options);
    assert.equal(JSON.parse(shown).seq, Number(seq));
  }
});

test('free spins are paid once, to the player of their grant', async () => {
  const w = await beexar.newWallet();
  const grant = (verb, ...args) => cluster.ctl('grant', verb, beexar.id, ...args);
  await fails(beexar.freespins('f1', '5'), 610);
  for (const id of ['f1', 'f1', 'f2', 'f'.repeat(300)]) {
    assert.equal((await grant('add', id, w.player, 'EUR')).code, 0);
  }
  await succeeds(beexar.freespins('f1', '5.0000099'), 105);
  await succeeds(beexar.freespins('f1', '5.0000099'), 105);
  await fails(beexar.freespins('f1', '6'), 400);
  await succeeds(beexar.freespins('f'.repeat(300), '0'), 105);
  assert.equal((await grant('cancel', 'f2')).code, 0);
  await fails(beexar.freespins('f2', '5'), 605);
  const { status, transaction } = JSON.parse((await grant('show', 'f1', '--json')).stdout);
  assert.deepEqual([status, (await staff.transaction(transaction)).kind], ['paid', 'freespin']);
  assert.match((await grant('cancel', 'f1')).stderr, /already_settled/);
  assert.match((await grant('add', 'f1', 'other', 'EUR')).stderr, /idempotency_conflict/);
  assert.match((await grant('add', 'f3', 'nobody', 'EUR')).stderr, /unknown_player/);
});

test('error codes', async () => {
  const w = await beexar.newWallet();
  await fails(beexar.balance({ ...w, player: 'nobody' }), 101);
  await fails(beexar.balance({ ...w, currency: 'eur' }), 400);
  await fails(beexar.balance({ ...w, currency: 'A'.repeat(32) }), 154);
  await fails(beexar.betwin({ ...w, currency: 'A'.repeat(32) }, [bet('g', '1')]), 154);
  await fails(beexar.call('other', w), 404);
  await fails(beexar.betwin(w, []), 400);
  for (const amount of [1, '0.00', '-1', '1e2', '.5', `1.${'0'.repeat(17)}`, '9'.repeat(40)]) {
    await fails(beexar.betwin(w, [bet('g1', '1'), win('g2', amount)]), 400);
  }
  await staff.limit(w, 'loss', '1');
  await fails(beexar.betwin(w, [bet('g3', '2')]), 105, 100);
  await staff.update(w, { frozen: true });
  await fails(beexar.betwin(w, [bet('g4', '1')]), 110, 100);
});

test('the order of checks is size, signature, fields', async () => {
  const post = async (...request) => (await beexar.post('balance', ...request)).body;
  const upperCase = beexar.sign('balance', '{').headers['x-request-sign'].toUpperCase();
  await fails(post('x'.repeat(65_537), { 'x-request-sign': '' }), 400);
  await fails(post('x'.repeat(65_536), { 'x-request-sign': '' }), 403);
  await fails(post('{', { 'x-request-sign': upperCase }), 403);
  await fails(post('{'), 400);
  await fails(post('x'.repeat(1_100_000)), 400);
});

test('the order of a rollback list does not matter when the win is spent', async () => {
  for (const order of [['bet', 'win'], ['win', 'bet']]) {
    const w = await beexar.newWallet();
    const id = (name) => `${name}-${w.session}`;
    await beexar.betwin(w, [bet(id('bet'), '100'), win(id('win'), '100')]);
    await beexar.betwin(w, [bet(id('lost'), '100')], { round_id: 'other' });
    await succeeds(beexar.rollback(w, order.map((name) => [id(`undo-${name}`), id(name)])), 0);
    assert.equal(await staff.net(w), 0);
  }
});

test('an atomic transaction that closed a round replays after a bet reopened it', async () => {
  const w = await beexar.newWallet();
  const key = await cluster.addKey(beexar.id, 'provider');
  const atomic = () => cluster.ok(key, 'POST', '/v1/transactions', {
    id: 'atomic', player: w.player, currency: 'EUR', round: 'round', close_round: true,
    items: [{ type: 'bet', id: 'atomic-bet', amount: '10' }],
  });
  await atomic();
  await succeeds(beexar.betwin(w, [bet('reopening', '1')]), 89);
  await atomic();
  assert.deepEqual([await staff.net(w), await staff.openRounds(w)], [89, ['round']]);
});

test('the ledger verifies', () => staff.verify());

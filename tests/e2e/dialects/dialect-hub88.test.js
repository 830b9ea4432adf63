// The hub88 dialect: its rules and error mapping.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { Hub88 } from '../support/providers/hub88.js';
import { staffOf } from '../support/providers/staff.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
const hub88 = await new Hub88(cluster).create();
const staff = staffOf(hub88);

const EUR = 100_000;

async function expect(call, status, euros) {
  const body = await call;
  assert.equal(body.status, status === 'OK' ? 'RS_OK' : `RS_ERROR_${status}`);
  if (euros !== undefined) assert.deepEqual([body.balance, body.currency], [euros * EUR, 'EUR']);
}

test('a round shows the money that can be staked, and closes', async () => {
  const w = await hub88.newWallet();
  await staff.hold(w, '20');
  await expect(hub88.balance(w), 'OK', 80);
  await expect(hub88.bet(w, 'a1', 2.5 * EUR, { supplier_transaction_id: 's1' }), 'OK', 77.5);
  await expect(hub88.bet(w, 'a2', 78 * EUR), 'NOT_ENOUGH_MONEY', 77.5);
  await expect(hub88.win(w, 'a3', 'a1', EUR), 'OK', 78.5);
  assert.deepEqual(await staff.openRounds(w), ['round']);
  await expect(hub88.win(w, 'a4', 'a1', 0, { round_closed: true }), 'OK', 78.5);
  assert.deepEqual(await staff.openRounds(w), []);
  const { session, metadata } = await staff.transaction('a1');
  assert.deepEqual([session, metadata], [w.session, { supplier_transaction_id: 's1' }]);
});

test('a repeat succeeds under any token; other content is a duplicate', async () => {
  const w = await hub88.newWallet();
  await expect(hub88.bet(w, 'b1', EUR), 'OK', 99);
  await expect(hub88.bet(w, 'b2', EUR, { round: null, bet: null }), 'OK', 98);
  await expect(hub88.bet(await hub88.launch(w), 'b1', EUR), 'OK', 98);
  await expect(hub88.bet({ ...w, token: 'other' }, 'b1', EUR), 'OK', 98);
  for (const change of [{ amount: 1 }, { round: 'x' }, { game_code: 'x' }]) {
    await expect(hub88.bet(w, 'b1', EUR, change), 'DUPLICATE_TRANSACTION', 98);
  }
  await expect(hub88.bet(await hub88.newWallet(), 'b1', EUR), 'DUPLICATE_TRANSACTION', 100);
});

test('a rollback returns a stake once, and bars an unknown bet', async () => {
  const w = await hub88.newWallet();
  await hub88.bet(w, 'c1', EUR);
  for (const id of ['c2', 'c2', 'c3']) await expect(hub88.rollback(w, id, 'c1'), 'OK', 100);
  await expect(hub88.win(w, 'c4', 'c1', EUR), 'TRANSACTION_DOES_NOT_EXIST', 100);
  await expect(hub88.rollback(w, 'c6', 'c5'), 'OK', 100);
  await expect(hub88.bet(w, 'c5', EUR), 'UNKNOWN', 100);
  await expect(hub88.bet(w, 'c7', 101 * EUR), 'NOT_ENOUGH_MONEY');
  await expect(hub88.rollback(w, 'c8', 'c7'), 'OK', 100);
});

test('a win that overtakes its bet is paid when it is retried', async () => {
  const w = await hub88.newWallet();
  await expect(hub88.win(w, 'd2', 'd1', 5 * EUR), 'TRANSACTION_DOES_NOT_EXIST', 100);
  await hub88.bet(w, 'd1', EUR);
  await expect(hub88.win(w, 'd2', 'd1', 5 * EUR), 'OK', 104);
  const other = await hub88.newWallet();
  await expect(hub88.win(other, 'd3', 'd1', 1), 'TRANSACTION_DOES_NOT_EXIST', 100);
});

test('an ended or rotated token stops bets, but not wins and rollbacks', async () => {
  const rotate = (w) => cluster.ok('platform', 'POST', `/v1/sessions/${w.session}/rotate`);
  for (const [id, end] of Object.entries({ e: staff.endSession, f: rotate })) {
    const w = await hub88.newWallet();
    await hub88.bet(w, `${id}1`, EUR);
    await end(w);
    await expect(hub88.balance(w), 'TOKEN_EXPIRED');
    await expect(hub88.bet(w, `${id}2`, EUR), 'TOKEN_EXPIRED');
    await expect(hub88.bet(w, `${id}1`, EUR), 'OK', 99);
    await expect(hub88.win(w, `${id}3`, `${id}1`, 3 * EUR), 'OK', 102);
    await expect(hub88.rollback(w, `${id}4`, `${id}3`), 'OK', 99);
  }
});

test('an empty or absent token stops a bet, but no win, rollback or prize', async () => {
  const client = await new Hub88(cluster).create({}, { profile: 'strict' });
  for (const token of ['', null, undefined]) {
    const live = await client.newWallet();
    const w = { ...live, token };
    const id = (name) => `${name}-${w.player}`;
    for (const name of ['won', 'undone']) await client.bet(live, id(name), 10 * EUR);
    for (const attempt of [w, w, live]) await expect(client.win(attempt, id('win'), id('won'), 25 * EUR), 'OK', 105);
    await expect(client.rollback(w, id('rollback'), id('undone')), 'OK', 115);
    await expect(client.bet(w, id('zero'), 0, { is_supplier_promo: true }), 'OK', 115);
    await expect(client.win(w, id('prize'), id('zero'), 5 * EUR, { is_supplier_promo: true }), 'OK', 120);
    for (const more of [{}, { is_supplier_promo: true }]) await expect(client.bet(w, id('bet'), EUR, more), 'WRONG_SYNTAX');
    await expect(client.balance(w), 'WRONG_SYNTAX');
  }
});

test('a token counts only for its player and provider', async () => {
  const w = await hub88.newWallet();
  const elsewhere = await new Hub88(cluster, 'demo').launch(w);
  for (const { token } of [{ token: 'never' }, await hub88.newWallet(), elsewhere]) {
    await expect(hub88.balance({ ...w, token }), 'INVALID_TOKEN');
    const { status, balance } = await hub88.bet({ ...w, token }, 'g1', EUR);
    assert.deepEqual([status, balance], ['RS_ERROR_INVALID_TOKEN', undefined]);
  }
});

test('the currency belongs to the token', async () => {
  await cluster.ctlOk('currency', 'add', 'USD', 2);
  const w = await hub88.newWallet();
  const unbound = await hub88.launch({ player: w.player });
  await expect(hub88.balance(unbound), 'OK', 100);
  await cluster.addPlayer(w.player, '7', 'USD');
  await expect(hub88.balance(unbound), 'WRONG_CURRENCY');
  await expect(hub88.bet(w, 'h1', EUR, { currency: 'USD' }), 'WRONG_CURRENCY');
  await expect(hub88.rollback(w, 'h2', 'h1'), 'OK', 100);
  await expect(hub88.bet(w, 'h3', EUR, { currency: 'XXX' }), 'WRONG_CURRENCY');
  await hub88.bet({ ...unbound, currency: 'USD' }, 'h4', 100_000);
  const { currency, balance } = await hub88.rollback(unbound, 'h5', 'h4');
  assert.deepEqual([currency, balance], ['USD', 700_000]);
});

test('other scales: a fine stake is rejected, wins and balances are rounded down', async () => {
  await cluster.ctlOk('currency', 'add', 'GBP', 2);
  await cluster.ctlOk('currency', 'add', 'BTC', 8);
  const w = await hub88.newWallet('10', 'GBP');
  await expect(hub88.bet(w, 'i1', 100_001), 'WRONG_SYNTAX');
  await hub88.bet(w, 'i2', 100_000);
  assert.equal((await hub88.win(w, 'i3', 'i2', 123_999)).balance, 1_023_000);
  const { amount, metadata } = await staff.transaction('i3');
  assert.deepEqual([amount, metadata.exact_amount], ['1.23', '1.23999']);
  assert.equal((await hub88.balance(await hub88.newWallet('0.12345999', 'BTC'))).balance, 12345);
});

test('a free bet takes nothing unless the setting says so', async () => {
  const w = await hub88.newWallet();
  await expect(hub88.bet(w, 'j1', 500 * EUR, { is_free: true }), 'OK', 100);
  await expect(hub88.win(w, 'j2', 'j1', EUR, { is_free: true }), 'OK', 101);
  await expect(hub88.rollback(w, 'j3', 'j1'), 'OK', 101);
  await expect(hub88.win(w, 'j4', null, EUR, { is_supplier_promo: true }), 'OK', 102);
  await expect(hub88.bet(w, 'j5', 0), 'OK', 102);
  assert.equal((await staff.transaction('j1')).metadata.free_stake, '500.00000');
  await hub88.update({ dialect: { debit_free_bets: true } });
  await expect(hub88.bet(w, 'j6', EUR, { is_free: true }), 'OK', 101);
  await expect(hub88.bet(w, 'j1', 500 * EUR, { is_free: true }), 'OK', 101);
  await hub88.update({ dialect: { debit_free_bets: false } });
  await expect(hub88.bet(w, 'j6', EUR, { is_free: true }), 'OK', 101);
});

test('limits, blocked players and user info', async () => {
  const w = await hub88.newWallet();
  await staff.limit(w, 'stake', '1');
  await expect(hub88.bet(w, 'k1', 2 * EUR), 'LIMIT_REACHED', 100);
  await staff.update(w, { status: 'blocked', metadata: { country: 'EE', email: 'private' } });
  await expect(hub88.bet(w, 'k2', EUR), 'USER_DISABLED', 100);
  const info = await hub88.call('user/info', { player: w.player });
  assert.deepEqual([info.status, info.country, info.email], ['RS_OK', 'EE', undefined]);
  assert.match(info.registration_date, /^\d{4}-\d\d-\d\d$/);
});

test('bad requests move nothing', async () => {
  const w = await hub88.newWallet();
  for (const amount of ['1', 1.5, 1e19]) await expect(hub88.bet(w, 'l', amount), 'WRONG_TYPES');
  for (const amount of [-1, undefined]) await expect(hub88.bet(w, 'l', amount), 'WRONG_SYNTAX');
  await expect(new Hub88(cluster, hub88.id).bet(w, 'l', 1), 'INVALID_SIGNATURE');
  for (const text of ['', '{', '[]', `{"a":"${'x'.repeat(70_000)}"}`]) {
    await expect((await hub88.post('transaction/bet', text)).body, 'WRONG_SYNTAX');
  }
  assert.equal((await hub88.post('transaction/other', {})).status, 404);
  assert.equal(await staff.net(w), 100);
});

test('a public key rotates with an overlap', async () => {
  const next = new Hub88(cluster, hub88.id);
  const pem = next.keys.publicKey.export({ type: 'pkcs1', format: 'pem' });
  const options = ['--public-key', cluster.write('next.pem', pem), '--overlap', '48h', '--json'];
  const { dialect } = JSON.parse(await cluster.ctlOk('provider', 'dialect', hub88.id, ...options));
  assert.equal(Math.round((Date.parse(dialect.overlap_until) - Date.now()) / 3_600_000), 48);
  const w = await hub88.newWallet();
  for (const client of [hub88, next]) await expect(client.balance(w), 'OK', 100);
});

test("a supplier's prize is paid in any state of token and player, and allows no bet", async () => {
  const client = await new Hub88(cluster).create({}, { profile: 'strict' });
  const promo = { is_supplier_promo: true, is_free: true };
  const changes = {
    ended: staff.endSession,
    rotated: (w) => cluster.ok('platform', 'POST', `/v1/sessions/${w.session}/rotate`),
    unknown: (w) => (w.token = 'unknown'),
    blocked: (w) => staff.update(w, { status: 'blocked' }),
    excluded: (w) => staff.update(w, { status: 'self_excluded' }),
    frozen: (w) => staff.update(w, { frozen: true }),
    closed: (w) => staff.update(w, { status: 'closed' }),
  };
  for (const [id, change] of Object.entries(changes)) {
    const w = await client.newWallet('1');
    await client.bet(w, `${id}-lost`, EUR, { round_closed: true });
    await change(w);
    for (const before of [0, 5]) {
      await expect(client.bet(w, id, 0, promo), 'OK', before);
      await expect(client.win(w, `${id}-prize`, id, 5 * EUR, promo), 'OK', 5);
    }
    assert.deepEqual(await staffOf(client).openRounds(w), []);
    await expect(client.win(w, `${id}-prize`, id, EUR, promo), 'DUPLICATE_TRANSACTION', 5);
    await expect(client.win(w, `${id}-win`, id, EUR), 'TRANSACTION_DOES_NOT_EXIST', 5);
    const bets = [[EUR, promo], [EUR, { is_supplier_promo: true }], [0, { is_free: true }]];
    for (const [n, bet] of bets.entries()) {
      assert.match((await client.bet(w, `${id}${n}`, ...bet)).status, /TOKEN|USER_DISABLED/);
    }
    await expect(client.rollback(w, `${id}-undo`, `${id}-prize`), 'OK', 0);
  }
});

test('a promotional win needs its bet to stand, if the ledger knows that bet', async () => {
  const w = await hub88.newWallet();
  const promo = { is_supplier_promo: true };
  await expect(hub88.bet(w, 'uncovered', 500 * EUR, promo), 'NOT_ENOUGH_MONEY', 100);
  await hub88.bet(w, 'refunded', EUR, promo);
  for (const bet of ['refunded', 'barred']) await hub88.rollback(w, `${bet}-undo`, bet);
  for (const bet of ['uncovered', 'refunded', 'barred']) {
    await expect(hub88.win(w, `${bet}-win`, bet, EUR, promo), 'TRANSACTION_DOES_NOT_EXIST', 100);
  }
  await hub88.bet(w, 'staked', EUR, promo);
  await expect(hub88.win(w, 'staked-win', 'staked', 5 * EUR, promo), 'OK', 104);
  assert.equal((await staff.transaction('staked')).lifecycle, 'settled');
  await expect(hub88.win({ ...w, player: 'nobody' }, 'stray', 'none', EUR, promo), 'INVALID_TOKEN');
});

test('a prize is paid although its bet of zero is recorded as rejected, as by 0.2.0', async () => {
  const w = await hub88.newWallet();
  await staff.endSession(w);
  await expect(hub88.bet(w, 'late', 0), 'TOKEN_EXPIRED');
  await expect(hub88.win(w, 'late-prize', 'late', EUR, { is_supplier_promo: true }), 'OK', 101);
});

test('the ledger verifies', () => staff.verify());

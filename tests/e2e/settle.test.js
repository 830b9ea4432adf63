// Staff pay a missing win, and the provider's late win does not pay it again.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import { brief, reconcile } from './files/support.js';
import { allRows } from './reports/support.js';
import { balance, hire } from './staff/desk.js';
import { openRound } from './staff/round.js';
import { GAMES } from './support/providers/games.js';
import { staffOf } from './support/providers/staff.js';
import { startShards } from './support/shards.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home } = site.shards;

const newRound = () => openRound(site);
const charged = async ({ approval }) =>
  (await home.ok('auditor', 'GET', `/v1/approvals/${approval}`)).amounts.map(({ amount }) => +amount);
const code = ({ status, body }) => [status, body.code];

test('the round, the exceptions and GGR follow a settle and its replacement', async () => {
  const r = await newRound();
  async function assertState(won, provisional, exceptions) {
    const round = await r.read();
    const [ggr] = await allRows(home, 'ggr', { game: r.round });
    assert.deepEqual([+round.bet, +round.won, +round.provisional], [10, won, provisional]);
    assert.equal(+ggr.wins + +ggr.promo_wins, won);
    assert.deepEqual(await r.exceptions(), exceptions);
  }
  await assertState(0, NaN, [['stuck_round', 10]]);
  const { body } = await r.settle('100');
  assert.deepEqual([body.type, body.id, +body.balance], ['settle', `${r.id('s')}:settle`, 190]);
  assert.equal((await r.settle('100')).body.replayed, true);
  assert.deepEqual(code(await r.settle('100', { id: 'second' })), [409, 'settle_stands']);
  await assertState(100, 100, [['unmatched_settle', 100]]);

  const first = await r.play('wins', 'w1', { amount: '60', bet: r.id('bet'), kind: 'freespin' });
  assert.deepEqual([+first.amount, +first.replaces, +first.balance], [60, 60, 190]);
  await assertState(100, 40, [['unmatched_settle', 40]]);
  await r.play('wins', 'w2', { amount: '40', bet: r.id('bet') });
  await assertState(100, 0, []);
  await r.play('wins', 'w3', { amount: '5', bet: r.id('bet') });
  await assertState(105, 0, [['unmatched_settle', -5]]);

  const undone = await r.play('rollbacks', 'u1', { original: r.id('w1') });
  assert.deepEqual([+undone.amount, +undone.restores, +undone.balance], [60, 55, 190]);
  await assertState(100, 55, [['unmatched_settle', 55]]);
  assert.equal(+(await r.staff(`transactions/${body.id}/void`)).body.balance, 135);
  await assertState(45, NaN, []);
});

test('if_seq stops staff who have not seen the latest win', async () => {
  const r = await newRound();
  const seen = { if_seq: (await r.read()).last_seq };
  await r.play('wins', 'w', { amount: '50', round: r.round });
  assert.deepEqual(code(await r.settle('50')), [409, 'already_settled']);
  const stale = [
    await r.settle('50', seen),
    await r.staff(`rounds/${r.round}/void`, { id: r.id('v'), ...seen }),
    await r.staff(`rounds/${r.round}/close`, { id: r.id('c'), ...seen }),
    await r.staff(`transactions/${r.id('bet')}/void`, seen),
  ];
  assert.deepEqual(stale.map(code), stale.map(() => [409, 'stale']));

  // The round does not list this win, but its last_seq covers it.
  const elsewhere = await r.play('wins', 'w2', { amount: '1', bet: r.id('bet'), round: 'other' });
  const { last_seq } = await r.read();
  assert.equal(last_seq, elsewhere.seq);
  const options = ['--provider', 'demo', '--player', r.player, '--reason', 'lost', '--if-seq'];
  const ctl = (...args) => home.ctl('round', ...args);
  assert.match((await ctl('void', r.id('v'), r.round, ...options, seen.if_seq)).stderr, /stale/);
  assert.match((await ctl('void', r.id('v'), r.round, ...options, 'x')).stderr, /--if-seq/);
  await home.ctlOk('round', 'settle', r.id('s'), r.round, 'EUR', '7', '--total-win', '58', ...options, last_seq);
  assert.equal(+(await r.read()).provisional, 7);
  assert.deepEqual(await r.exceptions(), [['unmatched_settle', 7]]);
  await r.staff(`transactions/${r.id('s')}:settle/void`);
});

test('bad input is rejected and leaves the id free', async () => {
  const r = await newRound();
  for (const more of [{ id: 'x'.repeat(122) }, { amount: '0' }, { if_seq: 0 }, { reason: ' ' }]) {
    assert.equal((await r.settle('5', more)).status, 400, JSON.stringify(more));
  }
  const { body } = await r.settle('5', { id: 'x'.repeat(121) });
  assert.equal((await r.staff(`transactions/${body.id}/void`)).status, 200);
});

test('reconciliation counts a settle by round, and only the real win by id', async () => {
  const r = await newRound();
  const differences = async (...lines) =>
    brief(await reconcile(home, { provider: 'demo', currency: 'EUR' }, lines))
      .filter((difference) => difference.includes(r.round));
  const byRound = (won) => differences('round,player,bet,win', `${r.round},${r.player},10,${won}`);
  const byId = () =>
    differences('id,type,amount', `${r.id('bet')},bet,10`, `${r.id('w')},win,30`);
  const { body } = await r.settle('50');
  assert.deepEqual([await byRound(50), await byId()], [[], [`missing_in_ledger ${r.id('w')}`]]);
  await r.play('wins', 'w', { amount: '30', round: r.round });
  assert.deepEqual([await byRound(50), await byId()], [[], []]);
  await r.staff(`transactions/${body.id}/void`);
  assert.deepEqual([await byRound(30), await byId()], [[], []]);
});

test('one person cannot pay more than the allowance, and all of it is listed', async () => {
  const [r, other, agent] = await Promise.all([newRound(), newRound(), hire(home, '100')]);
  const who = { provider: 'demo', player: r.player, reason: 'ticket' };
  const settle = (round, id, amount) =>
    agent.post(`rounds/${round}/settle`, { ...who, id: r.id(id), currency: 'EUR', amount });
  const unstaked = r.id('unstaked');
  for (const round of [other.round, unstaked]) {
    assert.deepEqual(code(await settle(round, 'a', '30')), [404, 'unknown_round']);
  }
  const first = await settle(r.round, 'a', '30');
  assert.equal((await agent.post(`transactions/${first.body.id}/void`, who)).status, 200);
  await r.play('wins', 'zero', { amount: '0', round: unstaked });
  assert.equal((await settle(unstaked, 'b', '30')).status, 200);

  const payout = { id: r.id('out'), player: r.player, currency: 'EUR', amount: '11', gateway: 'bank' };
  assert.deepEqual(await charged((await agent.post('withdrawals', payout)).body), [11]);
  assert.deepEqual(await charged((await settle(r.round, 'c', '11')).body), [11]);
  assert.deepEqual(await r.exceptions(), [['stuck_round', 10], ['unmatched_settle', 30]]);
  const activity = await site.list(`/v1/reports/activity?principal=${agent.principal}`, 'rows');
  assert.deepEqual(
    activity.filter((row) => row.id).map((row) => [row.type, +row.amount]),
    [['settle', 30], ['rollback', 30], ['settle', 30]],
  );
});

test('reports show what is still held of a settle and its wins', async () => {
  const r = await newRound();
  const max_win = [{ currency: 'EUR', amount: '200' }];
  await home.ok('operator', 'PATCH', '/v1/providers/demo', { max_win });
  const { body } = await r.settle('1000');
  await r.play('wins', 'w1', { amount: '100', round: r.round });
  assert.deepEqual(await r.exceptions(), [['held_win', 900], ['unmatched_settle', 900]]);
  const held = async () =>
    (await home.ok('platform', 'GET', `/v1/held-wins?player=${r.player}`)).wins.map((w) => [+w.amount, +w.held_amount]);
  assert.deepEqual(await held(), [[1000, 900]]);
  const agent = await hire(home, '900');
  const release = (id) => agent.post(`wins/${id}/release`, { provider: 'demo', player: r.player });
  assert.equal(+(await release(body.id)).body.requested, 900);
  await r.play('wins', 'w2', { amount: '950', round: r.round });
  assert.deepEqual(await r.exceptions(), [['unmatched_settle', -50], ['held_win', 50]]);
  assert.deepEqual(await held(), [[950, 50]]);
  assert.deepEqual(await charged((await release(r.id('w2'))).body), [50]);
  const [row] = await allRows(home, 'liability');
  assert.equal(+row.held, 50);
});

for (const [name, game] of Object.entries(GAMES)) {
  test(`${name}: the late win succeeds after the player has spent the settle`, async () => {
    const client = await new game.Client(home).create();
    const staff = staffOf(client);
    const wallet = await client.newWallet();
    const [lost, next] = [randomUUID(), randomUUID()];
    await game.bet(client, wallet, lost, 1000);
    const [round] = await staff.openRounds(wallet);
    await home.ok('platform', 'POST', `/v1/rounds/${encodeURIComponent(round)}/settle`, {
      id: lost, provider: client.id, player: wallet.player, currency: 'EUR', amount: '30', reason: 'lost',
    });
    await game.bet(client, wallet, next, 100 * (await staff.net(wallet)));
    for (const attempt of ['first', 'retry']) {
      assert.ok(game.accepted(await game.win(client, wallet, lost, 3500)), attempt);
      assert.equal(await staff.net(wallet), 5);
    }
  });
}

test('a win that comes under another round is paid, and the settle stays listed', async () => {
  const [r, round] = [await newRound(), randomUUID()];
  await r.play('bets', 'next', { amount: '10', round });
  const { body: settle } = await r.settle('50');
  assert.equal(+(await r.play('wins', 'win', { amount: '50', round })).available, 180);
  assert.deepEqual(await r.exceptions(), [['unmatched_settle', 50]]);
  await home.ctlOk('transaction', 'void', settle.id, '--provider', 'demo', '--reason', 'arrived');
  assert.equal(await balance(home, r.player), 130);
});

test('a final settle leaves the exceptions, stays in the totals, and stays held', async () => {
  for (const [amount, left] of [['50', []], ['500', [['held_win', 500]]]]) {
    const r = await newRound();
    await r.settle(amount);
    assert.equal((await r.staff(`rounds/${r.round}/settle/final`)).status, 200);
    assert.deepEqual(await r.exceptions(), left);
    await r.play('wins', 'later', { amount: '5', bet: r.id('bet') });
    assert.deepEqual(await r.exceptions(), [...left, ['held_win', 5]]);

    const [ggr] = await allRows(home, 'ggr', { game: r.round });
    assert.equal(+ggr.wins, +amount + 5);
    const statement = await allRows(home, 'statement', { player: r.player });
    assert.ok(!statement.some(({ kind, type }) => (kind ?? type) === 'settle_final'));
    const lines = ['round,player,bet,win', `${r.round},${r.player},10,${+amount + 5}`];
    const { differences } = await reconcile(home, { provider: 'demo', currency: 'EUR' }, lines);
    assert.deepEqual(differences.filter(({ round }) => round === r.round), []);
  }
});

test('a settle that names its bet leaves the win of another bet alone', async () => {
  const r = await newRound();
  await r.play('bets', 'other', { amount: '10', round: r.round });
  const settle = (bet) => home.ctl('round', 'settle', r.id('s'), r.round, 'EUR', '20', '--provider', 'demo',
    '--player', r.player, '--reason', 'lost', '--bet', bet);
  assert.match((await settle('unknown')).stderr, /invalid_bet/);
  await settle(r.id('bet'));
  assert.equal((await r.read()).transactions.at(-1).bet, r.id('bet'));

  const other = await r.play('wins', 'w1', { amount: '20', bet: r.id('other') });
  assert.deepEqual([other.held, other.replaces, +other.balance], [undefined, undefined, 120]);
  const own = await r.play('wins', 'w2', { amount: '20', bet: r.id('bet') });
  assert.deepEqual([+own.replaces, +own.available, await r.exceptions()], [20, 120, []]);
});

test('review_settles holds a win that may include the missing one, on every shard', async () => {
  const r = await newRound();
  const policy = async (word) => JSON.parse(await home.ctlOk('provider', 'set', 'demo', '--review-settles', word, '--json'));
  assert.equal((await policy('yes')).review_settles, true);
  await r.settle('50');
  await r.play('bets', 'next', { amount: '10' });
  const win = await r.play('wins', 'w', { amount: '80', bet: r.id('next') });
  assert.deepEqual([win.held, +win.available], [true, 130]);
  assert.equal((await policy('no')).review_settles, undefined);
  assert.match(await home.ctlOk('audit', '--shard', 'home', '--json'), /review_settles=true/);
});

test('both verifiers accept the ledgers', async () => {
  await home.ctlOk('verify');
  await home.ctlOk('ledger', '--verify');
});

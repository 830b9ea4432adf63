// The policies of a new provider or gateway, and the warnings about lenient ones.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { doctor } from './doctor/support.js';
import { startCluster } from './support/cluster.js';
import { moneyOf } from './support/money.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());

const policiesIn = (text) => [...text.matchAll(/`(\w+)[:`]/g)].map(([, name]) => name);

for (const [[role, id, ...options], expected] of [
  [['provider', 'bare'], ['max_win']],
  [['provider', 'open', '--require-session', 'no'], ['require_session', 'max_win']],
  [['provider', 'strict', '--profile', 'strict'], ['max_win']],
  [['provider', 'safe', '--profile', 'strict', '--max-win', 'EUR:100'], []],
  [['provider', 'studio', '--dialect', 'beexar', '--secret', 'not-a-real-secret'], ['max_win']],
  [['gateway', 'wire'], []],
  [['gateway', 'cards', '--profile', 'strict'], []],
]) {
  test(`the warnings about the ${role} ${id}`, async () => {
    const { code, stdout, stderr } = await cluster.ctl('--json', role, 'add', id, ...options);
    assert.deepEqual([code, JSON.parse(stdout).id, policiesIn(stderr)], [0, id, expected], stderr);
    const finding = (await doctor(cluster)).findings.find(({ text }) => text.startsWith(`${id} has`));
    // The doctor names a missing max_win once, with its currency.
    assert.deepEqual(policiesIn(finding?.text ?? ''), expected.filter((name) => name !== 'max_win'));
  });
}

test('the warning about max_win allows for a max_loss, which holds a large win', async () => {
  const { stderr } = await cluster.ctl('provider', 'add', 'bounded', '--max-loss', 'EUR:100');
  assert.match(stderr, /bounded has no `max_win`, so a win of any size is available at once, unless a max_loss holds it\./);
});

const { post, send, read, money, spins } = moneyOf(cluster);

test('a provider that gets the Beexar dialect keeps its shortfall policy', async () => {
  const dialect = { name: 'beexar', secret: 'not-a-real-secret' };
  for (const [id, shortfall, asked] of [['a', 'debt'], ['b', 'reject'], ['c', 'reject', 'debt']]) {
    await cluster.ok('operator', 'POST', '/v1/providers', { id, shortfall });
    const changed = await cluster.ok('operator', 'PATCH', `/v1/providers/${id}`, { dialect, shortfall: asked });
    assert.equal(changed.shortfall, asked ?? shortfall);
  }
});

test('the default is debt, and clamp is refused with its remedy', async () => {
  assert.equal((await read('providers/demo')).shortfall, 'debt');
  for (const args of [['add', 'clamped'], ['set', 'demo']]) {
    assert.match((await cluster.ctl('provider', ...args, '--shortfall', 'clamp')).stderr, /\(400\).*Give debt/);
  }
});

test("a new provider's first bet without a session says what to do", async () => {
  await cluster.addPlayer('ann', '100');
  const key = await cluster.addKey('bare', 'provider');
  const { body } = await post(key, 'bets', money('ann', '1'));
  assert.match(`${body.code} ${body.detail}`, /^session_required .*POST \/v1\/sessions.*--require-session no/);
  await send('platform', 'sessions', { player: 'ann', provider: 'bare', game: 'g' });
  assert.equal(Number((await send(key, 'bets', money('ann', '1'))).balance), 99);
});

test('a provider learns no balance until the player has had its session', async () => {
  await cluster.addPlayer('bob', '777.77');
  const key = await cluster.addKey('bare', 'provider');
  const [bet, win] = [money('bob', '1', { round: 'r' }), money('bob', '0', { round: 'r' })];
  const rollback = money('bob', undefined, { original: 'unknown' });
  const requests = [['bets', bet], ['wins', win], ['rollbacks', rollback], ['wins', money('bob', '1', { dry_run: true })],
    ...[['0', false], ['1', true]].map(([amount, isDry]) =>
      ['transactions', money('bob', undefined, { dry_run: isDry, items: [{ type: 'win', id: `item-${amount}`, amount }] })])];
  const lookups = [...[bet, win, rollback].map(({ id }) => `transactions/${id}`), 'rounds/r?player=bob'];
  const lookUp = async (path) => (await cluster.ok(key, 'GET', `/v1/${path}`));
  for (const [path, body] of [...requests, ...requests]) assert.doesNotMatch((await post(key, path, body)).text, /77[78]\.77/, path);
  for (const path of lookups) assert.doesNotMatch(JSON.stringify(await lookUp(path)), /777\.77/, path);

  const prize = money('bob', '1', { kind: 'promo' });
  await send(key, 'wins', prize);
  await cluster.addPlayer('bob', '100');
  const replay = await send(key, 'wins', prize);
  assert.deepEqual([replay.balance, replay.balance_now, replay.available].map(Number), [0, 0, 0]);

  await send('platform', 'sessions', { player: 'bob', provider: 'bare', game: 'g' });
  assert.equal(Number((await lookUp(lookups[1])).balance), 777.77);
});

test('the late spins of a new bonus are held, unless its grant says otherwise', async () => {
  for (const [asked, shown] of [[undefined, 'review'], ['pay', undefined]]) {
    await cluster.addPlayer(`spins-${asked}`);
    const { id, player } = await send('platform', 'bonuses', spins(`spins-${asked}`, { provider: 'demo' }, { late_spins: asked }));
    assert.equal((await read(`players/${player}/bonuses/${id}`)).late_spins, shown);
  }
});

// What someone learns of a player who has never opened their games: nothing.
//
// Every route is sent without a key and as a provider without a session, for players who differ only
// in balance and status. The law is that all those players give the same answers.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { ROOT, startCluster } from './support/cluster.js';
import { ALL_GAMES } from './support/providers/games.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
await cluster.ctlOk('provider', 'add', 'new');
const provider = await cluster.addKey('new', 'provider');

/** @type {Record<string, [amount: string, update?: object]>} The first is the one to compare with. */
const PLAYERS = {
  'p-rich': ['120'],
  'p-poor': ['0.5'],
  'p-excluded': ['30', { status: 'self_excluded' }],
  'p-blocked': ['31', { status: 'blocked' }],
  'p-frozen': ['32', { frozen: true }],
  'p-limited': ['34', { limits: ['stake', 'loss'].map((kind) => ({ kind, period: 'day', currency: 'EUR', amount: '0' })) }],
  'p-locked': ['35', { withdrawals_locked: true }],
  'p-debtor': ['1'],
  'p-closed': ['33', { status: 'closed', keep_records: true }],
};
for (const [player, [amount, update]] of Object.entries(PLAYERS)) {
  await cluster.addPlayer(player, amount);
  if (update) await cluster.ok('platform', 'PATCH', `/v1/players/${player}`, { ...update, reason: 'test' });
}
const owed = { player: 'p-debtor', currency: 'EUR' };
await cluster.ok('provider', 'POST', '/v1/wins', { id: 'lucky', ...owed, amount: '50', kind: 'promo' });
await cluster.ok('provider', 'POST', '/v1/bets', { id: 'spent', ...owed, amount: '51' });
assert.equal((await cluster.ok('provider', 'POST', '/v1/rollbacks', { id: 'unlucky', ...owed, original: 'lucky' })).debt, '50.00000');

const VOLATILE = /^(seq|last_seq|at|\w+_at|hash|request_uuid|uuid|transaction_id|referenceId|date|florin-request-id|florin-applied|content-length)$/;

/** @param {unknown} answer @param {string} player The answer without what differs between any two requests. */
const neutral = (answer, player) => JSON.parse(JSON.stringify(answer, (name, value) =>
  (VOLATILE.test(name) || (name === 'id' && /^\d+$/.test(value)) ? '*' : value)).replaceAll(player, 'PLAYER'));

/** @param {(player: string) => AsyncIterable<[string, unknown]>} answers Each with the name of its request. */
async function assertAlike(answers) {
  const differences = [];
  let first;
  for (const player of Object.keys(PLAYERS)) {
    const all = neutral(await Array.fromAsync(answers(player)), player).map((each) => JSON.stringify(each));
    first ??= all;
    differences.push(...all.flatMap((each, i) => (each === first[i] ? [] : [`${player}: ${each}\n   and not: ${first[i]}`])));
  }
  assert.equal(differences.length, 0, differences.join('\n'));
}

const ROUTES = [...readFileSync(join(ROOT, 'api/v1/routes.c'), 'utf8').matchAll(/\{"(\w+)",\s+"(\/v1\/.*?)",\s+([^,]+),/g)]
  .map(([, method, path, roles]) => ({ route: `${method} ${path}`, isProviders: roles.includes('PROVIDER') }));

/**
 * A provider's requests, in order. `{id}` and `{round}` stand for the last member of a row.
 * @param {string} player
 * @returns {[route: string, body?: object, name?: string][]}
 */
function requests(player) {
  const of = (/** @type {string} */ name) => `${player}-${name}`;
  const money = (/** @type {string} */ id, /** @type {string} */ amount, more = {}) => ({ id: of(id), player, currency: 'EUR', amount, round: of(id), ...more });
  const item = (/** @type {string} */ type, /** @type {string} */ id, /** @type {string} */ amount) => ({ type, id: of(id), amount });
  const together = (/** @type {string} */ id, /** @type {object[]} */ ...items) => ({ id: of(id), player, currency: 'EUR', round: of(id), items });
  const play = (/** @type {object[]} */ ...steps) => ({ player, currency: 'EUR', steps });
  return [
    ...['0', '1', '500'].map((amount) => ['POST /v1/bets', money(`bet${amount}`, amount)]),
    ['POST /v1/bets', money('dry-bet', '1', { dry_run: true })],
    ['POST /v1/wins', money('dry-win', '1', { dry_run: true })],
    ...['0', '0.00001', '5'].map((amount) => ['POST /v1/wins', money(`win${amount}`, amount, { kind: 'promo' })]),
    ['POST /v1/wins', money('unstaked', '0.00001')],
    ...['win5', 'bet1', 'nothing'].map((name) => ['POST /v1/rollbacks', { id: of(`undo-${name}`), player, currency: 'EUR', original: of(name) }]),
    ['POST /v1/transactions', together('t1', item('win', 'i1', '1'), item('bet', 'i2', '1'))],
    ['POST /v1/transactions', together('t2', item('adjust', 'i3', '2'))],
    ['POST /v1/transactions', together('t3', item('adjust', 'i4', '-1'))],
    ['POST /v1/transactions', together('t4', { ...item('win', 'i5', '2'), kind: 'promo' }, item('adjust', 'i6', '-1'))],
    ['POST /v1/batches', { transactions: [{ type: 'win', ...money('b1', '1', { kind: 'promo' }) }, { type: 'bet', ...money('b2', '1') }] }],
    ['POST /v1/plays', play({ ...item('win', 's1', '1'), kind: 'promo' })],
    ['POST /v1/plays', play(item('bet', 's2', '1'))],
    ['POST /v1/plays', play({ type: 'rollback', id: of('s3'), original: of('s1') })],
    ['POST /v1/authenticate', { player, token: 'guessed' }],
    ['POST /v1/sessions', { player, provider: 'new', currency: 'EUR', game: 'g' }],
    ['POST /v1/login', { player, password: 'a guessed password' }],
    ['POST /v1/rounds/{round}/close', { id: of('close'), player }, of('unstaked')],
    ...['bet1', 'win0.00001', 'win5', 'undo-win5', 'unstaked', 'i3', 'b1', 's1'].map((name) => ['GET /v1/transactions/{id}', undefined, of(name)]),
    ...['bet1', 'win5', 'unstaked', 't4'].map((name) => ['GET /v1/rounds/{round}', undefined, of(name)]),
    ['GET /v1/rounds'], ['GET /v1/players/{player}/balances'], ['GET /v1/whoami'],
  ];
}

test("each of a provider's routes has a request", () => {
  const sent = new Set(requests('p').map(([route]) => route));
  assert.ok(ROUTES.length > 100);
  assert.deepEqual(ROUTES.filter(({ route, isProviders }) => isProviders && !sent.has(route)), []);
});

for (const [name, key] of [['a stranger', null], ['a provider without a session', provider]]) {
  test(`${name} gets the same answers from /v1`, async () => {
    const codes = new Set();
    await assertAlike(async function* (player) {
      const others = ROUTES.filter(({ isProviders }) => !isProviders).map(({ route }) => [route, route.startsWith('GET') ? undefined : { player }]);
      for (const [route, body, id = 'x'] of [...requests(player), ...requests(player), ...others]) {
        const [method, pattern] = route.split(' ');
        const path = pattern.replace('{player}', player).replaceAll(/\{.*?\}/g, id) + (pattern === '/v1/rounds' ? `?player=${player}` : '');
        const { status, headers, body: answer } = await cluster.nodes[0].request(key, method, path, body);
        codes.add(answer?.code ?? answer?.outcome);
        if (key === null) assert.equal(headers['florin-applied'], undefined);
        yield [route, { status, headers, answer }];
      }
    });
    for (const code of key ? ['applied', 'session_required', 'forbidden'] : ['bad_credentials']) assert.ok(codes.has(code), code);
  });
}

for (const [name, game] of Object.entries(ALL_GAMES)) {
  test(`a ${name} provider without a session gets the same answers, and a balance of 0`, async () => {
    const client = await new game.Client(cluster).create();
    const balances = [];
    await assertAlike(async function* (player) {
      const wallet = { player, currency: 'EUR', token: 'guessed-token-of-no-session', session: 'none' };
      for (const call of ['bet', 'win', 'rollback'].flatMap((each) => [each, each])) {
        const { status, body } = await client.firstResponse((c) => game[call](c, wallet, `${player}-${call}`, 100));
        if (call === 'win' && game.accepted({ ...body, http: status })) balances.push(game.cents(body));
        yield [call, { status, body }];
      }
    });
    assert.deepEqual(balances.filter((cents) => cents !== 0), []);
  });
}

test("a prize's answer has a balance of 0, the first time and on a repeat", async () => {
  const client = await new ALL_GAMES.beexar.Client(cluster).create();
  const prize = { player: 'p-rich', currency: 'EUR', steps: [{ type: 'win', id: 'prize', amount: '20', kind: 'promo' }] };
  for (const attempt of ['first', 'repeat']) {
    assert.equal(Number((await ALL_GAMES.beexar.win(client, prize, 'prize', 2000)).balance), 0, attempt);
    assert.equal((await cluster.ok(provider, 'POST', '/v1/plays', prize)).playable, '0.00000', attempt);
  }
});

test('a provider that has had a session learns of a block', async () => {
  await cluster.addPlayer('known', '10');
  const { id } = await cluster.ok('platform', 'POST', '/v1/sessions', { player: 'known', provider: 'new', currency: 'EUR', game: 'g' });
  await cluster.ok('platform', 'PATCH', '/v1/players/known', { status: 'self_excluded' });
  const bet = await cluster.request(provider, 'POST', '/v1/bets', { id, player: 'known', currency: 'EUR', amount: '1' });
  assert.equal(bet.body.code, 'player_blocked');
});

test('the result of a paid bet has the balance, although the provider has had no session', async () => {
  await cluster.addPlayer('earlier', '10');
  const money = { player: 'earlier', currency: 'EUR' };
  for (const id of ['won', 'undone']) await cluster.ok('provider', 'POST', '/v1/bets', { id, ...money, amount: '1' });
  await cluster.ctlOk('provider', 'set', 'demo', '--require-session', 'yes');
  for (const attempt of ['first', 'repeat']) {
    assert.equal((await cluster.ok('provider', 'POST', '/v1/wins', { id: 'w', ...money, amount: '3', bet: 'won' })).balance, '11.00000', attempt);
    assert.equal((await cluster.ok('provider', 'POST', '/v1/rollbacks', { id: 'r', ...money, original: 'undone' })).balance, '12.00000', attempt);
  }
});

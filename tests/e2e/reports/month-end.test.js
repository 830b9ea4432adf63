// What an accountant gets, from two shards: the journal, statements and the open items.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { after, test } from 'node:test';

import { DAY_S, fakeClock } from '../support/clock.js';
import { ROOT, createCluster } from '../support/cluster.js';
import { Slotegrator } from '../support/providers/slotegrator.js';
import { Stripe, payment } from '../support/providers/stripe.js';
import { Deployment } from '../support/shards.js';
import { run } from '../support/util.js';
import { correction, hire } from '../staff/desk.js';
import { assertLinesAddUp } from './statement-lines.js';
import { allRows } from './support.js';

const home = await createCluster({ nodes: 1 });
const [node] = home.nodes;
const clocks = [];
const prepare = (cluster) => clocks.push(fakeClock(cluster, -40 * DAY_S));
const site = new Deployment(home, { nodes: 1 });
after(() => site.stop());
prepare(home);
await home.start();
await home.seed();
await site.addShard('s2', await site.startCandidate({ prepare }));
const firstDay = clocks[0].now().slice(0, 10);

let ids = 0;
const post = (who, path, body) => home.request(who, 'POST', `/v1/${path}`, body);
async function money(who, path, player, more) {
  const body = { id: `t${++ids}`, player, currency: 'EUR', ...more };
  await home.ok(who, 'POST', `/v1/${path}`, body);
  return body.id;
}
const numbers = (rows, ...names) => rows.map((row) => names.map((name) => Number(row[name])));
const liability = async (parameters) =>
  numbers(await allRows(node, 'liability', { currency: 'EUR', group_by: 'currency', ...parameters }),
    'open_stakes', 'pending_withdrawals');

await home.ctlOk('currency', 'add', 'USDT20', 3);
await home.ok('operator', 'PATCH', '/v1/providers/demo', { shortfall: 'debt' });
for (const [id, shard, segment] of [['ann', 'home'], ['bob', 's2', 'malta'], ['qa', 's2', 'test']]) {
  await home.ctlOk('player', 'add', id, '--shard', shard, ...(segment ? ['--segment', segment] : []));
  await money('platform', 'deposits', id, { amount: '100', gateway: 'bank' });
  await money('provider', 'bets', id, { id: `b-${id}`, amount: '10', round: id, game: 'dice' });
}
await money('platform', 'withdrawals', 'bob', { id: 'out', amount: '20', gateway: 'bank', no_expiry: true });
await money('platform', 'withdrawals', 'ann', { amount: '5', gateway: 'bank', expires_s: 3 * DAY_S });
await money('platform', 'corrections', 'ann', { amount: '1.000', currency: 'USDT20', reason: 'r' });

// A bet closes its round without an entry, and another reopens it next month.
const slots = await new Slotegrator(home, 'slots').create();
slots.clockOffsetS = -40 * DAY_S;
await slots.bet(await slots.launch({ player: 'ann', currency: 'EUR' }), 'lost', '2', { round_id: 'r', finished: 1 });
const lostRound = { round: 'lost', items: [{ type: 'bet', id: 'b-lost', amount: '6' }], close_round: true };
await money('provider', 'transactions', 'qa', lostRound);

for (const clock of clocks) clock.set(0);
for (const shard of ['home', 's2']) {
  await home.ok('operator', 'POST', `/v1/cluster/clock/confirm?shard=${shard}`, { time: clocks[0].now() });
}
slots.clockOffsetS = 0;
await slots.bet(await slots.launch({ player: 'ann', currency: 'EUR' }), 'again', '3', { round_id: 'r' });
await home.ok('platform', 'POST', '/v1/withdrawals/out/confirm');
const win = await money('provider', 'wins', 'bob', { amount: '50', bet: 'b-bob' });
await money('provider', 'bets', 'bob', { amount: '120', game: 'slots' });
await money('provider', 'rollbacks', 'bob', { original: win });
await money('platform', 'deposits', 'bob', { amount: '30', gateway: 'bank' });
await home.ok('platform', 'POST', '/v1/transactions/b-qa/void', { provider: 'demo', reason: 'r' });
await home.ok('platform', 'POST', '/v1/rounds/lost/void', { id: 'v', provider: 'demo', player: 'qa', reason: 'r' });
await home.ctlOk('correction', 'add', 'c1', 'ann', 'EUR', '3', '--reason', 'r', '--category', 'goodwill');
const [agent, manager] = [await hire(home, '1'), await hire(home, '100')];
const approval = await agent.ask('corrections', { ...correction('ann', '4'), category: 'goodwill' });
assert.equal((await manager.approve(approval)).status, 200);
await money('platform', 'corrections', 'qa', { amount: '-2', reason: 'r', category: 'fraud' });
assert.equal(await (await new Stripe(home).create()).deliver(payment('pi', 'nobody', 1250)), 200);

test("hledger's balances of the journal equal the trial balance", async () => {
  for (const options of [[], ['--exclude-segment', 'test'], ['--group-by', 'day,segment']]) {
    await home.ctlOk('report', 'journal', ...options, '--output', 'journal.csv', '--force');
    const rules = `${ROOT}/cluster-config/deploy/journal.rules`;
    const args = ['-f', home.path('journal.csv'), '--rules-file', rules, 'balance', '-O', 'json'];
    const { code, stdout, stderr } = await run('hledger', args, { env: { ...process.env, LANG: 'C.UTF-8' } });
    assert.equal(code, 0, stderr);
    const balances = JSON.parse(stdout)[0].flatMap(([account, , , amounts]) =>
      amounts.map((a) => `${account} ${a.acommodity} ${a.aquantity.floatingPoint}`));
    const filter = options.includes('test') ? { exclude_segment: 'test' } : {};
    const expected = (await allRows(node, 'trial-balance', { group_by: 'name', ...filter }))
      .filter((row) => Number(row.balance) !== 0)
      .map((row) => `${[row.account, row.name ?? []].flat().join(':')} ${row.currency} ${-row.balance}`);
    assert.deepEqual(balances.sort(), expected.sort());
    for (const line of ['house:adjustment:goodwill EUR 7', 'house:adjustment USDT20 1', 'debts EUR 20', 'house:unallocated EUR -12.5']) {
      assert.ok(balances.includes(line), line);
    }
    assert.equal(balances.includes('house:adjustment:fraud EUR -2'), !filter.exclude_segment);
  }
});

test('a statement shows each entry with its game, and debt', async () => {
  const from = new Date(Date.now() - DAY_S * 1000).toISOString().slice(0, 10);
  const rows = await allRows(node, 'statement', { player: 'bob', from, limit: 2 });
  assert.deepEqual(
    rows.map((row) => [row.kind, row.game, ...numbers([row], 'amount', 'debt_change', 'balance', 'debt')[0]]),
    [
      ['opening', null, 0, 0, 90, 0],
      ['withdrawal_confirm', null, -20, 0, 70, 0],
      ['win', 'dice', 50, 0, 120, 0],
      ['bet', 'slots', -120, 0, 0, 0],
      ['rollback', 'dice', -50, 50, 0, 50],
      ['deposit', null, 30, -30, 0, 20],
      ['closing', null, 0, 0, 0, 20],
    ],
  );
  const csv = await home.ctlOk('report', 'statement', '--player', 'bob', '--from', from, '--format', 'csv');
  assert.deepEqual(csv.trim().split('\r\n').slice(1), rows.map((row) => Object.values(row).join()));
  assert.deepEqual(await allRows(node, 'statement', { player: 'nobody' }), []);
  for (const player of ['ann', 'bob']) await assertLinesAddUp(node, { player, from }, 2);
});

test('open stakes and pending withdrawals are those at the end of the period', async () => {
  const check = async () => {
    const to = new Date(Date.parse(firstDay) + DAY_S * 1000).toISOString().slice(0, 10);
    assert.deepEqual(await liability({ to }), [[30, 25]]);
    assert.deepEqual(await liability({ to, exclude_segment: 'test,malta' }), [[10, 5]]);
    assert.deepEqual(await liability({}), [[13, 0]]);
  };
  await check();
  for (const { nodes: [rebuilt] } of Object.values(site.shards)) {
    await rebuilt.stop();
    rmSync(`${rebuilt.dataDir}/reports`, { recursive: true });
    await rebuilt.start().ready();
  }
  await check();
});

test('a call that ends with a rollback in another round still ends the stakes of its own', async () => {
  const items = [{ type: 'bet', id: 'last', amount: '4' }, { type: 'rollback', id: 'undo', original: 'b-ann' }];
  await money('provider', 'transactions', 'ann', { round: 'own', items, close_round: true });
  assert.deepEqual(await liability({}), [[3, 0]]);
});

test('segments split GGR, and keep their order across pages and shards', async () => {
  const rows = await allRows(node, 'ggr', { group_by: 'segment', limit: 1 });
  assert.deepEqual(rows.map((row) => [row.segment, Number(row.ggr)]), [[null, 9], ['malta', 130], ['test', 0]]);
});

test('a category is part of the entry, its hash and its retries', async () => {
  const body = { id: 'c2', player: 'bob', currency: 'EUR', amount: '1', reason: 'r', category: 'goodwill' };
  assert.equal((await post('platform', 'corrections', body)).status, 200);
  assert.equal((await post('platform', 'corrections', body)).body.replayed, true);
  for (const category of ['other', undefined]) {
    assert.deepEqual((await post('platform', 'corrections', { ...body, category })).body.fields, ['category']);
  }
  assert.equal((await post('platform', 'corrections', { ...body, id: 'c3', category: 'a b' })).status, 400);
  assert.equal((await site.ledger('s2')).at(-1).category, 'goodwill');
  await home.ctlOk('verify');
});

test('a segment is set at creation or import, and never changes', async () => {
  const segmentOf = async (id) => (await home.ok('auditor', 'GET', `/v1/players/${id}`)).segment;
  const load = (rows, options = ['--map', 'segment=Segment']) =>
    home.ctl('import', 'players', home.write('players.csv', `player,currency,Segment\n${rows}`), ...options);
  const codeOf = async (segment) => (await post('platform', 'players', { id: 'qa', segment })).body.code;
  assert.deepEqual([await codeOf('test'), await codeOf('malta')], ['already_exists', 'segment_fixed']);
  assert.equal((await home.request('platform', 'PATCH', '/v1/players/qa', { segment: 'x' })).status, 400);

  assert.equal((await load('n1,EUR,test\nn2,EUR,\nqa,EUR,test\n', ['--map', 'segment=Segment', '--existing', 1])).code, 0);
  assert.match((await load('ann,EUR,test\n')).stderr, /line 2: segment_fixed/);
  assert.match((await load('n3,EUR,\nn3,USDT20,test\n')).stderr, /has another segment[^]*nothing was imported/);
  assert.match((await load('n3,EUR,VIP Gold\n')).stderr, /is not a segment/);

  // Many files have a marketing segment.
  const marketing = 'n3,EUR,VIP Gold\nn4,EUR,vip\nann,EUR,vip\n';
  assert.match((await load(marketing, [])).stderr, /--map 'segment=Segment' or --ignore 'Segment'/);
  const ignored = await load(marketing, ['--ignore', 'Segment', '--existing', 1]);
  assert.equal(ignored.code, 0, ignored.stderr);
  const segments = await Promise.all(['n1', 'n2', 'n4', 'ann', 'qa'].map(segmentOf));
  assert.deepEqual(segments, ['test', undefined, undefined, undefined, 'test']);
});

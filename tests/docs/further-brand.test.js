// Runs the `sh brand` blocks of the migration page: a second brand moves into two shards and back
// out, while the first brand bets. One id clashes, that player has a deposit in flight, and two imports
// are killed and repeated.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { BUILD } from '../e2e/support/cluster.js';
import { Stripe, amended, payment, refund } from '../e2e/support/providers/stripe.js';
import { startRelay } from '../e2e/support/relay.js';
import { startShards } from '../e2e/support/shards.js';
import { minor, run, waitFor } from '../e2e/support/util.js';
import { blocks, read } from './pages.js';

const PAGE = 'docs/integrating/migration.md';
const [dryRun, listPayments, importMoney, importRestrictions, freeze, writeBack] = blocks(PAGE)
  .filter(({ info }) => info === 'sh brand')
  .map(({ text }) => text);

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home } = site;
const shell = { cwd: home.dir, env: { ...home.env, PATH: `${BUILD}:${process.env.PATH}` } };
const bash = (script) => run('bash', ['--norc', '-euo', 'pipefail', '-c', script], shell);

async function succeed(script) {
  const { code, stdout, stderr } = await bash(script);
  assert.equal(code, 0, stderr);
  return stdout;
}

/** Kills the block's first command once the ledger has applied its nth write. */
async function killAt(n, script) {
  let writes = 0;
  const relay = await startRelay(home.nodes[0], async ({ method }, forward) => {
    const isWrite = method !== 'GET';
    const number = isWrite ? ++writes : 0;
    if (number > n) return new Promise(() => {});
    const response = await forward();
    if (number === n) child.kill('SIGKILL');
    return response;
  });
  const env = { ...shell.env, FLORIN_ENDPOINTS: relay.url };
  const child = spawn('bash', ['--norc', '-c', `exec ${script}`], { ...shell, env, stdio: 'ignore' });
  const [, signal] = await once(child, 'exit');
  relay.close();
  assert.equal(signal, 'SIGKILL');
}

/** The second brand. It has more players than one request takes. */
const north = Array.from({ length: 2100 }, (_, i) => ({
  id: String(1001 + i),
  balance: i === 0 ? '5000.50' : `${10 + (i % 90)}.25`,
  restriction: ['withdrawals_locked', 'frozen', 'closed'][i % 70],
}));

/** The deposits that the old wallet has credited, as rows of transactions.csv. */
const deposits = [];

/** Runs the manual's search against a stand-in of Stripe that has these PaymentIntents. */
async function unendedPayments(intents) {
  const server = createServer((request, response) => {
    const clauses = new URL(request.url, 'http://stripe').searchParams.get('query').split(' AND ').map((clause) => {
      const [, not, field, value] = /^(-?)(status|metadata\['player'\]):'(.*)'$/.exec(clause);
      return ({ status, metadata }) => ((field === 'status' ? status : metadata.player) === value) === !not;
    });
    response.end(JSON.stringify({ data: intents.filter((intent) => clauses.every((holds) => holds(intent))) }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const script = listPayments.replace('https://api.stripe.com', `http://127.0.0.1:${server.address().port}`);
  assert.doesNotMatch(script, /https:/);
  return succeed(`STRIPE_KEY=sk_test\n${script}`).finally(() => server.close());
}

function exportFiles() {
  const write = (name, header, rows) => home.write(name, [header, ...rows, ''].join('\r\n'));
  write('players.csv', 'player;currency;balance;brand', north.map(({ id, balance }) => `${id};EUR;${balance};north`));
  write('transactions.csv', 'type,id,player,currency,amount,provider,round,gateway', [`bet,old-1,${north[3].id},EUR,10.00,demo,r-1,`, ...deposits]);
  const restricted = north.filter(({ restriction }) => restriction);
  write('restrictions.csv', 'Restriction;Player;Brand', restricted.map(({ id, restriction }) => `${restriction};"${id}";north`));
  write('frozen.csv', 'restriction,player,brand', north.map(({ id }) => `frozen,${id},north`));
}

/** The first brand bets 0.00001 at a time. `stop` resolves to the number of each player's bets. */
function startBetting(players) {
  let isStopped = false;
  const loop = (async () => {
    let round = 0;
    for (; !isStopped; round++) {
      for (const player of players) {
        await home.ok('provider', 'POST', '/v1/bets', { id: `${player}-${round}`, player, currency: 'EUR', amount: '0.00001' });
      }
      await sleep(20);
    }
    return round;
  })();
  return { stop: () => ((isStopped = true), loop) };
}

const restrictionOf = (player) =>
  [player.frozen && 'frozen', player.withdrawals_locked && 'withdrawals_locked', player.status === 'closed' && 'closed'].filter(Boolean).join();

async function restrictions() {
  const players = await site.list('/v1/players?limit=1000', 'players');
  return Object.fromEntries(players.map((player) => [player.id, restrictionOf(player)]));
}

async function balances() {
  const rows = await waitFor('the report', () => site.list('/v1/reports/players?currency=EUR&limit=1000', 'rows'));
  return Object.fromEntries(rows.map(({ player, closing }) => [player, minor(closing)]));
}

test('a second brand moves in and back out while the first brand bets', async (t) => {
  await site.addPlayer('1001', 's2', '20');
  await site.addPlayer('7', 'home', '20');
  const betting = startBetting(['1001', '7']);
  t.after(betting.stop);

  exportFiles();
  const clash = await bash(dryRun);
  assert.equal(clash.code, 1);
  assert.ok(read(PAGE).includes(/line 2: segment_fixed.*/.exec(clash.stderr)[0]), clash.stderr);
  assert.equal((await bash(importRestrictions)).code, 2);

  north[0].id = 'north-1001';
  const cards = await new Stripe(home, 'north-cards').create();
  const intentOf = (id, player, status) => ({ id, status, metadata: { player } });
  const transfer = intentOf('pi_transfer', '1001', 'processing');
  const intents = [transfer, intentOf('pi_left', '1001', 'canceled'), intentOf('pi_other', '1002', 'processing')];
  home.write('renamed.txt', '1001\r\n');
  assert.equal(await unendedPayments(intents), '1001\tpi_transfer\tprocessing\n');

  // The move waits, so the transfer of 500 ends at the old wallet.
  transfer.status = 'succeeded';
  north[0].balance = '5500.50';
  deposits.push('deposit,pi_transfer,north-1001,EUR,500.00,,,north-cards');
  assert.equal(await unendedPayments(intents), '');
  exportFiles();
  assert.match(await succeed(dryRun), /^existing +0$/m);

  await killAt(1, importMoney);
  const repeat = await bash(importMoney);
  assert.deepEqual([repeat.code, /--existing 2000\n$/.test(repeat.stderr)], [1, true], repeat.stderr);
  assert.match(await succeed(importMoney.replace('players.csv', '$& --existing 2000')), /^existing +2000\nrejected +0$[^]*^rejected +0$/m);
  await killAt(40, importRestrictions);
  assert.match(await succeed(importRestrictions), /^frozen +30 .*\nwithdrawals_locked +30 .*\nclosed +30 /m);
  const ofNorth = (value) => Object.fromEntries(north.map((player) => [player.id, value(player)]));
  assert.deepEqual(await restrictions(), { 1001: '', 7: '', ...ofNorth(({ restriction = '' }) => restriction) });

  await home.ctlOk('win', 'new-1', north[3].id, 'EUR', 25, '--bet', 'old-1', '--round', 'r-1');
  north[3].balance = '38.25';

  // Stripe repeats its report, which still has the old id, and later refunds 100 of the transfer.
  assert.equal(await cards.deliver(payment('pi_transfer', '1001', 500_00)), 409);
  assert.equal(await cards.deliver(amended(refund('re_1', 'pi_transfer', 100_00), { reason: 'requested_by_customer' })), 200);
  north[0].balance = '5400.50';

  await succeed(freeze + writeBack);
  const left = minor('20.00000') - BigInt(await betting.stop());
  assert.deepEqual(await balances(), { 1001: left, 7: left, ...ofNorth(({ balance }) => minor(`${balance}000`)) });
  const unfrozen = Object.entries(await restrictions()).filter(([, restriction]) => !restriction.startsWith('frozen'));
  assert.deepEqual(unfrozen, [['7', ''], ['1001', '']]);
  const written = readFileSync(home.path('north-balances.csv'), 'utf8');
  assert.match(written, /^1004,.*,38\.25/m);
  assert.doesNotMatch(written, /^(1001|7),/m);
  await home.ctlOk('verify');
});

test("a clash that the real import finds keeps the other person free of the brand's transactions", async () => {
  await site.addPlayer('newcomer', 's2', '20');
  home.write('players.csv', 'player,currency,balance,brand\nnewcomer,EUR,5000.50,south\n');
  home.write('transactions.csv', 'type,id,player,currency,amount,provider,round\nbet,south-1,newcomer,EUR,10.00,demo,r-2\n');
  // Without -e, as when the block is pasted into a terminal.
  const { code, stderr } = await run('bash', ['--norc', '-c', importMoney], shell);
  assert.match(stderr, /line 2: segment_fixed/);
  const { transactions } = await home.ok('platform', 'GET', '/v1/players/newcomer/transactions');
  assert.deepEqual([code, transactions.map(({ type }) => type)], [1, ['deposit']]);
});

test('a brand that was taken back before it opened moves in later under new ids', async () => {
  const exportBrand = (player, brand, balance) => {
    home.write('players.csv', `player,currency,balance,brand\n${player},EUR,${balance},${brand}\n`);
    home.write('transactions.csv', `type,id,player,currency,amount,provider\nbet,${brand}-1,${player},EUR,10.00,demo\n`);
    home.write('frozen.csv', `restriction,player,brand\nfrozen,${player},${brand}\n`);
  };
  exportBrand('eve', 'east', '90.50');
  await succeed(importMoney + freeze);

  exportBrand('eve', 'east', '40.50');
  const { code, stdout } = await bash(dryRun);
  assert.deepEqual([code, /^existing +1$/m.test(stdout)], [1, true]);
  assert.equal((await bash(importMoney)).code, 1);
  exportBrand('eve-2', 'east2', '40.50');
  await succeed(dryRun + importMoney);
  for (const [player, balance, frozen] of [['eve', '90.50000', true], ['eve-2', '40.50000', false]]) {
    const get = (path) => home.ok('platform', 'GET', `/v1/players/${player}${path}`);
    assert.deepEqual([(await get('/balances')).balances[0].balance, (await get('')).frozen], [balance, frozen]);
  }
});

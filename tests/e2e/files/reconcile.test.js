// What reconciliation finds: by transaction, by round, for gateways and at a period's edge.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { DAY_S, fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { HEADER, book, brief, generated, plantDifferences, reconcile } from './support.js';

const cluster = await createCluster({ level9: true });
after(() => cluster.stop());
const clock = fakeClock(cluster);
await cluster.start();
await cluster.seed();
await cluster.addPlayer('alice', '1000');
await cluster.addPlayer('bob', '1000');

/** Creates a provider or gateway, and returns a function that posts as it. */
async function counterparty(role, name, policy = {}) {
  await cluster.ok('operator', 'POST', `/v1/${role}s`, { id: name, ...(role === 'provider' && { require_session: false }), ...policy });
  const key = await cluster.addKey(name, role);
  const base = { player: 'alice', currency: 'EUR', ...(role === 'gateway' && { gateway: name }) };
  cluster.keys[name] = key;
  return async (path, id, amount, more) =>
    (await cluster.request(key, 'POST', `/v1/${path}`, { ...base, id, amount, ...more })).body;
}

test('a round feed matches records of level 9: rollbacks without a round, shortfalls', async () => {
  const post = await counterparty('provider', 'slots');
  await cluster.addPlayer('poor');
  await post('bets', 'b1', '2', { round: '1' });
  await post('bets', 'b2', '3', { round: '1' });
  await post('wins', 'w1', '10', { round: '1' });
  await post('rollbacks', 'r1', undefined, { original: 'b2' });
  await post('bets', 'b3', '4', { round: '1', player: 'bob' });
  await post('wins', 'w2', '50', { round: '2', player: 'poor' });
  await post('bets', 'b4', '30', { round: '3', player: 'poor' });
  await post('rollbacks', 'r2', undefined, { original: 'w2', player: 'poor' });
  const head = [
    'timepoint=1790000000000',
    'playerID,extPlayerID,playSessionID,type,bet,win,currency',
  ];
  const parameters = { provider: 'slots', profile: 'pragmatic' };
  const rows = ['7,alice,1,R,2.00,10.00,EUR', '8,bob,1,R,4,null,EUR', '9,poor,3,R,30,0,EUR'];
  const clean = await reconcile(cluster, { provider: 'slots' }, [...head, ...rows]);
  assert.deepEqual([clean.agrees, clean.by, clean.summary.matched], [true, 'round', 3]);

  const wrong = ['7,alice,1,R,3,11,EUR', rows[1], rows[1], '8,bob,9,R,1,0,EUR'];
  const result = await reconcile(cluster, parameters, [...head, ...wrong]);
  assert.deepEqual(brief(result), [
    'mismatched 1',
    'duplicated 1',
    'missing_in_ledger 9',
    'missing_in_file 3',
  ]);
  assert.deepEqual([result.differences[0].line, result.differences[0].fields], [3, ['bet', 'win']]);

  const summed = await reconcile(cluster, { provider: 'slots', by: 'round', currency: 'EUR' }, [
    'round,type,amount',
    '1,bet,5',
    '1,bet,4',
    '1,refund,3',
    '1,win,10',
    '3,bet,30',
  ]);
  assert.deepEqual([summed.agrees, summed.summary.matched], [true, 2]);
  await cluster.ok('operator', 'POST', '/v1/cluster/upgrade');
});

test("a win that names only its bet, and its rollback, count in the bet's round", async () => {
  const post = await counterparty('provider', 'linked');
  await post('bets', 'b1', '2', { round: '1' });
  await post('wins', 'w1', '5', { bet: 'b1' });
  await post('wins', 'w2', '7', { bet: 'b1' });
  await post('rollbacks', 'r1', undefined, { original: 'w2' });
  await post('bets', 'b2', '3');
  await post('wins', 'w3', '1', { bet: 'b2' });
  const rows = ['round,currency,bet,win', '1,EUR,2,5', 'b2,EUR,3,1'];
  assert.deepEqual(brief(await reconcile(cluster, { provider: 'linked' }, rows)), []);
});

test('a later row replaces a round in progress, but not a completed one', async () => {
  const post = await counterparty('provider', 'feed');
  await post('bets', 'b1', '2', { round: '1' });
  await post('wins', 'w1', '5', { round: '1' });
  await post('bets', 'b2', '3', { round: '2' });
  const differences = async (rows) => brief(await reconcile(cluster, { provider: 'feed' }, rows));
  const rows = [
    'extPlayerID,playSessionID,status,bet,win,currency',
    'alice,1,I,2,null,EUR',
    'alice,2,I,3,null,EUR',
    'alice,1,C,2,5,EUR',
  ];
  assert.deepEqual(await differences(rows), []);
  assert.deepEqual(await differences([...rows, rows[3]]), ['duplicated 1']);
});

test('a statement of another month does not agree with an idle period', async () => {
  const file = cluster.write('may.csv', `${HEADER}\nb,bet,alice,EUR,1,2020-05-31`);
  const inMonth = (...args) => cluster.ctl('reconcile', '--provider', 'demo', file, '--month', ...args);
  const { code, stdout } = await inMonth('2020-04');
  assert.equal(code, 1);
  assert.match(stdout, /covers another period/);
  assert.match((await inMonth('2020-04', '--format', 'csv')).stderr, /covers another period/);
  assert.match((await inMonth('2020-05')).stdout, /^missing_in_ledger +1$/m);
});

test('each difference has its line, seq and effect, and no money moves', async () => {
  const post = await counterparty('provider', 'acme');
  const seq = {};
  for (const id of ['ok', 'amount', 'type', 'currency', 'sign', 'unlisted']) {
    seq[id] = (await post('bets', id, '10')).seq;
  }
  seq.rejected = (await post('bets', 'rejected', '5000')).seq;
  await post('bets', 'rejected-unlisted', '5000');
  await post('wins', 'zero-unlisted', '0');
  await post('rollbacks', 'undo', undefined, { original: 'ok' });
  const before = await cluster.ledger();
  const statement = [
    HEADER,
    'ok,bet,alice,EUR,10',
    'amount,bet,alice,EUR,10.000001',
    'type,win,alice,EUR,10',
    'currency,bet,alice,USD,10',
    'sign,bet,alice,EUR,-10',
    'rejected,bet,alice,EUR,5000',
    'ok,bet,alice,EUR,10',
    '=1+1,win,bob,EUR,7',
    'undo,rollback,alice,EUR,',
  ];
  const result = await reconcile(cluster, { provider: 'acme' }, statement);
  assert.deepEqual(
    result.differences.map((d) => [d.kind, d.line, d.seq, d.fields?.join(), d.effect]),
    [
      ['mismatched', 3, seq.amount, 'amount', '-0.000001'],
      ['mismatched', 4, seq.type, 'type', '20.00000'],
      ['mismatched', 5, seq.currency, 'currency', undefined],
      ['mismatched', 6, seq.sign, 'amount', '20.00000'],
      ['mismatched', 7, seq.rejected, 'outcome', '-5000.00000'],
      ['duplicated', 8, seq.ok, undefined, '-10.00000'],
      ['missing_in_ledger', 9, undefined, undefined, '7.00000'],
      ['missing_in_file', undefined, seq.unlisted, undefined, '10.00000'],
    ],
  );
  assert.deepEqual(result.summary, {
    matched: 2,
    missing_in_ledger: 1,
    missing_in_file: 1,
    mismatched: 5,
    duplicated: 1,
  });
  assert.deepEqual(
    result.currencies.map((c) => `${c.currency} ${c.net_effect}`),
    ['EUR -4943.000001', 'USD -10'],
  );
  assert.deepEqual(await cluster.ledger(), before);

  const limited = await reconcile(cluster, { provider: 'acme', limit: 2 }, statement);
  assert.deepEqual([limited.truncated, limited.differences.length], [true, 2]);
  const csv = await reconcile(cluster, { provider: 'acme', format: 'csv' }, statement);
  assert.equal(csv.trim().split('\r\n').length, 9);
  assert.match(csv, /missing_in_ledger,9,,"?'=1\+1/);
});

test('100 planted differences yield exactly those', async () => {
  for (let i = 0; i < 10; i++) await cluster.addPlayer(`p${i}`, '100000');
  const { seq } = await cluster.ok('auditor', 'GET', '/v1/ledger/position');
  await book(cluster, 5000, generated);
  const { text, check } = plantDifferences(5000, seq + 1);
  check(await reconcile(cluster, { provider: 'demo', from: '2020-01-01' }, text));
});

test('ids scoped by player, and a row repeated thousands of times', async () => {
  const post = await counterparty('provider', 'scoped', { ids_scope: 'player' });
  await post('bets', '1', '1');
  await post('bets', '1', '2', { player: 'bob' });
  const rows = [HEADER, '1,bet,bob,EUR,2', ...Array(3000).fill('1,bet,alice,EUR,1')];
  const { summary } = await reconcile(cluster, { provider: 'scoped' }, rows);
  assert.deepEqual(Object.values(summary), [2, 0, 0, 0, 2999]);
});

test('a gateway: partial payouts, debt, and a deposit that was credited twice', async () => {
  const post = await counterparty('gateway', 'psp');
  const player = 'payer';
  await cluster.addPlayer(player);
  await post('deposits', 'd1', '100', { player });
  await post('withdrawals', 'out', '80', { player });
  await cluster.ok('psp', 'POST', '/v1/withdrawals/out/confirm', { amount: '70' });
  await post('chargebacks', 'cb', undefined, { player, original: 'd1' });
  await post('deposits', 'd2', '5', { player });
  await cluster.ok('psp', 'POST', '/v1/chargebacks/cb/reverse');
  // The gateway's report pairs with only one platform's.
  const deposit = { id: 'd2', player, currency: 'EUR', amount: '5', gateway: 'psp' };
  await cluster.ok('platform', 'POST', '/v1/deposits', deposit);
  const twice = await cluster.ok(await cluster.addKey('second', 'platform'), 'POST', '/v1/deposits', deposit);
  const result = await reconcile(cluster, { gateway: 'psp', currency: 'eur' }, [
    'id,type,amount',
    'd1,deposit,100',
    'out,payout,-70',
    'cb,chargeback,-100',
    'cb,reversal,100',
    'd2,deposit,5',
  ]);
  assert.deepEqual(brief(result), ['duplicated d2']);
  assert.deepEqual([result.differences[0].seq, result.summary.matched], [twice.seq, 5]);
});

test("a cut-off at the period's edge is told from a missing transaction", async () => {
  const post = await counterparty('provider', 'edge');
  const day = new Date(Date.now() + 3 * DAY_S * 1000).toISOString().slice(0, 10);
  const midnight = Date.parse(`${day}T00:00:00+09:00`);
  const goTo = (hours) =>
    clock.advance(Math.round((midnight - Date.parse(clock.now())) / 1000 + hours * 3600));
  await goTo(12);
  await post('bets', 'noon', '1', { round: 'a' });
  await post('bets', 'lost', '2', { round: 'b' });
  await goTo(23.5);
  await post('bets', 'last', '4', { round: 'c' });
  await goTo(24.1);
  await post('wins', 'late', '8', { round: 'c' });
  await post('bets', 'next-day', '16', { round: 'd' });
  await goTo(120);
  await post('wins', 'retried', '32', { round: 'e' });

  const parameters = { provider: 'edge', tz: 'Asia/Seoul', cutoff_s: 3600 };
  const period = { ...parameters, from: day, to: day };
  const statement = [
    HEADER,
    `noon,bet,alice,EUR,1,${day} 12:00`,
    `late,win,alice,EUR,8,${day} 23:59:59`,
    `retried,win,alice,EUR,32,${day} 20:00`,
    `never,win,alice,EUR,64,${day} 23:59:59`,
  ];
  for (const query of [period, parameters]) {
    const result = await reconcile(cluster, query, statement);
    assert.deepEqual(brief(result), [
      'cut_off late',
      'cut_off retried',
      'missing_in_ledger never',
      'missing_in_file lost',
      'cut_off last',
    ]);
    assert.deepEqual(result.currencies, [
      {
        currency: 'EUR',
        file: '103.00000',
        ledger: '-7.00000',
        net_effect: '110.00000',
        cut_off: '44.00000',
      },
    ]);
  }
  const rounds = ['round,currency,bet,win', 'a,EUR,1,0', 'b,EUR,2,0'];
  assert.deepEqual(brief(await reconcile(cluster, period, [...rounds, 'c,EUR,4,8'])), [
    'cut_off c',
  ]);
  assert.deepEqual(brief(await reconcile(cluster, period, [...rounds, 'c,EUR,4,0'])), []);

  const exported = await cluster.ctlOk(
    'export',
    '--json',
    '--from',
    day,
    '--to',
    day,
    '--tz',
    'Asia/Seoul',
  );
  assert.deepEqual(
    exported.trim().split('\n').map((line) => JSON.parse(line).id),
    ['noon', 'lost', 'last'],
  );
});

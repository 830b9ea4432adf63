// Jobs on two shards, of which one is restored.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';

import { once, restoreInto } from '../shards/restoring.js';
import { nextMillisecond } from '../staff/desk.js';
import { startShards } from '../support/shards.js';
import { complete, csvOf, fundsOf, reason, resultOf, rowsOf, run } from './support.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home, s2 } = site.shards;
const post = (path, body) => home.ok('platform', 'POST', `/v1/bulk-jobs${path}`, body);
s2.write('operator.key', home.keys.operator);

test('a restore of any shard stops a job, also one that began after the backup', async () => {
  await home.ctlOk('provider', 'set', 'demo', '--max-win', 'EUR:100');
  await site.addPlayer('lucky', 's2', '100');
  const win = { id: 'wrong', player: 'lucky', currency: 'EUR', amount: '400' };
  await s2.ok('provider', 'POST', '/v1/wins', win);
  const backup = home.path('s2.backup');
  await s2.ctlOk('backup', backup, '--shard', 's2');
  await nextMillisecond();

  // The release has shown the voided win as `already_done`, and was not charged for it.
  const rows = { provider: 'demo', file: { csv: csvOf(Object.keys(win), [win]) } };
  await complete(home, 'platform', { id: 'void', operation: 'void', ...rows });
  await post('', { id: 'release', operation: 'release', reason, ...rows });
  await restoreInto(s2, backup, ['--closed']);
  assert.equal((await once(home, 'platform', 'POST', '/v1/bulk-jobs/release/run')).status, 503);
  const retrying = run(home, 'platform', 'release'); // as a console does
  await home.ctlOk('shard', 'repair', '--timeout', '90s');
  assert.equal(await retrying, 'bulk_job_stopped');
  assert.equal((await home.ok('auditor', 'GET', '/v1/bulk-jobs/release')).status, 'stopped');

  const { code, stderr } = await home.ctl('--as', 'platform', 'bulk', 'run', 'void');
  assert.equal(code, 1);
  assert.match(stderr, /florinctl bulk resume void/);
  for (const id of ['void', 'release']) {
    await post(`/${id}/resume`, { reason });
    assert.equal(await run(home, 'platform', id), 'finished');
  }
  assert.equal((await resultOf(home, 'release')).already_done, 1);
  assert.deepEqual(await fundsOf(home, 'lucky'), { available: 100_00000n, held: 0n, bonus: 0n, debt: 0n });
  await s2.open();
});

test('a job that takes the name of a lost one shows the rows that were booked with another amount, other terms or another version', async () => {
  for (const player of ['edited', 'same', 'granted', 'decided']) await site.addPlayer(player, 's2', '100');
  await site.addPlayer('lost', 'home', '100');
  home.write('operator.key', home.keys.operator);
  const backup = home.path('home.backup');
  await home.ctlOk('backup', backup, '--shard', 'home');
  const jobOf = (id, csv) => ({ id, operation: 'correction', reason, file: { currency: 'EUR', csv } });
  const paying = (amount) => jobOf('cashback', `player,amount\nedited,${amount}\nlost,${amount}\nsame,5\n`);
  await complete(home, 'platform', paying('10'));
  const granting = (wagering) => ({ id: 'gift', operation: 'bonus', terms: { wagering, expires_s: 3600 }, file: { currency: 'EUR', csv: 'player,amount\ngranted,5\n' } });
  await complete(home, 'platform', granting(1));
  const win = { id: 'first', player: 'decided', currency: 'EUR', amount: '7', round: 'r' };
  const ofPlay = (columns, rows) => ({ provider: 'demo', file: { csv: csvOf(['player', 'id', 'currency', 'amount', ...columns], rows) } });
  await home.ok('provider', 'POST', '/v1/wins', win);
  await complete(home, 'platform', { id: 'void-first', operation: 'void', ...ofPlay([], [win]) });
  await home.ok('provider', 'POST', '/v1/wins', { ...win, id: 'later' });
  const open = await site.list('/v1/reports/exceptions?kind=after_void&player=decided', 'rows');
  const taking = (version) => ({ id: 'play', operation: 'resolve', version, ...ofPlay(['seq'], open) });
  assert.equal((await complete(home, 'platform', taking('both'))).applied, 1);
  const [{ seq }] = await rowsOf(home, 'cashback');
  await restoreInto(home, backup, ['--closed']);
  await home.ctlOk('shard', 'repair', '--timeout', '90s');
  await home.open();

  const { preview } = await post('', { ...paying('12'), dry_run: true });
  assert.deepEqual([preview.applied, preview.ran_before, preview.causes], [1, 1, { idempotency_conflict: 1 }]);
  const result = await complete(home, 'platform', paying('12'));
  assert.deepEqual([result.applied, result.refused, result.totals[0].amount], [2, 1, '17.00000']);
  const rows = await rowsOf(home, 'cashback');
  assert.deepEqual(rows[0], { player: 'edited', currency: 'EUR', amount: '12.00000', state: 'refused', code: 'idempotency_conflict', seq });

  for (const job of [granting(30), taking('casino')]) {
    assert.deepEqual((await complete(home, 'platform', job)).causes, { idempotency_conflict: 1 }, job.id);
  }

  const saved = csvOf(['player', 'amount', 'state', 'code', 'notices'], [...rows, { player: 'same', amount: '1', state: 'waiting' }]);
  assert.equal((await complete(home, 'platform', jobOf('rest', saved))).rows, 1);
  for (const [player, available] of [['edited', 110_00000n], ['lost', 112_00000n], ['same', 106_00000n]]) {
    assert.equal((await fundsOf(home, player)).available, available);
  }
});

// Follows "Resent plays" in docs/operating/bulk-jobs.md.
test('a repeated job skips the plays whose decisions may be lost, and a clerk can restore each version', async () => {
  const kept = { provider: 505_00000n, casino: 100_00000n, both: 105_00000n };
  const versions = Object.keys(kept);
  const winOf = (version, id, amount) => ({ id: `${id}-${version}`, player: `took-${version}`, currency: 'EUR', amount, round: 'r' });
  const [wrong, later] = [['wrong', '400'], ['later', '5']].map((win) => versions.map((version) => winOf(version, ...win)));
  const send = async (wins) => { for (const win of wins) await home.ok('provider', 'POST', '/v1/wins', win); };
  const fileOf = (rows, ...more) => ({ provider: 'demo', file: { csv: csvOf(['player', 'id', 'currency', 'amount', ...more], rows) } });
  const clerk = (...args) => home.ctl('--as', 'platform', 'bulk', ...args, '--reason', reason);
  async function assertKept() {
    for (const version of versions) assert.deepEqual(await fundsOf(home, `took-${version}`), { available: kept[version], held: 0n, bonus: 0n, debt: 0n }, version);
  }

  await home.ctlOk('provider', 'set', 'demo', '--max-win', 'EUR:1000');
  for (const version of versions) await site.addPlayer(`took-${version}`, 's2', '100');
  const backup = home.path('undecided.backup');
  await s2.ctlOk('backup', backup, '--shard', 's2');
  await send(wrong);
  await complete(home, 'platform', { id: 'broken', operation: 'void', ...fileOf(wrong) });
  await send(later);
  for (const version of versions) {
    const open = await site.list(`/v1/reports/exceptions?kind=after_void&player=took-${version}`, 'rows');
    await complete(home, 'platform', { id: version, operation: 'resolve', version, include: ['voided_win'], ...fileOf(open, 'seq') });
  }
  await assertKept();

  await restoreInto(s2, backup, ['--closed']);
  await home.ctlOk('shard', 'repair', '--timeout', '90s');
  await home.ctlOk('cluster', 'open', '--resend', '--shard', 's2', '--timeout', '90s');
  await send([...wrong, ...later]);
  const resumed = await clerk('resume', 'broken', '--output', 'broken.csv');
  assert.equal(resumed.code, 1);
  assert.match(resumed.stdout, /^took-provider .* skipped +resent\b/m);
  assert.match(resumed.stdout, /^causes +resent 3$/m);
  assert.doesNotMatch(resumed.stdout, /[[{]/);
  for (const version of versions) assert.equal((await fundsOf(home, `took-${version}`)).available, kept.provider);

  home.write('rest.csv', readFileSync(home.path('broken.csv'), 'utf8').replace(/^took-provider,.*\r\n/m, ''));
  const again = await clerk('void', 'broken-again', '--provider', 'demo', '--file', 'rest.csv', '--include', 'resent', '--include', 'by_hand');
  assert.equal(again.code, 0);
  for (const { stdout } of [again, await clerk('stop', 'broken-again')]) assert.match(stdout, /^include +by_hand, resent$/m);
  await complete(home, 'platform', { id: 'later', operation: 'void', include: ['resent'], ...fileOf([winOf('casino', 'later', '5')]) });

  const { code, stderr } = await clerk('resume', 'provider');
  assert.equal(code, 1);
  assert.match(stderr, /1 row is waiting[^]*--dry-run shows the cause/);
  assert.match((await clerk('resume', 'provider', '--dry-run')).stdout, /refused +stale/);
  await home.ctlOk('cluster', 'open', '--timeout', '90s');
  await assertKept();
  await home.ctlOk('verify');
});

// Follows the same section.
test('a held win that staff had paid by the provider’s version is released only on request', async () => {
  const wins = [['held', '4000'], ['after', '5']].map(([id, amount]) => ({ id, player: 'honest', currency: 'EUR', amount, round: 'r' }));
  const clerk = (...args) => home.ctl('--as', 'platform', 'bulk', ...args, '--provider', 'demo', '--reason', reason);
  await site.addPlayer('honest', 's2', '100');
  const backup = home.path('held.backup');
  await s2.ctlOk('backup', backup, '--shard', 's2');
  await restoreInto(s2, backup, ['--closed']);
  await home.ctlOk('shard', 'repair', '--timeout', '90s');
  await home.ctlOk('cluster', 'open', '--resend', '--shard', 's2', '--timeout', '90s');
  for (const win of wins) await home.ok('provider', 'POST', '/v1/wins', win);

  home.write('held.csv', csvOf(['player', 'id', 'currency', 'amount'], wins.slice(0, 1)));
  assert.match((await clerk('release', 'held', '--file', 'held.csv', '--output', 'left.csv')).stdout, /^causes +resent 1$/m);
  assert.equal((await fundsOf(home, 'honest')).held, 4000_00000n);
  assert.equal((await clerk('release', 'held-again', '--file', 'left.csv', '--include', 'resent')).code, 0);
  assert.deepEqual(await fundsOf(home, 'honest'), { available: 4105_00000n, held: 0n, bonus: 0n, debt: 0n });
  await home.ctlOk('cluster', 'open', '--timeout', '90s');
});

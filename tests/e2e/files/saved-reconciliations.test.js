// Saved reconciliations on a home shard of three nodes and a second shard of one.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { after, test } from 'node:test';

import { restore } from '../shards/support.js';
import { addStaff } from '../staff/support.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { readWorkbook } from './workbook.js';

const site = await startShards(1, { nodes: 3 });
after(() => site.stop());
const { home } = site.shards;
await site.addShard('s2', await site.startCandidate({ nodes: 1 }));
const { s2 } = site.shards;
await site.addPlayer('ann', 'home', '100');
await site.addPlayer('bob', 's2', '100');
const bet = (id, player) => home.ok('provider', 'POST', '/v1/bets', { id, player, currency: 'EUR', amount: '1' });
await bet('b1', 'ann');
await bet('b2', 'bob');
const fay = await addStaff(home, 'fay', { scopes: ['read', 'corrections'], allowance: [] });

const statement = (...rows) => ['id,type,player,currency,amount', ...rows].join('\n');
const unknownBets = (count) => statement(...Array.from({ length: count }, (_, i) => `u${i},bet,ann,EUR,1`));
const FILE = statement('b1,bet,ann,EUR,2', '=late,bet,ann,EUR,3', 'b1,bet,ann,EUR,2');
const save = (id, file, { who = fay, at = s2, ...query } = {}) =>
  at.request(who, 'POST', `/v1/reconciliations?${new URLSearchParams({ provider: 'demo', save: id, ...query })}`,
    file, { 'content-type': 'text/csv' });
const read = (path, at = home) => at.ok('auditor', 'GET', `/v1/reconciliations${path}`);
const resolve = (id, differences, note, who = fay, at = s2) =>
  at.request(who, 'POST', `/v1/reconciliations/${id}/resolve`, { differences, note });
const outcome = ({ status, body }) => [status, body.code];

test('a saved result is the unsaved one, with numbers and the hash of the file', async () => {
  const { id: _, differences, ...plain } = await home.ok('auditor', 'POST', '/v1/reconciliations?provider=demo', FILE,
    { 'content-type': 'text/csv' });
  const { status, body: { replayed, ...saved } } = await save('may', FILE);
  assert.deepEqual([status, replayed, differences.length], [201, false, 4]);
  assert.deepEqual(saved, {
    ...plain, id: 'may', status: 'open', open: 4, resolved: 0, saved_by: 'fay', saved_at: saved.saved_at, options: {},
    file_sha256: createHash('sha256').update(FILE).digest('hex'),
    differences: differences.map((difference, i) => ({ number: i + 1, ...difference })),
    next: null,
  });
  assert.deepEqual(await read('/may'), saved);
});

test('the same request replays after the ledger has moved, and any other conflicts', async () => {
  const before = await read('/may');
  await bet('b3', 'bob');
  const again = await save('may', FILE, { who: 'platform', at: home });
  assert.deepEqual([again.status, again.body], [200, { replayed: true, ...before }]);
  for (const [file, parameters] of [[`${FILE}\n`, 'provider=demo'], [FILE, 'provider=demo&tz=CET'], [FILE, 'gateway=bank']]) {
    const response = await s2.request(fay, 'POST', `/v1/reconciliations?save=may&${parameters}`, file, { 'content-type': 'text/csv' });
    assert.deepEqual(outcome(response), [409, 'idempotency_conflict']);
  }
});

test('readers cannot write, and a rejected request leaves its id free', async () => {
  const reader = await addStaff(home, 'rex', { scopes: ['read'] });
  for (const who of ['auditor', 'operator', reader]) {
    assert.equal((await save('free', FILE, { who })).status, 403);
    assert.equal((await resolve('may', [1], 'no', who)).status, 403);
  }
  assert.equal((await save('free', statement('b1,bet,ann,EUR,many'))).status, 400);
  assert.equal((await save('free', FILE, { format: 'csv' })).status, 400);
  assert.equal((await save('not an id', FILE)).status, 400);
  assert.deepEqual(outcome(await home.request(reader, 'GET', '/v1/reconciliations/free')), [404, 'unknown_reconciliation']);
  const agreed = await save('free', statement('b1,bet,ann,EUR,1', 'b2,bet,bob,EUR,1', 'b3,bet,bob,EUR,1'));
  assert.deepEqual([agreed.status, agreed.body.status], [201, 'agrees']);
});

test('a note records who and when, and is final', async () => {
  const { body } = await resolve('may', [2, 1, 2], '=Booked in June, café');
  assert.deepEqual([body.replayed, body.open, body.resolved], [false, 2, 2]);
  assert.equal((await resolve('may', [1, 2], '=Booked in June, café')).body.replayed, true);
  assert.deepEqual(outcome(await resolve('may', [2, 3], 'mine', 'platform')), [409, 'difference_resolved']);
  assert.deepEqual(outcome(await resolve('may', [3, 5], 'x')), [404, 'unknown_difference']);
  for (const [numbers, note] of [[[], 'x'], [[0], 'x'], [['1'], 'x'], [[3], ' '], [Array(101).fill(3), 'x']]) {
    assert.equal((await resolve('may', numbers, note)).status, 400);
  }
  const { differences: [first, second] } = await read('/may?status=resolved');
  assert.deepEqual([first.resolved_by, first.note, second.number], ['fay', '=Booked in June, café', 2]);
  assert.ok(first.resolved_at >= body.saved_at);
  assert.deepEqual((await read('/may?status=open&kind=missing_in_file')).differences.map((d) => [d.id, d.shard]), [['b2', 's2']]);

  const [header, , row] = (await read('/may?format=csv')).split('\r\n');
  const plain = await home.ok('auditor', 'POST', '/v1/reconciliations?provider=demo&format=csv', FILE, { 'content-type': 'text/csv' });
  const [plainHeader, , plainRow] = plain.split('\r\n');
  assert.equal(header, `number,${plainHeader},resolved_by,resolved_at,note`);
  assert.equal(row, `2,${plainRow},fay,${first.resolved_at},"'=Booked in June, café"`);
  const { actions } = await home.ok('auditor', 'GET', '/v1/audit?shard=home&subject=may');
  assert.ok(actions.some((a) => a.detail === 'differences=1,2 note==Booked in June, café' && a.principal === 'fay'));
});

test('10,000 differences are kept, and more never count as resolved', async () => {
  const { body } = await save('large', unknownBets(10_050));
  assert.deepEqual([body.open, body.truncated, body.summary.missing_in_ledger, body.next], [10_000, true, 10_050, 100]);
  const kept = await site.list('/v1/reconciliations/large?limit=1000', 'differences');
  assert.deepEqual(kept.map((d) => `${d.number} ${d.id}`), Array.from({ length: 10_000 }, (_, i) => `${i + 1} u${i}`));
  for (let first = 1; first <= 10_000; first += 100) {
    await resolve('large', Array.from({ length: 100 }, (_, i) => first + i), 'test data', fay, home);
  }
  const { status, differences, next } = await read('/large?status=open');
  assert.deepEqual([status, differences, next], ['incomplete', [], null]);
  assert.match((await read('/large?format=csv')).slice(-200), /\n,truncated,{12}Only the first 10000 [^,]+,,,\r\n$/);
  assert.doesNotMatch(await read('/may?format=csv'), /truncated/);
});

test('the list is newest first, paged and filtered', async () => {
  const ids = async (query) => (await site.list(`/v1/reconciliations?limit=1${query}`, 'reconciliations')).map((r) => r.id);
  assert.deepEqual(await ids(''), ['large', 'free', 'may']);
  assert.deepEqual(await ids('&status=open&provider=demo'), ['may']);
  assert.deepEqual(await ids('&gateway=bank'), []);
  assert.equal((await home.request('auditor', 'GET', '/v1/reconciliations?status=ope')).status, 400);
});

test('florinctl saves, lists, shows and resolves', async () => {
  const saved = await home.ctl('reconcile', home.write('june.csv', FILE), '--provider', 'demo', '--save', 'june');
  assert.equal(saved.code, 1, saved.stderr);
  assert.match(saved.stdout, /Reconciliation june, saved by .*: 5 open, 0 resolved/);
  assert.match((await home.ctl('reconciliation', 'resolve', 'june', '1', '3', '--note', 'Reported')).stdout, /3 open, 2 resolved/);
  assert.match((await home.ctl('reconciliation', 'show', 'june', '--status', 'resolved')).stdout, /^ *3 +duplicated .* Reported/m);
  assert.match((await home.ctl('reconciliation', 'list')).stdout, /^june +open +demo/m);
  assert.equal((await home.ctl('reconciliation', 'resolve', 'june', '2')).code, 2);
});

test('florinctl says that a repeated save did not compare again', async () => {
  const run = (id) => home.ctl('reconcile', home.write('june.csv', FILE), '--provider', 'demo', '--save', id);
  assert.doesNotMatch((await run('july')).stdout, /earlier result/);
  const { stdout } = await run('june');
  assert.match(stdout, /This is the earlier result/);
  assert.match(stdout, /until the comparison/);
});

test('florinctl prints the differences and notes as CSV', async () => {
  const csv = (...args) => home.ctl('reconciliation', 'show', ...args, '--format', 'csv');
  assert.equal((await csv('june', '--status', 'resolved')).stdout, await read('/june?status=resolved&format=csv'));
  const { code, stdout, stderr } = await csv('never');
  assert.deepEqual([code, stdout], [2, '']);
  assert.match(stderr, /unknown_reconciliation/);
  assert.equal((await home.ctl('reconciliation', 'show', 'june', '--format', 'pdf')).code, 2);
});

test('a restored home shard has the result and its notes, and takes more after the repair', async (t) => {
  const small = await startShards(2, { nodes: 1 });
  t.after(() => small.stop());
  const { home: first, s2: second } = small.shards;
  const options = { who: 'platform', at: second };
  assert.deepEqual(await read('', second), { reconciliations: [], next: null });

  await save('kept', FILE, options);
  await resolve('kept', [1], 'Before the backup', 'platform', second);
  const before = await read('/kept', second);
  await first.ctlOk('backup', 'backup', '--shard', 'home');
  await resolve('kept', [2], 'Lost with the shard', 'platform', second);
  await restore(first);
  assert.deepEqual(await read('/kept', first), before);
  for (const [at] of [first.nodes, second.nodes]) {
    for (const early of [await resolve('kept', [2], 'Too early', 'platform', at), await save('next', FILE, { ...options, at })]) {
      assert.match(early.text, /"status":503.*florinctl shard repair/);
    }
  }
  await first.ctlOk('shard', 'repair', '--timeout', '90s');
  assert.equal((await resolve('kept', [2, 3], 'After the repair', 'platform', second)).body.status, 'resolved');
  assert.equal((await save('next', FILE, options)).status, 201);
  await first.ctlOk('verify', '--timeout', '90s');
});

test('work continues on another node after a failover, and a save that it cuts is repeated', async () => {
  const leader = await home.leader();
  const position = async () => (await leader.request('operator', 'GET', '/v1/cluster')).body.commit_index;
  const [start, file] = [await position(), unknownBets(9000)];
  let ended = false;
  const cut = save('cut', file, { at: leader }).catch(() => {}).finally(() => (ended = true));
  while (!ended && (await position()) < start + 3);
  await leader.kill();
  await cut;

  const { body } = await resolve('may', [3, 4], 'After the failover', fay, home);
  assert.deepEqual([body.status, body.resolved], ['resolved', 4]);
  assert.deepEqual((await read('/may', s2)).differences.map((d) => d.note[0]), ['=', '=', 'A', 'A']);
  const left = await home.request('auditor', 'GET', '/v1/reconciliations/cut');
  assert.ok(left.status === 404 || left.body.open === 9003, left.text);
  assert.equal((await save('cut', file)).body.open, 9003);
  assert.equal((await read('/cut?after=8999')).differences[0].id, 'u8999');

  leader.start();
  await leader.ready();
  const { body: verified } = await waitFor('the verification', async () => {
    const response = await leader.request('auditor', 'POST', '/v1/verify?shard=home');
    return response.status === 200 && response;
  });
  assert.equal(verified.verified, true);
});

test('a saved result is a workbook or a CSV with a byte order mark, also through another shard', async () => {
  await home.ok('platform', 'POST', '/v1/reconciliations?provider=demo&save=excel', statement('왕,bet,ann,EUR,3'),
    { 'content-type': 'text/csv' });
  const show = (...flags) => s2.ctlOk('reconciliation', 'show', 'excel', '--kind', 'missing_in_ledger', ...flags);
  await show('--output', 'saved.xlsx');
  const [header, row] = await readWorkbook(s2.path('saved.xlsx'));
  assert.deepEqual(['number', 'id', 'effect'].map((name) => row[header.indexOf(name)]), [1, '왕', -3]);
  assert.equal(await show('--format', 'csv', '--bom'), `\ufeff${await show('--format', 'csv')}`);
});

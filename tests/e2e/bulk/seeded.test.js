// Random jobs on two shards. A seed draws the players' histories (twins.js), whether the job needs an
// approval, and what befalls it. SEEDS=1-200 runs more. The laws:
//
// 1. A job has exactly the rows that it was asked for, and none runs before the approval.
// 2. Unless the provider has acted meanwhile, the result equals the preview.
// 3. The result's totals are the change of the players' funds, so no row has run twice.
// 4. Each row ends as its single request does for the player's twin, and leaves the same funds.
//    A job may refuse more only as the manual says, and `too_many_rows` ends with further jobs.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { restoreInto } from '../shards/restoring.js';
import { hire } from '../staff/desk.js';
import { startShards } from '../support/shards.js';
import { minor, seededRandom } from '../support/util.js';
import { CHANGES, csvOf, fundsOf, reason, resultOf, rowsOf, run, savedResult } from './support.js';
import { OPERATIONS, Twins } from './twins.js';

const [FIRST, LAST = FIRST] = (process.env.SEEDS ?? '1-16').split('-').map(Number);
// Their number shares no factor with that of the operations, so the seeds meet every pair.
const MISHAPS = ['none', 'kill', 'colleague', 'rollbacks', 'stop', 'restore of home', 'restore of s2', 'same rows'];

const site = await startShards(2, { nodes: 1, config: { request_timeout: '30s' } });
after(() => site.stop());
const { home, s2 } = site.shards;
const PLENTY = '100000000';
const [junior, senior, colleague] = [await hire(home, '0.01'), await hire(s2, PLENTY), await hire(home, PLENTY)];
const reached = new Set();

const fundsOfSide = (twins, side) => Promise.all(twins.players.map((player) => fundsOf(home, twins.id(player, side))));

/** What a preview and a result must agree on. */
function outline({ rows, applied, already_done: done, skipped, refused, players, debtors, causes, totals }) {
  return { rows, applied, done, skipped, refused, players, debtors, causes, totals: totals.map((total) => ['amount', ...CHANGES].map((name) => total[name])) };
}

/** Sends a start or a resume, and has it approved if it must be. */
async function obtain(person, path, body, whileWaiting) {
  const response = await person.post(path, { reason, ...body });
  assert.ok(response.status < 300, response.text);
  if (response.status !== 202) return;
  reached.add('approval');
  await whileWaiting?.();
  const approved = await colleague.approve(response.body.approval);
  assert.equal(approved.body.status, 'approved', approved.text);
}

/** What staff do after any mishap: they repeat the command, and resume the job if rows still wait. */
async function finish(person, job) {
  await obtain(person, 'bulk-jobs', job);
  const end = await run(s2, person.credential, job.id);
  if (end === 'finished' && (await resultOf(home, job.id)).waiting === 0) return;
  assert.match(end, /^(finished|bulk_job_stopped)$/);
  reached.add('resume');
  await obtain(person, `bulk-jobs/${job.id}/resume`, {});
  assert.equal(await run(home, person.credential, job.id), 'finished');
}

async function backUp(shard, name, flags = []) {
  const file = home.path(`${name}.backup`);
  await site.shards[shard].ctlOk('backup', file, '--shard', shard);
  return async () => {
    site.shards[shard].write('operator.key', home.keys.operator);
    await restoreInto(site.shards[shard], file, flags);
    await home.ctlOk('shard', 'repair', '--timeout', '90s');
  };
}

/** Starts the job and lets the mishap happen. Resolves to the funds before the first row. */
async function disturb(twins, person, job, mishap) {
  const { int, pick } = twins.random;
  const [, restored] = mishap.split('restore of ');
  const isBackedUpEarly = twins.chance(50);
  let before = await fundsOfSide(twins, 'job');
  let restore = restored && isBackedUpEarly && (await backUp(restored, job.id));

  await obtain(person, 'bulk-jobs', job, async () => {
    assert.equal(await run(home, senior.credential, job.id), 'unknown_bulk_job');
    assert.deepEqual(await fundsOfSide(twins, 'job'), before, 'a row has run before the approval');
  });
  if (mishap === 'kill') {
    const [node] = pick(Object.values(site.shards)).nodes;
    const running = home.nodes[0].request(person.credential, 'POST', `/v1/bulk-jobs/${job.id}/run`).catch(() => {});
    for (let polls = int(4); polls > 0; polls--) await node.request(null, 'GET', '/readyz');
    await node.kill();
    await node.start().ready();
    await running;
  } else if (mishap === 'colleague') {
    await Promise.all([finish(colleague, job), finish(person, job)]);
  } else if (mishap === 'rollbacks') {
    twins.hasChanged = (await twins.rollBack(20)) > 0;
    before = await fundsOfSide(twins, 'job');
  } else if (mishap === 'stop') {
    await Promise.all([twins.chance(50) && run(home, person.credential, job.id), colleague.post(`bulk-jobs/${job.id}/stop`, { reason })]);
  } else if (restored) {
    restore ||= await backUp(restored, job.id);
    assert.equal(await run(home, person.credential, job.id), 'finished');
    await restore();
  }
  return before;
}

/** A colleague sends the same rows under another name. */
async function repeatUnderAnotherName(job, rows) {
  const again = { ...job, id: `${job.id}-again`, reason };
  const { body } = await colleague.post('bulk-jobs', { ...again, dry_run: true });
  if (['correction', 'bonus'].includes(job.operation)) return assert.equal(body.code, 'same_rows');
  const ended = rows.filter(({ state }) => state !== 'refused').length;
  assert.equal(body.preview.already_done, ended, 'another job would decide a row again');
}

function checkTotals({ totals: [total] }, before, now) {
  for (const name of ['available', 'held', 'bonus', 'debt']) {
    const change = now.reduce((sum, funds, i) => sum + funds[name] - before[i][name], 0n);
    assert.equal(change, minor(total[name]), `the change of ${name}`);
    if (change !== 0n) reached.add(`change of ${name}`);
  }
}

/** Whether the manual lets a job refuse this row although a single request may pass. */
function isRefusedByJob(twins, row, rows) {
  const player = twins.playerOf(row);
  if (row.code === 'too_many_rows') {
    const later = rows.slice(rows.indexOf(row) + 1).filter((each) => each.player === row.player).length;
    const isEntangled = player.hasBonus || twins.operation === 'bonus' || twins.wins.find(({ id }) => id === row.id)?.sharesFee;
    assert.ok(later >= twins.step && isEntangled, `too_many_rows for ${row.id}`);
  }
  // A version can move more than its row's amount: `both` keeps a void that `provider` undoes.
  if (row.code === 'decide_singly') assert.ok(twins.operation === 'resolve' && twins.options.version !== 'provider', `decide_singly for ${row.id}`);
  // A single request states no amount, so it misses a rollback that has changed the play.
  return ['too_many_rows', 'decide_singly'].includes(row.code) || (row.code === 'stale' && twins.hasChanged);
}

async function compareWithSingles(twins, rows) {
  for (const row of rows.filter((each) => !isRefusedByJob(twins, each, rows))) {
    const { status, body, text } = await twins.single('single', twins.operation, { ...row, player: twins.id(twins.playerOf(row), 'single') });
    const isApplied = status === 200 && !body.replayed;
    assert.equal(row.state === 'applied', isApplied, `${JSON.stringify(row)}, but singly ${text}`);
    if (row.state !== 'already_done') assert.equal(row.code, body.code, JSON.stringify(row));
  }
  for (const { state, code } of rows) reached.add(code ?? state);
  assert.deepEqual(await fundsOfSide(twins, 'job'), await fundsOfSide(twins, 'single'));
}

/** Runs one job under the laws, and resolves to its rows. */
async function judge(twins, job, mishap) {
  const person = twins.chance(50) ? junior : senior;
  const { preview } = await home.ok(person.credential, 'POST', '/v1/bulk-jobs', { ...job, reason, dry_run: true });
  const before = await disturb(twins, person, job, mishap);
  await finish(person, job);
  const [result, rows] = [await resultOf(home, job.id), await rowsOf(home, job.id)];
  assert.equal(result.waiting, 0);
  if (!twins.hasChanged) assert.deepEqual(outline(result), outline(preview));
  if (mishap === 'same rows') await repeatUnderAnotherName(job, rows);
  checkTotals(result, before, await fundsOfSide(twins, 'job'));
  await compareWithSingles(twins, rows);
  return rows;
}

for (let seed = FIRST; seed <= LAST; seed++) {
  const [operation, mishap] = [OPERATIONS[seed % OPERATIONS.length], MISHAPS[seed % MISHAPS.length]];

  test(`seed ${seed}: ${operation}, with the mishap ${mishap}`, async () => {
    const twins = new Twins(site, seededRandom(seed), `s${seed}`, operation);
    await twins.create();
    if (operation !== 'resolve') await twins.rollBack(5);
    let job = { id: `job-${seed}`, ...(await twins.drawJob()) };
    let rows = await judge(twins, job, mishap);
    assert.deepEqual(rows.map(({ id }) => id).sort(), twins.expected.sort());

    for (let left; (left = rows.filter(({ code }) => code === 'too_many_rows')).length > 0; ) {
      const csv = operation === 'resolve' ? await twins.openPlays('job', 'csv') : savedResult(left);
      job = { ...job, id: `${job.id}x`, select: undefined, file: { csv }, include: ['voided_win', 'same_amount'] };
      twins.hasChanged = false;
      const count = rows.length;
      rows = await judge(twins, job, 'none');
      if (operation === 'resolve' && rows.length === count) break; // only rows for a person are left
    }
  });
}

test('while a shard reopens, the row of a lost win waits until that win is resent', async () => {
  await site.addPlayer('lucky', 's2', '100');
  const restore = await backUp('s2', 'before-the-win', ['--closed']);
  const win = { id: 'lost', player: 'lucky', currency: 'EUR', amount: '400' };
  await home.ok('provider', 'POST', '/v1/wins', win);
  const job = { id: 'lost', operation: 'void', provider: 'demo', file: { csv: csvOf(Object.keys(win), [win]) } };
  await finish(senior, job);
  await restore();
  await finish(senior, job);
  assert.equal((await resultOf(home, job.id)).waiting, 1);
  await s2.ok('operator', 'POST', '/v1/cluster/open?shard=s2', { resend: true });
  await home.ok('provider', 'POST', '/v1/wins', win);
  await finish(senior, job);
  await s2.open();
  assert.deepEqual([(await resultOf(home, job.id)).applied, (await fundsOf(home, 'lucky')).available], [1, minor('100.00000')]);
});

test('a job of corrections is refused for an open exception on any shard', async () => {
  await site.addPlayer('owed', 's2', '100');
  const money = { player: 'owed', currency: 'EUR', amount: '5' };
  await home.ok('provider', 'POST', '/v1/bets', { id: 'voided', ...money });
  await home.ok('platform', 'POST', '/v1/transactions/voided/void', { provider: 'demo', player: 'owed', reason });
  await home.ok('provider', 'POST', '/v1/wins', { id: 'late', ...money, amount: '12', bet: 'voided' });
  const job = { id: 'owed', operation: 'correction', reason, dry_run: true, file: { csv: 'player,currency,amount\nowed,EUR,7\n' } };
  assert.match((await senior.post('bulk-jobs', job)).body.detail, /line 2 .* open exception after_void/);
  assert.equal((await senior.post('bulk-jobs', { ...job, include: ['exception'] })).body.preview.applied, 1);
});

test('the seeds have reached every case, and the books are right', async () => {
  const cases = ['approval', 'resume', 'applied', 'already_done', 'insufficient_funds', 'too_many_rows', 'change of held', 'change of bonus', 'change of debt'];
  if (LAST - FIRST >= 15) assert.deepEqual(cases.filter((each) => !reached.has(each)), []);
  await home.ctlOk('verify');
});

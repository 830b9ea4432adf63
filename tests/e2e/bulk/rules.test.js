// The rules of bulk jobs, case by case, on one node. The last tests move its clock.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';

import { writeWorkbook } from '../files/workbook.js';
import { allRows, reportMetric } from '../reports/support.js';
import { correction, euros, hire, nextMillisecond, outcome, payment, unique } from '../staff/desk.js';
import { addStaff } from '../staff/support.js';
import { DAY_S, fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { boundary, complete, csvOf, fundsOf, reason, resultOf, rowsOf, run } from './support.js';

const cluster = await createCluster({ nodes: 1 });
after(() => cluster.stop());
const clock = fakeClock(cluster);
await cluster.start();
await cluster.seed();
await cluster.ctlOk('provider', 'set', 'demo', '--max-win', 'EUR:1000');

const post = (who, path, body) => cluster.request(who, 'POST', `/v1/${path}`, body);
const ok = (who, path, body) => cluster.ok(who, 'POST', `/v1/${path}`, body);
const cash = async (player) => Number((await fundsOf(cluster, player)).available) / 1e5;
const fileOf = (rows) => ({ currency: 'EUR', csv: csvOf(Object.keys(rows[0]), rows) });
const paying = (rows, more) => ({ id: unique('job'), operation: 'correction', reason, file: fileOf(rows), ...more });
const ofWins = (operation, rows, more) => paying(rows, { operation, provider: 'demo', ...more });
const previewOf = async (job, who = 'platform') => (await ok(who, 'bulk-jobs', { ...job, dry_run: true })).preview;
const endsOf = async (id) => (await rowsOf(cluster, id)).map(({ state, code, notices }) => code ?? notices?.join() ?? state);

async function newPlayer(amount = '100') {
  const player = unique('p');
  await cluster.addPlayer(player, amount);
  return player;
}

/** Books a win, and resolves to its row. */
async function newWin(player, amount, more) {
  const id = unique('w');
  await ok('provider', 'wins', { id, player, currency: 'EUR', amount, ...more });
  return { player, id, amount };
}

/** Runs the job, and resolves to what has become of each row. */
async function ends(job) {
  await complete(cluster, 'platform', job);
  return endsOf(job.id);
}

test('a person must have seen the preview, and its `seen` serves nobody else', async () => {
  const [player, ann, bob] = [await newPlayer(), await hire(cluster, '50'), await hire(cluster, '50')];
  const job = paying([{ player, amount: '20' }]);
  const { status, body } = await ann.post('bulk-jobs', { ...job, seen: '' });
  assert.deepEqual([status, body.code, body.needs_approval, body.preview.totals[0].available], [409, 'notices', false, '20.00000']);
  assert.equal(outcome(await bob.post('bulk-jobs', { ...job, seen: body.seen })), 'notices');
  assert.equal(outcome(await ann.post('bulk-jobs', { ...job, file: fileOf([{ player, amount: '21' }]), seen: body.seen })), 'notices');
  assert.equal((await ann.post('bulk-jobs', { ...job, seen: body.seen })).body.status, 'running');
  assert.equal(await cash(player), 100);
  assert.equal(outcome(await bob.post('bulk-jobs', { ...job, category: 'other' })), 'idempotency_conflict');
  assert.equal(outcome(await ann.post('corrections', correction(player, '31'))), 202, 'the job has used 20 of her 50');
});

test("an approver sees what has been paid since, and the job's entries name both people", async () => {
  const [paid, owed] = [await newPlayer(), await newPlayer()].sort();
  const [ann, bob] = [await hire(cluster, '50'), await hire(cluster, '50')];
  const job = paying([{ player: paid, amount: '30' }, { player: owed, amount: '-30' }], { include: ['same_amount'] });
  const approval = await ann.ask('bulk-jobs', job);
  await nextMillisecond();
  await ok('platform', 'corrections', correction(paid, '30'));
  assert.equal((await ann.approve(approval)).status, 403);
  assert.equal((await bob.post(`approvals/${approval}/approve`, { reason, dry_run: true })).body.preview.applied, 1);
  const { body } = await bob.post(`approvals/${approval}/approve`, { reason, seen: '' });
  assert.deepEqual([body.code, body.job.requested_by, body.preview.causes], ['notices', ann.principal, { since: 1 }]);
  await bob.approve(approval);
  assert.equal(await run(cluster, bob.credential, job.id), 'finished');
  assert.deepEqual([await endsOf(job.id), await cash(paid), await cash(owed)], [['since', 'applied'], 130, 70]);
  const entry = (await cluster.ledger()).at(-1);
  assert.deepEqual([entry.provider, entry.approver, entry.metadata], [ann.principal, bob.principal, { bulk_job: job.id }]);
});

test('a request whose rows were dropped can be read, and is approved once its command is repeated', async () => {
  const [player, ann, bob] = [await newPlayer(), await hire(cluster, '50'), await hire(cluster, '50')];
  const job = paying([{ player, amount: '60.50' }]);
  const approval = await ann.ask('bulk-jobs', job);
  await Promise.all(Array.from({ length: 20 }, async () => {
    for (let n = 0; n < 100; n++) await ok('platform', 'bulk-jobs', paying([{ player: unique('nobody'), amount: '0.50' }]));
  }));
  const { status, preview } = await cluster.ok(bob.credential, 'GET', `/v1/approvals/${approval}`);
  assert.deepEqual([status, preview], ['pending', undefined]);
  assert.equal((await bob.post(`approvals/${approval}/approve`, { reason, dry_run: true })).body.code, 'stale');
  assert.equal(await ann.ask('bulk-jobs', job), approval);
  await bob.approve(approval);
  assert.deepEqual([await run(cluster, bob.credential, job.id), await cash(player)], ['finished', 160.5]);
});

test('a row with a notice is skipped, unless the job includes that notice', async (t) => {
  const [frozen, twice, byHand, stopped] = [await newPlayer(), await newPlayer(), await newPlayer(), await newPlayer()];
  await cluster.ok('platform', 'PATCH', `/v1/players/${frozen}`, { frozen: true, reason });
  await ok('platform', 'corrections', correction(twice, '5'));
  const wrong = await newWin(byHand, '40');
  await ok('platform', 'corrections', correction(byHand, '-39'));
  const { stops: [stop] } = await ok('operator', 'stops', { what: 'wins', provider: 'demo', game: 'book', reason });
  t.after(() => ok('operator', `stops/${stop.id}/lift`));
  await ok('provider', 'bets', { id: `${stopped}-bet`, player: stopped, currency: 'EUR', amount: '1', game: 'book' });
  const held = await newWin(stopped, '9', { bet: `${stopped}-bet` });
  await nextMillisecond();
  for (const [notice, job, player, funds] of [
    ['restricted', paying([{ player: frozen, amount: '5' }]), frozen, [100, 105]],
    ['same_amount', paying([{ player: twice, amount: '5' }]), twice, [105, 110]],
    ['by_hand', ofWins('void', [wrong]), byHand, [101, 61]],
    ['stopped', ofWins('release', [held]), stopped, [99, 108]],
  ]) {
    const skipping = await complete(cluster, 'platform', job);
    const left = await cash(player);
    const including = await complete(cluster, 'platform', { ...job, id: `${job.id}-2`, include: [notice, 'same_rows'] });
    assert.deepEqual([skipping.skipped, skipping.causes, including.applied, [left, await cash(player)]], [1, { [notice]: 1 }, 1, funds], notice);
  }
});

test("an entry with a job's metadata is still a notice for that job", async () => {
  const player = await newPlayer();
  const job = paying([{ player, amount: '8' }]);
  await ok('platform', 'corrections', { ...correction(player, '8'), metadata: { bulk_job: job.id } });
  await nextMillisecond();
  assert.deepEqual(await ends(job), ['same_amount']);
});

test('a resume does not pay the waiting rows that another job has paid, whatever it includes', async () => {
  const player = await newPlayer();
  const job = paying([{ player, amount: '8' }], { include: ['same_amount'] });
  await ok('platform', 'bulk-jobs', job);
  await ok('platform', `bulk-jobs/${job.id}/stop`, { reason });
  await nextMillisecond();
  await complete(cluster, 'platform', { ...job, id: unique('job'), include: ['same_rows'] });
  await nextMillisecond();
  await ok('platform', `bulk-jobs/${job.id}/resume`, { reason });
  assert.deepEqual([await run(cluster, 'platform', job.id), await endsOf(job.id), await cash(player)], ['finished', ['since'], 108]);
});

test('a job refuses what needs a person, and staff can still decide it singly', async () => {
  const player = await newPlayer();
  const paid = await newWin(player, '10');
  await ok('provider', 'transactions', { id: unique('t'), player, currency: 'EUR', items: [{ type: 'win', id: `${player}-topped`, amount: '10' }, { type: 'adjust', id: unique('a'), amount: '5' }] });
  await ok('provider', 'bets', { id: `${player}-bet`, player, currency: 'EUR', amount: '1' });
  await ok('platform', `transactions/${player}-bet/void`, { provider: 'demo', reason });
  const afterVoid = await newWin(player, '7', { bet: `${player}-bet` });
  for (const [job, code] of [
    [ofWins('void', [{ ...paid, amount: '11' }]), 'other_win'],
    [ofWins('void', [{ ...paid, id: 'nothing' }]), 'unknown_transaction'],
    [ofWins('void', [{ ...paid, player: 'nobody' }]), 'unknown_player'],
    [ofWins('release', [paid]), 'win_not_held'],
    [ofWins('release', [afterVoid]), 'decide_singly'],
    [ofWins('void', [{ ...paid, id: `${player}-topped` }]), 'decide_singly'],
  ]) assert.deepEqual(await ends(job), [code]);
  assert.equal(await cash(player), 125);
  await ok('platform', `transactions/${player}-topped/void`, { provider: 'demo', reason });
  assert.equal(await cash(player), 110);
});

test("a void does not take held money beyond its row's amount", async () => {
  const [player, id] = [await newPlayer(), unique('w')];
  await ok('provider', 'transactions', { id: unique('t'), player, currency: 'EUR', items: [{ type: 'win', id, amount: '5' }, { type: 'adjust', id: unique('a'), amount: '10000' }] });
  assert.deepEqual(await ends(ofWins('void', [{ player, id, amount: '5' }])), ['decide_singly']);
});

test('an early row is refused if a later one can void an adjustment of its request', async () => {
  const [player, id, paying5] = [await newPlayer(), `a-${unique('w')}`, `z-${unique('a')}`];
  const items = [{ type: 'win', id, amount: '10' }, { type: 'adjust', id: unique('a'), amount: '-8' }, { type: 'adjust', id: paying5, amount: '5' }];
  await ok('provider', 'transactions', { id: unique('t'), player, currency: 'EUR', items });
  const rows = [{ player, id, amount: '10' }];
  for (let i = 0; i < 60; i++) rows.push(await newWin(player, '1'));
  const job = ofWins('void', [...rows, { player, id: paying5, amount: '5' }]);
  const preview = await previewOf(job);
  const result = await complete(cluster, 'platform', job);
  assert.deepEqual([preview.applied, preview.totals[0].available], [result.applied, result.totals[0].available]);
});

test("a preview that has skipped a stopped game's win does not serve after the lift", async () => {
  const [player, ann] = [await newPlayer(), await hire(cluster, '500')];
  const { stops: [stop] } = await ok('operator', 'stops', { what: 'wins', provider: 'demo', game: 'book', reason });
  const job = ofWins('release', [await newWin(player, '450', { game: 'book' })]);
  const { body: { seen, preview } } = await ann.post('bulk-jobs', { ...job, seen: '' });
  await ok('operator', `stops/${stop.id}/lift`);
  assert.deepEqual([preview.skipped, outcome(await ann.post('bulk-jobs', { ...job, seen }))], [1, 'notices']);
});

test("compliance's lock of a locked player is not the job's to lift", async () => {
  const [player, clerk] = [await newPlayer(), await addStaff(cluster, unique('clerk'), { scopes: ['read', 'players'] })];
  await cluster.ok(clerk, 'PATCH', `/v1/players/${player}`, { withdrawals_locked: true, reason });
  const compliance = await addStaff(cluster, unique('aml'), { scopes: ['read', 'compliance'], service: true });
  const result = await complete(cluster, compliance, { id: unique('job'), operation: 'lock', file: { csv: csvOf(['player'], [{ player }]) } });
  assert.deepEqual([result.applied, result.already_done], [0, 1]);
  assert.equal((await cluster.request(clerk, 'PATCH', `/v1/players/${player}`, { withdrawals_locked: false, reason })).status, 403);
});

test('a version is refused for a play that has changed, or for a row with another id', async () => {
  const player = await newPlayer();
  const { id } = await newWin(player, '50', { round: player });
  await ok('platform', `transactions/${id}/void`, { provider: 'demo', reason });
  const late = await newWin(player, '7', { round: player });
  const report = () => cluster.ok('auditor', 'GET', `/v1/reports/exceptions?kind=after_void&player=${player}&format=csv`);
  const resolving = (csv, version = 'both') => ({ id: unique('job'), operation: 'resolve', provider: 'demo', version, file: { csv } });
  const old = await report();
  assert.deepEqual(await ends(resolving(old.replace(late.id, id))), ['stale']);
  assert.deepEqual(await ends(resolving(old, 'provider')), ['voided_win']);
  assert.match((await post('platform', 'bulk-jobs', paying([{ player, amount: '57' }]))).body.detail, /line 2 .* open exception after_void/);
  await newWin(player, '2', { round: player });
  assert.deepEqual(await ends(resolving(old)), ['stale']);
  const current = await report();
  assert.deepEqual([await ends(resolving(current)), await ends(resolving(current)), await cash(player)], [['applied'], ['already_done'], 109]);
});

test("a play stays listed when a round's void joins an earlier play's voids to it", async () => {
  const player = await newPlayer();
  const [staff, money] = [{ provider: 'demo', player, reason }, { player, currency: 'EUR', round: 'r' }];
  const [first, win, stuck] = [unique('b'), unique('w'), unique('b')];
  await ok('provider', 'bets', { ...money, id: first, amount: '10' });
  await ok('provider', 'wins', { ...money, id: win, amount: '40', bet: first });
  await ok('provider', 'bets', { ...money, id: stuck, amount: '5' });
  await ok('platform', `transactions/${stuck}/void`, staff);
  await ok('provider', 'rounds/r/close', { id: unique('c'), player });
  for (const id of [win, first]) await ok('platform', `transactions/${id}/void`, staff);
  const listed = async () => (await cluster.ok('auditor', 'GET', `/v1/reports/exceptions?kind=after_void&player=${player}`)).rows.map(({ amount }) => amount);
  assert.deepEqual(await listed(), ['-5.00000']); // the reports have now read those voids
  await ok('platform', 'rounds/r/void', { ...staff, id: unique('v') });
  assert.deepEqual(await listed(), ['25.00000']);
});

test('listing the open plays costs nothing for the voids that need no decision', async () => {
  const [player, other] = [await newPlayer(), await newPlayer()];
  const batch = (transactions) => ok('provider', 'batches', { transactions });
  const winsOf = (who, n) => Array.from({ length: n }, () => ({ type: 'win', id: unique('w'), player: who, currency: 'EUR', amount: '1', round: unique('r') }));
  const voidAll = async (wins) => {
    await batch(wins);
    await complete(cluster, 'platform', ofWins('void', wins.map(({ player, id, amount }) => ({ player, id, amount }))));
  };
  const goOn = async (wins) => {
    const later = wins.map((win) => ({ ...win, id: unique('w') }));
    await batch(later);
    return later.map(({ id }) => id);
  };
  const [node] = cluster.nodes;
  const listed = async (more) => (await allRows(node, 'exceptions', { kind: 'after_void', ...more })).map(({ id }) => id);
  const steps = async () => {
    const before = await reportMetric(node, 'steps_total');
    await listed();
    return await reportMetric(node, 'steps_total') - before;
  };
  const earlier = await listed();
  const [first, last] = [winsOf(player, 300), winsOf(other, 2)]; // more than one question to the ledger returns
  await voidAll([...first, ...last]);
  const own = await goOn(first);
  const before = await steps();
  await voidAll(winsOf(player, 2000));
  assert.ok(await steps() < before + 2000, 'reading a void takes several steps');

  const others = await goOn(last);
  const all = [...earlier, ...own, ...others];
  for (const limit of [70, 1000]) {
    assert.deepEqual(await listed({ limit }), all);
    assert.deepEqual(await listed({ limit, order: 'newest' }), all.toReversed());
    assert.deepEqual(await listed({ limit, player }), own);
    assert.deepEqual(await listed({ limit, player, order: 'newest' }), own.toReversed());
  }
  assert.deepEqual(await listed({ player: other }), others);
});

test("a selection finds a win's game as a stop does, and shows what has been withdrawn", async () => {
  const player = await newPlayer();
  const { id: session } = await ok('platform', 'sessions', { player, provider: 'demo', game: 'book' });
  const bet = (more) => ok('provider', 'bets', { id: unique('b'), player, currency: 'EUR', amount: '1', ...more });
  await newWin(player, '64', { game: 'book' });
  const from = await boundary();
  await newWin(player, '1', { session });
  await bet({ round: 'reused', game: 'book' });
  await newWin(player, '2', { round: 'reused' });
  await bet({ round: 'reused', game: 'dice' });
  await newWin(player, '16', { round: 'reused' });
  await newWin(player, '32');
  await newWin(player, '2000', { game: 'book' });
  const select = { from, to: await boundary(), game: 'book' };
  await ok('gateway', 'withdrawals', payment(player, '20', `${player}-paid`));
  await ok('gateway', `withdrawals/${player}-paid/confirm`, {});
  await ok('gateway', 'withdrawals', payment(player, '192'));
  const job = { id: unique('job'), operation: 'void', provider: 'demo', reason };
  const { totals: [all], wins_without_game: withoutGame, debtors } = await previewOf({ ...job, select });
  assert.deepEqual([all.amount, all.held, all.debt, all.withdrawn, all.withdrawing].map(Number), [2003, -2000, 2, 20, 192]);
  assert.deepEqual([withoutGame, debtors], [1, 1]);
  assert.equal((await previewOf({ ...job, select: { ...select, held: true } })).totals[0].amount, '2000.00000');
});

test('a wrong request starts nothing, and names its fault', async () => {
  const player = await newPlayer();
  const csv = (text, more) => ({ file: { csv: text.replaceAll('@', player), ...more } });
  const past = { from: '2020-01-01T00:00:00Z', to: '2020-01-02T00:00:00Z' };
  const selecting = (select) => ({ operation: 'void', provider: 'demo', file: undefined, select });
  for (const [change, message] of [
    [csv('player,currency,amount,status\n@,EUR,5,declined\n'), /line 2 has 'declined' in the unread column 'status'/],
    [csv('player,currency,amount,Prüfung,a,b\n@,EUR,5,zurück,x,y\n'), /'zurück' in the unread column 'Prüfung'.*Also unread: 'a', 'b'/],
    [csv('player,currency,cashback_cents\n@,EUR,3550\n', { amount_column: 'cashback_cents' }), /'3550' may be in minor units/],
    [csv('player,currency,amount\n@,EUR,5\nother,EUR,1\n@,EUR,6\n'), /lines 2 and 4 have the same player/],
    [csv('player,amount\n@,5\n'), /no column 'currency'.*--currency/],
    [csv('player,currency,amount\n@,USD,5\n'), /line 2.*'USD' is no currency/],
    [csv('player,currency,amount\n@,USD,5\n', { currency: 'EUR' }), /differs from --currency/],
    [csv('player,currency,amount\n@,EUR,0.000001\n'), /5 decimal places/],
    [csv('player;currency;amount\n@;EUR;1,250\n'), /line 2.*decimal/],
    [csv('player,currency,amount\n1.23E+17,EUR,5\n'), /line 2, column player/],
    [csv('player,amount\n@,5\nother,\nlast\n', { currency: 'EUR' }), /line 3, column amount/],
    [csv('player,currency,amount\n@,EUR,0\n'), /no row/],
    [{ operation: 'bonus', terms: { wagering: 1, expires_s: 60 }, ...csv('player,currency,amount\n@,EUR,-5\n') }, /must not be negative/],
    [{ operation: 'resolve', provider: 'demo', version: 'both', ...csv('player,currency,amount,id\n@,EUR,5,w\n') }, /expected the report/],
    [{ file: { base64: '?' } }, /expected base64/],
    [{ include: ['since'] }, /^include/], [{ provider: 'demo' }, /^provider/], [{ version: 'both' }, /^version/], [{ select: past, provider: 'demo' }, /either select or file/],
    [selecting(past), /nothing was found/], [selecting({ ...past, to: '2999-01-01T00:00:00Z' }), /must have passed/],
  ]) {
    const { status, body } = await post('platform', 'bulk-jobs', paying([{ player, amount: '5' }], change));
    assert.equal(status, 400, JSON.stringify(change));
    assert.match(body.detail, message);
  }
  assert.equal((await previewOf(paying([{ player }], csv('player,currency,amount\n@,eur,5\n')))).totals[0].currency, 'EUR');
  const many = Array.from({ length: 50_001 }, (_, i) => ({ player: `p${i}` }));
  assert.equal((await post('platform', 'bulk-jobs', paying(many, { operation: 'lock' }))).status, 413);
  const support = await hire(cluster, '5', { scopes: ['read', 'disputes'] });
  assert.match((await support.post('bulk-jobs', paying([{ player, amount: '5' }]))).body.detail, /scopes read and corrections/);
  assert.equal((await post('platform', 'corrections', { ...correction(player, '5'), allow_debt: true })).status, 400);
});

test('florinctl reads a table as people save it, and a saved result as the next job', async () => {
  const [ann, bob, missing] = [await newPlayer(), await newPlayer(), unique('p')];
  const table = [['Cashback für März'], ['User ID', 'Cashback'], [ann, '1.234,50'], [bob, '0,00'], [missing, '7,25'], ['Summe', '1.241,75']];
  const text = table.map((row) => `${row.join('\t')}\r\n`).join('');
  cluster.write('utf16.txt', Buffer.from(`\ufeff${text}`, 'utf16le'));
  cluster.write('latin.csv', Buffer.from(text.replaceAll('\t', ';'), 'latin1'));
  await writeWorkbook(cluster.path('book.xlsx'), [table[1], [missing, { number: '7.25' }], [ann, { number: '1234.5' }]]);
  const id = unique('job');
  const pay = (...args) => cluster.ctl('bulk', 'correction', id, '--map', 'amount=Cashback', '--currency', 'EUR', '--reason', reason, '--output', 'result.csv', '--file', ...args);
  for (const args of [['utf16.txt'], ['latin.csv', '--encoding', 'cp1252'], ['book.xlsx']]) {
    const { code, stdout, stderr } = await pay(...args);
    assert.equal(code, 1, stderr);
    assert.match(stdout, /EUR +1234\.50000/);
    assert.match(stderr, /1 row was not applied/);
  }
  assert.match(readFileSync(cluster.path('result.csv'), 'utf8'), RegExp(`^${missing},,EUR,7.25000,refused,unknown_player,`, 'm'));
  await cluster.addPlayer(missing);
  await cluster.ctlOk('bulk', 'correction', `${id}-rest`, '--file', 'result.csv', '--reason', reason);
  assert.deepEqual(await Promise.all([ann, bob, missing].map(cash)), [1334.5, 100, 7.25]);
  assert.match(await cluster.ctlOk('bulk', 'list'), RegExp(`${id}-rest +finished +correction +1 +1`));
});

test('a service key stops at its allowance, and its ids stay free', async () => {
  const player = await newPlayer();
  const rights = { scopes: ['read', 'corrections'], service: true, allowance: euros('50') };
  const key = await addStaff(cluster, 'crm', rights);
  const job = paying([{ player, amount: '5500000' }]);
  assert.equal(outcome(await post(key, 'bulk-jobs', job)), 'allowance_exceeded');
  assert.equal((await complete(cluster, key, { ...job, file: fileOf([{ player, amount: '30' }]) })).applied, 1);
  assert.equal(outcome(await post(key, 'corrections', correction(player, '21', 'c'))), 'allowance_exceeded');
  assert.equal(outcome(await post(key, 'corrections', correction(player, '20', 'c'))), 200);
  for (const scope of ['payments', 'sessions', 'imports']) {
    assert.equal((await post('operator', 'keys', { principal: 'lobby', role: 'platform', ...rights, scopes: [scope] })).status, 400);
    assert.equal(outcome(await cluster.request('operator', 'PATCH', `/v1/keys/${key.split('.')[0]}`, { scopes: [scope] })), 'invalid_state');
  }
});

test("a disabled requester's job runs only once someone else has resumed it", async () => {
  const [player, ann, bob] = [await newPlayer(), await hire(cluster, '50'), await hire(cluster, '5')];
  const job = paying([{ player, amount: '20' }]);
  await ann.post('bulk-jobs', job);
  await ann.change({ disabled: true });
  assert.equal(await run(cluster, bob.credential, job.id), 'requester_disabled');
  const approval = await bob.ask(`bulk-jobs/${job.id}/resume`, { reason });
  assert.equal(await run(cluster, bob.credential, job.id), 'requester_disabled');
  await (await hire(cluster, '5')).approve(approval);
  assert.deepEqual([await run(cluster, bob.credential, job.id), await cash(player)], ['finished', 120]);
});

test('a job stops after seven days, and no resume extends them', async () => {
  const player = await newPlayer();
  const [forgotten, resumed] = [paying([{ player, amount: '1' }]), paying([{ player, amount: '2' }])];
  for (const job of [forgotten, resumed]) await ok('platform', 'bulk-jobs', job);
  await clock.advance(6 * DAY_S);
  await ok('platform', `bulk-jobs/${resumed.id}/resume`, { reason });
  await clock.advance(2 * DAY_S);
  await ok('platform', `bulk-jobs/${resumed.id}/stop`, { reason });
  for (const { id } of [forgotten, resumed]) {
    assert.equal(await run(cluster, 'platform', id), 'bulk_job_stopped');
    assert.equal(outcome(await post('platform', `bulk-jobs/${id}/resume`, { reason })), 'bulk_job_stopped');
    assert.equal((await resultOf(cluster, id)).waiting, 1);
  }
});

test('a reset of ledger time stops a job, and an entry of the future is a notice that can be included', async () => {
  const player = await newPlayer();
  await ok('platform', 'corrections', correction(player, '3'));
  const job = paying([{ player, amount: '3' }], { include: ['same_amount'] });
  await ok('platform', 'bulk-jobs', job);
  clock.set(0);
  await cluster.ctlOk('cluster', 'reset-clock', '--yes');
  assert.equal(await run(cluster, 'platform', job.id), 'bulk_job_stopped');
  await nextMillisecond();
  await ok('platform', `bulk-jobs/${job.id}/resume`, { reason });
  assert.deepEqual([await run(cluster, 'platform', job.id), await endsOf(job.id), await cash(player)], ['finished', ['same_amount'], 106]);
  await cluster.ctlOk('verify');
});

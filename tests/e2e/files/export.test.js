// florinctl export to files and to PostgreSQL, with the exporter, database and leader killed.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
import { after, test } from 'node:test';

import { correction, hire } from '../staff/desk.js';
import { BUILD, startCluster } from '../support/cluster.js';
import { startPostgres } from '../support/postgres.js';
import { run, waitFor } from '../support/util.js';
import { book } from './support.js';

const [cluster, postgres] = await Promise.all([startCluster(), startPostgres()]);
const exporters = [];
after(async () => {
  for (const child of exporters) child.kill('SIGKILL');
  await Promise.all([postgres.stop(), cluster.stop()]);
});

const bet = { player: 'alice', currency: 'EUR', amount: '0.01' };
let bets = 0;
const play = (count) => book(cluster, count, () => ({ ...bet, type: 'bet', id: `b${bets++}` }));
await cluster.addPlayer('alice', '1000');
await cluster.ok('provider', 'POST', '/v1/bets', {
  ...bet,
  id: '=SUM("é",\\.)',
  game: '\\N',
  metadata: { note: 'a\\b"c' },
});
await cluster.request('provider', 'POST', '/v1/bets', { ...bet, id: 'rejected', amount: '5000' });
await play(1200);

const parseLines = (text) => text.trim().split('\n').map((line) => JSON.parse(line));

test('JSON Lines equal the ledger, for the whole and for a range', async () => {
  const ledger = await cluster.ledger();
  await cluster.ctlOk('export', 'all.jsonl');
  assert.deepEqual(parseLines(readFileSync(cluster.path('all.jsonl'), 'utf8')), ledger);
  assert.match((await cluster.ctl('export', 'all.jsonl')).stderr, /--force/);
  const range = await cluster.ctlOk('export', '--format', 'jsonl', '--from', 3, '--to', 1100);
  assert.deepEqual(parseLines(range), ledger.slice(2, 1100));
});

test('CSV has a column for every field and keeps text as text', async () => {
  const [header, ...rows] = (await cluster.ctlOk('export', '--to', 3)).trim().split('\r\n');
  const fields = new Set((await cluster.ledger()).flatMap(Object.keys));
  assert.deepEqual(
    [...fields].filter((f) => !header.split(',').includes(f)),
    ['replayed', 'postings'],
  );
  assert.ok(rows[1].includes(`,"'=SUM(""é"",\\.)",alice,EUR,0.01000,`), rows[1]);
  assert.match(rows[2], /^3,.*,insufficient_funds,demo,rejected,alice,EUR,0.00000,5000.00000,/);
  assert.equal((await cluster.ctlOk('export', '--to', '2020-01-01')).trim(), header);
  assert.equal((await cluster.ctlOk('export', '--month', '2020-01')).trim(), header);
  assert.match((await cluster.ctl('export', 'all.xlsx')).stderr, /expected csv or jsonl/);
});

test('a changed or missing entry stops the export and leaves no file', async () => {
  const [first, second, third] = await cluster.ledger();
  for (const entries of [[first, { ...second, game: 'other' }, third], [first, third]]) {
    const server = createServer((_, response) => response.end(JSON.stringify({ shards: [{ id: 'home' }], entries })));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const result = await cluster.ctl(
      'export',
      'bad.csv',
      '--to',
      3,
      '--endpoints',
      `127.0.0.1:${server.address().port}`,
    );
    server.close();
    assert.deepEqual([result.code, existsSync(cluster.path('bad.csv'))], [1, false]);
    assert.match(result.stderr, /chain is broken at entry 2/);
  }
});

function follow(url = postgres.url, ...options) {
  const args = [
    '--pdeathsig',
    'KILL',
    `${BUILD}/florinctl`,
    'export',
    '--postgres',
    url,
    '--follow',
    ...options,
  ];
  exporters.push(spawn('setpriv', args, { env: cluster.env, stdio: 'ignore' }));
  return exporters.at(-1);
}

const position = async () => Number(await postgres.query('SELECT seq FROM florin.export_position'));
const caughtUp = () => waitFor('the export', async () => (await position()) === bets + 3);

/** Runs `fault` while an exporter has copied a page's entries, but not its postings. */
async function inMidPage(fault) {
  const sessions = (where) => postgres.query(`SELECT pid FROM pg_stat_activity WHERE ${where}`);
  const blocker = postgres.query(
    'BEGIN; LOCK florin.postings; SELECT pg_sleep(300)',
  ).catch(() => {});
  await waitFor('the lock', () => sessions("wait_event = 'PgSleep'"));
  await play(1100);
  await waitFor(
    'a blocked exporter',
    () => sessions("wait_event = 'relation' AND query LIKE 'COPY%'"),
  );
  await fault();
  await postgres.query(
    "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'",
  );
  await blocker;
  await caughtUp();
}

test('PostgreSQL gets every row exactly once', async () => {
  const first = follow();
  await caughtUp();
  await inMidPage(() => {
    first.kill('SIGKILL');
    follow();
    follow();
  });
  await inMidPage(() => postgres.kill().then(postgres.start));
  await inMidPage(async () => (await cluster.leader()).kill());
  await play(10);
  await caughtUp();
  assert.deepEqual(
    exporters.slice(1).map((child) => child.exitCode ?? child.signalCode),
    [null, null],
  );

  const ledger = await cluster.ledger();
  const select = async (columns, from) =>
    parseLines(await postgres.query(`SELECT json_build_array(${columns}) FROM florin.${from}`));
  assert.deepEqual(
    await select(
      'seq, extract(epoch FROM at) * 1000, id, game, amount::text, metadata, hash',
      'entries ORDER BY seq',
    ),
    ledger.map(
      (e) => [e.seq, Date.parse(e.at), e.id, e.game ?? null, e.amount, e.metadata ?? null, e.hash],
    ),
  );
  assert.deepEqual(
    await select(
      'seq, debit, credit, amount::text, debit_balance::text',
      'postings ORDER BY seq, ordinal',
    ),
    ledger.flatMap(
      (e) => e.postings.map((p) => [e.seq, p.debit, p.credit, p.amount, p.debit_balance]),
    ),
  );
});

test('an export resumes, but not on a ledger that lacks its last entry', async () => {
  const args = ['export', '--postgres', postgres.url, '--schema', 'My "copy"', '--json'];
  assert.equal(JSON.parse(await cluster.ctlOk(...args, '--from', 3, '--to', 3)).exported, 1);
  assert.equal(JSON.parse(await cluster.ctlOk(...args, '--to', 10)).exported, 7);
  for (const seq of [11, 1_000_000]) {
    await postgres.query(`UPDATE "My ""copy""".export_position SET seq = ${seq}`);
    const { code, stderr } = await cluster.ctl(...args, '--follow');
    assert.equal(code, 1);
    assert.match(stderr, /another cluster or was restored/);
  }
});

test('an export shares a pooled connection with other clients', async () => {
  const pooled = await postgres.pool();
  const settings = () =>
    postgres.query('SHOW search_path; SHOW idle_in_transaction_session_timeout', pooled);
  const exportedAll = () =>
    waitFor('the pooled export', async () => {
      const seq = await postgres.query('SELECT seq FROM pooled.export_position');
      return Number(seq) === bets + 3;
    });
  const before = await settings();
  const exporter = follow(pooled, '--schema', 'pooled');
  await exportedAll();
  assert.equal(await settings(), before);

  await postgres.query('DISCARD ALL', pooled);
  await play(10);
  await exportedAll();
  assert.equal(exporter.exitCode, null);
  assert.equal(Number(await postgres.query('SELECT count(*) FROM pooled.entries')), bets + 3);
});

async function bookApproved() {
  const [agent, boss] = [await hire(cluster, '0'), await hire(cluster, '0')];
  const approval = await agent.ask('corrections', { ...correction('alice', '1'), category: 'goodwill' });
  return (await boss.approve(approval)).body;
}

test('approvers and categories are exported, and the released table keeps its columns', async () => {
  const { approval, decided_by, seq } = await bookApproved();
  await cluster.ctlOk('export', '--postgres', postgres.url, '--schema', 'staff', '--from', seq);
  const joined = await postgres.query('SELECT seq, approval, approver, category FROM staff.entries JOIN staff.entry_details USING (hash)');
  assert.equal(joined.trim(), `${seq}|${approval}|${decided_by}|goodwill`);
  const [header, row] = (await cluster.ctlOk('export', '--details', '--from', seq)).split('\r\n');
  assert.match(header, /,hash,shard,approval,approver,category,adopted,bonus,/);
  assert.match(await cluster.ctlOk('export', '--to', 1), /,hash,shard\r\n/);
  assert.ok(row.includes(`,home,${approval},${decided_by},goodwill,,`), row);
});

test('bonus parts are details, and the postings add up to the bonus funds', async () => {
  const money = { player: 'bonny', currency: 'EUR' };
  await cluster.addPlayer('bonny', '4');
  const terms = { wagering: 10, expires_s: 600, campaign: 'welcome' };
  const { seq } = await cluster.ok('platform', 'POST', '/v1/bonuses', { ...money, id: 'gift', amount: '50', ...terms });
  await cluster.ok('provider', 'POST', '/v1/bets', { ...money, id: 'split', amount: '10', round: 'split' });
  await cluster.ctlOk('export', '--postgres', postgres.url, '--schema', 'bonus', '--from', seq);
  const joined = await postgres.query(`SELECT type, amount::float, bonus, campaign, bonus_amount::float, terms->'wagering'
    FROM bonus.entries JOIN bonus.entry_details USING (hash) ORDER BY seq`);
  assert.equal(joined.trim(), 'bonus_grant|0|gift|welcome|50|10\nbet|10|gift|welcome|6|');
  const funds = await postgres.query(`SELECT sum(CASE credit WHEN 'bonus:bonny' THEN amount ELSE -amount END)
    FROM bonus.postings WHERE 'bonus:bonny' IN (debit, credit)`);
  assert.equal(Number(funds), 44);
  const bet = (await cluster.ctlOk('export', '--details', '--from', seq + 1)).split('\r\n')[1];
  assert.match(bet, /,gift,welcome,active,6\.0+,6\.0+,0\.0+,0\.0+,0\.0+,44\.0+,,$/);
});

test('an export of 0.3.0 gets the column `spins`, or stops with the cause', async () => {
  await postgres.query(`ALTER TABLE bonus.entry_details DROP COLUMN spins; CREATE ROLE appender LOGIN;
    GRANT USAGE ON SCHEMA bonus TO appender; GRANT SELECT, INSERT, UPDATE ON ALL TABLES IN SCHEMA bonus TO appender`);
  await cluster.ok('provider', 'POST', '/v1/wins', { id: 'reward-1', player: 'alice', currency: 'EUR', amount: '1', spins: 'reward-1' });
  const refused = await cluster.ctl('export', '--postgres', postgres.url.replace('user=florin', 'user=appender'), '--schema', 'bonus');
  assert.equal(refused.code, 1);
  assert.match(refused.stderr, /ADD COLUMN spins/);
  await cluster.ctlOk('export', '--postgres', postgres.url, '--schema', 'bonus');
  assert.equal((await postgres.query('SELECT spins FROM bonus.entry_details WHERE spins IS NOT NULL')).trim(), 'reward-1');
});

test('an export that cannot write entry_details stops, and later has every detail', async () => {
  await postgres.query(`DROP TABLE IF EXISTS staff.entry_details; CREATE ROLE loader LOGIN;
    GRANT USAGE ON SCHEMA staff TO loader; GRANT SELECT, INSERT, UPDATE ON ALL TABLES IN SCHEMA staff TO loader`);
  const url = postgres.url.replace('user=florin', 'user=loader');
  const { seq } = await bookApproved();
  const refused = await cluster.ctl('export', '--postgres', url, '--schema', 'staff');
  assert.equal(refused.code, 1);
  assert.match(refused.stderr, /cannot write staff.entry_details.*grant CREATE/);
  await postgres.query('GRANT CREATE ON SCHEMA staff TO loader');
  await cluster.ctlOk('export', '--postgres', url, '--schema', 'staff');
  assert.equal(Number(await postgres.query('SELECT max(seq) FROM staff.entries')), seq);
  assert.equal(Number(await postgres.query(`SELECT count(approver) FROM staff.entry_details JOIN staff.entries USING (hash) WHERE seq = ${seq}`)), 1);
});

test('an idle export notices the rows that a failover of the database has lost', async () => {
  const exporter = follow(postgres.url, '--schema', 'idle');
  const head = (await cluster.ledger()).length;
  const isWhole = async () => Number(await postgres.query('SELECT max(seq) FROM idle.entries')) === head;
  await waitFor('the export', isWhole);
  await postgres.query(`DELETE FROM idle.entries WHERE seq = ${head}; DELETE FROM idle.postings WHERE seq = ${head};
    UPDATE idle.export_position SET seq = ${head - 1}, hash = (SELECT hash FROM idle.entries WHERE seq = ${head - 1})`);
  await waitFor('the lost row', isWhole, 20_000);
  exporter.kill();
});

test('each host of the URL gets its own error', async () => {
  const { code, stderr } = await cluster.ctl('export', '--postgres', `host=${cluster.path('first')},${cluster.path('second')}`);
  assert.equal(code, 3);
  assert.match(stderr, /\/first\/[^]*\/second\//);
});

test('other users can read the metrics file, or the export says why not', async () => {
  const file = cluster.path('warehouse.prom');
  const args = ['export', '--postgres', `host=${cluster.path('none')}`, '--follow', '--metrics-file', file];
  const { stderr } = await run('sh', ['-c', 'umask 077 && exec "$@"', 'sh', `${BUILD}/florinctl`, ...args], { env: cluster.env });
  assert.equal(statSync(file).mode & 0o777, 0o644);
  assert.match(stderr, RegExp(`no other user may enter ${cluster.dir}, so the node exporter`));
});

// Reports as users get them: tables, JSON, CSV and xlsx, and the errors on the way.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { run } from '../support/util.js';
import { allRows, getReport } from './support.js';

const NAMES = ['ggr', 'payments', 'liability', 'players', 'journal', 'trial-balance', 'exceptions'];
const GAMES = ['007', '1e5', '=1+1', 'a,"b" <é>'];
const LONG_AMOUNT = '12345678901234.56789';

const cluster = await startCluster({ nodes: 1, config: { operator_name: 'Lucky & Co' } });
const [node] = cluster.nodes;
after(() => cluster.stop());

const report = (line) => cluster.ctl('report', ...line.split(' '));
const money = (path, body) =>
  cluster.ok('provider', 'POST', path, { player: 'alice', currency: 'EUR', ...body });

async function sheet(file, number = 1) {
  const { code, stdout, stderr } = await run('xlsx2csv', ['-s', number, cluster.path(file)]);
  assert.equal(code, 0, stderr);
  return stdout.trim().split(/\r?\n/);
}

test('an empty ledger says so in every format', async () => {
  for (const name of NAMES) {
    const { body } = await getReport(node, name);
    assert.deepEqual([body.rows, body.as_of_seq, body.next], [[], 0, null]);
    assert.match(body.note, /Nothing to report/);
  }
  assert.match((await report('ggr --month 2024-02')).stdout, /02-01 to 2024-02-29[^]*Nothing to/);
  assert.match((await report('ggr --provider Demo')).stdout, /case-sensitive/);
  const csv = await report('ggr --format csv');
  assert.match(csv.stdout, /^currency,bets,.*\r\n$/);
  assert.match(csv.stderr, /nothing to report/);
  await report('ggr --output empty.xlsx');
  assert.match((await sheet('empty.xlsx'))[1], /Nothing to report/);
});

test('a report includes what was just acknowledged', async () => {
  await cluster.addPlayer('alice', LONG_AMOUNT);
  for (const [i, game] of GAMES.entries()) {
    const { seq } = await money('/v1/bets', { id: `b${i}`, amount: '2.5', game, round: `r${i}` });
    const { body } = await getReport(node, 'ggr');
    assert.deepEqual([body.as_of_seq, body.rows[0].bet_count], [seq, i + 1]);
  }
  await money('/v1/wins', { id: 'w', amount: '4', bet: 'b0' });
  assert.match((await report('ggr')).stdout, /^EUR +10.00000 +4.00000 +6.00000 +40.00 +4 +1 +0 +6.00000 +6.00000$/m);
});

test('a win that names only its bet settles its round and counts for its game', async () => {
  assert.equal((await allRows(node, 'ggr', { game: '007' }))[0].wins, '4.00000');
  const stuck = await allRows(node, 'exceptions', { stuck_after_s: 0 });
  assert.deepEqual(stuck.map((row) => row.round), ['r1', 'r2', 'r3']);
  assert.deepEqual(await allRows(node, 'exceptions'), []);
});

test('every format has the same columns and rows', async () => {
  await money('/v1/rollbacks', { id: 'x', original: 'unknown' });
  for (const name of NAMES) {
    const { columns, rows } = JSON.parse((await report(`${name} --json`)).stdout);
    const lines = [columns.map((column) => column.name), ...rows.map(Object.values)].map(String);
    const trimmed = (line) => line.replace(/(\.\d*[1-9])0+\b|\.0+\b|,+$/g, '$1');
    assert.ok(rows.length > 0);
    assert.equal((await report(`${name} --format csv`)).stdout, `${lines.join('\r\n')}\r\n`);
    await report(`${name} --output ${name}.xlsx`);
    assert.deepEqual((await sheet(`${name}.xlsx`)).map(trimmed), lines.map(trimmed));
    assert.ok((await sheet(`${name}.xlsx`, 2)).includes('as_of_seq,7'));
  }
  assert.ok((await sheet('payments.xlsx'))[1].includes(LONG_AMOUNT));
});

test("users' text stays text, and negative amounts stay numbers", async () => {
  const games = (lines) => lines.slice(1, 5).map((line) => line.split(',EUR')[0]);
  const { text, headers } = await getReport(node, 'ggr', { group_by: 'game', format: 'csv' });
  assert.deepEqual(games(text.split('\r\n')), ['007', '1e5', "'=1+1", '"a,""b"" <é>"']);
  assert.match(text, /,-1\.50000,/);
  assert.match(headers['content-disposition'], /^attachment; filename="ggr_[\d-]+\.csv"$/);
  assert.equal(headers['florin-as-of-seq'], '7');
  await report('ggr --group-by game --output games.xlsx');
  assert.deepEqual(games(await sheet('games.xlsx')), ['007', '1e5', '=1+1', '"a,""b"" <é>"']);
});

test('florinctl says when a page is partial, and keeps existing files', async () => {
  const [, cursor] = (await report('ggr --group-by game --limit 3')).stderr.match(/--after (\S+)/);
  const rest = JSON.parse((await report(`ggr --group-by game --json --after ${cursor}`)).stdout);
  assert.deepEqual(rest.rows.map((row) => row.game), GAMES.slice(3));

  const file = cluster.write('kept.csv', 'old');
  assert.equal((await report('ggr --output kept.csv')).code, 2);
  assert.equal((await report('ggr --output kept.csv --force --tz Nowhere')).code, 2);
  assert.equal(readFileSync(file, 'utf8'), 'old');
  assert.equal((await report('ggr --output kept.csv --force --tz etc/gmt+2')).code, 0);
  assert.match(readFileSync(file, 'utf8'), /^currency,/);
});

test('bad input names the value and the rule', async () => {
  for (const [line, message] of [
    ['profit', /'profit'; expected ggr, payments/],
    ['ggr --tz +02:00', /'\+02:00'; expected an IANA/],
    ['ggr --from 2026-02-30', /'2026-02-30'; expected a calendar date/],
    ['ggr --from 2026-03-02 --to 2026-03-01', /is after to/],
    ['ggr --month 2026-13', /expected YYYY-MM/],
    ['payments --group-by game', /'game'; expected any of month, day, gateway/],
    ['ggr --player alice', /filter is 'player'; expected any of provider/],
    ['statement', /needs the parameter `player`/],
    ['statement --player alice --exclude-segment test', /filter is 'exclude_segment'/],
    ['ggr --segment a/b', /'a\/b'; expected comma-separated segments/],
    ['players --after alice', /the `next` of the previous page/],
    ['players --limit 10001', /1 to 10000/],
    ['players --limit 5 --format csv', /holds every row/],
    ['exceptions --kind odd', /'odd'; expected a kind of exception/],
    ['ggr --output ggr.pdf', /json, csv or xlsx/],
  ]) {
    const { code, stderr } = await report(line);
    assert.equal(code, 2, line);
    assert.match(stderr, message);
  }
  for (const role of ['provider', 'gateway']) {
    assert.equal((await node.request(role, 'GET', '/v1/reports/ggr')).status, 403);
  }
});

test('rounds end alike whether or not their bets are already indexed', async () => {
  const rounds = Array.from({ length: 300 }, (_, i) => i);
  const play = (type, prefix, every, more = (i) => ({ round: `many${i}`, amount: '1' })) => {
    const transactions = rounds
      .filter((i) => i % every === 0)
      .map((i) => ({ type, id: `${prefix}-${i}`, player: 'alice', currency: 'EUR', ...more(i) }));
    return cluster.ok('provider', 'POST', '/v1/batches', { transactions });
  };
  await play('bet', 'first', 1);
  await getReport(node, 'ggr');
  await play('bet', 'second', 1);
  await play('rollback', 'undo-first', 2, (i) => ({ original: `first-${i}` }));
  await play('rollback', 'undo-second', 3, (i) => ({ original: `second-${i}` }));
  await play('win', 'win', 5);
  await play('bet', 'third', 7);
  const stuck = await allRows(node, 'exceptions', { kind: 'stuck_round', stuck_after_s: 0 });
  assert.deepEqual(
    rounds.map((i) => Number(stuck.find((row) => row.round === `many${i}`)?.amount ?? 0)),
    rounds.map((i) => [i % 5 && i % 2, i % 5 && i % 3, i % 7 === 0].filter(Boolean).length),
  );
});

test('a history, a report and an export read a period alike', async () => {
  const bets = (await cluster.ledger()).filter((entry) => entry.type === 'bet');
  const dayOf = (timeZone, at) => new Date(at).toLocaleDateString('sv-SE', { timeZone });
  // These zones are 25 hours apart, so the second one's date has no bets in the first.
  const day = dayOf('Pacific/Pago_Pago', bets.at(-1).at);
  for (const tz of ['Pacific/Kiritimati', 'Pacific/Pago_Pago']) {
    const period = { from: day, to: day, tz };
    const expected = bets.filter((bet) => dayOf(tz, bet.at) === day).length;
    const query = new URLSearchParams({ ...period, type: 'bet', limit: 1000 });
    const history = await cluster.ok('auditor', 'GET', `/v1/players/alice/transactions?${query}`);
    const options = Object.entries(period).flatMap(([name, value]) => [`--${name}`, value]);
    const exported = await cluster.ctlOk('export', '--format', 'jsonl', ...options);
    const [row] = await allRows(node, 'ggr', period);
    assert.deepEqual(
      [history.transactions.length, exported.split('"type":"bet"').length - 1, row?.bet_count ?? 0],
      [expected, expected, expected],
    );
  }
});

test('a ranked workbook says that it has only the top rows', async () => {
  await report('ggr --currency EUR --group-by game --sort ggr --order lowest --top 2 --output ranked.xlsx');
  const { sort, order, top } = Object.fromEntries((await sheet('ranked.xlsx', 2)).map((line) => line.split(',')));
  assert.deepEqual([sort, order, top], ['ggr', 'lowest', '2']);
});

test("a workbook names the casino and its time of creation, below the report's parameters", async () => {
  const began = Date.now();
  await report('ggr --month 2024-02 --provider demo --output named.xlsx');
  const rows = (await sheet('named.xlsx', 2)).map((line) => line.split(','));
  assert.deepEqual(rows.map(([name]) => name), ['report', 'from', 'to', 'tz', 'as_of_seq', 'provider', 'operator', 'created_at']);
  const { operator, created_at: createdAt } = Object.fromEntries(rows);
  assert.equal(operator, 'Lucky & Co');
  assert.ok(Date.parse(createdAt) >= began && Date.parse(createdAt) <= Date.now(), createdAt);
});

// florinctl import restrictions, on two shards.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startRelay } from '../support/relay.js';
import { startShards } from '../support/shards.js';
import { encode } from './support.js';
import { writeWorkbook } from './workbook.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home } = site;

const HEADER = 'restriction,player';
const file = (content) => home.write('restrictions.csv', Array.isArray(content) ? content.join('\n') : content);
const restrict = (content, ...options) => home.ctl('import', 'restrictions', file(content), ...options);
const playerOf = (id) => home.ok('platform', 'GET', `/v1/players/${encodeURIComponent(id)}`);
const addPlayers = (...rows) => home.ctlOk('import', 'players', home.write('players.csv', rows.join('\n')));

/** "PLAYERS/ALREADY_SET" for frozen, withdrawals_locked and closed. */
async function counts(path, ...options) {
  const { restrictions } = JSON.parse(await home.ctlOk('import', 'restrictions', path, '--json', ...options));
  assert.deepEqual(restrictions.map(({ restriction }) => restriction), ['frozen', 'withdrawals_locked', 'closed']);
  return restrictions.map(({ players, already_set }) => `${players}/${already_set}`).join(' ');
}

async function keyWith(...scopes) {
  const key = scopes.join('-');
  return (await home.ok('operator', 'POST', '/v1/keys', { key, principal: key, role: 'platform', scopes })).credential;
}
const compliance = ['--key', await keyWith('read', 'players', 'compliance')];

/** Each file that is refused has a valid row for this player, who must stay as before. */
await home.addPlayer('spared');
async function refused(code, message, content, ...options) {
  const result = await restrict(content, ...options);
  assert.deepEqual([result.code, result.stdout], [code, ''], result.stderr);
  assert.match(result.stderr, message);
  assert.equal((await playerOf('spared')).frozen, false);
}

test('no restricted player can withdraw after the move, and a repeat writes nothing', async () => {
  const players = ["O'Neil, Pat", '-7', 'Zoë $x/?'];
  const [frozen, locked, closed] = players;
  await addPlayers('player,currency,balance,excluded_until', ...players.map((id) => `"${id}",EUR,5000.00,${id === closed ? 'permanent' : ''}`));
  const path = file([HEADER, `closed,${closed}`, `frozen,${closed}`, `frozen,"${frozen}"`, `withdrawals_locked,${locked}`]);
  const revisions = async () => (await Promise.all(players.map(playerOf))).map(({ revision }) => revision);

  const before = await revisions();
  assert.equal(await counts(path, ...compliance, '--dry-run'), '2/0 1/0 1/0');
  assert.deepEqual(await revisions(), before);
  assert.equal(await counts(path, ...compliance), '2/0 1/0 1/0');
  const afterwards = await revisions();
  assert.equal(await counts(path, ...compliance), '2/2 1/1 1/1');
  assert.deepEqual(await revisions(), afterwards);
  for (const [player, code] of [[frozen, /player_frozen/], [locked, /withdrawals_locked/], [closed, /player_(closed|frozen)/]]) {
    const withdrawal = { id: player, player, currency: 'EUR', amount: '5000', gateway: 'bank' };
    assert.match((await home.request('platform', 'POST', '/v1/withdrawals', withdrawal)).body.code, code);
  }
});

test('a closure counts once, and keeps the money, the records and the exclusion', async () => {
  await home.addPlayer('gone', '1.50');
  await home.ok('platform', 'PATCH', '/v1/players/gone', { status: 'self_excluded', metadata: { country: 'DK' } });
  assert.equal(await counts(file([HEADER, 'closed,gone', 'closed,gone'])), '0/0 0/0 1/0');
  const { status, restriction, metadata } = await playerOf('gone');
  assert.deepEqual([status, restriction.status, metadata], ['closed', 'self_excluded', { country: 'DK' }]);
  assert.equal((await home.ok('platform', 'GET', '/v1/players/gone/balances')).balances[0].balance, '1.50000');
});

test('the file is read as people save it', async () => {
  for (const id of ['Müller', '007', 'Total Fan']) await home.addPlayer(id);
  const rows = [['Frozen', 'Müller'], ['WITHDRAWALS LOCKED', '007'], ['Closed', 'Total Fan']];
  const lines = (format) => rows.map(format).join('\r\n');
  for (const content of [
    `\ufeffRestriction;Player\r\n${lines((row) => row.join(';'))}\r\n;\r\n`,
    `"restriction","player"\n${lines(([kind, id]) => `"${kind}","${id}"`)}`,
    encode(`\nUser ID\tRestriction\n${lines(([kind, id]) => `${id}\t ${kind} `)}\nTotal\t3\n`, 'UTF-16'),
    encode(`${HEADER}\n${lines((row) => row.join())}\n(3 rows)\n`, 'UTF-8'),
  ]) {
    assert.equal(await counts(file(content), '--strict', '--dry-run'), '1/0 1/0 1/0');
  }
  const book = home.path('restrictions.xlsx');
  await writeWorkbook(book, [['Restriction', 'Player'], rows[0], [rows[1][0], { number: 7, format: '000' }], rows[2]]);
  assert.equal(await counts(book, '--strict'), '1/0 1/0 1/0');
  const [frozen, locked, closed] = await Promise.all(rows.map(([, id]) => playerOf(id)));
  assert.deepEqual([frozen.frozen, locked.withdrawals_locked, closed.status], [true, true, 'closed']);
});

test('a wrong row names its line and cause, and nothing is sent', async () => {
  for (const [row, message] of [
    ['frozen,nobody', /line 3: player 'nobody' does not exist/],
    ['frozen,SPARED', /line 3: player 'SPARED' does not exist/],
    ['blocked,spared', /line 3, column restriction: 'blocked' is not a restriction/],
    ['not frozen,spared', /line 3.*is not a restriction/],
    ['Total ban,spared', /line 3.*'Total ban' is not a restriction/],
    [',spared', /line 3.*is not a restriction/],
    ['frozen,', /line 3.*is not a player id/],
    [`frozen,${'x'.repeat(129)}`, /line 3.*is not a player id/],
    ['frozen,1.23E+17', /line 3, column player/],
    [`frozen,${'x'.repeat(70_000)}`, /line 3/],
  ]) {
    await refused(2, message, [HEADER, 'frozen,spared', row]);
  }
  for (const row of ['Total,frozn', 'Total Fan,', 'Total Fan,1']) {
    await refused(2, /line 3.*is not a restriction/, ['player,restriction', 'spared,frozen', row]);
  }
  await refused(2, /has no rows/, [HEADER]);
});

test('a column that may change what a row means is refused', async () => {
  for (const column of ['lifted_at', 'aufgehoben', 'note']) {
    const content = [`${HEADER},${column}`, 'frozen,spared,2020-01-01'];
    await refused(2, /line 2 .*unread column.*\n.*says that a restriction is over/, content);
    assert.equal(await counts(file(content), '--ignore', column, '--strict', '--dry-run'), '1/0 0/0 0/0');
  }
  await refused(2, /no column 'player'.*--map/, ['restriction,id', 'frozen,spared']);
  assert.equal(await counts(file(['kind,id', 'frozen,spared']), '--map', 'player=id', '--map', 'restriction=kind', '--dry-run'), '1/0 0/0 0/0');
});

test("with a segment, another brand's player is refused", async () => {
  await home.ctlOk('player', 'add', 'northerner', '--segment', 'north');
  const rows = (...more) => [`${HEADER},brand`, 'frozen,spared,', ...more];
  const map = ['--map', 'segment=brand'];
  await refused(1, /line 3: player 'spared' exists without a segment/, rows('closed,spared,north'), ...map);
  for (const brand of ['south', '']) {
    await refused(1, /line 3: player 'northerner' exists in the segment north/, rows(`closed,northerner,${brand}`), ...map);
  }
  assert.equal(await counts(file(rows('closed,northerner,north')), ...map, '--dry-run'), '1/0 0/0 1/0');
});

test('the key is checked first, even in a dry run', async () => {
  const keys = [await keyWith('read', 'players'), await keyWith('read', 'compliance'), await keyWith('players', 'compliance'), home.keys.operator];
  for (const key of keys) {
    await refused(5, /platform key with the scopes read, players and compliance/, [HEADER, 'frozen,spared'], '--key', key, '--dry-run');
  }
});

test("an ordinary lock becomes compliance's, if the key has that scope", async () => {
  await home.addPlayer('suspect');
  const rows = [HEADER, 'withdrawals_locked,suspect'];
  assert.match((await restrict(rows)).stderr, /support staff can lift/);
  assert.equal(await counts(file(rows)), '0/0 1/1 0/0');
  assert.equal(await counts(file(rows), ...compliance), '0/0 1/0 0/0');
  assert.equal((await playerOf('suspect')).locked_by_compliance, true);
});

test('a failed update stops the run and names its line, and a repeat finishes with its progress shown', async (t) => {
  const players = Array.from({ length: 250 }, (_, i) => `many-${100 + i}`);
  await addPlayers('player', ...players);
  const rows = [HEADER, ...players.map((player) => `closed,${player}`)];
  for (const [status, code] of [[409, 1], [500, 4]]) {
    const failure = { status, bytes: '{"code":"failed"}' };
    const isFailing = ({ method, url }) => method === 'PATCH' && url >= '/v1/players/many-120';
    const relay = await startRelay(home.nodes[0], (request, forward) => (isFailing(request) ? failure : forward()));
    t.after(relay.close);
    const result = await restrict(rows, '--endpoints', relay.url, '--json');
    assert.deepEqual([result.code, result.stdout], [code, ''], result.stderr);
    const [, line] = /stopped at line (\d+)\..*repeat the command/.exec(result.stderr);
    assert.equal((await playerOf(players[line - 2])).status, 'active');
  }
  const { code, stderr } = await restrict(rows);
  assert.equal(code, 0, stderr);
  assert.match(stderr, /\[[#-]+\] +\d+% +\d+ of \d+ rows/);
  assert.equal(await counts(file(rows)), '0/0 0/0 250/250');
});

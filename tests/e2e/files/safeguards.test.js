// Exports that would lose an exclusion, a payment or a unit.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { seededRandom } from '../support/util.js';
import { reconcile, upload } from './support.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
for (const [code, scale] of [['USD', 2], ['JPY', 0], ['KRW', 5], ['KWD', 3]]) await cluster.ctlOk('currency', 'add', code, scale);
await cluster.ok('operator', 'POST', '/v1/rule-sets', { id: 'gb' });

let sets = 0;
const COMMANDS = {
  players: () => ['import', 'players', '--dry-run'],
  transactions: () => ['import', 'transactions', '--dry-run', '--map', 'id=id'],
  rates: () => ['rates', 'import', '--dry-run'],
  weights: () => ['game-weights', 'add', `set-${sets++}`, '--default', 100],
  statement: () => ['reconcile', '--provider', 'demo', '--month', '2024-03'],
};

/** `result` is undefined if the file is refused. */
async function read(reader, text, ...flags) {
  const { code, stdout, stderr } = await cluster.ctl(...COMMANDS[reader](), cluster.write('f.csv', text), '--json', ...flags);
  return { stderr, result: code === 2 ? undefined : { ...JSON.parse(stdout), id: undefined } };
}

async function accepted(...file) {
  const { result, stderr } = await read(...file);
  assert.ok(result, `${file}: ${stderr}`);
  return { ...result, stderr };
}

async function refused(message, ...file) {
  const { result, stderr } = await read(...file);
  assert.equal(result, undefined, `${file}`);
  assert.match(stderr, message);
}

const ignoring = (...names) => names.flatMap((name) => ['--ignore', name]);

test('a placeholder for a missing date lifts no restriction', async () => {
  const file = (cells, column = 'until') => ['players', `player,currency,balance,status,${column}\np,EUR,10.50,${cells}\n`];
  for (const date of ['1970-01-01 00:00:00', '1970-01-01T00:00:00+09:00', '25569', '0000000000', '01.01.1980', '2000-01-01', '2001-01-01']) {
    await refused(/line 2.*missing date.*'permanent'/, ...file(`self_excluded,${date}`));
  }
  for (const date of ['0', '0000-00-00', '0001-01-01', '1899-12-30', '1969-12-31 19:00']) await refused(/not a date/, ...file(`self_excluded,${date}`));
  await refused(/missing date/, ...file('blocked,1970-01-01'));
  await refused(/missing date/, ...file('self_excluded,1970-01-01', 'self_excluded_until'));
  assert.equal((await accepted(...file('self_excluded,2020-01-01'))).ended_restrictions, 1);
  assert.equal((await accepted(...file('active,1970-01-01', 'self_excluded_until'))).self_excluded, 0);
  const players = [{ id: 'p', status: 'self_excluded', until: '1970-01-01T00:00:00-05:00' }];
  assert.match((await cluster.request('platform', 'POST', '/v1/imports/players', { players })).body.detail, /would lift/);
});

test('a placeholder locks no player out under a rule set that waits for a request to return', async () => {
  await cluster.ok('operator', 'POST', '/v1/rule-sets', { id: 'waits', return_wait_s: 86400 });
  const file = (date, rules) => ['players', `player,currency,balance,self_excluded_until,rule_set\np,EUR,10.50,${date},${rules}\n`];
  for (const date of ['1970-01-01', '1970-01-01 01:00:00', '2000-01-01']) {
    await refused(/line 2.*missing date.*lock the player out/, ...file(date, 'waits'));
    assert.equal((await accepted(...file(date, 'gb'))).self_excluded, 0);
  }
  for (const date of ['', '2020-05-06']) await accepted(...file(date, 'waits'));
});

test('a placeholder locks out no player who has such a rule set already, and lifts no exclusion', async () => {
  await cluster.ok('operator', 'POST', '/v1/rule-sets', { id: 'earlier', return_wait_s: 86400 });
  for (const id of ['free', 'barred']) await cluster.ok('platform', 'POST', '/v1/players', { id, rule_set: 'earlier' });
  await cluster.ctlOk('player', 'status', 'barred', 'self_excluded', '--until', 'never');
  await cluster.ctlOk('import', 'players', cluster.write('known.csv', 'player,self_excluded_until\nfree,1970-01-01\nbarred,1970-01-01\n'), '--existing', 2);
  const statusOf = async (id) => (await cluster.ok('platform', 'GET', `/v1/players/${id}`)).status;
  assert.deepEqual([await statusOf('free'), await statusOf('barred')], ['active', 'self_excluded']);
});

test('a subtotal that names its group is refused wherever it stands', async () => {
  const file = (label) => ['players', `brand,player,currency,balance\nnorth,${label},EUR,30.75\nnorth,a1,EUR,10.25\nnorth,a2,EUR,20.50\nsouth,b1,EUR,12.10\n`, '--map', 'segment=brand'];
  for (const label of ['North Total', 'north TOTAL:', 'Nord Summe', '북부 합계', 'North\u00a0Total', 'Nord Total :', 'North (Total)', '北\u3000合計',
    'Total North', 'Total: North', 'Summe\u00a0Nord', 'Grand Total North', 'Subtotal (North)',
    'Total:North', 'Total-North', 'North/Total', 'TOTAL_EUR', 'Total–North', '合計：北']) {
    await refused(/line 2.*--no-totals/, ...file(label));
  }
  assert.equal((await accepted(...file('North Total'), '--literal-ids')).currencies[0].total, '73.60000');
  for (const player of ['totalwar99', 'Totally Ann', 'opossum']) assert.equal((await accepted(...file(player))).players, 4);
});

test("a player whose name has a total's word is never skipped", async () => {
  for (const row of ['Sum Lee,EUR,20.25,', 'Sum Lee,EUR,,', 'Total Fan,,,', 'sum,EUR,,50']) {
    await refused(/line 3.*could be a total.*--no-totals/, 'players', `player,currency,balance,loss_limit_day\na,EUR,20.25,\n${row}\nb,EUR,7.10,\n`);
  }
  await refused(/line 2.*not a type/, 'transactions', 'player,type,id,provider,currency,amount\nTotal Fan,,t2,demo,USD,9.50\n');
  await refused(/--ignore 'market'/, 'transactions', 'market,type,id,player,provider,currency,amount\nTotal,bet,t2,a,demo,USD,9.50\n');
});

test("a statement's row is skipped only if it can be no transaction", async () => {
  const rows = async (text, ...flags) => (await accepted('statement', text, ...flags)).rows;
  assert.equal(await rows('game,id,type,player,currency,amount,time\nTotal Recall,b,bet,,USD,1.50,\n', ...ignoring('game')), 1);
  assert.equal(await rows('player,id,currency,amount\nTotal Fan,b,,1.50\n', '--currency', 'USD'), 1);
  assert.deepEqual((await accepted('statement', 'market,id,currency,amount\nTotal,b,USD,1.50\n')).unread_columns, ['market']);
  const table = 'id,amount,currency,player\nb,1.50,USD,a\nc,2,USD,a\n';
  for (const row of ['Sum 41,5,USD', ',5,USD', 'abc,2', 'd;5;USD;J Rowe']) await refused(/line 4/, 'statement', `${table}${row}\n`);
  for (const row of ['Total,9,USD', ',3.50,USD', '2 rows']) assert.equal(await rows(`${table}${row}\n`), 2);
  await refused(/line 3/, 'statement', 'note,id,type,currency,amount\nx,b,bet,USD,1.50\nx;c;bet;USD;2\n', ...ignoring('note'));
  await refused(/line 3/, 'statement', 'player,id,currency,amount\na,122,USD,1.50\nann,123');
  const paypal = 'RH,2024/03/31 10:00:00 -0700,A\nFH,1\nCH,Transaction ID,Currency,Amount\nSB,a,USD,100\nSF,USD,100,0\n';
  assert.deepEqual((await accepted('statement', paypal)).skipped_categories, [{ category: '(title)', rows: 2 }, { category: '(count)', rows: 1 }]);
});

test('--last-row total still skips an exact sum whose label ends in a total\'s word', async () => {
  const text = 'player,currency,balance\na1,EUR,10.25\na2,EUR,20.50\nGrand Totals,EUR,30.75\n';
  assert.equal((await accepted('players', text, '--last-row', 'total')).currencies[0].total, '30.75000');
  await refused(/line 4.*--no-totals/, 'players', text, '--last-row', 'player');
});

test("what a database client prints around a result is no player", async () => {
  for (const text of [
    ' player | currency | balance\n--------+----------+--------\n a1     | EUR      |   10.25\n a2     | EUR      |   20.50\n(2 rows)\n',
    'player,currency,balance\n------,--------,-------\na1,EUR,10.25\na2,EUR,20.50\n\n(2 rows affected)\n',
    'player|currency|balance\na1|EUR|10.25\na2|EUR|20.50\n(2 rows)\n',
  ]) {
    const { players, currencies } = await accepted('players', text);
    assert.deepEqual([players, currencies[0].total], [2, '30.75000']);
  }
});

test('a header with too many columns is refused with the limit', async () => {
  for (const separator of [',', ';', '\t']) {
    const header = ['player', 'currency', 'balance', ...Array.from({ length: 300 }, (_, i) => `c${i}`)];
    await refused(/256/, 'players', `${header.join(separator)}\n${['p', 'EUR', '1'].join(separator)}\n`);
  }
});

test('an ignored column is not read', async () => {
  const file = ['players', 'player,currency,amount\np,USD,500.50\n'];
  assert.equal((await accepted(...file, ...ignoring('amount'))).currencies[0].total, '0.00');
  assert.equal((await accepted('players', 'player,currency,balance,amount\np,USD,1.50,2.50\n', ...ignoring('balance'))).currencies[0].total, '2.50');
  await refused(/no column 'player' that is not ignored/, ...file, ...ignoring('player'));
  await refused(/do not ignore/, 'statement', 'id,currency,amount\nb,USD,1.50\n', ...ignoring('amount'));
});

test('--ignore drops no restriction and changes no currency', async () => {
  const lost = /line 2.*would be lost/;
  for (const [column, value, harmless] of [['status', 'blocked', 'Active'], ['excluded_until', '2099-01-01', ''], ['rule_set', 'gb', ''], ['currency', 'USD', 'eur']]) {
    const file = (cell) => ['players', `player,balance,${column}\np,1.50,${cell}\n`, '--currency', 'EUR', ...ignoring(column)];
    await refused(lost, ...file(value));
    await accepted(...file(harmless));
  }
  await refused(lost, 'players', 'player,status,until\np,blocked,2099-01-01\n', ...ignoring('until'));
  for (const reader of ['transactions', 'statement']) {
    await refused(lost, reader, 'type,id,player,currency,amount,provider\nbet,b,p,USD,1.50,demo\n', '--currency', 'EUR',
      ...ignoring('currency', reader === 'statement' ? 'provider' : 'currency'));
  }
});

test('a credit that a cell calls pending is refused, even if its column is ignored', async () => {
  const file = (column, value, type = 'deposit') =>
    ['transactions', `type,id,player,currency,amount,provider,${column}\n${type},t,p,EUR,50.00,${type === 'deposit' ? 'bank' : 'demo'},${value}\n`];
  for (const [column, pending, booked] of [['confirmed', 0, 1], ['isPending', 'TRUE', 'FALSE'], ['stage', 'Pending', 'done'], ['seamless_stage', 'PENDING_CONFIRMATION', 'done']]) {
    await refused(/line 2.*Leave out the pending and rejected rows/, ...file(column, pending), ...ignoring(column));
    await accepted(...file(column, booked), ...ignoring(column));
  }
  await refused(/win is pending/, ...file('status', 'pending', 'win'), ...ignoring('status'));
  const undone = (stage) => ['transactions', `type,id,player,currency,amount,provider,original,stage\nbet,b,p,EUR,5.50,demo,,done\nrollback,r,p,EUR,5.50,demo,b,${stage}\n`,
    ...ignoring('stage')];
  await refused(/rollback is pending/, ...undone('pending'));
  await accepted(...undone('done'));
  await accepted(...file('pending_bets', 1), ...ignoring('pending_bets'));
  await accepted(...file('status', 'pending', 'bet'), ...ignoring('status'));
  await accepted(...file('email_confirmed', 0), ...ignoring('email_confirmed'));
  await accepted(...file('kyc', 'pending'), ...ignoring('kyc'));
});

test('one scale for different minor units gets a warning with an example of each', async () => {
  const file = (code) => ['players', `player,currency,balance_cents\na,EUR,1050\nb,${code},5000\n`, '--map', 'balance=balance_cents'];
  await refused(/different minor units.*--map unit=/, ...file('JPY'));
  for (const code of ['JPY', 'KRW', 'KWD']) {
    const { stderr } = await accepted(...file(code), '--amount-scale', 2);
    for (const text of ['--map unit=', "line 2: '1050' is read as 10.5 EUR", `line 3: '5000' is read as 50 ${code}`]) assert.ok(stderr.includes(text), stderr);
  }
  assert.equal((await accepted(...file('USD'), '--amount-scale', 2)).stderr, '');
});

/** A header and two rows for each reader, and the headers that it reads if they are there. */
const TABLES = {
  players: [['player,currency,balance', 'a1,USD,10.50', 'b2,USD,3100.75'], ['status', 'amount', 'rule_set', 'excluded_until', 'loss_limit_day']],
  transactions: [['type,id,player,provider,currency,amount', 'bet,t1,a,demo,USD,10.50', 'win,t2,a,demo,USD,3100.75'], ['at', 'round', 'kind']],
  rates: [['date,currency,rate', '2024-03-01,USD,1.08', '2024-03-01,KRW,3100.75'], ['base', 'units']],
  weights: [['provider,game,percent', 'demo,g1,10', 'demo,g2,31.00'], ['weight', 'game_id']],
  statement: [['id,currency,amount', 't1,USD,10.50', 't2,USD,3100.75'], ['type', 'player', 'time']],
};

for (const [reader, [[header, first, last], known]] of Object.entries(TABLES)) {
  test(`a file that ends inside its last row is refused (${reader})`, async () => {
    const cut = last.replace(/31[\d.]+$/, '31');
    await refused(/line 3 .*cut off/, reader, `${header},note\n${first},\n${cut}`, ...ignoring('note'));
    for (const rows of [`${first},x\n${cut}\n`, `${first}\n${cut}`, `${first},x\n${cut},`]) await accepted(reader, `${header},note\n${rows}`, ...ignoring('note'));
  });

  test(`the cells of an ignored column never change an accepted file (${reader})`, async () => {
    const { int, pick } = seededRandom(process.env.SEED ?? 1);
    const cells = ['', 'Total', 'EUR Total', 'blocked', 'active', 'gb', 'JPY', 'bet', '100', '"1.234,50"', '2024-03-05', '2099-01-01', '- ', '#REF!', 'amount'];
    const { result: expected } = await read(reader, [header, first, last].join('\n'));
    let compared = 0;
    for (let n = 0; n < (process.env.N ?? 40); n++) {
      const [name, place] = [pick(['note', ...known]), pick([0, int(4)])];
      const lines = [header, first, last].map((line) => line.split(','));
      lines.forEach((line, i) => line.splice(place, 0, i === 0 ? name : pick(cells)));
      const { result } = await read(reader, lines.join('\n'), ...ignoring(name));
      if (!result) continue;
      delete result.ignored_columns;
      assert.deepEqual(result, expected, lines.join('\n'));
      compared++;
    }
    assert.ok(compared >= 10, `only ${compared} files were accepted`);
  });
}

test('totals and footers are skipped beside ignored columns', async () => {
  const players = (end) => ['players', `no,player,currency,balance,note\n1,a,USD,1.50,x\n2,b,USD,2.25,x\n${end}`, ...ignoring('no', 'note')];
  for (const total of ['Total,,USD,3.75', ',Total,USD,3.75']) assert.equal((await accepted(...players(total))).players, 2);
  assert.equal((await accepted('statement', 'id,currency,amount\nb,USD,1.50\n(1 row)')).skipped, 1);
  assert.equal((await accepted('rates', 'currency,2024-03-01,2024-03-02\nUSD,1.08,1.09', ...ignoring('2024-03-02'))).rates.length, 1);
});

test('a name such as Total Fan after an ignored cell is never skipped as a label', async () => {
  const players = (balance) => ['players', `no,player,currency,balance\n1,a,USD,1.50\n2,Total Fan,USD,${balance}\n3,b,USD,7.25\n`, ...ignoring('no')];
  for (const balance of ['', '1.50', '4.10']) {
    await refused(/could be a total.*--no-totals/, ...players(balance));
    assert.equal((await accepted(...players(balance), '--literal-ids')).players, 3);
  }

  const transactions = (row) => ['transactions', `note,player,type,id,provider,currency,amount\nx,a,bet,t1,demo,USD,1.50\n${row}\n`, ...ignoring('note')];
  for (const start of ['x,Total Fan', 'Total Eclipse,a']) await refused(/line 3.*not a type/, ...transactions(`${start},payout,t2,demo,USD,9.50`));
  for (const total of ['Total,,,', ',Total,,', 'Total,-,-,-', ',,Total,1']) await accepted(...transactions(`${total},,USD,1.50`));
});

test('a statement may have many ignored columns', async () => {
  for (const length of [41, 100, 250]) {
    const names = Array.from({ length }, (_, i) => `Payment Method Detail ${i}`);
    const text = `id,currency,amount,${names}\nb,USD,1.50\n`;
    const saved = await accepted('statement', text, '--save', `wide-${length}`, ...ignoring(...length > 100 ? [names.join('|')] : names));
    assert.deepEqual([saved.rows, saved.options.ignore], [1, names.join('|')]);
  }
  await reconcile(cluster, { provider: 'demo', ignore: '' }, 'id,currency,amount\nb,USD,1.50');
  assert.equal((await upload(cluster, { provider: 'demo', ignore: '\n' }, 'id\n')).body.code, 'malformed');
});

test('a freeze, a withdrawal lock or a closure names the step that applies it', async () => {
  const step = /migration.md#carry-over-restrictions/;
  const file = (column, value) => ['players', `player,currency,balance,${column}\nann,EUR,5000.00,${value}\n`];
  for (const column of ['frozen', 'IsFrozen', 'withdrawals_locked', 'payout_blocked', 'can_withdraw', 'closed_at']) {
    await refused(step, ...file(column, 1));
    await accepted(...file(column, 1), ...ignoring(column));
  }
  for (const status of ['closed', 'Frozen', 'LOCKED']) await refused(step, ...file('status', status));
});

test("a player's id that was formatted as a number is an error", async () => {
  await refused(/column same_person_as.*formatted as a number/, 'players', 'player,same_person_as\nann,"1,234"\n');
  for (const id of ['100,234', '100.234', '100\u202f234', "100'234", '100234.0']) {
    for (const file of [
      ['players', `player,currency,balance,status,until\n"${id}",EUR,20.25,self_excluded,permanent\n`],
      ['transactions', `type,id,player,currency,amount,provider\nbet,b1,"${id}",EUR,20.25,demo\n`],
    ]) {
      await refused(/line 2.*formatted as a number.*--literal-ids/, ...file);
      assert.doesNotMatch((await accepted(...file, '--literal-ids')).stderr, /formatted/);
    }
  }
});

test('a range of months or days is not the end of an exclusion', async () => {
  const file = (until) => ['players', `player,status,until\nann,self_excluded,"${until}"\n`];
  for (const until of ['Jun-Dec 2031', 'June/July 31', 'Jun 10-12', '2031 Jun-Dec']) await refused(/is not a date/, ...file(until));
  await refused(/is not a date/, ...file('31-06 Dec'), '--date-order', 'ymd');
  for (const until of ['Jun-12-31', 'Jun 12, 2031', '12-Jun-2031']) await accepted(...file(until));
});

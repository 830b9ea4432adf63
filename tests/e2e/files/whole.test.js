// Joins, cuts and decorates files for every reader. The law: each row of data is read with every cell
// that has a value, or the run names that row or column. A file that is only decorated is read.
// A second generator draws units, encodings, mappings and a back office's further columns. Its law: a run gives the
// clean file's result, or names every cause and ends with a command that, once filled in, gives that result.
// SEED and N choose other and more files.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { BUILD, startCluster } from '../support/cluster.js';
import { run as runProgram, seededRandom } from '../support/util.js';
import { encode } from './support.js';

const SEED = Number(process.env.SEED ?? 1);
const N = Number(process.env.N ?? 90);
const ROWS_MAX = 70; // beyond the rows in which a header is looked for

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
await cluster.ctlOk('currency', 'add', 'USD', 2);
const times = (length, make) => Array.from({ length }, (_, i) => make(i));
await cluster.ok('platform', 'POST', '/v1/imports/players', { players: [...times(ROWS_MAX, (i) => ({ id: `known${i}` })), { id: 'Jürgen' }] });

const sum = (rows, column) => rows.reduce((total, row) => total + Number(row[column]), 0);
const RESTRICTIONS = ['frozen', 'withdrawals_locked', 'closed'];
let sets = 0;

const MONEY = ['#', '$#', '# USD', 'USD #'];

/**
 * `row` makes a row, `meaning` says what such rows amount to, and `read` what florinctl made of them.
 * `forms` has a column and the ways to write its numbers, and `name` is a column that takes any text.
 */
const READERS = {
  players: {
    command: () => ['import', 'players', '--dry-run'],
    row: (i) => ({ player: `p${i}`, currency: 'USD', balance: `${100 + i}.25`, status: 'blocked' }),
    forms: ['balance', MONEY],
    name: 'player',
    meaning: (rows) => [rows.length, sum(rows, 'balance')],
    read: ({ blocked, currencies }) => [blocked, Number(currencies[0].total)],
  },
  transactions: {
    command: () => ['import', 'transactions', '--dry-run'],
    row: (i) => ({ type: 'bet', id: `t${i}`, player: 'known0', provider: 'demo', currency: 'USD', amount: `${100 + i}.25` }),
    forms: ['amount', MONEY],
    name: 'id',
    meaning: (rows) => [rows.length, sum(rows, 'amount')],
    read: ({ rows, currencies }) => [rows, Number(currencies[0].total)],
  },
  restrictions: {
    command: () => ['import', 'restrictions', '--dry-run'],
    row: (i) => ({ player: `known${i}`, restriction: RESTRICTIONS[i % 3] }),
    meaning: (rows) => RESTRICTIONS.map((name) => rows.filter((row) => row.restriction === name).length),
    read: ({ restrictions }) => restrictions.map(({ players }) => players),
  },
  rates: {
    command: () => ['rates', 'import', '--dry-run'],
    row: (i) => ({ date: new Date(Date.UTC(2024, 0, 1 + i)).toISOString().slice(0, 10), currency: 'USD', rate: `${1 + i}.25` }),
    forms: ['rate', ['#', '$#']],
    meaning: (rows) => rows.map(({ date, rate }) => `${date} ${rate}`),
    read: ({ rates }) => rates.map(({ date, rate }) => `${date} ${rate}`),
  },
  weights: {
    command: () => ['game-weights', 'add', `set-${sets++}`, '--default', 100],
    row: (i) => ({ provider: 'demo', game: `g${i}`, percent: `${2 + i}` }),
    forms: ['percent', ['#', '#%', '%#']],
    name: 'game',
    meaning: (rows) => rows.map(({ game, percent }) => `${game} ${percent}`).sort(),
    read: ({ rules }) => rules.map(({ game, percent }) => `${game} ${percent}`).sort(),
  },
  statement: {
    command: () => ['reconcile', '--provider', 'demo'],
    row: (i) => ({ id: `t${i}`, type: 'win', currency: 'USD', amount: `${100 + i}.25` }),
    forms: ['amount', [...MONEY, '(#)']],
    name: 'id',
    meaning: (rows) => [rows.length, sum(rows, 'amount')],
    read: ({ rows, currencies }) => [rows, Number(currencies[0].file)],
  },
};
READERS['statement without types'] = {
  ...READERS.statement,
  row: (i) => ({ id: `t${i}`, player: i % 2 ? 'known0' : '', currency: 'USD', amount: `${100 + i}.25` }),
  forms: ['amount', MONEY],
};

/** How one of two joined files differs from the other. Each of these is drawn independently. */
const CHANGES = {
  capitals: (part) => ({ ...part, spell: (name) => name.toUpperCase() }),
  foreign: (part) => ({ ...part, spell: (name) => `Spalte ${[...name].reverse().join('')}` }),
  wider: (part) => ({ ...part, columns: [...part.columns, 'remark'] }),
  narrower: (part) => ({ ...part, columns: part.columns.length > 2 ? part.columns.slice(-2) : part.columns.slice(0, 1) }),
  reversed: (part) => ({ ...part, columns: part.columns.toReversed() }),
  'other separator': (part) => ({ ...part, separator: part.separator === ';' ? ',' : ';' }),
};
const TITLES = [['Export of March'], ['Old wallet 2026', '']];
const PREAMBLES = [['Report', 'Created:#2026-03-31'], ['Old wallet; Malta, March'], ['Account#4711#EUR']];
const FOOTERS = ['EOF', 'Printed on 3 May', 'Total:North', '(9 rows)'];
const NAMES = ['Total Recall', 'Sum 41', 'order total', 'Brown 7', 'currency'];

const line = (number) => `lines? (\\d+ and )?${number}\\b`;

/**
 * Returns the file's text and rows, what was done to it, and the texts of which a refusal must have one set.
 * `headerLine` is set if only a title is above that line.
 */
function generate({ int, pick }, reader) {
  const rows = times(pick([2 + int(6), 2 + int(ROWS_MAX - 1)]), reader.row);
  const usual = { columns: Object.keys(rows[0]), separator: pick([',', ';', '\t']), spell: (name) => name };
  const [done, causes, lines, flags] = [[], [], [], []];
  const does = (name, odds) => int(odds) === 0 && done.push(name);
  const [amount, forms] = reader.forms ?? ['', ['#']];
  const form = pick(forms);
  const named = reader.name && does('odd name', 5) && Object.assign(pick(rows), { [reader.name]: pick(NAMES) });
  const cellOf = (row, name) => (name === amount ? form.replace('#', row[name]) : row[name] ?? (name === 'remark' ? 'x' : ''));
  const addHeader = ({ columns, separator, spell }, start = '') => lines.push(start + columns.map(spell).join(separator));
  const addRows = ({ columns, separator }, some) => some.forEach((row) => {
    lines.push(columns.map((name) => cellOf(row, name)).join(separator));
    if (row === named) causes.push([line(lines.length), 'could be a total']);
  });
  const addColumn = (name) => usual.columns.splice(pick([0, int(usual.columns.length)]), 0, name);
  const changed = (names) => names.reduce((part, name) => CHANGES[name](part), usual);

  if (does('empty column', 4)) addColumn('spare');
  if (does('ignored column', 4)) {
    addColumn('note');
    flags.push('--ignore', 'note');
    for (const row of rows) row.note = pick(['', 'x', ...NAMES]);
  }
  const hasExtra = does('further column', 6);
  if (hasExtra) {
    addColumn('extra');
    pick(rows).extra = pick(['DECLINED', '2031-06-30', '2', 'Total']);
    causes.push(['extra']);
  }
  if (does('title', 4)) lines.push(...pick(TITLES));
  else if (does('preamble', 8)) lines.push(...pick(PREAMBLES).map((text) => text.replaceAll('#', usual.separator)));
  const titled = lines.length;
  const above = does('rows above the header', 6) ? 1 + int(Math.min(rows.length - 1, 40)) : 0;
  if (above > 0) causes.push([line(done.includes('preamble') ? '\\d+' : titled + 1)]);
  addRows(changed(above > 0 ? ['wider', 'other separator'].filter((name) => does(`above: ${name}`, 3)) : []), rows.slice(0, above));

  const isJoined = above === 0 && does('joined', 2);
  const changes = isJoined ? Object.keys(CHANGES).filter((name) => does(`joined: ${name}`, 4)) : [];
  const parts = [usual, changed(changes)];
  if (changes.length > 0 && does('changed file first', 2)) parts.reverse();
  const split = isJoined ? 1 + int(rows.length - 1) : rows.length;
  const headerLine = addHeader(parts[0]);
  addRows(parts[0], rows.slice(above, split));
  if (does('empty row', 4)) lines.push(pick(['', usual.separator]));
  if (isJoined) {
    const secondLine = addHeader(parts[1], pick(['', '\ufeff']));
    addRows(parts[1], rows.slice(split));
    if (changes.some((name) => name !== 'capitals')) causes.push([line(headerLine), line(secondLine)]);
    // Without the usual names, nothing marks a row as a header, so that row or the next is refused as a row.
    if (changes.some((name) => ['foreign', 'narrower'].includes(name))) causes.push([line(`(${secondLine}|${secondLine + 1})`)], ['no column|expected the columns']);
  }
  const end = pick(['\n', '\r\n']);
  if (does('footer', 8)) causes.push([line(lines.push(pick(FOOTERS) + pick(['', usual.separator])))]);
  let text = pick(['', '\ufeff']) + lines.join(end);
  if (!isJoined && !done.includes('footer') && lines.at(-1).length > 1 && does('cut', 4)) {
    text = text.slice(0, text.lastIndexOf(usual.separator));
    causes.push([line(lines.length)]);
  } else {
    text += pick(['', end]);
  }
  return { text, flags, rows, done, causes, hasExtra, headerLine: titled > 0 && above === 0 && headerLine };
}

const reached = new Set();

Object.entries(READERS).forEach(([name, reader], index) => test(`a file is read whole, or the run names what is not (${name})`, async () => {
  const random = seededRandom(SEED * 100 + index);
  for (let n = 0; n < N; n++) {
    const { text, flags, rows, done, causes, hasExtra, headerLine } = generate(random, reader);
    const run = (...more) => cluster.ctl('--json', ...reader.command(), cluster.write('f.csv', text), ...flags, ...more);
    let outcome = await run();
    // A line of one cell can be a player. For the other readers, only a preamble can be data.
    if ((['players', 'restrictions'].includes(name) || done.includes('preamble')) && outcome.stderr.includes(`(--header-line) to ${headerLine}\n`)) {
      outcome = await run('--header-line', headerLine);
      done.push('--header-line');
    }
    const { code, stdout, stderr } = outcome;
    const context = `SEED=${SEED}, ${done.join(', ')}: exit code ${code}\n${stderr}\n${text}`;
    if (code === 2) {
      assert.ok(causes.some((texts) => texts.every((each) => new RegExp(each, 'i').test(stderr))), context);
    } else {
      const result = JSON.parse(stdout);
      assert.deepEqual(reader.read(result), reader.meaning(rows), context);
      assert.equal(result.players ?? rows.length, rows.length, context);
      // A footer may stand in the empty column.
      assert.deepEqual((result.unread_columns ?? []).map((each) => each.toLowerCase()).filter((each) => each !== 'spare' || !done.includes('footer')), hasExtra ? ['extra'] : [], context);
      assert.ok(!done.some((each) => each.includes('wider')), context);
    }
    for (const each of [...done, `${name} ${code === 2 ? 'refused' : 'read'}`]) reached.add(each);
  }
}));

// ---- Units, encodings and mappings ----

const IMPORT_NAMES = 'player player_id user_id currency currency_code amount';
const totalOf = ({ currencies }) => Number(currencies[0].total);

/**
 * `names` are all built-in names of columns. `text` is the column that gets the name Jürgen, and `rival` a field and
 * two of its names. `money` is a column that may have whole numbers, and `asks` says that those need a unit.
 */
const EXPORTS = {
  players: {
    ...READERS.players,
    command: () => ['import', 'players', '--dry-run', '--existing', 1],
    names: `${IMPORT_NAMES} id balance opening_balance status until status_until self_excluded_until excluded_until segment rule_set unit
      time_zone same_person_as debt deposit_limit_day weekly_stake_limit loss_limit_monthly net_deposit_used_day`,
    text: 'player', rival: ['player', 'id', 'user_id'], money: 'balance', asks: true,
    meaning: (rows) => [rows.length, sum(rows, 'balance'), 1, 0],
    read: (result) => [result.blocked, totalOf(result), result.existing, result.limits],
  },
  transactions: {
    ...READERS.transactions,
    names: `${IMPORT_NAMES} at created_at booked_at timestamp unit type transaction_type id transaction_id provider gateway bet bet_id
      original original_id reference ref_id round round_id game game_id kind spins`,
    text: 'player', rival: ['id', 'id', 'transaction_id'], money: 'amount', asks: true,
  },
  restrictions: { ...READERS.restrictions, names: 'player player_id user_id segment restriction', text: 'player', rival: ['player', 'player', 'user_id'] },
  rates: {
    ...READERS.rates,
    command: () => ['rates', 'import', '--dry-run', '--base', 'EUR', '--invert'],
    row: (i) => ({ ...READERS.rates.row(i), rate: `${365 + i}` }),
    names: `date day time_period currency currency_code quote quote_cur quote_currency to_currency target_currency rate exchange_rate obs_value
      base base_cur base_currency currency_denom from_currency source_currency units unit amount quantity nominal exponent unit_mult`,
    rival: ['rate', 'rate', 'exchange_rate'],
  },
  weights: { ...READERS.weights, names: 'provider provider_id provider_code game game_id game_code percent weight', text: 'game', rival: ['game', 'game', 'game_id'] },
  statement: {
    ...READERS.statement,
    names: `id transaction_id transaction_uuid txn_id tx_id type transaction_type action player player_id user user_id currency currency_code
      amount time timestamp date_time at created_at time_utc date created_utc created time_zone tz debit debit_amount credit credit_amount
      round round_id bet bets bet_amount stake win wins won win_amount payout status`,
    text: 'id', rival: ['id', 'id', 'txn_id'], money: 'amount',
    meaning: (rows) => [sum(rows, 'amount'), rows.map(({ id }) => id).filter((id) => id.startsWith('t')).length, rows.length],
    read: ({ currencies, differences, rows }) => [Number(currencies[0].file), differences.filter(({ id }) => id.startsWith('t')).length, rows],
  },
  bulk: {
    command: () => ['bulk', 'correction', 'job', '--reason', 'Cashback', '--dry-run', '--file'],
    row: (i) => ({ player: `known${i}`, currency: 'USD', amount: `${100 + i}.25` }),
    names: 'player player_id user user_id currency amount id reference notices state seq',
    text: 'player', rival: ['player', 'player', 'user_id'], money: 'amount',
    meaning: (rows) => sum(rows, 'amount'),
    read: (result) => Number((result.preview ?? result).totals[0].amount),
  },
};

/** Returns the file, the options with which a user begins, the causes of a refusal, and the answer to each placeholder. */
function generateExport({ int, pick }, reader, n) {
  const rows = times(20 + int(10), reader.row);
  const [done, causes, flags, answers] = [[], [], [], new Map()];
  const does = (name, odds) => int(odds) === 0 && done.push(name);
  const columns = Object.keys(rows[0]).map((field) => ({ field, header: field, cell: (row) => row[field] }));
  const columnOf = (field) => columns.find((column) => column.field === field);
  const addStray = (header, cell) => {
    columns.splice(int(columns.length + 1), 0, { header, cell });
    answers.set(`--map 'FIELD=${header}'`, `--ignore '${header}'`);
  };
  if (reader.text) pick(rows)[reader.text] = 'Jürgen';

  if (reader.money && does('whole amounts', 2)) {
    const inCents = reader.asks && does('cents', 2);
    if (inCents) columnOf(reader.money).cell = (row) => Math.round(100 * row[reader.money]);
    else for (const row of rows) row[reader.money] = `${Math.floor(row[reader.money])}`;
    if (reader.asks) causes.push(/no amount has a fraction/);
    answers.set('--amount-scale N', `--amount-scale ${inCents ? 2 : 0}`);
  }
  const hasRival = reader.rival && does('two columns of one field', 3);
  if (hasRival) {
    const [field, ...names] = reader.rival;
    const [own, other] = int(2) ? names : names.toReversed();
    columnOf(field).header = own;
    answers.set(`--map 'FIELD=${own}'`, `--map ${field}=${own}`);
    addStray(other, (_, i) => 900 + i);
    causes.push(/either could be meant/);
  }
  // The names take turns, so that the default N reaches each one.
  const names = reader.names.split(/\s+/);
  const [name, column] = [names[n % names.length], pick(columns.filter(({ field }) => field && !(hasRival && field === reader.rival[0])))];
  const holder = columns.find(({ header }) => header === name);
  if (!holder || (holder !== column && holder.field && !(hasRival && holder.field === reader.rival[0]))) {
    if (holder) flags.push('--map', `${holder.field}=${holder.header = column.header}`);
    flags.push('--map', `${column.field}=${column.header = name}`);
    done.push(holder ? 'swapped names' : 'mapped');
  }
  if (does('unread column', 3)) {
    addStray('Stufe', () => pick(['gold', 'Grün']));
    causes.push(/Stufe/);
  }
  const lines = [columns.map(({ header }) => header), ...rows.map((row, i) => columns.map(({ cell }) => cell(row, i)))].map((cells) => cells.join(';'));
  if (does('account above', 3)) {
    lines.unshift('Account;4711');
    causes.push(/line 1 is above the header/);
    answers.set('--header-line LINE', '--header-line 2');
  }
  const [text, encoding] = [`${lines.join('\r\n')}\r\n`, pick(['UTF-8', 'UTF-8', 'cp1252'])];
  const isMarked = encoding === 'UTF-8' && does('mark', 4);
  const isTold = Boolean(does('--encoding', 3));
  if (isTold) flags.push('--encoding', 'cp1252');
  if (text.includes('ü') && !isMarked && isTold === (encoding === 'UTF-8')) {
    causes.push(isTold ? /is valid UTF-8/ : /is not valid UTF-8/);
    done.push(isTold ? 'stale encoding' : 'unknown encoding');
  }
  answers.set('--encoding NAME', `--encoding ${encoding}`);
  return { text, bytes: encoding === 'UTF-8' ? (isMarked ? '\ufeff' : '') + text : encode(text, encoding), rows, flags, causes, answers, done };
}

const shell = (command) => runProgram('bash', ['--norc', '-c', command], { cwd: cluster.dir, env: { ...cluster.env, PATH: `${BUILD}:${process.env.PATH}` } });

Object.entries(EXPORTS).forEach(([name, reader], index) => test(`an export is read as its clean file is, in two attempts at most (${name})`, async () => {
  const random = seededRandom(SEED * 100 + 50 + index);
  const failures = [];
  for (let n = 0; n < N / 2; n++) { // most files take two runs
    const { text, bytes, rows, flags, causes, answers, done } = generateExport(random, reader, n);
    let outcome = await cluster.ctl('--json', ...reader.command(), cluster.write("the office's.csv", bytes), ...flags);
    const first = outcome.stderr;
    try {
      if (outcome.code === 2) {
        assert.ok(causes.length > 0, 'a clean file is refused');
        assert.deepEqual(causes.filter((cause) => !cause.test(first)), [], 'a cause is not named');
        const command = first.trimEnd().split('\n').at(-1).trim();
        assert.match(command, /^florinctl [a-z]/, 'no command');
        assert.doesNotMatch(command, /--ignore|--amount-scale \d/, 'a choice is filled in');
        assert.equal(command.includes('--encoding NAME'), done.some((each) => each.endsWith(' encoding')), 'the encoding is no choice');
        outcome = await shell([...answers].reduce((filled, [placeholder, answer]) => filled.replace(placeholder, answer), command));
        assert.notEqual(outcome.code, 2, `the second attempt is refused: ${outcome.stderr}`);
        done.push(`${name} in two attempts`);
      } else {
        // A statement with an unread column is compared, and its result names the column.
        assert.deepEqual(causes.filter((cause) => !cause.test(JSON.parse(outcome.stdout).unread_columns ?? '')), [], 'a doubtful file is read');
      }
      assert.deepEqual(reader.read(JSON.parse(outcome.stdout)), reader.meaning(rows), 'the file is misread');
    } catch (error) {
      failures.push(`${error.message.split('\n')[0]}: ${done.join(', ')}; ${flags.join(' ')}\n${text.split('\r\n').slice(0, 3).join('\n')}\n${first}`);
    } finally {
      for (const each of done) reached.add(each);
    }
  }
  assert.equal(failures.length, 0, `SEED=${SEED}\n${failures.join('\n')}`);
}));

test('every case has occurred', () => {
  const cases = ['whole amounts', 'cents', 'two columns of one field', 'mapped', 'swapped names', 'unread column', 'account above', 'mark',
    'stale encoding', 'unknown encoding', ...Object.keys(EXPORTS).map((name) => `${name} in two attempts`),
    'empty column', 'ignored column', 'further column', 'odd name', 'title', 'preamble', '--header-line', 'rows above the header',
    'above: wider', 'above: other separator', 'changed file first', 'empty row', 'footer', 'cut',
    ...Object.keys(CHANGES).map((change) => `joined: ${change}`), ...Object.keys(READERS).flatMap((name) => [`${name} read`, `${name} refused`])];
  assert.deepEqual(cases.filter((each) => !reached.has(each)), []);
});

// Joins, cuts and decorates files for every reader. The law: each row of data is read with every cell
// that has a value, or the run names that row or column. A file that is only decorated is read.
// SEED and N choose other and more files.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { seededRandom } from '../support/util.js';

const SEED = Number(process.env.SEED ?? 1);
const N = Number(process.env.N ?? 90);
const ROWS_MAX = 70; // beyond the rows in which a header is looked for

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
await cluster.ctlOk('currency', 'add', 'USD', 2);
const times = (length, make) => Array.from({ length }, (_, i) => make(i));
await cluster.ok('platform', 'POST', '/v1/imports/players', { players: times(ROWS_MAX, (i) => ({ id: `known${i}` })) });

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

test('every case has occurred', () => {
  const cases = ['empty column', 'ignored column', 'further column', 'odd name', 'title', 'preamble', '--header-line', 'rows above the header',
    'above: wider', 'above: other separator', 'changed file first', 'empty row', 'footer', 'cut',
    ...Object.keys(CHANGES).map((change) => `joined: ${change}`), ...Object.keys(READERS).flatMap((name) => [`${name} read`, `${name} refused`])];
  assert.deepEqual(cases.filter((each) => !reached.has(each)), []);
});

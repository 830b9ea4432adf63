// Joins, cuts and decorates files for every reader. The law: each row of data is read with every cell
// that has a value, or the run names that row or column. A file that is only decorated is read.
// SEED and N choose other and more files.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { seededRandom } from '../support/util.js';

const SEED = Number(process.env.SEED ?? 1);
const N = Number(process.env.N ?? 60);
const ROWS_MAX = 70; // beyond the rows in which a header is looked for

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
await cluster.ctlOk('currency', 'add', 'USD', 2);
const times = (length, make) => Array.from({ length }, (_, i) => make(i));
await cluster.ok('platform', 'POST', '/v1/imports/players', { players: times(ROWS_MAX, (i) => ({ id: `known${i}` })) });

const sum = (rows, column) => rows.reduce((total, row) => total + Number(row[column]), 0);
const RESTRICTIONS = ['frozen', 'withdrawals_locked', 'closed'];
let sets = 0;

/** `row` makes a row, `meaning` says what such rows amount to, and `read` what florinctl made of them. */
const READERS = {
  players: {
    command: () => ['import', 'players', '--dry-run'],
    row: (i) => ({ player: `p${i}`, currency: 'USD', balance: `${100 + i}.25`, status: 'blocked' }),
    meaning: (rows) => [rows.length, sum(rows, 'balance')],
    read: ({ blocked, currencies }) => [blocked, Number(currencies[0].total)],
  },
  transactions: {
    command: () => ['import', 'transactions', '--dry-run'],
    row: (i) => ({ type: 'bet', id: `t${i}`, player: 'known0', provider: 'demo', currency: 'USD', amount: `${100 + i}.25` }),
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
    meaning: (rows) => rows.map(({ date, rate }) => `${date} ${rate}`),
    read: ({ rates }) => rates.map(({ date, rate }) => `${date} ${rate}`),
  },
  weights: {
    command: () => ['game-weights', 'add', `set-${sets++}`, '--default', 100],
    row: (i) => ({ provider: 'demo', game: `g${i}`, percent: `${2 + i}` }),
    meaning: (rows) => rows.map(({ game, percent }) => `${game} ${percent}`).sort(),
    read: ({ rules }) => rules.map(({ game, percent }) => `${game} ${percent}`).sort(),
  },
  statement: {
    command: () => ['reconcile', '--provider', 'demo'],
    row: (i) => ({ id: `t${i}`, type: 'win', currency: 'USD', amount: `${100 + i}.25` }),
    meaning: (rows) => [rows.length, sum(rows, 'amount')],
    read: ({ rows, currencies }) => [rows, Number(currencies[0].file)],
  },
};

/** How the second of two joined files differs from the first. */
const JOINS = {
  same: (part) => part,
  capitals: (part) => ({ ...part, spell: (name) => name.toUpperCase() }),
  wider: (part) => ({ ...part, columns: [...part.columns, 'remark'] }),
  narrower: (part) => ({ ...part, columns: part.columns.slice(0, -1) }),
  reversed: (part) => ({ ...part, columns: part.columns.toReversed() }),
  'other separator': (part) => ({ ...part, separator: part.separator === ';' ? ',' : ';' }),
  'wider, other separator': (part) => JOINS.wider(JOINS['other separator'](part)),
};

/** Returns the file's text and rows, what was done to it, and the texts of which a refusal must have one set. */
function generate({ int, pick }, reader) {
  const rows = times(pick([2 + int(6), 2 + int(ROWS_MAX - 1)]), reader.row);
  const first = { columns: Object.keys(rows[0]), separator: pick([',', ';', '\t']), spell: (name) => name };
  const [done, causes, lines] = [[], [], []];
  const does = (name, odds) => int(odds) === 0 && done.push(name);
  const lineOf = ({ columns, separator }, cell) => columns.map(cell).join(separator);
  const addRows = (part, some) => some.forEach((row) => lines.push(lineOf(part, (name) => row[name] ?? (name === 'remark' ? 'x' : ''))));

  if (does('empty column', 4)) first.columns.splice(int(first.columns.length), 0, 'spare');
  const hasExtra = does('further column', 5);
  if (hasExtra) {
    first.columns.splice(int(first.columns.length), 0, 'extra');
    pick(rows).extra = pick(['DECLINED', '2031-06-30', '2']);
    causes.push(['extra']);
  }
  if (does('title', 3)) lines.push(...pick([['Export of March'], ['Old wallet', ''], ['Report', `Created:${first.separator}2026-03-31`]]));
  const above = does('rows above the header', 8) ? 1 + int(Math.min(rows.length - 1, 40)) : 0;
  if (above > 0) causes.push([`line ${lines.length + 1}\\b`]);
  addRows(first, rows.slice(0, above));
  const headerLine = lines.push(lineOf(first, first.spell));
  const join = above === 0 && int(2) === 0 && pick(Object.keys(JOINS));
  const split = join ? 1 + int(rows.length - 1) : rows.length;
  addRows(first, rows.slice(above, split));
  if (does('empty row', 4)) lines.push(pick(['', first.separator]));
  if (join) {
    const second = JOINS[join](first);
    const secondLine = lines.push(pick(['', '\ufeff']) + lineOf(second, second.spell));
    addRows(second, rows.slice(split));
    done.push(`joined: ${join}`);
    if (!['same', 'capitals'].includes(join)) causes.push([`lines? (\\d+ and )?${headerLine}\\b`, `lines? (\\d+ and )?${secondLine}\\b`]);
  }
  const end = pick(['\n', '\r\n']);
  let text = pick(['', '\ufeff']) + lines.join(end);
  if (!join && lines.at(-1).length > 1 && does('cut', 4)) {
    text = text.slice(0, text.lastIndexOf(first.separator));
    causes.push([`line ${lines.length}\\b`]);
  } else {
    text += pick(['', end]);
  }
  return { text, rows, done, causes, hasExtra };
}

const reached = new Set();

Object.entries(READERS).forEach(([name, reader], index) => test(`a file is read whole, or the run names what is not (${name})`, async () => {
  const random = seededRandom(SEED * 100 + index);
  for (let n = 0; n < N; n++) {
    const { text, rows, done, causes, hasExtra } = generate(random, reader);
    const { code, stdout, stderr } = await cluster.ctl('--json', ...reader.command(), cluster.write('f.csv', text));
    const context = `SEED=${SEED}, ${done.join(', ')}: exit code ${code}\n${stderr}\n${text}`;
    if (code === 2) {
      assert.ok(causes.some((texts) => texts.every((each) => new RegExp(each).test(stderr))), context);
    } else {
      const result = JSON.parse(stdout);
      assert.deepEqual(reader.read(result), reader.meaning(rows), context);
      assert.deepEqual(result.unread_columns ?? [], hasExtra ? ['extra'] : [], context);
      assert.ok(!done.some((each) => each.includes('wider')), context);
    }
    for (const each of [...done, `${name} ${code === 2 ? 'refused' : 'read'}`]) reached.add(each);
  }
}));

test('every case has occurred', () => {
  const cases = ['empty column', 'further column', 'title', 'rows above the header', 'empty row', 'cut',
    ...Object.keys(JOINS).map((join) => `joined: ${join}`), ...Object.keys(READERS).flatMap((name) => [`${name} read`, `${name} refused`])];
  assert.deepEqual(cases.filter((each) => !reached.has(each)), []);
});

// Generated exports with further columns: no reader passes over an unread column.
// A header means the same in every spelling.
// SEED and N choose other and more files.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { seededRandom } from '../support/util.js';

const N = Number(process.env.N ?? 40);
const { int, pick } = seededRandom(process.env.SEED ?? 1);
const times = (length, make) => Array.from({ length }, (_, i) => make(i));

// Headers and values are drawn independently.
const HEADERS = `username,login,nickname,display name,email,referral code,promo code,games played,logins,brand,brand id,batch,
  version,affiliate id,referrer user id,external id,stripe customer id,token,password hash,uuid,country,language,tier,points,
  risk factor,two factor,business unit,bonus multiplier,bets per day,channel,source,site,shard,revision,quarter,sequence,score,
  phone,zip,updated at,comment,category,priority,device,No.,window,darwin,credit card,credit limit,potential win,max payout,
  possible return,return url,valid until,response time,settlement currency,cashout enabled,facebook,creditor`.split(/,\s*/);
const STYLES = [
  (words) => words.replaceAll(' ', '_'),
  (words) => words.replaceAll(' ', '_').toUpperCase(),
  (words) => words.replace(/ (.)/g, (_, c) => c.toUpperCase()),
  (words) => words.replace(/\b./g, (c) => c.toUpperCase()),
  (words) => words.replaceAll(' ', ''),
  (words) => words.replaceAll(' ', '').toUpperCase(),
  (words) => words.replace(/(?:^| )(.)/g, (_, c) => c.toUpperCase()),
  (words) => words.replace(/^\S+ ?/, (first) => first.trim().toUpperCase()),
];
const VALUES = [
  (n = int(13)) => () => n,
  (n = pick([10, 100, 1000, 0.01])) => () => n,
  (first = pick([1, 500, 70_000])) => (i) => first + i,
  () => () => int(300),
  () => () => int(2),
  () => (i) => `${pick(['ann', 'kim', 'lee'])}${pick(['', '_', '.'])}${i}`,
  () => () => `${int(2 ** 31).toString(16).padStart(8, '0')}-55f1-4c1e-9a55-3e1f0c2d4b6a`,
  () => () => pick(['gold', 'silver', 'web', 'Ann Lee']),
  () => () => pick(['DE', 'SWE', 'en-GB']),
  () => (i) => `2026-03-${10 + (i % 18)}`,
  () => () => `${int(90)}.${10 + int(90)}`,
];

async function start() {
  const cluster = await startCluster({ nodes: 1 });
  after(() => cluster.stop());
  for (const code of ['USD', 'SEK']) await cluster.ok('operator', 'POST', '/v1/currencies', { code, scale: 2 });
  await cluster.addPlayer('ann', '1000');
  for (let i = 0; i < 12; i++) {
    await cluster.ok('provider', 'POST', '/v1/bets', { id: `b${i}`, player: 'ann', currency: 'EUR', amount: `${i + 1}` });
  }
  const ctl = (command, text, ...flags) =>
    cluster.ctl('--json', ...command, cluster.write('in.csv', text), ...flags);
  return { cluster, ctl };
}

const current = await start();
let nextId = 1000;

// Each kind makes a file's own columns, says what its rows mean, and reads what florinctl made of them.
const KINDS = {
  players(count) {
    const rows = times(count, () => [nextId++, 'USD', `${100 + int(5000)}${pick(['', '', '', '.25'])}`]);
    const balances = async ({ cluster }, id) => (await cluster.request('platform', 'GET', `/v1/players/${id}/balances`)).body.balances;
    return {
      command: ['import', 'players'],
      header: [pick(['id', 'id', 'player']), 'currency', 'balance'],
      rows,
      meaning: rows.map((row) => Number(row[2])),
      read: (_, from) => Promise.all(rows.map(async ([id]) => Number((await balances(from, id))?.[0]?.balance))),
    };
  },
  statements: (count) => ({
    command: ['reconcile'],
    flags: ['--provider', 'demo', '--from', '2020-01-01', '--to', '2099-01-01'],
    header: ['id', 'type', 'currency', 'amount'],
    rows: times(count, (i) => [`b${i}`, 'bet', 'EUR', i + 1]),
    meaning: count,
    read: ({ summary }) => summary.matched,
  }),
  rates(count) {
    const rows = times(count, (i) => [`2026-03-${10 + i}`, 'SEK', `1${int(3)}.${1 + int(9)}`]);
    return {
      command: ['rates', 'import'],
      flags: ['--dry-run'],
      header: ['date', 'currency', 'rate'],
      rows,
      meaning: rows.map((row) => row.join()),
      read: ({ rates }) => rates.map((r) => [r.date, r.currency, Number(r.rate)].join()),
    };
  },
  transactions: (count) => ({
    command: ['import', 'transactions'],
    flags: ['--dry-run'],
    header: ['type', 'id', 'player', 'currency', 'amount', 'provider'],
    rows: times(count, () => ['bet', nextId++, 'ann', 'USD', 5, 'demo']),
    meaning: 5 * count,
    read: ({ currencies }) => Number(currencies[0].total),
  }),
};

function generate(kind, headers) {
  const file = KINDS[kind](1 + int(12));
  const table = [file.header, ...file.rows].map((row) => [...row]);
  for (const header of headers) {
    const [at, value] = [int(table[0].length + 1), pick(VALUES)()];
    table.forEach((row, i) => row.splice(at, 0, i === 0 ? header : value(i - 1)));
  }
  return { flags: [], ...file, table, text: table.map((row) => row.join()).join('\n') };
}

const ordinaryHeaders = () => [...new Set(times(1 + int(4), () => pick(HEADERS)))].map(pick(STYLES));

/** What florinctl made of the file, or its refusal. */
async function outcome(from, file, ...flags) {
  const { code, stdout, stderr } = await from.ctl(file.command, file.text, ...file.flags, ...flags);
  return code < 2 ? JSON.parse(stdout).columns_note ?? file.read(JSON.parse(stdout), from) : stderr;
}

test('every unread column is named, and the file is read with the options as printed', async () => {
  const odd = ['#', '%', 'a|b', "player's", '-x', '비고', 'x'.repeat(70), 'holder_id', 'decimals', 'rolled_back', 'segment'];
  const printed = (text) => [...text.split('\n  florinctl ')[0].matchAll(/--ignore '([^']*)'/g)].flatMap((found) => found[1].split('|'));
  const ignoring = (names) => names.flatMap((name) => ['--ignore', name]);
  for (let n = 0; n < N; n++) {
    const headers = [...ordinaryHeaders(), ...times(int(2), () => pick(odd))];
    const file = generate(pick(Object.keys(KINDS)), headers);
    const listed = printed(await outcome(current, file));
    assert.equal(listed.length, headers.length, file.text);
    assert.deepEqual(printed(await outcome(current, file, ...ignoring(listed.slice(1)))), [listed[0]], file.text);
    assert.deepEqual(await outcome(current, file, ...ignoring(listed)), file.meaning, file.text);
  }
});

/** A word with or without others around it, in any spelling. */
const spelt = (before, words, after) => pick(STYLES)([pick(before), pick(words), pick(after)].filter(Boolean).join(' '));

test('an amount under a header that names a minor unit is refused', async () => {
  const missed = [];
  for (let n = 0; n < N; n++) {
    const kind = pick(['players', 'statements', 'transactions']);
    const field = kind === 'players' ? 'balance' : 'amount';
    const file = generate(kind, []);
    const header = spelt([field, `${field} in`, 'cash', 'total', 'eur'], ['ct', 'cts', 'cents', 'minor', 'minor units', 'pence', 'x100', 'e2', 'micros'],
      ['', '', 'eur']);
    const result = await outcome(current, { ...file, text: file.text.replace(field, header) }, '--map', `${field}=${header}`);
    if (!/may be in minor units/.test(result)) missed.push(header);
  }
  assert.deepEqual(missed, []);
});

test('a UUID in capitals needs an option, however it is written', async () => {
  const hex = (length) => `${times(length - 1, () => pick([...'0123456789ABCDEF'])).join('')}C`;
  const forms = [() => [8, 4, 4, 4, 12].map(hex).join('-'), () => hex(32), () => hex(24)];
  const missed = [];
  for (let n = 0; n < N; n++) {
    const [kind, column] = pick([['players', 0], ['transactions', 1]]);
    const { table, ...file } = generate(kind, []);
    table.at(-1)[column] = pick(['#', '#', '{#}', '0x#', 'Bet:#', 'TXID#', '#-2']).replace('#', pick(forms)());
    const result = await outcome(current, { ...file, text: table.map((row) => row.join()).join('\n') });
    if (!/uuid-case/.test(result)) missed.push(table.at(-1)[column]);
  }
  assert.deepEqual(missed, []);
});

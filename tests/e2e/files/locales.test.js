// One table, written as each locale writes it, is imported right or not at all. SEED=n varies it.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { seededRandom } from '../support/util.js';
import { encode } from './support.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());

const SEED = Number(process.env.SEED ?? 1);
const FORMS = Number(process.env.FORMS ?? 6);
const DAY_MS = 86_400_000;

// The locale, its code page, date order, label of a total, way to write money, and some names.
const LOCALES = [
  ['en-US', 'cp1252', 'mdy', 'Grand Total', '$#', 'ann O’Neil'],
  ['en-GB', 'cp1252', 'dmy', 'Overall', '£#', 'ben Zoë'],
  ['de-DE', 'cp1252', 'dmy', 'Insgesamt', '# €', 'Müller Größe'],
  ['fr-FR', 'cp1252', 'dmy', 'Somme', '#\u00a0€', 'Hélène François'],
  ['pt-BR', 'cp1252', 'dmy', 'Soma', 'R$ #', 'João Conceição'],
  ['pl-PL', 'cp1250', 'dmy', 'Razem', '# zł', 'Łukasz Wałęsa'],
  ['cs-CZ', 'cp1250', 'dmy', 'Celkem', '# Kč', 'Kučera Němec'],
  ['hu-HU', 'cp1250', 'ymd', 'Összesen', '# Ft', 'Kovács Zoltán'],
  ['tr-TR', 'cp1254', 'dmy', 'Toplam', '#', 'Yılmaz Işık'],
  ['ru-RU', 'cp1251', 'dmy', 'Всего', '#', 'Иван Ян'],
  ['id-ID', 'cp1252', 'dmy', 'Jumlah', 'Rp #', 'Budi Sari'],
  ['ko-KR', 'cp949', 'ymd', '총합계', '#원', '왕 홍 이 김철수'],
  ['ja-JP', 'cp932', 'ymd', '合計金額', '￥#', '山 王 さくら'],
  ['zh-CN', 'gbk', 'ymd', '总额', '#元', '王 李 张伟'],
  ['zh-TW', 'big5', 'ymd', '總額', '#元', '林 陳 黃小明'],
];
const CURRENCIES = { US: 'USD', GB: 'GBP', DE: 'EUR', FR: 'EUR', BR: 'BRL', PL: 'PLN', CZ: 'CZK', HU: 'HUF', TR: 'TRY',
  RU: 'RUB', ID: 'IDR', KR: 'KRW', JP: 'JPY', CN: 'CNY', TW: 'TWD' };
const currencyOf = (locale) => CURRENCIES[locale.slice(3)];
for (const code of Object.values(CURRENCIES).filter((code) => code !== 'EUR')) {
  await cluster.ctlOk('currency', 'add', code, ['KRW', 'JPY'].includes(code) ? 0 : 2);
}
const DATE_STYLES = [
  { dateStyle: 'short' },
  { year: '2-digit', month: '2-digit', day: '2-digit' },
  { year: '2-digit', month: 'numeric', day: 'numeric' },
  { year: 'numeric', month: 'numeric', day: 'numeric' },
];

/** Days and years overlap, and so do thousands and fractions. */
function makeTable(random, prefix, names) {
  return Array.from({ length: 2 + random.int(3) }, (_, i) => ({
    id: `${random.pick(names.split(' '))}${prefix}n${i}`,
    amount: (1 + random.int(999)) * random.pick([1, 1000, 1000, 10_000]),
    until: Date.UTC(2024 + random.int(9), random.int(12), 1 + random.int(28)),
  }));
}

/** Returns the file, and the options that say how it is written. */
function write(random, [locale, codePage, order, label, money], table, currency) {
  const encoding = random.pick([codePage, codePage, 'utf-8']);
  const decimal = (1.5).toLocaleString(locale).includes(',') ? 'comma' : 'point';
  const separator = random.pick([',', '\t', decimal === 'comma' && order !== 'ymd' ? ';' : ',']);
  const styles = /^(en|ko|ja|zh)/.test(locale) ? [...DATE_STYLES, { dateStyle: 'long' }] : DATE_STYLES;
  const dates = new Intl.DateTimeFormat(locale, { ...random.pick(styles), timeZone: 'UTC' });
  const numbers = new Intl.NumberFormat(locale, { minimumFractionDigits: random.pick([0, 0, 2]) });
  const pattern = random.pick(['#', currency === currencyOf(locale) ? money : '#']);
  const amount = (value) => pattern.replace('#', numbers.format(value).replaceAll('\u202f', '\u00a0'));
  const rows = table.map((row) => [row.id, currency, amount(row.amount), dates.format(row.until)]);
  const hasTotal = random.int(3) === 0;
  if (hasTotal) rows.push([label, currency, amount(table.reduce((sum, row) => sum + row.amount, 0))]);
  const quoted = (cell) => (cell.includes(separator) ? `"${cell}"` : cell);
  const text = [['player', 'currency', 'balance', 'excluded_until'], ...rows]
    .map((row) => `${row.map(quoted).join(separator)}\r\n`).join('');
  const options = ['--encoding', encoding, '--decimal', decimal, '--date-order', order,
    '--last-row', hasTotal ? 'total' : 'player'];
  return { text, file: encode(text, encoding), options };
}

async function assertImported(table, result, context) {
  assert.equal(result.code, 0, context + result.stderr);
  assert.equal(JSON.parse(result.stdout).players, table.length, context);
  for (const { id, amount, until } of table) {
    const get = (part) => cluster.request('platform', 'GET', `/v1/players/${encodeURIComponent(id)}${part}`);
    const [player, balances] = [await get(''), await get('/balances')];
    const end = until + DAY_MS;
    assert.equal(player.status, 200, context);
    assert.equal(Number(balances.body.balances[0].balance), amount, context);
    if (Math.abs(end - Date.now()) > DAY_MS) {
      assert.equal(player.body.until ?? null, end > Date.now() ? new Date(end).toISOString() : null, context);
    }
  }
}

const outcomes = { read: 0, refused: 0 };

LOCALES.forEach((locale, index) => test(`${locale[0]} is read right or refused, and right with its options`, async () => {
  const random = seededRandom(SEED * 100 + index);
  for (let form = 0; form < FORMS; form++) {
    const table = makeTable(random, `${index}f${form}`, locale[5]);
    const { text, file, options } = write(random, locale, table, random.pick([currencyOf(locale[0]), currencyOf(locale[0]), 'KRW']));
    const run = (...flags) => cluster.ctl('import', 'players', cluster.write('p.csv', file), '--json', ...flags);
    const context = `SEED=${SEED} ${options.join(' ')}\n${text}\n`;
    const plain = await run();

    outcomes[plain.code === 2 ? 'refused' : 'read']++;
    if (plain.code === 2) assert.match(plain.stderr, /--(encoding|decimal|date-order|last-row)/, context);
    const result = plain.code === 2 ? await run(...options) : plain;
    await assertImported(table, result, context);
    assert.equal(JSON.parse(result.stdout).created, table.length, context);
  }
}));

test('both outcomes occur', () => assert.ok(outcomes.read > 0 && outcomes.refused > 0, JSON.stringify(outcomes)));

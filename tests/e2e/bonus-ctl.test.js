// Bonuses through florinctl, with players on two shards.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startShards } from './support/shards.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const cluster = site.home;
const words = (line) => line.split(' ');
const ctl = (line) => cluster.ctlOk(...words(line));
const json = async (line) => JSON.parse(await ctl(`--json ${line}`));

async function assertUsageError(line, message) {
  const { code, stderr } = await cluster.ctl(...words(line));
  assert.equal(code, 2, `${line}: ${stderr}`);
  assert.match(stderr, message);
}

test('game weights come from options and from a file as a spreadsheet saves it', async () => {
  cluster.write('weights.csv', '\ufeffProvider;Game;Weight\r\ndemo;live/roulette;10 %\r\nacme;;0%\r\n');
  await ctl('game-weights add casino weights.csv --default 100% --rule demo/a=b/c=5 --rule demo=50');
  assert.deepEqual(await json('game-weights show casino'), {
    id: 'casino',
    default: 100,
    rules: [
      { provider: 'demo', game: 'a=b/c', percent: 5 },
      { provider: 'demo', percent: 50 },
      { provider: 'demo', game: 'live/roulette', percent: 10 },
      { provider: 'acme', percent: 0 },
    ],
  });
  assert.match(await ctl('game-weights show casino'), /count 100%[^]*demo +live\/roulette +10\n/);
  cluster.write('fraction.csv', 'provider,game,percent\ndemo,dice,0.1\n');
  cluster.write('misnamed.csv', 'provider,title,percent\ndemo,dice,10\n');
  await assertUsageError('game-weights add x fraction.csv --default 0', /line 2, column percent.*whole percentage/);
  await assertUsageError('game-weights add x misnamed.csv --default 0', /no column 'game'[^]*FIELD is provider, game or percent/);
  await assertUsageError('game-weights add x --default 0 --rule demo=101', /--rule demo=101/);
  await assertUsageError('game-weights add x', /--default/);
});

test('a set of weights cannot be changed, so mistakes in its file are reported', async () => {
  const header = 'provider;game;percent\n';
  const mistakes = [
    ['', /has no rules/],
    ['demo;dice;1.0', /set --unit to fraction/],
    ['demo;dice;10,50%', /line 2, column percent/],
    ['demo;a;1\nNet Ent;dice;1', /line 3, column provider/],
    ['demo;a\tb;1', /line 2, column game/],
    ['demo;1.23E+17;1', /--literal-ids/],
    [Array.from({ length: 1001 }, (_, n) => `demo;g${n};1`).join('\n'), /at most 1000 rules/],
  ];
  for (const [rows, message] of mistakes) {
    cluster.write('bad.csv', header + rows);
    await assertUsageError('game-weights add x bad.csv --default 0', message);
  }
  cluster.write('good.csv', `${header}demo;1.23E+17;10,00 %\ndemo;;100.0\nDemo;a;1.00%\nDemo;b;0\n`);
  const { stdout, stderr } = await cluster.ctl(...words('--json game-weights add x good.csv --default 0 --literal-ids'));
  assert.deepEqual(JSON.parse(stdout).rules.map((rule) => rule.percent), [10, 100, 1, 0]);
  assert.match(stderr, /^florinctl: warning: there is no provider Demo\b.*\n$/);
});

test('grant, list, show and forfeit', async () => {
  await site.addPlayer('a/1', 's2', '4');
  const terms = '--spend bonus_first --counts all --on-withdrawal keep --max-bet 20 --max-conversion 99 --weights casino';
  await ctl(`bonus grant g/1 a/1 EUR 50 --wagering 10 --days 2 ${terms} --campaign welcome --free-spins demo/dice`);
  await ctl('bet b1 a/1 EUR 10 --round r1 --game live/roulette');
  const bonus = await json('bonus show a/1 g/1');
  assert.deepEqual(
    [bonus.expires_s, bonus.spend, bonus.counts, bonus.on_withdrawal, Number(bonus.max_bet), Number(bonus.max_conversion), bonus.free_spins],
    [172_800, 'bonus_first', 'all', 'keep', 20, 99, { provider: 'demo', game: 'dice' }],
  );
  assert.match(await ctl('bonus list a/1'), /g\/1 +active +EUR +50\.0+ +40\.0+ +1\.0+ +500\.0+ .* welcome/);
  assert.match(await ctl('balance a/1'), /bonus_balance +playable.*\n.* 40\.0+ +44\.0+/);
  assert.match(await ctl('history a/1'), /bonus_amount/);
  await ctl('bonus forfeit a/1 g/1 --reason asked');
  assert.match(await ctl('history a/1 --type bonus_end'), /g\/1:end/);
  assert.doesNotMatch(await ctl('balance a/1'), /bonus/);
  assert.deepEqual((await json('bonus list a/1 --status active')).bonuses, []);

  await assertUsageError('bonus grant g2 a/1 EUR 5 --days 1', /--wagering/);
  await assertUsageError('bonus grant g2 a/1 EUR 5 --wagering 1', /--days or --expires-s/);
  await assertUsageError('bonus grant g2 a/1 EUR 5 --wagering 1 --days 367', /from 1 to 366/);
});

test('reports add up the bonuses of all shards', async () => {
  await site.addPlayer('bo', 'home', '1');
  await ctl('bonus grant g3 bo EUR 7 --wagering 1 --expires-s 600 --campaign welcome');
  await ctl('bonus grant g4 bo EUR 2 --wagering 0 --expires-s 600');
  const figures = (row, names) => words(names).map((name) => Number(row[name]));
  const [plain, welcome] = (await json('report bonuses')).rows;
  assert.deepEqual([plain.campaign, welcome.campaign], [null, 'welcome']);
  assert.deepEqual(figures(plain, 'granted converted closing'), [2, 2, 0]);
  assert.deepEqual(figures(welcome, 'granted bonus_bets forfeited closing bonus_cost'), [57, 10, 40, 7, 17]);
  assert.deepEqual(figures((await json('report ggr')).rows[0], 'ggr bonus_bets bonus_cost ngr'), [10, 10, 19, -9]);
  assert.ok(!('ngr' in (await json('report ggr --provider demo')).rows[0]));

  const { stdout, stderr } = await cluster.ctl(...words('--json report bonuses --limit 1'));
  assert.deepEqual((await json(`report bonuses --after ${JSON.parse(stdout).next}`)).rows, [welcome], stderr);
  const csv = await ctl('report bonuses --campaign welcome --group-by player --format csv');
  assert.match(csv, /^\ufeff?player,currency,opening,granted,.*\r\na\/1,EUR,0\.0+,50\.0+,.*\r\nbo,EUR,0\.0+,7\.0+,.*\r\n$/);
  await ctl('report bonuses --output bonuses.xlsx');
  await assertUsageError('game-weights add x bonuses.xlsx --default 0', /save it as CSV/);
});

test("a page of players is not cut short by one player's campaigns", async () => {
  await site.addPlayer('cy', 'home', '1');
  await ctl('bonus grant g5 cy EUR 1 --wagering 1 --days 1');
  const first = await json('report bonuses --group-by player --limit 1');
  const second = await json(`report bonuses --group-by player --limit 1 --after ${first.next}`);
  assert.deepEqual([second.rows[0].player, second.next !== null], ['bo', true]);
});

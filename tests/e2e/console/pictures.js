// Takes the manual's pictures of the console, after a month of the demo's traffic on a shifted clock.
import { join } from 'node:path';

import { addStaff } from '../staff/support.js';
import { DAY_S, fakeClock } from '../support/clock.js';
import { ROOT, createCluster } from '../support/cluster.js';
import { moneyOf } from '../support/money.js';
import { seededRandom } from '../support/util.js';
import { launchBrowser, openTab, playDemo } from './support.js';

const DAYS = 30;
const HALF_HOUR_S = 1800;
const GAMES = ['lucky-lantern', 'harbour-nights', 'dice'];

const [cluster, browser] = await Promise.all([createCluster({ nodes: 1 }), launchBrowser()]);
const { send, update } = moneyOf(cluster);
const { int, pick } = seededRandom(1);
let ids = 48_200;

const fields = (prefix, player, amount, more) => ({ id: `${prefix}-${++ids}`, player, currency: 'EUR', amount: `${amount}`, ...more });

/** Returns the win. */
async function playRound(player, stake, won, game = pick(GAMES)) {
  const round = `round-${++ids}`;
  await send('provider', 'bets', fields('bet', player, stake, { round, game }));
  return send('provider', 'wins', fields('win', player, won, { round, game }));
}

/** The demo's own traffic cannot be backdated, so plain rounds fill the days before it. */
async function playEarlierDays(clock) {
  await cluster.addPlayer('player-1000', '500000');
  for (let day = 1; day < DAYS; day++) {
    for (let n = 0; n < 4; n++) {
      const stake = 150 + 4 * day + int(160);
      await playRound('player-1000', stake, Math.round(stake * (0.8 + int(25) / 100)));
    }
    await clock.advance(DAY_S);
  }
}

/** The example of the guide for support staff. Returns the win of 500. */
async function addWinner(player) {
  await cluster.addPlayer(player);
  await update(player, { metadata: { name: 'Example Player', email: 'player@example.com' } });
  await send('gateway', 'deposits', fields('deposit', player, 20, { gateway: 'bank' }));
  await playRound(player, 10, 0, 'dice');
  const win = await playRound(player, 10, 500, 'lucky-lantern');
  await send('gateway', 'withdrawals', fields('payout', player, 450, { gateway: 'bank' }));
  return win;
}

const save = (page, name, options) => page.screenshot({ path: join(ROOT, 'docs/images', `${name}.png`), ...options });

async function saveDialog({ page, dialog }, name) {
  await page.mouse.move(0, 0);
  const { x, y, width, height } = await dialog.boundingBox();
  await save(page, name, { clip: { x: x - 32, y: y - 32, width: width + 64, height: height + 64 } });
}

try {
  const clock = fakeClock(cluster, (1 - DAYS) * DAY_S);
  await cluster.start();
  await cluster.seed();
  await playEarlierDays(clock);
  await playDemo(cluster, 5);
  await clock.advance(HALF_HOUR_S); // the demo's providers have no history, so their wins can look like a bug
  cluster.keys.support = await addStaff(cluster, 'support', { scopes: ['read', 'players', 'disputes', 'bonuses'] });
  const operator = await openTab(browser, cluster.nodes[0], 'operator');
  await operator.page.setViewportSize({ width: 1366, height: 768 });
  await operator.open('overview');
  await operator.page.locator('.attention .badge').nth(9).waitFor();
  await save(operator.page, 'console');

  const win = await addWinner('player-2001');
  const support = await openTab(browser, cluster.nodes[0], 'support');
  await support.page.setViewportSize({ width: 1366, height: 768 });
  await support.open('transaction', { id: win.id, provider: 'demo' });
  await (await support.prepare('Void win', { Reason: 'Ticket 4711' })).waitFor();
  await saveDialog(support, 'void');

  await cluster.addPlayer('player-2002');
  await send('gateway', 'deposits', fields('deposit', 'player-2002', 50, { gateway: 'bank' }));
  await send('platform', 'corrections', fields('ticket', 'player-2002', 49, { reason: 'Ticket 4690: deposit not credited' }));
  cluster.keys.finance = await addStaff(cluster, 'finance', { scopes: ['read', 'corrections'] });
  const finance = await openTab(browser, cluster.nodes[0], 'finance');
  await finance.open('player', { id: 'player-2002' });
  await (await finance.prepare('Post correction', { Amount: '50', Reason: 'Ticket 4712' })).waitFor();
  await saveDialog(finance, 'notices');

  await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: [{ currency: 'EUR', amount: '1000' }] });
  await playRound('player-2001', 5, 1250, 'harbour-nights');
  await support.open('player', { id: 'player-2001' });
  await save(support.page, 'player');

  await cluster.addPlayer('player-2003', '100');
  const stuck = await send('provider', 'bets', fields('bet', 'player-2003', 50, { round: 'round-51377', game: 'dice' }));
  await send('support', `transactions/${stuck.id}/void`, { provider: 'demo', reason: 'Ticket 4720: the game froze' });
  await send('provider', 'wins', fields('win', 'player-2003', 800, { round: 'round-51377', bet: stuck.id }));
  await support.open('attention', { queue: 'voided-plays' });
  await support.follow('Compare versions');
  await save(support.page, 'versions');

  cluster.keys.cashier = await addStaff(cluster, 'cashier', { scopes: ['read', 'payments'] });
  const payout = await send('gateway', 'withdrawals', fields('payout', 'player-1000', 180, { gateway: 'bank' }));
  await send('cashier', `withdrawals/${payout.id}/confirm`, { gateway: 'bank', player: payout.player });
  await operator.open('payments');
  await operator.card('Totals').waitFor();
  await operator.loaded();
  await save(operator.page, 'payments');

  await cluster.ok('operator', 'PATCH', '/v1/currencies/EUR', { max_loss: '20000' });
  for (let n = 0; n < 60; n++) await playRound('player-1000', 1, 200 + int(600), 'lucky-lantern');
  await cluster.ok('operator', 'GET', '/v1/reports/ggr'); // the node judges when it commits its reports
  await operator.open('overview');
  await save(operator.page, 'losing', { clip: { x: 0, y: 0, width: 1366, height: 262 } });
} finally {
  await Promise.all([browser.close(), cluster.stop()]);
}

// A provider that sends nothing for a lost round, and a missing win among its rounds.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { DAY_S, fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { launchBrowser, testTab } from './support.js';

const cluster = await createCluster({ nodes: 1 });
const [node] = cluster.nodes;
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), cluster.stop()]));
const clock = fakeClock(cluster, -10 * DAY_S);
await cluster.start();
await cluster.seed();
await cluster.ctlOk('provider', 'add', 'quiet', '--require-session', 'no');
cluster.keys.quiet = await cluster.addKey('quiet', 'provider');
await cluster.addPlayer('ann', '1000');

const play = (type, round) => ({ type, id: `${type}-${round}`, round, player: 'ann', currency: 'EUR', amount: '1' });
const send = (who, transactions) => cluster.ok(who, 'POST', '/v1/batches', { transactions });
const rounds = Array.from({ length: 120 }, (_, i) => `old${i}`);
await send('quiet', rounds.flatMap((round, i) => [play('bet', round), ...(i % 4 ? [] : [play('win', round)])]));
await send('provider', rounds.flatMap((round) => [play('bet', round), play('win', round)]));

// This provider closes its lost rounds, and is busy enough to miss over 500 results all the same.
await cluster.ctlOk('provider', 'add', 'busy', '--require-session', 'no');
cluster.keys.busy = await cluster.addKey('busy', 'provider');
await cluster.addPlayer('bob', '1000');
for (const day of [1, 2]) {
  const bets = Array.from({ length: 2300 }, (_, i) =>
    ({ type: 'transaction', id: `day${day}-${i}`, round: `day${day}-${i}`, player: 'bob', currency: 'EUR',
      items: [{ type: 'bet', id: `bet${day}-${i}`, amount: '0.01' }], close_round: i >= 260 }));
  await send('busy', bets);
  await clock.advance(DAY_S);
}
await clock.advance(7 * DAY_S);
await send('provider', [play('bet', 'missing-win')]);
await clock.advance(DAY_S);

test('yesterday’s missing win is on the first screen, and a provider’s page offers silent_losses', async (t) => {
  const tab = await testTab(t, browser, node, 'operator');
  const offer = tab.button('Treat them as lost');
  const silentLosses = async () => (await cluster.ok('operator', 'GET', '/v1/providers/quiet')).silent_losses;
  await tab.open('attention', { queue: 'stuck-rounds' });
  assert.match(await tab.main.getByRole('row').nth(1).textContent(), /missing-win/);
  await tab.see('day2-259');

  const seemsSilent = (id) => tab.page.evaluate(`import('./pages/providers.js').then((page) => page.seemsSilent('${id}'))`);
  assert.deepEqual([await seemsSilent('demo'), await seemsSilent('busy')], [false, false]);
  await tab.open('provider', { id: 'quiet' });
  await tab.see('Most rounds of this provider have no result');
  await tab.look('silent-losses');
  await tab.perform('Treat them as lost');
  assert.equal(await silentLosses(), true);
  await tab.see(/Sends nothing for a lost roundYes/, tab.card('Policies'));
  assert.equal(await offer.count(), 0);
  await cluster.ctlOk('provider', 'set', 'busy', '--silent-losses', 'yes');
  await tab.open('attention', { queue: 'stuck-rounds' });
  assert.equal(await tab.main.getByRole('row').count(), 2);

  await tab.open('provider', { id: 'quiet' });
  await tab.perform('Edit policies', { 'Sends nothing for a lost round': false });
  assert.equal(await silentLosses(), undefined);
  await offer.waitFor();
});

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
await cluster.ctlOk('provider', 'add', 'quiet');
cluster.keys.quiet = await cluster.addKey('quiet', 'provider');
await cluster.addPlayer('ann', '1000');

const play = (type, round) => ({ type, id: `${type}-${round}`, round, player: 'ann', currency: 'EUR', amount: '1' });
const send = (who, transactions) => cluster.ok(who, 'POST', '/v1/batches', { transactions });
const rounds = Array.from({ length: 120 }, (_, i) => `old${i}`);
await send('quiet', rounds.flatMap((round, i) => [play('bet', round), ...(i % 4 ? [] : [play('win', round)])]));
await send('provider', rounds.flatMap((round) => [play('bet', round), play('win', round)]));
await clock.advance(9 * DAY_S);
await send('provider', [play('bet', 'missing-win')]);
await clock.advance(DAY_S);

test('yesterday’s missing win is on the first screen, and a provider’s page offers silent_losses', async (t) => {
  const tab = await testTab(t, browser, node, 'operator');
  const offer = tab.button('Treat them as lost');
  const silentLosses = async () => (await cluster.ok('operator', 'GET', '/v1/providers/quiet')).silent_losses;
  await tab.open('attention', { queue: 'stuck-rounds' });
  assert.match(await tab.main.getByRole('row').nth(1).textContent(), /missing-win/);
  await tab.see('old119');

  await Promise.all([tab.page.waitForResponse(/reports\/ggr/), tab.open('provider', { id: 'demo' })]);
  assert.equal(await offer.count(), 0);
  await tab.open('provider', { id: 'quiet' });
  await tab.see('Most rounds of this provider have no result');
  await tab.look('silent-losses');
  await tab.perform('Treat them as lost');
  assert.equal(await silentLosses(), true);
  await tab.see(/Sends nothing for a lost roundYes/, tab.card('Policies'));
  assert.equal(await offer.count(), 0);
  await tab.open('attention', { queue: 'stuck-rounds' });
  assert.equal(await tab.main.getByRole('row').count(), 2);

  await tab.open('provider', { id: 'quiet' });
  await tab.perform('Edit policies', { 'Sends nothing for a lost round': false });
  assert.equal(await silentLosses(), undefined);
  await offer.waitFor();
});

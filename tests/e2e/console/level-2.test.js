// The console of this version, before the cluster's upgrade to feature level 3.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { Stripe, payment } from '../support/providers/stripe.js';
import { launchBrowser, testTab } from './support.js';

const cluster = await startCluster({ nodes: 1, config: { initial_feature_level: 2 } });
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), cluster.stop()]));

test('what worked at level 2 still does, and the rest asks for the upgrade', async (t) => {
  const tab = await testTab(t, browser, cluster.nodes[0], 'platform');
  await (await new Stripe(cluster).create()).deliver(payment('pi_1', 'nobody', 500));
  await cluster.addPlayer('ann', '10');
  const bet = { id: 'b', player: 'ann', currency: 'EUR', amount: '10', round: 'r' };
  await cluster.ok('provider', 'POST', '/v1/bets', bet);

  await tab.open('overview');
  assert.doesNotMatch(await tab.card('Needs attention').innerText(), /Unknown/);
  await tab.follow(/Unallocated payments/);
  await tab.follow('pi_1');
  await tab.perform('Assign', { Player: 'ann', Reason: 'Typo' });
  await tab.open('round', { id: 'r' });
  await tab.perform('Void round', { Reason: 'Crashed' });
  await tab.follow('ann');
  await tab.see('15.00', tab.card('Balances'));
  await tab.see('Upgrade required', tab.card('Status and limit changes'));
  await tab.see(/Upgrade requiredThe request needs a higher feature level\. Upgrade florind/, tab.card('Notes'));
  tab.assertNoErrors(/status of 409/);
});

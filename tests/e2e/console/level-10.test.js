// The console on a site of 2.0.0, before and after the raise to feature level 11.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { openFixture } from '../../stored/fixture.js';
import { moneyOf } from '../support/money.js';
import { waitFor } from '../support/util.js';
import { Reason } from './desk.js';
import { launchBrowser, openTab } from './support.js';

test('level 10 offers no version and closes no row, and its holds get versions with the raise', async (t) => {
  const [site, browser] = await Promise.all([openFixture(t, '2.0.0/site'), launchBrowser()]);
  t.after(() => browser.close());
  await site.start();
  const cluster = site.home;
  const { send, play, money } = moneyOf(cluster);
  await waitFor('the player', () => send('platform', 'players', { id: 'old', shard: 'home' }));
  await send('platform', 'corrections', money('old', '100', { reason: 'Start' }));
  const { id: bet } = await play('bets', 'old', '50');
  await send('platform', `transactions/${bet}/void`, { provider: 'demo', player: 'old', reason: 'Stuck' });
  const held = { id: (await play('wins', 'old', '800', { bet })).id, provider: 'demo', player: 'old' };
  const { id: returned } = await play('bets', 'old', '5', { round: 'other' });
  await play('wins', 'old', '0', { bet: returned, round: 'other' });
  const listed = { id: (await send('provider', 'rollbacks', money('old', undefined, { original: returned }))).id, provider: 'demo', player: 'old' };

  const tab = await openTab(browser, cluster.nodes[0], 'platform');
  await tab.open('transaction', listed);
  await tab.see('Tell a supervisor of any difference');
  assert.equal(await tab.button('Dismiss').count(), 0);
  await tab.open('transaction', held);
  assert.equal(await tab.button('Compare versions').count(), 0);
  await tab.prepare('Release win', { Reason });
  assert.match((await tab.verdict()).result, /^This gives the player 750\.00 EUR/);

  await tab.open('player', { id: 'old' });
  await (await tab.action('Post correction')).click();
  await tab.fill({ Direction: 'debit' }, tab.dialog);
  assert.equal(await tab.dialog.getByRole('checkbox').count(), 0);
  for (const page of ['bulk-jobs', 'new-bulk-job']) {
    await tab.open(page);
    await tab.see('Upgrade required');
  }

  const operator = await openTab(browser, cluster.nodes[0], 'operator');
  await operator.open('stops');
  await operator.see('Upgrade required');
  await operator.open('setup');
  await operator.perform('Create currency', { Code: 'CHF' });
  await operator.open('provider', { id: 'demo' });
  await operator.perform('Edit policies', { 'Hold wins above (CHF)': '5000' });
  assert.equal(await operator.button('Set stop').count(), 0);

  await waitFor('the raise', () => cluster.ok('operator', 'POST', '/v1/cluster/upgrade?shard=home'));
  await operator.open('stops');
  await operator.perform('Set stop', { Stop: 'payouts', Gateway: 'All gateways', Reason });
  operator.assertNoErrors();
  await tab.open('transaction', listed);
  await tab.button('Dismiss').waitFor();
  await tab.open('transaction', held);
  await tab.navigate(() => tab.button('Compare versions').click());
  await tab.see('850.00', tab.stat('Provider’s version leaves'));
  await tab.perform('Take provider’s version', { Reason });
  await tab.see('Provider’s version taken');
  tab.assertNoErrors(/status of 409/);
});

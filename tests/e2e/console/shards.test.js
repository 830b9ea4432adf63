// The console on two shards, opened at a node that is not in the home shard.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { addStaff } from '../staff/support.js';
import { startShards } from '../support/shards.js';
import { launchBrowser, playDemo, testTab } from './support.js';

const site = await startShards(2, { nodes: 1 });
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), site.stop()]));
const { home, s2 } = site.shards;
const statement = await playDemo(home);
await site.addPlayer('ann', 'home', '100');
await site.addPlayer('bob', 's2', '200');

const signIn = (t, role) => testTab(t, browser, s2.nodes[0], role);
const choose = (tab, Shard) => tab.navigate(() => tab.fill({ Shard }));

test('support and finance work across shards', async (t) => {
  const tab = await signIn(t, 'platform');
  await tab.open('overview');
  await tab.see(/bob.*ann/, tab.card('Live transactions'));
  await tab.see(/released1.*credited2.*payout1/, tab.card('Needs attention'));
  await choose(tab, 'home');
  assert.doesNotMatch(await tab.card('Live transactions').innerText(), /bob/);
  await tab.follow('ann');
  await tab.perform('Post correction', { Amount: '5', Reason: 'Goodwill' });
  await tab.see('105.00', tab.card('Balances'));
  await tab.open('players');
  await tab.see(/ann.*home.*bob.*s2/);
  await tab.open('reports');
  await tab.see(/\(home\).*\(s2\)/, tab.card('Figures'));
  await tab.open('reconciliation');
  await tab.navigate(() => tab.page.getByLabel('Drop a statement').setInputFiles(statement));
  await tab.button('Reconcile').click();
  await tab.see(/ledger1$/, tab.stat('Missing in ledger'));
});

test('a win that another shard refused is on the provider’s page and in search', async (t) => {
  const win = { id: 'lost-win', player: 'ann', currency: 'EUR', round: 'lost-round', amount: 20 };
  assert.equal((await home.request('provider', 'POST', '/v1/wins', win)).status, 400);
  const tab = await signIn(t, 'platform');
  await tab.open('provider', { id: 'demo', player: 'ann' });
  await tab.see(/lost-win.*ann.*lost-round.*Bad amount/, tab.card('Refused requests'));
  await tab.look('refused-requests');
  await tab.follow('lost-round');
  await tab.see(/demo.*lost-win/, tab.card('Refused requests'));
  await tab.button('Details').first().click();
  await tab.see(/amount is a number.*shard home.*Status400/, tab.page.getByRole('dialog'));
});

test('a repeated withdrawal, and a repeated chargeback that left a debt, are pointed out', async (t) => {
  await site.addPlayer('eve', 's2');
  const allowance = [{ currency: 'EUR', amount: '140' }];
  const key = await addStaff(home, 'pat', { scopes: ['payments'], allowance });
  const payment = { player: 'eve', currency: 'EUR', gateway: 'bank' };
  const post = async (who, path, body) =>
    (await home.request(who, 'POST', `/v1/${path}`, { ...payment, ...body })).body.approval;
  await post('gateway', 'deposits', { id: 'eve-in', amount: '200' });
  await post(key, 'withdrawals', { id: 'out-1', amount: '80' });
  const withdrawal = await post(key, 'withdrawals', { id: 'out-2', amount: '80' });
  await home.ok('provider', 'POST', '/v1/bets', { id: 'eve-bet', player: 'eve', currency: 'EUR', amount: '100' });
  const back = (id) => post(key, 'chargebacks', { id, original: 'eve-in', amount: '60', reason: 'Disputed' });
  await back('back-1');
  const chargeback = await back('back-2');

  const tab = await signIn(t, 'platform');
  for (const [id, earlier] of [[withdrawal, 'out-1'], [chargeback, 'back-1']]) {
    await tab.open('approval', { id });
    await tab.follow('Open', tab.main.locator('.notice', { hasText: 'has already booked' }));
    await tab.see(earlier, tab.card('Details'));
  }
  tab.assertNoErrors(/status of 422/); // the preview of the withdrawal, whose money has been bet
});

test('the cluster page and verification follow the selector', async (t) => {
  const tab = await signIn(t, 'operator');
  await tab.open('cluster');
  await tab.see(s2.nodes[0].peerAddress, tab.card('Members'));
  await choose(tab, 'home');
  await tab.perform('Add node', { 'Peer address': home.newNode().peerAddress });
  assert.equal((await home.ok('operator', 'GET', '/v1/cluster')).members.length, 2);

  await tab.open('audit');
  await tab.see('Add node', tab.card('Audit log'));
  await choose(tab, 's2');
  await tab.button('Run verification').click();
  await tab.see((await site.ledger('s2')).at(-1).hash, tab.card('Verification'));
});

test('a shard that is down is named, and no partial total is shown', async (t) => {
  const tab = await signIn(t, 'operator');
  await home.nodes[0].kill();
  await tab.open('cluster');
  await tab.see('homeDown', tab.card('Shards'));
  await tab.see('Degraded', tab.page.getByTitle('Cluster status'));
  await tab.page.getByRole('link', { name: 'Overview' }).click();
  await tab.see('Temporarily unavailable');
  assert.equal(await tab.stat('Player liability').count(), 0);
  await tab.open('player', { id: 'bob' });
  await tab.see('200.00', tab.card('Balances'));
});

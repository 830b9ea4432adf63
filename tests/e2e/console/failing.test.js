// The first screen names a provider that is failing, and leads to its refused requests.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { Beexar } from '../support/providers/beexar.js';
import { startShards } from '../support/shards.js';
import { launchBrowser, testTab } from './support.js';

const site = await startShards(2, { nodes: 1 });
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), site.stop()]));
const { home, s2 } = site.shards;

test('a wrong secret at another node is on the first screen, with its cause', async (t) => {
  await site.addPlayer('alice', 's2', '100');
  await s2.ok('provider', 'POST', '/v1/bets', { id: 'b1', player: 'alice', currency: 'EUR', amount: '1' });
  const client = await new Beexar(s2, 'studio').create({ deadline_ms: 5000 });
  const tab = await testTab(t, browser, home.nodes[0], 'platform');
  await tab.open('overview');
  assert.doesNotMatch(await tab.card('Needs attention').innerText(), /failing|Providers and gateways/);

  await tab.open('providers');
  await tab.see(/Active0000/, tab.main.getByRole('row', { name: 'studio' }));
  await tab.see(/A node started at .*, so its earlier transactions are missing/);
  client.secret += 'x';
  for (let i = 0; i < 25; i++) await client.post('betwin', {});
  await tab.see(/Failing00025/, tab.main.getByRole('row', { name: 'studio' }));
  await tab.see(/Active1000.*\d:\d\d/, tab.main.getByRole('row', { name: 'demo' }));
  await tab.open('attention');
  await tab.see('Provider studio is failing: Wrong secret');
  await tab.open('overview');
  await tab.see(/Provider studio is failingWrong secret\. Nothing booked/, tab.card('Needs attention'));
  await tab.main.getByRole('link', { name: 'Provider studio is failing' }).click();
  await tab.see('Bad signature', tab.card('Refused requests'));
  await tab.see('25', tab.stat('Doubtful'));
  assert.equal(await tab.main.locator('.page-header .badge').innerText(), 'Failing');
});

test("a provider's page lists the requests with a wrong API key", async (t) => {
  const [key] = home.keys.provider.split('.');
  for (let i = 0; i < 20; i++) await home.request(`${key}.wrong`, 'POST', '/v1/bets', {});
  const tab = await testTab(t, browser, home.nodes[0], 'platform');
  await tab.open('overview');
  await tab.main.getByRole('link', { name: 'Provider demo is failing' }).click();
  await tab.see('0 denied despite a valid key');
  await tab.see(RegExp(`127.0.0.1${key}Bad credentials20`), tab.card('Refused requests'));
  assert.ok(await tab.card('Refused requests').getByText(key).evaluate((cell) => cell.scrollWidth <= cell.clientWidth), 'the key is cut off');
});

test('no screen says that nothing was booked while a node does not answer', async (t) => {
  await s2.nodes[0].stop();
  const tab = await testTab(t, browser, home.nodes[0], 'platform');
  await tab.open('provider', { id: 'demo' });
  await tab.see(/Failing: Wrong, disabled or expired key/);
  assert.doesNotMatch(await tab.main.innerText(), /Nothing booked/);
  await tab.see(/No answer from .*shard s2\. Transactions may be missing/);
});

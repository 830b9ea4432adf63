// Staff see on every page that a shard has not reopened after a restore.
import { test } from 'node:test';

import { backUp, CONFIG, restore } from '../reopening/support.js';
import { startShards } from '../support/shards.js';
import { launchBrowser, openTab } from './support.js';

test('a banner follows the phase of another shard', async (t) => {
  const site = await startShards(2, { nodes: 1, config: CONFIG });
  const browser = await launchBrowser();
  t.after(() => Promise.all([browser.close(), site.stop()]));
  const { home, s2 } = site.shards;
  await backUp(s2, '--shard', 's2');
  await restore(s2);
  await home.ctlOk('shard', 'repair');

  const tab = await openTab(browser, home.nodes[0], 'platform');
  const frame = tab.page.locator('.content');
  await tab.see('Closed after a restore', frame);
  await home.ctlOk('cluster', 'open', '--resend');
  await tab.see('Taking lost transactions', frame);
  await home.ctlOk('cluster', 'open');
  await tab.see('Healthy', frame);
  tab.assertNoErrors();
});

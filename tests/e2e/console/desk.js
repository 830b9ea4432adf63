// One node and two tabs: Anna has an allowance of 100 EUR, and her boss has no limit.
import { after, afterEach } from 'node:test';

import { euros } from '../staff/desk.js';
import { addStaff } from '../staff/support.js';
import { startCluster } from '../support/cluster.js';
import { launchBrowser, openTab } from './support.js';

export const Reason = 'Ticket 4711';

export async function openDesk(config = {}, options = {}) {
  const cluster = await startCluster({ nodes: 1, config, ...options });
  const browser = await launchBrowser();
  after(() => Promise.all([browser.close(), cluster.stop()]));
  const scopes = ['read', 'players', 'disputes', 'payments', 'bonuses'];
  cluster.keys.anna = await addStaff(cluster, 'anna', { scopes, allowance: euros('100') });
  const [anna, boss] = await Promise.all(['anna', 'platform'].map((who) => openTab(browser, cluster.nodes[0], who)));
  afterEach(() => [anna, boss].forEach((tab) => tab.assertNoErrors()));
  return { cluster, anna, boss };
}

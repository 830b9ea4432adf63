// A shard of 1.2.0 cannot supply the rows of a ranking or of weeks.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { getReport } from '../e2e/reports/support.js';
import { startShards } from '../e2e/support/shards.js';
import { NEW, OLD, restartAs } from './support.js';

const site = await startShards(2, { nodes: 1, binary: OLD });
after(() => site.stop());
const [[home], [s2]] = [site.shards.home.nodes, site.shards.s2.nodes];
const QUERIES = ['sort=ggr&currency=EUR', 'group_by=week'];

test('a ranking and weeks get upgrade_required until every shard is upgraded', async () => {
  await restartAs(home, NEW);
  await getReport(home, 'ggr');
  for (const query of QUERIES) {
    const { body } = await home.request('auditor', 'GET', `/v1/reports/ggr?${query}`);
    assert.deepEqual([body.code, body.detail], ['upgrade_required', 'Rankings and weeks need Florin 2.0.0 on every node.']);
  }
  await restartAs(s2, NEW);
  for (const query of QUERIES) await getReport(home, 'ggr', query);
});

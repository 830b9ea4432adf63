// What other shards do about a generation that is new.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { test } from 'node:test';

import { once } from '../shards/restoring.js';
import { bet } from '../shards/support.js';
import { DAY_S, fakeClock } from '../support/clock.js';
import { createCluster, startCluster } from '../support/cluster.js';
import { Deployment } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { PATIENT, plan, restoreNode } from './support.js';

const config = { http_threads: 32 };

async function callsTo(node) {
  const { text } = await node.request('operator', 'GET', '/metrics');
  return [...text.matchAll(/^florin_http_requests_total\{route="\/shard\/v1".* (\d+)$/gm)].reduce((sum, [, n]) => sum + Number(n), 0);
}

test('a home shard from before the first map fences no shard until it has committed', async (t) => {
  const home = await startCluster({ config });
  const site = new Deployment(home, { config, nodes: 1 });
  t.after(() => site.stop());
  await home.ctlOk('backup', 'early.bak');
  const s2 = await site.addShard('s2');
  await site.addPlayer('bob', 's2', '10');
  await Promise.all(site.nodes.map((node) => node.stop()));
  const early = await plan(home, 'early.bak');
  for (const node of home.nodes) assert.equal((await restoreNode(node, early)).code, 0);

  const [first, second] = home.nodes;
  await waitFor('the node to listen', () => (first.process ? first : first.start()).request(null, 'GET', '/healthz'));
  await s2.nodes[0].start().ready();
  await waitFor('several probes', async () => (await callsTo(first)) >= 5);
  const taken = await once(s2, 'provider', 'POST', '/v1/bets', bet('bob'));
  assert.ok(taken.status < 300, taken.text);

  await second.start().ready();
  await waitFor('the fence', async () => /another cluster has replaced this shard/.test(s2.nodes[0].log()));
});

test('a repair after a recovery does not read the bets, even while they are new', async (t) => {
  const PAGES = 12; // of 4,096 records, which a scan would read twice
  const home = await createCluster({ config, nodes: 1 });
  const site = new Deployment(home, { config, nodes: 1 });
  t.after(() => site.stop());
  const clocks = [fakeClock(home, -DAY_S)];
  await home.start();
  await home.seed();
  const s2 = await site.addShard('s2', await site.startCandidate({ prepare: (c) => clocks.push(fakeClock(c, -DAY_S)) }));
  const [node] = s2.nodes;
  await site.addPlayer('bob', 's2', '100000');
  for (let i = 0; i < PAGES * 4; i++) {
    await s2.ok('provider', 'POST', '/v1/batches', { transactions: Array.from({ length: 1024 }, () => ({ type: 'bet', ...bet('bob') })) });
  }

  async function callsOfRepair() {
    await node.stop();
    await s2.ctlOk('recover', '--config', node.writeConfig(), '--yes', '--verify-later');
    await node.start().ready();
    await home.ctlOk('shard', 'repair', ...PATIENT);
    const calls = await callsTo(node);
    rmSync(`${node.dataDir}/before-recovery`, { recursive: true });
    return calls;
  }
  // The calls include probes, of which a slow run has more. In `whenOld`, those would hide a scan.
  const fewestCalls = async () => Math.min(await callsOfRepair(), await callsOfRepair(), await callsOfRepair());
  const whileNew = await fewestCalls();
  clocks[1].set(0);
  await clocks[0].advance(DAY_S, 'home');
  await clocks[1].advance(0, 's2');
  const whenOld = await fewestCalls();
  assert.ok(whileNew < whenOld + PAGES, `${whenOld} calls, and ${whileNew} while the records were new`);
});

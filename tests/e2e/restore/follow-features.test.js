// A warm failover with a bonus, debt, an approval and an archiver, whose lead is lost half way.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { follow, holds } from '../archive/support.js';
import { CONFIG, money, payment } from '../reopening/support.js';
import { addStaff } from '../staff/support.js';
import { startCluster } from '../support/cluster.js';
import { waitFor } from '../support/util.js';
import { PATIENT } from './support.js';

const cluster = await startCluster({ config: CONFIG, nodes: 1 });
after(() => cluster.stop());
const standbys = [cluster.newNode(), cluster.newNode(), cluster.newNode()];
const [lead, ...followers] = standbys;

const recover = (node, ...options) => cluster.ctlOk('recover', '--config', node.writeConfig(), '--verify-later', ...options);
const bet = (id) => cluster.ok('provider', 'POST', '/v1/bets', money(id, 'ann', '20', { round: id }));
const accounts = () =>
  Promise.all(['ann/balances', 'ann/bonuses', 'bob/balances'].map((path) => cluster.ok('platform', 'GET', `/v1/players/${path}`)));
const reached = (node, seq) =>
  waitFor(`node ${node.id} at ${seq}`, async () => (await node.request('operator', 'GET', '/v1/cluster')).body.applied_seq >= seq);

test('two followers continue with what only the lead had', async (t) => {
  await cluster.addPlayer('ann', '10');
  await cluster.addPlayer('bob');
  const { seq } = await cluster.ok('platform', 'POST', '/v1/deposits', payment('d1', 'bob', '100'));
  for (const node of standbys) {
    await node.format('--join');
    node.start();
    await cluster.ctlOk('cluster', 'add', node.id, node.peerAddress, ...PATIENT);
    await reached(node, seq);
  }
  const first = follow(cluster, 'archive');
  t.after(first.kill);
  await Promise.all(followers.map((node) => node.kill()));

  const host = await addStaff(cluster, 'host', { scopes: ['bonuses'], allowance: [{ currency: 'EUR', amount: '1' }] });
  const boss = await addStaff(cluster, 'boss', { scopes: ['read', 'approve'] });
  const { approval } = await cluster.ok(host, 'POST', '/v1/bonuses', money('welcome', 'ann', '50', { wagering: 10, expires_s: 3600 }));
  await cluster.ok(boss, 'POST', `/v1/approvals/${approval}/approve`, { reason: 'a regular' });
  await cluster.ok('provider', 'POST', '/v1/bets', money('b0', 'bob', '70'));
  await cluster.ok('platform', 'POST', '/v1/chargebacks', payment('c1', 'bob', '100', { original: 'd1' }));
  const last = await bet('b1');
  const before = await accounts();
  assert.equal(before[2].balances[0].debt, '70.00000');
  await Promise.all([reached(lead, last.seq), holds(cluster, 'archive', last)]);
  await Promise.all([first, ...cluster.running].map((each) => each.kill()));

  const others = await Promise.all(followers.map(async (node) => /survivor: (--other) (\S+)/.exec(await recover(node)).slice(1)));
  await recover(lead, ...others.flat(), '--lead', '--closed', '--yes');
  for (const node of followers) await recover(node, '--follow', join(lead.dataDir, 'before-recovery/lead'), '--yes');
  await Promise.all(followers.map((node) => node.start().ready()));
  await cluster.ctlOk('cluster', 'open', ...PATIENT);

  assert.equal((await bet('b1')).replayed, true);
  assert.deepEqual(await accounts(), before);
  t.after(follow(cluster, 'archive').kill);
  await holds(cluster, 'archive', await bet('b2'));
  await lead.start().ready();
  await cluster.ctlOk('verify', '--replicas', '--endpoints', standbys.map(({ url }) => url).join(), ...PATIENT);
});

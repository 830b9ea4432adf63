// Readers of the ledger and of events, when a replaced cluster answers again.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { background, bet, started } from '../archive/support.js';
import { newSecret, startReceiver } from '../events/publisher.js';
import { BUILD } from '../support/cluster.js';
import { waitFor } from '../support/util.js';
import { assertFails, keepData, plan, restoreAll } from './support.js';

test('readers that have caught up with a generation never go back', async () => {
  const cluster = await started();
  const [node] = cluster.nodes;
  const secret = newSecret();
  const receiver = await startReceiver(cluster.basePort + 20, secret);
  after(() => receiver.stop());
  const hook = ['--webhook', receiver.url, '--secret-file', cluster.write('hook.secret', secret)];
  const publish = (directory, ...options) => cluster.ctl('publish', directory, ...hook, ...options);

  const rewind = ['--rewind', (await bet(cluster, 'ann')).at];
  await cluster.ctlOk('backup', 'night.bak');
  assert.equal((await publish('behind')).code, 0);
  await bet(cluster, 'ann');
  const lost = await bet(cluster, 'ann');
  assert.equal((await publish('ahead')).code, 0);
  await node.stop();
  const original = keepData(node);

  await restoreAll([cluster], await plan(cluster, 'night.bak'));
  for (const directory of ['behind', 'ahead']) assert.equal((await publish(directory, ...rewind)).code, 0);
  const { next } = await cluster.ok('platform', 'GET', '/v1/events?type=transaction.bet');
  await cluster.ctlOk('cluster', 'open');
  const { id } = await bet(cluster, 'alice');
  const exporter = background(`${BUILD}/florinctl`, ['export', '--follow'], { env: cluster.env });
  after(() => exporter.kill());
  await waitFor('the export', () => exporter.output.includes(id));

  await original();
  await node.start().ready();
  receiver.events = [];
  for (const directory of ['behind', 'ahead']) await assertFails(publish(directory, ...rewind), /a replaced cluster answers/);
  assert.deepEqual(receiver.events, []);
  const page = await cluster.request('platform', 'GET', `/v1/events?type=transaction.bet&after=${next}`);
  assert.equal(page.body.code, 'history_changed');
  await waitFor('the export to stop', () => /does not contain the exported entry/.test(exporter.output));
  assert.ok(!exporter.output.includes(lost.id));
});

// The kernel keeps a frozen node's connections open, but no node may count on that member.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';

import { startCluster } from './support/cluster.js';
import { waitFor } from './support/util.js';

const cluster = await startCluster();
const leader = await cluster.leader();
const [frozen, working] = cluster.nodes.filter((node) => node !== leader);
after(() => {
  frozen.process.kill('SIGCONT');
  return cluster.stop();
});

async function isConnected(observer) {
  const { body } = await observer.request('operator', 'GET', '/v1/cluster');
  return body.members.find(({ id }) => id === frozen.id).connected;
}

test('a voter that has only just frozen does not count towards a new majority', async () => {
  for (const node of [leader, working]) await waitFor('the member', () => isConnected(node));
  frozen.process.kill('SIGSTOP');
  await waitFor('the freeze', () => /^State:\tT/m.test(readFileSync(`/proc/${frozen.process.pid}/status`, 'utf8')));
  for (const [method, path] of [['POST', `${working.id}/demote`], ['DELETE', working.id], ['POST', `${leader.id}/demote`]]) {
    const { body } = await leader.request('operator', method, `/v1/cluster/members/${path}`);
    assert.equal(body.code, 'no_quorum', path);
  }
});

test('every node calls a frozen voter unreachable', async () => {
  for (const node of [leader, working]) {
    await waitFor('the silence', async () => !(await isConnected(node)), 30_000);
    assert.match((await node.request('operator', 'GET', '/metrics')).text, RegExp(`^florin_peer_connected\\{peer="${frozen.id}"\\} 0`, 'm'));
  }
});

test('the working voter can be neither removed nor demoted', async () => {
  for (const verb of ['remove', 'demote']) {
    const { code, stderr } = await cluster.ctl('--endpoint', leader.url, 'cluster', verb, working.id);
    assert.notEqual(code, 0);
    assert.match(stderr, /majority|quorum/);
  }
});

test('a node that starts later never calls it connected', async () => {
  await working.stop();
  await working.start().ready();
  assert.equal(await isConnected(working), false);
});

test('its free space does not count towards the majority that writes need', async () => {
  await working.stop();
  working.config.disk_reserve = '1TiB';
  working.start();
  await waitFor('the refusal of writes', async () => {
    const texts = await Promise.all([leader, working].map(async (node) => (await node.request('operator', 'GET', '/metrics')).text));
    return /^florin_writes_refused 1/m.test(texts.join(''));
  });
});

test('it is connected again once it runs', async () => {
  frozen.process.kill('SIGCONT');
  for (const node of [leader, working]) await waitFor('the member', () => isConnected(node));
});

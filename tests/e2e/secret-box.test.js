// Secret box keys in a cluster without shards.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { restore } from './archive/support.js';
import { bet, metric } from './shards/support.js';
import { startCluster } from './support/cluster.js';
import { addHmacKey, newBoxKey, restartWithKeys, signedPost } from './support/secrets.js';
import { waitFor } from './support/util.js';

const KEYS = 300; // more than one page of the query
const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
const [node] = cluster.nodes;
await cluster.addPlayer('alice', '1000');
const signers = [];
while (signers.length < KEYS) {
  const ids = Array.from({ length: 20 }, (_, i) => `k${signers.length + i}`);
  signers.push(...(await Promise.all(ids.map((id) => addHmacKey(cluster, id)))));
}
cluster.write('new.key', newBoxKey());
cluster.write('unrelated.key', newBoxKey());
await cluster.ctlOk('archive', 'archive');
const { seq: before } = (await cluster.ledger()).at(-1);
await cluster.ok('provider', 'POST', '/v1/bets', bet('alice'));

test('a node with the wrong key says so', async () => {
  assert.match(await cluster.ctlOk('secret-box', 'status'), /\b300\b/);
  await restartWithKeys(node, 'new.key');
  await waitFor('the metric', async () => (await metric(node, 'florin_secrets_undecryptable')) === KEYS);
  const { code, stdout, stderr } = await cluster.ctl('secret-box', 'reencrypt');
  assert.equal(code, 1);
  assert.match(stderr, /cannot decrypt: 300, first key k0/);
  assert.doesNotMatch(stdout, /can be removed/);
  await cluster.ctlOk('key', 'disable', 'k0');
  await waitFor('a disabled key not to count', async () => (await metric(node, 'florin_secrets_undecryptable')) === KEYS - 1);
  await cluster.ctlOk('key', 'enable', 'k0');
});

test('every secret is re-encrypted, whichever of several keys it needs', async () => {
  await restartWithKeys(node, 'new.key', 'unrelated.key\nsecret_box_accept_file = box.key');
  const { keys } = JSON.parse(await cluster.ctlOk('secret-box', 'reencrypt', '--json', '--timeout', '90s'));
  assert.deepEqual(keys.map((key) => [key.secrets, key.needed]), [[KEYS, true], [0, false], [0, false]]);
  await restartWithKeys(node, 'new.key');
  for (const signer of [signers[0], signers[99], signers.at(-1)]) {
    await waitFor('a bet', async () => (await signedPost(node, signer, '/v1/bets', bet('alice'))).status === 200);
  }
  assert.equal((await cluster.ok('auditor', 'GET', '/v1/secret-box')).undecryptable, 0);
});

test('a point of an archive from before the rotation opens with the retained key', async () => {
  await cluster.ctlOk('archive', 'archive');
  await restore(cluster, 'archive', '--to-seq', String(before));
  assert.equal((await cluster.ok('auditor', 'GET', '/v1/secret-box')).undecryptable, KEYS);
  await restartWithKeys(node, 'new.key', 'box.key');
  assert.match(await cluster.ctlOk('secret-box', 'reencrypt', '--timeout', '90s'), /can be removed/);
});

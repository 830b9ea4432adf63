// Rotating secret_box_file on every node of two shards.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { copyFileSync } from 'node:fs';
import { after, test } from 'node:test';

import { createCluster } from '../support/cluster.js';
import { Hub88 } from '../support/providers/hub88.js';
import { Stripe, payment } from '../support/providers/stripe.js';
import { addHmacKey, newBoxKey, restartWithKeys, signedPost } from '../support/secrets.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { restoreInto } from './restoring.js';
import { bet, metric } from './support.js';

const site = await startShards(1, { nodes: 1 });
after(() => site.stop());
const { home } = site;
const s2 = await site.addShard('s2', await site.startCandidate({ nodes: 2 }));
const players = ['of-home', 'of-s2'];
for (const shard of ['home', 's2']) await site.addPlayer(`of-${shard}`, shard, '100000');
const newKey = newBoxKey();
for (const cluster of [home, s2]) cluster.write('new.key', newKey);

// Five secrets: two keys, a disabled key, and a dialect's present and previous secret.
const signers = [await addHmacKey(home, 'first'), await addHmacKey(home, 'second')];
const disabled = await addHmacKey(home, 'disabled');
await home.ctlOk('key', 'disable', 'disabled');
const previous = await new Stripe(home).create();
const stripe = new Stripe(home, previous.id);
await stripe.update({ dialect: { secret: stripe.secret } });
await new Hub88(home).create(); // its public key is stored in the clear
await home.ctlOk('backup', 'old.backup', '--shard', 'home');

/** An election may delay a request on a busy machine. Any other failure is final. */
async function expectServed(request) {
  const { status, text } = await waitFor('a final response', async () => {
    const response = await request();
    return (response.status < 503 || /secret/.test(response.text)) && response;
  });
  assert.equal(status, 200, text);
}

async function expectAllServed() {
  for (const node of site.nodes) {
    for (const player of players) {
      for (const signer of signers) {
        await expectServed(() => signedPost(node, signer, '/v1/bets', bet(player)));
      }
      for (const gateway of [stripe, previous]) {
        gateway.cluster = { running: [node] };
        await expectServed(() => gateway.attempt('webhook', payment(randomUUID(), player, 100)));
      }
    }
  }
}

async function roll(nodes, file, accepted) {
  for (const node of nodes) {
    await restartWithKeys(node, file, accepted);
    await expectAllServed();
  }
}

const status = (holds) =>
  waitFor('the nodes to report', async () => {
    const body = await s2.ok('auditor', 'GET', '/v1/secret-box');
    return holds(body) && body;
  });

test('a new key is distributed, and the status tells when every node has it', async () => {
  await roll(site.nodes.slice(0, -1), 'box.key', 'new.key');
  const partly = await status(({ keys, consistent }) => keys.length === 2 && consistent);
  assert.deepEqual(partly.keys.map((key) => key.on_every_node), [true, false]);
  await roll(site.nodes.slice(-1), 'box.key', 'new.key');
  await status(({ keys }) => keys[1]?.on_every_node);
});

test('nothing is re-encrypted while a node of any shard encrypts with the old key', async () => {
  await roll(site.nodes.slice(0, -1), 'new.key', 'box.key');
  signers.push(await addHmacKey(home, 'under-the-new-key'));
  await status(({ keys }) => keys.some((key) => key.encrypting_nodes === 2));
  const { body } = await home.request('operator', 'POST', '/v1/secret-box/reencrypt');
  assert.equal(body.code, 'secret_box_mismatch');
  assert.match(body.detail, /^Node 2 of shard s2 does not encrypt with key [0-9a-f]{16}/);
  await roll(site.nodes.slice(-1), 'new.key', 'box.key');
});

test('after re-encryption the old key can go', async () => {
  const { keys } = await status(({ keys }) => keys[0].encrypting_nodes === 3);
  assert.deepEqual(keys.map((key) => [key.secrets, key.needed]), [[1, true], [5, true]]);
  const output = await s2.ctlOk('secret-box', 'reencrypt', '--timeout', '90s');
  assert.match(output, new RegExp(`Key ${keys[1].id} can be removed`));
  assert.match(await home.ctlOk('secret-box', 'reencrypt'), /re-encrypted: 0/);
  await home.ctlOk('key', 'enable', 'disabled');
  signers.push(disabled);
  await roll(site.nodes, 'new.key', undefined);
  const final = await status(({ keys }) => keys.length === 1);
  assert.deepEqual([final.keys[0].secrets, final.consistent], [6, true]);
  const { actions } = await home.ok('auditor', 'GET', '/v1/audit?shard=home');
  const subjects = actions.filter(({ call }) => call === 'secret_reencrypt').map((a) => a.subject);
  assert.deepEqual(new Set(subjects), new Set(['first', 'second', 'disabled', stripe.id]));
  await home.ctlOk('verify');
});

test('an older backup says that it lacks its key, and opens with the retained one', async (t) => {
  const copy = await createCluster({ nodes: 1, config: { operator_key_file: undefined } });
  t.after(() => copy.stop());
  const [node] = copy.nodes;
  copy.keys = home.keys;
  copy.write('box.key', newKey);
  copyFileSync(home.path('old.backup'), copy.path('backup'));
  await restoreInto(copy, copy.path('backup'), ['--drill']);
  await waitFor('the metric', async () => (await metric(node, 'florin_secrets_undecryptable')) === 3);
  assert.match(node.log(), /level=error.*cannot decrypt stored secrets.*count=3 first="key first".*secret_box_accept_file/);
  assert.match((await signedPost(node, signers[0], '/v1/bets', bet('of-home'))).text, /503.*cannot decrypt/);
  await waitFor("the request's log line", () => /request failed.*why=".*cannot decrypt/.test(node.log()));

  await restartWithKeys(node, 'box.key', home.path('box.key'));
  await expectServed(() => signedPost(node, signers[0], '/v1/bets', bet('of-home')));
});

test('a node that skipped the first step still reaches the shards that lack its key', async () => {
  home.write('third.key', newBoxKey());
  await roll(home.nodes, 'third.key', 'new.key');
  await status(({ consistent }) => !consistent);
  const { code, stderr } = await home.ctl('secret-box', 'status');
  assert.equal(code, 1);
  assert.match(stderr, /a node lacks a key that is needed/);
});

// `ledger save`, `ledger compare` and `ledger --verify` over several pages. restore/divergence.test.js has a real recovery.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';

import { BUILD, startCluster } from '../support/cluster.js';
import { startRelay } from '../support/relay.js';
import { run } from '../support/util.js';
import { book } from './support.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
await cluster.addPlayer('alice', '5000');
const metadata = { 'k"\\': 'é 😀 "\\/', empty: '' };
await book(cluster, 2200, (i) => ({ type: 'bet', id: `b${i}`, player: 'alice', currency: 'EUR', amount: '1', metadata }));
await cluster.ctlOk('ledger', 'save', 'told.jsonl', '--from', 1);
const ledger = await cluster.ledger();
const lines = (entries) => entries.map((entry) => `${JSON.stringify(entry)}\n`).join('');

/** The entries are numbered again, and those from `changedAt` on get other hashes. */
async function compare(entries, changedAt) {
  const told = entries.map((entry, i) => ({ ...entry, seq: i + 1, hash: i < changedAt ? entry.hash : 'other' }));
  const found = JSON.parse(await cluster.ctlOk('--json', 'ledger', 'compare', cluster.write('edited.jsonl', lines(told))));
  assert.equal(found.agreed_seq, changedAt);
  return found.differences.map(({ action, id }) => `${action} ${id}`);
}

test('the saved file and the export have each entry as compact JSON', async () => {
  assert.equal(readFileSync(cluster.path('told.jsonl'), 'utf8'), lines(ledger));
  assert.equal(await cluster.ctlOk('export', '--format', 'jsonl'), lines(ledger));
});

test('equal ledgers have no difference, nor have the same transactions in another order', async () => {
  assert.deepEqual(await compare(ledger, ledger.length), []);
  assert.deepEqual(await compare([...ledger.slice(0, 5), ...ledger.slice(5).reverse()], 5), []);
});

test("the file's differences come first, and each part is in its ledger's order", async () => {
  const told = structuredClone(ledger).filter(({ id }) => id !== 'b999' && id !== 'b1000');
  told[9].postings[0].credit = 'provider:other';
  told[1500].id = 'a-lost';
  told.push(ledger[3], { ...ledger[4], id: 'refused', outcome: 'insufficient_funds' });
  assert.deepEqual(await compare(told, 9), ['correct b8', 'resend a-lost', 'resend b2', 'reconcile b999', 'reconcile b1000', 'reconcile b1501']);
});

test('the ledger may be longer than the file', async () => {
  assert.deepEqual(await compare(ledger.slice(0, -2), ledger.length - 2), ['reconcile b2198', 'reconcile b2199']);
});

test('a page that is changed, ambiguous or cut off does not verify', async (t) => {
  let edit;
  const relay = await startRelay(cluster.nodes[0], async ({ url }, forward) => {
    const { status, text } = await forward();
    return { status, bytes: url.includes('from=1001') ? edit(text) : text };
  });
  t.after(() => relay.close());
  for (const [from, to, message] of [
    ['"empty":""', '"empty":"x"', /seq 1001 .*the content was changed/],
    ['"hash":', '"amount":"2.00000","hash":', /duplicate key/],
    [/"hash":"\w+/, (text) => `"hash":"${text.slice(8).toUpperCase()}`, /lower-case hex/],
    ['"next":2001', '"next":1001', /does not continue/],
    ['"next":2001', '"next":"2001"', /does not continue/],
    [/}$/, '', /no list "entries"/],
  ]) {
    edit = (text) => text.trim().replace(from, to);
    const { code, stderr } = await cluster.ctl('ledger', '--verify', '--endpoints', relay.url);
    assert.notEqual(code, 0, String(from));
    assert.match(stderr, message);
  }
});

test('a failure of the temporary files is neither a broken ledger nor a result', async () => {
  const env = { ...cluster.env, FLORIN_KEY: cluster.keys.operator };
  // Enough that the sorters leave memory, which takes 4 MiB.
  await book(cluster, 150_000, (i) => ({ type: 'win', id: `w${i}`, player: 'alice', currency: 'EUR', amount: '0' }));
  for (const command of ['ledger --verify', 'ledger compare told.jsonl']) {
    const { code, stdout, stderr } = await run('bash', ['--norc', '-c', `trap '' XFSZ; ulimit -f 1; exec ${BUILD}/florinctl --json ${command}`], { cwd: cluster.dir, env });
    assert.match(stderr, /temporary files: .*free space or set TMPDIR/, command);
    assert.deepEqual([code, stdout], [3, ''], command);
  }
});

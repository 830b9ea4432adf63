// A reader of GET /v1/log, written from docs/internals/formats.md.
import assert from 'node:assert/strict';

function decodePage(bytes) {
  assert.equal(bytes.toString('latin1', 0, 8), 'florlog\n');
  assert.equal(bytes.readUInt32LE(8), 1);
  const u64 = (at) => Number(bytes.readBigUInt64LE(at));
  const entries = [];
  for (let at = 104; at < bytes.length; ) {
    const end = at + 20 + bytes.readUInt32LE(at + 16);
    entries.push({ index: u64(at), term: u64(at + 8), payload: bytes.subarray(at + 20, end) });
    at = end;
  }
  assert.equal(entries.length, bytes.readUInt32LE(12));
  const cluster = bytes.toString('latin1', 16, 80).replace(/\0+$/, '');
  return { cluster, after: u64(80), commit: u64(88), current: bytes[96] === 1, entries };
}

/** The response of one node. `query` is an object. */
export const requestLog = (node, query) =>
  node.request('operator', 'GET', `/v1/log?${new URLSearchParams(query)}`);

export async function readPage(node, query) {
  const response = await requestLog(node, query);
  assert.equal(response.status, 200, response.text);
  return decodePage(response.bytes);
}

/** The pages up to the node's commit index. */
export async function readPages(node, query) {
  const pages = [];
  for (let { after } = query; ; ) {
    const page = await readPage(node, { ...query, after });
    pages.push(page);
    after += page.entries.length;
    if (after >= page.commit) return pages;
  }
}

/** Grows the log by resending large bets of alice. A batch is about a quarter of a megabyte. */
export async function fillLog(cluster, megabytes) {
  const metadata = { text: 'x'.repeat(900) };
  const bet = { type: 'bet', player: 'alice', currency: 'EUR', amount: '0.00001', metadata };
  const transactions = Array.from({ length: 250 }, (_, i) => ({ ...bet, id: `fill-${i}` }));
  for (let i = 0; i < 4 * megabytes; i++) {
    await cluster.ok('provider', 'POST', '/v1/batches', { transactions });
  }
}

/** The value of a metric without labels. */
export async function metric(node, name) {
  const { text } = await node.request('operator', 'GET', '/metrics');
  return Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(text)[1]);
}

// The checklist must find a wrong wallet. A proxy in front of a real node adds one defect at a time.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { after, describe, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { send } from '../support/http.js';
import { Beexar } from '../support/providers/beexar.js';
import { runChecklist } from '../support/providers/checklist.js';
import { Evolution } from '../support/providers/evolution.js';
import { Hub88 } from '../support/providers/hub88.js';
import { Slotegrator } from '../support/providers/slotegrator.js';
import { Stripe } from '../support/providers/stripe.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());

const clients = await Promise.all(
  [Hub88, Evolution, Slotegrator, Beexar, Stripe].map((Dialect) => new Dialect(cluster).create()),
);
const [hub88, evolution, slotegrator, beexar, stripe] = clients;

/** `wallet` gets { body, forward, resign } and resolves to the response, { status, text }. */
async function check(client, wallet) {
  const proxy = createServer(async (request, response) => {
    const { url, headers } = request;
    const body = await text(request);
    const forward = () => send(cluster.nodes[0].url, 'POST', url, { body, headers });
    const resign = (changed) => client.post(/^\/.\/[^/]+\/([^?]*)/.exec(url)[1], changed);
    const result = await wallet({ body, forward, resign });
    response.writeHead(result.status).end(result.text);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  try {
    const { dialect } = await cluster.ok('operator', 'GET', `${client.collection}/${client.id}`);
    const url = `http://127.0.0.1:${proxy.address().port}${dialect.path}`;
    return await runChecklist(client, '--url', url);
  } finally {
    proxy.close();
  }
}

const replacing = (pattern, replacement) => async ({ forward }) => {
  const response = await forward();
  return { ...response, text: response.text.replace(pattern, replacement) };
};

/** Books a repeated request under new ids. `ids` matches them, the transaction's id first. */
function forgetful(ids) {
  const seen = new Set();
  return async ({ body, forward, resign }) => {
    const id = body.match(ids)?.[0];
    if (seen.has(id)) return resign(body.replace(ids, () => randomUUID()));
    if (id) seen.add(id);
    return forward();
  };
}

const IDS = new Map([
  [hub88, /(?<="transaction_uuid":")[^"]+/g],
  [evolution, /(?<="transaction":{"id":"|"refId":")[^"]+/g],
  [slotegrator, /(?<=&transaction_id=)[^&]+/g],
  [beexar, /(?<="id_provider":")[^"]+/g],
  [stripe, /(?<="object":{"id":")[^"]+/g],
]);

const acknowledging = async ({ forward }) => ({ ...(await forward()), status: 200 });

const DEFECTS = [
  [hub88, replacing(/("balance":\d+)000/, '$1'), /balance: .* 0\.005, expected 5\n/],
  [hub88, replacing('request_uuid', 'uuid'), /balance: .*request_uuid/],
  [hub88, replacing('TOKEN_EXPIRED', 'INVALID_TOKEN'), /expired token: .*got RS_ERROR_INVALID_TOKEN/],
  [hub88, replacing('RS_OK', `\\u001b[2J${'é'.repeat(999)}`), /balance: .*got '\[2J\?+\n/],
  [hub88, () => ({ status: 404, text: '<html>' }), /balance: .*HTTP 404/],
  [hub88, () => ({ status: 200, text: ' '.repeat(2 ** 21) }), /balance: .*at most 1 MiB/],
  [evolution, replacing(/3\.850*/, '3.8499999999999999'), /normal round: .* 3\.84999, expected 3\.85/],
  [hub88, acknowledging, /bad signature: .*expected a retryable error/],
  [evolution, acknowledging, /bad signature: .*expected a retryable error/],
  [evolution, replacing('FINAL_ERROR_ACTION_FAILED', 'OK'), /rollback before bet: late bet/],
  [slotegrator, replacing(/("balance":)([\d.]+)/, '$1"$2"'), /balance: .*as a number/],
  [slotegrator, replacing(/(?<=transaction_id":")/, () => randomUUID()), /duplicates: .*id changed/],
  [beexar, replacing('bonus_amount', 'bonus'), /normal round: .*bonus_amount/],
  [beexar, replacing('"100"', '"105"'), /insufficient funds: .*expected 100, got 105/],
  [stripe, () => ({ status: 200, text: '' }), /payment and refunds: .*ledger has the balance 0,/],
  [stripe, acknowledging, /refund before payment: .*expected a retryable error/],
];

// Each run has its own player and proxy, and those of Slotegrator mostly wait for delayed responses.
describe('the checklist', { concurrency: 4 }, () => {
  for (const client of clients) {
    const { name } = client.dialect;

    test(`${name}: a wallet that accepts any signature fails that check alone`, async () => {
      const { code, failed } = await check(client, ({ body, resign }) => resign(body));
      assert.deepEqual([code, failed], [1, ['bad signature']]);
    });

    test(`${name}: a wallet that books repeats fails`, async () => {
      const { failed } = await check(client, forgetful(IDS.get(client)));
      assert.ok(failed.includes('duplicates') && failed.includes('concurrent retries'), `${failed}`);
    });
  }

  for (const [client, wallet, line] of DEFECTS) {
    test(`${client.dialect.name}: reports ${line}`, async () => {
      const report = await check(client, wallet);
      assert.match(report.text, RegExp(`FAIL  ${line.source}`));
      assert.deepEqual([report.code, report.ok], [1, false]);
    });
  }

  test('a correct wallet passes when responses are lost', async () => {
    const reports = clients.map((client) => {
      let count = 0;
      return check(client, async ({ forward }) => {
        const response = await forward();
        return count++ % 5 === 0 ? { status: 502, text: '' } : response;
      });
    });
    for (const report of await Promise.all(reports)) assert.equal(report.code, 0, report.text);
  });
});

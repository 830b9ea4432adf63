// Helpers of the doctor's tests.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';

import { send } from '../support/http.js';
import { waitFor } from '../support/util.js';

/** One run. Resolves to the JSON result, after checking that the exit code agrees with it. */
export async function doctor(cluster, ...args) {
  const { code, stdout, stderr } = await cluster.ctl('doctor', '--json', ...args);
  assert.ok(stdout, stderr);
  const result = JSON.parse(stdout);
  assert.equal(result.ok, result.findings.every(({ severity }) => severity !== 'problem'));
  assert.equal(code, result.ok ? 0 : 1, stderr);
  for (const { text, remedy } of result.findings) assert.ok(text && remedy);
  return result;
}

/**
 * Waits until the findings are exactly one for each pattern, apart from those that match `usual`.
 * A pattern is matched against "SEVERITY CHECK SHARD: TEXT".
 */
export function finds(cluster, patterns, { args = [], usual = /^$/ } = {}) {
  return waitFor(`the findings ${patterns.join(', ')}`, async () => {
    const result = await doctor(cluster, ...args);
    const lines = result.findings
      .map(({ severity, check, shard = '-', text }) => `${severity} ${check} ${shard}: ${text}`)
      .filter((line) => !usual.test(line));
    assert.ok(lines.length === patterns.length && patterns.every((p) => lines.some((line) => p.test(line))), lines.join('\n'));
    return result;
  }, 45_000);
}

/** A proxy for one node. `edit(path, body)` may change a JSON response, or return another status. */
export async function startProxy(t, node, edit) {
  const server = createServer(async (request, response) => {
    const key = request.headers.authorization?.replace('Bearer ', '');
    const { status, headers, body, text } = await send(node.url, request.method, request.url, { key });
    response.writeHead(edit(request.url, body, request.method) ?? status, { 'florin-node': headers['florin-node'] });
    response.end(body ? JSON.stringify(body) : text);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return `http://127.0.0.1:${server.address().port}`;
}

export async function restart(node, config) {
  await node.stop();
  Object.assign(node.config, config);
  await node.start().ready();
}

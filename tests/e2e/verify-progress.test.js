// florinctl shows a node's progress only on a terminal. A real verification that lasts long enough
// needs a large ledger, so a stub stands in for the node.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { test } from 'node:test';

import { BUILD } from './support/cluster.js';
import { run } from './support/util.js';

const FLORINCTL = join(BUILD, 'florinctl');
const RESULT = '{"verified":true,"seq":7}';

// The stub finishes its verification after `polls` requests for its status.
async function verify(program, args, polls) {
  let pending;
  const server = createServer((request, response) => {
    response.setHeader('Content-Type', 'application/json');
    if (request.url === '/v1/verify') pending = response;
    else response.end('{"verify_percent":42}');
    if (request.url === '/v1/cluster') polls -= 1;
    if (polls === 0) pending?.end(RESULT);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const env = {
    FLORIN_ENDPOINTS: `http://127.0.0.1:${server.address().port}`,
    FLORIN_KEY: `stub.${'0'.repeat(64)}`,
  };
  const result = await run(program, args, { env });
  server.close();
  assert.equal(result.code, 0, result.stderr);
  return result;
}

test('a terminal shows the progress, and then only the result', async () => {
  const { stdout } = await verify('script', ['-qec', `'${FLORINCTL}' verify`, '/dev/null'], 2);
  assert.match(stdout, /verifying: \d+ s, 42 %/);
  assert.match(stdout.split('\r\u001b[K').at(-1), /^verified/);
});

test('a pipe gets only the result', async () => {
  const { stdout, stderr } = await verify(FLORINCTL, ['--json', 'verify'], 0);
  assert.deepEqual(JSON.parse(stdout), JSON.parse(RESULT));
  assert.equal(stderr, '');
});

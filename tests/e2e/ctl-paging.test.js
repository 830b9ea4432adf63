// florinctl fills a page from short responses. A real node gives one only after 50,000 rows that
// do not match, so a stub stands in for it.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { test } from 'node:test';

import { BUILD } from './support/cluster.js';
import { run } from './support/util.js';

async function list(command, pages) {
  const queries = [];
  const server = createServer((request, response) => {
    queries.push(request.url.split('?')[1]);
    response.setHeader('Content-Type', 'application/json').end(JSON.stringify(pages.shift()));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const env = {
    FLORIN_ENDPOINTS: `http://127.0.0.1:${server.address().port}`,
    FLORIN_KEY: `stub.${'0'.repeat(64)}`,
  };
  const result = await run(join(BUILD, 'florinctl'), ['--json', ...command.split(' ')], { env });
  server.close();
  assert.equal(result.code, 0, result.stderr);
  return { page: JSON.parse(result.stdout), queries };
}

test('a list continues until it has --limit rows', async () => {
  const { page, queries } = await list('withdrawal list --status pending --limit 2 --after 00', [
    { withdrawals: [], next: '01' },
    { withdrawals: [{ id: 'a' }], next: '02' },
    { withdrawals: [{ id: 'b' }], next: '03' },
  ]);
  assert.deepEqual(page, { withdrawals: [{ id: 'a' }, { id: 'b' }], next: '03' });
  assert.equal(queries[2], 'limit=1&status=pending&after=02');
});

test('a history continues to its end', async () => {
  const { page, queries } = await list('history ann --type deposit', [
    { transactions: [], next: 7 },
    { transactions: [{ id: 'a' }], next: null },
  ]);
  assert.deepEqual(page, { transactions: [{ id: 'a' }], next: null });
  assert.equal(queries[1], 'limit=100&type=deposit&before=7');
});

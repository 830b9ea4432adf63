// A lookup by id must not take the end of its search for the end of the ledger.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { book } from './files/support.js';
import { startCluster } from './support/cluster.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());

test('an id that more players have than one search reads is not called unknown', async () => {
  const players = Array.from({ length: 25_100 }, (_, i) => `p${i}`);
  await cluster.ctlOk('import', 'players', cluster.write('players.csv', ['player', ...players, ''].join('\n')));
  for (const id of ['counting', 'other']) await cluster.ok('operator', 'POST', '/v1/providers', { id, ids_scope: 'player', require_session: false });
  const key = await cluster.addKey('counting', 'provider');
  await book(cluster, players.length, (i) => ({ type: 'win', id: '1', player: players[i], currency: 'EUR', amount: '0' }), key);
  const { body } = await cluster.request('auditor', 'GET', '/v1/transactions/1?provider=other');
  assert.match(body.detail, /Add `player`, and `provider` or `gateway`/);
});

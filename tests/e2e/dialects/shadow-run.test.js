// Follows docs/integrating/shadow-run.md on two shards. Another cluster plays the old wallet.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { send } from '../support/http.js';
import { ALL_GAMES } from '../support/providers/games.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';

const old = await startCluster({ nodes: 1 });
after(() => old.stop());
const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const shadow = site.home;

/** The calls that the old wallet has answered, byte for byte and in its order. */
const queue = [];
const deliver = ({ nodes }, { method, url, ...rest }) => send(nodes[0].url, method, url, rest);
const front = createServer(async (request, response) => {
  const { method, url, headers } = request;
  const call = { method, url, headers, body: await buffer(request) };
  const { status, bytes } = await deliver(old, call);
  queue.push(call);
  response.writeHead(status, { 'content-type': 'application/json' }).end(bytes);
}).listen(0, '127.0.0.1');
await once(front, 'listening');
after(() => front.close().closeAllConnections());

async function mirror(client) {
  for (const call of queue.splice(0)) {
    await waitFor('a final response of the shadow', async () => !client.isRetryable(await deliver(shadow, call)));
  }
}

async function balancesOf(cluster) {
  const { rows } = await waitFor('the report', () => cluster.ok('platform', 'GET', '/v1/reports/players?currency=EUR'));
  return Object.fromEntries(rows.map(({ player, closing }) => [player, closing]));
}

for (const [name, game] of Object.entries(ALL_GAMES)) {
  test(`${name}: the shadow books the mirrored calls, and reconcile finds the one that was withheld`, async () => {
    const client = new game.Client({ running: [{ url: `http://127.0.0.1:${front.address().port}` }] }, name);
    const provider = { id: name, dialect: client.dialect, require_session: true };
    for (const cluster of [old, shadow]) await cluster.ok('operator', 'POST', '/v1/providers', provider);
    const prefixes = name === 'evolution' ? { bet: '', win: 'C', rollback: '' } : { bet: '', win: 'W', rollback: 'R' };
    const exported = ['id,type,player,currency,amount'];
    const play = async (type, wallet, id, cents) => {
      assert.ok(game.accepted(await game[type](client, wallet, id, cents)), `${type} ${id}`);
      exported.push([prefixes[type] + id, type, wallet.player, 'EUR', (cents / 100).toFixed(2)].join());
    };
    const reconcile = async () => {
      const { stdout } = await shadow.ctl('reconcile', '--provider', name, shadow.write('old.csv', exported.join('\n')), '--json');
      return JSON.parse(stdout).differences.map(({ kind, id }) => `${kind} ${id}`);
    };

    let wallet;
    for (const shard of ['home', 's2']) {
      const session = { player: `${name}-${shard}`, provider: name, game: 'slot', currency: 'EUR' };
      await old.addPlayer(session.player, '100');
      await site.addPlayer(session.player, shard, '100');
      wallet = { ...session, token: (await old.ok('platform', 'POST', '/v1/sessions', session)).token };
      await shadow.ok('platform', 'POST', '/v1/sessions', wallet);
      for (const round of [1, 2, 3]) await play('bet', wallet, `${shard}-${round}`, 10_00);
      await play('win', wallet, `${shard}-1`, 25_00);
      await play('rollback', wallet, `${shard}-2`, 10_00);
      await mirror(client);
    }
    await play('win', wallet, 's2-3', 7_00);
    queue.length = 0;
    assert.deepEqual(await reconcile(), [`missing_in_ledger ${prefixes.win}s2-3`]);
    assert.equal((await balancesOf(shadow))[wallet.player], '105.00000');

    await game.win(client, wallet, 's2-3', 7_00); // the provider repeats the call
    await mirror(client);
    assert.deepEqual(await reconcile(), []);
    const balances = await balancesOf(shadow);
    assert.deepEqual(balances, await balancesOf(old));
    assert.equal(balances[wallet.player], '112.00000');
  });
}

// What staff and operators do during the soak test, beside the demo's bets.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

import { seededRandom, waitFor } from '../e2e/support/util.js';

const DAY_MS = 86_400_000;
const REFUSALS_MAX = 90;

const READS = [
  '/v1/players?limit=50', '/v1/players/PLAYER', '/v1/players/PLAYER/balances', '/v1/players/PLAYER/timeline',
  '/v1/players/PLAYER/transactions', '/v1/players/PLAYER/bonuses', '/v1/search?q=PLAYER',
  '/v1/sessions?player=PLAYER', '/v1/withdrawals', '/v1/approvals', '/v1/held-wins', '/v1/audit?shard=SHARD',
  '/v1/providers/hub88/requests', '/v1/cluster', '/v1/reports/ggr?PERIOD&group_by=game',
  '/v1/reports/liability?PERIOD', '/v1/reports/exceptions?PERIOD', '/v1/reports/players?PERIOD&format=csv',
];
const DOWNLOADS = [
  '/v1/backup?shard=SHARD', '/v1/ledger?shard=SHARD&limit=1000', '/v1/reports/players?PERIOD&format=xlsx',
  '/v1/reports/statement?PERIOD&player=PLAYER&currency=EUR&format=csv',
];
const STREAMS = ['/v1/ledger/stream?player=PLAYER', '/v1/ledger/stream?shard=SHARD&from=1', '/v1/events/stream?shard=SHARD'];

/** @type {(days: number) => string} */
const dateIn = (days) => new Date(Date.now() + days * DAY_MS).toISOString().slice(0, 10);

/** @type {(shard: [string, object]) => Promise<void>} Each node leads in turn. */
async function changeLeader([shard, cluster]) {
  const next = cluster.nodes[(await cluster.leader()).id % cluster.nodes.length];
  await waitFor(`node ${next.id} to lead`, async () => {
    await cluster.ctlOk('cluster', 'transfer', next.id, '--shard', shard);
    return (await cluster.leader()) === next;
  });
}

/**
 * @param {import('../e2e/support/shards.js').Deployment} site With the demo's players.
 * @returns {{name: string, pauseMs: number, act: () => Promise<unknown>}[]}
 */
export function visitors(site) {
  const random = seededRandom(1);
  const clusters = Object.values(site.shards);
  const draw = (paths) => random.pick(paths)
    .replace('PLAYER', `player-${1001 + random.int(40)}`)
    .replace('SHARD', random.pick(Object.keys(site.shards)))
    .replace('PERIOD', `from=${dateIn(-1)}&to=${dateIn(1)}`);

  // Leaves the body unread, and then closes or resets the connection.
  async function abandon(url, afterMs) {
    const headers = { authorization: `Bearer ${site.home.keys.operator}` };
    const request = get(url, { headers, agent: false });
    const [response] = await once(request, 'response');
    if (response.statusCode !== 200) {
      const problem = (await response.toArray()).join('');
      assert.ok([503, 504].includes(response.statusCode), `GET ${url}: ${problem}`);
      return false;
    }
    await sleep(afterMs);
    if (random.int(2) === 0 && !response.complete) request.socket.resetAndDestroy();
    request.on('error', () => {}).destroy();
    return true;
  }

  // A node that has leaked its seats for downloads or streams refuses for ever.
  async function abandonOne(paths, afterMs) {
    const [node, path] = [random.pick(site.nodes), draw(paths)];
    for (let refusals = 0; !(await abandon(node.url + path, afterMs)); refusals++) {
      assert.ok(refusals < REFUSALS_MAX, `${node.url} keeps refusing ${path}`);
      await sleep(1000);
    }
  }

  return [
    { name: 'reads', pauseMs: 200, act: () => random.pick(clusters).ok('operator', 'GET', draw(READS)) },
    { name: 'abandoned downloads', pauseMs: 1500, act: () => abandonOne(DOWNLOADS, random.pick([0, 200])) },
    { name: 'abandoned streams', pauseMs: 500, act: () => abandonOne(STREAMS, random.int(2000)) },
    { name: 'changes of both leaders', pauseMs: 15_000, act: () => Promise.all(Object.entries(site.shards).map(changeLeader)) },
  ];
}

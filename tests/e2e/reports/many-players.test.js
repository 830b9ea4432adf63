// `thresholds` and `dormant` ask the main loop about many players at once. due-diligence.test.js checks their rules.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { book } from '../files/support.js';
import { DAY_S, fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { allRows } from './support.js';

const cluster = await createCluster({ nodes: 1 });
after(() => cluster.stop());
const [node] = cluster.nodes;
const clock = fakeClock(cluster, -40 * DAY_S);
await cluster.start();
await cluster.seed();

const named = (prefix) => Array.from({ length: 600 }, (_, i) => `${prefix}${String(i).padStart(3, '0')}`);
const [old, fresh] = [named('old'), named('new')];
const importAll = (ids) => cluster.ok('platform', 'POST', '/v1/imports/players', { players: ids.map((id) => ({ id, currency: 'EUR', balance: '50' })) });
const firstDay = clock.now().slice(0, 10);
await importAll(old);
await book(cluster, old.length, (i) => ({ type: 'bet', id: `b${i}`, player: old[i], currency: 'EUR', amount: '10' }));
await clock.advance(40 * DAY_S);
await importAll(fresh);
// The search for this player's last bet takes several queries, in the middle of a batch.
await book(cluster, 2100, (i) => ({ type: 'win', id: `w${i}`, player: 'old300', currency: 'EUR', amount: '0.001' }));
await cluster.ok('platform', 'POST', '/v1/sessions', { player: 'old301', provider: 'demo', game: 'slots' });
const checked = ['old000', 'old255', 'old256', 'old599'];
for (const player of checked) await cluster.ok('platform', 'POST', `/v1/players/${player}/notes`, { id: 'c', kind: 'check' });

const reads = async () => Number(/^florin_reads_total (\d+)/m.exec((await node.request('operator', 'GET', '/metrics')).text)[1]);
const REPORTS = {
  dormant: [{ days: 30 }, old.filter((player) => player !== 'old301')],
  thresholds: [{ measure: 'loss', amount: '5', currency: 'EUR', from: firstDay, to: clock.now().slice(0, 10) }, old],
};

for (const [name, [query, players]] of Object.entries(REPORTS)) {
  test(`${name} lists each player once, with the player's own check, in pages of any size`, async () => {
    for (const limit of [97, 256, 1000]) {
      assert.deepEqual((await allRows(node, name, { ...query, limit })).map(({ player }) => player), players);
      const unchecked = await allRows(node, name, { ...query, limit, unchecked: true });
      assert.deepEqual(unchecked.map(({ player }) => player), players.filter((player) => !checked.includes(player)));
    }
  });

  test(`${name} needs far fewer queries than rows`, async () => {
    await allRows(node, name, { ...query, limit: 1000 }); // the reports have caught up
    const before = await reads();
    await allRows(node, name, { ...query, limit: 1000 });
    const count = (await reads()) - before;
    assert.ok(count < players.length / 2, `${count} queries`);
  });
}

// The bytes of a backup have no text that was erased before it.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { seededRandom } from '../support/util.js';

test('an erased note is in no backup taken afterwards', async (t) => {
  const cluster = await startCluster({ nodes: 1 });
  t.after(() => cluster.stop());
  const random = seededRandom(process.env.SEED ?? 1);
  const players = ['ann', 'bob', 'cy'];
  const kept = new Set();
  /** The marks in a new backup. Each one also makes a checkpoint, which leaves old pages behind. */
  const backUp = async () => {
    await cluster.ctlOk('backup', cluster.path('backup'), '--force');
    return [...new Set(readFileSync(cluster.path('backup'), 'latin1').match(/<[a-z]+ \d+>/g))].sort();
  };
  for (const player of players) await cluster.addPlayer(player);

  // The longest have pages of their own.
  for (let n = 0; n < 60; n++) {
    const player = players[n % 3];
    const mark = `<${player} ${n}>`;
    await cluster.ok('platform', 'POST', `/v1/players/${player}/notes`, { id: `n${n}`, text: mark.repeat(random.pick([1, 8, 60, 400])) });
    kept.add(mark);
    if (n % 20 === 19) assert.deepEqual(await backUp(), [...kept].sort());
  }
  for (const n of [0, 30, 57]) {
    await cluster.ctlOk('note', 'erase', 'ann', `n${n}`);
    kept.delete(`<ann ${n}>`);
  }
  assert.deepEqual(await backUp(), [...kept].sort());
  await cluster.ctlOk('player', 'status', 'bob', 'closed');
  await cluster.ctlOk('player', 'status', 'bob', 'closed', '--erase');
  assert.deepEqual(await backUp(), [...kept].filter((mark) => !mark.includes('bob')).sort());
  await cluster.ctlOk('verify', cluster.path('backup'));
});

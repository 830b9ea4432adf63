// A start, `recover` and `restore` meet a stopped node's damaged log or store.
import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { after, before, beforeEach, test } from 'node:test';

import { balance, CONFIG, payment } from '../reopening/support.js';
import { startCluster } from '../support/cluster.js';
import { assertFails, plan, restoreNode } from './support.js';

const PAGE = 4096;
const CANNOT_TELL = /cannot tell whether this node has a transaction.*nothing was done.*--force/;
const LOST_END = /the log has lost its end/;
let cluster, node, stale, store;

const segments = () => readdirSync(join(node.dataDir, 'raft')).filter((name) => name.endsWith('.seg')).sort().map((name) => join(node.dataDir, 'raft', name));
const recover = (...options) => cluster.ctl('recover', '--config', node.writeConfig(), ...options);
const deposit = (id, amount) => cluster.ok('gateway', 'POST', '/v1/deposits', payment(id, 'ann', amount));

function flip(path, offset) {
  const bytes = readFileSync(path);
  bytes[offset] ^= 1;
  writeFileSync(path, bytes);
}

// Each start begins a segment. The store has 1,200, and only the newest segment has the last 500.
before(async () => {
  cluster = await startCluster({ nodes: 1, config: { ...CONFIG, segment_bytes: '512KiB', checkpoint_interval: '1h' } });
  [node] = cluster.nodes;
  store = join(node.dataDir, 'state/data.mdb');
  await cluster.addPlayer('ann', '1000');
  await node.stop();
  await node.start().ready();
  await deposit('early', '200');
  await cluster.ctlOk('backup', 'backup');
  stale = await plan(cluster, 'backup');
  await node.stop();
  await node.start().ready();
  await deposit('last', '500');
  await node.stop('SIGKILL');
  cpSync(node.dataDir, cluster.path('sound'), { recursive: true });
});
after(() => cluster.stop());

beforeEach(async () => {
  await node.stop();
  rmSync(node.dataDir, { recursive: true });
  cpSync(cluster.path('sound'), node.dataDir, { recursive: true });
});

for (const [name, damage] of Object.entries({
  missing: rmSync,
  empty: (path) => truncateSync(path, 0),
  'cut between two records': (path) => truncateSync(path, readFileSync(path).lastIndexOf('FLrc')),
})) {
  test(`a node whose newest segment is ${name} does not start, and can be recovered`, async () => {
    damage(segments().at(-1));
    await node.start().exits(70);
    assert.match(node.log().trim().split('\n').at(-1), /newest log segment.*may have lost acknowledged transactions; replace this node/);
    assert.match((await recover()).stderr, LOST_END);
    await node.start().exits(70);

    assert.equal((await recover('--yes')).code, 0);
    await node.start().ready();
    assert.equal(await balance(cluster, 'ann'), 1200);
  });
}

test('a dry run of recover leaves a damaged old segment to the start', async () => {
  const all = segments();
  flip(all[1], 520);
  const { stdout, stderr } = await recover();
  assert.match(stdout, /Nothing was done/);
  assert.match(stderr, /skipped damaged old log entries/);
  await assertFails(restoreNode(node, stale), /has a later transaction/);
  assert.deepEqual(segments(), all);

  await node.start().ready();
  assert.equal(segments()[0], all[2]);
  assert.equal(await balance(cluster, 'ann'), 1700);
});

test('a survivor whose log is unusable is not told to replace itself', async () => {
  flip(segments().at(-1), 520);
  await assertFails(recover(), /wrong checksum; recover another survivor, or restore a backup/);
});

test('a damaged tail does not send a sound survivor to a backup', async () => {
  const tail = cluster.path('tail');
  cpSync(join(node.dataDir, 'raft'), tail, { recursive: true });
  flip(join(tail, basename(segments().at(-1))), 520);
  assert.doesNotMatch(await assertFails(recover('--tail', `1:${tail}`), /wrong checksum/), /restore a backup/);
});

test('a restore warns of a lost end', async () => {
  rmSync(segments().at(-1));
  const { code, stderr } = await restoreNode(node, stale);
  assert.equal(code, 0, stderr);
  assert.match(stderr, LOST_END);
});

for (const [name, damage] of Object.entries({ log: () => flip(segments().at(-1), 520), store: () => truncateSync(store, 100) })) {
  test(`a restore over a damaged ${name} needs --force`, async () => {
    damage();
    await assertFails(restoreNode(node, stale), CANNOT_TELL);
    assert.equal((await restoreNode(node, stale, '--force')).code, 0);
    await node.start().ready();
    assert.equal(await balance(cluster, 'ann'), 1200);
  });
}

test('no damaged page of the store crashes a restore, or lets it through', async () => {
  const sound = readFileSync(store);
  const messages = [];
  for (let page = 2; page < sound.length / PAGE; page++) {
    writeFileSync(store, Buffer.from(sound).fill(0xf0, page * PAGE + 16, (page + 1) * PAGE));
    messages.push(await assertFails(restoreNode(node, stale), /nothing was done.*--force/));
  }
  assert.ok(messages.some((message) => CANNOT_TELL.test(message)));
});

// A damaged archive gives an error with the last point that can be restored, and that point works.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { dirname } from 'node:path';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { run, waitFor } from '../support/util.js';
import { bet, files, newKey, verify } from './support.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
process.env.TMPDIR = cluster.path('scratch');
fs.mkdirSync(process.env.TMPDIR);
const { identity, recipient } = await newKey(cluster);
const archives = {
  plain: { write: [], read: [] },
  encrypted: { write: ['--recipient', recipient], read: ['--identity', identity] },
};

await cluster.addPlayer('ann', '1000');
const bets = [];
for (let i = 0; i < 4; i++) {
  bets.push(await bet(cluster, 'ann'));
  for (const [name, { write }] of Object.entries(archives)) {
    for (const dir of [name, `other-${name}`]) await cluster.ctlOk('archive', dir, ...write);
  }
}

function copyOf(name) {
  const dir = cluster.path('copy');
  fs.rmSync(dir, { recursive: true, force: true });
  fs.cpSync(cluster.path(name), dir, { recursive: true });
  return dir;
}

/** The position of the segment that holds the third bet. */
async function segmentOfThirdBet(name, read) {
  const { applied_index } = await verify(cluster, name, ...read, '--to-seq', bets[1].seq);
  const last = (file) => Number(/-(\d+)\.zst/.exec(file)[1]);
  return files(cluster.path(name), 'log').findIndex((file) => last(file) > applied_index);
}

function flipByte(file) {
  const data = fs.readFileSync(file);
  data[data.length - 20] ^= 1;
  fs.writeFileSync(file, data);
}

const damages = {
  missing: [(file) => fs.rmSync(file), /are missing before/],
  truncated: [(file) => fs.truncateSync(file, fs.statSync(file).size - 3), /truncated|age ended/],
  empty: [(file) => fs.truncateSync(file), /truncated|age ended/],
  corrupt: [flipByte, /corrupt|age ended/],
  reordered: [
    (file, next) => {
      fs.renameSync(file, `${file}.old`);
      fs.renameSync(next, file);
      fs.renameSync(`${file}.old`, next);
    },
    /misplaced/,
  ],
  foreign: [(file, next, foreign) => fs.copyFileSync(foreign, file), /another history/],
};

for (const [name, { read }] of Object.entries(archives)) {
  test(`${name}: damaged segments`, async () => {
    const at = await segmentOfThirdBet(name, read);
    const foreign = files(cluster.path(`other-${name}`), 'log')[at];
    const remedy = new RegExp(`last point that can be restored is --to-seq ${bets[1].seq},`);
    for (const [damage, [apply, message]] of Object.entries(damages)) {
      const dir = copyOf(name);
      apply(...files(dir, 'log').slice(at, at + 2), foreign);
      const { code, breaks, ranges, digest } = await verify(cluster, dir, ...read);
      assert.deepEqual([code, digest, ranges[0].to_seq], [1, undefined, bets[1].seq], damage);
      assert.match(breaks, message);
      assert.match(breaks, remedy);
      const config = cluster.nodes[0].writeConfig();
      const restored = await cluster.ctl('restore', dir, '--config', config, ...read);
      assert.equal(restored.code, 70);
      assert.match(restored.stderr, remedy);
      const point = await verify(cluster, dir, ...read, '--to-seq', bets[1].seq);
      assert.deepEqual([point.code, point.hash], [0, bets[1].hash]);
    }
    assert.deepEqual(fs.readdirSync(process.env.TMPDIR), []);
  });
}

test('an encrypted archive needs its key, and stays encrypted', async () => {
  assert.match((await verify(cluster, 'encrypted')).breaks, /pass the private key with --identity/);
  const wrong = await newKey(cluster, 'wrong.key');
  const { breaks } = await verify(cluster, 'encrypted', '--identity', wrong.identity);
  assert.match(breaks, /no identity matched/);
  const { code, stderr } = await cluster.ctl('archive', 'encrypted');
  assert.equal(code, 2);
  assert.match(stderr, /is encrypted; pass --recipient/);
});

test('a base is an ordinary backup for age and zstd', async () => {
  const [base] = files(cluster.path('encrypted'), 'base');
  const script = 'age -d -i "$1" "$2" | zstd -qd >"$3"';
  const unpacked = await run('sh', ['-c', script, 'sh', identity, base, cluster.path('base.bak')]);
  assert.equal(unpacked.code, 0, unpacked.stderr);
  assert.equal((await verify(cluster, 'base.bak')).hash, bets[0].hash);
});

test('a later base bridges a hole, and an earlier one replaces a corrupt base', async () => {
  const at = await segmentOfThirdBet('plain', []);
  await waitFor('a second base', async () => {
    await cluster.ctlOk('archive', 'plain', '--base-every', '1s');
    return files(cluster.path('plain'), 'base').length > 1;
  });
  const { hash } = await bet(cluster, 'ann');
  await cluster.ctlOk('archive', 'plain');
  const whole = await verify(cluster, 'plain');
  assert.deepEqual([whole.code, whole.hash, whole.ranges.length], [0, hash, 1]);

  let dir = copyOf('plain');
  fs.rmSync(files(dir, 'log')[at]);
  const holed = await verify(cluster, dir);
  assert.deepEqual([holed.code, holed.digest], [1, whole.digest]);
  assert.deepEqual(holed.ranges.map((range) => range.to_seq), [bets[1].seq, whole.seq]);

  dir = copyOf('plain');
  const base = files(dir, 'base').at(-1);
  flipByte(base);
  fs.writeFileSync(`${dirname(base)}/.DS_Store`, 'ignored');
  assert.equal((await verify(cluster, dir)).code, 1);
  const point = await verify(cluster, dir, '--to-seq', 'latest');
  assert.deepEqual([point.code, point.digest], [0, whole.digest]);
  assert.match(point.stderr, /used an earlier base backup/);
});

// The fixtures of tests/stored, which earlier releases have written.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const STORED = fileURLToPath(new URL('../../stored', import.meta.url));

/** Unpacks a fixture, such as "0.3.0/site", into a new folder. Returns its expected.json. */
export function unpack(name, folder) {
  mkdirSync(folder);
  const { status, stderr } = spawnSync('tar', ['-C', folder, '--no-same-owner', '-I', 'zstd', '-xf', join(STORED, `${name}.tar.zst`)]);
  assert.equal(status, 0, `${stderr}`);
  return JSON.parse(readFileSync(join(folder, 'expected.json'), 'utf8'));
}

/** Gives a cluster of one node the data, configuration and secrets in `folder`. */
export function takeData(cluster, folder, { id, keys }) {
  assert.equal(cluster.nodes.length, 1, 'a fixture has one node');
  for (const file of ['node1', 'node1.conf', 'secret', 'box.key', 'operator.key']) renameSync(join(folder, file), cluster.path(file));
  Object.assign(cluster, { id, keys });
}

/** Gives it an empty ledger of 1.2.0, at level 9. */
export function takeLevel9(cluster) {
  takeData(cluster, cluster.path('stored/home'), unpack('1.2.0/empty', cluster.path('stored')));
}

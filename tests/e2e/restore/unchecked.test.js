// Restores and recoveries that meet damaged pages, or the remains of another restore.
import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { bet, started, verify } from '../archive/support.js';
import { BUILD } from '../support/cluster.js';
import { run } from '../support/util.js';
import { assertFails } from './support.js';

const PAGE = 4096;
const cluster = await started({ config: { checkpoint_interval: '1h' } });
const [node] = cluster.nodes;
await cluster.ctlOk('archive', 'archive');
await cluster.ctlOk('backup', 'night.bak');
await bet(cluster, 'ann');
await node.kill();

/** Damages each page that holds `text` in turn: its type, its pointers, and its records. */
function* damages(file, text) {
  const whole = readFileSync(file);
  for (let at = 0; at + PAGE <= whole.length; at += PAGE) {
    if (!text.test(whole.toString('latin1', at, at + PAGE))) continue;
    for (const [value, from, to] of [[1, 10, 11], [254, 16, 60], [127, 4000, PAGE]]) {
      writeFileSync(file, Buffer.from(whole).fill(value, at + from, at + to));
      yield `damage at byte ${at + from}`;
    }
  }
  writeFileSync(file, whole);
}

test('a plan names the damage that it meets', async () => {
  let refusals = 0;
  for (const where of damages(cluster.path('night.bak'), /applied|clock/)) {
    const { code, stderr } = await cluster.ctl('restore-plan', 'night.bak', '--out', 'plan', '--force', '--verify-later');
    if (code === 0) continue;
    assert.match(stderr, /night.bak is damaged: its digest/, `${where}: ${stderr}`);
    refusals++;
  }
  assert.ok(refusals > 0);
});

test('a recovery blames no command for damage, and an intact survivor goes on', async () => {
  const recover = (config, ...options) => cluster.ctl('recover', '--config', config, '--verify-later', ...options);
  const config = node.writeConfig();
  const intact = cluster.write('intact.conf', readFileSync(config, 'utf8').replace(node.dataDir, cluster.path('intact')));
  cpSync(node.dataDir, cluster.path('intact'), { recursive: true });
  let refusals = 0;
  for (const where of damages(join(node.dataDir, 'state/data.mdb'), /alice/)) {
    const message = await assertFails(recover(config, '--skip', '1:1'), /is damaged|no command at 1:1/);
    assert.doesNotMatch(message, /add --skip|Aborted/, `${where}: ${message}`);
    if (!/meets a damaged state/.test(message)) continue;
    const { code, stderr } = await recover(intact, '--other-config', config);
    assert.equal(code, 0, stderr);
    refusals++;
  }
  assert.ok(refusals > 0);
});

test('a restore removes the files of a killed one, but not of a running one', async () => {
  const { digest } = await verify(cluster, 'archive', '--to-seq', 'latest');
  const partial = join(node.dataDir, 'restoring/data.mdb');
  cluster.id = `restored-${digest.slice(0, 8)}`;
  rmSync(node.dataDir, { recursive: true });
  mkdirSync(join(partial, '..'), { recursive: true });
  writeFileSync(partial, 'half');
  const restore = ['restore', cluster.path('archive'), '--config', node.writeConfig(), '--verify-later'];
  await assertFails(run('flock', [node.dataDir, join(BUILD, 'florinctl'), ...restore]), /another restore is running/);
  assert.ok(existsSync(partial));
  await cluster.ctlOk(...restore);
  await node.start().ready();
});

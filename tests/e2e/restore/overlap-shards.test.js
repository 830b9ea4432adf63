// A shard that books nothing during a rehearsal shows no overlap, although the other shards do.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';

import { startShards } from '../support/shards.js';
import { assertFails, PATIENT, plan, restoreAll } from './support.js';

test('a generation that --history passes over for one shard is not the default for another', async (t) => {
  const site = await startShards(2, { nodes: 1, config: { http_threads: 16 } });
  t.after(() => site.stop());
  const { home, s2 } = site.shards;
  const archive = home.path('archive');
  const upload = () => home.ctlOk('archive', archive, '--endpoints', site.nodes.map((node) => node.url).join(), ...PATIENT);
  const historiesOf = (shard) => readdirSync(`${archive}/shard-${shard}`).filter((name) => /^\d/.test(name));
  const chosen = async (...options) => (await plan(home, archive, ...options)).shards.map(({ from }) => from);

  await upload();
  await restoreAll([home, s2], await plan(home, archive));
  await home.ctlOk('shard', 'repair', ...PATIENT);
  await home.ctlOk('cluster', 'open', '--resend', ...PATIENT);
  await home.ctlOk('cluster', 'open', ...PATIENT);
  await upload();
  const [[homeOld, homeNew], [s2Old, s2New]] = [historiesOf('home'), historiesOf('s2')];

  for (const [named, listed] of [[`home=${homeOld}`, [s2Old, s2New]], [`s2=${s2Old}`, [homeOld, homeNew]]]) {
    const message = await assertFails(home.ctl('restore-plan', archive, '--out', 'plan', '--history', named), /may be a rehearsal's/);
    assert.deepEqual(message.match(/(?<=^history )\S+(?= ends at)/gm), listed);
  }
  assert.deepEqual(await chosen('--history', `home=${homeOld}`, '--history', `s2=${s2Old}`), [homeOld, s2Old]);
  assert.deepEqual(await chosen('--history', `home=${homeOld}`, '--history', `s2=${s2New}`), [homeOld, s2New]);
  assert.deepEqual(await chosen('--history', `home=${homeNew}`), [homeNew, s2New]);
});

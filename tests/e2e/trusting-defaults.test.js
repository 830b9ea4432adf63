// Nobody gets the trusting policies by accident.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { doctor } from './doctor/support.js';
import { startCluster } from './support/cluster.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());

const policiesIn = (text) => [...text.matchAll(/`(\w+)[:`]/g)].map(([, name]) => name);

for (const [[role, id, ...options], expected] of [
  [['provider', 'bare'], ['shortfall', 'settlement', 'require_session', 'allow_adjust', 'max_win']],
  [['provider', 'strict', '--profile', 'strict'], ['max_win']],
  [['provider', 'safe', '--profile', 'strict', '--max-win', 'EUR:100'], []],
  [['provider', 'studio', '--dialect', 'beexar', '--secret', 'not-a-real-secret'], ['shortfall', 'require_session', 'max_win']],
  [['gateway', 'wire'], ['shared_ids']],
  [['gateway', 'cards', '--profile', 'strict'], []],
]) {
  test(`the warnings about the ${role} ${id}`, async () => {
    const { code, stdout, stderr } = await cluster.ctl('--json', role, 'add', id, ...options);
    assert.deepEqual([code, JSON.parse(stdout).id, policiesIn(stderr)], [0, id, expected], stderr);
    const finding = (await doctor(cluster)).findings.find(({ text }) => text.startsWith(`${id} has`));
    assert.deepEqual(policiesIn(finding?.text ?? ''), expected);
  });
}

test('a first dialect sets clamp only on request', async () => {
  const dialect = { name: 'beexar', secret: 'not-a-real-secret' };
  for (const [id, shortfall, asked] of [['a', 'debt'], ['b', 'reject'], ['c', 'clamp'], ['d', 'debt', 'clamp']]) {
    await cluster.ok('operator', 'POST', '/v1/providers', { id, shortfall });
    const changed = await cluster.ok('operator', 'PATCH', `/v1/providers/${id}`, { dialect, shortfall: asked });
    assert.equal(changed.shortfall, asked ?? shortfall);
  }
});

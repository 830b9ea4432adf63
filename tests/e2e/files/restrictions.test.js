// The manual's step that carries restrictions over, with an awkward file, a scoped key and a repeat.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { blocks } from '../../docs/pages.js';
import { BUILD, startCluster } from '../support/cluster.js';
import { run } from '../support/util.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());

test('no restricted player can withdraw after the move', async () => {
  const players = ["O'Neil, Pat", '-7', 'Zoë $x'];
  const rows = players.map((player, i) => `"${player}",EUR,5000.00,${i === 2 ? 'permanent' : ''}`);
  await cluster.ctlOk('import', 'players', cluster.write('players.csv', ['player,currency,balance,excluded_until', ...rows].join('\n')));
  const [frozen, locked, closed] = players;
  cluster.write('restrictions.csv',
    ['restriction,player', `closed,${closed}`, `frozen,${closed}`, `frozen,${frozen}`, `withdrawals_locked,${locked}`].join('\r\n'));

  const key = { key: 'mover', principal: 'mover', role: 'platform', scopes: ['read', 'players', 'compliance'] };
  const { credential } = await cluster.ok('operator', 'POST', '/v1/keys', key);
  const env = { ...cluster.env, FLORIN_PLATFORM_KEY: credential, PATH: `${BUILD}:${process.env.PATH}` };
  const script = blocks('docs/integrating/migration.md').map(({ text }) => text).filter((text) => text.includes('for_each')).join('');
  for (const attempt of ['first', 'repeated']) {
    const { code, stdout, stderr } = await run('bash', ['--norc', '-euo', 'pipefail', '-c', script], { cwd: cluster.dir, env });
    assert.equal(code, 0, `${attempt}: ${stderr}`);
    assert.match(stdout, /frozen 2\nwithdrawals_locked 1\nclosed 1\n$/);
  }
  for (const [player, code] of [[frozen, /player_frozen/], [locked, /withdrawals_locked/], [closed, /player_(closed|frozen)/]]) {
    const withdrawal = { id: player, player, currency: 'EUR', amount: '5000', gateway: 'bank' };
    assert.match((await cluster.request('platform', 'POST', '/v1/withdrawals', withdrawal)).body.code, code);
  }
});

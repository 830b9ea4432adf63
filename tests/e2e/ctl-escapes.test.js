// No control or direction character of a user's text reaches the terminal through florinctl.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from './support/cluster.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());

const DIRECTIONS = '\u202e\u202a\u2066\u2069\u200e\u200f\u061c\u2028';
const CONTROLS = '\x1b[2J\x9b\x7f';
const player = `Zoë${DIRECTIONS}x`;
const metadata = { name: `שרה😀${CONTROLS}\n` };
await cluster.ok('platform', 'POST', '/v1/players', { id: player, metadata });

const file = cluster.write('odd.csv', `id,currency,amount,x${DIRECTIONS},y${CONTROLS}\n${player},EUR,1.50,y,z\n`);
const reconcile = ['reconcile', file, '--gateway', 'bank'];

for (const [name, command] of Object.entries({
  'a table': ['player', 'list'],
  'a list of fields': ['player', 'show', player],
  'a result': ['deposit', 'd1', player, 'EUR', 5, 'bank'],
  'an error of usage': [player],
  "a node's error": ['player', 'show', `${player}2`],
  'a message': ['player', 'export', player, '--output', player],
  "an import's unread columns": ['import', 'players', file, '--strict'],
  "a statement's unread columns": [...reconcile, '--strict'],
  "a statement's preview": [...reconcile, '--preview'],
  'differences': reconcile,
})) {
  test(name, async () => {
    const { stdout, stderr } = await cluster.ctl(...command);
    assert.doesNotMatch(stdout + stderr, /(?!\n)[\p{Cc}\p{Bidi_Control}\p{Zl}]/u);
    assert.match(stdout + stderr, /\\u202e\\u202a/);
  });
}

test('escaped JSON keeps its values, and letters stay as they are', async () => {
  const printed = await cluster.ctlOk('player', 'show', player, '--json');
  assert.match(printed, /Zoë\\u202e[^]*שרה😀/);
  assert.deepEqual([JSON.parse(printed).id, JSON.parse(printed).metadata], [player, metadata]);
});

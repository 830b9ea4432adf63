// An import reads only the ledger's players near the file's ids, on two shards. SEED=n chooses other files.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startRelay } from '../support/relay.js';
import { startShards } from '../support/shards.js';
import { seededRandom } from '../support/util.js';

const site = await startShards(2, { nodes: 1 });
const { home } = site;
let pages = []; // the number of players in each
const relay = await startRelay(home.nodes[0], async ({ url }, forward) => {
  const response = await forward();
  if (url.startsWith('/v1/players?')) pages.push(response.body.players.length);
  return response;
});
after(() => Promise.all([relay.close(), site.stop()]));

// Ids that begin one another, that are neighbours in byte order, and that have the greatest length.
const ODD = ['a', 'a!', 'aa', 'b', 'é', 'éé', '😀', 'z'.repeat(128), `${'z'.repeat(127)}y`, 'z'.repeat(127)];
const PLAYERS = [...ODD, ...Array.from({ length: 2500 }, (_, i) => `p${i}`)];
const file = (header, rows) => home.write('import.csv', [header, ...rows].join('\n'));
await home.ctlOk('import', 'players', file('player', PLAYERS));

function dryRun(kind, header, rows) {
  pages = [];
  return home.ctl('import', kind, file(header, rows), '--dry-run', '--json', '--endpoints', relay.url);
}

test('a file of one row reads one player', async () => {
  for (const player of [...ODD, 'p1234']) {
    const { code, stderr } = await dryRun('restrictions', 'player,restriction', [`${player},frozen`]);
    assert.deepEqual([code, pages], [0, [1]], stderr);
  }
  for (const [player, existing] of [['p1234', 1], ['p1234x', 0], ['!', 0]]) {
    const { stdout } = await dryRun('players', 'player', [player]);
    assert.deepEqual([JSON.parse(stdout).existing, pages], [existing, [1]]);
  }
});

test('a long file reads whole pages', async () => {
  const { stdout } = await dryRun('players', 'player', PLAYERS);
  assert.deepEqual([JSON.parse(stdout).existing, pages], [PLAYERS.length, [1000, 1000, 510]]);
});

test("files of any density find exactly the ledger's players", async () => {
  const random = seededRandom(process.env.SEED ?? 1);
  for (const size of [2, 5, 30, 300, 3000]) {
    const picked = Array.from({ length: size }, () => random.pick(PLAYERS.slice(ODD.length)) + random.pick(['', '', 'x']));
    const ids = [...new Set(picked)];
    const { stdout } = await dryRun('players', 'player', ids);
    assert.equal(JSON.parse(stdout).existing, ids.filter((id) => !id.endsWith('x')).length);
    assert.ok(pages.length <= ids.length, `${pages.length} requests for ${ids.length} rows`);
  }
});

test('a link finds a player whom the file has no row for', async () => {
  const header = 'player,same_person_as';
  assert.equal((await dryRun('players', header, ['new,p77'])).code, 0);
  assert.match((await dryRun('players', header, ['new,p77x'])).stderr, /player 'p77x' does not exist/);
});

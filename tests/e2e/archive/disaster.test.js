// The loss of a site under load: two shards come back from the encrypted copy that rclone uploaded.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { send } from '../support/http.js';
import { Deployment, urlsOf } from '../support/shards.js';
import { startCluster } from '../support/cluster.js';
import { run, waitFor } from '../support/util.js';
import { background, bet, files, follow, newKey, restore, verify } from './support.js';

const PLAYERS = { home: 'ann', s2: 'bob' };

/** Bets until a node fails. Resolves to the acknowledged bets. */
async function load(node, player) {
  for (const bets = []; ; await sleep(2)) {
    const body = { id: randomUUID(), player, currency: 'EUR', amount: '1' };
    const response = await node.request('provider', 'POST', '/v1/bets', body).catch(() => null);
    if (!response && !node.process) return bets;
    if (response?.status < 300) bets.push(response.body);
  }
}

test('every node and the archiver are lost', async (t) => {
  const options = { config: { http_threads: 32 } };
  const home = await startCluster(options);
  const site = new Deployment(home, options);
  const programs = [];
  t.after(async () => {
    await Promise.all(programs.map((program) => program.kill()));
    await site.stop();
  });
  const { identity, recipient } = await newKey(home);
  const address = `127.0.0.1:${home.basePort + 20}`;
  const env = {
    RCLONE_CONFIG: home.write('rclone.conf', `[offsite]\ntype = webdav\nurl = http://${address}\n`),
  };
  const local = { cwd: home.dir, env: { ...process.env, ...env } };
  mkdirSync(home.path('server'));
  programs.push(background('rclone', ['serve', 'webdav', 'server', '--addr', address], local));
  await waitFor('the server', () => send(`http://${address}`, 'GET', '/'));

  // The archiver knows only the home shard's nodes, and s2 is added after it has started.
  const upload = 'flock -s upload.lock rclone copyto {file} offsite:florin/{name}';
  const archiver = follow(home, 'archive', ['--recipient', recipient, '--upload-command', upload], env);
  programs.push(archiver);
  await waitFor('the first base', () => /took a base/.test(archiver.output));
  await site.addShard('s2');
  for (const [shard, player] of Object.entries(PLAYERS)) {
    await site.addPlayer(player, shard, '1000000');
    await site.addPlayer(`excluded-${shard}`, shard, '10');
  }
  const leaked = await home.addKey('demo', 'provider');
  await waitFor('the base of s2', () => /shard s2: took a base/.test(archiver.output));

  const loads = Object.entries(PLAYERS).map(([shard, player]) => load(site.shards[shard].nodes[1], player));
  await waitFor('both shards to disable the key', () => home.ctlOk('key', 'disable', leaked.split('.')[0]));
  const marks = {};
  for (const [shard, player] of Object.entries(PLAYERS)) {
    await home.ok('platform', 'PATCH', `/v1/players/excluded-${shard}`, { status: 'self_excluded' });
    marks[shard] = await bet(home, player);
  }
  for (const [shard, { seq }] of Object.entries(marks)) {
    await waitFor(`the upload of ${shard}`, async () => {
      const point = await verify(home, 'server/florin', '--identity', identity, '--shard', shard);
      return point.code === 0 && point.seq > seq;
    });
  }

  await Promise.all([archiver, ...site.nodes].map((victim) => victim.kill()));
  const acknowledged = await Promise.all(loads);
  await run('flock', ['upload.lock', 'rm', '-r', 'archive'], local);
  assert.equal((await run('rclone', ['copy', 'offsite:florin', 'copy'], local)).code, 0);
  const dir = home.path('copy');
  for (const file of [...files(dir, 'base'), ...files(dir, 'log')]) {
    assert.match(readFileSync(file, 'latin1'), /^age-encryption\.org\/v1\n/);
  }

  cpSync(`${dir}/shard-home`, home.path('half/shard-home'), { recursive: true });
  assert.match((await verify(home, 'half', '--identity', identity)).breaks, /shard-s2 is missing/);

  const points = {};
  for (const [shard, cluster] of Object.entries(site.shards)) {
    points[shard] = await restore(cluster, dir, '--identity', identity, '--shard', shard);
  }
  await home.ctlOk('shard', 'endpoints', 's2', ...urlsOf(site.shards.s2));
  await home.ctlOk('shard', 'repair', '--timeout', '90s');
  await home.ctlOk('cluster', 'open', '--timeout', '90s');
  await home.ctlOk('verify');

  for (const [i, [shard, cluster]] of Object.entries(site.shards).entries()) {
    const ledger = await site.ledger(shard);
    assert.equal(ledger.at(-1).hash, points[shard].hash);
    const kept = [marks[shard], ...acknowledged[i]].filter(({ seq }) => seq <= ledger.length);
    assert.ok(ledger.length > marks[shard].seq && kept.length > 1);
    for (const { seq, hash } of kept) assert.equal(ledger[seq - 1].hash, hash);

    const attempt = (key, player) =>
      cluster.request(key, 'POST', '/v1/bets', { id: randomUUID(), player, currency: 'EUR', amount: '1' });
    assert.equal((await attempt('provider', `excluded-${shard}`)).body.code, 'player_blocked');
    assert.equal((await home.ok('auditor', 'GET', `/v1/players/excluded-${shard}`)).status, 'self_excluded');
    assert.equal((await attempt(leaked, PLAYERS[shard])).status, 401);
    assert.equal((await attempt('provider', PLAYERS[shard])).body.seq, ledger.length + 2);
  }
});

// Mistakes and accidents after which an archive could look healthy and restore too little.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { after, describe, test } from 'node:test';

import { DAY_S, fakeClock } from '../support/clock.js';
import { BUILD, createCluster } from '../support/cluster.js';
import { fillLog, metric, requestLog } from '../support/log.js';
import { run, waitFor } from '../support/util.js';
import { background, bet, files, follow, holds, newKey, restore, started, uploadBy, verify } from './support.js';

const copyTo = (remote) => `test ! -e broken && install -D {file} ${remote}/{name}`;
const lag = (cluster) => metric(cluster.nodes[0], 'florin_archive_lag_entries');

async function assertEndsWith(cluster, dir, { hash }, ...args) {
  const point = await verify(cluster, dir, ...args);
  assert.deepEqual([point.code, point.hash], [0, hash], point.breaks);
  return point;
}

describe('the archiver', { concurrency: true }, () => {
  test('gives a new destination and a new key a base of their own', async () => {
    const cluster = await started();
    const [old, next] = [await newKey(cluster), await newKey(cluster, 'next.key')];
    const archive = (remote) => cluster.ctlOk('archive', 'archive', '--recipient', 'pub', '--upload-command', copyTo(remote));
    cluster.write('pub', old.recipient);
    await archive('typo');
    let last = await bet(cluster, 'ann');
    await archive('remote');
    await assertEndsWith(cluster, 'remote', last, '--identity', old.identity);

    cluster.write('pub', next.recipient);
    last = await bet(cluster, 'ann');
    await archive('remote');
    await assertEndsWith(cluster, 'remote', last, '--identity', next.identity, '--to-seq', 'latest');
  });

  test('stops on SIGTERM as the first process of a container', async (t) => {
    const container = ['--map-root-user', '--pid', '--kill-child'];
    if ((await run('unshare', [...container, 'true'])).code !== 0) return t.skip('needs user namespaces');
    const cluster = await started();
    const command = [`${BUILD}/florinctl`, 'archive', 'archive', '--follow'];
    const unshare = background('unshare', [...container, ...command], { env: cluster.env, cwd: cluster.dir });
    t.after(unshare.kill);
    await waitFor('a base', () => unshare.output.includes('took a base backup'));
    const pid = Number(fs.readFileSync(`/proc/${unshare.pid}/task/${unshare.pid}/children`, 'utf8'));
    assert.ok(pid > 1);
    process.kill(pid, 'SIGTERM');
    await waitFor('the archiver to stop', () => !fs.existsSync(`/proc/${pid}`));
  });

  test('takes a base if a segment was removed before its upload', async () => {
    const cluster = await started();
    const archive = () => cluster.ctl('archive', 'archive', '--timeout', '1ms', ...uploadBy(cluster, copyTo('remote')));
    await cluster.ctlOk('archive', 'archive', ...uploadBy(cluster, copyTo('remote')));
    cluster.write('broken', '');
    let last;
    for (let i = 0; i < 2; i++) {
      last = await bet(cluster, 'ann');
      await archive();
    }
    fs.rmSync(files(cluster.path('archive'), 'log').at(-2));
    fs.rmSync(cluster.path('broken'));
    const { stderr } = await cluster.ctl('archive', 'archive', ...uploadBy(cluster, copyTo('remote')));
    await assertEndsWith(cluster, 'remote', last, '--to-seq', 'latest');
    assert.match(stderr, /were removed before their upload/);
  });

  test('takes a base if a segment is lost both here and on the remote', async () => {
    const cluster = await started();
    const archive = () => cluster.ctl('archive', 'archive', ...uploadBy(cluster, copyTo('remote')));
    await archive();
    let last;
    for (let i = 0; i < 2; i++) {
      last = await bet(cluster, 'ann');
      await archive();
    }
    for (const dir of ['archive', 'remote']) fs.rmSync(files(cluster.path(dir), 'log').at(-2));
    const { stderr } = await archive();
    await assertEndsWith(cluster, 'remote', last, '--to-seq', 'latest');
    assert.match(stderr, /has lost the segment.*takes a new base backup/);
    assert.equal((await archive()).stderr, '');
    assert.equal(files(cluster.path('remote'), 'base').length, 2);
  });

  test('uploads nothing readable, not even the files from before it had a recipient', async () => {
    const cluster = await started();
    const refused = await cluster.ctl('archive', 'archive', '--upload-command', copyTo('remote'));
    assert.deepEqual([refused.code, fs.existsSync(cluster.path('remote'))], [2, false]);
    assert.match(refused.stderr, /needs --recipient.*age-keygen/);

    await cluster.ctlOk('archive', 'archive');
    await bet(cluster, 'ann');
    await cluster.ctlOk('archive', 'archive');
    const last = await bet(cluster, 'ann');
    const { stderr } = await cluster.ctl('archive', 'archive', ...uploadBy(cluster, copyTo('remote')));
    const uploaded = ['base', 'log'].flatMap((kind) => files(cluster.path('remote'), kind));
    assert.deepEqual(uploaded.filter((file) => !file.endsWith('.age')), []);
    assert.match(stderr, /is not encrypted, so it and its log stay on this host/);
    await assertEndsWith(cluster, 'remote', last);
  });

  for (const signal of ['SIGINT', 'SIGKILL']) {
    test(`leaves no decrypted ledger if verify's process group gets ${signal}`, async () => {
      const cluster = await started();
      const { identity, recipient } = await newKey(cluster);
      await cluster.ctlOk('archive', 'archive', '--recipient', recipient);
      const [temporary, bin] = [cluster.path('tmp'), cluster.path('bin')];
      for (const dir of [temporary, bin]) fs.mkdirSync(dir);
      // This age decrypts, and then holds the replay up.
      fs.writeFileSync(`${bin}/age`, '#!/bin/sh\n/usr/bin/age "$@" && touch "$0.done" && exec sleep 100\n', { mode: 0o755 });
      const env = { ...cluster.env, TMPDIR: temporary, PATH: `${bin}:${process.env.PATH}` };
      const args = ['verify', 'archive', '--identity', identity];
      const { pid } = background(`${BUILD}/florinctl`, args, { env, cwd: cluster.dir, detached: true });
      await waitFor('the decryption', () => fs.existsSync(`${bin}/age.done`));
      assert.equal(fs.readdirSync(temporary).length, 1);
      process.kill(-pid, signal);
      await waitFor('an empty temporary folder', () => fs.readdirSync(temporary).length === 0, 20_000);
    });
  }

  test('starts again if its directory is emptied while it runs', async (t) => {
    const cluster = await started();
    const archiver = follow(cluster, 'archive');
    t.after(() => archiver.kill());
    await holds(cluster, 'archive', await bet(cluster, 'ann'));
    fs.renameSync(cluster.path('archive/shard-home'), cluster.path('trash'));
    await holds(cluster, 'archive', await bet(cluster, 'ann'));
  });

  test('objects to an upload command that moves the file, or drops its name', async () => {
    const cluster = await started();
    const { code, stderr } = await cluster.ctl('archive', 'archive', ...uploadBy(cluster, 'mv {file} .'), '--timeout', '2s');
    assert.equal(code, 3);
    assert.match(stderr, /has no \{name\}[^]*must copy/);
  });

  test('reports no progress once the remote may expire its last base', async () => {
    const cluster = await started();
    const args = uploadBy(cluster, 'test ! -e broken || echo {name} | grep /log/');
    await cluster.ctlOk('archive', 'archive', ...args);
    const longAgo = Date.now() / 1000 - 32 * DAY_S;
    fs.utimesSync(files(cluster.path('archive'), 'base')[0], longAgo, longAgo);
    cluster.write('broken', '');
    const archiver = follow(cluster, 'archive', args);
    after(() => archiver.kill());
    await waitFor('the failure', () => /base backup failed/.test(archiver.output));
    for (let i = 0; i < 3; i++) await holds(cluster, 'archive', await bet(cluster, 'ann'));
    assert.ok((await lag(cluster)) >= 3);
    fs.rmSync(cluster.path('broken'));
    await waitFor('the lag to end', async () => (await lag(cluster)) === 0);
  });

  test('keeps the log held while it cannot store what it has read', async () => {
    const config = { raft_trailing: 0, segment_bytes: '512KiB', checkpoint_interval: '100ms' };
    const cluster = await started({ config });
    const [node] = cluster.nodes;
    const { applied_index } = JSON.parse(await cluster.ctlOk('--json', 'archive', 'archive'));
    await fillLog(cluster, 6);
    fs.mkdirSync(cluster.path('archive/shard-home/.log.partial'));
    assert.equal((await cluster.ctl('archive', 'archive', '--timeout', '1ms')).code, 3);
    for (let i = 0; i < 2; i++) {
      await bet(cluster, 'ann');
      const commit = await metric(node, 'florin_commit_index');
      await waitFor('a checkpoint', async () => (await metric(node, 'florin_first_index')) >= commit);
    }
    assert.equal((await requestLog(node, { after: applied_index })).status, 200);
  });

  for (const [sign, lost, since] of [['a shorter log', 20, 0], ['its audit log', 1, 40]]) {
    test(`notices a node that was rolled back, by ${sign}`, async () => {
      const cluster = await started();
      const [node] = cluster.nodes;
      await cluster.ctlOk('archive', 'archive');
      await cluster.ctlOk('archive', 'archive');
      node.process.kill('SIGSTOP');
      fs.cpSync(node.dataDir, cluster.path('snapshot'), { recursive: true });
      node.process.kill('SIGCONT');
      if (since > 0) await cluster.ctlOk('provider', 'add', 'other');
      for (let i = 0; i < lost; i++) await bet(cluster, 'ann');
      await cluster.ctlOk('archive', 'archive');

      await node.kill();
      fs.rmSync(node.dataDir, { recursive: true });
      fs.renameSync(cluster.path('snapshot'), node.dataDir);
      await node.start().ready();
      for (let i = 0; i < since; i++) await bet(cluster, 'ann');
      const last = await bet(cluster, 'ann');
      assert.match((await cluster.ctl('archive', 'archive')).stderr, /was restored/);
      await assertEndsWith(cluster, 'archive', last);
    });
  }

  test('refuses a drill copy', async () => {
    const cluster = await started();
    const [node] = cluster.nodes;
    await cluster.ctlOk('archive', 'archive');
    cluster.id = `restored-${(await verify(cluster, 'archive')).digest.slice(0, 8)}`;
    await node.kill();
    fs.rmSync(node.dataDir, { recursive: true });
    await cluster.ctlOk('restore', 'archive', '--config', node.writeConfig(), '--drill');
    await node.start().ready();
    const { code, stderr } = await cluster.ctl('archive', 'fresh', ...uploadBy(cluster, copyTo('remote')));
    assert.deepEqual([code, fs.existsSync(cluster.path('remote'))], [1, false]);
    assert.match(stderr, /is a drill copy/);
  });
});

describe('a restore', { concurrency: true }, () => {
  test('does not take a newer history that has stopped for the end', async () => {
    const cluster = await started();
    for (const dir of ['archive', 'trial']) await cluster.ctlOk('archive', dir, ...uploadBy(cluster, copyTo('remote')));
    const last = await bet(cluster, 'ann');
    await cluster.ctlOk('archive', 'archive', ...uploadBy(cluster, copyTo('remote')));
    const [history] = fs.readdirSync(cluster.path('archive/shard-home')).filter((name) => name[0] !== '.');
    for (const args of [[], ['--to-seq', 'latest']]) {
      const { code, breaks, digest } = await verify(cluster, 'remote', ...args);
      assert.deepEqual([code, digest], [1, undefined]);
      assert.match(breaks, new RegExp(`${history} continued.*--history`));
    }
    assert.match((await verify(cluster, 'remote', '--to-seq', last.seq)).breaks, /--history/);
    await restore(cluster, 'remote', '--history', history);
    assert.equal((await cluster.ledger()).at(-1).hash, last.hash);
  });

  test('warns of a newer history without a base, also when it checks everything', async () => {
    const cluster = await started();
    for (const dir of ['archive', 'second']) await cluster.ctlOk('archive', dir, ...uploadBy(cluster, copyTo('remote')));
    const base = files(cluster.path('remote'), 'base').at(-1);
    fs.truncateSync(base, 100);
    assert.match((await verify(cluster, 'remote', '--to-seq', 'latest')).breaks, /--history/);
    fs.rmSync(base);
    assert.match((await verify(cluster, 'remote')).stderr, /has no base backup/);
  });

  test('to the seq before a lost segment warns that commands may be missing', async () => {
    const cluster = await started();
    const { seq } = await bet(cluster, 'ann');
    await cluster.ctlOk('archive', 'archive');
    await cluster.ok('platform', 'PATCH', '/v1/players/ann', { status: 'self_excluded' });
    await cluster.ctlOk('archive', 'archive');
    fs.truncateSync(files(cluster.path('archive'), 'log').at(-1), 10);
    const { code, stderr } = await verify(cluster, 'archive', '--to-seq', seq);
    assert.equal(code, 0);
    assert.match(stderr, /warning: .*exclusions.*truncated/);
  });
});

test('a period in which the clock was in the future', async (t) => {
  const cluster = await createCluster({ nodes: 1 });
  const clock = fakeClock(cluster, -10 * DAY_S);
  t.after(() => cluster.stop());
  await cluster.start();
  await cluster.seed();
  await cluster.addPlayer('ann', '1000');
  const [node] = cluster.nodes;
  const restart = async (days) => {
    await node.stop();
    clock.set(days * DAY_S);
    await node.start().ready();
  };
  const bases = () => files(cluster.path('archive'), 'base');
  const takeBase = async (...args) => {
    fs.utimesSync(bases().at(-1), 0, 0);
    await cluster.ctlOk('archive', 'archive', ...args);
  };
  await cluster.ctlOk('archive', 'archive');
  await restart(30);
  await bet(cluster, 'ann');
  await takeBase();
  await restart(-10);
  await cluster.ok('operator', 'POST', '/v1/cluster/clock/reset', { time: clock.now() });
  const wanted = await bet(cluster, 'ann');
  await waitFor('a later time', () => Date.parse(clock.now()) > Date.parse(wanted.at));
  await bet(cluster, 'ann');
  await takeBase();

  await t.test('does not end a restore to a later time', () =>
    assertEndsWith(cluster, 'archive', wanted, '--to-time', wanted.at),
  );

  await t.test('does not stop the retention', async () => {
    await restart(0);
    await takeBase('--keep', '5d');
    assert.equal(bases().length, 2);
  });

  await t.test('does not hide the lag', async () => {
    await restart(30);
    await bet(cluster, 'ann');
    await restart(0);
    const archived = Number(/-(\d+)\.zst/.exec(files(cluster.path('archive'), 'log').at(-1))[1]);
    const report = async () => {
      await requestLog(node, { after: archived, archived });
      return metric(node, 'florin_archive_timestamp_seconds');
    };
    const first = await report();
    await waitFor('a later second', () => Date.now() / 1000 > first + 2);
    assert.equal(await report(), first);
  });
});

// The archiver through crashes, failover, lost log, failing uploads and retention.
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { describe, test } from 'node:test';

import { fillLog, requestLog } from '../support/log.js';
import { waitFor } from '../support/util.js';
import { bet, files, follow, holds, started, uploadBy, verify } from './support.js';

const COPY = 'test ! -e broken && install -D {file} "remote/{name}"';

describe('the archiver', { concurrency: true }, () => {
  test('resumes after its own crash and after failover', async (t) => {
    const cluster = await started({ nodes: 3 });
    const leader = await cluster.leader();
    const endpoints = [leader, ...cluster.nodes.filter((node) => node !== leader)];
    const args = ['--endpoints', endpoints.map((node) => node.url).join()];
    let archiver = follow(cluster, 'archive', args);
    t.after(() => archiver.kill());
    await holds(cluster, 'archive', await bet(cluster, 'ann'));
    assert.match((await cluster.ctl('archive', 'archive')).stderr, /another archiver/);

    await archiver.kill();
    writeFileSync(cluster.path('archive/shard-home/.log.partial'), 'half a segment');
    const missed = await bet(cluster, 'ann');
    archiver = follow(cluster, 'archive', args);
    await holds(cluster, 'archive', missed);
    await leader.kill();
    const { ranges } = await holds(cluster, 'archive', await bet(cluster, 'ann'));
    assert.equal(ranges.length, 1);
    assert.equal(files(cluster.path('archive'), 'base').length, 1);
  });

  test('takes a new base and reports the gap if the log is gone', async () => {
    const config = { raft_trailing: 0, segment_bytes: '512KiB', checkpoint_interval: '100ms' };
    const cluster = await started({ config: { ...config, archive_hold_bytes: 0 } });
    const [node] = cluster.nodes;
    const first = await bet(cluster, 'ann');
    const { applied_index } = JSON.parse(await cluster.ctlOk('--json', 'archive', 'archive'));
    await waitFor('compaction', async () => {
      await fillLog(cluster, 1);
      return (await requestLog(node, { after: applied_index })).status === 410;
    });
    await bet(cluster, 'ann');
    const last = await bet(cluster, 'ann');
    const { code, stderr } = await cluster.ctl('archive', 'archive');
    assert.equal(code, 0);
    assert.match(stderr, new RegExp(`gap in the archive: entries ${applied_index + 1} to`));
    const { ranges } = await holds(cluster, 'archive', last);
    assert.deepEqual(ranges.map((range) => range.to_seq), [first.seq, last.seq]);
    const { breaks } = await verify(cluster, 'archive', '--to-seq', first.seq + 1);
    assert.match(breaks, new RegExp(`last point that can be restored is --to-seq ${first.seq},`));
  });

  test('keeps archiving while uploads fail, and then uploads everything', async (t) => {
    const cluster = await started();
    writeFileSync(cluster.path('broken'), '');
    const archiver = follow(cluster, 'archive', uploadBy(cluster, COPY));
    t.after(() => archiver.kill());
    await waitFor('the report', () => /upload command ended with exit code 1/.test(archiver.output));
    const last = await bet(cluster, 'ann');
    await holds(cluster, 'archive', last);
    assert.ok(!existsSync(cluster.path('remote')));
    await cluster.nodes[0].kill();
    rmSync(cluster.path('broken'));
    await holds(cluster, 'remote', last);
  });

  test('removes only what no kept point needs, and nothing before its upload', async () => {
    const cluster = await started();
    const dir = cluster.path('archive');
    const bases = () => files(dir, 'base');
    writeFileSync(cluster.path('broken'), '');
    const archive = (...args) =>
      cluster.ctl('archive', dir, '--timeout', '1ms', ...uploadBy(cluster, COPY), ...args);
    const takeBase = async () => {
      if (existsSync(dir)) utimesSync(bases().at(-1), 0, 0);
      await archive();
    };
    const points = [];
    for (let i = 0; i < 3; i++) {
      points.push(await bet(cluster, 'ann'));
      await takeBase();
    }
    const last = await bet(cluster, 'ann');
    const clocks = bases().map((file) => Number(/(\d+)\.zst/.exec(file)[1]));
    await waitFor('the bases to age', () => Date.now() > clocks[2] + 2000);
    await takeBase();
    assert.equal(bases().length, 4);
    const names = (root) => ['base', 'log'].flatMap((k) => files(root, k).map((f) => relative(root, f)));
    const all = names(dir);

    assert.equal((await archive('--keep', '1s')).code, 3);
    assert.deepEqual(all.filter((name) => !names(dir).includes(name)), []);
    rmSync(cluster.path('broken'));
    for (let i = 0; i < 2; i++) await cluster.ctlOk('archive', dir, '--keep', '1s', ...uploadBy(cluster, COPY));
    assert.deepEqual(all.filter((name) => !names(cluster.path('remote')).includes(name)), []);
    assert.equal(bases().length, 2);
    assert.ok(files(dir, 'log').length < files(cluster.path('remote'), 'log').length);
    const { ranges } = await holds(cluster, dir, last);
    assert.deepEqual(ranges.map((range) => range.from_seq), [points[2].seq]);
  });

  test('starts a directory after a thousand segments, and reads across directories', async () => {
    const cluster = await started();
    for (let i = 0; i < 45; i++) await bet(cluster, 'ann');
    await cluster.ctlOk('archive', 'archive');
    const buckets = () => new Set(files(cluster.path('archive'), 'log').map(dirname));
    const [bucket] = buckets();
    // These end before the base, so nothing reads them.
    for (let last = 1; last <= 45; last++) {
      for (let first = 1; first <= last; first++) {
        writeFileSync(`${bucket}/${first}-${last}.zst`, '');
      }
    }
    for (let i = 0; i < 2; i++) {
      const last = await bet(cluster, 'ann');
      await cluster.ctlOk('archive', 'archive');
      await holds(cluster, 'archive', last);
      assert.equal(buckets().size, 2);
    }
  });

  test('writes no file for a cluster that only serves reads', async () => {
    const cluster = await started();
    await cluster.ctlOk('archive', 'archive');
    const before = files(cluster.path('archive'), 'log');
    await cluster.ok('auditor', 'GET', '/v1/players/ann/balances');
    await cluster.ctlOk('archive', 'archive');
    assert.deepEqual(files(cluster.path('archive'), 'log'), before);
  });

  test('rejects wrong options, and a cluster that is not its own', async () => {
    const [cluster, stranger] = await Promise.all([started(), started()]);
    mkdirSync(cluster.path('with space'));
    const cases = [
      [['archive', '--keep', '30'], 2, /expected a period/],
      [['archive', '--keep', '0d'], 2, /expected a period/],
      [['archive', '--recipient', 'age1nonsense'], 2, /--recipient cannot be used/],
      [['archive', '--recipient', 'mislaid-file.pub'], 2, /age: error: .*no such file/],
      [['archive', '--recipient', 'AGE-SECRET-KEY-1XYZ'], 2, /^(?!.*XYZ).*is a private key/],
      [['archive', '--upload-command', ' '], 2, /is empty/],
      [['with space', ...uploadBy(cluster, COPY)], 2, /a shell would interpret/],
      [['operator.key'], 2, /Not a directory/],
      [['archive', '--follow', '--key', 'no.0123456789abcdef0123456789abcdef'], 5, /401/],
      [['archive', '--follow', '--key', cluster.keys.auditor], 5, /403/],
    ];
    for (const [args, code, message] of cases) {
      const result = await cluster.ctl('archive', ...args);
      assert.equal(result.code, code, `${args}: ${result.stderr}`);
      assert.match(result.stderr, message);
    }
    await cluster.ctlOk('archive', 'archive');
    const { code, stderr } = await stranger.ctl('archive', cluster.path('archive'));
    assert.equal(code, 1);
    assert.match(stderr, /is unrelated/);
    assert.equal((await verify(cluster, 'archive')).ranges.length, 1);
  });
});

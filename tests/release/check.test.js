// check.sh with stand-in parts, in a repository of its own.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { ROOT } from '../e2e/support/cluster.js';
import { run, waitFor } from '../e2e/support/util.js';

const CHECK = join(ROOT, 'tests/release/check.sh');

// Like tests/run.sh, `timeout` moves the sleeper into another process group.
const HANG = `bash -c 'test -e quick || timeout 300 bash -c "echo \\$\\$ >pid; exec sleep 300"; true'`;

function repository(t, parts) {
  const cwd = mkdtempSync(join(tmpdir(), 'florin-release.'));
  t.after(() => rmSync(cwd, { recursive: true }));
  const git = (...args) => String(execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...args], { cwd })).trim();
  const repo = {
    write: (name, text = '') => writeFileSync(join(cwd, name), text),
    read: (name) => (existsSync(join(cwd, name)) ? readFileSync(join(cwd, name), 'utf8') : ''),
    check: (...only) => run(CHECK, ['./parts', 'results', ...only], { cwd }),
    start: () => spawn(CHECK, ['./parts', 'results'], { cwd, stdio: 'ignore' }),
    commit() {
      git('commit', '-q', '--allow-empty', '-m', 'Change');
      return git('rev-parse', '--short=8', 'HEAD');
    },
  };
  repo.write('parts', parts);
  git('init', '-q');
  git('add', 'parts');
  return Object.assign(repo, { first: repo.commit() });
}

function isRunning(pid) {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${Number(pid)}/stat`, 'utf8'));
  } catch {
    return false;
  }
}

const started = ({ stdout }) => [...stdout.matchAll(/^release-check: [\d:]{8} (.*)/gm)].map((match) => match[1]);

test('a second run repeats what failed, and a chosen part runs once on each commit', async (t) => {
  const repo = repository(t, `piece one 5m '' echo 'two  words'
    piece seeds/1 5m '' test -e fixed
    piece seeds/2 5m '' true`);
  let result = await repo.check();
  assert.deepEqual([result.code, started(result)], [1, ['one', 'seeds/1', 'seeds/2']]);
  assert.match(result.stdout, /^seeds +FAILED +1\/2 [^]*^seeds\/1: FAILED: results\/seeds\/1.log$/m);
  assert.equal(repo.read('results/one.log'), 'two  words\n');

  repo.write('fixed');
  const second = repo.commit();
  result = await repo.check();
  assert.deepEqual([result.code, started(result)], [0, ['seeds/1']]);
  assert.match(result.stdout, new RegExp(`^seeds +passed +2/2 +\\d+ +${second} ${repo.first}$`, 'm'));
  assert.match(result.stdout, /passed on other or uncommitted code: one seeds$/m);
  assert.deepEqual(started((result = await repo.check('seeds'))), ['seeds/2']);
  assert.match(result.stdout, /passed on other or uncommitted code: one$/m);
  assert.deepEqual(started(await repo.check('seeds')), []);

  repo.write('parts', `${repo.read('parts')}\n`);
  for (let n = 0; n < 2; n++) assert.deepEqual(started((result = await repo.check('one'))), ['one']);
  assert.match(result.stdout, new RegExp(`^one +passed .* ${second}-dirty$`, 'm'));
  assert.match((await repo.check('seed')).stderr, /no part seed; choose from: one seeds/);
});

test('a part that cannot run, skips itself or was not chosen has not passed', async (t) => {
  const repo = repository(t, `has_loop_devices() { false; }
    piece needy 5m loop_devices true
    piece shy 5m '' echo 'suite: skipped: no tool'
    piece other 5m '' true`);
  const { code, stdout } = await repo.check('needy', 'shy');
  assert.equal(code, 1);
  assert.match(stdout, /^needy +cannot run +0\/1 .*\nshy +cannot run +0\/1 .*\nother +not run +0\/1 /m);
  assert.match(stdout, /needs loop devices\n.*no tool\n.*0 of 3 parts passed/);
});

test('a single skipped test is listed below the table', async (t) => {
  const { code, stdout } = await repository(t, `piece one 5m '' echo 'e2e: a.js: skipped test: IPv6'`).check();
  assert.equal(code, 0);
  assert.match(stdout, /1 of 1 parts passed.*\nSkipped:\n.*IPv6\n$/);
});

test('a part ends at its limit, and leaves no process behind', async (t) => {
  const repo = repository(t, `piece slow 0.2 '' sleep 300
    piece untidy 5m '' bash -c 'set -m; sleep 300 & echo $! >pid'`);
  assert.match((await repo.check()).stdout, /^slow +TIMED OUT .*\nuntidy +passed /m);
  assert.ok(repo.read('pid') && !isRunning(repo.read('pid')));
});

for (const signal of ['SIGINT', 'SIGTERM', 'SIGKILL']) {
  test(`${signal} stops the running piece, and the next run resumes there`, async (t) => {
    const repo = repository(t, `piece seeds/1 5m '' true\npiece seeds/2 5m '' ${HANG}\npiece last 5m '' true`);
    const runner = repo.start();
    t.after(() => runner.kill());
    const pid = await waitFor('the piece', () => repo.read('pid'));
    assert.match((await repo.check()).stderr, /another run/);
    runner.kill(signal);
    await once(runner, 'exit');
    if (signal === 'SIGKILL') await waitFor('the piece to end', () => !isRunning(pid));
    assert.ok(!isRunning(pid));
    repo.write('quick');
    const result = await waitFor('the lock', () => repo.check().then((r) => r.code !== 2 && r));
    assert.deepEqual([result.code, started(result)], [0, ['seeds/2', 'last']]);
  });
}

/** Reads the real parts, with `piece` as that function's body. */
function readParts(results, piece, then, env = { PATH: process.env.PATH }) {
  return run('bash', ['-c', `results=$1; piece() { ${piece}; }; . tests/release/parts.sh; ${then}`, 'bash', results], { cwd: ROOT, env });
}

function newResults(t) {
  const results = mkdtempSync(join(tmpdir(), 'florin-release.'));
  t.after(() => rmSync(results, { recursive: true }));
  return results;
}

test('each version draws a first seed, prints it and keeps it', async (t) => {
  const seedIn = async (results) => /first seed is (\d+)$/m.exec((await readParts(results, ':', ':')).stdout)[1];
  const results = newResults(t);
  const seed = await seedIn(results);
  assert.equal(await seedIn(results), seed);
  assert.notEqual(await seedIn(newResults(t)), seed);
});

test("the caller's options neither narrow a suite nor give it another node", async (t) => {
  const options = { FLORIND: '/bin/true', SKIP_TESTS: '%', RATE: '1', CLIENTS: '1', ONLY: 'sim', SEED: '1' };
  const { stdout } = await readParts(newResults(t), ':', 'env', { PATH: process.env.PATH, ...options });
  assert.match(stdout, /^PATH=/m);
  assert.deepEqual(Object.keys(options).filter((name) => stdout.includes(`\n${name}=`) || stdout.startsWith(`${name}=`)), []);
});

test('the real parts name make targets, and cover 3,000 seeds and every fuzz target', async (t) => {
  const piece = 'shift 4; while [[ $1 == -* ]]; do shift; done; echo "$@"';
  const { stdout, stderr } = await readParts(newResults(t), piece, 'ls tests/fuzz/fuzz_*.c >&2');
  const before = Number(/first seed is (\d+)/.exec(stdout)[1]) - 1;
  const help = (await run('make', ['help-all'], { cwd: ROOT })).stdout;
  for (const [target] of stdout.matchAll(/^(?!release-check:)\S+/gm)) assert.ok(help.includes(`make ${target} `), target);
  const ranges = [...stdout.matchAll(/SEEDS=(\d+)\.\.(\d+)/g)];
  assert.equal(ranges.reduce((last, [, from, to]) => (Number(from) === last + 1 ? Number(to) : NaN), before), before + 3000);
  assert.deepEqual([...stdout.matchAll(/^fuzz .*ONLY=(.*)/gm)].flatMap((match) => match[1].split(' ')), stderr.match(/(?<=fuzz_)\w+/g));
});

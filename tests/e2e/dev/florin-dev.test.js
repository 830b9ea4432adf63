// The program florin-dev: what it starts, what it keeps apart, and that it leaves nothing behind.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { BUILD, createCluster, ROOT } from '../support/cluster.js';
import { send } from '../support/http.js';
import { reservePorts } from '../support/ports.js';
import { run, waitFor } from '../support/util.js';

const DEV = join(BUILD, 'florin-dev');
const basePort = await reservePorts();

function mentions(pid, text) {
  try {
    return ['cmdline', 'environ'].some((file) => readFileSync(`/proc/${pid}/${file}`, 'utf8').includes(text));
  } catch {
    return false; // it has ended
  }
}

/** Runs of florin-dev with a TMPDIR of their own, by which their files and processes are found. */
function sandbox(t, variables = {}) {
  const dir = mkdtempSync(join(tmpdir(), 'florin-e2e.'));
  const options = { cwd: dir, env: { PATH: '/usr/bin:/bin', TMPDIR: dir, ...variables } };
  const processes = () => readdirSync('/proc').filter((pid) => /^\d+$/.test(pid) && mentions(pid, dir));
  t.after(() => {
    processes().forEach((pid) => process.kill(Number(pid), 'SIGKILL'));
    rmSync(dir, { recursive: true, force: true });
  });
  const dev = (...args) => run(DEV, args, options);
  return {
    dir,
    processes,
    dev,
    async script(text) {
      const { code, stdout, stderr } = await dev('--', 'bash', '-euo', 'pipefail', '-c', text);
      assert.equal(code, 0, stdout + stderr);
      return stdout;
    },
    /** Starts a run in a process group of its own, and waits until it has printed "ready". */
    async start(...args) {
      const child = spawn(DEV, args.map(String), { ...options, detached: true });
      const started = { child, output: '', ended: once(child, 'exit') };
      for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (started.output += data));
      await waitFor('florin-dev', () => /ready/.test(started.output) || child.exitCode !== null);
      assert.equal(child.exitCode, null, started.output);
      return started;
    },
  };
}

test('a command gets the demo, its input and its exit code, and nothing is left', async (t) => {
  const box = sandbox(t);
  assert.match((await box.dev('--', 'florinctl', 'bet', 'b', 'alice', 'EUR', '2.50')).stdout, /^balance +997\.50/m);
  const piped = await run(DEV, ['--', 'sh', '-c', 'cat; exit 7'], { env: { ...process.env, TMPDIR: box.dir }, input: 'hello' });
  assert.deepEqual(piped, { code: 7, stdout: 'hello', stderr: '' });
  assert.deepEqual([readdirSync(box.dir), box.processes()], [[], []]);
});

test('runs at the same time have separate ledgers', async (t) => {
  const box = sandbox(t);
  const meet = 'touch here-$$; until [ "$(ls here-* | wc -l)" = 3 ]; do sleep 0.05; done';
  const outputs = await Promise.all([1, 2, 3].map((stake) => box.script(`florinctl bet b alice EUR ${stake}; ${meet}`)));
  assert.deepEqual(outputs.map((output) => output.match(/^balance +(\d+)/m)[1]), ['999', '998', '997']);
});

test("a run does not take another run's port for its own", async (t) => {
  const box = sandbox(t);
  await box.start('--port', basePort);
  const second = await box.dev('--port', basePort, '--', 'florinctl', 'bet', 'b', 'alice', 'EUR', '1');
  assert.equal(second.code, 2);
  assert.match(second.stderr, /did not start; if port \d+ is in use/);
});

test('a run starts although it draws the same number for both of its ports', async (t) => {
  if ((await run('unshare', ['-rn', 'true'])).code !== 0) return t.skip('needs user namespaces');
  const { dir } = sandbox(t);
  writeFileSync(join(dir, 'no-chance'), 'unset SRANDOM; SRANDOM=7');
  const env = { ...process.env, TMPDIR: dir, BASH_ENV: join(dir, 'no-chance') };
  const { code, stderr } = await run('unshare', ['-rn', 'sh', '-c', 'ip link set lo up && exec "$0" -- true', DEV], { env });
  assert.equal(code, 0, stderr);
});

const ends = {
  'Ctrl-C': ({ pid }) => process.kill(-pid, 'SIGINT'),
  'a closed terminal': ({ pid }) => process.kill(-pid, 'SIGHUP'),
  SIGTERM: (child) => child.kill('SIGTERM'),
  SIGKILL: (child) => child.kill('SIGKILL'),
};
for (const [name, end] of Object.entries(ends)) {
  test(`${name} ends every process, also of a node that was restarted and is paused`, async (t) => {
    const box = sandbox(t);
    const runs = [await box.start('--port', basePort + 1)];
    for (const control of [['advance', '1h'], ['pause']]) assert.equal((await box.dev(...control)).code, 0);
    runs.push(await box.start('--', 'sh', '-c', 'florin-dev advance 1h && florin-dev pause && echo ready && exec sleep 600'));
    runs.forEach(({ child }) => end(child));
    await Promise.all(runs.map(({ ended }) => ended));
    await waitFor('the end of all processes', () => box.processes().length === 0);
    assert.equal(readdirSync(box.dir).length, name === 'SIGKILL' ? 2 : 0);
  });
}

test('a command still has its node while it handles Ctrl-C', async (t) => {
  const box = sandbox(t);
  const script = 'trap "florinctl balance bob; exit 5" INT; echo ready; while :; do sleep 0.1; done';
  const started = await box.start('--', 'bash', '-c', script);
  ends['Ctrl-C'](started.child);
  assert.deepEqual(await started.ended, [5, null]);
  await waitFor('the balance', () => /1000\.00/.test(started.output));
});

test('after SIGTERM, a command can end its own processes, and still has its node', async (t) => {
  const box = sandbox(t);
  const script = 'sleep 600 & trap "kill $!; florinctl balance bob; exit" TERM; echo ready; wait';
  const started = await box.start('--', 'bash', '-c', script);
  ends.SIGTERM(started.child);
  await started.ended;
  await waitFor('the balance', () => /1000\.00/.test(started.output));
  await waitFor('the end of all processes', () => box.processes().length === 0);
});

test('a command that ignores SIGTERM is killed', async (t) => {
  const box = sandbox(t);
  const started = await box.start('--', 'sh', '-c', 'trap "" TERM; echo ready; exec sleep 600');
  ends.SIGTERM(started.child);
  await waitFor('the end of all processes', () => box.processes().length === 0);
  assert.deepEqual(readdirSync(box.dir), []);
});

test("a command keeps the caller's variables, also those that are named like the script's", async (t) => {
  const variables = { port: '5000', address: 'two\nlines', dir: 'a=b', code: '', here: 'x' };
  const seen = await sandbox(t, variables).script(`printenv -0 ${Object.keys(variables).join(' ')}`);
  assert.deepEqual(seen.split('\0'), [...Object.values(variables), '']);
});

test("the manual's shell takes no other cluster from the user's .bashrc", async (t) => {
  const box = sandbox(t, { HOME: '.' });
  writeFileSync(join(box.dir, '.bashrc'), 'export FLORIN_GATEWAY=elsewhere\n');
  for (const page of ['try.md', 'lobby.md']) {
    const [, shell] = readFileSync(join(ROOT, 'docs/integrating', page), 'utf8').match(/florin-dev -- (bash[^`\n]*)/);
    const { stdout } = await box.dev('--', 'setsid', '--wait', ...shell.split(' '), '-ic', 'printenv FLORIN_GATEWAY');
    assert.equal(stdout, 'bank\n', page);
  }
});

test('variables for another cluster reach neither the node nor the command', async (t) => {
  let connections = 0;
  const other = createServer((socket) => socket.destroy(void connections++)).listen(basePort + 2, '127.0.0.1');
  t.after(() => other.close());
  const url = `http://127.0.0.1:${basePort + 2}`;
  const key = 'elsewhere.0123456789abcdef0123456789abcdef';
  const box = sandbox(t, {
    FLORIN_ENDPOINTS: `${url}/elsewhere`, FLORIN_PUBLIC_ENDPOINTS: `${url}/elsewhere`, FLORIN_KEY: key, FLORIN_PLATFORM_KEY: key,
    FLORIN_CA: '/elsewhere', FLORIN_DEV_DIR: '/elsewhere', FLORIN_HEARTBEAT_FILE: 'elsewhere', http_proxy: url,
  });
  const seen = await box.script(`florinctl balance alice; curl -fsS "$FLORIN_ENDPOINTS/readyz"; env
    tr '\\0' '\\n' <"/proc/$(cat "$FLORIN_DEV_DIR/pid")/environ"`);
  assert.match(seen, /1000\.00/);
  assert.doesNotMatch(seen, /elsewhere/);
  assert.equal(connections, 0);
});

test('advance adds up, keeps the ledger, and expires a hold before it returns', async (t) => {
  const output = await sandbox(t).script(`
    florinctl withdrawal add out-1 alice EUR 400 bank >/dev/null
    florin-dev advance 4d >/dev/null & florin-dev advance 48h >/dev/null; wait $!
    florinctl --json balance alice | jq -r '.balances[0].available'
    florin-dev advance 1500min
    florinctl --json balance alice | jq -r '.balances[0].available'
    florinctl --json bet b alice EUR 1 | jq -r .at
    florinctl ledger --verify >/dev/null`);
  const [held, printed, freed, bookedAt] = output.split('\n');
  assert.deepEqual([held, freed], ['600.00000', '1000.00000']);
  for (const time of [printed, bookedAt]) assert.equal(Math.round((Date.parse(time) - Date.now()) / 3_600_000), 7 * 24 + 1);
});

test("advance works after a test has replaced the operator's key", async (t) => {
  const output = await sandbox(t).script(`
    FLORIN_OPERATOR_KEY=$(florinctl --json key add successor operator | jq -r .credential)
    florinctl key disable dev-operator
    florin-dev advance 1h
    florinctl bet b alice EUR 1`);
  assert.match(output, /^balance +999\.00/m);
});

test("signatures use the real time, in Florin's own scheme and in the dialects", async (t) => {
  const output = await sandbox(t).script(`
    florin-dev advance 40d
    florinctl provider add slots --dialect slotegrator --merchant-id m1 --secret not-a-secret-at-all
    florinctl gateway add cards --dialect stripe --secret not-a-secret-at-all
    florinctl provider test slots --secret not-a-secret-at-all
    florinctl gateway test cards --secret not-a-secret-at-all
    curl -sS "$FLORIN_ENDPOINTS/v1/whoami" -H 'Florin-Key: nobody' -H "Florin-Timestamp: $(date +%s)000" \\
        -H "Florin-Signature: ${'0'.repeat(64)}"`);
  assert.match(output, /"code":"bad_signature"/, 'and not stale_signature');
});

test('the node takes no member and no shard, and the doctor calls it unfit', async (t) => {
  const output = await sandbox(t).script(`exec 2>&1
    florinctl cluster add 2 127.0.0.1:${basePort + 3} || echo "refused $?"
    florinctl shard add s2 http://127.0.0.1:${basePort + 3} || echo "refused $?"
    florinctl doctor || echo "refused $?"`);
  assert.match(output, /takes no new members[^]*refused[^]*takes no shards[^]*refused[^]*unfit for real money[^]*refused 1/);
});

test('--listen warns, and a control without variables needs exactly one node', async (t) => {
  const box = sandbox(t);
  await box.start('--', 'sh', '-c', 'echo ready; exec sleep 600');
  assert.match((await box.dev('pause')).stderr, /no node runs/);
  const first = await box.start(`--port=${basePort + 4}`, '--listen', '127.0.0.2');
  assert.equal((await send(`http://127.0.0.2:${basePort + 4}`, 'GET', '/readyz')).status, 200);
  assert.doesNotMatch(first.output, /warning/);
  await box.start('--port', basePort + 5);
  assert.match((await box.dev('advance', '1h')).stderr, /several nodes run/);
  // Without a folder the run ends after its warning, so nothing listens beyond loopback.
  const open = await run(DEV, ['--listen', '0.0.0.0'], { env: { ...process.env, TMPDIR: join(box.dir, 'missing') } });
  assert.match(open.stderr, /warning: the keys are public[^]*cannot create a folder/);
});

test('a node that ends unasked is reported', async (t) => {
  const { stderr } = await sandbox(t).dev('--', 'sh', '-c',
    'kill -KILL "$(cat "$FLORIN_DEV_DIR/pid")"; until [ -e "$FLORIN_DEV_DIR/ended" ]; do sleep 0.05; done; florin-dev resume');
  assert.match(stderr, /the node of FLORIN_DEV_DIR has ended[^]*the node had ended/);
});

test('mistakes get exit code 2 and a remedy', async (t) => {
  const box = sandbox(t);
  const mistakes = [
    [['florinctl', 'whoami'], /a command goes after --/],
    [['--'], /must be followed by a command/],
    [['--', 'no-such-program'], /was not found/],
    [['--port', '65536'], /from 1 to 65535/],
    [['--port'], /from 1 to 65535/],
    [['--listen', 'localhost:80'], /IPv4 address/],
    [['advance'], /takes one period/],
    [['advance', '25'], /such as 25h/],
    [['advance', '-1h'], /such as 25h/],
    [['--', 'florin-dev', 'advance', '3654d'], /at most 3653d/],
  ];
  for (const [args, message] of mistakes) {
    const { code, stderr } = await box.dev(...args);
    assert.equal(code, 2, args.join(' '));
    assert.match(stderr, message);
  }
  assert.deepEqual(readdirSync(box.dir), []);
});

const deadLinks = (root) => readdirSync(root, { recursive: true }).filter((page) => page.endsWith('.md')).flatMap((page) =>
  [...readFileSync(join(root, page), 'utf8').matchAll(/\]\(([^)#:]+)[#)]/g)]
    .filter(([, target]) => !existsSync(join(root, page, '..', target))).map(([, target]) => `${page}: ${target}`));

test('make install gives an ordinary user the program, its man page and the manual', async (t) => {
  const box = sandbox(t);
  const made = await run('make', ['install', `BUILD=${process.env.BUILD ?? 'build'}`, `DESTDIR=${box.dir}`],
    { cwd: ROOT, env: { PATH: process.env.PATH, SHLVL: '1' } });
  assert.equal(made.code, 0, made.stderr);
  const prefix = join(box.dir, 'usr/local');
  assert.match(readFileSync(join(prefix, 'share/man/man1/florin-dev.1'), 'utf8'), /advance PERIOD/);
  assert.ok(existsSync(join(prefix, 'share/doc/florin/integrating/try.md')));
  assert.deepEqual(deadLinks(box.dir), []);
  const client = join(prefix, 'share/florin/api/clients/typescript');
  symlinkSync(join(ROOT, 'api/clients/typescript/node_modules'), join(client, 'node_modules'));
  assert.equal((await run('node', ['generate.js'], { cwd: client })).code, 0, 'the client has what its build reads');
  assert.equal((await run('node_modules/.bin/tsc', ['--noCheck'], { cwd: client })).code, 0);
  assert.ok(['dist/index.js', 'example/sportsbook.js'].every((file) => existsSync(join(client, file))));
  await run('chmod', ['1777', box.dir]);
  const user = process.getuid() === 0 ? { uid: 65534, gid: 65534 } : {};
  const { stdout, stderr } = await run('florin-dev', ['--', 'florinctl', 'bet', 'b', 'alice', 'EUR', '2.50'],
    { cwd: box.dir, env: { PATH: `${prefix}/bin:/usr/bin:/bin`, TMPDIR: box.dir }, ...user });
  assert.match(stdout, /^balance +997\.50/m, stderr);
});

test("a command gets the caller's SHELLOPTS, and not the options of florin-dev", async (t) => {
  const box = sandbox(t, { SHELLOPTS: 'braceexpand' });
  const { code, stdout } = await box.dev('--', 'bash', '-c', 'false; printenv SHELLOPTS; florin-dev advance 1h');
  assert.equal(code, 0);
  assert.match(stdout, /^braceexpand(?!.*(errexit|nounset|pipefail))/);
});

test('a real node that is restored from florin-dev refuses the published keys', async (t) => {
  const box = sandbox(t);
  const keys = (await box.script('florinctl backup dev.bak >&2; printenv FLORIN_{OPERATOR,PLATFORM,PROVIDER}_KEY')).trim().split('\n');
  const cluster = await createCluster({ nodes: 1, config: { http_threads: 16 } });
  t.after(() => cluster.stop());
  const [node] = cluster.nodes;
  const backup = join(box.dir, 'dev.bak');
  cluster.id = `restored-${JSON.parse(await cluster.ctlOk('--json', 'verify', backup)).digest.slice(0, 8)}`;
  await cluster.ctlOk('restore', backup, '--config', node.writeConfig());
  await node.start().ready();
  for (const key of keys) assert.equal((await node.request(key, 'GET', '/v1/whoami')).status, 401, key);
});

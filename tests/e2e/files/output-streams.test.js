// florinctl's output files, where the name is that of a pipe or of a link to one.
import assert from 'node:assert/strict';
import { existsSync, lstatSync, readFileSync, symlinkSync } from 'node:fs';
import { after, test } from 'node:test';

import { BUILD, startCluster } from '../support/cluster.js';
import { run } from '../support/util.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
await cluster.addPlayer('ann', '5');
cluster.write('statement.csv', 'id,type,currency,amount\nunknown,deposit,EUR,1\n');
const bash = (script) => run('bash', ['--norc', '-c', script], { cwd: cluster.dir, env: { ...cluster.env, PATH: `${BUILD}:${process.env.PATH}` } });
await bash('mkfifo pipe');
symlinkSync('pipe', cluster.path('link'));

const COMMANDS = {
  'report players --format csv --output': /^ann,/m,
  'payments --format csv --output': /,deposit,applied,/,
  'player export ann --output': /"ann"/,
  'reconcile --gateway bank statement.csv --format csv --output': /missing_in_ledger/,
  'export --format csv': /,deposit,applied,/,
  'ledger save --from 1': /deposit/,
  'doctor --bundle': /"findings"/,
  backup: /ann/,
};

for (const [command, content] of Object.entries(COMMANDS)) {
  test(`${command} writes into a pipe, also through a link`, async () => {
    for (const name of ['pipe', 'link']) {
      // The shell holds the pipe open, so that the reader ends even if florinctl never opens it.
      const { stdout, stderr } = await bash(`cat pipe & exec 3>pipe; florinctl ${command} ${name} --force >&2; exec 3>&-; wait`);
      assert.match(stdout, content, stderr);
      assert.ok(lstatSync(cluster.path('pipe')).isFIFO() && lstatSync(cluster.path('link')).isSymbolicLink());
    }
  });
}

test('without --force, a pipe is refused', async () => {
  const { code, stderr } = await bash('florinctl payments --format csv --output pipe');
  assert.deepEqual([code, /--force/.test(stderr)], [2, true]);
});

test('a link to standard output stays, and gets only the data, even if that output is a regular file', async () => {
  symlinkSync('redirected', cluster.path('stdout'));
  assert.ok(!existsSync(cluster.path('redirected')));
  const { code, stderr } = await bash('florinctl report players --format csv --output stdout --force >redirected');
  assert.equal(code, 0, stderr);
  assert.ok(lstatSync(cluster.path('stdout')).isSymbolicLink());
  assert.match(readFileSync(cluster.path('redirected'), 'utf8'), /^player,.*\r?\nann,.*\r?\n$/);
});

test("--json replaces a table, but neither --format nor the format of a file's name", async () => {
  for (const [i, command] of ['report players --output', 'payments --output', 'export', 'reconcile --gateway bank statement.csv --output'].entries()) {
    await bash(`florinctl ${command} plain${i}.csv; florinctl --json ${command} json${i}.csv`);
    assert.equal(readFileSync(cluster.path(`json${i}.csv`), 'utf8'), readFileSync(cluster.path(`plain${i}.csv`), 'utf8'), command);
    const { code } = await bash(`florinctl --json ${command} json${i}.xlsx`);
    if (/^(payments|export)/.test(command)) assert.deepEqual([code, existsSync(cluster.path(`json${i}.xlsx`))], [2, false], command);
    else assert.match(readFileSync(cluster.path(`json${i}.xlsx`), 'latin1'), /^PK/, command);
  }
  for (const [i, command] of ['report players', 'payments', 'export'].entries()) {
    assert.match((await bash(`florinctl --json ${command} --format csv`)).stdout, /^\w+,/, command);
    assert.match((await bash(`florinctl --json ${command} --output result${i}.txt && cat result${i}.txt`)).stdout, /^{/, command);
  }
});

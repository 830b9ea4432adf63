// --base-every auto: a base when the log has a tenth of the last one's size, or after a week.
import assert from 'node:assert/strict';
import { statSync, utimesSync } from 'node:fs';
import { test } from 'node:test';

import { bet, files, started, verify } from './support.js';

const cluster = await started();
const dir = cluster.path('archive');
const bytes = (kind) => files(dir, kind).reduce((sum, file) => sum + statSync(file).size, 0);

async function basesAfterRun(every = 'auto') {
  await cluster.ctlOk('archive', dir, '--base-every', every);
  return files(dir, 'base').length;
}

test('by size', async () => {
  await basesAfterRun();
  const [tenth, atFirst] = [bytes('base') / 10, bytes('log')];
  for (let bases = 1; bases === 1; ) {
    await bet(cluster, 'ann');
    assert.equal(await basesAfterRun('1d'), 1);
    const isDue = bytes('log') - atFirst >= tenth;
    bases = await basesAfterRun();
    assert.ok(bases === 1 ? !isDue : bytes('log') >= tenth);
  }
});

test('by age', async () => {
  for (const [days, bases] of [[6, 2], [7.1, 3]]) {
    if (days > 7) await bet(cluster, 'ann');
    const then = Date.now() / 1000 - days * 86400;
    utimesSync(files(dir, 'base').at(-1), then, then);
    assert.equal(await basesAfterRun(), bases);
  }
  assert.equal((await verify(cluster, dir)).code, 0);
});

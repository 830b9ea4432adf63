// Every case of `make bench-interfaces` succeeds once, on a tiny ledger with two shards.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { api, ctl, nameOf, page } from './case.js';
import { GOALS } from './goals.js';
import { Site } from './site.js';
import { CASES, runTrial } from './sweep.js';
import { Trial } from './trial.js';

const site = new Site();
after(() => site.stop());
await site.start({ entries: 500, seed: 1, mix: 'play' }, 2).catch(async (error) => {
  await site.stop();
  throw error;
});

test('each goal has its cases, and each case its own name', () => {
  const wanted = GOALS.flatMap(({ name, against }) => [name, against ?? name]);
  assert.deepEqual(new Set(CASES.flatMap(({ goal }) => goal ?? [])), new Set(wanted));
  assert.deepEqual(CASES.map(nameOf).filter((name, i, all) => all.indexOf(name) !== i), []);
});

test('a case fails if it is refused, or does not do its work', async () => {
  for (const [each, message] of [
    [api('GET /v1/players/nobody', { shows: 'nobody' }), /404/],
    [ctl('player show nobody', { shows: 'nobody' }), /exit code 1/],
    [page('player?id=nobody', { shows: 'nobody' }), /404|Not found/],
    [api('GET /v1/players?prefix=nobody', { shows: '"id":' }), /no "id":/],
    [api('GET /v1/reports/players?format=xlsx', { rows: () => 1000 }), /rows, instead of/],
    [api('GET /v1/whoami'), /checks nothing/],
  ]) await assert.rejects(new Trial(site, 'wrong').run(each), message);
});

test('the probe sees the main loop and its turns', async () => {
  const { sliceMs } = await site.meter.measure(() => site.deployment.ledger('home'));
  assert.ok(sliceMs > 0);
});

for (const each of CASES) test(nameOf(each), () => runTrial(site, each, 0));

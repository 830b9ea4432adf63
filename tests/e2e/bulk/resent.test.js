// A restore loses a job's voids and what their provider sent afterwards. A seed draws the plays, what
// follows their voids, the time of the backup and the order of the resends. SEEDS=1-50 runs more.
// The laws, for the repeated job:
//
// 1. It skips the win of every play that had a row `after_void`, because staff may have decided it.
// 2. It voids a win that has ended its play, if the provider has sent nothing since.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { restoreInto } from '../shards/restoring.js';
import { startCluster } from '../support/cluster.js';
import { seededRandom } from '../support/util.js';
import { complete, csvOf, rowsOf } from './support.js';

const [FIRST, LAST = FIRST] = (process.env.SEEDS ?? '1-4').split('-').map(Number);
const PLAYS = 60;

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
const reached = new Set();

const win = (id, amount, more) => ({ type: 'win', id, amount, ...more });
const together = (id, { round, bet }, items) => ({ type: 'transaction', id, round, items: items.map((item) => (item.type === 'win' ? { ...item, bet } : item)) });

/** By form: a play's requests, with a win of 400, and the fields that link a later request to it. */
const FORMS = {
  'names the bet': (p) => [[{ type: 'bet', id: `${p}-bet`, amount: '1' }, win(`${p}-wrong`, '400', { bet: `${p}-bet` })], { bet: `${p}-bet` }],
  'names the round': (p) => [[{ type: 'bet', id: `${p}-bet`, amount: '1', round: p }, win(`${p}-wrong`, '400', { round: p })], { round: p }],
  'names a bet of another round': (p) => [[{ type: 'bet', id: `${p}-bet`, amount: '1', round: p }, win(`${p}-wrong`, '400', { bet: `${p}-bet`, round: `${p}-2` })], { round: p }],
  'has no bet': (p) => [[win(`${p}-wrong`, '400', { round: p, kind: 'freespin' })], { round: p }],
  'names nothing': (p) => [[win(`${p}-wrong`, '400')], {}],
  prize: (p) => [[{ type: 'bet', id: `${p}-bet`, amount: '1', round: p }, win(`${p}-wrong`, '400', { round: p, kind: 'jackpot' })], { round: p }],
  fee: (p) => [[together(`${p}-first`, { round: p }, [{ type: 'bet', id: `${p}-bet`, amount: '1' }, win(`${p}-wrong`, '400'), { type: 'adjust', id: `${p}-fee`, amount: '-2' }])], { round: p }],
};

/** What the provider sends after the void. */
const SEQUELS = {
  nothing: () => [],
  win: (p, link) => [win(`${p}-later`, '5', link)],
  'win of the bet in a new round': (p) => [win(`${p}-later`, '5', { bet: `${p}-bet`, round: `${p}-3` })],
  loss: (p, link) => [win(`${p}-later`, '0', link)],
  adjustment: (p, { round }) => [together(`${p}-second`, { round }, [{ type: 'adjust', id: `${p}-later`, amount: '-6' }])],
  bet: (p, { round }) => [{ type: 'bet', id: `${p}-later`, amount: '3', round }],
  close: (p, { round }) => (round === undefined ? [] : [{ type: 'round_close', id: `${p}-later`, round }]),
  rebooking: (p, link) => [{ type: 'rollback', id: `${p}-back`, original: `${p}-wrong` }, win(`${p}-later`, '4', link)],
  correction: (p, link) => [together(`${p}-second`, link, [{ type: 'rollback', id: `${p}-back`, original: `${p}-wrong` }, win(`${p}-later`, '4')])],
};

/** Resolves to whether the request was booked. */
async function send(request) {
  const transactions = [{ ...request, currency: request.type === 'round_close' ? undefined : 'EUR' }];
  return (await cluster.ok('provider', 'POST', '/v1/batches', { transactions })).results[0].code === 'applied';
}

/** A request that overtakes what it names is refused, and is retried. Resolves to the ids, as booked. */
async function resend(requests, { int }) {
  const [left, booked] = [[...requests], []];
  for (let tries = 20 * left.length; left.length > 0; tries--) {
    assert.ok(tries > 0, JSON.stringify(left));
    const at = int(left.length);
    if (await send(left[at])) booked.push(left.splice(at, 1)[0].id);
  }
  return booked;
}

const jobOf = (id, wins) => ({ id, operation: 'void', provider: 'demo', file: { currency: 'EUR', csv: csvOf(['player', 'id', 'amount'], wins) } });

await cluster.ctlOk('provider', 'set', 'demo', '--max-win', 'EUR:1000');

for (let seed = FIRST; seed <= LAST; seed++) {
  test(`seed ${seed}`, async () => {
    const random = seededRandom(seed);
    const plays = Array.from({ length: PLAYS }, (_, i) => {
      const [player, form, sequel] = [`s${seed}-${i}`, random.pick(Object.keys(FORMS)), random.pick(Object.keys(SEQUELS))];
      const [requests, link] = FORMS[form](player);
      const [first, later] = [requests, SEQUELS[sequel](player, link)].map((list) => list.map((request) => ({ ...request, player })));
      return { player, form, sequel, first, later, kept: random.int(first.length + 1) };
    });
    for (const { player, first, kept } of plays) {
      await cluster.ok('platform', 'POST', '/v1/players', { id: player });
      await cluster.ok('platform', 'POST', '/v1/deposits', { id: player, player, currency: 'EUR', amount: '100', gateway: 'bank' });
      for (const request of first.slice(0, kept)) assert.ok(await send(request), JSON.stringify(request));
    }
    const backup = cluster.path(`${seed}.backup`);
    await cluster.ctlOk('backup', backup);

    const lost = plays.flatMap(({ first, kept }) => first.slice(kept));
    for (const request of lost) assert.ok(await send(request), JSON.stringify(request));
    const wrong = plays.map(({ player }) => ({ player, id: `${player}-wrong`, amount: '400' }));
    assert.equal((await complete(cluster, 'platform', jobOf(`first-${seed}`, wrong))).applied, PLAYS);
    for (const request of plays.flatMap(({ later }) => later)) if (await send(request)) lost.push(request);
    const { rows: open } = await cluster.ok('auditor', 'GET', '/v1/reports/exceptions?kind=after_void&limit=1000');
    const disputed = new Set(open.map(({ player }) => player));

    await restoreInto(cluster, backup, ['--closed']);
    await cluster.ok('operator', 'POST', '/v1/cluster/open', { resend: true });
    const booked = await resend(lost, random);
    const opensFirst = seed % 2 === 0;
    if (opensFirst) await cluster.open();
    const job = jobOf(`again-${seed}`, wrong);
    await complete(cluster, 'platform', job);
    if (!opensFirst) await cluster.open();

    for (const row of await rowsOf(cluster, job.id)) {
      const { form, sequel } = plays.find(({ player }) => player === row.player);
      const [end, what] = [[row.state, ...(row.notices ?? [])].join(' '), `${row.id}: ${form}, then ${sequel}`];
      // A bet that overtakes the win of its round looks like that win's stake.
      const looksOrdinary = form === 'has no bet' && sequel === 'bet' && booked.indexOf(`${row.player}-later`) < booked.indexOf(row.id);
      if (disputed.has(row.player) && !looksOrdinary) {
        assert.equal(end, 'skipped resent', what);
        reached.add(sequel).add(form);
      } else if (sequel === 'nothing' && !/prize|another round/.test(form) && booked.indexOf(`${row.player}-bet`) <= booked.indexOf(row.id)) {
        assert.equal(end, 'applied', what);
        reached.add(sequel);
      }
    }
  });
}

test('the void of an adjustment does not make it a later entry of its own play', async () => {
  const player = 'adjusted';
  await cluster.ok('platform', 'POST', '/v1/players', { id: player });
  await cluster.ok('platform', 'POST', '/v1/deposits', { id: player, player, currency: 'EUR', amount: '100', gateway: 'bank' });
  const backup = cluster.path('adjusted.backup');
  await cluster.ctlOk('backup', backup);
  await restoreInto(cluster, backup, ['--closed']);
  await cluster.ok('operator', 'POST', '/v1/cluster/open', { resend: true });
  const credits = [{ type: 'adjust', id: 'extra', amount: '3' }, win('main', '400')];
  assert.ok(await send({ ...together('spin', { round: 'r' }, [{ type: 'bet', id: 'stake', amount: '1' }, ...credits]), player }));
  await cluster.open();
  for (const credit of credits) {
    const { applied, causes } = await complete(cluster, 'platform', jobOf(credit.id, [{ ...credit, player }]));
    assert.deepEqual([applied, causes], [1, {}], credit.id);
  }
});

test('the seeds have reached every case, and the books are right', async () => {
  if (LAST - FIRST >= 3) assert.deepEqual([...Object.keys(FORMS), ...Object.keys(SEQUELS)].filter((each) => !reached.has(each)), []);
  await cluster.ctlOk('verify');
});

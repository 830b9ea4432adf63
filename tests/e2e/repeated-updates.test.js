// A platform repeats an update whose response it has lost, perhaps days later. Twins with a drawn past
// get the same update: one twin once, and the other twice with a pause between. If the update is
// written as the guides say, the second twin is never less protected. SEED chooses the draw.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { DAY_S, fakeClock } from './support/clock.js';
import { createCluster } from './support/cluster.js';
import { seededRandom } from './support/util.js';

const SEED = process.env.SEED ?? 1;
const PAUSES_S = [60, 2.5 * DAY_S, 9.5 * DAY_S];
const PASTS_PER_UPDATE = 6;
const random = seededRandom(SEED);
const pick = (items) => items[random.int(items.length)];

const cluster = await createCluster({ nodes: 1 });
const clock = fakeClock(cluster);
after(() => cluster.stop());
await cluster.start();
await cluster.seed();
const RULE_SETS = [{ id: 'lenient', return_wait_s: 0 }, { id: 'strict', return_wait_s: DAY_S, cooling_off_s: DAY_S, confirm_increase: true }];
for (const set of RULE_SETS) await cluster.ok('operator', 'POST', '/v1/rule-sets', set);

const inDays = (days) => new Date(Date.parse(clock.now()) + days * DAY_S * 1000).toISOString();
const limit = (change) => ({ limits: [{ kind: 'deposit', period: 'day', currency: 'EUR', ...change }] });
const read = (player) => cluster.ok('platform', 'GET', `/v1/players/${player}`);
const patch = (player, body) => cluster.request('platform', 'PATCH', `/v1/players/${player}`, body);

/** The updates of docs/integrating. With `guarded`, the guides ask for `if_revision`. With `enforced`, so does the ledger. */
const UPDATES = {
  'low limit': { body: () => limit({ amount: '10' }) },
  'casino’s limit': { body: () => limit({ amount: '50', set_by: 'operator' }) },
  'higher limit': { body: () => limit({ amount: '500' }), guarded: true },
  'removed limit': { body: () => limit({ remove: true }), guarded: true },
  currencies: { body: () => ({ currencies: ['EUR'] }) },
  'time zone': { body: () => ({ time_zone: 'Asia/Seoul' }) },
  'permanent block': { body: () => ({ status: 'blocked' }) },
  'timed block': { body: () => ({ status: 'blocked', until: inDays(12) }), guarded: true, enforced: true },
  unblocking: { body: () => ({ status: 'active' }), guarded: true, enforced: true },
  exclusion: { body: () => ({ status: 'self_excluded', until: inDays(4) }) },
  'permanent exclusion': { body: () => ({ status: 'self_excluded' }) },
  break: { body: () => ({ status: 'self_excluded', until: inDays(4), lapses: true }) },
  return: { route: ['POST', '/return'], body: () => ({}) },
  freeze: { body: () => ({ frozen: true }) },
  thaw: { body: () => ({ frozen: false }) },
  lock: { body: () => ({ withdrawals_locked: true, reason: 'Identity' }) },
  unlocking: { body: () => ({ withdrawals_locked: false }) },
  closing: { body: () => ({ status: 'closed', keep_records: true }) },
  'rule set': { body: () => ({ rule_set: 'lenient' }) },
  'no rule set': { body: () => ({ clear: ['rule_set'] }) },
  metadata: { body: () => ({ metadata: { tier: 'gold' } }) },
};

/** Each part is drawn by itself. Two days pass between the past and the update. */
const drawPast = () => [
  limit({ amount: '100' }),
  pick([undefined, { status: 'blocked' }, { status: 'blocked' }, { status: 'blocked', until: inDays(30) }]),
  pick([undefined, { status: 'self_excluded', until: inDays(1) }, { status: 'self_excluded', until: inDays(1) },
    { status: 'self_excluded', until: inDays(3) }, { status: 'self_excluded', until: inDays(3), lapses: true }]),
  pick([undefined, { frozen: true, withdrawals_locked: true, reason: 'Fraud' }]),
].filter(Boolean);

/** Higher numbers protect more. */
function protectionOf({ status, frozen, withdrawals_locked: locked, limits }) {
  return {
    status: ['active', 'blocked', 'self_excluded', 'closed'].indexOf(status),
    frozen: Number(frozen),
    locked: Number(locked ?? false),
    limit: -Math.min(...limits.map(({ amount }) => Number(amount))),
  };
}

let pairs = 0;

async function drawTwins(name, isGuarded) {
  const [players, ruleSet, past] = [[`once-${++pairs}`, `twice-${pairs}`], pick([undefined, 'lenient', 'strict', 'strict']), drawPast()];
  for (const id of players) {
    await cluster.ok('platform', 'POST', '/v1/players', { id, rule_set: ruleSet });
    for (const body of past) assert.equal((await patch(id, body)).status, 200);
  }
  return { name, isGuarded, players, ruleSet, past };
}

/** Gives the twins their `repeat`, unless the update is refused: a later attempt is then its first. */
async function sendFirst(twins) {
  const { route: [method, suffix] = ['PATCH', ''], body } = UPDATES[twins.name];
  const fields = body();
  for (const player of twins.players) {
    const request = { ...fields, ...(twins.isGuarded && { if_revision: (await read(player)).revision }) };
    const send = () => cluster.request('platform', method, `/v1/players/${player}${suffix}`, request);
    twins.repeat = (await send()).status === 200 ? send : undefined;
  }
}

/** @returns {Promise<{applied: string[], loosened: object[]}>} The updates that were applied, and the twins that differ. */
async function compare(names, count, isGuarded) {
  const [applied, loosened] = [[], []];
  for (const pauseS of PAUSES_S) {
    const all = [];
    for (const name of names) for (let i = 0; i < count; i++) all.push(await drawTwins(name, isGuarded(name)));
    await clock.advance(2 * DAY_S);
    for (const twins of all) await sendFirst(twins);
    const repeated = all.filter(({ repeat }) => repeat);
    applied.push(...repeated.map(({ name }) => name));
    await clock.advance(pauseS);
    for (const { repeat } of repeated) await repeat();
    for (const laterS of [60, 1.25 * DAY_S, 15 * DAY_S]) {
      await clock.advance(laterS);
      for (const twins of repeated) {
        const [once, twice] = (await Promise.all(twins.players.map(read))).map(protectionOf);
        if (Object.keys(once).some((kind) => twice[kind] < once[kind])) loosened.push({ ...twins, pauseS, once, twice });
      }
    }
  }
  return { applied, loosened };
}

test(`seed ${SEED}: the repeat of an update never leaves the player less protected`, async () => {
  const names = Object.keys(UPDATES);
  const { applied, loosened } = await compare(names, PASTS_PER_UPDATE, (name) => UPDATES[name].guarded);
  assert.deepEqual(loosened, []);
  assert.deepEqual(names.filter((name) => !applied.includes(name)), [], 'updates that were always refused');
});

test(`seed ${SEED}: without if_revision, only the updates for which the ledger does not require it can loosen`, async () => {
  const names = Object.keys(UPDATES).filter((name) => UPDATES[name].guarded);
  const { loosened } = await compare(names, 4 * PASTS_PER_UPDATE, () => false);
  assert.deepEqual(names.filter((name) => !loosened.some((twins) => twins.name === name)), names.filter((name) => UPDATES[name].enforced));
});

// A player's request to return from a self-exclusion, and florinctl's care for blocks. Every request
// goes to the home shard, and the players live on another one.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { after, test } from 'node:test';

import { outcome } from '../staff/desk.js';
import { addStaff } from '../staff/support.js';
import { DAY_MS, moneyOf } from '../support/money.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home } = site;
const { post, send, read, update, money } = moneyOf(home);
await send('operator', 'rule-sets', { id: 'at-once', return_wait_s: 0 });
await send('operator', 'rule-sets', { id: 'a-week', return_wait_s: 604_800 });

const TOMORROW = new Date(Date.now() + DAY_MS).toISOString();
const ask = (player, body, who = 'platform') => post(who, `players/${player}/return`, body);
const events = async (player) => (await read(`players/${player}/timeline`)).events;

async function create(id, ruleSet, ...updates) {
  await send('platform', 'players', { id, shard: 's2', rule_set: ruleSet });
  await home.addPlayer(id, '100');
  for (const body of updates) assert.equal(outcome(await update(id, body)), 200);
}

/** Excludes the player for a moment, and waits until the player may ask to return. */
async function exclude(id) {
  const until = await waitFor('an exclusion', async () => {
    const end = Date.now() + 300;
    return (await update(id, { status: 'self_excluded', until: new Date(end).toISOString() })).status === 200 && end;
  });
  await waitFor('its end', () => Date.now() > until);
}

test('a return leaves the block beneath the exclusion, however often it is asked for', async () => {
  await create('ann', 'at-once', { status: 'blocked' });
  await exclude('ann');
  const responses = await Promise.all(Array.from({ length: 6 }, () => ask('ann', { reason: 'By email' })));
  for (const { status, body } of [...responses, await ask('ann')]) assert.deepEqual([status, body.status], [200, 'blocked']);
  assert.equal(outcome(await post('provider', 'bets', money('ann', '1'))), 'player_blocked');
  assert.deepEqual((await events('ann')).filter(({ status }) => status === 'active').map(({ reason }) => reason), ['By email']);
  assert.equal((await update('ann', { status: 'active', if_revision: (await read('players/ann')).revision })).body.status, 'active');
});

test('a repeat during the wait, and a request for an active player, write nothing', async () => {
  await create('bo', 'a-week');
  const active = await read('players/bo');
  assert.deepEqual((await ask('bo')).body, active);
  await exclude('bo');
  const { body: waiting } = await ask('bo');
  assert.ok(waiting.status === 'self_excluded' && Date.parse(waiting.returns_at) > Date.now() + 6 * DAY_MS);
  assert.deepEqual(JSON.parse(await home.ctlOk('--json', 'player', 'return', 'bo', '--reason', 'Again')), waiting);
});

test('a return is refused too early, from a break, and for a closed account', async () => {
  await create('early', 'at-once', { status: 'self_excluded', until: TOMORROW });
  await create('resting', 'at-once', { status: 'self_excluded', until: TOMORROW, lapses: true });
  await create('for-good', 'at-once', { status: 'self_excluded' });
  await create('gone', 'at-once');
  await exclude('gone');
  await update('gone', { status: 'closed', keep_records: true });
  const responses = await Promise.all(['early', 'resting', 'for-good', 'gone', 'nobody'].map((player) => ask(player)));
  assert.deepEqual(responses.map(outcome), ['self_excluded', 'self_excluded', 'self_excluded', 'player_closed', 'unknown_player']);
  assert.equal(outcome(await ask('early', { status: 'active' })), 'unknown_field');
  assert.equal(outcome(await ask('early', {}, await addStaff(home, 'kim', { scopes: ['read', 'compliance'] }))), 'forbidden');
});

test('a linked account stays excluded until it asks', async () => {
  await create('cy', 'at-once');
  await create('cy-2', 'at-once', { same_person_as: 'cy' });
  await exclude('cy');
  assert.equal((await ask('cy')).body.status, 'active');
  assert.equal((await read('players/cy-2')).status, 'self_excluded');
  assert.equal((await ask('cy-2')).body.status, 'active');
});

test('a return that other updates keep outdating gets 503, and its repeat succeeds', async () => {
  let tries = 0;
  const { player, response } = await waitFor('a return that loses three times', async () => {
    const id = `busy-${++tries}`;
    await create(id, 'at-once');
    await exclude(id);
    let isAnswered = false;
    const keepWriting = async () => {
      while (!isAnswered) await update(id, { metadata: { tier: 'gold' } });
    };
    const writers = Array.from({ length: 16 }, keepWriting);
    const answer = await home.nodes[0].request('platform', 'POST', `/v1/players/${id}/return`); // `ask` would retry
    isAnswered = true;
    await Promise.all(writers);
    return answer.status !== 200 && { player: id, response: answer };
  });
  assert.deepEqual([response.status, response.body.code], [503, 'unavailable']);
  assert.match(response.body.detail, /keep changing the player/);
  assert.equal((await read(`players/${player}`)).status, 'self_excluded');
  assert.equal((await ask(player)).body.status, 'active');
});

test('florinctl warns when it lifts or shortens a block', async () => {
  async function warning(...args) {
    const { stderr } = await home.ctl('player', 'status', 'ed', ...args, '--if-revision', (await read('players/ed')).revision);
    return /warning: (.*);/.exec(stderr)?.[1];
  }
  await create('ed', undefined);
  assert.equal(await warning('blocked', '--until', TOMORROW), undefined);
  assert.equal(await warning('blocked'), undefined);
  assert.equal(await warning('blocked', '--until', TOMORROW), 'this has shortened a block that had no end');
  assert.equal(await warning('blocked', '--until', '2999-01-01'), undefined);
  assert.equal(await warning('active'), 'this has lifted a block until 2999-01-01T23:59:59.999Z');
  assert.equal(await warning('active'), undefined);
});

test('florinctl’s resent `active` does not lift the block that its first attempt uncovered', async (t) => {
  await create('flo', 'at-once', { status: 'blocked' });
  await exclude('flo');
  let patches = 0;
  const proxy = createServer(async (request, response) => {
    const body = request.method === 'PATCH' ? await json(request) : undefined;
    const { status, text } = await home.request('platform', request.method, request.url, body);
    if (body && patches++ === 0) request.socket.destroy();
    else response.writeHead(status, { 'Content-Type': 'application/json' }).end(text);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  t.after(() => proxy.close().closeAllConnections());
  await home.ctl('player', 'status', 'flo', 'active', '--endpoints', `http://127.0.0.1:${proxy.address().port}`);
  assert.deepEqual([patches, (await read('players/flo')).status], [2, 'blocked']);
});

test('each row of florinctl’s timeline says what changed', async () => {
  await create('gil-2', undefined);
  const changes = [
    [{ withdrawals_locked: true, reason: 'r' }, 'true'], [{ withdrawals_locked: false }, 'false'], [{ same_person_as: 'gil-2' }, 'gil-2'],
    [{ clear: ['same_person_as'], reason: 'r' }, 'link'], [{ clear: ['rule_set'] }, 'rule_set'], [{ metadata: { a: 'b' } }, 'set'], [{ clear: ['metadata'] }, 'erased'],
    [{ currencies: ['EUR'] }, '["EUR"]'], [{ time_zone: 'Asia/Seoul' }, 'Asia/Seoul'], [{ reminder_s: 60 }, '60'],
  ];
  await create('gil', 'a-week', ...changes.map(([body]) => body));
  const rows = (await home.ctlOk('player', 'timeline', 'gil')).split('\n').filter((row) => row.includes(' updated ')).reverse();
  assert.deepEqual(rows.map((row) => row.trim().split(/ +/).slice(3).filter((cell) => !['-', 'r'].includes(cell)).join()), changes.map(([, cell]) => cell));
});

// Free rounds at stand-in providers, on two shards. Requests go to both nodes.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, describe, test } from 'node:test';

import { once, restoreInto } from '../shards/restoring.js';
import { addStaff } from '../staff/support.js';
import { startCluster } from '../support/cluster.js';
import { ALL_GAMES } from '../support/providers/games.js';
import { startShards } from '../support/shards.js';
import { ROUNDS_STAND_INS } from '../support/stand-ins/free-rounds.js';
import { Refusal } from '../support/stand-ins/stand-in.js';
import { waitFor } from '../support/util.js';
import { assertProblem, startStandIn } from './support.js';

const options = { nodes: 1, config: { http_threads: 32 } };
const [site, solo] = await Promise.all([startShards(2, options), startCluster(options)]);
after(() => Promise.all([site.stop(), solo.stop()]));
const { home, s2 } = site.shards;

const DIALECTS = Object.keys(ROUNDS_STAND_INS);
const BONUS = { wagering: 10, max_conversion: '50' };
const DAY_S = 86_400;
const short = (prefix) => `${prefix}-${randomUUID().slice(0, 13)}`;

const started = new Map();
after(() => started.forEach((standIn) => standIn.stop()));

const startNew = (dialect, cluster) => new ROUNDS_STAND_INS[dialect](new ALL_GAMES[dialect].Client(cluster)).start();

/** A stand-in without sets. Tests share it, because RSA keys are slow to make. */
async function start(dialect, cluster = home) {
  const key = `${dialect} ${cluster === solo}`;
  if (!started.has(key)) started.set(key, await startNew(dialect, cluster));
  return Object.assign(started.get(key), { sets: [], echoes: false });
}

const takesBonus = (standIn) => !(standIn instanceof ROUNDS_STAND_INS.qtech);

/** The body of a grant to a new player. */
async function order(standIn, more, shard = 's2') {
  const player = short('player');
  await (standIn.client.cluster === solo ? solo.addPlayer(player, '100') : site.addPlayer(player, shard, '100'));
  return {
    id: short('rounds'), provider: standIn.client.id, game: 'slot-a', player, currency: 'EUR',
    rounds: 10, bet: '0.20', expires_s: 2 * DAY_S, bonus: takesBonus(standIn) ? BONUS : undefined, ...more,
  };
}

const post = (body, cluster = home, key = 'platform', headers = {}) => cluster.request(key, 'POST', '/v1/free-rounds', body, headers);
const grant = (body, cluster = home) => cluster.ok('platform', 'POST', '/v1/free-rounds', body);
const cancel = ({ id }, query = '', cluster = home) => cluster.request('platform', 'DELETE', `/v1/free-rounds/${id}${query}`);
const read = ({ id }) => home.ok('auditor', 'GET', `/v1/free-rounds/${id}`);
const bonusOf = ({ id, player }) => home.ok('platform', 'GET', `/v1/players/${player}/bonuses/${id}`);
const cashOf = async ({ player }) => Number((await home.ok('platform', 'GET', `/v1/players/${player}/balances`)).balances[0].balance);
const play = async (standIn, body, cents) => standIn.play(standIn.setsOf(body.player).at(-1), await standIn.client.launch(body), cents);

/** Stops the next request to issue at a hook. Resolves, once it is there, to a function that lets it go on. */
const hold = (standIn, hook) => new Promise((arrived) => {
  standIn[hook] = () => new Promise((release) => {
    standIn[hook] = null;
    arrived(release);
  });
});

function onNext(standIn, hook, action) {
  standIn[hook] = (request) => {
    standIn[hook] = null;
    return action(request);
  };
}

for (const dialect of DIALECTS) {
  describe(dialect, () => {
    test('wins reach the bonus of their rounds on either shard, or cash without one', async () => {
      const standIn = await start(dialect);
      await waitFor('the games', () => s2.ok('platform', 'GET', `/v1/games?provider=${standIn.client.id}`));
      for (const shard of ['home', 's2']) {
        const body = await order(standIn, {}, shard);
        const issued = await grant(body, s2);
        assert.deepEqual([issued.status, issued.bonus?.expires_s], ['issued', body.bonus && 9 * DAY_S]);
        assert.deepEqual([await grant({ ...body, bet: '0.2' }), await read(body)], [issued, issued]);
        const [set, second] = standIn.setsOf(body.player);
        assert.deepEqual([set.reference, set.rounds, set.cents, second], [issued.reference, 10, 20, undefined]);
        if (set.endsMs) assert.ok(Math.abs(set.endsMs - Date.parse(issued.expires_at)) < 1000);
        await play(standIn, body, 300);
        assertProblem(await cancel(body, '?force=true'), 409, 'invalid_state', /still paid/);
        assert.equal(await cashOf(body), body.bonus ? 100 : 103);
        if (!body.bonus) continue;
        const { funds, required } = await bonusOf(body);
        assert.deepEqual([Number(funds), Number(required)], [3, 30]);

        await grant({ ...body, id: short('cash'), bonus: undefined });
        await play(standIn, body, 500);
        assert.deepEqual([Number((await bonusOf(body)).funds), await cashOf(body)], [3, 105]);
      }
    });

    test('a lost connection after issuing makes one set', async () => {
      const standIn = await start(dialect);
      const earlier = await order(standIn, { bonus: undefined });
      await grant(earlier);
      const body = { ...earlier, id: short('rounds') };
      onNext(standIn, 'afterIssue', ({ socket }) => socket.destroy());
      assertProblem(await post(body), 502, 'provider_error', /unconfirmed: retry/);
      assert.deepEqual([(await grant(body, s2)).status, standIn.sets.length], ['issued', 2]);
    });

    test('retries and a cancel on another node, while the request is on its way, make no second set', async () => {
      const standIn = await start(dialect);
      const body = await order(standIn);
      const held = hold(standIn, 'beforeIssue');
      const first = post(body);
      const release = await held;
      assertProblem(await cancel(body, '?force=true', s2), 409, 'free_rounds_unconfirmed', /under way/);
      const cancelled = await cancel(body, '', s2);
      if (dialect !== 'beexar') assertProblem(cancelled, 409, 'free_rounds_unconfirmed');
      const retries = await Promise.all([home, s2, home, s2].map((cluster) => post(body, cluster)));
      release();
      for (const { status } of [...retries, await first]) assert.ok([201, 409].includes(status));
      assert.equal((await read(body)).status, dialect === 'beexar' ? 'cancelled' : 'issued');
      assert.equal(standIn.sets.length, dialect === 'beexar' ? 0 : 1);

      const racing = await order(standIn);
      await Promise.all([home, s2, home, s2].map((cluster) => post(racing, cluster)));
      assert.deepEqual([(await read(racing)).status, standIn.setsOf(racing.player).length], ['issued', 1]);
    });

    test('a cancel removes the rounds but keeps their bonus for a late win, and a refusal leaves them pending', async () => {
      const standIn = await start(dialect);
      const [body, unsent] = [await order(standIn), await order(standIn)];
      for (const each of [body, unsent]) {
        onNext(standIn, 'beforeIssue', () => Promise.reject(new Refusal(429, {})));
        assertProblem(await post(each), 502, 'provider_error', /pending.*429/);
      }
      assert.equal((await s2.ok('platform', 'POST', `/v1/free-rounds/${body.id}/retry`)).status, 'issued');
      for (const each of [body, unsent, body]) {
        assert.equal((await cancel(each)).body.status, 'cancelled');
        assert.equal((await grant(each)).status, 'cancelled');
        if (each.bonus) assert.equal((await bonusOf(each)).state, 'active');
      }
      assert.deepEqual(standIn.sets.map(({ state }) => state), ['cancelled']);
      if (dialect === 'beexar' || dialect === 'qtech') return; // these pay nothing after a cancel
      await play(standIn, body, 300);
      assert.deepEqual([Number((await bonusOf(body)).funds), await cashOf(body)], [3, 100]);
    });
  });
}

test('a provider that times out after issuing makes one set', () => Promise.all(DIALECTS.map(async (dialect) => {
  const standIn = await start(dialect);
  const body = await order(standIn);
  onNext(standIn, 'afterIssue', () => new Promise(() => {}));
  assertProblem(await post(body, home, 'platform', { 'florin-timeout-ms': '2500' }), 502, 'provider_error', /unconfirmed: retry/);
  assert.deepEqual([(await grant(body, s2)).status, standIn.sets.length], ['issued', 1]);
  if (dialect !== 'qtech') return;
  // Only the lost response had the id that QTech needs for a cancel.
  assertProblem(await cancel(body), 409, 'free_rounds_unconfirmed', /back office/);
})));

test('a node that dies during the calls, and then a restore, make one set', async () => {
  const standIns = await Promise.all(DIALECTS.map((dialect) => start(dialect, solo)));
  const bodies = await Promise.all(standIns.map((standIn) => order(standIn)));
  const backup = solo.path('rounds.backup');
  await solo.ctlOk('backup', backup);
  const held = standIns.map((standIn) => hold(standIn, 'afterIssue'));
  const lost = Promise.allSettled(bodies.map((body) => once(solo, 'platform', 'POST', '/v1/free-rounds', body)));
  await Promise.all(held);
  await solo.nodes[0].kill();
  await lost;
  await solo.nodes[0].start().ready();
  const expectOneSet = () => Promise.all(bodies.map(async (body, i) => {
    assert.deepEqual([(await grant(body, solo)).status, standIns[i].sets.length], ['issued', 1], DIALECTS[i]);
  }));
  await expectOneSet();
  await restoreInto(solo, backup, ['--closed']);
  await solo.ctlOk('cluster', 'open');
  await expectOneSet();
  for (const [i, body] of bodies.entries()) {
    await play(standIns[i], body, 100);
    if (!body.bonus) continue;
    assert.equal(Number((await solo.ok('platform', 'GET', `/v1/players/${body.player}/bonuses/${body.id}`)).funds), 1);
  }
  await solo.ctlOk('verify');
});

test('a request that may not have arrived: Slotegrator is asked again later, and Hub88 never', async () => {
  const [slotegrator, hub88] = [await start('slotegrator'), await start('hub88')];
  const bodies = [await order(slotegrator), await order(hub88)];
  for (const [i, standIn] of [slotegrator, hub88].entries()) {
    onNext(standIn, 'beforeIssue', () => Promise.reject(new Refusal(500, {})));
    assertProblem(await post(bodies[i]), 502, 'provider_error', /unconfirmed/);
    assertProblem(await post(bodies[i]), 409, 'free_rounds_unconfirmed');
    await standIn.client.update({ dialect: { launch_timeout_ms: 300 } });
  }
  await waitFor('the first request to be over', () => grant(bodies[0]));
  await hub88.client.update({ dialect: { launch_timeout_ms: 10_000 } });
  assertProblem(await post(bodies[1]), 409, 'free_rounds_unconfirmed', /does not ask twice/);
  await hub88.client.update({ dialect: { launch_timeout_ms: 300 } });
  await waitFor('the forced cancel', async () => (await cancel(bodies[1], '?force=true')).body.status === 'cancelled');
  for (const { client } of [slotegrator, hub88]) await client.update({ dialect: { launch_timeout_ms: 10_000 } });
  assert.deepEqual([slotegrator.sets.length, hub88.sets.length], [1, 0]);
  assert.match(await s2.ctlOk('audit', '--shard', 's2'), new RegExp(`id=${bodies[1].id} proof=staff`));
});

test('a win of Hub88 finds its bonus by the reference while the reward is unconfirmed', async () => {
  const standIn = Object.assign(await start('hub88'), { echoes: true });
  const body = await order(standIn);
  onNext(standIn, 'afterIssue', ({ socket }) => socket.destroy());
  assertProblem(await post(body), 502, 'provider_error');
  await play(standIn, body, 200);
  assert.equal(Number((await bonusOf(body)).funds), 2);
});

for (const end of [grant, cancel]) {
  test(`a win of Hub88 with only the id of an unconfirmed reward waits for a ${end.name}`, async () => {
    const standIn = await start('hub88');
    const body = await order(standIn);
    onNext(standIn, 'afterIssue', ({ socket }) => socket.destroy());
    assertProblem(await post(body), 502, 'provider_error');
    const wallet = await standIn.client.launch(body);
    const more = { round: 'r', is_free: true, reward_uuid: standIn.sets[0].uuid };
    await standIn.client.bet(wallet, body.id, 0, more);
    const win = async () => (await standIn.client.attempt('transaction/win', {
      ...more, user: body.player, token: wallet.token, request_uuid: randomUUID(), currency: 'EUR', amount: 200_000,
      transaction_uuid: `W${body.id}`, reference_transaction_uuid: body.id,
    })).status;
    assert.equal(await win(), 503);
    await end(body);
    assert.equal(await win(), 200);
    assert.deepEqual([Number((await bonusOf(body)).funds), await cashOf(body)], [2, 100]);
  });
}

test('a forced cancel loses to a retry that begins during its look-up', async () => {
  const standIn = await start('hub88');
  const body = await order(standIn);
  onNext(standIn, 'beforeIssue', () => Promise.reject(new Refusal(429, {})));
  assertProblem(await post(body), 502, 'provider_error', /pending/);
  const lookUp = hold(standIn, 'beforeAnswer');
  const cancelled = cancel(body, '?force=true');
  const answer = await lookUp;
  const held = hold(standIn, 'beforeIssue');
  const retried = grant(body, s2);
  const release = await held;
  answer();
  const response = await cancelled;
  release();
  assertProblem(response, 409, 'free_rounds_unconfirmed');
  assert.equal((await retried).status, 'issued');
});

test('rounds at QTech, which may be claimed at any time, cannot have a bonus', async () => {
  const standIn = await start('qtech');
  const body = await order(standIn, { bonus: BONUS });
  assertProblem(await post(body), 400, 'malformed', /never expire.*without one/);
  assert.deepEqual([(await grant({ ...body, bonus: undefined })).status, standIn.sets.length], ['issued', 1]);
});

test('an id has one outcome, on all shards and at all providers', async () => {
  const [standIn, other] = [await start('beexar'), await start('hub88')];
  const body = await order(standIn);
  const { player: elsewhere } = await order(standIn, {}, 'home');
  await grant(body);
  for (const [change, field] of [
    [{ rounds: 11 }, 'terms'], [{ bet: '0.10' }, 'terms'], [{ expires_s: DAY_S }, 'terms'], [{ bonus: undefined }, 'terms'],
    [{ bonus: { ...BONUS, wagering: 9 } }, 'terms'], [{ provider: other.client.id }, 'terms'], [{ game: 'slot-b' }, 'game'],
    [{ player: elsewhere }, 'player'], [{ player: elsewhere, provider: other.client.id }, 'player'],
  ]) {
    const response = await post({ ...body, ...change });
    assertProblem(response, 409, 'idempotency_conflict');
    assert.ok(response.body.fields.includes(field), JSON.stringify(change));
  }
  assert.deepEqual([standIn.sets.length, other.sets.length], [1, 0]);
});

test('what cannot be issued is refused before it is recorded', async (t) => {
  const standIn = await start('hub88');
  const body = await order(standIn);
  const { player: blocked } = await order(standIn);
  await home.ok('platform', 'PATCH', `/v1/players/${blocked}`, { status: 'blocked' });
  for (const [change, status, code, detail] of [
    [{ bet: '0.30' }, 400, 'bad_amount', /does not offer/], [{ bet: '0.50' }, 400, 'bad_amount', /10 free rounds/],
    [{ rounds: 0 }, 400, 'malformed', /rounds/], [{ expires_s: 29 * DAY_S }, 400, 'malformed', /expires_s/],
    [{ bonus: { ...BONUS, expires_s: 2 * DAY_S } }, 400, 'malformed', /an hour more/], [{ bonus: { wagering: 1 } }, 400, 'malformed', /max_conversion/],
    [{ id: 'bets' }, 400, 'bad_id'], [{ player: 'nobody' }, 404, 'unknown_player'], [{ currency: 'XYZ' }, 404, 'unknown_currency'],
    [{ player: blocked }, 422, 'player_blocked'], [{ bonus: { ...BONUS, weights: 'none' } }, 404, 'unknown_weights'],
    [{ provider: (await startStandIn(t, home, 'evolution')).client.id }, 422, 'launch_unavailable', /no free rounds/],
  ]) {
    assertProblem(await post({ ...body, ...change }), status, code, detail);
  }
  assertProblem(await cancel(body), 404, 'unknown_free_rounds');
  await grant(body);
  assertProblem(await post({ ...body, id: short('second') }), 409, 'bonus_active');
  assert.equal(standIn.sets.length, 1);
});

test('the stakes of a game are listed, also those that come from lines', async () => {
  const [hub88, slotegrator] = [await start('hub88'), await start('slotegrator')];
  const bets = async ({ client }, game) =>
    (await s2.ok('auditor', 'GET', `/v1/free-rounds/bets?provider=${client.id}&game=${game}&currency=EUR`))
      .bets.map(({ bet, ...rest }) => ({ ...(bet && { bet: Number(bet) }), ...rest }));
  hub88.prepaids.push({ prepaid_uuid: 'any', currency: 'EUR', bet_value: null, bet_count: null });
  assert.deepEqual(await bets(hub88, 'slot-b'), [{ bet: 0.5, rounds: 5 }, { bet: 0.2 }, { any: true }]);
  assert.deepEqual(await bets(slotegrator, 'slot-b'), [{ bet: 0.5 }, { bet: 5 }]);
  await grant(await order(hub88, { game: 'slot-b', bet: '0.37' }));
  await grant(await order(slotegrator, { game: 'slot-b', bet: '5' }));
  assert.deepEqual([hub88.sets[0].cents, slotegrator.sets[0].cents], [37, 500]);
});

const listBets = ({ client }, game, cluster = home) =>
  cluster.request('auditor', 'GET', `/v1/free-rounds/bets?provider=${client.id}&game=${game}&currency=EUR`);

test("Hub88 is asked once for a game's stakes by all nodes, and its limit is waited out", async (t) => {
  // Not the shared one: other tests change its settings, so nodes may still be refreshing its lists.
  const standIn = Object.assign(await startNew('hub88', home), { listsAllowed: 1 });
  t.after(() => standIn.stop());
  const bodies = [await order(standIn, { game: 'once' }), await order(standIn, { game: 'once' }, 'home')];
  const listed = await Promise.all([home, s2, home].map((cluster) => listBets(standIn, 'once', cluster)));
  assert.deepEqual(listed.map(({ status }) => status), [200, 200, 200]);
  await Promise.all([grant(bodies[0]), grant(bodies[1], s2)]);
  assert.deepEqual(standIn.lists.map(({ game_code: game, currency }) => [game, currency]), [['once', 'EUR']]);

  const next = await order(standIn, { game: 'next' });
  await waitFor('the 503', async () => {
    const { body } = await once(home, 'platform', 'POST', '/v1/free-rounds', next, { 'florin-timeout-ms': '800' });
    return body.code === 'games_not_ready';
  });
  standIn.listsAllowed = 2;
  assert.equal((await waitFor('the next minute', () => grant(next))).status, 'issued');
});

test('the home shard takes the stakes that the last shard has fetched', async () => {
  const standIn = await start('hub88');
  for (const cluster of [s2, home]) assert.equal((await listBets(standIn, 'shared', cluster)).status, 200);
  assert.equal(standIn.lists.filter(({ game_code: game }) => game === 'shared').length, 1);
});

test('a reward that fails at Hub88 is an error, also for a repeat, and blocks no other bonus', async () => {
  const standIn = await start('hub88');
  for (const [isAnswered, amount] of [[true], [false], [true, '100'], [false, '100']]) {
    const body = await order(standIn, { bonus: { ...BONUS, amount } });
    onNext(standIn, 'afterIssue', ({ socket }) => {
      standIn.sets.at(-1).state = 'failed';
      if (!isAnswered) socket.destroy();
    });
    if (!isAnswered) assertProblem(await post(body), 502, 'provider_error');
    for (const cluster of [home, s2]) assertProblem(await post(body, cluster), 409, 'invalid_state', /ended unused.*new id/);
    assert.deepEqual([(await read(body)).status, (await bonusOf(body)).state], ['cancelled', 'forfeited']);
    const again = await grant({ ...body, id: short('again') });
    assertProblem(await post(body), 409, 'invalid_state');
    assert.deepEqual([again.status, Number((await bonusOf(again)).funds), await cashOf(body)], ['issued', Number(amount ?? 0), 100]);
  }
});

test('a welcome bonus that was played before its reward failed stays, and is not to be granted again', async () => {
  const standIn = await start('hub88');
  for (const [wagering, state, cash] of [[10, 'active', 100], [1, 'converted', 110]]) {
    const body = await order(standIn, { bonus: { ...BONUS, wagering, amount: '10', spend: 'bonus_first' } });
    onNext(standIn, 'afterIssue', ({ socket }) => {
      standIn.sets.at(-1).state = 'failed';
      socket.destroy();
    });
    assertProblem(await post(body), 502, 'provider_error');
    const [wallet, id] = [await standIn.client.launch(body), randomUUID()];
    for (const step of ['bet', 'win']) await ALL_GAMES.hub88[step](standIn.client, wallet, id, 1000);
    for (const cluster of [home, s2]) assertProblem(await post(body, cluster), 409, 'already_exists', /do not grant its funds again/);
    assert.deepEqual([(await read(body)).status, (await bonusOf(body)).state, await cashOf(body)], ['cancelled', state, cash]);
  }
});

test('an approved welcome offer whose reward fails ends without a second approval', async () => {
  const standIn = await start('hub88');
  const cy = await addStaff(home, 'cy', { scopes: ['read', 'bonuses'], allowance: [{ currency: 'EUR', amount: '3' }] });
  const di = await addStaff(home, 'di', { scopes: ['approve'] });
  const body = await order(standIn, { bonus: { ...BONUS, amount: '100' } });
  onNext(standIn, 'afterIssue', () => void (standIn.sets.at(-1).state = 'failed'));
  await home.ok(di, 'POST', `/v1/approvals/${(await post(body, home, cy)).body.approval}/approve`, { reason: 'fine' });
  assert.deepEqual([(await read(body)).status, (await bonusOf(body)).state], ['cancelled', 'forfeited']);
  assertProblem(await post(body, s2, cy), 409, 'invalid_state', /new id/);
});

test('a cancel that finds a failed reward leaves the bonus its funds', async () => {
  const standIn = await start('hub88');
  const body = await order(standIn, { bonus: { ...BONUS, amount: '3' } });
  await grant(body);
  standIn.sets[0].state = 'failed';
  assert.deepEqual([(await cancel(body)).body.status, Number((await bonusOf(body)).funds)], ['cancelled', 3]);
});

test('a prepaid that is newer than the list of stakes can be granted, although another node has that list', async (t) => {
  const standIn = await start('hub88');
  const { prepaids, client } = standIn;
  t.after(() => Object.assign(standIn, { prepaids }).client.update({ dialect: { games_refresh_s: 3600 } }));
  standIn.prepaids = [];
  for (const cluster of [home, s2]) assert.deepEqual((await listBets(standIn, 'late', cluster)).body.bets, []);
  standIn.prepaids = prepaids;
  const body = await order(standIn, { game: 'late' });
  await client.update({ dialect: { games_refresh_s: 180 } }); // renewed after 3 s; the wait ends before it expires
  await waitFor('the renewed list', async () => (await post(body)).status === 201, 90_000);
});

test('rounds of a Slotegrator game with full days end at the next midnight, within their bonus', async () => {
  const standIn = await start('slotegrator');
  await waitFor('the games', () => home.ok('platform', 'GET', `/v1/games?provider=${standIn.client.id}`));
  for (const game of ['slot-c', 'unlisted']) {
    const { expires_at: end } = await grant(await order(standIn, { game, bet: '5' }));
    assert.equal(standIn.sets.at(-1).endsMs, Math.ceil(Date.parse(end) / DAY_S / 1000) * DAY_S * 1000);
  }
  const tight = await order(standIn, { game: 'slot-c', bet: '5', bonus: { ...BONUS, expires_s: 3 * DAY_S } });
  assertProblem(await post(tight), 400, 'malformed', /at least 262800.*midnight/);
  assert.equal((await grant({ ...tight, game: 'slot-b' })).status, 'issued');
});

test('hundreds of stakes can be granted, and those without an amount are counted', async (t) => {
  const standIn = await start('slotegrator');
  const { lineBets } = standIn;
  t.after(() => (standIn.lineBets = lineBets));
  const many = Array.from({ length: 300 }, (_, i) => ({ bet_id: `x${i}`, bet_per_line: 1000 + i, lines: 1 }));
  standIn.lineBets = [...many, { bet_id: 'top', bet_per_line: 'max', lines: 25 }, ...lineBets];
  const { bets, left_out: leftOut } = (await listBets(standIn, 'slot-b')).body;
  assert.deepEqual([bets.length, leftOut], [602, 2]);
  const key = ['--key-file', home.write('rounds.key', home.keys.platform)];
  assert.match((await home.ctl(...key, 'free-rounds', 'bets', standIn.client.id, 'slot-b', 'EUR')).stderr, /lists 2 more/);
  await grant(await order(standIn, { game: 'slot-b', bet: '5' }));
  assert.equal(standIn.sets[0].cents, 500);
});

test('QTech lists its stakes, and a promotion that has failed is cancelled once it is back', async () => {
  const standIn = await start('qtech');
  assert.deepEqual((await listBets(standIn, 'slot-a')).body.bets.map(({ bet }) => Number(bet)), [0.2, 1]);
  const body = await order(standIn);
  assertProblem(await post({ ...body, bet: '0.30' }), 400, 'bad_amount');
  await grant(body);
  standIn.sets[0].state = 'failed';
  for (const query of ['', '?force=true']) assertProblem(await cancel(body, query), 502, 'provider_error', /Retry the cancellation/);
  standIn.sets[0].state = 'open';
  assert.equal((await cancel(body)).body.status, 'cancelled');
});

test('staff grant within their allowance, and above it an approval issues the rounds', async () => {
  const standIn = await start('beexar');
  const ann = await addStaff(home, 'ann', { scopes: ['read', 'bonuses'], allowance: [{ currency: 'EUR', amount: '3' }] });
  const ben = await addStaff(home, 'ben', { scopes: ['approve'] });
  const within = await order(standIn, { bonus: undefined });
  for (let i = 0; i < 2; i++) assert.equal((await post(within, home, ann)).status, 201);
  for (const [more, charged] of [[{ bonus: undefined }, 2], [{}, 50]]) {
    const body = await order(standIn, more);
    const { status, body: { approval } } = await post(body, home, ann);
    assert.deepEqual([status, standIn.setsOf(body.player)], [202, []]);
    assertProblem(await post({ ...body, rounds: 9 }, home, ann), 409, 'idempotency_conflict');
    const { operation, amounts } = await home.ok(ben, 'POST', `/v1/approvals/${approval}/approve`, { reason: 'fine' });
    assert.deepEqual([operation.free_rounds.rounds, Number(amounts[0].amount)], [10, charged]);
    const { status: state, granted_by: by } = await read(body);
    assert.deepEqual([state, by, (await post(body, s2, ann)).status, standIn.setsOf(body.player).length], ['issued', 'ann', 201, 1]);
  }
});

test('florinctl grants, lists and cancels', async () => {
  const { provider, player } = await order(await start('slotegrator'));
  const ctl = (...args) => home.ctlOk('--key-file', home.write('rounds.key', home.keys.platform), 'free-rounds', ...args);
  assert.match(await ctl('bets', provider, 'slot-a', 'EUR'), /0\.20/);
  const terms = [player, provider, 'slot-a', 'EUR', '0.20', '--rounds', '5', '--days', '1'];
  assert.match(await ctl('grant', 'first', ...terms), /issued/);
  assert.match(await ctl('grant', 'second', ...terms, '--wagering', '3', '--max-conversion', '20', '--campaign', 'spring'), /spring/);
  assert.match(await ctl('retry', 'first'), /issued/);
  assert.match(await ctl('cancel', 'first'), /cancelled/);
  assert.match(await ctl('list', player), /second +issued.*\nfirst +cancelled/);
  const page = await home.ok('auditor', 'GET', `/v1/players/${player}/free-rounds?limit=1`);
  assert.deepEqual([page.free_rounds.length, page.next], [1, 'first']);
  assert.deepEqual((await site.list(`/v1/players/${player}/free-rounds?limit=1`, 'free_rounds')).map(({ id }) => id), ['second', 'first']);
});

test('a welcome offer is one call and one bonus, with funds and the wins of its rounds', async () => {
  const standIn = await start('slotegrator');
  const body = await order(standIn, { bonus: { ...BONUS, amount: '100', late_spins: 'review' } });
  const { bonus } = await grant(body);
  assert.deepEqual([Number(bonus.amount), bonus.late_spins], [100, 'review']);
  await play(standIn, body, 700);
  const { funds, required } = await bonusOf(body);
  assert.deepEqual([Number(funds), Number(required), await cashOf(body)], [107, 1070, 100]);
  assertProblem(await post({ ...body, bonus: { ...body.bonus, amount: '101' } }), 409, 'idempotency_conflict');

  const other = await order(standIn);
  await home.ctlOk('free-rounds', 'grant', other.id, other.player, other.provider, other.game, 'EUR', other.bet,
    '--rounds', 10, '--days', 2, '--wagering', 10, '--max-conversion', 50, '--bonus-amount', 20);
  assert.equal(Number((await bonusOf(other)).funds), 20);
});

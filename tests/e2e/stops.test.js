// Ceilings and stops on two shards: through /v1, florinctl, the doctor and every game dialect.
// The scenarios of the ledger have the money rules. The last test stops a shard.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { doctor, startProxy } from './doctor/support.js';
import { without } from './shards/support.js';
import { euros, outcome, payment, unique } from './staff/desk.js';
import { ALL_GAMES } from './support/providers/games.js';
import { staffOf } from './support/providers/staff.js';
import { startShards } from './support/shards.js';
import { waitFor } from './support/util.js';

// The dialects' first responses are judged, so a slow machine must not cause a time-out.
const site = await startShards(2, { nodes: 1, config: { request_timeout: '30s' } });
after(() => site.stop());
const { home, s2 } = site.shards;
const PLAYERS = ['ann', 'bob'];
await site.addPlayer('ann', 'home', '100000');
await site.addPlayer('bob', 's2', '100000');

const reason = 'Ticket 7';
const ctl = (line) => home.ctl(...line.split(' '));
const json = async (line) => JSON.parse(await home.ctlOk('--json', ...line.split(' ')));
const post = (who, path, body, via = home) => via.request(who, 'POST', `/v1/${path}`, body);
const money = (player, amount, more) => ({ id: unique('t'), player, currency: 'EUR', amount, ...more });
const findings = async (check, ...args) => (await doctor(home, ...args)).findings.filter((each) => each.check === check);

async function liftAll() {
  for (const { id } of (await s2.ok('auditor', 'GET', '/v1/stops')).stops) await home.ok('operator', 'POST', `/v1/stops/${id}/lift`);
}

/** A provider that needs no session. `play` resolves to the code of a rejection, the cause of a hold, or "booked". */
async function newProvider(policies) {
  const id = unique('studio');
  await home.ok('operator', 'POST', '/v1/providers', { id, require_session: false, ...policies });
  const key = (await home.ok('operator', 'POST', '/v1/keys', { principal: id, role: 'provider' })).credential;
  async function play(path, player, amount, more) {
    const { body } = await post(key, path, money(player, amount, more));
    return body.held ? (await home.ok('auditor', 'GET', `/v1/transactions/${body.id}?provider=${id}&player=${player}`)).hold_cause : body.code ?? 'booked';
  }
  return { id, key, play };
}

test('one command stops the bets and wins of one game, on every shard, before it ends', async (t) => {
  t.after(liftAll);
  const { id, play } = await newProvider();
  assert.equal(await play('bets', 'bob', '1', { game: 'book & co' }), 'booked');
  const { code, stdout, stderr } = await home.ctl('stop', 'bets,wins', '--provider', id, '--game', 'book & co', '--reason', 'Bug');
  assert.deepEqual([code, stderr], [0, '']);
  for (const what of ['bets', 'wins']) assert.match(stdout, RegExp(`^[0-9a-f]{12} +${what} +${id} +book & co .* Bug$`, 'm'));
  for (const player of PLAYERS) {
    const results = [];
    for (const game of ['book & co', 'dice']) for (const path of ['bets', 'wins']) results.push(await play(path, player, '1', { game }));
    assert.deepEqual(results, ['bets_stopped', 'stopped', 'booked', 'booked'], player);
  }
  const shown = await findings('stop');
  assert.deepEqual(shown.map(({ text }) => text.match(/the (\w+) of (\S+) in the game (.*) at/).slice(1)).sort(), [['bets', id, 'book & co'], ['wins', id, 'book & co']]);

  const { stops } = await json('stop list');
  assert.deepEqual((await json(`stop wins,bets --provider ${id} --game dice --reason Bug`)).stops.length, 4);
  const lifted = await json(`stop lift ${stops.find(({ what }) => what === 'bets').id} --reason Repaired`);
  assert.deepEqual([lifted.stops.length, lifted.shards], [3, [{ id: 'home', applied: true }, { id: 's2', applied: true }]]);
  assert.equal(await play('bets', 'bob', '1', { game: 'book & co' }), 'booked');
  const events = async (call) => (await home.ok('auditor', 'GET', `/v1/audit?shard=home&call=${call}`)).actions.filter(({ detail }) => detail.includes(id));
  assert.equal((await events('stop_set')).length, 4);
  assert.match((await events('stop_lift'))[0].detail, /what=bets .*reason=Repaired/);
});

test('the stop of a game without play today is set, with a warning', async (t) => {
  t.after(liftAll);
  const { id, play } = await newProvider();
  await play('bets', 'ann', '1', { game: 'book' });
  // The warning is left out if the reports are slow, and a repeat changes nothing.
  await waitFor('the warning', async () => {
    const { code, stderr } = await ctl(`stop bets --provider ${id} --game bok --reason Bug`);
    assert.equal(code, 0);
    assert.match(stderr, RegExp(`warning: .* no play of the game bok at ${id}`));
    return true;
  });
  const { stops, warning } = await s2.ok('operator', 'POST', '/v1/stops', { what: 'bets', provider: id, game: 'book', reason });
  assert.deepEqual([stops.map(({ game }) => game).sort(), warning], [['bok', 'book'], undefined]);
});

test('a wrong request stops nothing, and names its fault', async () => {
  for (const [line, code, message] of [
    ['stop bets --reason Bug', 2, /takes either provider or all/],
    ['stop bets --all --provider demo --reason Bug', 2, /takes either provider or all/],
    ['stop payouts --provider demo --reason Bug', 2, /takes either gateway or all/],
    ['stop bets --all --game book --reason Bug', 2, /game: requires the field provider/],
    ['stop bets --provider demo', 2, /reason/],
    ['stop wins --provider nobody --reason Bug', 1, /unknown_provider.*nobody/],
    ['stop payouts --gateway demo --reason Bug', 1, /unknown_gateway.*demo/],
    ['stop bets,wnis --all --reason Bug', 2, /expected bets, wins or payouts/],
    ['stop wins,payouts --provider demo --reason Bug', 2, /two commands/],
    ['stop lift 0123456789ab', 1, /unknown_stop.*0123456789ab/],
  ]) {
    const result = await ctl(line);
    assert.match(result.stderr, message, line);
    assert.equal(result.code, code, line);
  }
  assert.equal(await home.ctlOk('stop', 'list').then((text) => text.trim()), 'Nothing is stopped.');
});

test('the scope disputes sets any stop without approval, and lifts only one of bets', async (t) => {
  t.after(liftAll);
  const hire = async (scopes) => (await home.ok('operator', 'POST', '/v1/keys', { principal: unique('agent'), role: 'platform', scopes })).credential;
  const [onCall, cashier] = [await hire(['disputes']), await hire(['read', 'payments'])];
  for (const [what, expected] of [['bets', 200], ['wins', 'forbidden'], ['payouts', 'forbidden']]) {
    assert.equal(outcome(await post(cashier, 'stops', { what, all: true, reason })), 'forbidden');
    const { body: { stops } } = await post(onCall, 'stops', { what, all: true, reason }, s2);
    const lift = (who) => post(who, `stops/${stops.find((each) => each.what === what).id}/lift`, {}).then(outcome);
    assert.deepEqual([await lift(cashier), await lift(onCall)], ['forbidden', expected], what);
  }
  assert.match(await home.ctlOk('stop', 'list'), /payouts +- +\(all\) .* agent-/);
});

test('a stop of payouts refuses a confirmation until it is lifted', async () => {
  const { id } = await home.ok('platform', 'POST', '/v1/withdrawals', payment('bob', '10'));
  const confirm = () => post('platform', `withdrawals/${id}/confirm`, { player: 'bob' }).then(outcome);
  await json('stop payouts --gateway bank --reason Leak');
  assert.deepEqual([await confirm(), outcome(await post('gateway', 'withdrawals', payment('bob', '10')))], ['payouts_stopped', 'payouts_stopped']);
  await liftAll();
  assert.equal(await confirm(), 200);
});

// What a dialect makes of a response: its code, or "retry".
const READINGS = {
  hub88: ['RS_ERROR_UNKNOWN', ({ status, body }) => (status === 200 ? body.status : 'retry')],
  evolution: ['INVALID_PARAMETER', ({ status, body }) => (status === 200 && body.status !== 'TEMPORARY_ERROR' ? body.status : 'retry')],
  slotegrator: ['INTERNAL_ERROR', ({ status, body }) => (status === 200 ? body.error_code : 'retry'), { http_errors: true }],
  beexar: ['400', ({ status, body }) => (status === 400 ? body.meta.api_code : 'retry')],
  qtech: ['REQUEST_DECLINED', ({ status, body }) => (status === 400 ? body.code : 'retry')],
};

for (const [name, game] of Object.entries(ALL_GAMES)) {
  test(`${name}: a stopped bet is final, a held win succeeds, and a refund beyond max_loss is retried`, async (t) => {
    t.after(liftAll);
    const [generalError, read, settings] = READINGS[name];
    const client = await new game.Client(home).create({ deadline_ms: 30_000, ...settings }, { max_loss: euros('1') });
    const w = await client.launch({ player: 'bob', currency: 'EUR' });
    const first = async (call, ...args) => read(await client.firstResponse((c) => call(c, w, ...args)));
    for (const bet of ['won', 'held', 'undone']) assert.ok(game.accepted(await game.bet(client, w, bet, 500)));
    assert.ok(game.accepted(await game.win(client, w, 'won', 1600))); // the loss is 1

    for (const what of ['bets', 'wins']) await home.ok('operator', 'POST', '/v1/stops', { what, provider: client.id, reason });
    const before = await staffOf(client).net(w);
    assert.equal(await first(game.bet, 'stopped', 100), generalError);
    assert.ok(game.accepted(await game.win(client, w, 'held', 700)));
    const { wins } = await home.ok('auditor', 'GET', `/v1/held-wins?provider=${client.id}&player=bob`);
    assert.deepEqual(wins.map(({ amount, hold_cause: cause }) => [Number(amount), cause]), [[7, 'stopped']]);

    assert.equal(await first(game.rollback, 'undone', 500), 'retry');
    await client.update({ max_loss: euros('10') });
    assert.ok(game.accepted(await game.rollback(client, w, 'undone', 500)));
    assert.equal(await staffOf(client).net(w), before + 7 + 5);
  });
}

test('a play gets `retry` for a refund beyond max_loss, and not for a stopped bet', async (t) => {
  t.after(liftAll);
  const { id, key, play } = await newProvider({ max_loss: euros('1') });
  const send = async (step) => (await post(key, 'plays', { player: 'ann', currency: 'EUR', steps: [step] })).body;
  await send({ type: 'bet', id: 'b', amount: '5' });
  assert.equal(await play('wins', 'ann', '6'), 'booked');
  await json(`stop bets --provider ${id} --reason Bug`);
  const refused = [await send({ type: 'rollback', id: 'r', original: 'b' }), await send({ type: 'bet', id: 'c', amount: '5' })];
  assert.deepEqual(refused.map(({ code, retry }) => [code, retry]), [['max_loss_reached', true], ['bets_stopped', undefined]]);
});

test('`currency add` takes the ceilings, and says which it has not got', async () => {
  for (const [line, shown, warning] of [
    ['AAA 2', {}, /AAA has no ceilings.*\n.*currency set AAA --max-win AMOUNT --max-loss AMOUNT/],
    ['BBB 2 --max-win 5', { max_win: '5.00' }, /BBB has no max_loss.*\n.*currency set BBB --max-loss AMOUNT/],
    ['CCC 2 --max-win none --max-loss 7.5', { max_loss: '7.50' }, /^$/],
    ['CCC 2 --max-loss 9 --if-missing', { max_loss: '7.50' }, /CCC exists and keeps its ceilings/],
  ]) {
    const { stdout, stderr } = await ctl(`--json currency add ${line}`);
    const expected = { code: line.slice(0, 3), scale: 2, ...shown };
    assert.deepEqual([JSON.parse(stdout), await s2.ok('auditor', 'GET', `/v1/currencies/${expected.code}`)], [expected, expected]);
    assert.match(stderr, warning);
  }
  const { max_win: maxWin, max_loss: maxLoss } = await json('currency set BBB --max-win none --max-loss 8');
  assert.deepEqual([maxWin, maxLoss], [undefined, '8.00']);
  assert.match(await home.ctlOk('currency', 'list'), /^BBB +2 .*8\.00$/m);
  for (const [line, message] of [
    ['currency set BBB', /give --max-win or --max-loss/],
    ['currency set BBB --max-loss 0', /max_loss.* zero/],
    ['provider set demo --max-loss BBB:0', /amount.* zero/],
    ['currency set BBB --max-win 1.005', /1\.005 is not exact in a currency of scale 2/],
    ['currency add DDD 0 --max-loss 1.5', /1\.5 is not exact in a currency of scale 0/],
    ['currency set DDD --max-win 1', /unknown_currency.*DDD/],
  ]) assert.match((await ctl(line)).stderr, message, line);
});

test('each shard counts its own loss, and the doctor proposes a max_loss from all shards', async () => {
  await home.ok('operator', 'POST', '/v1/currencies', { code: 'SEK', scale: 2 });
  const [slots, quiet] = [await newProvider({ currencies: ['SEK'] }), await newProvider({ currencies: ['SEK'] })];
  const crowns = { currency: 'SEK' };
  for (const player of PLAYERS) await home.addPlayer(player, '9000', 'SEK');
  for (const [{ play }, path, player, amount] of [
    [slots, 'bets', 'ann', '100'], [slots, 'wins', 'ann', '300'], [slots, 'wins', 'bob', '134'], [quiet, 'bets', 'bob', '4900'],
  ]) assert.equal(await play(path, player, amount, crowns), 'booked');

  // Twice 334 is 668, and 1% of the stakes of 5,000 is 50.
  const ofCrowns = async () => (await findings('ceiling')).filter(({ text }) => text.startsWith('SEK'));
  const [{ text, remedy }] = await ofCrowns();
  assert.match(text, /^SEK has no max_win and no max_loss/);
  assert.match(remedy, /`florinctl currency set SEK --max-win AMOUNT --max-loss 670`/);
  for (const part of [`${slots.id} 670`, `${quiet.id} 50`]) assert.ok(remedy.includes(part), remedy);

  await json('currency set SEK --max-win 1000 --max-loss 250');
  assert.deepEqual(await ofCrowns(), []);
  assert.deepEqual(await Promise.all(PLAYERS.map((player) => slots.play('wins', player, '51', crowns))), ['max_loss', 'booked']);
  const ceilings = { provider: slots.id, currency: 'SEK', max_win: '1000.00', max_loss: '250.00' };
  const { losses, unanswered } = await s2.ok('auditor', 'GET', '/v1/losses');
  assert.deepEqual([losses.filter(({ provider }) => provider === slots.id), unanswered],
    [[{ ...ceilings, shard: 'home', loss: '200.00' }, { ...ceilings, shard: 's2', loss: '185.00' }], []]);
  assert.match(await home.ctlOk('provider', 'losses'), RegExp(`${quiet.id} +SEK +-4900.00 +250.00 +1000.00 +s2`));
  const near = (await findings('loss')).filter((each) => each.text.includes('SEK'));
  assert.deepEqual(near.map((each) => each.text), [`${slots.id} has lost 200.00 SEK today on shard home, and its max_loss is 250.00`]);

  await json(`provider set ${slots.id} --max-loss SEK:900`);
  assert.equal(await slots.play('wins', 'ann', '51', crowns), 'booked');
  assert.equal((await ctl('provider add bounded --currencies SEK')).stderr, '');
});

test('the doctor finds a provider that is restricted to NONE', async () => {
  await home.ok('operator', 'POST', '/v1/currencies', { code: 'NONE' });
  const { id } = await newProvider({ currencies: ['NONE'] });
  const { findings: all } = await doctor(home);
  const found = all.filter(({ text }) => text.includes('NONE'));
  assert.deepEqual(found.map(({ remedy }) => remedy.includes(`florinctl stop bets --provider ${id}`)), [true]);
});

test('the doctor reports a losing provider, with the command that stops its game', async (t) => {
  const losing = ['book', undefined, 'a "b"; c'].map((game) => ({ provider: 'acme', currency: 'EUR', game, loss: '9.00' }));
  const proxy = await startProxy(t, home.nodes[0], (path, body) => void (path === '/v1/losing' && Object.assign(body, { losing })));
  const found = await findings('losing', '--endpoints', proxy);
  assert.deepEqual(found.map(({ severity, text, remedy }) => [severity, text.split('in the game ')[1], remedy.match(/stop bets,wins (.*) --reason/)[1]]), [
    ['problem', 'book', '--provider acme --game book'], ['problem', undefined, '--provider acme'], ['problem', 'a "b"; c', '--provider acme --game GAME'],
  ]);
});

test('while a shard is down, no response claims that it has the stop or has no loss', async () => {
  const { id, play } = await newProvider();
  await without(s2, async () => {
    const stopped = await ctl(`stop bets --provider ${id} --game book --reason Bug --timeout 60s`);
    assert.equal(stopped.code, 4, stopped.stderr);
    assert.match(stopped.stderr, /^florinctl: shard s2 has not applied the change[^\n]*\n$/);
    assert.equal(await play('bets', 'ann', '1', { game: 'book' }), 'bets_stopped');
    const { code, stdout, stderr } = await ctl('--json provider losses --timeout 60s');
    const { losses, unanswered } = JSON.parse(stdout);
    assert.deepEqual([code, new Set(losses.map(({ shard }) => shard)), unanswered], [3, new Set(['home']), [{ shard: 's2' }]]);
    assert.match(stderr, /shard s2 did not answer/);
  });
  await waitFor('the stop on s2', async () => (await play('bets', 'bob', '1', { game: 'book' })) === 'bets_stopped');
});

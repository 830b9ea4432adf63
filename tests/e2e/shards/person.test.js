// Linked accounts and breaks through the API and florinctl, with two shards.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';

import { addStaff } from '../staff/support.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { balance } from './support.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home } = site;
home.keys.anna = await addStaff(home, 'anna', { scopes: ['read', 'players'] });
home.keys.cleo = await addStaff(home, 'cleo', { scopes: ['read', 'compliance'] });

const FAR = '2999-01-01T00:00:00.000Z';
const HOUR_MS = 3_600_000;
const fromNow = (ms) => new Date(Date.now() + ms).toISOString();
const pathOf = (id) => `/v1/players/${encodeURIComponent(id)}`;
const read = (id) => home.ok('auditor', 'GET', pathOf(id));
const create = (id, fields) => home.request('platform', 'POST', '/v1/players', { id, ...fields });
const update = (id, body, who = 'platform') => home.request(who, 'PATCH', pathOf(id), body);
const money = (who, route, player, amount, fields) =>
  home.request(who, 'POST', `/v1/${route}`, { id: randomUUID(), player, currency: 'EUR', amount, ...fields });
const deposit = (player, amount) => money('gateway', 'deposits', player, amount, { gateway: 'bank' });
const importRows = async (...players) => (await home.ok('platform', 'POST', '/v1/imports/players', { players, existing: true })).results;
const outcome = ({ status, body }) => `${status} ${body.code ?? ''}`.trim();
const eventsOf = async (player, type) =>
  (await home.ok('platform', 'GET', `/v1/events?${new URLSearchParams({ player, type })}`)).events.map(({ data }) => data);

test('an exclusion of one account stops play on the other, which is still paid', async () => {
  await create('red', { shard: 's2' });
  assert.equal((await create('blue', { same_person_as: 'red' })).body.shard, 's2');
  assert.deepEqual((await read('blue')).accounts, ['red', 'blue']);
  await deposit('blue', '100');
  const session = await home.ok('platform', 'POST', '/v1/sessions', { player: 'blue', provider: 'demo', game: 'slots' });
  const seen = [await home.request('provider', 'POST', '/v1/authenticate', { token: session.token })];
  seen.push(await money('provider', 'bets', 'blue', '10', { id: 'open', round: 'r' }));
  assert.deepEqual(seen.map(outcome), ['200', '200']);

  assert.equal(outcome(await update('red', { status: 'self_excluded', until: FAR, reason: 'asked' }, 'anna')), '200');

  assert.ok((await home.ok('platform', 'GET', `/v1/sessions/${session.id}`)).closed_at);
  seen.push(await money('provider', 'bets', 'blue', '10'), await deposit('blue', '500'),
    await money('provider', 'wins', 'blue', '25', { bet: 'open', round: 'r' }));
  assert.deepEqual(seen.slice(2).map(({ body }) => body.code), ['player_blocked', 'self_excluded', undefined]);
  assert.equal(await balance(home, 'blue'), 115);
  seen.push(await money('gateway', 'withdrawals', 'blue', '115', { id: 'out', gateway: 'bank' }),
    await home.request('gateway', 'POST', '/v1/withdrawals/out/confirm', { player: 'blue' }));
  assert.equal(await balance(home, 'blue'), 0);

  const event = { principal: 'anna', status: 'self_excluded', until: FAR };
  assert.deepEqual(await eventsOf('red', 'player.status_changed'), [{ player: 'red', ...event }]);
  assert.deepEqual(await eventsOf('blue', 'player.status_changed'), [{ player: 'blue', ...event, copied_from: 'red' }]);
  assert.equal(outcome(await create('green', { same_person_as: 'blue' })), '409 person_restricted');
  assert.equal((await home.request('auditor', 'GET', pathOf('green'))).status, 404);

  for (const who of ['provider', 'gateway']) {
    for (const path of [pathOf('blue'), `${pathOf('blue')}/balances`, `${pathOf('blue')}/timeline`, '/v1/events?player=blue']) {
      seen.push(await home.request(who, 'GET', path));
    }
  }
  for (const { text } of seen) assert.doesNotMatch(text, /\bred\b|"accounts"/);
});

test('the panic button ends by itself under the manual\'s German rule set', async () => {
  const manual = readFileSync(new URL('../../../docs/integrating/regulation.md', import.meta.url), 'utf8');
  await home.ctlOk(...manual.match(/^florinctl (rule-set add de (?:.*\\\n)*.*)/m)[1].split(/[\s\\]+/));
  for (const id of ['greta', 'hans', 'ida']) {
    await home.ctlOk('player', 'add', id, 'EUR', '--rule-set', 'de');
    await home.ctlOk('player', 'add', `${id}-2`, 'EUR', '--rule-set', 'de', '--same-person-as', id);
  }
  const until = fromNow(24 * HOUR_MS);
  await home.ctlOk('player', 'status', 'greta', 'self_excluded', '--lapses', '--until', until);
  for (const id of ['greta', 'greta-2']) {
    const player = await read(id);
    assert.deepEqual([player.status, player.until, player.return_wait_s], ['self_excluded', until, undefined]);
    assert.equal((await deposit(id, '500')).body.code, 'self_excluded');
    assert.equal((await eventsOf(id, 'player.status_changed'))[0].lapses, true);
  }
  const retry = await update('greta', { status: 'self_excluded', until, lapses: true });
  assert.equal(outcome(retry), '409 self_excluded');
  assert.match(retry.body.detail, /already self-excluded.*cannot bet or deposit/);
  assert.equal(outcome(await update('greta', { status: 'active' })), '409 self_excluded');

  // The same with an end that the test can wait for. Only the break ends without a request.
  const soon = { status: 'self_excluded', until: fromNow(5000) };
  const begun = await Promise.all([update('hans', { ...soon, lapses: true }), update('ida', soon)]);
  assert.deepEqual(begun.map(outcome), ['200', '200']);
  await waitFor('the end of the break', async () => (await deposit('hans-2', '500')).status === 200);
  assert.equal((await read('hans')).status, 'active');
  assert.equal((await deposit('ida-2', '500')).body.code, 'self_excluded');
  assert.equal(outcome(await update('ida-2', { status: 'self_excluded', until, lapses: true })), '409 self_excluded');
});

test('a bad link or break is refused with its cause', async () => {
  await Promise.all([create('h', { shard: 'home' }), create('s', { shard: 's2' })]);
  const until = fromNow(HOUR_MS);
  for (const [request, expected, detail] of [
    [() => update('h', { same_person_as: 's', frozen: true }), '409 shard_conflict', /different shards/],
    [() => update('s', { same_person_as: 'h' }), '409 shard_conflict', /different shards/],
    [() => update('s', { same_person_as: 'nobody' }), '404 unknown_player', /"nobody"/],
    [() => update('nobody', { same_person_as: 's' }), '404 unknown_player', /"nobody"/],
    [() => create('n', { same_person_as: 'nobody' }), '404 unknown_player', /"nobody"/],
    [() => create('n', { same_person_as: 's', shard: 'home' }), '409 shard_conflict', /different shards/],
    [() => update('h', { same_person_as: '' }), '400 bad_id', /same_person_as/],
    [() => update('h', { lapses: true }), '400 malformed', /lapses/],
    [() => update('h', { status: 'self_excluded', lapses: true }), '400 malformed', /lapses/],
    [() => update('h', { status: 'blocked', until, lapses: true }), '400 malformed', /lapses/],
    [() => update('h', { status: 'self_excluded', until: fromNow(43 * 24 * HOUR_MS), lapses: true }), '422 break_too_long', /42 days/],
  ]) {
    const response = await request();
    assert.equal(outcome(response), expected, `${request}`);
    assert.match(`${response.body.title} ${response.body.detail}`, detail);
  }
  const { status, frozen, accounts } = await read('h');
  assert.deepEqual([status, frozen, accounts], ['active', false, undefined]);
  assert.equal((await create('n', { same_person_as: 's' })).body.shard, 's2', 'a refusal has not placed the id');
});

test('only compliance unlinks, the exclusion stays, and the trail says who did what', async () => {
  const odd = 'x frozen=true 100%';
  await Promise.all([odd, 'y'].map((id) => create(id, { shard: 's2' })));
  await update(odd, { status: 'self_excluded', until: FAR });
  assert.equal(outcome(await update('y', { same_person_as: odd }, 'cleo')), '403 forbidden');
  assert.equal((await update('y', { same_person_as: odd, reason: 'same passport' }, 'anna')).body.until, FAR);

  const unlink = { clear: ['same_person_as'], reason: 'twins' };
  assert.equal(outcome(await update('y', unlink, 'anna')), '403 forbidden');
  assert.equal(outcome(await update('y', { clear: ['same_person_as'] }, 'cleo')), '400 malformed');
  assert.equal(outcome(await update('y', { ...unlink, frozen: true }, 'cleo')), '403 forbidden');
  const { body } = await update('y', unlink, 'cleo');
  assert.deepEqual([body.status, body.accounts, (await read(odd)).accounts], ['self_excluded', undefined, undefined]);

  const { events } = await home.ok('auditor', 'GET', `${pathOf('y')}/timeline`);
  assert.deepEqual(events.filter((each) => 'same_person_as' in each).map((each) => [each.principal, each.same_person_as, each.reason]),
    [['cleo', null, 'twins'], ['anna', odd, 'same passport']]);
  assert.deepEqual(await eventsOf('y', 'player.linked,player.unlinked,player.frozen'),
    [{ player: 'y', principal: 'anna', same_person_as: odd }, { player: 'y', principal: 'cleo', same_person_as: null }]);

  await home.ctlOk('player', 'link', 'y', odd);
  await home.ctlOk('player', 'unlink', odd, '--reason', 'twins');
  await home.ctlOk('player', 'add', 'y', '--same-person-as', odd, '--if-missing');
  assert.equal((await read('y')).accounts.length, 2);
});

test('an import links rows in any order, and applies a row whose link is refused', async () => {
  const people = [...Array(8).keys()].map((n) => ['a', 'b', 'c', 'd'].map((brand) => `${brand}${n}`));
  const rows = people.flatMap(([a, b, c, d]) => [{ id: a, same_person_as: b }, { id: d, same_person_as: a },
    { id: b, same_person_as: c }, { id: c, same_person_as: b, status: 'self_excluded', until: FAR }]);
  for (const created of [true, false]) assert.deepEqual(await importRows(...rows), rows.map(() => ({ created })));
  for (const ids of people) {
    const { accounts, until } = await read(ids[3]);
    assert.deepEqual([accounts.toSorted(), until], [ids, FAR]);
  }
  await Promise.all([create('old-h', { shard: 'home' }), create('old-s', { shard: 's2' })]);
  const typo = await home.request('platform', 'POST', '/v1/imports/players', { players: [{ id: 'first' }, { id: 'new', same_person_as: 'old-z' }] });
  assert.deepEqual([outcome(typo), typo.body.item], ['404 unknown_player', 1]);
  assert.match(typo.body.detail, /"old-z"/);
  assert.equal((await create('first', { shard: 's2' })).status, 201, 'the request has created and placed nothing');
  const results = await importRows({ id: 'new', same_person_as: 'old-s' },
    { id: 'old-h', same_person_as: 'old-s', status: 'self_excluded', currency: 'EUR', balance: '7' });
  assert.deepEqual(results.map(({ code }) => code), [undefined, 'shard_conflict']);
  assert.deepEqual(await Promise.all(['new', 'old-h'].map(async (id) => (await read(id)).status)), ['active', 'self_excluded']);
  assert.equal(await balance(home, 'old-h'), 7);
});

test('a file names existing players or earlier rows, and its check refuses other names', async () => {
  const file = (...lines) => home.write('people.csv', ['player,currency,same_person_as,self_excluded_until', ...lines, ''].join('\n'));
  await Promise.all([create('file-h', { shard: 'home' }), create('file-s', { shard: 's2' })]);
  for (const [lines, error] of [
    [['p,,nobody,'], /line 2: same_person_as: player 'nobody' does not exist/],
    [['p,,q,', 'q,,,'], /line 2: .*'q'.* no earlier row/],
    [['p,,,', 'p,EUR,file-s,'], /'p' has another same_person_as/],
  ]) {
    for (const flags of [['--dry-run'], []]) {
      assert.match((await home.ctl('import', 'players', file(...lines), ...flags)).stderr, error);
    }
  }
  assert.equal((await home.request('auditor', 'GET', pathOf('p'))).status, 404);
  const each = (line) => [...Array(8).keys()].map(line);
  await home.ctlOk('import', 'players', '--timeout', '90s', file(...each((n) => `g${n},,g${n},permanent`),
    ...[...Array(2000).keys()].map((n) => `alone${n},,,`), // the rest is a second request
    ...each((n) => `f${n},,g${n},`), ...each((n) => `e${n},,f${n},`), 'late,,file-s,'));
  for (const { accounts, status } of await Promise.all(each((n) => read(`e${n}`)))) {
    assert.deepEqual([accounts.length, status], [3, 'self_excluded']);
  }
  const split = await home.ctl('import', 'players', '--json', '--existing', 1,
    home.write('split.csv', 'player,currency,balance,same_person_as\nfile-h,EUR,7,file-s\n'));
  assert.match(split.stderr, /line 2: shard_conflict: .*different shards/);
  assert.equal(Number(JSON.parse(split.stdout).currencies[0].imported), 7);
  assert.deepEqual((await read('late')).accounts, ['file-s', 'late']);
});

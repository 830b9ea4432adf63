// Notes and checks on two shards: the API, florinctl, the reports and erasure.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { allRows } from '../reports/support.js';
import { DAY_S, fakeClock } from '../support/clock.js';
import { createCluster } from '../support/cluster.js';
import { Deployment } from '../support/shards.js';
import { addStaff } from './support.js';

const home = await createCluster({ nodes: 1 });
const site = new Deployment(home, { nodes: 1 });
after(() => site.stop());
const offsetS = Math.round((Date.parse('2024-01-01T12:01Z') - Date.now()) / 1000);
const clocks = [fakeClock(home, offsetS)];
await home.start();
await home.seed();
const s2 = await site.addShard('s2', await site.startCandidate({ prepare: (c) => clocks.push(fakeClock(c, offsetS)) }));
const advance = (seconds) => Promise.all(['home', 's2'].map((shard, i) => clocks[i].advance(seconds, shard)));

const support = await addStaff(home, 'sam', { scopes: ['read', 'players'] });
const officer = await addStaff(home, 'cleo', { scopes: ['read', 'compliance'] });
const reader = await addStaff(home, 'rita', { scopes: ['read'] });

const path = (player) => `/v1/players/${encodeURIComponent(player)}/notes`;
const add = (who, player, body) => home.request(who, 'POST', path(player), body);
const list = async (player, query = '') => (await home.ok(reader, 'GET', path(player) + query)).notes;
const result = async (pending) => {
  const { status, body } = await pending;
  return `${status} ${body.code ?? body.replayed ?? ''}`.trim();
};

test('notes are listed newest first, with author and time, and never change', async () => {
  const player = 'Zoë/7';
  await site.addPlayer(player, 's2');
  const text = 'Called on Monday.\r\n\tWants <b>ID</b> returned: 李, "x"';
  const first = await add(support, player, { id: 'n1', text });
  assert.deepEqual([first.status, { ...first.body, at: first.body.at.slice(0, 13) }],
    [201, { id: 'n1', kind: 'note', text, author: 'sam', at: '2024-01-01T12', replayed: false }]);
  assert.deepEqual((await add(support, player, { id: 'n1', text })).body, { ...first.body, replayed: true });
  for (const [who, change] of [[support, { text: 'other' }], [support, { kind: 'check' }], [officer, {}]]) {
    assert.equal(await result(add(who, player, { id: 'n1', text, ...change })), '409 idempotency_conflict');
  }
  assert.equal(await result(add(officer, player, { id: 'n2', kind: 'check' })), '201 false');
  await home.ctlOk('note', 'add', player, 'n3', 'é'.repeat(2000));

  const page = await s2.ok('auditor', 'GET', `${path(player)}?limit=2`);
  assert.deepEqual(page.notes.map(({ id, kind, text: t }) => [id, kind, t?.length]), [['n3', 'note', 2000], ['n2', 'check', undefined]]);
  const rest = await home.ok(reader, 'GET', `${path(player)}?after=${page.next}`);
  assert.deepEqual([rest.notes.map((note) => note.text), rest.next], [[text], null]);
  assert.match(await home.ctlOk('note', 'list', player), /^.*\n.* n3 .*\n.* n2 +check +cleo.*\n.* n1 +note +sam +Called on Monday.*\n$/);
});

test('a bad note is refused with its cause', async () => {
  await site.addPlayer('bob', 'home');
  const bad = [{}, { text: ' \n ' }, { text: 7, kind: 'check' }, { text: 'a\u001b[2J' }, { text: 'x'.repeat(4001) }, { text: 'x', kind: 'memo' }];
  for (const body of bad) {
    const response = await add(support, 'bob', { id: 'n1', ...body });
    assert.match(`${response.status} ${response.body.detail}`, /^400 (text|kind): /, JSON.stringify(body));
  }
  assert.equal((await add(reader, 'bob', { id: 'n1', text: 'x' })).status, 403);
  assert.equal(await result(add(support, 'nobody', { id: 'n1', text: 'x' })), '404 unknown_player');
  assert.equal(await result(home.request(reader, 'GET', path('nobody'))), '404 unknown_player');
  assert.equal(await result(home.request(officer, 'DELETE', `${path('bob')}/n1`)), '404 unknown_note');
  assert.deepEqual(await list('bob'), []);
});

test('erasing a note or the account removes the text, which no chain or event has', async () => {
  await site.addPlayer('eve', 's2');
  const notes = ['first', 'second', 'third'].map((id) => ({ id, kind: 'check', text: `${id}-secret` }));
  for (const note of notes) await home.ok(support, 'POST', path('eve'), note);
  const texts = async () => (await list('eve')).map((note) => note.text ?? note.erased_at.slice(0, 4));

  assert.equal((await home.request(support, 'DELETE', `${path('eve')}/second`)).status, 403);
  await home.ok(officer, 'DELETE', `${path('eve')}/second`);
  assert.equal(await result(add(support, 'eve', notes[1])), '201 true');
  await home.ok('platform', 'PATCH', '/v1/players/eve', { clear: ['metadata'] });
  assert.deepEqual(await texts(), ['third-secret', '2024', 'first-secret']);
  await home.ctlOk('note', 'erase', 'eve', 'second');
  for (const erase of [false, true]) await home.ok('platform', 'PATCH', '/v1/players/eve', { status: 'closed', erase });
  assert.deepEqual(await texts(), ['2024', '2024', '2024']);
  assert.equal(await result(add(support, 'eve', { id: 'late', text: 'late-secret' })), '422 player_closed');
  assert.equal(await result(add(support, 'eve', { id: 'late', kind: 'check' })), '201 false');

  const [audit, ...others] = await Promise.all(['audit', 'events', 'ledger'].map((name) => home.ok('auditor', 'GET', `/v1/${name}?shard=s2`)));
  assert.doesNotMatch(JSON.stringify([audit, others]), /-secret/);
  const lines = audit.actions.map((a) => `${a.call} ${a.subject} ${a.detail} ${a.principal}`);
  assert.ok(lines.includes('note_add eve id=first kind=check sam') && lines.includes('note_erase eve id=second cleo'), `${lines}`);
});

test('support neither closes under compliance’s lock nor erases compliance’s notes', async () => {
  const chief = await addStaff(home, 'chief', { scopes: ['players', 'compliance'] });
  const backEnd = await addStaff(home, 'back-end', { scopes: ['players'], service: true });
  const patch = (who, player, body) => result(home.request(who, 'PATCH', `/v1/players/${player}`, body));
  const texts = async (player) => (await list(player)).map((note) => note.text);
  async function suspect(player, shard) {
    await site.addPlayer(player, shard);
    assert.equal((await add(officer, player, { id: 'n1', text: 'suspicion' })).body.by_compliance, true);
    await add(support, player, { id: 'n2', text: 'call' });
    await patch(officer, player, { withdrawals_locked: true, reason: 'Source of funds' });
  }
  for (const shard of ['home', 's2']) {
    const player = `suspect-${shard}`;
    await suspect(player, shard);
    assert.equal(await patch(support, player, { status: 'closed' }), '403 compliance_lock');
    assert.deepEqual(await texts(player), ['call', 'suspicion']);
    await patch(officer, player, { withdrawals_locked: false });
    await patch(support, player, { withdrawals_locked: true, reason: 'Identity check' });
    for (const status of ['closed', 'active', 'closed']) assert.equal(await patch(support, player, { status }), '200');
    assert.equal(await patch(support, player, { status: 'closed', erase: true }), '403 forbidden');
    assert.deepEqual(await texts(player), ['call', 'suspicion']);
    assert.equal(await patch(chief, player, { status: 'closed', erase: true }), '200');
    assert.deepEqual(await texts(player), [undefined, undefined]);

    for (const [name, who] of Object.entries({ chief, backEnd, unscoped: 'platform' })) {
      await suspect(`${name}-${shard}`, shard);
      assert.equal(await patch(who, `${name}-${shard}`, { status: 'closed' }), '200', name);
      assert.deepEqual(await texts(`${name}-${shard}`), ['call', 'suspicion'], name);
    }
  }
});

test('a check counts for the hits before it, and for no later one', async () => {
  let serial = 0;
  const deposit = (player, amount) => home.ok('platform', 'POST', '/v1/deposits', { id: `d${++serial}`, player, currency: 'EUR', amount, gateway: 'bank' });
  const check = async (player) => (await home.ok(officer, 'POST', path(player), { id: `c${++serial}`, kind: 'check' })).at;
  const marks = async (name, query) => Object.fromEntries((await allRows(home.nodes[0], name, { limit: 1, ...query })).map((row) => [row.player, row.checked_at]));
  const thresholds = { measure: 'deposits', amount: '2000', currency: 'EUR' };
  for (const [player, shard] of [['early', 's2'], ['noted', 'home'], ['prompt', 's2'], ['slow', 'home']]) await site.addPlayer(player, shard);

  // All within one quarter of an hour, which is as exact as `reached_at` is.
  await check('early');
  for (const player of ['early', 'noted', 'prompt', 'slow']) await deposit(player, '2000');
  await home.ok(support, 'POST', path('noted'), { id: 'n1', text: 'No check yet' });
  const prompt = await check('prompt');
  assert.deepEqual(await marks('thresholds', thresholds), { early: null, noted: null, prompt, slow: null });
  await advance(DAY_S);
  await deposit('prompt', '5');
  const slow = await check('slow');
  assert.deepEqual(await marks('thresholds', thresholds), { early: null, noted: null, prompt, slow });
  assert.deepEqual(await marks('thresholds', { ...thresholds, unchecked: true }), { early: null, noted: null });
  assert.deepEqual(await marks('thresholds', { measure: 'deposits', amount: '2000', in: 'EUR', unchecked: true }), { early: null, noted: null });

  // These checks were made before the accounts were dormant.
  await advance(40 * DAY_S);
  await home.ctlOk('note', 'add', 'early', 'c0', '--check');
  const early = (await list('early'))[0].at;
  assert.deepEqual(await marks('dormant', { days: 30 }), { early, noted: null, prompt: null, slow: null });
  const csv = await home.ctlOk('report', 'dormant', '--days', '30', '--unchecked', '--format', 'csv');
  assert.match(csv, /^player,.*,balance,checked_at\r?\nnoted,.*\r?\nprompt,.*\r?\nslow,.*\r?\n$/);
  assert.match((await home.request(reader, 'GET', '/v1/reports/ggr?unchecked=true')).body.detail, /no parameter `unchecked`/);

  // The first deposits have left the window, so this is a second hit.
  const monthly = { ...thresholds, window_days: 30, player: 'slow' };
  assert.deepEqual(await marks('thresholds', monthly), { slow });
  await deposit('slow', '2000');
  assert.deepEqual(await marks('thresholds', { ...monthly, unchecked: true }), { slow: null });
  assert.deepEqual(await marks('thresholds', { ...monthly, to: '2024-01-31' }), { slow });
  const again = await check('slow');
  assert.deepEqual(await marks('thresholds', monthly), { slow: again });
});

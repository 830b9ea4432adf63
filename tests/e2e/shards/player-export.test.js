// florinctl player export, for a player on another shard than the one that it asks.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, readFileSync, readdirSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
import { after, test } from 'node:test';

import { hire } from '../staff/desk.js';
import { moneyOf } from '../support/money.js';
import { Stripe, dispute, payment, refund } from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';

const site = await startShards(2, { nodes: 1 });
const { home } = site;
after(() => site.stop());
const { send, money, terms } = moneyOf(home);

const player = 'Zoë "1"/a&b';
const path = `players/${encodeURIComponent(player)}`;
const PARTS = ['profile', 'limits', 'linked_accounts', 'balances', 'notes', 'timeline', 'sessions', 'bonuses', 'free_rounds', 'transactions', 'unallocated_payments'];
const exportTo = (name, ...more) => home.ctl('player', 'export', player, '--output', home.path(name), ...more);
const leftOf = (name) => readdirSync(home.path('')).filter((each) => each.startsWith(name));

await site.addPlayer(player, 's2', '5000');

test('the document has every part and every page, and no secret', async () => {
  await site.addPlayer('twin', 's2');
  await home.ok('platform', 'PATCH', `/v1/${path}`,
    { metadata: { name: 'Zoë Adler' }, limits: [{ kind: 'deposit', period: 'day', currency: 'EUR', amount: '9000' }] });
  await home.ok('platform', 'PATCH', `/v1/${path}`, { same_person_as: 'twin' });
  await send('platform', `${path}/password`, { password: 'correct horse battery' });
  await send('platform', `${path}/notes`, { id: 'n1', text: 'Called\nabout a win' });
  await send('platform', 'bonuses', terms(player, '5'));
  const { token } = await send('platform', 'sessions', { player, provider: 'demo', game: 'dice' });
  for (let batch = 0; batch < 21; batch++) {
    await Promise.all(Array.from({ length: 50 }, () => send('provider', 'bets', money(player, '1'))));
  }

  const { code, stdout, stderr } = await exportTo('all.json');
  assert.deepEqual([code, stderr], [0, '']);
  assert.match(stdout, /review its notes and reasons/);
  const text = readFileSync(home.path('all.json'), 'utf8');
  const data = JSON.parse(text);
  assert.deepEqual(Object.keys(data), ['player', 'exported_at', ...PARTS, 'not_readable']);
  assert.deepEqual([data.player, data.profile.metadata.name, data.profile.shard, data.linked_accounts, data.notes[0].text, data.not_readable],
    [player, 'Zoë Adler', 's2', ['twin'], 'Called\nabout a win', []]);
  assert.deepEqual(['limits', 'balances', 'sessions', 'bonuses', 'free_rounds'].map((part) => data[part].length), [1, 1, 1, 1, 0]);
  assert.ok(data.timeline.length >= 3);
  assert.equal(new Set(data.transactions.map(({ seq }) => seq)).size, 1052);
  assert.equal(data.transactions.length, 1052);
  assert.ok(!text.includes(token));
  assert.doesNotMatch(text, /argon2|correct horse|"token"/);
  assert.equal(statSync(home.path('all.json')).mode & 0o777, 0o600);
});

test('it replaces a file only with --force, and leaves none after an error', async () => {
  home.write('old.json', 'kept');
  assert.equal((await exportTo('old.json')).code, 2);
  assert.equal(readFileSync(home.path('old.json'), 'utf8'), 'kept');
  assert.equal((await exportTo('old.json', '--force')).code, 0);
  assert.equal((await home.ctl('player', 'export', player)).code, 2);
  assert.equal((await exportTo('no/such/folder.json')).code, 2);

  const unknown = await home.ctl('player', 'export', 'nobody', '--output', home.path('nobody.json'));
  assert.match(unknown.stderr, /unknown_player/);
  assert.deepEqual([unknown.code, leftOf('nobody.json')], [1, []]);
});

test('it names the parts that the key may not read, and fails if that is all of them', async () => {
  const partly = await exportTo('partly.json', '--key-file', home.write('provider.key', home.keys.provider));
  assert.equal(partly.code, 0, partly.stderr);
  assert.match(partly.stderr, /may not read the part "notes"/);
  const data = JSON.parse(readFileSync(home.path('partly.json'), 'utf8'));
  assert.deepEqual([data.not_readable, data.balances.length, data.notes], [PARTS.filter((part) => part !== 'balances'), 1, undefined]);

  const { credential } = await hire(home, '0', { scopes: ['bonuses'] });
  assert.equal((await exportTo('none.json', '--key-file', home.write('blind.key', credential))).code, 5);
  assert.equal(existsSync(home.path('none.json')), false);
});

test('it fails if a later page cannot be read', async (t) => {
  const proxy = createServer(async (request, response) => {
    const answer = request.url.includes('before=') ? { status: 500, text: '{"code":"internal"}' }
      : await home.nodes[0].request('platform', 'GET', request.url);
    response.writeHead(answer.status, { 'Content-Type': 'application/json' }).end(answer.text);
  }).listen(0, '127.0.0.1');
  t.after(() => proxy.close());
  await once(proxy, 'listening');
  const { code, stderr } = await exportTo('cut.json', '--endpoints', `http://127.0.0.1:${proxy.address().port}`);
  assert.notEqual(code, 0);
  assert.match(stderr, /could not read the part "transactions"/);
  assert.deepEqual(leftOf('cut.json'), []);
});

test('--output - is standard output, where a failed export is no valid JSON', async () => {
  assert.equal(JSON.parse(await home.ctlOk('player', 'export', 'twin', '--output', '-')).player, 'twin');
  const { code, stdout } = await home.ctl('player', 'export', 'nobody', '--output', '-');
  assert.equal(code, 1);
  assert.throws(() => JSON.parse(stdout));
  const statement = home.write('statement.csv', 'id,currency,amount\nx,EUR,1\n');
  for (const command of [['report', 'ggr'], ['reconcile', statement, '--gateway', 'bank']]) {
    assert.match((await home.ctl(...command, '--format', 'csv', '--output', '-')).stdout, /^.*currency,/);
  }
  assert.deepEqual(leftOf('-'), []);
});

test("it has the player's unallocated payments with their refunds, and nobody else's", async () => {
  const stripe = await new Stripe(home).create();
  await site.addPlayer('fay', 's2');
  await home.ctlOk('player', 'limit', 'fay', 'deposit', 'day', 'EUR', 50);
  for (const event of [
    payment('pi_1', 'fay', 100_00), refund('re_1', 'pi_1', 30_00), dispute('dp_1', 'pi_1', 70_00),
    payment('pi_2', 'mistyped', 20_00), payment('pi_3', 'stranger', 20_00),
  ]) assert.equal(await stripe.deliver(event), 200);
  await send('platform', 'unallocated/pi_2/assign', { gateway: stripe.id, player: 'fay' });
  const { unallocated_payments: payments } = JSON.parse(await home.ctlOk('player', 'export', 'fay', '--output', '-'));
  assert.deepEqual(payments.map(({ id }) => id), ['pi_1', 'pi_2']);
  const amounts = Object.fromEntries(payments[0].entries.map(({ id, amount }) => [id, amount]));
  assert.deepEqual([amounts.re_1, amounts.dp_1], ['30.00000', '70.00000']);
});

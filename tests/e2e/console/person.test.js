// A person's accounts in the console: linking, the break, and unlinking.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { addStaff } from '../staff/support.js';
import { startShards } from '../support/shards.js';
import { launchBrowser, openTab } from './support.js';

const site = await startShards(2, { nodes: 1 });
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), site.stop()]));
const { home } = site;
home.keys.anna = await addStaff(home, 'anna', { scopes: ['read', 'players'] });
home.keys.cleo = await addStaff(home, 'cleo', { scopes: ['read', 'compliance'] });

const Reason = 'Ticket 4711';
const read = (id) => home.ok('auditor', 'GET', `/v1/players/${id}`);

test('support links two accounts and begins a break, and compliance unlinks them', async () => {
  for (const [id, shard, segment] of [['nora', 's2', 'red'], ['nora <b>', 's2', 'blue'], ['far', 'home', 'green']]) {
    await home.ok('platform', 'POST', '/v1/players', { id, shard, segment });
  }
  await home.ok('platform', 'PATCH', '/v1/players/nora%20%3Cb%3E', { frozen: true });
  const anna = await openTab(browser, home.nodes[0], 'anna');
  const accounts = anna.card('Other accounts');
  await anna.open('player', { id: 'nora' });
  await anna.see('No other account', accounts);

  await anna.prepare('Link account', { 'Other account': 'far', Reason });
  await anna.see('on different shards', anna.dialog.locator('form'));
  await anna.open('player', { id: 'nora' });
  const confirm = await anna.prepare('Link account', { 'Other account': 'nora <b>', Reason });
  await anna.see('Same person asnora <b>', anna.dialog);
  await anna.audit('person-link', 'light');
  await anna.navigate(() => confirm.click());
  await anna.see(/nora <b>\s*blue\s*Frozen/, accounts);

  const begin = await anna.prepare('Take a break', { Length: '24 hours', Reason });
  await anna.see('Also coversnora <b>', anna.dialog);
  await anna.audit('person-break', 'light');
  await anna.navigate(() => begin.click());
  await anna.see('On a break until', accounts);
  assert.doesNotMatch(await anna.main.innerText(), /Self-excluded/);
  assert.equal(Math.round((Date.parse((await read('nora')).until) - Date.now()) / 3_600_000), 24);
  await anna.perform('Take a break', { Length: '7 days', Reason });
  assert.equal(Math.round((Date.parse((await read('nora')).until) - Date.now()) / 3_600_000), 168);
  await anna.prepare('Take a break', { Length: '48 hours', Reason });
  await anna.see('Nobody can end or shorten a break', anna.dialog);
  await assert.rejects(home.ok('gateway', 'POST', '/v1/deposits', { id: 'in', gateway: 'bank', player: 'nora', currency: 'EUR', amount: '5' }), /self_excluded/);
  await anna.open('player', { id: 'nora' });
  await anna.see('Break or self-exclusion', anna.card('History'));
  await anna.see('On a break until', accounts);
  await anna.look('person');
  await anna.lookNarrow('person');
  await anna.follow('nora <b>', accounts);
  await anna.see(/On a break until.*Copied from nora/, anna.card('Status and limit changes'));
  await anna.open('players');
  assert.equal(await anna.main.getByRole('row', { name: 'On a break' }).count(), 2);
  anna.assertNoErrors(/status of 409/);

  const cleo = await openTab(browser, home.nodes[0], 'cleo');
  await cleo.open('player', { id: 'nora' });
  await cleo.perform('Unlink account', { Reason });
  await cleo.see('No other account', cleo.card('Other accounts'));
  await cleo.see(/Unlinked\s*cleo.*Linked to nora <b>\s*anna/, cleo.card('Status and limit changes'));
  assert.equal((await read('nora')).status, 'self_excluded');
  cleo.assertNoErrors();
});

test('a break keeps its name on a closed account', async () => {
  const until = new Date(Date.now() + 86_400_000).toISOString();
  await home.ok('platform', 'POST', '/v1/players', { id: 'olga' });
  await home.ok('platform', 'PATCH', '/v1/players/olga', { status: 'self_excluded', until, lapses: true });
  await home.ok('platform', 'PATCH', '/v1/players/olga', { status: 'closed' });
  const anna = await openTab(browser, home.nodes[0], 'anna');
  await anna.open('player', { id: 'olga' });
  await anna.see('If reopened');
  assert.match(await anna.main.innerText(), /Closed\s*On a break[^]*If reopened\s*On a break until/);
  anna.assertNoErrors();
});

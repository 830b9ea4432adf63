// What operators do in the console: providers, keys, membership and failover.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { nextMillisecond } from '../staff/desk.js';
import { startCluster } from '../support/cluster.js';
import { waitFor } from '../support/util.js';
import { launchBrowser, openTab, testTab } from './support.js';

const cluster = await startCluster();
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), cluster.stop()]));

const read = (path) => cluster.ok('operator', 'GET', `/v1${path}`);
const memberRow = (tab, node) => tab.main.getByRole('row', { name: node.peerAddress });

async function follower() {
  const leader = await cluster.leader();
  return cluster.running.find((node) => node !== leader);
}

test('an operator adds a provider, sets its policies and rotates its credentials', async (t) => {
  const [node] = cluster.nodes;
  const tab = await testTab(t, browser, node, 'operator');
  await tab.page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await tab.open('providers');
  await tab.perform('Add provider', { ID: 'acme', Dialect: 'evolution', Secret: 'the-first-secret' });
  await tab.button('Copy URL').click();
  assert.equal(await tab.page.evaluate(() => navigator.clipboard.readText()),
    `${node.url}/p/acme/`);

  await tab.perform('Edit policies',
    { 'Hold wins above (EUR)': '5000', 'Requests per second': '200' });
  const { max_win, rate_per_s, require_session } = await read('/providers/acme');
  assert.deepEqual([max_win[0].amount, rate_per_s, require_session], ['5000.00000', 200, true]);
  await tab.prepare('Edit policies', {});
  await tab.see('Nothing has been changed', tab.dialog);
  await tab.page.keyboard.press('Escape');
  for (const on of [true, false]) {
    await tab.perform('Edit policies', { 'Hold every win beside a missing win': on });
    assert.equal((await read('/providers/acme')).review_settles ?? false, on);
  }

  await tab.perform('Rotate credential', { Secret: 'the-second-secret' });
  await tab.prepare('Rotate credential', { Secret: 'the-third-secret' });
  await tab.see('The last rotation is not finished', tab.dialog);
  await tab.page.keyboard.press('Escape');
  await tab.perform('Revoke now');
  for (const secret of ['first', 'second', 'second', 'second'].map((nth) => `the-${nth}-secret`)) {
    const body = { userId: 'nobody', sid: 'none', currency: 'EUR', uuid: 'u' };
    await node.request(null, 'POST', `/p/acme/balance?authToken=${secret}`, body);
  }
  await tab.open('providers');
  await tab.see(/EvolutionActive0004/, tab.main.getByRole('row', { name: 'acme' }));
  await tab.open('provider', { id: 'acme' });
  await tab.see('25.00%', tab.stat('Error rate'));

  await tab.perform('Create key', {});
  const key = await tab.dialog.locator('code').innerText();
  assert.equal((await cluster.ok(key, 'GET', '/v1/whoami')).principal, 'acme');
  await tab.button('Close').click();
  await tab.perform('Disable', null, tab.card('API keys'));
  assert.equal((await node.request(key, 'GET', '/v1/whoami')).status, 401);
});

test('an operator adds, promotes and removes a member, and transfers leadership', async (t) => {
  const tab = await testTab(t, browser, cluster.nodes[0], 'operator');
  const added = cluster.newNode();
  await added.format('--join');
  added.start();
  await tab.open('cluster');
  await tab.perform('Add node', { 'Peer address': added.peerAddress });
  await tab.see(/StandbyConnected.*0 entries.*iB/, memberRow(tab, added));
  await tab.perform('Promote: node 4');
  await tab.see('4 of 4', tab.stat('Voters connected'));
  await tab.perform('Make leader: node 4');
  await tab.see('Node 4', tab.stat('Leader'));
  await tab.perform('Remove: node 4');
  await tab.see('3 of 3', tab.stat('Voters connected'));
  await added.exits(3);
  await tab.open('audit');
  await tab.main.getByLabel('Action').selectOption('Change leader');
  await tab.see(/Change leader/, tab.main.getByRole('table'));
  await tab.main.getByRole('row', { name: /Promote node/ }).waitFor({ state: 'detached' });
});

test('a click on the page Cluster counts, although the page reads new figures meanwhile', async (t) => {
  const tab = await testTab(t, browser, cluster.nodes[0], 'operator');
  await tab.open('cluster');
  await tab.button('Add node').hover();
  await tab.page.mouse.down();
  await cluster.addPlayer('during-a-click', '1');
  for (let reads = 0; reads < 3; reads++) await tab.page.waitForResponse(/\/v1\/cluster/);
  await tab.page.mouse.up();
  await tab.page.getByRole('dialog').waitFor();
});

test('an operator adds a provider with game-wise settlement', async (t) => {
  const tab = await testTab(t, browser, cluster.nodes[0], 'operator');
  await tab.open('providers');
  const fields = { ID: 'tables', Dialect: 'evolution', Secret: 'not-a-secret' };
  await tab.perform('Add provider', { ...fields, 'One credit settles a whole round': true });
  assert.equal((await read('/providers/tables')).dialect.game_wise_settlement, true);

  const launch = { 'Launch URL': 'http://127.0.0.1:9', 'Casino key': 'k', 'Launch token': 't' };
  await tab.perform('Set up launches', launch);
  await tab.see('http://127.0.0.1:9');
  await tab.perform('Set up launches', { 'Launch URL': '' });
  assert.equal((await read('/providers/tables')).dialect.casino_key, undefined);
});

test('an operator adds a gateway, and is warned before disabling a provider', async (t) => {
  const tab = await testTab(t, browser, cluster.nodes[0], 'operator');
  await tab.open('providers');
  await tab.perform('Add gateway', { ID: 'cards', Dialect: 'stripe', Secret: 'whsec_not-a-secret' });
  await cluster.ok('operator', 'PATCH', '/v1/gateways/cards', { dialect: { livemode: false } });
  await tab.open('gateway', { id: 'cards' });
  await tab.see('Credited as real money');

  await tab.open('provider', { id: 'demo' });
  const confirm = await tab.prepare('Disable', null, tab.main.locator('header').first());
  await tab.see('wins and rollbacks', tab.dialog);
  await tab.navigate(() => confirm.click());
  assert.equal((await read('/providers/demo')).disabled, true);
});

test('a new staff key opens a colleague’s correction', async (t) => {
  await cluster.addPlayer('alice');
  await cluster.ctlOk('correction', 'add', 'ticket-1', 'alice', 'EUR', 5, '--reason', 'Goodwill');
  const tab = await testTab(t, browser, cluster.nodes[0], 'operator');
  await tab.open('staff');
  await tab.perform('Create staff key', { Name: 'support-2', Role: 'platform' });
  const key = await tab.dialog.locator('code').innerText();
  await tab.button('Close').click();
  await tab.button('Sign out').click();
  await tab.signIn(key);
  await tab.open('player', { id: 'alice' });
  await tab.follow('ticket-1');
  await tab.see('Goodwill');
});

test('demoting warns of lost fault tolerance, and is not offered for the last voter', async (t) => {
  const tab = await testTab(t, browser, cluster.nodes[0], 'operator');
  await tab.open('cluster');
  for (const id of [2, 3]) {
    const confirm = await tab.prepare(`Demote: node ${id}`);
    await tab.see('One failed voter stops the cluster', tab.dialog);
    await tab.navigate(() => confirm.click());
  }
  await tab.see('1 of 1', tab.stat('Voters connected'));
  assert.equal(await memberRow(tab, cluster.nodes[0]).getByRole('button').count(), 0);
  for (const id of [2, 3]) await cluster.ctlOk('cluster', 'promote', id);
});

test('a follower reports the lag of a stopped member', async () => {
  const leader = await cluster.leader();
  const [watcher, stopped] = cluster.running.filter((node) => node !== leader);
  const member = async () => (await watcher.request('auditor', 'GET', '/v1/cluster'))
    .body.members.find(({ id }) => id === stopped.id);
  await waitFor('no lag', async () => (await member()).lag === 0);
  assert.ok((await member()).disk_free_bytes > 0);
  await stopped.kill();
  await cluster.addPlayer('late', '1');
  await waitFor('lag', async () => (await member()).lag >= 2);
  assert.equal((await member()).disk_free_bytes, undefined);
  await stopped.start().ready();
  await waitFor('no lag', async () => (await member()).lag === 0);
});

test('the console of a dead node offers the same page on the others', async () => {
  const dying = await follower();
  const [other, third] = cluster.nodes.filter((node) => node !== dying);
  await waitFor('the URLs', async () =>
    (await dying.request('auditor', 'GET', '/v1/cluster')).body.members.every(({ url }) => url));
  const tab = await openTab(browser, dying, 'operator');
  await tab.page.getByRole('link', { name: 'Healthy' }).waitFor();
  await tab.open('keys');
  await dying.kill();
  const links = tab.page.getByRole('link', { name: 'Open it on node' });
  await links.first().waitFor();
  assert.deepEqual(await links.evaluateAll((all) => all.map(({ href }) => href)),
    [`${other.url}/console/`, `${third.url}/console/`]);
  await tab.look('offline');
  const [opened] = await Promise.all([tab.page.context().waitForEvent('page'), links.first().click()]);
  await opened.getByLabel('API key', { exact: true }).fill(cluster.keys.operator);
  await opened.keyboard.press('Enter');
  await opened.getByRole('heading', { name: 'Keys', level: 1 }).waitFor();
  assert.ok(opened.url().startsWith(`${other.url}/console/#/keys`));
  await tab.page.context().close();

  const advertised = async () =>
    (await other.request('auditor', 'GET', '/v1/cluster')).body.members.find(({ id }) => id === dying.id).url;
  dying.config.advertise_url = 'https://0.0.0.0:8443'; // a wildcard becomes the member's host
  await dying.start().ready();
  await waitFor('advertise_url', async () => (await advertised()) === 'https://127.0.0.1:8443');
});

test('on-call staff watch a failover, the loss of the quorum and the recovery', async (t) => {
  const watcher = await follower();
  const tab = await testTab(t, browser, watcher, 'operator');
  const leader = await cluster.leader();
  const body = tab.page.locator('body');
  await tab.open('cluster');
  await tab.see(`Node ${leader.id}`, tab.stat('Leader'));

  await leader.kill();
  await tab.see(new RegExp(`Node [^${leader.id}]`), tab.stat('Leader'));
  await tab.see('Unreachable', memberRow(tab, leader));
  await tab.see('Degraded', body);

  await cluster.running.find((node) => node !== watcher).kill();
  await tab.see('The cluster has no leader', body);
  await tab.button('Sign out').click();
  await tab.signIn(cluster.keys.operator);
  await tab.see('None', tab.stat('Leader'));
  await tab.page.getByRole('link', { name: 'Keys' }).click();
  await tab.see('Waiting for a leader');

  leader.start();
  await tab.see('root');
  await tab.see('Degraded', body);
});

test('the list of providers survives an id from before such ids were refused', async (t) => {
  const tab = await testTab(t, browser, cluster.running[0], 'operator');
  await tab.page.route('**/v1/providers?*', async (route) => {
    const page = await (await route.fetch()).json();
    await route.fulfill({ json: { ...page, providers: [{ ...page.providers[0], id: '..' }, ...page.providers] } });
  });
  await tab.open('providers');
  await tab.see('demo');
});

test('a key without the scope read does not make the node look offline', async (t) => {
  const { credential } = await cluster.ok('operator', 'POST', '/v1/keys', { principal: 'blind', role: 'platform', scopes: ['players'] });
  cluster.keys.blind = credential;
  const tab = await testTab(t, browser, cluster.running[0], 'blind', /status of 403/);
  await tab.see('Online', tab.page.locator('body'));
  assert.equal(await tab.page.getByText('not responding').count(), 0);
});

test("a new person cannot get a name in use, and a further key keeps the person's last day", async (t) => {
  const first = await cluster.ok('operator', 'POST', '/v1/keys', { principal: 'temp', role: 'auditor', expires_at: '2099-01-01T12:00:00Z' });
  const tab = await testTab(t, browser, cluster.running[0], 'operator', /status of 40[09]/);
  await tab.open('staff');
  await (await tab.prepare('Create staff key', { Name: 'temp', Role: 'auditor' })).click();
  await tab.see('Someone has or had this name', tab.dialog);
  await tab.page.keyboard.press('Escape');
  await tab.follow('temp');
  await tab.perform('Create key', {});
  const keys = (await read('/keys')).keys.filter(({ principal }) => principal === 'temp');
  assert.deepEqual(keys.map(({ expires_at: at }) => at), [first.expires_at, first.expires_at]);
  await tab.button('Close').click();
  for (const { key } of keys) await cluster.ctlOk('key', 'disable', key);
  await tab.page.reload();
  await tab.loaded();
  await (await tab.prepare('Create key', {})).click();
  await tab.see('No key of temp works', tab.dialog);
  await tab.page.keyboard.press('Escape');
  await tab.perform('Create key', { 'No last day, whatever the earlier keys have': true });
  assert.equal((await read('/keys')).keys.find((key) => key.principal === 'temp' && !key.disabled).expires_at, undefined);
});

test('a further key has the rights of no key that was replaced or disabled', async (t) => {
  const create = (key, rights) => cluster.ok('operator', 'POST', '/v1/keys', { key, principal: 'demoted', role: 'platform', same_owner: true, ...rights });
  await create('demoted-1');
  await nextMillisecond();
  await create('demoted-2', { scopes: ['read'] });
  const tab = await testTab(t, browser, cluster.running[0], 'operator');
  for (const isLost of [false, true]) {
    if (isLost) await cluster.ctlOk('key', 'disable-all', 'demoted');
    await tab.open('staff');
    await tab.follow('demoted');
    await tab.perform('Create key', {});
    const { scopes, allowance } = await cluster.ok(await tab.dialog.locator('code').innerText(), 'GET', '/v1/whoami');
    assert.deepEqual([scopes?.includes('approve'), allowance], [false, []]);
    await tab.button('Close').click();
  }
});

// Every page on a desktop and a phone, the words that screens use, and the Setup page.
import assert from 'node:assert/strict';
import { after, afterEach, test } from 'node:test';

import { addStaff } from '../staff/support.js';
import { startCluster } from '../support/cluster.js';
import { readPage } from '../support/log.js';
import { launchBrowser, openTab, playDemo } from './support.js';

const cluster = await startCluster({ nodes: 1 });
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), cluster.stop()]));
await playDemo(cluster);
cluster.keys.anna = await addStaff(cluster, 'anna', { scopes: ['read', 'bonuses', 'payments'], allowance: [] });
const [agent, operator] =
  await Promise.all(['platform', 'operator'].map((who) => openTab(browser, cluster.nodes[0], who)));
afterEach(() => [agent, operator].forEach((tab) => tab.assertNoErrors(/status of 4(00|09)/)));

const Reason = 'Ticket 4711';
const read = (path) => cluster.ok('auditor', 'GET', `/v1${path}`);
const post = (role, path, body) => cluster.ok(role, 'POST', `/v1${path}`, body);
const toast = (text) => agent.see(text, agent.page.locator('.toasts'));

/** Routes, accounts, name=value and snake_case. A provider's URL and ids such as pi_1 are data. */
const JARGON = /(GET|POST|PATCH) \/|\b(player|provider|gateway|house|debt|bonus):\w|\w=\w|\b(?!(pi|du|dp|re|ch)_)[a-z]+_[a-z]+\b|[Kk]ept event/;

async function inspect(tab, name, params = {}) {
  const title = [name, params.queue ?? params.name ?? params.section ?? params.list].filter(Boolean).join('-');
  await tab.open(name, params);
  const text = await tab.main.innerText();
  assert.doesNotMatch(text, /Could not|[Nn]ot found|undefined|NaN/, title);
  assert.equal(JARGON.exec(text)?.[0], undefined, `${title}: ${text}`);
  await tab.audit(title, 'light');
  await tab.lookNarrow(title, process.env.SCREENSHOTS ? 'light' : 'dark');
}

test('an operator creates a currency, and is warned of one that differs only in case', async () => {
  await operator.open('setup');
  await operator.perform('Create currency', { Code: 'JPY', 'Decimal places': '0' });
  await operator.see(/JPY01/);
  assert.equal((await read('/currencies/JPY')).scale, 0);
  await operator.prepare('Create currency', { Code: 'jpy' });
  await operator.see('JPY exists already. jpy would be a separate currency.', operator.dialog);
});

test('an operator creates a rule set, and copies it under a name that is free', async () => {
  await operator.open('setup', { section: 'rule-sets' });
  await operator.button('Create rule set').click();
  await operator.button('Add default limit').click();
  await operator.fill({ Name: 'de', 'Cooling-off (hours)': '168', 'Return wait (hours)': '0', Period: 'month',
    'Withdrawals never expire': true, Amount: '1.000,50', Currency: 'EUR' }, operator.dialog);
  await operator.audit('rule-set-form', 'light');
  await operator.lookNarrow('rule-set-form');
  await operator.button('Review').click();
  await operator.navigate(() => operator.button('Create rule set', operator.dialog).click());
  await operator.see(/Waits 7 days.*Never expires.*Monthly deposit limit \(default\)1,000\.50 EUR/, operator.card('de'));

  await (await operator.prepare('Copy', { Name: 'de' }, operator.card('de'))).click();
  await operator.see('This name is taken', operator.dialog);
  await operator.button('Cancel').or(operator.button('Back')).click();
  await operator.fill({ Name: 'de-2' }, operator.dialog);
  await operator.button('Review').click();
  await operator.navigate(() => operator.button('Create rule set', operator.dialog).click());
  const first = await read('/rule-sets/de');
  assert.deepEqual([first.cooling_off_s, first.return_wait_s], [604_800, 0]);
  assert.deepEqual(await read('/rule-sets/de-2'), { ...first, id: 'de-2' });
});

test('an operator creates game weights, and an agent can only choose them', async () => {
  await operator.open('setup', { section: 'game-weights' });
  await operator.button('Create game weights').click();
  await operator.fill({ Name: 'tables' }, operator.dialog);
  const rules = operator.dialog.getByRole('group', { name: 'Rule' });
  for (const [Game, percent] of [['', '50'], ['dropped', '1'], ['roulette', '0']]) {
    await operator.button('Add rule').click();
    await operator.fill({ Provider: 'hub88', Game, 'Counts (%)': percent }, rules.last());
  }
  await operator.button('Remove', rules.nth(1)).click();
  await operator.audit('weights-form', 'light');
  await operator.lookNarrow('weights-form');
  await operator.button('Review').click();
  await operator.see(/All games at hub8850%roulette at hub880%Other games100%/, operator.dialog);
  await operator.navigate(() => operator.button('Create game weights', operator.dialog).click());
  assert.deepEqual((await read('/game-weights?prefix=tab')).game_weights, [{ id: 'tables', default: 100,
    rules: [{ provider: 'hub88', percent: 50 }, { provider: 'hub88', game: 'roulette', percent: 0 }] }]);
  assert.match((await cluster.ctl('game-weights', 'list')).stdout, /tables +100/);

  await agent.open('setup', { section: 'game-weights' });
  assert.deepEqual([...new Set(await agent.main.getByRole('button').allInnerTexts())], ['Show']);
  await agent.open('player', { id: 'player-1044' });
  await agent.button('Grant bonus').click();
  await agent.dialog.getByText('More terms').click();
  await agent.see('tables', agent.dialog.getByLabel('Game weights'));
});

test('a raised limit says that it waits, and a rejected bet names its limit', async () => {
  await cluster.addPlayer('lia', '100');
  await agent.open('player', { id: 'lia' });
  await agent.perform('Set limit', { Kind: 'loss', Period: 'week', Amount: '10', Reason });
  await toast('Limit saved.');
  await agent.perform('Set limit', { Kind: 'loss', Period: 'week', Amount: '50', Reason });
  await toast(/The higher limit waits until \d{4}-.* 10\.00 EUR still applies/);

  await cluster.nodes[0].request('provider', 'POST', '/v1/bets', { id: 'over', player: 'lia', currency: 'EUR', amount: '20' });
  await agent.open('player', { id: 'lia' });
  await agent.see('Weekly loss limit reached', agent.card('History'));
  await agent.follow('over', agent.card('History'));
  await agent.see('Weekly loss limit reached', agent.main.locator('.page-header'));
  await agent.lookNarrow('limit-reached');
});

test('a forfeit stops waiting for approval when its bonus ends', async () => {
  const money = { player: 'ben', currency: 'EUR', amount: '5' };
  await cluster.addPlayer('ben');
  await post('platform', '/bonuses', { ...money, id: 'ben-bonus', wagering: 1, expires_s: 3600 });
  const { body: { approval } } =
    await cluster.nodes[0].request('anna', 'POST', '/v1/players/ben/bonuses/ben-bonus/forfeit', { reason: Reason });
  await agent.open('player', { id: 'ben' });
  await agent.see('Waiting for approval: Bonus forfeit');
  await post('provider', '/bets', { ...money, id: 'ben-bet', round: 'r' });

  assert.deepEqual((await read('/approvals?player=ben')).approvals, []);
  assert.equal((await read('/approvals?player=ben&status=superseded')).approvals[0].approval, approval);
  await agent.open('approval', { id: approval });
  await agent.see('The bonus has ended, so there is nothing left to decide.');
  assert.equal(await agent.button('Approve').count(), 0);
});

test('the Cluster page shows the archive’s lag, and warns when it grows', async () => {
  await operator.open('cluster');
  await operator.see('No archive', operator.stat('Archive lag'));
  const { commit } = await readPage(cluster.nodes[0], { after: 1e9 });
  await readPage(cluster.nodes[0], { after: commit, archived: commit });
  await operator.see(/\d seconds?Complete until \d{4}-/, operator.stat('Archive lag'));

  const status = await read('/cluster');
  await operator.page.route('**/v1/cluster', (route) =>
    route.fulfill({ json: { ...status, archive: { ...status.archive, lag_s: 7300 } } }));
  await operator.see('The archive is 2 hours behind');
  await operator.page.unrouteAll();
});

test('a player’s page explains Held, and a phone shows every balance', async () => {
  const [win] = (await read('/held-wins')).wins;
  const money = { player: win.player, currency: win.currency, gateway: 'bank' };
  await post('platform', '/deposits', { ...money, id: 'held-in', amount: '800' });
  await post('platform', '/withdrawals', { ...money, id: 'held-out', amount: '800', no_expiry: true });
  await post('platform', '/bonuses', { ...money, gateway: undefined, id: 'held-bonus', amount: '1000', wagering: 1, expires_s: 3600 });
  await agent.open('player', { id: win.player });
  const held = agent.card('Held funds');
  await agent.see(new RegExp(`Pending withdrawalNever expires.*held-out800\\.00.*Win under review.*${win.id}`), held);
  assert.doesNotMatch(await agent.card('Restrictions and holds').innerText(), /have just changed/, 'the holds add up to Held');

  await agent.page.setViewportSize({ width: 390, height: 844 });
  const inView = await agent.card('Balances').locator('td').evaluateAll((cells) =>
    cells.filter((cell) => cell.getBoundingClientRect().right <= 390).map((cell) => cell.dataset.title));
  await agent.page.setViewportSize({ width: 1440, height: 900 });
  assert.deepEqual(inView.slice(0, 5), ['Currency', 'Balance', 'Available', 'Held', 'Bonus funds']);
  await agent.lookNarrow('player-held');
});

test('an agent’s pages are accessible, fit a phone and use plain words', async () => {
  const [win] = (await read('/held-wins')).wins;
  const scope = { provider: win.provider, player: win.player };
  await post('platform', '/withdrawals', { id: 'lia-out', player: 'lia', currency: 'EUR', amount: '5', gateway: 'bank' });
  await cluster.nodes[0].request('provider', 'POST', '/v1/wins', { id: 'malformed', player: 'lia', currency: 'EUR', amount: '-1' });
  const queues = ['held-wins', 'voided-plays', 'stuck-rounds', 'unallocated', 'kept-events', 'withdrawals', 'payments-to-check', 'closed-accounts'];
  const pages = [
    ['overview'], ['players'], ['approvals'], ['payments'], ['reconciliation'],
    ['search', { q: 'player-' }],
    ['search', { q: 'malformed' }],
    ['due-diligence', { amount: 1 }],
    ['due-diligence', { list: 'dormant' }],
    ['month-end', { month: new Date().toISOString().slice(0, 7) }],
    ['statement', { id: 'ben' }],
    ['player', { id: 'player-1051' }],
    ['transaction', { id: win.id, ...scope }],
    ['round', { id: win.round, ...scope }],
    ['approval', { id: (await read('/approvals')).approvals[0].approval }],
    ['unallocated', (await read('/unallocated')).payments[0]],
    ...queues.map((queue) => ['attention', { queue, ...(queue === 'stuck-rounds' && { age: 0 }) }]),
    ...['ggr', 'trial-balance', 'exceptions'].map((name) => ['reports', { name }]),
  ];
  for (const [name, params] of pages) await inspect(agent, name, params);
});

test('an operator’s pages are accessible, fit a phone and use plain words', async () => {
  const pages = [
    ['providers'], ['stops'], ['cluster'], ['staff'], ['keys'], ['audit'],
    ['provider', { id: 'hub88' }],
    ['gateway', { id: 'stripe' }],
    ['person', { id: (await cluster.ok('platform', 'GET', '/v1/whoami')).principal }],
    ...['currencies', 'rule-sets', 'game-weights', 'rates'].map((section) => ['setup', { section }]),
  ];
  for (const [name, params] of pages) await inspect(operator, name, params);
  await operator.open('audit', { subject: 'lia' });
  await operator.see(/Change player.*Weekly loss limit: 50 EUR.*Reason: Ticket 4711/);
});

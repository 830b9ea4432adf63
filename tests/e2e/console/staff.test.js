// What support, finance and auditors do in the console, on the data of `make demo`.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { launchBrowser, playDemo, testTab } from './support.js';

const MARKUP = '<img src=x onerror=alert(1)>/?#&+%"\'';

const cluster = await startCluster();
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), cluster.stop()]));
const statement = await playDemo(cluster);

const signIn = (t, role) => testTab(t, browser, cluster.nodes[0], role);
const read = (path) => cluster.ok('auditor', 'GET', `/v1${path}`);
const funds = async (player) =>
  (await read(`/players/${encodeURIComponent(player)}/balances`)).balances[0];
const bet = (id, player, amount, more) =>
  cluster.ok('provider', 'POST', '/v1/bets', { id, player, currency: 'EUR', amount, ...more });

test('every node serves the files with a strict policy', async () => {
  for (const node of cluster.nodes) {
    const get = (path, headers) => node.request(null, 'GET', path, undefined, headers);
    const { status, headers } = await get('/console/');
    assert.equal(status, 200);
    assert.match(headers['content-security-policy'], /^default-src 'none'; script-src 'self';/);
    assert.doesNotMatch(headers['content-security-policy'], /unsafe|\*|http/);
    assert.equal((await get('/console/', { 'if-none-match': headers.etag })).status, 304);
    assert.equal((await get('/console/main.js', { 'if-none-match': headers.etag })).status, 200);
    assert.equal((await get('/console')).headers.location, 'console/');
    assert.equal((await get('/console/missing.js')).status, 404);
  }
});

test('a browser is sent from / to the console; other clients get 404', async (t) => {
  const [node] = cluster.nodes;
  const tab = await signIn(t, null);
  await tab.page.goto(`${node.url}/`);
  assert.equal(tab.page.url().split('#')[0], `${node.url}/console/`);

  const others = [
    ['GET', '/', {}],
    ['GET', '/', { accept: '*/*' }],
    ['GET', '/', { accept: 'application/json' }],
    ['POST', '/', { accept: 'text/html' }],
    ['GET', '/other', { accept: 'text/html' }],
  ];
  for (const [method, path, headers] of others) {
    const { status, body } = await node.request(null, method, path, undefined, headers);
    assert.deepEqual([status, body.code], [404, 'not_found'], `${method} ${headers.accept}`);
  }
});

test('a shared link opens after sign-in; the key is in no URL or localStorage', async (t) => {
  const tab = await signIn(t, null);
  const key = await cluster.addKey('temp', 'auditor');
  const [id, secret] = key.split('.');
  await tab.page.goto(`${tab.base}#/player?id=player-1043&type=chargeback`);
  await tab.signIn(cluster.keys.provider);
  await tab.see('A provider key cannot use the console');
  await tab.look('sign-in');
  await tab.signIn(` FLORIN_KEY="${key}" `);
  await tab.see(/250\.00$/, tab.card('Balances'));
  await tab.see('Chargeback', tab.card('History').locator('tbody tr'));

  assert.ok(!JSON.stringify(await tab.page.context().storageState()).includes(secret));
  for (const url of [tab.page.url(), ...tab.requests.map((request) => request.url())]) {
    assert.ok(url.startsWith(cluster.nodes[0].url) && !url.includes(secret), url);
  }
  await cluster.ok('operator', 'PATCH', `/v1/keys/${id}`, { disabled: true });
  await tab.see('Your key is no longer valid');
  assert.ok(!(await tab.page.evaluate(() => JSON.stringify(sessionStorage))).includes(secret));
  tab.assertNoErrors(/status of 401/);
});

test('an auditor reads every page, is offered no change, and verifies the ledger', async (t) => {
  const tab = await signIn(t, 'auditor');
  const [win] = (await read('/held-wins')).wins;
  const scope = { provider: win.provider, player: win.player };
  const reports = ['ggr', 'payments', 'liability', 'players', 'trial-balance', 'exceptions'];
  const pages = [
    ['overview'], ['players'], ['reconciliation'], ['providers'], ['cluster'], ['keys'],
    ['staff'], ['person', { id: 'demo-support' }], ['approvals'], ['bulk-jobs'], ['new-bulk-job'],
    ['approval', { id: (await read('/approvals')).approvals[0].approval }],
    ['unallocated', (await read('/unallocated')).payments[0]],
    ['search', { q: 'player-' }],
    ['player', { id: 'player-1044' }],
    ['transaction', { id: win.id, ...scope }],
    ['round', { id: win.round, ...scope }],
    ['provider', { id: 'hub88' }],
    ['gateway', { id: 'stripe' }],
    ...['held-wins', 'voided-plays', 'stuck-rounds', 'unallocated', 'kept-events', 'withdrawals', 'payments-to-check', 'closed-accounts'].map((queue) =>
      ['attention', { queue }]),
    ...reports.map((name) => ['reports', { name }]),
    ['audit'],
  ];
  const offered = new Set();
  for (const [name, params] of pages) {
    await tab.open(name, params);
    assert.doesNotMatch(await tab.main.innerText(),
      /Could not|Not found|undefined|NaN|\[object/, name);
    for (const text of await tab.main.locator('button:not(th button, .in-text)').allInnerTexts()) offered.add(text);
  }
  assert.deepEqual([...offered].filter(Boolean).sort(),
    ['CSV', 'Details', 'Excel', 'Filter', 'Next', 'Pause', 'Previous', 'Run verification']);

  // Whatever the size of the ledger, a page reads single objects or lists with a limit.
  const single = /\/v1\/(whoami|sso|staff-presets|dialects|cluster|shards|request-counts|stops|losing|losses|ledger\/position)$/;
  const byId = /\/v1\/(players|providers|gateways|transactions|approvals|unallocated)\/[^/]+(\/balances|\/labels)?$/;
  for (const request of tab.requests.filter((each) => each.url().includes('/v1/'))) {
    const { pathname, searchParams } = new URL(request.url());
    assert.equal(request.method(), 'GET');
    if (single.test(pathname) || byId.test(pathname)) continue;
    assert.ok(parseInt(searchParams.get('limit')) <= 1000, request.url());
  }
  await tab.see('Chargeback under review');
  await tab.button('Run verification').click();
  await tab.see('Verified: the hash chain');
});

test('finance reconciles a dropped file whose columns need mapping', async (t) => {
  const tab = await signIn(t, 'platform');
  const text = readFileSync(statement, 'utf8').replace('amount', 'Umsatz €').replaceAll(',', ';');
  await tab.open('reconciliation');
  const dataTransfer = await tab.page.evaluateHandle((content) => {
    const transfer = new DataTransfer();
    transfer.items.add(new File([content], 'march.csv'));
    return transfer;
  }, text);
  await tab.page.getByText('Drop a statement').dispatchEvent('drop', { dataTransfer });
  // Wide enough that no row is at an edge of the period, even at midnight.
  const [From, To] =
    [-2, 2].map((days) => new Date(Date.now() + days * 864e5).toISOString().slice(0, 10));
  await tab.fill({ 'Issued by': 'hub88', From, To, 'Amount column': 'Umsatz €' });
  await tab.button('Ignore').click();
  await tab.navigate(() => tab.button('Reconcile').click());
  for (const kind of ['Missing in ledger', 'Missing in file', 'Mismatched', 'Duplicated']) {
    assert.equal(await tab.stat(kind).textContent(), `${kind}1`);
  }
  await tab.button('Inspect', tab.main.getByRole('row', { name: 'Mismatched' })).click();
  await tab.see(/21\.00 EUR.*12\.00 EUR/, tab.dialog);
  await tab.follow(/^tx-/, tab.dialog);
  await tab.see('12.00 EUR', tab.main.locator('h1'));
  await tab.page.goBack();
  assert.equal(readFileSync((await tab.download('Excel')).path, 'latin1').slice(0, 2), 'PK');
  const { path } = await tab.download('Differences');
  assert.equal(readFileSync(path, 'utf8').trim().split('\n').length, 5);
});

test('finance downloads a report, and its link keeps the choices', async (t) => {
  const tab = await signIn(t, 'platform');
  const period = { From: '2020-01-01', To: '2099-12-31' };
  await tab.open('reports');
  await tab.fill({ 'Time zone': 'Europe/Malta', 'Group by': 'Provider', ...period });
  await tab.page.reload();
  await tab.see('slotegrator', tab.card('Figures'));
  await tab.card('By provider').getByRole('img', { name: 'Stakes and GGR in EUR' }).waitFor();
  const csv = await tab.download('CSV');
  assert.equal(csv.name, 'ggr_2020-01-01_2099-12-31.csv');
  const query = 'from=2020-01-01&to=2099-12-31&tz=Europe/Malta&group_by=provider&format=csv';
  assert.equal(readFileSync(csv.path, 'utf8'), `\ufeff${await read(`/reports/ggr?${query}`)}`);
  assert.equal(readFileSync((await tab.download('Excel')).path, 'latin1').slice(0, 2), 'PK');
});

test('support resolves a dispute; markup stays text and amounts stay exact', async (t) => {
  const tab = await signIn(t, 'platform');
  const [player, id, round] = ['p', 'b', 'r'].map((prefix) => prefix + MARKUP);
  await cluster.addPlayer(player, '900719925474.09931');
  await tab.open('overview');
  const { hash } = await bet(id, player, '20', { round, game: MARKUP, metadata: { note: MARKUP } });
  await tab.see(id, tab.card('Live transactions'));

  await tab.page.keyboard.press('/');
  await tab.page.keyboard.insertText(` ${id} `);
  await tab.page.keyboard.press('Enter');
  await tab.see(hash, tab.card('Timeline'));
  await tab.see(`Balance of ${player}`, tab.card('Timeline'));
  await tab.follow(round);
  await tab.perform('Void round', { Reason: `why${MARKUP}` });
  await tab.see('Voided');
  await tab.see(`why${MARKUP}`, tab.card('Timeline'));
  assert.equal(await tab.main.locator('img').count(), 0);
  await tab.follow(`${id}:void`);
  await tab.follow(player);
  await tab.see('900,719,925,474.09931', tab.card('Balances'));
  assert.equal((await funds(player)).balance, '900719925474.09931');
});

test('support works through what needs attention', async (t) => {
  const tab = await signIn(t, 'platform');
  const row = (name) => tab.main.getByRole('row', { name });
  await tab.open('overview');
  await tab.follow(/Held wins/);
  await tab.perform('Release', { Reason: 'Confirmed by the provider' });
  await tab.see('No held wins');
  assert.equal((await funds('player-1042')).available, '1140.00000');

  await tab.follow('Unallocated');
  await tab.perform('Assign', { Player: 'player-1046', Reason: 'Typo' }, row('Unknown player'));
  await tab.perform('Refund', { Reason: 'Over the limit' }, row('Deposit limit reached'));
  await tab.see('Refund unconfirmed');
  assert.equal((await funds('player-1046')).balance, '65.00000');

  await tab.open('attention', { queue: 'stuck-rounds', age: 0 });
  await tab.follow(/^r-/, row('player-1041').last());
  await tab.perform('Close round', { Reason: 'Abandoned' });
  await tab.follow(/^tx-/);
  await tab.perform('Void bet', { Reason: 'No result' });
  assert.equal((await funds('player-1041')).balance, '205.00000');
});

test('stuck rounds and exceptions leave out a sportsbook', async (t) => {
  await cluster.ctlOk('provider', 'add', 'book', '--require-session', 'no');
  await cluster.addPlayer('punter', '10');
  await cluster.ok(await cluster.addKey('book', 'provider'), 'POST', '/v1/bets',
    { id: 'ticket', player: 'punter', currency: 'EUR', amount: '1', round: 'cup-final' });
  await bet('beside-ticket', 'punter', '1', { round: 'left-open' });
  const tab = await signIn(t, 'platform');
  await tab.open('attention', { queue: 'stuck-rounds', age: 0 });
  await tab.see('cup-final');
  const without = tab.main.getByLabel('Without providers');
  await without.fill('book');
  await without.press('Enter');
  await tab.main.getByText('cup-final').waitFor({ state: 'detached' });
  await tab.see('left-open');
  await tab.look('stuck-rounds-without');

  await tab.open('reports', { name: 'exceptions', kind: 'correction', provider: 'book' });
  await tab.see('Nothing in this period');
  await tab.look('exceptions-of-provider');
});

test('support sees the state of a round, and reviews held adjustments', async (t) => {
  const tab = await signIn(t, 'platform');
  const policy = { id: 'capped', require_session: false, max_win: [{ currency: 'EUR', amount: '5' }] };
  await cluster.ok('operator', 'POST', '/v1/providers', policy);
  await cluster.addPlayer('adjusted', '10');
  const long = 'a'.repeat(128);
  const items = [['bet', 'stake-1'], ['win', 'result'], ['bet', 'stake-2'], ['adjust', 'gift'], ['adjust', long]]
    .map(([type, id]) => ({ type, id, amount: type === 'adjust' ? '50' : '1' }));
  await cluster.ok(await cluster.addKey('capped', 'provider'), 'POST', '/v1/transactions',
    { id: 'all', player: 'adjusted', currency: 'EUR', round: 'two-bets', items });

  await tab.open('round', { id: 'two-bets' });
  await tab.see(/Waiting.*BetSettled.*BetOpen/);
  await tab.follow(long);
  await tab.perform('Void adjustment', { Reason: 'A mistake' });
  await tab.follow(`${long}:void`);
  await tab.see('Void', tab.card('Timeline'));
  await tab.open('attention', { queue: 'held-wins' });
  await tab.perform('Release', { Reason: 'Agreed' }, tab.main.getByRole('row', { name: 'gift' }));
  assert.equal((await funds('adjusted')).available, '59.00000');
});

test('support freezes, limits and excludes a player', async (t) => {
  const tab = await signIn(t, 'platform');
  const Reason = 'Ticket 4711';
  await tab.open('players');
  await tab.button('Next').click();
  await tab.follow('player-1030');
  await tab.perform('End');
  await tab.see('Closed', tab.card('Sessions'));
  await tab.perform('Freeze', { Reason });
  await tab.perform('Set limit', { Kind: 'Loss', Period: 'Week', Amount: '1.250,50', Reason });
  await tab.perform('Remove', { Reason });
  await tab.perform('Change status', { Status: 'Self-excluded', 'Last day': '2099-06-30', Reason });
  const { frozen, status, until, limits: [limit] } = await read('/players/player-1030');
  assert.deepEqual([frozen, status, until], [true, 'self_excluded', '2099-06-30T23:59:59.999Z']);
  assert.deepEqual([limit.kind, limit.period, limit.amount, limit.pending.amount],
    ['loss', 'week', '1250.50000', null]);
  assert.match((await read('/audit?limit=1')).actions[0].detail, /Ticket 4711/);
  assert.equal(await tab.page.getByRole('link', { name: /^(Audit|Keys)$/ }).count(), 0);
});

test('support changes a rule set, confirms a rise and passes on a request to return', async (t) => {
  const tab = await signIn(t, 'platform');
  const [Reason, limit] = ['Ticket 4712', { kind: 'deposit', period: 'day', currency: 'EUR' }];
  await cluster.ok('operator', 'POST', '/v1/rule-sets', {
    ...{ id: 'strict', cooling_off_s: 0, confirm_increase: true, return_wait_s: 86400 },
    default_limits: [{ ...limit, amount: '50' }, { ...limit, period: 'month', amount: '1000' }],
  });
  await cluster.ok('platform', 'POST', '/v1/players', { id: 'ruled', rule_set: 'strict' });
  const players = [{ id: 'ruled', status: 'self_excluded', until: '2020-01-01T00:00:00Z' }];
  await cluster.ok('platform', 'POST', '/v1/imports/players', { players, existing: true });
  const limits = [{ ...limit, amount: '80' }, { ...limit, kind: 'net_deposit', amount: '70', set_by: 'operator' }];
  await cluster.ok('platform', 'PATCH', '/v1/players/ruled', { limits });
  await tab.open('player', { id: 'ruled' });
  await tab.see('until the player asks to return', tab.card('Details'));
  await tab.see('Deposit per month (default)', tab.card('Limits'));
  await tab.see('Rises to 80.00 if confirmed', tab.card('Limits'));
  await tab.look('player-rule-set');
  await tab.perform('Confirm', { Reason });
  await tab.perform('Change status', { Status: 'Active', Reason });
  await tab.see('Asked to return', tab.card('Status and limit changes'));
  await tab.perform('Change rule set', { 'Rule set': 'None', Reason });
  const player = await read('/players/ruled');
  assert.deepEqual([player.status, player.rule_set, player.limits[0].amount], ['self_excluded', undefined, '80.00000']);
});

test('a correction moves money once after a double click, a 504 and a reload', async (t) => {
  const tab = await signIn(t, 'platform');
  await cluster.addPlayer('once', '100');
  await tab.open('player', { id: 'once' });
  const credit = await tab.prepare('Post correction', { Amount: '12,50', Reason: 'Goodwill' });
  await tab.see('Available100.00+12.50112.50', tab.dialog);
  assert.equal((await funds('once')).balance, '100.00000');
  await tab.navigate(() => credit.dblclick());
  assert.equal((await funds('once')).balance, '112.50000');

  // The first attempt is applied but reported as 504. The 503s after it prove nothing about it.
  const debit =
    await tab.prepare('Post correction', { Amount: '2', Direction: 'debit', Reason: 'Fee' });
  let attempts = 0;
  await debit.waitFor();
  await tab.page.route('**/v1/corrections', async (route) => {
    if (attempts++ > 0) return route.fulfill({ status: 503, json: { code: 'unavailable' } });
    await cluster.ok('platform', 'POST', '/v1/corrections', route.request().postDataJSON());
    await route.fulfill({ status: 504, body: 'Gateway Timeout' });
  });
  await debit.click();
  await tab.see('The outcome is unknown', tab.dialog);
  assert.equal(await tab.button('Back').count(), 0);
  await tab.page.unroute('**/v1/corrections');
  await tab.page.reload();
  await tab.see('has an unknown outcome');
  await tab.perform('Post correction'); // offers the earlier request instead of a form
  assert.doesNotMatch(await tab.main.innerText(), /unknown outcome/);
  assert.equal((await read('/players/once/transactions?type=correction')).transactions.length, 2);
  assert.equal((await funds('once')).balance, '110.50000');
  tab.assertNoErrors(/status of 504/);
});

test('every kind of ledger entry has a page', async (t) => {
  const tab = await signIn(t, 'platform');
  const common = { player: 'once', currency: 'EUR' };
  const items = [{ type: 'adjust', id: 'item', amount: '-1' }];
  await cluster.ok('provider', 'POST', '/v1/transactions', { id: 'atomic', ...common, items });
  await cluster.ok('provider', 'POST', '/v1/rollbacks', { id: 'early', ...common, original: 'x' });
  await cluster.request('provider', 'POST', '/v1/bets', { id: 'high', ...common, amount: '999' });
  const kinds = new Map((await cluster.ledger()).map((e) => [e.type + e.outcome, e]));
  for (const { id, provider, player = '', hash } of kinds.values()) {
    await tab.open('transaction', { id, provider, player });
    assert.ok((await tab.main.textContent()).includes(hash), id);
    assert.ok(!(await tab.main.innerText()).includes(hash), `${id}: its hash is folded`);
  }
  await tab.open('transaction', { id: 'atomic', provider: 'demo' });
  await tab.see('−1.00 EUR', tab.card('Timeline'));
  await tab.open('reports', { name: 'exceptions', kind: 'correction' });
  await tab.follow(/^correction-/);
  await tab.see('Goodwill after a game outage', tab.card('Timeline'));
});

test('the demo can be played again after staff have changed its players', async () => {
  const before = readFileSync(statement, 'utf8');
  const extended = readFileSync(await playDemo(cluster), 'utf8');
  assert.ok(extended.startsWith(before) && extended.length > before.length);
});

// The finance pages: saved reconciliations, the statement, the journal and segments.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { after, test } from 'node:test';

import { addStaff } from '../staff/support.js';
import { startCluster } from '../support/cluster.js';
import { launchBrowser, testTab } from './support.js';

const cluster = await startCluster({ nodes: 1 });
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), cluster.stop()]));
for (const [player, amount] of [['ann', '7'], ['qa', '30']]) {
  await cluster.ok('platform', 'POST', '/v1/players', { id: player, ...(player === 'qa' && { segment: 'test' }) });
  await cluster.ok('platform', 'POST', '/v1/deposits', { id: `d-${player}`, player, currency: 'EUR', amount: '100', gateway: 'bank' });
  await cluster.ok('provider', 'POST', '/v1/bets', { id: `b-${player}`, player, currency: 'EUR', amount, round: 'r', game: 'starburst' });
}
const signIn = (t, role) => testTab(t, browser, cluster.nodes[0], role);
const PERIOD = { from: '2020-01-01', to: '2099-12-31' };

test('finance saves a reconciliation, reopens it and resolves it; an auditor only reads', async (t) => {
  const tab = await signIn(t, 'platform');
  const buffer = Buffer.from(['id,type,player,currency,Soll,Haben', 'd-ann,deposit,ann,EUR,,90', 'd-new,deposit,ann,EUR,,5',
    'f1,fee,,EUR,2.50,'].join('\n'));
  await tab.open('reconciliation');
  await tab.page.locator('input[type=file]').setInputFiles({ name: '(Ü) bank März.csv', mimeType: 'text/csv', buffer });
  await tab.page.getByText('Format options').click();
  await tab.fill({ 'Type values': 'fee:skip', 'Debit column': 'Soll', 'Credit column': 'Haben' });
  await tab.page.locator('.notice.warn').waitFor({ state: 'detached' });
  await tab.look('reconciliation-columns');
  await tab.navigate(() => tab.button('Reconcile').click());
  await tab.see(/fee1.2\.50/, tab.card('Skipped rows'));
  await tab.look('reconciliation-result');
  await tab.button('Save').click();
  assert.equal(await tab.dialog.getByLabel('Name', { exact: true }).inputValue(), 'U-bank-Marz');
  await tab.button('Cancel').click();
  await (await tab.prepare('Save', { Name: 'bank-march' })).click();
  await tab.see('3 open, 0 resolved');
  await tab.navigate(() => tab.page.goBack());
  await (await tab.prepare('Save', { Name: 'bank-march' })).click();
  await tab.page.getByText('This had been done before').waitFor();
  await tab.see('3 open, 0 resolved');

  await tab.page.reload();
  await tab.perform('Resolve', { Note: 'Fee of <b>10</b>' }, tab.main.getByRole('row', { name: 'Mismatched' }));
  await tab.see('Fee of <b>10</b>', tab.card('Differences'));
  await tab.look('reconciliation-saved');
  const auditor = await signIn(t, 'auditor');
  await auditor.open('reconciliation');
  await auditor.see(/bank-marchOpenbank/, auditor.card('Saved reconciliations'));
  await auditor.look('reconciliation-list');
  await auditor.follow('bank-march');
  await auditor.see('2 open, 1 resolved');
  assert.equal(await auditor.main.getByRole('button', { name: /^Resolve/ }).count(), 0);

  await tab.perform('Resolve these 2', { Note: 'Next month' });
  await tab.see('Every difference from the statement of bank is resolved.');
  const { name, path } = await tab.download('Differences');
  assert.deepEqual([name, readFileSync(path, 'utf8').match(/Next month/g).length], ['bank-march.csv', 2]);
  const book = await tab.download('Excel');
  assert.deepEqual([book.name, readFileSync(book.path, 'latin1').slice(0, 2)], ['bank-march.xlsx', 'PK']);
});

test('times of a zone that the browser lacks are shown in UTC', async (t) => {
  await cluster.ok('platform', 'POST', '/v1/reconciliations?gateway=bank&save=zoned&tz=Europe/Kyiv&from=2020-01-01&to=2020-01-31',
    'id,currency,amount\n', { 'content-type': 'text/csv' });
  const tab = await signIn(t, 'auditor');
  await tab.page.evaluate(() => { // a browser whose zone data is older than the node's
    Intl.DateTimeFormat = class extends Intl.DateTimeFormat {
      constructor(locale, options) {
        super(locale, { ...options, timeZone: options?.timeZone?.replace('Kyiv', 'Unknown') });
      }
    };
  });
  await tab.open('reconciliation');
  assert.match(await tab.card('Saved reconciliations').textContent(), /zonedAgreesbank/);
  await tab.follow('zoned');
  await tab.see('to 2020-01-31 22:00:00 UTC');

  await cluster.ok('platform', 'POST', '/v1/players', { id: 'olha', time_zone: 'Europe/Kyiv' });
  await cluster.ok('platform', 'PATCH', '/v1/players/olha', { status: 'blocked', until: '2099-01-01T00:00:00Z' });
  await tab.open('player', { id: 'olha' });
  await tab.see('2099-01-01 00:00:00 UTC', tab.card('Details'));
});

test('a categorized correction reaches the statement and the journal', async (t) => {
  const tab = await signIn(t, 'platform');
  await tab.open('player', { id: 'qa' });
  await tab.see('Segmenttest', tab.card('Details'));
  const confirm = await tab.prepare('Post correction', { Amount: '4', Category: 'goodwill', Reason: 'Outage' });
  await tab.see('Categorygoodwill', tab.dialog);
  await tab.navigate(() => confirm.click());
  await tab.look('player-segment');
  await tab.follow('Statement');
  await tab.follow('Ledger entries');
  await tab.see(/Opening balance.*starburst.30\.00.*Closing balance.*74\.00/, tab.card('Figures'));
  await tab.look('report-statement');
  assert.match((await tab.download('CSV')).name, /^statement_qa_/);
  await tab.follow('Journal');
  await tab.fill({ 'Without segments': '' });
  await tab.page.getByLabel('Without segments').blur();
  await tab.see('Corrections (goodwill)', tab.card('Figures'));
  await tab.look('report-journal');
});

test('an approver sees the category, and so does the entry', async (t) => {
  const ida = await addStaff(cluster, 'ida', { scopes: ['read', 'corrections'], allowance: [] });
  cluster.keys.max = await addStaff(cluster, 'max', { scopes: ['read', 'approve'], allowance: [] });
  const { body } = await cluster.request(ida, 'POST', '/v1/corrections',
    { id: 'c1', player: 'ann', currency: 'EUR', amount: '5', category: 'goodwill', reason: 'Outage' });
  const tab = await signIn(t, 'max');
  await tab.open('approval', { id: body.approval });
  await tab.see('Categorygoodwill');
  await tab.look('approval-category');
  await tab.perform('Approve', { Reason: 'Checked' });
  await tab.open('player', { id: 'ann' });
  await tab.follow('c1');
  await tab.see('Category: goodwill');
  await tab.look('entry-category');
});

test('a player is created in a segment', async (t) => {
  const tab = await signIn(t, 'platform');
  await tab.open('players');
  const confirm = await tab.prepare('Create player', { ID: 'qa/2', Segment: 'test' });
  await tab.look('player-create');
  await confirm.click();
  await tab.see('Segmenttest', tab.card('Details'));
});

test('reports leave out a segment, also on the next tab', async (t) => {
  const tab = await signIn(t, 'auditor');
  await tab.open('reports', { ...PERIOD, all_segments: true });
  await tab.see('37.00', tab.stat('GGR'));
  await tab.fill({ 'Without segments': 'test, demo', 'Group by': 'Segment' });
  await tab.page.getByLabel('Without segments').blur();
  await tab.see(/^GGR7\.00/, tab.stat('GGR'));
  await tab.follow('Liability');
  await tab.see(/^Open stakes7\.00/, tab.stat('Open stakes'));
  await tab.look('report-liability');
});

test('an auditor’s list of corrections includes test players', async (t) => {
  const tab = await signIn(t, 'auditor');
  await tab.open('audit');
  await tab.follow('Corrections');
  await tab.see(/qa.*Outage/, tab.card('Figures'));
});

test('a cut download saves no file', async (t) => {
  const cutter = createServer((_, response) => {
    response.writeHead(200, { 'content-type': 'text/csv' });
    response.write('day,currency\r\n', () => response.destroy());
  });
  await once(cutter.listen(0, '127.0.0.1'), 'listening');
  t.after(() => cutter.close());
  const tab = await signIn(t, 'auditor');
  const files = [];
  tab.page.on('download', (file) => files.push(file));
  await tab.page.route(/format=csv/, (route) => route.continue({ url: `http://127.0.0.1:${cutter.address().port}/` }));
  await tab.open('reports');
  await tab.button('CSV').click();
  await tab.see('The download was interrupted', tab.page.getByRole('alert'));
  assert.deepEqual(files, []);
  tab.assertNoErrors(/ERR_INCOMPLETE_CHUNKED_ENCODING/);
});

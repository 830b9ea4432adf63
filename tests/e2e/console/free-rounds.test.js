// Free rounds in the console: a grant with approval, a retry after a refusal, and a cancel.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { addStaff } from '../staff/support.js';
import { ROOT, startCluster } from '../support/cluster.js';
import { Beexar } from '../support/providers/beexar.js';
import { ROUNDS_STAND_INS } from '../support/stand-ins/free-rounds.js';
import { Refusal } from '../support/stand-ins/stand-in.js';
import { run, waitFor } from '../support/util.js';
import { launchBrowser, openTab } from './support.js';

const cluster = await startCluster({ nodes: 1 });
const standIn = await new ROUNDS_STAND_INS.beexar(new Beexar(cluster, 'acme')).start();
standIn.levels.push({ bet_level: 3, amount: '0.000001' }); // finer than the currency
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), cluster.stop(), standIn.stop()]));
cluster.keys.anna = await addStaff(cluster, 'anna', { scopes: ['read', 'bonuses'], allowance: [{ currency: 'EUR', amount: '10' }] });
const boris = await addStaff(cluster, 'boris', { scopes: ['approve'] });
await cluster.addPlayer('max', '5');
const anna = await openTab(browser, cluster.nodes[0], 'anna');
const FORM = { Provider: 'acme', Game: 'slot-a', 'Stake per round': '0.20', Reason: 'Ticket 4711' };

test('staff see why the provider refused, retry the rounds and cancel them', async () => {
  standIn.beforeIssue = () => Promise.reject(new Refusal(400, { meta: { api_code: '406' } }));
  await anna.open('player', { id: 'max' });
  await anna.prepare('Grant free rounds', FORM);
  await anna.see(/10 at 0\.20 EUR, within 7 days.*Cash, without a maximum/, anna.dialog);
  await anna.button('Grant free rounds', anna.dialog).click();
  await anna.see(/are pending.*406/, anna.dialog);
  await anna.button('Back', anna.dialog).click();
  await anna.see('Stakes on offer: 0.10, 0.20. The provider lists 1 more that cannot be granted here.', anna.dialog);
  await anna.look('free-rounds-form');
  await anna.lookNarrow('free-rounds-form');
  await anna.button('Review', anna.dialog).click(); // would take a new id
  await anna.see('Retry or cancel those first.', anna.dialog);
  await anna.page.keyboard.press('Escape');
  anna.errors.length = 0; // the browser logs the 502

  standIn.beforeIssue = null;
  const card = anna.card('Free rounds');
  await anna.button('Retry', card).click();
  await anna.button('Retry free rounds', anna.dialog).click();
  await anna.see(/slot-a.*Issued/, card);
  await anna.look('free-rounds-player');
  await anna.lookNarrow('free-rounds-player');
  await anna.button('Cancel', card).click();
  await anna.button('Review', anna.dialog).click();
  await anna.button('Cancel free rounds', anna.dialog).click();
  await anna.see('Cancelled', card);
  assert.deepEqual(standIn.sets.map(({ state }) => state), ['cancelled']);
  anna.assertNoErrors();
});

test('a bonus above the allowance waits for an approval, which shows the terms', async () => {
  await anna.open('player', { id: 'max' });
  await anna.prepare('Grant free rounds', { ...FORM, Wagering: '10', 'Maximum payout': '50' });
  await anna.button('Grant free rounds', anna.dialog).click();
  await anna.see('Waiting for approval', anna.dialog);
  await anna.page.keyboard.press('Escape');
  const { approvals: [{ approval }] } = await cluster.ok('auditor', 'GET', '/v1/approvals');
  await anna.open('approval', { id: approval });
  assert.match(await anna.main.textContent(), /10 at 0\.20 EUR.*10 times.*Maximum payout50(\.00)? EUR/);
  await cluster.ok(boris, 'POST', `/v1/approvals/${approval}/approve`, { reason: 'fine' });
  assert.equal(standIn.sets.at(-1).state, 'open');
  anna.assertNoErrors();
});

test('the provider of `make demo` is offered with its games, and plays the rounds', async () => {
  await new Beexar(cluster, 'no-launch-url').create();
  const env = { ...cluster.env, STUDIO_WAIT_MS: '0' };
  const started = await run(process.execPath, [`${ROOT}/tests/demo/studio.js`, cluster.path('studio.log')], { env });
  assert.equal(started.code, 0, started.stderr);
  await cluster.addPlayer('dee', '5');
  await anna.open('player', { id: 'dee' });
  await anna.prepare('Grant free rounds', { ...FORM, Provider: 'studio', Rounds: '2' });
  await anna.see('studio has no such game', anna.dialog);
  assert.deepEqual(await anna.dialog.getByLabel('Provider').locator('option').allTextContents(), ['Choose…', 'acme', 'studio']);
  assert.deepEqual(await anna.dialog.locator('#games option').allTextContents(), ['Golden Reels', 'Lucky Lantern', 'Polar Fortune']);
  await anna.fill({ Game: 'lucky-lantern' }, anna.dialog);
  await anna.button('Review', anna.dialog).click();
  await anna.see('Lucky Lantern at studio', anna.dialog);
  await anna.button('Grant free rounds', anna.dialog).click();
  await anna.see(/lucky-lantern.*Issued/, anna.card('Free rounds'));
  await waitFor('both rounds', async () =>
    (await cluster.ok('auditor', 'GET', '/v1/players/dee/transactions?type=win')).transactions.length === 2);
  await cluster.ok('operator', 'PATCH', '/v1/providers/studio', { dialect: { launch_url: '' } }); // ends the stand-in
  anna.assertNoErrors();
});

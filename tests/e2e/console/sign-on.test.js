// Single sign-on in the console, and sessions that several tabs share.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { startIdentityProvider } from '../support/identity.js';
import { launchBrowser } from './support.js';

const idp = await startIdentityProvider({
  groups: { support: { role: 'platform', scopes: ['read'] } },
  people: { anna: ['support'], stranger: ['canteen'] },
});
const cluster = await startCluster({ nodes: 1, config: { sso_file: idp.file, http_threads: 48 } });
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), cluster.stop(), idp.stop()]));
await cluster.addPlayer('bob', '12.50');
await idp.link(cluster, 'anna');

const link = `${cluster.nodes[0].url}/console/#/player?id=bob`;
const see = (page, text) => page.getByRole('main').filter({ hasText: text }).waitFor();
const credentialOf = (page) =>
  page.evaluate(() => JSON.parse(sessionStorage.getItem('florin.session'))?.credential);
const click = (page, name) => page.getByRole('button', { name, exact: true }).click();

async function signIn(page, key) {
  await page.getByLabel('API key', { exact: true }).fill(key);
  await page.keyboard.press('Enter');
  await see(page, '12.50');
}

/** Returns a function that opens a tab of one browser profile. */
async function newProfile(t) {
  const context = await browser.newContext();
  const errors = [];
  context.setDefaultTimeout(Number(process.env.CONSOLE_TIMEOUT_MS ?? 90_000));
  context.on('weberror', (error) => errors.push(error.error()));
  t.after(() => context.close().then(() => assert.deepEqual(errors, [])));
  return async (url = link) => {
    const page = await context.newPage();
    await page.goto(url);
    return page;
  };
}

test('a sign-on returns to the link, reaches new tabs, and ends in all of them', async (t) => {
  const open = await newProfile(t);
  const first = await open();
  await idp.signOnInBrowser(first, 'anna');
  await see(first, '12.50');
  assert.equal(first.url(), link);
  const second = await open();
  await see(second, '12.50');

  const credential = await credentialOf(second);
  assert.ok(!JSON.stringify(await first.context().storageState()).includes(credential));
  await second.getByRole('button', { name: 'Sign out' }).click();
  for (const page of [first, second]) await see(page, 'Sign in to the console');
  assert.equal((await cluster.request(credential, 'GET', '/v1/whoami')).status, 401);

  // The provider still remembers anna, but the next person must not become her.
  await first.getByRole('button', { name: 'Use single sign-on' }).click();
  await first.waitForSelector('.shell, [name=login]');
  assert.equal(await first.title(), 'Log in');
});

test('a key reaches new tabs, and is gone with the last one', async (t) => {
  const open = await newProfile(t);
  const first = await open();
  await signIn(first, cluster.keys.platform);
  const second = await open();
  await see(second, '12.50');
  await Promise.all([first.close(), second.close()]);
  const third = await open();
  await third.getByRole('button', { name: 'Use single sign-on' }).waitFor();
  assert.equal(await credentialOf(third), undefined);
});

test('a page that has signed out sends no invalid key while its reload is slow', async (t) => {
  const page = await (await newProfile(t))();
  await signIn(page, cluster.keys.platform);
  const sent = new Set();
  page.on('request', (request) => sent.add(request.headers().authorization));
  await page.route('**/console/', (route) => route.fulfill({ status: 204 }), { times: 1 });
  await click(page, 'Sign out'); // after a 204 the old page stays, and polls
  await page.getByRole('link', { name: 'Offline' }).waitFor();
  await page.reload();
  await page.getByRole('button', { name: 'Use single sign-on' }).waitFor();
  sent.delete(`Bearer ${cluster.keys.platform}`);
  assert.deepEqual([...sent], [undefined]);
});

test('the next person at a browser gets neither the key nor the unresolved request', async (t) => {
  const open = await newProfile(t);
  const page = await open();
  await signIn(page, cluster.keys.platform);
  const away = await open();
  await see(away, '12.50');
  await away.goto(`${cluster.nodes[0].url}/console/logo.svg`); // like a closed tab, it keeps its storage

  const senders = [];
  await page.route('**/v1/corrections', (route) => {
    if (route.request().postDataJSON().dry_run) return route.continue();
    senders.push(route.request().headers().authorization);
    return route.fulfill({ status: 500, body: '' });
  });
  await click(page, 'Actions');
  await click(page, 'Post correction');
  await page.getByRole('dialog').getByLabel('Amount', { exact: true }).fill('1');
  await page.getByLabel('Reason', { exact: true }).fill('Goodwill');
  await click(page, 'Review');
  await page.locator('dialog > footer .primary').click();
  await click(page, 'Later');
  await click(page, 'Sign out');
  await see(page, 'Sign in to the console');
  await away.goBack();
  await away.waitForSelector('.shell, .sign-in');
  assert.equal(await credentialOf(away), undefined);

  await signIn(page, await cluster.addKey('next', 'platform'));
  assert.doesNotMatch(await page.getByRole('main').innerText(), /unknown outcome/);
  await click(page, 'Actions');
  await click(page, 'Post correction');
  await click(page, 'Cancel'); // a new form, not the retry
  await click(page, 'Sign out');
  await signIn(page, cluster.keys.platform);
  await see(page, 'has an unknown outcome');
  assert.deepEqual(senders, [`Bearer ${cluster.keys.platform}`]);
});

test('the sign-in page explains a refusal and the end of a session', async (t) => {
  const open = await newProfile(t);
  const page = await open(`${cluster.nodes[0].url}/console/?code=c&state=s`);
  await see(page, 'did not start in this tab');
  await page.goto(link);
  await idp.signOnInBrowser(page, 'cancel');
  await see(page, 'did not sign you on (access_denied). Not assigned');
  await idp.signOnInBrowser(page, 'stranger');
  await see(page, 'names no group');
  await idp.signOnInBrowser(page, 'anna');
  await see(page, '12.50');

  const [key] = (await credentialOf(page)).split('.');
  await cluster.ok('operator', 'PATCH', `/v1/keys/${key}`, { disabled: true });
  await see(page, 'Your session has ended');
  await idp.signOnInBrowser(page, 'anna');
  await see(page, 'disabled the sign-on of anna');
  assert.equal(page.url(), link);
});

// Single sign-on in the console, and sessions that several tabs share.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { startIdentityProvider } from '../support/identity.js';
import { launchBrowser } from './support.js';

const idp = await startIdentityProvider({
  groups: { support: { role: 'platform', scopes: ['read'] } },
  people: { anna: ['support'] },
});
const cluster = await startCluster({ nodes: 1, config: { sso_file: idp.file, http_threads: 48 } });
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), cluster.stop(), idp.stop()]));
await cluster.addPlayer('bob', '12.50');

const link = `${cluster.nodes[0].url}/console/#/player?id=bob`;
const see = (page, text) => page.getByRole('main').filter({ hasText: text }).waitFor();
const credentialOf = (page) =>
  page.evaluate(() => JSON.parse(sessionStorage.getItem('florin.session'))?.credential);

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
});

test('a key reaches new tabs, and is gone with the last one', async (t) => {
  const open = await newProfile(t);
  const first = await open();
  await first.getByLabel('API key', { exact: true }).fill(cluster.keys.platform);
  await first.keyboard.press('Enter');
  await see(first, '12.50');
  const second = await open();
  await see(second, '12.50');
  await Promise.all([first.close(), second.close()]);
  const third = await open();
  await third.getByRole('button', { name: 'Use single sign-on' }).waitFor();
  assert.equal(await credentialOf(third), undefined);
});

test('the sign-in page explains a refusal and the end of a session', async (t) => {
  const open = await newProfile(t);
  const page = await open(`${cluster.nodes[0].url}/console/?code=c&state=s`);
  await see(page, 'did not start in this tab');
  await page.goto(link);
  await idp.signOnInBrowser(page, 'cancel');
  await see(page, 'did not sign you on (access_denied)');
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

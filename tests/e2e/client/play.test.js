// The lobby of `make play`, in Chromium, on a demo cluster of its own. SCREENSHOTS=DIR saves pictures.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';

import axe from 'axe-core';

import { launchBrowser } from '../console/support.js';
import { BUILD, ROOT } from '../support/cluster.js';
import { send } from '../support/http.js';
import { reservePorts } from '../support/ports.js';
import { run, waitFor } from '../support/util.js';

const dir = mkdtempSync(join(tmpdir(), 'florin-play.'));
const basePort = await reservePorts();
const env = { ...process.env, BUILD, FLORIN_RUN: dir, FLORIN_BASE_PORT: basePort };
const script = (name) => run(join(ROOT, 'cluster-config', name), [], { env });
const keyOf = (name) => readFileSync(join(dir, `${name}.key`), 'utf8').trim();

const browser = await launchBrowser();
const up = await script('up.sh');
const lobby = spawn(join(ROOT, 'api/clients/typescript/example/play.sh'), { env, detached: true, stdio: ['ignore', 'pipe', 'inherit'] });
const exited = once(lobby, 'exit');
async function pressCtrlC() {
  if (lobby.exitCode === null && lobby.signalCode === null) process.kill(-lobby.pid, 'SIGINT');
  await exited;
}
after(async () => {
  await Promise.all([browser.close(), pressCtrlC()]);
  await script('down.sh');
  rmSync(dir, { recursive: true });
});

const page = await browser.newPage({ viewport: { width: 1160, height: 760 }, reducedMotion: 'reduce' });
page.setDefaultTimeout(90_000);
const errors = [];
const received = [];
page.on('pageerror', (error) => errors.push(error.stack));
page.on('response', (response) => received.push(response.text().catch(() => '')));
const button = (name) => page.getByRole('button', { name });
const region = (name) => page.getByRole('region', { name });
const nodeIn = (state) => region('Cluster').getByRole('listitem').filter({ hasText: state });
let url;
let balance = 500;

async function signIn(name) {
  await page.goto(url);
  await page.getByLabel('Your name').fill(name);
  await button('Sign in').click();
  await button('Low').waitFor();
}

/** Stakes 5 on high, and checks the result against the die. */
async function playRound() {
  await button('High').click();
  const result = await page.locator('#result', { hasText: 'It is a' }).textContent();
  const won = Number(/\d/.exec(result)) > 3;
  assert.match(result, won ? /You win 10\.00/ : /You lose/);
  balance += won ? 5 : -5;
  assert.equal(await page.getByLabel('Balance').textContent(), `${balance}.00`);
}

test('a guest signs in, plays, and sees the calls and the ledger entries', async () => {
  assert.equal(up.code, 0, up.stderr);
  [url] = /http:\S+/.exec(await Promise.race([once(lobby.stdout, 'data'), exited]));
  await signIn(' Ada ');
  await playRound();
  const calls = await region('Calls').locator('code').allTextContents();
  assert.deepEqual([...new Set(calls.map((call) => call.split('/')[2]))].sort(),
    ['authenticate', 'bets', 'deposits', 'players', 'rounds', 'sessions', 'wins']);
  assert.match(await region('Ledger').innerText(), /bet\s+player:guest-Ada\s+provider:dice\s+5\.00/);
});

test('play goes on after the leader is stopped', async () => {
  const leader = await nodeIn('leader').locator('b').textContent();
  await button('Stop the leader').click();
  await nodeIn(`${leader} down`).waitFor();
  await playRound();
  await nodeIn('leader').waitFor();
  const again = await send(url.slice(0, -1), 'POST', '/kill-leader', { body: {}, headers: { Origin: url.slice(0, -1) } });
  assert.match(again.text, /Wait until all three/);

  await page.evaluate(axe.source);
  for (const [name, width] of [['narrow', 360], ['wide', 1160]]) {
    await page.setViewportSize({ width, height: 760 });
    if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, `play-${name}.png`), fullPage: true });
    assert.ok(await page.evaluate('document.documentElement.scrollWidth <= innerWidth'), name);
  }
  assert.deepEqual((await page.evaluate('axe.run()')).violations.map(({ id }) => id), []);

  await button('Start it again').click();
  await nodeIn(`${leader} follower`).waitFor();
});

test('a round whose response is lost is finished, not played twice', async () => {
  await page.route('**/roll', (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await button('High').click();
  await page.getByText('finish this round').waitFor();
  await playRound();
});

test('a guest who returns gets no more money, and a name stays text', async () => {
  await signIn('Ada');
  assert.equal(await page.getByLabel('Balance').textContent(), `${balance}.00`);
  await signIn('<b>Zoë</b> & co');
  await page.getByText('guest-<b>Zoë</b> & co', { exact: true }).waitFor();
  assert.deepEqual(errors, []);
});

test('the lobby listens on loopback, serves only its own page, and sends no key', async () => {
  const { port, origin } = new URL(url);
  const listening = new RegExp(`(\\w+):${Number(port).toString(16).toUpperCase().padStart(4, '0')} \\w+:0000 0A`);
  assert.equal(listening.exec(readFileSync('/proc/net/tcp', 'utf8'))[1], '0100007F');
  for (const headers of [{}, { Origin: 'http://other.example' }, { Host: 'other.example', Origin: 'http://other.example' }]) {
    assert.equal((await send(origin, 'POST', '/kill-leader', { body: {}, headers })).status, 403);
  }
  const text = (await Promise.all(received)).join();
  assert.match(text, /\/v1\/bets/);
  for (const name of ['dice', 'platform', 'operator']) assert.ok(!text.includes(keyOf(name).split('.')[1]), name);
});

test('Ctrl-C restarts a node that the lobby stopped', async () => {
  await nodeIn('leader').waitFor();
  await button('Stop the leader').click();
  await nodeIn('down').waitFor();
  await pressCtrlC();
  await waitFor('three nodes', async () => (await script('status.sh')).code === 0);
});

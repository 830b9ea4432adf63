// Drives the console in headless Chromium, by the labels and roles that a user sees.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import axe from 'axe-core';
import { chromium } from 'playwright-core';

import { BUILD } from '../support/cluster.js';
import { run } from '../support/util.js';

export function launchBrowser() {
  const executablePath = process.env.PATH.split(':')
    .map((directory) => join(directory, 'chromium-headless-shell'))
    .find(existsSync);
  assert.ok(executablePath, 'chromium-headless-shell is not on PATH; run make test-deps');
  const args = ['--disable-background-networking', '--no-proxy-server', '--disable-gpu'];
  return chromium.launch({ executablePath, args });
}

/** Runs the traffic of `make demo`, and returns the path of its statement. */
export async function playDemo(cluster, seconds = 0) {
  const statement = cluster.path('hub88-statement.csv');
  const demo =
    await run(join(BUILD, 'tests/demo/demo'), [seconds, statement], { env: cluster.env });
  assert.equal(demo.code, 0, demo.stderr);
  return statement;
}

/**
 * Cuts the connection of every change, until `page.unrouteAll()`.
 * @param {'request' | 'response'} lost With 'response', the node gets the request first.
 */
export const loseWrites = (page, lost) => page.route('**/v1/**', async (route) => {
  const request = route.request();
  if (request.method() === 'GET') return route.continue().catch(() => {}); // the page may have dropped the read
  if (lost === 'response') {
    const response = await fetch(request.url(), { method: request.method(), headers: request.headers(), body: request.postData() });
    await response.arrayBuffer();
  }
  return route.abort();
});

class Tab {
  /** Script errors, policy violations and failed requests. */
  errors = [];
  requests = [];

  constructor(page, node) {
    this.page = page;
    this.node = node;
    this.base = `${node.url}/console/`;
    this.main = page.getByRole('main');
    this.dialog = page.getByRole('dialog');
    page.setDefaultTimeout(Number(process.env.CONSOLE_TIMEOUT_MS ?? 90_000));
    page.on('request', (request) => this.requests.push(request));
    page.on('pageerror', (error) => this.errors.push(error.stack));
    page.on('console', (message) => {
      if (message.type() === 'error') {
        this.errors.push(`${message.text()} ${message.location().url}`);
      }
    });
  }

  async signIn(key) {
    await this.page.getByLabel('API key', { exact: true }).fill(key);
    await this.page.keyboard.press('Enter');
  }

  /** Runs an action that replaces the page, and waits until the new one has loaded. */
  async navigate(action) {
    const old = await this.page.waitForSelector('.shell main > *');
    await action();
    await this.page.waitForFunction((element) => !element.isConnected, old);
    await this.loaded();
  }

  loaded() {
    return this.page.waitForFunction(() => {
      const text = document.querySelector('.shell main')?.textContent;
      const waiting = /Preparing reports|Retrying…|Waiting for a leader/.test(text);
      return text && !waiting && !document.querySelector('.skeleton');
    });
  }

  open(name, params = {}) {
    const query = new URLSearchParams({ ...params, visit: performance.now() });
    return this.navigate(() => this.page.goto(`${this.base}#/${name}?${query}`));
  }

  follow(name, scope = this.main) {
    return this.navigate(() => scope.getByRole('link', { name }).first().click());
  }

  card(name) {
    return this.page.getByRole('region', { name, exact: true });
  }

  stat(name) {
    return this.page.getByRole('group', { name, exact: true });
  }

  button(name, scope = this.page) {
    return scope.getByRole('button', { name, exact: true });
  }

  see(text, scope = this.main) {
    return scope.filter({ hasText: text }).waitFor();
  }

  /** Opens the page's filters if they are folded. */
  async unfoldFilters() {
    const toggle = this.main.locator('.folded-filters > [aria-expanded=false]');
    if (await toggle.count() > 0) await toggle.click();
  }

  async fill(values, scope = this.main) {
    if (scope === this.main) await this.unfoldFilters();
    for (const [name, value] of Object.entries(values)) {
      const control = scope.getByLabel(name, { exact: true });
      const isSelect = await control.evaluate((element) => element.matches('select'));
      if (typeof value === 'boolean') await control.setChecked(value);
      else await (isSelect ? control.selectOption(value) : control.fill(value));
    }
  }

  /** The button of an action. It opens the page's menu if the action is there. */
  async action(name, scope = this.main) {
    const inMenu = scope.locator('.menu-list[hidden]').getByText(name, { exact: true });
    await this.button(name, scope).or(inMenu).first().waitFor({ state: 'attached' });
    if (await inMenu.count() > 0) await this.button('Actions').click();
    return this.button(name, scope);
  }

  /** Starts an action and fills in its form, if any. Returns the button that confirms it. */
  async prepare(name, values, scope = this.main) {
    await (await this.action(name, scope)).click();
    if (values) {
      await this.fill(values, this.dialog);
      await this.button('Review').click();
    }
    return this.dialog.locator('> footer .primary');
  }

  /** The rows of a confirmation's preview, such as "Available 5.00 −2.00 3.00". */
  async funds() {
    await this.dialog.getByRole('region', { name: 'The player’s funds' }).waitFor();
    return (await this.dialog.locator('tbody tr').allInnerTexts()).map((row) => row.replace(/\s+/g, ' ').trim());
  }

  /** The result and the warnings of the open confirmation, or of a page. */
  async verdict(scope = this.dialog) {
    const result = await scope.locator('.result').textContent();
    return { result, warnings: await scope.locator('.notice.warn').allTextContents() };
  }

  /** Those of the elements that are not wholly on the screen, as texts. */
  outOfView(elements) {
    return elements.evaluateAll((all) => all.filter((each) => {
      const { top, right, bottom, left, height } = each.getBoundingClientRect();
      const isOnTop = [top + 2, bottom - 2].every((y) => each.contains(document.elementFromPoint((left + right) / 2, y)));
      return height === 0 || left < 0 || right > innerWidth || !isOnTop;
    }).map((each) => each.textContent));
  }

  /** Runs a check on a laptop's screen and on a phone's. */
  async onBothScreens(check) {
    const usual = this.page.viewportSize();
    try {
      for (const size of [{ width: 1366, height: 768 }, { width: 390, height: 844 }]) {
        await this.page.setViewportSize(size);
        await check(size.width);
      }
    } finally {
      await this.page.setViewportSize(usual);
    }
  }

  async perform(name, values, scope) {
    const confirm = await this.prepare(name, values, scope);
    await this.navigate(() => confirm.click());
  }

  /** Confirms an action whose request or response is lost. Its dialog stays open. */
  async lose(lost, name, values) {
    const confirm = await this.prepare(name, values);
    await confirm.waitFor();
    await loseWrites(this.page, lost);
    await this.navigate(() => confirm.click());
    await this.see('The outcome is unknown', this.dialog);
    await this.page.unrouteAll();
  }

  async download(name) {
    const [file] =
      await Promise.all([this.page.waitForEvent('download'), this.button(name).click()]);
    return { name: file.suggestedFilename(), path: await file.path() };
  }

  /** A second tab of the same browser profile, which takes over the session. */
  async another() {
    const tab = new Tab(await this.page.context().newPage(), this.node);
    await tab.page.goto(`${tab.base}#/search`);
    await tab.loaded();
    return tab;
  }

  /** Runs axe-core. SCREENSHOTS=DIR also saves a picture. */
  async audit(name, theme, runOnly) {
    if (!(await this.page.evaluate(() => 'axe' in globalThis))) await this.page.evaluate(axe.source);
    const found = await this.page.evaluate(async ([chosen, only]) => {
      document.documentElement.dataset.theme = chosen;
      const options = { preload: false, resultTypes: ['violations'], ...only };
      return (await globalThis.axe.run(options)).violations;
    }, [theme, runOnly && { runOnly }]);
    if (process.env.SCREENSHOTS) {
      const path = join(process.env.SCREENSHOTS, `${name}.png`);
      await this.page.screenshot({ path, fullPage: true, caret: 'initial' });
    }
    const serious = found.filter(({ id, impact }) => ['serious', 'critical'].includes(impact) || id === 'empty-table-header');
    assert.deepEqual(serious.flatMap(({ id, nodes }) =>
      nodes.map(({ html, failureSummary }) => `${name}, ${id}: ${html} ${failureSummary}`)), []);
  }

  /** Checks the page in both themes. */
  async look(name) {
    await this.audit(`${name}-dark`, 'dark', ['color-contrast', 'link-in-text-block']);
    await this.audit(`${name}-light`, 'light');
  }

  /** Checks the page on a phone, where no button may be out of view to the side. A column's heading scrolls with its table. */
  async lookNarrow(name, theme = 'light') {
    const wide = this.page.viewportSize();
    await this.page.setViewportSize({ width: 390, height: 844 });
    try {
      await this.audit(`${name}-narrow`, theme);
      const outside = await this.page.locator('main, main button:not(th button), dialog :is(button, input, select)')
        .evaluateAll((all) => all.filter((each) => each.getBoundingClientRect().right > 390 ||
          (each.matches('main') && document.documentElement.scrollWidth > 390))
          .map((each) => each.outerHTML.slice(0, 80)));
      assert.deepEqual(outside, [], name);
    } finally {
      await this.page.setViewportSize(wide);
    }
  }

  /** Chromium logs each failed request. A 503 is normal in an election, and is retried. */
  assertNoErrors(expected = /^$/) {
    const isExpected = (error) => /status of 503/.test(error) || expected.test(error);
    assert.deepEqual(this.errors.splice(0).filter((error) => !isExpected(error)), []);
  }
}

/** A browser tab with storage of its own, signed in unless `role` is null. */
export async function openTab(browser, node, role) {
  const options = { viewport: { width: 1440, height: 900 }, reducedMotion: 'reduce' };
  const tab = new Tab(await (await browser.newContext(options)).newPage(), node);
  await tab.page.goto(`${tab.base}#/search`);
  if (role) {
    await tab.signIn(node.cluster.keys[role]);
    await tab.loaded();
  }
  return tab;
}

/** Signed-in tabs that a test has finished with. Loading the console costs more than most tests. */
const idleTabs = new Map();

/** The same, for one test, which fails if the browser logs an error. A later test may reuse it. */
export async function testTab(t, browser, node, role, expectedErrors) {
  const name = `${node.url} ${role}`;
  const tab = idleTabs.get(name) ?? await openTab(browser, node, role);
  idleTabs.delete(name);
  tab.errors.length = tab.requests.length = 0;
  t.after(async () => {
    const credential = await tab.page.evaluate(async () => {
      location.hash = `#/search?idle=${performance.now()}`; // closes dialogs and ends polling
      await new Promise((resolve) => addEventListener('hashchange', resolve, { once: true }));
      return JSON.parse(sessionStorage.getItem('florin.session'))?.credential;
    });
    if (role && credential === node.cluster.keys[role]) {
      await tab.page.unrouteAll();
      idleTabs.set(name, tab);
    } else {
      await tab.page.context().close();
    }
    tab.assertNoErrors(expectedErrors);
  });
  return tab;
}

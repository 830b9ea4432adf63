// Loads the console's pages in Chromium, each as after a reload: signed in, and with no data yet.
import assert from 'node:assert/strict';

import { launchBrowser, openTab } from '../../e2e/console/support.js';

export class Browser {
  #browser;
  #session;
  #tabs = new Map();

  /** @param {object} node */
  async start(node) {
    this.#browser = await launchBrowser();
    this.#session = await this.#browser.newBrowserCDPSession();
    for (const who of ['operator', 'platform']) this.#tabs.set(who, await openTab(this.#browser, node, who));
    await this.leave();
    return this;
  }

  /** @returns {Promise<Map<number, number>>} Seconds of CPU time, by process. */
  async #used() {
    const { processInfo } = await this.#session.send('SystemInfo.getProcessInfo');
    return new Map(processInfo.map(({ id, cpuTime }) => [id, cpuTime]));
  }

  /** @param {string} address What follows `#/`. @param {string} [who] @returns {Promise<import('./trial.js').Answer>} */
  async load(address, who = 'operator') {
    const tab = this.#tabs.get(who);
    const before = await this.#used();
    tab.requests.length = 0;
    await tab.page.goto(`${tab.base}#/${address}`);
    await tab.loaded();
    // The navigation's counts load beside the page, and may lead to further calls.
    const calls = () => tab.requests.filter((request) => request.url().includes('/v1/'));
    let bytes = 0;
    for (let i = 0; i < calls().length; i++) {
      const response = await calls()[i].response();
      bytes += Number(response?.headers()['content-length'] ?? 0);
    }
    const browserMs = [...await this.#used()].reduce((ms, [id, seconds]) => ms + 1000 * (seconds - (before.get(id) ?? 0)), 0);
    const text = await tab.main.textContent();
    tab.assertNoErrors();
    assert.doesNotMatch(text, /Not found|Could not load this|Check the filters/);
    return { text, bytes, browserMs };
  }

  /** Ends the page's polling. */
  async leave() {
    for (const tab of this.#tabs.values()) {
      await tab.page.goto('about:blank');
      tab.errors.length = 0;
    }
  }

  async stop() {
    await this.#browser?.close();
  }
}

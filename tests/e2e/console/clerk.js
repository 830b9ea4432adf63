// A member of staff who works on one ticket and obeys the screen. A clerk stops at any warning, and
// starts a ticket only if the page shows neither its entry nor its waiting request.
/** @import {Ticket} from './tickets.js' */
import assert from 'node:assert/strict';

import { loseWrites } from './support.js';

/** @typedef {Record<string, {strength: number, version?: number}>} Restrictions */

/** How a dialog names each restriction. */
const NAMES = {
  block: /(lifts|shortens) the block/,
  exclusion: /ends the self-exclusion/,
  closure: /reopens the account/,
  freeze: /Unfreeze/,
  lock: /Unlock/,
  limit: /(raises|Remove).* limit/s,
};

/** @returns {Promise<Restrictions>} A restriction that was set again has a new version. */
async function readRestrictions(cluster, id) {
  const read = (path) => cluster.ok('auditor', 'GET', `/v1/players/${id}${path}`);
  const [player, { events }] = await Promise.all([read(''), read('/timeline')]);
  const { status, until, next_status: next, next_until: nextUntil } = player.restriction ?? player;
  const lasting = (applies, end) => ({ strength: applies ? Date.parse(end ?? '9999-01-01') : 0 });
  const flag = (name) => ({ strength: player[name] ? 1 : 0, version: events.find((event) => event[name])?.number });
  const [limit] = player.limits;
  return {
    block: next ? lasting(true, nextUntil) : lasting(status !== 'active' && status !== 'closed', until),
    exclusion: lasting(status === 'self_excluded', until),
    closure: lasting(player.status === 'closed'),
    freeze: flag('frozen'),
    lock: flag('withdrawals_locked'),
    limit: { strength: -Number((limit?.pending ?? limit)?.amount ?? Infinity) },
  };
}

export class Clerk {
  /** What the screen said after each step: warned, unknown, stopped, stale, repeat, waiting, refused or success. */
  outcomes = [];

  /** @param {Ticket} ticket */
  constructor(tab, ticket, player) {
    Object.assign(this, { tab, ticket, player });
    this.scope = ticket.isQueued ? tab.main.getByRole('row').filter({ has: tab.page.getByRole('link', { name: player, exact: true }) }) : tab.main;
    this.confirmButton = tab.dialog.locator('> footer .primary');
  }

  restrictions() {
    return readRestrictions(this.tab.node.cluster, this.player);
  }

  /** Opens the ticket's page. Returns whether the ticket is still to do. */
  async look() {
    const { tab, ticket, player } = this;
    await tab.open(...ticket.page?.(player) ?? ['player', { id: player }]);
    this.seen = await this.restrictions();
    const buttons = await this.scope.locator('button').allTextContents();
    return buttons.includes(ticket.button) && !ticket.shown?.test(await tab.main.textContent());
  }

  /**
   * Fills in the dialog. Returns whether the clerk goes on to confirm.
   * @param {() => Promise<unknown>} [meanwhile] Happens as soon as the dialog is open.
   */
  async review(meanwhile) {
    const { tab, ticket: { button, form }, player } = this;
    await (await tab.action(button, this.scope)).click();
    await tab.dialog.waitFor();
    await meanwhile?.();
    if (form) {
      await tab.fill(typeof form === 'function' ? form(player) : form, tab.dialog);
      await tab.button('Review').click();
    }
    await tab.page.locator('dialog[open] > footer, dialog form > .slot .notice').first().waitFor();
    this.dialogText = await tab.dialog.textContent();
    const isWarned = await tab.dialog.locator('.notice:is(.warn, .bad)').count() > 0;
    if (isWarned) this.outcomes.push('warned');
    return !isWarned;
  }

  /** @param {'request' | 'response'} [lost] */
  async confirm(lost) {
    const { page } = this.tab;
    const before = await this.restrictions();
    if (lost) await loseWrites(page, lost);
    await page.evaluate(() => document.querySelector('.toasts').replaceChildren());
    await this.confirmButton.click();
    this.outcomes.push(await this.readOutcome());
    if (this.outcomes.at(-1) === 'waiting') {
      this.approval = (await this.tab.dialog.getByRole('link').getAttribute('href')).split('id=')[1];
    }
    if (lost) await page.unrouteAll();
    for (const [name, after] of Object.entries(await this.restrictions())) {
      if (after.strength >= before[name].strength) continue;
      assert.match(this.dialogText, NAMES[name], `a dialog has loosened a ${name} that it did not name`);
      assert.deepEqual(before[name], this.seen[name], `a dialog has loosened a newer ${name} than it named`);
    }
  }

  async readOutcome() {
    const answer = this.tab.page.locator('.toasts .notice, dialog[open] > .slot .notice, dialog[open]:not(:has(.primary)) .notice').first();
    const [isGood, text] = await answer.evaluate((notice) => [notice.matches('.good'), notice.textContent]);
    const signs = { unknown: /outcome is unknown/, stopped: /there are new notices/, stale: /changed (since|in the meantime)/, repeat: /already|done before/, waiting: /No money has moved yet/ };
    return isGood ? 'success' : Object.keys(signs).find((name) => signs[name].test(text)) ?? 'refused';
  }

  /** @param {boolean} later Leaves the dialog first, and comes back through the page's banner. */
  async retry(later) {
    const { tab } = this;
    if (later && await tab.button('Later').count() > 0) {
      await tab.open('search');
      await tab.button('Resolve').click();
    }
    await this.confirm();
  }
}

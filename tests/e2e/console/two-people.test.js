// Two people work on one player, each in a browser, while tabs age and connections fail. Three laws hold:
//
// 1. A ticket is paid at most once.
// 2. At most one clerk is told to pay a payout.
// 3. No restriction is loosened that the dialog did not name. clerk.js checks this at every confirmation.
//
// SEED chooses the draw. DRAWS is the number of episodes besides the daily tickets; from 200 on,
// every ticket meets every mishap.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { euros, payment } from '../staff/desk.js';
import { addStaff } from '../staff/support.js';
import { startCluster } from '../support/cluster.js';
import { Beexar } from '../support/providers/beexar.js';
import { Stripe } from '../support/providers/stripe.js';
import { ROUNDS_STAND_INS } from '../support/stand-ins/free-rounds.js';
import { seededRandom } from '../support/util.js';
import { Clerk } from './clerk.js';
import { launchBrowser, openTab } from './support.js';
import { ALLOWANCE, openTickets } from './tickets.js';

const SEED = process.env.SEED ?? 1;
const DRAWS = Number(process.env.DRAWS ?? 9);
const random = seededRandom(SEED);

/** Lists its games as having free rounds, because the console would otherwise warn. */
class Studio extends ROUNDS_STAND_INS.beexar {
  async answer(request) {
    const body = await super.answer(request);
    for (const game of body?.games ?? []) game.has_freespins = true;
    return body;
  }
}

const cluster = await startCluster({ nodes: 1 });
const studio = await new Studio(new Beexar(cluster, 'acme')).start();
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), cluster.stop(), studio.stop()]));
const tickets = await openTickets(cluster, await new Stripe(cluster, 'cards').create());
const scopes = ['read', 'players', 'compliance', 'disputes', 'payments', 'bonuses', 'corrections'];
const tabs = await Promise.all(['anna', 'ben'].map(async (name) => {
  cluster.keys[name] = await addStaff(cluster, name, { scopes, allowance: euros(ALLOWANCE) });
  return openTab(browser, cluster.nodes[0], name);
}));

/** Draws each item once before it draws any again. */
function deckOf(items) {
  const left = [];
  return () => {
    if (left.length === 0) left.push(...items);
    return left.splice(random.int(left.length), 1)[0];
  };
}

const losing = (lost) => async (clerk, colleague, later) => {
  if (!await clerk.review()) return;
  await clerk.confirm(lost);
  await colleague();
  await clerk.retry(later);
};

/** Each lets a colleague act at another moment of the clerk's work. */
const MISHAPS = {
  async 'an old tab'(clerk, colleague) {
    await colleague();
    if (await clerk.review()) await clerk.confirm();
  },
  async 'an open dialog'(clerk, colleague) {
    if (!await clerk.review()) return;
    await colleague();
    await clerk.confirm();
  },
  'a lost request': losing('request'),
  'a lost response': losing('response'),
};

/** The colleague tightens the restriction that a ticket changes, and repeats any other ticket. */
function drawEpisodes() {
  const decks = tickets.map((ticket) => ({
    ticket,
    mishap: deckOf(Object.keys(MISHAPS)),
    other: deckOf(ticket.topic ? tickets.filter(({ topic, tightens }) => tightens && topic === ticket.topic) : [ticket]),
  }));
  const daily = decks.filter(({ ticket }) => ticket.isDaily).flatMap((deck) => Object.keys(MISHAPS).map(() => deck));
  const drawn = Array.from({ length: DRAWS }, deckOf(decks.filter(({ ticket }) => !ticket.isDaily)));
  return [...daily, ...drawn].map(({ ticket, mishap, other }) => ({ ticket, mishap: mishap(), other: other(), later: random.int(2) === 0 }));
}

/** The laws must not depend on an approver's care. */
async function approveAll(player) {
  const { approvals } = await cluster.ok('auditor', 'GET', `/v1/approvals?player=${player}`);
  for (const { approval } of approvals) await cluster.request('platform', 'POST', `/v1/approvals/${approval}/approve`, { reason: 'Fine' });
}

/** A clerk whose request had to wait pays once that request is approved. */
async function isToldToPay({ outcomes, approval }) {
  return approval ? (await cluster.ok('auditor', 'GET', `/v1/approvals/${approval}`)).status === 'approved' : outcomes.includes('success');
}

const reached = new Set();

for (const [number, { ticket, mishap, other, later }] of drawEpisodes().entries()) {
  test(`seed ${SEED}: ${ticket.name} with ${mishap}, and a colleague’s ${other.name}`, async (t) => {
    const player = `p${number}`;
    await cluster.ok('platform', 'POST', '/v1/players', { id: player, rule_set: ticket.ruleSet });
    await cluster.ok('gateway', 'POST', '/v1/deposits', payment(player, '1000'));
    await ticket.setUp?.(player);
    const [anna, ben] = [new Clerk(tabs[0], ticket, player), new Clerk(tabs[1], other, player)];
    assert.ok(await anna.look(), `the page does not offer “${ticket.button}”`);
    await MISHAPS[mishap](anna, async () => await ben.look() && await ben.review() && ben.confirm(), later);
    await approveAll(player);

    t.diagnostic(`Anna: ${anna.outcomes.join(', ')}. Ben: ${ben.outcomes.join(', ') || 'nothing to do'}.`);
    const outcomes = [...anna.outcomes, ...ben.outcomes];
    for (const outcome of outcomes) reached.add(outcome);
    if (ticket.paid) assert.equal(await ticket.paid(player), 1, 'the ticket was not paid exactly once');
    if (ticket.paysOut) assert.ok(!(await isToldToPay(anna) && await isToldToPay(ben)), 'both clerks were told to pay');
    for (const tab of tabs) tab.assertNoErrors(/ERR_FAILED|status of (409|422)/);
  });
}

test('the episodes have reached each safeguard', () => {
  assert.deepEqual(['success', 'warned', 'unknown', 'stale', 'repeat'].filter((outcome) => !reached.has(outcome)), []);
});

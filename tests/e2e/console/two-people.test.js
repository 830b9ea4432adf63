// Two people work on one player, in a browser, through the API or with florinctl, while tabs age,
// connections fail, requests wait for approval, and providers, gateways and back ends go on.
// The players live on two shards. Eight laws hold:
//
// 1. A ticket is paid at most once, by whichever route.
// 2. At most one clerk is told to pay a payout.
// 3. No restriction is loosened that the dialog did not name. clerk.js checks this at every confirmation.
// 4. No clerk returns a stake and leaves the win that the bet has paid, with a round or without.
// 5. No clerk is told to pay a payout that was booked after the rollback of a spent win.
// 6. A retry finds the request that was booked.
// 7. Metadata stops no clerk.
// 8. No ticket is paid after a freeze or block that the clerk has not seen.
//
// SEED chooses the draw. Each round has every ticket once, and the daily ones with every event. An event
// that pays the player also meets each daily ticket in every pause. In six rounds, a daily ticket meets
// each event with every mishap. In forty-two, every ticket does. A ticket with `work` also meets each event
// with every mishap through the API, and with one through florinctl. ROUTES=console leaves those out.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { euros, payment } from '../staff/desk.js';
import { addStaff } from '../staff/support.js';
import { WORK } from '../staff/work.js';
import { moneyOf } from '../support/money.js';
import { Beexar } from '../support/providers/beexar.js';
import { Stripe } from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';
import { ROUNDS_STAND_INS } from '../support/stand-ins/free-rounds.js';
import { seededRandom } from '../support/util.js';
import { Clerk } from './clerk.js';
import { eventsOf, otherRouteOf, paidWhenRestricted } from './meanwhile.js';
import { launchBrowser, openTab } from './support.js';
import { ALLOWANCE, JUNIOR, openTickets } from './tickets.js';
import { Typist } from './typist.js';

const SEED = process.env.SEED ?? 1;
const ROUNDS = Number(process.env.ROUNDS ?? 1);
const ROUTES = (process.env.ROUTES ?? 'console,api,florinctl').split(',');
const random = seededRandom(SEED);

/** Lists its games as having free rounds, because the console would otherwise warn. */
class Studio extends ROUNDS_STAND_INS.beexar {
  async answer(request) {
    const body = await super.answer(request);
    for (const game of body?.games ?? []) game.has_freespins = true;
    return body;
  }
}

const site = await startShards(2, { nodes: 1 });
const cluster = site.home;
cluster.stopsAtNotices = true;
const { post, send, read } = moneyOf(cluster);
const studio = await new Studio(new Beexar(cluster, 'acme')).start();
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), site.stop(), studio.stop()]));
const cards = await new Stripe(cluster, 'cards').create();
const tickets = await openTickets(cluster, cards, studio);
const EVENTS = eventsOf(cluster, cards);
const scopes = ['read', 'players', 'compliance', 'disputes', 'payments', 'bonuses', 'corrections', 'approve'];
const staffTabs = await Promise.all(['anna', 'ben'].map(async (name) => {
  cluster.keys[name] = await addStaff(cluster, name, { scopes, allowance: euros(ALLOWANCE) });
  return openTab(browser, cluster.nodes[0], name);
}));
cluster.keys.carl = await addStaff(cluster, 'carl', { scopes, allowance: euros('0') });
const traineeTab = await openTab(browser, cluster.nodes[0], 'carl');
const fullTabs = await Promise.all(staffTabs.map(() => openTab(browser, cluster.nodes[0], 'platform')));
const reached = new Set();

// The outbox's pauses between attempts would be half of the test's time.
for (const { page } of [...staffTabs, traineeTab, ...fullTabs]) {
  await page.evaluate(() => {
    const wait = setTimeout;
    globalThis.setTimeout = (callback, ms) => wait(callback, ms === 400 || ms === 800 ? 0 : ms);
  });
}

/** Draws each item once before it draws any again. */
function deckOf(items) {
  const left = [];
  return () => {
    if (left.length === 0) left.push(...items);
    return left.splice(random.int(left.length), 1)[0];
  };
}

const losing = (lost) => async (clerk, event, later) => {
  if (!await clerk.review()) return;
  await clerk.confirm(lost);
  await event();
  await clerk.retry(later);
};

/** Each lets the event happen at another moment of the clerk's work. */
const MISHAPS = {
  async 'an old tab'(clerk, event) {
    await event();
    if (await clerk.review()) await clerk.confirm();
  },
  async 'an open form'(clerk, event) {
    if (await clerk.review(event)) await clerk.confirm();
  },
  async 'an open confirmation'(clerk, event) {
    if (!await clerk.review()) return;
    await event();
    await clerk.confirm();
  },
  'a lost request': losing('request'),
  'a lost response': losing('response'),
  async 'a waiting request'(clerk, event) {
    if (await clerk.review()) await clerk.confirm();
    await event();
  },
};

/** The mishaps that can last for hours or days. */
const PAUSES = ['an open form', 'a waiting request'];

const eventsFor = (ticket) => Object.keys(EVENTS).filter((name) => EVENTS[name].suits(ticket));

const episodeOf = (route, ticket, event, mishap, other = ticket) =>
  ({ route, ticket, event, mishap, other, later: random.int(2) === 0, shard: ['home', 's2'][random.int(2)] });

/**
 * The mishaps of an event take turns, from ticket to ticket and from round to round. So the daily
 * tickets together meet an event with every mishap in one round, whatever the seed.
 */
function drawEpisodes() {
  const mishaps = Object.keys(MISHAPS);
  const firstTurns = Object.keys(EVENTS).map((name) => [name, random.int(mishaps.length)]);
  const round = tickets.toSorted((a, b) => Boolean(b.isDaily) - Boolean(a.isDaily)).flatMap((ticket, place) => {
    const suitable = eventsFor(ticket).filter((name) => !EVENTS[name].isAlwaysDrawn);
    return Array(ticket.isDaily ? suitable.length : 1).fill({
      ticket,
      event: deckOf(suitable),
      turns: Object.fromEntries(firstTurns.map(([name, turn]) => [name, turn + place])),
      // A colleague tightens the restriction that a ticket changes, and repeats any other ticket.
      other: deckOf(ticket.topic ? tickets.filter(({ topic, tightens }) => tightens && topic === ticket.topic) : [ticket]),
    });
  });
  return Array(ROUNDS).fill(round).flat().flatMap((deck) => {
    const [{ ticket }, event] = [deck, deck.event()];
    const drawn = new Set([mishaps[deck.turns[event]++ % mishaps.length], ...ticket.isDaily && EVENTS[event].pays ? PAUSES : []]);
    return [...drawn].map((mishap) => episodeOf('console', ticket, event, mishap, deck.other()));
  });
}

/** The episodes of the tickets that every route can do. */
function drawAllRoutes() {
  const mishaps = Object.keys(MISHAPS);
  return Array(ROUNDS).fill(tickets.filter(({ work }) => work)).flat().flatMap((ticket) => eventsFor(ticket).flatMap((event) => {
    const { isAlwaysDrawn, isEarlier, needsView } = EVENTS[event];
    const drawn = {
      api: mishaps,
      florinctl: [needsView && !ticket.paysDeposit ? 'a waiting request' : random.pick(mishaps)],
      console: isAlwaysDrawn ? new Set([random.pick(mishaps), ...isEarlier || !ticket.isDaily ? [] : ['a waiting request']]) : [],
    };
    return Object.entries(drawn).flatMap(([route, each]) => [...each].map((mishap) => episodeOf(route, ticket, event, mishap)));
  }));
}

/** Anna obeys the screen: she approves the trainee's request, unless she is warned. */
async function decide({ approval: id, player }, route, { needsNoCare }) {
  const approver = route === 'console'
    ? new Clerk(staffTabs[0], { button: 'Approve', form: { Reason: 'Checked' }, page: () => ['approval', { id }] }, player)
    : new Typist(cluster, route, 'anna', { work: () => WORK.approve(id) }, player);
  if (await approver.look() && await approver.review()) await approver.confirm();
  for (const outcome of approver.outcomes) reached.add(`approver: ${outcome}`);
  if (!needsNoCare) await post('anna', `approvals/${id}/reject`, { reason: 'Warned' });
}

/** The laws must not depend on an approver's care, unless the ticket is the approver's. */
async function approveAll(player) {
  const { approvals } = await read(`approvals?player=${player}`);
  for (const { approval } of approvals.filter(({ requested_by: requester }) => requester !== JUNIOR)) {
    await post('platform', `approvals/${approval}/approve`, { reason: 'Fine' });
  }
}

/** A clerk whose request had to wait pays once that request is approved. */
async function isToldToPay({ outcomes, approval }) {
  return approval ? (await read(`approvals/${approval}`)).status === 'approved' : outcomes.includes('success');
}

async function checkLaws({ ticket, event, mishap }, player, [anna, ben]) {
  const { finishes, isHarmless } = EVENTS[event];
  const entries = (await read(`players/${player}/transactions`)).transactions.filter(({ outcome }) => outcome === 'applied');
  const isAfter = (earlier, isLater) => earlier && entries.some((entry) => entry.seq > earlier.seq && isLater(entry));
  const byId = (wanted) => entries.find(({ id }) => id === wanted);

  if (ticket.paid) {
    const times = await ticket.paid(player) + Number(byId(otherRouteOf(player)) !== undefined) +
      Number(ticket.paysDeposit === true && entries.some(({ gateway }) => gateway === 'cards'));
    assert.ok(finishes || isHarmless ? times === 1 : times <= 1, `the ticket was paid ${times} times`);
  }
  if (paidWhenRestricted.has(player)) assert.equal(await ticket.paid(player), paidWhenRestricted.get(player), 'the ticket was paid after the restriction');
  if (ticket.paysOut) assert.ok(!(await isToldToPay(anna) && await isToldToPay(ben)), 'both clerks were told to pay');

  const win = entries.find(({ id }) => id === `${player}-late` && !entries.some(({ original }) => original === id));
  assert.ok(!isAfter(win, ({ type, original }) => type === 'rollback' && byId(original).type === 'bet'), 'a stake was returned beside its win');

  const isOrder = ({ type, category }) => type === 'withdrawal_confirm' && !category?.startsWith('paid_'); // or a report
  const spent = entries.find(({ id, debt }) => id === `${player}-undone` && Number(debt) > 0);
  assert.ok(!(anna.outcomes.includes('success') && isAfter(spent, isOrder)), 'a payout followed a debt');
  if (spent) reached.add('debt');

  assert.ok(!(mishap === 'a lost response' && anna.outcomes.includes('stopped')), 'a booked request was called not booked');

  // An update whose response was lost has itself outdated the page.
  if (isHarmless && (ticket.paid || mishap !== 'a lost response')) assert.ok(!['stale', 'stopped'].some((each) => anna.outcomes.includes(each)), 'metadata stopped the clerk');
}

/** So that an episode that fails half way does not fail the next ones. */
const forgetRequest = (tab) => tab.page.evaluate(async () => (await import('./lib/outbox.js')).discardUnresolved());

for (const [number, episode] of [...drawEpisodes(), ...drawAllRoutes()].entries()) {
  const { route, ticket, event, mishap, other, later, shard } = episode;
  if (!ROUTES.includes(route)) continue;
  test(`seed ${SEED}, ${route}: ${ticket.name} with ${mishap} and ${event === 'a colleague' ? `a colleague’s ${other.name}` : event}`, async (t) => {
    const player = `p${number}`;
    await send('platform', 'players', { id: player, shard, rule_set: ticket.ruleSet });
    await send('gateway', 'deposits', payment(player, '1000'));
    await EVENTS[event].setUp?.(player);
    await ticket.setUp?.(player);
    const isTrainees = mishap === 'a waiting request' && !ticket.needsFullKey;
    const tabs = ticket.needsFullKey ? fullTabs : [isTrainees ? traineeTab : staffTabs[0], staffTabs[1]];
    if (route === 'console') t.after(() => Promise.all(tabs.map(forgetRequest)));
    const [anna, ben] = route === 'console' ? [new Clerk(tabs[0], ticket, player), new Clerk(tabs[1], other, player)]
      : [isTrainees ? 'carl' : 'anna', 'ben'].map((who) => new Typist(cluster, route, who, ticket, player));
    const { happen, isEarlier, afterwards } = EVENTS[event];
    if (isEarlier) await happen(player, ben);
    assert.ok(await anna.look(), `the page does not offer “${ticket.button}”`);
    await MISHAPS[mishap](anna, async () => isEarlier || happen(player, ben), later);
    if (isTrainees && anna.approval) await decide(anna, route, EVENTS[event]);
    await afterwards?.(player);
    await approveAll(player);

    t.diagnostic(`Anna: ${anna.outcomes.join(', ')}. Ben: ${ben.outcomes.join(', ') || 'nothing to do'}.`);
    for (const outcome of [...anna.outcomes, ...ben.outcomes]) reached.add(outcome);
    await checkLaws(episode, player, [anna, ben]);
    for (const tab of [...tabs, staffTabs[0]]) tab.assertNoErrors(/ERR_FAILED|status of (409|422)/);
  });
}

test('the episodes have reached each safeguard', () => {
  const wanted = ['success', 'warned', 'unknown', 'stale', 'stopped', 'repeat', 'debt', 'approver: success', 'approver: warned',
    ...ROUTES.filter((route) => route !== 'console').flatMap((route) => [`${route}: success`, `${route}: stopped`])];
  assert.deepEqual(wanted.filter((outcome) => !reached.has(outcome)), []);
});

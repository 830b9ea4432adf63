// Outages of the platform, outages of a part of a flow, and the honest traffic that resembles them.
// outages.js describes `add`, and honest.js describes `warns`.
import { randomUUID } from 'node:crypto';

import { csvOf, reason } from '../bulk/support.js';
import * as stripe from '../support/providers/stripe.js';
import { waitFor } from '../support/util.js';
import { step } from './outages.js';
import { each, inTurn, metricsOf, money, PLAYERS } from './senders.js';

const DEGRADED = ['FlorinFlowDegraded', 'warn', 16];
const UNPROTECTED = ['FlorinProtectionRefused', 'page', 12];
const STOPPED = 'FlorinPrincipalStopped';
/** Of api/request/counting.c, in real time. */
const RECENT_BET_MS = 120_000;

const breaks = (self) => () => (self.isBroken = true);

/** Returns a function that is true at every nth call. */
function every(n) {
  let calls = 0;
  return () => calls++ % n === 0;
}

const limit = (amount) => ({ limits: [{ kind: 'loss', period: 'day', currency: 'EUR', amount }] });

async function platformOutages({ native, platform }, add, site) {
  const cashier = await platform('dead-cashier');
  add('dead-cashier', 20, each(() => cashier.post('deposits', cashier.money({ gateway: 'bank' }))),
    { when: 'before', raises: [STOPPED, 'warn', 15], apart: 'cashier' });

  // Each request goes to the next node, so no node sees five players.
  for (const [id, right, wrong] of [
    ['exclusions', { status: 'self_excluded' }, { status: 'self-excluded' }],
    ['limits', limit('100'), limit('100,00')],
  ]) {
    const self = await platform(id);
    const node = inTurn(site.shards.s2.nodes.slice(0, 2).concat(site.home.nodes[0]));
    add(id, 3, each(async () => {
      const { body } = await self.post('players', { id: randomUUID() });
      await self.request('PATCH', `/v1/players/${body.id}`, self.isBroken ? wrong : right, node());
    }), { fail: breaks(self), raises: UNPROTECTED });
  }

  const crm = await native('overspends', 'platform', { scopes: ['corrections'], service: true, allowance: [{ currency: 'EUR', amount: '100' }] });
  add('overspends', 5, each(() => crm.post('corrections', crm.money({ reason }))),
    { fail: () => (crm.change = { amount: '60' }), raises: ['FlorinAllowanceExceeded', 'warn', 3] });
}

async function partialOutages({ native, game, gateway }, add) {
  const [confused, timesOut] = [await native('wrong-originals'), every(6)];
  add('wrong-originals', 60, each(async () => {
    const [bet, isLate] = [confused.money(), timesOut()];
    await confused.post('bets', bet);
    if (isLate) await confused.rollBack(bet.player, confused.isBroken ? `other-${bet.id}` : bet.id);
  }), { fail: breaks(confused), raises: DEGRADED });

  const [held, isLarge] = [await native('third-held'), every(3)];
  add('third-held', 60, each(() => held.play([step('bet'), step('win', isLarge() && { amount: '2' })])),
    { fail: () => held.update({ max_win: [{ currency: 'EUR', amount: '1' }] }), raises: DEGRADED });

  const [partly, isUnknown] = [await native('fifth-unknown'), every(5)];
  const crowd = inTurn(['stranger-1', 'stranger-2', 'stranger-3']); // a fifth of fifteen players
  add('fifth-unknown', 70, each(() => partly.bet(partly.isBroken && isUnknown() ? { player: crowd() } : {})), { fail: breaks(partly), raises: DEGRADED });

  const [studio, isLost] = [await game('dialect-fifth-unknown', 'qtech'), every(5)];
  add('dialect-fifth-unknown', 70, each(() => studio.call('bet',
    studio.isBroken && isLost() ? { ...studio.wallet(), player: crowd(), token: undefined } : studio.wallet(), randomUUID(), 1)),
  { fail: breaks(studio), raises: DEGRADED });

  const [cards, isStray] = [await gateway('fifth-unallocated'), every(5)];
  cards.event = () => stripe.payment(randomUUID(), cards.isBroken && isStray() ? randomUUID() : cards.player(), 100);
  add('fifth-unallocated', 40, cards.send, { fail: breaks(cards), raises: DEGRADED, apart: 'unallocated' });

  const quiet = await native('quiet-secret');
  add('quiet-secret', 19, each(() => (quiet.isBroken ? quiet.junkInTurn() : quiet.bet())),
    { fail: breaks(quiet), raises: ['FlorinPrincipalRefused', 'warn', 17] });
}

/** Two jobs are started at the outages' beginning. Nobody runs the one, and staff stop the other. */
function bulkOutages(add, { home }) {
  const file = (amount) => ({ csv: csvOf(['player', 'currency', 'amount'], PLAYERS.map((player) => ({ player, currency: 'EUR', amount }))) });
  const start = async (id, amount) => {
    const job = { id, operation: 'correction', reason, file: file(amount), include: ['same_amount'] };
    const { body } = await home.request('platform', 'POST', '/v1/bulk-jobs', job);
    await home.ok('platform', 'POST', '/v1/bulk-jobs', { ...job, seen: body.seen });
  };
  const isShown = (status) => waitFor('the gauge', async () =>
    RegExp(`^florin_bulk_job_oldest_timestamp_seconds{status="${status}"} [1-9]`, 'm').test(await metricsOf(home.nodes[0])));
  const raises = ['FlorinBulkJobUnfinished', 'warn', 17];
  add('abandoned-job', 0, null, { labels: { status: 'running' }, raises, fail: () => start('abandoned', '1.11').then(() => isShown('running')) });
  add('stopped-job', 0, null, {
    labels: { status: 'stopped' },
    raises,
    async fail() {
      await start('stopped', '2.22');
      await home.ok('platform', 'POST', '/v1/bulk-jobs/stopped/stop', { reason });
      await isShown('stopped');
    },
  });
}

async function formerFalsePages({ native, gateway }, add) {
  const sports = await native('tournament-voided');
  const bets = Array.from({ length: 600 }, () => money(sports.player(), { type: 'bet' }));
  await sports.send(bets);
  const placedMs = Date.now();
  add('tournament-voided', 20, each(sports.bet), {
    ready: () => waitFor('the bets to be old', () => Date.now() > placedMs + RECENT_BET_MS, 2 * RECENT_BET_MS),
  });
  add('tournament-voided', 100, each(() => {
    const { player, id } = bets.pop() ?? {};
    return id && sports.rollBack(player, id);
  }), { when: 'during' });

  const [old, next] = [await gateway('old-gateway'), await gateway('next-gateway')];
  add('old-gateway', 40, old.send, { when: 'before', warns: [STOPPED], apart: 'move' });
  add('next-gateway', 20, next.send, { apart: 'move' });
  add('next-gateway', 40, next.send, { when: 'during', apart: 'move' });
}

async function lookAlikes({ native, platform, gateway }, add, site) {
  const campaign = await gateway('campaign');
  add('campaign', 20, campaign.send, { apart: 'campaign' });
  add('campaign', 40, campaign.send, { when: 'during', apart: 'campaign' });

  // It rolls back each bet that has failed, so half of its rollbacks always leave a tombstone.
  const [tidy, hasFailed] = [await native('many-tombstones'), every(2)];
  add('many-tombstones', 20, each(async () => {
    const win = tidy.money();
    if (!hasFailed()) await tidy.post('wins', win);
    await tidy.rollBack(win.player, win.id);
  }));

  const blip = await native('brief-cut');
  let lost = 60; // three minutes of bets that never arrived
  add('brief-cut', 10, each(async () => {
    const win = blip.money();
    await blip.post('wins', win);
    await blip.rollBack(win.player, win.id);
  }));
  add('brief-cut', 100, each(() => lost-- > 0 && blip.rollBack(blip.player(), randomUUID())), { when: 'during' });

  const [signUp, isTaken] = [await platform('taken-names'), every(3)];
  add('taken-names', 30, each(() => signUp.post('players', { id: isTaken() ? signUp.player() : randomUUID() })));

  // One player keeps mistyping a limit on every node, while others set theirs.
  const [lobby, node] = [await platform('one-typist'), inTurn(site.nodes)];
  const newPlayer = async () => (await lobby.post('players', { id: randomUUID() })).body.id;
  const typist = await newPlayer();
  add('one-typist', 5, each(async () => lobby.request('PATCH', `/v1/players/${await newPlayer()}`, limit('100'))));
  add('one-typist', 20, each(() => lobby.request('PATCH', `/v1/players/${typist}`, limit('a lot'), node())), { when: 'during' });

  const launched = await native('goes-live');
  add('goes-live', 250, launched.batch, { when: 'during' });
}

export async function addPartialOutages(senders, add, site) {
  for (const addSome of [formerFalsePages, platformOutages, partialOutages, lookAlikes]) await addSome(senders, add, site);
  bulkOutages(add, site);
}

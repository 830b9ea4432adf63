// The casino's providers, gateways and platforms that must page nobody. outages.js describes `add`.
//
// A party may cause only the warnings in `warns`. With `allNight`, the night does not slow it down.
import { randomUUID } from 'node:crypto';

import { ALL_GAMES } from '../support/providers/games.js';
import { openSession, step } from './outages.js';
import { each, money, PLAYERS } from './senders.js';

const [REFUSED, STOPPED] = ['FlorinPrincipalRefused', 'FlorinPrincipalStopped'];

async function strangersAndSinglePlayers({ native, game, platform }, add, site) {
  const steady = await native('steady');
  add('steady', 1200, steady.batch);
  add('steady', 10, each(steady.junk), { allNight: true });
  const flooded = await game('flooded', 'beexar');
  const stranger = Object.assign(new ALL_GAMES.beexar.Client(flooded.client.cluster, 'flooded'), { secret: 'guess' });
  add('flooded', 20, each(flooded.bet));
  add('flooded', 60, each(() => stranger.attempt('betwin', {})), { allNight: true });
  const broke = await native('broke');
  add('broke', 20, each(broke.bet));
  add('broke', 60, each(() => broke.bet({ player: 'poor' })), { allNight: true });
  const open = await game('left-open', 'hub88');
  const left = await open.client.launch(open.wallets[0]);
  await site.home.ok('platform', 'DELETE', `/v1/sessions/${left.session}`);
  add('left-open', 20, each(open.bet));
  add('left-open', 60, each(() => open.client.bet(left, randomUUID(), 1000)), { allNight: true });
  const dollars = await native('one-currency');
  await dollars.update({ currencies: ['EUR'] });
  add('one-currency', 20, each(dollars.bet));
  add('one-currency', 60, each(() => dollars.bet({ player: 'poor', currency: 'USD' })), { when: 'during' });
  const lobby = await platform('lobby');
  add('lobby', 30, each(() => openSession(lobby)), { isCasino: true });
  add('lobby', 15, each(() => lobby.post('login', { player: lobby.player(), password: 'a wrong password' })), { when: 'during' });
}

async function ordinaryWork({ native, game, gateway, platform }, add) {
  const nightly = await native('nightly', 'gateway');
  add('nightly', 100, each(() => nightly.post('deposits', nightly.money({ gateway: 'nightly' }))), { phases: ['night'], allNight: true });
  add('healthy-gateway', 20, (await gateway('healthy-gateway')).send, { isCasino: true });

  const timeouts = await native('few-rollbacks');
  let bets = 0;
  add('few-rollbacks', 70, each(async () => {
    const [who, bet, isLate] = [timeouts.player(), step('bet'), bets++ % 11 === 0];
    await timeouts.play([bet], who);
    if (isLate) await timeouts.play([step('rollback', { original: bet.id })], who);
  }));

  const sports = await native('match-cancelled');
  const onMatch = PLAYERS.map((player) => money(player));
  await Promise.all(onMatch.map((bet) => sports.post('bets', bet)));
  add('match-cancelled', 70, each(sports.bet), {
    fail: () => Promise.all(onMatch.map(({ id, player }) => sports.rollBack(player, id))),
  });

  const repeats = await game('repeats', 'slotegrator');
  add('repeats', 40, each(async () => {
    const [wallet, id] = [repeats.wallet(), randomUUID()];
    for (let i = 0; i < 2; i++) await repeats.call('bet', wallet, id, 1);
  }));

  const jackpots = await native('few-held');
  await jackpots.update({ max_win: [{ currency: 'EUR', amount: '1' }] });
  add('few-held', 250, (n) => jackpots.play([step('bet'), ...Array.from({ length: n }, (_, i) => step('win', i === 0 && { amount: '2' }))]));

  const early = await native('early-win');
  add('early-win', 20, each(() => early.play([step('bet')])), {
    async fail() {
      const bet = step('bet');
      const win = step('win', { bet: bet.id });
      for (const next of [win, bet, win]) await early.play([next], PLAYERS[0]);
    },
  });

  const wishful = await platform('payout-requests');
  add('payout-requests', 30, each(() => wishful.post('withdrawals', wishful.money({ gateway: 'bank', amount: '9000000' }))));
}

/** Cases that deserve a warning, and no page. */
async function deliberateStops({ native, game, gateway }, add) {
  const resting = await native('resting');
  add('resting', 250, resting.batch, { when: 'before' });
  add('resting', 15, each(resting.junk), { when: 'during', warns: [REFUSED, STOPPED] });
  const retired = await native('disabled-provider');
  add('disabled-provider', 1200, retired.batch, { fail: () => retired.update({ disabled: true }), warns: [REFUSED, STOPPED] });
  const paused = await game('disabled-dialect', 'qtech');
  add('disabled-dialect', 70, each(paused.bet), { fail: () => paused.client.update({ disabled: true }), warns: [REFUSED] });
  const undoing = await game('disabled-rolls-back', 'hub88');
  add('disabled-rolls-back', 70, each(async () => {
    const [wallet, id] = [undoing.wallet(), randomUUID()];
    if (!ALL_GAMES.hub88.accepted((await undoing.call('bet', wallet, id, 1)).body)) await undoing.call('rollback', wallet, id, 1);
  }), { fail: () => undoing.client.update({ disabled: true }), warns: [REFUSED, 'FlorinProviderUnpaid'] });
  const closed = await gateway('disabled-gateway');
  add('disabled-gateway', 20, closed.send, { when: 'before', fail: () => closed.client.update({ disabled: true }), warns: [STOPPED] });
}

export async function addHonestTraffic(senders, add, site) {
  for (const addSome of [strangersAndSinglePlayers, ordinaryWork, deliberateStops]) await addSome(senders, add, site);
}

// The casino's providers, gateways and platforms that have an outage, each its own.
//
// add(id, rate, send, more): the party sends `rate` transactions in five minutes of daytime, by calling
// `send(n)` in each tick. `fail()` begins its outage, which must raise the alert in `raises`: [name,
// severity, minutes]. With `when`, the party sends only "before" or only "during" its outage.
// `labels` find an alert that names no principal. `ready()` is awaited before the first outage begins.
// One rule adds up all deposits, so parties with `apart` are judged only with those of the same name,
// and begin together. With `isBrief`, a party sends only from the night until its alert is due.
import { generateKeyPairSync, randomUUID } from 'node:crypto';

import * as adyen from '../support/providers/adyen.js';
import { ALL_GAMES } from '../support/providers/games.js';
import * as stripe from '../support/providers/stripe.js';
import { ROUNDS_STAND_INS } from '../support/stand-ins/free-rounds.js';
import { each, PLAYERS } from './senders.js';

const REFUSED = ['FlorinPrincipalRefused', 'page', 9];
const STOPPED = ['FlorinPrincipalStopped', 'page', 11];
const DOUBTED = ['FlorinPrincipalRefused', 'warn', 16];
const DRIED_UP = ['FlorinPrincipalStopped', 'warn', 16];
const UNPAID = ['FlorinProviderUnpaid', 'page', 4];
const CALLS_FAIL = ['FlorinProviderCallsFailing', 'warn', 17];
const LOW_MAX_WIN = { max_win: [{ currency: 'EUR', amount: '0.001' }] };

export const step = (type, more) => ({ type, id: randomUUID(), ...(type !== 'rollback' && { amount: '0.01' }), ...more });
export const openSession = (site) => site.post('sessions', { player: site.player(), currency: 'EUR', provider: 'steady', game: 'slot', ...site.change });

function partsOf({ game, gateway }, add) {
  return {
    async failingGame(id, dialect, rate, fail, raises) {
      const self = await game(id, dialect);
      add(id, rate, each(() => self.bet()), { fail: () => fail(self), raises });
    },
    async failingGateway(id, protocol, fail, raises) {
      const self = await gateway(id, protocol);
      add(id, 20, self.send, { fail: () => fail(self), raises });
    },
  };
}

async function wrongSecrets(senders, add) {
  const { failingGame, failingGateway } = partsOf(senders, add);
  await failingGame('wrong-key', 'hub88', 230, ({ client }) => (client.keys = generateKeyPairSync('rsa', { modulusLength: 2048 })), STOPPED);
  await failingGame('wrong-token', 'evolution', 230, ({ client }) => (client.secret += 'x'), STOPPED);
  await failingGateway('stripe-secret', stripe, ({ client }) => (client.secret += 'x'), STOPPED);
  await failingGateway('adyen-secret', adyen, ({ client }) => (client.secret = 'AB'.repeat(32)), STOPPED);
  const newcomer = await senders.game('newcomer', 'beexar');
  newcomer.client.secret += 'x';
  add('newcomer', 20, each(newcomer.bet), { when: 'during', raises: DOUBTED });
  const small = await senders.native('small-key');
  add('small-key', 20, each(small.bet), { fail: small.disableKey, raises: DOUBTED });
  const crm = await senders.platform('crm');
  add('crm', 20, each(() => openSession(crm)), { fail: crm.disableKey, raises: STOPPED });
}

async function refusals(senders, add) {
  const { native, platform } = senders;
  const { failingGame, failingGateway } = partsOf(senders, add);
  await failingGame('moved-address', 'hub88', 70, ({ client }) => client.update({ ip_allow: ['192.0.2.1'] }), REFUSED);
  await failingGame('lost-players', 'qtech', 70,
    ({ wallets }) => wallets.forEach((wallet, i) => Object.assign(wallet, { player: `nobody-${i}`, token: undefined })), REFUSED);
  await failingGame('beexar-currency', 'beexar', 70, ({ client }) => client.update({ currencies: ['USD'] }), REFUSED);
  await failingGateway('stripe-currency', stripe, (self) => (self.event = () => stripe.payment(randomUUID(), self.player(), 100, 'chf')), REFUSED);

  /** Its players' ids get a prefix that Florin does not know. */
  const renames = (self) => () => Object.defineProperty(self.change, 'player', { enumerable: true, get: () => `new-${self.player()}` });
  const strangers = await native('unknown-players');
  add('unknown-players', 200, strangers.batch, { fail: renames(strangers), raises: REFUSED });
  const cashier = await platform('cashier');
  add('cashier', 40, each(() => cashier.post('deposits', cashier.money({ gateway: 'bank' }))), { fail: renames(cashier), raises: REFUSED });
  const launcher = await platform('launcher');
  add('launcher', 40, each(() => openSession(launcher)), { fail: () => (launcher.change = { provider: 'renamed' }), raises: REFUSED });

  const currency = await native('wrong-currency');
  add('wrong-currency', 70, each(async () => {
    const bet = currency.money();
    const { status } = await currency.post('bets', bet);
    if (status !== 200) await currency.rollBack(bet.player, bet.id);
  }), { fail: () => currency.update({ currencies: ['USD'] }), raises: REFUSED });
  const sidecar = await native('sidecar');
  add('sidecar', 70, each(() => sidecar.play([step('bet', sidecar.change)])), { fail: () => (sidecar.change = { amount: '0,01' }), raises: REFUSED });
  const halved = await native('one-shard');
  add('one-shard', 120, each(() => {
    const who = halved.player();
    return halved.play([step('bet')], halved.isBroken && who.startsWith('s2') ? who.toUpperCase() : who);
  }), { fail: () => (halved.isBroken = true), raises: REFUSED });

  const wins = await native('unpaid');
  add('unpaid', 30, each(() => wins.post('wins', wins.money())), { fail: () => (wins.change = { player: 'nobody' }), raises: UNPAID });
  const fees = await native('uncovered-fee');
  add('uncovered-fee', 30, each(() => fees.post('transactions', {
    id: randomUUID(), player: fees.player(), currency: 'EUR', items: [step('win'), step('adjust', { amount: '-0.02' })],
  })), { fail: () => fees.update({ require_session: true }), raises: UNPAID });
}

async function rollbacks({ native, game }, add) {
  const [direct, plays, live] = [await native('rolls-back'), await native('plays-roll-back'), await game('dialect-rolls-back', 'evolution')];
  const rollsBack = (id, self, bet, undo) => add(id, 70, each(async () => {
    const [who, original] = [(self.wallet ?? self.player)(), randomUUID()];
    await bet(who, original);
    if (self.isBroken) await undo(who, original);
  }), { fail: () => (self.isBroken = true), raises: REFUSED });
  rollsBack('rolls-back', direct, (player, id) => direct.bet({ id, player }), direct.rollBack);
  rollsBack('plays-roll-back', plays, (who, id) => plays.play([step('bet', { id })], who),
    (who, original) => plays.play([step('rollback', { original })], who));
  rollsBack('dialect-rolls-back', live, (wallet, id) => live.call('bet', wallet, id, 1), (wallet, id) => live.call('rollback', wallet, id, 1));
}

/** Requests that succeed and book nothing, and requests that do not arrive. */
async function silences(senders, add, site) {
  const { native, game } = senders;
  const { failingGateway } = partsOf(senders, add);
  await failingGateway('stripe-ignored', stripe, (self) => (self.event = () => stripe.event('customer.updated', { id: 'cus_1' })), STOPPED);
  await failingGateway('stripe-unallocated', stripe, (self) => (self.event = () => stripe.payment(randomUUID(), 'nobody', 100)), STOPPED);
  await failingGateway('stripe-resends', stripe, (self) => (self.event = () => stripe.payment('pi_old', PLAYERS[0], 100)), STOPPED);
  await failingGateway('blocked-gateway', stripe, (self) => (self.event = null), STOPPED);
  add('blocked-provider', 1200, (await native('blocked-provider')).batch, { when: 'before', raises: STOPPED });

  const resends = await native('resends');
  add('resends', 1200, (n) => resends.send((resends.last = resends.isBroken ? resends.last : resends.items(n, 'bet'))),
    { fail: () => (resends.isBroken = true), raises: STOPPED });
  const noWins = await native('no-wins');
  add('no-wins', 250, noWins.batch);
  add('no-wins', 250, (n) => noWins.send(noWins.items(n, 'win')), { when: 'before', raises: DRIED_UP });

  const [held, heldPlays, heldGame] = [await native('held'), await native('held-plays'), await game('held-dialect', 'beexar')];
  add('held', 250, (n) => held.send(held.items(n, 'win')), { fail: () => held.update(LOW_MAX_WIN), raises: DRIED_UP });
  add('held-plays', 250, (n) => heldPlays.play([step('bet'), ...Array.from({ length: n }, () => step('win'))]),
    { fail: () => heldPlays.update(LOW_MAX_WIN), raises: DRIED_UP });
  add('held-dialect', 250, (n) => heldGame.client.firstResponse((c) =>
    c.betwin(heldGame.wallet(), Array.from({ length: n }, () => ['win', randomUUID(), '0.01']))),
  { fail: () => heldGame.client.update(LOW_MAX_WIN), raises: DRIED_UP });

  const payer = await native('no-payouts', 'gateway');
  add('no-payouts', 20, each(async () => {
    const withdrawal = payer.money({ gateway: 'no-payouts' });
    await payer.post('withdrawals', withdrawal);
    if (!payer.isBroken) await payer.post(`withdrawals/${withdrawal.id}/confirm`, {});
  }), { fail: () => (payer.isBroken = true), raises: DRIED_UP });

  const expired = await native('sessions-end');
  const session = await site.home.ok('platform', 'POST', '/v1/sessions', { player: PLAYERS[0], currency: 'EUR', provider: 'sessions-end', game: 'slot' });
  expired.change = { player: PLAYERS[0], session: session.id };
  add('sessions-end', 250, expired.batch, { fail: () => site.home.ok('platform', 'DELETE', `/v1/sessions/${session.id}`), raises: DRIED_UP });
}

/** Florin's own calls. Resolves to the servers that stand in for the providers. */
function failingCalls({ front }, add, site) {
  return Promise.all([
    ['no-launches', 'launches', () => ({ country: 'DE', ip: '127.0.0.9' })],
    ['no-rounds', 'free-rounds', () => ({ id: randomUUID(), rounds: 10, bet: '0.20', expires_s: 172_800 })],
  ].map(async ([id, path, body]) => {
    const standIn = await new ROUNDS_STAND_INS.beexar(new ALL_GAMES.beexar.Client(front(), id)).start();
    standIn.fault = (_, response) => response.writeHead(400).end('{}');
    add(id, 10, each(() => site.home.request('platform', 'POST', `/v1/${path}`, { provider: id, game: 'slot-a', player: PLAYERS[1], currency: 'EUR', ...body() })),
      { when: 'during', raises: CALLS_FAIL });
    return standIn;
  }));
}

/** Resolves to a function that stops the stand-ins. */
export async function addOutages(senders, add, site) {
  for (const addSome of [wrongSecrets, refusals, rollbacks, silences]) await addSome(senders, add, site);
  const standIns = await failingCalls(senders, add, site);
  return () => standIns.forEach((standIn) => standIn.stop());
}

// The casino's providers, gateways and platforms, each with its own traffic and its own outage.
//
// A party sends `rate` transactions in five minutes of daytime, by calling `send(n)` in each tick.
// `fail()` begins its outage, which must raise the alert in `raises`: [name, severity, minutes].
// A party without `raises` is honest, and may at most cause the warning in `warns`.
import { generateKeyPairSync, randomUUID } from 'node:crypto';

import * as adyen from '../support/providers/adyen.js';
import { ALL_GAMES } from '../support/providers/games.js';
import * as stripe from '../support/providers/stripe.js';
import { ROUNDS_STAND_INS } from '../support/stand-ins/free-rounds.js';

const REFUSED = ['FlorinPrincipalRefused', 'page', 9];
const STOPPED = ['FlorinPrincipalStopped', 'page', 11];
const DOUBTED = ['FlorinPrincipalRefused', 'warn', 16];
const CALLS_FAIL = ['FlorinProviderCallsFailing', 'warn', 17];
const SETTINGS = { deadline_ms: 5000 };

const each = (one) => (n) => Promise.all(Array.from({ length: n }, one));
const bet = (player, more) => ({ id: randomUUID(), player, currency: 'EUR', amount: '0.01', ...more });
const wrongSecret = (credential) => `${credential.split('.')[0]}.${'0'.repeat(64)}`;

export async function createParties(site) {
  const { home } = site;
  const operate = (method, path, body) => home.ok('operator', method, `/v1/${path}`, body);
  let turn = 0;
  const running = () => site.nodes.filter((node) => node.process);
  const post = (key, path, body) => running()[turn++ % running().length].request(key, 'POST', `/v1/${path}`, body);
  const player = () => (turn % 2 ? 'alice' : 'bob');
  /** Lets a dialect's client reach the nodes of both shards. */
  const front = Object.create(home, { running: { get: running }, ok: { value: home.ok.bind(home) }, addPlayer: { value: home.addPlayer.bind(home) } });
  const parties = [];
  const add = (id, rate, send, more) => parties.push({ id, rate, send, ...more });

  await Promise.all([site.addPlayer('alice', 'home', '100000'), site.addPlayer('bob', 's2', '100000'), site.addPlayer('poor', 's2', '0.001')]);
  await home.ctlOk('currency', 'add', 'USD', 2);

  /** A principal with a key. `change` is merged into each transaction. */
  async function native(id, role = 'provider', rights = {}) {
    if (role !== 'platform') await operate('POST', `${role}s`, { id, ...(role === 'provider' && { require_session: false }) });
    const { key, credential } = await operate('POST', 'keys', { principal: id, role, ...rights });
    const self = {
      change: {},
      bet: (more) => post(credential, 'bets', bet(player(), { ...self.change, ...more })),
      batch: (n) => post(credential, 'batches', { transactions: Array.from({ length: n }, () => bet(player(), { type: 'bet', ...self.change })) }),
      junk: () => post(wrongSecret(credential), 'bets', bet('alice')),
      post: (path, body) => post(credential, path, body),
      update: (body) => operate('PATCH', `${role}s/${id}`, body),
      disableKey: () => operate('PATCH', `keys/${key}`, { disabled: true }),
    };
    return self;
  }

  async function game(id, dialect) {
    const client = await new ALL_GAMES[dialect].Client(front, id).create(SETTINGS);
    const wallet = await client.newWallet('100000');
    return { client, wallet, bet: () => client.firstResponse((c) => ALL_GAMES[dialect].bet(c, wallet, randomUUID(), 1)) };
  }

  /** A gateway whose outage is `fail(self)`, which may replace `self.event`. */
  async function gateway(id, protocol, fail, more) {
    const client = await new (protocol.Stripe ?? protocol.Adyen)(front, id).create(SETTINGS);
    const self = { client, event: () => protocol.payment(randomUUID(), player(), 100) };
    add(id, 20, each(() => self.event && client.attempt('webhook', self.event())), { fail: () => fail(self), ...more });
  }

  async function failingGame(id, dialect, rate, fail, raises) {
    const self = await game(id, dialect);
    add(id, rate, each(self.bet), { fail: () => fail(self), raises });
  }

  // Wrong secrets and keys.
  await failingGame('wrong-key', 'hub88', 230, ({ client }) => (client.keys = generateKeyPairSync('rsa', { modulusLength: 2048 })), STOPPED);
  await failingGame('wrong-token', 'evolution', 230, ({ client }) => (client.secret += 'x'), STOPPED);
  await gateway('stripe-secret', stripe, ({ client }) => (client.secret += 'x'), { raises: STOPPED });
  await gateway('adyen-secret', adyen, ({ client }) => (client.secret = 'AB'.repeat(32)), { raises: STOPPED });
  const newcomer = await game('newcomer', 'beexar');
  newcomer.client.secret += 'x';
  add('newcomer', 20, each(newcomer.bet), { phases: ['outages'], raises: DOUBTED });
  const small = await native('small-key');
  add('small-key', 20, each(() => small.bet()), { fail: small.disableKey, raises: DOUBTED });
  const service = { scopes: ['sessions', 'players'], service: true };
  const crm = await native('crm', 'platform', service);
  add('crm', 20, each(() => crm.post('players', { id: randomUUID() })), { fail: crm.disableKey, raises: STOPPED });

  // Refusals.
  await failingGame('moved-address', 'hub88', 70, ({ client }) => client.update({ ip_allow: ['192.0.2.1'] }), REFUSED);
  await failingGame('lost-players', 'qtech', 70, ({ wallet }) => Object.assign(wallet, { player: 'nobody', token: undefined }), REFUSED);
  await failingGame('beexar-currency', 'beexar', 70, ({ client }) => client.update({ currencies: ['USD'] }), REFUSED);
  const strangers = await native('unknown-players');
  add('unknown-players', 200, strangers.batch, { fail: () => (strangers.change = { player: 'nobody' }), raises: REFUSED });
  const currency = await native('wrong-currency');
  add('wrong-currency', 70, each(async () => {
    const [id, who] = [randomUUID(), player()];
    const { status } = await currency.bet({ id, player: who });
    if (status !== 200) await currency.post('rollbacks', { id: `R${id}`, player: who, original: id });
  }), { fail: () => currency.update({ currencies: ['USD'] }), raises: REFUSED });
  const sidecar = await native('sidecar');
  add('sidecar', 70, each(() => sidecar.post('plays', { player: player(), currency: 'EUR', steps: [{ type: 'bet', id: randomUUID(), amount: '0.01', ...sidecar.change }] })),
    { fail: () => (sidecar.change = { amount: '0,01' }), raises: REFUSED });
  await gateway('stripe-currency', stripe, (self) => (self.event = () => stripe.payment(randomUUID(), 'alice', 100, 'chf')), { raises: REFUSED });
  const wins = await native('unpaid');
  add('unpaid', 30, each(() => wins.post('wins', bet(player(), wins.change))),
    { fail: () => (wins.change = { player: 'nobody' }), raises: ['FlorinProviderUnpaid', 'page', 4] });

  // Requests that succeed and book nothing, and requests that do not arrive.
  await gateway('stripe-ignored', stripe, (self) => (self.event = () => stripe.event('customer.updated', { id: 'cus_1' })), { raises: STOPPED });
  await gateway('stripe-unallocated', stripe, (self) => (self.event = () => stripe.payment(randomUUID(), 'nobody', 100)), { raises: STOPPED });
  await gateway('blocked-gateway', stripe, (self) => (self.event = null), { raises: STOPPED });
  add('blocked-provider', 1200, (await native('blocked-provider')).batch, { phases: ['day', 'night', 'morning'], raises: STOPPED });

  // Florin's own calls.
  const standIns = [];
  async function failingCalls(id, path, body) {
    const standIn = await new ROUNDS_STAND_INS.beexar(new ALL_GAMES.beexar.Client(front, id)).start();
    standIns.push(standIn);
    standIn.fault = (_, response) => response.writeHead(400).end('{}');
    add(id, 10, each(() => post('platform', path, { provider: id, game: 'slot-a', player: 'alice', currency: 'EUR', ...body() })),
      { phases: ['outages'], raises: CALLS_FAIL });
  }
  await failingCalls('no-launches', 'launches', () => ({ country: 'DE', ip: '127.0.0.9' }));
  await failingCalls('no-rounds', 'free-rounds', () => ({ id: randomUUID(), rounds: 10, bet: '0.20', expires_s: 172_800 }));

  // Honest traffic.
  const steady = await native('steady');
  add('steady', 1200, steady.batch);
  add('steady', 10, each(steady.junk), { allNight: true });
  const flooded = await game('flooded', 'beexar');
  const stranger = Object.assign(new ALL_GAMES.beexar.Client(front, 'flooded'), { secret: 'guess' });
  add('flooded', 20, each(flooded.bet));
  add('flooded', 60, each(() => stranger.attempt('betwin', {})), { allNight: true });
  const broke = await native('broke');
  add('broke', 20, broke.batch);
  add('broke', 60, each(() => broke.bet({ player: 'poor' })), { allNight: true });
  const open = await game('left-open', 'hub88');
  const left = await open.client.launch(open.wallet);
  await home.ok('platform', 'DELETE', `/v1/sessions/${left.session}`);
  add('left-open', 20, each(open.bet));
  add('left-open', 60, each(() => open.client.bet(left, randomUUID(), 1000)), { allNight: true });
  const nightly = await native('nightly', 'gateway');
  add('nightly', 100, each(() => nightly.post('deposits', bet(player(), { gateway: 'nightly' }))), { phases: ['night'], allNight: true });
  const lobby = await native('lobby', 'platform', service);
  add('lobby', 30, each(() => lobby.post('sessions', { player: player(), currency: 'EUR', provider: 'steady', game: 'slot' })), { isCasino: true });
  await gateway('healthy-gateway', stripe, () => {}, { isCasino: true });
  const tested = await game('tested', 'beexar');

  // Cases that deserve a warning, and no page.
  const resting = await native('resting');
  add('resting', 250, resting.batch, { phases: ['day', 'night', 'morning'] });
  add('resting', 15, each(resting.junk), { phases: ['outages'], warns: 'FlorinPrincipalRefused' });
  const sloppy = await native('sloppy');
  add('sloppy', 20, sloppy.batch);
  add('sloppy', 15, each(() => sloppy.bet({ player: 'nobody' })), { phases: ['outages'], warns: 'FlorinPrincipalRefused' });
  const retired = await native('disabled-provider');
  add('disabled-provider', 1200, retired.batch, { fail: () => retired.update({ disabled: true }), warns: 'FlorinPrincipalRefused' });
  const paused = await game('disabled-dialect', 'qtech');
  add('disabled-dialect', 70, each(paused.bet), { fail: () => paused.client.update({ disabled: true }), warns: 'FlorinPrincipalRefused' });
  await gateway('disabled-gateway', stripe, (self) => ((self.event = null), self.client.update({ disabled: true })), { warns: 'FlorinPrincipalStopped' });

  return { parties, tested: tested.client, stop: () => standIns.forEach((standIn) => standIn.stop()) };
}

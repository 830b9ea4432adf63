// Providers, gateways and platforms that send real requests to two shards, for the parties of outages.test.js.
//
// A sender keeps its connection to one node, as behind a proxy that prefers its own node. A batch goes
// to each node in turn.
import { randomUUID } from 'node:crypto';

import { ALL_GAMES } from '../support/providers/games.js';
import * as stripe from '../support/providers/stripe.js';

export const SETTINGS = { deadline_ms: 5000 };
export const PLAYERS = Array.from({ length: 12 }, (_, i) => `${i % 2 ? 'home' : 's2'}-${i}`);
const WALLETS = 8;

export const each = (one) => (n) => Promise.all(Array.from({ length: n }, () => one()));
export const metricsOf = async (node) => (await node.request('operator', 'GET', '/metrics')).text;
export const money = (player, more) => ({ id: randomUUID(), player, currency: 'EUR', amount: '0.01', ...more });

/** Returns the list's next element at each call. */
export function inTurn(list) {
  let turn = 0;
  return () => list[turn++ % list.length];
}

export async function createSenders(site) {
  const { home } = site;
  const operate = (method, path, body) => home.ok('operator', method, `/v1/${path}`, body);
  const running = () => site.nodes.filter((node) => node.process);
  const nextNode = inTurn(site.nodes);
  const orNext = (node) => (node.process ? node : running()[0]);

  /** Stands in for a cluster, and has one node of either shard. */
  function front() {
    const node = nextNode();
    return Object.create(home, {
      running: { get: () => [orNext(node)] }, ok: { value: home.ok.bind(home) }, addPlayer: { value: home.addPlayer.bind(home) },
    });
  }

  await Promise.all([...PLAYERS.map((id) => site.addPlayer(id, id.split('-')[0], '100000')), site.addPlayer('poor', 's2', '0.001')]);
  await home.ctlOk('currency', 'add', 'USD', 2);

  /** A principal with a key. `change` is merged into each transaction. */
  async function native(id, role = 'provider', rights = {}) {
    if (role !== 'platform') await operate('POST', `${role}s`, { id, ...(role === 'provider' && { require_session: false }) });
    const { key, credential } = await operate('POST', 'keys', { principal: id, role, ...rights });
    const [own, player, anyNode] = [front(), inTurn(PLAYERS), inTurn(site.nodes)];
    const post = (path, body, secret = credential) => own.running[0].request(secret, 'POST', `/v1/${path}`, body);
    const self = {
      change: {},
      player,
      post,
      request: (method, path, body, node = own.running[0]) => orNext(node).request(credential, method, path, body),
      money: (more) => money(player(), { ...self.change, ...more }),
      bet: (more) => post('bets', self.money(more)),
      rollBack: (who, original) => post('rollbacks', { id: `R${original}`, player: who, currency: 'EUR', original }),
      items: (n, type) => Array.from({ length: n }, () => self.money({ type })),
      send: (transactions) => orNext(nextNode()).request(credential, 'POST', '/v1/batches', { transactions }),
      batch: (n) => self.send(self.items(n, 'bet')),
      play: (steps, who = player()) => post('plays', { player: who, currency: 'EUR', steps }),
      junk: () => post('bets', money(player()), `${key}.${'0'.repeat(64)}`),
      junkInTurn: () => orNext(anyNode()).request(`${key}.${'0'.repeat(64)}`, 'POST', '/v1/bets', money(player())),
      update: (body) => operate('PATCH', `${role}s/${id}`, body),
      disableKey: () => operate('PATCH', `keys/${key}`, { disabled: true }),
    };
    return self;
  }

  /** A provider with a dialect, and players of its own. */
  async function game(id, dialect) {
    const calls = ALL_GAMES[dialect];
    const client = await new calls.Client(front(), id).create(SETTINGS);
    const wallets = await each(() => client.newWallet('100000'))(WALLETS);
    const wallet = inTurn(wallets);
    const call = (name, ...args) => client.firstResponse((c) => calls[name](c, ...args));
    return { client, wallets, wallet, call, bet: () => call('bet', wallet(), randomUUID(), 1) };
  }

  /** A gateway with a dialect. It sends `event()`, unless that member is null. */
  async function gateway(id, protocol = stripe) {
    const client = await new (protocol.Stripe ?? protocol.Adyen)(front(), id).create(SETTINGS);
    const player = inTurn(PLAYERS);
    const self = {
      client,
      player,
      event: () => protocol.payment(randomUUID(), player(), 100),
      send: each(() => self.event && client.attempt('webhook', self.event())),
    };
    return self;
  }

  const platform = (id) => native(id, 'platform', { scopes: ['sessions', 'players', 'payments'], service: true });
  return { front, native, game, gateway, platform };
}

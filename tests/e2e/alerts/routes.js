// Generates outages from the API's description: for each route that writes, and each role that may call
// it, one party whose requests all fail, and one of which a third fail. Both go on with other work.
//
// A new route needs a row in REQUESTS or in REASONS, and routes.test.js fails until it has one.
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { parse } from 'yaml';

import { ROOT } from '../support/cluster.js';
import { ALL_GAMES } from '../support/providers/games.js';
import { ROUNDS_STAND_INS } from '../support/stand-ins/free-rounds.js';
import { step } from './outages.js';
import { each, inTurn, money } from './senders.js';

const [STUDIO, BANK, PASSWORD, reason] = ['studio', 'bank', 'correct horse', 'Ticket 7'];

/** Each operation that is no GET, once for each role. A route without roles takes a platform's key. */
export function writingRoutes() {
  const { paths } = parse(readFileSync(join(ROOT, 'api/openapi.yaml'), 'utf8'), { maxAliasCount: -1 });
  return Object.entries(paths).flatMap(([path, item]) => Object.entries(item)
    .filter(([method, { operationId }]) => operationId && method !== 'get')
    .flatMap(([method, { operationId, 'x-florin-roles': roles = [], 'x-florin-scopes': scopes = [] }]) =>
      (roles.length > 0 ? roles : ['platform']).map((role) => ({ operationId, role, scopes, path, method: method.toUpperCase() }))));
}

/** Why no alert needs to hear these. A role after the operation's name limits the reason to that role. */
export const REASONS = {
  'A person decides one case, and reads the error': [
    'closeRound platform', 'resolveException', 'releaseWin', 'voidTransaction', 'voidRound', 'settleRound', 'finalizeSettle', 'eraseNote',
    'approveOperation', 'rejectOperation', 'assignUnallocated', 'refundUnallocated', 'dismissKeptEvent', 'resolveDifferences',
    'retryFreeRounds', 'setStop', 'liftStop', 'signOut',
  ],
  'An operator runs the command, and reads the error': [
    'createCurrency', 'updateCurrency', 'createRuleSet', 'createProvider', 'updateProvider', 'createGateway', 'updateGateway',
    'createGameWeights', 'createKey', 'updateKey', 'disableAllKeys', 'linkSubject', 'addMember', 'removeMember', 'promoteMember', 'demoteMember',
    'transferLeadership', 'upgradeCluster', 'openCluster', 'confirmClock', 'resetClock', 'reencryptSecrets', 'addShard', 'repairShards',
    'updateShard', 'verifyLedger', 'digestTables', 'importPlayers', 'importTransactions',
  ],
  'It runs about once a day, its command exits with an error, and no player waits for it': ['setRates', 'reconcileStatement', 'previewStatement'],
  'Whoever starts a job reads the error, and FlorinBulkJobUnfinished hears a job that stands still': ['startBulkJob', 'runBulkJob', 'stopBulkJob', 'resumeBulkJob'],
  'It writes nothing. If no game opens, the bets stop, which FlorinPrincipalStopped hears': ['authenticate'],
  "A visitor can make it fail. FlorinSignOnFailing hears the identity provider's failure": ['startSignOn', 'finishSignOn'],
};

export const reasonFor = ({ operationId, role }) =>
  Object.keys(REASONS).find((text) => REASONS[text].some((name) => name === operationId || name === `${operationId} ${role}`));

const payment = (c, more) => money(c.player, { gateway: c.gateway, ...more });
const takeBack = async (c) => ({ body: payment(c, { original: await c.made('deposits', payment(c)) }) });
const reverse = (path) => async (c) => ({ ids: [await c.made(path, (await takeBack(c)).body)], body: {} });
const withdraw = async (c) => ({ ids: [await c.made('withdrawals', payment(c))], body: {} });
const session = (c) => ({ player: c.player, currency: 'EUR', provider: STUDIO, game: 'slot-a' });
const bonus = (player) => money(player, { wagering: 5, expires_s: 600 });
const rounds = (c) => ({ id: randomUUID(), ...session(c), rounds: 10, bet: '0.20', expires_s: 172_800 });
const grant = (c) => ({ id: randomUUID(), provider: STUDIO, player: c.player, currency: 'EUR' });

/**
 * By operation, a function that prepares one request that succeeds: its `body`, and the `ids` in its path.
 * Its argument has the next `player`, and `made(path, body)`, which posts with the party's key and
 * resolves to the new id.
 */
export const REQUESTS = {
  placeBet: (c) => ({ body: money(c.player) }),
  payWin: (c) => ({ body: money(c.player) }),
  rollBack: async (c) => ({ body: money(c.player, { amount: undefined, original: await c.made('wins', money(c.player)) }) }),
  submitTransaction: (c) => ({ body: money(c.player, { amount: undefined, items: [step('bet')] }) }),
  submitBatch: (c) => ({ body: { transactions: Array.from({ length: 5 }, () => money(c.player, { type: 'bet' })) } }),
  submitPlay: (c) => ({ body: { player: c.player, currency: 'EUR', steps: [step('bet')] } }),
  async closeRound(c) {
    const round = randomUUID();
    await c.made('bets', money(c.player, { round }));
    return { ids: [round], body: { id: randomUUID(), player: c.player } };
  },

  deposit: (c) => ({ body: payment(c) }),
  createChargeback: takeBack,
  createRefund: takeBack,
  reverseChargeback: reverse('chargebacks'),
  reverseRefund: reverse('refunds'),
  reserveWithdrawal: (c) => ({ body: payment(c) }),
  confirmWithdrawal: withdraw,
  cancelWithdrawal: withdraw,
  async returnWithdrawal(c) {
    const { ids } = await withdraw(c);
    await c.made(`withdrawals/${ids[0]}/confirm`, {});
    return { ids, body: { id: randomUUID(), amount: '0.01' } };
  },
  createCorrection: (c) => ({ body: money(c.player, { reason }) }),

  createPlayer: () => ({ body: { id: randomUUID() } }),
  updatePlayer: (c) => ({ ids: [c.player], body: { metadata: { visit: randomUUID() } } }),
  requestReturn: (c) => ({ ids: [c.player], body: {} }),
  setLabel: (c) => ({ ids: [c.player], body: { name: 'tier', value: 'gold', since: new Date().toISOString() } }),
  addNote: (c) => ({ ids: [c.player], body: { id: randomUUID(), text: 'Called' } }),
  setPassword: (c) => ({ ids: [c.player], body: { password: PASSWORD } }),
  logIn: (c) => ({ body: { player: c.player, password: PASSWORD } }),
  openSession: (c) => ({ body: session(c) }),
  closeSession: async (c) => ({ ids: [await c.made('sessions', session(c))] }),
  rotateSessionToken: async (c) => ({ ids: [await c.made('sessions', session(c))], body: {} }),
  launchGame: (c) => ({ body: { ...session(c), country: 'DE', ip: '127.0.0.9' } }),

  grantBonus: async (c) => ({ body: bonus(await c.made('players', { id: randomUUID() })) }),
  async forfeitBonus(c) {
    const player = await c.made('players', { id: randomUUID() });
    return { ids: [player, await c.made('bonuses', bonus(player))], body: { reason } };
  },
  grantFreeRounds: (c) => ({ body: rounds(c) }),
  cancelFreeRounds: async (c) => ({ ids: [await c.made('free-rounds', rounds(c))] }),
  createGrant: (c) => ({ body: grant(c) }),
  cancelGrant: async (c) => ({ ids: [await c.made('grants', grant(c))], query: `?provider=${STUDIO}` }),
};

/** Some routes have players of their own: a new password ends sessions, and pending withdrawals have a limit. */
async function addPlayers(site) {
  const add = async (prefix) => {
    const ids = Array.from({ length: 26 }, (_, i) => `${prefix}-${i}`);
    await Promise.all(ids.map((id, i) => site.addPlayer(id, i % 2 ? 'home' : 's2', '1000')));
    return ids;
  };
  const players = { others: await add('regular'), payees: await add('payee'), setPassword: await add('forgetful'), logIn: await add('visitor') };
  for (const id of players.logIn) await site.home.ok('platform', 'POST', `/v1/players/${id}/password`, { password: PASSWORD });
  return players;
}

/** A request fails as after a caller's bad release: it has a field that the route does not know. */
async function addParty({ native }, add, route, every, players) {
  const { operationId, role, method, path } = route;
  const id = `${operationId}-${role}-${every === 1 ? 'all' : 'third'}`;
  const scopes = [...new Set(['players', 'sessions', ...route.scopes])];
  const self = await native(id, role, role === 'platform' ? { scopes, service: true } : {});
  const [player, gateway] = [inTurn(players[/Withdrawal/.test(operationId) ? 'payees' : operationId] ?? players.others), role === 'gateway' ? id : BANK];
  const send = async (...request) => {
    const { status, body } = await self.request(...request);
    if (status >= 400 && status < 500) self.unexpected.add(`${body.status} ${body.code}`);
    return body;
  };
  const made = async (to, body) => (await send('POST', `/v1/${to}`, body)).id;
  let sent = 0;
  self.unexpected = new Set();

  add(id, 20, each(async () => {
    const fails = self.isBroken && sent++ % every === 0;
    const { ids = [], body, query = '' } = await REQUESTS[operationId]({ player: player(), gateway, made });
    const target = path.replace(/{\w+}/g, () => ids.shift());
    if (!fails) return send(method, target + query, body);
    return self.request(method, body ? target : `${target}?misspelt=1`, body && { ...body, misspelt: 1 });
  }), { fail: () => (self.isBroken = true), raises: [undefined, undefined, 20], unexpected: self.unexpected, apart: 'routes', isBrief: true });

  const otherPlayer = inTurn(players.others);
  const otherWork = {
    provider: () => self.post('bets', money(otherPlayer())),
    gateway: () => self.post(operationId === 'deposit' ? 'withdrawals' : 'deposits', money(otherPlayer(), { gateway })),
    platform: () => self.post(...(operationId === 'createPlayer' ? ['sessions', session({ player: otherPlayer() })] : ['players', { id: randomUUID() }])),
  };
  add(id, 5, each(otherWork[role]), { apart: 'routes', isBrief: true });
}

/** `only` selects operations by name. Resolves to a function that stops the provider's stand-in. */
export async function addRouteOutages(senders, add, site, only = /./) {
  const standIn = await new ROUNDS_STAND_INS.beexar(new ALL_GAMES.beexar.Client(senders.front(), STUDIO)).start();
  const players = await addPlayers(site);
  for (const route of writingRoutes().filter((each) => !reasonFor(each) && only.test(each.operationId))) {
    for (const every of [1, 3]) await addParty(senders, add, route, every, players);
  }
  return () => standIn.stop();
}

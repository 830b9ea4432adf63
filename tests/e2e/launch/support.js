import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';

import { ALL_GAMES } from '../support/providers/games.js';
import { STAND_INS } from '../support/stand-ins/providers.js';

export const DIALECTS = Object.keys(STAND_INS);

/** A stand-in that is not listening yet. */
export const newStandIn = (cluster, dialect) => new STAND_INS[dialect](new ALL_GAMES[dialect].Client(cluster));

/** A stand-in with its provider in Florin. It stops when the test ends. */
export async function startStandIn(t, cluster, dialect, settings) {
  const standIn = await newStandIn(cluster, dialect).listen();
  t.after(() => standIn.stop());
  return standIn.start(settings);
}

export async function newPlayer(cluster) {
  const player = `player-${randomUUID().slice(-12)}`;
  await cluster.addPlayer(player, '100');
  return player;
}

/** The body of a launch that every dialect accepts. */
export const launchOf = (standIn, player, more) => ({
  provider: standIn.client.id, game: 'slot-a', player, currency: 'EUR', country: 'DE', ip: '127.0.0.9', ...more,
});

export async function sessionStates(cluster, player) {
  const { sessions } = await cluster.ok('platform', 'GET', `/v1/sessions?player=${player}`);
  return sessions.map(({ state }) => state);
}

export function assertProblem({ status, body }, expectedStatus, code, detail = /./) {
  assert.deepEqual([status, body.code], [expectedStatus, code], body.detail);
  assert.match(body.detail, detail);
}

// Everything that a platform and a game provider ask of Florin, from sign-in to the ledger entry.
// The two are normally different companies, so each has its own key.
/** @import {Settings} from 'florin-client' */
import { createHmac } from 'node:crypto';

import { Florin, ProblemError } from 'florin-client';

const { FLORIN_ENDPOINTS: endpoints = '', FLORIN_PLATFORM_KEY, FLORIN_PROVIDER_KEY = '' } = process.env;
const platform = new Florin({ endpoints, key: FLORIN_PLATFORM_KEY });
const provider = new Florin({ endpoints, key: FLORIN_PROVIDER_KEY });

const currency = 'PLAY';
const game = 'high-low';

/** What a right guess pays for each stake. */
export const PAYOUTS = new Map([['1', '2'], ['5', '10'], ['25', '50']]);

/**
 * The platform: creates the player, grants play money once, and opens a session. A real lobby
 * checks a password first.
 * @param {string} name
 * @param {Settings} trace
 */
export async function signIn(name, trace) {
  const player = `guest-${name}`;
  await platform.post('/v1/players', { body: { id: player }, ...trace }).catch((error) => {
    if (!(error instanceof ProblemError && error.code === 'already_exists')) throw error;
  });
  const deposit = { id: `welcome-${player}`, player, currency, amount: '500', gateway: 'play-money' };
  await platform.post('/v1/deposits', { body: deposit, ...trace });
  const session = { player, provider: 'dice', game, currency };
  return (await platform.post('/v1/sessions', { body: session, ...trace })).token;
}

/**
 * The provider: learns from the token who is playing.
 * @param {string} token
 * @param {Settings} trace
 */
export async function identify(token, trace) {
  const { player, session, balances } = await provider.post('/v1/authenticate', { body: { token }, ...trace });
  return { player, session: session.id, balance: balances.find((b) => b.currency === currency)?.available };
}

/**
 * The provider: takes the stake, rolls the die and pays. The ids and the die follow from `round`,
 * so playing a round again finishes it and moves no money twice.
 * @param {{player: string, session: string}} who
 * @param {{round: string, stake: string, high: boolean}} play
 * @param {Settings} trace
 */
export async function roll({ player, session }, { round, stake, high }, trace) {
  const common = { player, currency, game, round };
  const bet = await provider.post('/v1/bets', {
    body: { id: `${round}-${high ? 'high' : 'low'}`, ...common, session, amount: stake },
    ...trace,
  });
  const die = 1 + (createHmac('sha256', FLORIN_PROVIDER_KEY).update(bet.id).digest().readUInt32BE() % 6);
  const won = high === die > 3;
  const win = await provider.post('/v1/wins', {
    body: { id: `${bet.id}-win`, ...common, bet: bet.id, amount: (won && PAYOUTS.get(stake)) || '0' },
    ...trace,
  });
  await provider.post('/v1/rounds/{round}/close', {
    path: { round },
    body: { id: `${round}-close`, player },
    ...trace,
  });
  return { die, won, paid: win.amount, balance: win.available_now ?? win.available };
}

/**
 * The platform: reads what the round left in the ledger.
 * @param {string} player
 * @param {string} round
 * @param {Settings} trace
 */
export async function entriesOf(player, round, trace) {
  const query = { player, provider: 'dice' };
  return (await platform.get('/v1/rounds/{round}', { path: { round }, query, ...trace })).transactions;
}

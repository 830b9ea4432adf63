// A sidecar: translates a sportsbook's wallet protocol into plays. It stores nothing, so any number
// of copies can run. docs/integrating/sidecar.md describes the protocol.
/** @import {IncomingMessage} from 'node:http' */
/** @import {Schemas} from 'florin-client' */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { createServer } from 'node:http';

import { Florin, ProblemError } from 'florin-client';

const BODY_BYTES_MAX = 16 * 1024;
const REVISIONS_MAX = 64; // a play has at most 64 steps

const { FLORIN_ENDPOINTS: endpoints = '', SPORTSBOOK_KEY: key, SPORTSBOOK_SECRET: secret = '' } = process.env;
if (!key || secret.length < 16) {
  console.error('Set SPORTSBOOK_KEY to a provider key, and SPORTSBOOK_SECRET to at least 16 characters.');
  process.exit(2);
}
// The sportsbook waits 5 seconds for a response.
const florin = new Florin({ endpoints, key, deadlineMs: 4000, attemptMs: 2000 });

class BadRequest extends Error {}

/** @typedef {Record<string, unknown>} Message */

/** @type {(message: Message, name: string) => string} */
function text(message, name) {
  const value = message[name];
  if (typeof value !== 'string' || value === '') throw new BadRequest(`${name}: expected a string`);
  return value;
}

/** @param {Message} message */
function revisionOf({ revision }) {
  if (Number.isInteger(revision) && Number(revision) >= 1 && Number(revision) <= REVISIONS_MAX) return Number(revision);
  throw new BadRequest(`revision: expected a whole number from 1 to ${REVISIONS_MAX}`);
}

/** @type {(message: Message, more: Omit<Schemas['Play'], 'player' | 'currency'>) => Promise<object>} */
async function play(message, more) {
  const wallet = { player: text(message, 'player'), currency: text(message, 'currency') };
  const body = { ...wallet, round: text(message, 'ticket'), game: 'sports', ...more };
  return { balance: (await florin.post('/v1/plays', { body })).playable };
}

/**
 * Books one result of a ticket, and rolls back every earlier revision. A rollback that comes first
 * leaves a tombstone, so the highest revision stands in whatever order the messages arrive.
 * @param {Message} message
 * @param {number} revision
 * @param {string} [payout] none: the ticket is void, and its stake is returned
 */
async function result(message, revision, payout) {
  const ticket = text(message, 'ticket');
  const [bet, id] = [`bet:${ticket}`, `result:${revision}:${ticket}`];
  /** @type {Schemas['PlayStep'][]} */
  const steps = [];
  // Newest first: after a restore, Florin lists a waiting play under the id of its first step.
  for (let n = revision - 1; n >= 1; n--) {
    steps.push({ type: 'rollback', id: `undo:${n}:${ticket}`, original: `result:${n}:${ticket}` });
  }
  steps.push(payout ? { type: 'win', id, bet, amount: payout } : { type: 'rollback', id, original: bet });
  return play(message, { steps, close_round: true }).catch((error) => {
    if (!(error instanceof ProblemError && error.code === 'rolled_back')) throw error;
    return { balance: error.problem.playable }; // a later revision has replaced this one
  });
}

/** @type {Map<string, (message: Message) => Promise<object>>} */
const routes = new Map(Object.entries({
  async '/balance'(m) {
    const { balances } = await florin.get('/v1/players/{player}/balances', { path: { player: text(m, 'player') } });
    const funds = balances.find(({ currency }) => currency === text(m, 'currency'));
    return { balance: funds?.playable ?? funds?.available ?? '0' };
  },
  '/place': (m) => play(m, {
    token: text(m, 'token'),
    steps: [{ type: 'bet', id: `bet:${text(m, 'ticket')}`, amount: text(m, 'stake') }],
  }),
  '/cashout': (m) => result(m, 1, text(m, 'payout')),
  '/settle': (m) => result(m, 1, text(m, 'payout')),
  '/void': (m) => result(m, revisionOf(m)),
  '/resettle': (m) => result(m, revisionOf(m), text(m, 'payout')),
}));

/**
 * The signature covers the path, or a settlement could be replayed as a void.
 * @type {(request: IncomingMessage, body: Buffer) => boolean}
 */
function isSigned({ url, headers }, body) {
  const expected = createHmac('sha256', secret).update(`${url}\n`).update(body).digest();
  const given = Buffer.from(String(headers['x-signature']), 'hex');
  return given.length === expected.length && timingSafeEqual(given, expected);
}

/** @type {(request: IncomingMessage) => Promise<[number, object]>} */
async function serve(request) {
  const route = request.method === 'POST' && routes.get(request.url ?? '');
  if (!route) return [404, { error: 'not_found' }];
  const chunks = [];
  let bytes = 0;
  // A chunked body states no length. Leaving the loop early would close the socket before the 413.
  for await (const chunk of request) {
    bytes += chunk.length;
    if (bytes <= BODY_BYTES_MAX) chunks.push(chunk);
  }
  if (bytes > BODY_BYTES_MAX) return [413, { error: 'too_large' }];
  const body = Buffer.concat(chunks);
  if (!isSigned(request, body)) return [401, { error: 'bad_signature' }];
  return [200, await route(JSON.parse(body.toString()) ?? {})];
}

/**
 * Only a final rejection may look final. After any other error the money may have moved, or is
 * still owed, so the sportsbook must send the message again.
 * @type {(error: Error) => [number, object]}
 */
function failure(error) {
  if (error instanceof BadRequest || error instanceof SyntaxError) {
    return [400, { error: 'malformed', detail: error.message }];
  }
  // These two codes come from a proxy, or from a node that is too old to have the route.
  if (error instanceof ProblemError && !error.problem.retry && !['http_error', 'not_found'].includes(error.code)) {
    return [422, { error: error.code, balance: error.problem.playable }];
  }
  console.error(error.message);
  return [503, { error: 'retry' }];
}

const server = createServer(async (request, response) => {
  const [status, body] = await serve(request).catch(failure);
  response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body));
});
server.listen(Number(process.env.SPORTSBOOK_PORT ?? 0), '127.0.0.1', () => {
  console.log(`http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}`);
});

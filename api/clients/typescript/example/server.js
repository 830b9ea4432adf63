// Serves the lobby on loopback. The keys stay in this process; the browser gets a session token.
/** @import {IncomingMessage} from 'node:http' */
/** @import {AddressInfo} from 'node:net' */
/** @import {Attempt, Settings} from 'florin-client' */
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

import { ProblemError } from 'florin-client';

import { entriesOf, identify, PAYOUTS, roll, signIn } from './casino.js';
import { endpoints, killLeader, restart, states } from './nodes.js';

const BODY_MAX_BYTES = 1024;
const FILES = new Map([
  ['/', ['index.html', 'text/html']],
  ['/lobby.css', ['lobby.css', 'text/css']],
  ['/lobby.js', ['lobby.js', 'text/javascript']],
]);

/**
 * @param {unknown} condition
 * @param {string} title
 * @returns {asserts condition}
 */
function expect(condition, title) {
  if (!condition) throw new ProblemError({ status: 400, code: 'malformed', title });
}

/** @type {Record<string, (body: Record<string, unknown>, trace: Settings) => Promise<object>>} */
const ACTIONS = {
  async '/sign-in'({ name }, trace) {
    const valid = typeof name === 'string' && /^\P{Cc}{1,24}$/u.test(name.trim());
    expect(valid, 'Enter a name of 1 to 24 characters.');
    const token = await signIn(name.trim(), trace);
    return { token, ...(await identify(token, trace)) };
  },
  async '/roll'({ token, round, stake, high }, trace) {
    expect(typeof token === 'string', 'Sign in first.');
    expect(typeof round === 'string' && /^\w{1,32}$/.test(round), 'The round needs an id.');
    expect(typeof stake === 'string' && PAYOUTS.has(stake), 'The stake is 1, 5 or 25.');
    const who = await identify(token, trace);
    const result = await roll(who, { round, stake, high: high === true }, trace);
    return { ...result, entries: await entriesOf(who.player, round, trace) };
  },
  async '/kill-leader'() {
    expect(await killLeader(), 'Wait until all three nodes serve.');
    return {};
  },
  '/restart': () => restart().then(() => ({})),
  '/nodes': async () => ({ nodes: await states() }),
};

/** @param {Attempt} attempt */
const shown = ({ endpoint, error, result, ...call }) => ({
  ...call,
  node: endpoints.indexOf(endpoint) + 1,
  result: error instanceof ProblemError ? error.problem : (result ?? error?.message),
});

/** @param {IncomingMessage} request */
async function act(request) {
  /** @type {object[]} */
  const calls = [];
  try {
    expect(Number(request.headers['content-length']) <= BODY_MAX_BYTES, 'The request is too long.');
    const body = await json(request).catch(() => null);
    expect(body instanceof Object, 'The request must be a JSON object.');
    const trace = { onAttempt: (/** @type {Attempt} */ attempt) => calls.push(shown(attempt)) };
    return { ...(await ACTIONS[request.url ?? '']({ ...body }, trace)), calls };
  } catch (error) {
    const final = error instanceof ProblemError;
    return { error: final ? error.problem.title : String(error), final, calls };
  }
}

const server = createServer(async (request, response) => {
  const { method, url = '', headers: { host = '', origin } } = request;
  /** @type {(status: number, type: string, body: string | Buffer) => unknown} */
  const reply = (status, type, body) => response.writeHead(status, {
    'Content-Type': `${type}; charset=utf-8`,
    'Content-Security-Policy': "default-src 'self'; img-src data:; frame-ancestors 'none'",
  }).end(body);
  const [file, type] = FILES.get(url) ?? [];

  // Any web page can make a browser send requests to loopback, also under a name of its own.
  if (!/^(127\.0\.0\.1|localhost)(:\d+)?$/.test(host) || (method === 'POST' && origin !== `http://${host}`)) {
    reply(403, 'text/plain', 'Only the lobby\'s own page may call it.\n');
  } else if (method === 'GET' && file) {
    reply(200, type, await readFile(new URL(`web/${file}`, import.meta.url)));
  } else if (method === 'POST' && Object.hasOwn(ACTIONS, url)) {
    reply(200, 'application/json', JSON.stringify(await act(request)));
  } else {
    reply(404, 'text/plain', 'There is no such page.\n');
  }
});

server.on('error', ({ message }) => {
  console.error(`florin: ${message}; choose another PORT`);
  process.exit(1);
});
server.listen(Number(process.env.PORT), '127.0.0.1', () => {
  const { port } = /** @type {AddressInfo} */ (server.address());
  console.log(`Play at http://127.0.0.1:${port}/   (Ctrl-C ends the lobby; 'make down' stops the nodes)`);
});

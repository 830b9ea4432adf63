// The base of the stand-in providers: servers on loopback that answer launches and game lists as
// the real services are understood to. They are not those services, and share no code with Florin.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';

/** Thrown by a stand-in to answer with an error. */
export class Refusal extends Error {
  constructor(status, body) {
    super(`HTTP ${status}`);
    Object.assign(this, { status, body });
  }
}

/**
 * A subclass defines `settings` (its launch credentials) and `answer(request)`, which checks the
 * request and returns the response's JSON. `client` plays the wallet protocol.
 */
export class StandIn {
  /** Every request: { method, path, query, headers, body, socket }. */
  requests = [];
  /** Every accepted launch: { fields, wallet, url }. A demo has no wallet. */
  launches = [];
  /** The ids in the game list. */
  games = ['slot-b', 'slot-a', 'slot-c'];
  /** If set, (request, response) => void answers instead. */
  fault = null;
  /** If set, it is awaited with the launch before that is answered. */
  onLaunch = null;

  constructor(client) {
    this.client = client;
  }

  /** `server` may be an https server. */
  async listen(server = createServer(), scheme = 'http') {
    this.server = server.on('request', (request, response) => this.#serve(request, response));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    this.url = `${scheme}://127.0.0.1:${server.address().port}`;
    return this;
  }

  /** Also creates the provider in Florin. */
  async start(settings, policies = { profile: 'strict' }) {
    if (!this.server) await this.listen();
    await this.client.create({ launch_url: this.url, ...this.settings, ...settings }, policies);
    return this;
  }

  stop() {
    this.server.close();
    this.server.closeAllConnections();
  }

  /** Records a launch and returns the game's URL. */
  async accept(fields, wallet) {
    const launch = { fields, wallet, url: `${this.url}/stand-in/play/${randomUUID()}` };
    this.launches.push(launch);
    await this.onLaunch?.(launch);
    return launch.url;
  }

  async #serve(incoming, response) {
    const { pathname: path, searchParams: query } = new URL(incoming.url, this.url);
    const { method, headers, socket } = incoming;
    const body = Buffer.concat(await incoming.toArray()).toString();
    const request = { method, path, query, headers, body, socket };
    this.requests.push(request);
    if (this.fault) return this.fault(request, response);
    let status = 200;
    let answer;
    try {
      answer = await this.answer(request);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      [status, answer] = [error.status, error.body];
    }
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(answer));
  }
}

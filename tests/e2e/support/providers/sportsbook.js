// Plays the sportsbook's side of the example sidecar, which it runs as a process.
import { spawn } from 'node:child_process';
import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';

import { ROOT } from '../cluster.js';
import { send } from '../http.js';
import { Client } from './client.js';

export class Sportsbook extends Client {
  dialect = { name: 'sportsbook' }; // only for the messages of shared tests

  /** The sidecar ends with the test's process. */
  async create({ endpoints } = {}, policies = {}) {
    const { cluster, id } = this;
    await cluster.ok('operator', 'POST', this.collection, { id, profile: 'strict', ...policies });
    this.key = await cluster.addKey(id, 'provider');
    const env = {
      FLORIN_ENDPOINTS: endpoints ?? cluster.nodes.map(({ url }) => url).join(),
      SPORTSBOOK_KEY: this.key,
      SPORTSBOOK_SECRET: this.secret,
    };
    const program = join(ROOT, 'api/clients/typescript/example/sportsbook.js');
    const child = spawn(process.execPath, [program], { env, stdio: ['ignore', 'pipe', 'ignore'] });
    process.once('exit', () => child.kill());
    const [line] = await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]);
    if (!Buffer.isBuffer(line)) throw new Error('The sidecar did not start. Run: make client');
    this.url = line.toString().trim();
    child.stdout.destroy();
    child.unref();
    return this;
  }

  attempt(route, fields, headers) {
    const body = typeof fields === 'string' ? fields : this.encode(fields);
    const signature = createHmac('sha256', this.secret).update(`/${route}\n${body}`).digest('hex');
    return send(this.url, 'POST', `/${route}`, { body, headers: { 'x-signature': signature, ...headers } });
  }

  isRetryable({ status }) {
    return status >= 500;
  }

  async call(route, { player, currency, token }, fields) {
    return (await this.post(route, { player, currency, token, ...fields })).body;
  }

  balance(wallet) {
    return this.call('balance', wallet);
  }
}

// The provider `studio` of `make demo`: a stand-in on loopback that lists games and issues free
// rounds. Its player begins to play them after a while, so that their wins reach the ledger.
//
//   node tests/demo/studio.js LOG_FILE      with the variables of run/demo.env
//
// It returns once the provider is registered. The stand-in runs on until the nodes stop, or until
// another run takes its place.
import { fork } from 'node:child_process';
import { randomInt, randomUUID } from 'node:crypto';
import { openSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

import { send } from '../e2e/support/http.js';
import { Slotegrator } from '../e2e/support/providers/slotegrator.js';
import { ROUNDS_STAND_INS } from '../e2e/support/stand-ins/free-rounds.js';

const { env } = process;
const PATH = '/v1/providers/studio';
const GAMES = { 'golden-reels': 'Golden Reels', 'lucky-lantern': 'Lucky Lantern', 'polar-fortune': 'Polar Fortune' };
const STAKES_CENTS = [20, 100]; // as the stand-in numbers them
const FIRST_ROUND_MS = Number(env.STUDIO_WAIT_MS ?? 15_000);
const SILENT_POLLS_MAX = 5;

/** What a provider's client needs of a cluster. */
const cluster = {
  running: env.FLORIN_ENDPOINTS.split(',').map((url) => ({ url })),

  /** The response of the first node that gives one, or undefined. */
  async request(role, method, path, body) {
    const key = env[`FLORIN_${role.toUpperCase()}_KEY`];
    for (const { url } of this.running) {
      const response = await send(url, method, path, { key, body }).catch(() => undefined);
      if (response) return response;
    }
    return undefined;
  },

  async ok(...request) {
    const response = await this.request(...request);
    if (!(response?.status < 300)) throw new Error(`${request[2]}: ${response?.text ?? 'no node answers'}`);
    return response.body;
  },
};

class Studio extends ROUNDS_STAND_INS.slotegrator {
  games = Object.keys(GAMES);

  afterIssue = ({ body }) => {
    const fields = new URLSearchParams(body);
    this.playAll(this.find(fields.get('freespin_id')), fields.get('game_uuid'), fields.get('currency')).catch(console.error);
  };

  async answer(request) {
    const answer = await super.answer(request);
    if (request.path === '/games') {
      answer.items = answer.items.map((game) => ({ ...game, name: GAMES[game.uuid], has_freespins: 1 }));
    }
    if (request.path !== '/freespins/bets') return answer;
    return { denominations: [], bets: [], total_bets: STAKES_CENTS.map((cents, id) => ({ bet_id: id, amount: cents / 100 })) };
  }

  async playAll(set, game, currency) {
    await sleep(FIRST_ROUND_MS);
    const wallet = await this.client.launch({ player: set.player, currency });
    for (let left = set.rounds; left > 0 && set.state === 'open'; left--) {
      const id = randomUUID();
      const round = { round_id: id, type: 'freespin', freespin_id: set.reference, game_uuid: game };
      const cents = set.cents * [0, 0, 1, 3][randomInt(4)];
      await this.client.bet(wallet, id, '0', round);
      await this.client.win(wallet, `win-${id}`, (cents / 100).toFixed(2), { ...round, finished: 1 });
      await sleep(1000);
    }
    if (set.state === 'open') set.state = 'played';
  }
}

async function serve() {
  const client = new Slotegrator(cluster, 'studio');
  const { url } = await new Studio(client).listen();
  await cluster.request('operator', 'POST', '/v1/providers', { id: client.id, profile: 'strict' });
  await client.update({ dialect: { ...client.dialect, launch_url: url, overlap_s: 0 } });
  process.send('registered');
  for (let silent = 0; silent < SILENT_POLLS_MAX; await sleep(1000)) {
    const response = await cluster.request('platform', 'GET', `${PATH}?consistency=stale`);
    if (response?.status === 401 || (response?.status === 200 && response.body.dialect.launch_url !== url)) break;
    silent = response ? 0 : silent + 1;
  }
  process.exit();
}

function detach(logFile) {
  const log = openSync(logFile, 'a');
  const child = fork(import.meta.filename, { detached: true, stdio: ['ignore', log, log, 'ipc'] });
  child.on('message', () => process.exit());
  child.on('exit', () => {
    console.error(`the provider of free rounds did not start; see ${logFile}`);
    process.exit(1);
  });
}

if (process.send) await serve();
else detach(process.argv[2]);

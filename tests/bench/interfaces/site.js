// A deployment with a history, one node a shard, and the servers around it that the cases need.
import { startReceiver, newSecret } from '../../e2e/events/publisher.js';
import { euros } from '../../e2e/staff/desk.js';
import { DAY_S, fakeClock } from '../../e2e/support/clock.js';
import { createCluster } from '../../e2e/support/cluster.js';
import { startIdentityProvider } from '../../e2e/support/identity.js';
import { startPostgres } from '../../e2e/support/postgres.js';
import { Adyen } from '../../e2e/support/providers/adyen.js';
import { Slotegrator } from '../../e2e/support/providers/slotegrator.js';
import { Beexar } from '../../e2e/support/providers/beexar.js';
import { Deployment } from '../../e2e/support/shards.js';
import { ROUNDS_STAND_INS } from '../../e2e/support/stand-ins/free-rounds.js';
import { Browser } from './browser.js';
import { DAYS, History } from './history.js';
import { Meter } from './meter.js';
import { SAMPLE } from './situations.js';
import { Trial } from './trial.js';

const BEGIN_S = (1 - DAYS) * DAY_S;
const dayOf = (offsetS) => new Date(Date.now() + offsetS * 1000).toISOString().slice(0, 10);

export class Site {
  /** What `{name}` stands for in every case. */
  values = {};
  #stops = [];
  #postgres;
  #browser;

  /** Call `stop` even if this fails. @param {import('./history.js').Shape} shape @param {number} shards */
  async start(shape, shards) {
    this.identity = this.#own(await startIdentityProvider({ groups: { audit: { role: 'auditor' } }, people: {} }));
    const options = { nodes: 1, config: { sso_file: this.identity.file } };
    this.home = await createCluster(options);
    this.deployment = this.#own(new Deployment(this.home, options));
    this.meter = new Meter(this.deployment, this.home.dir);
    await this.#bookHistory(shape, shards);
    // The restart ends the fake clock, which is slow, and leaves no work of the history pending.
    for (const node of this.deployment.nodes) await node.stop();
    await Promise.all(this.deployment.nodes.map((node) => Object.assign(node, { env: this.meter.env }).start().ready()));
    await this.#addCounterparts();
    const sample = new Trial(this, 'sample');
    await sample.prepare(SAMPLE);
    Object.assign(this.values, sample.values, await this.#positions());
    await this.indexed();
    await this.meter.calibrate();
  }

  /** The ids of the shards. */
  get shards() {
    return Object.keys(this.deployment.shards);
  }

  /** @template {{ stop: () => unknown }} T @param {T} part */
  #own(part) {
    this.#stops.push(part);
    return part;
  }

  async #bookHistory(shape, shards) {
    const { home, deployment } = this;
    const clocks = { home: fakeClock(home, BEGIN_S) };
    await home.start();
    await home.seed();
    for (let number = 2; number <= shards; number++) {
      const prepare = (cluster) => (clocks[`s${number}`] = fakeClock(cluster, BEGIN_S));
      await deployment.addShard(`s${number}`, await deployment.startCandidate({ prepare }));
    }
    // Requests go to the home shard, so those for the cases' players are passed on if there are two.
    const shard = this.shards.at(-1);
    for (const player of ['regular', 'heavy']) {
      await home.ok('platform', 'POST', '/v1/players', { id: player, shard });
      await home.ok('platform', 'POST', '/v1/imports/players', { existing: true, players: [{ id: player, currency: 'EUR', balance: '10000000' }] });
    }
    const history = new History(home, shape);
    await history.book((seconds) => Promise.all(Object.entries(clocks).map(([id, clock]) => clock.advance(seconds, id))));
    for (const [name, rows] of Object.entries(history.statements)) {
      home.write(`${name}.csv`, `id,type,player,currency,amount\n${rows.join('\n')}\n`);
      this.values[`${name}Rows`] = rows.length;
    }
    Object.assign(this.values, { shard, players: history.players, from: dayOf(BEGIN_S - DAY_S), yesterday: dayOf(-DAY_S), tomorrow: dayOf(DAY_S) });
  }

  /** The cases book through demo and card, so the statements of the history stay true. */
  async #addCounterparts() {
    const { home } = this;
    const post = (path, body) => home.ok('operator', 'POST', `/v1/${path}`, body);
    await home.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: euros('1000') });
    await post('gateways', { id: 'card' });
    await post('currencies', { code: 'USD', scale: 2 });
    await post('rule-sets', { id: 'strict' });
    await post('game-weights', { id: 'slots', default: 100 });
    await post('rates', { base: 'EUR', rates: Array.from({ length: DAYS + 2 }, (_, i) => ({ date: dayOf((1 - i) * DAY_S), currency: 'USD', rate: '1.1' })) });
    const keys = {
      card: { role: 'gateway' },
      agent: { role: 'platform', allowance: [] },
      boss: { role: 'platform', allowance: euros('100000') },
    };
    for (const [principal, rights] of Object.entries(keys)) home.keys[principal] = (await post('keys', { principal, ...rights })).credential;

    this.adyen = await new Adyen(home, 'adyen').create();
    this.acme = this.#own(await new ROUNDS_STAND_INS.beexar(new Beexar(home, 'acme')).start());
    this.#own(await new ROUNDS_STAND_INS.slotegrator(new Slotegrator(home, 'live')).start());
    const secret = newSecret();
    this.receiver = this.#own(await startReceiver(home.basePort + 20, secret));
    home.write('webhook.secret', secret);
    home.write('acme.secret', this.acme.client.secret);
    home.write('adyen.secret', this.adyen.secret);
    this.values.webhook = this.receiver.url;
  }

  async #positions() {
    const last = {};
    for (const shard of this.shards) last[shard] = (await this.home.ok('auditor', 'GET', `/v1/ledger/position?shard=${shard}`)).seq;
    return { last, entries: Object.values(last).reduce((sum, seq) => sum + seq) };
  }

  /** Waits until the reports have every entry, so that the next case does not pay for earlier ones. */
  indexed() {
    return this.home.ok('auditor', 'GET', `/v1/reports/payments?from=${this.values.yesterday}`);
  }

  /** Started at its first use, as is the browser. */
  async postgres() {
    return (this.#postgres ??= this.#own(await startPostgres()));
  }

  /** @returns {Promise<Browser>} */
  async browser() {
    return (this.#browser ??= await this.#own(new Browser()).start(this.home.nodes[0]));
  }

  async stop() {
    await Promise.all(this.#stops.map((part) => part.stop()));
  }
}

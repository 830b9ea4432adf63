// Real outages on two shards must raise the shipped alerts, and honest traffic must page nobody.
//
// Time is stretched: in each tick every party sends real requests and every target is scraped, and the
// tick counts as 30 s. Each outage has a party of its own, and SEED draws which of them begin together.
// A node's own four minutes are not stretched, so a unit test has those.
//
// Latencies and disks are left out of the recording, because they would measure the test's machine.
//
// PARTS=partial,routes runs only those parts:
//   outages  providers, gateways and platforms that fail wholly
//   honest   traffic that must page nobody
//   partial  failures of the platform, of a part of a flow and of bulk jobs, and honest traffic like them
//   routes   the outages that routes.js generates
//   hosts    the checks of exporters, publishers, the proxy, sign-on and an upgrade
// ROUTES=Withdrawal limits the part `routes` to the operations whose names match.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { newSecret, startReceiver } from '../events/publisher.js';
import { BUILD } from '../support/cluster.js';
import { send } from '../support/http.js';
import { startIdentityProvider } from '../support/identity.js';
import { startPostgres } from '../support/postgres.js';
import { startShards } from '../support/shards.js';
import { seededRandom, waitFor } from '../support/util.js';
import { addHonestTraffic } from './honest.js';
import { addOutages } from './outages.js';
import { addPartialOutages } from './partial.js';
import { evaluate, Recording, TICK_S, TICKS_PER_MINUTE } from './prometheus.js';
import { addRouteOutages } from './routes.js';
import { createSenders, metricsOf } from './senders.js';

/** The minute at which each phase begins. In the last one, only gateways and games are back. */
const AT = { day: 0, night: 20, morning: 28, outages: 40, firewall: 68, end: 80 };
/** The minutes after AT.outages at which a party's outage may begin. */
const DELAYS = [0, 4, 10];
const NIGHT_SHARE = 0.25;
/** With more connections than threads, a node closes idle ones. */
const PARTIES_AT_ONCE = 24;
const ALL_PARTS = ['outages', 'honest', 'partial', 'routes', 'hosts'];
const PARTS = process.env.PARTS?.split(',') ?? ALL_PARTS;
assert.deepEqual(PARTS.filter((part) => !ALL_PARTS.includes(part)), [], `the parts are ${ALL_PARTS}`);
const has = (part) => PARTS.includes(part);
const needs = (part) => ({ skip: !has(part) && `PARTS lacks ${part}` });

const [idp, postgres] = await Promise.all([
  startIdentityProvider({ groups: { audit: { role: 'auditor' } }, people: { anna: ['audit'] } }),
  startPostgres(),
]);
const site = await startShards(2, { config: { sso_file: idp.file, http_threads: 96 } });
const { home, s2 } = site.shards;
const secret = newSecret();
const receivers = await Promise.all([20, 21].map((offset) => startReceiver(home.basePort + offset, secret)));
const random = seededRandom(process.env.SEED ?? 1);
const parties = [];
function add(id, rate, send, more = {}) {
  const together = parties.find((party) => party.id === id || (more.apart && party.apart === more.apart));
  parties.push({ id, rate, send, ...more, begins: together?.begins ?? AT.outages + (more.isBrief ? 0 : random.pick(DELAYS)) });
}
const senders = await createSenders(site);
if (has('honest')) await addHonestTraffic(senders, add, site);
const standIns = [has('outages') && await addOutages(senders, add, site)];
if (has('partial')) await addPartialOutages(senders, add, site);
standIns.push(has('routes') && await addRouteOutages(senders, add, site, RegExp(process.env.ROUTES ?? '.')));
const { client: tested } = await senders.game('tested', 'beexar');
const children = [];
after(async () => {
  for (const child of children) child.kill('SIGKILL');
  for (const stop of standIns.filter(Boolean)) stop();
  await Promise.all([idp.stop(), postgres.stop(), site.stop(), ...receivers.map((receiver) => receiver.stop())]);
});

function launch(program, ...args) {
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', program, ...args], { cwd: home.dir, env: home.env, stdio: 'ignore' });
  child.exited = once(child, 'exit');
  child.end = () => (child.kill('SIGKILL'), child.exited);
  children.push(child);
  return child;
}

// Exporters and publishers. Each stands for a host whose node exporter serves the process's file.
const hosts = {};
function follow(host, file, ...args) {
  const child = launch(join(BUILD, 'florinctl'), ...args, '--follow');
  const read = () => (existsSync(home.path(file)) ? readFileSync(home.path(file), 'utf8') : '');
  const positions = () => [...read().matchAll(/_timestamp_seconds\{.*\} (\d+)/g)].map(([, at]) => Number(at));
  const passes = (unixS) => waitFor(`${host} to catch up`, () => child.exitCode !== null || positions().filter((at) => at >= unixS).length === 2);
  hosts[host] = { child, read, passes, isUp: true };
}
const publish = (host, name, receiver) => follow(host, `${name}/publish.prom`, 'publish', name, '--webhook', receiver.url,
  '--secret-file', home.write('hook.secret', secret), '--type', 'player.*', '--since', 'now');
const exportAs = (host, name) => follow(host, `${name}.prom`, 'export', '--schema', name, '--metrics-file', `${name}.prom`,
  '--postgres', postgres.urlOf(name, 'right'));

publish('host-1', 'healthy', receivers[0]);
publish('host-2', 'refused', receivers[1]);
publish('host-3', 'dead', receivers[0]);
publish('host-4', 'moving', receivers[0]);
for (const name of ['locked', 'warehouse']) await postgres.addUser(name, 'right');
exportAs('host-5', 'locked');
exportAs('host-6', 'warehouse');

const proxyAddress = `127.0.0.1:${home.basePort + 22}`;
const proxy = launch('/usr/sbin/haproxy', '-db', '-f', home.write('haproxy.cfg',
  `global\n maxconn 20\ndefaults\n mode http\n timeout client 90s\nfrontend metrics\n bind ${proxyAddress}\n http-request use-service prometheus-exporter\n`));
const scrapeProxy = () => send(`http://${proxyAddress}`, 'GET', '/haproxy-metrics').then(({ text }) => text, () => null);

const recording = new Recording();
/** When each process was first seen, by its node and its real start. */
const starts = new Map();
/** The real time of the outages' start. A position that has passed it counts as current. */
let brokenAtS = 0;

let nodeWithoutReports;

/** A healthy node indexes its reports in real time, which is too slow for stretched time. */
const scrapeNode = (node) => waitFor('the metrics', async () => {
  const text = await metricsOf(node);
  return /^florin_up 1/m.test(text) && (node === nodeWithoutReports ? text : text.replace(/^florin_reports_seq .*/m, ''));
});

async function scrape() {
  const nowS = recording.ticks * TICK_S;
  await Promise.all(site.nodes.map(async (node) => {
    const instance = `${node.cluster === home ? 'home' : 's2'}-${node.id}`;
    const text = node.process && await scrapeNode(node);
    recording.add({ job: 'florin', cluster: instance.split('-')[0], instance }, text, (unixS) => {
      if (!starts.has(instance + unixS)) starts.set(instance + unixS, nowS);
      return starts.get(instance + unixS);
    });
  }));
  recording.add({ job: 'florin-haproxy', instance: 'proxy-1' }, await scrapeProxy());
  for (const [instance, { isUp, read }] of Object.entries(hosts)) {
    recording.add({ job: 'node', instance }, isUp ? read() : null, (unixS) => (unixS >= brokenAtS ? nowS : AT.outages * 60));
  }
  recording.ticks++;
}

function shareOf(party, phase) {
  if (party.isBrief && (phase === 'day' || recording.ticks > (party.begins + 20) * TICKS_PER_MINUTE)) return 0;
  if (phase === 'firewall') return party.isCasino ? 1 : 0;
  const when = recording.ticks < party.begins * TICKS_PER_MINUTE ? 'before' : 'during';
  if ((party.when ?? when) !== when || !(party.phases?.includes(phase) ?? true)) return 0;
  return phase === 'night' && !party.allNight ? NIGHT_SHARE : 1;
}

/** `meanwhile(tick)` runs before each tick's requests. */
async function play(phase, until, meanwhile) {
  for (let tick = 0; recording.ticks < until * TICKS_PER_MINUTE; tick++) {
    await meanwhile?.(tick);
    await Promise.all(parties.map((party) => recording.ticks === party.begins * TICKS_PER_MINUTE && party.fail?.()));
    const waiting = parties.values();
    await Promise.all(Array.from({ length: PARTIES_AT_ONCE }, async () => {
      for (const party of waiting) {
        const due = (party.owed ?? 0) + (shareOf(party, phase) * party.rate) / (5 * TICKS_PER_MINUTE);
        party.owed = due % 1;
        if (due >= 1) await party.send(Math.floor(due));
      }
    }));
    await scrape();
  }
}

/** Each node of the home shard misses one scrape. */
async function restartInTurn(tick) {
  const node = home.nodes[Math.floor(tick / 4)];
  if (tick % 4 === 0) await node?.stop();
  if (tick % 4 === 1) await node?.start().ready();
}

async function breakReports(node) {
  nodeWithoutReports = node;
  await node.stop();
  rmSync(join(node.dataDir, 'reports'), { recursive: true });
  mkdirSync(join(node.dataDir, 'reports/reports.db'), { recursive: true });
  await node.start().ready();
}

async function beginOutages() {
  idp.intercept = (_, response) => response.writeHead(503).end();
  await Promise.all([proxy.end(), receivers[1].stop(), postgres.changePassword('locked', 'other')]);
  for (const host of [hosts['host-3'], hosts['host-4']]) {
    await host.child.end();
    host.isUp = false;
  }
  publish('host-7', 'moving', receivers[0]);
  await breakReports(s2.nodes[2]);
  await Promise.all([site.addPlayer('carol', 'home', '1'), site.addPlayer('dave', 's2', '1')]);
  await sleep(1000 - (Date.now() % 1000)); // positions are whole seconds
  brokenAtS = Math.floor(Date.now() / 1000);
  await Promise.all(['host-1', 'host-6', 'host-7'].map((host) => hosts[host].passes(brokenAtS)));
}

await Promise.all([waitFor('HAProxy', scrapeProxy), idp.link(home, 'anna', 'anna', 'auditor'), ...Object.values(hosts).map(({ passes }) => passes(1))]);
await play('day', AT.night, (tick) => tick === 10 && home.ctlOk('provider', 'test', 'tested', '--secret', tested.secret));
await play('night', AT.morning);
await play('morning', AT.outages - 1, restartInTurn);
await play('morning', AT.outages, () => idp.signOn(home.nodes[0].url, 'anna'));
await Promise.all(parties.map((party) => party.ready?.()));
await beginOutages();
await play('outages', AT.firewall, () => send(home.nodes[0].url, 'POST', '/v1/sso/start', { body: { redirect_uri: 'http://127.0.0.1/console/' } }));
await play('firewall', AT.end);

const aparts = new Map(parties.map((party) => [party.id, party.apart]));
const apartOf = (series) => aparts.get(/\b(?:principal|provider)="(.*?)"/.exec(series)?.[1]);

/** The alerts about the parties with this `apart`. Those without one have all other alerts too. */
async function alertsOf(apart) {
  const isKept = (series) => apartOf(series) === apart || /^(up|florin_(up|build_info|principals_failing))\{/.test(series);
  const raised = await evaluate(recording.filter(isKept).input(), AT.end);
  return raised.filter(({ principal, provider }) => !apart || (principal ?? provider));
}

const alerts = (await Array.fromAsync(new Set([undefined, ...parties.map((party) => party.apart)]), alertsOf)).flat();
const having = (labels, list = alerts) => list.filter((alert) => Object.entries(labels).every(([name, value]) => alert[name] === value));
const about = (id) => alerts.filter(({ principal, provider }) => (principal ?? provider) === id);
const before = (minute, list) => list.filter((alert) => alert.minute < minute);

function assertRaised(t, list, [alertname, severity, minutes], from = AT.outages) {
  const [first] = having(alertname ? { alertname, severity } : {}, list).sort((a, b) => a.minute - b.minute);
  assert.ok(first?.minute >= from && first.minute <= from + minutes, `expected ${alertname ?? 'an alert'}, and got ${JSON.stringify(list)}`);
  t.diagnostic(`${first.alertname} ${first.severity} after ${first.minute - from} minutes`);
}

const failing = parties.filter((party) => party.raises);
for (const { id, raises, begins, labels, unexpected = [] } of failing) {
  test(`the outage of ${id} raises ${raises[0] ?? 'an alert'}`, (t) => {
    assert.deepEqual([...unexpected], [], 'requests that were meant to succeed');
    assertRaised(t, labels ? having(labels) : about(id), raises, begins);
  });
}

for (const [outage, labels, raises] of [
  ['sign-on is down', { cluster: 'home' }, ['FlorinSignOnFailing', 'warn', 15]],
  ["the export's password is wrong", { export: 'locked' }, ['FlorinExportLagging', 'warn', 9]],
  ["the publisher's receiver fails", { publisher: 'refused' }, ['FlorinPublisherLagging', 'page', 6]],
  ["the publisher's host is dead", { publisher: 'dead' }, ['FlorinPublisherLagging', 'page', 6]],
  ['HAProxy is down', { instance: 'proxy-1' }, ['FlorinProxyDown', 'page', 1]],
  ['the reports lag', { instance: 's2-3' }, ['FlorinReportsLagging', 'warn', 16]],
]) {
  test(`${outage}, which raises ${raises[0]}`, needs('hosts'), (t) => assertRaised(t, having(labels), raises));
}

test('a firewall that stops all providers pages for the busy one, and for all together', needs('honest'), (t) => {
  for (const list of [about('steady'), having({ role: 'provider', principal: undefined })]) {
    assertRaised(t, list, ['FlorinPrincipalStopped', 'page', 11], AT.firewall);
  }
});

test('a node or a shard that is not scraped raises FlorinUnwatched', needs('hosts'), async (t) => {
  for (const [missing, labels] of [['instance="home-2"', { cluster: 'home' }], ['cluster="s2"', { remote_shard: 's2' }]]) {
    const raised = await evaluate(recording.filter((series, minute) => minute < 8 && !series.includes(missing)).input(), 7);
    assertRaised(t, having(labels, raised), ['FlorinUnwatched', 'warn', 6], 0);
  }
  assert.deepEqual(having({ alertname: 'FlorinUnwatched' }), []);
});

test('a day, a night and a rolling restart page nobody, in a site without history', () => {
  assert.deepEqual(before(AT.outages, having({ severity: 'page' })), []);
  assert.deepEqual(before(AT.outages, alerts).filter(({ alertname }) => /Principal|Flow|Bulk|Allowance|Lagging|SignOn/.test(alertname)), []);
});

test('a dialect that answers 500 to ask for a retry is no internal error', needs('outages'), () => {
  assert.ok([...recording.series.keys()].some((series) => /route="\/p\/.*status="500"/.test(series)));
  assert.deepEqual(having({ alertname: 'FlorinInternalErrors' }), []);
});

for (const id of new Set(['tested', ...parties.map((party) => party.id)].filter((name) => !failing.some((party) => party.id === name)))) {
  const warns = parties.find((party) => party.id === id && party.warns)?.warns ?? [];
  test(`${id} ${warns.length > 0 ? 'only warns' : 'raises nothing'}`, () => {
    const raised = new Set(before(AT.firewall, about(id)).map(({ alertname, severity }) => `${alertname} ${severity}`));
    assert.deepEqual(raised, new Set(warns.map((name) => `${name} warn`)));
  });
}

test('a healthy export and publisher, and a publisher that has moved, raise nothing', () => {
  assert.deepEqual([{ export: 'warehouse' }, { publisher: 'healthy' }, { publisher: 'moving' }].flatMap((labels) => having(labels)), []);
});

test('an upgrade from 1.2.0, and going back to it, raise nothing', needs('hosts'), async () => {
  // One node after another: the upgrade begins in minute 2, and the way back in minute 32.
  const isUpgraded = (series, minute) => {
    const [, shard, node] = /instance="(home|s2)-(\d)"/.exec(series);
    const delay = (Number(node) + (shard === 's2' ? 3 : 0)) / 2;
    return minute >= 2 + delay && minute < 32 + delay;
  };
  const isNew = (series) => /^florin_(bookings_total|flow_transactions_total|principals?_(failing|streak)|protection_\w+|held_win_\w+)\{/.test(series);
  const mixed = recording.filter((series, minute) => apartOf(series) === undefined && (!isNew(series) || isUpgraded(series, minute)));
  const raised = await evaluate(mixed.input(), AT.outages + 16);
  assert.deepEqual(raised.filter(({ alertname }) => /Principal/.test(alertname)), []);
});

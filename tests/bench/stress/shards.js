// Cases in which another shard is frozen or flooded, or its second site is frozen.
import { fakeDisks } from '../../e2e/support/disk.js';
import { inMs, openLoop } from './client.js';
import { startBehindProxies } from './haproxy.js';
import { addNoisyProvider, listed } from './neighbours.js';
import { asBeforeMs, total } from './trial.js';

/** @typedef {import('./trial.js').Trial} Trial */

const REMOTE_PLAYERS = Array.from({ length: 20 }, (_, i) => `remote${i}`);

/** @param {Trial} trial @param {(cluster: object) => unknown} [prepare] Runs before the shard's nodes start. */
async function addShard({ site }, prepare) {
  const shard = await site.addShard('s2', await site.startCandidate({ prepare }));
  for (const player of REMOTE_PLAYERS) await site.addPlayer(player, 's2', '1000000');
  return shard;
}

/** @param {Trial} trial */
async function hungShard(trial) {
  const { newClient } = await startBehindProxies(trial);
  const shard = await addShard(trial);
  const load = { ...trial.load([], 100), targets: newClient(4) };
  const doomed = { ...load, targets: newClient(Infinity), players: REMOTE_PLAYERS };
  await openLoop({ ...doomed, rate: 20 }, 2); // fills the placement caches
  await trial.runHealthy(load);
  trial.freeze(shard.nodes);
  const [lost] = await Promise.all([openLoop(doomed, trial.seconds), trial.runSick(load)]);
  trial.checkAllServed();
  trial.checkP99(asBeforeMs(trial.healthy));
  trial.note(`the hung shard's bets: ${lost.statuses}`);
  trial.noteLog(/\bs2\b/);
}

/** @param {Trial} trial */
async function frozenStandbys(trial) {
  const home = await trial.start({ nodes: 1 });
  const shard = await addShard(trial);
  const standbys = [shard.newNode(), shard.newNode(), shard.newNode()];
  for (const node of standbys) {
    await node.format('--join');
    node.start();
    await shard.ctlOk('cluster', 'add', node.id, node.peerAddress, '--shard', 's2');
    await node.ready();
  }
  await home.ctlOk('shard', 'endpoints', 's2', shard.nodes.map(({ url }) => url).join(','));
  const load = { ...trial.load(home.nodes), players: REMOTE_PLAYERS };
  await openLoop(load, 3); // the home shard's probes learn the new members' roles
  const before = await total(standbys, 'florin_forwarded_total');
  await trial.runHealthy(load);
  const detours = (await total(standbys, 'florin_forwarded_total')) - before;
  trial.freeze(standbys);
  await trial.runSick(load);
  trial.check(detours === 0, `${detours} bets went through a standby while all was healthy`, 'none');
  trial.checkAllServed();
  trial.noteLog(new RegExp(standbys.flatMap(({ id, port }) => [`(peer|node)[= ]${id}\\b`, `:${port}\\b`]).join('|')));
}

/** The flood comes through the node that has the measured bets, and so shares their calls. @param {Trial} trial */
async function floodedShard(trial) {
  const QUIET_PROVIDERS = 5;
  const home = await trial.start({ nodes: 1 });
  let disks;
  const shard = await addShard(trial, (cluster) => (disks = fakeDisks(cluster)));
  const keys = [];
  for (let i = 0; i < QUIET_PROVIDERS; i++) {
    await home.ctlOk('provider', 'add', `quiet${i}`, '--require-session', 'no');
    keys.push(await home.addKey(`quiet${i}`, 'provider'));
  }
  const noisy = { ...(await addNoisyProvider(home.nodes)), players: REMOTE_PLAYERS };
  const load = { ...trial.load(home.nodes, 50), key: keys, players: REMOTE_PLAYERS };
  for (const node of shard.nodes) disks.slow(node, 100);
  await trial.runHealthy(load);
  const stopForwarded = await trial.neighbour('singles', { ...noisy, connections: 200 });
  const stopDirect = await trial.neighbour('singles', { ...noisy, connections: 240, ports: shard.nodes.map(({ port }) => port) });
  await trial.runSick(load);
  trial.checkAllServed();
  trial.note(`median ${inMs(trial.sick.medianMs)}, p99 ${inMs(trial.sick.p99Ms)}`);
  trial.note(`the flood through the home shard: ${listed(await stopForwarded())}`);
  trial.note(`the flood at the shard's own nodes: ${listed(await stopDirect())}`);
}

/** @type {import('./trial.js').Case[]} */
export const SHARD_CASES = [
  { name: 'shard-hangs', title: 'one of two shards hangs, behind HAProxy', run: hungShard },
  { name: 'shard-flooded', title: "another shard's syncs take 100 ms, and one provider floods it", run: floodedShard },
  { name: 'standby-freezes', title: "a shard's three standbys freeze", run: frozenStandbys },
];

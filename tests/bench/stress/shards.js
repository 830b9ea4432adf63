// Cases in which another shard, or a shard's second site, is frozen.
import { openLoop } from './client.js';
import { startBehindProxies } from './haproxy.js';
import { asBeforeMs, total } from './trial.js';

/** @typedef {import('./trial.js').Trial} Trial */

const REMOTE_PLAYERS = Array.from({ length: 20 }, (_, i) => `remote${i}`);

/** @param {Trial} trial */
async function addShard({ site }) {
  const shard = await site.addShard('s2');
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

/** @type {import('./trial.js').Case[]} */
export const SHARD_CASES = [
  { name: 'shard-hangs', title: 'one of two shards hangs, behind HAProxy', run: hungShard },
  { name: 'standby-freezes', title: "a shard's three standbys freeze", run: frozenStandbys },
];

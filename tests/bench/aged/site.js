// Three standbys take over from a killed copy of the ledger's node, from cold disks. The second run
// has a full hold for a dead member, and ten bets that only the killed node has.
// The disk needs room for four more copies of the store and of the hold.
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { fillLog, metric } from '../../e2e/support/log.js';
import { addStandbys, hostOf, isReplay, recordRuns, siteOf } from '../../e2e/support/site.js';
import { waitFor } from '../../e2e/support/util.js';
import { timed } from '../reports/support.js';
import { evict } from './cache.js';
import { DAY_MS, SINGLE, must } from './ledger.js';

const HOLD_MIB = Number(process.env.HOLD_MIB || 1024);
// A hold is released once it exceeds its limit, and the last bets come on top of it.
const SPARE_MIB = 512;
const [TAIL_SECONDS, GAP_BETS] = [3, 10];

/** @typedef {(name: string, value: number) => void} Note */

/** @type {(work: () => Promise<unknown>) => Promise<number>} */
const secondsOf = async (work) => (await timed(work))[0] / 1000;

/** Adds a member that never starts, and fills the hold for it. @param {object} ledger */
async function fillHold(ledger) {
  const { cluster, node } = ledger;
  const dead = cluster.newNode();
  const held = () => metric(node, `florin_peer_held_log_bytes\\{peer="${dead.id}"\\}`);
  const written = () => metric(node, 'florin_log_bytes_written_total');
  await cluster.ok('operator', 'POST', '/v1/cluster/members', { id: dead.id, address: dead.peerAddress });
  cluster.nodes.pop();
  await cluster.addPlayer('alice', '100');
  const before = await written();
  while ((await written()) - before < HOLD_MIB * 2 ** 20) await fillLog(cluster, 8);
  // Small entries take the place of the large ones in raft_trailing, and a stop makes a checkpoint.
  for (let i = 0; i < node.config.raft_trailing; i++) await ledger.send(SINGLE, TAIL_SECONDS, 1);
  await node.stop();
  await node.start().ready();
  await waitFor('the hold', async () => (await held()) >= 0.95 * HOLD_MIB * 2 ** 20);
}

/** Leaves the voter killed, and the standbys running. @param {object} ledger @param {object[]} standbys @param {boolean} holds */
async function loseVoter(ledger, standbys, holds) {
  const { cluster, node } = ledger;
  await node.start().ready();
  await addStandbys(cluster, standbys, DAY_MS);
  if (holds) await fillHold(ledger);
  await ledger.send(SINGLE, TAIL_SECONDS);
  const end = await metric(node, 'florin_commit_index');
  for (const standby of standbys) {
    await waitFor('the standby', async () => (await metric(standby, 'florin_applied_index')) >= end, DAY_MS);
    await standby.stop();
  }
  for (let i = 0; holds && i < GAP_BETS; i++) await ledger.send(SINGLE, TAIL_SECONDS, 1);
  await node.kill();
  for (const standby of standbys) {
    await evict(standby.dataDir);
    standby.start();
    await waitFor('its status', () => standby.request('operator', 'GET', '/v1/cluster'), DAY_MS);
  }
}

/** @param {object} ledger @param {object[]} standbys @param {Note} note */
async function measure({ cluster, node }, standbys, note) {
  const usage = cluster.write('usage', '');
  const runs = cluster.nodes.map((each) => recordRuns(each, `/usr/bin/time -a -o ${usage} -f '%F %M %I %U %S'`));
  const florinSite = await siteOf(cluster);
  const logs = cluster.nodes.map(({ dataDir }) => join(dataDir, 'raft'));
  await evict(logs[0]);
  note('one reading of the log (s)', await secondsOf(() => must('sh', '-c', `cat ${logs[0]}/*.seg >/dev/null`)));
  for (const folder of [node.dataDir, ...logs]) await evict(folder);

  note('until resending begins (s)', await secondsOf(async () => {
    const { code, stderr } = await florinSite('failover', ...standbys.map(hostOf), '--yes');
    if (code !== 0) throw new Error(stderr);
    await cluster.ctlOk('cluster', 'open', '--resend');
  }));
  const rows = readFileSync(usage, 'utf8').trim().split('\n').map((line) => line.split(' ').map(Number));
  const sum = (column) => rows.reduce((total, row) => total + row[column], 0);
  note('disk waits of the tools', sum(0));
  note('read by the tools (MB)', (sum(2) * 512) / 1e6);
  note('CPU of the tools (s)', sum(3) + sum(4));
  note('peak memory of a tool (MiB)', Math.max(...rows.map((row) => row[1])) / 1024);
  note('most inspections that replay one log', Math.max(...runs.map((runsOf) => runsOf().filter(isReplay).length)));
}

/** @param {object} ledger @param {Note} note */
export async function site(ledger, note) {
  const { cluster, node } = ledger;
  const scratch = join(ledger.folder, 'scratch');
  const { dataDir, config } = node;
  for (const holds of [false, true]) {
    const standbys = [cluster.newNode(), cluster.newNode(), cluster.newNode()];
    // A new standby would still be building its reports, on the cores that the failover needs.
    for (const standby of standbys) standby.config.reports = 'no';
    rmSync(scratch, { recursive: true, force: true });
    await must('mkdir', scratch);
    for (const each of cluster.nodes) {
      each.dataDir = join(scratch, hostOf(each));
      each.config = { ...each.config, member_hold_bytes: `${HOLD_MIB + SPARE_MIB}MiB` };
    }
    await must('cp', '-a', dataDir, node.dataDir);
    await loseVoter(ledger, standbys, holds);
    await measure(ledger, standbys, (name, value) => note(`${holds ? 'full hold' : 'no hold'}: ${name}`, value));
    await Promise.all(cluster.nodes.splice(1).map((standby) => standby.kill()));
    Object.assign(node, { dataDir, config, tools: undefined });
  }
  rmSync(scratch, { recursive: true, force: true });
}

// Set-up and load shared by the archive benchmarks.
import { setTimeout as sleep } from 'node:timers/promises';

import { follow, newKey } from '../../e2e/archive/support.js';
import { startCluster } from '../../e2e/support/cluster.js';
import { metric } from '../../e2e/support/log.js';
import { waitFor } from '../../e2e/support/util.js';
import { randomBet, sendBets } from '../reports/bets.js';
import { importPlayers } from '../reports/support.js';

export const CONNECTIONS = 64;
export const BATCH = 1000;
const PLAYERS = 10_000;
const PATIENCE_MS = 1_800_000;

/** Runs `body` with a cluster that has players, and with an age key pair. */
export async function withCluster(options, body) {
  const cluster = await startCluster(options);
  try {
    await importPlayers(cluster, PLAYERS);
    await body(cluster, await newKey(cluster));
  } finally {
    await cluster.stop();
  }
}

/** An archiver that encrypts into `dir`, and uploads by copying to `dir`-remote. */
export function startArchiver(cluster, dir, { recipient }) {
  const upload = `install -D {file} ${dir}-remote/{name}`;
  return follow(cluster, dir, ['--recipient', recipient, '--upload-command', upload]);
}

/** Waits until the archiver has reported that it uploaded everything up to this Unix time. */
export function archived(cluster, untilMs = Date.now()) {
  const times = () => cluster.nodes.map((node) => metric(node, 'florin_archive_timestamp_seconds'));
  const probe = async () => {
    if (1000 * Math.max(...(await Promise.all(times()))) > untilMs) return true;
    return sleep(1000, false); // scrapes cost the nodes CPU time
  };
  return waitFor('the archive', probe, PATIENCE_MS);
}

/** Both loads resolve to the number of bets that were accepted. */
export async function singleBets(cluster, bets, accepted) {
  const leader = await cluster.leader();
  const budget = { done: 0, bets, players: PLAYERS };
  await Promise.all(Array.from({ length: CONNECTIONS }, () => sendBets(leader, budget, accepted)));
  return budget.done;
}

export async function batchedBets(cluster, bets) {
  let sent = 0;
  let done = 0;
  const client = async () => {
    while (sent < bets) {
      sent += BATCH;
      const transactions = Array.from({ length: BATCH }, () => ({ type: 'bet', ...randomBet(PLAYERS) }));
      const { results } = await cluster.ok('provider', 'POST', '/v1/batches', { transactions });
      done += results.filter(({ status }) => status === 200).length;
    }
  };
  await Promise.all([client(), client(), client()]);
  return done;
}

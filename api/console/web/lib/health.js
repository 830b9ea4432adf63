// The state of the cluster, as the responding node sees it. Reading it needs no leader.
/** @import {Cluster, Shard} from './types.js' */
import { request, send } from './api.js';
import { formatAge } from './text.js';

/**
 * @param {string} [shard] Default: the shard of the responding node.
 * @returns {Promise<Cluster>}
 */
export async function readCluster(shard) {
  const signal = AbortSignal.timeout(10_000);
  const response = await send({ path: '/cluster', query: { shard }, signal });
  return { ...(await response.json()), shard: shard ?? response.headers.get('Florin-Shard') };
}

/** @returns {Promise<Shard[] | null>} Null if they cannot be listed. */
export async function readShards() {
  /** @type {Promise<{shards: Shard[]}>} */
  const listed = request({ path: '/shards', signal: AbortSignal.timeout(10_000) });
  return listed.then(({ shards }) => shards, () => null);
}

/** @param {URL | Location} url */
const isLoopback = ({ hostname }) => /^(localhost|127\.[\d.]+|\[::1\])$/.test(hostname);

/**
 * The consoles of the other members, except those that this browser cannot reach, or could reach
 * only with less encryption.
 * @param {Cluster} cluster
 */
export const otherConsoles = ({ node, members }) => members.flatMap(({ id, url = '' }) => {
  if (id === node || !URL.canParse(url)) return [];
  const address = new URL('/console/', url);
  const usable = ['https:', location.protocol].includes(address.protocol) &&
    (!isLoopback(address) || isLoopback(location));
  return usable ? [{ id, url: address.href }] : [];
});

/**
 * Like the alert FlorinArchiveLagging, which also ends two days after an archiver is retired.
 * @param {Cluster} cluster
 */
function archiveWarning({ archive }) {
  const lag = archive?.lag_s ?? 0;
  return lag > 120 && lag < 2 * 86_400 && `The archive is ${formatAge(lag)} behind. Check the archiver.`;
}

/**
 * What on-call staff should look at, most urgent first.
 * @param {Cluster} cluster
 */
export function warningsOf(cluster) {
  const { node, leader, phase, members, disk, store, clock_step_pending } = cluster;
  const warnings = [
    leader === null && 'No leader is elected.',
    phase === 'closed' && 'The cluster is closed after a restore.',
    phase === 'resend' && 'The cluster is taking lost transactions after a restore.',
    disk.writes_refused && 'Writes are rejected because too few voters have disk space.',
    ...members.map(({ id, connected }) => !connected && `Node ${id} is unreachable.`),
    disk.short && `Node ${node} is low on disk space.`,
    store.nearly_full && `The store of node ${node} is nearly full. Raise its size limit and restart it.`,
    archiveWarning(cluster),
    clock_step_pending && 'The clock jumped. If it is right, run florinctl cluster confirm-clock.',
  ];
  return warnings.filter((warning) => warning !== false);
}

// Stops and losing providers in words, and the active stops that the frame of every page shows.
/** @import {Losing, Stop} from './types.js' */
import { formatMoney } from './amount.js';
import { request } from './api.js';
import { readCluster } from './health.js';
import { sleep } from './time.js';

const EVERY_MS = 5000;

/** @typedef {Pick<Stop, 'what' | 'provider' | 'game' | 'gateway'>} Scope */

/** Whether the cluster's feature level has ceilings and stops. */
export const hasStops = async () => (await readCluster()).feature_level >= 11;

/** @param {Scope} scope Such as "the game book at acme". */
export function subjectText({ what, provider, game, gateway }) {
  if (what === 'payouts') return gateway ? `the gateway ${gateway}` : 'all gateways';
  if (game) return `the game ${game} at ${provider}`;
  return provider ? `all games at ${provider}` : 'all providers';
}

/** @param {string} text */
export const capitalized = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** @param {Stop} stop */
const narrowness = ({ provider, gateway, game }) => [provider ?? gateway, game].filter(Boolean).length;

/** @param {Stop[]} stops The widest come first, and among those the newest. */
export const byReach = (stops) => stops.toSorted((a, b) => narrowness(a) - narrowness(b) || b.since.localeCompare(a.since));

/**
 * One sentence for each subject, such as "Bets and wins are stopped for all providers."
 * @param {Stop[]} stops
 */
export const stopSentences = (stops) => [...Map.groupBy(byReach(stops), subjectText)].map(([subject, own]) =>
  `${capitalized(own.map(({ what }) => what).sort().join(' and '))} are stopped for ${subject}.`);

/** @param {Losing} losing */
export const losingText = ({ loss, currency, shard }) =>
  `Wins less stakes in the last 15 to 30 minutes${shard ? `, on shard ${shard}` : ''}: ${formatMoney(loss, currency)}. Held wins count.`;

/**
 * @param {Losing} losing
 * @param {Stop[]} stops
 */
export const isStopped = ({ provider, game }, stops) => ['bets', 'wins'].every((what) => stops.some((stop) =>
  stop.what === what && (stop.provider ?? provider) === provider && (stop.game ?? game) === game));

/**
 * Reads the responding node's own copy, which needs no leader. Below feature level 11 the list is empty.
 * @returns {Promise<Stop[]>}
 */
export const readStops = async () =>
  (await request({ path: '/stops', query: { consistency: 'stale' }, signal: AbortSignal.timeout(10_000) })).stops;

/** @type {(stops: Stop[]) => void} */
let listener = () => {};
let published = '[]';

/** @param {Stop[]} stops The active ones, from any response. */
export function publishStops(stops) {
  if (published !== JSON.stringify(stops)) listener(stops);
  published = JSON.stringify(stops);
}

/** @param {(stops: Stop[]) => void} show Called whenever the active stops have changed. */
export async function watchStops(show) {
  listener = show;
  for (; ; await sleep(EVERY_MS)) {
    if (!document.hidden) await readStops().then(publishStops, () => {}); // the status shows an outage
  }
}

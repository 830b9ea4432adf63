// Watches, kills and restarts the three nodes of the demo cluster's first shard.
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

export const endpoints = (process.env.FLORIN_ENDPOINTS ?? '').split(',');

/** @param {string[]} args */
const playSh = (...args) => promisify(execFile)(fileURLToPath(new URL('play.sh', import.meta.url)), args);

/** @param {string} url */
async function stateOf(url) {
  try {
    const response = await fetch(`${url}/readyz`, { signal: AbortSignal.timeout(3000) });
    await response.arrayBuffer();
    const { ok, headers } = response;
    if (!ok || headers.get('Florin-Leader') === 'none') return 'waiting';
    return headers.get('Florin-Leader') === headers.get('Florin-Node') ? 'leader' : 'follower';
  } catch {
    return 'down';
  }
}

export const states = () => Promise.all(endpoints.slice(0, 3).map(stateOf));

export const restart = () => playSh('restart');

/** Returns false unless all three nodes serve, because the other two must remain a majority. */
export async function killLeader() {
  const now = await states();
  if ([...now].sort().join() !== 'follower,follower,leader') return false;
  await playSh('kill', String(now.indexOf('leader') + 1));
  return true;
}

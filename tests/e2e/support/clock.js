// Shifts the system clock of nodes with libfaketime. The monotonic clock is left alone.
import assert from 'node:assert/strict';
import { existsSync, readdirSync, renameSync } from 'node:fs';

export const DAY_S = 86_400;

const LIBRARY = 'faketime/libfaketimeMT.so.1';
const isInstalled = () => readdirSync('/usr/lib').some((folder) => existsSync(`/usr/lib/${folder}/${LIBRARY}`));

// A sanitizer's allocator otherwise reads the clock while it holds its lock. That deadlocks with
// trixie's libfaketime, which allocates on its first call.
const withoutAllocatorClock = (options = '') => `${options} allocator_release_to_os_interval_ms=-1`;

/** Call before the nodes start. */
export function fakeClock(cluster, offsetS = 0) {
  // The loader ignores a missing library, and the nodes would run on the real clock.
  assert.ok(isInstalled(), 'libfaketime is not installed: run `make test-deps`');
  const set = (seconds, nodes = cluster.nodes) => {
    offsetS = seconds;
    for (const node of nodes) {
      const next = cluster.write('clock.next', `${seconds < 0 ? '' : '+'}${seconds}\n`);
      renameSync(next, cluster.path(`clock${node.id}`));
    }
  };
  const now = () => new Date(Date.now() + offsetS * 1000).toISOString();
  set(offsetS);
  for (const node of cluster.nodes) {
    Object.assign(node.env, {
      LD_PRELOAD: `/usr/$LIB/${LIBRARY}`,
      FAKETIME_TIMESTAMP_FILE: cluster.path(`clock${node.id}`),
      FAKETIME_NO_CACHE: '1',
      FAKETIME_DONT_FAKE_MONOTONIC: '1',
      FAKETIME_FORCE_MONOTONIC_FIX: '0',
      ASAN_OPTIONS: withoutAllocatorClock(process.env.ASAN_OPTIONS),
      TSAN_OPTIONS: withoutAllocatorClock(process.env.TSAN_OPTIONS),
    });
  }
  return {
    set,
    now,
    /** Steps the clocks forward and confirms the step, so that ledger time follows. One of several shards must be named. */
    advance(seconds, shard) {
      set(offsetS + seconds);
      return cluster.ok('operator', 'POST', `/v1/cluster/clock/confirm${shard ? `?shard=${shard}` : ''}`, { time: now() });
    },
  };
}

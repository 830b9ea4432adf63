// A CPU quota for one process. It needs root, and a cpu cgroup of either version.
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** A throttled node waits for the next period, so this is well below the heartbeat of 100 ms. */
export const PERIOD_US = 20_000;

export class Quota {
  /** Moves the process into a new cgroup, without a limit so far. @param {number} pid */
  constructor(pid) {
    const own = /^\d+:(?:[^:]*,)?cpu(?:,[^:]*)?:(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1];
    this.version = own ? 1 : 2;
    this.parent = own ? `/sys/fs/cgroup/cpu${own}` : '/sys/fs/cgroup';
    this.group = join(this.parent, `florin-shards-${pid}`);
    assert.equal(process.getuid(), 0, 'a CPU quota needs root');
    mkdirSync(this.group);
    if (!existsSync(join(this.group, own ? 'cpu.cfs_quota_us' : 'cpu.max'))) {
      rmdirSync(this.group);
      throw new Error(`the groups in ${this.parent} have no cpu controller: add +cpu to its cgroup.subtree_control`);
    }
    this.#write('cgroup.procs', pid);
  }

  /** @param {string} name @param {string | number} value */
  #write(name, value) {
    writeFileSync(join(this.group, name), String(value));
  }

  /** @param {number | null} percent Of one core; null lifts the limit. */
  limit(percent) {
    const quotaUs = percent && Math.round((PERIOD_US * percent) / 100);
    if (this.version === 2) return this.#write('cpu.max', `${quotaUs ?? 'max'} ${PERIOD_US}`);
    this.#write('cpu.cfs_period_us', PERIOD_US);
    this.#write('cpu.cfs_quota_us', quotaUs ?? -1);
  }

  /** The process must have ended. */
  remove() {
    rmdirSync(this.group);
  }
}

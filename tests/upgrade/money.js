// Money that an earlier release has begun to move on two shards finishes at the newest level.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { unique } from '../e2e/staff/desk.js';
import { moneyOf } from '../e2e/support/money.js';
import { startShards } from '../e2e/support/shards.js';
import { waitFor } from '../e2e/support/util.js';
import { NEWEST_LEVEL } from '../e2e/support/version.js';
import { ALL_RELEASES, fileNeeds, NEW, restartAs, statusOf, until } from './support.js';

const SHARDS = ['home', 's2'];

export async function startRelease(version) {
  const { binary, level } = ALL_RELEASES.find((release) => release.version === version);
  fileNeeds(binary);
  const site = await startShards(2, { nodes: 1, binary, config: { request_timeout: '30s' } });
  after(() => site.stop());
  const { home } = site;
  const { funds, listed } = moneyOf(home);

  /**
   * Begins each case for a new player of each shard, who has `deposit`. A case returns its steps
   * after the upgrade: a function, or [function, the cash that is left, the kinds that are listed].
   */
  async function acrossUpgrade(cases, deposit) {
    const begun = [];
    for (const shard of SHARDS) {
      for (const [name, begin] of Object.entries(cases)) {
        const player = unique('player');
        await site.addPlayer(player, shard, deposit);
        begun.push([`${name} (${shard})`, player].concat(await begin(player)));
      }
    }

    test('both shards reach the newest level', async () => {
      for (const node of site.nodes) await restartAs(node, NEW);
      for (const node of site.nodes) assert.equal((await statusOf(node)).feature_level, level);
      await waitFor('the upgrade', async () => (await home.ctl('cluster', 'upgrade', '--yes', '--shard', 'home')).code === 0);
      for (const node of site.nodes) await until(node, 'at the newest level', (status) => status.feature_level === NEWEST_LEVEL);
    });

    for (const [name, player, finish, cash, kinds] of begun) {
      test(name, async () => {
        await finish();
        if (cash !== undefined) assert.equal((await funds(player)).available, cash);
        if (kinds) assert.deepEqual((await listed(player)).map(([kind]) => kind), kinds);
      });
    }

    test('both shards verify', async () => {
      for (const shard of SHARDS) {
        await home.ctlOk('verify', '--shard', shard);
        await home.ctlOk('ledger', '--verify', '--shard', shard);
      }
    });
  }

  return { home, acrossUpgrade };
}

// Two shards for the tests of the money rules. Every request goes to the first.
import { after, test } from 'node:test';

import { unique } from '../../staff/desk.js';
import { startShards } from '../../support/shards.js';

export const SERVICE_KEY = { principal: 'lobby', role: 'platform', scopes: ['read', 'payments'], service: true };
const SHARDS = ['home', 's2'];

export const enter = (client, player) => client.launch({ player, currency: 'EUR' });

export async function startSite(config = {}) {
  const site = await startShards(2, { nodes: 1, config });
  after(() => site.stop());
  const { home } = site;

  async function newPlayer(cash, shard = 's2') {
    const player = unique('player');
    await site.addPlayer(player, shard, cash);
    return player;
  }

  /** Takes a name, optionally `{ cash }`, and a body, which runs for a new player of each shard. */
  function onEachShard(name, ...rest) {
    const body = rest.pop();
    for (const shard of SHARDS) test(`${name} (${shard})`, async () => body(await newPlayer(rest[0]?.cash, shard), shard));
  }

  async function verify() {
    for (const shard of SHARDS) {
      await home.ctlOk('verify', '--shard', shard);
      await home.ctlOk('ledger', '--verify', '--shard', shard);
      await home.ctlOk('audit', '--verify', '--shard', shard);
    }
  }

  return { home, newPlayer, onEachShard, verify };
}

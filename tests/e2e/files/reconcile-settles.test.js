// A settled win is missing in the ledger, and the difference names the settle.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startShards } from '../support/shards.js';
import { reconcile } from './support.js';

const site = await startShards(2, { nodes: 1 });
after(() => site.stop());
const { home } = site;
const staff = (path, body) => home.ok('platform', 'POST', `/v1/${path}`, { provider: 'demo', reason: 'lost', ...body });
const play = (path, body) => home.ok('provider', 'POST', `/v1/${path}`, { currency: 'EUR', ...body });

async function settle(player, round, amount) {
  await play('bets', { id: `bet-${round}`, player, round, amount: '1' });
  return staff(`rounds/${round}/settle`, { id: round, player, currency: 'EUR', amount });
}

for (const player of ['ann', 'bob', 'cat']) await site.addPlayer(player, 's2', '10');
await settle('ann', 'small', '5');
await settle('ann', 'big', '360');
await settle('bob', 'voided', '20');
await staff('transactions/voided:settle/void');
await settle('cat', 'replaced', '30');
await play('wins', { id: 'late', player: 'cat', round: 'replaced', amount: '30' });

async function hints(lines, parameters) {
  const { differences } = await reconcile(home, { provider: 'demo', ...parameters }, lines);
  return differences.filter(({ kind }) => kind === 'missing_in_ledger').map(({ settle }) => settle);
}

test('only a standing settle of the player is named, preferably of the same amount', async () => {
  const rows = ['win,ann,360', 'win,ann,5', 'win,ann,400', 'bet,ann,360', 'win,bob,20', 'win,cat,30', 'win,bob,360'];
  assert.deepEqual(
    await hints(['id,currency,type,player,amount', ...rows.map((row, i) => `w${i},EUR,${row}`)]),
    ['big:settle', 'small:settle', 'small:settle', undefined, undefined, undefined, undefined],
  );
});

test('a row without a player needs the amount', async () => {
  assert.deepEqual(await hints(['id,currency,amount', 'w1,EUR,360', 'w2,EUR,361']), ['big:settle', undefined]);
});

test('a settle from long after the period is named, also by florinctl', async () => {
  const lines = ['id,type,player,currency,amount,time', 'w,win,ann,EUR,360,2020-03-04T10:00:00Z'];
  assert.deepEqual(await hints(lines), ['big:settle']);
  const { code, stdout } = await home.ctl('reconcile', '--provider', 'demo', home.write('march.csv', lines.join('\n')));
  assert.equal(code, 1);
  assert.match(stdout, /possibly paid already: big:settle paid 360\.0+ for round big/);
});

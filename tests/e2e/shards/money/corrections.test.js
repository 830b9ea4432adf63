// A provider's correction of a win meets holds, limits and bonuses.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { outcome, unique } from '../../staff/desk.js';
import { DAY_MS, moneyOf } from '../../support/money.js';
import { startSite } from './support.js';

const { home, onEachShard, verify } = await startSite();
const { post, send, read, money, release, spentWin, correct, funds, listed } = moneyOf(home);

await home.ctlOk('provider', 'set', 'demo', '--max-win', 'EUR:500');

onEachShard('a held win repays the debt that the rollback of its play has left', async (player) => {
  const held = await correct(player, await spentWin(player), '900');
  assert.deepEqual(await funds(player), { balance: 900, available: 0, debt: 1000 });
  await release(player, held);
  assert.deepEqual(await funds(player), { balance: 0, available: 0, debt: 100 });
  assert.deepEqual((await listed(player)).filter(([kind]) => kind === 'shortfall'), []);
});

onEachShard('the correction of an earlier day’s win gives no room under a loss limit', async (player) => {
  const limits = [{ kind: 'loss', period: 'day', currency: 'EUR', amount: '50' }];
  await send('platform', 'imports/players', { players: [{ id: player, currency: 'EUR', balance: '1000', limits }], existing: true });
  const win = money(player, '1000', { type: 'win', provider: 'demo', at: new Date(Date.now() - DAY_MS).toISOString() });
  const { results } = await send('platform', 'imports/transactions', { transactions: [win] });
  assert.equal(results[0].code, undefined);
  await release(player, await correct(player, win.id, '900'));
  assert.equal((await funds(player)).available, 900);
  assert.equal(outcome(await post('provider', 'bets', money(player, '1'))), 'limit_reached');
});

onEachShard('the corrected win of a free spin stays with its bonus', async (player) => {
  const grant = (id) => send('platform', 'bonuses', { id, player, currency: 'EUR', amount: '0', wagering: 10,
    expires_s: 3600, max_conversion: '50', free_spins: { provider: 'demo' } });
  const [first, second] = [unique('bonus'), unique('bonus')];
  await grant(first);
  const old = await send('provider', 'wins', money(player, '20', { round: 'r', kind: 'freespin' }));
  await send('platform', `players/${player}/bonuses/${first}/forfeit`, { reason: 'asked' });
  await grant(second);
  const steps = [{ type: 'rollback', id: unique('undo'), original: old.id }, { type: 'win', id: unique('win'), amount: '25', kind: 'freespin' }];
  for (const attempt of ['first', 'retry']) {
    const { available } = await send('provider', 'plays', { player, currency: 'EUR', round: 'r', steps });
    assert.equal(Number(available), 0, attempt);
  }
  assert.equal(Number((await read(`players/${player}/bonuses/${second}`)).required), 0);
  assert.equal(Number((await read(`players/${player}/bonuses/${first}`)).required), 250);
});

onEachShard('a bet between a new win and its rollback cannot stake both wins', async (player) => {
  const steps = [{ type: 'win', id: unique('win'), amount: '400' }, { type: 'bet', id: unique('bet'), amount: '400' },
    { type: 'rollback', id: unique('undo'), original: await spentWin(player) }];
  assert.equal(outcome(await post('provider', 'plays', { player, currency: 'EUR', steps })), 'insufficient_funds');
  assert.deepEqual(await funds(player), { balance: 0, available: 0, debt: 0 });
});

test('both shards verify', verify);

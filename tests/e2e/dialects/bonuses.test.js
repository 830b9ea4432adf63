// What each game dialect shows of a bonus, and that its statement still reconciles.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { reconcile } from '../files/support.js';
import { startCluster } from '../support/cluster.js';
import { ALL_GAMES, ALL_PROVIDERS } from '../support/providers/games.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());

const CODES = {
  hub88: ({ status }) => status === 'RS_ERROR_NOT_ENOUGH_MONEY',
  evolution: ({ status }) => status === 'INSUFFICIENT_FUNDS',
  slotegrator: ({ error_code }) => error_code === 'INSUFFICIENT_FUNDS',
  beexar: ({ meta }) => meta.api_code === '100',
  qtech: ({ code }) => code === 'INSUFFICIENT_FUNDS',
  sportsbook: ({ error }) => error === 'bonus_restricted',
};

/** 4.00 in cash and 50.00 in bonus funds. */
async function walletWithBonus(client, terms) {
  const wallet = await client.newWallet('4');
  const { player, currency } = wallet;
  const grant = { id: `gift-${player}`, player, currency, amount: '50', wagering: 10, expires_s: 600 };
  await cluster.ok('platform', 'POST', '/v1/bonuses', { ...grant, ...terms });
  return wallet;
}

for (const [name, game] of Object.entries(ALL_PROVIDERS)) {
  test(`${name}: a round with a bonus`, async () => {
    const client = await new game.Client(cluster).create();
    const wallet = await walletWithBonus(client, { max_bet: '20' });
    async function assertShown(body, cash, bonus) {
      const [funds] = (await cluster.ok('platform', 'GET', `/v1/players/${wallet.player}/balances`)).balances;
      assert.deepEqual([Number(funds.available), Number(funds.bonus_balance)], [cash, bonus]);
      if (name === 'evolution') assert.deepEqual([body.balance, body.bonus], [cash, bonus]);
      else assert.equal(game.cents(body), (cash + bonus) * 100);
    }
    await assertShown(await client.balance(wallet), 4, 50);
    await assertShown(await game.bet(client, wallet, 'a', 1000), 0, 44);
    await assertShown(await game.bet(client, wallet, 'a', 1000), 0, 44);
    await assertShown(await game.win(client, wallet, 'a', 2500), 10, 59);
    await assertShown(await game.bet(client, wallet, 'b', 1500), 0, 54);
    await assertShown(await game.rollback(client, wallet, 'b', 1500), 10, 59);

    const refused = await game.bet(client, wallet, 'c', 2100);
    assert.ok(CODES[name](refused), JSON.stringify(refused));
    assert.equal((await cluster.ledger()).at(-1).outcome, 'bonus_restricted');

    const parameters = { provider: client.id, currency: 'EUR' };
    const byRound = await reconcile(cluster, parameters, ['round,bet,win', 'a,10,25', 'b,0,0']);
    assert.deepEqual([byRound.differences, byRound.summary.matched], [[], 2]);
  });
}

test('beexar: each item has its own bonus part, also in a replay', async () => {
  const client = await new ALL_GAMES.beexar.Client(cluster).create();
  const wallet = await walletWithBonus(client);
  const items = [['bet', 'cash', '2'], ['bet', 'split', '8'], ['win', 'won', '25']];
  for (let attempt = 0; attempt < 2; attempt++) {
    const { transactions } = await client.betwin(wallet, items);
    assert.deepEqual(transactions.map((item) => Number(item.bonus_amount)), [0, 6, 15]);
  }
});

test('a statement lists whole amounts, through a conversion, a new split and a forfeit', async () => {
  const client = await new ALL_GAMES.slotegrator.Client(cluster).create();
  const wallet = await walletWithBonus(client, { wagering: 1, max_conversion: '30' });
  await client.bet(wallet, 'cash', '4');
  await client.bet(wallet, 'bonus', '6');
  await client.win(wallet, 'won', '20');
  await client.refund(wallet, 'back', 'cash', '4');
  await client.bet(wallet, 'converts', '50', { round_id: 'next' });
  await client.win(wallet, 'capped', '90', { round_id: 'next' });
  const other = await walletWithBonus(client);
  await client.bet(other, 'before', '10');
  await cluster.ok('platform', 'POST', `/v1/players/${other.player}/bonuses/gift-${other.player}/forfeit`, { reason: 'asked' });
  await client.win(other, 'late', '25');
  const states = (await cluster.ledger()).filter(({ id }) => id === 'capped' || id === 'late').map((e) => e.bonus_state);
  assert.deepEqual(states, ['converted', 'forfeited']);

  const rows = ['cash,bet,4', 'bonus,bet,6', 'won,win,20', 'back,refund,4', 'converts,bet,50', 'capped,win,90', 'before,bet,10', 'late,win,25'];
  const result = await reconcile(cluster, { provider: client.id, currency: 'EUR' }, ['transaction_id,action,amount', ...rows]);
  assert.deepEqual([result.differences, result.summary.matched], [[], rows.length]);
});

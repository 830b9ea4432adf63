// Bonuses that name their free spins or their deposit, through the API, the dialects and florinctl.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { hire, outcome, payment, unique } from '../../staff/desk.js';
import { moneyOf } from '../../support/money.js';
import { Beexar } from '../../support/providers/beexar.js';
import { Evolution } from '../../support/providers/evolution.js';
import { Hub88 } from '../../support/providers/hub88.js';
import { Slotegrator } from '../../support/providers/slotegrator.js';
import { waitFor } from '../../support/util.js';
import { enter, startSite } from './support.js';

const { home, newPlayer, verify } = await startSite();
const { post, send, read, ctl, money, terms, spins, cashAndBonus, listedAs } = moneyOf(home);

const hub88 = await new Hub88(home).create();
const slotegrator = await new Slotegrator(home).create();
const beexar = await new Beexar(home).create();
const evolution = await new Evolution(home).create({ game_wise_settlement: true });
const forfeit = ({ player, id }) => send('platform', `players/${player}/bonuses/${id}/forfeit`, { reason: 'asked' });

// Each pays a win of free spins, in whole euros.
const PAYOUTS = new Map([
  [hub88, (wallet, reward_uuid, euros) => hub88.win(wallet, unique('w'), undefined, euros * 1e5, { is_free: true, reward_uuid })],
  [slotegrator, (wallet, freespin_id, euros) => slotegrator.win(wallet, unique('w'), euros, { type: 'freespin', freespin_id })],
  [evolution, (wallet, voucherId, euros) => evolution.promo(wallet, unique('w'), euros, { voucherId })],
  [
    beexar,
    async ({ player, currency }, id, euros) => {
      await send('platform', 'grants', { id, provider: beexar.id, player, currency });
      return beexar.freespins(id, String(euros));
    },
  ],
]);

test('a win of free spins without a bonus is cash', async () => {
  for (const [client, pay] of PAYOUTS) {
    const player = await newPlayer();
    await pay(await enter(client, player), unique('reward'), 30);
    assert.deepEqual(await cashAndBonus(player), [30, 0], client.dialect.name);
  }
});

test("Evolution's one credit for a game is split by all its debits", async () => {
  const player = await newPlayer('1');
  await send('platform', 'bonuses', terms(player, '100'));
  const wallet = await enter(evolution, player);
  await evolution.debit(wallet, 'first', '1');
  await evolution.debit(wallet, 'second', '100');
  const { status, balance, bonus } = await evolution.credit(wallet, 'first', '202');
  assert.deepEqual([status, balance, bonus], ['OK', 2, 200]);
});

for (const [client, pay] of PAYOUTS) {
  test(`${client.dialect.name}: a win goes to the bonus with its reference, even if that is no valid id`, async () => {
    for (const reference of [unique('reward'), ` ${unique('é').repeat(20)}`]) {
      const player = await newPlayer();
      await send('platform', 'bonuses', spins(player, { provider: client.id, reference }));
      const wallet = await enter(client, player);
      await pay(wallet, reference, 500);
      await pay(wallet, unique('other'), 30);
      assert.deepEqual(await cashAndBonus(player), [30, 500]);
    }
  });
}

test("Beexar's payout after the bonus has expired is not cash", async () => {
  const player = await newPlayer();
  const grant = spins(player, { provider: beexar.id, reference: 'late' }, { expires_s: 1 });
  await send('platform', 'bonuses', grant);
  await waitFor('the expiry', async () => (await read(`players/${player}/bonuses/${grant.id}`)).state === 'expired');
  assert.equal(Number((await PAYOUTS.get(beexar)({ player, currency: 'EUR' }, 'late', 500)).balance), 0);
  const [win] = (await read(`players/${player}/transactions`)).transactions.filter(({ type }) => type === 'win');
  assert.deepEqual([win.spins, win.bonus, win.bonus_state], ['late', grant.id, 'expired']);
});

test('forfeited spins pay nothing beside newer ones, and take nothing from others', async () => {
  const player = await newPlayer();
  const first = spins(player, { provider: 'demo', game: 'a', reference: 'A' });
  await send('platform', 'bonuses', first);
  await forfeit(first);
  const again = await post('platform', 'bonuses', { ...first, id: unique('t') });
  assert.deepEqual([outcome(again), again.body.detail.includes('reference "A"')], ['already_exists', true]);
  const win = (amount, more) => send('provider', 'wins', money(player, amount, { kind: 'freespin', game: 'a', ...more }));
  await win('30');
  assert.deepEqual(await cashAndBonus(player), [30, 0]);

  const options = ['--wagering', 10, '--days', 1, '--max-conversion', 20, '--free-spins', 'demo/b', '--spins', 'B'];
  await ctl('bonus', 'grant', 'second', player, 'EUR', 0, ...options);
  assert.deepEqual((await read(`players/${player}/bonuses/second`)).free_spins, { provider: 'demo', game: 'b', reference: 'B' });
  assert.equal((await win('500', { spins: 'A' })).bonus, first.id);
  assert.deepEqual(await cashAndBonus(player), [30, 0]);

  await ctl('win', unique('w'), player, 'EUR', 1, '--spins', 'B');
  await send('provider', 'batches', { transactions: [{ type: 'win', ...money(player, '2', { spins: 'B' }) }] });
  await send('provider', 'transactions', money(player, undefined, { spins: 'B', items: [{ type: 'win', id: unique('w'), amount: '4' }] }));
  assert.deepEqual(await cashAndBonus(player), [30, 7]);
});

test('a chargeback forfeits the bonus that names its deposit', async () => {
  const player = await newPlayer();
  const { id } = await send('gateway', 'deposits', payment(player, '100'));
  const grant = (deposit) => post('platform', 'bonuses', terms(player, '100', { deposit }));
  for (const wrong of [id, { id }, { gateway: 'bank' }, { gateway: 'bank', id: 7 }]) assert.equal(outcome(await grant(wrong)), 'malformed');
  const unknown = await grant({ gateway: 'bank', id: 'other' });
  assert.deepEqual([outcome(unknown), unknown.body.detail.includes('deposit "other"')], ['unknown_transaction', true]);
  const hold = await send('platform', 'withdrawals', payment(player, '100'));
  assert.equal(outcome(await grant({ gateway: 'bank', id })), 'withdrawal_pending');
  await send('platform', `withdrawals/${hold.id}/cancel`, {});

  await ctl('bonus', 'grant', 'welcome', player, 'EUR', 100, '--wagering', 1, '--days', 1, '--deposit', `bank/${id}`);
  const chargeback = await send('gateway', 'chargebacks', { ...payment(player), original: id });
  assert.equal(Number(chargeback.bonus_forfeited), 100);
  const { state, deposit } = await read(`players/${player}/bonuses/welcome`);
  assert.deepEqual([state, deposit, await cashAndBonus(player)], ['forfeited', { gateway: 'bank', id }, [0, 0]]);
  assert.equal(outcome(await grant(deposit)), 'invalid_deposit');
});

test('a player who keeps playing is still charged back', async () => {
  const player = await newPlayer();
  const [agent, boss] = [await hire(home, '10'), await hire(home, '1000')];
  const { id } = await send('gateway', 'deposits', payment(player, '100'));
  await send('platform', 'bonuses', terms(player, '100', { spend: 'bonus_first', deposit: { gateway: 'bank', id } }));
  const approval = await agent.ask('chargebacks', { ...payment(player, '100'), original: id });
  await send('provider', 'bets', money(player, '1', { round: 'r' }));
  assert.equal(outcome(await boss.approve(approval)), 200);
  assert.deepEqual(await cashAndBonus(player), [0, 0]);
});

test("max_bet bounds a whole request, and a bet without a game has its session's", async () => {
  await send('operator', 'game-weights', { id: 'no-keno', default: 100, rules: [{ provider: 'demo', game: 'keno', percent: 0 }] });
  const player = await newPlayer();
  await send('platform', 'bonuses', terms(player, '100', { max_bet: '5', weights: 'no-keno' }));
  const items = Array.from({ length: 20 }, () => ({ type: 'bet', id: unique('b'), amount: '5' }));
  assert.equal(outcome(await post('provider', 'transactions', money(player, undefined, { items, round: 'many' }))), 'bonus_restricted');
  const list = await beexar.betwin(await enter(beexar, player), items.map(({ id }) => ['bet', id, '5']));
  assert.equal(list.meta.api_code, '100');
  const { id: session } = await send('platform', 'sessions', { player, provider: 'demo', game: 'keno' });
  assert.equal(outcome(await post('provider', 'bets', money(player, '5', { session, round: 'keno' }))), 'bonus_restricted');
  await send('provider', 'bets', money(player, '5', { round: 'one' }));
  assert.deepEqual(await cashAndBonus(player), [0, 95]);
});

test('late_spins holds what the spins win after their bonus has converted', async () => {
  const player = await newPlayer('3.50');
  await ctl('bonus', 'grant', 'fifty', player, 'EUR', 0, '--wagering', 35, '--days', 1, '--max-conversion', 100,
    '--counts', 'all', '--free-spins', 'demo', '--spins', 'R', '--late-spins', 'review');
  await send('provider', 'wins', money(player, '0.10', { spins: 'R' }));
  await send('provider', 'bets', money(player, '3.50', { round: 'r' }));
  assert.equal((await send('provider', 'wins', money(player, '80', { spins: 'R' }))).held, true);
  assert.deepEqual([await cashAndBonus(player), (await read(`players/${player}/bonuses/fifty`)).late_spins], [[0.1, 0], 'review']);
  assert.equal(outcome(await post('platform', 'bonuses', terms(player, '5', { late_spins: 'review' }))), 'malformed');
});

test('the wins of a bonus that a withdrawal has forfeited are listed', async () => {
  const player = await newPlayer('5');
  await send('platform', 'bonuses', spins(player, { provider: 'demo', reference: 'R' }));
  await send('platform', 'withdrawals', payment(player, '5'));
  const { id } = await send('provider', 'wins', money(player, '37', { spins: 'R' }));
  assert.deepEqual([await cashAndBonus(player), await listedAs(player, 'win_forfeited')], [[0, 0], [37]]);
  await send('provider', 'rollbacks', money(player, undefined, { original: id }));
  assert.deepEqual(await listedAs(player, 'win_forfeited'), []);
});

test('the state verifies, and an auditor recomputes every hash', verify);

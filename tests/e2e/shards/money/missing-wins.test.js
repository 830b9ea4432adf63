// A missing win that staff settle is paid once, whatever the provider sends later.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { section } from '../../../docs/pages.js';
import { hire, outcome, payment, unique } from '../../staff/desk.js';
import { moneyOf } from '../../support/money.js';
import { Beexar } from '../../support/providers/beexar.js';
import { Hub88 } from '../../support/providers/hub88.js';
import { Slotegrator } from '../../support/providers/slotegrator.js';
import { enter, startSite } from './support.js';

const { home, newPlayer, onEachShard, verify } = await startSite();
const { post, send, read, ctl, money, play, settle, finalize, release, spins, funds, cashAndBonus, cashAndDebt, listed, listedAs } =
  moneyOf(home);

const hub88 = await new Hub88(home).create();
const slotegrator = await new Slotegrator(home).create();
const beexar = await new Beexar(home).create();

test('a settle holds none of the next 300 spins, and can be made final', async () => {
  const player = await newPlayer('1000');
  const spin = (round, won) => [
    { type: 'bet', ...money(player, '1', { round }) },
    { type: 'win', ...money(player, won, { round }) },
  ];
  await send('provider', 'batches', { transactions: [...spin('before', '2'), spin('lost')[0]] });
  const about = { provider: 'demo', player, reason: 'no result' };
  const final = () => post('platform', 'rounds/lost/settle/final', about);
  assert.equal(outcome(await final()), 'invalid_state');
  const paid = await send('platform', 'rounds/lost/settle', money(player, '2', about));
  await send('provider', 'batches', { transactions: Array.from({ length: 300 }, (_, i) => spin(`r${i}`, '2')).flat() });
  assert.deepEqual(await cashAndBonus(player), [1302, 0]);
  assert.deepEqual((await read(`held-wins?player=${player}`)).wins, []);

  const marked = await ctl('round', 'settle-final', 'lost', '--provider', 'demo', '--player', player, '--reason', about.reason);
  assert.deepEqual([marked.type, marked.id, Number(marked.amount), Number(marked.requested)], ['settle_final', `${paid.id}:final`, 0, 2]);
  assert.equal((await final()).body.replayed, true);
  const round = await read(`rounds/lost?provider=demo&player=${player}`);
  assert.deepEqual([round.settle_final, round.transactions.at(-1).id], [true, marked.id]);
  assert.equal((await send('provider', 'wins', money(player, '2', { round: 'lost' }))).replaces, undefined);
});

test('where wins name no bet, the win replaces the settle of "the bet that won"', async () => {
  const plays = new Map([
    [slotegrator, (wallet, type, id, amount) => slotegrator.transact(type, wallet, id, { amount })],
    [beexar, (wallet, ...item) => beexar.betwin(wallet, [item])],
  ]);
  const { dialects } = await read('dialects');
  assert.deepEqual(dialects.filter((each) => each.wins_name_no_bet).map(({ name }) => name).sort(), ['beexar', 'slotegrator']);
  for (const [client, play] of plays) {
    const player = await newPlayer('100');
    const [wallet, bet] = [await enter(client, player), unique('b')];
    await play(wallet, 'bet', bet, '5');
    await play(wallet, 'bet', unique('double'), '5');
    await settle(player, 'round', '200', { provider: client.id, bet });
    await play(wallet, 'win', unique('w'), '200');
    assert.deepEqual(await cashAndBonus(player), [290, 0], client.dialect.name);
  }
});

test('the settle of a free spin goes to the bonus that its bet names', async () => {
  const bets = new Map([
    ['demo', (player) => ctl('bet', unique('b'), player, 'EUR', 0, '--kind', 'freespin', '--spins', 'R', '--round', 'round')],
    [slotegrator.id, async (player) => slotegrator.bet(await enter(slotegrator, player), unique('b'), 0, { type: 'freespin', freespin_id: 'R' })],
    [hub88.id, async (player) => hub88.bet(await enter(hub88, player), unique('b'), 1e5, { is_free: true, reward_uuid: 'R', round: 'round' })],
  ]);
  for (const [provider, bet] of bets) {
    const player = await newPlayer();
    await send('platform', 'bonuses', spins(player, { provider, reference: 'R' }));
    await bet(player);
    assert.equal((await settle(player, 'round', '500', { provider })).spins, 'R', provider);
    assert.deepEqual(await cashAndBonus(player), [0, 500], provider);
  }
});

test('the round and the approval of its settle show a voided win, but not to the provider', async () => {
  const player = await newPlayer('1');
  await send('provider', 'bets', money(player, '1', { round: 'fraud' }));
  const win = await send('provider', 'wins', money(player, '80', { round: 'fraud' }));
  await send('platform', `transactions/${win.id}/void`, { provider: 'demo', reason: 'Collusion' });
  const approval = await (await hire(home, '10')).ask('rounds/fraud/settle', money(player, '80', { provider: 'demo', reason: 'lost' }));
  for (const path of [`rounds/fraud?player=${player}`, `approvals/${approval}`]) {
    assert.deepEqual((await read(path)).voids.map((each) => [each.original, Number(each.amount), each.reason]), [[win.id, 80, 'Collusion']]);
  }
  assert.match((await home.ctl('approval', 'show', approval)).stderr, /a void of 80.00 EUR.*Collusion/);
  assert.match(await home.ctlOk('round', 'show', 'fraud', '--player', player), /Collusion/);
  assert.equal((await home.ok('provider', 'GET', `/v1/rounds/fraud?player=${player}`)).voids, undefined);
});

// The rows of docs/operating/missing-win.md, after a settle of 100: the steps, and what the player is owed.
const FOLLOW_UPS = {
  'The provider will still send the win.': [['win 100'], 100],
  'The provider will never send it.': [['final'], 100],
  'The win was paid under another round or bet.': [['promo 100', 'void'], 100],
  'There was no such win.': [['void'], 0],
  'The provider paid more.': [['win 120', 'void'], 120],
  'The provider paid less, and nothing more is owed.': [['win 60', 'void'], 60],
  'The provider paid less, and will never send the rest.': [['win 60', 'void', 'settle 40', 'final'], 100],
  'You paid the wrong amount, and no win has come.': [['void', 'settle 70', 'win 70'], 70],
};

test('each follow-up of the manual leaves the player what is owed, and clears the row', async () => {
  const manual = section('operating/missing-win#follow-up');
  assert.deepEqual([...manual.matchAll(/^\| (.*\.) \|.*\|$/gm)].map(([, finding]) => finding), Object.keys(FOLLOW_UPS));
  await Promise.all(Object.entries(FOLLOW_UPS).map(async ([finding, [steps, owed]]) => {
    const player = await newPlayer('1');
    const about = { provider: 'demo', player, reason: 'log' };
    let paid;
    const actions = {
      async settle(amount) {
        const { last_seq, won } = await read(`rounds/r?player=${player}`);
        paid = await settle(player, 'r', amount, { if_seq: last_seq, total_win: `${Number(won) + Number(amount)}` });
      },
      win: (amount) => send('provider', 'wins', money(player, amount, { round: 'r' })),
      promo: (amount) => send('provider', 'wins', money(player, amount, { kind: 'promo' })),
      void: () => send('platform', `transactions/${paid.id}/void`, about),
      final: () => send('platform', 'rounds/r/settle/final', about),
    };
    await send('provider', 'bets', money(player, '1', { round: 'r' }));
    for (const [name, amount] of ['settle 100', ...steps].map((step) => step.split(' '))) await actions[name](amount);
    assert.deepEqual([await cashAndBonus(player), await listedAs(player, 'unmatched_settle')], [[owed, 0], []], finding);
  }));
});

async function heldWin(player, isFinal) {
  await play('bets', player, '10');
  const paid = await settle(player, 'r', '200');
  if (isFinal) await finalize(player);
  await play('bets', player, '0', { kind: 'freespin' });
  const win = await play('wins', player, '200');
  assert.deepEqual([win.held, await cashAndDebt(player)], [true, [290, 0]]);
  return [paid, win];
}

onEachShard('a win after a further bet is held, and released as the missing win', { cash: '100' }, async (player) => {
  const [, win] = await heldWin(player, false);
  assert.deepEqual(await listed(player), [['unmatched_settle', 200], ['held_win', 200]]);
  const release = await ctl('held-win', 'release', win.id, '--provider', 'demo', '--missing-win');
  assert.deepEqual([release.category, await cashAndDebt(player), await listed(player)], ['missing_win', [290, 0], []]);
  const [{ wins }] = (await read(`reports/players?player=${player}`)).rows;
  assert.equal(Number(wins), 200);
});

onEachShard('a promo beside a replaced settle is held, and listed with that settle', { cash: '100' }, async (player) => {
  const bet = await play('bets', player, '10');
  await settle(player, 'r', '200');
  const first = await play('wins', player, '200');
  const promo = await play('wins', player, '200', { kind: 'promo' });
  const byBet = await play('wins', player, '1', { kind: 'promo', bet: bet.id, round: 'other' });
  const { stdout, stderr } = await home.ctl('held-win', 'list', '--player', player);
  assert.match(stdout, new RegExp(`${promo.id} .* win +200.0+ +200.0+ `));
  assert.match(stdout, new RegExp(`${byBet.id} .* win +1.0+ +200.0+ `));
  assert.match(stderr, /--missing-win/);
  await send('provider', 'rollbacks', { id: unique('t'), player, currency: 'EUR', original: first.id });
  assert.deepEqual(await cashAndDebt(player), [290, 0]);
  await ctl('held-win', 'release', promo.id, '--provider', 'demo', '--missing-win');
  assert.deepEqual(await cashAndDebt(player), [290, 0]);
  assert.doesNotMatch(await home.ctlOk('held-win', 'list', '--player', player), /held_amount +settle/);
});

onEachShard('the missing win waits for an approval above the allowance', { cash: '100' }, async (player) => {
  const [agent, boss] = [await hire(home, '199'), await hire(home, '1000')];
  const [, win] = await heldWin(player, true);
  const approval = await agent.ask(`wins/${win.id}/release`, { provider: 'demo', missing_win: true });
  const { operation, amounts } = await read(`approvals/${approval}`);
  assert.deepEqual([operation.missing_win, Number(amounts[0].amount)], [true, 200]);
  await play('bets', player, '290', { round: 'other' });
  assert.deepEqual([outcome(await boss.approve(approval)), await cashAndDebt(player)], [200, [0, 0]]);
});

onEachShard('another win beside a final settle is listed until the settle is voided', { cash: '100' }, async (player) => {
  const [paid, win] = await heldWin(player, true);
  await send('platform', `wins/${win.id}/release`, { provider: 'demo', missing_win: false });
  assert.deepEqual([await cashAndDebt(player), await listed(player)], [[490, 0], [['win_with_settle', 200]]]);
  await send('platform', `transactions/${paid.id}/void`, { provider: 'demo', reason: 'the same' });
  assert.deepEqual([await cashAndDebt(player), await listed(player)], [[290, 0], []]);
});

/** Settles 200, lets a win replace `replaced` of it, and releases a prize as the missing win. */
async function releasePrize(player, replaced, amount) {
  await send('gateway', 'deposits', payment(player, '100'));
  await send('provider', 'bets', money(player, '10', { round: 'r' }));
  await send('platform', 'rounds/r/settle', money(player, '200', { provider: 'demo', reason: 'lost' }));
  await send('provider', 'wins', money(player, replaced, { round: 'r' }));
  const { id } = await send('provider', 'wins', money(player, amount, { round: 'r', kind: 'promo' }));
  await release(player, id, { missing_win: true });
  return id;
}

onEachShard('a "missing win" for a settle that a win has replaced is listed until it is voided', async (player) => {
  const id = await releasePrize(player, '200', '200');
  assert.deepEqual([(await funds(player)).available, await listed(player)], [490, [['win_with_settle', 200]]]);
  await send('platform', `transactions/${id}/void`, { provider: 'demo', player, reason: 'paid twice' });
  assert.deepEqual([(await funds(player)).available, await listed(player)], [290, []]);
});

onEachShard('a missing win that makes up the rest of a settle is not listed', async (player) => {
  await releasePrize(player, '60', '140');
  assert.deepEqual([(await funds(player)).available, await listed(player)], [290, []]);
});

test('the state verifies, and an auditor recomputes every hash', verify);

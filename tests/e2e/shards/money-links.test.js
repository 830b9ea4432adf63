// Money that is linked by an identifier (feature levels 4 and 5), through the API, the dialects and
// florinctl. Every player is on the second shard, and every request goes to the first.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';

import { hire, outcome, payment, unique } from '../staff/desk.js';
import { Beexar } from '../support/providers/beexar.js';
import { Evolution } from '../support/providers/evolution.js';
import { Hub88 } from '../support/providers/hub88.js';
import { Slotegrator } from '../support/providers/slotegrator.js';
import { startShards } from '../support/shards.js';
import { waitFor } from '../support/util.js';

const site = await startShards(2, { nodes: 1, config: { initial_feature_level: 3 } });
after(() => site.stop());
const { home } = site;

const post = (who, path, body) => home.request(who, 'POST', `/v1/${path}`, body);
const send = (who, path, body) => home.ok(who, 'POST', `/v1/${path}`, body);
const read = (path) => home.ok('auditor', 'GET', `/v1/${path}`);
const patch = (player, body) => home.request('platform', 'PATCH', `/v1/players/${player}`, body);
const ctl = async (...args) => JSON.parse(await home.ctlOk('--json', ...args));
const money = (player, amount, more) => ({ id: unique('t'), player, currency: 'EUR', amount, ...more });
const terms = (player, amount, more) => money(player, amount, { wagering: 10, expires_s: 600, ...more });
const spins = (player, free_spins, more) => terms(player, '0', { max_conversion: '20', free_spins, ...more });
const forfeit = ({ player, id }) => send('platform', `players/${player}/bonuses/${id}/forfeit`, { reason: 'asked' });
const withdrawal = (id) => read(`transactions/${id}`);

async function newPlayer(amount) {
  const player = unique('player');
  await site.addPlayer(player, 's2', amount);
  return player;
}

/** [available cash, bonus funds] */
async function funds(player) {
  const [balance] = (await read(`players/${player}/balances`)).balances;
  return [Number(balance?.available ?? 0), Number(balance?.bonus_balance ?? 0)];
}

const hub88 = await new Hub88(home).create();
const slotegrator = await new Slotegrator(home).create();
const beexar = await new Beexar(home).create();
const evolution = await new Evolution(home).create({ game_wise_settlement: true });
const enter = (client, player) => client.launch({ player, currency: 'EUR' });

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

async function assertDialectsPayCash() {
  for (const [client, pay] of PAYOUTS) {
    const player = await newPlayer();
    await pay(await enter(client, player), unique('reward'), 30);
    assert.deepEqual(await funds(player), [30, 0], client.dialect.name);
  }
}

const SERVICE_KEY = { principal: 'lobby', role: 'platform', scopes: ['read', 'payments'], service: true };

test('at level 3 the dialects leave out the reference, and the new fields are refused', async () => {
  await assertDialectsPayCash();
  const player = await newPlayer('5');
  const refused = [
    await post('provider', 'wins', money(player, '1', { spins: 'a' })),
    await post('platform', 'bonuses', spins(player, { provider: 'demo', reference: 'a' })),
    await post('platform', 'rounds/r/settle/final', { provider: 'demo', player, reason: 'never' }),
    await patch(player, { withdrawals_locked: false }),
    await post('operator', 'keys', SERVICE_KEY),
    await post('operator', 'keys', { principal: 'aml', role: 'platform', scopes: ['compliance'] }),
    await post('provider', 'bets', money(player, '1', { spins: 'a' })),
    await post('platform', 'withdrawals/w/cancel', { player, not_paid: true, reason: 'checked' }),
  ];
  assert.deepEqual(refused.map(outcome), refused.map(() => 'upgrade_required'));

  await home.ctlOk('cluster', 'upgrade', '--yes', '--shard', 's2');
  assert.equal(outcome(await post('operator', 'keys', SERVICE_KEY)), 'upgrade_required');
  await home.ctlOk('cluster', 'upgrade', '--yes', '--shard', 'home');
  await assertDialectsPayCash();
});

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
  assert.deepEqual(await funds(player), [1302, 0]);
  assert.deepEqual((await read(`held-wins?player=${player}`)).wins, []);

  const marked = await ctl('round', 'settle-final', 'lost', '--provider', 'demo', '--player', player, '--reason', about.reason);
  assert.deepEqual([marked.type, marked.id, Number(marked.amount), Number(marked.requested)], ['settle_final', `${paid.id}:final`, 0, 2]);
  assert.equal((await final()).body.replayed, true);
  const round = await read(`rounds/lost?provider=demo&player=${player}`);
  assert.deepEqual([round.settle_final, round.transactions.at(-1).id], [true, marked.id]);
  assert.equal((await send('provider', 'wins', money(player, '2', { round: 'lost' }))).replaces, undefined);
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
      assert.deepEqual(await funds(player), [30, 500]);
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
  assert.deepEqual(await funds(player), [30, 0]);

  const options = ['--wagering', 10, '--days', 1, '--max-conversion', 20, '--free-spins', 'demo/b', '--spins', 'B'];
  await ctl('bonus', 'grant', 'second', player, 'EUR', 0, ...options);
  assert.deepEqual((await read(`players/${player}/bonuses/second`)).free_spins, { provider: 'demo', game: 'b', reference: 'B' });
  assert.equal((await win('500', { spins: 'A' })).bonus, first.id);
  assert.deepEqual(await funds(player), [30, 0]);

  await ctl('win', unique('w'), player, 'EUR', 1, '--spins', 'B');
  await send('provider', 'batches', { transactions: [{ type: 'win', ...money(player, '2', { spins: 'B' }) }] });
  await send('provider', 'transactions', money(player, undefined, { spins: 'B', items: [{ type: 'win', id: unique('w'), amount: '4' }] }));
  assert.deepEqual(await funds(player), [30, 7]);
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
  assert.deepEqual([state, deposit, await funds(player)], ['forfeited', { gateway: 'bank', id }, [0, 0]]);
  assert.equal(outcome(await grant(deposit)), 'invalid_deposit');
});

test("max_bet bounds a whole request, and a bet without a game has its session's", async () => {
  await send('operator', 'game-weights', { id: 'no-keno', default: 100, rules: [{ provider: 'demo', game: 'keno', percent: 0 }] });
  const player = await newPlayer();
  await send('platform', 'bonuses', terms(player, '100', { max_bet: '5', weights: 'no-keno' }));
  const items = Array.from({ length: 20 }, () => ({ type: 'bet', id: unique('b'), amount: '5' }));
  assert.equal(outcome(await post('provider', 'transactions', money(player, undefined, { items, round: 'many' }))), 'bonus_restricted');
  const list = await beexar.betwin({ player, currency: 'EUR' }, items.map(({ id }) => ['bet', id, '5']));
  assert.equal(list.meta.api_code, '100');
  const { id: session } = await send('platform', 'sessions', { player, provider: 'demo', game: 'keno' });
  assert.equal(outcome(await post('provider', 'bets', money(player, '5', { session, round: 'keno' }))), 'bonus_restricted');
  await send('provider', 'bets', money(player, '5', { round: 'one' }));
  assert.deepEqual(await funds(player), [0, 95]);
});

test('a hold no longer expires once someone has tried to confirm it', async () => {
  const [paid, frozen] = [await newPlayer('60'), await newPlayer('5001')];
  const [agent, boss] = [await hire(home, '10'), await hire(home, '1000')];
  const hold = async (player, amount) => (await send('gateway', 'withdrawals', { ...payment(player, amount), expires_s: 600 })).id;
  const [byAgent, byGateway, untouched] = [await hold(paid, '60'), await hold(frozen, '5000'), await hold(frozen, '1')];
  const approval = await agent.ask(`withdrawals/${byAgent}/confirm`, { gateway: 'bank' });
  await patch(frozen, { frozen: true });
  assert.equal(outcome(await post('gateway', `withdrawals/${byGateway}/confirm`, {})), 'player_frozen');
  const expires = async (id) => 'expires_at' in (await withdrawal(id));
  assert.deepEqual([await expires(byGateway), await expires(untouched)], [false, true]);

  const [listed] = (await read(`withdrawals?player=${paid}`)).withdrawals;
  for (const shown of [listed, await withdrawal(byAgent)]) {
    assert.deepEqual([shown.state, shown.expires_at, shown.approval, shown.confirmation_approval], ['pending', undefined, approval, approval]);
  }
  assert.equal(outcome(await boss.post(`withdrawals/${byAgent}/cancel`, { gateway: 'bank' })), 'confirmation_waiting');
  assert.equal(outcome(await boss.approve(approval)), 200);
  await patch(frozen, { frozen: false });
  await send('gateway', `withdrawals/${byGateway}/confirm`, {});
  assert.deepEqual([await funds(paid), await funds(frozen)], [[0, 0], [0, 0]]);
});

test("a withdrawal keeps its own approval beside its confirmation's", async () => {
  const player = await newPlayer('60');
  const [agent, boss] = [await hire(home, '10'), await hire(home, '1000')];
  const request = payment(player, '60');
  const own = await agent.ask('withdrawals', request);
  await boss.approve(own);
  const waiting = await agent.ask(`withdrawals/${request.id}/confirm`, { gateway: 'bank' });
  const shown = await withdrawal(request.id);
  assert.deepEqual([shown.approval, shown.confirmation_approval], [own, waiting]);
  await boss.reject(waiting);
  assert.equal((await withdrawal(request.id)).confirmation_approval, undefined);
  assert.equal(outcome(await boss.post(`withdrawals/${request.id}/cancel`, { gateway: 'bank' })), 200);
});

test('a lock stops withdrawals and confirmations, and nothing else', async () => {
  const player = await newPlayer('10');
  const { id } = await send('platform', 'withdrawals', payment(player, '1'));
  const confirm = () => post('platform', `withdrawals/${id}/confirm`, {});
  assert.equal(outcome(await patch(player, { withdrawals_locked: true })), 'malformed');
  const locked = await ctl('player', 'lock-withdrawals', player, '--reason', 'identity check');
  assert.deepEqual([locked.withdrawals_locked, locked.frozen], [true, false]);
  assert.equal(outcome(await post('platform', 'withdrawals', payment(player, '1'))), 'withdrawals_locked');
  assert.equal(outcome(await confirm()), 'withdrawals_locked');
  await send('provider', 'bets', money(player, '1'));
  await send('platform', 'deposits', payment(player, '1'));
  assert.equal((await ctl('player', 'unlock-withdrawals', player)).withdrawals_locked, undefined);
  assert.equal(outcome(await confirm()), 200);

  const types = 'player.withdrawals_locked,player.withdrawals_unlocked';
  const { events } = await read(`events?player=${player}&type=${types}`);
  assert.deepEqual([events.map(({ type }) => type).join(), events.map(({ data }) => data.withdrawals_locked)], [types, [true, false]]);
  const timeline = await read(`players/${player}/timeline`);
  assert.equal(timeline.events.find(({ withdrawals_locked }) => withdrawals_locked).reason, 'identity check');
});

test("a service key's rejected deposit has one outcome", async () => {
  const { key, credential, service } = await ctl('key', 'add', 'lobby', 'platform', '--scopes', 'read,payments', '--service');
  assert.deepEqual([service, (await home.ok(credential, 'GET', '/v1/whoami')).service], [true, true]);
  const player = await newPlayer();
  const deposit = payment(player, '50');
  await patch(player, { frozen: true });
  assert.equal(outcome(await post(credential, 'deposits', deposit)), 'player_frozen');
  await patch(player, { frozen: false });
  assert.equal(outcome(await post(credential, 'deposits', deposit)), 'player_frozen');
  assert.deepEqual((await read(`players/${player}/transactions`)).transactions.map((entry) => entry.outcome), ['player_frozen']);
  assert.equal((await post(credential, 'bonuses', terms(player, '1'))).status, 403);

  for (const wrong of [{ scopes: null }, { allowance: [] }]) {
    assert.equal(outcome(await post('operator', 'keys', { ...SERVICE_KEY, ...wrong })), 'malformed');
    assert.equal(outcome(await home.request('operator', 'PATCH', `/v1/keys/${key}`, wrong)), 'invalid_state');
  }
  assert.equal((await ctl('key', 'set', key, '--scopes', 'read')).service, true);
});

const settle = (player, round, amount, more) =>
  send('platform', `rounds/${round}/settle`, money(player, amount, { provider: 'demo', reason: 'lost', ...more }));
const exceptions = async (player, kind) =>
  (await read(`reports/exceptions?player=${player}&kind=${kind}`)).rows.map(({ amount }) => Number(amount));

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
    assert.deepEqual(await funds(player), [290, 0], client.dialect.name);
  }
});

for (const [control, code] of [['withdrawals_locked', 'withdrawals_locked'], ['frozen', 'player_frozen']]) {
  test(`a payout whose confirmation meets ${control} is not cancelled in passing`, async () => {
    const player = await newPlayer('1000');
    const [agent, boss] = [await hire(home, '10'), await hire(home, '5000')];
    const hold = async () => (await send('gateway', 'withdrawals', payment(player, '500'))).id;
    const [paid, waiting] = [await hold(), await hold()];
    const approval = await agent.ask(`withdrawals/${waiting}/confirm`, { gateway: 'bank' });
    const cancel = async (id, more) => outcome(await boss.post(`withdrawals/${id}/cancel`, { gateway: 'bank', ...more }));
    await patch(player, { [control]: true, reason: 'check' });

    assert.equal(outcome(await post('gateway', `withdrawals/${paid}/confirm`, {})), code);
    const { at, ...refused } = (await read(`withdrawals?player=${player}`)).withdrawals.find(({ id }) => id === paid).confirmation_refused;
    assert.deepEqual([refused, Date.parse(at) > 0], [{ principal: 'bank', code }, true]);
    assert.match(await home.ctlOk('withdrawal', 'list', '--player', player), new RegExp(code));
    assert.deepEqual([await cancel(paid, { reason: 'asked' }), await cancel(paid, { not_paid: true })], ['confirmation_waiting', 'malformed']);
    assert.equal(outcome(await boss.approve(approval)), code);
    assert.equal(await cancel(waiting, { not_paid: true, reason: 'checked' }), 'confirmation_waiting');
    assert.deepEqual(await funds(player), [0, 0]);

    await patch(player, { [control]: false });
    assert.equal(outcome(await boss.approve(approval)), 200);
    await ctl('withdrawal', 'cancel', paid, '--gateway', 'bank', '--not-paid', '--reason', 'bounced', '--key', boss.credential);
    assert.deepEqual(await funds(player), [500, 0]);
  });
}

test('a player who keeps playing is still charged back', async () => {
  const player = await newPlayer();
  const [agent, boss] = [await hire(home, '10'), await hire(home, '1000')];
  const { id } = await send('gateway', 'deposits', payment(player, '100'));
  await send('platform', 'bonuses', terms(player, '100', { spend: 'bonus_first', deposit: { gateway: 'bank', id } }));
  const approval = await agent.ask('chargebacks', { ...payment(player, '100'), original: id });
  await send('provider', 'bets', money(player, '1', { round: 'r' }));
  assert.equal(outcome(await boss.approve(approval)), 200);
  assert.deepEqual(await funds(player), [0, 0]);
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
    assert.deepEqual(await funds(player), [0, 500], provider);
  }
});

test('late_spins holds what the spins win after their bonus has converted', async () => {
  const player = await newPlayer('3.50');
  await ctl('bonus', 'grant', 'fifty', player, 'EUR', 0, '--wagering', 35, '--days', 1, '--max-conversion', 100,
    '--counts', 'all', '--free-spins', 'demo', '--spins', 'R', '--late-spins', 'review');
  await send('provider', 'wins', money(player, '0.10', { spins: 'R' }));
  await send('provider', 'bets', money(player, '3.50', { round: 'r' }));
  assert.equal((await send('provider', 'wins', money(player, '80', { spins: 'R' }))).held, true);
  assert.deepEqual([await funds(player), (await read(`players/${player}/bonuses/fifty`)).late_spins], [[0.1, 0], 'review']);
  assert.equal(outcome(await post('platform', 'bonuses', terms(player, '5', { late_spins: 'review' }))), 'malformed');
});

test('the wins of a bonus that a withdrawal has forfeited are listed', async () => {
  const player = await newPlayer('5');
  await send('platform', 'bonuses', spins(player, { provider: 'demo', reference: 'R' }));
  await send('platform', 'withdrawals', payment(player, '5'));
  const { id } = await send('provider', 'wins', money(player, '37', { spins: 'R' }));
  assert.deepEqual([await funds(player), await exceptions(player, 'win_forfeited')], [[0, 0], [37]]);
  await send('provider', 'rollbacks', money(player, undefined, { original: id }));
  assert.deepEqual(await exceptions(player, 'win_forfeited'), []);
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
  assert.match((await home.ctl('approval', 'show', approval)).stderr, /voided .* in this round: Collusion/);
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
  const manual = readFileSync(new URL('../../../docs/operating/missing-win.md', import.meta.url), 'utf8');
  assert.deepEqual([...manual.matchAll(/^\| (.*\.) \|.*\|$/gm)].map(([, finding]) => finding), Object.keys(FOLLOW_UPS));
  await Promise.all(Object.entries(FOLLOW_UPS).map(async ([finding, [steps, owed]]) => {
    const player = await newPlayer('1');
    const about = { provider: 'demo', player, reason: 'log' };
    let paid;
    const actions = {
      settle: async (amount) => (paid = await settle(player, 'r', amount, { if_seq: (await read(`rounds/r?player=${player}`)).last_seq })),
      win: (amount) => send('provider', 'wins', money(player, amount, { round: 'r' })),
      promo: (amount) => send('provider', 'wins', money(player, amount, { kind: 'promo' })),
      void: () => send('platform', `transactions/${paid.id}/void`, about),
      final: () => send('platform', 'rounds/r/settle/final', about),
    };
    await send('provider', 'bets', money(player, '1', { round: 'r' }));
    for (const [name, amount] of ['settle 100', ...steps].map((step) => step.split(' '))) await actions[name](amount);
    assert.deepEqual([await funds(player), await exceptions(player, 'unmatched_settle')], [[owed, 0], []], finding);
  }));
});

test('a lock by compliance is lifted only by compliance, or by a key without scopes', async () => {
  const player = await newPlayer('10');
  const keyWith = async (...options) => (await ctl('key', 'add', unique('person'), 'platform', ...options)).credential;
  const [officer, narrow, supervisor] =
    [await keyWith('--preset', 'compliance'), await keyWith('--scopes', 'compliance'), await keyWith('--preset', 'supervisor')];
  const change = (key, body) => home.request(key, 'PATCH', `/v1/players/${player}`, { reason: 'source of funds', ...body });
  const lock = async (key, withdrawals_locked) => outcome(await change(key, { withdrawals_locked }));
  assert.deepEqual([await lock(supervisor, true), await lock(supervisor, false)], [200, 200]);
  for (const lifter of [narrow, 'platform']) {
    assert.deepEqual([await lock(officer, true), await lock(supervisor, true), await lock(supervisor, false)], [200, 200, 'compliance_lock']);
    assert.equal((await read(`players/${player}`)).locked_by_compliance, true);
    assert.equal(await lock(lifter, false), 200);
  }
  assert.equal((await change(narrow, { withdrawals_locked: true, frozen: true })).status, 403);
  assert.equal((await read(`players/${player}`)).locked_by_compliance, undefined);
});

test('the state verifies, and an auditor recomputes every hash', async () => {
  await home.ctlOk('verify', '--shard', 's2');
  await home.ctlOk('ledger', '--verify', '--shard', 's2');
  await home.ctlOk('audit', '--verify', '--shard', 's2');
});

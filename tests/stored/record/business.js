// The business that a fixture leaves open. Each function begins some with the fixture's release, and
// returns [name, function] pairs that finish it at level 9 or later.
import assert from 'node:assert/strict';

import { correction, hire, unique } from '../../e2e/staff/desk.js';
import { moneyOf } from '../../e2e/support/money.js';
import { addHmacKey, signedPost } from '../../e2e/support/secrets.js';
import { BEGUN_AT_LEVEL_3 } from './begun-at-level-3.js';
import { CORRECTED } from './corrected.js';
import { Desk } from './desk.js';
import { PATIENT } from './site.js';
import { UNFINISHED } from './unfinished.js';

const PASSWORD = 'correct horse battery';
const money = (player, id, amount, more) => ({ id: `${player}-${id}`, player, currency: 'EUR', amount, ...more });
const play = ({ home }, path, ...fields) => home.ok('provider', 'POST', `/v1/${path}`, money(...fields));
const openDesk = (site) => Desk.open(site.home, site.isSharded ? 's2' : undefined);

async function fundsOf({ home }, player) {
  const { balances } = await home.ok('platform', 'GET', `/v1/players/${player}/balances`);
  return [Number(balances[0].balance), Number(balances[0].bonus_balance ?? 0)];
}

/** A round, a withdrawal, a session, a password and an HMAC key. Every release has those. */
export async function ordinary(site) {
  const { home } = site;
  await site.addPlayer('ann', site.isSharded ? 's2' : undefined, '100');
  const signer = await addHmacKey(home, 'signer');
  await home.ok('platform', 'POST', '/v1/players/ann/password', { password: PASSWORD });
  const { token } = await home.ok('platform', 'POST', '/v1/sessions', { player: 'ann', provider: 'demo', game: 'g' });
  const bet = await play(site, 'bets', 'ann', 'bet', '10', { round: 'open' });
  await home.ok('gateway', 'POST', '/v1/withdrawals', money('ann', 'out', '30', { gateway: 'bank' }));
  return Object.entries({
    async 'an old id is repeated'() {
      const again = await play(site, 'bets', 'ann', 'bet', '10', { round: 'open' });
      assert.deepEqual([again.replayed, again.seq, again.hash], [true, bet.seq, bet.hash]);
    },
    async 'a token, a password and an HMAC key work'() {
      assert.equal((await home.ok('provider', 'POST', '/v1/authenticate', { token })).player, 'ann');
      await home.ok(null, 'POST', '/v1/login', { player: 'ann', password: PASSWORD });
      assert.equal((await signedPost(home.nodes[0], signer, '/v1/bets', money('ann', 'signed', '1'))).status, 200);
    },
    async 'a round and a withdrawal end'() {
      await play(site, 'wins', 'ann', 'win', '25', { round: 'open', bet: 'ann-bet' });
      await home.ok('gateway', 'POST', '/v1/withdrawals/ann-out/confirm', {});
      assert.deepEqual(await fundsOf(site, 'ann'), [100 - 10 - 1 + 25 - 30, 0]);
    },
  });
}

/** The second page of a list. */
async function cursor({ home }, path) {
  const { next } = await home.ok('auditor', 'GET', path);
  assert.ok(next, path);
  return [[`the cursor of ${path}`, () => home.ok('auditor', 'GET', `${path}&after=${encodeURIComponent(next)}`)]];
}

export const reportCursor = (site) => cursor(site, '/v1/reports/players?limit=1');
export const eventCursor = (site) => cursor(site, `/v1/events?limit=3${site.isSharded ? '&shard=s2' : ''}`);

export async function ofLevel2(site) {
  const steps = [];
  for (const [name, { prepare, result }] of Object.entries(CORRECTED)) {
    const lastStep = await prepare(await openDesk(site));
    steps.push([name, async () => assert.equal(await lastStep(), result)]);
  }
  for (const [name, begin] of Object.entries(UNFINISHED)) steps.push([name, await begin(await openDesk(site))]);
  return steps;
}

const hireStaff = async ({ home }) => ({ agent: await hire(home, '0'), boss: await hire(home, '0') });

export async function ofLevel3(site) {
  const [steps, staff] = [[], await hireStaff(site)];
  for (const [name, begin] of Object.entries(BEGUN_AT_LEVEL_3)) steps.push([name, await begin(await openDesk(site), staff)]);
  return steps;
}

/** Bets 10, and has staff settle the round for 100. */
async function settleRound(site, player) {
  await play(site, 'bets', player, 'bet', '10', { round: player });
  await site.home.ok('platform', 'POST', `/v1/rounds/${player}/settle`, money(player, 'settle', '100', { provider: 'demo', reason: 'ticket' }));
}

const sendLateWin = (site, player) => play(site, 'wins', player, 'win', '120', { round: player, bet: `${player}-bet` });
const grant = ({ home }, player, wagering) => home.ok('platform', 'POST', '/v1/bonuses', money(player, 'grant', '50', { wagering, expires_s: 3600 }));

/** A bonus, a settle and an approval, from 0.3.0 on. */
export async function ofStaff(site) {
  const { agent, boss } = await hireStaff(site);
  await site.addPlayer('gifted', undefined, '4');
  await grant(site, 'gifted', 1);
  await play(site, 'bets', 'gifted', 'first', '24', { round: 'first' });
  await site.addPlayer('settled', undefined, '100');
  await settleRound(site, 'settled');
  const approval = await agent.ask('corrections', correction('settled', '7'));
  return Object.entries({
    async 'a bonus converts'() {
      assert.deepEqual(await fundsOf(site, 'gifted'), [0, 30]);
      await play(site, 'bets', 'gifted', 'second', '30', { round: 'second' });
      await play(site, 'wins', 'gifted', 'win', '45', { round: 'second' });
      assert.deepEqual(await fundsOf(site, 'gifted'), [45, 0]);
    },
    async 'a correction is approved, and a win replaces a settle'() {
      assert.equal((await boss.approve(approval)).body.status, 'approved');
      assert.equal(Number((await sendLateWin(site, 'settled')).replaces), 100);
      assert.deepEqual(await fundsOf(site, 'settled'), [100 - 10 + 120 + 7, 0]);
    },
  });
}

/** A win held for its voided stake, a debt, a label, and what notices must find. */
export async function ofLevel10(site) {
  const { home } = site;
  const { send, read, funds, release } = moneyOf(home);
  const agent = await hire(home, '1000');
  for (const player of ['voided', 'debtor', 'noticed']) await site.addPlayer(player, 's2', '100');
  await play(site, 'bets', 'voided', 'bet', '10', { round: 'r' });
  await send('platform', 'transactions/voided-bet/void', { provider: 'demo', player: 'voided', reason: 'stuck' });
  await play(site, 'wins', 'voided', 'win', '30', { round: 'r', bet: 'voided-bet' });
  await play(site, 'wins', 'debtor', 'win', '50');
  await play(site, 'bets', 'debtor', 'bet', '150');
  await send('provider', 'rollbacks', { id: 'debtor-undone', player: 'debtor', currency: 'EUR', original: 'debtor-win' });
  await send('platform', 'players/noticed/labels', { name: 'tier', value: 'gold', since: '2026-01-01T00:00:00Z' });
  await agent.post('corrections', correction('noticed', '7'));
  return Object.entries({
    async 'the release of a held win takes its voided stake again'() {
      assert.equal((await read('held-wins?player=voided')).wins[0].hold_cause, 'stake_voided');
      await release('voided', 'voided-win');
      assert.equal((await funds('voided')).available, 100 - 10 + 30);
    },
    async 'a deposit repays a debt'() {
      await send('gateway', 'deposits', money('debtor', 'deposit', '80', { gateway: 'bank' }));
      assert.deepEqual(await funds('debtor'), { balance: 30, available: 30, debt: 0 });
    },
    async 'a label and a notice are found'() {
      assert.equal((await read('players/noticed/labels')).labels[0].value, 'gold');
      const { body } = await agent.post('corrections', { ...correction('noticed', '9'), dry_run: true });
      assert.deepEqual(body.notices.map(({ code }) => code), ['by_hand']);
    },
  });
}

/**
 * Begins each case for a new player of each shard, who has `deposit`. A case returns its last steps:
 * a function, or [function, the cash that is left, the kinds that are listed].
 */
export const ofMoney = (moneyCases, deposit) => async (site) => {
  const { funds, listed } = moneyOf(site.home);
  const [steps, cases] = [[], await moneyCases(site.home)];
  for (const shard of Object.keys(site.shards)) {
    for (const [name, begin] of Object.entries(cases)) {
      const player = unique('player');
      await site.addPlayer(player, shard, deposit);
      const [finish, cash, kinds] = [await begin(player)].flat();
      steps.push([`${name} (${shard})`, async () => {
        await finish();
        if (cash !== undefined) assert.equal((await funds(player)).available, cash);
        if (kinds) assert.deepEqual((await listed(player)).map(([kind]) => kind), kinds);
      }]);
    }
  }
  return steps;
};

export const repair = ({ home }) => home.ctlOk('shard', 'repair', ...PATIENT);

/** Restores leave the players of `create(shard)` on both shards. No repair has seen them yet. */
export async function createDuplicates(site, create) {
  const backUp = (shard) => site.backUp(shard, site.home.path(unique(shard)));
  const empty = { home: await backUp('home'), s2: await backUp('s2') };
  await create('s2');
  const strays = await backUp('s2');
  await site.each((_, shard) => site.restore(shard, empty[shard]));
  await repair(site);
  await create('home');
  await site.restore('s2', strays);
}

/** Two finished merges. The copies of `traveller` have the same rounds, in different currencies. */
export async function merged(site) {
  const { home } = site;
  const { agent, boss } = await hireStaff(site);
  await home.ok('operator', 'POST', '/v1/currencies', { code: 'USD', scale: 2 });
  await createDuplicates(site, async (shard) => {
    const [currency, amount] = shard === 's2' ? ['USD', '70'] : ['EUR', '100'];
    await site.addPlayer('twin', shard, shard === 's2' ? '100' : '20');
    await site.addPlayer('traveller', shard);
    await home.addPlayer('traveller', amount, currency);
    for (const round of ['closed', 'voided']) await play(site, 'bets', 'traveller', `${round}-${shard}`, '1', { currency, round });
    if (shard === 'home') return;
    await home.ok('provider', 'POST', '/v1/rounds/closed/close', { id: 'close', player: 'traveller' });
    await home.ok('platform', 'POST', '/v1/rounds/voided/void', { id: 'void', player: 'traveller', provider: 'demo', reason: 'r' });
    await settleRound(site, 'twin');
    await boss.approve(await agent.ask('corrections', correction('twin', '7')));
    await grant(site, 'twin', 10);
  });
  await repair(site);
  const merge = (player) => ['shard', 'merge', player, '--reason', 'restore', ...PATIENT];
  const { differences } = JSON.parse((await home.ctl('--json', ...merge('twin'))).stdout);
  await home.ctlOk(...merge('twin'), '--decide', `${differences[0].entry}=0`);
  await home.ctlOk(...merge('traveller'));
  await home.ctlOk('player', 'unfreeze', 'twin');
  return Object.entries({
    async 'a merged player has the ids and the settle of the other copy'() {
      assert.equal((await play(site, 'bets', 'twin', 'bet', '10', { round: 'twin' })).replayed, true);
      assert.equal(Number((await sendLateWin(site, 'twin')).replaces), 100);
      assert.deepEqual(await fundsOf(site, 'twin'), [20 + 100 - 10 + 120 + 7, 0]);
    },
    async 'the reports count what a merge adopted once'() {
      for (const report of ['statement?player=twin&lines=true', 'liability', 'journal', 'payments']) await home.ok('auditor', 'GET', `/v1/reports/${report}`);
      await home.ok('platform', 'GET', '/v1/players/traveller/balances');
    },
  });
}

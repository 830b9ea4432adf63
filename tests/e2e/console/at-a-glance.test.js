// The facts that lists, queues and dialogs show without a further click, on a laptop's screen.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { test } from 'node:test';

import { correction, hire, payment } from '../staff/desk.js';
import { moneyOf } from '../support/money.js';
import { openDesk, Reason } from './desk.js';

const { cluster, boss } = await openDesk();
const { send, read, update, play, hold, terms } = moneyOf(cluster);
const row = (name, scope = boss.main) => scope.getByRole('row', { name });
await boss.page.setViewportSize({ width: 1366, height: 768 });

test('a correction’s dialog warns of what an approver would be warned of, and still books', async () => {
  await cluster.addPlayer('ada', '3000');
  const ben = await hire(cluster, '0');
  for (const amount of ['80', '-80', '81']) await send('platform', 'corrections', correction('ada', amount));
  await play('wins', 'ada', '80');
  await send('provider', 'rollbacks', { id: 'undo', player: 'ada', currency: 'EUR', original: (await play('wins', 'ada', '80')).id });
  await ben.ask('corrections', correction('ada', '80'));
  await boss.open('player', { id: 'ada' });
  await (await boss.prepare('Post correction', { Amount: '80', Reason })).waitFor();
  const { warnings } = await boss.verdict();
  assert.equal(warnings.length, 3);
  await boss.open('approval', { id: await ben.ask('corrections', correction('ada', '80')) });
  await (await boss.prepare('Approve', { Reason })).waitFor();
  assert.deepEqual((await boss.verdict()).warnings, warnings);
  await boss.open('player', { id: 'ada' });
  await boss.perform('Post correction', { Amount: '80', Reason });
  await boss.see('3,241.00', boss.card('Balances'));
});

test('the list has names and balances, and a history marks reversed wins and pending withdrawals', async () => {
  await update('ada', { metadata: { name: 'Example Player' } });
  const [pending, paid] = [await hold('ada', '5'), await hold('ada', '1')];
  await send('gateway', `withdrawals/${paid}/confirm`, {});
  await boss.open('players');
  await boss.see(/Example Player.*3,240\.00 EUR/, row('ada'));
  await boss.look('glance-players');
  await boss.follow('ada');
  await row(new RegExp(`Pending.*${pending}`), boss.card('History')).waitFor();
  assert.deepEqual(await boss.card('History').locator('.badge').allTextContents(), ['Confirmed', 'Pending', 'Reversed']);
  await boss.look('glance-history');
});

test('a held win’s row and dialog say when its bonus expires', async () => {
  await cluster.ok('operator', 'PATCH', '/v1/providers/demo', { max_win: [{ currency: 'EUR', amount: '500' }] });
  await cluster.addPlayer('bo');
  const { id } = await send('platform', 'bonuses', terms('bo', '20', { expires_s: 86_400 }));
  await play('bets', 'bo', '10');
  await play('wins', 'bo', '1000');
  const expiry = (await read(`players/bo/bonuses/${id}`)).expires_at.slice(0, 19).replace('T', ' ');
  const deadline = `expires on ${expiry}. If the win is still held then, the player loses 1,000.00 EUR`;
  await boss.open('attention', { queue: 'held-wins' });
  await boss.see(deadline);
  await boss.look('glance-held');
  await boss.prepare('Release', { Reason });
  await boss.see(deadline, boss.dialog);
});

test('a stake that was returned after its win is among the payments to check', async () => {
  await cluster.addPlayer('cy', '100');
  const { id: bet } = await play('bets', 'cy', '10');
  await play('wins', 'cy', '90', { bet });
  await send('provider', 'rollbacks', { id: 'late', player: 'cy', currency: 'EUR', original: bet });
  await boss.open('attention', { queue: 'payments-to-check' });
  await boss.follow('late', row(/Stake returned, but its win stands.*10\.00/));
  await boss.see('the bet had a result');
});

test('Month end has the providers’ adjustments, and the same GGR as Reports', async () => {
  await send('platform', 'players', { id: 'qa', segment: 'test' });
  await play('wins', 'qa', '7');
  await send('provider', 'transactions', { id: 'fix', player: 'cy', currency: 'EUR', items: [{ type: 'adjust', id: 'fix-1', amount: '12' }] });
  const ggr = () => boss.stat('GGR').locator('.stat-value').innerText();
  await boss.open('month-end');
  await boss.see('12.00', boss.stat('Providers’ adjustments'));
  await boss.look('glance-month-end');
  const ofMonth = await ggr();
  await boss.open('reports');
  assert.equal(await ggr(), ofMonth);
  await boss.see('Without segments test', boss.main.locator('.in-use'));
});

test('every queue’s tab is in view, and Confirm stands apart from Cancel', async () => {
  const player = randomUUID();
  await cluster.addPlayer(player, '12500');
  await send('gateway', 'withdrawals', payment(player, '12500', randomUUID()));
  await update(player, { frozen: true, reason: Reason });
  await boss.open('attention', { queue: 'withdrawals' });
  await boss.look('glance-queue');
  assert.deepEqual(await boss.outOfView(boss.main.locator('.tabs a, td button')), []);
  assert.ok(await boss.main.locator('.tabs').evaluate((tabs) => tabs.scrollWidth <= tabs.clientWidth));
  const [confirm, cancel] = await Promise.all(['Confirm', 'Cancel'].map((name) => boss.button(name).first().boundingBox()));
  assert.ok(cancel.x - confirm.x - confirm.width >= 8);
});

test('reports, due diligence and a statement open with their figures', async () => {
  for (const [name, params, figures] of [['reports', {}, '.stat-value'], ['due-diligence', {}, 'tbody tr'], ['statement', { id: 'cy' }, '.summary tr']]) {
    await boss.open(name, params);
    await boss.look(`glance-${name}`);
    await boss.main.locator(figures).first().waitFor();
    assert.deepEqual(await boss.outOfView(boss.main.locator(figures)), [], name);
    assert.equal(await boss.main.locator('.filters').isVisible(), false);
  }
});

// One player's history with every kind of statement line. `wait` lets a day pass.
export async function playStory(cluster, player, wait) {
  const post = (who, path, body) => cluster.ok(who, 'POST', `/v1/${path}`, body);
  const money = (id, amount, more) => ({ id, player, currency: 'EUR', amount, ...more });
  const pay = (path, id, amount, more) => post('platform', path, money(id, amount, { gateway: 'bank', ...more }));
  const play = (path, id, amount, round) => post('studio', path, money(id, amount, { round, game: 'Golden Reef' }));
  const undo = (id, original) => post('studio', 'rollbacks', { id, player, currency: 'EUR', original });
  const staff = (path, more) => post('platform', path, { provider: 'studio', player, reason: 'Internal note', ...more });
  const grant = (id, amount, terms) => post('platform', 'bonuses', money(id, amount, { expires_s: 3600, spend: 'bonus_first', ...terms }));

  await cluster.ctlOk('provider', 'add', 'studio', '--require-session', 'no', '--max-win', 'EUR:1000');
  cluster.keys.studio = await cluster.addKey('studio', 'provider');
  await post('platform', 'imports/players', { players: [{ id: player, currency: 'EUR', balance: '20' }] });
  await pay('deposits', 'dep-1', '100');
  await grant('welcome', '38', { wagering: 1, max_conversion: '25' });
  await play('bets', 'bet-1', '30', 'r1');
  await play('wins', 'win-1', '30', 'r1');
  await play('bets', 'bet-2', '8', 'r2'); // completes the wagering
  await wait();

  await grant('reload', '10', { wagering: 20 });
  await pay('withdrawals', 'out-1', '50', { expires_s: 3600 });
  await wait();

  await grant('weekend', '10', { wagering: 20 });
  await play('bets', 'bet-3', '10', 'r3');
  await play('bets', 'bet-4', '10', 'r3');
  await play('wins', 'win-3', '40', 'r3');
  await undo('undo-1', 'bet-4');
  await play('bets', 'bet-5', '25', 'r4');
  await undo('undo-2', 'win-3');
  await play('wins', 'win-4', '30', 'r4');
  await wait();

  await play('bets', 'bet-6', '5', 'r5');
  await staff('rounds/r5/settle', money('case-17', '20'));
  await play('wins', 'win-5', '25', 'r5');
  await play('bets', 'bet-7', '5', 'r6');
  await play('wins', 'win-6', '1700', 'r6');
  await wait();

  await staff('wins/win-6/release');
  await pay('withdrawals', 'out-2', '1800');
  await post('platform', 'withdrawals/out-2/confirm', { amount: '1750' });
  await pay('withdrawals', 'out-3', '40');
  await post('platform', 'withdrawals/out-3/cancel');
  await play('bets', 'bet-8', '100', 'r7');
  await undo('undo-3', 'win-6');
  await wait();

  await pay('chargebacks', 'cb-1', '60', { original: 'dep-1' });
  await pay('deposits', 'dep-2', '900');
  await post('platform', 'chargebacks/cb-1/reverse');
  await pay('refunds', 'ref-1', '15', { original: 'dep-2' });
  await post('platform', 'corrections', money('fix-1', '5', { reason: 'Internal note' }));
  await post('studio', 'transactions', { ...money('call-1'), items: [{ type: 'adjust', id: 'adj-1', amount: '-2' }] });
  await play('bets', 'bet-9', '8', 'r8');
  await play('wins', 'win-8', '1200', 'r8');
  await pay('withdrawals', 'out-4', '800');
  await grant('monday', '15', { wagering: 20, expires_s: 604_800 });
}

// Writes that move money, each for a new player.
import assert from 'node:assert/strict';

import { alike, api, ctl } from '../case.js';
import {
  afterVoid, approval, bet, BONUS, bonus, FREE_ROUNDS, freeRounds, funded, GRANT, grant, heldWin, keptEvent, money, post, reason, SETTLE, settle, unallocated, withdrawal,
} from '../situations.js';

const BATCH = 1000;
const STEPS = [{ type: 'bet', id: '@-b', amount: '3' }, { type: 'win', id: '@-w', amount: '1', bet: '@-b' }];
const TAKE_BACK = money('@-back', '20', { gateway: 'card', original: '@-in' });
const OF_DEMO = { provider: 'demo', player: '@', reason };

/** The player starts with 100 EUR, and ends with this balance. @type {(balance: number, who: string, ...given: Function[]) => object} */
const leaves = (balance, who, ...given) => ({ who, given: [...funded, ...given], then: ['players/@/balances', `"balance":"${balance}.00000"`] });
const makes = (shows, who, ...given) => ({ who, given: [...funded, ...given], shows });
const confirmed = post('card', 'withdrawals/@-out/confirm', {});

export default [
  alike(leaves(98, 'provider'),
    api('POST /v1/bets', { body: money('@-b', '2') }), ctl('bet @-b @ EUR 2'),
    api('POST /v1/transactions', { body: money('@-t', undefined, { round: '@', items: STEPS }) }),
    api('POST /v1/plays', { body: { player: '@', currency: 'EUR', round: '@', steps: STEPS } }),
    ctl('play @ EUR [{"type":"bet","id":"@-b","amount":"2"}] --round @')),
  api('POST /v1/batches', {
    ...leaves(90, 'provider'), note: `${BATCH} bets`,
    body: { transactions: Array.from({ length: BATCH }, (_, i) => money(`@-${i}`, '0.01', { type: 'bet' })) },
  }),
  alike(leaves(103, 'provider', bet),
    api('POST /v1/wins', { body: money('@-w', '5', { round: '@-round', bet: '@-bet' }) }), ctl('win @-w @ EUR 5 --round @-round --bet @-bet')),
  alike(leaves(100, 'provider', bet), api('POST /v1/rollbacks', { body: money('@-r', undefined, { original: '@-bet' }) }), ctl('rollback @-r @ EUR @-bet')),

  alike(leaves(120, 'card'), api('POST /v1/deposits', { body: money('@-d', '20', { gateway: 'card' }) }), ctl('deposit @-d @ EUR 20 card')),
  alike(makes('"available":"80.00000"', 'card'),
    api('POST /v1/withdrawals', { body: money('@-out', '20', { gateway: 'card' }) }), ctl('withdrawal add @-out @ EUR 20 card')),
  alike(leaves(80, 'card', withdrawal), api('POST /v1/withdrawals/@-out/confirm', { body: {} }), ctl('withdrawal confirm @-out')),
  alike(makes('"available":"100.00000"', 'card', withdrawal), api('POST /v1/withdrawals/@-out/cancel', { body: {} }), ctl('withdrawal cancel @-out')),
  alike(leaves(100, 'card', withdrawal, confirmed),
    api('POST /v1/withdrawals/@-out/return', { body: { id: '@-r', amount: '20' } }), ctl('withdrawal return @-r @-out 20')),
  alike(leaves(80, 'card'),
    api('POST /v1/chargebacks', { body: TAKE_BACK }), ctl('chargeback add @-back @ EUR card @-in 20'),
    api('POST /v1/refunds', { body: TAKE_BACK }), ctl('refund add @-back @ EUR card @-in 20')),
  alike(leaves(100, 'card', post('card', 'chargebacks', TAKE_BACK)), api('POST /v1/chargebacks/@-back/reverse', { body: {} }), ctl('chargeback reverse @-back')),
  alike(leaves(100, 'card', post('card', 'refunds', TAKE_BACK)), api('POST /v1/refunds/@-back/reverse', { body: {} }), ctl('refund reverse @-back')),
  alike(leaves(105, 'platform', unallocated),
    api('POST /v1/unallocated/@-stray/assign', { body: { gateway: 'adyen', player: '@', reason } }), ctl('unallocated assign adyen @-stray @ --reason Ticket-7')),
  alike({ given: [unallocated], shows: '"status":"refunded"' },
    api('POST /v1/unallocated/@-stray/refund', { body: { gateway: 'adyen', reason } }), ctl('unallocated refund adyen @-stray --reason Ticket-7')),
  alike({ given: [keptEvent], shows: '"status":"dismissed"' },
    api('POST /v1/kept-events/{kept}/dismiss', { body: { reason } }), ctl('kept-event dismiss {kept} --reason Ticket-7')),

  alike(leaves(105, 'boss'), api('POST /v1/corrections', { body: money('@-c', '5', { reason }) }), ctl('correction add @-c @ EUR 5 --reason Ticket-7')),
  api('POST /v1/corrections', { ...makes('"approval":', 'agent'), note: 'it waits for approval', body: money('@-c', '5', { reason }) }),
  api('POST /v1/corrections', {
    note: 'after notices, for the heavy player', who: 'boss', body: money('@-c', '5', { player: 'heavy', reason }), shows: '"type":"correction"',
    given: [post('boss', 'corrections', money('@-first', '5', { player: 'heavy', reason }))],
  }),
  alike(leaves(105, 'boss', approval), api('POST /v1/approvals/{approval}/approve', { body: { reason } }), ctl('approval approve {approval} --reason Ticket-7')),
  alike(makes('"status":"rejected"', 'boss', approval),
    api('POST /v1/approvals/{approval}/reject', { body: { reason } }), ctl('approval reject {approval} --reason Ticket-7')),
  alike(makes('"available":"5100.00000"', 'boss', heldWin),
    api('POST /v1/wins/@-held/release', { body: OF_DEMO }), ctl('held-win release @-held --provider demo --reason Ticket-7')),
  alike(leaves(103, 'boss', ...afterVoid),
    api('POST /v1/exceptions/{seq}/resolve', { body: { id: '@-late', player: '@', version: 'provider', reason } }),
    ctl('exception resolve {seq} provider --id @-late --player @ --reason Ticket-7')),
  alike(leaves(100, 'boss', bet),
    api('POST /v1/transactions/@-bet/void', { body: OF_DEMO }), ctl('transaction void @-bet --provider demo --reason Ticket-7'),
    api('POST /v1/rounds/@-round/void', { body: { id: '@-v', ...OF_DEMO } }), ctl('round void @-v @-round --provider demo --player @ --reason Ticket-7')),
  alike({ who: 'boss', given: [...funded, bet], then: ['rounds/@-round?provider=demo&player=@', '"closed_at":'] },
    api('POST /v1/rounds/@-round/close', { body: { id: '@-c', ...OF_DEMO } }), ctl('round close @-c @-round --provider demo --player @ --reason Ticket-7')),
  alike(leaves(103, 'boss', bet),
    api('POST /v1/rounds/@-round/settle', { body: SETTLE }),
    ctl('round settle @-s @-round EUR 5 --provider demo --player @ --reason Ticket-7 --if-seq {seq}')),
  alike(makes('"type":"settle_final"', 'boss', bet, settle),
    api('POST /v1/rounds/@-round/settle/final', { body: OF_DEMO }), ctl('round settle-final @-round --provider demo --player @ --reason Ticket-7')),

  alike({ given: funded, then: ['players/@/bonuses/@-bonus', '"state":"active"'] },
    api('POST /v1/bonuses', { body: BONUS }), ctl('bonus grant @-bonus @ EUR 5 --wagering 5 --days 1')),
  alike({ given: [...funded, bonus], then: ['players/@/bonuses/@-bonus', '"state":"forfeited"'] },
    api('POST /v1/players/@/bonuses/@-bonus/forfeit', { body: { reason } }), ctl('bonus forfeit @ @-bonus --reason Ticket-7')),
  alike(makes('"status":"issued"', 'platform'),
    api('POST /v1/free-rounds', { body: FREE_ROUNDS }), ctl('free-rounds grant @-free @ acme slot-a EUR 0.20 --rounds 10 --days 1')),
  alike(makes('"status":"issued"', 'platform', unconfirmedRounds), api('POST /v1/free-rounds/@-free/retry', { body: {} }), ctl('free-rounds retry @-free')),
  alike(makes('"status":"cancelled"', 'platform', freeRounds), api('DELETE /v1/free-rounds/@-free'), ctl('free-rounds cancel @-free')),
  alike(makes('"id":"@-grant"', 'platform'), api('POST /v1/grants', { body: GRANT }), ctl('grant add acme @-grant @ EUR')),
  alike(makes('"status":"cancelled"', 'platform', grant), api('DELETE /v1/grants/@-grant?provider=acme'), ctl('grant cancel acme @-grant')),
];

/** Free rounds whose confirmation by the provider was lost. @type {import('../case.js').Step} */
async function unconfirmedRounds(trial) {
  const { acme, home } = trial.site;
  acme.afterIssue = ({ socket }) => socket.destroy();
  await home.nodes[0].request('platform', 'POST', '/v1/free-rounds', trial.fill(FREE_ROUNDS));
  acme.afterIssue = null;
  assert.notEqual((await trial.call('platform', 'GET', 'free-rounds/@-free')).status, 'issued');
}

// Seeded money traffic on few ids, so that retries, reversals and reorderings meet. No result is
// checked here: the replicas of two releases must agree on all of them, and the books must verify.
import { Evolution } from '../e2e/support/providers/evolution.js';
import { GAMES } from '../e2e/support/providers/games.js';
import { Slotegrator } from '../e2e/support/providers/slotegrator.js';
import { dispute, payment, refund } from '../e2e/support/providers/stripe.js';
import { seededRandom } from '../e2e/support/util.js';
import { maxWin } from './desk.js';

function playActions(d, game, client, { int, pick, recent }) {
  const amount = () => pick([10, 40, 100]);
  const bet = () => `b${recent()}`;
  const round = () => pick([undefined, bet()]); // a dialect's bet is in the round of its name
  const any = () => pick(['', 'W', 'R', 'a']) + bet();
  const staff = (path, more) =>
    d.post('platform', path, { provider: d.provider, player: d.player, reason: 'test', ...more });
  const item = () =>
    pick([
      { type: 'bet', id: bet(), amount: `${amount()}` },
      { type: 'win', id: `W${bet()}`, amount: `${amount()}` },
      { type: 'adjust', id: `a${bet()}`, amount: pick(['100', '-10']) },
      { type: 'rollback', id: `R${bet()}`, original: any() },
    ]);
  const atomic = () => ({ id: `t${recent()}`, items: [item(), item()], round: bet() });
  const dialect = (call) => () => game[call](client, d.wallet, bet(), amount() * 100);
  const actions = [
    ...['bet', 'bet', 'win', 'rollback'].map(dialect),
    () => d.bet(bet(), amount(), { round: round() }),
    () => d.win(`W${bet()}`, amount(), { bet: bet(), round: round() }),
    () => d.rollback(any()),
    () => d.play('transactions', { ...atomic(), close_round: int(2) === 0 }),
    () => staff(`wins/W${bet()}/release`),
    () => staff(`transactions/${any()}/void`),
    () => staff(`rounds/${bet()}/void`, { id: `${d.player}-${recent()}` }),
  ];
  if (client instanceof Slotegrator) {
    const listed = () => [['refund', `R${bet()}`, '1'], ['win', `W${bet()}`, '1']];
    actions.push(() => client.rollback(d.wallet, `L${recent()}`, listed()));
  } else if (client instanceof Evolution) {
    const promoTransaction = () => ({ type: 'JackpotWin', id: `j${recent()}`, amount: '10' });
    const payout = () => ({ game: { id: bet() }, promoTransaction: promoTransaction() });
    actions.push(() => client.call('promo_payout', d.wallet, payout()));
  }
  return actions;
}

function paymentActions(d, { pick, recent }) {
  // The longest ids, because others are derived from them.
  const id = (prefix, n) => `${prefix}_${d.player}_${n >> 1}_`.padEnd(128, 'x');
  const resolve = (n, how, more) =>
    d.post('platform', `unallocated/${id('pi', n)}/${how}`, { gateway: d.gateway, ...more });
  const events = [
    (n) => payment(id('pi', n), pick([d.player, undefined]), 100_00),
    (n) => refund(id('re', n), id('pi', n), 30_00, pick(['pending', 'failed'])),
    (n) => dispute(id('dp', n), id('pi', n), 100_00, pick(['funds_withdrawn', 'funds_reinstated'])),
  ];
  return [
    ...events.map((event) => () => d.stripe.deliver(event(recent()))),
    (n = recent()) => d.pay('chargebacks', id('dp', n), 100, { original: id('pi', n) }),
    () => resolve(recent(), 'assign', { player: d.player }),
    () => resolve(recent(), 'refund'),
  ];
}

/** Returns a function that sends the next `count` requests. The seed selects dialect and policy. */
export async function startRandomTraffic(d, seed) {
  let step = 0;
  const { int, pick } = seededRandom(seed);
  const random = { int, pick, recent: () => (step >> 3) + int(3) };
  const game = Object.values(GAMES)[seed % 4];
  const shortfall = ['clamp', 'debt', 'reject'][seed % 3];
  const client = await d.startPlay({ shortfall, ...maxWin(50) }, game.Client);
  await d.startPayments();
  await d.limitLoss(300);
  const actions = [...playActions(d, game, client, random), ...paymentActions(d, random)];
  return async (count) => {
    for (const end = step + count; step < end; step++) await pick(actions)();
  };
}

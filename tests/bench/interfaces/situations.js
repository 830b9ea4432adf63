// The steps that give a case something to work on. All are about the player `@`.
import assert from 'node:assert/strict';

import { event, payment } from '../../e2e/support/providers/adyen.js';

/** @typedef {import('./case.js').Step} Step */

export const reason = 'Ticket-7';

/** @type {(id: string, amount?: string, more?: object) => object} */
export const money = (id, amount, more) => ({ id, player: '@', currency: 'EUR', amount, ...more });

/** `keep` picks values from the response. @type {(who: string, path: string, body: object, keep?: (response: any) => object) => Step} */
export const post = (who, path, body, keep) => async (trial) => {
  const response = await trial.call(who, 'POST', path, body);
  return keep?.(response);
};

/** @type {(who: string, path: string, body: object) => Step} */
export const patch = (who, path, body) => async (trial) => void await trial.call(who, 'PATCH', path, body);

/** @type {(name: string, text: string) => Step} */
export const file = (name, text) => async (trial) => void trial.site.home.write(trial.fill(name), trial.fill(text));

/** @type {(line: string) => Step} */
export const command = (line) => async (trial) => void await trial.ctl(line);

/** @type {Step} */
export const now = async () => ({ now: new Date().toISOString() });

export const player = post('platform', 'players', { id: '@', shard: '{shard}' });
export const deposit = post('card', 'deposits', money('@-in', '100', { gateway: 'card' }));
/** A player with 100 EUR. */
export const funded = [player, deposit];

export const bet = post('provider', 'bets', money('@-bet', '2', { round: '@-round' }), ({ seq }) => ({ seq }));
export const heldWin = post('provider', 'wins', money('@-held', '5000', { round: '@-big' }));
/** The bet is voided, and then wins 5. */
export const afterVoid = [bet, post('platform', 'transactions/@-bet/void', { provider: 'demo', player: '@', reason }),
  post('provider', 'wins', money('@-late', '5', { round: '@-round', bet: '@-bet' }), ({ seq }) => ({ seq }))];
export const SETTLE = money('@-settle', '5', { provider: 'demo', reason, if_seq: '{seq}' });
export const settle = post('platform', 'rounds/@-round/settle', SETTLE);
export const session = post('platform', 'sessions', { player: '@', provider: 'demo', game: 'slot-a' }, ({ id, token }) => ({ session: id, token }));
export const withdrawal = post('card', 'withdrawals', money('@-out', '20', { gateway: 'card' }));
export const approval = post('agent', 'corrections', money('@-asked', '5', { reason }), (waiting) => ({ approval: waiting.approval }));
export const BONUS = money('@-bonus', '5', { wagering: 5, expires_s: 86_400 });
export const bonus = post('platform', 'bonuses', BONUS);
export const FREE_ROUNDS = money('@-free', undefined, { provider: 'acme', game: 'slot-a', rounds: 10, bet: '0.20', expires_s: 86_400 });
export const freeRounds = post('platform', 'free-rounds', FREE_ROUNDS);
export const GRANT = money('@-grant', undefined, { provider: 'acme' });
export const grant = post('platform', 'grants', GRANT);
export const note = post('platform', 'players/@/notes', { id: '@-note', text: 'Called' });
export const LABEL = { name: 'country', value: 'SE', since: '2020-01-01T00:00:00Z' };

/** A payment for nobody. @type {Step} */
export async function unallocated({ site, name }) {
  assert.ok(await site.adyen.deliver(payment(`${name}-stray`, 'nobody', 500)) < 300);
}

/** @type {Step} */
export async function keptEvent(trial) {
  const reference = `${trial.name}-kept`;
  assert.ok(await trial.site.adyen.deliver(event('PAYOUT_EXPIRE', reference, undefined, 500)) < 300);
  const { events } = await trial.call('auditor', 'GET', 'kept-events?limit=1000');
  return { kept: events.find((each) => JSON.stringify(each).includes(reference)).id };
}

/** A statement whose one row the ledger lacks. */
export const wrongStatement = file('@.csv', 'id,type,currency,amount\n@-missing,bet,EUR,1.00\n');
export const reconciliation = [wrongStatement, async (trial) => {
  const { code, stderr } = await trial.site.home.ctl('--as', 'platform', ...trial.fill('reconcile @.csv --provider acme --from {yesterday} --save @').split(' '));
  assert.equal(code, 1, stderr);
}];

/** Requests that leave no entry. @type {Step} */
async function refusals({ site: { home } }) {
  for (const [who, path] of [['provider', 'bets'], ['card', 'deposits']]) {
    assert.equal((await home.request(who, 'POST', `/v1/${path}`, { id: 'malformed' })).status, 400);
  }
}

/** What the player `sample` has, so that each read finds something. */
export const SAMPLE = [
  ...funded, withdrawal, bet, heldWin, session, freeRounds, grant, bonus, note, post('platform', 'players/@/labels', LABEL),
  patch('platform', 'players/@', { limits: [{ kind: 'deposit', period: 'day', currency: 'EUR', amount: '500' }] }),
  approval, unallocated, keptEvent, ...reconciliation, refusals,
];

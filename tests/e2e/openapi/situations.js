// What each operation needs in order to succeed. `@` stands for a name that is new in every trial.
// Each trial finds the player `@` with the deposit `@-in`.
import { boundary } from '../bulk/support.js';
import { euros } from '../staff/desk.js';
import { event, payment } from '../support/providers/adyen.js';

export const SAMPLES = {
  id: '@-new', player: '@', currency: 'EUR', currencies: 'EUR', amount: '1', provider: 'demo', gateway: 'bank', round: '@', game: 'slot-a',
  bet: '@-bet', original: '@-bet', rule_set: 'other', same_person_as: '@', time_zone: 'Europe/Malta', password: 'correct horse',
  principal: '@', key: '@', role: 'platform', secret: 'a-secret-of-some-length', expires_s: 86400, ttl_s: 600, weights: 'slots', if_revision: 1,
  'deposit.id': '@-in', 'items.id': '@-item', 'bonus.expires_s': 172800, ip: '127.0.0.9', return_url: 'https://casino.example/', deposit_url: 'https://casino.example/',
};

const NO_AMOUNT = { amount: undefined };
const STEP = { '*': { amount: '1' }, kind: { type: 'win' }, bet: { type: 'win' }, original: { type: 'rollback', ...NO_AMOUNT } };
const within = (list, needs) => Object.fromEntries(Object.entries(needs).map(([name, more]) => [`${list}.${name}`, more]));
const reason = 'Ticket 7';

/** The fields that must come with a field. `*` stands for any request of that object. */
export const NEEDS = {
  ...within('items', STEP), ...within('steps', STEP), 'limits.*': { amount: '1' }, 'limits.remove': NO_AMOUNT,
  close_round: { round: '@' }, until: { status: 'self_excluded' }, not_paid: { reason }, withdrawals_locked: { reason },
  keep_records: { status: 'closed' }, erase: { status: 'closed' },
};

const post = (who, path, body) => ({ call }) => call(who, 'POST', `/v1/${path}`, body);
const money = (id, amount, more) => ({ id, player: '@', currency: 'EUR', amount, ...more });
const pay = (path, id, more) => post('gateway', path, money(id, '20', { gateway: 'bank', ...more }));

export const PLAYER = [post('platform', 'players', { id: '@' }), pay('deposits', '@-in', { amount: '100' })];

const bet = post('provider', 'bets', money('@-bet', '2', { round: '@' }));
const session = post('platform', 'sessions', { player: '@', provider: 'demo', game: 'slot-a' });
const hold = pay('withdrawals', '@');
const playing = { given: [bet, session], from: ({ id, token }) => ({ session: id, token }) };
const disputed = { given: [bet], from: ({ seq }) => ({ if_seq: seq }) };
const waiting = { given: [post('agent', 'corrections', money('@', '5', { reason }))], from: ({ approval }) => ({ path: approval }) };
const takeBack = { samples: { original: '@-in' } };
const stray = { given: [({ adyen, name }) => adyen.deliver(payment(name, 'nobody', 500))], samples: { gateway: 'adyen' } };

const JOB_FILE = { csv: 'player,currency,amount\n@,EUR,1\n' };
const job = post('platform', 'bulk-jobs', { id: '@', operation: 'correction', reason, file: JOB_FILE });
const ofWins = (operation) => ({ operation, provider: 'demo', file: undefined });

async function liftStops({ call }) {
  for (const { id } of (await call('operator', 'GET', '/v1/stops')).stops) await call('operator', 'POST', `/v1/stops/${id}/lift`);
}

const POLICY = { ip_allow: ['192.0.2.7'], currencies: ['EUR'], rate_per_s: 50 };
const SLOTEGRATOR = { name: 'slotegrator', secret: SAMPLES.secret, merchant_id: 'm', launch_url: 'http://127.0.0.1:1' };
const STRIPE = { name: 'stripe', secret: 'whsec_0123456789abcdef' };
const principal = (dialect, ...given) => ({ given, samples: dialect, needs: { 'dialect.*': given.length ? {} : dialect } });

/**
 * By operation: `given` are the steps before it, and `from` makes further samples of the last one's result.
 * The sample `path` is the id in its path. `refused` is the code of an operation that cannot succeed here.
 * `cleanUp` undoes what would hinder later trials.
 */
export const SITUATIONS = {
  placeBet: playing, payWin: playing, rollBack: playing, submitTransaction: playing, submitBatch: playing, submitPlay: playing, authenticate: playing,
  closeRound: { ...disputed, needs: { '.*': { provider: 'demo', reason } } },
  voidRound: disputed, settleRound: disputed,
  voidTransaction: { ...disputed, samples: { path: '@-bet' } },
  finalizeSettle: { ...disputed, given: [bet, post('platform', 'rounds/@/settle', money('@', '5', { provider: 'demo', reason }))] },
  releaseWin: { ...disputed, given: [post('provider', 'wins', money('@', '5000', { round: '@' }))], needs: { if_seq: { missing_win: true } } },
  resolveException: {
    given: [bet, post('platform', 'transactions/@-bet/void', { provider: 'demo', reason }), post('provider', 'wins', money('@-late', '5', { bet: '@-bet' }))],
    from: ({ seq, id }) => ({ path: seq, id }),
  },
  updatePlayer: {
    given: [
      post('platform', 'players', { id: '@-2', same_person_as: '@', rule_set: 'strict', currencies: ['EUR'], metadata: { name: 'Ann' }, time_zone: 'Asia/Seoul' }),
      ({ call }) => call('platform', 'PATCH', '/v1/players/@-2', { reminder_s: 60, limits: [{ kind: 'deposit', period: 'day', ...euros('9')[0] }] }),
    ],
    samples: { path: '@-2', status: 'blocked' },
    from: ({ revision }) => ({ if_revision: revision }),
    needs: { if_revision: { reminder_s: 30 }, lapses: { status: 'self_excluded', until: new Date(Date.now() + 86_400_000).toISOString() } },
  },
  addNote: { needs: { '.*': { text: 'Called' } } },
  logIn: { given: [post('platform', 'players/@/password', { password: SAMPLES.password })] },
  launchGame: { samples: { provider: 'acme' }, needs: { '.*': { player: '@', currency: 'EUR' } } },
  openSession: { samples: { provider: 'acme', token: 'the-own-token-of-@' } },
  rotateSessionToken: { given: [session], from: ({ id }) => ({ path: id }) },
  createChargeback: takeBack, createRefund: takeBack,
  reverseChargeback: { given: [pay('chargebacks', '@', takeBack.samples)] },
  reverseRefund: { given: [pay('refunds', '@', takeBack.samples)] },
  confirmWithdrawal: { given: [hold] }, cancelWithdrawal: { given: [hold] },
  returnWithdrawal: { given: [hold, post('gateway', 'withdrawals/@/confirm', {})] },
  startBulkJob: {
    given: [post('provider', 'wins', money('@-won', '5', { game: 'slot-a' })), async () => ({ to: await boundary() })],
    samples: { from: '2020-01-01T00:00:00Z', csv: JOB_FILE.csv, encoding: 'UTF-8', separator: ',', header_line: '1', player_column: 'player', currency_column: 'currency', amount_column: 'amount' },
    from: ({ to }) => ({ to }),
    needs: { '.*': { operation: 'correction', file: JOB_FILE }, 'file.*': JOB_FILE, select: ofWins('lock'), terms: { operation: 'bonus' } },
  },
  runBulkJob: { given: [job] }, stopBulkJob: { given: [job] }, resumeBulkJob: { given: [job] },
  approveOperation: waiting, rejectOperation: waiting,
  setRates: { samples: { base: 'USD', date: '2024-01-02', rate: '0.9' } },
  resolveDifferences: {
    given: [({ call }) => call('platform', 'POST', '/v1/reconciliations?provider=acme&save=@&from=2024-01-02&to=2024-01-02', 'id,type,currency,amount\nx,bet,EUR,1.00\n')],
  },
  importPlayers: { samples: { at: new Date().toISOString() }, needs: { 'players.*': { currency: 'EUR' } } },
  importTransactions: { samples: { at: '2024-01-02T00:00:00Z' }, needs: { ...within('transactions', STEP), 'transactions.*': { id: '@', provider: 'demo', amount: '1' }, gateway: { type: 'deposit', provider: undefined } } },
  createCurrency: { samples: { code: '@' } },
  updateCurrency: { given: [post('operator', 'currencies', { code: '@', max_win: '7', max_loss: '9' })] },
  setStop: {
    given: [post('operator', 'providers', { id: '@' })],
    samples: { provider: '@' },
    needs: { '.*': { provider: '@' }, all: { provider: undefined, what: 'payouts' }, gateway: { provider: undefined, what: 'payouts' } },
    cleanUp: liftStops,
  },
  liftStop: {
    given: [post('operator', 'providers', { id: '@' }), post('operator', 'stops', { what: 'bets', provider: '@', reason })],
    from: ({ stops }) => ({ path: stops[0].id }),
  },
  createProvider: principal(SLOTEGRATOR), createGateway: principal(STRIPE),
  updateProvider: principal(SLOTEGRATOR, post('operator', 'providers', { id: '@', profile: 'strict', ...POLICY, max_win: euros('9'), max_loss: euros('90'), dialect: SLOTEGRATOR })),
  updateGateway: principal(STRIPE, post('operator', 'gateways', { id: '@', ...POLICY, dialect: STRIPE })),
  grantFreeRounds: { samples: { provider: 'acme', bet: '0.20', rounds: 10 } },
  retryFreeRounds: { given: [post('platform', 'free-rounds', money('@', undefined, { provider: 'acme', game: 'slot-a', rounds: 10, bet: '0.20', expires_s: 86400 }))] },
  grantBonus: { samples: { wagering_left: '1' }, needs: { free_spins: { max_conversion: '9' } } },
  forfeitBonus: { given: [post('platform', 'bonuses', money('@', '5', { wagering: 5, expires_s: 600 }))] },
  createGrant: { samples: { provider: 'acme' } },
  assignUnallocated: stray, refundUnallocated: stray,
  dismissKeptEvent: {
    given: [({ adyen, name }) => adyen.deliver(event('PAYOUT_EXPIRE', name, undefined, 500)), ({ call }) => call('auditor', 'GET', '/v1/kept-events')],
    from: ({ events }) => ({ path: events[0].id }),
  },
  createKey: { needs: { service: { scopes: ['read'] } } },
  disableAllKeys: { given: [post('operator', 'keys', { key: '@', principal: '@', role: 'auditor' })], from: ({ principal }) => ({ principal }) },
  updateKey: { given: [post('operator', 'keys', { key: '@', principal: '@', role: 'platform', scopes: ['players'], allowance: euros('5'), expires_at: '2998-01-01T00:00:00Z' })] },
  updateShard: { given: [({ peer }) => peer], from: (endpoints) => ({ path: 's2', endpoints, weight: 0 }) },
  addShard: { given: [(twin) => twin], from: ({ peer, url }) => ({ id: 's2', endpoints: peer, home_endpoints: url }), refused: 'already_exists' },
  digestTables: { given: [({ call }) => call('operator', 'GET', '/v1/cluster')], from: (node) => ({ index: node.applied_index }) },
  confirmClock: { from: () => ({ time: new Date().toISOString() }) },
  resetClock: { from: () => ({ time: new Date().toISOString() }) },
  addMember: { samples: { id: 5000, address: '127.0.0.1:1' }, refused: 'id_too_high' },
  startSignOn: { refused: 'not_found' }, finishSignOn: { refused: 'not_found' }, linkSubject: { refused: 'not_found' },
};

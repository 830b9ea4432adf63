// Compiled against the installed package, and never run.
import { Florin, ProblemError, type Schemas, verifyWebhook } from 'florin-client';

const florin = new Florin({ endpoints: ['http://127.0.0.1:1'], key: 'id.secret' });
const body = { id: 'b1', player: 'ann', currency: 'EUR', amount: '1' };

const balance: string = (await florin.post('/v1/bets', { body })).balance;
const deposit: Schemas['Transaction'] = await florin.post('/v1/deposits', { body: { ...body, gateway: 'bank' } });
await florin.get('/v1/whoami');
await florin.post('/v1/withdrawals/{id}/confirm', { path: { id: 'w1' } });
await florin.post('/v1/reconciliations', { query: { provider: 'demo' }, body: 'id,amount\n' });
for await (const { entries } of florin.pages('/v1/ledger')) entries.map(({ seq }) => seq + 1);
for await (const { event } of florin.events({ query: { type: 'player.*' } })) {
  if (event.type === 'player.status_changed') event.data.status satisfies string | undefined;
}
const march = { from: '2026-03-01', to: '2026-03-31', tz: 'Europe/Malta', group_by: 'provider' };
(await florin.get('/v1/reports/ggr', { query: march })) satisfies Schemas['Report'];
await florin.get('/v1/reports/{name}', { path: { name: 'ggr' }, query: march });
await florin.download('/v1/reports/trial-balance', { query: { format: 'xlsx' } });
florin.pages('/v1/reports/players');
verifyWebhook('whsec_', '{}', {}).id satisfies string;
export const isNew = (error: ProblemError) => error.code === 'a_later_code';

// The types are exact, although the served description is open.
declare const all: Schemas;
all.Player.status satisfies 'active' | 'blocked' | 'self_excluded' | 'closed';
all.Shortfall satisfies 'clamp' | 'reject' | 'debt';
all.Event satisfies Schemas['TransactionEvent' | 'PlayerEvent' | 'ApprovalEvent' | 'WithdrawalEvent'];
if (!('title' in all.BatchResult)) all.BatchResult.status satisfies 200;
all.Bet.metadata satisfies Schemas['Metadata'] | undefined;
all.PrincipalUpdate.ip_allow satisfies string[] | undefined;
all.LimitChange.amount satisfies string;
await florin.post('/v1/rule-sets', { body: all.RuleSet });
await florin.patch('/v1/keys/{id}', { path: { id: 'k' }, body: { clear: ['scopes', 'allowance'] } });
all.KeyUpdate.disabled satisfies boolean | undefined;
all.PlayerUpdate.until satisfies string | undefined;
all.Report.rows.map(({ currency, ggr }) => [currency satisfies string, ggr]);

const limit = { kind: 'deposit', period: 'day', currency: 'EUR' } as const;
await florin.patch('/v1/players/{player}', { path: { player: 'ann' }, body: all.PlayerUpdate });
await florin.patch('/v1/players/{player}', { path: { player: 'ann' }, body: { limits: [{ ...limit, remove: true }] } });

// @ts-expect-error: a change of a limit needs an amount or a removal
await florin.patch('/v1/players/{player}', { path: { player: 'ann' }, body: { limits: [limit] } });
// @ts-expect-error: a rollback needs its original
await florin.post('/v1/batches', { body: { transactions: [{ type: 'rollback', id: 'r1', player: 'ann', currency: 'EUR' }] } });
// @ts-expect-error: an amount is a string
await florin.post('/v1/bets', { body: { ...body, amount: 1 } });
// @ts-expect-error: a bet needs a body
await florin.post('/v1/bets');
// @ts-expect-error: the path needs its player
await florin.get('/v1/players/{player}');
// @ts-expect-error: there is no such parameter
await florin.get('/v1/players', { query: { colour: 'red' } });
// @ts-expect-error: bets cannot be listed
await florin.get('/v1/bets');
// @ts-expect-error: there is no such report
await florin.get('/v1/reports/luck');
// @ts-expect-error: this is no list
florin.pages('/v1/whoami');

// Every route against every role. A new route needs a line in ACCESS. Provider dialects
// authenticate by their own protocols, and their own tests cover that.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { ROOT, startCluster } from './support/cluster.js';

const ACCESS = {
  'provider gateway platform operator auditor anonymous': `
    GET /healthz
    GET /readyz
    GET /v1/sso
    POST /v1/sso/finish
    POST /v1/sso/start
    GET /openapi.yaml`,
  'provider gateway platform operator auditor': `
    GET /v1/transactions/{id}
    GET /v1/whoami`,
  'provider platform operator auditor': `
    GET /v1/players/{player}/balances
    GET /v1/rounds
    GET /v1/rounds/{round}`,
  provider: `
    POST /v1/authenticate
    POST /v1/batches
    POST /v1/bets
    POST /v1/plays
    POST /v1/rollbacks
    POST /v1/transactions
    POST /v1/wins`,
  'provider platform': `
    POST /v1/rounds/{round}/close`,
  'gateway platform': `
    POST /v1/chargebacks
    POST /v1/chargebacks/{id}/reverse
    POST /v1/deposits
    POST /v1/refunds
    POST /v1/refunds/{id}/reverse
    POST /v1/withdrawals
    POST /v1/withdrawals/{id}/cancel
    POST /v1/withdrawals/{id}/return
    POST /v1/withdrawals/{id}/confirm`,
  'platform anonymous': `
    POST /v1/login`,
  platform: `
    POST /v1/approvals/{approval}/approve
    POST /v1/approvals/{approval}/reject
    POST /v1/reconciliations/{id}/resolve
    POST /v1/players/{player}/labels
    POST /v1/players/{player}/notes
    DELETE /v1/players/{player}/notes/{id}
    POST /v1/bonuses
    POST /v1/players/{player}/bonuses/{id}/forfeit
    POST /v1/free-rounds
    POST /v1/free-rounds/{id}/retry
    DELETE /v1/free-rounds/{id}
    POST /v1/grants
    DELETE /v1/grants/{id}
    POST /v1/unallocated/{id}/assign
    POST /v1/unallocated/{id}/refund
    POST /v1/kept-events/{id}/dismiss
    POST /v1/corrections
    POST /v1/exceptions/{seq}/resolve
    POST /v1/imports/players
    POST /v1/imports/transactions
    POST /v1/players
    PATCH /v1/players/{player}
    POST /v1/players/{player}/return
    POST /v1/players/{player}/password
    POST /v1/rounds/{round}/void
    POST /v1/rounds/{round}/settle
    POST /v1/rounds/{round}/settle/final
    POST /v1/launches
    POST /v1/sessions
    DELETE /v1/sessions/{session}
    POST /v1/sessions/{session}/rotate
    POST /v1/transactions/{id}/void
    POST /v1/bulk-jobs
    POST /v1/bulk-jobs/{id}/run
    POST /v1/bulk-jobs/{id}/stop
    POST /v1/bulk-jobs/{id}/resume
    POST /v1/wins/{id}/release`,
  'platform operator auditor': `
    GET /metrics
    GET /v1/approvals
    GET /v1/approvals/{approval}
    GET /v1/reconciliations
    GET /v1/reconciliations/{id}
    GET /v1/players/{player}/bonuses
    GET /v1/players/{player}/bonuses/{id}
    GET /v1/game-weights
    GET /v1/bulk-jobs
    GET /v1/bulk-jobs/{id}
    GET /v1/bulk-jobs/{id}/rows
    GET /v1/stops
    GET /v1/losses
    GET /v1/players/{player}/free-rounds
    GET /v1/players/{player}/labels
    GET /v1/players/{player}/notes
    GET /v1/free-rounds/bets
    GET /v1/free-rounds/{id}
    GET /v1/game-weights/{id}
    GET /v1/grants/{id}
    GET /v1/unallocated
    GET /v1/unallocated/{id}
    GET /v1/kept-events
    GET /v1/cluster
    GET /v1/cluster/rejected
    GET /v1/cluster/waived
    GET /v1/currencies
    GET /v1/currencies/{code}
    GET /v1/rule-sets
    GET /v1/rule-sets/{id}
    GET /v1/gateways
    GET /v1/gateways/{id}
    GET /v1/events
    GET /v1/events/stream
    GET /v1/held-wins
    GET /v1/ledger
    GET /v1/ledger/figures
    GET /v1/ledger/position
    GET /v1/ledger/stream
    GET /v1/payments
    GET /v1/players
    GET /v1/players/{player}
    GET /v1/players/{player}/timeline
    GET /v1/players/{player}/transactions
    GET /v1/providers
    GET /v1/providers/{id}
    POST /v1/reconciliations
    POST /v1/reconciliations/preview
    GET /v1/rates
    GET /v1/reports/{name}
    GET /v1/request-counts
    GET /v1/losing
    GET /v1/providers/{id}/requests
    GET /v1/gateways/{id}/requests
    GET /v1/shards
    GET /v1/shards/conflicts
    GET /v1/shards/duplicates
    GET /v1/search
    POST /v1/sso/sign-out
    GET /v1/staff-presets
    GET /v1/dialects
    GET /v1/games
    GET /v1/tables
    GET /v1/sessions
    GET /v1/sessions/{session}
    GET /v1/withdrawals`,
  'platform operator': `
    POST /v1/rates
    POST /v1/stops
    POST /v1/stops/{id}/lift`,
  'operator auditor': `
    GET /v1/audit
    GET /v1/reports/activity
    GET /v1/secret-box
    GET /v1/keys
    GET /v1/keys/{id}
    POST /v1/verify
    POST /v1/verify/tables`,
  operator: `
    GET /v1/backup
    GET /v1/log
    POST /v1/cluster/open
    POST /v1/cluster/clock/confirm
    POST /v1/cluster/clock/reset
    POST /v1/cluster/members
    DELETE /v1/cluster/members/{id}
    POST /v1/cluster/members/{id}/demote
    POST /v1/cluster/members/{id}/promote
    POST /v1/cluster/transfer
    POST /v1/cluster/upgrade
    POST /v1/secret-box/reencrypt
    POST /v1/shards
    POST /v1/shards/repair
    PATCH /v1/shards/{id}
    POST /v1/currencies
    PATCH /v1/currencies/{code}
    POST /v1/game-weights
    POST /v1/rule-sets
    POST /v1/gateways
    PATCH /v1/gateways/{id}
    POST /v1/keys
    POST /v1/sso/links
    PATCH /v1/keys/{id}
    POST /v1/keys/disable-all
    POST /v1/providers
    PATCH /v1/providers/{id}`,
};

// These routes check the key in their handler, so they need a valid request. All others get an
// unknown parameter, which is rejected after authorization and before anything changes.
const BODIES = {
  'POST /v1/login': { player: 'ann', password: 'her password' },
  'POST /v1/sessions': { player: 'ann', provider: 'demo', game: 'slots' },
};

const rows = Object.entries(ACCESS).flatMap(([roles, routes]) =>
  routes.match(/\S+ \S+/g).map((route) => ({ route, allowed: roles.split(' ') })),
);
const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
await cluster.addPlayer('ann');
await cluster.ok('platform', 'POST', '/v1/players/ann/password', { password: 'her password' });

test('the table lists every route once', () => {
  const served = ['api/v1/routes.c', 'api/router/mounts.c']
    .flatMap((file) => [...readFileSync(join(ROOT, file), 'utf8').matchAll(/"(\w+)",\s+"(\/.*?)"/g)])
    .map(([, method, path]) => `${method} ${path}`);
  const listed = rows.map((row) => row.route);
  const missing = served.filter((route) => !listed.includes(route));
  assert.deepEqual(missing, [], `add to ACCESS: ${missing.join(', ')}`);
  assert.deepEqual(listed.sort(), served.sort());
});

for (const role of ['provider', 'gateway', 'platform', 'operator', 'auditor', 'anonymous']) {
  test(`${role} reaches exactly its routes`, async () => {
    const [key, denied] = role === 'anonymous' ? [null, 401] : [role, 403];
    for (const { route, allowed } of rows) {
      const [method, pattern] = route.split(' ');
      const path = pattern.replaceAll(/\{\w+\}/g, '9') + (BODIES[route] ? '' : '?unknown=1');
      const { status } = await cluster.request(key, method, path, BODIES[route]);
      const expected = allowed.includes(role) ? [200, 201, 400, 404] : [denied];
      assert.ok(expected.includes(status), `${route}: ${status}, expected ${expected}`);
    }
  });
}

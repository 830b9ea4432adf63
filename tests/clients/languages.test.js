// A real generator builds a client in each language from the served description. The program in days/
// then does an integrator's day with it, and changes one field of three restricted things.
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { after, test } from 'node:test';

import { euros, hire } from '../e2e/staff/desk.js';
import { startCluster } from '../e2e/support/cluster.js';
import { waitFor } from '../e2e/support/util.js';
import { LANGUAGES, must } from './languages.js';

const chosen = process.env.ONLY ? process.env.ONLY.split(' ') : Object.keys(LANGUAGES);
const cluster = await startCluster({ nodes: 1, config: { request_timeout: '30s' } });
after(() => cluster.stop());
await cluster.ok('operator', 'POST', '/v1/rule-sets', { id: 'strict' });
await waitFor('the reports', () => cluster.ok('platform', 'GET', '/v1/reports/ggr'));

/** Creates the key, provider and player `name`, with every restriction on. Returns a function that reads them. */
async function restrict(name) {
  const paths = { key: `/v1/keys/${name}`, provider: `/v1/providers/${name}`, player: `/v1/players/${name}` };
  await cluster.ok('operator', 'POST', '/v1/keys', { key: name, principal: `${name}-staff`, role: 'platform', scopes: ['players'], allowance: euros('5') });
  await cluster.ok('operator', 'PATCH', paths.key, { disabled: true });
  await cluster.ok('operator', 'POST', '/v1/providers', {
    id: name, profile: 'strict', disabled: true, rate_per_s: 50, ip_allow: ['192.0.2.7'], currencies: ['EUR'],
    max_win: euros('9'), review_settles: true, silent_losses: true,
  });
  await cluster.ok('platform', 'POST', '/v1/players', { id: name, rule_set: 'strict', currencies: ['EUR'], metadata: { name: 'Ann' }, time_zone: 'Asia/Seoul' });
  await cluster.ok('platform', 'PATCH', paths.player, {
    frozen: true, withdrawals_locked: true, reason: 'Ticket 7', reminder_s: 60, limits: [{ kind: 'deposit', period: 'day', ...euros('9')[0] }],
  });
  return async () => ({
    key: await cluster.ok('operator', 'GET', paths.key),
    provider: await cluster.ok('operator', 'GET', paths.provider),
    player: await cluster.ok('platform', 'GET', paths.player),
  });
}

for (const language of chosen) {
  test(language, async () => {
    const dir = cluster.path(language);
    mkdirSync(dir);
    cluster.write(`${language}/openapi.yaml`, await cluster.ok(null, 'GET', '/openapi.yaml'));
    const day = await LANGUAGES[language](dir);
    const read = await restrict(`${language}-restricted`);
    const before = await read();

    const printed = await must(dir, day, {
      URL: cluster.nodes[0].url,
      PLAYER: language,
      RESTRICTED: `${language}-restricted`,
      PLATFORM_KEY: cluster.keys.platform,
      PROVIDER_KEY: cluster.keys.provider,
      OPERATOR_KEY: cluster.keys.operator,
      AGENT_KEY: (await hire(cluster, '5')).credential,
    });

    const [approval] = (await cluster.ok('auditor', 'GET', `/v1/approvals?player=${language}`)).approvals;
    assert.deepEqual(printed.trimEnd().split('\n'), [
      `player ${language}`,
      'deposit 100.00000',
      'play 95.00000',
      'batch applied 94.00000 insufficient_funds 422',
      'withdrawal 90.00000',
      `correction 202 ${approval.approval}`,
      'history withdrawal',
      'report 11.00000',
      `event player.created ${language}`,
    ]);
    const bets = (await cluster.ledger()).filter(({ player, type }) => player === language && type === 'bet');
    assert.deepEqual(bets.map(({ kind }) => kind), [undefined, undefined, undefined], 'no bet became a free spin');
    const changed = await read();
    const { revision } = changed.player;
    assert.ok(revision > before.player.revision, 'the update raised the revision');
    assert.deepEqual(changed, {
      key: { ...before.key, expires_at: '2998-01-01T00:00:00.000Z' },
      provider: { ...before.provider, rate_per_s: 70 },
      player: { ...before.player, status: 'self_excluded', revision },
    });
  });
}

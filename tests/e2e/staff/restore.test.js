// A key's rights after two histories of the catalogue are merged.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startSite } from '../shards/restoring.js';
import { fenced, idsIndexed } from '../shards/support.js';
import { addStaff } from './support.js';

const site = await startSite({});
after(() => site.stop());
const { home, s2, s3 } = site;
const euros = (amount) => [{ currency: 'EUR', amount }];
const patch = (via, key, body) => via.ok('operator', 'PATCH', `/v1/keys/${key}`, body);
const SOON = '2900-01-01T00:00:00.000Z';

test('a narrowing wins over a change that did not know it, and a later widening stands', async () => {
  const wide = { scopes: ['read', 'players', 'payments'], allowance: euros('500') };
  const both = await addStaff(home, 'ann', { key: 'both', ...wide });
  const open = await addStaff(home, 'bob', { key: 'open' });
  const widened = await addStaff(home, 'cy', { key: 'widened', scopes: ['read'] });
  const file = await site.backUp('home');
  const [replaced] = home.nodes;
  await replaced.kill();
  await site.withCopy(file, [], async (copy) => {
    await copy.ctlOk('shard', 'repair', '--timeout', '90s');
    await patch(copy, 'both', { scopes: ['read', 'payments'], allowance: euros('900') });
    await patch(copy, 'open', { expires_at: SOON });
    await patch(copy, 'widened', { scopes: ['read', 'approve'] });
  });
  await fenced(replaced.start());
  await patch(home, 'both', { scopes: ['read', 'players'], allowance: euros('5'), expires_at: SOON });
  await patch(home, 'open', { scopes: ['read'], allowance: [] });
  await replaced.stop();
  await home.ctlOk('recover', '--config', replaced.writeConfig(), '--yes');
  await replaced.start().ready();
  await home.open();
  await site.repair();

  for (const via of [home, s2, s3]) {
    const rightsOf = async (key) => {
      const { scopes, allowance, expires_at } = await via.ok(key, 'GET', '/v1/whoami');
      return [scopes, allowance, expires_at];
    };
    assert.deepEqual(await rightsOf(both), [['read'], euros('5.00000'), SOON]);
    assert.deepEqual(await rightsOf(open), [['read'], [], SOON]);
    assert.deepEqual(await rightsOf(widened), [['read', 'approve'], undefined, undefined]);
  }
});

test('a repair rebuilds the claim on a deposit by staff', async () => {
  const key = await addStaff(home, 'pat', { scopes: ['payments'] });
  for (const shard of ['s2', 's3']) await site.addPlayer(`of-${shard}`, shard);
  const deposit = (player) =>
    home.request(key, 'POST', '/v1/deposits', { id: 'd', player, currency: 'EUR', amount: '1', gateway: 'bank' });
  const file = await site.backUp('home');
  assert.equal((await deposit('of-s2')).status, 200);
  await site.restore('home', file);
  await site.repair();
  await idsIndexed(home);
  assert.equal((await deposit('of-s3')).body.code, 'idempotency_conflict');
});

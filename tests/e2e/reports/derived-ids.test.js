// Every id that the ledger derives from an id of 128 bytes can be looked up, also across shards.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Evolution } from '../support/providers/evolution.js';
import { Stripe, dispute, partlyWon, payment } from '../support/providers/stripe.js';
import { startShards } from '../support/shards.js';

const long = (name, bytes = 128) => `é/+${name}`.padEnd(bytes - 1, 'x');

/** Returns the ids, as a user would type them, of records that have another id in the ledger. */
async function book(home) {
  const post = (who, path, body) => home.ok(who, 'POST', `/v1/${path}`, body);
  const act = (path, id, action, body) =>
    post('platform', `${path}/${encodeURIComponent(id)}/${action}`, body);
  const money = (name) => ({ id: long(name), player: 'ann', currency: 'EUR', amount: '2' });
  const review = (provider) => ({ provider, player: 'ann', reason: 'review' });

  for (const end of ['confirm', 'cancel']) {
    await post('platform', 'withdrawals', { ...money(end), gateway: 'bank' });
    await act('withdrawals', long(end), end);
  }
  const policy = { ids_scope: 'player', max_win: [{ currency: 'EUR', amount: '1' }] };
  await post('operator', 'providers', { id: 'acme', ...policy });
  await post(await home.addKey('acme', 'provider'), 'wins', money('win'));
  await act('wins', long('win'), 'release', review('acme'));
  await post('provider', 'bets', money('bet'));
  await act('transactions', long('bet'), 'void', review('demo'));

  const stripe = await new Stripe(home).create();
  const overlong = long('overlong', 200);
  await stripe.deliver(payment('pi', 'ann', 900));
  for (const id of [long('dispute'), overlong]) {
    await stripe.deliver(dispute(id, 'pi', 300));
    await stripe.deliver(partlyWon(id, 'pi', 300, [-300, 100]));
    await stripe.deliver(dispute(id, 'pi', 300, 'funds_reinstated'));
  }
  const evolution = await new Evolution(home).create();
  const wallet = await evolution.launch({ player: 'ann', currency: 'EUR' });
  await evolution.debit(wallet, 'ref', '1', long('debit'));
  await evolution.cancel(wallet, 'ref', '1', long('debit'));
  return { reversal: `${overlong}:reverse`, rollback: `${long('debit')}:cancel` };
}

test('derived ids are found', async (t) => {
  const site = await startShards(2, { nodes: 1 });
  t.after(() => site.stop());
  const { home } = site;
  const lookUp = (who, id, query = '') =>
    home.request(who, 'GET', `/v1/transactions/${encodeURIComponent(id)}${query}`);
  const search = async (id) =>
    (await home.ok('auditor', 'GET', `/v1/search?q=${encodeURIComponent(id)}`)).transactions;
  await site.addPlayer('ann', 's2', '100');
  const typed = await book(home);

  const entries = (await site.ledger('s2')).filter(({ id }) => Buffer.byteLength(id) > 128);
  assert.deepEqual(
    entries.map(({ id }) => id.split(':').at(-1)),
    ['confirm', 'cancel', 'release', 'void', 'reverse', 'reverse'],
  );
  for (const { id, hash, provider, gateway } of entries) {
    const [kind, name] = gateway ? ['gateway', gateway] : ['provider', provider];
    for (const query of ['', `?${kind}=${name}`, `?${kind}=${name}&player=ann`]) {
      assert.equal((await lookUp('auditor', id, query)).body.hash, hash, id + query);
    }
    assert.deepEqual((await search(id)).map((entry) => entry.hash), [hash]);
    assert.ok((await home.ctlOk('transaction', 'show', id, `--${kind}`, name)).includes(hash));
  }
  assert.match(await home.ctlOk('transaction', `${long('bet')}:void`), /rollback/);
  for (const [type, id] of Object.entries(typed)) {
    assert.equal((await lookUp('auditor', id)).body.type, type);
    assert.deepEqual((await search(id)).map((entry) => entry.type), [type]);
  }
  for (const id of [`${long('bet')}:confirm`, `${long('bet')}:other`, `${long('win')}:release`]) {
    assert.equal((await lookUp('provider', id)).status, 404);
  }
});

// `florinctl provider test` against three nodes.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { Beexar } from '../support/providers/beexar.js';
import { credentialOptions, runChecklist } from '../support/providers/checklist.js';
import { Evolution } from '../support/providers/evolution.js';
import { Hub88 } from '../support/providers/hub88.js';
import { Slotegrator } from '../support/providers/slotegrator.js';
import { staffOf } from '../support/providers/staff.js';
import { Stripe } from '../support/providers/stripe.js';
import { minor } from '../support/util.js';

const cluster = await startCluster();
after(() => cluster.stop());

const SCALES = { JPY: 0, USD: 2, EUR: 5, BHD: 8 };
for (const currency of Object.entries(SCALES)) {
  await cluster.ctlOk('currency', 'add', ...currency, '--if-missing');
}

const SUMMARIES = [
  [Hub88, '9 passed, 0 failed, 0 skipped'],
  [Evolution, '9 passed, 0 failed, 0 skipped'],
  [Slotegrator, '9 passed, 0 failed, 0 skipped'],
  [Beexar, '8 passed, 0 failed, 1 skipped'],
  [Stripe, '7 passed, 0 failed, 0 skipped'],
];

for (const [Dialect, summary] of SUMMARIES) {
  test(`${Dialect.name} passes at every scale, and fails with another credential`, async () => {
    const client = new Dialect(cluster);
    client.secret += '+/ &=%41~é';
    await client.create();
    // At once, because Florin delays some of its responses to Slotegrator by seconds.
    await Promise.all(Object.keys(SCALES).map(async (currency) => {
      const { code, text, player } = await runChecklist(client, '--currency', currency);
      assert.ok(code === 0 && text.includes(summary), text);
      assert.equal((await cluster.ok('platform', 'GET', `/v1/players/${player}`)).status, 'closed');
      if (Dialect !== Stripe) assert.deepEqual(await staffOf(client).openRounds({ player }), []);
    }));

    const other = new Dialect(cluster, client.id);
    const { code, text, currency } = await runChecklist(other);
    assert.deepEqual([code, currency], [1, 'EUR']);
    assert.match(text, /expected success, got [^]*0 passed, 1 failed/);
    assert.ok(!text.includes(other.secret));
  });
}

test('those runs leave every account at zero', async () => {
  const sums = new Map();
  const add = (account, amount) => sums.set(account, (sums.get(account) ?? 0n) + amount);
  for (const { currency, postings = [] } of await cluster.ledger()) {
    for (const { debit, credit, amount } of postings) {
      add(`${debit} ${currency}`, -minor(amount));
      add(`${credit} ${currency}`, minor(amount));
    }
  }
  assert.match([...sums.keys()].join(), /house:adjustment/);
  assert.deepEqual(new Set(sums.values()), new Set([0n]));
});

test('the URL that was handed over is enough, and a given player keeps the balance', async () => {
  const player = 'Zoë ~*/+&%20 x';
  await cluster.addPlayer(player, '12345678901.12345678', 'BHD');
  for (const [Dialect, summary] of SUMMARIES) {
    const kind = Dialect === Stripe ? 'gateway' : 'provider';
    const policies = Dialect === Stripe ? {} : { require_session: true };
    const client = await new Dialect(cluster).create({}, policies);
    const { url } = JSON.parse(await cluster.ctlOk(kind, 'dialect', client.id, '--json'));
    const options = [...credentialOptions(client), '--player', player, '--timeout', '60s'];
    assert.ok((await cluster.ctlOk(kind, 'test', url, ...options)).includes(summary));
  }
  assert.match(await cluster.ctlOk('balance', player), /12345678901\.12345678/);
});

test('a wrong command line says what to do and books nothing', async () => {
  const [rsa, { id }] = [await new Hub88(cluster).create(), await new Beexar(cluster).create()];
  await cluster.addPlayer('poor', '1');
  const before = (await cluster.ledger()).length;
  const cases = [
    [['nobody'], /404/],
    [['demo'], /demo has no dialect/],
    [[id], /needs --secret-file/],
    [[id, '--dialect', 'hub88'], /has the dialect beexar/],
    [[id, '--secret-file', cluster.write('empty', '\n')], /0 bytes; expected 1 to 256/],
    [[id, '--secret', 's', '--currency', 'XXX'], /unknown_currency/],
    [[id, '--secret', 's', '--player', 'nobody'], /unknown_player/],
    [[id, '--secret', 's', '--player', 'poor'], /poor has 1 EUR, and the test needs 5/],
    [[id, '--url', `${cluster.nodes[0].url}/?authToken=s`], /without a query/],
    [[cluster.nodes[0].url], /contains \/p\/ID/],
    [[rsa.id], /needs --private-key/],
    [[rsa.id, '--private-key', cluster.write('public', rsa.dialect.public_key)], /RSA private key/],
  ];
  for (const [args, message] of cases) {
    const { code, stderr } = await cluster.ctl('provider', 'test', ...args);
    assert.match(stderr, message);
    assert.ok(code === 1 || code === 2);
  }
  assert.equal((await cluster.ledger()).length, before);
});

// Every row of PROVIDER_FIELDS reaches the ledger by each way that a bet or win can, and leaves it
// by each export. A test's name has the field and the step.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';

import { ROOT, startCluster } from '../support/cluster.js';
import { startPostgres } from '../support/postgres.js';
import { readSpecification } from '../support/specification.js';

const header = readFileSync(`${ROOT}/statemachine/types/specs/record_fields.h`, 'utf8');
const fields = [...header.matchAll(/\bX\((\w+), KEY_\w+, \d+, (\w+)\)/g)]
  .map(([, name, conflict]) => ({ name, isCompared: conflict !== '0' }));
assert.ok(fields.some(({ name }) => name === 'spins'), 'the rows of PROVIDER_FIELDS were not found');

const [cluster, postgres] = await Promise.all([startCluster({ nodes: 1 }), startPostgres()]);
after(() => Promise.all([postgres.stop(), cluster.stop()]));
await cluster.addPlayer('alice', '1000');

const SCHEMAS = ['Bet', 'Win', 'Play', 'Atomic', 'BatchItem', 'BatchBet', 'BatchWin', 'BatchAtomic',
  'TransactionImportRow', 'Transaction', 'Decided', 'BatchResult', 'Entry'];
const wallet = { player: 'alice', currency: 'EUR' };
const post = (path, body, who = 'provider') => cluster.ok(who, 'POST', `/v1/${path}`, body);
const option = (name) => `--${name.replaceAll('_', '-')}`;

// Each way books `step` with the field `name`. The steps are free spins, as only those take `spins`.
const ways = {
  'its own route': ({ type, ...step }, name, value) => post(`${type}s`, { ...wallet, ...step, [name]: value }),
  'an atomic transaction': (step, name, value) =>
    post('transactions', { ...wallet, id: step.id, items: [step], [name]: value }),
  'a play': (step, name, value) => post('plays', { ...wallet, steps: [step], [name]: value }),
  'a batch': (step, name, value) => post('batches', { transactions: [{ ...wallet, ...step, [name]: value }] }),
  'the route of imports': (step, name, value) =>
    post('imports/transactions', { transactions: [{ ...wallet, ...step, provider: 'demo', [name]: value }] }, 'platform'),
  'florinctl import transactions': (step, name, value) => {
    const row = { ...wallet, ...step, provider: 'demo', [name]: value };
    const file = cluster.write('rows.csv', `${Object.keys(row).join(',')}\n${Object.values(row).join(',')}\n`);
    return cluster.ctlOk('import', 'transactions', file);
  },
  'its florinctl command (ctl_money.c)': (step, name, value) =>
    cluster.ctlOk(step.type, step.id, 'alice', 'EUR', step.amount, '--kind', step.kind, option(name), value),
  'florinctl play (ctl_money.c)': (step, name, value) =>
    cluster.ctlOk('play', 'alice', 'EUR', JSON.stringify([step]), option(name), value),
};

let ids = 0;
const newStep = (type) => ({ type, id: `step-${ids++}`, amount: '1.50', kind: 'freespin' });

for (const { name, isCompared } of fields) {
  test(`${name}: api/openapi.yaml describes it`, async () => {
    const { schemas } = (await readSpecification(cluster)).components;
    assert.deepEqual(SCHEMAS.filter((schema) => !(name in schemas[schema].properties)), []);
  });

  test(`${name}: the help of florinctl import transactions lists it`, async () => {
    assert.match(await cluster.ctlOk('help', 'import', 'transactions'), new RegExp(`\\b${name}\\b`));
  });

  for (const [way, book] of Object.entries(ways)) {
    test(`${name}: a bet and a win bring it through ${way}`, async () => {
      for (const step of [newStep('bet'), newStep('win')]) {
        await book(step, name, `of-${step.id}`);
        const entry = (await cluster.ledger()).at(-1);
        assert.deepEqual([entry.id, entry.outcome, entry[name]], [step.id, 'applied', `of-${step.id}`]);
      }
    });
  }

  test(`${name}: a retry with another value ${isCompared ? 'conflicts' : 'is a replay'}`, async () => {
    const bet = { ...wallet, id: `retried-${name}`, amount: '1' };
    await post('bets', { ...bet, [name]: 'first' });
    const { body } = await cluster.request('provider', 'POST', '/v1/bets', { ...bet, [name]: 'second' });
    assert.equal(body.code ?? body[name], isCompared ? 'idempotency_conflict' : 'first');
  });

  test(`${name}: an imported payment may not have it`, async () => {
    const deposit = { ...wallet, type: 'deposit', id: 'paid', amount: '1', gateway: 'bank', [name]: 'any' };
    const { results } = await post('imports/transactions', { transactions: [deposit] }, 'platform');
    assert.match(results[0].detail, new RegExp(`a payment has no .*\\b${name}\\b`));
  });

  test(`${name}: the verifier hashes it, and the exports have it`, async () => {
    const exported = (await cluster.ledger()).filter((entry) => name in entry).map((entry) => entry[name]);
    const lines = (text) => text.trim().split('\n');
    const toPostgres = () => cluster.ctlOk('export', '--postgres', postgres.url, '--schema', `of_${name}`);
    const stored = async () => lines(await postgres.query(`SELECT ${name} FROM of_${name}.entries
      JOIN of_${name}.entry_details USING (hash) WHERE ${name} IS NOT NULL ORDER BY seq`));

    await cluster.ctlOk('ledger', '--verify');
    const jsonl = lines(await cluster.ctlOk('export', '--format', 'jsonl')).map((line) => JSON.parse(line));
    assert.deepEqual(jsonl.flatMap((entry) => entry[name] ?? []), exported);
    await toPostgres();
    assert.deepEqual(await stored(), exported);

    // An export that an earlier release began gets the column.
    await postgres.query(`ALTER TABLE of_${name}.entry_details DROP COLUMN ${name}`);
    await ways['a play'](newStep('bet'), name, 'later');
    await toPostgres();
    assert.deepEqual(await stored(), ['later']);
  });
}

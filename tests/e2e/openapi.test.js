// The served OpenAPI document is valid, and a client generated from it works.
import assert from 'node:assert/strict';
import { copyFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { Validator } from '@seriousme/openapi-schema-validator';

import { errors } from '../docs/reference.js';
import { ROOT, startCluster } from './support/cluster.js';
import { Conformance } from './support/conformance.js';
import { objects, reachable } from './support/specification.js';
import { run, waitFor } from './support/util.js';

const MODULES = join(ROOT, 'tests/node_modules');

const cluster = await startCluster({ nodes: 1 });
const document = await cluster.ok(null, 'GET', '/openapi.yaml');
const validator = new Validator();
const validation = await validator.validate(document);
const spec = validator.specification;
after(() => cluster.stop());

async function tool(name, ...args) {
  const result = await run(join(MODULES, '.bin', name), args, { cwd: cluster.dir });
  assert.equal(result.code, 0, result.stdout + result.stderr);
}

test('the document is valid', () => {
  assert.ok(validation.valid, JSON.stringify(validation.errors, null, 1));
  assert.ok(spec.servers.length > 0);
  for (const [path, object] of objects(spec)) {
    assert.ok(!object.nullable || object.type, `${path}: nullable without a type`);
  }
});

test('every operation has its own id', () => {
  const seen = new Set();
  for (const [path, { responses, operationId }] of objects(spec.paths)) {
    if (!responses) continue;
    assert.ok(operationId && !seen.has(operationId), `${path}: missing or repeated operationId`);
    seen.add(operationId);
  }
});

test('every operation has one of the declared tags', () => {
  const names = spec.tags.map(({ name }) => name);
  for (const [path, { responses, tags }] of objects(spec.paths)) {
    if (responses) assert.ok(tags?.length === 1 && names.includes(tags[0]), `${path}: tags`);
  }
});

test('ErrorCode lists every code, and a problem may have a later one', () => {
  const { ErrorCode, Problem } = spec.components.schemas;
  assert.deepEqual(new Set(ErrorCode.enum), new Set(errors().map(({ code }) => code)));
  assert.deepEqual(Object.keys(Problem.properties.code), ['type', 'description']);
});

test('entries of every kind have the required fields', async () => {
  await cluster.addPlayer('bob', '100');
  const account = { player: 'bob', currency: 'EUR' };
  const post = (who, path, body) => cluster.request(who, 'POST', path, body);
  await post('provider', '/v1/bets', { id: 'e1', ...account, amount: '10', round: 'r' });
  await post('provider', '/v1/bets', { id: 'e2', ...account, amount: '1000' });
  await post('provider', '/v1/rollbacks', { id: 'e3', ...account, original: 'unknown' });
  await post('provider', '/v1/rounds/r/close', { id: 'e4', player: 'bob' });
  await post('platform', '/v1/withdrawals', { id: 'e5', ...account, amount: '1', gateway: 'bank' });
  assert.equal((await cluster.ledger()).length, 6);

  for (const path of ['withdrawals', 'search?q=e2', 'rounds/r']) await cluster.ok('platform', 'GET', `/v1/${path}`);
  await cluster.ok('provider', 'GET', '/v1/rounds/r');
  assert.ok(['seq', 'amount', 'hash', 'postings'].every((name) => spec.components.schemas.Entry.required.includes(name)));
});

test('the harness notices a response that differs from the description', async () => {
  const conformance = new Conformance();
  const response = await cluster.request('auditor', 'GET', '/v1/whoami');
  const check = (fields, status = 200) =>
    conformance.mismatches('GET', '/v1/whoami', { ...response, status, body: { ...response.body, ...fields } }).join();
  assert.equal(check({}), '');
  assert.match(check({ role: 'croupier' }), /allowed values/);
  assert.match(check({ key: undefined }), /required property 'key'/);
  assert.match(check({ colour: 'red' }), /colour is not described/);
  assert.match(check({}, 202), /status/);
});

test('every flag in a query may be written as PHP and Python write it', async () => {
  for (const [route, item] of Object.entries(spec.paths)) {
    for (const [method, { parameters, requestBody, 'x-florin-roles': roles }] of Object.entries(item)) {
      for (const [, { name }] of [...reachable(spec, parameters)].filter(([, { schema }]) => schema?.type === 'boolean')) {
        const ask = async (value) => {
          const path = `${route.replace(/{\w+}/, 'ggr')}?${requestBody ? 'provider=demo&from=2024-01-01&to=2024-01-01&' : ''}${name}=${value}`;
          const { status, body } = await cluster.request(roles[0], method.toUpperCase(), path, requestBody && 'id,type,currency,amount,x\n');
          return `${status} ${body.detail}`;
        };
        for (const [value, plain] of [[1, true], ['True', true], [0, false], ['False', false]]) assert.equal(await ask(value), await ask(plain));
        assert.match(await ask('2'), new RegExp(`^400 .*${name}`));
      }
    }
  }
});

test('a generated TypeScript client places a batch', async () => {
  symlinkSync(MODULES, cluster.path('node_modules'));
  copyFileSync(join(ROOT, 'tests/e2e/openapi/client.mts'), cluster.path('client.mts'));
  await tool('openapi-typescript', cluster.write('openapi.yaml', document), '-o', 'schema.d.ts');
  await tool('tsc', '--strict', '--skipLibCheck', '--module', 'nodenext', 'client.mts');
  const { placeBatch } = await import(cluster.path('client.mjs'));

  await cluster.addPlayer('alice', '100');
  assert.deepEqual(
    await waitFor('the batch', () => placeBatch(cluster.nodes[0].url, cluster.keys.provider)),
    ['90.00000', '94.00000', '90.00000', '89.00000', '89.00000', 'insufficient_funds'],
  );
});

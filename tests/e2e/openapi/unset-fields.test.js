// A field that the caller did not set changes nothing. Five equal deployments get every request of the
// description, each filled in its own way. Their responses, ledgers and audit logs must stay equal.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { euros } from '../staff/desk.js';
import { Adyen } from '../support/providers/adyen.js';
import { Beexar } from '../support/providers/beexar.js';
import { startShards } from '../support/shards.js';
import { readSpecification } from '../support/specification.js';
import { ROUNDS_STAND_INS } from '../support/stand-ins/free-rounds.js';
import { Requests, WAYS } from './fill.js';
import { NEEDS, PLAYER, SAMPLES, SITUATIONS } from './situations.js';

// Positions are left out too, so that one difference does not fail every later operation.
const VARYING_FIELDS = ['token', 'player_token', 'secret', 'credential', 'request', 'url', 'index', 'applied_index', 'tables',
  'seq', 'previous', 'number', 'action', 'revision'];
const VARYING_TEXT = /20\d\d-\d\d-\d\dT[\d:.]+Z|[0-9a-f-]{8,}|127\.0\.0\.1:\d+/g;
const comparable = (value) => JSON.parse(JSON.stringify(value), (name, each) =>
  (VARYING_FIELDS.includes(name) ? true : each?.replace?.(VARYING_TEXT, '?') ?? each));

const stops = [];
after(() => Promise.all(stops.map((each) => each.stop())));

async function startTwin(way) {
  const site = await startShards(2, { nodes: 1, config: { http_threads: 32 } });
  const { home, s2 } = site.shards;
  stops.push(site, await new ROUNDS_STAND_INS.beexar(new Beexar(home, 'acme')).start());
  const twin = { way, home, url: home.nodes[0].url, peer: s2.nodes[0].url, adyen: new Adyen(home, 'adyen'), seen: { ledger: 0, audit: 0 } };
  twin.named = (value) => value && JSON.parse(JSON.stringify(value).replaceAll('@', twin.name));
  twin.call = (who, method, path, body) => home.ok(who, method, twin.named(path), twin.named(body));
  await twin.adyen.create();
  for (const [method, path, body] of [
    ['PATCH', 'shards/s2', { weight: 0 }], ['PATCH', 'providers/demo', { max_win: euros('1000') }], ['PATCH', 'gateways/bank', { shared_ids: true }],
    ['POST', 'rule-sets', { id: 'strict' }], ['POST', 'rule-sets', { id: 'other' }],
    ['POST', 'currencies', { code: 'USD' }], ['POST', 'game-weights', { id: 'slots', default: 100 }],
  ]) await home.ok('operator', method, `/v1/${path}`, body);
  await addKey(twin, 'agent', { allowance: [] });
  await newRecords(twin);
  return twin;
}

async function addKey({ home }, key, rights) {
  home.keys[key] ??= (await home.ok('operator', 'POST', '/v1/keys', { key, principal: key, role: 'platform', ...rights })).credential;
}

const newRecords = ({ home, seen }) => Promise.all(Object.keys(seen).map(async (log) => {
  const { entries, actions } = await home.ok('auditor', 'GET', `/v1/${log}?shard=home&from=${seen[log] + 1}`);
  seen[log] += (entries ?? actions).length;
  return entries ?? actions;
}));

const twins = await Promise.all(Object.keys(WAYS).map(startTwin));
const spec = await readSpecification(twins[0].home);
const requests = new Requests(spec);
let trials = 0;

/** Sends the operation's variant with this number, under each single scope and then without scopes, until it is allowed. */
async function attempt(twin, operation, number) {
  const { route, method, schema, parameters = [], 'x-florin-roles': [role = 'platform'], 'x-florin-scopes': scopes = [] } = operation;
  const { given = [], from, samples: own, needs, cleanUp } = SITUATIONS[operation.operationId] ?? {};
  let last;
  twin.name = `t${trials}`;
  for (const step of [role === 'operator' ? [] : PLAYER, given].flat()) last = await step(twin);
  const samples = { path: '@', ...SAMPLES, ...own, ...from?.(last) };
  const [, minimal] = [...requests.variants(schema, samples, { ...NEEDS, ...needs })][number];
  const body = twin.named(requests.fill(schema, minimal, WAYS[twin.way]));
  const query = parameters.some(({ $ref }) => $ref?.endsWith('/Shard')) ? '?shard=home' : '';
  const path = twin.named(route.replace(/{\w+}/g, samples.path)) + query;
  for (const who of [role, ...scopes].reverse()) {
    await addKey(twin, who, { scopes: [who], service: who !== 'approve' });
    const send = (fields) => twin.home.request(who, method.toUpperCase(), path, fields);
    const first = await send(body);
    // A bulk job always needs the `seen` of its preview.
    const { status, body: response } = first.status === 409 && first.body.preview ? await send({ ...body, seen: first.body.seen }) : first;
    await cleanUp?.(twin);
    if (status !== 403 || who === role) return comparable({ who, status, response, records: await newRecords(twin) });
  }
}

const operations = Object.entries(spec.paths).flatMap(([route, item]) => Object.entries(item).map(([method, operation]) =>
  ({ ...operation, route, method, schema: operation.requestBody?.content['application/json']?.schema })));

for (const operation of operations.filter(({ schema }) => schema)) {
  test(operation.operationId, async () => {
    const outcomes = [];
    for (const [field] of requests.variants(operation.schema, {}, {})) {
      trials++;
      const effects = await Promise.all(twins.map((twin) => attempt(twin, operation, outcomes.length)));
      const [{ status, response }] = effects;
      twins.forEach(({ way }, i) => assert.deepEqual({ field, way, ...effects[i] }, { field, way, ...effects[0] }));
      outcomes.push(status < 300 ? 'success' : response.code);
    }
    assert.ok(outcomes.includes(SITUATIONS[operation.operationId]?.refused ?? 'success'), `only ${outcomes}: add what it needs to situations.js`);
  });
}

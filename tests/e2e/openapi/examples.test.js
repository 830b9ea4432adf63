// The examples of the description are one player's story. Each request is sent as it is written, and
// must get the response that is written beside it.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { readSpecification } from '../support/specification.js';

const STORY = ['createPlayer', 'deposit', 'openSession', 'authenticate', 'placeBet', 'payWin', 'closeRound', 'submitTransaction',
  'submitBatch', 'rollBack', 'submitPlay', 'closeSession', 'reserveWithdrawal', 'confirmWithdrawal', 'getBalances', 'updatePlayer'];
const TIME_OR_HASH = /20\d\d-\d\d-\d\dT[\d:.]+Z|[0-9a-f]{64}/g;

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
const spec = await readSpecification(cluster);

const exampleOf = (message) => message?.content?.['application/json']?.example;
const operations = Object.entries(spec.paths).flatMap(([route, item]) => Object.entries(item)
  .filter(([, { responses = {}, requestBody }]) => [requestBody, ...Object.values(responses)].some(exampleOf))
  .map(([method, operation]) => ({ ...operation, route, method: method.toUpperCase(), ids: item.parameters })));

/** Florin chooses a session's id and token. This maps those of the examples to the real ones. */
const chosen = new Map();
const real = (value) => value && JSON.parse(JSON.stringify(value), (_, each) => chosen.get(each) ?? each);
const comparable = (value) => JSON.parse(JSON.stringify(value).replace(TIME_OR_HASH, '?'),
  (name, each) => (name === 'revision' ? typeof each : each));

test('every operation with an example is part of the story', () => {
  assert.deepEqual(new Set(operations.map(({ operationId }) => operationId)), new Set(STORY));
});

for (const name of STORY) {
  test(name, async () => {
    const { route, method, ids, requestBody, responses, 'x-florin-roles': [role = 'platform'] } = operations.find(({ operationId }) => operationId === name);
    const path = route.replace(/{\w+}/, () => real(ids[0].example));
    const { status, body } = await cluster.request(role, method, path, real(exampleOf(requestBody)));
    const expected = exampleOf(responses[status]);
    assert.ok(expected, `no example for ${status} ${JSON.stringify(body)}`);
    if (name === 'openSession') chosen.set(expected.id, body.id).set(expected.token, body.token);
    assert.deepEqual(comparable(body), comparable(real(expected)));
  });
}

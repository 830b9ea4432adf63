// outages.test.js is too long for CI. This file keeps a new route from being left out of that test.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { reasonFor, REASONS, REQUESTS, writingRoutes } from './routes.js';

const routes = writingRoutes();
const nameOf = ({ operationId, role }) => `${operationId} ${role}`;

test('each route that writes has an outage for each of its roles, or a reason why it needs none', () => {
  const hasOutage = ({ operationId, role }) => operationId in REQUESTS && ['provider', 'gateway', 'platform'].includes(role);
  assert.deepEqual(routes.filter((route) => !reasonFor(route) && !hasOutage(route)).map(nameOf), [],
    'add the route to REQUESTS or to REASONS in tests/e2e/alerts/routes.js');
});

test('the tables name only routes that exist, and no reason hides an outage', () => {
  const names = new Set(routes.flatMap((route) => [route.operationId, nameOf(route)]));
  assert.deepEqual(Object.values(REASONS).flat().filter((name) => !names.has(name)), []);
  assert.deepEqual(Object.keys(REQUESTS).filter((name) => !routes.some((route) => route.operationId === name && !reasonFor(route))), []);
});

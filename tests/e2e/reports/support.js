// Reading reports and their metrics from one node.
import assert from 'node:assert/strict';

import { waitFor } from '../support/util.js';

/** One response, retried while the node answers 503. */
export async function getReport(node, name, parameters = {}) {
  const path = `/v1/reports/${name}?${new URLSearchParams(parameters)}`;
  const response = await waitFor(path, async () => {
    const attempt = await node.request('auditor', 'GET', path);
    assert.notEqual(attempt.status, 503, attempt.text);
    return attempt;
  });
  assert.equal(response.status, 200, `${path}: ${response.text}`);
  return response;
}

/** The rows of all pages. */
export async function allRows(node, name, parameters = {}) {
  const rows = [];
  for (let after = parameters.after ?? ''; after !== null; ) {
    const { body } = await getReport(node, name, { ...parameters, after });
    rows.push(...body.rows);
    after = body.next;
  }
  return rows;
}

export async function reportMetric(node, name) {
  const { text } = await node.request('operator', 'GET', '/metrics');
  return Number(text.match(new RegExp(`^florin_reports_${name} (.*)$`, 'm'))[1]);
}

/** Raises the feature level, and leaves the providers' policies alone. */
export const upgrade = (cluster) => waitFor('the upgrade', () => cluster.ok('operator', 'POST', '/v1/cluster/upgrade'));

// Helpers of the tests of restored clusters.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';


/** These tests judge first responses, so a slow machine must not cause a time-out. */
export const CONFIG = { request_timeout: '30s', http_threads: 16 };
export const PATIENT = { deadline_ms: 30_000 };

export const money = (id, player, amount, more) => ({ id, player, currency: 'EUR', amount, ...more });
export const payment = (id, player, amount, more) => money(id, player, amount, { gateway: 'bank', ...more });

export async function backUp(cluster, ...options) {
  await cluster.ctlOk('backup', 'backup', '--force', ...options);
}

/** Loses every node, and restores them from the file "backup". `optionsOf` gives a node's options. */
export async function restore(cluster, optionsOf = () => []) {
  const { digest } = JSON.parse(await cluster.ctlOk('--json', 'verify', 'backup'));
  await Promise.all(cluster.nodes.map((node) => node.kill()));
  cluster.nodes = [...cluster.founders];
  cluster.id = `restored-${digest.slice(0, 8)}`;
  for (const node of cluster.nodes) {
    rmSync(node.dataDir, { recursive: true });
    await cluster.ctlOk('restore', 'backup', '--config', node.writeConfig(), ...optionsOf(node));
  }
  await Promise.all(cluster.nodes.map((node) => node.start().ready()));
  return digest;
}

export async function balance(cluster, player) {
  const { balances } = await cluster.ok('platform', 'GET', `/v1/players/${player}/balances`);
  return Number(balances[0].balance);
}

export const phaseOf = async (node) => (await node.request('auditor', 'GET', '/v1/cluster')).body.phase;

export async function auditEvents(cluster, call) {
  const { actions } = await cluster.ok('auditor', 'GET', '/v1/audit?limit=1000');
  return actions.filter((action) => action.call === call);
}

/** The response is a 503 with this code. */
export async function waits(pending, code = 'cluster_closed') {
  const { status, body, headers, text } = await pending;
  assert.deepEqual([status, body.code], [503, code], text);
  assert.ok(headers['retry-after']);
}

/** Whether a response makes the dialect's provider try again. */
export const RETRIES = {
  hub88: ({ status }) => status === 503,
  evolution: ({ body }) => body.status === 'TEMPORARY_ERROR',
  slotegrator: ({ body }) => /^Temporary error/.test(body.error_description),
  beexar: ({ status, body }) => status === 500 && body.meta.api_code === '503',
};


// Runs `florinctl provider test` with the credential of a test client.
import { randomUUID } from 'node:crypto';

/** Each call writes its own file, which another run may still be reading. */
export function credentialOptions({ cluster, keys, secret }) {
  if (!keys) return ['--secret-file', cluster.write(`${randomUUID()}.key`, `${secret}\n`)];
  const pem = keys.privateKey.export({ type: 'pkcs8', format: 'pem' });
  return ['--private-key', cluster.write(`${randomUUID()}.pem`, pem)];
}

/** Resolves to the JSON report with the exit `code`, the printed `text` and the `failed` names. */
export async function runChecklist(client, ...options) {
  const args = [client.id, ...credentialOptions(client), '--json', '--timeout', '60s', ...options];
  const { code, stdout, stderr } = await client.cluster.ctl('provider', 'test', ...args);
  const report = JSON.parse(stdout || '{}');
  const failed = report.checks?.filter(({ result }) => result === 'FAIL').map(({ name }) => name);
  return { ...report, code, text: stderr, failed };
}

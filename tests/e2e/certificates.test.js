// Certificates from other issuers than `florinctl pki`, and an authority that is replaced.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { files, follow } from './archive/support.js';
import { createCluster } from './support/cluster.js';
import { run, waitFor } from './support/util.js';

const joined = (cluster, ...names) => names.map((name) => readFileSync(cluster.path(name), 'utf8')).join('');

/** Writes NAME.key and NAME.crt. Without an issuer, the certificate signs itself. */
async function issue(cluster, name, issuer, ...extensions) {
  const { code, stderr } = await run('openssl', [
    ...`req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name}`.split(' '),
    ...['-keyout', `${name}.key`, '-out', `${name}.crt`],
    ...(issuer ? ['-CA', `${issuer}.crt`, '-CAkey', `${issuer}.key`] : []),
    ...extensions.flatMap((extension) => ['-addext', extension]),
  ], { cwd: cluster.dir });
  assert.equal(code, 0, stderr);
}

test('peer certificates may be followed by their intermediate', async (t) => {
  const cluster = await createCluster({ nodes: 2 });
  t.after(() => cluster.stop());
  await issue(cluster, 'root');
  await issue(cluster, 'middle', 'root');
  for (const { id, config } of cluster.nodes) {
    const uri = `subjectAltName=URI:florin://${cluster.id}/node/${id}`;
    await issue(cluster, `node${id}`, 'middle', 'basicConstraints=CA:FALSE', uri);
    config.peer_certificate_file = cluster.write(`chain${id}.crt`, joined(cluster, `node${id}.crt`, 'middle.crt'));
    config.peer_key_file = `node${id}.key`;
    config.peer_authority_file = 'root.crt';
  }
  await cluster.start();

  const [node] = cluster.nodes;
  node.config.peer_certificate_file = 'node1.crt';
  const { stderr } = await run(node.binary, ['--config', node.writeConfig(), '--check']);
  assert.match(stderr, /fails verification/);
});

test("the certificate's metric ends with the needed intermediate, and passes over any other", async (t) => {
  const cluster = await createCluster({ nodes: 1 });
  t.after(() => cluster.stop());
  const openssl = (command) => run('openssl', `req -x509 -newkey ed25519 -nodes ${command}`.split(' '), { cwd: cluster.dir });
  await issue(cluster, 'root');
  await openssl('-days 5 -subj /CN=middle -keyout middle.key -out middle.crt -CA root.crt -CAkey root.key');
  await openssl('-days 1 -subj /CN=stray -keyout stray.key -out stray.crt');
  await issue(cluster, 'api', 'middle');
  const [node] = cluster.nodes;
  Object.assign(node.config, {
    https_listen: `127.0.0.1:${node.port + 20}`,
    https_certificate_file: cluster.write('chain.crt', joined(cluster, 'api.crt', 'middle.crt', 'stray.crt')),
    https_key_file: 'api.key',
  });
  await cluster.start();
  const [, end] = /^florin_https_certificate_end_seconds (\d+)/m.exec(await cluster.ok('operator', 'GET', '/metrics'));
  assert.equal(Math.round((end - Date.now() / 1000) / 86400), 5);
});

test('a running archiver follows a replaced authority', async (t) => {
  const cluster = await createCluster({ nodes: 1 });
  const [node] = cluster.nodes;
  const serveWith = (pki) => Object.assign(node.config, {
    https_listen: `127.0.0.1:${node.port + 20}`,
    https_certificate_file: `${pki}/api.crt`,
    https_key_file: `${pki}/api.key`,
  });
  for (const pki of ['old', 'new']) {
    await cluster.ctlOk('pki', 'init', pki, cluster.id);
    await cluster.ctlOk('pki', 'issue', pki, 'api', '127.0.0.1');
  }
  serveWith('old');
  await cluster.start();
  const dir = cluster.path('archive');
  const archiver = follow(cluster, dir, ['--ca', cluster.write('ca.crt', joined(cluster, 'old/ca.crt'))], {
    FLORIN_ENDPOINTS: `https://${node.config.https_listen}`,
  });
  t.after(() => archiver.kill().then(() => cluster.stop()));
  await waitFor('a base', () => files(dir, 'base').length > 0);

  cluster.write('ca.crt', joined(cluster, 'old/ca.crt', 'new/ca.crt'));
  await node.kill();
  serveWith('new');
  await node.start().ready();
  await cluster.seed();
  await cluster.addPlayer('alice', '100');
  await waitFor('the deposit in the archive', async () => {
    await cluster.ctlOk('verify', dir, '--to-seq', (await cluster.ledger()).length);
    return true;
  });
});

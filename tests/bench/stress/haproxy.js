// The installed HAProxy configuration in front of three nodes, with one proxy for each.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, openSync, readFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { createSecureContext } from 'node:tls';

import { reservePorts } from '../../e2e/support/ports.js';
import { renderProxyFiles } from '../../e2e/support/proxy-file.js';
import { run, waitFor } from '../../e2e/support/util.js';
import { slowLink } from '../support/distant.js';
import { call } from './client.js';

/** Clients have several loopback addresses, because the proxy limits each address. */
const CLIENT_ADDRESSES = Array.from({ length: 7 }, (_, i) => `127.0.0.${i + 2}`);
const env = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin` };

/**
 * Only addresses, paths, the user and the log's destination differ from the installed file.
 * @param {object} node @param {string} rendered @param {number} basePort
 * @param {number[]} links The ports at which the other proxies reach each host.
 */
function configOf({ cluster, id, port }, rendered, basePort, links) {
  return rendered
    .replace(/^ *(user|group) .*\n/gm, '')
    .replace('log /dev/log', 'log stdout')
    .replaceAll('/etc/haproxy/florin', cluster.path('pki'))
    .replaceAll(`10.0.0.${id}:8443`, `127.0.0.1:${basePort + id}`)
    .replaceAll(`10.0.0.${id}:8444`, `127.0.0.1:${basePort + 3 + id}`)
    .replace(/10\.0\.0\.(\d):8444/g, (_, n) => `127.0.0.1:${links[n - 1]}`)
    .replaceAll('127.0.0.1:8081', `127.0.0.1:${port}`);
}

/** @param {object} cluster */
export async function issueCertificates(cluster) {
  const read = (name) => readFileSync(cluster.path(`pki/${name}`));
  await cluster.ctlOk('pki', 'init', 'pki', cluster.id);
  for (const name of ['api', 1, 2, 3]) {
    await cluster.ctlOk('pki', 'issue', 'pki', name, '127.0.0.1');
    const file = name === 'api' ? name : `node-${name}`;
    cluster.write(`pki/${file}.pem`, Buffer.concat([read(`${file}.key`), read(`${file}.crt`)]));
  }
}

/** Before the nodes start. @param {{ nodes: object[] }} cluster */
export function trustProxies({ nodes }) {
  for (const node of nodes) node.config.http_trusted_proxies = '127.0.0.1';
}

/** Starts the home shard and its proxies. @param {import('./trial.js').Trial} trial */
export async function startBehindProxies(trial) {
  return startProxies(await trial.start({ prepare: trustProxies }), trial);
}

/**
 * The targets of `newClient` reach the first proxy's port for clients.
 * @param {object} cluster
 * @param {{ defer: (cleanup: () => unknown) => void }} trial
 * @param {{ roundTripUs?: number }} [options] A delay between the proxies.
 */
export async function startProxies(cluster, trial, { roundTripUs } = {}) {
  assert.equal((await run('haproxy', ['-v'], { env })).code, 0, 'haproxy is not installed: run `make test-deps` as root');
  const basePort = await reservePorts();
  if (!existsSync(cluster.path('pki'))) await issueCertificates(cluster);
  const ca = readFileSync(cluster.path('pki/ca.crt'), 'utf8');
  const newAgent = (maxSockets) => {
    const agent = new Agent({ keepAlive: true, maxSockets, secureContext: createSecureContext({ ca }) });
    trial.defer(() => agent.destroy());
    return agent;
  };
  const files = await renderProxyFiles({});
  const links = await Promise.all([4, 5, 6].map((n) => slowLink({ roundTripUs }, basePort + n, basePort + 10 + n)));
  const stdio = ['ignore', openSync(cluster.path('haproxy.log'), 'a'), 'pipe'];
  const proxies = [];
  // The first proxy starts last, so that its first checks find the others up.
  for (const node of cluster.nodes.toReversed()) {
    const config = cluster.write(`haproxy${node.id}.cfg`, configOf(node, files[node.id - 1], basePort, links));
    const proxy = spawn('setpriv', ['--pdeathsig', 'KILL', 'haproxy', '-db', '-f', config], { env, stdio });
    proxies.push({ process: proxy });
    trial.defer(() => proxy.kill('SIGKILL'));
    let output = '';
    proxy.stderr.on('data', (text) => (output = (output + text).slice(-2000)));
    const own = { url: `https://127.0.0.1:${basePort + 3 + node.id}`, agent: newAgent(1) };
    await waitFor(`proxy ${node.id}`, async () => proxy.exitCode !== null || (await call(own, '/readyz')) === 200, 20_000);
    assert.equal(proxy.exitCode, null, output);
  }
  const port = basePort + 1;
  /** @param {number} perAddress A small pool keeps one pause from causing a storm of handshakes. */
  const newClient = (perAddress) => {
    const agent = newAgent(perAddress);
    return CLIENT_ADDRESSES.map((localAddress) => ({ url: `https://127.0.0.1:${port}`, agent, localAddress }));
  };
  return { port, ca, newClient, proxies };
}

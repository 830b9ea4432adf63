// Runs florin-site against a test's nodes. Node N's host is `nodeN`; the founders share `127.0.0.1`.
import { once } from 'node:events';
import { chmodSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

import { BUILD, ROOT } from './cluster.js';
import { run, waitFor } from './util.js';

export const hostOf = (node) => `node${node.id}`;

/** `before(host, words)` sees each remote command, and fails it by returning false. */
export async function siteOf(cluster, before = () => true) {
  const server = createServer(async (request, response) => {
    const [host, ...words] = Buffer.concat(await request.toArray()).toString().split(' ');
    const nodes = host === '127.0.0.1' ? cluster.founders : cluster.nodes.filter((node) => hostOf(node) === host);
    if (nodes.length === 0 || !before(host, words)) return response.writeHead(500).end();
    for (const node of words[0] === 'systemctl' ? nodes : []) {
      if (['stop', 'disable'].includes(words[1])) await node.stop();
      else if (!node.process) await listening(node.start());
    }
    return response.end();
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  const via = cluster.write('via', `#!/bin/bash
curl -fsS --noproxy '*' -d "$*" http://127.0.0.1:${server.address().port} </dev/null || exit
[ "$2" = runuser ] || exit 0
words=("\${@:6}")
exec "\${words[@]/#\\/etc\\/florin\\/florin.conf/${cluster.dir}/$1.conf}"
`);
  chmodSync(via, 0o700);
  const env = () => ({ ...cluster.env, PATH: `${BUILD}:${process.env.PATH}`, XDG_STATE_HOME: cluster.dir, no_proxy: '*' });
  return (...args) => run(join(ROOT, 'cluster-config/site/florin-site.sh'), [...args, '--via', via], { env: env() });
}

const listening = (node) => waitFor(`node ${node.id} to listen`, () => !node.process || node.request(null, 'GET', '/healthz'), 600_000);

const applied = async (node) => (await node.request('operator', 'GET', '/v1/cluster')).body.applied_index;

/** Adds standbys, and waits until they serve. */
export async function addStandbys(cluster, standbys, limitMs = undefined) {
  for (const node of standbys) {
    await node.format('--join');
    node.start();
    await cluster.ctlOk('cluster', 'add', node.id, node.peerAddress, '--timeout', '90s');
    const goal = await applied(cluster.founders[0]);
    await waitFor(`node ${node.id} to catch up`, async () => (await applied(node)) >= goal, limitMs);
    await node.ready();
  }
  return standbys;
}

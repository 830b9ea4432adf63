// Runs florin-site against a test's nodes, with stand-ins for ssh, sudo, runuser and systemctl.
// A node's host is that of its peer address; of nodes that share one, the others are `nodeN`.
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

import { BUILD } from './cluster.js';
import { run, waitFor } from './util.js';

export const hostOf = (node) => node.host ?? `node${node.id}`;

/** Gives a node that is not formatted yet a loopback address of its own. */
export function onHost(node, host) {
  node.host = host;
  node.peerAddress = node.peerAddress.replace('127.0.0.1', host.includes(':') ? `[${host}]` : host);
  return node;
}

// Each stand-in sends its words to the test, and runs the answer as a script.
const standIn = (port) => `#!/bin/bash
exec 3<>/dev/tcp/127.0.0.1/${port}
body="\${0##*/} \${SITE_HOST:--} $*"
printf 'POST / HTTP/1.0\\r\\nContent-Length: %d\\r\\n\\r\\n%s' \${#body} "$body" >&3
while read -r line <&3 && [ "$line" != $'\\r' ]; do :; done
read -r script <&3
exec 3<&-
eval "$script"
`;

const FAILURES = {
  silent: 'echo "ssh: connect to host h port 22: No route to host" >&2; exit 255',
  refused: 'echo "ssh: connect to host h port 22: Connection refused" >&2; exit 255',
  // A name has two addresses, and ssh reports the first only in its debug messages.
  refusedFirst: 'echo "debug1: connect to address a port 22: Connection refused ssh: connect to host h port 22: Network is unreachable" >&2; exit 255',
  hang: 'exec sleep 120',
};

/**
 * Returns a function that runs florin-site. `before(host, step, command)` sees each remote step:
 * it returns true, a name in FAILURES, or a script to run in the step's place; false is `refused`.
 * `command()` runs a failed step at any later time. A node is enabled unless its `disabled` is set; `archiving` is its host's archiver.
 * A node's `tools` is a folder whose florind and florin-site its host uses in place of this build's.
 */
export async function siteOf(clusters, before = () => true) {
  const [home] = [clusters].flat();
  const bin = home.path('bin');
  const env = () => ({ ...home.env, PATH: `${bin}:${BUILD}:${process.env.PATH}`, XDG_STATE_HOME: home.dir });
  const nodeAt = (host) => [clusters].flat().flatMap(({ nodes }) => nodes)
    .find((node) => hostOf(node) === host || node.peerAddress.startsWith(`${host}:`));
  const configOf = (node) => node.configPath ?? node.cluster.path(`node${node.id}.conf`);
  const pathOf = (node) => (node.tools ? `${node.tools}:${env().PATH}` : env().PATH);
  const execute = (node, [program, ...words], input) => run(program, words, { env: { ...env(), PATH: pathOf(node), SITE_HOST: hostOf(node) }, input });
  let logins = 0;

  async function login([target, ...given]) {
    const node = nodeAt(target.replace(/.*@/, ''));
    site.logins.add(`${target} ${given[0]}`);
    if (!node) return FAILURES.silent;
    const words = given.slice(given.indexOf('florin-site')).map((word) => word.replace('/etc/florin/florin.conf', configOf(node)));
    const input = home.path(`input-${++logins}`);
    const verdict = await before(hostOf(node), words[3], () => execute(node, words, readFileSync(input)));
    return verdict === true ? `PATH='${pathOf(node)}' SITE_HOST=${hostOf(node)} exec ${words.join(' ')}` : `cat >${input}; ${FAILURES[verdict || 'refused'] ?? verdict}`;
  }

  async function systemctl(node, [verb, , unit]) {
    if (verb.startsWith('is-')) {
      const on = unit !== 'florind' ? node.archiving : verb === 'is-active' ? node.process : !node.disabled;
      return on ? 'true' : 'false';
    }
    if (unit !== 'florind') node.archiving = verb === 'enable';
    else if ((node.disabled = verb === 'disable')) await node.stop();
    else if (!node.process) node.start();
    return 'true';
  }

  const server = createServer(async (request, response) => {
    const [program, host, ...words] = Buffer.concat(await request.toArray()).toString().split(' ');
    response.end(await (program === 'systemctl' ? systemctl(nodeAt(host), words) : login(words.filter((word) => !/^-o/.test(word)))));
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  mkdirSync(bin, { recursive: true });
  for (const name of ['ssh', 'via', 'systemctl']) writeFileSync(join(bin, name), standIn(server.address().port), { mode: 0o700 });
  writeFileSync(join(bin, 'runuser'), '#!/bin/sh\nshift 3\nexec "$@"\n', { mode: 0o700 });

  const site = (...args) => run(join(BUILD, 'florin-site'), args, { env: env() });
  site.logins = new Set();
  site.facts = async (node) => JSON.parse((await execute(node, ['florin-site', 'facts', '--config', configOf(node)])).stdout);
  return site;
}

/**
 * Makes the node's host record each run of florind, under `prefix` if one is given.
 * Returns a function that yields the runs so far, as { args, stdout }.
 * @param {object} node @param {string} [prefix] @returns {() => {args: string, stdout: string}[]}
 */
export function recordRuns(node, prefix = '') {
  const runs = node.cluster.path(`runs-${node.id}`);
  rmSync(runs, { recursive: true, force: true });
  mkdirSync(runs);
  node.tools = runs;
  const script = `set -o pipefail; { echo "$*" >&3; ${prefix} ${BUILD}/florind "$@" | tee -a /dev/fd/3; } 3>>${runs}/$(date +%s%N).run`;
  writeFileSync(join(runs, 'florind'), `#!/bin/bash\n${script}\n`, { mode: 0o700 });
  return () => readdirSync(runs).filter((name) => name.endsWith('.run')).sort().map((name) => {
    const [args, ...lines] = readFileSync(join(runs, name), 'utf8').split('\n');
    return { args, stdout: lines.join('\n') };
  });
}

/** Whether a run of florind was an inspection that replayed the log. @param {{args: string, stdout: string}} run */
export const isReplay = ({ args, stdout }) => args.includes('--facts') && /"last_index"/.test(stdout) && !/"replay_skipped"/.test(stdout);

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

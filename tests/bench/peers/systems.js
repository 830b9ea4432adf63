// Three nodes of Florin, PostgreSQL or etcd, with the same delays and the same work: debit a random
// wallet, record the bet's id, and refuse an id that was used. PostgreSQL is spared HTTP, and etcd
// the reading of balances.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, closeSync, mkdtempSync, openSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { getReport } from '../../e2e/reports/support.js';
import { send } from '../../e2e/support/http.js';
import { reservePorts } from '../../e2e/support/ports.js';
import { run, waitFor } from '../../e2e/support/util.js';
import { importPlayers } from '../reports/support.js';
import { slowLink, slowSyncs, startDistant } from '../support/distant.js';
import { sendLoad } from '../support/launch.js';

/** @typedef {import('../support/distant.js').Delays} Delays */
/** @typedef {import('../support/launch.js').Sent} Sent */
/** @typedef {{ connections: number, seconds: number, rate?: number, anyNode?: boolean }} Load Without `anyNode`, it goes to the leader. */
/** @typedef {(cleanUp: () => unknown) => void} Defer Clean-ups run in reverse order. */
/** @typedef {(delays: Delays, defer: Defer) => Promise<(load: Load) => Promise<Sent>>} Start */

export const WALLETS = 100_000;
const POSTGRES_VERSIONS = '/usr/lib/postgresql';
const POSTGRES_BET = `\\set wallet random(1, ${WALLETS})
with b as (insert into bets values (gen_random_uuid(), :wallet, 1) on conflict do nothing returning wallet)
update wallets set balance = balance - 1 from b where wallets.id = b.wallet;
`;

/** @param {Defer} defer */
function newFolder(defer) {
  const folder = mkdtempSync(join(tmpdir(), 'florin-peers.'));
  defer(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** @param {(string | number)[]} command @param {string} cwd @param {string} stopSignal @param {Defer} defer */
function startServer([program, ...args], cwd, stopSignal, defer) {
  const log = openSync(join(cwd, 'log'), 'a');
  const server = spawn(program, args.map(String), { cwd, stdio: ['ignore', log, log] });
  const exited = once(server, 'exit');
  closeSync(log);
  defer(() => (server.kill(stopSignal), exited));
}

/** @type {Start} */
async function startFlorin(delays, defer) {
  const cluster = await startDistant(delays, { config: { http_threads: undefined } });
  defer(() => cluster.stop());
  await importPlayers(cluster, WALLETS);
  const awaitReports = () => Promise.all(cluster.nodes.map((node) => getReport(node, 'ggr')));
  await awaitReports();
  return async (load) => {
    const nodes = load.anyNode ? cluster.nodes : [await cluster.leader()];
    const sent = await sendLoad(nodes.map(({ port }) => port), cluster.keys.provider, { ...load, players: WALLETS });
    await awaitReports(); // leaves no indexing for another's turn
    return sent;
  };
}

/** Reads and removes pgbench's logs. Under a rate, their latencies count from the due time. @param {string} folder */
function takeLatenciesMs(folder) {
  const logs = readdirSync(folder).filter((name) => name.startsWith('pgbench_log.')).map((name) => join(folder, name));
  const lines = logs.flatMap((log) => readFileSync(log, 'utf8').trim().split('\n'));
  logs.forEach((log) => rmSync(log));
  return lines.map((line) => Number(line.split(' ')[2]) / 1000).sort((a, b) => a - b);
}

/** A primary and two standbys, of which one must have synced a commit. @type {Start} */
async function startPostgres(delays, defer) {
  const bin = join(POSTGRES_VERSIONS, String(Math.max(...readdirSync(POSTGRES_VERSIONS).map(Number))), 'bin');
  const folder = newFolder(defer);
  const port = await reservePorts();
  const isRoot = process.getuid() === 0; // PostgreSQL does not run as root
  const user = isRoot ? ['--reuid', 'nobody', '--regid', 'nogroup', '--clear-groups'] : [];
  const command = (name, ...args) => ['setpriv', ...user, '--pdeathsig', 'QUIT', join(bin, name), ...args];
  const tool = async (...words) => {
    const [program, ...args] = command(...words);
    const { code, stdout, stderr } = await run(program, args, { cwd: folder, env: { ...process.env, PGUSER: 'florin' } });
    assert.equal(code, 0, stderr);
    return stdout.trim();
  };
  const query = (sql) => tool('psql', '-h', folder, '-p', port, '-d', 'postgres', '-XqAt', '-c', sql);
  const start = (i) => startServer([...slowSyncs(delays), ...command('postgres', '-D', `pg${i}`, '-p', port + i)], folder, 'SIGQUIT', defer);

  if (isRoot) await run('chown', ['nobody', folder]);
  await tool('initdb', '-D', 'pg0', '-U', 'florin', '-A', 'trust', '-E', 'UTF8', '--no-locale', '--no-sync');
  appendFileSync(join(folder, 'pg0/postgresql.conf'), `unix_socket_directories = '${folder}'
listen_addresses = '127.0.0.1'
max_connections = 300
max_wal_size = 4GB
shared_buffers = 512MB
synchronous_commit = on
synchronous_standby_names = 'ANY 1 (s1, s2)'
wal_sync_method = fdatasync
`);
  start(0);
  await waitFor('PostgreSQL', () => query('select 1'));
  const link = await slowLink(delays, port, port + 10);
  for (const i of [1, 2]) {
    await tool('pg_basebackup', '-h', '127.0.0.1', '-p', link, '-D', `pg${i}`, '-R', '-c', 'fast', '-d', `application_name=s${i}`);
    start(i);
  }
  await waitFor('the standbys', async () => (await query("select count(*) from pg_stat_replication where sync_state = 'quorum'")) === '2');
  await query(`create table wallets (id int primary key, balance bigint not null check (balance >= 0));
    create table bets (id uuid primary key, wallet int not null, amount bigint not null);
    insert into wallets select i, 1000000000 from generate_series(1, ${WALLETS}) i`);
  await query('vacuum analyze');
  writeFileSync(join(folder, 'bet.sql'), POSTGRES_BET);
  return async ({ connections, seconds, rate }) => {
    const options = ['-n', '-l', '-M', 'prepared', '-f', 'bet.sql', '-c', connections, '-j', Math.min(connections, 2), '-T', seconds];
    const output = await tool('pgbench', '-h', folder, '-p', port, ...options, ...(rate ? ['-R', rate] : []), 'postgres');
    assert.match(output, /^tps/m, 'pgbench took the whole run to connect: raise SECONDS');
    const times = takeLatenciesMs(folder);
    const at = (share) => times[Math.floor(share * times.length)];
    const perSecond = Number(/^tps = ([\d.]+)/m.exec(output)[1]); // without the time to connect
    return { entries: times.length, seconds: times.length / perSecond, medianMs: at(0.5), p99Ms: at(0.99), failed: 0 };
  };
}

/** @type {Start} */
async function startEtcd(delays, defer) {
  const folder = newFolder(defer);
  const base = await reservePorts();
  const url = (port) => `http://127.0.0.1:${port}`;
  const ports = [base, base + 1, base + 2];
  const links = await Promise.all(ports.map((port) => slowLink(delays, port + 10, port + 20)));
  const members = links.map((link, i) => `e${i}=${url(link)}`).join(',');
  for (const [i, port] of ports.entries()) {
    startServer([
      'setpriv', '--pdeathsig', 'KILL', ...slowSyncs(delays),
      'etcd', '--name', `e${i}`, '--data-dir', `e${i}`, '--log-level', 'error', '--initial-cluster', members,
      '--listen-client-urls', url(port), '--advertise-client-urls', url(port),
      '--listen-peer-urls', url(port + 10), '--initial-advertise-peer-urls', url(links[i]),
    ], folder, 'SIGKILL', defer);
  }
  const leader = () => waitFor("etcd's leader", async () => {
    const statuses = await Promise.all(ports.map((port) => send(url(port), 'POST', '/v3/maintenance/status', { body: {} })));
    return ports.find((_, i) => statuses[i].body.leader === statuses[i].body.header.member_id);
  });
  await leader();
  return async (load) => sendLoad(load.anyNode ? ports : [await leader()], 'etcd', { ...load, players: WALLETS });
}

/** @type {Record<string, Start>} */
export const SYSTEMS = { Florin: startFlorin, PostgreSQL: startPostgres, etcd: startEtcd };

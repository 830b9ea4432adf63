// A private PostgreSQL server that listens only on a socket in its own temporary directory.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { run, waitFor } from './util.js';

const VERSIONS = '/usr/lib/postgresql';

/** Resolves to { url, query, script, pool, kill, start, stop }. */
export async function startPostgres() {
  const bin = join(VERSIONS, String(Math.max(...readdirSync(VERSIONS).map(Number))), 'bin');
  const dir = mkdtempSync(join(tmpdir(), 'florin-pg.'));
  const url = `postgresql:///postgres?host=${dir}&user=florin`;
  // PostgreSQL does not run as root.
  const isRoot = process.getuid() === 0;
  const user = isRoot ? ['--reuid', 'nobody', '--regid', 'nogroup', '--clear-groups'] : [];
  const program = (name) => [...user, '--pdeathsig', 'QUIT', join(bin, name), '-D', 'data'];
  let server, exited, pooler;

  /** Resolves to the output of psql, unaligned and without a header. */
  async function query(sql, at = url) {
    const result = await run(join(bin, 'psql'), ['-XAt', '-c', sql, at]);
    assert.equal(result.code, 0, result.stderr);
    return result.stdout.trim();
  }

  /** Runs a script with psql's variables, given as an object. */
  async function script(input, variables) {
    const settings = Object.entries({ ...variables, ON_ERROR_STOP: 1 }).map(([k, v]) => `-v${k}=${v}`);
    const result = await run(join(bin, 'psql'), ['-X', ...settings, url], { input });
    assert.equal(result.code, 0, result.stderr);
  }

  // After a kill, a new server exits until the old one's children are gone.
  const start = () =>
    waitFor('PostgreSQL', () => {
      if (!server) {
        const args = [...program('postgres'), '-k', dir, '-h', '', '-F'];
        server = spawn('setpriv', args, { cwd: dir, stdio: 'ignore' });
        exited = once(server, 'exit').then(() => (server = null));
      }
      return query('SELECT 1');
    });

  /** Starts PgBouncer in transaction mode with one server connection, and resolves to its URL. */
  async function pool() {
    const pooled = `${url}&port=6432`;
    writeFileSync(
      join(dir, 'pgbouncer.ini'),
      `[databases]\npostgres = host=${dir} user=florin\n[pgbouncer]\nunix_socket_dir = ${dir}\n` +
        'auth_type = any\npool_mode = transaction\ndefault_pool_size = 1\n',
    );
    const args = [...user, '--pdeathsig', 'QUIT', '/usr/sbin/pgbouncer', 'pgbouncer.ini'];
    pooler = spawn('setpriv', args, { cwd: dir, stdio: 'ignore' });
    await waitFor('PgBouncer', () => query('SELECT 1', pooled));
    return pooled;
  }

  function kill(signal = 'SIGKILL') {
    server?.kill(signal);
    return exited;
  }

  async function stop() {
    pooler?.kill('SIGKILL');
    await kill('SIGQUIT');
    rmSync(dir, { recursive: true, force: true });
  }

  if (isRoot) await run('chown', ['nobody', dir]);
  const options = ['-U', 'florin', '-A', 'trust', '-E', 'UTF8', '--no-locale', '--no-sync'];
  const created = await run('setpriv', [...program('initdb'), ...options], { cwd: dir });
  assert.equal(created.code, 0, created.stderr);
  await start();
  return { url, query, script, pool, kill, start, stop };
}

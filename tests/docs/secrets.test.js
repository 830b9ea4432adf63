// Follows the manual's steps that create or rotate a key or secret as a tired person does: each step
// fails, is repeated, and is taken again later. The law is that the site still serves, that no secret
// is lost or readable by others, and that no key gains a right.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { BUILD, startCluster } from '../e2e/support/cluster.js';
import { ALL_GAMES } from '../e2e/support/providers/games.js';
import { run } from '../e2e/support/util.js';
import { blocks, captures, pages, prose, section } from './pages.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
await cluster.ctlOk('provider', 'add', 'studio');

const CREATES = /(key add|openssl (rand|genrsa)|age-keygen)\b/;
const WRITES = />|-out|-o /;
const PUBLIC = /\.(pub|pem|crt|conf)$/;

/** @param {string} name @param {Record<string, string>} scripts A folder of programs, for PATH. */
function programs(name, scripts) {
  mkdirSync(cluster.path(name));
  for (const [program, text] of Object.entries(scripts)) writeFileSync(cluster.path(`${name}/${program}`), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  return cluster.path(name);
}
// A playbook never ends here, so no runbook gets to retire an old key.
const HOSTS = programs('hosts', { 'ansible-playbook': 'exit 1', chown: '', scp: 'cp "$1" etc/' });
const BROKEN = programs('broken', { florinctl: 'exit 4', openssl: 'exit 1', 'age-keygen': 'exit 1' });

/** @param {string} text A block's commands. One goes on after an operator, and to the end of its `if` or loop. */
function commandsOf(text) {
  const count = (/** @type {string} */ lines, /** @type {RegExp} */ word) => lines.match(word)?.length ?? 0;
  return text.split('\n').reduce((commands, line) => {
    const last = commands.at(-1) ?? '';
    const isOpen = /(\\|&&|\|)$/.test(last) || count(last, /(^|; )(then|do)\b/gm) > count(last, /(^|; )(fi|done)\b/gm);
    return isOpen ? [...commands.slice(0, -1), `${last}\n${line}`] : [...commands, line];
  }, /** @type {string[]} */ ([])).filter(Boolean);
}

/** A workstation with a site's secrets. Its folder `etc` stands for a host's /etc/florin. */
class Workstation {
  /** @type {Set<string>} Each line that a secret's file has ever had. */
  #secrets = new Set();
  folder = mkdtempSync(cluster.path('workstation.'));

  constructor() {
    for (const name of ['secrets', 'etc']) mkdirSync(join(this.folder, name));
  }

  /** @param {string} name @param {string} secret */
  keep(name, secret) {
    writeFileSync(join(this.folder, name), `${secret}\n`, { mode: 0o600 });
    this.#secrets.add(secret);
  }

  get files() {
    return readdirSync(this.folder, { recursive: true, encoding: 'utf8' }).map((name) => join(this.folder, name))
      .filter((file) => statSync(file).isFile() && !PUBLIC.test(file));
  }

  /** @param {string} command Runs it with the usual umask, and checks the law of the files. */
  async type(command, { fails = false } = {}) {
    const env = { ...cluster.env, PATH: [...(fails ? [BROKEN] : []), HOSTS, BUILD, process.env.PATH].join(':') };
    const result = await run('bash', ['--norc', '-c', `umask 022\n${command.replaceAll(/(?<!:)\/etc\/florin/g, 'etc')}`], { cwd: this.folder, env });
    const lines = this.files.flatMap((file) => readFileSync(file, 'utf8').split('\n')).filter(Boolean);
    const when = `after ${fails ? 'the failure of ' : ''}${command}`;
    assert.equal([...this.#secrets].filter((secret) => !lines.includes(secret)).length, 0, `a secret is lost ${when}`);
    assert.deepEqual(this.files.filter((file) => statSync(file).size > 0 && statSync(file).mode & 0o077), [], `others can read a secret ${when}`);
    for (const line of lines) this.#secrets.add(line);
    return result;
  }
}

/** @param {string} page The commands that write a secret's file or move one, each after the settings that its block has made. */
function stepsOf(page) {
  const scripts = [...blocks(page).filter(({ info }) => /^sh\b/.test(info)).map(({ text }) => text), ...captures(prose(page), /`([^`]+)`/g)];
  return scripts.map(commandsOf).flatMap((commands) => commands.flatMap((command, i) => {
    const isStep = (CREATES.test(command) && WRITES.test(command) && !command.includes('[--')) || /\bmv [^/]\S* .*\.key/.test(command);
    return isStep ? [[...commands.slice(0, i).filter((earlier) => /^(umask|mkdir) /.test(earlier)), command].join('\n')] : [];
  }));
}

const runbooks = pages.filter((page) => !page.startsWith('tests/') && stepsOf(page).some((step) => CREATES.test(step)));

test('the runbooks are found', () => {
  for (const name of ['install', 'install-by-hand', 'archive', 'publishing', 'keys', 'secret-box']) assert.ok(runbooks.includes(`docs/operating/${name}.md`), name);
});

for (const page of runbooks) {
  test(`${page} loses and shows no secret`, async () => {
    const workstation = new Workstation();
    const steps = stepsOf(page);
    if (page.endsWith('/secret-box.md')) {
      workstation.keep('secrets/archive.key', await cluster.addKey('archiver', 'operator'));
      for (const name of ['box.key', 'secrets/box.key']) workstation.keep(name, randomBytes(32).toString('hex'));
      await workstation.type('age-keygen -o secrets/archive-identity.txt');
    }
    for (const step of steps) {
      for (const fails of [true, false, false, true]) await workstation.type(step, { fails });
      assert.deepEqual(workstation.files.filter((file) => statSync(file).size < 32), [], `no secret after ${step}`);
    }
    for (const step of steps) await workstation.type(step);
  });
}

test('the site pays wins through a rotation of the box key by hand, whichever step is taken again', async () => {
  const { Client, win, accepted } = ALL_GAMES.beexar;
  const client = await new Client(cluster).create();
  const wallet = await client.newWallet();
  const [node] = cluster.nodes;
  const workstation = new Workstation();
  const settings = join(workstation.folder, 'etc/florin.conf');
  for (const name of ['box.key', 'etc/box.key']) workstation.keep(name, readFileSync(cluster.path('box.key'), 'utf8'));
  writeFileSync(settings, 'secret_box_file = box.key\n');

  let wins = 0;
  async function restart() {
    const named = (/** @type {string} */ name) => captures(readFileSync(settings, 'utf8'), RegExp(`^${name} = (.*)$`, 'gm'))
      .map((file) => join(workstation.folder, 'etc', file)).join(`\n${name} = `) || undefined;
    Object.assign(node.config, { secret_box_file: named('secret_box_file'), secret_box_accept_file: named('secret_box_accept_file') });
    await node.stop();
    await node.start().ready();
    const { body, text } = await client.firstResponse((c) => win(c, wallet, `round-${wins++}`, 100));
    assert.ok(accepted(body), text);
  }
  const steps = ['1-distribute-the-new-key', '2-encrypt-with-it', '3-remove-the-old-key']
    .map((anchor) => captures(section(`operating/secret-box#${anchor}`), /^```sh.*\n([^]*?)^```/gm).flatMap(commandsOf));
  for (const command of [0, 0, 1, 0, 1, 2, 2].flatMap((step) => steps[step])) {
    if (command.includes('rolling-restart')) await restart();
    else await workstation.type(command);
  }
  const { keys } = await cluster.ok('operator', 'GET', '/v1/secret-box');
  assert.equal(keys.length, 1);
  assert.notEqual(readFileSync(join(workstation.folder, 'etc/box.key'), 'utf8').trim(), readFileSync(cluster.path('box.key'), 'utf8'));
});

test('a rotated key gains no right, whichever of its options are forgotten', async () => {
  const KINDS = [
    [['--service'], ['--scopes', 'read']],
    [['--service'], ['--scopes', 'none']],
    [['--service'], ['--scopes', 'corrections'], ['--allowance', 'EUR:100']],
    [['--scopes', 'corrections'], ['--allowance', 'EUR:100']],
  ];
  let rotated = 0;
  for (const [i, options] of KINDS.entries()) {
    const add = (/** @type {string[][]} */ given) => cluster.ctl('--json', 'key', 'add', `program-${i}`, 'platform', ...given.flat());
    const old = JSON.parse((await add(options)).stdout);
    const choices = [...options, ['--same-owner']];
    for (let subset = 0; subset < 2 ** choices.length; subset++) {
      const given = choices.filter((option, bit) => subset >> bit & 1);
      const { code, stdout } = await add(given);
      if (code !== 0) continue;
      const key = JSON.parse(stdout);
      assert.deepEqual(key.scopes, old.scopes, `scopes after ${given.flat().join(' ')}`);
      assert.ok(!old.allowance || key.allowance, `no allowance after ${given.flat().join(' ')}`);
      rotated++;
    }
  }
  assert.ok(rotated >= KINDS.length);
});

// Generates the reference pages from the code. With --write, saves them.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { createCluster, ROOT } from '../e2e/support/cluster.js';
import { Deployment } from '../e2e/support/shards.js';
import { waitFor } from '../e2e/support/util.js';
import { ALERTS_PAGE, alertsPage, RULES } from './alerts.js';
import { httpPages } from './http.js';
import { code, fenced, page, table } from './markdown.js';
import { captures, ctlCommands, help, read } from './pages.js';

function configuration() {
  const file = 'cluster-config/florin.conf.example';
  const [intro, ...sections] = read(file).split(/^# --- /m);
  const uncomment = (text) => text.replace(/^# ?/gm, '').trim();
  const isSetting = (line) => /^(# )?\w+ = /.test(line);
  const setting = (lines) => [
    lines.filter(isSetting).map(code).join('<br>'),
    lines.filter((line) => !isSetting(line)).map(uncomment).join(' '),
  ];
  const section = (text) => {
    const [heading, ...groups] = text.trim().split('\n\n');
    const rows = groups.map((group) => setting(group.split('\n')));
    return `## ${heading.replace(/ -+$/, '')}\n\n${table(['Setting', 'Meaning'], rows)}`;
  };
  return page('Configuration', file, uncomment(intro), ...sections.map(section));
}

function commands() {
  const rows = ctlCommands().map(({ usage, text }) => [code(usage), text]);
  return page(
    'florinctl and florind',
    'their --help',
    '## Commands',
    table(['`florinctl`', 'Effect'], rows),
    '## Options and exit codes',
    fenced(help('florinctl').match(/^options:[^]*/m)[0]),
    '## florind',
    fenced(help('florind')),
  );
}

const ERROR_TABLES = ['api/codec/problem.c', 'statemachine/types/verdict.c'];

export function errors() {
  const text = ERROR_TABLES.map(read).join('').replace(/"\n\s*"/g, '');
  const string = String.raw`,\s*("(?:\\.|[^"\\])*")`;
  const entry = new RegExp(String.raw`(\d{3})(?:, \d+)?${string.repeat(3)}\}`, 'g');
  const rows = [...text.matchAll(entry)].map((match) => match.slice(1).map((c) => JSON.parse(c)));
  assert.equal(rows.length, text.match(/^ {4}(\[PROBLEM_|\{VERDICT_)/gm).length);
  return rows
    .filter(([status]) => status >= 400)
    .sort()
    .map(([status, name, title, advice]) => ({ status, code: name, title, advice }));
}

function errorCodes() {
  const rows = errors().map((e) => [String(e.status), code(e.code), e.title, e.advice]);
  return page(
    'Error codes',
    ERROR_TABLES.join(' and '),
    'Codes are stable; the wording is not. A code with several causes has several rows.\n' +
      '[Retries and errors](../integrating/retries-and-errors.md) says which errors are final.',
    table(['Status', 'Code', 'Title', 'Rule and remedy'], rows),
  );
}

/** The exporter writes its file before it finds that there is no database. */
async function exportMetrics(cluster) {
  await cluster.ctl('export', '--postgres', `postgresql:///none?host=${cluster.dir}`, '--follow', '--metrics-file', 'warehouse.prom');
  return readFileSync(cluster.path('warehouse.prom'), 'utf8');
}

/** Five holds for max_loss give the provider `demo` a series of florin_provider_losing. */
async function makeLosing(site) {
  await site.addPlayer('winner', 'home');
  await site.home.ctlOk('currency', 'set', 'EUR', '--max-loss', '1');
  for (let n = 0; n < 5; n++) {
    await site.home.ok('provider', 'POST', '/v1/wins', { id: `win-${n}`, player: 'winner', currency: 'EUR', amount: '2', game: 'book' });
  }
}

/** The metrics of a leader that has a peer, a second shard, both certificates and a provider's request. */
async function scrape() {
  const cluster = await createCluster({ nodes: 2 });
  const site = new Deployment(cluster, { nodes: 1 });
  try {
    await cluster.ctlOk('pki', 'init', 'pki', cluster.id);
    await cluster.ctlOk('pki', 'issue', 'pki', 'api', '127.0.0.1');
    for (const node of cluster.nodes) {
      await cluster.ctlOk('pki', 'issue', 'pki', node.id, '127.0.0.1');
      node.config = {
        https_listen: `127.0.0.1:${node.port + 20}`,
        https_certificate_file: 'pki/api.crt',
        https_key_file: 'pki/api.key',
        peer_certificate_file: `pki/node-${node.id}.crt`,
        peer_key_file: `pki/node-${node.id}.key`,
        peer_authority_file: 'pki/ca.crt',
      };
    }
    await cluster.start();
    await cluster.seed();
    await site.addShard('s2');
    // There are no events, so the publisher sends nothing.
    const secret = cluster.write('hook.secret', `whsec_${'A'.repeat(32)}`);
    await cluster.ctlOk('publish', 'hook', '--webhook', cluster.nodes[0].url, '--secret-file', secret);
    const published = readFileSync(cluster.path('hook/publish.prom'), 'utf8');
    const exported = await exportMetrics(cluster);
    await cluster.ctlOk('gateway', 'disable', 'bank');
    await cluster.ctlOk('stop', 'payouts', '--all', '--reason', 'Sample');
    await makeLosing(site);
    const lobby = await cluster.ok('operator', 'POST', '/v1/keys', { principal: 'lobby', role: 'platform', scopes: ['players'], service: true });
    return await waitFor("the leader's metrics", async () => {
      const leader = await cluster.leader();
      await leader.request('provider', 'GET', '/v1/players/nobody/balances');
      await leader.request(lobby.credential, 'PATCH', '/v1/players/nobody', { status: 'blocked' });
      await leader.request('auditor', 'GET', '/v1/reports/ggr'); // the node judges when it commits its reports
      const { text } = await leader.request('operator', 'GET', '/metrics');
      const wanted = [/^florin_leader 1/m, /provider="demo"/, /principal="bank"/, /remote_shard="s2"/, /what="payouts"/, /game="book"/, /bucket="/];
      return wanted.every((pattern) => pattern.test(text)) && text + published + exported;
    });
  } finally {
    await site.stop();
  }
}

async function metrics() {
  const families = (await scrape()).matchAll(/^# HELP (\w+) (.*)\n# TYPE \w+ (\w+)\n(\w.*)?/gm);
  const rows = [...families].map(([, name, text, type, sample = '']) => {
    const labels = captures(sample, /(\w+)="/g).filter((label) => label !== 'le');
    return [code(name), type, labels.join(', '), text];
  });
  return page(
    'Metrics',
    'a running node',
    'Each node serves these at `/metrics`. The TLS metrics appear only where TLS is configured,\n' +
      'and the shard metrics only with shards. The `publish` metrics come from the\n' +
      '[event publisher](../operating/publishing.md#monitor-it) instead, and the `export` metric from the\n' +
      '[exporter](../integrating/export.md#to-postgresql).\n' +
      '[Monitoring](../monitoring/README.md) has the alerts and the dashboard.',
    table(['Metric', 'Type', 'Labels', 'Meaning'], rows.sort()),
  );
}

/** A Helm chart can read only its own files. */
function chartAlerts() {
  const rules = read(RULES);
  return `# Generated by "make docs" from ${RULES}.\n${rules.slice(rules.search(/^groups:/m))}`;
}

export const generate = async () => ({
  'docs/reference/configuration.md': configuration(),
  'docs/reference/florinctl.md': commands(),
  'docs/reference/error-codes.md': errorCodes(),
  'docs/reference/metrics.md': await metrics(),
  ...httpPages(),
  [ALERTS_PAGE]: alertsPage(),
  'cluster-config/deploy/kubernetes/chart/alerts.yml': chartAlerts(),
});

if (process.argv.includes('--write')) {
  for (const [path, text] of Object.entries(await generate())) {
    writeFileSync(join(ROOT, path), text);
  }
}

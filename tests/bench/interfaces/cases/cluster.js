// Changes of the cluster: members, clocks, restores, recovery and shards. Each has one trial.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

import { waitFor } from '../../../e2e/support/util.js';
import { alike, api, ctl } from '../case.js';
import { command, now } from '../situations.js';

/** @typedef {import('../case.js').Step} Step */

const EXIT_REMOVED = 3;
const OPERATOR = { who: 'operator', once: true };

const membersOf = async ({ site }) => (await site.home.nodes[0].request('operator', 'GET', '/v1/cluster')).body.members;

/** A node of the home shard that runs and is no member yet. @type {Step} */
async function joiner({ site }) {
  const node = site.home.newNode().mayExit(EXIT_REMOVED);
  // It takes over the ports of an earlier one, but never its id. Its reports would keep it busy during the case.
  Object.assign(node, { id: site.home.everyNode.length, env: site.meter.env, config: { ...node.config, reports: 'no' } });
  await node.format('--join');
  node.start();
  return { node: node.id, address: node.peerAddress };
}

/** @type {Step} */
async function caughtUp({ site: { home } }) {
  await home.nodes.at(-1).ready();
  await home.caughtUp(home.nodes.at(-1));
}

const standby = [joiner, command('cluster add {node} {address} --shard home'), caughtUp];
const voter = [...standby, command('cluster promote {node} --shard home')];

/** Leaves node 1 as the only member. @type {Step} */
async function aloneAgain(trial) {
  const others = trial.site.home.nodes.splice(1);
  await waitFor('node 1 to lead', async () => {
    if ((await trial.call('operator', 'GET', 'cluster')).state === 'leader') return true;
    await trial.ctl('cluster transfer 1 --shard home');
  });
  for (const { id } of await membersOf(trial)) if (id !== 1) await trial.ctl(`cluster remove ${id} --shard home`);
  for (const node of others) {
    await node.kill();
    rmSync(node.dataDir, { recursive: true, force: true });
  }
}

/** @type {(role: string | undefined, given: Step[]) => import('../case.js').Details} */
const becomes = (role, given) => ({
  ...OPERATOR, given, cleanUp: aloneAgain,
  check: (trial) => waitFor(`the role ${role}`, async () => (await membersOf(trial)).find(({ id }) => id === trial.values.node)?.role === role),
});

/** Restarts each node that the running command asks for by a file. */
async function restartNodes({ site: { home } }, child) {
  while (child.exitCode === null) {
    const node = home.nodes.find(({ id }) => existsSync(home.path(`restart${id}`)));
    if (node) {
      await node.stop();
      node.start();
      rmSync(home.path(`restart${node.id}`));
    }
    await sleep(20);
  }
}

const lastNode = ({ site, values }) => site.deployment.shards[values.shard].nodes[0];

/** The configuration of the last shard's node, with another data directory. @type {Step} */
async function spareConfig(trial) {
  const node = lastNode(trial);
  const text = readFileSync(node.writeConfig(), 'utf8').replace(node.dataDir, trial.path('@-data'));
  return { config: node.cluster.write(`${trial.name}.conf`, text) };
}

/** @type {Step} */
async function stopped(trial) {
  await lastNode(trial).stop();
  rmSync(`${lastNode(trial).dataDir}/before-recovery`, { recursive: true, force: true });
  return { config: lastNode(trial).writeConfig() };
}

/** @type {Step} */
async function restarted(trial) {
  await lastNode(trial).start().ready();
}

const recovered = [stopped, command('recover --config {config} --yes --verify-later'), restarted];
const repaired = async (trial) => void (trial.site.shards.length > 1 && await trial.ctl('shard repair'));
const opened = command('cluster open --shard {shard}');
const reopen = (trial) => trial.prepare([repaired, opened]);

/** A running, empty cluster. @type {Step} */
async function candidate({ site, name }) {
  const cluster = site.deployment.shards[name] = await site.deployment.startCandidate({ env: site.meter.env });
  return { url: cluster.nodes[0].url, homeUrl: site.home.nodes[0].url };
}

const urlOfLast = async (trial) => ({ url: lastNode(trial).url });
const archive = command('archive @-archive');

export default [
  alike(becomes('standby', [joiner]),
    api('POST /v1/cluster/members?shard=home', { body: { id: '{node}', address: '{address}' } }), ctl('cluster add {node} {address} --shard home')),
  alike(becomes('voter', standby),
    api('POST /v1/cluster/members/{node}/promote?shard=home'), ctl('cluster promote {node} --shard home'), ctl('cluster switchover 1 {node} --shard home')),
  alike(becomes('standby', voter), api('POST /v1/cluster/members/{node}/demote?shard=home'), ctl('cluster demote {node} --shard home')),
  alike(becomes(undefined, standby), api('DELETE /v1/cluster/members/{node}?shard=home'), ctl('cluster remove {node} --shard home')),
  ctl('cluster replace {old} {node} {address} --shard home', becomes('voter', [...voter, async ({ values }) => ({ old: values.node }), joiner])),
  alike({ ...OPERATOR, given: voter, cleanUp: aloneAgain, then: ['cluster', '"leader":{node}'] },
    api('POST /v1/cluster/transfer?shard=home', { body: { to: '{node}' } }), ctl('cluster transfer {node} --shard home')),
  ctl('cluster rolling-restart --restart-command {restart} --shard home', {
    ...OPERATOR, plain: true, attend: restartNodes, cleanUp: aloneAgain, shows: '2 nodes restarted',
    given: [...voter, async () => ({ restart: 'touch restart{id}; while [ -e restart{id} ]; do sleep 0.05; done' })],
  }),

  alike({ ...OPERATOR, note: 'the level is the newest already', shows: '"feature_level":' },
    api('POST /v1/cluster/upgrade?shard=home', { body: {} }), ctl('cluster upgrade --yes --shard home')),
  alike({ ...OPERATOR, note: 'the clock is right', given: [now], shows: '"clock":' },
    api('POST /v1/cluster/clock/confirm?shard=home', { body: { time: '{now}' } }), ctl('cluster confirm-clock --yes --shard home'),
    api('POST /v1/cluster/clock/reset?shard=home', { body: { time: '{now}' } }), ctl('cluster reset-clock --yes --shard home')),

  ctl('restore-plan @-archive --out @.plan', { ...OPERATOR, given: [archive], output: '@.plan', shows: 'home' }),
  ctl('restore @-archive --plan @.plan --config {config}', {
    ...OPERATOR, plain: true, given: [archive, command('restore-plan @-archive --out @.plan'), spareConfig],
    check: (trial) => assert.ok(existsSync(trial.path('@-data/state'))),
  }),
  ctl('recover --config {config} --yes', {
    ...OPERATOR, given: [stopped], plain: true, check: (trial) => assert.ok(existsSync(`${lastNode(trial).dataDir}/before-recovery`)),
    cleanUp: (trial) => restarted(trial).then(() => reopen(trial)),
  }),
  alike({ ...OPERATOR, given: [...recovered, repaired], shows: '"phase":"open"' },
    api('POST /v1/cluster/open?shard={shard}', { body: {} }), ctl('cluster open --shard {shard}')),
  alike({ ...OPERATOR, shards: 2, given: recovered, cleanUp: reopen },
    api('POST /v1/shards/repair', { note: 'the first step', body: {}, shows: '"restored":' }),
    ctl('shard repair', { check: async (trial) => assert.doesNotMatch(JSON.stringify(await trial.call('operator', 'GET', 'shards')), /"status":"restored"/) })),

  alike({ ...OPERATOR, shards: 2 },
    api('PATCH /v1/shards/{shard}', { body: { weight: 71 }, then: ['shards', '"weight":71'] }),
    ctl('shard weight {shard} 72', { then: ['shards', '"weight":72'] }),
    ctl('shard endpoints {shard} {url}', { given: [urlOfLast], shows: '{url}' })),
  alike({ ...OPERATOR, given: [candidate], then: ['shards', '"id":"@"'] },
    api('POST /v1/shards', { body: { id: '@', endpoints: ['{url}'], home_endpoints: ['{homeUrl}'] } }), ctl('shard add @ {url} --home-endpoints {homeUrl}')),
];

// Runs random paths of the exploration on real nodes, and compares every host with the model after
// each move. A real run is cut off after its first step. SEEDS=7..8 chooses the paths.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';

import { BUILD } from '../e2e/support/cluster.js';
import { hostOf } from '../e2e/support/site.js';
import { run, waitFor } from '../e2e/support/util.js';
import { startSites, succeeds } from './support.js';

// In the order of enum site_step and enum site_refusal.
const STEPS = ['stop', 'stop-archiver', 'stop', 'take-back', 'lead', 'follow', 'start-archiver', 'start', 'await', 'mark', 'admit', 'clean'];
const REFUSALS = [null, /cannot inspect/, /does not serve/, /cannot inspect/, /has replaced/, /have voters/, /do not include/, /needs two standbys/,
  /earlier recovery/, /too late/, /cannot reach/, /has committed/, /may have committed/, /all else is undone/];
const [COMMITTED, CLEANED] = [2, 3];

/** The model's standbys have equal logs, so any of them may be the real lead. */
function renumber(nodes, lead, modelled) {
  const real = nodes.findIndex((node) => hostOf(node) === lead);
  [nodes[real], nodes[modelled]] = [nodes[modelled], nodes[real]];
}

async function runOnce(sites, move, late) {
  const hostsIn = (set) => sites.cluster.nodes.filter((_, n) => set >> n & 1).map(hostOf);
  const seen = [];
  let ended = false;
  sites.allow = (host, step, command) => {
    if (hostsIn(move.silent).includes(host)) return 'silent';
    if (['peek', 'claim', 'pack'].includes(step)) return !ended;
    ended ||= step === 'look' && seen.length > 0;
    if (ended || step === 'look') return !ended;
    if (step === 'lead') renumber(sites.cluster.nodes, host, Math.log2(move.nodes));
    seen.push(`${step} ${host}`);
    if (hostsIn(move.late).includes(host)) late.set(host, command);
    return !hostsIn(move.failed).includes(host);
  };
  const fenced = move.fenced === 0 ? [] : [`--fenced=${hostsIn(move.fenced)}`];
  const { code, stdout, stderr } = await sites.run(move.undo ? 'undo' : 'failover', ...hostsIn(move.named), ...fenced, '--yes');
  const step = STEPS[move.step];
  assert.deepEqual(seen.sort(), step ? hostsIn(move.nodes).map((host) => `${step} ${host}`).sort() : [], stdout + stderr);
  assert.equal(code, step || move.refusal ? 1 : 0, stdout + stderr);
  if (move.refusal) assert.match(stderr, REFUSALS[move.refusal]);
}

async function compare(sites, hosts) {
  await Promise.all(sites.cluster.nodes.map((node, n) => hosts[n].dead || waitFor(`node ${node.id} to be as modelled`, async () => {
    const { stopped, running, generation, successor, committed, before } = await sites.run.facts(node);
    const { off, attempt, progress, successor: replaced } = hosts[n];
    assert.deepEqual(
      { stopped, running, recovered: generation !== 0, replaced: successor !== 0, committed, keeps: before !== undefined },
      { stopped: off === 1, running: !off && !replaced, recovered: attempt !== 0, replaced: replaced !== 0,
        committed: attempt === 0 || progress >= COMMITTED, keeps: attempt !== 0 && progress !== CLEANED });
    return true;
  })));
}

const [first, last = first] = (process.env.SEEDS || '7..8').split('..').map(Number);
for (let seed = first; seed <= last; seed++) {
  test(`path ${seed}`, async (t) => {
    const path = (await succeeds(run(join(BUILD, 'tests/failover/explore'), ['--path', seed]))).trim().split('\n').map(JSON.parse);
    const sites = await startSites(t, { voters: 3 });
    const late = new Map();
    for (const move of path) {
      t.diagnostic(JSON.stringify({ ...move, hosts: undefined }));
      if ('kill' in move) await sites.cluster.nodes[move.kill].kill();
      else if ('deliver' in move) await late.get(hostOf(sites.cluster.nodes[move.deliver]))();
      else await runOnce(sites, move, late);
      await compare(sites, move.hosts);
    }
  });
}

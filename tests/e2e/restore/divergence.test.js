// docs/operating/differing-replicas.md, on a shard whose leader has a wrong balance in its store.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { files, follow } from '../archive/support.js';
import { balance, CONFIG, money, payment, phaseOf } from '../reopening/support.js';
import { BUILD, startCluster } from '../support/cluster.js';
import { Deployment, urlsOf } from '../support/shards.js';
import { waitFor } from '../support/util.js';
import { assertFails, keepData, PATIENT, plan, restoreNode } from './support.js';

const config = { ...CONFIG, checkpoint_interval: '60min', segment_bytes: '1MiB' };
const home = await startCluster({ config, nodes: 1 });
const site = new Deployment(home, { config, nodes: 3 });
after(() => site.stop());
// Once node 1 leads, it must stay the leader. With this timeout, nodes 1 and 3 start no election
// and give node 2 no vote when node 1 pauses.
const prepare = ({ nodes }) => {
  for (const node of [nodes[0], nodes[2]]) node.config.election_timeout = '60s';
};
const eu = await site.addShard('eu', await site.startCandidate({ prepare }));
const [wrong, second, third] = eu.nodes;
await site.addPlayer('alice', 'eu', '100');
await site.addPlayer('rich', 'eu', '1000');

const AGREED = 3; // the two deposits, and the bet "agreed"
const bet = (node, id, amount) => node.request('provider', 'POST', '/v1/bets', money(id, 'alice', amount));
const recover = (node, ...options) => eu.ctl('recover', '--config', node.writeConfig(), ...options);
const otherOf = async (node) => /survivor: (--other) (\S+)/.exec((await recover(node)).stdout).slice(1);
const archive = (dir) => home.ctlOk('archive', dir, '--endpoints', [...urlsOf(home), ...urlsOf(eu)].join());
const planEu = (dir) => home.ctl('restore-plan', dir, '--shard', 'eu', '--out', 'plan', '--force');
const lead = (node) => waitFor('the transfer', () => eu.ctlOk('cluster', 'transfer', node.id, '--shard', 'eu'));
const holds = (node, seq) =>
  waitFor(`node ${node.id} to have seq ${seq}`, async () => {
    const { body } = await node.request('operator', 'GET', `/v1/ledger?shard=eu&from=${seq}&consistency=stale`);
    return body.entries.length > 0;
  });
const admit = async (node) => {
  await home.ctlOk('shard', 'endpoints', 'eu', node.url, ...PATIENT);
  await home.ctlOk('shard', 'repair', ...PATIENT);
};
const differences = async () => {
  const found = JSON.parse(await home.ctlOk('--json', 'ledger', 'compare', 'told.jsonl', '--shard', 'eu'));
  assert.equal(found.agreed_seq, AGREED);
  return found.differences.map(({ action, id, requested, told, booked }) => [action, id, requested, told, booked]);
};
let stop; // the entry, seq and hash that the intact nodes log
let putBackSecond;

test('the intact nodes stop, and log the same numbers', async () => {
  await archive('archive');
  await holds(wrong, 2);
  await wrong.stop();
  execFileSync(join(BUILD, 'tests/e2e/support/copy_balance'), [join(wrong.dataDir, 'state'), 'rich', 'alice']);
  await wrong.start().ready();
  await lead(wrong);
  // The entry has no balance of alice, so all nodes agree on it.
  await eu.ok('provider', 'POST', '/v1/bets', money('agreed', 'rich', '1'));
  cpSync(home.path('archive'), home.path('tainted'), { recursive: true });
  await waitFor('a base backup of the faulty node', async () => {
    await home.ctlOk('archive', 'tainted', '--base-every', '1s', '--endpoints', `${urlsOf(home)},${wrong.url}`);
    return files(home.path('tainted/shard-eu'), 'base').length > 1;
  });
  assert.equal((await wrong.request('platform', 'POST', '/v1/withdrawals', payment('too-much', 'alice', '500'))).status, 200);
  await holds(third, AGREED + 1);
  await third.stop(); // its checkpoint is past the agreed seq; node 2 has none, not even of the feature level
  await third.start().ready();
  assert.equal((await bet(wrong, 'small', '10')).status, 200);
  await Promise.all([second.exits(70), third.exits(70)]);

  const [a, b] = [second, third].map((node) =>
    /differs from its leader before entry (\d+): its chain ends at seq (\d+) with hash (\w{16}).*differing-replicas.md/
      .exec(node.log())
      .slice(1),
  );
  assert.deepEqual(a, b);
  stop = a;
  putBackSecond = keepData(second);
  const archiver = follow(home, 'archive', ['--endpoints', `${urlsOf(home)},${wrong.url}`]);
  await waitFor('the archive to hold that entry', async () => (await planEu('archive')).code !== 0).finally(archiver.kill);
});

test("the leader's ledger is saved without a quorum", async () => {
  const save = (...options) => home.ctl('ledger', 'save', 'told.jsonl', '--shard', 'eu', '--stale', '--endpoints', wrong.url, ...options);
  await assertFails(save(), /--from SEQ is missing/);
  await assertFails(save('--from', 99), /ends before that seq/);
  assert.match((await save('--from', AGREED)).stdout, /saved seq 3 to 5/);
  await assertFails(save('--from', AGREED), /exists already/);
  await wrong.kill();
});

test('recover shows which nodes agree, and changes nothing unasked', async () => {
  const [index, seq, hash] = stop;
  const other = await otherOf(third);
  assert.match(other[1], new RegExp(`^3:\\d+/\\d+/${index}-${hash}$`));
  for (const node of [second, third]) {
    const { stdout } = await recover(node);
    assert.match(stdout, new RegExp(`differs +from its leader before entry ${index}, at its own seq ${seq} with hash ${hash}`));
    assert.match(stdout, new RegExp(`at least up to seq ${AGREED}\n[^]*No other node is known to agree`));
  }
  const { stdout } = await recover(second, ...other, '--other-config', wrong.writeConfig(), '--other', '4:1/1');
  assert.match(stdout, /node 3 +agrees with this node\n +node 4 +cannot be compared.*\n +node 1 +has another chain/);
  assert.match((await recover(second, '--other', '1:99/9999')).stdout, /node 2 .* the best choice/);

  await assertFails(recover(wrong, '--yes'), /does not verify/);
  await assertFails(recover(second, '--yes'), /would stop at entry \d+ again.*--overrule-leader/);
  await assertFails(recover(second, '--skip', `${index}:1`, '--overrule-leader', '--yes'), /no command at/);
  const against = ['--other', '1:1/9999', '--other', `3:1/9999/${index}-${'0'.repeat(16)}`];
  await assertFails(recover(second, ...against, '--overrule-leader', '--yes'), /more nodes contradict/);
  await assertFails(recover(second, '--other', `3:99/9999/${index}-${hash}`, '--overrule-leader', '--yes'), /node 3 has entries/);
  for (const bad of ['3:1/9/', '3:1/9/5-abc', `3:1/9/0-${hash}`, `3:1/9/10-${hash}`]) {
    await assertFails(recover(second, '--other', bad), /expected NODE:TERM\/INDEX/);
  }
});

test('restore-plan names the last good point', async () => {
  const [index, seq, hash] = stop;
  const message = `before entry ${index}, at its own seq ${seq} with hash ${hash}.*last good point is --to-seq ${AGREED}\\b`;
  await assertFails(planEu('archive'), new RegExp(message));
  await assertFails(home.ctl('restore-plan', 'archive', '--shard', 'eu', '--out', 'plan', '--force', '--to-seq', seq), new RegExp(message));
  assert.equal((await plan(home, 'archive', '--shard', 'eu', '--to-seq', AGREED)).shards[0].seq, AGREED);
  const advice = /move (\S+) out of this copy/;
  rmSync(join(home.path('tainted'), advice.exec(await assertFails(planEu('tainted'), advice))[1]));
  assert.equal((await plan(home, 'tainted', '--shard', 'eu')).shards[0].seq, AGREED);
  cpSync(home.path('archive'), home.path('old'), { recursive: true });
});

test('a recovery is undone, made again, and given up for another node', async () => {
  const overrule = async (node) => {
    const { code, stderr } = await recover(node, '--overrule-leader', '--yes');
    assert.equal(code, 0, stderr);
  };
  await overrule(second);
  await assertFails(recover(second, '--overrule-leader', '--yes'), /nothing to overrule/);
  for (const name of ['raft', 'state']) {
    rmSync(join(second.dataDir, name), { recursive: true });
    renameSync(join(second.dataDir, 'before-recovery', name), join(second.dataDir, name));
  }
  await overrule(second);
  await second.start().ready();
  await archive('archive');
  await second.stop();

  await overrule(third);
  await third.start().ready();
  assert.equal(await phaseOf(third), 'closed');
  await admit(third);
  const [event, ...more] = (await home.ok('auditor', 'GET', '/v1/audit?shard=eu&call=leader_overrule')).actions;
  assert.deepEqual([event.subject, event.detail, more], [stop[0], `agreed_seq=${AGREED} seq=${stop[1]} hash=${stop[2]}`, []]);
});

test('compare lists the withdrawal that only the leader took, and the archiver follows', async () => {
  assert.deepEqual(await differences(), [['correct', 'too-much', '500.00000', 'applied 0.00000', 'insufficient_funds 0.00000']]);
  // The workstation still lists a former member of another shard.
  await home.ctlOk('cluster', 'rejected', '--shard', 'home', '--endpoints', `${third.url},${wrong.url}`);
  await home.ctlOk('cluster', 'open');
  assert.equal(await balance(home, 'alice'), 90);
  assert.equal((await bet(third, 'later', '1')).status, 200);
  assert.deepEqual((await differences())[1], ['reconcile', 'later', '1.00000', null, 'applied 1.00000']);
  await home.ctlOk('verify');
  await archive('archive');
  assert.equal((await plan(home, 'archive', '--shard', 'eu')).shards[0].seq, AGREED + 3);
});

test('compare refuses a file that it cannot vouch for', async () => {
  const lines = readFileSync(home.path('told.jsonl'), 'utf8').split(/(?<=\n)/);
  const compare = (text) => home.ctl('ledger', 'compare', home.write('bad.jsonl', text), '--shard', 'eu');
  await assertFails(compare(lines.slice(1).join('')), /incomplete: the ledgers already differ at seq 4/);
  await assertFails(compare(`${lines[0]}\r\n${lines[2]}`), /line 3 of .* is not as/);
  await assertFails(compare(lines[0].slice(0, 50)), /line 1 of .* is not as/);
  await assertFails(compare(''), /is empty/);
});

test('after a restore to the last good point, compare lists what to resend', async () => {
  await third.kill();
  await putBackSecond();
  eu.founders = [second];
  const { code, stderr } = await restoreNode(second, { ...(await plan(home, 'old', '--shard', 'eu', '--to-seq', AGREED)), source: home.path('old') });
  assert.equal(code, 0, stderr);
  await second.start().ready();
  await admit(second);
  assert.deepEqual(await differences(), [
    ['resend', 'too-much', '500.00000', 'applied 0.00000', null],
    ['resend', 'small', '10.00000', 'applied 10.00000', null],
  ]);
});

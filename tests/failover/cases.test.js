// Failovers of real nodes in which an earlier release lost money or came to a dead end.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readdirSync, readFileSync, statSync, truncateSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { describe, test } from 'node:test';

import { balance, CONFIG, money, payment } from '../e2e/reopening/support.js';
import { BUILD } from '../e2e/support/cluster.js';
import { startShards } from '../e2e/support/shards.js';
import { addStandbys, hostOf, onHost, siteOf } from '../e2e/support/site.js';
import { run, waitFor } from '../e2e/support/util.js';
import { refuses, startSites, succeeds } from './support.js';

const PATIENT = ['--timeout', '90s'];
const hosts = (nodes) => nodes.map(hostOf);
const fenced = (nodes) => `--fenced=${hosts(nodes)}`;
const status = async (node) => (await node.request('operator', 'GET', '/v1/cluster')).body;
const voters = async (node) => (await status(node)).members.filter(({ role }) => role === 'voter').map(({ id }) => id);
const without = (lost) => (host) => !hosts(lost).includes(host) || 'silent';

async function lose(sites, lost) {
  await Promise.all(lost.map((node) => node.kill()));
  sites.allow = without(lost);
}

async function reopen(cluster) {
  await cluster.ctlOk('cluster', 'open', '--resend', ...PATIENT);
  await cluster.ctlOk('cluster', 'open', ...PATIENT);
}

/** Gives the node an `advertise_url` at which each answer takes `delayMs()`. */
async function behindSlowLink(t, node, delayMs) {
  const server = createServer((client) => {
    const upstream = connect(node.port, '127.0.0.1').on('error', () => client.destroy());
    client.on('error', () => upstream.destroy()).pipe(upstream);
    if (delayMs() === Infinity) return client.destroy();
    setTimeout(() => upstream.pipe(client), delayMs());
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  t.after(() => void server.close());
  node.config.advertise_url = `http://127.0.0.1:${server.address().port}`;
  return node;
}

describe('a failover', { concurrency: 2 }, () => {
  test('of standbys that an earlier one left behind is refused', async (t) => {
    const sites = await startSites(t, { standbys: 5 });
    const [kept, left] = [sites.standbys.slice(0, 3), sites.standbys.slice(3)];
    await Promise.all(left.map((node) => node.stop())); // so that neither leads
    await sites.cluster.ok('provider', 'POST', '/v1/bets', money('first', 'ann', '1'));
    await waitFor('the bet', async () => (await status(kept[0])).applied_seq >= (await status(sites.old[0])).applied_seq);
    await lose(sites, sites.old);
    sites.allow = (host, step) => !(step === 'follow' && hosts(left).includes(host)) && without(sites.old)(host);
    await refuses(sites.run('failover', ...hosts(sites.standbys), fenced(sites.old), '--yes'), /^127.0.1.5: .*\n127.0.1.6: .*\n.*this failed/m);
    sites.allow = without([...sites.old, ...left]);
    await refuses(sites.run('failover', ...hosts(kept), fenced(sites.old), '--yes'), /cannot reach 127.0.1.5 127.0.1.6/);
    await succeeds(sites.run('failover', ...hosts(kept), fenced([...sites.old, ...left]), '--yes'));
    await reopen(sites.cluster);

    sites.allow = without(sites.old);
    await refuses(sites.run('failover', ...hosts(left), fenced(sites.old), '--yes'), /has replaced the data.*instead: 127.0.1.2 127.0.1.3 127.0.1.4\n/);
    await refuses(sites.run('undo', ...hosts(left)), /has committed/);
    sites.allow = without([...sites.old, ...kept]);
    await refuses(sites.run('failover', ...hosts(left), fenced(sites.old), '--yes'), /cannot reach/);
    await refuses(sites.run('undo', ...hosts(left)), /may have committed/);
    await sites.cluster.ok('provider', 'POST', '/v1/bets', money('second', 'ann', '1'));
    assert.equal(await balance(sites.cluster, 'ann'), 998);
  });

  for (const answered of [true, false]) {
    test(`back to old voters that ${answered ? 'were marked' : 'were fenced'} is refused`, async (t) => {
      const sites = await startSites(t, { voters: 2, standbys: 2 });
      if (!answered) await lose(sites, sites.old);
      await succeeds(sites.run('failover', ...hosts(sites.standbys), ...(answered ? [] : [fenced(sites.old)]), '--yes'));
      await reopen(sites.cluster);
      await sites.cluster.ok('platform', 'POST', '/v1/withdrawals', payment('all', 'ann', '1000'));
      await lose(sites, sites.standbys);
      await refuses(sites.run('failover', ...hosts(sites.old), fenced(sites.standbys), '--yes'), /disaster-recovery\.md/);
      assert.deepEqual(sites.cluster.running, []);
      if (!answered) return;
      const [old] = sites.old;
      const { stopped, successor } = await sites.run.facts(old);
      assert.deepEqual([stopped, successor], [true, (await sites.run.facts(sites.standbys[0])).generation]);
      await old.start().exits(3);
      await sites.cluster.ctlOk('recover', '--config', old.writeConfig(), '--closed', '--yes');
      await old.start().ready();
    });
  }

  test('with a bare --fenced covers only the hosts that stay silent', async (t) => {
    const sites = await startSites(t, { voters: 3, standbys: 2 });
    const [lost, ...living] = sites.old;
    const failover = () => sites.run('failover', ...hosts(sites.standbys), '--fenced', '--yes');
    await lost.kill();
    const silentJumpHost = `printf '%s\\n' 'ssh: connect to host jump port 22: No route to host' 'Connection closed by UNKNOWN port 65535' >&2; exit 255`;
    for (const failure of ['refused', 'refusedFirst', silentJumpHost]) {
      sites.allow = (host) => !hosts(sites.old).includes(host) || failure;
      await refuses(failover(), /cannot reach 127.0.1.1 127.0.1.2 127.0.1.3/);
    }
    assert.ok(living.every((node) => node.process));

    let attempts = 0;
    sites.allow = (host) => (hosts(living).includes(host) && ++attempts <= 6 ? 'silent' : without([lost])(host));
    assert.match(await succeeds(failover()), /--fenced=127.0.1.1\n/);
    assert.ok(living.every((node) => node.disabled && !node.process));
  });

  test('saves what only the old voters have', async (t) => {
    const sites = await startSites(t, { voters: 3, standbys: 2 });
    await Promise.all(sites.standbys.map((node) => node.stop()));
    await sites.cluster.ok('platform', 'PATCH', '/v1/players/ann', { status: 'self_excluded' });
    assert.match(await succeeds(sites.run('failover', ...hosts(sites.standbys), '--yes')), /the log of node \d continues this log/);
    await reopen(sites.cluster);
    assert.equal((await sites.cluster.ok('platform', 'GET', '/v1/players/ann')).status, 'self_excluded');
  });

  test('says so if it cannot save that', async (t) => {
    const short = { raft_trailing: 2, member_hold_bytes: 0, checkpoint_interval: '1s' };
    const sites = await startSites(t, { standbys: 2, prepare: ({ founders }) => Object.assign(founders[0].config, short) });
    await Promise.all(sites.standbys.map((node) => node.stop()));
    const segments = () => readdirSync(join(sites.old[0].dataDir, 'raft')).filter((name) => name.endsWith('.seg'));
    const known = segments();
    let n = 0;
    const bet = () => ({ type: 'bet', ...money(`${'b'.repeat(100)}${++n}`, 'ann', '0.01') });
    await waitFor('the log to be cut', async () => {
      await sites.cluster.ok('provider', 'POST', '/v1/batches', { transactions: Array.from({ length: 500 }, bet) });
      return !segments().some((name) => known.includes(name));
    });
    assert.match(await succeeds(sites.run('failover', ...hosts(sites.standbys), '--dry-run')), /127.0.1.1 may begin too late/);
    assert.match(await succeeds(sites.run('failover', ...hosts(sites.standbys), '--yes')), /Keep its data[^]*lost_tail_from/);
  });

  test('names a host whose log has lost its end', async (t) => {
    const sites = await startSites(t, { standbys: 2 });
    await sites.old[0].stop();
    const raft = join(sites.old[0].dataDir, 'raft');
    const newest = join(raft, readdirSync(raft).filter((name) => name.endsWith('.seg')).sort().at(-1));
    truncateSync(newest, statSync(newest).size - 512);
    assert.match(await succeeds(sites.run('failover', ...hosts(sites.standbys), '--dry-run')), /127.0.1.1: its log has lost its end/);
  });

  test('works behind a proxy, with quoted settings, IPv6 and sudo', async (t) => {
    const prepare = ({ nodes }) => {
      for (const node of nodes) Object.assign(node.config, { http_trusted_proxies: '127.0.0.1', data_dir: `"${node.dataDir}" # here` });
      if (readFileSync('/proc/net/if_inet6', 'utf8').includes(' lo')) onHost(Object.assign(nodes[0], { peerAddress: `127.0.0.1:${nodes[0].port + 10}` }), '::1');
    };
    const sites = await startSites(t, { standbys: 2, prepare });
    const said = await succeeds(sites.run('failover', ...hosts(sites.standbys).map((host) => `admin@${host}`), '--yes'));
    assert.match(said, /FLORIN_ENDPOINTS=https:\/\/127.0.1.2:8443,https:\/\/127.0.1.3:8443\n/);
    assert.deepEqual([...sites.run.logins].sort(), hosts(sites.cluster.nodes).map((host) => `admin@${host} sudo`).sort());
  });

  test('finishes without its lead, after one standby has followed', async (t) => {
    const sites = await startSites(t);
    let lead, follows = 0;
    sites.allow = (host, step) => {
      if (step === 'lead') lead = sites.standbys.find((node) => hostOf(node) === host);
      return step !== 'follow' || follows++ === 0;
    };
    await refuses(sites.run('failover', ...hosts(sites.standbys), '--yes'), /repeat the command/);
    const { generation } = await sites.run.facts(lead);
    await lose(sites, [lead]);
    await refuses(sites.run('failover', ...hosts(sites.standbys), '--yes'), new RegExp(`cannot inspect ${hostOf(lead)}\\. `));
    const others = sites.standbys.filter((node) => node !== lead);
    await succeeds(sites.run('failover', ...hosts(others), '--yes'));
    assert.equal((await status(others[0])).generation, generation);
    assert.equal(await balance(sites.cluster, 'ann'), 1000);
  });

  test('takes a standby that missed the last switchover', async (t) => {
    const sites = await startSites(t, { voters: 3, standbys: 1 });
    const { cluster, old: [missed, ...others], standbys: [sole] } = sites;
    await missed.stop();
    await cluster.ctlOk('cluster', 'promote', sole.id, ...PATIENT);
    const switchover = [`${BUILD}/florinctl`, 'cluster', 'switchover', sole.id, ...PATIENT];
    const asked = await run('script', ['-qec', switchover.join(' '), '/dev/null'], { env: cluster.env, input: 'no\n' });
    assert.match(asked.stdout, /leaves 1 of 4 voters[^]*nothing was changed/);
    const { code, stderr } = await cluster.ctl(...switchover.slice(1));
    assert.equal(code, 0, stderr);
    assert.match(stderr, /warning: this leaves 1 of 4 voters/);
    await waitFor('the standbys to know', async () => (await voters(others[0])).length === 1);
    await lose(sites, [sole]);
    await succeeds(sites.run('failover', ...hosts(sites.old), fenced([sole]), '--yes'));
    assert.deepEqual(await voters(missed), [1, 2, 3]);
  });

  test('names a host that hangs, and a late step does nothing after an undo', async (t) => {
    const sites = await startSites(t, { standbys: 2 });
    sites.allow = (host) => host !== hostOf(sites.standbys[1]) || 'hang';
    await refuses(sites.run('failover', ...hosts(sites.standbys), '--yes'), /127.0.1.3: no result after 30 s[^]*cannot inspect 127.0.1.3\./);

    for (const delayed of ['stop', 'lead']) {
      let late;
      sites.allow = (host, step, command) => step !== delayed || !(late = command);
      await refuses(sites.run('failover', ...hosts(sites.standbys), '--yes'), /this failed/);
      sites.allow = () => true;
      await succeeds(sites.run('undo'));
      await refuses(late(), /another run of florin-site has taken over/);
      assert.equal(sites.cluster.running.length, 3);
    }
  });

  test('stops an archiver on a host without the folder of --config, and a repeat says how to go on', async (t) => {
    const sites = await startSites(t, { standbys: 2 });
    const archiver = Object.assign(sites.cluster.newNode(), { archiving: true, configPath: sites.cluster.path('none/florin.conf') });
    const failover = () => succeeds(sites.run('failover', ...hosts(sites.standbys), '--archiver', hostOf(archiver), '--yes'));
    const closing = (said) => /Reopen this site[^]*lost_tail_from[^]*export FLORIN_ENDPOINTS=http.*/.exec(said)[0];
    const first = closing(await failover());
    assert.equal(archiver.archiving, false);
    assert.equal(closing(await failover()), first);
    await reopen(sites.cluster);
    assert.match(await failover(), /Nothing was done\.\n/);
  });

  test('admits a shard whose new voter is slow to answer', async (t) => {
    const deployment = await startShards(1, { nodes: 1, config: CONFIG });
    t.after(() => deployment.stop());
    const { home } = deployment;
    let delayMs = () => 0;
    const standbys = await addStandbys(home, [await behindSlowLink(t, home.newNode(), () => delayMs()), home.newNode()]);
    await deployment.addShard('s2');
    const site = await siteOf(home, (host, step) => {
      if (step === 'mark') delayMs = () => (standbys.some((node) => node.log().includes('outcome=shard_conflict')) ? 0 : Infinity);
      return true;
    });
    assert.match(await succeeds(site('failover', ...hosts(standbys), '--yes', '--timeout', '90')), /admitting[^]*admitting/);
    await reopen(home);

    delayMs = () => 1200;
    assert.match(await home.ctlOk('verify', '--endpoints', standbys[0].config.advertise_url, ...PATIENT), /shard s2:/);
  });

  test('names a forgotten shard in its dry run', async (t) => {
    const deployment = await startShards(1, { nodes: 1, config: CONFIG });
    t.after(() => deployment.stop());
    const { home } = deployment;
    const eu = await deployment.startCandidate({ prepare: ({ nodes }) => onHost(nodes[0], '127.0.2.1') });
    const standbys = await addStandbys(home, [home.newNode(), home.newNode()]);
    await deployment.addShard('eu', eu);
    const site = await siteOf([home, eu]);
    const dryRun = () => site('failover', ...hosts(standbys), '--dry-run');
    await waitFor('the shard', async () => /not among the hosts: the shard eu/.test(await succeeds(dryRun())));
    await Promise.all([home.nodes[0].kill(), eu.nodes[0].kill()]);
    await refuses(dryRun(), /the shard eu does not serve/);
    await Promise.all(standbys.map((node) => node.stop()));
    await refuses(dryRun(), /the shard eu does not serve/);

    await eu.nodes[0].start().ready();
    await succeeds(site('failover', ...hosts(standbys), '--yes'));
  });
});

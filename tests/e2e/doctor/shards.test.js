// The doctor reads every shard from one endpoint, and compares the shard map with the voters.
import { after, before, test } from 'node:test';

import { startShards, urlsOf } from '../support/shards.js';
import { finds, startProxy } from './support.js';

let site, home, s2;
const usual = /^warning (quorum home|archive|ceiling|provider)/;

before(async () => {
  site = await startShards(1, { nodes: 1 });
  home = site.home;
  s2 = await site.addShard('s2', await site.startCandidate({ nodes: 3 }));
});
after(() => site.stop());

test('healthy shards', () => finds(home, [], { usual }));

test('endpoints that leave out voters', async (t) => {
  await finds(home, [/^warning shard s2: .* 2 of its 3 voters/], await withEndpoints(t, urlsOf(s2).slice(0, 2)));
  await finds(home, [/^problem shard s2: .* 1 of its 3 voters/], await withEndpoints(t, urlsOf(s2).slice(0, 1)));
});

/** Options that show the doctor these endpoints of s2. The API refuses to store wrong ones, and the map adds missing voters. */
async function withEndpoints(t, urls, editStatus = () => {}) {
  const proxy = await startProxy(t, home.nodes[0], (path, body) => {
    if (path === '/v1/shards') body.shards[1].endpoints = urls;
    if (path === '/v1/cluster?shard=s2') editStatus(body);
  });
  return { usual, args: ['--endpoints', proxy] };
}

test("an endpoint that leads to another shard's node, or to nothing", async (t) => {
  await finds(home, [/^problem shard s2: the endpoint .* leads to no member/], await withEndpoints(t, [...urlsOf(s2), home.nodes[0].url]));
  const options = await withEndpoints(t, [...urlsOf(s2), `http://127.0.0.1:${home.basePort + 30}`]);
  await finds(home, [/^warning shard s2: the endpoint .* does not answer here/, /^unchecked endpoint/], options);
});

test('a shard that only the other shards reach is read through them', async (t) => {
  const closed = (id) => `http://127.0.0.1:${home.basePort + 30 + id}`;
  const options = await withEndpoints(t, [1, 2, 3].map(closed), ({ members }) => members.forEach((m) => (m.url = closed(m.id))));
  const unread = /^unchecked node s2: the certificates, disk and clock of node/;
  await finds(home, [unread, unread], { ...options, usual: RegExp(`${usual.source}|^unchecked (endpoint|certificate)`) });
});

test("another shard's voter is frozen", async (t) => {
  const leader = await s2.leader();
  const frozen = s2.nodes.find((node) => node !== leader);
  frozen.process.kill('SIGSTOP');
  t.after(() => frozen.process.kill('SIGCONT'));
  await finds(home, [RegExp(`^problem endpoint -: ${frozen.url}`)], { args: ['--timeout', '3s'], usual: RegExp(`${usual.source}|^unchecked`) });
});

test('a shard that is down', async () => {
  await Promise.all(s2.nodes.map((node) => node.stop()));
  await finds(home, [/^problem shard s2: the shard's status is down/, /^unchecked node s2: all nodes/, /^problem reports/,
    /^unchecked loss -: .* on shard s2/, /^unchecked held-wins/], {
    usual: RegExp(`${usual.source}|^unchecked endpoint`),
  });
});

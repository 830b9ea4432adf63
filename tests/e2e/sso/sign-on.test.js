// Single sign-on against oidc-provider, on two shards.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createHmac, sign } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { after, afterEach, test } from 'node:test';

import { restoreInto } from '../shards/restoring.js';
import { correction, euros, hire, outcome } from '../staff/desk.js';
import { addStaff } from '../staff/support.js';
import { BUILD } from '../support/cluster.js';
import { send } from '../support/http.js';
import { newSigningKey, startIdentityProvider } from '../support/identity.js';
import { startShards } from '../support/shards.js';
import { run, waitFor } from '../support/util.js';

const idp = await startIdentityProvider({
  groups: {
    support: { role: 'platform', scopes: ['read', 'players'] },
    finance: { role: 'platform', scopes: ['read', 'corrections'], allowance: euros('99.99') },
    leads: { role: 'platform', scopes: ['approve'], allowance: euros('100') },
    ops: { role: 'operator' },
    audit: { role: 'auditor' },
  },
  people: { anna: ['support', 'canteen'] },
});
const site = await startShards(2, { nodes: 1, config: { sso_file: idp.file, http_threads: 32 } });
const { home, s2 } = site.shards;
const [url, otherUrl] = site.nodes.map((node) => node.url);
after(() => site.stop().finally(() => idp.stop()));
afterEach(() => {
  idp.rewrite = idp.intercept = null;
  idp.configure();
});
await site.addPlayer('bob', 's2', '100');

const finish = (body, at = url) => send(at, 'POST', '/v1/sso/finish', { body });
const start = (headers) =>
  send(url, 'POST', '/v1/sso/start', { body: { redirect_uri: 'x' }, headers });
const statuses = ({ credential }) => Promise.all(
  site.nodes.map(async (node) => (await node.request(credential, 'GET', '/v1/whoami')).status));
const setDisabled = ({ key }, disabled) =>
  home.ok('operator', 'PATCH', `/v1/keys/${key}`, { disabled });
const link = (...args) => idp.link(home, ...args);
await link('anna');

function assertRefused({ status, body, text }, detail, code = 'sign_on_refused') {
  assert.equal(body.code, code, text);
  assert.equal(status, code === 'sign_on_refused' ? 403 : 502);
  assert.match(body.detail, detail);
}

test('a sign-on starts and finishes on different shards, and both accept it', async () => {
  for (const [from, to] of [[url, otherUrl], [otherUrl, url]]) {
    const anna = await idp.signOn(from, 'anna', to);
    assert.deepEqual([anna.principal, anna.role, anna.kind, anna.subject, anna.scopes, anna.allowance],
      ['anna', 'platform', 'sso', 'id-anna', ['read', 'players'], []]);
    assert.deepEqual(await statuses(anna), [200, 200]);
    await home.ok(anna.credential, 'GET', '/v1/players/bob');
  }
  const { keys } = await home.ok('auditor', 'GET', '/v1/keys');
  assert.equal(keys.filter(({ kind }) => kind === 'sso').length, 1);
  const { actions } = await home.ok('auditor', 'GET', '/v1/audit?shard=home&limit=1000');
  const [second, first, linked] = actions.filter(({ subject }) => subject?.startsWith('sso-'));
  assert.equal(linked.detail, 'owner=anna role=platform principal=anna subject=id-anna');
  for (const event of [first, second]) {
    assert.deepEqual([event.call, event.principal, event.outcome], ['sign_on', 'anna', 'applied']);
    assert.match(event.detail, /scopes=read,players allowance=none/);
  }
});

test('groups add their scopes, give the highest allowance, and must agree on one role', async () => {
  idp.people.fred = ['finance', 'leads'];
  await link('fred');
  const fred = await idp.signOn(url, 'fred');
  assert.deepEqual([fred.scopes, fred.allowance], [['read', 'corrections', 'approve'], euros('100.00000')]);
  idp.people.fred = 'finance';
  assert.deepEqual((await idp.signOn(url, 'fred')).allowance, euros('99.99000'));

  for (const [groups, detail] of [
    [['finance', 'ops'], /two roles, platform and operator/],
    [['canteen', '/finance'], /names no group that has access to Florin. It has: canteen, \/finance\./],
    [undefined, /ID token has no claim groups/],
    [[], /names no group: it is empty/],
    [{ finance: 'finance' }, /not a list of names/],
    [{ finance: {} }, /not a list of names/],
    [['ops'], /role operator, but fred has another/],
  ]) {
    idp.people.fred = groups;
    assertRefused(await idp.attempt(url, 'fred'), detail);
  }
  assert.equal((await link('fred', 'fred-ops', 'operator')).status, 409);
  await setDisabled(fred, true);
  assert.equal((await link('fred', 'fred-ops', 'operator')).status, 201);
  assert.equal((await idp.signOn(url, 'fred')).principal, 'fred-ops');
});

test('nobody gets a principal without an operator', async () => {
  idp.people.mal = ['finance', 'leads'];
  assertRefused(await idp.attempt(url, 'mal'), /link the subject id-mal with the role platform/);
  idp.configure({ principal_claim: 'sub' });
  assert.equal((await start()).status, 503);
});

test('an operator links a person to the principal of their keys', async () => {
  idp.people.kim = ['audit'];
  assert.equal((await link('kim', 'office', 'auditor')).status, 409);
  assert.equal((await link('kim', 'demo', 'provider')).status, 400);
  assert.match((await home.ctl('key', 'link', 'audit', 'auditor', 'id-kim')).stderr, /name_in_use.*--same-owner/);
  const { key } = JSON.parse(await home.ctlOk('--json', 'key', 'link', 'audit', 'auditor', 'id-kim', '--same-owner'));
  assert.deepEqual(await statuses({ credential: `${key}.x` }), [401, 401]);
  assert.equal((await idp.signOn(otherUrl, 'kim')).principal, 'audit');
  const lifted = await home.request('operator', 'PATCH', `/v1/keys/${key}`, { clear: ['expires_at'] });
  assert.equal(lifted.status, 409);
});

test('a key and a sign-on share one allowance, and cannot approve each other', async () => {
  const keyed = await hire(home, '100', { principal: 'lee' });
  idp.people.lee = ['finance', 'leads'];
  await link('lee', 'lee', 'platform');
  const post = async (path, body) =>
    home.request((await idp.signOn(url, 'lee')).credential, 'POST', `/v1/${path}`, body);
  assert.equal(outcome(await keyed.post('corrections', correction('bob', '60'))), 200);
  assert.equal(outcome(await post('corrections', correction('bob', '40'))), 200);
  const { status, body: { approval } } = await post('corrections', correction('bob', '1'));
  assert.equal(status, 202);
  assert.equal(outcome(await keyed.approve(approval)), 'own_request');
  const byKey = await keyed.ask('corrections', correction('bob', '1'));
  assert.equal(outcome(await post(`approvals/${byKey}/approve`, { reason: 'mine' })), 'own_request');

  await post('sso/sign-out');
  assert.equal((await (await hire(home, '0')).approve(approval)).body.status, 'approved');
});

test('a person who is linked to a new name cannot approve their old requests', async () => {
  idp.people.ren = ['finance', 'leads'];
  await link('ren');
  const ren = await idp.signOn(url, 'ren');
  const { body: { approval } } =
    await home.request(ren.credential, 'POST', '/v1/corrections', correction('bob', '500'));
  await setDisabled(ren, true);
  await link('ren', 'renamed');
  const { credential } = await idp.signOn(url, 'ren');
  const approved = await home.request(credential, 'POST', `/v1/approvals/${approval}/approve`, { reason: 'mine' });
  assert.equal(outcome(approved), 'requester_disabled');
});

test('linking a disabled sign-on again does not revive its requests', async () => {
  idp.people.sam = ['finance'];
  await link('sam');
  const sam = await idp.signOn(url, 'sam');
  const { body: { approval } } = await home.request(sam.credential, 'POST', '/v1/corrections', correction('bob', '500'));
  await setDisabled(sam, true);
  await link('sam');
  assert.equal(outcome(await (await hire(home, '0')).approve(approval)), 'requester_disabled');
});

test('one command cuts off a person’s sign-on and keys', async () => {
  const credentials = [(await idp.signOn(url, 'lee')).credential, await addStaff(home, 'lee')];
  await home.ctlOk('key', 'disable-all', 'lee');
  for (const credential of credentials) assert.deepEqual(await statuses({ credential }), [401, 401]);
  assertRefused(await idp.attempt(url, 'lee'), /disabled the sign-on of lee/);
});

test('a sign-on ends the streams of that person only', async () => {
  const follow = (key, shard) =>
    fetch(`${url}/v1/ledger/stream?shard=${shard}`, { headers: { authorization: `Bearer ${key}` } });
  for (const [shard, player] of [['home', 'hal'], ['s2', 'sue']]) {
    const { credential } = await idp.signOn(url, 'anna');
    const [own, other] = [await follow(credential, shard), await follow(home.keys.auditor, shard)];
    await idp.signOn(url, 'anna');
    assert.equal(own.status, 200);
    await own.text();
    await site.addPlayer(player, shard, '1');
    let heard = '';
    for await (const chunk of other.body) {
      if ((heard += Buffer.from(chunk)).includes(`player:${player}`)) break;
    }
    assert.match(heard, new RegExp(`player:${player}`));
  }
});

test('a session ends by sign-out, the next sign-on, expiry or a cut-off', async () => {
  const replaced = await idp.signOn(url, 'anna');
  let anna = await idp.signOn(url, 'anna');
  assert.deepEqual(await statuses(replaced), [401, 401]);
  await s2.ok(anna.credential, 'POST', '/v1/sso/sign-out');
  assert.deepEqual(await statuses(anna), [401, 401]);
  assert.equal((await home.request('platform', 'POST', '/v1/sso/sign-out')).status, 403);

  anna = await idp.signOn(url, 'anna');
  await setDisabled(anna, true);
  assert.deepEqual(await statuses(anna), [401, 401]);
  assertRefused(await idp.attempt(otherUrl, 'anna'), /disabled the sign-on of anna/);
  await setDisabled(anna, false);
  assert.deepEqual(await statuses(anna), [401, 401]);

  idp.configure({ session_s: 1 });
  anna = await idp.signOn(url, 'anna');
  await waitFor('the expiry', async () => `${await statuses(anna)}` === '401,401');
});

test('florinctl signs on and out', async () => {
  const [florinctl, env] = [`${BUILD}/florinctl`, { FLORIN_ENDPOINTS: otherUrl }];
  const args = ['sign-on', 'http://127.0.0.1/console/'];
  assert.match((await run(florinctl, args, { env, input: 'x?code=\n' })).stderr, /code and a state/);
  assert.match((await run(florinctl, args, { env, input: 'x?state=s#&code=c\n' })).stderr, /code and a state/);
  const input = 'x?state=s&error=access_denied&error_description=Not+assigned%21\n';
  assert.match((await run(florinctl, args, { env, input })).stderr, /\(access_denied\): Not assigned!\n$/);
  assert.match((await run(florinctl, args, { env, input: 'x?error=access_denied\n' })).stderr, /\(access_denied\)\n$/);
  const child = spawn(florinctl, args, { env });
  const [prompt] = await once(child.stderr, 'data');
  const { code, state } = await idp.authorize({ url: /http\S+/.exec(prompt)[0] }, 'anna');
  child.stdin.end(` ${args[1]}?${new URLSearchParams({ code, state })} \r\n`);
  const credential = (await child.stdout.toArray()).join('').trim();
  assert.deepEqual(await statuses({ credential }), [200, 200]);
  assert.equal((await run(florinctl, ['sign-out'], { env: { ...env, FLORIN_KEY: credential } })).code, 0);
  assert.deepEqual(await statuses({ credential }), [401, 401]);
});

test('a code or a state works once, and only with its verifier', async () => {
  const [flow, other] = [await idp.begin(url), await idp.begin(url)];
  const callback = await idp.authorize(flow, 'anna');
  const foreign = await idp.authorize(other, 'anna');
  assertRefused(await finish({ ...callback, state: foreign.state }), /another sign-on/);
  assertRefused(await finish({ ...foreign, code: callback.code }), /code has expired/);
  const anna = (await finish(callback)).body;
  assertRefused(await finish(callback, otherUrl), /already used/);
  assertRefused(await finish(await idp.authorize(flow, 'anna'), otherUrl), /state was already used/);
  assert.deepEqual(await statuses(anna), [200, 200]);
});

const encode = (part) => Buffer.from(JSON.stringify(part)).toString('base64url');
const signWith = (key) => (input) => sign('sha256', Buffer.from(input), key.privateKey);

/** Makes the provider issue its next tokens with these changes. */
function reissue({ header, claims, signer = signWith(idp.key) }) {
  idp.rewrite = ({ body }) => {
    if (!body?.id_token) return;
    const parts = body.id_token.split('.', 2).map((part) => JSON.parse(Buffer.from(part, 'base64url')));
    const input = `${encode({ ...parts[0], ...header })}.${encode({ ...parts[1], ...claims })}`;
    body.id_token = `${input}.${Buffer.from(signer(input)).toString('base64url')}`;
  };
}

test('a token with a wrong claim, algorithm or signature is rejected', async () => {
  const now = Math.floor(Date.now() / 1000);
  const pem = idp.key.publicKey.export({ type: 'spki', format: 'pem' });
  const hmac = (input) => createHmac('sha256', pem).update(input).digest();
  for (const [change, detail] of [
    [{ claims: { iss: `${idp.issuer}/` } }, /another issuer/],
    [{ claims: { aud: 'shop' } }, /another audience/],
    [{ claims: { aud: ['florin', 'shop'] } }, /another audience/],
    [{ claims: { azp: 'shop' } }, /another audience/],
    [{ claims: { exp: now - 61 } }, /has expired/],
    [{ claims: { exp: undefined } }, /has expired/],
    [{ claims: { nbf: now + 3600 } }, /not valid yet/],
    [{ claims: { iat: now + 3600 } }, /not valid yet/],
    [{ claims: { nonce: 'other' } }, /nonce/],
    [{ claims: { nonce: undefined } }, /nonce/],
    [{ claims: { sub: '' } }, /no subject/],
    [{ header: { alg: 'none' }, signer: () => '' }, /algorithm/],
    [{ header: { alg: 'HS256' }, signer: hmac }, /algorithm/],
    [{ header: { alg: 'ES256' } }, /signature/],
    [{ header: { crit: ['exp'] } }, /critical/],
    [{ signer: () => '' }, /signature/],
    [{ signer: signWith(newSigningKey()) }, /signature/],
    [{ signer: (input) => signWith(idp.key)(`${input}x`) }, /signature/],
  ]) {
    reissue(change);
    assertRefused(await idp.attempt(url, 'anna'), detail);
  }
  reissue({ claims: { aud: ['florin'], exp: now + 600.5 } });
  await idp.signOn(url, 'anna');
});

test('the claims of well-known providers sign on, by settings', async () => {
  const zitadel = 'urn:zitadel:iam:org:project:roles';
  for (const [groups_claim, claims, more] of [
    ['realm_access.roles', { realm_access: { roles: ['offline_access', 'support'] } }],
    ['resource_access.florin.example.roles', { resource_access: { florin: {}, 'florin.example': { roles: ['support'] } } }],
    ['https://example.com/roles', { 'https://example.com/roles': ['support'] }],
    ['cognito:groups', { 'cognito:groups': ['support'] }],
    ['hd', { hd: 'support' }],
    [zitadel, { [zitadel]: { support: { 1: 'example.com' } }, aud: ['project', 'florin'], azp: 'florin' },
      { trusted_audiences: ['project'] }],
  ]) {
    idp.configure({ groups_claim, ...more });
    reissue({ claims: { groups: ['ops'], ...claims } });
    assert.deepEqual((await idp.signOn(url, 'anna')).scopes, ['read', 'players'], groups_claim);
  }
  assert.equal((await start()).body.prompt, 'login');
  idp.configure({ prompt: 'select_account' });
  assert.equal((await start()).body.prompt, 'select_account');
});

test('a further audience must be trusted, and group overage is named', async () => {
  idp.configure({ trusted_audiences: ['project'] });
  for (const [claims, detail] of [
    [{ aud: ['florin', 'project', 'shop'], azp: 'florin' }, /audience too, shop\. .* trusted_audiences/],
    [{ aud: ['florin', 'project'] }, /no azp/],
    [{ aud: ['florin', 'project'], azp: 'project' }, /another audience/],
    [{ aud: ['project'], azp: 'florin' }, /another audience/],
    [{ groups: undefined, _claim_names: { groups: 'src1' } }, /overage/],
    [{ groups: undefined, hasgroups: true }, /overage/],
  ]) {
    reissue({ claims });
    assertRefused(await idp.attempt(url, 'anna'), detail);
  }
});

test('with userinfo, the groups come from there, and only for the same subject', async () => {
  reissue({ claims: { groups: undefined } });
  assertRefused(await idp.attempt(url, 'anna'), /ID token has no claim groups.* userinfo/);
  idp.configure({ userinfo: true });
  assert.deepEqual((await idp.signOn(url, 'anna')).scopes, ['read', 'players']);
  for (const [response, detail, code] of [
    [{ body: { sub: 'id-eve', groups: ['support'] } }, /another subject/],
    [{ body: { sub: 'id-anna' } }, /UserInfo response has no claim groups/],
    [{ status: 401, body: { error: 'invalid_token', error_description: 'Bad token xyz' } },
      /401 \(invalid_token\)\. It refused the access token\. [^x]*$/, 'identity_provider_error'],
  ]) {
    idp.rewrite = (ctx) => ctx.path === '/me' && Object.assign(ctx, response);
    assertRefused(await idp.attempt(url, 'anna'), detail, code);
  }
});

test('the provider’s own error is named', async () => {
  for (const [status, error, detail] of [
    [401, 'unauthorized_client', /401 \(unauthorized_client\)\. .* client_secret/],
    [401, 'access_denied', /401 \(access_denied\)\. .* client_secret/],
    [400, 'invalid_request', /400 \(invalid_request\)\. In its own words$/],
  ]) {
    const body = { error, error_description: 'In its own words' };
    idp.rewrite = (ctx) => ctx.path === '/token' && Object.assign(ctx, { status, body });
    assertRefused(await idp.attempt(url, 'anna'), detail, 'identity_provider_error');
  }
});

test('key link takes a subject that starts with a hyphen', async () => {
  for (const [n, args] of [['-hT3_x', '--json'], ['--json', '--Qx9'], ['--json', '--', '--json']].entries()) {
    const linked = JSON.parse(await home.ctlOk('key', 'link', `hyphen-${n}`, 'auditor', ...args));
    assert.equal(linked.subject, ['-hT3_x', '--Qx9', '--json'][n]);
  }
});

test('the provider rotates its keys, and a retired one is rejected', async () => {
  const [anna, retired] = [await idp.signOn(url, 'anna'), idp.key];
  idp.useKey(newSigningKey('ES256'));
  assert.deepEqual(await statuses(anna), [200, 200]);
  await idp.signOn(url, 'anna');
  idp.useKey(newSigningKey('PS256'));
  await idp.signOn(url, 'anna');
  reissue({ header: { alg: 'RS256', kid: retired.kid }, signer: signWith(retired) });
  assertRefused(await idp.attempt(url, 'anna'), /signature/);
});

test('keys, sessions and bets work while the provider hangs', async () => {
  const anna = await idp.signOn(url, 'anna');
  const held = [];
  idp.intercept = (request, response) => held.push(response);
  const waiting = Array.from({ length: 8 }, () => start({ 'florin-timeout-ms': 30000 }));
  await waitFor('eight calls to the provider', () => held.length === 8);
  assert.equal((await start()).body.code, 'overloaded');
  const bet = { id: 'b1', player: 'bob', currency: 'EUR', amount: '1', round: 'r1' };
  await home.ok('provider', 'POST', '/v1/bets', bet);
  assert.deepEqual(await statuses(anna), [200, 200]);
  for (const response of held) response.destroy();
  for (const response of await Promise.all(waiting)) {
    assertRefused(response, /API keys still work/, 'identity_provider_error');
  }
  assertRefused(await start({ 'florin-timeout-ms': 100 }), /Timeout/, 'identity_provider_error');
});

test('a faulty provider gives a clear error', async () => {
  for (const [intercept, detail] of [
    [(_, response) => response.end(' '.repeat(300_000)), /exceeds 256 KiB/],
    [(_, response) => response.end('<html>'), /200 without the expected JSON/],
    [(_, response) => response.writeHead(302, { location: idp.issuer }).end(), /returned 302/],
    [(_, response) => response.end('{"issuer": "other"}'), /another issuer/],
    [(_, response) => response.end(JSON.stringify(
      { issuer: idp.issuer, authorization_endpoint: 'javascript:0' })), /no https URL/],
  ]) {
    idp.intercept = intercept;
    assertRefused(await start(), detail, 'identity_provider_error');
  }
  idp.intercept = null;
  idp.configure({ client_secret: 'wrong' });
  assertRefused(await idp.attempt(url, 'anna'), /client_secret/, 'identity_provider_error');
});

test('an HTTPS provider needs a trusted certificate', async (t) => {
  const [key, cert] = [home.path('idp.key'), home.path('idp.pem')];
  await run('openssl', ['req', '-x509', '-newkey', 'ed25519', '-nodes', '-keyout', key, '-out', cert,
    '-subj', '/CN=idp', '-addext', 'subjectAltName=IP:127.0.0.1']);
  const server = createServer({ key: readFileSync(key), cert: readFileSync(cert) }, (_, response) =>
    response.end(JSON.stringify(
      { issuer, authorization_endpoint: issuer, token_endpoint: issuer, jwks_uri: issuer })));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const issuer = `https://127.0.0.1:${server.address().port}/`;
  idp.configure({ issuer });
  assertRefused(await start(), /certificate/, 'identity_provider_error');
  idp.configure({ issuer, ca_file: cert });
  assert.ok((await start()).body.url.startsWith(`${issuer}?response_type=code&`));
});

test('florind --check rejects an unsafe or mistaken sso_file', async () => {
  const [node] = home.nodes;
  const check = () => run(node.binary, ['--config', node.writeConfig(), '--check']);
  for (const [change, message] of [
    [{ issuer: undefined }, /issuer/],
    [{ issuer: 'http://id.invalid' }, /https/],
    [{ issuer: 'http://127.0.0.1.invalid' }, /https/],
    [{ issuer: 'http://127.0.0.1@id.invalid' }, /https/],
    [{ group: {} }, /group/],
    [{ session_s: 90000 }, /session_s/],
    [{ trusted_audiences: [290] }, /trusted_audiences/],
    [{ groups: { all: { role: 'platform' } } }, /group all: .*with scopes/],
    [{ groups: { all: { role: 'provider' } } }, /group all/],
  ]) {
    idp.configure(change);
    const { code, stderr } = await check();
    assert.notEqual(code, 0);
    assert.match(stderr, message);
  }
  assert.equal((await start()).status, 503);
  idp.configure();
  assert.equal((await check()).code, 0);
  chmodSync(idp.file, 0o644);
  assert.notEqual((await check()).code, 0);
});

test('no log has the client secret or a token', async () => {
  const { credential } = await idp.signOn(url, 'anna');
  const audit = await home.request('auditor', 'GET', '/v1/audit?shard=home&limit=1000');
  const logs = site.nodes.map((node) => node.log()).join('') + audit.text;
  assert.match(logs, /sign-on refused/);
  for (const secret of [idp.clientSecret.slice(-36), credential.split('.')[1], ...idp.tokens]) {
    assert.ok(!logs.includes(secret));
  }
});

test('a sign-on does not outlive the last day of its person unnoticed', async () => {
  const { key, credential } = await home.ok('operator', 'POST', '/v1/keys', { principal: 'temp', role: 'platform', scopes: ['read'], expires_at: '2099-01-01T00:00:00Z' });
  assert.match((await link('temp')).body.detail, /has the expiry 2099-01-01.*identity provider/);
  await waitFor('a change of the expiry', async () =>
    (await home.request('operator', 'PATCH', `/v1/keys/${key}`, { expires_at: new Date(Date.now() + 200).toISOString() })).status === 200);
  await waitFor('the expiry', async () => (await home.request(credential, 'GET', '/v1/whoami')).status === 401);
  assert.equal((await link('temp')).status, 400);
  await setDisabled({ key }, true);
  assert.equal((await link('temp')).status, 201);
});

test('a restore revives no session, also from the log of another shard', async () => {
  const backUp = (shard) => home.ctlOk('backup', `${shard}.backup`, '--shard', shard);
  const kim = await idp.signOn(url, 'kim');
  await backUp('home');
  const anna = await idp.signOn(url, 'anna');
  await backUp('s2');
  for (const shard of ['home', 's2']) {
    await restoreInto(site.shards[shard], home.path(`${shard}.backup`), []);
  }
  assert.deepEqual([await statuses(kim), await statuses(anna)], [[401, 401], [401, 401]]);
  await home.ctlOk('shard', 'repair', '--timeout', '90s');
  assert.deepEqual([await statuses(kim), await statuses(anna)], [[401, 401], [401, 401]]);
  assert.deepEqual(await statuses(await idp.signOn(otherUrl, 'anna')), [200, 200]);
});

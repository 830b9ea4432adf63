// An OpenID Connect provider on loopback: npm's oidc-provider with a one-field login page.
//
//   const idp = await startIdentityProvider({
//     groups: { support: { role: 'platform', scopes: ['read'] } },
//     people: { anna: ['support'] },
//   });
//   after(() => idp.stop());
//   const cluster = await startCluster({ config: { sso_file: idp.file } });
//   await idp.link(cluster, 'anna');
//   const { credential } = await idp.signOn(cluster.nodes[0].url, 'anna');
//
// A login `anna` has the subject `id-anna`.
import assert from 'node:assert/strict';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import Provider from 'oidc-provider';

import { send } from './http.js';

/** A native client may use any port on loopback. */
const REDIRECT_URI = 'http://127.0.0.1/console/';
const LOGIN_PAGE = '<!doctype html><title>Log in</title><link rel="icon" href="data:,">' +
  '<form><label>Login <input name="login"></label></form>';

export function newSigningKey(alg = 'RS256', modulusLength = 2048) {
  const pair = alg === 'ES256'
    ? generateKeyPairSync('ec', { namedCurve: 'P-256' })
    : generateKeyPairSync('rsa', { modulusLength });
  return { ...pair, alg, kid: randomUUID() };
}

class IdentityProvider {
  /** Optional: (ctx) => void, which may change a response of the provider. */
  rewrite = null;
  /** Optional: (request, response) => void, which serves requests instead of the provider. */
  intercept = null;
  /** Every token that was issued. */
  tokens = [];
  clientSecret = `s3:cr+et %${randomUUID()}`;
  #dir = mkdtempSync(join(tmpdir(), 'florin-idp.'));
  #server = createServer((...exchange) => (this.intercept ?? this.serve)(...exchange));
  file = join(this.#dir, 'sso.json');

  async start({ groups, people }) {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    this.issuer = `http://127.0.0.1:${this.#server.address().port}`;
    this.groups = groups;
    this.people = people;
    this.useKey(newSigningKey());
    this.configure();
    return this;
  }

  /** Writes the nodes' sso_file, with these differences from the usual settings. */
  configure(changes = {}) {
    const settings = {
      issuer: this.issuer,
      client_id: 'florin',
      client_secret: this.clientSecret,
      groups: this.groups,
      ...changes,
    };
    writeFileSync(`${this.file}.new`, JSON.stringify(settings), { mode: 0o600 });
    renameSync(`${this.file}.new`, this.file);
  }

  /** Restarts the provider with this as its only signing key. */
  useKey(key) {
    const provider = new Provider(this.issuer, {
      clients: [{
        client_id: 'florin',
        client_secret: this.clientSecret,
        application_type: 'native',
        redirect_uris: [REDIRECT_URI],
        id_token_signed_response_alg: key.alg,
      }],
      jwks: { keys: [{ ...key.privateKey.export({ format: 'jwk' }), kid: key.kid }] },
      claims: { profile: ['groups'] },
      conformIdTokenClaims: false,
      cookies: { keys: [this.clientSecret], long: { sameSite: 'lax' } },
      features: { devInteractions: { enabled: false } },
      pkce: { required: () => true },
      ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
      renderError: (ctx, error) => (ctx.body = error),
      findAccount: (_, sub) => {
        const claims = () => ({ sub, groups: this.people[sub.slice('id-'.length)] });
        return { accountId: sub, claims };
      },
    });
    provider.use(async (ctx, next) => {
      if (ctx.path.startsWith('/interaction/')) return logIn(provider, ctx);
      await next();
      this.rewrite?.(ctx);
      if (ctx.body?.id_token) this.tokens.push(ctx.body.id_token, ctx.body.access_token);
    });
    this.key = key;
    this.serve = provider.callback();
  }

  /** Lets a person sign on, as an operator would. */
  link(cluster, login, principal = login, role = 'platform') {
    return cluster.request('operator', 'POST', '/v1/sso/links', { subject: `id-${login}`, principal, role, same_owner: true });
  }

  async begin(nodeUrl) {
    const body = { redirect_uri: REDIRECT_URI };
    const started = await send(nodeUrl, 'POST', '/v1/sso/start', { body });
    assert.equal(started.status, 200, started.text);
    return started.body;
  }

  /** Logs in as a browser would. Returns the body for POST /v1/sso/finish. */
  async authorize({ url, verifier }, login) {
    const cookies = new Map();
    let next = new URL(url);
    while (next.origin === this.issuer) {
      if (next.pathname.startsWith('/interaction/')) next.searchParams.set('login', login);
      const headers = { cookie: [...cookies.values()].join('; '), connection: 'close' };
      const response = await send(this.issuer, 'GET', next.pathname + next.search, { headers });
      assert.equal(response.status, 303, response.text);
      for (const cookie of response.headers['set-cookie'] ?? []) {
        cookies.set(cookie.split('=')[0], cookie.split(';')[0]);
      }
      next = new URL(response.headers.location, next);
    }
    const { code, state } = Object.fromEntries(next.searchParams);
    return { redirect_uri: REDIRECT_URI, code, state, verifier };
  }

  /** The whole flow. Resolves to the response of its last step, which `finishUrl` serves. */
  async attempt(nodeUrl, login, finishUrl = nodeUrl) {
    const body = await this.authorize(await this.begin(nodeUrl), login);
    return send(finishUrl, 'POST', '/v1/sso/finish', { body });
  }

  /** The same, asserting success. Resolves to the key, with its `credential`. */
  async signOn(...args) {
    const response = await this.attempt(...args);
    assert.equal(response.status, 200, response.text);
    return response.body;
  }

  /** From the console's sign-in page, in a browser that the provider does not remember. */
  async signOnInBrowser(page, login) {
    await page.context().clearCookies();
    await page.getByRole('button', { name: 'Use single sign-on' }).click();
    await page.getByLabel('Login', { exact: true }).fill(login);
    await page.keyboard.press('Enter');
    await page.waitForSelector('.shell, .sign-in .notice');
  }

  stop() {
    this.#server.close();
    this.#server.closeAllConnections();
    rmSync(this.#dir, { recursive: true, force: true });
  }
}

/** The login `cancel` declines. */
async function logIn(provider, ctx) {
  const { prompt, session } = await provider.interactionDetails(ctx.req, ctx.res);
  const remembered = prompt.name === 'consent';
  if (!remembered && !ctx.query.login) return void (ctx.body = LOGIN_PAGE);
  const accountId = remembered ? session.accountId : `id-${ctx.query.login}`;
  const grant = new provider.Grant({ accountId, clientId: 'florin' });
  grant.addOIDCScope('openid profile');
  const result = ctx.query.login === 'cancel'
    ? { error: 'access_denied', error_description: 'Not assigned' }
    : { login: { accountId }, consent: { grantId: await grant.save() } };
  ctx.status = 303;
  ctx.redirect(await provider.interactionResult(ctx.req, ctx.res, result));
}

/** `groups` is as in the sso_file, and `people` maps each login to its groups. */
export const startIdentityProvider = (options) => new IdentityProvider().start(options);

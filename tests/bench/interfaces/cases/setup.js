// Writes of operators and of finance: the catalogue, keys, sign-on, rates and certificates.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync } from 'node:fs';

import { alike, api, ctl } from '../case.js';
import { command, file, patch, post, reconciliation, wrongStatement } from '../situations.js';

/** @typedef {import('../case.js').Step} Step */

const REDIRECT_URI = 'http://127.0.0.1/console/';
const NEW_SITE = {
  action: 'install', voting_site: 'a', shards: { home: { cluster_id: 'bench' } },
  hosts: ['a', 'b', 'c'].map((name) => ({ name, shard: 'home', site: 'a', archives: name === 'a', facts: { data: false } })),
};

const makes = (path, part, ...given) => ({ who: 'operator', given, then: [path, part] });
const add = (collection) => post('operator', collection, { id: '@' });
const disable = (collection) => patch('operator', `${collection}/@`, { disabled: true });
const KEY = { key: '@', principal: '@', role: 'platform' };
const key = post('operator', 'keys', KEY);
const secret = file('@.secret', 'whsec_0123456789abcdef');
const authority = command('pki init @ bench');
const certificate = [authority, command('pki issue @ 1 127.0.0.1')];
const writes = (path, ...given) => ({ given, check: (trial) => assert.ok(existsSync(trial.path(path))) });

const currency = post('operator', 'currencies', { code: '@', scale: 2 });
const STOP = { what: 'bets', provider: 'demo', game: '@', reason: 'Ticket-7' };
const stop = post('operator', 'stops', STOP, ({ stops }) => ({ stop: stops[0].id }));

/** @type {Step} */
async function liftStops(trial) {
  for (const { id } of (await trial.call('operator', 'GET', 'stops')).stops) await trial.call('operator', 'POST', `stops/${id}/lift`, {});
}

/** A day that has no rate yet. @type {Step} */
const newDay = async ({ site }) => ({ day: new Date(Date.UTC(2020, 0, site.values.ratedDays = (site.values.ratedDays ?? 0) + 1)).toISOString().slice(0, 10) });

/** @type {Step} */
async function person({ site: { identity, home }, name }) {
  identity.people[name] = ['audit'];
  assert.equal((await identity.link(home, name, name, 'auditor')).status, 201);
}

/** @type {Step} */
const authorized = async ({ site: { identity, home }, name }) => identity.authorize(await identity.begin(home.nodes[0].url), name);

/** @type {Step} */
async function signedOn({ site: { identity, home }, name }) {
  home.keys[name] = (await identity.signOn(home.nodes[0].url, name)).credential;
}

/** Logs in at the address that florinctl prints, and pastes the one that the browser ends at. */
async function logIn({ site, name }, child) {
  const [prompt] = await once(child.stderr, 'data');
  const { code, state } = await site.identity.authorize({ url: /http\S+/.exec(prompt)[0] }, name);
  child.stdin.end(`${REDIRECT_URI}?${new URLSearchParams({ code, state, iss: site.identity.issuer })}\n`);
}

export default [
  alike(makes('currencies/@', '"scale":2'), api('POST /v1/currencies', { body: { code: '@', scale: 2 } }), ctl('currency add @ 2')),
  alike(makes('currencies/@', '"max_loss":"9.00"', currency),
    api('PATCH /v1/currencies/@', { body: { max_loss: '9' } }), ctl('currency set @ --max-loss 9')),
  alike({ ...makes('stops', '"game":"@"'), cleanUp: liftStops },
    api('POST /v1/stops', { body: STOP }), ctl('stop bets,wins --provider demo --game @ --reason Ticket-7')),
  alike({ who: 'operator', given: [stop], shows: '"stops":[]' }, api('POST /v1/stops/{stop}/lift'), ctl('stop lift {stop}')),
  alike({ who: 'operator', given: [stop], cleanUp: liftStops, shows: '"game":"@"' }, api('GET /v1/stops'), ctl('stop list')),
  alike({ who: 'operator', shows: ['"provider":"studio0"', '"unanswered":[]'] }, api('GET /v1/losses'), ctl('provider losses')),
  alike(makes('rule-sets/@', '"id":"@"'), api('POST /v1/rule-sets', { body: { id: '@' } }), ctl('rule-set add @')),
  alike(makes('game-weights/@', '"default":50'), api('POST /v1/game-weights', { body: { id: '@', default: 50 } }), ctl('game-weights add @ --default 50')),
  alike(makes('providers/@', '"id":"@"'), api('POST /v1/providers', { body: { id: '@' } }), ctl('provider add @')),
  alike(makes('providers/@', '"rate_per_s":50', add('providers')), api('PATCH /v1/providers/@', { body: { rate_per_s: 50 } }), ctl('provider set @ --rate-per-s 50')),
  ctl('provider disable @', makes('providers/@', '"disabled":true', add('providers'))),
  ctl('provider enable @', makes('providers/@', '"disabled":false', add('providers'), disable('providers'))),
  ctl('provider dialect @ --dialect beexar --secret-file @.secret', makes('providers/@', '"beexar"', add('providers'), secret)),
  ctl('provider test acme --secret-file acme.secret', { who: 'nobody', once: true, plain: true, shows: 'passed' }),
  alike(makes('gateways/@', '"id":"@"'), api('POST /v1/gateways', { body: { id: '@' } }), ctl('gateway add @')),
  alike(makes('gateways/@', '"rate_per_s":50', add('gateways')), api('PATCH /v1/gateways/@', { body: { rate_per_s: 50 } }), ctl('gateway set @ --rate-per-s 50')),
  ctl('gateway disable @', makes('gateways/@', '"disabled":true', add('gateways'))),
  ctl('gateway enable @', makes('gateways/@', '"disabled":false', add('gateways'), disable('gateways'))),
  ctl('gateway dialect @ --dialect stripe --secret-file @.secret', makes('gateways/@', '"stripe"', add('gateways'), secret)),
  ctl('gateway test adyen --secret-file adyen.secret', { who: 'nobody', once: true, plain: true, shows: 'passed' }),

  alike({ who: 'operator', shows: '"credential":' }, api('POST /v1/keys', { body: KEY }), ctl('key add @ platform')),
  alike(makes('keys/@', '"scopes":["read"]', key), api('PATCH /v1/keys/@', { body: { scopes: ['read'] } }), ctl('key set @ --scopes read')),
  alike(makes('keys/@', '"disabled":true', key), ctl('key disable @'),
    api('POST /v1/keys/disable-all', { body: { principal: '@' } }), ctl('key disable-all @')),
  ctl('key enable @', makes('keys/@', '"disabled":false', key, disable('keys'))),
  alike({ who: 'operator', shows: '"kind":"sso"' },
    api('POST /v1/sso/links', { body: { subject: 'id-@', principal: '@', role: 'auditor' } }), ctl('key link @ auditor id-@')),
  api('POST /v1/sso/start', { who: 'nobody', body: { redirect_uri: REDIRECT_URI }, shows: '"verifier":' }),
  api('POST /v1/sso/finish', {
    who: 'nobody', given: [person, authorized], shows: '"credential":',
    body: { redirect_uri: REDIRECT_URI, code: '{code}', state: '{state}', verifier: '{verifier}' },
  }),
  ctl(`sign-on ${REDIRECT_URI}`, { who: 'nobody', given: [person], attend: logIn, shows: '"credential":' }),
  alike({
    who: '@', given: [person, signedOn],
    check: async ({ site, name }) => assert.equal((await site.home.request(name, 'GET', '/v1/whoami')).status, 401),
  }, api('POST /v1/sso/sign-out'), ctl('sign-out')),
  alike({ who: 'operator', note: 'the key is unchanged', shows: '"consistent":true' }, api('POST /v1/secret-box/reencrypt'), ctl('secret-box reencrypt')),

  alike({ who: 'operator', shows: '"added":1' },
    api('POST /v1/rates', { given: [newDay], body: { base: 'EUR', rates: [{ date: '{day}', currency: 'USD', rate: '1.1' }] } }),
    ctl('rates import @.csv', { note: 'one row', goal: 'row', given: [newDay, file('@.csv', 'date,USD\n{day},1.1\n')] })),
  api('POST /v1/reconciliations?provider=acme&from={yesterday}&save=@', { given: [wrongStatement], input: '@.csv', then: ['reconciliations/@', '@-missing'] }),
  alike({ given: reconciliation, then: ['reconciliations/@', '"resolved":1'] },
    api('POST /v1/reconciliations/@/resolve', { body: { differences: [1], note: 'Ticket-7' } }), ctl('reconciliation resolve @ 1 --note Ticket-7')),

  ctl('pki init @ bench', writes('@/ca.key')),
  ctl('pki issue @ 1 127.0.0.1', writes('@/node-1.key', authority)),
  ctl('pki renew @ node-1', { given: certificate, plain: true, shows: 'node-1' }),
  ctl('pki show @/node-1.crt', { given: certificate, shows: '127.0.0.1' }),
  ctl('deployment plan', { given: [file('@.json', JSON.stringify(NEW_SITE))], input: '@.json', shows: '"founding":true' }),
];

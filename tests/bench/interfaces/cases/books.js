// Reads of the ledger itself: pages, events, exports, verification and backups.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';

import { book } from '../../../e2e/files/support.js';
import { alike, api, ctl } from '../case.js';
import { DAYS } from '../history.js';
import { command } from '../situations.js';

const WHOLE = { who: 'operator', everyShard: true };
const everyEntry = { ...WHOLE, rows: ({ entries }) => entries };
const ENTRIES = { items: 'entries', next: ({ next }) => next && `from=${next}` };
const EVENTS = { items: 'events', next: ({ more, next }) => more && `after=${next}` };
const VERIFIED = { who: 'operator', once: true, shows: '"verified":true' };

const lastTenth = async ({ values: { last, shard } }) => ({ tenth: Math.ceil(0.9 * last[shard]) });
const postgres = async ({ site }) => ({ postgres: (await site.postgres()).url });
const backup = command('backup @.backup --shard {shard}');
const archive = command('archive @-archive');
const forgetEvents = async ({ site: { receiver } }) => void (receiver.events.length = receiver.attempts.length = 0);
const published = { given: [forgetEvents], once: true, check: ({ site }) => assert.ok(site.receiver.events.length > 0) };

/** @type {(query: string, least: (values: object) => number) => import('../case.js').Details} */
const inPostgres = (query, least) => ({
  ...WHOLE, given: [postgres], once: true,
  check: async (trial) => assert.ok(Number(await (await trial.site.postgres()).query(trial.fill(query))) >= least(trial.values)),
});

/** The newest entry of `regular`. @type {import('../case.js').Step} */
async function newest(trial) {
  const { transactions: [{ id }] } = await trial.call('platform', 'GET', 'players/regular/transactions?limit=1');
  return { newest: id };
}

/** Gives the saved tail a first transaction that the ledger lacks, as after a restore. @type {import('../case.js').Step} */
async function loseFirst(trial) {
  const path = trial.path('@.tail');
  const lines = readFileSync(path, 'utf8').split('\n');
  const first = lines.findIndex((line) => line.includes('"outcome":"applied"'));
  writeFileSync(path, lines.map((line, i) => (i === first ? line.replace('"id":"', '"id":"lost-') : line)).join('\n'));
}

/** Doubles each shard's entries, with one new player. @type {import('../case.js').Step} */
async function doubled({ site: { home }, name, values: { last } }) {
  for (const [shard, entries] of Object.entries(last)) {
    const player = `${name}-${shard}`;
    await home.ok('platform', 'POST', '/v1/players', { id: player, shard });
    await book(home, entries, (i) => ({ type: 'win', id: `${player}-${i}`, player, currency: 'EUR', amount: '0' }), 'studio1');
  }
}

/** It makes the ledger longer, so no other case may follow. */
export const LONGER = ctl('ledger --verify --shard {shard}',
  { ...WHOLE, note: 'twice the entries', once: true, given: [doubled], shows: '"verified":true', goal: 'longer' });

export default [
  alike({ who: 'operator', shows: '"seq":1,' }, api('GET /v1/ledger?shard=home'), ctl('ledger --from 1 --shard home')),
  api('GET /v1/ledger?shard={shard}&limit=1000', { ...everyEntry, note: 'all pages', pages: ENTRIES, goal: 'ledger' }),
  api('GET /v1/ledger/figures?shard=home', { shows: '"seq":1,' }),
  api('GET /v1/ledger/position?shard=home&before={yesterday}T00:00:00Z', { check: (_, { text }) => assert.ok(JSON.parse(text).seq > 0) }),
  api('GET /v1/events?shard=home', { shows: '"type":' }),
  api('GET /v1/events?player=regular', { note: 'all pages', pages: EVENTS, rows: () => 2 * DAYS, goal: 'events' }),
  api('GET /v1/events?shard={shard}&limit=1000', { ...everyEntry, note: 'all pages', pages: EVENTS }),
  api('GET /v1/events?shard={shard}&type=player.limit_changed', { note: 'all pages, one match', pages: EVENTS, rows: () => 1 }),

  alike({ ...everyEntry, plain: true, output: '@-{shard}', goal: 'client' },
    ctl('export @-{shard} --format csv --shard {shard}', { shows: ',bet,' }),
    ctl('export @-{shard} --format csv --details --shard {shard}', { shows: [',bet,', 'approval'] }),
    ctl('export @-{shard} --format jsonl --shard {shard}', { shows: '"type":"bet"' })),
  ctl('export --postgres {postgres} --schema @ --shard {shard}', { ...inPostgres('SELECT count(*) FROM @.entries', ({ entries }) => entries), goal: 'client' }),
  ctl('export --totals --postgres {postgres} --schema @ --shard {shard}',
    { ...inPostgres('SELECT count(*) FROM @.player_labels', ({ players }) => players), goal: 'client' }),
  ctl('ledger --verify --shard {shard}', { ...WHOLE, shows: '"verified":true', goal: 'verify' }),
  alike({ who: 'operator', note: 'the last tenth' },
    ctl('ledger save @.tail --from {tenth} --shard {shard}', { given: [lastTenth], output: '@.tail', shows: 'sample-bet' }),
    ctl('ledger compare @.tail --shard {shard}',
      { given: [lastTenth, command('ledger save @.tail --from {tenth} --shard {shard}')], shows: '"differences":[]', goal: 'client' })),
  ctl('ledger compare @.tail --shard {shard}', {
    who: 'operator', note: 'the last tenth, which differs from its start', shows: '"action":"resend"', goal: 'client',
    given: [lastTenth, command('ledger save @.tail --from {tenth} --shard {shard}'), loseFirst],
  }),
  ctl('publish @ --webhook {webhook} --secret-file webhook.secret --since {yesterday}T23:00:00Z', published),
  ctl('publish @ --webhook {webhook} --secret-file webhook.secret --type player.limit_changed', published),

  api('POST /v1/verify?shard={shard}', { ...VERIFIED, body: {} }),
  ctl('verify --shard {shard}', VERIFIED),
  ctl('verify @.backup', { ...VERIFIED, given: [backup] }),
  ctl('verify @-archive', { ...VERIFIED, given: [archive] }),
  api('POST /v1/verify/tables?shard=home', {
    who: 'auditor', once: true, body: { index: '{index}' }, shows: '"digest":',
    given: [async (trial) => ({ index: (await trial.call('operator', 'GET', 'cluster')).applied_index })],
  }),
  api('GET /v1/backup?shard={shard}', { who: 'operator', once: true, check: ({ values }, { bytes }) => assert.ok(bytes > 10 * values.last[values.shard]) }),
  ctl('backup @.backup --shard {shard}', { who: 'operator', once: true, output: '@.backup', check: (trial) => trial.ctl('verify @.backup') }),
  api('GET /v1/log?shard=home&after={index}', {
    who: 'operator', shows: 'in-the-log',
    given: [async (trial) => {
      const index = (await trial.call('operator', 'GET', 'cluster')).applied_index;
      await trial.call('platform', 'POST', 'players', { id: '@-in-the-log', shard: 'home' });
      return { index };
    }],
  }),
  ctl('archive @-archive', { who: 'operator', once: true, check: (trial) => trial.ctl('verify @-archive') }),

  // A node notices only seconds later that a stream has been closed, so these are the last reads.
  api('GET /v1/ledger/stream?shard={shard}&from=1', { ...everyEntry, once: true, until: ({ last, shard }) => `"seq":${last[shard]},` }),
  alike({ given: [newest], once: true, rows: () => 2 * DAYS, until: (values) => `"${values.newest}"` },
    api('GET /v1/ledger/stream?player=regular&from=1'), api('GET /v1/events/stream?player=regular')),
];

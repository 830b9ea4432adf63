// Writes about players that move no money, and imports.
import assert from 'node:assert/strict';

import { alike, api, ctl } from '../case.js';
import { file, funded, LABEL, note, patch, player, post, reason, session } from '../situations.js';

const PASSWORD = { password: 'correct horse' };
const IMPORT_ROWS = 1000;

const change = (body) => patch('platform', 'players/@', body);
const sets = (part, ...given) => ({ given: [player, ...given], then: ['players/@', part] });
/** The profile has this part after the steps, and then loses it. */
const lifts = (part, ...given) => {
  const has = async (trial) => JSON.stringify(await trial.call('platform', 'GET', 'players/@')).includes(trial.fill(part));
  return { given: [player, ...given, async (trial) => assert.ok(await has(trial), `no ${part}`)], check: async (trial) => assert.ok(!await has(trial)) };
};
const other = post('platform', 'players', { id: '@-2', shard: '{shard}' });
const ONE_ROW = { note: 'one row', goal: 'row' };
const OLD_BET = { type: 'bet', id: '@-old', player: '@', currency: 'EUR', amount: '1', provider: 'demo', at: '2024-01-02T00:00:00Z' };
const imported = post('platform', 'imports/players', { players: [{ id: '@', currency: 'EUR', balance: '7' }] });
const HAS_SEVEN = { then: ['players/@/balances', '"balance":"7.00000"'] };
const HAS_OLD_BET = { then: ['transactions/@-old?provider=demo&player=@', '"id":"@-old"'] };
const restriction = [player, file('@.csv', 'player,restriction\n@,frozen\n')];

export default [
  alike({ then: ['players/@', '"id":"@"'] }, api('POST /v1/players', { body: { id: '@' } }), ctl('player add @')),
  alike(sets('"amount":"200.00000"'),
    api('PATCH /v1/players/@', { body: { limits: [{ kind: 'deposit', period: 'day', currency: 'EUR', amount: '200' }] } }), ctl('player limit @ deposit day EUR 200')),
  ctl('player status @ blocked --reason Ticket-7', sets('"status":"blocked"')),
  ctl('player unblock @ --reason Ticket-7', lifts('"status":"blocked"', change({ status: 'blocked', reason }))),
  alike({ ...sets('"status":"active"'), note: 'an active player, so nothing changes' }, api('POST /v1/players/@/return', { body: {} }), ctl('player return @')),
  ctl('player link @ @-2', sets('"@-2"', other)),
  ctl('player unlink @ --reason Ticket-7', lifts('"@-2"', other, change({ same_person_as: '@-2' }))),
  ctl('player rule-set @ strict', sets('"rule_set":"strict"')),
  ctl('player freeze @', sets('"frozen":true')),
  ctl('player unfreeze @', lifts('"frozen":true', change({ frozen: true }))),
  ctl('player lock-withdrawals @ --reason Ticket-7', sets('"withdrawals_locked":true')),
  ctl('player unlock-withdrawals @', lifts('"withdrawals_locked":true', change({ withdrawals_locked: true, reason }))),
  ctl('player currencies @ USD', sets('"currencies":["USD"]')),
  ctl('player time-zone @ Asia/Seoul', sets('Asia/Seoul')),
  ctl('player metadata @ name=Ann', sets('"name":"Ann"')),
  alike({ given: [player], then: ['players/@/labels', '"value":"SE"'] }, api('POST /v1/players/@/labels', { body: LABEL }), ctl('player label @ country SE --since 2020-01-01T00:00:00Z')),
  alike({ given: [player], then: ['players/@/notes', '"text":"Called"'] },
    api('POST /v1/players/@/notes', { body: { id: '@-note', text: 'Called' } }), ctl('note add @ @-note Called')),
  alike({ given: [player, note], then: ['players/@/notes', '"erased_at":'] }, api('DELETE /v1/players/@/notes/@-note'), ctl('note erase @ @-note')),

  api('POST /v1/players/@/password', { given: [player], once: true, body: PASSWORD, shows: '"player":"@"' }),
  api('POST /v1/login', { given: [player, post('platform', 'players/@/password', PASSWORD)], once: true, body: { player: '@', ...PASSWORD }, shows: '"player_token":' }),
  alike({ given: [player], shows: '"token":' },
    api('POST /v1/sessions', { body: { player: '@', provider: 'demo', game: 'slot-a' } }), ctl('session open @ demo slot-a')),
  api('POST /v1/authenticate', { who: 'provider', given: [...funded, session], body: { token: '{token}' }, shows: '"player":"@"' }),
  api('POST /v1/sessions/{session}/rotate', { given: [player, session], body: {}, shows: '"token":' }),
  alike({ given: [player, session], shows: '"closed_at":' }, api('DELETE /v1/sessions/{session}'), ctl('session close {session}')),
  alike({ given: funded, shows: '/stand-in/play/' },
    api('POST /v1/launches', { body: { provider: 'acme', game: 'slot-a', player: '@', currency: 'EUR' } }), ctl('game launch acme slot-a @ EUR')),

  alike({ ...ONE_ROW, ...HAS_SEVEN },
    api('POST /v1/imports/players', { body: { players: [{ id: '@', currency: 'EUR', balance: '7' }] } }),
    ctl('import players @.csv', { given: [file('@.csv', 'player,currency,balance\n@,EUR,7\n')] })),
  alike({ ...ONE_ROW, ...HAS_OLD_BET },
    api('POST /v1/imports/transactions', { given: [imported], body: { transactions: [OLD_BET] } }),
    ctl('import transactions @.csv', { given: [imported, file('@.csv', `${Object.keys(OLD_BET)}\n${Object.values(OLD_BET)}\n`)] })),
  ctl('import restrictions @.csv', { ...ONE_ROW, given: restriction, then: ['players/@', '"frozen":true'] }),
  ctl('import restrictions @.csv --dry-run', { ...ONE_ROW, given: restriction, shows: '"players":1' }),
  ctl('import players @.csv', {
    note: `${IMPORT_ROWS} rows`, once: true, then: [`players/@-${IMPORT_ROWS - 1}/balances`, '"balance":"7.00000"'],
    given: [file('@.csv', `player,currency,balance\n${Array.from({ length: IMPORT_ROWS }, (_, i) => `@-${i},EUR,7.00\n`).join('')}`)],
  }),
];

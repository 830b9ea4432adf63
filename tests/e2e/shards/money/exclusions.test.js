// Breaks, and the exclusions of linked accounts.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { outcome, payment, unique } from '../../staff/desk.js';
import { DAY_MS, moneyOf } from '../../support/money.js';
import { startSite } from './support.js';

const { home, onEachShard, verify } = await startSite();
const { post, send, read, update, takeBreak } = moneyOf(home);

await home.ctlOk('rule-set', 'add', 'strict', '--return-wait-s', '604800');

onEachShard('a longer break extends a break, and its retry is refused', async (player) => {
  const until = new Date(Date.now() + 30 * DAY_MS).toISOString();
  await takeBreak(player, new Date(Date.now() + DAY_MS).toISOString());
  assert.deepEqual([outcome(await takeBreak(player, until)), outcome(await takeBreak(player, until))], [200, 'self_excluded']);
  assert.equal((await read(`players/${player}`)).until, until);
});

onEachShard('a copied exclusion needs the request that its brand asks for', async (player) => {
  const other = unique('player');
  await send('platform', 'players', { id: other, rule_set: 'strict', same_person_as: player });
  await update(player, { status: 'self_excluded', until: new Date(Date.now() + DAY_MS).toISOString() });
  const waits = [await read(`players/${player}`), await read(`players/${other}`)].map((each) => each.return_wait_s);
  assert.deepEqual(waits, [undefined, 604800]);
});

onEachShard('the 17th imported account of an excluded person is excluded', async (player) => {
  const others = Array.from({ length: 16 }, () => ({ id: unique('player'), same_person_as: player }));
  const { results } = await send('platform', 'imports/players', { existing: true, players: [{ id: player, status: 'self_excluded' }, ...others] });
  assert.deepEqual(results.map(({ code }) => code), [...Array(16).fill(undefined), 'too_many_accounts']);
  assert.equal(outcome(await post('gateway', 'deposits', payment(others[15].id, '10'))), 'self_excluded');
  const { events } = await read(`events?player=${others[15].id}`);
  assert.deepEqual(events.map(({ type }) => type), ['player.created', 'player.status_changed', 'transaction.deposit']);
});

test('both shards verify', verify);

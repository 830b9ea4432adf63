// The console's words for errors and audit events, without a browser.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { decisionLines, detailLines } from '../../../api/console/web/lib/audit.js';
import { causeText, problemText } from '../../../api/console/web/lib/problems.js';

globalThis.localStorage = { getItem: () => null };

test('no documented error shows an agent a route or a field name', () => {
  const page = readFileSync(new URL('../../../docs/reference/error-codes.md', import.meta.url), 'utf8');
  const rows = [...page.matchAll(/^\| (\d{3}) \| `(\w+)` \| (.*?) \| (.*?) \|$/gm)];
  assert.ok(rows.length > 100);
  for (const [, status, code, title, detail] of rows) {
    const text = problemText(Number(status), { code, title, detail }, false);
    assert.match(text, /^\S.*\.$/, code);
    assert.doesNotMatch(text, status === '400' ? /\/v1|openapi|`/ : /\/v1|openapi|`|[a-z]_[a-z]/, code);
  }
});

test('an error keeps what was typed, and names the limit', () => {
  const detail = 'player "a_b /v1": A frozen account cannot bet.';
  assert.equal(problemText(422, { title: 'Frozen.', detail }, false), `Frozen. ${detail}`);
  assert.match(problemText(422, { limit: { kind: 'net_deposit', period: 'day' } }, false),
    /^Daily net deposit limit reached/);
  assert.match(causeText('hold_closed'), /^The withdrawal has already been confirmed or cancelled/);
  assert.match(causeText('no_settle'), /no missing win/);
});

test('an audit event is told in words, and its reason stays as typed', () => {
  assert.deepEqual(detailLines('status=self_excluded until_ms=1798264540411 cooling_off_s=86400 rate_per_s=5 ' +
    'current_limit=loss/week/EUR:5.00 operator_limit=stake/day/EUR:1000.00 limit=loss/week/A:B:none frozen=true reason=x frozen=false'), [
    'Status: Self-excluded', 'Until: 2026-12-26 05:55:40', 'Cooling-off period: 1 day', 'Requests per second: 5',
    'Weekly loss limit for now: 5.00 EUR', 'Daily stake limit (casino’s): 1,000.00 EUR', 'Weekly loss limit: removal in A:B', 'Frozen: yes',
    'Reason: x frozen=false']);
  assert.deepEqual(detailLines('status=self_excluded until_ms=1798264540411 lapses=true reason=asked'),
    ['Status: On a break', 'Until: 2026-12-26 05:55:40', 'Reason: asked']);
  assert.deepEqual(detailLines('player=Ann Lee expires_at_ms=never'), ['Player: Ann Lee', 'Expires: never']);
  assert.deepEqual([detailLines('free text'), detailLines(undefined)], [['free text'], []]);
});

test('a detail that cannot be split with certainty is shown as recorded', () => {
  assert.deepEqual(detailLines('id=g player=ann provider=demo', 'grant'), ['ID: g', 'Player: ann', 'Provider: demo']);
  for (const [detail, call] of [['id=g player=eve player=ann provider=demo', 'grant'], ['id=g player=eve provider=demo', 'grant_cancel']]) {
    assert.deepEqual(detailLines(detail, call), [`As recorded: ${detail}`]);
  }
  const decision = 'requested_by=ann operation=correction id=c player=bo amount=EUR:5.00 reason=ok';
  assert.deepEqual(decisionLines(decision, { type: 'correction', id: 'other', player: 'bo' }), [`As recorded: ${decision}`]);
  assert.deepEqual(detailLines('frozen=true reason=a\u2028frozen=false'), ['Frozen: yes', 'Reason: a\u2028frozen=false']);
});

test('a waiting block, kept records and their erasure have words in the audit log', () => {
  assert.deepEqual(detailLines('next_status=blocked keep_records=true erase=true'),
    ['After the break or self-exclusion: Blocked', 'Keep the records: yes', 'Erase the records: yes']);
});

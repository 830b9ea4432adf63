// The console's handling of amounts and dates, without a browser.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { accountName } from '../../../api/console/web/lib/accounts.js';
import { formatAmount, negate, parseAmount, sum } from '../../../api/console/web/lib/amount.js';
import { endOfDay, startOfDay } from '../../../api/console/web/lib/time.js';
import { seededRandom } from '../support/util.js';

test('amounts are shown and added exactly', () => {
  assert.deepEqual(
    ['92233720368547.75807', '-1234.50000', '0.00001', '0.00000', '1000', '1.5']
      .map((a) => formatAmount(a)),
    ['92,233,720,368,547.75807', '−1,234.50', '0.00001', '0.00', '1,000', '1.5'],
  );
  assert.equal(sum(['92233720368547.75807', '0.00001']), '92233720368547.75808');
  assert.equal(sum(['0.1', negate('0.30')]), '-0.20');
  assert.equal(sum([]), '0');
});

test('typed amounts are read, or rejected if they could mean two things', () => {
  const grouped = ['1,234.50', '1.234,50', '1\u202f234,50', "1'234.50"];
  for (const typed of [...grouped, '1234.50', ' 1234,50 ', '１２３４．５０']) {
    assert.equal(parseAmount(typed), '1234.50', typed);
  }
  assert.deepEqual(['.5', '007', '0,125', '1,000,000'].map(parseAmount),
    ['0.5', '7', '0.125', '1000000']);
  for (const typed of ['1,234', '1.000']) assert.throws(() => parseAmount(typed), /ambiguous/);
  for (const typed of ['', '.', '-5', '1e3', '0x10', '1,2,3', '1,234,56', '12 34', '€5']) {
    assert.throws(() => parseAmount(typed), /not an amount/, typed);
  }
});

test('random input is rejected or keeps its digits', () => {
  const random = seededRandom(1);
  const digits = (text) => BigInt(text.replace(/\D/g, ''));
  for (let i = 0; i < 3000; i++) {
    const typed =
      Array.from({ length: random.int(12) }, () => random.pick("0011223399., '-")).join('');
    let amount;
    try {
      amount = parseAmount(typed);
    } catch (error) {
      assert.match(error.message, /ambiguous|not an amount/);
      continue;
    }
    assert.match(amount, /^(0|[1-9]\d*)(\.\d+)?$/);
    assert.equal(digits(amount), digits(typed));
  }
});

test('accounts are named in words', () => {
  assert.deepEqual(
    ['provider:reels', 'player:a:b', 'house:adjustment:goodwill', 'house:shortfall', 'players'].map(accountName),
    ['Provider reels', 'Balance of a:b', 'Corrections (goodwill)', 'Written off', 'Players']);
});

test('days follow their zone', () => {
  assert.equal(startOfDay('2024-03-31', 'Europe/Malta'), '2024-03-30T23:00:00.000Z');
  assert.equal(endOfDay('2024-03-31', 'Europe/Malta'), '2024-03-31T21:59:59.999Z');
  assert.equal(startOfDay('2018-11-04', 'America/Sao_Paulo'), '2018-11-04T03:00:00.000Z');
  assert.equal(startOfDay('2024-01-01', 'Pacific/Kiritimati'), '2023-12-31T10:00:00.000Z');
});

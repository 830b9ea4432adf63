// No provider abandons a win or rollback over an obstacle that the operator can remove.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';

import { startCluster } from '../support/cluster.js';
import { GAMES } from '../support/providers/games.js';
import { Beexar } from '../support/providers/beexar.js';
import { staffOf } from '../support/providers/staff.js';

// These tests judge first responses, so a slow machine must not cause a time-out.
const cluster = await startCluster({ nodes: 1, config: { request_timeout: '30s' } });
after(() => cluster.stop());
await cluster.ctlOk('currency', 'add', 'USD', 2);

const PROTOCOLS = {
  hub88: {
    retries: ({ status }) => status !== 200,
    prize: (c, w, id) => c.win(w, id, null, 500_000, { is_supplier_promo: true }),
    undoWin: (c, w, id) => c.rollback(w, `U${id}`, id),
  },
  evolution: {
    retries: ({ status, body }) => status !== 200 || body.status === 'TEMPORARY_ERROR',
    prize: (c, w, id) => c.call('promo_payout', w, { promoTransaction: { id, amount: 5 } }),
  },
  slotegrator: {
    settings: { http_errors: true },
    retries: ({ status, body }) => status !== 200 && body.error_code === 'INTERNAL_ERROR',
    prize: (c, w, id) => c.win(w, id, '5', { type: 'promo' }),
    undoWin: (c, w, id) => c.rollback(w, `U${id}`, [['win', id, '5']]),
  },
  beexar: {
    retries: ({ status, body }) => status === 500 && body.meta.api_code === '503',
    prize: (c, w, id) => c.betwin(w, [['win', id, '5']]),
    undoWin: (c, w, id) => c.rollback(w, [[`U${id}`, id]]),
  },
};

for (const [name, { settings, retries, prize, undoWin }] of Object.entries(PROTOCOLS)) {
  const game = GAMES[name];
  const create = (policies) =>
    new game.Client(cluster).create({ deadline_ms: 30_000, ...settings }, policies);

  async function expectRetry(client, call, expected = true) {
    const response = await client.firstResponse(call);
    assert.ok(!game.accepted(response.body), response.text);
    assert.equal(retries(response), expected, response.text);
  }

  /** The calls are retried until the remedy, and then succeed. */
  async function expectPostponed(client, calls, remedy) {
    for (const call of calls) await expectRetry(client, call);
    await remedy();
    for (const call of calls) assert.ok(game.accepted(await call(client)));
  }

  test(`${name}: a wrong credential, a barred address and a disabled provider`, async () => {
    const client = await create();
    const rotation = () => ({ dialect: { ...new game.Client(cluster).dialect, overlap_s: 0 } });
    const obstacles = [
      [rotation(), rotation(), rotation()],
      [{ ip_allow: ['192.0.2.0/24'] }],
      [{ disabled: true }],
    ];
    for (const [n, obstacle] of obstacles.entries()) {
      const w = await client.newWallet();
      await game.bet(client, w, `won${n}`, 100);
      await game.bet(client, w, `undone${n}`, 200);
      for (const change of obstacle) await client.update(change);
      await expectRetry(client, (c) => c.balance(w), false);
      // The first attempt of this bet was applied. Hub88 and Slotegrator reverse a failed bet.
      const retried = name === 'evolution' || name === 'beexar';
      await expectRetry(client, (c) => game.bet(c, w, `undone${n}`, 200), retried);
      const owed = [
        (c) => game.win(c, w, `won${n}`, 1000),
        (c) => game.rollback(c, w, `undone${n}`, 200),
        (c) => prize(c, w, `prize${n}`),
      ];
      await expectPostponed(client, owed, async () => {
        assert.equal(await staffOf(client).net(w), 97);
        await client.update({ dialect: client.dialect, clear: ['ip_allow'], disabled: false });
      });
      assert.equal(await staffOf(client).net(w), 114);
    }
  });

  test(`${name}: a prize needs no session, but waits for its currency`, async () => {
    const client = await create({ require_session: true });
    const staff = staffOf(client);
    const w = { player: randomUUID(), currency: 'EUR', token: 'unknown' };
    await cluster.addPlayer(w.player);
    assert.ok(game.accepted(await prize(client, w, 'a')));
    assert.equal(await staff.net(w), 5);
    await staff.update(w, { currencies: ['EUR'] });
    const inDollars = (c) => prize(c, { ...w, currency: 'USD' }, 'b');
    await expectPostponed(client, [inDollars], () => staff.update(w, { currencies: [] }));
  });

  if (!undoWin) continue;
  test(`${name}: under shortfall reject, the rollback of a spent win waits for money`, async () => {
    const client = await create({ shortfall: 'reject' });
    const w = await client.newWallet('1');
    await prize(client, w, 'a');
    await game.bet(client, w, 'b', 600);
    const deposit = () => cluster.addPlayer(w.player, '7');
    await expectPostponed(client, [(c) => undoWin(c, w, 'a')], deposit);
    assert.equal(await staffOf(client).net(w), 2);
  });
}

test('a wrong secret gets the final error, except around a rotation', async () => {
  const isFinal = {
    beexar: ({ status, body }) => status === 400 && body.meta.api_code === '403',
    evolution: ({ status, body }) => status === 200 && body.status === 'INVALID_TOKEN_ID',
  };
  for (const [name, final] of Object.entries(isFinal)) {
    const { Client, bet, win, rollback } = GAMES[name];
    const client = await new Client(cluster).create({ deadline_ms: 30_000 });
    const w = await client.newWallet();
    const stranger = new Client(cluster, client.id);
    const calls = name === 'beexar' ? [bet, win, rollback] : [bet];
    for (const [change, expected] of [
      [{ overlap_s: 0 }, true], // nothing has been replaced
      [{ secret: 'the-second-secret' }, false],
      [{ overlap_s: 2 * 86_400 }, true], // the previous secret works for days
      [{ overlap_s: 0 }, false],
      [{ deadline_ms: 29_000 }, false],
    ]) {
      await client.update({ dialect: change });
      for (const call of calls) {
        const response = await stranger.firstResponse((c) => call(c, w, 'b', 100));
        assert.equal(final(response), expected, `${name} ${JSON.stringify(change)} ${response.text}`);
      }
    }
  }
  const { id } = await new Beexar(cluster).create();
  assert.ok(isFinal.beexar(await cluster.request(null, 'POST', `/p/${id}/betwin`, {})), 'without a signature');
});

test('beexar: a repeated bet is retried under any secret, and the error reveals nothing', async () => {
  const client = await new Beexar(cluster).create({ deadline_ms: 30_000 });
  const w = await client.newWallet();
  const bet = (id) => (c) => c.betwin(w, [['bet', id, '1']]);
  await bet('applied')(client);
  for (const n of [2, 3, 4]) await client.update({ dialect: { secret: `the-secret-${n}`, overlap_s: 0 } });
  await client.update({ dialect: { overlap_s: 3600 } }); // revives nothing
  const answers = new Set();
  for (const secret of [client.secret, 'the-secret-3', 'an-unknown-secret']) {
    for (const id of ['applied', 'new']) {
      const response = await Object.assign(new Beexar(cluster, client.id), { secret }).firstResponse(bet(id));
      assert.ok(PROTOCOLS.beexar.retries(response), response.text);
      answers.add(response.text);
    }
  }
  assert.equal(answers.size, 1);
  assert.equal(await staffOf(client).net(w), 99);
});

// A restore after the raise loses staff's decisions, and gives their rows other seqs. `ledger compare` lists each
// decision, and none as one to resend. The steps are those of docs/operating/reopening.md.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { restoreInto } from '../e2e/shards/restoring.js';
import { correction, outcome, payment } from '../e2e/staff/desk.js';
import { startCluster } from '../e2e/support/cluster.js';
import { Table } from './old-plays.js';
import { NEW, OLD, restartAs } from './support.js';

const cluster = await startCluster({ nodes: 1, binary: OLD, config: { request_timeout: '30s' } });
after(() => cluster.stop());
await cluster.ok('operator', 'POST', '/v1/providers', { id: 'slots', require_session: false });
cluster.keys.slots = await cluster.addKey('slots', 'provider');
const tables = ['ann', 'ben', 'cat', 'dan', 'eve', 'fay', 'gil'].map((player) => new Table((...call) => cluster.request(...call), player));
const [ann, ben, cat, dan, eve, fay, gil] = tables;
for (const { player } of tables) await cluster.addPlayer(player, '100');

const post = async (who, path, body) => outcome(await cluster.request(who, 'POST', `/v1/${path}`, body));
const available = () => Promise.all(tables.map(async (table) => Number((await table.funds()).available)));
const depositOfFay = () => post('gateway', 'deposits', payment('fay', '700', 'fay-d'));
const resolveAsBefore = (player, seq) => post('platform', `exceptions/${seq}/resolve`, { player, id: `${player}-w`, reason: 'game log', version: 'provider' });
const correctDan = (seq) => post('platform', 'corrections', { ...correction('dan', '-20', 'dan-c'), resolves: seq, resolves_id: 'dan-w' });

async function differences() {
  const { differences: rows } = JSON.parse(await cluster.ctlOk('--json', 'ledger', 'compare', 'told.jsonl'));
  return rows.map(({ action, type, id, told, booked, row }) => [
    action,
    type === 'resolve' ? `${row}:` : id.replace(/(?<=:retake):\d+/, ''),
    type === 'resolve' || booked ? [told, booked].filter(Boolean).join(' / ').replaceAll('.00000', '') : row,
  ].filter(Boolean).join(' '));
}

// Both backups have Ann's held win, Ben's voided round, Cat's fee, two bonuses, and Fay's exclusion.
await ann.bet('b', '50');
await ann.void('b');
const { seq: rowOfAnn } = await ann.win('w', '800', 'b');
await ben.bet('b', '50');
await ben.win('first', '80', 'b');
await ben.voidRound();
await cat.together({ type: 'bet', id: 'b', amount: '10' }, { type: 'adjust', id: 'fee', amount: '-5' });
for (const table of [dan, eve]) await table.bonus('50', { wagering: 30 });
await cluster.ok('platform', 'PATCH', '/v1/players/fay', { status: 'self_excluded' });
await cluster.ctlOk('backup', 'before.bak');
await restartAs(cluster.nodes[0], NEW);
await cluster.ctlOk('cluster', 'upgrade', '--yes');
await cluster.ctlOk('backup', 'after.bak');

// The lost tail.
await cat.void('fee');
const { seq: rowOfBen } = await ben.win('w', '20', 'b');
await cat.win('w', '30', 'b');
const { seq: rowOfDan } = await dan.win('w', '20', undefined, { round: undefined });
await eve.win('w', '25', 'b');
await eve.bet('b', '10');
assert.equal(await depositOfFay(), 'self_excluded');
assert.equal(await post('gateway', 'chargebacks', { ...payment('fay', '5000', 'fay-c'), original: (await fay.history()).at(-1).id }), 'exceeds_deposit');
await gil.bet('b', '50');
await gil.voidRound();
await gil.win('w', '800', 'b');
for (const table of [ann, ben, cat]) assert.equal(await table.resolve('w', 'provider'), 200);
assert.equal(await gil.resolve('w', 'casino'), 200);
assert.equal(await correctDan(rowOfDan), 200);
const BALANCES = [850, 150, 115, 100, 115, 100, 100];
assert.deepEqual(await available(), BALANCES);
await cluster.ctlOk('ledger', 'save', 'told.jsonl', '--from', 1);

for (const when of ['after', 'before']) {
  test(`a backup from ${when} the raise`, async () => {
    await restoreInto(cluster, cluster.path(`${when}.bak`), ['--closed']);
    assert.deepEqual(await differences(), [
      'decide cat-fee:void', 'resend ben-w', 'resend cat-w', 'resend dan-w', 'resend eve-w', 'resend eve-b', 'decide eve-w:release',
      'decide fay-d', 'decide fay-c',
      'resend gil-b', 'decide gil-b:void', 'decide gil-round', 'resend gil-w',
      'decide ann-b:retake', 'decide ann-w:release', `decide seq ${rowOfAnn}: provider`,
      'decide ben-first:retake', 'decide ben-b:retake', 'decide ben-w:release', 'decide ben-w: provider',
      'decide cat-fee:retake', 'decide cat-w:release', 'decide cat-w: provider',
      'decide gil-w:void', 'decide gil-w: casino',
      'decide dan-c dan-w',
    ]);
    if (when === 'before') {
      assert.equal(await resolveAsBefore('ann', rowOfAnn), 'upgrade_required');
      await cluster.ctlOk('cluster', 'upgrade', '--yes');
    }

    // Cat's win gets the seq that Ben's had. Hers and Gil's are paid, because their voids are lost too.
    await cluster.ctlOk('cluster', 'open', '--resend');
    await dan.win('w', '20', undefined, { round: undefined });
    assert.equal((await cat.win('w', '30', 'b')).seq, rowOfBen);
    await gil.bet('b', '50');
    await gil.win('w', '800', 'b');
    await ben.win('w', '20', 'b');
    await eve.win('w', '25', 'b');
    await eve.bet('b', '10');
    assert.ok((await differences()).includes('decide gil-w held 800 / applied 800'));

    const before = await available();
    assert.equal(await resolveAsBefore('ben', rowOfBen), 'stale');
    assert.equal(await correctDan(rowOfDan), 'stale');
    assert.deepEqual(await available(), before);
    assert.deepEqual(JSON.parse(await cluster.ctlOk('--json', 'cluster', 'rejected')).transactions, []);

    for (const table of [ben, ann]) assert.equal(await table.resolve('w', 'provider'), 200);
    await gil.voidRound();
    assert.equal(await correctDan((await dan.lookup('w')).seq), 200);
    await cluster.ctlOk('cluster', 'open');
    assert.equal(await depositOfFay(), 'self_excluded');
    assert.deepEqual(await available(), BALANCES);
    assert.deepEqual((await fay.report('exceptions')).map(({ kind }) => kind), ['rejected_deposit']);
    assert.deepEqual(await differences(), [
      'decide cat-fee:void', 'decide cat-w held 30 / applied 30', 'decide fay-c', 'decide gil-w held 800 / applied 800',
      'decide cat-fee:retake', 'decide cat-w:release', 'decide cat-w: provider', 'decide gil-w: casino',
    ]);
    await cluster.ctlOk('verify');
  });
}

test('another version of a play is listed', async () => {
  await restoreInto(cluster, cluster.path('after.bak'), []);
  assert.equal(await ann.resolve('w', 'both'), 200);
  assert.ok((await differences()).includes(`decide seq ${rowOfAnn}: provider / both`));
});

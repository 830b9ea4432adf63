// florinctl import transactions, its route, and what reports make of imported entries.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { after, test } from 'node:test';
import { buffer } from 'node:stream/consumers';

import { hire } from '../staff/desk.js';
import { BUILD, startCluster } from '../support/cluster.js';
import { Evolution } from '../support/providers/evolution.js';
import { Slotegrator } from '../support/providers/slotegrator.js';
import { Stripe } from '../support/providers/stripe.js';
import { HEADER as STATEMENT_HEADER, brief, reconcile } from './support.js';

const cluster = await startCluster({ nodes: 1 });
after(() => cluster.stop());
await cluster.ctlOk('gateway', 'add', 'cards', '--shared-ids', 'yes');

const stripe = await new Stripe(cluster).create({}, { shared_ids: true });
const evolution = await new Evolution(cluster).create();

const HEADER = 'type,id,player,currency,amount,provider,original,round';
const run = (what, lines, ...flags) =>
  cluster.ctl('import', what, cluster.write('in.csv', `${lines.join('\r\n')}\r\n`), ...flags);
const report = async (name, query = '') =>
  (await cluster.ok('auditor', 'GET', `/v1/reports/${name}?from=2020-01-01&to=2099-01-01${query}`)).rows;
const numbers = (row, ...names) => names.map((name) => Number(row[name]));
const send = (transactions, who = 'platform') => cluster.request(who, 'POST', '/v1/imports/transactions', { transactions });

async function imported(what, lines, ...flags) {
  const { code, stdout, stderr } = await run(what, lines, '--json', ...flags);
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout);
}

test('a player file carries debts, time zones and the use of limits', async () => {
  const lines = [
    'player,currency,balance,debt,time_zone,deposit_limit_month,deposit_used_month',
    'ann,EUR,90,,Asia/Seoul,1000,900',
    'ben,EUR,,30,,,',
  ];
  const maps = ['--map', 'debt=debt', '--map', 'time_zone=time_zone'];
  assert.match((await run('players', lines, ...maps)).stderr, /line 2.*needs --usage-at/);
  assert.match((await run('players', [lines[0], 'x,EUR,1,1'], ...maps)).stderr, /column debt.*beside a balance/);
  assert.match((await run('players', [lines[0], 'x,EUR,1,,CEST+2'], ...maps)).stderr, /not a time zone/);
  assert.match((await run('players', lines)).stderr, /--map 'debt=debt'.*\n.*--map 'time_zone=time_zone'/);
  for (const created of [2, 0]) {
    const totals = await imported('players', lines, ...maps, '--existing', 2 - created, '--usage-at', new Date().toISOString());
    assert.deepEqual([totals.created, ...numbers(totals.currencies[0], 'total', 'debt')], [created, 90, 30]);
  }
  const ann = await cluster.ok('platform', 'GET', '/v1/players/ann');
  assert.deepEqual([ann.time_zone, Number(ann.limits[0].used)], ['Asia/Seoul', 900]);
  assert.deepEqual(numbers((await report('liability'))[0], 'migrations', 'closing', 'debt'), [60, 90, 30]);
});

test('imported entries are marked, and count only as open stakes', async () => {
  const NAMES = ['ggr', 'payments', 'players', 'bonuses', 'journal', 'trial-balance', 'exceptions'];
  const reports = () => Promise.all([
    ...NAMES.map((name) => report(name)),
    report('statement', '&player=ann'),
    report('thresholds', '&currency=EUR&measure=deposits&amount=1&window_days=1'),
  ]);
  const before = await reports();
  const from = (await cluster.ledger()).length;
  const lines = [
    'Open at the switch',
    'Type;Transaction ID;User ID;Currency;Amount;Provider;Original ID;Round ID;Created at',
    'BET;b1;ann;eur;10,00;demo;;r1;31.03.2026 14:30',
    'Bet;b2;ann;EUR;7,50;demo;;r2',
    'Bet;b3;ann;EUR;1;demo;;r3',
    'Win;w3;ann;EUR;1.234,50;demo;b3;r3',
    'Rollback;x4;ann;EUR;0;demo;b4',
    'Deposit;d1;ann;EUR;100;cards',
    'Refund;f1;ann;EUR;40;cards;d1',
    'Total;;;;1.393,00',
  ];
  const dry = await imported('transactions', lines, '--dry-run');
  assert.deepEqual(
    dry.currencies.map((c) => [c.type, ...numbers(c, 'rows', 'total')].join()),
    ['bet,3,18.5', 'win,1,1234.5', 'rollback,1,0', 'deposit,1,100', 'refund,1,40'],
  );
  assert.equal((await cluster.ledger()).length, from);
  assert.equal((await imported('transactions', lines)).rejected, 0);

  const entries = (await cluster.ledger()).slice(from);
  assert.deepEqual(entries.map((e) => [e.imported, e.postings.length]), Array(7).fill([true, 0]));
  const { events } = await cluster.ok('platform', 'GET', '/v1/events?type=transaction.bet');
  assert.deepEqual(events, []);
  assert.equal((await cluster.ctlOk('export')).match(/,imported,/g).length, 7);
  assert.match(await cluster.ctlOk('ledger'), /outcome +imported\n/);
  assert.deepEqual(await reports(), before);
  assert.deepEqual(numbers((await report('liability'))[0], 'open_stakes', 'closing'), [17.5, 90]);

  const round = async (id) => numbers(await cluster.ok('platform', 'GET', `/v1/rounds/${id}`), 'bet', 'won');
  assert.deepEqual([await round('r2'), await round('r3')], [[7.5, 0], [1, 1234.5]]);

  await cluster.ctlOk('win', 'w1', 'ann', 'EUR', 25, '--bet', 'b1', '--round', 'r1');
  await cluster.ok('provider', 'POST', '/v1/rollbacks', { id: 'x2', player: 'ann', currency: 'EUR', original: 'b2' });
  assert.deepEqual([await round('r1'), await round('r2')], [[10, 25], [0, 0]]);
  assert.deepEqual(numbers((await report('ggr'))[0], 'bets', 'wins', 'ggr', 'bet_count'), [-7.5, 25, -32.5, 0]);
  assert.deepEqual(numbers((await report('liability'))[0], 'open_stakes', 'closing'), [0, 122.5]);
  const statement = await report('statement', '&player=ann');
  assert.deepEqual(statement.map((row) => row.kind), ['opening', 'opening_balance', 'win', 'rollback', 'closing']);
  const at = new Date().toISOString();
  const listed = [STATEMENT_HEADER, `w1,win,ann,EUR,25,${at}`, `x2,rollback,ann,EUR,7.5,${at}`];
  assert.deepEqual(brief(await reconcile(cluster, { provider: 'demo', from: '2020-01-01', to: '2099-01-01' }, listed)), []);
  await cluster.ctlOk('ledger', '--verify');
});

test('a file with an error or a doubtful column imports nothing', async () => {
  const entries = (await cluster.ledger()).length;
  const good = 'bet,g1,ann,EUR,1,demo,,';
  const dispute = ['deposit,p,ann,EUR,9,cards', 'chargeback,dp,ann,EUR,9,cards,p', 'reversal,,ann,EUR,9,cards,dp'];
  for (const [lines, message] of [
    [[HEADER, good, 'stake,s,ann,EUR,1,demo'], /line 3, column type: 'stake' is not a type/],
    [[HEADER, good, 'bet,s,ann,EUR,-1,demo'], /line 3.*is negative/],
    [[HEADER, good, 'bet,s,ann,EUR,,demo'], /line 3: the bet lacks amount/],
    [[HEADER, good, 'rollback,s,ann,EUR,,demo'], /line 3: the rollback lacks original/],
    [[HEADER, good, 'refund,s,ann,EUR,1,demo,g1'], /line 3.*'demo' is not a gateway.*the type rollback/],
    [[HEADER, good, 'bet,1.23E+17,ann,EUR,1,demo'], /line 3.*has rounded/],
    [[HEADER, good, 'rollback,s,ann,EUR,,demo,9001.0'], /line 3, column original.*formatted as a number/],
    [[HEADER, good, `bet,${'x'.repeat(513)},ann,EUR,1,demo`], /line 3.*over 512 bytes/],
    ...[['external', 'a81f'], ['decimals', 2], ['status', 'Failed'], ['payout', '25.00'], ['parent', 'b7']].map(([column, value]) =>
      [[`${HEADER},${column}`, `${good},${value}`], RegExp(`--ignore '${column}'\\n.*leave out the pending and rejected rows.*row of its own`)]),
    [[HEADER, 'rollback,x,ann,EUR,1,demo,g1', good], /line 2: no earlier row of this player has 'g1'/],
    [[HEADER, 'rollback,x,ann,EUR,0,demo,g1', good], /line 3: 'g1' follows its rollback in line 2/],
    [[HEADER, good, 'rollback,x,ann,EUR,,demo,17'], /line 3: no earlier row .* '17'/],
    [[HEADER, good, 'win,w,ann,EUR,5,demo,17'], /line 3: no earlier row .* '17'/],
    [[HEADER, good, 'win,w,ben,EUR,5,demo,g1'], /line 3: no earlier row .* 'g1'/],
    [[HEADER, good, good], /line 3: 'g1' is also in line 2/],
    [[HEADER, ...dispute, dispute[1]], /line 5: 'dp' is also in line 3/],
    [[HEADER, ...dispute, 'chargeback,dp:2,ann,EUR,9,cards,p', dispute[2]], /line 6: 'dp' is also in line 4/],
    [[HEADER, 'bet,17,ann,EUR,1,demo,ticket-4'], /line 2: a bet of 'demo' cannot have a bet or original/],
    [[`${HEADER},reference`, 'deposit,17,ann,EUR,1,cards,,,tx-4'], /line 2.*cannot have a reference; use --map id=/],
    [[HEADER, `deposit,ch_4,ann,EUR,1,${stripe.id}`], /line 2.*not the id of a payment intent/],
    [[HEADER, `bet,17,ann,EUR,1,${evolution.id}`], /line 2: the bet lacks reference/],
    [[`${HEADER},reference`, `win,17,ann,EUR,1,${evolution.id},,,f`], /line 2: no earlier row .* 'f'/],
    [['id,player,currency,amount', 'g1,ann,EUR,1'], /no column 'type'/],
  ]) {
    const { code, stderr } = await run('transactions', lines);
    assert.match(stderr, message);
    assert.equal(code, 2);
  }
  assert.equal((await cluster.ledger()).length, entries);
  await imported('transactions', [`${HEADER},external,decimals,at`, 'bet,1,ann,EUR,250,demo,,,a81f,2,today'],
    '--map', 'id=external', '--map', 'unit=decimals', '--ignore', 'at|id');
  const entry = (await cluster.ledger()).at(-1);
  assert.deepEqual([entry.id, Number(entry.amount)], ['a81f', 2.5]);
});

test('an option decides the case of UUIDs in capitals', async () => {
  const [player, bet, win] = ['A', 'B', 'C'].map((first) => `${first}B8E7C1A-55F1-4C1E-9A55-3E1F0C2D4B6A`);
  const players = ['player,currency,balance', `${player},EUR,115`];
  assert.match((await run('players', players)).stderr, /line 2.*--player-uuid-case/);
  await imported('players', players, '--player-uuid-case', 'keep');
  const lines = [HEADER, `bet,bet:${bet},${player},EUR,10,demo`, `win,${win},${player},EUR,25,demo,bet:${bet}`];
  assert.match((await run('transactions', lines, '--dry-run')).stderr, /--player-uuid-case.*\n.*column id.*--uuid-case/);
  const flags = ['--player-uuid-case', 'keep'];
  const result = await run('transactions', lines, ...flags);
  assert.deepEqual([result.code, /line 2, column id.*--uuid-case/.test(result.stderr)], [2, true]);
  await imported('transactions', lines, ...flags, '--uuid-case', 'lower');
  const retry = { id: win.toLowerCase(), bet: `bet:${bet.toLowerCase()}`, player, currency: 'EUR', amount: '25' };
  const { replayed, balance } = await cluster.ok('provider', 'POST', '/v1/wins', retry);
  assert.deepEqual([replayed, Number(balance)], [true, 115]);
});

test('a repeat with the other case of UUIDs books nothing twice', async () => {
  for (const [first, second, uuid] of [['keep', 'lower', 'DB8E7C1A-55F1-4C1E-9A55-3E1F0C2D4B6A'], ['lower', 'keep', 'EB8E7C1A55F14C1E9A553E1F0C2D4B6A']]) {
    for (const [what, option, lines] of [
      ['players', '--player-uuid-case', ['player,currency,balance', `${uuid},EUR,90`]],
      ['transactions', '--uuid-case', [HEADER, `bet,TXID${uuid},ann,EUR,10,demo`]],
      ['transactions', '--uuid-case', [HEADER, `deposit,${uuid},ann,EUR,10,cards`]],
    ]) {
      await imported(what, lines, option, first);
      const entries = (await cluster.ledger()).length;
      const { code, stderr } = await run(what, lines, option, second);
      assert.deepEqual([code, RegExp(`line 2.*in the other case.*${option}`).test(stderr)], [2, true], stderr);
      await imported(what, lines, option, first, ...(what === 'players' ? ['--existing', 1] : []));
      assert.equal((await cluster.ledger()).length, entries);
    }
  }
  await cluster.ok('provider', 'GET', '/v1/transactions/TXIDeb8e7c1a55f14c1e9a553e1f0c2d4b6a');
});

test('a ticket with a long id is imported, and its result finds it', async () => {
  const ticket = `티켓 ${'7'.repeat(200)}`;
  await imported('players', ['player,currency,balance', 'punter,EUR,90']);
  await imported('transactions', [HEADER.replace('amount', 'cents'), `bet,bet:${ticket},punter,EUR,1000,demo,,${ticket}`],
    '--map', 'amount=cents', '--amount-scale', 2);
  const steps = [{ type: 'bet', id: `bet:${ticket}`, amount: '10' }, { type: 'win', id: `win:${ticket}`, bet: `bet:${ticket}`, amount: '25' }];
  const play = await cluster.ok('provider', 'POST', '/v1/plays', { player: 'punter', currency: 'EUR', round: ticket, steps });
  assert.deepEqual([Number(play.available), play.steps[0].replayed], [115, true]);
});

test('rows may share an id where their protocol does', async () => {
  const slots = await new Slotegrator(cluster).create();
  const rows = [
    [evolution, 'bet,D1,10,,f1', 'bet,D2,10,,f2', 'rollback,D1,10,D1,f1', 'win,C2,5,,f2', 'rollback,D3,0,D3,f3'],
    [slots, 'bet,b,10,0,b', 'win,w,25,b', 'rollback,x,10,b', 'rollback,x,25,w', 'bet,c,3,c', 'rollback,y,3,c', 'rollback,z,3,y'],
    [stripe, 'deposit,pi_1,9', 'chargeback,dp,9,pi_1', 'reversal,dp,9,dp', 'chargeback,dp:2,9,pi_1', 'reversal,dp,9,dp:2'],
  ].flatMap(([{ id }, ...lines]) => lines.map((line) => `${id},ann,EUR,table,${line}`));
  const totals = await imported('transactions', ['provider,player,currency,round,type,id,amount,original,reference', ...rows]);
  assert.deepEqual([totals.rows, totals.rejected], [17, 0]);
  const round = await cluster.ok('platform', 'GET', `/v1/rounds/table?provider=${slots.id}&player=ann`);
  assert.deepEqual(numbers(round, 'bet', 'won'), [3, 0]);

  await imported('transactions', [`${HEADER},reference`, `deposit,17,ann,EUR,1,${stripe.id},,,pi_2`], '--map', 'id=reference', '--ignore', 'id');
  assert.equal((await cluster.ledger()).at(-1).id, 'pi_2');
});

test('each row has its own result', async () => {
  const bet = { type: 'bet', id: 'n1', player: 'ann', currency: 'EUR', amount: '1', provider: 'demo' };
  const rows = [
    [7, 'malformed'],
    [{ ...bet, type: 'withdrawal' }, 'malformed'],
    [{ ...bet, amount: undefined }, 'malformed'],
    [{ ...bet, id: 'x'.repeat(1025) }, 'malformed'],
    [{ ...bet, type: 'deposit', id: 'x'.repeat(129), provider: undefined, gateway: 'cards' }, 'malformed'],
    [{ ...bet, gateway: 'cards' }, 'malformed'],
    [{ ...bet, note: 'x' }, 'unknown_field'],
    [bet, undefined],
    [{ ...bet, amount: '2' }, 'idempotency_conflict'],
    [{ ...bet, type: 'win', id: 'w1', amount: '25' }, 'already_booked'],
    [{ ...bet, provider: 'nobody' }, 'unknown_provider'],
    [{ ...bet, type: 'deposit', provider: undefined, gateway: 'bank' }, 'shared_ids_required'],
  ];
  const { body } = await send(rows.map(([row]) => row));
  assert.deepEqual(body.results.map(({ code }) => code), rows.map(([, code]) => code));
  assert.equal((await send(Array(8193).fill({}))).status, 413);

  const { code, stderr } = await run('transactions', [HEADER, 'bet,n2,ann,EUR,1,demo', 'bet,n3,nobody,EUR,1,demo']);
  assert.deepEqual([code, /line 3: unknown_player/.test(stderr)], [1, true]);

  const agent = await hire(cluster, '1000', { scopes: ['imports', 'bonuses'] });
  assert.equal((await agent.post('imports/transactions', { transactions: [bet] })).status, 403);
  const marketer = await hire(cluster, '1000', { scopes: ['bonuses'] });
  await cluster.addPlayer('cat');
  const grant = { id: 'g', player: 'cat', currency: 'EUR', amount: '1', wagering: 30, expires_s: 60, wagering_left: '1' };
  assert.deepEqual([(await marketer.post('bonuses', grant)).status, (await agent.post('bonuses', grant)).status], [403, 200]);
});

test('an import that is killed finishes when it is repeated', async () => {
  const ROUNDS = 4000;
  const lines = Array.from({ length: ROUNDS }, (_, i) => `bet,k${i},ann,EUR,1,demo,,k${i}\nwin,v${i},ann,EUR,2.00,demo,k${i},k${i}`);
  const head = async () => (await cluster.ok('auditor', 'GET', '/v1/ledger/position')).seq;
  const before = await head();
  // The node applies the first batch, and florinctl dies before it hears so.
  const proxy = createServer(async (request, response) => {
    const { method, url, headers: { authorization } } = request;
    const body = method === 'POST' ? await buffer(request) : undefined;
    const headers = { authorization, 'content-type': 'application/json' };
    const answer = await fetch(cluster.nodes[0].url + url, { method, headers, body });
    const text = await answer.text();
    if (body && answer.ok) child.kill('SIGKILL');
    else response.writeHead(answer.status).end(text);
  }).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  const env = { ...cluster.env, FLORIN_ENDPOINTS: `http://127.0.0.1:${proxy.address().port}` };
  const file = cluster.write('big.csv', [HEADER, ...lines].join('\n'));
  const child = spawn(`${BUILD}/florinctl`, ['import', 'transactions', file, '--timeout', '60s'], { env, stdio: 'ignore' });
  const [, signal] = await once(child, 'exit');
  proxy.close().closeAllConnections();
  assert.deepEqual([signal, (await head()) - before], ['SIGKILL', 7000]);

  const { currencies } = await imported('transactions', [HEADER, ...lines], '--timeout', '60s');
  assert.deepEqual(currencies.map((c) => Number(c.imported) + Number(c.already_imported)), [ROUNDS, 2 * ROUNDS]);
  assert.ok(Number(currencies[0].already_imported) >= 3500);
  assert.equal((await head()) - before, 2 * ROUNDS);
});

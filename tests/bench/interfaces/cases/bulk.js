// Bulk jobs of one row, each for a new player. `make bench-bulk` measures large ones.
import { boundary } from '../../../e2e/bulk/support.js';
import { alike, api, ctl } from '../case.js';
import { afterVoid, command, file, funded, heldWin, patch, post, reason } from '../situations.js';

const CSV = 'player,currency,amount\n@,EUR,5\n';
const JOB = { id: '@', operation: 'correction', reason, file: { csv: CSV } };
const started = post('platform', 'bulk-jobs', JOB);
const stopped = post('platform', 'bulk-jobs/@/stop', { reason });
const table = file('@.csv', CSV);

/** @type {import('../case.js').Step} */
const mark = async () => ({ from: await boundary() });
/** @type {import('../case.js').Step} */
const markEnd = async () => ({ to: await boundary() });

/** @type {(part: string, ...given: Function[]) => object} */
const leaves = (part, ...given) => ({ given: [...funded, ...given], then: ['players/@/balances', part] });
/** @type {(shows: string, ...given: Function[]) => object} */
const makes = (shows, ...given) => ({ given: [...funded, ...given], shows });

export default [
  api('POST /v1/bulk-jobs', { ...makes('"status":"running"'), body: JOB }),
  alike(leaves('"balance":"105.00000"', started), api('POST /v1/bulk-jobs/@/run'), ctl('bulk run @')),
  alike(makes('"status":"stopped"', started), api('POST /v1/bulk-jobs/@/stop', { body: { reason } }), ctl('bulk stop @ --reason Ticket-7')),
  api('POST /v1/bulk-jobs/@/resume', { ...makes('"status":"running"', started, stopped), body: { reason } }),
  ctl('bulk resume @ --reason Ticket-7', leaves('"balance":"105.00000"', started, stopped)),
  alike(makes('"waiting":1', started), api('GET /v1/bulk-jobs/@'), ctl('bulk show @')),
  api('GET /v1/bulk-jobs/@/rows', makes('"player":"@"', started)),
  alike(makes('"operation":"correction"', started), api('GET /v1/bulk-jobs'), ctl('bulk list')),

  ctl('bulk correction @ --file @.csv --reason Ticket-7', leaves('"balance":"105.00000"', table)),
  ctl('bulk bonus @ --file @.csv --wagering 5 --expires-s 86400 --reason Ticket-7', leaves('"bonus_balance":"5.00000"', table)),
  ctl('bulk void @ --provider demo --from {from} --to {to} --reason Ticket-7', leaves('"balance":"100.00000"', mark, heldWin, markEnd)),
  ctl('bulk release @ --provider demo --from {from} --to {to} --reason Ticket-7', leaves('"available":"5100.00000"', mark, heldWin, markEnd)),
  ctl('bulk resolve @ --provider demo --take provider --file @.csv --reason Ticket-7',
    leaves('"available":"103.00000"', ...afterVoid, command('report exceptions --kind after_void --player @ --output @.csv'))),
  ctl('bulk lock @ --file @.csv --reason Ticket-7', { given: [...funded, table], then: ['players/@', '"withdrawals_locked":true'] }),
  ctl('bulk unlock @ --file @.csv --reason Ticket-7', makes('"applied":1', table, patch('platform', 'players/@', { withdrawals_locked: true, reason }))),
];

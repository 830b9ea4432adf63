// The first load of each page of the console, with the operator's key unless the page needs another.
import assert from 'node:assert/strict';

import { page } from '../case.js';
import { afterVoid, funded, player, post, reason } from '../situations.js';

const JOB = { id: '@', operation: 'correction', reason, file: { csv: 'player,currency,amount\n@,EUR,1\n' } };
const paidInBulk = [player, post('platform', 'bulk-jobs', JOB), post('platform', 'bulk-jobs/@/run', {})];

export default [
  page('overview', { shows: 'EUR' }),
  page('players', { shows: 'heavy' }),
  page('attention', { shows: 'sample' }),
  page('attention?queue=withdrawals', { shows: 'Confirm' }),
  page('approvals', { shows: 'agent' }),
  page('bulk-jobs', { given: paidInBulk, shows: 'Post corrections' }),
  page('due-diligence?measure=deposits&amount=20&currency=EUR', { check: (_, { text }) => assert.match(text, /p\d+/) }),
  page('payments', { shows: 'sample-in' }),
  page('reports', { shows: 'EUR' }),
  page('reconciliation', { shows: 'acme' }),
  page('month-end', { shows: 'EUR' }),
  page('providers', { shows: 'studio0' }),
  page('stops', { shows: 'studio0' }),
  page('setup', { shows: 'USD' }),
  page('cluster', { shows: '127.0.0.1' }),
  page('staff', { shows: 'boss' }),
  page('keys', { shows: 'studio0' }),
  page('audit', { shows: 'Save reconciliation' }),
  page('search?q=regul', { shows: 'regular' }),
  page('player?id=heavy', { shows: 'studio' }),
  page('statement?id=heavy', { shows: 'EUR' }),
  page('round?id=sample-round&provider=demo&player=sample', { shows: 'sample-bet' }),
  page('transaction?id=sample-bet&provider=demo&player=sample', { shows: 'sample-round' }),
  page('play?id=@-late&provider=demo&player=@&seq={seq}', { given: [...funded, ...afterVoid], shows: 'take one version' }),
  page('exceptions?player=@', { given: [...funded, ...afterVoid], shows: 'Compare versions' }),
  page('unallocated?id=sample-stray&gateway=adyen', { shows: '5.00' }),
  page('approval?id={approval}', { shows: 'Ticket-7' }),
  page('bulk-job?id=@', { given: paidInBulk, shows: 'This posted 1 correction' }),
  page('new-bulk-job', { who: 'platform', shows: 'studio0' }),
  page('person?id=office', { shows: 'sample' }),
  page('provider?id=studio0', { shows: 'Refused requests' }),
  page('gateway?id=bank', { shows: 'bank' }),
];

// The reports as pages and as downloads, the audit log, and reconciliation.
import { alike, api, ctl } from '../case.js';

const PAGE = { shows: '"currency":"EUR"' };
const THRESHOLD = 'measure=deposits&amount=20&currency=EUR';
const everyPlayer = { rows: ({ players }) => players };
/** The header, and a row. */
const some = { rows: () => 2 };
const agrees = (name) => ({ shows: `"matched":{${name}Rows}` });

export default [
  alike(PAGE,
    ...['ggr', 'payments', 'liability', 'players', 'bonuses', 'journal', 'trial-balance', 'exceptions'].flatMap((name) =>
      [api(`GET /v1/reports/${name}`), ctl(`report ${name}`)]),
    api('GET /v1/reports/ggr?group_by=day,provider,game'),
    api('GET /v1/reports/ggr?group_by=day&tz=Asia/Kolkata'),
    api('GET /v1/reports/liability?group_by=day,segment'),
    api('GET /v1/reports/exceptions?kind=stuck_round&order=newest&stuck_after_s=0&limit=50'),
    api('GET /v1/reports/statement?player=heavy'), ctl('report statement --player heavy'),
    api('GET /v1/reports/statement?player=heavy&lines=true'),
    api(`GET /v1/reports/thresholds?${THRESHOLD}`), ctl('report thresholds --measure deposits --amount 20 --currency EUR'),
    api(`GET /v1/reports/thresholds?${THRESHOLD}&window_days=7&unchecked=true`),
    api('GET /v1/reports/dormant?days=14'), ctl('report dormant --days 14'),
    api('GET /v1/reports/players?currency=EUR&sort=bets&top=10'), ctl('report players --currency EUR --sort bets --top 10'),
    api('GET /v1/reports/ggr?currency=EUR&group_by=game&sort=bets&top=10')),
  alike({ shows: '"currency":"USD"' },
    api('GET /v1/reports/ggr?in=USD&group_by=day'), api('GET /v1/reports/thresholds?measure=deposits&amount=20&in=USD')),
  alike({ note: 'no match', shows: '"rows":[]' },
    api('GET /v1/reports/exceptions?kind=stuck_round&segment=test'), api('GET /v1/reports/players?segment=test'),
    api('GET /v1/reports/thresholds?measure=loss&amount=100000000&currency=EUR')),

  api('GET /v1/reports/players?format=csv', { ...everyPlayer, goal: 'players' }),
  api('GET /v1/reports/players?format=xlsx', everyPlayer),
  ctl('report players', { note: 'as a table', plain: true, shows: 'heavy' }),
  ctl('report players --output @.csv', { ...everyPlayer, plain: true, output: '@.csv' }),
  ctl('report players --output @.xlsx', { ...everyPlayer, plain: true, output: '@.xlsx' }),
  alike({ ...some, goal: 'list' }, api(`GET /v1/reports/thresholds?${THRESHOLD}&format=csv`), api('GET /v1/reports/dormant?days=14&format=csv')),
  alike(some, ...['csv', 'xlsx'].flatMap((format) => [
    api(`GET /v1/reports/ggr?group_by=day,provider,game&format=${format}`),
    api(`GET /v1/reports/statement?player=heavy&format=${format}`),
    api(`GET /v1/reports/exceptions?format=${format}`),
  ])),
  api('GET /v1/reports/players?group_by=day&format=csv', everyPlayer),
  ctl('payments --from {from} --output @.csv', { plain: true, output: '@.csv', rows: ({ bankRows }) => bankRows }),

  alike({ who: 'auditor', shows: '"outcome":"applied"' },
    api('GET /v1/audit?shard=home'), ctl('audit --shard home'),
    api('GET /v1/reports/activity?principal=office'), ctl('report activity --principal office')),
  api('GET /v1/audit?shard=home&subject=nobody', { who: 'auditor', note: 'no match', shows: '"actions":[]' }),
  api('GET /v1/reports/activity?principal=boss', { who: 'auditor', note: 'no match', shows: '"rows":[]' }),
  api('GET /v1/audit?shard={shard}&format=csv', { who: 'auditor', everyShard: true, ...everyPlayer }),
  api('GET /v1/reports/activity?principal=office&format=csv', { who: 'auditor', ...everyPlayer }),
  ctl('audit --verify --shard {shard}', { who: 'auditor', everyShard: true, shows: '"verified":true' }),

  ...[['provider', 'studio0'], ['gateway', 'bank']].map(([role, name]) => alike(agrees(name),
    api(`POST /v1/reconciliations?${role}=${name}&from={from}`, { input: `${name}.csv` }), ctl(`reconcile ${name}.csv --${role} ${name} --from {from}`))),
  api('POST /v1/reconciliations/preview?provider=studio0', { input: 'studio0.csv', shows: '"mapping":' }),
  alike({ shows: '"id":"sample"' }, api('GET /v1/reconciliations'), ctl('reconciliation list')),
  alike({ shows: 'sample-missing' }, api('GET /v1/reconciliations/sample'), ctl('reconciliation show sample')),
];

// The list of bulk jobs, and one job with its progress and its result.
/** @import {BulkJob, Params} from '../lib/types.js' */
/** @import {Cursor} from '../ui/load.js' */
import { runAndShow, stopJob } from '../actions/bulk.js';
import { get, path, saveFile } from '../lib/api.js';
import { runEvents, runs } from '../lib/bulk-runner.js';
import { JOB_SCOPES, OPERATIONS, hasBulkJobs, jobTitle, readRows, resultFile } from '../lib/bulk.js';
import { div, fill, h } from '../lib/dom.js';
import { go, href, pageSignal, refresh } from '../lib/router.js';
import { formatCount, messageOf, plural } from '../lib/text.js';
import { staffButton } from '../ui/access.js';
import { orderFacts, summaryParts } from '../ui/bulk-summary.js';
import { icon } from '../ui/icons.js';
import { idLink, personLink } from '../ui/links.js';
import { load, paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import { badge, button, card, clipped, empty, facts, notice, pageHeader, time } from '../ui/widgets.js';

export const jobsLink = () => h('a', { href: href('bulk-jobs') }, 'Bulk jobs');

export const upgradeRequired = () =>
  div('card', empty('Upgrade required', 'Bulk jobs begin when an operator raises the feature level.', 'alert'));

/** @param {Cursor} after */
const readJobs = (after) => get('/bulk-jobs', { after, limit: 200 });

/** @param {{bulk_jobs: BulkJob[], next: string | null}} page The server pages by name, so only a page can be put in order of time. */
const jobTable = ({ bulk_jobs: jobs }) => table(jobs.toSorted((a, b) => b.started_at.localeCompare(a.started_at)), [
  { title: 'Started', cell: (job) => time(job.started_at) },
  { title: 'Job', cell: ({ id }) => idLink('bulk-job', id) },
  { title: 'Action', cell: jobTitle },
  { title: 'Status', cell: ({ status }) => badge(status) },
  { title: 'By', cell: (job) => personLink(job.requested_by) },
  { title: 'Reason', cell: ({ reason }) => clipped(reason), class: 'wide' },
  { title: 'Rows run', class: 'num', cell: ({ rows, rows_run: run }) => `${run < rows ? `${formatCount(run)} of ` : ''}${formatCount(rows)}` },
], empty('No bulk jobs', 'A job appears here once it has started.', 'layers'));

export const bulkJobsPage = () => load(hasBulkJobs, (available) => [
  pageHeader('Bulk jobs', {
    below: 'Void, release, pay or lock thousands of rows with one preview. A job that waits for a colleague is on the page Approvals.',
    actions: available && staffButton(JOB_SCOPES, 'New job', () => go(href('new-bulk-job')), 'primary'),
  }),
  available ? div('card', paged(readJobs, jobTable)) : upgradeRequired(),
]);

/** @param {BulkJob} job */
const runScopes = ({ operation }) => [...OPERATIONS[operation].scopes, 'approve'];

/** @param {BulkJob} job */
const stopButton = (job) => staffButton(runScopes(job), 'Stop', () => stopJob(job).then(refresh), 'danger');

/** @param {BulkJob} job */
const detailsCard = (job) => card('Job', facts([
  ...orderFacts(job),
  ['Requested by', personLink(job.requested_by)],
  ['Approved by', job.approval && h('a', { href: href('approval', { id: job.approval }) }, job.approver)],
  ['Started', time(job.started_at)],
]));

/**
 * The responses of the run tell the progress. The result is read once, at the end, because it costs every row.
 * @param {import('../lib/bulk-runner.js').Run} run
 */
function runningPage(run) {
  const slot = div('padded stack');
  const show = () => fill(slot,
    h('p', 'result', `${formatCount(run.job.rows_run)} of ${plural(run.job.rows, 'row')} have run.`),
    h('progress', { class: 'whole', value: run.job.rows_run, max: run.job.rows, 'aria-label': 'Rows that have run' }),
    h('p', 'muted', 'This browser tab runs the job, so keep it open. You can use other pages of the console meanwhile.'),
    Boolean(run.delay) && notice('warn', `${messageOf(run.delay)} The console keeps trying.`));
  runEvents.addEventListener('change', show, { signal: pageSignal() });
  show();
  return [
    pageHeader(run.job.id, { above: jobsLink(), beside: badge('running'), actions: stopButton(run.job) }),
    div('columns', div('stack', card('Progress', slot)), detailsCard(run.job)),
  ];
}

/**
 * @param {BulkJob} job
 * @param {number} waiting
 */
function statusText({ status }, waiting) {
  if (status === 'running') return 'This tab is not running the job, which moves only while someone does. Continue is safe even if a colleague runs it too.';
  if (waiting === 0) return status === 'stopped' ? 'Every row had run when the job stopped. Resume only marks it as finished.' : undefined;
  const cause = status === 'stopped' ? 'Staff, a restore or the end of its seven days have stopped the job.' : 'A restore has lost rows of the job, or kept them from running.';
  return `${cause} Its ${plural(waiting, 'waiting row')} can be resumed within seven days of its first start.`;
}

/** @param {BulkJob} job */
function actionsOf(job) {
  const { id, status, operation, result } = job;
  return [
    button([icon('download'), 'Download'], async () => saveFile(resultFile(await readRows(id)), `${id}.csv`)),
    status === 'running' && stopButton(job),
    status === 'running' && staffButton(runScopes(job), 'Continue', () => runAndShow(job), 'primary'),
    (status === 'stopped' || (status === 'finished' && Boolean(result?.waiting))) &&
      staffButton(OPERATIONS[operation].scopes, 'Resume', () => go(href('new-bulk-job', { resume: id })), 'primary'),
    status !== 'running' && operation === 'lock' && Boolean(result?.applied) &&
      staffButton(OPERATIONS.unlock.scopes, 'Unlock these players', () => go(href('new-bulk-job', { operation: 'unlock', of: id }))),
  ];
}

/** @param {Params} params */
export function bulkJobPage({ id }) {
  const run = runs.get(id);
  if (run) return runningPage(run);
  return load(() => get(path`/bulk-jobs/${id}`), (/** @type {BulkJob & Required<Pick<BulkJob, 'result'>>} */ job) => {
    const { outcome, rows } = summaryParts(job, job.result, { isResult: true, status: statusText(job, job.result.waiting ?? 0) });
    return [
      pageHeader(id, { above: jobsLink(), beside: badge(job.status), actions: actionsOf(job) }),
      div('columns', div('stack', outcome, rows), div('stack', detailsCard(job))),
    ];
  });
}

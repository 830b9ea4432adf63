// Runs and stops a bulk job, and sends the request that starts one.
/** @import {BulkJob} from '../lib/types.js' */
import { ApiError, path } from '../lib/api.js';
import { leaveJob, runJob } from '../lib/bulk-runner.js';
import { jobErrorText } from '../lib/bulk-request.js';
import { jobTitle } from '../lib/bulk.js';
import { div, fill, h } from '../lib/dom.js';
import { currentRoute, go, href, refresh } from '../lib/router.js';
import { messageOf } from '../lib/text.js';
import { inform, perform } from '../ui/dialog.js';
import { form, reasonField } from '../ui/form.js';
import { notice, toast } from '../ui/widgets.js';

/**
 * Opens the job's page, and runs the job from this tab.
 * @param {BulkJob} job
 */
export function runAndShow(job) {
  const showResult = () => currentRoute().page === 'bulk-job' && currentRoute().params.id === job.id && refresh();
  runJob(job).then((ended) => {
    if (ended?.status === 'finished') toast(`The job ${job.id} has finished.`);
    if (ended) showResult();
  }, (error) => {
    showResult();
    inform(`The job ${job.id} has not finished`, notice('bad', messageOf(error)));
  });
  go(href('bulk-job', { id: job.id }));
}

/**
 * This tab ends its own requests at once, so that no rows run while someone types the reason.
 * @param {BulkJob} job
 */
export function stopJob(job) {
  leaveJob(job.id);
  return perform({
    title: 'Stop job',
    effect: 'The rows that have run stay. The others wait until someone resumes the job, which needs a new preview and perhaps a new approval.',
    success: (/** @type {BulkJob} */ { status }) => (status === 'finished' ? 'The job had finished already.' : 'Job stopped.'),
    danger: true,
    fields: reasonField(),
    prepare: ({ reason }) => ({
      call: { method: 'POST', path: path`/bulk-jobs/${job.id}/stop`, body: { reason } },
      facts: [['Job', job.id], ['Action', jobTitle(job)], ['Reason', reason]],
    }),
  });
}

export const CHANGED = 'Nothing was started, because the preview has changed. Read it again, and go on only if the job is still right.';

/**
 * The bar with which a person goes on after a preview. A job's name makes a repeat safe, so no outbox is needed.
 * @param {{title: string, danger: boolean, before: import('../lib/dom.js').Child}} look `before` stands left of the button.
 * @param {(values: import('../lib/types.js').Params) => Promise<void>} send
 * @param {() => void} showChanged Called if the server's preview is no longer the one shown.
 */
export function decisionBar({ title, danger, before }, send, showChanged) {
  const [problem, confirm] = [div('slot'), h('button', danger ? 'primary danger' : 'primary', title)];
  return form('stack', async (values) => {
    if (confirm.ariaBusy) return;
    confirm.ariaBusy = 'true';
    fill(problem);
    try {
      await send(values);
    } catch (error) {
      if (error instanceof ApiError && error.problem.code === 'notices') return showChanged();
      fill(problem, notice('bad', error instanceof ApiError && error.uncertain
        ? 'The outcome is unknown. Trying again is safe: the job starts only once.' : jobErrorText(error)));
    }
    confirm.ariaBusy = null;
  }, problem, div('decision', before, confirm));
}

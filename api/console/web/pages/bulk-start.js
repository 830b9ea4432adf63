// Starts or resumes a bulk job: the form, then the ledger's preview, then the request.
/** @import {Child} from '../lib/dom.js' */
/** @import {BulkJob, BulkPreview, Params} from '../lib/types.js' */
import { CHANGED, decisionBar, runAndShow } from '../actions/bulk.js';
import { ApiError, path, request } from '../lib/api.js';
import { jobErrorText, obstacleOf, requestOf } from '../lib/bulk-request.js';
import { hasBulkJobs } from '../lib/bulk.js';
import { div, fill, h } from '../lib/dom.js';
import { noticeWarnings } from '../lib/notices.js';
import { go, href, pageSignal, remember } from '../lib/router.js';
import { can } from '../lib/session.js';
import { noticesCard, orderFacts, summaryParts } from '../ui/bulk-summary.js';
import { noticeList } from '../ui/effects.js';
import { form, reasonField } from '../ui/form.js';
import { load } from '../ui/load.js';
import { isWorkbook, workbookAdvice } from '../ui/upload.js';
import { button, card, empty, facts, muted, notice, pageHeader, time, toast } from '../ui/widgets.js';
import { jobFields } from './bulk-form.js';
import { jobsLink, upgradeRequired } from './bulk-jobs.js';

/** @typedef {BulkPreview | BulkJob | {obstacle: string, text: string}} Answer A job, if it has started before. */

/**
 * @typedef {object} Draft
 * @property {Params} params Those that its form was made for.
 * @property {HTMLElement} form With what was typed, and the chosen file.
 * @property {{path: string, body: {include?: string[], select?: Params}}} [call]
 * @property {Answer} [answer] Read by the form, and not yet shown.
 */

/** @type {Draft | null} Outlives the page, so that staff can open a player and come back. */
let draft = null;

/**
 * @param {NonNullable<Draft['call']>} call
 * @returns {Promise<Answer>}
 */
async function readPreview(call) {
  try {
    return await request({ method: 'POST', path: call.path, body: { ...call.body, dry_run: true }, signal: pageSignal() });
  } catch (error) {
    const obstacle = obstacleOf(error);
    if (!obstacle) throw error;
    return { obstacle, text: jobErrorText(error) };
  }
}

/** @param {BulkJob} job */
function showEarlier({ id }) {
  toast('This job had started before, so nothing was requested again.', 'info');
  go(href('bulk-job', { id }));
}

/**
 * @param {Params} params
 * @param {Child} fields
 */
function newForm(params, fields) {
  const [problem, submit] = [div('slot'), h('button', 'primary', 'Preview')];

  /** @param {Params} values */
  async function preview(values) {
    const file = element.querySelector(/** @type {'input'} */ ('input[type=file]'))?.files?.[0];
    if (file && await isWorkbook(file).catch(() => false)) { // the upload reports an unreadable file
      return fill(problem, notice('bad', workbookAdvice(file.name, `florinctl bulk ${values.operation} JOB --file FILE.xlsx`)));
    }
    const call = params.resume ? { path: path`/bulk-jobs/${params.resume}/resume`, body: { reason: values.reason } }
      : { path: '/bulk-jobs', body: await requestOf(values, file) };
    const answer = await readPreview(/** @type {NonNullable<Draft['call']>} */ (call));
    if ('status' in answer) return showEarlier(answer);
    draft = /** @type {Draft} */ ({ params, form: element, call, answer });
    remember({ step: 'form' }); // for the browser's Back
    return go(href('new-bulk-job', { ...params, step: 'preview' }));
  }

  const element = form('stack bulk-form', async (values) => {
    if (submit.ariaBusy) return;
    submit.ariaBusy = 'true';
    fill(problem);
    await preview(values).catch((error) => {
      const [text, options] = [jobErrorText(error), element.querySelector('details')];
      if (options && text.includes('“')) options.open = true; // it names a format option
      fill(problem, notice('bad', text));
    });
    problem.scrollIntoView({ block: 'nearest' });
    submit.ariaBusy = null;
  }, fields, problem, div('decision', muted('Nothing moves before you have read the preview.'), submit));
  return element;
}

/**
 * @param {NonNullable<Draft['call']>} call
 * @param {string} seen
 */
async function start(call, seen) {
  const started = await request({ method: 'POST', path: call.path, body: { ...call.body, seen } });
  draft = null;
  if (started.status === 'pending') go(href('approval', { id: started.approval }));
  else runAndShow(started);
}

/**
 * @param {Draft} shown
 * @param {NonNullable<Draft['call']>} call
 */
function previewStep(shown, call) {
  const slot = div('slot');
  const back = () => button('Back', () => go(href('new-bulk-job', { ...shown.params, step: 'form' })));

  /** @param {string[]} include */
  function onInclude(include) {
    call.body.include = include;
    show();
  }

  /** @param {BulkPreview} answer */
  function previewOf(answer) {
    const { job, preview, seen, needs_approval: waits } = answer;
    const status = waits ? 'This will wait for a colleague’s approval.' : 'No row has run yet.';
    const { outcome, rows } = summaryParts(job, preview, { status, onInclude: shown.params.resume ? undefined : onInclude });
    const look = { title: waits ? 'Request approval' : 'Start job', danger: job.operation === 'void', before: back() };
    const { game, from, to } = call.body.select ?? {};
    return div('columns',
      div('stack', outcome, noticeList(noticeWarnings(answer)), decisionBar(look, () => start(call, seen), () => show(CHANGED)), rows),
      div('stack', card('Job', facts([['Name', job.id], ...orderFacts(job), ['Game', game], ['From', time(from)], ['To', time(to)]]))));
  }

  /** @param {Answer} answer */
  function render(answer) {
    if ('status' in answer) return void showEarlier(answer);
    if ('preview' in answer) return previewOf(answer);
    return [notice('warn', answer.text), noticesCard([answer.obstacle], call.body.include ?? [], {}, onInclude), div('decision', back())];
  }

  /** @param {unknown} error */
  function refusal(error) {
    if (!(error instanceof ApiError) || error.transient) throw error;
    return [notice('bad', jobErrorText(error)), div('decision', back())];
  }

  /** @param {string} [cause] Why the preview is shown again. */
  function show(cause) {
    const read = async () => {
      const { answer } = shown;
      shown.answer = undefined;
      return answer ? render(answer) : readPreview(call).then(render, refusal);
    };
    fill(slot, cause && notice('warn', cause), load(read, (content) => content));
  }

  show();
  return slot;
}

/** @param {Params} params */
export function newBulkJobPage({ step, ...params }) {
  const { resume } = params;
  const header = pageHeader(step === 'preview' && draft ? 'Preview of the job' : resume ? `Resume ${resume}` : 'New bulk job', { above: jobsLink() });
  if (!can('support')) return [header, div('card', empty('Not available to your role', 'Sign in with a platform key to start a job.', 'key'))];
  if (step && draft?.call) return [header, step === 'preview' ? previewStep(draft, draft.call) : draft.form];
  const readFields = async () => await hasBulkJobs() && (resume ? card('Job', div('padded stack', reasonField())) : jobFields(params));
  return [header, load(readFields, (fields) => (fields ? newForm(params, fields) : upgradeRequired()))];
}

// Takes a statement, sends it for comparison with the ledger, and shows the result.
/** @import {Job} from '../lib/statement-job.js' */
/** @import {Params} from '../lib/types.js' */
import { RECONCILE_SCOPES, saveReconciliation } from '../actions/reconciliation.js';
import { download, request } from '../lib/api.js';
import { principalIds } from '../lib/catalogue.js';
import { div, fill, h } from '../lib/dom.js';
import { go, href, pageSignal } from '../lib/router.js';
import { isReadable, queryOf, rememberLayout } from '../lib/statement-job.js';
import { zone } from '../lib/time.js';
import { staffButton } from '../ui/access.js';
import { icon } from '../ui/icons.js';
import { load } from '../ui/load.js';
import { isWorkbook, workbookAdvice } from '../ui/upload.js';
import { button, notice, pageHeader } from '../ui/widgets.js';
import { reconciliationResult, unsavedDifferences } from './differences.js';
import { backLink, savedList, savedPage } from './saved-reconciliations.js';
import { statementSetup, suggestIssuer } from './statement-setup.js';

const FILE_BYTES_MAX = 2 ** 30;
const DIFFERENCES_MAX = 1000;

/** @type {Job | null} Outlives the page, so that the user can open a transaction and come back. */
let current = null;

/** @param {'columns' | 'file' | 'result'} step */
const goTo = (step) => go(href('reconciliation', { step }));

/** @param {Job} [earlier] Its settings go on to the new file. */
function dropZone(earlier) {
  const problem = div('slot');

  /** @param {File | undefined} file */
  async function take(file) {
    if (!file) return;
    if (await isWorkbook(file).catch(() => false)) { // the preview reports an unreadable file
      fill(problem, notice('bad', workbookAdvice(file.name, 'florinctl reconcile --provider ID FILE.xlsx')));
    } else if (file.size > FILE_BYTES_MAX) {
      fill(problem, notice('bad', `${file.name} is larger than 1 GiB. Split it by period.`));
    } else {
      current = { settings: {}, columns: {}, ...earlier, file, result: undefined, unread: undefined, hasLocalTimes: false };
      goTo('columns');
    }
  }

  /** @param {DragEvent} event */
  function drag(event) {
    event.preventDefault();
    target.classList.toggle('over', event.type === 'dragover');
    if (event.type === 'drop') take(event.dataTransfer?.files[0]);
  }

  const picker = h('input', { type: 'file', onchange: () => take(picker.files?.[0]) });
  const handlers = { ondragover: drag, ondragleave: drag, ondrop: drag };
  const target = h('label', { class: 'drop empty', ...handlers },
    icon('upload'),
    h('strong', {}, 'Drop a statement here, or choose a file'),
    h('p', {}, 'A CSV file from a provider or gateway, up to 1 GiB.'),
    picker);
  return [problem, target];
}

/** @param {Job} job */
async function readIssuers(job) {
  const [providers, gateways] =
    await Promise.all([principalIds('provider'), principalIds('gateway')]);
  const issuers = [
    ...providers.map((id) => [`provider/${id}`, id]),
    ...gateways.map((id) => [`gateway/${id}`, `${id} (gateway)`]),
  ];
  await suggestIssuer(job, issuers);
  return issuers;
}

/**
 * Runs a step that sends the file, or else asks for the file again.
 * @param {Job} job
 * @param {() => unknown} step
 */
async function withFile(job, step) {
  if (await isReadable(job.file)) await step();
  else goTo('file');
}

/** @param {Job} job */
const reconcile = (job) => withFile(job, async () => {
  const query = { ...queryOf(job), limit: DIFFERENCES_MAX };
  job.result = await request({ method: 'POST', path: '/reconciliations', query, body: job.file, signal: pageSignal() });
  job.unread = job.result?.unread_columns;
  rememberLayout(job);
  goTo('result');
});

/** @param {Job} job */
const fileAgain = (job) => [
  pageHeader(job.file.name, { above: backLink() }),
  notice('warn', 'This file has changed or moved since you chose it. Choose it again: your columns and options are kept.'),
  dropZone(job),
];

/** @param {Params} params */
export function reconciliationPage(params) {
  const job = current;
  if (params.id) return savedPage(params);
  if (!job || !params.step) {
    const below = 'Compare a statement with the ledger. No money moves.';
    return [pageHeader('Reconciliation', { below }), dropZone(), savedList(params)];
  }
  if (params.step === 'file') return fileAgain(job);
  if (!job.result || params.step !== 'result') {
    const steps = { reconcile: () => reconcile(job), askAgain: () => goTo('file') };
    return load(() => readIssuers(job), (issuers) => statementSetup(job, issuers, steps));
  }
  const call = { method: 'POST', path: '/reconciliations', body: job.file };
  /** @param {string} format */
  const save = (format) =>
    withFile(job, () => download({ ...call, query: { ...queryOf(job), format } }, `differences.${format}`));
  const actions = [
    button('Change settings', () => goTo('columns')),
    button([icon('download'), 'Differences'], () => save('csv')),
    button([icon('download'), 'Excel'], () => save('xlsx')),
    staffButton(RECONCILE_SCOPES, 'Save', () => withFile(job, () => saveReconciliation(job.file, queryOf(job))),
      'primary'),
  ];
  return [
    pageHeader(job.file.name, { above: backLink(), actions }),
    reconciliationResult(job.result, job.settings.tz || zone(), unsavedDifferences(job.result, params.kind),
      button('Map or ignore', () => goTo('columns'), 'small')),
  ];
}

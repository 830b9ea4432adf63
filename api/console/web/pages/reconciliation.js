// Takes a statement, maps its columns on a preview, and sends it for comparison with the ledger.
/** @import {Params, Preview, Reconciliation} from '../lib/types.js' */
import { RECONCILE_SCOPES, saveReconciliation } from '../actions/reconciliation.js';
import { download, request } from '../lib/api.js';
import { principalIds } from '../lib/catalogue.js';
import { div, fill, h } from '../lib/dom.js';
import { go, href, pageSignal } from '../lib/router.js';
import { formatBytes, label, messageOf } from '../lib/text.js';
import { zone, zones } from '../lib/time.js';
import { staffButton } from '../ui/access.js';
import { dateInput, field, form, input, labelled, select, valuesOf } from '../ui/form.js';
import { icon } from '../ui/icons.js';
import { load } from '../ui/load.js';
import { table } from '../ui/table.js';
import { button, card, clipped, muted, notice, pageHeader } from '../ui/widgets.js';
import { reconciliationResult, unsavedDifferences } from './differences.js';
import { backLink, savedList, savedPage } from './saved-reconciliations.js';

const FILE_BYTES_MAX = 2 ** 30;
const PREVIEW_BYTES = 2 ** 19;
const DIFFERENCES_MAX = 1000;

/** @type {Record<string, string[]>} The fields of each kind of statement. */
const FIELDS = {
  transaction: ['id', 'type', 'player', 'currency', 'amount', 'debit', 'credit', 'unit', 'time',
    'zone'],
  round: ['round', 'player', 'currency', 'bet', 'win', 'type', 'amount', 'debit', 'credit', 'unit',
    'time', 'zone'],
};

/** @typedef {{file: File, settings: Params, columns: Params, result?: Reconciliation}} Job */

/** @type {Job | null} Outlives the page, so that the user can open a transaction and come back. */
let current = null;

/** @param {Job} job */
function queryOf({ settings: { issuer, ...settings }, columns }) {
  const [kind, id] = issuer.split('/');
  return { ...settings, ...columns, [kind]: id };
}

/**
 * By its first bytes: some systems give a text file the extension .xls.
 * @param {File} file
 */
async function isWorkbook(file) {
  const head = `${new Uint8Array(await file.slice(0, 4).arrayBuffer())}`;
  return ['80,75,3,4', '208,207,17,224'].includes(head) && !/\.zip$/i.test(file.name);
}

/** @param {string} name */
const workbookAdvice = (name) => [
  h('p', {}, h('strong', {}, h('bdi', {}, name), ' is a workbook. The console reads only CSV.')),
  h('ol', {},
    h('li', {}, 'Open the sheet with the transactions. Format long IDs as whole numbers, so that ' +
      'none looks like 1.23E+11, and show every decimal place of the amounts.'),
    h('li', {}, 'In Excel, choose File, Save As, and the type “CSV UTF-8”. In LibreOffice, choose ' +
      '“Text CSV”.'),
    h('li', {}, 'Drop that file here.')),
  h('p', {}, 'Or ask the sender for a CSV file. The command line reads .xlsx files as they are: ',
    h('code', {}, 'florinctl reconcile --provider ID FILE.xlsx')),
];

function dropZone() {
  const problem = div('slot');

  /** @param {File | undefined} file */
  async function take(file) {
    if (!file) return;
    if (await isWorkbook(file).catch(() => false)) { // the preview reports an unreadable file
      fill(problem, notice('bad', workbookAdvice(file.name)));
    } else if (file.size > FILE_BYTES_MAX) {
      fill(problem, notice('bad', `${file.name} is larger than 1 GiB. Split it by period.`));
    } else {
      current = { file, settings: {}, columns: {} };
      go(href('reconciliation', { step: 'columns' }));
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

async function readIssuers() {
  const [providers, gateways] =
    await Promise.all([principalIds('provider'), principalIds('gateway')]);
  return [
    ...providers.map((id) => [`provider/${id}`, id]),
    ...gateways.map((id) => [`gateway/${id}`, `${id} (gateway)`]),
  ];
}

/**
 * The hints are the API's parameter names, which its error messages refer to.
 * @param {Params} settings
 */
function formatOptions(settings) {
  /** @type {(text: string, name: string, ...options: string[][]) => HTMLElement} */
  const choice = (text, name, ...options) =>
    field(text, select(name, [['', 'Automatic'], ...options], settings[name]), name);
  /** @type {(text: string, name: string, placeholder?: string) => HTMLElement} */
  const typed = (text, name, placeholder = 'Automatic') =>
    field(text, input(name, { value: settings[name], placeholder }), name);
  return h('details', {}, h('summary', {}, 'Format options'), div('fields',
    choice('Known layout', 'profile', ...labelled(['stripe', 'adyen', 'pragmatic'])),
    choice('Decimal mark', 'decimal', ['point', '1,234.50'], ['comma', '1.234,50']),
    choice('Date order', 'date_order', ['dmy', 'Day first'], ['mdy', 'Month first'],
      ['ymd', 'Year first']),
    choice('Signs', 'signed_amounts', ['true', 'Negative charges the player']),
    choice('A rollback has', 'reversal_ids', ['own', 'Its own ID'],
      ['original', 'The original’s ID']),
    choice('IDs', 'literal_ids', ['true', 'Exactly as written']),
    choice('Zone of the file', 'file_tz', ...zones().map((name) => [name, name])),
    typed('Type values', 'types', 'B:bet,W:win'),
    typed('Default currency', 'currency', 'None'),
    typed('Implied decimals', 'amount_scale', '2 for cents'),
    typed('Ignored columns', 'ignore', 'First|Second'),
    typed('Separator', 'separator'),
    typed('Encoding', 'encoding'),
    typed('Header line', 'header_line')));
}

/**
 * @param {Job} job
 * @param {string[][]} issuers
 */
function statementFields({ file, settings }, issuers) {
  const named = issuers.filter(([value]) => file.name.includes(value.split('/')[1]));
  const issuer = settings.issuer ?? (named.length === 1 ? named[0][0] : '');
  return div('padded stack',
    div('fields',
      field('Issued by',
        select('issuer', [['', 'Choose…'], ...issuers], issuer, { required: true })),
      field('Compare by',
        select('by', [['', 'Automatic'], ...labelled(Object.keys(FIELDS))], settings.by)),
      field('From', dateInput('from', settings.from), 'Default: the file’s first day.'),
      field('To', dateInput('to', settings.to), 'Default: the file’s last day.'),
      field('Time zone', select('tz', zones(), settings.tz ?? zone()))),
    formatOptions(settings));
}

/**
 * @param {Job} job
 * @param {Preview} preview
 */
function mapping(job, { columns, rows, by, mapping: found, error }) {
  const choices = FIELDS[by].map((name) => {
    const parameter = `${name}_column`;
    const control =
      select('', [['-', 'Not in the file'], ...columns], found[name] ?? job.columns[parameter]);
    control.dataset.field = name;
    control.addEventListener('change', () => (job.columns[parameter] = control.value));
    return field(`${label(name)} column`, control);
  });
  return [
    div('padded stack', div('fields', choices),
      muted([by === 'round' && 'Choose Bet and Win, or Type and Amount to add up transactions. ',
        'Debit and Credit can take the place of Amount. ',
        'Unit says with 2 or 100 that amounts are in cents.']),
      error && notice('warn', error)),
    table(rows.slice(0, 8), columns.map((title, i) => ({
      title,
      class: Object.values(found).includes(title) ? '' : 'blank',
      cell: (row) => clipped(row.cells[i]),
    }))),
  ];
}

/**
 * @param {Job} job
 * @param {string[][]} issuers
 */
function setUp(job, issuers) {
  const [columns, problem] = [div('slot'), div('slot')];
  const submit = h('button', 'primary', 'Reconcile');
  const post = { method: 'POST', signal: pageSignal() };

  function preview() {
    const focused = document.activeElement?.getAttribute('data-field');
    const body = job.file.slice(0, PREVIEW_BYTES);
    job.settings = valuesOf(page);
    const read = () =>
      request({ ...post, path: '/reconciliations/preview', query: queryOf(job), body });
    fill(columns, load(read, (found) => {
      queueMicrotask(() => [...columns.querySelectorAll('select')]
        .find((control) => control.dataset.field === focused)?.focus());
      return mapping(job, found);
    }));
  }

  async function reconcile() {
    if (submit.ariaBusy) return;
    submit.ariaBusy = 'true';
    fill(problem);
    try {
      const query = { ...queryOf(job), limit: DIFFERENCES_MAX };
      job.result = await request({ ...post, path: '/reconciliations', query, body: job.file });
      go(href('reconciliation', { step: 'result' }));
    } catch (error) {
      fill(problem, notice('bad', messageOf(error)));
    }
    submit.ariaBusy = null;
  }

  const page = form('stack', reconcile,
    pageHeader(job.file.name, { above: backLink(), actions: submit }),
    problem,
    card('Statement', statementFields(job, issuers), muted(formatBytes(job.file.size))),
    card('Columns', columns, muted('Preview of the first rows')));
  page.addEventListener('change', () => {
    job.result = undefined;
    preview();
  });
  preview();
  return page;
}

/** @param {Params} params */
export function reconciliationPage(params) {
  const job = current;
  if (params.id) return savedPage(params);
  if (!job || !params.step) {
    const below = 'Compare a statement with the ledger. No money moves.';
    return [pageHeader('Reconciliation', { below }), dropZone(), savedList(params)];
  }
  if (!job.result || params.step !== 'result') {
    return load(readIssuers, (issuers) => setUp(job, issuers));
  }
  const call = { method: 'POST', path: '/reconciliations', body: job.file };
  /** @param {string} format */
  const save = (format) =>
    download({ ...call, query: { ...queryOf(job), format } }, `differences.${format}`);
  const actions = [
    button('Change settings', () => go(href('reconciliation', { step: 'columns' }))),
    button([icon('download'), 'Differences'], () => save('csv')),
    button([icon('download'), 'Excel'], () => save('xlsx')),
    staffButton(RECONCILE_SCOPES, 'Save', () => saveReconciliation(job.file, queryOf(job)),
      'primary'),
  ];
  return [
    pageHeader(job.file.name, { above: backLink(), actions }),
    reconciliationResult(job.result, job.settings.tz, unsavedDifferences(job.result, params.kind)),
  ];
}

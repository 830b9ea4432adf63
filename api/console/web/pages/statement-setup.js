// The form in which staff describe a statement: its issuer, period and format, and its columns on a preview.
/** @import {Job} from '../lib/statement-job.js' */
/** @import {Params, Preview} from '../lib/types.js' */
import { div, fill, h } from '../lib/dom.js';
import { refresh } from '../lib/router.js';
import { ignoredColumns, isReadable, readPreview, recallLayout } from '../lib/statement-job.js';
import { inScreenWords, offeredHeaderLine, titleOf } from '../lib/statement-words.js';
import { formatBytes, label, messageOf } from '../lib/text.js';
import { zone, zones } from '../lib/time.js';
import { dateInput, field, form, input, labelled, select, valuesOf } from '../ui/form.js';
import { load, skeleton } from '../ui/load.js';
import { table } from '../ui/table.js';
import { DECIMAL_MARKS, ENCODINGS } from '../ui/upload.js';
import { button, card, clipped, muted, notice, pageHeader } from '../ui/widgets.js';
import { backLink } from './saved-reconciliations.js';

/** @type {Record<string, string[]>} The fields of each kind of statement. */
const FIELDS = {
  transaction: ['id', 'type', 'player', 'currency', 'amount', 'debit', 'credit', 'unit', 'time',
    'zone'],
  round: ['round', 'player', 'currency', 'bet', 'win', 'type', 'amount', 'debit', 'credit', 'unit',
    'time', 'zone'],
};

/** @param {Params} settings */
function formatOptions(settings) {
  /** @type {(name: string, ...options: string[][]) => HTMLElement} */
  const choice = (name, ...options) =>
    field(titleOf(name), select(name, [['', 'Automatic'], ...options], settings[name]));
  /** @type {(name: string, placeholder?: string) => HTMLElement} */
  const typed = (name, placeholder = 'Automatic') =>
    field(titleOf(name), input(name, { value: settings[name], placeholder }));
  return h('details', {}, h('summary', {}, 'Format options'), div('fields',
    choice('profile', ...labelled(['stripe', 'adyen', 'pragmatic'])),
    choice('decimal', ...DECIMAL_MARKS),
    choice('date_order', ['dmy', 'Day first (dmy)'], ['mdy', 'Month first (mdy)'], ['ymd', 'Year first (ymd)']),
    choice('signed_amounts', ['true', 'Negative charges the player']),
    choice('reversal_ids', ['own', 'Its own ID'], ['original', 'The original’s ID']),
    choice('literal_ids', ['true', 'Exactly as written']),
    choice('file_tz', ...zones().map((name) => [name, name])),
    typed('types', 'B:bet,W:win'),
    typed('currency', 'None'),
    typed('amount_scale', '2 for cents'),
    typed('ignore', 'First|Second'),
    typed('separator'),
    field(titleOf('encoding'), select('encoding', ENCODINGS, settings.encoding)),
    typed('header_line')));
}

/**
 * @param {Params} settings
 * @param {string[][]} issuers
 */
const statementFields = (settings, issuers) => div('fields',
  field('Issued by', select('issuer', [['', 'Choose…'], ...issuers], settings.issuer, { required: true })),
  field('Compare by', select('by', [['', 'Automatic'], ...labelled(Object.keys(FIELDS))], settings.by)),
  field('From', dateInput('from', settings.from), 'Default: the file’s first day.'),
  field('To', dateInput('to', settings.to), 'Default: the file’s last day.'),
  field(titleOf('tz'), select('tz', [['', 'Automatic'], ...zones()], settings.tz), `Default: the file’s, or ${zone()}.`));

/**
 * The columns that are not compared: those that await a decision, and those that are ignored.
 * @param {Job} job
 * @param {Preview} preview
 * @param {(names: string[]) => void} setIgnored Also reads the preview again.
 */
function otherColumns(job, { columns, rows, by, mapping, unread_columns: previewed = [] }, setIgnored) {
  const ignored = ignoredColumns(job);
  const decided = [...ignored, ...Object.values(job.columns)];
  const unread = [...new Set([...previewed, ...(job.unread ?? []).filter((name) => !decided.includes(name))])];
  /** @param {string} name */
  const valuesIn = (name) =>
    [...new Set(rows.map(({ cells }) => cells[columns.indexOf(name)]).filter(Boolean))].slice(0, 4).join(', ');
  /** @param {string} name */
  function readAs(name) {
    const free = FIELDS[by].filter((each) => !mapping[each]);
    const control = select('', [['', 'Read as…'], ...labelled(free)], '', { 'aria-label': `Read ${name} as` });
    control.addEventListener('change', () => (job.columns[`${control.value}_column`] = name));
    return control;
  }
  return [
    unread.length > 0 && [
      notice('warn', 'These columns are not compared, so the result would be incomplete. Ignore a column only if ' +
        'it cannot say that a row failed or has another amount.',
      unread.length > 1 && button('Ignore all', () => setIgnored([...ignored, ...unread]), 'small')),
      table(unread, [
        { title: 'Column', cell: (name) => clipped(name) },
        { title: 'First values', cell: (name) => clipped(valuesIn(name)) },
        { title: '', class: 'actions', cell: (name) =>
          div('row', readAs(name), button('Ignore', () => setIgnored([...ignored, name]), 'small')) },
      ]),
    ],
    ignored.length > 0 && div('row', muted('Ignored:'), ignored.map((name) =>
      div('row', h('bdi', {}, name), button('Undo', () => setIgnored(ignored.filter((other) => other !== name)), 'small')))),
  ];
}

/**
 * @param {Job} job
 * @param {Preview} preview
 * @param {(names: string[]) => void} setIgnored
 */
function columnChoices(job, preview, setIgnored) {
  const { columns, rows, by, mapping: found, error } = preview;
  // A field of the other kind stays in view while it is mapped, because it may be why the file is refused.
  const mapped = Object.entries(job.columns).filter(([, column]) => column !== '-').map(([name]) => name.replace(/_column$/, ''));
  const choices = [...new Set([...FIELDS[by], ...mapped])].map((name) => {
    const parameter = `${name}_column`;
    const control =
      select('', [['-', 'Not in the file'], ...columns], found[name] || job.columns[parameter]);
    control.dataset.field = name;
    control.addEventListener('change', () => (job.columns[parameter] = control.value));
    return field(`${label(name)} column`, control);
  });
  return [
    div('padded stack', div('fields', choices),
      muted([by === 'round' && 'Choose Bet and Win, or Type and Amount to add up transactions. ',
        'Debit and Credit can take the place of Amount. ',
        'Unit says with 2 or 100 that amounts are in cents.']),
      error && notice('warn', inScreenWords(error)),
      otherColumns(job, preview, setIgnored)),
    table(rows.slice(0, 8), columns.map((title, i) => ({
      title,
      class: Object.values(found).includes(title) ? '' : 'blank',
      cell: (row) => clipped(row.cells[i]),
    }))),
  ];
}

/**
 * Takes the issuer from the file's name, if that names exactly one, and fills in the issuer's layout.
 * @param {Job} job
 * @param {string[][]} issuers
 */
export async function suggestIssuer(job, issuers) {
  const named = issuers.filter(([value]) => job.file.name.includes(value.split('/')[1]));
  if (job.settings.issuer !== undefined || named.length !== 1) return;
  job.settings.issuer = named[0][0];
  await recallLayout(job);
}

/**
 * @param {Job} job
 * @param {string[][]} issuers
 * @param {{reconcile: () => Promise<void>, askAgain: () => void}} steps `askAgain`: the file has changed on disk.
 */
export function statementSetup(job, issuers, { reconcile, askAgain }) {
  const [columns, problem] = [div('slot'), div('slot')];
  const submit = h('button', 'primary', 'Reconcile');
  const options = formatOptions(job.settings);
  /** @type {Promise<unknown> | undefined} The latest read of the file, which may still change the job. */
  let previewed;

  /** @param {string} message Shows the format option that it names. A missing column is mapped below instead. */
  function reveal(message) {
    const titles = [...options.querySelectorAll('label')].map(({ textContent }) => `“${textContent}”`);
    if (!message.includes('has no column') && titles.some((title) => inScreenWords(message).includes(title))) options.open = true;
  }

  /**
   * @param {string} name
   * @param {string} value
   */
  function setOption(name, value) {
    /** @type {HTMLInputElement} */ (page.elements.namedItem(name)).value = value;
    update();
  }

  /** @param {string} message Why the file has no preview. */
  function refusal(message) {
    const line = offeredHeaderLine(message);
    return div('padded', notice('warn', inScreenWords(message),
      line && button(`Skip all above line ${line}`, () => setOption('header_line', line), 'small')));
  }

  /** @param {unknown} error */
  async function failed(error) {
    if (!await isReadable(job.file)) askAgain();
    return Promise.reject(error);
  }

  function preview() {
    const focused = document.activeElement?.getAttribute('data-field');
    job.settings = valuesOf(page);
    fill(columns, load(() => (previewed = readPreview(job)).catch(failed), (found) => {
      reveal(typeof found === 'string' ? found : found.error ?? '');
      if (typeof found === 'string') return refusal(found);
      queueMicrotask(() => [...columns.querySelectorAll('select')]
        .find((control) => control.dataset.field === focused)?.focus());
      return columnChoices(job, found, (names) => setOption('ignore', names.join('|')));
    }));
  }

  async function update() {
    const { issuer } = job.settings;
    fill(problem);
    job.result = undefined;
    job.settings = valuesOf(page);
    if (job.settings.issuer === issuer) return preview();
    const before = JSON.stringify(job.recalled ?? { settings: {}, columns: {} });
    page.inert = true; // what is typed meanwhile would be lost
    fill(columns, skeleton());
    await recallLayout(job);
    page.inert = false;
    return JSON.stringify(job.recalled) === before ? preview() : refresh();
  }

  async function send() {
    if (submit.ariaBusy) return;
    submit.ariaBusy = 'true';
    fill(problem);
    try {
      await previewed?.catch(() => {}); // the run reports the same failure
      await reconcile();
    } catch (error) {
      reveal(messageOf(error));
      fill(problem, notice('bad', inScreenWords(messageOf(error))));
    }
    submit.ariaBusy = null;
  }

  const isRecalled = Object.keys({ ...job.recalled?.settings, ...job.recalled?.columns }).length > 0;
  const page = form('stack', send,
    pageHeader(job.file.name, { above: backLink(), actions: submit }),
    problem,
    card('Statement', div('padded stack', statementFields(job.settings, issuers), options,
      isRecalled && muted('The columns and format options are those of this issuer’s last such statement in this browser.')),
    muted(formatBytes(job.file.size))),
    card('Columns', columns, muted('Preview of the first rows')));
  page.addEventListener('change', update);
  preview();
  return page;
}

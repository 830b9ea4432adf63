// A statement on its way to a reconciliation: its file, its settings, and what this browser
// remembers of the issuer's earlier statements.
/** @import {Params, Preview, Reconciliation} from './types.js' */
import { ApiError, request } from './api.js';
import { pageSignal } from './router.js';
import { zone } from './time.js';

/**
 * @typedef {object} Job
 * @property {File} file
 * @property {Params} settings The API's parameters, and `issuer`, such as "gateway/bank".
 * @property {Params} columns The parameters FIELD_column.
 * @property {Layout} [recalled] What `recallLayout` has filled in.
 * @property {string[]} [unread] The unread columns of the last result, which may be beyond a preview.
 * @property {boolean} [hasLocalTimes] A preview has found a time without a zone.
 * @property {Reconciliation} [result]
 */

/** @typedef {{settings: Params, columns: Params}} Layout */

const PREVIEW_BYTES = 2 ** 19;

/** These belong to one statement. All other settings describe the issuer's files of one kind. */
const OF_STATEMENT = ['issuer', 'from', 'to'];

/** An issuer's statements of another kind have the same encoding and marks, but not these. */
const OF_KIND = ['by', 'profile', 'header_line', 'ignore'];

/**
 * @param {Job} job
 * @param {string} [kind] Without one, the item has the issuer's latest layout.
 */
const itemOf = (job, kind) => `florin.statement-layout.${job.settings.issuer}${kind ? `/${kind}` : ''}`;

/**
 * @param {Params} settings
 * @param {string[]} names
 */
const without = (settings, names) =>
  Object.fromEntries(Object.entries(settings).filter(([name, value]) => value && !names.includes(name)));

/**
 * Local times and typed dates are in the console's zone. If the file has offsets, the server takes the file's own days.
 * @param {Job} job
 */
export function queryOf({ settings: { issuer = '', ...settings }, columns, hasLocalTimes }) {
  const [kind, id] = issuer.split('/');
  const takesZone = (hasLocalTimes || settings.from || settings.to) && zone() !== 'UTC';
  return { ...settings, tz: settings.tz || (takesZone ? zone() : ''), ...columns, [kind]: id };
}

/**
 * @param {Job} job
 * @returns {Promise<Preview>}
 */
const askPreview = (job) =>
  request({ method: 'POST', path: '/reconciliations/preview', query: queryOf(job), body: job.file.slice(0, PREVIEW_BYTES), signal: pageSignal() });

/**
 * @param {Job} job
 * @returns {Promise<Preview | string>} Or why the file has no preview.
 */
export async function readPreview(job) {
  const found = await askPreview(job)
    .catch((error) => (error instanceof ApiError && error.status === 400 ? error.message : Promise.reject(error)));
  if (typeof found === 'string') return found;
  // Until these are settled, the preview's columns may be garbled, or those of another table.
  const cause = found.causes?.find(({ option }) => /^--(encoding|header-line)/.test(option ?? ''));
  if (cause) return cause.detail;
  if (!found.local_times || job.hasLocalTimes) return found;
  job.hasLocalTimes = true;
  return readPreview(job);
}

/** @param {Job} job Has a result. */
export function rememberLayout(job) {
  const layout = JSON.stringify({ settings: without(job.settings, OF_STATEMENT), columns: job.columns });
  for (const kind of [job.result?.by, undefined]) localStorage.setItem(itemOf(job, kind), layout);
}

/**
 * Fills in a layout, in place of the one that was filled in before. What the user has set for this file stays.
 * @param {Job} job
 * @param {Layout} layout
 * @returns {Job}
 */
function withLayout(job, layout) {
  const filled = { ...job, recalled: { settings: {}, columns: {} } };
  for (const part of /** @type {const} */ (['settings', 'columns'])) {
    const own = Object.entries(job[part]).filter(([name, value]) => value && value !== job.recalled?.[part][name]);
    filled.recalled[part] = without(layout[part], own.map(([name]) => name));
    filled[part] = { ...filled.recalled[part], ...Object.fromEntries(own) };
  }
  return filled;
}

/**
 * Fills in the issuer's layout that finds its header and all its columns in this file, or else only its format options.
 * @param {Job} job
 */
export async function recallLayout(job) {
  /** @type {Layout | null} */
  let layout = null;
  for (const kind of ['transaction', 'round', undefined]) {
    layout = JSON.parse(localStorage.getItem(itemOf(job, kind)) ?? 'null');
    const found = layout && await askPreview(withLayout(job, layout)).catch(() => null); // the page's own preview reports that
    const misfits = found?.causes?.some(({ detail }) => /has no column|is above the header/.test(detail));
    if (layout && found && found.by === (kind ?? found.by) && !misfits) {
      Object.assign(job, withLayout(job, layout));
      return;
    }
  }
  Object.assign(job, withLayout(job, { settings: without(layout?.settings ?? {}, OF_KIND), columns: {} }));
}

/** @param {Job} job */
export const ignoredColumns = (job) => (job.settings.ignore ?? '').split('|').filter(Boolean);

/**
 * A browser refuses to read a file that has changed on disk since it was chosen.
 * @param {File} file
 */
export const isReadable = (file) => file.slice(0, 1).arrayBuffer().then(() => true, () => false);

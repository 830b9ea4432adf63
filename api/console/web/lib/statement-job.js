// A statement on its way to a reconciliation: its file, its settings, and what this browser
// remembers of the issuer's earlier statements.
/** @import {Params, Reconciliation} from './types.js' */

/**
 * @typedef {object} Job
 * @property {File} file
 * @property {Params} settings The API's parameters, and `issuer`, such as "gateway/bank".
 * @property {Params} columns The parameters FIELD_column.
 * @property {Layout} [recalled] What `recallLayout` has filled in.
 * @property {string[]} [unread] The unread columns of the last result, which may be beyond a preview.
 * @property {Reconciliation} [result]
 */

/** @typedef {{settings: Params, columns: Params}} Layout */

/** These belong to one statement, as only a person can say that its first lines are no data. All other settings describe the issuer's files. */
const OF_STATEMENT = ['issuer', 'from', 'to', 'header_line'];

/** @param {Job} job */
const itemOf = (job) => `florin.statement-layout.${job.settings.issuer}`;

/** @param {Job} job */
export function queryOf({ settings: { issuer = '', ...settings }, columns }) {
  const [kind, id] = issuer.split('/');
  return { ...settings, ...columns, [kind]: id };
}

/** @param {Job} job */
export function rememberLayout(job) {
  const settings = Object.entries(job.settings).filter(([name, value]) => value && !OF_STATEMENT.includes(name));
  localStorage.setItem(itemOf(job), JSON.stringify({ settings: Object.fromEntries(settings), columns: job.columns }));
}

/**
 * Fills in the issuer's layout, in place of that of an issuer who was chosen before. What the user
 * has set for this file stays.
 * @param {Job} job
 */
export function recallLayout(job) {
  /** @type {Layout} */
  const layout = JSON.parse(localStorage.getItem(itemOf(job)) ?? '{"settings":{},"columns":{}}');
  /** @type {Layout} */
  const recalled = { settings: {}, columns: {} };
  for (const part of /** @type {const} */ (['settings', 'columns'])) {
    const own = Object.entries(job[part]).filter(([name, value]) => value && value !== job.recalled?.[part][name]);
    const taken = Object.entries(layout[part]).filter(([name]) => !own.some(([other]) => other === name));
    recalled[part] = Object.fromEntries(taken);
    job[part] = { ...recalled[part], ...Object.fromEntries(own) };
  }
  job.recalled = recalled;
}

/** @param {Job} job */
export const ignoredColumns = (job) => (job.settings.ignore ?? '').split('|').filter(Boolean);

/**
 * A browser refuses to read a file that has changed on disk since it was chosen.
 * @param {File} file
 */
export const isReadable = (file) => file.slice(0, 1).arrayBuffer().then(() => true, () => false);

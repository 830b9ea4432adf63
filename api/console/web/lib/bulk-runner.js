// Runs bulk jobs from this tab. The server runs nothing in the background, so a job moves only while
// some client asks for its next rows. The tab goes on asking while staff open other pages.
/** @import {BulkJob} from './types.js' */
import { ApiError, path, request } from './api.js';
import { sleep } from './time.js';

const RETRY_MS = 2000;

/**
 * @typedef {object} Run
 * @property {BulkJob} job As the last response had it.
 * @property {unknown} [delay] The failure after which the tab is trying again.
 */

/** @type {Map<string, Run>} By the job's id. */
export const runs = new Map();

/** Fires `change` whenever a run has had a response. */
export const runEvents = new EventTarget();

/** @param {Event} event */
const askBeforeLeaving = (event) => event.preventDefault();

/**
 * Ends this tab's requests. The job itself is not stopped.
 * @param {string} id
 */
export function leaveJob(id) {
  runs.delete(id);
  if (runs.size === 0) removeEventListener('beforeunload', askBeforeLeaving);
}

/**
 * A repeat is always safe, because the ledger applies no row twice. Throws what a retry cannot cure.
 * @param {BulkJob} job
 * @returns {Promise<BulkJob | undefined>} Nothing after `leaveJob`, or if this tab runs the job already.
 */
export async function runJob(job) {
  /** @type {Run} */
  const run = { job };
  const isOwn = () => runs.get(job.id) === run;
  if (runs.has(job.id)) return undefined;
  runs.set(job.id, run);
  addEventListener('beforeunload', askBeforeLeaving);
  try {
    while (isOwn() && run.job.status === 'running') {
      try {
        run.job = await request({ method: 'POST', path: path`/bulk-jobs/${job.id}/run` });
        run.delay = undefined;
      } catch (error) {
        if (isOwn() && !(error instanceof ApiError && error.transient)) throw error;
        run.delay = error;
      }
      runEvents.dispatchEvent(new Event('change'));
      if (run.delay) await sleep(RETRY_MS);
    }
    return isOwn() ? run.job : undefined;
  } finally {
    if (isOwn()) leaveJob(job.id);
  }
}

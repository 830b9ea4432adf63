// The request for a bulk job's approval. Its approver reads the preview on the page, and then runs the job.
/** @import {Child} from '../lib/dom.js' */
/** @import {Approval, BulkOrder, Params} from '../lib/types.js' */
import { amountText } from '../actions/approvals.js';
import { CHANGED, decisionBar, runAndShow } from '../actions/bulk.js';
import { path, request } from '../lib/api.js';
import { jobTitle } from '../lib/bulk.js';
import { div, h } from '../lib/dom.js';
import { noticeWarnings } from '../lib/notices.js';
import { href, refresh } from '../lib/router.js';
import { plural } from '../lib/text.js';
import { orderFacts, summaryParts } from '../ui/bulk-summary.js';
import { noticeList, resultLine } from '../ui/effects.js';
import { reasonField } from '../ui/form.js';
import { card, facts, toast } from '../ui/widgets.js';

/**
 * @param {Approval} approval
 * @param {Params} values
 */
async function approveAndRun({ approval: id, operation, seen }, { reason }) {
  /** @type {Approval} */
  const { status } = await request({ method: 'POST', path: path`/approvals/${id}/approve`, body: { reason, seen } });
  if (status === 'approved') runAndShow(await request({ path: path`/bulk-jobs/${operation.id ?? ''}` }));
  else refresh();
}

function showChanged() {
  toast(CHANGED, 'warn');
  refresh();
}

/**
 * For everyone who gets no preview: the server shows it only to those who may approve.
 * @param {Approval} approval
 * @param {BulkOrder} job
 * @param {string} status
 */
function statedCard(approval, job, status) {
  const stated = `${jobTitle(job)}: ${plural(job.rows, 'row')}, ${amountText(approval)}.`;
  /** @type {Record<string, Child>} */
  const lines = {
    pending: [resultLine(stated), h('p', 'muted', status)],
    approved: [resultLine('This job was approved.'), h('a', { href: href('bulk-job', { id: job.id }) }, 'See its progress and result')],
  };
  return h('section', { class: 'card outcome', 'aria-label': 'Result' }, div({}, lines[approval.status] ?? resultLine(status)));
}

/**
 * @param {Approval} approval
 * @param {BulkOrder} order
 * @param {{status: string, mayApprove: boolean, details: Child}} page
 */
export function bulkApproval(approval, order, { status, mayApprove, details }) {
  const job = { ...order, id: approval.operation.id, reason: approval.operation.reason };
  const parts = approval.preview && summaryParts(job, approval.preview, { status });
  const look = { title: 'Approve and run', danger: job.operation === 'void', before: reasonField('Your reason') };
  return div('columns',
    div('stack',
      parts?.outcome ?? statedCard(approval, job, status),
      noticeList(noticeWarnings(approval)),
      parts && mayApprove && decisionBar(look, (values) => approveAndRun(approval, values), showChanged),
      parts?.rows),
    div('stack', card('Request', facts([['Name', job.id], ...orderFacts(job)])), details));
}

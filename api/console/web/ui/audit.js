// What an audit event changed, for a table or a dialog.
import { get, path } from '../lib/api.js';
import { asRecorded, decisionLines, detailLines } from '../lib/audit.js';
import { h } from '../lib/dom.js';
import { load } from './load.js';

const DECISIONS = ['approval_approve', 'approval_reject'];

/** @param {string[]} lines */
const list = (lines) => h('ul', 'changes', lines.map((line) => h('li', {}, h('bdi', {}, line))));

/**
 * @param {string} detail
 * @param {string} approval
 */
async function readDecision(detail, approval) {
  try {
    return decisionLines(detail, (await get(path`/approvals/${approval}`)).operation);
  } catch {
    return asRecorded(detail);
  }
}

/** @param {{call: string, subject?: string, detail?: string}} event */
export function changeLines({ call, subject = '', detail }) {
  if (!detail) return undefined;
  return DECISIONS.includes(call) ? load(() => readDecision(detail, subject), list) : list(detailLines(detail, call));
}

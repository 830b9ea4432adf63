// What an audit event changed, for a table or a dialog.
import { detailLines } from '../lib/audit.js';
import { h } from '../lib/dom.js';

/** @param {string | undefined} detail */
export const changeLines = (detail) =>
  detail && h('ul', 'changes', detailLines(detail).map((line) => h('li', {}, h('bdi', {}, line))));

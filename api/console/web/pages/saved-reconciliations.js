// The list of saved reconciliations, and one of them.
/** @import {Params, Reconciliation} from '../lib/types.js' */
import { RECONCILE_SCOPES, resolveDifferences } from '../actions/reconciliation.js';
import { download, get, path } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { href } from '../lib/router.js';
import { formatCount } from '../lib/text.js';
import { knownZone, zone } from '../lib/time.js';
import { staffButton } from '../ui/access.js';
import { labelled, switcher } from '../ui/form.js';
import { icon } from '../ui/icons.js';
import { idLink, personLink } from '../ui/links.js';
import { load, paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import { badge, button, card, clipped, facts, fold, muted, pageHeader, zonedTime } from '../ui/widgets.js';
import { PAGE_ROWS, differenceTable, kindSwitcher, reconciliationResult } from './differences.js';

const STATUSES = ['open', 'resolved', 'agrees', 'incomplete'];

export const backLink = () => h('a', { href: href('reconciliation') }, 'Reconciliation');

/** @param {Reconciliation} saved */
const zoneOf = (saved) => knownZone(saved.options?.tz ?? zone());

/** @param {Reconciliation[]} rows */
const savedTable = (rows) =>
  table(rows, [
    { title: 'Name', cell: (r) => idLink('reconciliation', r.id) },
    { title: 'Status', cell: (r) => badge(r.status ?? '') },
    { title: 'Issued by', cell: (r) => clipped(r.provider ?? r.gateway) },
    { title: 'Period from', cell: (r) => zonedTime(r.period_start, zoneOf(r)), class: 'wrap' },
    { title: 'Open', cell: (r) => formatCount(r.open ?? 0), class: 'num' },
    { title: 'Resolved', cell: (r) => formatCount(r.resolved ?? 0), class: 'num' },
    { title: 'Saved by', cell: (r) => personLink(r.saved_by), class: 'wide' },
    { title: 'Saved', cell: (r) => zonedTime(r.saved_at), class: 'wrap wide' },
  ], h('p', 'note', 'None.'));

/** @param {Params} params */
export const savedList = ({ status }) =>
  card('Saved reconciliations',
    paged((after) => get('/reconciliations', { status, after, limit: 25 }),
      (page) => savedTable(page.reconciliations)),
    switcher('status', [['', 'Any status'], ...labelled(STATUSES)], status));

/**
 * @param {Reconciliation} saved
 * @param {Params} params
 */
function differencesCard(saved, { id, status, kind }) {
  const { open = 0, resolved = 0, truncated } = saved;
  const read = (/** @type {string | number | undefined} */ after) =>
    get(path`/reconciliations/${id}`, { status, kind, after, limit: PAGE_ROWS });
  return card('Differences', [
    truncated && h('p', 'note', `Only the first ${formatCount(open + resolved)} were saved. ` +
      'A filter searches only those. Reconcile shorter periods to cover the others.'),
    paged(read, (/** @type {Reconciliation} */ page) => {
      const { differences = [] } = page;
      const pending = differences.filter((difference) => !difference.resolved_by);
      const resolveAll = pending.length > 1 && staffButton(RECONCILE_SCOPES,
        `Resolve these ${pending.length}`, () => resolveDifferences(id, pending), 'small');
      return [differenceTable(page, differences), resolveAll && div('padded', resolveAll)];
    }),
  ], [
    muted(`${formatCount(open)} open, ${formatCount(resolved)} resolved`),
    switcher('status', [['', 'Open and resolved'], ...labelled(['open', 'resolved'])], status),
    kindSwitcher(saved, kind),
  ]);
}

/** @param {Params} params */
export function savedPage(params) {
  const { id } = params;
  /** @param {string} format */
  const save = (format) =>
    download({ path: path`/reconciliations/${id}`, query: { format } }, `${id}.${format}`);
  return load(() => get(path`/reconciliations/${id}`, { limit: 1 }), (saved) => [
    pageHeader(id, {
      above: backLink(),
      beside: badge(saved.status),
      actions: [
        button([icon('download'), 'Differences'], () => save('csv')),
        button([icon('download'), 'Excel'], () => save('xlsx')),
      ],
    }),
    reconciliationResult(saved, zoneOf(saved),
      saved.differences.length > 0 && differencesCard(saved, params)),
    card('Source', facts([
      ['Saved by', personLink(saved.saved_by)],
      ['Saved', zonedTime(saved.saved_at)],
      ['SHA-256 of the file', fold('Show', h('code', {}, saved.file_sha256))],
      ['Options', Object.entries(saved.options).map((pair) => pair.join('=')).join(', ')],
    ])),
  ]);
}

// Requests above a person's allowance: the queue, and one request with its decision.
/** @import {Child} from '../lib/dom.js' */
/** @import {Change} from '../lib/outbox.js' */
/** @import {Approval, Params, Warning} from '../lib/types.js' */
/** @import {Cursor} from '../ui/load.js' */
import { amountText, approving, decide, describeApproval, titleOf } from '../actions/approvals.js';
import { approvalCause } from '../lib/allowance.js';
import { ApiError, get, getSome, path } from '../lib/api.js';
import { div, fill, h } from '../lib/dom.js';
import { playAddress } from '../lib/exceptions.js';
import { noticeWarnings } from '../lib/notices.js';
import { originalName } from '../lib/operation.js';
import { causeText } from '../lib/problems.js';
import { noteCount } from '../lib/queues.js';
import { href } from '../lib/router.js';
import { can, session } from '../lib/session.js';
import { messageOf } from '../lib/text.js';
import { Obstacle, distinct } from '../lib/warnings.js';
import { staffButton } from '../ui/access.js';
import { fundsTables, noticeList, postedTable, resultLine, warningNotice } from '../ui/effects.js';
import { field, filtered, input, labelled, select } from '../ui/form.js';
import { idLink, personLink, playerLink, roundLink, searchLink } from '../ui/links.js';
import { load, paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import {
  badge, button, card, clipped, copyable, empty, facts, notice, pageHeader, time,
} from '../ui/widgets.js';
import { bulkApproval } from './bulk-approval.js';

const STATUSES = ['pending', 'approved', 'rejected', 'expired', 'failed', 'superseded', 'all'];

/** @param {Approval} approval */
const isOwn = (approval) => approval.requested_by === session()?.principal;

/**
 * @param {Approval} approval
 * @param {string} text
 */
const approvalLink = ({ approval }, text) =>
  h('a', { href: href('approval', { id: approval }) }, text);

/** @param {Approval} approval A pending one. */
export const waitingText = (approval) =>
  `${titleOf(approval.operation)}, ${amountText(approval)}, ` +
  `${approval.operation.round ? `round ${approval.operation.round}, ` : ''}requested by ${approval.requested_by}.`;

/**
 * @param {string} player
 * @returns {Promise<Approval[]>} Empty if approvals cannot be read.
 */
export const readWaiting = (player) => get('/approvals', { player, limit: 10 }).then((page) => page.approvals, () => []);

/**
 * Warns against asking for the same money twice.
 * @param {string | undefined} player
 */
export function pendingApprovals(player) {
  const slot = div('slot');
  /** @param {Approval[]} approvals */
  const show = (approvals) => fill(slot, approvals.map((each) =>
    notice('info', `Waiting for approval: ${waitingText(each)}`,
      approvalLink(each, 'Open request'))));
  if (player) readWaiting(player).then(show);
  return slot;
}

/**
 * @param {Params} filter
 * @param {Cursor} after
 */
async function readApprovals(filter, after) {
  const page = await getSome('/approvals', 'approvals', { ...filter, after, limit: 50 });
  if (!after && filter.status === 'pending' && !filter.principal && !filter.player) {
    noteCount('approvals', { items: page.approvals, next: page.next });
  }
  return page;
}

/** @param {{approvals: Approval[], next: Cursor | null}} page */
const approvalTable = ({ approvals }) =>
  table(approvals, [
    { title: 'Requested', cell: (each) => time(each.requested_at) },
    { title: 'Request', cell: (each) => approvalLink(each, titleOf(each.operation)) },
    { title: 'Status', cell: (each) => badge(each.status) },
    { title: 'Player', cell: (each) => playerLink(each.operation.player) },
    { title: 'By', cell: (each) => personLink(each.requested_by) },
    { title: 'Reason', cell: (each) => clipped(each.operation.reason), class: 'wide' },
    { title: 'Amount', cell: amountText, class: 'num' },
  ], empty('No requests', 'Requests that a person’s allowance does not cover wait here.', 'check'));

/** @param {Params} params */
export const approvalsPage = ({ status, principal, player }) => [
  pageHeader('Approvals'),
  div('card', filtered([
    field('Status', select('status', labelled(STATUSES), status)),
    field('Requested by', input('principal', { value: principal, placeholder: 'Anyone' })),
    field('Player', input('player', { value: player, placeholder: 'Any' })),
  ], (filter) => paged((after) => readApprovals(filter, after), approvalTable))),
];

/**
 * @param {Approval} approval
 * @param {boolean} isExplained A warning gives the cause of its failure.
 */
function statusText(approval, isExplained) {
  const { status, code = '' } = approval;
  if (status === 'superseded' && approval.operation.type === 'bonus_end') {
    return 'The bonus has ended, so there is nothing left to decide.';
  }
  return {
    pending: `No money has moved yet.${isOwn(approval) ? ' This is your own request, so a colleague has to decide it.' : ''}`,
    approved: 'This request was approved and applied.',
    rejected: 'This request was rejected. No money moved.',
    expired: 'This request waited too long, or a restore ended it. No money moved.',
    failed: `This request could not be applied, and no money moved. ${isExplained ? '' : causeText(code)}`,
    superseded: 'The same operation was booked in another way. This request moved no money.',
  }[status];
}

/**
 * @param {Approval} approval
 * @param {Change['facts']} described
 */
function requestFacts({ operation, status }, described) {
  const { player, provider, gateway, original, round, bet, reason, resolves: seq, resolves_id: id, version } = operation;
  /** @type {Record<string, Child>} */
  const linked = {
    Player: playerLink(player),
    [originalName(operation)]: searchLink(original, player),
    'Closes the row of': [searchLink(id, player), version && status === 'pending' &&
      [' · ', h('a', { href: playAddress({ seq, id, player }) }, 'Compare versions')]],
    Round: roundLink(round, { provider, player }),
    Bet: searchLink(bet, player),
    Provider: idLink('provider', provider),
    Gateway: idLink('gateway', gateway),
    Reason: reason && h('bdi', {}, reason),
  };
  return facts(described.map(([name, value]) => [name, value && (linked[name] || value)]));
}

/** @param {Approval} approval */
const mayApprove = (approval) =>
  approval.status === 'pending' && !isOwn(approval) && can('support') && (session()?.scopes?.includes('approve') ?? true);

/**
 * Only those who may approve a request can have its preview.
 * @param {Approval} approval
 * @param {Awaited<ReturnType<typeof describeApproval>>} described
 * @returns {Promise<Pick<Change, 'result' | 'preview'> & {warnings?: (string | Warning)[]}>}
 */
async function outlookOf(approval, described) {
  const refused = (/** @type {string | Warning} */ cause) =>
    ({ result: 'This request cannot be applied as it stands.', warnings: distinct([cause, ...described.warnings]) });
  if (approval.status === 'pending' && described.obstacle) return refused(described.obstacle);
  if (!mayApprove(approval) || approval.operation.job) return described;
  try {
    return await approving(approval, described, 'Preview');
  } catch (error) {
    if (error instanceof Obstacle) return refused(error.warning);
    if (error instanceof ApiError && [404, 409, 422].includes(error.status)) return refused(error.message);
    return { ...described, warnings: distinct([`The preview could not be read. ${messageOf(error)}`, ...described.warnings]) };
  }
}

/** @param {string} id */
async function readApproval(id) {
  /** @type {Approval} */
  const approval = await get(path`/approvals/${id}`);
  const described = await describeApproval(approval);
  return { approval, described, outlook: await outlookOf(approval, described) };
}

/** @param {Awaited<ReturnType<typeof readApproval>>} found */
function resultCard({ approval, described, outlook: { result = '', preview } }) {
  const status = statusText(approval, described.obstacle !== undefined) ?? '';
  const moves = ['pending', 'approved'].includes(approval.status);
  return h('section', { class: 'card outcome', 'aria-label': 'Result' },
    div({}, moves ? [resultLine(result, preview?.effects ?? approval.posted), h('p', 'muted', status)] : resultLine(status)),
    fundsTables(preview?.effects),
    postedTable(approval.posted));
}

/** @param {Approval} approval */
const detailsCard = (approval) => card('Details', facts([
  ['ID', copyable(approval.approval, 'ID')],
  ['Requested by', personLink(approval.requested_by)],
  ['Requested', time(approval.requested_at)],
  ['Why it waits', approval.status === 'pending' && approvalCause(approval)],
  ['Expires', approval.status === 'pending' && time(approval.expires_at)],
  ['Decided by', personLink(approval.decided_by)],
  ['Decided', time(approval.decided_at)],
  ['Their reason', approval.decision_reason],
  ['Shard', approval.shard],
]));

/** @param {Params} params */
export const approvalPage = ({ id }) =>
  load(() => readApproval(id), (found) => {
    const { approval, described, outlook } = found;
    const { player, job } = approval.operation;
    const pending = approval.status === 'pending';
    return [
      pageHeader(`${described.title}${player ? ` for ${player}` : ''}`, {
        above: h('a', { href: href('approvals') }, 'Approvals'),
        beside: badge(approval.status),
        actions: pending && (isOwn(approval) ? button('Take back', () => decide(approval, 'reject'), 'danger') : [
          staffButton('approve', 'Reject', () => decide(approval, 'reject'), 'danger'),
          !job && staffButton('approve', 'Approve', () => decide(approval, 'approve'), 'primary'),
        ]),
      }),
      job ? bulkApproval(approval, job, { status: statusText(approval, false) ?? '', mayApprove: mayApprove(approval), details: detailsCard(approval) }) : [
        resultCard(found),
        noticeList(noticeWarnings(approval, player)),
        ...outlook.warnings?.map(warningNotice) ?? [],
        div('columns', card('Request', requestFacts(approval, described.facts)), detailsCard(approval)),
      ],
    ];
  });

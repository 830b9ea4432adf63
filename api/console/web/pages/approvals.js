// Requests above a person's allowance: the queue, and one request with its decision.
/** @import {Child} from '../lib/dom.js' */
/** @import {Change} from '../lib/outbox.js' */
/** @import {Approval, Params} from '../lib/types.js' */
/** @import {Cursor} from '../ui/load.js' */
import { amountText, decide, describeApproval } from '../actions/approvals.js';
import { get, getSome, path } from '../lib/api.js';
import { div, fill, h } from '../lib/dom.js';
import { duplicateWarnings } from '../lib/duplicates.js';
import { originalName } from '../lib/operation.js';
import { causeText } from '../lib/problems.js';
import { href } from '../lib/router.js';
import { session } from '../lib/session.js';
import { operationName } from '../lib/text.js';
import { staffButton } from '../ui/access.js';
import { field, filtered, input, labelled, select } from '../ui/form.js';
import { idLink, personLink, playerLink, roundLink, searchLink } from '../ui/links.js';
import { load, paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import {
  badge, card, clipped, copyable, empty, facts, notice, pageHeader, time,
} from '../ui/widgets.js';

const STATUSES = ['pending', 'approved', 'rejected', 'expired', 'failed', 'superseded', 'all'];

/** @param {Approval} approval */
const isOwn = (approval) => approval.requested_by === session()?.principal;

/**
 * @param {Approval} approval
 * @param {string} text
 */
const approvalLink = ({ approval }, text) =>
  h('a', { href: href('approval', { id: approval }) }, text);

/**
 * Warns against asking for the same money twice. Shows nothing if approvals cannot be read.
 * @param {string | undefined} player
 * @param {string} [except] The approval that the page is about.
 */
export function pendingApprovals(player, except) {
  const slot = div('slot');
  /** @param {{approvals: Approval[]}} page */
  const show = ({ approvals }) => fill(slot, approvals.map((each) => each.approval !== except &&
    notice('info',
      `${except ? 'Also waiting for this player' : 'Waiting for approval'}: ` +
      `${operationName(each.operation.type)}, ${amountText(each)}, ` +
      `${each.operation.round ? `round ${each.operation.round}, ` : ''}requested by ${each.requested_by}.`,
      approvalLink(each, 'Open request'))));
  if (player) get('/approvals', { player, limit: 10 }).then(show, () => {});
  return slot;
}

/** @param {{approvals: Approval[], next: Cursor | null}} page */
const approvalTable = ({ approvals }) =>
  table(approvals, [
    { title: 'Requested', cell: (each) => time(each.requested_at) },
    { title: 'Request', cell: (each) => approvalLink(each, operationName(each.operation.type)) },
    { title: 'Status', cell: (each) => badge(each.status) },
    { title: 'Player', cell: (each) => playerLink(each.operation.player) },
    { title: 'By', cell: (each) => personLink(each.requested_by) },
    { title: 'Reason', cell: (each) => clipped(each.operation.reason), class: 'wide' },
    { title: 'Amount', cell: amountText, class: 'num' },
  ], empty('No requests', 'Requests above a person’s allowance wait here.', 'check'));

/** @param {Params} params */
export const approvalsPage = ({ status, principal, player }) => [
  pageHeader('Approvals'),
  div('card', filtered([
    field('Status', select('status', labelled(STATUSES), status)),
    field('Requested by', input('principal', { value: principal, placeholder: 'Anyone' })),
    field('Player', input('player', { value: player, placeholder: 'Any' })),
  ], (filter) => paged(
    (after) => getSome('/approvals', 'approvals', { ...filter, after, limit: 50 }),
    approvalTable))),
];

/** @param {Approval} approval */
function explanation(approval) {
  const { status, code = '' } = approval;
  if (status === 'approved') return notice('good', 'This request was approved and applied.');
  if (status === 'pending') {
    return notice('info', `No money has moved yet.${
      isOwn(approval) ? ' This is your own request, so a colleague has to decide it.' : ''}`);
  }
  if (status === 'superseded' && approval.operation.type === 'bonus_end') {
    return notice('info', 'The bonus has ended, so there is nothing left to decide.');
  }
  return notice('warn', {
    rejected: 'This request was rejected. No money moved.',
    expired: 'This request waited too long, or a restore ended it. No money moved.',
    failed: `This request could not be applied, and no money moved. ${causeText(code)}`,
    superseded: 'The same operation was booked in another way. This request moved no money.',
  }[status]);
}

/**
 * @param {Approval} approval
 * @param {Change['facts']} described
 */
function requestFacts({ operation }, described) {
  const { player, provider, gateway, original, round, bet, reason } = operation;
  /** @type {Record<string, Child>} */
  const linked = {
    Player: playerLink(player),
    [originalName(operation)]: searchLink(original, player),
    Round: roundLink(round, { provider, player }),
    Bet: searchLink(bet, player),
    Provider: idLink('provider', provider),
    Gateway: idLink('gateway', gateway),
    Reason: reason && h('bdi', {}, reason),
  };
  return facts(described.map(([name, value]) => [name, value && (linked[name] || value)]));
}

/** @param {string} id */
async function readApproval(id) {
  /** @type {Approval} */
  const approval = await get(path`/approvals/${id}`);
  return { approval, described: await describeApproval(approval) };
}

/** @param {Params} params */
export const approvalPage = ({ id }) =>
  load(() => readApproval(id), ({ approval, described }) => {
    const duplicates = duplicateWarnings(approval);
    const pending = approval.status === 'pending';
    return [
      pageHeader(`${operationName(approval.operation.type)}: ${amountText(approval)}`, {
        above: h('a', { href: href('approvals') }, 'Approvals'),
        beside: badge(approval.status),
        actions: pending && !isOwn(approval) && [
          staffButton('approve', 'Reject', () => decide(approval, 'reject'), 'danger'),
          staffButton('approve', 'Approve', () => decide(approval, 'approve'), 'primary'),
        ],
      }),
      explanation(approval),
      described.warnings.map((text) => duplicates.every((each) => each.text !== text) && notice('warn', text)),
      duplicates.map(({ text, link }) =>
        notice('warn', text, link && h('a', { href: link }, 'Open'))),
      pending && pendingApprovals(approval.operation.player, id),
      div('columns',
        card('Request', requestFacts(approval, described.facts)),
        card('Details', facts([
          ['ID', copyable(id, 'ID')],
          ['Requested by', personLink(approval.requested_by)],
          ['Requested', time(approval.requested_at)],
          ['Expires', pending && time(approval.expires_at)],
          ['Decided by', personLink(approval.decided_by)],
          ['Decided', time(approval.decided_at)],
          ['Their reason', approval.decision_reason],
          ['Shard', approval.shard],
        ]))),
    ];
  });

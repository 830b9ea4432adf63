// Requests of providers and gateways that left no ledger entry.
/** @import {Params, Principal, Refused, RefusedList} from '../lib/types.js' */
import { get, path } from '../lib/api.js';
import { div, h } from '../lib/dom.js';
import { formatCount, label } from '../lib/text.js';
import { formatTime } from '../lib/time.js';
import { inform } from '../ui/dialog.js';
import { field, filtered, input } from '../ui/form.js';
import { idLink, playerLink, searchLink } from '../ui/links.js';
import { load, paged } from '../ui/load.js';
import { table } from '../ui/table.js';
import { button, clipped, empty, facts, notice, time } from '../ui/widgets.js';

const PAGE_ROWS = 10;

/** @param {RefusedList['unanswered'][number]} place */
const placeName = ({ shard, node }) =>
  [node && `node ${node}`, shard && `shard ${shard}`].filter(Boolean).join(' of ') || 'the cluster';

/** @param {Refused['fields']} fields */
const fieldFacts = (fields) => fields.map(({ name, value }) =>
  /** @type {[string, string]} */ ([name.replace(/^.*RequestItem\./, ''), value]));

/**
 * The route's or the event's own word, such as "Win" or "Credit".
 * @param {Refused} request
 */
function kindOf({ call, fields }) {
  const named = fields.find(({ name }) => /^(action|type|txnType)$|\.eventCode$/.test(name))?.value;
  const word = call.split('/').findLast((part) => /^\w/.test(part)) ?? call;
  return named?.includes('.') ? named : label((named ?? word).toLowerCase().replace(/(?<!s)s$/, ''));
}

/** @param {Refused} request */
const reason = ({ code }) => h('span', `badge ${code === 'ignored' ? 'plain' : 'bad'}`, label(code));

/** @param {Refused} request */
function showDetails(request) {
  const { authenticated, code, detail, status, attempts } = request;
  inform(code === 'ignored' ? 'Ignored event' : 'Refused request',
    notice(code === 'ignored' ? 'info' : 'warn', detail),
    h('p', {}, authenticated
      ? 'A later attempt may have succeeded. Search for its ID before you pay anything.'
      : 'The caller was not authenticated, so anyone may have sent this. Its content is not kept.'),
    facts([
      ['Sent by', authenticated && (request.provider ?? request.gateway)],
      ['Key', request.key],
      ['Time', time(request.at)],
      ['Attempts', attempts > 1 && `${formatCount(attempts)} since ${formatTime(request.first_at)}`],
      ['Received', `From ${request.from}, at ${placeName(request)}`],
      ['Request ID', request.request_id],
    ]),
    h('strong', {}, 'Request, in the sender’s own names and units'),
    facts([['Route', request.call], ...fieldFacts(request.fields)]),
    h('strong', {}, 'Response'),
    facts([['Status', `${status}`], ['Reason', label(code)], ...fieldFacts(request.response_fields)]));
}

/**
 * @param {Refused[]} requests
 * @param {boolean} [withSender]
 */
export const refusedTable = (requests, withSender = false) => table(requests, [
  { title: 'Time', cell: ({ at }) => time(at) },
  withSender && {
    title: 'Sender',
    cell: ({ provider, gateway }) => idLink(provider ? 'provider' : 'gateway', provider ?? gateway),
  },
  { title: 'Request', cell: (request) => clipped(kindOf(request)) },
  { title: 'ID', cell: ({ id }) => searchLink(id) },
  { title: 'Player', cell: ({ player }) => playerLink(player) },
  { title: 'Round', cell: ({ round }) => searchLink(round) },
  !withSender && { title: 'From', cell: ({ from }) => clipped(from) },
  !withSender && requests.some(({ key }) => key) && { title: 'Key', cell: ({ key }) => clipped(key) },
  { title: 'Reason', cell: reason },
  { title: 'Attempts', class: 'num', cell: ({ attempts }) => formatCount(attempts) },
  { title: '', class: 'actions', cell: (each) => button('Details', () => showDetails(each), 'small') },
], empty('No refused requests', 'A rejection that the ledger records is in the player’s history.'));

/**
 * @param {RefusedList['unanswered']} unanswered
 * @param {string} [missing]
 */
export const unansweredNotice = (unanswered, missing = 'Refused requests') => unanswered.length > 0 && notice('warn',
  `No answer from ${unanswered.map(placeName).join(', ')}. ${missing} may be missing.`);

/** @param {RefusedList} list */
const results = ({ requests, unanswered, since, more }) => [
  unanswered.length > 0 && div('note', unansweredNotice(unanswered)),
  paged((cursor) => {
    const from = Number(cursor ?? 0) < requests.length ? Number(cursor ?? 0) : 0;
    const to = from + PAGE_ROWS;
    return { rows: requests.slice(from, to), next: to < requests.length ? to : null };
  }, ({ rows }) => refusedTable(rows), 'refused'),
  h('p', 'note', `Recent requests that left no ledger entry. Those before ${formatTime(since)} ` +
    'may be missing, because a node forgets them when it restarts.',
  more && ' Filter by ID or player to see older ones.'),
];

/**
 * @param {Principal} principal
 * @param {Params} params
 */
export const refusedList = ({ role, id }, { q, player }) => filtered([
  field('Transaction or round', input('q', { value: q, placeholder: 'Any' })),
  field('Player', input('player', { value: player, placeholder: 'Any' })),
], (filter) => load(() => get(path`/${role}s/${id}/requests`, { ...filter, limit: 500 }), results));

// Members, leader, replication lag, versions, disk and archive. The page works without a leader.
/** @import {MemberAction} from '../actions/cluster.js' */
/** @import {Cluster, Member, Params, Shard} from '../lib/types.js' */
import { addMember, changeMember } from '../actions/cluster.js';
import { listShards } from '../lib/catalogue.js';
import { div, fill, h } from '../lib/dom.js';
import { readCluster, warningsOf } from '../lib/health.js';
import { href } from '../lib/router.js';
import { can } from '../lib/session.js';
import { formatAge, formatBytes, formatCount, plural } from '../lib/text.js';
import { shardOptions, switcher } from '../ui/form.js';
import { load } from '../ui/load.js';
import { table } from '../ui/table.js';
import { badge, button, card, facts, notice, pageHeader, stats, time } from '../ui/widgets.js';

/**
 * @param {Cluster} cluster
 * @param {Member} member
 */
function memberButtons(cluster, member) {
  const votes = member.role === 'voter';
  if (votes && cluster.members.filter(({ role }) => role === 'voter').length === 1) return null;
  /** @type {(text: string, action: MemberAction) => HTMLElement} */
  const offer = (text, action) => {
    const classes = action === 'remove' ? 'small danger' : 'small';
    const element = button(text, () => changeMember(cluster, member, action), classes);
    element.ariaLabel = `${text}: node ${member.id}`;
    return element;
  };
  return [
    votes && member.connected && member.id !== cluster.leader && offer('Make leader', 'transfer'),
    votes ? offer('Demote', 'demote') : offer('Promote', 'promote'),
    offer('Remove', 'remove'),
  ];
}

/** @param {Cluster} cluster */
const memberTable = (cluster) =>
  table(cluster.members, [
    { title: 'Node', cell: ({ id }) => h('strong', {}, id) },
    { title: 'Role', cell: ({ id, role }) => badge(id === cluster.leader ? 'leader' : role) },
    { title: 'Status', cell: ({ connected }) => badge(connected ? 'connected' : 'unreachable') },
    { title: 'Peer address', cell: ({ address }) => address, class: 'wide' },
    { title: 'Version', cell: ({ version }) => version },
    {
      title: 'Lag',
      class: 'num',
      cell: ({ lag }) => lag != null && plural(lag, 'entry', 'entries'),
    },
    {
      title: 'Free disk',
      class: 'num',
      cell: ({ disk_free_bytes: free }) => free != null && formatBytes(free),
    },
    can('operate') && {
      title: '',
      class: 'actions',
      cell: (member) => memberButtons(cluster, member),
    },
  ]);

/** @param {Cluster} cluster */
function summary({ leader, term, members, applied_seq, feature_level, shard, archive }) {
  const voters = members.filter(({ role }) => role === 'voter');
  const connected = voters.filter((voter) => voter.connected).length;
  const versions = new Set(members.map(({ version }) => version).filter(Boolean));
  return div('card', stats([
    ['Leader', leader === null ? 'None' : `Node ${leader}`, `Term ${term}`],
    [
      'Voters connected',
      `${connected} of ${voters.length}`,
      `${Math.floor(voters.length / 2) + 1} needed`,
    ],
    ['Ledger entries', formatCount(applied_seq), shard ? `In shard ${shard}` : 'On this node'],
    archive
      ? ['Archive lag', formatAge(archive.lag_s), ['Complete until ', time(archive.complete_until)]]
      : ['Archive lag', 'No archive', 'No archiver has reported'],
    ['Version', versions.size > 1 ? 'Mixed' : [...versions], `Feature level ${feature_level}`],
  ]));
}

/** @param {Cluster} cluster */
const nodeDetails = ({ node, disk, store, ...cluster }) =>
  div('columns halves',
    card(`Log of node ${node}`, facts([
      ['Committed index', formatCount(cluster.commit_index)],
      ['Applied index', formatCount(cluster.applied_index)],
      ['Checkpoint index', formatCount(cluster.checkpoint_index)],
      ['Running since', time(cluster.started_at)],
    ])),
    card(`Storage of node ${node}`, facts([
      ['Free disk', formatBytes(disk.free_bytes)],
      ['Reserve', formatBytes(disk.reserve_bytes)],
      ['Store size', formatBytes(store.bytes)],
      ['Store limit', formatBytes(store.limit_bytes)],
    ])));

/** @param {Cluster} cluster */
const render = (cluster) => [
  warningsOf(cluster).length > 0 && notice('warn', warningsOf(cluster).join(' ')),
  cluster.change_under_way && notice('info', 'A membership change is in progress.'),
  cluster.copies.map(({ direction, peer, percent }) => notice('info',
    `Snapshot transfer ${direction === 'sending' ? 'to' : 'from'} node ${peer}: ${percent}%.`)),
  summary(cluster),
  card('Members', memberTable(cluster),
    can('operate') && button('Add node', () => addMember(cluster), 'small')),
  nodeDetails(cluster),
];

/** @param {Shard[]} shards */
const shardTable = (shards) =>
  card('Shards', table(shards, [
    { title: 'Shard', cell: ({ id }) => h('a', { href: href('cluster', { shard: id }) }, id) },
    { title: 'Status', cell: ({ status }) => status && badge(status) },
    { title: 'Endpoints', cell: ({ endpoints }) => endpoints.join(', '), class: 'wrap' },
    { title: 'Weight', cell: ({ weight }) => weight, class: 'num' },
    { title: 'Ledger entries', cell: ({ seq }) => seq != null && formatCount(seq), class: 'num' },
  ]));

/** @param {Params} params */
export const clusterPage = (params) =>
  // Fixes the shard once: behind a load balancer, each poll could reach another one.
  load(async () => params.shard ?? (await readCluster()).shard, (shard) => {
    const choice = div('slot');
    return [
      pageHeader('Cluster', { actions: choice }),
      load(() => readCluster(shard), render, 1000),
      shard && load(listShards, (shards) => {
        if (!choice.firstChild) fill(choice, switcher('shard', shardOptions(shards), shard));
        return shards.length > 0 && shardTable(shards);
      }, 5000),
    ];
  });

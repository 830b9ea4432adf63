// One transaction, with the entries that settled or reversed it.
/** @import {Entry, Params} from '../lib/types.js' */
import { nounOf, releaseWin, voidTransaction } from '../actions/money.js';
import { formatMoney } from '../lib/amount.js';
import { get, path } from '../lib/api.js';
import { div } from '../lib/dom.js';
import { can } from '../lib/session.js';
import { label } from '../lib/text.js';
import { roundOf, signedAmount, sourceOf, stateOf, timeline } from '../ui/entries.js';
import { playerLink, scopeOf, transactionLink } from '../ui/links.js';
import { load } from '../ui/load.js';
import {
  badge, button, card, copyable, facts, metadata, money, notice, pageHeader, time,
} from '../ui/widgets.js';

/** @param {Entry} entry */
function actions(entry) {
  const stands = entry.outcome === 'applied' && !entry.reversed_by;
  return [
    stands && (['bet', 'win'].includes(entry.type) || entry.state === 'held') &&
      button(`Void ${nounOf(entry)}`, () => voidTransaction(entry), 'danger'),
    entry.state === 'held' &&
      button(`Release ${nounOf(entry)}`, () => releaseWin(entry), 'primary'),
  ];
}

/** @param {Entry} entry */
function explanation({ outcome, state }) {
  if (state === 'held') {
    return notice('warn',
      'This amount exceeds the provider’s maximum. It is not available until released.');
  }
  if (outcome === 'tombstone') {
    return notice('info', 'There was nothing to reverse. A late original will be rejected.');
  }
  return outcome !== 'applied' && notice('info', 'This request was rejected, and no money moved.');
}

/** @param {Entry} entry */
function details(entry) {
  // The gateway and the platform may each have reported a part of one payment.
  const scope = entry.gateway ? { gateway: entry.gateway, player: entry.player } : entry;
  return facts([
    ['ID', copyable(entry.id, 'ID')],
    ['Player', playerLink(entry.player)],
    ['Source', sourceOf(entry)],
    ['Round', roundOf(entry)],
    ['Game', entry.game],
    ['Kind', entry.kind && label(entry.kind)],
    ['Requested', entry.requested && money(entry.requested, entry.currency)],
    ['Bet', transactionLink(entry.bet, scope)],
    ['Original', transactionLink(entry.original, scope)],
    ['Settled by', transactionLink(entry.settled_by, scope)],
    ['Reversed by', transactionLink(entry.reversed_by, scope)],
    ['Expires', time(entry.expires_at)],
    ['Session', entry.session],
    ['Staff', entry.actor],
    ['Shard', entry.shard],
  ]);
}

/** @param {Entry} entry */
function render(entry) {
  if (entry.transactions) {
    return [
      pageHeader(entry.id, { above: 'Atomic transaction', beside: badge(entry.outcome) }),
      card('Timeline', timeline(entry.transactions)),
    ];
  }
  const amount = signedAmount(entry);
  const story = [entry, ...(entry.related ?? [])].sort((a, b) => a.seq - b.seq);
  return [
    pageHeader(amount ? formatMoney(amount, entry.currency) : entry.id, {
      above: label(entry.type),
      beside: badge(stateOf(entry)),
      actions: can('support') && actions(entry),
    }),
    explanation(entry),
    div('columns',
      card('Timeline', timeline(story, entry)),
      card('Details', [details(entry), metadata(entry.metadata)])),
  ];
}

/** @param {Params} params */
export const transactionPage = (params) =>
  load(() => get(path`/transactions/${params.id}`, scopeOf(params)), render);

// Shows the server's notices: what staff must know before money moves. The server decides which there
// are, and refuses the request until it gets their `seen`.
/** @import {Change} from './outbox.js' */
/** @import {Entry, Judged, Notice, Warning} from './types.js' */
import { get } from './api.js';
import { href } from './router.js';
import { plural } from './text.js';
import { formatTime } from './time.js';

/** @type {Record<string, string | undefined>} A notice's few words in a queue's row. */
const MARKS = { restricted: 'Restricted', write_off: 'Write-off: ask a supervisor', unchecked: 'Not checked' };

/** The server's text names the row as a program does. */
const OPEN_ROW = 'The player has an open exception. If this correction is for it, settle it from its row instead, ' +
  'so that nobody settles it again.';

/**
 * @param {Notice} notice
 * @param {string} [player]
 */
function addressOf({ code, id, principal, gateway, requested_by: requester, player: other }, player) {
  if (code === 'exception') return href('exceptions', { player: other ?? player });
  if (other) return href('search', { q: id, player: other });
  if (requester) return href('approval', { id });
  if (gateway) return href('unallocated', { id, gateway });
  return principal && href('transaction', { id, provider: principal, player });
}

/**
 * @param {Judged} judged A response that may have notices.
 * @param {string} [player] Whom they concern.
 * @returns {Warning[]}
 */
export function noticeWarnings({ notices = [], notices_omitted: omitted }, player) {
  /** @type {Warning[]} */
  const shown = notices.map((notice) => {
    const address = addressOf(notice, player);
    return {
      text: notice.code === 'exception' ? OPEN_ROW : notice.text,
      detail: [notice.code === 'exception' && notice.id, notice.at && formatTime(notice.at), notice.reason && `“${notice.reason}”`].filter(Boolean).join(' · '),
      links: address ? [{ text: 'Open', href: address }] : [],
      mark: notice.stops ? MARKS[notice.code] ?? 'Check first' : undefined,
      informs: !notice.stops,
    };
  });
  return omitted ? [...shown, { text: `There ${omitted === 1 ? 'is' : 'are'} ${plural(omitted, 'more notice')}. Read the player’s history.` }] : shown;
}

/**
 * The change with these notices in its confirmation, and with the proof of that in its request.
 * @param {Change} change
 * @param {Judged} judged
 * @returns {Change}
 */
export const withNotices = (change, judged) => ({
  ...change,
  call: { ...change.call, body: { ...Object(change.call.body), seen: judged.seen ?? '' } },
  notices: noticeWarnings(judged, change.player),
});

/**
 * The notices of a pending withdrawal's row, without the one of its own confirmation, which the row names itself.
 * @param {Entry} row
 */
export const rowWarnings = (row) =>
  noticeWarnings({ ...row, notices: row.notices?.filter(({ id }) => !id || id !== row.confirmation_approval) }, row.player);

/**
 * Reads the withdrawal's row. Never fails.
 * @param {Entry} hold
 * @returns {Promise<Warning[]>}
 */
export async function readRowWarnings({ player, gateway, seq }) {
  try {
    for (let after; after !== null;) {
      /** @type {{withdrawals: Entry[], next: string | null}} */
      const { withdrawals, next } = await get('/withdrawals', { player, gateway, status: 'pending', notices: true, after });
      const row = withdrawals.find((each) => each.seq === seq);
      if (row) return rowWarnings(row);
      after = next;
    }
    return [];
  } catch {
    return [{ text: 'What stands against this payout could not be read. Do not pay before you have confirmed it.' }];
  }
}

// Bulk jobs in words, and their rows as a file.
/** @import {BulkOrder, BulkRow, BulkSummary, Params} from './types.js' */
import { absolute, formatMoney, isZero, toUnits } from './amount.js';
import { get, path } from './api.js';
import { csvFile } from './csv.js';
import { VERSIONS } from './exceptions.js';
import { readCluster } from './health.js';
import { label, plural } from './text.js';

/** Whether the cluster's feature level has bulk jobs, and corrections that leave a debt. */
export const hasBulkJobs = async () => (await readCluster()).feature_level >= 11;

/** @type {Record<string, {title: string, scopes: string[], verbs: [present: string, past: string], row: string}>} */
export const OPERATIONS = {
  void: { title: 'Void wins', scopes: ['disputes'], verbs: ['voids', 'voided'], row: 'win' },
  release: { title: 'Release held wins', scopes: ['disputes'], verbs: ['releases', 'released'], row: 'held win' },
  resolve: { title: 'Decide voided plays', scopes: ['disputes'], verbs: ['decides', 'decided'], row: 'voided play' },
  correction: { title: 'Post corrections', scopes: ['corrections'], verbs: ['posts', 'posted'], row: 'correction' },
  bonus: { title: 'Grant bonuses', scopes: ['bonuses'], verbs: ['grants', 'granted'], row: 'bonus' },
  lock: { title: 'Lock withdrawals', scopes: ['players', 'compliance'], verbs: ['locks', 'locked'], row: 'player' },
  unlock: { title: 'Unlock withdrawals', scopes: ['players', 'compliance'], verbs: ['unlocks', 'unlocked'], row: 'player' },
};

export const JOB_SCOPES = [...new Set(Object.values(OPERATIONS).flatMap(({ scopes }) => scopes))];

/** @param {BulkOrder} job */
export const jobTitle = ({ operation, held }) => (held ? 'Void held wins' : OPERATIONS[operation].title);

/** @type {Record<string, {name: string, text: string} | undefined>} A row with one is left out, unless the job includes it. */
export const NOTICES = {
  restricted: { name: 'Restricted player', text: 'The player is frozen, blocked, excluded or closed.' },
  same_amount: { name: 'Same amount', text: 'The player has had an equal correction or bonus in the last seven days.' },
  by_hand: { name: 'Corrected by hand', text: 'Since the win, a correction has moved the player’s money the same way.' },
  stopped: { name: 'Stopped game', text: 'The provider or the game has a stop.' },
  voided_win: { name: 'Voided win', text: 'This version pays a win again that staff have voided.' },
  resent: { name: 'Resent play', text: 'The provider has resent more of this play after a restore, which may have lost its decision. Void the win unless staff had chosen to pay it. Release it only after the lost voids have been repeated.' },
  since: { name: 'Booked since', text: 'An equal entry or a correction came after the job was requested. Such a row is always left out.' },
  same_rows: { name: 'Same rows', text: 'An earlier job has the same rows. Including them books them a second time.' },
  exception: { name: 'Open exception', text: 'A row may be for its player’s open exception, which a job leaves open.' },
};

/** @type {Params} By code. */
const REFUSALS = {
  decide_singly: 'Must be decided on its own page',
  idempotency_conflict: 'An earlier job of this name has booked something else',
  other_win: 'Does not match the win',
  stale: 'The play has changed',
  too_many_rows: 'Too many rows for this player: needs a further job',
  unknown_player: 'No such player',
  unknown_transaction: 'No such win',
  win_not_held: 'No longer held',
};

/** @param {string} code Of a notice or a refusal. */
export const causeName = (code) => NOTICES[code]?.name ?? REFUSALS[code] ?? label(code);

/**
 * Such as "This voids 120 wins of 40 players: 5,000.00 EUR."
 * @param {BulkOrder} job
 * @param {BulkSummary} summary
 * @param {boolean} isResult Otherwise it is a preview.
 */
export function outcomeText({ operation, version }, { applied, players, totals }, isResult) {
  const { verbs, row } = OPERATIONS[operation];
  const lead = `This ${verbs[Number(isResult)]}`;
  if (applied === 0) return isResult ? 'No row has been applied.' : 'This applies no row.';
  if (row === 'player') return `${lead} the withdrawals of ${plural(players, 'player')}.`;
  const rows = `${plural(applied, row, row === 'bonus' ? 'bonuses' : undefined)} ${['bonus', 'correction'].includes(row) ? 'for' : 'of'} ${plural(players, 'player')}`;
  if (version) return `${lead} ${rows} by ${version === 'both' ? '' : 'the '}${VERSIONS[version].name.toLowerCase()}.`;
  const sums = totals.filter(({ amount }) => !isZero(amount)).map(({ amount, currency }) =>
    `${formatMoney(absolute(amount), currency)}${row === 'correction' ? ` ${toUnits(amount) < 0n ? 'from' : 'to'} them` : ''}`);
  return `${lead} ${rows}${sums.length > 0 ? `, in all ${sums.join(' and ')}` : ''}.`;
}

/** As florinctl saves them, so that either file can be sent as a new job. */
const COLUMNS = /** @type {const} */ (['player', 'id', 'currency', 'amount', 'state', 'code', 'notices', 'seq',
  'available', 'held', 'bonus', 'debt', 'written_off']);

/**
 * @template T
 * @param {string} target
 * @param {string} member The name of the response's list.
 * @param {import('./types.js').Query} [query]
 * @returns {Promise<T[]>} The items of all pages.
 */
export async function readAll(target, member, query) {
  const found = [];
  for (let after; after !== null;) {
    /** @type {Record<string, any>} */
    const page = await get(target, { ...query, after });
    found.push(...page[member]);
    after = page.next ?? null;
  }
  return found;
}

/**
 * @param {string} id Of a job.
 * @returns {Promise<BulkRow[]>}
 */
export const readRows = (id) => readAll(path`/bulk-jobs/${id}/rows`, 'rows');

/** @param {BulkRow[]} rows */
export const resultFile = (rows) =>
  csvFile([[...COLUMNS], ...rows.map((row) => COLUMNS.map((name) => (name === 'notices' ? row.notices?.join(' ') : row[name])))]);

// The rows of the exceptions report that staff close, and the versions of a play that staff have voided.
/** @import {Entry, Params, Row} from './types.js' */
import { get, path } from './api.js';
import { readCluster } from './health.js';
import { owner, readRound } from './round.js';
import { href } from './router.js';

/** A correction or a dismissal closes these. The queue Payments to check has them. */
export const DOUBTS = ['win_with_settle', 'win_after_final', 'rollback_after_win', 'win_without_stake', 'rejected_win',
  'withdrawal_in_doubt', 'withdrawal_forced', 'rejected_chargeback', 'rejected_deposit', 'rejected_refund'];

/** The same closes these too. They follow from a bonus's terms, so no queue has them. */
export const CLOSABLE = [...DOUBTS, 'unmatched_win', 'underwagered', 'win_forfeited'];

/** @type {Record<string, {name: string, effect: string}>} */
export const VERSIONS = {
  provider: { name: 'Provider’s version', effect: 'The play took place. Undoes staff’s voids, and releases what is held.' },
  casino: { name: 'Casino’s version', effect: 'The play is void. Keeps staff’s voids, and voids what came later.' },
  both: { name: 'Both versions', effect: 'The provider’s later entries are another game. Keeps staff’s voids, and releases what is held.' },
};

/**
 * Whether staff can close rows and choose versions.
 * @param {string} [shard]
 */
export const closesRows = async (shard) => (await readCluster(shard)).feature_level >= 11;

/**
 * Two kinds begin at feature level 11. Until then a shard may run 2.0.0, which refuses their names.
 * @param {string[]} kinds
 */
export const knownKinds = async (kinds) =>
  (await closesRows() ? kinds : kinds.filter((kind) => !['after_void', 'rejected_deposit', 'rejected_refund'].includes(kind)));

/**
 * The player's rows that wait for staff, oldest first.
 * @param {string | undefined} player
 * @param {Params} [filter]
 * @returns {Promise<Row[]>}
 */
export async function readOpenRows(player, filter) {
  const kind = (await knownKinds(['after_void', ...CLOSABLE])).join();
  /** @type {Row[]} */
  const found = [];
  for (let after; after !== null;) {
    /** @type {{rows: Row[], next: string | null}} */
    const { rows, next } = await get('/reports/exceptions', { player, kind, ...filter, after, limit: 1000 });
    found.push(...rows);
    after = next;
  }
  return found;
}

/**
 * @param {{player?: string, resolves?: number, resolves_id?: string}} request
 * @returns {Promise<Row | undefined>} The row that the request names, while it is open.
 */
export const readNamedRow = async ({ player, resolves, resolves_id: id }) =>
  (await readOpenRows(player)).find((row) => Number(row.seq) === resolves && row.id === id);

/** @param {Row} row A row `after_void`, or a held win that stands for one. */
export const playAddress = ({ seq, id, player, provider }) => href('play', { id, provider, player, seq });

/**
 * @param {Entry} win
 * @returns {Promise<Row[]>} The rows of its bet's round, or else of its own round or its bet.
 */
async function rowsBeside(win) {
  /** @type {Entry | undefined} */
  const bet = win.bet ? await get(path`/transactions/${win.bet}`, owner(win)).catch(() => undefined) : undefined;
  const round = bet?.round ?? win.round;
  if (round) {
    const { after_void: rows = [] } = await readRound({ ...owner(win), round });
    if (rows.length > 0 || bet?.round || !bet) return rows.map((row) => ({ ...row, ...owner(win) }));
  }
  const rows = await readOpenRows(win.player, { kind: 'after_void', provider: win.provider ?? '' });
  /** @type {Entry[]} */
  const entries = await Promise.all(rows.map((row) => get(path`/transactions/${row.id}`, owner(win))));
  const ids = [win.id, win.bet].filter(Boolean);
  return rows.filter((_, i) => [entries[i].id, entries[i].bet, entries[i].original].some((id) => ids.includes(id)));
}

/**
 * Where staff choose the version of a held win's play. A play's row is at its newest entry, which need
 * not be this win. A win that was held below feature level 11 has no row, and stands for its play itself.
 * @param {Entry} win
 */
export async function versionsAddress(win) {
  const rows = (await rowsBeside(win)).filter(({ seq }) => Number(seq) >= win.seq);
  if (rows.length === 0 || rows.some(({ seq }) => Number(seq) === win.seq)) return playAddress(win);
  return rows.length === 1 ? playAddress(rows[0]) : href('exceptions', { player: win.player });
}

// The parts of the /v1 responses that the console uses; api/openapi.yaml has the full schemas.
// Every amount is a decimal string.

/** @typedef {{currency: string, amount: string}} Money */
/** @typedef {{scopes?: string[], allowance?: Money[], expires_at?: string}} Rights */
/** @typedef {{principal: string, role: string, key: string} & Rights} Caller */
/** @typedef {'provider' | 'gateway'} Kind */
/** @typedef {Record<string, string | number | boolean | null | undefined>} Query */
/** @typedef {Record<string, string>} Params The parameters of a page, or the values of a form. */

/**
 * @typedef {{debit: string, credit: string, amount: string, debit_balance: string,
 *   credit_balance: string}} Posting
 * @typedef {{id: string, type: string, outcome: string, seq: number, at: string, player?: string,
 *   provider: string, gateway?: string, currency: string, amount: string, balance: string,
 *   requested?: string, debt?: string, debit: string, credit: string, postings: Posting[],
 *   round?: string, game?: string, session?: string, bet?: string, original?: string,
 *   kind?: string, held?: boolean, held_amount?: string,
 *   limit?: {kind: string, period: string}, state?: string, expires_at?: string,
 *   reversed_by?: string,
 *   settled_by?: string, actor?: string, key?: string, reason?: string, metadata?: Params,
 *   hash: string, prev_hash: string, shard?: string, related?: Entry[], lifecycle?: string,
 *   transactions?: Entry[], category?: string, unallocated?: string,
 *   approver?: string, approval?: string, confirmation_approval?: string,
 *   confirmation_refused?: {principal?: string, at?: string, code?: string},
 *   spins?: string, replaces?: string, restores?: string, bonus?: string, bonus_state?: string,
 *   bonus_amount?: string, bonus_wagered?: string, bonus_converted?: string,
 *   terms?: BonusTerms}} Entry
 * @typedef {{wagering: number, expires_s: number, spend: string, counts: string,
 *   on_withdrawal: string, max_bet?: string, max_conversion?: string, weights?: string,
 *   campaign?: string, free_spins?: {provider: string, game?: string, reference?: string},
 *   deposit?: {gateway: string, id: string}, late_spins?: string, amount?: string}} BonusTerms
 * @typedef {{id: string, player: string, currency: string, amount: string, state: string,
 *   funds: string, required: string, wagered: string, converted: string, granted_at: string,
 *   expires_at: string, ended_at?: string} & BonusTerms} Bonus
 * @typedef {{rounds: number, bet: string, expires_s: number, bonus?: BonusTerms}} RoundsTerms
 * @typedef {{id: string, status: string, provider: string, game: string, player: string,
 *   currency: string, reference: string, granted_by: string, reason?: string, granted_at: string,
 *   expires_at: string} & RoundsTerms} FreeRounds
 * @typedef {{round: string, provider: string, player: string, currency: string, state: string,
 *   opened_at?: string, closed_at?: string, game?: string, bet: string, won: string,
 *   transactions: Entry[], next: number | null, lifecycle?: string, last_seq: number,
 *   provisional?: string, settle_amount?: string, settle_final?: boolean, voids?: VoidedWin[]}} Round
 * @typedef {{original: string, actor: string, at: string, reason: string} & Money} VoidedWin
 * @typedef {{id: string, gateway: string, cause: string, currency: string, remaining: string,
 *   named_player?: string, at: string, status: string, amount: string, player?: string,
 *   unconfirmed_refund: string, deposit?: string, entries?: Entry[], shard?: string}} Unallocated
 * @typedef {{id: string, gateway: string, type: string, event?: string, transaction: string,
 *   payment?: string, currency?: string, amount?: string, cause: string, at: string}} KeptEvent
 */

/**
 * @typedef {{currency: string, balance: string, available: string, debt?: string,
 *   bonus_balance?: string}} Balance
 * @typedef {{kind: string, period: string, currency: string, amount: string, used: string,
 *   set_by?: string,
 *   pending?: {amount: string | null, effective_at: string, needs_confirmation?: boolean}}} Limit
 * @typedef {{status: string, until?: string, return_wait_s?: number, returns_at?: string}} Status
 * @typedef {Status & {id: string, frozen?: boolean, withdrawals_locked?: boolean, created_at?: string,
 *   segment?: string, time_zone?: string, currencies?: string[], metadata?: Params,
 *   limits: Limit[], rule_set?: string, former_terms?: {until: string},
 *   unlimited_currencies?: string[], shard?: string, locked_by_compliance?: boolean,
 *   restriction?: Status}} Player
 * @typedef {{at: string, type: string, principal: string, status?: string, until?: string,
 *   frozen?: boolean, withdrawals_locked?: boolean, reminder_s?: number, currencies?: string[],
 *   time_zone?: string,
 *   limits?: {kind: string, period: string, currency: string, amount: string | null,
 *     set_by?: string}[],
 *   rule_set?: string | null, returns_at?: string, reason?: string}} PlayerEvent
 * @typedef {{id: string, player: string, provider?: string, game?: string, state: string,
 *   opened_at: string, expires_at: string, closed_at?: string}} Session
 */

/**
 * @typedef {{name: string, path: string, deadline_ms: number, merchant_id?: string,
 *   overlap_until?: string, launch_url?: string, livemode?: boolean}} Dialect
 * @typedef {{name: string, role: Kind, credential: string, settings: string[],
 *   free_rounds?: boolean, wins_name_no_bet?: boolean}} DialectInfo
 * @typedef {{id: string, role: Kind, disabled: boolean, dialect?: Dialect, shortfall: string,
 *   settlement?: string, require_session?: boolean, allow_adjust?: boolean, shared_ids?: boolean,
 *   max_win?: {currency: string, amount: string}[], currencies: string[], ip_allow: string[],
 *   rate_per_s: number, review_settles?: boolean}} Principal
 * @typedef {{key: string, principal: string, role: string, kind: string, disabled: boolean,
 *   created_at?: string} & Rights} Key
 * @typedef {{id: string, kind: 'note' | 'check', text?: string, author: string, at: string,
 *   erased_at?: string}} Note
 * @typedef {{name: string, scopes: string[]}} Preset
 * @typedef {{at: string, source: string, type: string, outcome: string, subject?: string,
 *   id?: string, currency?: string, amount?: string, detail?: string}} Activity
 * @typedef {{type: string, id?: string, player?: string, original?: string, round?: string,
 *   bet?: string, game?: string, provider?: string, gateway?: string, debit?: string,
 *   credit?: string, paid?: string, not_paid?: boolean, missing_win?: boolean,
 *   reason?: string, category?: string, metadata?: Params,
 *   terms?: BonusTerms, free_rounds?: RoundsTerms, bonus_amount?: string, currency?: string}} Operation
 * @typedef {{approval: string, status: string, requested_by: string, requested_at: string,
 *   expires_at: string, operation: Operation, amounts: Money[], unbounded?: boolean,
 *   decided_by?: string, decided_at?: string, decision_reason?: string, code?: string,
 *   shard?: string, duplicates?: Duplicate[], duplicates_incomplete?: boolean, voids?: VoidedWin[]}} Approval
 * @typedef {{status: string, at: string, id: string, provider?: string, approval?: string,
 *   requested_by?: string, type?: string}} Duplicate
 * @typedef {{id: string, ok: number, rejected: number, invalid: number, denied: number,
 *   throttled: number, failed: number}} Counts
 * @typedef {{node: number, since: string, principals: Counts[]}} RequestCounts
 */

/**
 * @typedef {{id: number, address: string, role: string, connected: boolean,
 *   version: string | null, url?: string, lag?: number, disk_free_bytes?: number}} Member
 * @typedef {{node: number, leader: number | null, term: number, feature_level: number,
 *   members: Member[], highest_member_id: number, commit_index: number, applied_index: number,
 *   checkpoint_index: number, applied_seq: number, started_at: string, clock_skew_ms: number,
 *   archive?: {complete_until: string, lag_s: number},
 *   clock_step_pending: boolean, change_under_way: boolean, shard?: string, phase?: string,
 *   copies: {direction: string, peer: number, percent: number}[],
 *   disk: {free_bytes: number, reserve_bytes: number, short: boolean, writes_refused: boolean},
 *   store: {bytes: number, limit_bytes: number, nearly_full: boolean}}} Cluster
 * @typedef {{id: string, weight: number, status: string, phase?: string, seq?: number,
 *   endpoints: string[]}} Shard
 * @typedef {{number: number, at: string, call: string, subject?: string, detail?: string,
 *   outcome: string, principal: string, role: string, key: string, from: string, node: number,
 *   request: string, hash: string, prev_hash: string}} AuditEvent
 * @typedef {{verified: boolean, outdated?: boolean, breaks?: string, node: number, seq: number,
 *   hash: string, currencies?: Params[]}} Verification
 */

/**
 * @typedef {Record<string, any>} Row A report row, whose members `columns` describes.
 * @typedef {{columns: {name: string, type: string}[], rows: Row[], as_of_seq: number,
 *   shards?: {id: string, as_of_seq: number}[], report: string, next: string | null}} Report
 * @typedef {{columns: string[], rows: {line: number, cells: string[]}[], by: string,
 *   encoding: string, mapping: Params, error?: string}} Preview
 * @typedef {{kind: string, currency: string, line?: number, seq?: number, id?: string,
 *   round?: string, type?: string, player?: string, effect?: string, detail?: string,
 *   fields?: string[], number?: number, resolved_by?: string, resolved_at?: string,
 *   settle?: string, note?: string} & {[K in `${'file' | 'ledger'}_${'amount' | 'bet' | 'win' | 'time'}`]?:
 *   string}} Difference
 * @typedef {{provider?: string, gateway?: string, by: string, rows: number, skipped: number,
 *   outside_period: number, period_start?: string, period_end?: string, agrees: boolean, note?: string,
 *   truncated: boolean, summary: Record<string, number>, currencies: Params[],
 *   differences: Difference[], id: string, warning?: string, skipped_categories?: Row[],
 *   status?: string, open?: number, resolved?: number, saved_by?: string, saved_at?: string,
 *   options?: Params, next: number | null}} Reconciliation
 */

/**
 * @typedef {{id: string, cooling_off_s: number, confirm_increase?: boolean, return_wait_s?: number,
 *   withdrawals_no_expiry?: boolean, max_wagering?: number,
 *   default_limits?: {kind: string, period: string, currency: string, amount: string}[]}} RuleSet
 * @typedef {{id: string, default: number,
 *   rules: {provider: string, game?: string, percent: number}[]}} GameWeights
 */

export {};

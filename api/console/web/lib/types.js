// The console's names for the API's types, which `make lint` generates from api/openapi.yaml.
/** @import {Schemas} from '../../../clients/typescript/src/types.js' */

/** @typedef {'provider' | 'gateway'} Kind */
/** @typedef {Record<string, string | number | boolean | null | undefined>} Query */
/** @typedef {Record<string, string>} Params The parameters of a page, or the values of a form. */
/** @typedef {Record<string, any>} Row A report row, whose members `columns` describes. */
/**
 * @template T
 * @template {keyof T} K
 * @template V
 * @typedef {Omit<T, K> & Record<K, V>} Replace
 */

/**
 * @typedef {Schemas['Activity']['rows'][number]} Activity
 * @typedef {Schemas['Approval']} Approval
 * @typedef {Schemas['Action']} AuditEvent
 * @typedef {Schemas['Balance']} Balance
 * @typedef {Schemas['Bonus']} Bonus
 * @typedef {Schemas['BonusTerms']} BonusTerms
 * @typedef {Schemas['BulkJob']} BulkJob
 * @typedef {Schemas['BulkOrder']} BulkOrder
 * @typedef {{job: BulkOrder, preview: BulkSummary, needs_approval: boolean, seen: string} & Judged} BulkPreview
 * @typedef {Schemas['BulkRow']} BulkRow
 * @typedef {Schemas['BulkSummary']} BulkSummary
 * @typedef {Omit<Schemas['Caller'], 'scopes'> & Rights} Caller
 * @typedef {Schemas['Cluster']} Cluster
 * @typedef {RequestCounts['principals'][number]} Counts
 * @typedef {Schemas['CurrencyList']['currencies'][number]} Currency
 * @typedef {Schemas['Dialects']['dialects'][number]} DialectInfo
 * @typedef {Schemas['Difference']} Difference
 * @typedef {Schemas['Effect']} Effect
 * @typedef {Schemas['Entry'] & Pick<Schemas['Decided'], 'related' | 'settled_by' | 'unallocated' | 'net_change' | 'written_off' |
 *   'bonus_change' | 'bonus_balance'> &
 *   {transactions?: Entry[], isUnchecked?: boolean}} Entry
 * @typedef {{effects?: Effect[], needs_approval?: boolean} & Judged} Forecast
 * @typedef {Schemas['FreeRounds']} FreeRounds
 * @typedef {Schemas['Game']} Game
 * @typedef {Required<Schemas['GameWeights']>} GameWeights
 * @typedef {{notices?: Notice[], notices_omitted?: number, seen?: string}} Judged
 * @typedef {Schemas['KeptEvent']} KeptEvent
 * @typedef {Schemas['Key']} Key
 * @typedef {Schemas['Limit']} Limit
 * @typedef {Schemas['LosingProvider']} Losing
 * @typedef {Schemas['Loss']} Loss
 * @typedef {Schemas['Losses']} Losses
 * @typedef {Schemas['SearchResults']} Matches
 * @typedef {Schemas['Member']} Member
 * @typedef {Schemas['Note']} Note
 * @typedef {Schemas['Notice']} Notice
 * @typedef {Approval['operation']} Operation
 * @typedef {Schemas['Player']} Player
 * @typedef {Schemas['Timeline']['events'][number]} PlayerEvent
 * @typedef {Schemas['PlayerSummary']} PlayerSummary
 * @typedef {NonNullable<Approval['posted']>[number]} Posted
 * @typedef {Replace<Schemas['StaffPresets']['presets'][number], 'scopes', string[]>} Preset
 * @typedef {Schemas['StatementPreview']} Preview
 * @typedef {Replace<Schemas['Principal'], 'role', Kind>} Principal
 * @typedef {Schemas['RateList']['rates'][number]} Rate
 * @typedef {Schemas['Reconciliation']} Reconciliation
 * @typedef {Schemas['Labels']} Labels
 * @typedef {Schemas['RefusedRequest']} Refused
 * @typedef {Schemas['RecentTransactions']} Recent
 * @typedef {Schemas['RefusedRequests']} RefusedList
 * @typedef {Replace<Schemas['Report'], 'rows', Row[]>} Report
 * @typedef {Schemas['RequestCounts']} RequestCounts
 * @typedef {Partial<Replace<Pick<Key, 'scopes' | 'allowance' | 'expires_at'>, 'scopes', string[] | null>>} Rights
 * @typedef {Omit<Schemas['RoundDetail'], 'transactions' | 'wins_elsewhere'> & {transactions: Entry[], wins_elsewhere?: Entry[]}} Round
 * @typedef {Schemas['FreeRoundsTerms']} RoundsTerms
 * @typedef {Schemas['RuleSet'] & Required<Pick<Schemas['RuleSet'], 'cooling_off_s'>>} RuleSet
 * @typedef {Schemas['Session']} Session
 * @typedef {Schemas['Shard']} Shard
 * @typedef {Pick<Player, 'status' | 'until' | 'return_wait_s' | 'returns_at' | 'next_status' | 'next_until'> &
 *   Pick<PlayerEvent, 'lapses'>} Status
 * @typedef {Replace<Schemas['Stop'], 'what', string>} Stop
 * @typedef {Replace<Schemas['Stops'], 'stops', Stop[]>} StopsAnswer
 * @typedef {Schemas['Unallocated']} Unallocated
 * @typedef {Schemas['Audit']} Verification
 * @typedef {Schemas['Voids'][number]} VoidedWin
 */

/**
 * @typedef {object} Warning What staff should know before an action. The outbox stores it as JSON.
 * @property {string} text
 * @property {string} [detail] The time and the reason of what it is about.
 * @property {boolean} [informs] It is a notice that does not stop the request.
 * @property {{text: string, href: string}[]} [links]
 * @property {string} [mark] Its few words in a queue's row.
 * @property {boolean} [personal] It concerns the reader's own key, and not the action.
 */

export {};

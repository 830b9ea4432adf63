// Player controls. They need a platform key.
/** @import {Change} from '../lib/outbox.js' */
/** @import {Limit, Params, Player, Session} from '../lib/types.js' */
import { formatMoney, parseAmount } from '../lib/amount.js';
import { get, path } from '../lib/api.js';
import { forfeitWarnings } from '../lib/bonus.js';
import { currencyCodes } from '../lib/catalogue.js';
import { div } from '../lib/dom.js';
import { readCluster } from '../lib/health.js';
import { limitWarnings, ruleSetWarnings, statusWarnings } from '../lib/loosening.js';
import { endText, findLimit, limitName, statusText, zoneOf } from '../lib/player.js';
import { go, href } from '../lib/router.js';
import { label } from '../lib/text.js';
import { endOfDay, formatTime, today } from '../lib/time.js';
import { hasBlock, withAuthors } from '../ui/authors.js';
import { perform } from '../ui/dialog.js';
import {
  NAME_PATTERN, amountField, checkbox, currencyField, dateInput, field, input, labelled,
  reasonField, select,
} from '../ui/form.js';
import { notice } from '../ui/widgets.js';

export const STATUSES = ['active', 'blocked', 'self_excluded', 'closed'];

/** @param {Player} player */
const coolingOff = (player) =>
  (player.rule_set || player.former_terms ? 'the rule set’s cooling-off period' : '24 hours');

/**
 * @param {Player} player
 * @param {{reason: string} & Record<string, unknown>} body
 * @param {Change['facts']} facts
 * @returns {Change}
 */
export const update = ({ id }, body, ...facts) => ({
  call: { method: 'PATCH', path: path`/players/${id}`, body },
  facts: [['Player', id], ...facts, ['Reason', body.reason]],
});

/** @param {Player} player */
export const toggleFreeze = (player) => perform({
  title: player.frozen ? 'Unfreeze player' : 'Freeze player',
  effect: player.frozen
    ? 'Allows bets, deposits and withdrawals again, as far as the player’s status does.'
    : 'Stops bets, deposits and withdrawals. Wins and rollbacks are still paid.',
  success: player.frozen ? 'Player unfrozen.' : 'Player frozen.',
  danger: !player.frozen,
  player,
  fields: [player.frozen && notice('warn', withAuthors(player, 'frozen', 'This lifts every freeze of the player.')), reasonField()],
  prepare: ({ reason }) => ({ ...update(player, { frozen: !player.frozen, reason }), protects: !player.frozen }),
});

/** @param {Player} player */
export const otherAccounts = ({ id, accounts = [] }) => accounts.filter((other) => other !== id);

/** @param {Player} player */
export const exclusionWarnings = async ({ id, accounts = [id] }) =>
  (await Promise.all(accounts.map((each) => forfeitWarnings(each, () => true)))).flat();

/**
 * Throws if the change would end or shorten a break or a self-exclusion, which the ledger refuses. A change
 * of a player has no preview.
 * @param {Player} player
 * @param {{status: string, until?: string}} wanted
 */
export async function checkExclusion(player, { status, until }) {
  const present = player.restriction ?? player;
  if (present.status !== 'self_excluded' || status === 'blocked') return;
  const end = present.until ? Date.parse(present.until) : Infinity;
  const needed = status === 'active' ? Math.max(Date.now(), Date.parse((await readCluster(player.shard)).clock ?? '') || 0)
    : until ? Date.parse(until) : Infinity;
  if (needed < end) {
    throw new Error(`The player is away ${endText(present.until, player)}. Nobody can end or shorten a break or a self-exclusion.`);
  }
}

/**
 * Rejects input that would be ignored. The last day ends at the player's midnight.
 * @param {Player} player
 * @param {Params} values
 * @returns {Promise<Change>}
 */
async function statusChange(player, { status, day, permanent, reason }) {
  const [timed, zone] = [status === 'blocked' || status === 'self_excluded', zoneOf(player)];
  if (!timed && (day || permanent)) {
    throw new Error('Only a block or a self-exclusion has an end. Choose that status, or clear it.');
  }
  if (timed && !day === !permanent) throw new Error('Choose either a last day or “No end date”.');
  if (day && day < today(zone)) {
    throw new Error(`That last day is over. For this player it is now ${today(zone)} (${zone}).`);
  }
  const until = day ? endOfDay(day, zone) : undefined;
  const states = [player, player.restriction];
  const renews = player.rule_set && status === 'self_excluded'; // under the set's terms
  if (!renews && states.some((state) => state?.status === status && state.until === until)) {
    throw new Error('The player already has this status.');
  }
  await checkExclusion(player, { status, until });
  const waits = status === 'active' && states.some((state) => state?.return_wait_s !== undefined);
  const follows = status === 'blocked' && player.revision !== undefined && states.some((state) => state?.status === 'self_excluded');
  const outlasting = follows && states.find((state) => state?.status === 'self_excluded' &&
    (!state.until || (until && Date.parse(until) <= Date.parse(state.until))));
  if (outlasting) throw new Error(`This block would never apply, because the player is excluded ${endText(outlasting.until, player)}.`);
  const change = update(player, { status, until, reason },
    ['Status', label(status)],
    ['Until', until ? `${formatTime(until, zone)} ${zone}` : timed && 'Permanent'],
    ['Also covers', status === 'self_excluded' && otherAccounts(player).join(', ')],
    ['Takes effect', waits && 'After the self-exclusion’s waiting period'],
    ['Takes effect', follows && `When the break or self-exclusion ends${until ? ', unless the block is over by then' : ''}`],
    ['Account', timed && player.status === 'closed' && 'Stays closed']);
  return {
    ...change,
    protects: status === 'self_excluded' || (status === 'blocked' && !until),
    warnings: status === 'self_excluded' ? await exclusionWarnings(player) : statusWarnings(player, { status, until }),
  };
}

/** @param {Player} player After the change. */
function statusOutcome(player) {
  const state = player.restriction ?? player;
  return state.returns_at && !state.next_status
    ? 'The return is requested. The self-exclusion lasts until its waiting period ends.'
    : `The status is now: ${statusText(state, player)}.`;
}

/** @param {Player} player */
export const changeStatus = (player) => perform({
  title: 'Change status',
  effect: 'A block stops bets. A self-exclusion also stops deposits, and can never be shortened.',
  success: statusOutcome,
  danger: true,
  player,
  fields: [
    hasBlock(player) && notice('warn', withAuthors(player, 'blocked', 'The player has a block.')),
    div('fields',
      field('Status', select('status', labelled(STATUSES.filter((status) => status !== 'closed')),
        player.status === 'closed' ? undefined : player.status)),
      field('Last day', dateInput('day'), `Ends at midnight in ${zoneOf(player)}.`)),
    checkbox('No end date', 'permanent'),
    reasonField(),
  ],
  prepare: (values) => statusChange(player, values),
});

/**
 * Says whether the change applies already.
 * @param {Player} player After the change.
 * @param {Omit<Limit, 'used'>} asked
 */
function limitOutcome(player, asked) {
  const limit = findLimit(player, asked);
  if (!limit?.pending) return 'Limit saved.';
  const { effective_at: at, needs_confirmation: unconfirmed } = limit.pending;
  return `The higher limit waits until ${formatTime(at)}${unconfirmed ? ', then needs confirmation' : ''}. ` +
    `For now, ${formatMoney(limit.amount, limit.currency)} still applies.`;
}

/**
 * @param {Player} player
 * @param {string[]} usedCurrencies
 */
export async function setLimit(player, usedCurrencies) {
  /** @type {Omit<Limit, 'used'>} */
  let asked;
  return perform({
    title: 'Set limit',
    effect: `A new or lower limit applies at once. A higher one waits for ${coolingOff(player)}.`,
    success: (after) => limitOutcome(after, asked),
    player,
    fields: [
      div('fields',
        field('Kind', select('kind', labelled(['deposit', 'stake', 'loss', 'net_deposit']))),
        field('Period', select('period', labelled(['day', 'week', 'month'])))),
      div('fields',
        amountField(),
        currencyField(await currencyCodes(), usedCurrencies)),
      checkbox('The casino’s limit, which the player’s own cannot raise', 'operator'),
      reasonField(),
    ],
    prepare({ kind, period, currency, amount, operator, reason }) {
      const setter = operator ? 'operator' : undefined;
      asked = /** @type {Limit} */ ({ kind, period, currency, amount: parseAmount(amount), set_by: setter });
      return {
        ...update(player, { limits: [asked], reason }, [limitName(asked), formatMoney(asked.amount, currency)]),
        warnings: limitWarnings(player, asked),
      };
    },
  });
}

/**
 * @param {Limit} limit
 * @param {string | null} amount
 */
const changeOf = ({ kind, period, currency, set_by: setter }, amount) =>
  ({ kind, period, currency, amount, set_by: setter, ...(amount === null && { remove: true }) });

/**
 * @param {Player} player
 * @param {Limit} limit
 */
export const removeLimit = (player, limit) => perform({
  title: 'Remove limit',
  effect: `The limit stays in force for ${coolingOff(player)}.`,
  success: 'The removal is requested.',
  player,
  fields: reasonField(),
  prepare: ({ reason }) => update(player, { limits: [changeOf(limit, null)], reason },
    [limitName(limit), formatMoney(limit.amount, limit.currency)]),
});

/**
 * @param {Player} player
 * @param {Limit} limit
 */
export const confirmLimit = (player, limit) => perform({
  title: 'Confirm change',
  effect: 'The waiting period is over. Confirm only at the request of whoever set the limit.',
  success: (after) => limitOutcome(after, limit),
  player,
  fields: reasonField(),
  prepare({ reason }) {
    const amount = limit.pending?.amount ?? null;
    return {
      ...update(player, { limits: [changeOf(limit, amount)], reason },
        [limitName(limit), amount === null ? 'No limit' : formatMoney(amount, limit.currency)]),
      warnings: limitWarnings(player, changeOf(limit, amount)),
    };
  },
});

/** @param {Player} player */
export async function changeRuleSet(player) {
  /** @type {{rule_sets: {id: string}[]}} */
  const { rule_sets: sets } = await get('/rule-sets', { limit: 1000 });
  const choices = [['', 'None'], ...sets.map(({ id }) => id)];
  return perform({
    title: 'Change rule set',
    effect: `Stricter terms apply at once, and looser ones after ${coolingOff(player)}. ` +
      'A running self-exclusion keeps its terms.',
    success: ({ former_terms: former }) => `Rule set changed.${
      former ? ` Stricter former terms apply until ${formatTime(former.until)}.` : ''}`,
    player,
    fields: [field('Rule set', select('id', choices, player.rule_set)), reasonField()],
    prepare: ({ id, reason }) => ({
      ...update(player, { ...(id ? { rule_set: id } : { clear: ['rule_set'] }), reason }, ['Rule set', id || 'None']),
      warnings: ruleSetWarnings(player, id),
    }),
  });
}

/** @param {Session} session */
export const endSession = ({ id, provider, game }) => perform({
  title: 'End session',
  effect: 'The session accepts no more bets. Its wins and rollbacks are still paid.',
  success: 'Session ended.',
  prepare: () => ({
    call: { method: 'DELETE', path: path`/sessions/${id}` },
    facts: [['Session', id], ['Provider', provider], ['Game', game]],
  }),
});

export const createPlayer = () => perform({
  title: 'Create player',
  effect: 'Opens an empty account, such as a test player’s. Its segment can never change.',
  success: 'The player has an account.',
  fields: [
    field('ID', input('id', { required: true })),
    field('Segment', input('segment', { placeholder: 'None', pattern: NAME_PATTERN }),
      'Optional: a licence, a brand, or test. Reports filter and group by it.'),
  ],
  prepare: ({ id, segment }) => ({
    call: { method: 'POST', path: '/players', body: { id, ...(segment && { segment }) } },
    facts: [['Player', id], ['Segment', segment || 'None']],
  }),
  done: ({ id }) => go(href('player', { id })),
});

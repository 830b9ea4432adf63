// Granting, retrying and cancelling free rounds.
/** @import {FreeRounds, Params, Player} from '../lib/types.js' */
import { editableAmount, parseAmount } from '../lib/amount.js';
import { get, path } from '../lib/api.js';
import { roundsFacts } from '../lib/bonus.js';
import { currencyCodes, freeRoundProviders } from '../lib/catalogue.js';
import { div, fill, h } from '../lib/dom.js';
import { describe } from '../lib/operation.js';
import { newId } from '../lib/outbox.js';
import { label } from '../lib/text.js';
import { inform, perform } from '../ui/dialog.js';
import { checkbox, currencyField, field, input, reasonField } from '../ui/form.js';
import { gamePicker } from '../ui/game-picker.js';
import { furtherTerms, limitFields, termsOf } from './bonuses.js';

const DAY_S = 86_400;
const BONUS_FIELDS = ['wagering', 'funds', 'max_bet', 'max_conversion', 'campaign', 'weights', 'gateway', 'deposit'];
const STAKES_SHOWN = 20;
const STAKES_COMING = 'The provider has not sent the stakes of this game yet. Try again in a minute.';

const UNCONFIRMED = 'The provider has not confirmed these free rounds, and may still issue them. ' +
  'Do not grant them again: retry them on the player’s page. If that keeps failing and the ' +
  'provider’s back office lacks them too, cancel them.';

/** @param {FreeRounds} rounds */
export const isUnfinished = ({ status }) => status === 'pending' || status === 'unconfirmed';

/**
 * @param {string} name
 * @param {number} max
 * @param {number} [value] Makes it required.
 */
const count = (name, max, value) =>
  input(name, { type: 'number', required: value !== undefined, min: 1, max, value });

/**
 * The fields that choose a stake. They suggest those that the provider offers for the game.
 * @param {Node[]} controls With the names provider, game and currency.
 */
function stakeFields(...controls) {
  const offered = h('datalist', { id: 'offered-bets' });
  const hint = h('small', { role: 'status' });
  const bet = input('bet', { required: true, inputmode: 'decimal', placeholder: '0.00', list: offered.id });
  const group = div('fields', controls);
  let latest = 0;
  group.addEventListener('change', async () => {
    const { provider, game, currency } = Object.fromEntries(new FormData(group.closest('form') ?? undefined));
    const own = ++latest;
    if (!provider || !game || !currency) return;
    /** @type {{bets?: {bet?: string}[], left_out?: number, failure?: string}} */
    const { bets, left_out: leftOut, failure } = await get('/free-rounds/bets', { provider: `${provider}`, game: `${game}`, currency: `${currency}` })
      .catch((error) => ({ failure: error.problem?.code === 'games_not_ready' ? STAKES_COMING : 'The provider gave no stakes for this game.' }));
    if (own !== latest) return;
    const stakes = [...new Set(bets?.map((each) => (each.bet ? editableAmount(each.bet) : 'any')))];
    fill(offered, stakes.filter((value) => value !== 'any').map((value) => h('option', { value })));
    const more = stakes.length > STAKES_SHOWN ? ` and ${stakes.length - STAKES_SHOWN} more` : '';
    fill(hint, failure ?? `Stakes on offer: ${stakes.slice(0, STAKES_SHOWN).join(', ') || 'none'}${more}.`,
      leftOut ? ` The provider lists ${leftOut} more that cannot be granted here.` : '');
  });
  return [group, offered, div('fields',
    field('Stake per round', bet),
    field('Rounds', count('rounds', 10_000, 10)),
    field('Days', count('days', 28, 7), 'To play them.')), hint];
}

/**
 * The bonus lasts a week longer than the rounds.
 * @param {Params} values
 */
function bonusOf(values) {
  if (!BONUS_FIELDS.some((name) => values[name])) return undefined;
  if (!values.wagering || !values.max_conversion) throw new Error('A bonus needs both wagering and a maximum payout.');
  return {
    ...termsOf(values),
    expires_s: (Number(values.days) + 7) * DAY_S,
    ...(values.funds && { amount: parseAmount(values.funds) }),
  };
}

/**
 * @param {Player} player
 * @param {string[]} usedCurrencies
 * @param {ReturnType<typeof gamePicker>} picker
 */
const grant = async (player, usedCurrencies, picker) => perform({
  title: 'Grant free rounds',
  effect: 'The provider gives the player rounds of one game that cost nothing.',
  success: 'Free rounds issued.',
  movesMoney: true,
  player,
  errors: { free_rounds_unconfirmed: UNCONFIRMED, bad_amount: 'The provider does not offer this stake and number of rounds for this game.' },
  fields: [
    stakeFields(...picker.fields, currencyField(await currencyCodes(), usedCurrencies)),
    div('fields',
      field('Wagering', count('wagering', 200), 'Times the wins. Empty pays cash.'),
      field('Bonus funds', input('funds', { inputmode: 'decimal', placeholder: 'None' }), 'Wagered with the wins.')),
    limitFields(),
    await furtherTerms(),
    reasonField(),
  ],
  async prepare(values) {
    const { provider, game, currency, reason } = values;
    if (player.frozen || player.status !== 'active') {
      throw new Error(`A player who is ${player.frozen ? 'frozen' : label(player.status).toLowerCase()} cannot get free rounds.`);
    }
    const listed = await picker.chosen();
    const terms = {
      rounds: Number(values.rounds),
      bet: parseAmount(values.bet),
      expires_s: Number(values.days) * DAY_S,
      bonus: bonusOf(values),
    };
    const body = { id: newId('rounds'), provider, game, player: player.id, currency, ...terms, reason };
    /** @type {{free_rounds: FreeRounds[]}} */
    const { free_rounds: earlier } = await get(path`/players/${player.id}/free-rounds`);
    const open = earlier.find(isUnfinished);
    if (open) { // a new id would make a second set if those are issued after all
      throw new Error(`${open.rounds} earlier rounds of ${open.game} are ${open.status}. Retry or cancel those first.`);
    }
    const described = await describe({ type: 'free_rounds', player: player.id, provider, game, currency, free_rounds: terms, reason }, {});
    return {
      call: { method: 'POST', path: '/free-rounds', body },
      ...described,
      facts: [...described.facts, ['Listed as', listed?.name && `${listed.name} at ${provider}`]],
    };
  },
});

/**
 * @param {Player} player
 * @param {string[]} usedCurrencies
 */
export async function grantFreeRounds(player, usedCurrencies) {
  const providers = await freeRoundProviders();
  if (providers.length > 0) return grant(player, usedCurrencies, gamePicker(providers));
  return inform('Grant free rounds', h('p', {}, 'No provider is set up to issue free rounds. ' +
    'An operator can add its launch URL and credentials on the provider’s page.'));
}

/**
 * @param {FreeRounds} rounds
 * @returns {[string, string | undefined][]}
 */
export const summaryOf = (rounds) => [
  ['Player', rounds.player],
  ['Game', `${rounds.game} at ${rounds.provider}`],
  ['Provider’s reference', rounds.reference],
  ...roundsFacts(rounds, rounds.currency),
];

/** @param {FreeRounds} rounds */
export const retryFreeRounds = (rounds) => perform({
  title: 'Retry free rounds',
  effect: 'Asks the provider again. The player never gets them twice.',
  success: ({ status }) => (status === 'cancelled' ? 'These free rounds have been cancelled, so nothing was issued.' : 'The provider has answered.'),
  errors: { free_rounds_unconfirmed: UNCONFIRMED },
  prepare: () => ({
    call: { method: 'POST', path: path`/free-rounds/${rounds.id}/retry`, body: {} },
    player: rounds.player,
    facts: summaryOf(rounds),
  }),
});

/** @param {FreeRounds} rounds */
export const cancelFreeRounds = (rounds) => perform({
  title: 'Cancel free rounds',
  effect: 'The player loses the rounds that are left, and at Beexar what they have won. ' +
    'Their bonus stays until it expires or you forfeit it.',
  success: 'Free rounds cancelled.',
  danger: true,
  errors: {
    free_rounds_unconfirmed: 'The provider has not confirmed that these rounds are gone. Check its ' +
      'back office and remove them there. Then go back and tick the box. If you have, wait a minute.',
  },
  fields: checkbox('The provider’s back office shows that the player does not have them', 'force'),
  prepare: ({ force }) => ({
    call: { method: 'DELETE', path: path`/free-rounds/${rounds.id}`, query: force ? { force } : {} },
    player: rounds.player,
    facts: summaryOf(rounds),
    warnings: force ? ['They are cancelled here even if the provider does not confirm it.'] : [],
  }),
});

// A provider, and one of its games for free rounds. The browser filters the games by id or name.
/** @import {Game} from '../lib/types.js' */
import { listGames } from '../lib/catalogue.js';
import { fill, h } from '../lib/dom.js';
import { messageOf } from '../lib/text.js';
import { field, input, select } from './form.js';

/**
 * Any id can be typed while the provider gives no list.
 * @param {string[]} providers
 */
export function gamePicker(providers) {
  const only = providers.length === 1 ? providers[0] : '';
  const provider = select('provider', [['', 'Choose…'], ...providers], only, { required: true });
  const options = h('datalist', { id: 'games' });
  const game = input('game', { required: true, list: options.id, placeholder: 'Choose or search…' });
  const status = h('small', { role: 'status' });
  /** @type {Promise<Game[] | null>} */
  let listed = Promise.resolve(null);

  async function showGames() {
    let failure = '';
    fill(options);
    fill(status, provider.value && 'Loading games…');
    const own = provider.value ? listGames(provider.value).catch((error) => {
      failure = `There is no list of games, so type the game’s ID. ${messageOf(error)}`;
      return null;
    }) : Promise.resolve(null);
    listed = own;
    const games = await own;
    if (own !== listed) return;
    fill(options, games?.filter((each) => each.free_spins !== false)
      .map(({ id, name }) => h('option', { value: id }, name)));
    fill(status, failure);
  }

  provider.addEventListener('change', () => {
    game.value = '';
    showGames();
  });
  showGames();
  const gameField = field('Game', game);
  gameField.append(options, status);
  return {
    fields: [field('Provider', provider), gameField],
    /** The chosen game, if there is a list. Throws if it is not on it. */
    async chosen() {
      const games = await listed;
      const found = games?.find(({ id }) => id === game.value.trim());
      if (games && !found) throw new Error(`${provider.value} has no such game. Choose one from the list.`);
      return found;
    },
  };
}

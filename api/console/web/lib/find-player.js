// Finds the player whom staff have named in a form.
/** @import {Matches, PlayerSummary} from './types.js' */
import { get, path } from './api.js';
import { identityOf } from './player.js';

/**
 * Throws unless the text is one player's ID or whole email address.
 * @param {string} text
 * @returns {Promise<PlayerSummary>}
 */
export async function findPlayer(text) {
  if (!text.includes('@')) return get(path`/players/${text}`);
  /** @type {Matches} */
  const { players, more, players_incomplete: isIncomplete } = await get('/search', { q: text });
  const byId = players.find(({ id }) => id === text);
  if (byId) return byId;
  const found = players.filter((player) => identityOf(player).email?.toLowerCase() === text.toLowerCase());
  if (found.length > 1) throw new Error(`Several players have this email address: ${found.map(({ id }) => id).join(', ')}. Enter the ID.`);
  if (more || isIncomplete) throw new Error('Not every player could be searched for this email address. Enter the ID.');
  if (found.length === 0) throw new Error('No player has this ID or email address.');
  return found[0];
}

/**
 * Such as "Ann Lee, ann@example.com (p-17)".
 * @param {PlayerSummary} player
 */
export function playerText(player) {
  const { name, email } = identityOf(player);
  const known = [name, email].filter((each) => each && each !== player.id).join(', ');
  return known ? `${known} (${player.id})` : player.id;
}

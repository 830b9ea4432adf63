// The short lists that several pages offer as choices.
/** @import {Currency, DialectInfo, Game, Key, Kind, Params, Preset, Principal, Shard} from './types.js' */
import { fitsPath, get, path } from './api.js';
import { readCluster } from './health.js';

/**
 * @param {string} name
 * @returns {Promise<Params[]>}
 */
const list = async (name) => (await get(`/${name}`, { limit: 1000 }))[name.replace('-', '_')];

/** @returns {Promise<Currency[]>} */
export const listCurrencies = async () => (await get('/currencies', { limit: 1000 })).currencies;

export const currencyCodes = async () => (await list('currencies')).map(({ code }) => code);

export const weightsIds = async () => (await list('game-weights')).map(({ id }) => id);

/** @param {Kind} kind */
export const principalIds = async (kind) => (await list(`${kind}s`)).map(({ id }) => id);

/** @returns {Promise<DialectInfo[]>} */
export const listDialects = async () => (await get('/dialects')).dialects;

/** The enabled providers at which Florin can issue free rounds. */
export async function freeRoundProviders() {
  const [ids, dialects] = await Promise.all([principalIds('provider'), listDialects()]);
  /** @type {Principal[]} The list leaves out the dialects. */
  const providers = await Promise.all(ids.filter(fitsPath).map((id) => get(path`/providers/${id}`)));
  return providers.filter(({ disabled, dialect }) => !disabled && dialect?.launch_url &&
    dialects.some(({ name, free_rounds: issues }) => issues && name === dialect.name)).map(({ id }) => id);
}

/**
 * @param {string} provider
 * @returns {Promise<Game[]>}
 */
export async function listGames(provider) {
  const games = [];
  for (let after; after !== null; ) {
    /** @type {{games: Game[], next: string | null}} */
    const page = await get('/games', { provider, after, limit: 1000 });
    games.push(...page.games);
    after = page.next;
  }
  return games;
}

/** @returns {Promise<Preset[]>} */
export const staffPresets = async () => (await get('/staff-presets')).presets;

/** @returns {Promise<Key[]>} The API cannot list them by owner. */
export async function allKeys() {
  const keys = [];
  for (let after; after !== null; ) {
    /** @type {{keys: Key[], next: string | null}} */
    const page = await get('/keys', { after, limit: 1000 });
    keys.push(...page.keys);
    after = page.next;
  }
  return keys;
}

/** @returns {Promise<Shard[]>} Empty unless there are several shards. */
export async function listShards() {
  if (!(await readCluster()).shard) return [];
  const { shards } = await get('/shards');
  return shards.length > 1 ? shards : [];
}

// The ledger's accounts in the words of a screen.
import { label } from './text.js';

const OWNED = new Map(Object.entries({
  player: 'Balance of',
  debt: 'Debt of',
  bonus: 'Bonus funds of',
  provider: 'Provider',
  gateway: 'Gateway',
}));

const HOUSE = new Map(Object.entries({
  adjustment: 'Corrections',
  bonus: 'Bonus costs',
  shortfall: 'Written off',
  migration: 'Opening balances',
  unallocated: 'Unallocated payments',
}));

/**
 * "provider:reels" becomes "Provider reels", and "house:adjustment:goodwill" becomes
 * "Corrections (goodwill)". A report's total over all players has no owner.
 * @param {string} account
 */
export function accountName(account) {
  const [kind, ...rest] = account.split(':');
  if (rest.length === 0) return label(kind);
  if (kind !== 'house') return `${OWNED.get(kind) ?? label(kind)} ${rest.join(':')}`;
  const [name, ...category] = rest;
  return `${HOUSE.get(name) ?? label(name)}${category.length > 0 ? ` (${category.join(':')})` : ''}`;
}

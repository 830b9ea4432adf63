// A key's scopes, allowance and expiry as text.
/** @import {Key, Preset, Rights} from './types.js' */
import { formatMoney } from './amount.js';
import { label } from './text.js';

/** What each scope allows. */
export const SCOPES = {
  read: 'Look up players, transactions and reports',
  players: 'Freeze, limit, exclude and close players',
  sessions: 'Set passwords and open sessions as a player',
  payments: 'Book deposits, withdrawals, refunds and chargebacks',
  disputes: 'Pay missing wins, release and void, and set stops',
  corrections: 'Post corrections and resolve reconciliations',
  bonuses: 'Grant free spins and bonuses',
  imports: 'Import players and balances',
  approve: 'Approve colleagues’ requests',
  compliance: 'Set and lift withdrawal locks that support cannot lift, erase notes and unlink accounts',
};

/**
 * @param {string[]} scopes
 * @param {Preset[]} presets
 */
export const presetOf = (scopes, presets) =>
  presets.find((preset) => `${preset.scopes.toSorted()}` === `${scopes.toSorted()}`)?.name;

/**
 * @param {Rights} rights
 * @param {Preset[]} [presets]
 */
export function scopesText({ scopes }, presets = []) {
  if (!scopes) return 'Unrestricted';
  return label(presetOf(scopes, presets) ?? (scopes.join(', ') || 'none'));
}

/** @param {Rights} rights */
export function allowanceText({ allowance }) {
  if (!allowance) return 'Unlimited';
  return allowance.map(({ amount, currency }) => formatMoney(amount, currency)).join(', ') || 'Zero';
}

/**
 * A sign-on's expiry is only the end of the person's session.
 * @param {Key} key
 */
export function keyStatus({ disabled, kind, expires_at: expiry }) {
  if (disabled) return 'disabled';
  return kind !== 'sso' && expiry && Date.parse(expiry) <= Date.now() ? 'expired' : 'active';
}

// What the ledger has booked for a player after one entry. Staff who read the same page at different
// times must each see what their colleagues have done meanwhile, so these texts state sums and give
// no order. They come from the history, which is complete even where reports are off or behind.
/** @import {Entry, Warning} from './types.js' */
import { absolute, formatMoney, isZero, negate, sum, toUnits } from './amount.js';
import { get, path } from './api.js';
import { href } from './router.js';

const READS_MAX = 3;
const LINKS_MAX = 4;

/**
 * What an entry of a history has added to the balance less the debt.
 * @param {Entry} entry
 */
export const netChange = ({ net_change: net, amount, debit }) =>
  net ?? (debit.startsWith('player:') ? negate(amount) : amount);

/**
 * @param {Entry} start
 * @param {string} type
 * @returns {Promise<{entries: Entry[], isWhole: boolean}>} Not whole if a read failed or the bound was reached.
 */
async function entriesSince({ player = '', currency, seq, at }, type) {
  const entries = [];
  let before;
  try {
    for (let reads = 0; reads < READS_MAX && before !== null; reads++) {
      /** @type {{transactions: Entry[], next: number | null}} */
      const page = await get(path`/players/${player}/transactions`, { type, currency, from: at, before, limit: 500 });
      entries.push(...page.transactions.filter((entry) => entry.seq > seq && entry.outcome === 'applied'));
      before = page.next;
    }
  } catch {
    return { entries, isWhole: false };
  }
  return { entries, isWhole: before === null };
}

/** @param {Entry[]} entries */
export const linksTo = (entries) => entries.slice(0, LINKS_MAX).map(({ id, provider, player }) =>
  ({ text: id, href: href('transaction', { id, provider, player }) }));

/**
 * One sentence on the player's corrections after the entry.
 * @param {Entry} start
 */
async function correctionsSince(start) {
  const { entries, isWhole } = await entriesSince(start, 'correction');
  const net = sum(entries.map(netChange));
  const amount = formatMoney(absolute(net), start.currency);
  let text = `Corrections since then have given the player ${amount}.`;
  if (!isWhole) text = 'Corrections since then: not checked.';
  else if (entries.length === 0) text = 'No correction has been posted since then.';
  else if (toUnits(net) <= 0n) text = `Corrections since then have taken ${amount} from the player.`;
  return { text, entries };
}

/**
 * A void or rollback cannot take what is held for a withdrawal, so the casino may have paid instead.
 * @param {Entry} hold A pending withdrawal.
 * @returns {Promise<Warning[]>}
 */
export async function writeOffWarnings(hold) {
  const { entries, isWhole } = await entriesSince(hold, 'rollback');
  const losses = entries.filter((entry) => !isZero(entry.written_off));
  const net = sum(losses.map((entry) => entry.written_off ?? '0'));
  const warnings = [];
  if (toUnits(net) > 0n) {
    const corrections = await correctionsSince(hold);
    warnings.push({
      mark: 'Write-off: ask a supervisor',
      text: `Since this withdrawal was requested, the casino has written off ${formatMoney(net, hold.currency)} that it ` +
        `could not take back from the player. ${corrections.text} Ask a supervisor before paying.`,
      links: [...linksTo(losses), ...linksTo(corrections.entries)],
    });
  }
  if (!isWhole) {
    warnings.push({
      mark: 'Not checked',
      text: 'Write-offs since this withdrawal was requested: not checked. The player’s history could not be read in full.',
    });
  }
  return warnings;
}

/**
 * @param {Entry} entry The return of a payout that was then reported as paid.
 * @returns {Promise<Warning>}
 */
export async function paidAgainWarning(entry) {
  const corrections = await correctionsSince(entry);
  return {
    text: 'This payout was reported as paid after it had come back, and that was not booked. ' +
      `${corrections.text} If the gateway’s records show a second payout, tell a supervisor.`,
    links: linksTo(corrections.entries),
  };
}

// The names that the screen gives a reconciliation's parameters, also in the server's messages.
import { label } from './text.js';

/** @type {Record<string, string>} */
const TITLES = {
  profile: 'Known layout', decimal: 'Decimal mark', date_order: 'Date order', signed_amounts: 'Signs',
  reversal_ids: 'A rollback has', literal_ids: 'IDs', file_tz: 'Zone of the file', types: 'Type values',
  currency: 'Default currency', amount_scale: 'Implied decimals', ignore: 'Ignored columns', separator: 'Separator',
  encoding: 'Encoding', header_line: 'Header line', tz: 'Time zone',
};

/** @param {string} parameter */
export const titleOf = (parameter) => TITLES[parameter] ?? label(parameter);

/**
 * The server names a parameter together with florinctl's option, as in "decimal (--decimal)".
 * @param {string} message
 */
export const inScreenWords = (message) => message
  .replace('from and to (--from and --to, or --month)', '“From” and “To”')
  .replace('from, to and tz', '“From”, “To” and “Time zone”')
  .replace('set literal_ids (--literal-ids)', 'set “IDs” to “Exactly as written”')
  .replace(' (florinctl also reads xlsx)', '')
  .replace(/ Join the period's files: see \S+$/, ' Join the period’s files.')
  .replace(/\b(\w+) \(--[^)]*\)/g, (_, parameter) => `“${titleOf(parameter)}”`)
  .replace(/^[a-z]/, (first) => first.toUpperCase());

/**
 * The line of the header, if the server asks whether the rows above it are a title.
 * @param {string} message
 */
export const offeredHeaderLine = (message) => message.match(/header_line \(--header-line\) to (\d+)/)?.[1];

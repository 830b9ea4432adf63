// CSV that a spreadsheet can open safely, by the rules of statemachine/files/csv_cell.c.

/**
 * Text that could run as a formula gets a leading apostrophe, and so does text that has one already.
 * @param {string} text
 */
function cellOf(text) {
  if (/^-\d+(\.\d+)?$/.test(text)) return text; // a negative amount must add up
  const safe = /^(['\t]|[ \t]*[-=+@\r\n])/.test(text) ? `'${text}` : text;
  return /[,;\t"\r\n]|^ | $/.test(text) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

/**
 * Starts with the byte order mark that Excel needs for UTF-8.
 * @param {(string | number | undefined)[][]} rows
 */
export const csvFile = (rows) =>
  new Blob(['\ufeff', ...rows.map((row) => `${row.map((cell) => cellOf(`${cell ?? ''}`))}\r\n`)], { type: 'text/csv' });

// What every upload of a table shares. The server reads all of them with one reader.
import { h } from '../lib/dom.js';

export const ENCODINGS = [['', 'UTF-8'], ...Object.entries({
  cp1252: 'Western Europe', cp1250: 'Central Europe', cp1257: 'Baltic', cp1251: 'Cyrillic', cp1253: 'Greek',
  cp1254: 'Turkish', cp1255: 'Hebrew', cp1256: 'Arabic', cp874: 'Thai', cp1258: 'Vietnamese', cp932: 'Japanese',
  cp949: 'Korean', gbk: 'Simplified Chinese', big5: 'Traditional Chinese', 'UTF-16LE': 'Unicode',
}).map(([name, text]) => [name, `${text} (${name})`])];

export const DECIMAL_MARKS = [['point', 'Point: 1,234.50'], ['comma', 'Comma: 1.234,50']];

/**
 * By its first bytes: some systems give a text file the extension .xls.
 * @param {File} file
 */
export async function isWorkbook(file) {
  const head = `${new Uint8Array(await file.slice(0, 4).arrayBuffer())}`;
  return ['80,75,3,4', '208,207,17,224'].includes(head) && !/\.zip$/i.test(file.name);
}

/**
 * @param {string} name
 * @param {string} command The one of florinctl that takes such a file.
 */
export const workbookAdvice = (name, command) => [
  h('p', {}, h('strong', {}, h('bdi', {}, name), ' is a workbook. The console reads only CSV.')),
  h('ol', {},
    h('li', {}, 'Open the sheet with the transactions. Format long IDs as whole numbers, so that ' +
      'none looks like 1.23E+11, and show every decimal place of the amounts.'),
    h('li', {}, 'In Excel, choose File, Save As, and the type “CSV UTF-8”. In LibreOffice, choose ' +
      '“Text CSV”.'),
    h('li', {}, 'Drop that file here.')),
  h('p', {}, 'Or ask the sender for a CSV file. The command line reads .xlsx files as they are: ',
    h('code', {}, command)),
];

// Writes xlsx files part by part, so that tests control what each application would store.
import assert from 'node:assert/strict';

import { run } from '../support/util.js';

const MAIN = 'xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"';
const PACKAGE = 'http://schemas.openxmlformats.org/package/2006';
const OFFICE = 'http://schemas.openxmlformats.org/officeDocument/2006/relationships';
const ZIP = `import json, sys, zipfile
with zipfile.ZipFile(sys.argv[1], 'w', zipfile.ZIP_DEFLATED) as z:
    for name, text in json.load(sys.stdin).items(): z.writestr(name, text)`;

const escaped = (text) => text.replace(/[&<"]/g, (c) => `&#${c.charCodeAt(0)};`);

/**
 * Writes a workbook whose first sheet is "Data". A cell is text or { number, date, format, formula },
 * where `number` is the stored digits and `date` a serial. `sheets` adds { name, rows, state } before
 * it, `hidden` lists row numbers, `merged` lists ranges, and `edit` may change the XML parts.
 */
export async function writeWorkbook(path, rows, options = {}) {
  const { sheets = [], hidden = [], properties = '', calculation = '', edit = () => {} } = options;
  const merges = (options.merged ?? []).map((ref) => `<mergeCell ref="${ref}"/>`).join('');
  const all = [...sheets, { name: 'Data', rows }];
  const formats = ['General'];
  const cell = (value, ref) => {
    if (typeof value === 'string') {
      return `<c r="${ref}" t="inlineStr"><is><t>${escaped(value)}</t></is></c>`;
    }
    const style = formats.push(value.format ?? (value.date ? 'dd/mm/yyyy' : '0.00')) - 1;
    const formula = value.formula ? `<f>${value.formula}</f>` : '';
    return `<c r="${ref}" s="${style}">${formula}<v>${value.date ?? value.number ?? ''}</v></c>`;
  };
  const row = (cells, r) =>
    `<row r="${r + 1}" hidden="${Number(hidden.includes(r + 1))}">` +
    `${cells.map((v, c) => cell(v, 'ABCDEFGH'[c] + (r + 1))).join('')}</row>`;
  const each = (list, write) => list.map(write).join('');
  const parts = Object.fromEntries(
    all.map((sheet, i) => [
      `xl/worksheets/sheet${i}.xml`,
      `<worksheet ${MAIN}><dimension ref="A1:A1"/><sheetData>${each(sheet.rows, row)}</sheetData>` +
        `<mergeCells>${merges}</mergeCells></worksheet>`,
    ]),
  );
  const tab = ({ name, state = 'visible' }, i) =>
    `<sheet name="${name}" sheetId="${i + 1}" state="${state}" r:id="r${i}"/>`;
  const link = (_, i) =>
    `<Relationship Id="r${i}" Type="${OFFICE}/worksheet" Target="worksheets/sheet${i}.xml"/>`;
  const format = (code, i) => `<numFmt numFmtId="${200 + i}" formatCode="${escaped(code)}"/>`;
  Object.assign(parts, {
    '[Content_Types].xml': `<Types xmlns="${PACKAGE}/content-types"><Override PartName="/xl/workbook.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml"/></Types>`,
    'xl/workbook.xml': `<workbook ${MAIN} xmlns:r="${OFFICE}"><workbookPr ${properties}/><sheets>${each(all, tab)}</sheets><calcPr ${calculation}/></workbook>`,
    'xl/_rels/workbook.xml.rels': `<Relationships xmlns="${PACKAGE}/relationships">${each(all, link)}</Relationships>`,
    'xl/styles.xml': `<styleSheet ${MAIN}><numFmts>${each(formats, format)}</numFmts><cellXfs>${each(formats, (_, i) => `<xf numFmtId="${200 + i}"/>`)}</cellXfs></styleSheet>`,
  });
  edit(parts);
  const result = await run('python3', ['-c', ZIP, path], { input: JSON.stringify(parts) });
  assert.equal(result.code, 0, result.stderr);
  return path;
}

const OPENPYXL = `import datetime, json, sys, openpyxl
book = openpyxl.Workbook()
sheet = book.active
for row in json.load(sys.stdin): sheet.append(row)
exec(sys.argv[2])
book.save(sys.argv[1])`;

/** Writes a workbook with openpyxl, after running Python `code` on its `book` and `sheet`. */
export async function saveWithOpenpyxl(path, rows, code = '') {
  const result = await run('/usr/bin/python3', ['-c', OPENPYXL, path, code], {
    input: JSON.stringify(rows),
  });
  assert.equal(result.code, 0, result.stderr);
  return path;
}

const READ = `import json, sys, openpyxl
print(json.dumps(list(openpyxl.load_workbook(sys.argv[1]).worksheets[0].values)))`;

/** The stored values of a workbook's first sheet. */
export async function readWorkbook(path) {
  const result = await run('/usr/bin/python3', ['-c', READ, path]);
  assert.equal(result.code, 0, result.stderr);
  return JSON.parse(result.stdout);
}

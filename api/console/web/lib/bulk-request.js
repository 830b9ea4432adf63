// Turns the form of a bulk job into its request. The server reads the file; the browser only sends its bytes.
/** @import {Entry, Params, Row} from './types.js' */
import { ApiError } from './api.js';
import { readAll, readRows } from './bulk.js';
import { inScreenWords } from './statement-words.js';
import { label, messageOf } from './text.js';
import { formatTime, startOfDay, zone } from './time.js';

const DAY_S = 86_400;

/** Base64 takes four bytes for three, and a request has at most 8 MiB. */
const FILE_BYTES_MAX = 6_000_000;

export const FILE_COLUMNS = ['player', 'currency', 'amount', 'id'];
const FILE_OPTIONS = ['currency', 'encoding', 'separator', 'decimal', 'header_line', 'ignore', ...FILE_COLUMNS.map((name) => `${name}_column`)];

/** @param {string | number} time In the form of a field for a date and a time. */
export const localTime = (time) => formatTime(time).replace(' ', 'T');

/** @param {string} local */
const instantOf = (local) => startOfDay(local.replace('T', ' '), zone());

/**
 * @param {Params} values
 * @param {string[]} names
 */
const given = (values, names) => Object.fromEntries(names.filter((name) => values[name]).map((name) => [name, values[name]]));

/**
 * @param {Blob} file
 * @returns {Promise<string>}
 */
const base64Of = (file) => new Promise((resolve, reject) => {
  const reader = new FileReader();
  if (file.size > FILE_BYTES_MAX) throw new Error('This file is larger than 6 MB. Remove the columns that the job does not read, or split it.');
  reader.onload = () => (file.size > 0 ? resolve(`${reader.result}`.split(',').at(-1) ?? '') : reject(new Error('This file is empty.')));
  reader.onerror = () => reject(new Error('This file has changed or moved since you chose it. Choose it again.'));
  reader.readAsDataURL(file);
});

/**
 * @param {Params} [filter]
 * @returns {Promise<Row[]>}
 */
const readPlays = (filter) => readAll('/reports/exceptions', 'rows', { kind: 'after_void', ...filter, limit: 1000 });

/**
 * The start of a period that has a whole queue, and the queue's provider if it has only one.
 * @param {string} queue `held-wins` or `voided-plays`.
 * @returns {Promise<Params>}
 */
export async function spanOf(queue) {
  /** @type {(Entry | Row)[]} */
  const items = await (queue === 'held-wins' ? readAll('/held-wins', 'wins', { limit: 1000 }) : readPlays());
  const providers = [...new Set(items.map(({ provider }) => provider))];
  const [oldest] = items.map(({ at }) => at).sort();
  return { ...(oldest && { from: localTime(oldest) }), ...(providers.length === 1 && { provider: providers[0] }) };
}

/**
 * Rows that the ledger has listed, as a job's file. No spreadsheet opens it, so every id stays as it is.
 * @param {Row[]} rows
 * @param {string[]} columns
 */
function ownFile(rows, columns) {
  const lines = [columns, ...rows.map((row) => columns.map((name) => `"${`${row[name]}`.replaceAll('"', '""')}"`))];
  return { file: { csv: `${lines.join('\n')}\n`, separator: ',', decimal: 'point', literal_ids: true } };
}

/**
 * @param {string} provider
 * @param {{from: string, to: string}} period
 */
async function playsFile(provider, { from, to }) {
  const plays = (await readPlays({ provider })).filter(({ at }) => Date.parse(at) >= Date.parse(from) && Date.parse(at) < Date.parse(to));
  if (plays.length === 0) throw new Error('No voided play of this provider waits in this period. Check the time zone.');
  return ownFile(plays, [...FILE_COLUMNS, 'seq']);
}

/**
 * @param {Params} values
 * @param {File} [file]
 */
async function rowsOf(values, file) {
  if (values.source === 'job') return ownFile((await readRows(values.of)).filter(({ state }) => state === 'applied'), ['player']);
  if (file) return { file: { base64: await base64Of(file), ...given(values, FILE_OPTIONS), ...(values.literal_ids && { literal_ids: true }) } };
  const period = { from: instantOf(values.from), to: instantOf(values.to) };
  if (period.from >= period.to) throw new Error('The period must end after it starts. Check From and To.');
  if (values.operation === 'resolve') return playsFile(values.provider, period);
  return { select: { ...period, ...given(values, ['game']), ...(values.held && { held: true }) } };
}

/**
 * @param {Params} values
 * @param {File} [file] If the rows come from one.
 */
export const requestOf = async (values, file) => ({
  ...given(values, ['id', 'operation', 'reason', 'provider', 'version', 'category']),
  ...(values.allow_debt && { allow_debt: true }),
  ...(values.operation === 'bonus' && {
    terms: {
      wagering: Number(values.wagering),
      expires_s: Number(values.days) * DAY_S,
      ...given(values, ['spend', 'counts', 'on_withdrawal', 'weights', 'campaign']),
    },
  }),
  ...await rowsOf(values, file),
});

/**
 * The notice that would let a job start which the server has refused as a whole.
 * @param {unknown} error
 */
export function obstacleOf(error) {
  const { code, detail } = error instanceof ApiError ? error.problem : {};
  if (code === 'same_rows') return code;
  return detail?.includes('include `exception`') ? 'exception' : undefined;
}

/**
 * The server names florinctl's options.
 * @param {unknown} error
 */
export function jobErrorText(error) {
  if (error instanceof ApiError && error.problem.code === 'idempotency_conflict') {
    return 'Another job has this name, with other rows or options. Read its result before you send these rows under a new name.';
  }
  return inScreenWords(messageOf(error)
    .replace(/^(File|Select): /, '')
    .replace(/(?:give |use )?--map '?(\w+)=COLUMN'?/, (_, name) => `set “${label(name)} column”`)
    .replace('--ignore the column', 'name the column under “Ignored columns”')
    .replace('--currency', '“Default currency”')
    .replace(/^to must have passed.*/, '“To” must have passed. Check the time zone, and this computer’s clock.')
    .replace(/ Wins that were left out[^.]*: 0\./, '')
    .replace(/(?<=open exception )\w+/, (kind) => `“${label(kind)}”`)
    .replace(/, or include exception\b[^.]*/, '')
    .replace(/ To book the rows once more.*/, ''));
}

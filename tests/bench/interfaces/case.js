// How a case is written. In any text of a case, `@` stands for a name that is new in each trial, and
// `{name}` for a value of the site or of a step.

/** @typedef {import('./trial.js').Trial} Trial */
/** @typedef {(trial: Trial) => Promise<object | void>} Step What it resolves to is added to the values. */

/**
 * @typedef {object} Details A case needs at least one of `shows`, `rows`, `then` and `check`.
 * @property {string} [note] Tells the case from others with the same line.
 * @property {string} [who] The name of a key. The default is `platform`, and for a page `operator`.
 * @property {object | string} [body] A request's JSON.
 * @property {string} [input] A file with a request's CSV body, or with a command's standard input.
 * @property {string} [output] The file that holds a command's answer.
 * @property {Step[]} [given] Runs before each trial, and is not timed.
 * @property {Step} [cleanUp] Runs after each trial.
 * @property {string | string[]} [shows] Parts of the answer. JSON is written without spaces.
 * @property {(values: object) => number} [rows] The least number of lines, items or rows of a sheet.
 * @property {[path: string, part: string]} [then] A read that shows the effect.
 * @property {(trial: Trial, answer: import('./trial.js').Answer) => unknown} [check] Asserts anything else.
 * @property {{ items: string, next: (page: object) => string | false }} [pages] Reads all pages. `next` gives a query parameter.
 * @property {(values: object) => string} [until] Reads a stream until it has sent this text.
 * @property {(trial: Trial, child: import('node:child_process').ChildProcess) => Promise<void>} [attend] Serves a running command.
 * @property {boolean} [everyShard] Sends the line once for each shard, as `{shard}`.
 * @property {boolean} [once] Has one trial, however cheap it is.
 * @property {number} [shards] The least number of shards.
 * @property {number} [exit] A command's exit code, if not 0.
 * @property {boolean} [plain] A command gets no --json.
 * @property {string} [goal] The name under which goals.js finds the case.
 */

/** @typedef {Details & { kind: 'api' | 'ctl' | 'page', line: string, reads?: boolean }} Case */

/** A request, such as `GET /v1/whoami`. @type {(line: string, details?: Details) => Case} */
export const api = (line, details) => ({ kind: 'api', line, ...details });

/** The arguments of florinctl, none of which has a space. @type {(line: string, details?: Details) => Case} */
export const ctl = (line, details) => ({ kind: 'ctl', line, ...details });

/** A page of the console, with its query. @type {(line: string, details?: Details) => Case} */
export const page = (line, details) => ({ kind: 'page', line, once: true, ...details });

/** Cases that share details. @type {(details: Details, ...cases: Case[]) => Case[]} */
export const alike = (details, ...cases) => cases.map((each) => ({ ...details, ...each }));

/** @type {(each: Case) => string} */
export const nameOf = ({ kind, line, note }) => `${{ api: '', ctl: 'florinctl ', page: 'console ' }[kind]}${line}${note ? ` (${note})` : ''}`;

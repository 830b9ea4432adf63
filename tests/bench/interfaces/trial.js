// One trial of a case: its steps, the measured call, and the checks that the call did its work.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';

import { run } from '../../e2e/support/util.js';
import { CLIENTS } from './clients.js';

/** @typedef {import('./case.js').Case} Case */
/** @typedef {{ bytes: number, clientMs?: number, clientMiB?: number, browserMs?: number }} ClientCost */
/** @typedef {ClientCost & { text: string, content?: Buffer, rows?: number }} Answer */
/** @typedef {import('./meter.js').NodeCost & Required<ClientCost>} Cost */

const COUNT_SHEET_ROWS = 'import io, sys, zipfile\n' +
  'print(zipfile.ZipFile(io.BytesIO(sys.stdin.buffer.read())).read("xl/worksheets/sheet1.xml").count(b"<row "))';

/** @type {(answer: Answer) => Promise<number>} */
async function rowsOf({ rows, content }) {
  if (rows !== undefined) return rows;
  if (content.toString('latin1', 0, 2) === 'PK') return Number((await run('python3', ['-c', COUNT_SHEET_ROWS], { input: content })).stdout);
  let lines = 0;
  for (let at = -1; (at = content.indexOf(10, at + 1)) >= 0;) lines++;
  return lines;
}

export class Trial {
  /** @param {import('./site.js').Site} site @param {string} name What `@` stands for. */
  constructor(site, name) {
    this.site = site;
    this.name = name;
    this.values = { ...site.values };
  }

  /** Replaces `@` and `{name}`. In a body, a whole `{name}` keeps the value's type. @template T @param {T} value @returns {T} */
  fill(value) {
    const valueOf = (name) => this.values[name] ?? assert.fail(`no value for {${name}}`);
    const inText = (text) => text.replaceAll('@', this.name).replace(/{(\w+)}/g, (_, name) => valueOf(name));
    if (typeof value !== 'object') return value && inText(value);
    return JSON.parse(JSON.stringify(value), (_, each) => {
      if (typeof each !== 'string') return each;
      return /^{\w+}$/.test(each) ? valueOf(each.slice(1, -1)) : inText(each);
    });
  }

  /** @param {string} file In the home shard's directory, where florinctl runs. */
  path(file) {
    return this.site.home.path(this.fill(file));
  }

  /** A request that is not timed. @type {(who: string, method: string, path: string, body?: object) => Promise<any>} */
  call(who, method, path, body) {
    return this.site.home.ok(who, method, `/v1/${this.fill(path)}`, this.fill(body));
  }

  /** `restore` and `recover` call no node, and take no general option. @param {string} line @returns {string[]} */
  argumentsOf(line) {
    const patience = /^(restore|recover) /.test(line) ? [] : ['--timeout', '10min'];
    return [...patience, ...line.split(' ').map((word) => this.fill(word))];
  }

  /** A command that is not timed, with the operator's key. @param {string} line */
  ctl(line) {
    return this.site.home.ctlOk(...this.argumentsOf(line));
  }

  /** @param {import('./case.js').Step[]} steps */
  async prepare(steps) {
    for (const step of steps) Object.assign(this.values, await step(this));
  }

  #assertShows(text, parts) {
    const compact = text.replaceAll('": ', '":');
    for (const part of parts) assert.ok(compact.includes(this.fill(part)), `no ${this.fill(part)} in ${text.replace(/\s+/g, ' ').slice(0, 1000)}`);
  }

  /** @param {Case} each @param {Answer[]} answers One for each shard that was asked. */
  async #check({ shows = [], rows, then, check, reads }, answers) {
    assert.ok(shows.length > 0 || rows || then || check, 'the case checks nothing');
    for (const answer of answers) {
      this.#assertShows(answer.text, [shows].flat());
      if (!reads) assert.doesNotMatch(answer.text, /"replayed": ?true/);
      await check?.(this, answer);
    }
    if (rows) {
      const found = (await Promise.all(answers.map(rowsOf))).reduce((sum, count) => sum + count);
      assert.ok(found >= rows(this.values), `${found} rows, instead of at least ${rows(this.values)}`);
    }
    if (then) this.#assertShows(JSON.stringify(await this.call('operator', 'GET', then[0])), [then[1]]);
  }

  /** @param {Case} each @returns {Promise<Cost>} */
  async run(each) {
    const { site } = this;
    const shards = each.everyShard ? site.shards : [this.values.shard];
    const answers = [];
    await this.prepare(each.given ?? []);
    if (!each.reads && !each.once) await site.indexed();
    const browser = each.kind === 'page' && await site.browser();
    try {
      const cost = await site.meter.measure(async () => {
        for (this.values.shard of shards) answers.push(await CLIENTS[each.kind](this, each));
      });
      await this.#check(each, answers);
      const all = (name) => answers.map((answer) => answer[name] ?? 0);
      const sum = (name) => all(name).reduce((a, b) => a + b);
      return { ...cost, bytes: sum('bytes'), clientMs: sum('clientMs'), browserMs: sum('browserMs'), clientMiB: Math.max(...all('clientMiB')) };
    } finally {
      if (browser) await browser.leave();
      if (each.output) for (this.values.shard of shards) rmSync(this.path(each.output), { force: true });
      await each.cleanUp?.(this);
    }
  }
}

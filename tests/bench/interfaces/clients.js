// Sends a case's line once: as requests to the home shard, through florinctl, or in the browser.
// Each client fails unless the line succeeded. After notices it goes on, as a person does.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';

import { BUILD } from '../../e2e/support/cluster.js';

/** @typedef {(trial: import('./trial.js').Trial, each: import('./case.js').Case) => Promise<import('./trial.js').Answer>} Client */

const EXIT_NOTICES = 7;
const STREAM_LIMIT_MS = 600_000;

/** @type {(url: string, key: string, end: string) => Promise<import('./trial.js').Answer>} */
async function readStream(url, key, end) {
  const options = { headers: { authorization: `Bearer ${key}` }, signal: AbortSignal.timeout(STREAM_LIMIT_MS) };
  const [response] = await once(get(url, options), 'response');
  assert.equal(response.statusCode, 200);
  let [bytes, rows, rest] = [0, 0, ''];
  for await (const chunk of response.setEncoding('latin1')) {
    const messages = (rest + chunk).split('\n\n');
    rest = messages.pop();
    bytes += chunk.length;
    rows += messages.filter((message) => /^data:/m.test(message)).length;
    const text = messages.find((message) => message.includes(end));
    if (text) return { text, bytes, rows };
  }
  assert.fail(`the stream ended before ${end}`);
}

/** @type {Client} */
async function api(trial, { line, who = 'platform', body, input, pages, until }) {
  const { home } = trial.site;
  const [method, path] = trial.fill(line).split(' ');
  const [node] = home.nodes;
  const key = home.keys[trial.fill(who)];
  if (until) return readStream(node.url + path, key, until(trial.values));

  const payload = input ? readFileSync(trial.path(input)) : trial.fill(body);
  const answer = { bytes: 0 };
  for (let query = ''; query !== false;) {
    let response = await node.request(key, method, path + query, payload, input && { 'content-type': 'text/csv' });
    if (response.body?.code === 'notices') response = await node.request(key, method, path, { ...payload, seen: response.body.seen });
    assert.ok(response.status < 300, `${response.status} ${response.text}`);
    Object.assign(answer, { text: response.text, content: response.bytes, bytes: answer.bytes + response.bytes.length });
    if (pages) answer.rows = (answer.rows ?? 0) + response.body[pages.items].length;
    const next = pages?.next(response.body);
    query = next ? `&${next}` : false;
  }
  return answer;
}

async function runFlorinctl(trial, { who = 'platform', input, attend }, args) {
  const { home } = trial.site;
  const options = { cwd: home.dir, env: { ...home.env, FLORIN_KEY: home.keys[trial.fill(who)] }, stdio: ['pipe', 'pipe', 'pipe', 'pipe'] };
  const child = spawn(join(BUILD, 'tests/bench/interfaces/rusage'), [join(BUILD, 'florinctl'), ...args], options);
  const outputs = child.stdio.slice(1).map((stream) => {
    const chunks = [];
    stream.on('data', (chunk) => chunks.push(chunk));
    return chunks;
  });
  if (!attend) child.stdin.end(input && readFileSync(trial.path(input)));
  const [[code]] = await Promise.all([once(child, 'close'), attend?.(trial, child)]);
  const [stdout, stderr, used] = outputs.map((chunks) => Buffer.concat(chunks).toString());
  const [us, kib] = used.split(' ').map(Number);
  return { code, stdout, stderr, clientMs: us / 1000, clientMiB: kib / 1024 };
}

/** @type {Client} */
async function ctl(trial, each) {
  const args = [...(each.plain ? [] : ['--json']), ...trial.argumentsOf(each.line)];
  const runs = [await runFlorinctl(trial, each, args)];
  if (runs[0].code === EXIT_NOTICES) runs.push(await runFlorinctl(trial, each, [...args, '--seen', /--seen (\w+)/.exec(runs[0].stderr)[1]]));
  const { code, stdout, stderr, clientMiB } = runs.at(-1);
  assert.equal(code, each.exit ?? 0, `exit code ${code}: ${stderr}${stdout.slice(0, 1000)}`);
  const content = each.output ? readFileSync(trial.path(each.output)) : Buffer.from(stdout);
  const text = each.output ? content.toString('latin1') + stdout : stdout;
  return { text: text + stderr, content, bytes: content.length, clientMiB, clientMs: runs.reduce((ms, run) => ms + run.clientMs, 0) };
}

/** @type {Client} */
const page = async (trial, { line, who }) => (await trial.site.browser()).load(trial.fill(line), who);

export const CLIENTS = { api, ctl, page };

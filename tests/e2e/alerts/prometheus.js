// Records scrapes in stretched time, and has promtool evaluate the shipped rules over the recording.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { parse } from 'yaml';

import { ROOT } from '../support/cluster.js';
import { run } from '../support/util.js';

export const TICKS_PER_MINUTE = 2;
export const TICK_S = 60 / TICKS_PER_MINUTE;

const RULES = readFileSync(join(ROOT, 'cluster-config/deploy/monitoring/florin-alerts.yml'), 'utf8');
// Latencies, disks and probes follow the real time, and would measure the test's machine.
const UNSTRETCHED = /_bucket$|^florin_loop_blocked|^florin_peer_round_trip|^florin_disk_|^florin_log_sync_age|^florin_shard_endpoints/;
const WATCHED = new Set(RULES.match(/\b(florin|process)_\w+/g).filter((name) => !UNSTRETCHED.test(name)));

export class Recording {
  /** The values of each series, by tick. */
  series = new Map();
  ticks = 0;

  #put(name, labels, value) {
    const key = `${name}{${labels}}`;
    if (!this.series.has(key)) this.series.set(key, []);
    this.series.get(key)[this.ticks] = value;
  }

  /** `text` is null if the target is down. `stretch` translates a Unix time into the recording's time. */
  add(target, text, stretch) {
    const targetLabels = Object.entries(target).map(([name, value]) => `${name}="${value}"`).join();
    this.#put('up', targetLabels, text === null ? 0 : 1);
    for (const [, name, labels, value] of (text ?? '').matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)) {
      if (!WATCHED.has(name)) continue;
      const isTime = /_(timestamp|start_time)_seconds$/.test(name) && Number(value) > 0;
      this.#put(name, labels ? `${labels},${targetLabels}` : targetLabels, isTime ? stretch(Number(value)) : value);
    }
  }

  /** A copy with the samples for which `keep(series, minute)` holds. */
  filter(keep) {
    const copy = new Recording();
    copy.ticks = this.ticks;
    for (const [key, values] of this.series) {
      const kept = values.map((value, tick) => (keep(key, tick / TICKS_PER_MINUTE) ? value : undefined));
      if (kept.some((value) => value !== undefined)) copy.series.set(key, kept);
    }
    return copy;
  }

  /** In promtool's notation. A series that a scrape lacks is marked stale, as Prometheus does. */
  input() {
    const notation = (values, tick) => values[tick] ?? (values[tick - 1] === undefined ? '_' : 'stale');
    return [...this.series].map(([series, values]) =>
      ({ series, values: Array.from({ length: this.ticks }, (_, tick) => notation(values, tick)).join(' ') }));
  }
}

/** Runs one of promtool's tests, which must fail, and returns the output from what it got instead. */
async function resultOf(test, stepS, group) {
  const dir = mkdtempSync(join(tmpdir(), 'florin-alerts.'));
  const groups = parse(RULES).groups.filter(({ name }) => group === undefined || name === group);
  const order = groups.map(({ name }) => name);
  writeFileSync(join(dir, 'rules.yml'), JSON.stringify({ groups }));
  writeFileSync(join(dir, 'test.yml'), JSON.stringify({ rule_files: ['rules.yml'], evaluation_interval: `${stepS}s`, group_eval_order: order, tests: [test] }));
  const { stdout, stderr } = await run('promtool', ['test', 'rules', 'test.yml'], { cwd: dir });
  rmSync(dir, { recursive: true });
  return (/got: ?(.*)/s.exec(stdout + stderr) ?? assert.fail(`promtool, which make test-deps installs: ${stdout}${stderr}`))[1];
}

/** Resolves to the annotations of each alert of this name that fires at `minute`. There must be one. */
export async function annotationsOf(alertname, input, minute) {
  const got = await resultOf({ interval: `${TICK_S}s`, input_series: input, alert_rule_test: [{ alertname, eval_time: `${minute}m` }] }, TICK_S);
  return [...got.matchAll(/Annotations:\{(.*)\}/g)].map(([, pairs]) =>
    Object.fromEntries([...pairs.matchAll(/(\w+)=("(?:\\.|[^"\\])*")/g)].map(([, name, quoted]) => [name, JSON.parse(quoted)])));
}

/**
 * Resolves to each alert that has fired by `minutes`: its labels, and the `minute` at which it first
 * did. With `group`, only that group of rules runs.
 */
export async function evaluate(input, minutes, { sampleS = TICK_S, stepS = TICK_S, group } = {}) {
  const expr = `min_over_time(timestamp(ALERTS{alertstate="firing"})[${Math.min(minutes, 1440)}m:${stepS}s])`;
  // promtool prints a query's result only if that differs from the expected one.
  const query = { expr, eval_time: `${minutes}m`, exp_samples: [{ labels: 'nothing', value: 0 }] };
  const [got] = (await resultOf({ interval: `${sampleS}s`, input_series: input, promql_expr_test: [query] }, stepS, group)).split('\n');
  return [...got.matchAll(/\{(.*?)\} ([\d.E+]+)/g)].map(([, labels, seconds]) => ({
    ...Object.fromEntries([...labels.matchAll(/(\w+)="(.*?)"/g)].map(([, name, value]) => [name, value])),
    minute: Number(seconds) / 60,
  }));
}

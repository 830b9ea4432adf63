// A modelled year of honest traffic must cause under one warning a week, and no page.
//
// The site has twenty providers, three gateways and a platform. Its figures are assumptions, and no
// real casino's. promtool would need hours for a year, so the model picks each stretch that comes near
// a rule's bound, and the shipped rules judge those stretches side by side. SEED draws the year.
import assert from 'node:assert/strict';
import { createCipheriv, hash } from 'node:crypto';
import { test } from 'node:test';

import { evaluate } from './prometheus.js';

const [DAY, WEEK, WEEKS] = [1440, 7 * 1440, 52];
/** The first week is only history. */
const MINUTES = (1 + WEEKS) * WEEK;
/** A stretch has these minutes before and after the one that was picked. */
const [BEFORE, AFTER] = [80, 30];

/** A cipher's stream, because seededRandom is too slow for a hundred million draws. */
function seededUniform(seed) {
  const cipher = createCipheriv('aes-256-ctr', hash('sha256', seed, 'buffer'), Buffer.alloc(16));
  let [words, used] = [[], 0];
  return () => {
    if (used === words.length) [words, used] = [new Uint32Array(new Uint8Array(cipher.update(Buffer.alloc(1 << 20))).buffer), 0];
    return (words[used++] + 0.5) / 2 ** 32;
  };
}

const uniform = seededUniform(process.env.SEED ?? '1');
const below = (n) => Math.floor(n * uniform());
const normal = () => Math.sqrt(-2 * Math.log(uniform())) * Math.cos(2 * Math.PI * uniform());
const between = (low, high) => low * (high / low) ** uniform();

function poisson(mean) {
  if (mean > 20) return Math.max(0, Math.round(mean + Math.sqrt(mean) * normal()));
  let n = 0;
  for (let p = Math.exp(-mean), left = uniform() - p; left > 0 && p > 0; left -= p) p *= mean / ++n;
  return n;
}

/** The night has a seventh of the evening's traffic, and the weekend has 30% more. */
const RHYTHM = Array.from({ length: WEEK }, (_, minute) => (1 - 0.75 * Math.cos((2 * Math.PI * minute) / DAY)) * (minute >= 5 * DAY ? 1.3 : 1));

/** Twice a month, a sender cannot reach Florin for one to three minutes. */
function cuts() {
  const minutes = new Set();
  for (let n = 0; n < 24; n++) {
    const from = below(MINUTES);
    for (let minute = from + below(3); minute >= from; minute--) minutes.add(minute);
  }
  return minutes;
}

/**
 * The running totals of a flow's bookings and faults, by minute. The volume and the faults' share change
 * each day, and the share also each hour. During a cut, `lostPerDay` of the traffic becomes faults.
 */
function play({ perDay, share, isCut, lostPerDay = 0 }) {
  const [booked, faults] = [new Float64Array(MINUTES), new Float64Array(MINUTES)];
  let volume, dayOdds, shareNow;
  for (let minute = 1; minute < MINUTES; minute++) {
    if (minute % DAY === 1) [volume, dayOdds] = [Math.exp(0.3 * normal()) / DAY, (share / (1 - share)) * Math.exp(0.4 * normal())];
    if (minute % 60 === 1) shareNow = 1 - 1 / (1 + dayOdds * Math.exp(0.2 * normal()));
    const scale = volume * RHYTHM[minute % WEEK];
    const mean = isCut.has(minute) ? 0 : perDay * scale;
    booked[minute] = booked[minute - 1] + poisson(mean * (1 - shareNow));
    faults[minute] = faults[minute - 1] + poisson(mean * shareNow + (isCut.has(minute - 3) ? lostPerDay * scale : 0));
  }
  return { booked, faults };
}

function* flows() {
  for (let n = 0; n < 20; n++) {
    const [bets, isCut] = [500 * 2000 ** (n / 19), cuts()]; // 500 to 1,000,000 a day
    const of = (flow, result, more) => ({ role: 'provider', flow, result, isCut, ...more });
    yield of('bet', 'refused', { perDay: bets, share: between(0.0005, 0.03) });
    yield of('win', 'held', { perDay: bets * between(0.3, 1), share: between(0.00001, 0.002) });
    yield of('rollback', 'tombstone', { perDay: bets * between(0.001, 0.03), share: between(0.05, 0.6), lostPerDay: bets });
  }
  for (const perDay of [500, 4000, 15_000]) yield { role: 'gateway', flow: 'deposit', result: 'unallocated', perDay, share: 0.002, isCut: cuts() };
  const platform = { role: 'platform', result: 'refused', isCut: cuts() };
  yield { ...platform, flow: 'session', perDay: 60_000, share: 0.01 };
  yield { ...platform, flow: 'withdrawal', perDay: 4000, share: 0.02 };
  yield { ...platform, flow: '/v1/players', perDay: 3000, share: 0.15 };
}

/** The minutes at which a flow has been near a rule's bound for most of that rule's `for`. */
function* nearMisses({ booked, faults }) {
  const gain = (totals, minute, span) => totals[minute] - totals[minute - span];
  for (let minute = WEEK + BEFORE, degraded = 0, stopped = 0; minute < MINUTES - AFTER; minute++) {
    const [bookedNow, faultsNow] = [gain(booked, minute, 5), gain(faults, minute, 5)];
    const usualOdds = gain(faults, minute - 20, WEEK) / gain(booked, minute - 20, WEEK);
    degraded = faultsNow >= 3 && faultsNow / (bookedNow + 1) > 0.07 + 4 * usualOdds ? degraded + 1 : 0;
    const usual = gain(booked, minute - 10, 60) / 12;
    stopped = usual >= 10 && bookedNow <= 0.15 * usual ? stopped + 1 : 0;
    if (degraded < 9 && stopped < 4) continue;
    yield minute;
    [minute, degraded, stopped] = [minute + AFTER - 10, 0, 0];
  }
}

/** One stretch as the series of a principal of its own. The week before it arrives in its sixth minute. */
function seriesOf({ role, flow, result }, { booked, faults }, minute, principal) {
  const from = minute - BEFORE;
  const values = (totals, hasWeek) => Array.from({ length: BEFORE + AFTER + 1 }, (_, i) =>
    totals[from + i] - totals[hasWeek && i > 5 ? from - WEEK : from]).join(' ');
  const labels = `principal="${principal}",role="${role}",flow="${flow}"`;
  return [
    { series: `florin_flow_transactions_total{${labels},result="booked"}`, values: values(booked, true) },
    { series: `florin_flow_transactions_total{${labels},result="${result}"}`, values: values(faults, true) },
    ...(/^(rollback|\/)/.test(flow) ? [] : [{ series: `florin_bookings_total{${labels}}`, values: values(booked, false) }]),
  ];
}

const stretchesOf = (flow, totals, name) => [...nearMisses(totals)].map((minute) => seriesOf(flow, totals, minute, `${name}-${minute}`));

/** Two real faults of half an hour, which show that the model does not hide one from the rules. */
function controls() {
  const flow = { role: 'provider', flow: 'bet', result: 'refused', perDay: 100_000, share: 0.01, isCut: new Set() };
  const noon = 2 * WEEK + DAY / 2;
  const degraded = play(flow);
  for (let minute = noon; minute < MINUTES; minute++) degraded.faults[minute] += 50 * Math.min(minute - noon, 30);
  const stopped = play({ ...flow, isCut: new Set(Array.from({ length: 30 }, (_, i) => noon + i)) });
  return [...stretchesOf(flow, degraded, 'control'), ...stretchesOf(flow, stopped, 'control')];
}

test('a year of honest traffic causes under one warning a week, and no page', async (t) => {
  const honest = [...flows().flatMap((flow, n) => stretchesOf(flow, play(flow), `honest-${n}`))];
  const node = ['florin_principals_failing', 'florin_build_info'].map((series) => ({ series, values: `1x${BEFORE + AFTER}` }));
  const alerts = await evaluate([...node, ...honest.flat(), ...controls().flat()], BEFORE + AFTER, { sampleS: 60, stepS: 60 });
  const about = (prefix) => alerts.filter(({ principal }) => principal?.startsWith(prefix));
  const raised = about('honest');

  t.diagnostic(`${honest.length} stretches came near a bound, and ${raised.length} raised an alert`);
  for (const [kind, { length }] of Map.groupBy(raised, ({ alertname, flow }) => `${alertname} ${flow}`)) t.diagnostic(`${length} ${kind}`);
  assert.deepEqual(new Set(about('control').map(({ alertname }) => alertname)), new Set(['FlorinFlowDegraded', 'FlorinPrincipalStopped']));
  assert.deepEqual(raised.filter(({ severity }) => severity === 'page'), []);
  assert.ok(raised.length < WEEKS, `${raised.length} warnings`);
});

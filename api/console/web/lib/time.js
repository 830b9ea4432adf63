// Times in the user's chosen zone. A date is a string of the form YYYY-MM-DD.

const DAY_MS = 86_400_000;

// Browsers list these zones under former names, which newer tzdata packages leave out.
const RENAMED = new Map(Object.entries({
  'America/Buenos_Aires': 'America/Argentina/Buenos_Aires',
  'America/Godthab': 'America/Nuuk',
  'Asia/Calcutta': 'Asia/Kolkata',
  'Asia/Katmandu': 'Asia/Kathmandu',
  'Asia/Rangoon': 'Asia/Yangon',
  'Asia/Saigon': 'Asia/Ho_Chi_Minh',
  'Europe/Kiev': 'Europe/Kyiv',
}));

export function zones() {
  const names = Intl.supportedValuesOf('timeZone').map((name) => RENAMED.get(name) ?? name);
  return [...new Set(['UTC', ...names.sort()])];
}

export const zone = () => localStorage.getItem('florin.zone') ?? 'UTC';

/** @param {string} name */
export const setZone = (name) => localStorage.setItem('florin.zone', name);

/** @type {Map<string, Intl.DateTimeFormat>} By zone. Making one for each row would slow a long download down. */
const timeFormats = new Map();

/**
 * "2026-03-31 18:05:09", which is the Swedish locale's format.
 * @param {string | number} time
 * @param {string} [timeZone]
 */
export function formatTime(time, timeZone = zone()) {
  const format = timeFormats.get(timeZone) ??
    new Intl.DateTimeFormat('sv-SE', { timeZone, dateStyle: 'short', timeStyle: 'medium' });
  const date = new Date(time);
  timeFormats.set(timeZone, format);
  return Number.isNaN(date.getTime()) ? `${date}` : format.format(date);
}

/**
 * "2026-03-31T18:05:09.123+02:00", or with a Z where the offset is zero.
 * @param {string} time
 * @param {string} timeZone
 */
export function timeWithOffset(time, timeZone) {
  const ms = Date.parse(time);
  const offsetMs = Date.parse(`${formatTime(ms, timeZone).replace(' ', 'T')}Z`) - (ms - (ms % 1000));
  const offset = `${offsetMs < 0 ? '-' : '+'}${new Date(Math.abs(offsetMs)).toISOString().slice(11, 16)}`;
  return new Date(ms + offsetMs).toISOString().replace('Z', offsetMs === 0 ? 'Z' : offset);
}

/**
 * The zone, or UTC if it is missing or newer than the browser's zone data.
 * @param {string} [name]
 */
export function knownZone(name = 'UTC') {
  try {
    formatTime(0, name);
    return name;
  } catch {
    return 'UTC';
  }
}

/** @param {string} date */
export const formatDay = (date) =>
  new Date(date).toLocaleDateString('en-US', { timeZone: 'UTC', month: 'short', day: 'numeric' });

/** @param {string} [timeZone] */
export const today = (timeZone) => formatTime(Date.now(), timeZone).slice(0, 10);

/**
 * @param {string} date
 * @param {number} days
 */
export const addDays = (date, days) =>
  new Date(Date.parse(date) + days * DAY_MS).toISOString().slice(0, 10);

/**
 * The first instant of a date. A binary search also copes with zones that skip midnight.
 * @param {string} date May continue with a space and a time.
 * @param {string} timeZone
 */
export function startOfDay(date, timeZone) {
  const midnight = Date.parse(date.slice(0, 10));
  let [before, start] = [midnight - DAY_MS, midnight + 2 * DAY_MS];
  while (start - before > 1) {
    const middle = Math.floor((before + start) / 2);
    if (formatTime(middle, timeZone) < date) before = middle;
    else start = middle;
  }
  return new Date(start).toISOString();
}

/**
 * The last millisecond of a date.
 * @param {string} date
 * @param {string} timeZone
 */
export const endOfDay = (date, timeZone) =>
  new Date(Date.parse(startOfDay(addDays(date, 1), timeZone)) - 1).toISOString();

/**
 * The first and the last instant of a range of dates. Either may be empty.
 * @param {{from?: string, to?: string}} dates
 */
export const periodOf = ({ from, to }) =>
  ({ from: from && startOfDay(from, zone()), to: to && endOfDay(to, zone()) });

/** @param {string} local Such as "2026-03-31T21:40". The period has 30 minutes on each side. */
export function periodAround(local) {
  const ms = Date.parse(startOfDay(local.replace('T', ' '), zone()));
  const [from, to] = [ms - 1_800_000, ms + 1_800_000].map((each) => new Date(each).toISOString());
  return { from, to };
}

/** @param {number} ms */
export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

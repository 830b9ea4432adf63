// Amounts are decimal strings. Arithmetic on them uses BigInt.

/** The largest scale of a currency. */
const SCALE = 9;

/** @param {string} amount */
export function toUnits(amount) {
  const [whole, fraction = ''] = amount.split('.');
  return BigInt(whole + fraction.padEnd(SCALE, '0').slice(0, SCALE));
}

/** @param {string} amount */
const fractionOf = (amount) => amount.split('.')[1] ?? '';

/** @param {string | null | undefined} amount */
export const isZero = (amount) => !/[1-9]/.test(amount ?? '');

/** @param {string} amount */
export function negate(amount) {
  if (amount.startsWith('-')) return amount.slice(1);
  return isZero(amount) ? amount : `-${amount}`;
}

/**
 * The exact sum, with as many decimal places as the longest term.
 * @param {string[]} amounts
 */
export function sum(amounts) {
  const total = amounts.reduce((units, amount) => units + toUnits(amount), 0n);
  const places = Math.max(0, ...amounts.map((amount) => fractionOf(amount).length));
  const digits = `${total < 0n ? -total : total}`.padStart(SCALE + 1, '0');
  const fraction = digits.slice(-SCALE).slice(0, places);
  return `${total < 0n ? '-' : ''}${digits.slice(0, -SCALE)}${fraction && '.'}${fraction}`;
}

/**
 * The decimal places worth showing: all but trailing zeros after the second.
 * @param {string} amount
 */
export const placesOf = (amount) => fractionOf(amount).replace(/(?<=\d\d)0+$/, '').length;

/**
 * "-1234.50000" becomes "−1,234.50". Never rounds.
 * @param {string} amount
 * @param {number} [minPlaces]
 */
export function formatAmount(amount, minPlaces = 0) {
  const whole = amount.split('.')[0].replace(/\B(?=(\d{3})+$)/g, ',').replace('-', '−');
  const fraction = fractionOf(amount).slice(0, placesOf(amount)).padEnd(minPlaces, '0');
  return fraction ? `${whole}.${fraction}` : whole;
}

/** @type {Map<string, number | undefined>} By currency. Asking Intl for each cell would slow a long table down. */
const standardPlaces = new Map();

/** @param {string} currency A code that is not of ISO 4217 counts as having two decimal places. */
function placesOfCurrency(currency) {
  if (!standardPlaces.has(currency) && /^[A-Z]{3}$/.test(currency)) {
    standardPlaces.set(currency, new Intl.NumberFormat('en-US', { style: 'currency', currency }).resolvedOptions().maximumFractionDigits);
  }
  return standardPlaces.get(currency) ?? 2;
}

const ISO_CODES = new Set(Intl.supportedValuesOf('currency'));

/** @param {string} code False for a coin such as BTC. */
export const isNationalCurrency = (code) => ISO_CODES.has(code);

/**
 * Rounds a converted amount, half away from zero, to the places of its currency. A coin keeps all its places.
 * @param {string} amount
 * @param {string} [currency]
 */
export function rounded(amount, currency = '') {
  const places = placesOfCurrency(currency);
  if (!isNationalCurrency(currency) || fractionOf(amount).length <= places) return amount;
  const [whole, fraction] = sum([absolute(amount), `0.${'0'.repeat(places)}5`]).split('.');
  const size = places > 0 ? `${whole}.${fraction.slice(0, places)}` : whole;
  return amount.startsWith('-') ? negate(size) : size;
}

/**
 * The decimal places that an amount keeps although they are zeros: three for KWD, if the ledger has them.
 * @param {string} amount
 * @param {string} [currency]
 */
export const keptPlaces = (amount, currency = '') => Math.min(fractionOf(amount).length, placesOfCurrency(currency));

/**
 * Drops a fraction of zeros if the currency has no minor unit, as JPY has none. The ledger may keep
 * such a currency at a larger scale, for the sake of small stakes.
 * @param {string} amount
 * @param {string} [currency]
 */
export const inCurrency = (amount, currency = '') => (placesOfCurrency(currency) === 0 ? amount.replace(/\.0+$/, '') : amount);

/**
 * An amount with its currency's decimal places, but without the code.
 * @param {string} amount
 * @param {string} [currency]
 */
export const formatIn = (amount, currency) => formatAmount(inCurrency(amount, currency), keptPlaces(amount, currency));

/**
 * @param {string} amount
 * @param {string} currency
 */
export const formatMoney = (amount, currency) => `${formatIn(amount, currency)} ${currency}`;

/**
 * Pads a typed amount, such as "400", to the decimal places of one that the ledger has written.
 * @param {string} amount
 * @param {string} [model]
 */
export const atScaleOf = (amount, model = '0') => sum([amount, model, negate(model)]);

/** @param {string} amount */
export const absolute = (amount) => amount.replace('-', '');

/**
 * For an input. Padding keeps three decimal places from being read back as a thousands group.
 * @param {string} amount
 */
export const editableAmount = (amount) => formatAmount(amount, 2).replace(/\.\d{3}$/, '$&0');

/**
 * Reads an unsigned amount as people type it: "12.5", "12,50", "1,234.50" or "1 234,50".
 * @param {string} typed
 */
export function parseAmount(typed) {
  const text = typed.normalize('NFKC').trim();
  if (/^[1-9]\d{0,2}[.,]\d{3}$/.test(text)) {
    const [whole, rest] = text.split(/[.,]/);
    throw new Error(`“${text}” is ambiguous. Type ${whole}${rest} or ${whole}.${rest}0.`);
  }
  const [, whole, separator, point, fraction] =
    /^(\d*|[1-9]\d{0,2}([., '’])\d{3}(?:\2\d{3})*)(?:([.,])(\d+))?$/.exec(text) ?? [];
  if (!(whole || fraction) || (point && point === separator)) {
    throw new Error(`“${text}” is not an amount. Type a number without a sign, such as 12.50.`);
  }
  return `${BigInt(whole.replace(/\D/g, ''))}${fraction ? `.${fraction}` : ''}`;
}

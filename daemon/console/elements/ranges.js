// Ranges of numbers and dates, such as price=10..50: how visitors type their ends, and how two of them combine.
import { numberText } from './item_parts.js';

const PLAIN_NUMBER = /^-?\d+(\.\d+)?$/, ISO_DATE = /^(\d{4}-\d\d)(-\d\d)?(T.+)?$/;

/** @type {(entry: string) => string} Of NAME=VALUE. */
export const nameIn = entry => entry.slice(0, Math.max(entry.indexOf('='), 0));
/** @type {(entry: string) => string} */
export const valueIn = entry => entry.slice(entry.indexOf('=') + 1);
/** @type {(range: string) => string[]} An open end is empty. */
export const endsOf = range => valueIn(range).split('..');

/** @type {(seconds: number) => string} */
export const dayOf = seconds => new Date(1000 * seconds).toJSON()?.slice(0, 10) ?? '';

/**
 * The number that an end stands for, or NaN. As on the node, an upper end includes all of its day or month.
 * @param {string} end
 * @param {number} side 0 for the lower end, and 1 for the upper one.
 */
function numberOf(end, side) {
  if (!end) return side ? Infinity : -Infinity;
  const [, month, day = '', time] = end.match(ISO_DATE) ?? [];
  if (!month) return PLAIN_NUMBER.test(end) ? Number(end) : NaN;
  const date = new Date(month + day);
  if (!date.toJSON()?.startsWith(month + day)) return NaN;
  if (time) return Date.parse(/[Z+-]/.test(time) ? end : end + 'Z') / 1000;
  return (!side ? +date : (day ? date.setUTCDate(date.getUTCDate() + 1) : date.setUTCMonth(date.getUTCMonth() + 1)) - 1) / 1000;
}

/** @type {(ends: string[]) => boolean} */
export const areValid = ends => ends.length === 2 && ends.some(Boolean) && !ends.map(numberOf).some(Number.isNaN);
/** @type {(ends: string[]) => boolean} */
export const areReversed = ([low, high]) => numberOf(low, 0) > numberOf(high, 1);

/**
 * Ranges of one name are alternatives, so a visitor's range must cut the page's own, and not join them.
 * @param {string[]} fixed
 * @param {string[]} chosen At most one of each name.
 */
export function intersection(fixed, chosen) {
  return [...fixed.map(range => {
    const cut = endsOf(chosen.find(one => nameIn(one) === nameIn(range)) ?? '..');
    const isTighter = (/** @type {string} */ end, /** @type {number} */ side) => (side ? -1 : 1) * (numberOf(cut[side], side) - numberOf(end, side)) > 0;
    return `${nameIn(range)}=${endsOf(range).map((end, side) => isTighter(end, side) ? cut[side] : end).join('..')}`;
  }), ...chosen.filter(range => !fixed.map(nameIn).includes(nameIn(range)))];
}

/** @type {(host: Element) => string} In the language of the page. */
const decimalMarkOf = host => numberText(host, 1.5, { numberingSystem: 'latn' }).charAt(1);

/** @type {(host: Element, end: string) => string} As readEnd takes it. */
export const endText = (host, end) => PLAIN_NUMBER.test(end) ? end.replace('.', decimalMarkOf(host)) : end;

/**
 * An end as the node reads it, or null if the text is none. The language of the page decides only what is ambiguous:
 * 1.000 is a thousand in German, while 17,5 has a decimal comma in English too.
 * @param {Element} host
 * @param {string} typed
 * @param {number} side
 * @param {boolean} isDate
 */
export function readEnd(host, typed, side, isDate) {
  const digits = [...numberText(host, 9876543210, { useGrouping: false })].reverse(), mark = decimalMarkOf(host);
  const text = typed.normalize('NFKC').replace(/[\p{Sc}\p{Cf}\s'\u2019\u066c]/gu, '').replace('\u2212', '-').replace('\u066b', mark)
    .replace(/\p{Nd}/gu, digit => digits.includes(digit) ? String(digits.indexOf(digit)) : digit);
  if (!typed.trim()) return '';
  if (ISO_DATE.test(text)) return Number.isNaN(numberOf(text, side)) ? null : text;
  if (isDate) return /^\d{4}$/.test(text) ? text + (side ? '-12' : '-01') : null;
  for (const [decimal, group] of mark === ',' ? [',.', '.,'] : ['.,', ',.']) {
    const [, sign, whole, fraction] = text.match(`^(-?)(?=\\D?\\d)([1-9]\\d{0,2}(?:[${group}]\\d{2,3})*[${group}]\\d{3}|\\d*)(?:[${decimal}](\\d*))?$`) ?? [];
    if (whole !== undefined) return sign + (whole.replaceAll(group, '') || '0') + (fraction ? '.' + fraction : '');
  }
  return null;
}

// The parts of a result that both elements show: its text, picture, link and details. Stored text stays text.
/** @import { Item } from './trifecta-search.d.ts' */

const SEPARATOR = ' \u00b7 ';
const METERS_PER_MILE = 1609.344;
// An alias or a detail of more characters are cut to this many matches, and the words around them.
const UNCUT_LENGTH = 60, EXCERPT_MATCHES = 4;
// A row shows no more of the details that matched.
const EXCERPT_FIELDS = 4;
// A placeholder that is named so, or stands beside a currency, is an amount of money.
const CURRENCY = /\p{Sc}|\b(USD|EUR|GBP|CHF)\b/u, MONEY_NAME = /price|cost|preis|prix|precio|prezzo|pre[cç]o|prijs/i;
const FIRST_WORDS = /^.{0,24}(?=\s|$)|^.{0,12}\p{M}*/u;
const LAST_WORDS = /(?<=^|\s).{0,24}$|(?!\p{M})\S{0,12}$/u;

/**
 * Creates an element. Strings among the children become text, never HTML.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, string>} attributes
 * @param {(Node | string)[]} children
 */
export function element(tag, attributes, ...children) {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.append(...children);
  return made;
}

/**
 * The values of the tags NAME=VALUE with this name.
 * @param {Pick<Item, 'tags'>} item
 * @param {string} name
 */
function tagValues({ tags = [] }, name) {
  return tags.filter(tag => tag.startsWith(name + '=')).map(tag => tag.slice(name.length + 1));
}

/**
 * The member at a path. A name may have dots itself.
 * @param {unknown} parent
 * @param {string} path
 * @returns {unknown}
 */
function memberAt(parent, path) {
  if (parent === null || typeof parent !== 'object') return undefined;
  if (Object.hasOwn(parent, path)) return Object(parent)[path];
  const name = Object.keys(parent).find(name => path.startsWith(name + '.'));
  return name === undefined ? undefined : memberAt(Object(parent)[name], path.slice(name.length + 1));
}

/**
 * An object stands for its first member, which was the whole value before other columns were shown.
 * @param {unknown} part
 * @param {(value: number) => string} format
 * @returns {string}
 */
function textOf(part, format) {
  if (Array.isArray(part)) return part.map(one => textOf(one, format)).join(', ');
  if (part !== null && typeof part === 'object') return textOf(Object.values(part)[0], format);
  return typeof part === 'number' ? format(part) : String(part ?? '');
}

/**
 * Replaces {id}, {text}, {weight}, {details}, {tags.NAME}, {value} and {value.MEMBER}; missing ones become empty.
 * A column that visitors see only as a number is a member of the value too.
 * @param {string} template
 * @param {Omit<Item, 'distance'> & { distance?: number | string }} item
 * @param {(text: string) => string} encode
 * @param {(value: number, path: string) => string} formatAt
 */
function fill(template, item, encode, formatAt = String) {
  const named = item.value_name ? { value: { [item.value_name]: item.value } } : {};
  return template.replace(/\{([^{}]+)\}/g, (_, /** @type {string} */ path) => {
    const format = (/** @type {number} */ value) => formatAt(value, path);
    const span = path.startsWith('value.') ? [memberAt(item.numbers, path.slice('value.'.length))].flat().map(end => textOf(end, format)).join('\u2013') : '';
    return encode(textOf(path.startsWith('tags.') ? tagValues(item, path.slice('tags.'.length)) : memberAt(item, path) ?? memberAt(named, path) ?? span, format));
  });
}

/**
 * The link to an item. It is null if the item lacks a part of it, or if it is not a web address: a stored "javascript:" URL must not run.
 * A template that is a single placeholder stands for a whole URL; in any other, they are encoded.
 * @param {string} template
 * @param {Item} item
 * @param {string[]} schemes Allowed in addition.
 */
export function linkTo(template, item, ...schemes) {
  let isWhole = true;
  const address = fill(template, item, part => {
    isWhole &&= part !== '';
    return /^\{[^{}]+\}$/.test(template) ? part : encodeURIComponent(part);
  });
  const link = element('a', { href: address });
  return address && isWhole && ['http:', 'https:', location.protocol, ...schemes].includes(link.protocol) ? link.href : null;
}

/**
 * An absent or broken image leaves a gap, so that the texts stay aligned. Of several, the first is shown.
 * @param {string} template
 * @param {Item} item
 */
export function thumbnail(template, item) {
  const image = element('img', { class: 'trifecta-image', alt: '' });
  const address = linkTo(template, item, 'data:')?.replace(/(?:[,|;]|%20|%7C)+https?:\/\/.*/, '');
  image.addEventListener('error', () => image.removeAttribute('src'));
  if (address) image.src = address;
  return image;
}

/**
 * What tells an item from others with the same text: the values of the tags that they do not all have.
 * @param {Item} item
 * @param {Item[]} items
 */
function distinction({ text, tags = [] }, items) {
  const namesakes = items.filter(other => other.text === text);
  return tags.filter(tag => namesakes.some(other => !other.tags?.includes(tag)))
    .map(tag => tag.slice(tag.indexOf('=') + 1)).join(', ');
}

/** @param {string[]} pieces Those at odd indexes matched. */
const marked = pieces => pieces.map((piece, i) => i % 2 ? element('mark', {}, piece) : piece);

/**
 * Shortens a long text to a few words around the first match of each word.
 * @param {string[]} pieces Those at odd indexes matched, as in the result.
 */
function excerpt(pieces) {
  if (pieces.length < 2 || pieces.join('').length <= UNCUT_LENGTH) return pieces;
  const kept = [pieces[0]], seen = new Set();
  for (let i = 1; i < pieces.length; i += 2) {
    const match = pieces[i], after = pieces[i + 1] ?? '';
    if (seen.size >= EXCERPT_MATCHES || seen.has(match.toLowerCase())) kept[kept.length - 1] += match + after;
    else kept.push(match, after);
    seen.add(match.toLowerCase());
  }
  return kept.map((piece, i) => {
    const head = i > 0 ? `${piece.match(FIRST_WORDS)?.[0]} ` : '';
    const tail = i < kept.length - 1 ? ` ${piece.match(LAST_WORDS)?.[0]}` : '';
    return i % 2 || head.length + tail.length >= piece.length ? piece : `${head}\u2026${tail}`;
  });
}

/**
 * The item's text with the matches marked, or followed by the alias that matched.
 * @param {Item} item
 */
export function highlighted({ text, matched = [text] }) {
  if (matched.join('') === text) return marked(matched);
  const pieces = marked(excerpt(matched));
  return [text, ' ', element('span', { class: 'trifecta-alias' }, '(', element('bdi', {}, ...pieces), ')')];
}

/**
 * Reads an attribute that has strings separated by spaces, or a JSON array.
 * @param {Element} box
 * @param {string} name
 * @returns {string[]}
 */
export function listIn(box, name) {
  const text = box.getAttribute(name) ?? '';
  try {
    return text.trim().startsWith('[') ? JSON.parse(text) : text.match(/\S+/g) ?? [];
  } catch {
    throw new Error(`the ${name} attribute is not a valid JSON array`);
  }
}

/**
 * The details that matched, each after its label, with dots between them.
 * @param {Element} box
 * @param {Item} item
 */
function matchedFields(box, { matched_fields: fields = [] }) {
  const labels = labelsIn(box), texts = new Set();
  // A list and one of its elements often stand in two columns.
  const distinct = fields.filter(({ matched }) => texts.size < texts.add(matched.join('')).size);
  return distinct.slice(0, EXCERPT_FIELDS).flatMap(({ name, matched }, i, all) => {
    const label = name === all[i - 1]?.name ? undefined : labels.get(name?.toLowerCase());
    const field = element('span', { class: 'trifecta-field', dir: 'auto', ...name && { 'data-field': name } },
      ...label ? [element('span', { class: 'trifecta-field-label' }, `${label}:`), ' '] : [], ...marked(excerpt(matched)));
    return i > 0 ? [SEPARATOR, field] : [field];
  });
}

/**
 * Reads the attribute `labels`, by names in lower case. A faulty one gives no labels.
 * @param {Element} box
 * @returns {Map<string | undefined, string>}
 */
function labelsIn(box) {
  const text = box.getAttribute('labels')?.trim() ?? '';
  try {
    // Without JSON, a label may have spaces, and ends before the next NAME=.
    /** @type {string[]} */
    const pairs = text.startsWith('[') ? JSON.parse(text) : text.split(/[\s,]+(?=[^\s,=]+=)/);
    return new Map(pairs.filter(pair => pair.includes('=')).map(pair =>
      [pair.slice(0, pair.indexOf('=')).toLowerCase(), pair.slice(pair.indexOf('=') + 1)]));
  } catch {
    console.warn('trifecta-search: the labels attribute is not a JSON array of strings');
    return new Map();
  }
}

/**
 * Such as "850 m" or "3.2 km", in the box's language and units.
 * @param {Element} box
 * @param {number | undefined} meters
 */
function distanceText(box, meters) {
  if (meters === undefined) return '';
  const [unit, size] = box.hasAttribute('miles') ? ['mile', METERS_PER_MILE]
    : meters < 1000 ? ['meter', 1] : ['kilometer', 1000];
  return numberText(box, meters / size, { style: 'unit', unit, maximumFractionDigits: meters < 10 * size ? 1 : 0 });
}

/**
 * In the box's language.
 * @param {Element} box
 * @param {number} value
 * @param {Intl.NumberFormatOptions} [options]
 */
export function numberText(box, value, options) {
  try {
    return value.toLocaleString(box.closest('[lang]')?.getAttribute('lang') || undefined, options);
  } catch {
    return value.toLocaleString(undefined, options);  // the page has a malformed language tag, such as en_US
  }
}

/**
 * The text of the attribute `detail`, or else what tells the item from its namesakes; and its distance.
 * @param {Element} box
 * @param {Item} item
 * @param {Item[]} items
 */
export function detailOf(box, item, items) {
  const template = box.getAttribute('detail'), distance = distanceText(box, item.distance);
  /** @type {(part: string) => string} Only money is formatted, since another number may be a year or a code. */
  const filled = part => fill(part, { ...item, distance }, String, (value, path) =>
    MONEY_NAME.test(path) || CURRENCY.test(part.replace(/\{[^{}]+\}/g, ' '))
      ? numberText(box, value, { minimumFractionDigits: Number.isInteger(value) ? 0 : 2, maximumFractionDigits: 8 }) : String(value));
  const detail = template === null ? distinction(item, items) : template.split(SEPARATOR).map(filled).filter(Boolean).join(SEPARATOR);
  return template?.includes('{distance}') || template === '' ? detail : [detail, distance].filter(Boolean).join(SEPARATOR);
}

/**
 * What follows a result's text: the label of a pin, the detail, the details that matched, and the missing terms.
 * @param {Element} box
 * @param {Item} item
 * @param {string | Node} detail
 */
export function notesOf(box, item, detail) {
  const pinnedText = item.pinned && box.getAttribute('pinned-text'), fields = matchedFields(box, item), notes = [];
  if (pinnedText) notes.push(element('span', { class: 'trifecta-pinned' }, pinnedText));
  if (detail) notes.push(element('span', { class: 'trifecta-detail', dir: 'auto' }, detail));
  if (fields.length) notes.push(element('span', { class: 'trifecta-excerpt', dir: 'auto' }, ...fields));
  if (item.missing?.length) {
    notes.push(element('span', { class: 'trifecta-missing' }, wording(box, 'missing', 'Missing:'),
      ...item.missing.flatMap(term => [' ', element('s', { dir: 'auto' }, term)])));
  }
  return notes;
}

/** @type {(box: Element, name: string, english: string) => string} The attribute NAME-text replaces the English. */
export const wording = (box, name, english) => box.getAttribute(name + '-text') ?? english;

/** @type {(box: Element, name: string) => string} Of a facet or a number. */
export const labelOf = (box, name) => labelsIn(box).get(name.toLowerCase()) ?? name.charAt(0).toUpperCase() + name.slice(1).replaceAll('_', ' ');

/** @type {(input: HTMLInputElement | HTMLTextAreaElement) => boolean} Whether the visitor has changed it before this script arrived. */
export const wasTypedIn = input => input.value !== input.defaultValue && input.matches(':is(:focus, :user-valid, :user-invalid)');

/**
 * The parser may not have reached the page's own children of an element yet, so `act` may run twice.
 * @param {Element} box
 * @param {() => void} act
 */
export function whenParsed(box, act) {
  const loading = document.readyState === 'loading';
  if (loading) document.addEventListener('DOMContentLoaded', act);
  if (!loading || box.nextSibling) act();
}

// Chooses which shown columns a result presents as its picture, its link, and the texts beside its title,
// and which columns a page of results filters and sorts by.
import { ask, pathOf } from './api.js';
import { namesIn } from './fields.js';
/** @import { Collection } from './api.js' */
/** @import { Fields } from './fields.js' */
/** @import { Item } from '../elements/trifecta-search.d.ts' */

/**
 * @typedef {object} Look Names of members of the value. "" is a whole value that has no name.
 * @property {string} [image]
 * @property {string} [href]
 * @property {string[]} details
 */

const DETAILS_SHOWN = 3, DETAIL_CHARACTERS = 60, SAMPLED_ITEMS = 20, FILTERS_MAX = 8;
// Seconds since 1970, from 1973 on.
const TIME_MIN = 1e8;
const WEB_ADDRESS = /^https?:\/\/|^\/\S/i, PICTURE = /^data:image\/|^(https?:\/\/.*|\S+)\.(jpe?g|png|webp|gif|avif|svg)\b/i;
const PICTURE_COLUMN = /image|img|photo|picture|poster|thumb|cover|logo|avatar|icon/i;

/** @type {(text: string, name: string) => boolean} */
export const isPicture = (text, name) => PICTURE.test(text) || (WEB_ADDRESS.test(text) && PICTURE_COLUMN.test(name));
/** @type {(text: string, name: string) => boolean} */
export const isLink = (text, name) => WEB_ADDRESS.test(text) && !isPicture(text, name);
/** @type {(item: Item, name: string) => boolean} */
const hasTime = (item, name) => [item.numbers?.[name] ?? 0].flat()[0] >= TIME_MIN;

/** @type {(response: { items?: Item[], value_name?: string }) => Item[]} */
export const itemsIn = ({ items = [], value_name }) => items.map(item => ({ ...item, value_name }));

/**
 * The first items of a collection, or none if they cannot be read.
 * @param {string} name
 */
export const sampleOf = name =>
  ask(`${pathOf(name)}/search?q=&limit=${SAMPLED_ITEMS}&log=false&value_name=true`).then(itemsIn, () => []);

/**
 * The numbers of an item, and the members of its value that can be shown as a text.
 * @param {Item} item
 */
function shownTextsOf(item) {
  const { value, value_name, numbers = {} } = item, isRecord = !value_name && value?.constructor === Object;
  const amounts = Object.entries(numbers).filter(([name]) => !hasTime(item, name));
  return new Map([...amounts, ...Object.entries(isRecord ? Object(value) : { [value_name ?? '']: value })].flatMap(([name, part]) => {
    const parts = [part].flat();
    return parts.every(one => ['string', 'number'].includes(typeof one)) && parts.join('') ? [[name, parts.join(', ')]] : [];
  }));
}

/**
 * All columns that the owner has chosen to show are there, in that order. Of others, only the first few are.
 * @param {Item[]} items
 * @param {Fields} fields
 * @returns {Look}
 */
export function lookOf(items, fields = {}) {
  const rows = items.map(shownTextsOf), chosen = [...namesIn(fields, 'value'), ...namesIn(fields, 'numbers')];
  const names = [...new Set([...chosen, ...rows.flatMap(row => [...row.keys()])])].filter(name => !/[{}\u00b7]/.test(name));
  /** @param {(text: string, name: string, item: Item) => boolean} fits */
  const mostly = fits => names.filter(name => rows.reduce((votes, row, i) =>
    votes + (row.has(name) ? fits(row.get(name) ?? '', name, items[i]) ? 1 : -1 : 0), 0) > 0);
  return {
    image: mostly(isPicture)[0],
    href: mostly(isLink)[0],
    details: mostly((text, name, { id, text: title }) => text.length <= DETAIL_CHARACTERS && !WEB_ADDRESS.test(text) && !isPicture(text, name)
      && text !== id && text !== title).filter((name, i) => i < DETAILS_SHOWN || chosen.includes(name)),
  };
}

/**
 * The attributes of <trifecta-search>. They name their columns, so that other columns can be shown or hidden later.
 * @param {Look} look
 * @returns {Record<string, string | undefined>}
 */
export function templatesOf({ image, href, details }) {
  /** @param {string | undefined} name */
  const template = name => name === undefined ? undefined : name ? `{value.${name}}` : '{value}';
  return { image: template(image), href: template(href), detail: details.map(template).join(' \u00b7 ') || undefined };
}

/**
 * Gives a box of the console that look, but no link, which would leave the console.
 * @param {Element} box
 * @param {Look} look
 */
export function dress(box, look) {
  for (const name of ['image', 'detail']) {
    const template = templatesOf(look)[name];
    if (template === undefined) box.removeAttribute(name);
    else box.setAttribute(name, template);
  }
}

/**
 * The attributes of <trifecta-results> for its facets, ranges and sorts. A time gets a range only if the node knows that it is one.
 * @param {Collection} collection
 * @param {Item[]} sample
 * @returns {Record<string, string>}
 */
export function controlsOf({ fields }, sample) {
  const tags = [...namesIn(fields ?? {}, 'tags').map(entry => entry + '='), ...sample.flatMap(item => item.tags ?? [])];
  const numbers = fields ? namesIn(fields, 'numbers').filter(one => one !== '*') : sample.flatMap(item => Object.keys(item.numbers ?? {}));
  /** @type {(name: string) => boolean} */
  const isShown = name => !namesIn(fields ?? {}, 'hidden').some(path => (name + '.').toLowerCase().startsWith(path.toLowerCase() + '.'));
  return Object.fromEntries(Object.entries({
    facets: tags.map(tag => tag.slice(0, Math.max(tag.indexOf('='), 0))),
    ranges: numbers.filter(name => Object(fields?.styles)[name]?.date || !sample.some(item => hasTime(item, name))),
    sorts: numbers.filter(name => !/^[-+]|,/.test(name)),  // the parameter cannot express those
  }).flatMap(([attribute, all]) => {
    const names = [...new Set(all)].filter(name => name && isShown(name)).slice(0, FILTERS_MAX);
    return names.length ? [[attribute, names.some(name => /\s|^\[/.test(name)) ? JSON.stringify(names) : names.join(' ')]] : [];
  }));
}

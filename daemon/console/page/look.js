// Chooses which shown columns a result presents as its picture, its link, and the texts beside its title.
import { ask, pathOf } from './api.js';
/** @import { Item } from './trifecta-search.d.ts' */

/**
 * @typedef {object} Look Names of members of the value. "" is a whole value that has no name.
 * @property {string} [image]
 * @property {string} [href]
 * @property {string[]} details
 */

const DETAILS_SHOWN = 3, DETAIL_CHARACTERS = 60, SAMPLED_ITEMS = 20;
const WEB_ADDRESS = /^https?:\/\//i, PICTURE = /^data:image\/|^https?:\/\/.*\.(jpe?g|png|webp|gif|avif|svg)\b/i;
const PICTURE_COLUMN = /image|img|photo|picture|poster|thumb|cover|logo|avatar|icon/i;

/** @type {(response: { items?: Item[], value_name?: string }) => Item[]} */
export const itemsIn = ({ items = [], value_name }) => items.map(item => ({ ...item, value_name }));

/**
 * The first items of a collection, or none if they cannot be read.
 * @param {string} name
 */
export const sampleOf = name =>
  ask(`${pathOf(name)}/search?q=&limit=${SAMPLED_ITEMS}&log=false&value_name=true`).then(itemsIn, () => []);

/**
 * The members of an item's value that can be shown as a text.
 * @param {Item} item
 */
export function shownTextsOf({ value, value_name }) {
  const isRecord = !value_name && value?.constructor === Object;
  return new Map(Object.entries(isRecord ? Object(value) : { [value_name ?? '']: value }).flatMap(([name, part]) => {
    const parts = [part].flat();
    return parts.every(one => ['string', 'number'].includes(typeof one)) && parts.join('') ? [[name, parts.join(', ')]] : [];
  }));
}

/**
 * @param {Item[]} items
 * @returns {Look}
 */
export function lookOf(items) {
  const rows = items.map(shownTextsOf), names = [...new Set(rows.flatMap(row => [...row.keys()]))].filter(name => !/[{}\u00b7]/.test(name));
  /** @param {(text: string, name: string, item: Item) => boolean} fits */
  const mostly = fits => names.filter(name => rows.reduce((votes, row, i) =>
    votes + (row.has(name) ? fits(row.get(name) ?? '', name, items[i]) ? 1 : -1 : 0), 0) > 0);
  /** @type {(text: string, name: string) => boolean} */
  const isPicture = (text, name) => PICTURE.test(text) || (WEB_ADDRESS.test(text) && PICTURE_COLUMN.test(name));
  return {
    image: mostly(isPicture)[0],
    href: mostly((text, name) => WEB_ADDRESS.test(text) && !isPicture(text, name))[0],
    details: mostly((text, name, { id, text: title }) => text.length <= DETAIL_CHARACTERS && !WEB_ADDRESS.test(text) && !isPicture(text, name)
      && text !== id && text !== title).slice(0, DETAILS_SHOWN),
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
 * @param {Item} item
 * @param {Look} look
 */
export function pictureOf(item, { image }) {
  const address = image === undefined ? '' : shownTextsOf(item).get(image) ?? '';
  return WEB_ADDRESS.test(address) || PICTURE.test(address) ? address : '';
}

// The whole record of the result that was chosen in the search box.
import { pathOf, send } from './api.js';
import { $, make, number } from './dom.js';
/** @import { Item } from './trifecta-search.d.ts' */

/**
 * A reviver that keeps the digits of integers which JavaScript would round, if the browser can.
 * @param {string} _
 * @param {unknown} value
 * @param {Record<'source', string>} [context]
 */
const keepDigits = (_, value, context) =>
  context && Number.isInteger(value) && !Number.isSafeInteger(value) ? Object(JSON).rawJSON(context.source) : value;

export class RecordPanel {
  /** @type {Item | null} */
  item = null;

  close() {
    this.item = null;
    $('record').hidden = true;
  }

  /**
   * Shows the result at once, and then what only a lookup has.
   * @param {Item} item
   * @param {string} collection
   * @param {boolean} isWord
   */
  async open(item, collection, isWord) {
    this.item = item;
    this.#show(item);
    const path = `${pathOf(collection)}/${isWord ? 'words?word' : 'items?id'}=${encodeURIComponent(item.id)}`;
    const stored = await send(path).then(async response => JSON.parse(await response.text(), keepDigits)).catch(() => null);
    if (stored && this.item === item) this.#show({ id: item.id, text: item.text, ...stored });
  }

  /** @param {Item & { expires?: string }} record */
  #show({ id, text, weight, tags = [], aliases = [], details, location, numbers = {}, expires, value }) {
    const members = Object.entries({
      Text: text, Id: id !== text && id, Weight: typeof weight === 'number' ? number(weight) : JSON.stringify(weight),
      Tags: tags.join(' \u00b7 '), Aliases: aliases.join(' \u00b7 '), Details: details,
      Numbers: Object.entries(numbers).map(([name, values]) => `${name}=${[values].flat().join('..')}`).join(' \u00b7 '),
      Location: location && `${location.lat}, ${location.lon}`, Expires: expires, Value: JSON.stringify(value, null, 2),
    });
    $('chosen').replaceChildren(...members.flatMap(([name, shown]) => shown ? [make('dt', {}, name), make('dd', {}, shown)] : []));
    $('record').hidden = false;
  }
}

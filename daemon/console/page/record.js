// The chosen item or word, with the record that it was derived from.
import { pathOf, send } from './api.js';
import { $, make, number } from './dom.js';
/** @import { Item } from '../elements/trifecta-search.d.ts' */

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
  /** @type {HTMLElement | null} Gets the focus back. */
  #opener = null;

  constructor() {
    $('record-close').addEventListener('click', () => {
      this.close();
      this.#opener?.focus();
    });
  }

  close() {
    this.item = null;
    $('record').hidden = true;
  }

  /**
   * Shows the result at once, and then what only a lookup has.
   * @param {Item} item
   * @param {string} collection
   * @param {boolean} isWord
   * @param {boolean} takesFocus
   */
  async open(item, collection, isWord, takesFocus) {
    this.item = item;
    this.#opener = /** @type {HTMLElement | null} */ (document.activeElement);
    this.#show(item);
    if (takesFocus) $('chosen').focus();
    const path = `${pathOf(collection)}/${isWord ? 'words?word' : 'items?records=true&id'}=${encodeURIComponent(item.id)}`;
    const stored = await send(path).then(async response => JSON.parse(await response.text(), keepDigits)).catch(() => null);
    if (stored && this.item === item) this.#show({ id: item.id, text: item.text, ...stored });
  }

  /** @param {Item & { expires?: string, record?: unknown }} stored */
  #show({ id, text, weight, tags = [], aliases = [], details, location, numbers = {}, expires, value, record }) {
    const members = Object.entries({
      Text: text, Id: id !== text && id, Weight: typeof weight === 'number' ? number(weight) : JSON.stringify(weight),
      Tags: tags.join(' \u00b7 '), Aliases: aliases.join(' \u00b7 '), Details: details,
      Numbers: Object.entries(numbers).map(([name, values]) => `${name}=${[values].flat().join(', ')}`).join(' \u00b7 '),
      Location: location && `${location.lat}, ${location.lon}`, Expires: expires, Value: JSON.stringify(value, null, 2),
      Record: JSON.stringify(record, null, 2),
    });
    $('chosen').replaceChildren(...members.flatMap(([name, shown]) => shown ? [make('dt', {}, name), make('dd', {}, shown)] : []));
    $('record').hidden = false;
  }
}

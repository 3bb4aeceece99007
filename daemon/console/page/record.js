// The chosen item or word: what visitors get of it, and below that, folded, what is private.
import { pathOf, readExactly } from './api.js';
import { $, make, number, write } from './dom.js';
import { namesIn } from './fields.js';
/** @import { Collection } from './api.js' */
/** @import { Item } from '../elements/trifecta-search.d.ts' */

/** @param {Item & { expires?: string, record?: unknown }} entry */
const membersOf = ({ id, text, weight, tags = [], aliases = [], details, location, numbers = {}, expires, value, record }) => Object.entries({
  Text: text, Id: id !== text && id, Weight: weight !== undefined && number(weight),
  Tags: tags.join(' \u00b7 '), Aliases: aliases.join(' \u00b7 '), Details: details,
  Numbers: Object.entries(numbers).map(([name, values]) => `${name}=${[values].flat().join(', ')}`).join(' \u00b7 '),
  Location: location && `${location.lat}, ${location.lon}`, Expires: expires, Value: JSON.stringify(value, null, 2),
  Record: JSON.stringify(record, null, 2),
}).flatMap(([name, shown]) => shown ? [[name, shown]] : []);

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

  get isBlocked() { return $('record').classList.contains('blocked'); }

  close() {
    this.item = null;
    $('record').hidden = true;
  }

  /**
   * @param {Item} item
   * @param {Collection} collection
   * @param {boolean} takesFocus
   */
  open(item, collection, takesFocus) {
    this.item = item;
    this.#opener = /** @type {HTMLElement | null} */ (document.activeElement);
    $('private').toggleAttribute('open', false);
    this.#show(membersOf({ id: item.id, text: item.text }), [], false);
    if (takesFocus) $('chosen').focus();
    this.refresh(collection);
  }

  /** @param {Collection} collection */
  async refresh({ name, type, fields = {} }) {
    const { item } = this;
    if (!item) return;
    const named = { id: item.id, text: item.text }, id = encodeURIComponent(item.id);
    const [stored, found] = await Promise.all([type === 'items' ? `items?records=true&id=${id}` : `words?word=${id}`, ...type === 'items' ? [`search?q=&log=false&id=${id}`] : []]
      .map(route => readExactly(`${pathOf(name)}/${route}`).catch(error => ({ ...named, blocked: error.blocked, isGone: error.status === 404 }))));
    if (this.item !== item) return;
    if (stored.isGone && !stored.blocked) return this.close();
    // Only a search with a key omits such a weight.
    const hidesWeight = fields.order || namesIn(fields, 'hidden').includes(String(fields.weight));
    const shown = membersOf({ ...named, ...found ? found.items?.[0] : stored, ...hidesWeight && { weight: undefined } });
    this.#show(shown, membersOf({ ...named, ...stored }).filter(member => !shown.some(one => String(one) === String(member))), Boolean(stored.blocked));
  }

  /**
   * @param {string[][]} shown
   * @param {string[][]} withheld
   * @param {boolean} isBlocked
   */
  #show(shown, withheld, isBlocked) {
    for (const [id, members] of Object.entries({ chosen: shown, withheld }))
      $(id).replaceChildren(...members.flatMap(([name, text]) => [make('dt', {}, name), make('dd', {}, text)]));
    $('private').hidden = !withheld.length;
    $('record').classList.toggle('blocked', isBlocked);
    write($('block-chosen'), isBlocked ? 'Unblock' : 'Block from all searches');
    $('record').hidden = false;
  }
}

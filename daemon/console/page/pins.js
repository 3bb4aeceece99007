// A collection's pins: for each query, the items that come first.
import { ask, codeOf, credentials, failure, pathOf, root } from './api.js';
import { $, field, make, number, quoted, report, rowButton, showList } from './dom.js';
import { mergeLists } from './draft.js';
import { DraftControls } from './draft_controls.js';
/** @import { Draft, ListFormat } from './draft.js' */
/** @import { Item, TrifectaSearchElement } from '../elements/trifecta-search.d.ts' */

/**
 * @typedef {object} Pin
 * @property {string} query
 * @property {string[]} ids
 */

const PINS_SHOWN = 10, PIN_IDS_MAX = 10;

/** @param {string} query */
const foldQuery = query => query.normalize('NFD').replace(/[\u0300-\u036f]/g, '').toLowerCase().trim().replace(/\s+/g, ' ');

/** @type {ListFormat<Pin>} */
const PINS_FORMAT = {
  name: 'pins',
  decode: pins => pins,
  encode: pins => pins,
  describe: ({ query, ids }) => `${query} \u2192 ${ids.join(', ')}`,
  merge(...lists) {
    // Of several pins of one query, the first counts.
    const [base, mine, theirs] = lists.map(pins => new Map([...pins].reverse().map(pin => [foldQuery(pin.query), pin])));
    const keys = lists.map(pins => pins.map(pin => foldQuery(pin.query)));
    return [...new Set([...mergeLists(keys[0], keys[1], keys[2]), ...keys.flat()])].map(key => ({
      query: (mine.get(key) ?? theirs.get(key))?.query ?? key,
      ids: mergeLists(base.get(key)?.ids ?? [], mine.get(key)?.ids ?? [], theirs.get(key)?.ids ?? []),
    })).filter(pin => pin.ids.length);
  },
};

/**
 * Buttons that move an entry of a list up or down, or remove it.
 * @param {string} name Of the entry.
 * @param {number} index
 * @param {number} length
 * @param {(edit: <Entry>(list: Entry[]) => Entry[]) => void} apply
 */
function arrangeButtons(name, index, length, apply) {
  /** @type {(arrow: string, direction: string, to: number) => HTMLElement} */
  const mover = (arrow, direction, to) => rowButton(arrow, `Move ${direction} ${name}`,
    () => apply(list => list.map((entry, i) => i === index ? list[to] : i === to ? list[index] : entry)),
    { 'aria-disabled': String(to < 0 || to >= length) });
  return make('span', { class: 'arrange', 'data-index': String(index) },
    ...length > 1 ? [mover('\u2191', 'up', index - 1), mover('\u2193', 'down', index + 1)] : [],
    rowButton('\u00d7', 'Remove ' + name, () => apply(list => list.filter((_, i) => i !== index))));
}

export class PinsPanel {
  #collection = '';
  /** @type {Map<string, string>} By id, the item's text or why it has none. */
  #texts = new Map();
  /** @type {Set<string>} The ids that were looked up since the last refresh. */
  #requested = new Set();
  #lookups = Promise.resolve();  // one at a time, which leaves the browser's connections to searches
  #filter = field('pin-filter');
  #picker = /** @type {TrifectaSearchElement} */ ($('pin-picker'));
  #controls;
  #tryQuery;

  /** @param {(query: string) => void} tryQuery */
  constructor(tryQuery) {
    this.#tryQuery = tryQuery;
    this.#controls = new DraftControls(PINS_FORMAT, draft => this.#show(draft), tryQuery);
    this.#filter.addEventListener('input', () => this.#controls.show());
    this.#picker.addEventListener('trifecta-select', ({ detail }) => {
      this.#picker.item = null;
      try {
        this.add(field('new-pin').value.trim(), detail);
        this.focus();
      } catch (error) {
        report($('pin-count'), failure('cannot pin', error));
      }
    });
  }

  /** @param {string} collection */
  open(collection) {
    if (collection !== this.#collection) {
      this.#texts = new Map();
      this.#filter.value = field('new-pin').value = this.#picker.value = '';
    }
    this.#picker.headers = credentials();
    if (collection !== this.#collection) this.#picker.setAttribute('url', root + pathOf(collection));
    this.#collection = collection;
    this.#requested = new Set();
    this.#controls.open(collection);
  }

  /**
   * Makes the item the query's first in the draft, or throws why it cannot be.
   * @param {string} query
   * @param {Item} item
   */
  add(query, { id, text }) {
    const { draft } = this.#controls, key = foldQuery(query);
    if (!draft?.base) throw new Error('the list of pins has not been read');
    if (!key) throw new Error('the query is empty');
    const pins = [...draft.entries];
    let at = pins.findIndex(pin => foldQuery(pin.query) === key);
    if (at < 0) {
      // Of the pins that a text begins, the first applies, and that should be the shorter one.
      at = pins.findIndex(pin => foldQuery(pin.query).startsWith(key));
      if (at < 0) at = pins.length;
      pins.splice(at, 0, { query, ids: [] });
    }
    pins[at] = { ...pins[at], ids: [...new Set([id, ...pins[at].ids])] };
    if (pins[at].ids.length > PIN_IDS_MAX) throw new Error(`${quoted(query)} has ${PIN_IDS_MAX} items already; remove one first`);
    this.#texts.set(id, text);
    this.#filter.value = pins.length > PINS_SHOWN ? query : '';
    this.#controls.query = query;
    draft.edit(pins);
  }

  /** @param {string} query Whose item the user is to find. */
  start(query) {
    field('new-pin').value = query;
    this.#picker.focus();
  }

  focus() { this.#controls.focus(); }

  /** @param {Draft<Pin>} draft */
  #show({ base, entries }) {
    const wanted = foldQuery(this.#filter.value);
    const found = entries.filter(pin => foldQuery(pin.query).includes(wanted));
    const shown = found.filter((pin, i) => i < PINS_SHOWN || foldQuery(pin.query) === wanted);
    this.#filter.hidden = entries.length <= PINS_SHOWN && !wanted && document.activeElement !== this.#filter;
    showList($('pin-list'), shown.map(pin => this.#row(pin, entries)));
    report($('pin-count'), shown.length < entries.length ? `${shown.length} of ${number(entries.length)} pins are shown.`
      : base && !entries.length ? 'Nothing is pinned.' : '');
    for (const { ids } of shown) ids.forEach(id => this.#lookUp(id));
  }

  /**
   * @param {Pin} pin
   * @param {Pin[]} all
   */
  #row(pin, all) {
    const { query, ids } = pin, index = all.indexOf(pin), key = foldQuery(query);
    const rival = all.slice(0, index).find(other => foldQuery(other.query) === key);
    /** @param {(pins: Pin[]) => Pin[]} edit */
    const editPins = edit => {
      this.#controls.query = query;
      this.#controls.draft?.edit(edit(this.#controls.draft.entries).filter(pin => pin.ids.length));
    };
    const items = ids.map((id, place) => make('li', { class: 'row' },
      make('span', { class: 'main' }, make('bdi', {}, this.#texts.get(id) ?? ''), ' ', make('small', {}, 'id ' + id)),
      arrangeButtons(`item ${id} of ${quoted(query)}`, place, ids.length,
        edit => editPins(pins => pins.map((pin, i) => i === index ? { ...pin, ids: edit(pin.ids) } : pin)))));
    return make('li', {},
      make('div', { class: 'row' },
        rowButton(query, 'Try ' + quoted(query), () => this.#tryQuery(query), { class: 'main link', dir: 'auto' }),
        arrangeButtons('the pin ' + quoted(query), index, all.length, editPins)),
      ...rival ? [make('p', { class: 'status problem' }, `Has no effect until it is above ${quoted(rival.query)}.`)] : [],
      make('ol', {}, ...items));
  }

  /** @param {string} id */
  #lookUp(id) {
    const texts = this.#texts, requested = this.#requested;
    if (requested.has(id)) return;
    requested.add(id);
    this.#lookups = this.#lookups.then(async () => {
      if (requested !== this.#requested) return;
      const text = await ask(`${pathOf(this.#collection)}/items?${new URLSearchParams({ id })}`).then(item => item.text,
        error => error.blocked ? '(blocked)' : codeOf(error) === 'item_not_found' ? '(no such item)' : texts.get(id));
      if (text === texts.get(id)) return;
      texts.set(id, text);
      this.#controls.show();
    });
  }
}

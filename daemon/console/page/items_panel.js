// Lists the items of a collection in the order of their ids.
import { failure, readExport } from './api.js';
import { $, field, make, number, report, rowButton, showList } from './dom.js';
import { Pager } from './pager.js';
/** @import { Item } from '../elements/trifecta-search.d.ts' */

const ITEMS_PER_PAGE = 10;

export class ItemsPanel {
  #collection = '';
  #reads = 0;  // only the last one is shown
  #pager = new Pager($('item-pages'), () => this.#read());
  #onChoose;

  /** @param {(item: Item) => void} onChoose */
  constructor(onChoose) {
    this.#onChoose = onChoose;
    $('item-filter').addEventListener('input', () => {
      this.#pager.reset();
      this.#read();
    });
  }

  /** @param {string} collection */
  open(collection) {
    if (collection !== this.#collection) {
      field('item-filter').value = '';
      $('item-rows').replaceChildren();
      this.#pager.reset();
    }
    this.#collection = collection;
    this.#read();
  }

  async #read() {
    const read = ++this.#reads, prefix = field('item-filter').value;
    const found = await readExport(this.#collection, { q: prefix, after: this.#pager.after, weights: 'true' }, ITEMS_PER_PAGE + 1)
      .catch(error => failure('cannot list the items', error));
    if (read !== this.#reads) return;
    const items = found instanceof Error ? [] : found, shown = items.slice(0, ITEMS_PER_PAGE);
    showList($('item-rows'), shown.map(item => make('tr', {},
      make('th', { scope: 'row' }, rowButton(item.text, `Show ${item.text}, id ${item.id}`, () => this.#onChoose(item), { class: 'link', dir: 'auto' })),
      make('td', { class: 'id', dir: 'auto' }, item.id), make('td', { class: 'tags', dir: 'auto' }, (item.tags ?? []).join(' \u00b7 ')),
      make('td', { class: 'number' }, number(item.weight ?? 0)))));
    $('item-table').hidden = !shown.length;
    this.#pager.show(items.length > ITEMS_PER_PAGE ? shown[ITEMS_PER_PAGE - 1].id : null);
    report($('items-status'), found instanceof Error ? found : shown.length ? '' : prefix ? 'Nothing begins with this.' : 'Nothing is stored yet.');
  }
}

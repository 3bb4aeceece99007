// Lists the entries of a collection in the order of their ids, and drops the collection.
import { failure, pathOf, readExport, send } from './api.js';
import { $, field, make, number, onSubmit, report, rowButton, showList, write } from './dom.js';
import { Pager } from './pager.js';
/** @import { Collection } from './api.js' */
/** @import { Item } from '../elements/trifecta-search.d.ts' */

const ITEMS_PER_PAGE = 10;

export class ItemsPanel {
  /** @type {Collection} */
  #collection = { name: '', type: 'words' };
  #reads = 0;  // only the last one is shown
  #pager = new Pager($('item-pages'), () => this.#read());
  #onChoose;
  #onDropped;

  /**
   * @param {(item: Item) => void} onChoose
   * @param {(name: string) => void} onDropped
   */
  constructor(onChoose, onDropped) {
    this.#onChoose = onChoose;
    this.#onDropped = onDropped;
    $('item-filter').addEventListener('input', () => {
      this.#pager.reset();
      this.#read();
    });
    onSubmit('drop-form', () => this.#drop());
  }

  /** @param {Collection} collection */
  open(collection) {
    if (collection.name !== this.#collection.name) {
      field('item-filter').value = field('drop-name').value = '';
      $('item-rows').replaceChildren();
      this.#pager.reset();
    }
    this.#collection = collection;
    const hasItems = collection.type === 'items';
    $('items').classList.toggle('words', !hasItems);
    write($('items-title'), hasItems ? 'Items' : 'Words');
    write($('text-header'), hasItems ? 'Text' : 'Word');
    field('item-filter').ariaLabel = field('item-filter').placeholder = `Find ${hasItems ? 'an id' : 'a word'} by its beginning`;
    write($('drop-label'), `Type ${collection.name} to confirm`);
    report($('drop-status'), '');
    this.#read();
  }

  async #read() {
    const read = ++this.#reads, prefix = field('item-filter').value;
    const found = await readExport(this.#collection.name, { q: prefix, after: this.#pager.after, weights: 'true' }, ITEMS_PER_PAGE + 1)
      .catch(error => failure('cannot list the entries', error));
    if (read !== this.#reads) return;
    const items = found instanceof Error ? [] : found, shown = items.slice(0, ITEMS_PER_PAGE);
    showList($('item-rows'), shown.map(item => make('tr', {},
      make('th', { scope: 'row' }, rowButton(item.text, `Show ${item.text}, id ${item.id}`, () => this.#onChoose(item), { class: 'link', dir: 'auto' })),
      make('td', { class: 'of-items', dir: 'auto' }, item.id), make('td', { class: 'of-items tags', dir: 'auto' }, (item.tags ?? []).join(' \u00b7 ')),
      make('td', { class: 'number' }, number(item.weight ?? 0)))));
    $('item-table').hidden = !shown.length;
    this.#pager.show(items.length > ITEMS_PER_PAGE ? shown[ITEMS_PER_PAGE - 1].id : null);
    report($('items-status'), found instanceof Error ? found : shown.length ? '' : prefix ? 'Nothing begins with this.' : 'Nothing is stored yet.');
  }

  async #drop() {
    const { name } = this.#collection;
    if (field('drop-name').value.trim() !== name) return report($('drop-status'), new Error(`nothing was dropped; type ${name} first`));
    report($('drop-status'), 'Dropping\u2026');
    const outcome = await send(pathOf(name), { method: 'DELETE' }).catch(error => failure('cannot drop ' + name, error));
    if (outcome instanceof Error) return report($('drop-status'), outcome);
    field('drop-name').value = '';
    $('drop-collection').toggleAttribute('open', false);
    this.#onDropped(name);
  }
}

// A collection's blocked items or words. Each block is a write of its own, so there is no draft.
import { announceChange, ask, change, failure, pathOf, readExport } from './api.js';
import { $, field, make, onSubmit, quoted, report, rowButton, showList, write } from './dom.js';
/** @import { Collection } from './api.js' */

const BLOCKS_SHOWN = 20;

export class BlocksPanel {
  /** @type {Collection} */
  #collection = { name: '', type: 'words' };
  #reads = 0;  // only the last one is shown
  #filter = field('block-filter');

  constructor() {
    this.#filter.addEventListener('input', () => this.#refresh());
    onSubmit('block-form', async () => {
      const input = field('block-id'), id = input.value.trim();
      if (await this.set(id, id, true) && input.value.trim() === id) input.value = '';
    });
  }

  /** @param {Collection} collection */
  open(collection) {
    if (collection.name !== this.#collection.name) {
      for (const id of ['block-list', 'block-count', 'block-status']) write($(id), '');
      this.#filter.value = field('block-id').value = '';
    }
    this.#collection = collection;
    const noun = collection.type === 'items' ? 'id' : 'word';
    write($('block-label'), 'Block the ' + noun);
    this.#filter.ariaLabel = this.#filter.placeholder = `Find a blocked ${noun} by its beginning`;
    this.#refresh();
  }

  /**
   * Resolves with whether it succeeded.
   * @param {string} id
   * @param {string} text
   * @param {boolean} blocked
   * @param {HTMLElement} status Gets the outcome.
   */
  async set(id, text, blocked, status = $('block-status')) {
    const { name, type } = this.#collection, verb = blocked ? 'block' : 'unblock';
    const key = { [type === 'items' ? 'id' : 'word']: id };
    let isKnown;
    try {
      isKnown = await ask(`${pathOf(name)}/${type}?${new URLSearchParams(key)}`).then(() => true, error => error.status === 404 ? error.blocked : Promise.reject(error));
      if (!isKnown && type === 'items') throw new Error('no such item; enter its exact id, or choose the item under Search');
      await change('POST', `${pathOf(name)}/${type}`, { ...key, blocked });
    } catch (error) {
      report(status, failure(`cannot ${verb} ${quoted(text)}`, error));
      return false;
    }
    if (name === this.#collection.name) report(status, `${verb}ed ${quoted(text)}${isKnown ? '' : ', which is not stored now'}`);
    announceChange();
    return true;
  }

  async #refresh() {
    const read = ++this.#reads, prefix = this.#filter.value;
    const found = await readExport(this.#collection.name, { blocked: 'true', q: prefix }, BLOCKS_SHOWN + 1)
      .catch(error => failure('cannot read the blocks', error));
    if (read !== this.#reads) return;
    if (found instanceof Error) return report($('block-count'), found);
    const hasMore = found.length > BLOCKS_SHOWN;
    this.#filter.hidden = !hasMore && !prefix && document.activeElement !== this.#filter;
    showList($('block-list'), found.slice(0, BLOCKS_SHOWN).map(({ id, text }) => make('li', { class: 'row' },
      make('span', { class: 'main' }, make('bdi', {}, text), ' ', make('small', {}, text === id ? '' : 'id ' + id)),
      rowButton('Unblock', 'Unblock ' + id, () => this.set(id, text, false)))));
    report($('block-count'), hasMore ? `The first ${BLOCKS_SHOWN} are shown.`
      : found.length ? '' : prefix ? 'No block begins with this.' : 'Nothing is blocked.');
  }
}

// The settings of a collection that shape its results. Each is saved as it is changed.
import { announceChange, change, failure, pathOf } from './api.js';
import { $, checkbox, field, make, report } from './dom.js';
/** @import { Collection } from './api.js' */

export class OptionsPanel {
  /** @type {Collection} */
  #collection = { name: '', type: 'items' };
  #saved = Promise.resolve();
  #unsaved = 0;

  constructor() {
    $('tolerance').addEventListener('change', () => this.#save({ tolerance: field('tolerance').value }));
    $('language').addEventListener('change', () => this.#save({ language: field('language').value || null }));
    $('clicks').addEventListener('change', () => this.#save({ clicks: checkbox('clicks').checked }));
    $('min-weight').addEventListener('change', () => {
      if (field('min-weight').reportValidity()) this.#save({ min_weight: Number(field('min-weight').value) }, $('suggest-status'));
    });
  }

  /** @param {Collection} collection */
  open(collection) {
    const isOther = collection.name !== this.#collection.name, { tolerance = 'wide', language = '', clicks = false } = collection;
    if (isOther) for (const id of ['options-status', 'suggest-status']) report($(id), '');
    this.#collection = collection;
    if (this.#unsaved && !isOther) return;
    const languages = /** @type {HTMLSelectElement} */ ($('language'));
    if (![...languages.options].some(({ value }) => value === language)) languages.append(make('option', {}, language));
    languages.value = language;
    field('tolerance').value = tolerance;
    checkbox('clicks').checked = clicks;
    if (isOther || document.activeElement !== $('min-weight')) field('min-weight').value = String(collection.min_weight ?? (collection.is_query_log ? 5 : 0));
  }

  /**
   * @param {Record<string, string | number | boolean | null>} setting
   * @param {HTMLElement} status
   */
  #save(setting, status = $('options-status')) {
    const { name } = this.#collection;
    ++this.#unsaved;
    report(status, 'Saving\u2026');
    this.#saved = this.#saved.then(async () => {
      const saved = await change('PATCH', pathOf(name), setting).catch(error => failure('cannot save', error));
      --this.#unsaved;
      if (name !== this.#collection.name) return;
      if (saved instanceof Error || !this.#unsaved) report(status, saved instanceof Error ? saved : 'Saved.');
      this.open(saved instanceof Error ? this.#collection : saved);
      announceChange();
    });
  }
}

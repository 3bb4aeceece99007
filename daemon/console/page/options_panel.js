// The settings of a collection that shape its results. Each is saved as it is changed.
import { change, failure, pathOf } from './api.js';
import { $, field, make, report } from './dom.js';
/** @import { Collection } from './api.js' */

export class OptionsPanel {
  /** @type {Collection} */
  #collection = { name: '', type: 'items' };
  #saved = Promise.resolve();
  #unsaved = 0;

  constructor() {
    $('tolerance').addEventListener('change', () => this.#save({ tolerance: field('tolerance').value }));
    $('language').addEventListener('change', () => this.#save({ language: field('language').value || null }));
    $('clicks').addEventListener('change', () => this.#save({ clicks: /** @type {HTMLInputElement} */ ($('clicks')).checked }));
  }

  /** @param {Collection} collection */
  open(collection) {
    const isOther = collection.name !== this.#collection.name, { tolerance = 'wide', language = '', clicks = false } = collection;
    if (isOther) report($('options-status'), '');
    this.#collection = collection;
    if (this.#unsaved && !isOther) return;
    const languages = /** @type {HTMLSelectElement} */ ($('language'));
    if (![...languages.options].some(({ value }) => value === language)) languages.append(make('option', {}, language));
    languages.value = language;
    field('tolerance').value = tolerance;
    /** @type {HTMLInputElement} */ ($('clicks')).checked = clicks;
  }

  /** @param {Record<string, string | boolean | null>} setting */
  #save(setting) {
    const { name } = this.#collection;
    ++this.#unsaved;
    report($('options-status'), 'Saving\u2026');
    this.#saved = this.#saved.then(async () => {
      const saved = await change('PATCH', pathOf(name), setting).catch(error => failure('cannot save', error));
      --this.#unsaved;
      if (name !== this.#collection.name) return;
      if (saved instanceof Error || !this.#unsaved) report($('options-status'), saved instanceof Error ? saved : 'Saved.');
      this.open(saved instanceof Error ? this.#collection : saved);
    });
  }
}

// A box that tries a collection's suggestions, and the terms that none of them may contain.
import { credentials, pathOf, root } from './api.js';
import { $, make } from './dom.js';
import { mergeLists } from './draft.js';
import { controlsOfLines } from './draft_controls.js';
/** @import { TrifectaSearchElement } from '../elements/trifecta-search.d.ts' */

export class SuggestionsPanel {
  #terms = controlsOfLines({ name: 'blocked-terms', decode: terms => terms, encode: lines => lines.map(line => line.trim()).filter(Boolean),
    describe: line => line, merge: mergeLists }, () => {});
  #box = /** @type {TrifectaSearchElement} */ (make('trifecta-search', { suggest: '', expanded: '', 'min-length': '0', limit: '8', label: 'Begin a phrase' }));

  constructor() {
    const { source } = this.#box;
    this.#box.source = async (query, signal) => {
      const { items } = await source(query, signal);
      return { items, message: items.length ? '' : 'No suggestions' };
    };
  }

  /** @param {string} collection */
  open(collection) {
    const url = root + pathOf(collection), input = this.#box.querySelector('input');
    if (input && url !== this.#box.getAttribute('url')) input.value = '';
    this.#box.headers = credentials();
    this.#box.setAttribute('url', url);  // which searches again
    if (!this.#box.isConnected) $('suggest-box').append(this.#box);
    this.#terms.open(collection);
  }
}

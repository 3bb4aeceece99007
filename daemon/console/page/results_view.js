// The page of results beside the search box: a <trifecta-results>, as visitors would get it.
import { credentials, pathOf, root } from './api.js';
import { $, checkbox, make } from './dom.js';
import { explanationOf } from './explanation.js';
import { controlsOf, templatesOf } from './look.js';
/** @import { Collection } from './api.js' */
/** @import { Look } from './look.js' */
/** @import { Item, TrifectaResultsElement } from '../elements/trifecta-search.d.ts' */

const RESULTS_PER_PAGE = 12;

export class ResultsView {
  /** @type {Collection} */
  #collection = { name: '', type: 'items' };
  #layout = '';  // the filters stay chosen while this is the same
  /** @type {TrifectaResultsElement | null} */
  #results = null;
  #onChoose;

  /** @param {(item: Item) => void} onChoose */
  constructor(onChoose) {
    this.#onChoose = onChoose;
    $('explain').addEventListener('change', () => this.#aim());
  }

  refresh() { if (this.#results?.isConnected) this.#results.search(); }

  close() {
    this.#results?.remove();
    $('result-page').hidden = true;
  }

  /**
   * @param {Collection} collection
   * @param {Item[]} sample Its first items.
   * @param {Look} look
   */
  open(collection, sample, look) {
    const { image, detail } = templatesOf(look), attributes = { ...controlsOf(collection, sample), ...image && { image }, ...detail && { detail } };
    const layout = JSON.stringify([collection.name, attributes]);
    this.#collection = collection;
    if (layout !== this.#layout || !this.#results) this.#results = this.#make(attributes);
    this.#layout = layout;
    this.#results.headers = credentials();
    this.#aim();
    $('result-page').hidden = false;
    $('result-page').replaceChildren(this.#results);
  }

  get #explains() { return checkbox('explain').checked; }

  #aim() { this.#results?.setAttribute('url', root + pathOf(this.#collection.name) + (this.#explains ? '?explain=true' : '')); }

  /** @param {Record<string, string>} attributes */
  #make(attributes) {
    const results = /** @type {TrifectaResultsElement} */ (make('trifecta-results', { ...attributes, for: 'search', limit: String(RESULTS_PER_PAGE),
      'pinned-text': 'Pinned', buttons: '', 'no-url': '', 'no-log': '' }));
    const forVisitors = results.describe;
    results.describe = (item, items) => this.#explains ? explanationOf(item, this.#collection) : forVisitors(item, items);
    results.addEventListener('trifecta-select', ({ detail }) => this.#onChoose(detail));
    return results;
  }
}

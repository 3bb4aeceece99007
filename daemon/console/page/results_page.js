// The page of results behind the search box: pictures, the total, facets, ranges and a sort.
import { ask, failure, pathOf } from './api.js';
import { $, field, make, number, report, several } from './dom.js';
import { explanationOf } from './explanation.js';
import { FacetsPanel } from './facets.js';
import { namesIn } from './fields.js';
import { itemsIn, pictureOf, shownTextsOf } from './look.js';
import { Pager } from './pager.js';
/** @import { Collection } from './api.js' */
/** @import { Look } from './look.js' */
/** @import { Item } from './trifecta-search.d.ts' */

const RESULTS_PER_PAGE = 12, FILTERS_MAX = 8, TAGS_SHOWN = 4, EXCERPT_CHARACTERS = 50;

/** @param {string[]} pieces Those at odd indexes matched. */
const withMarks = pieces => pieces.map((piece, i) => i % 2 ? make('mark', {}, piece) : piece);

/** @type {(pieces: string[]) => string[]} The first match, and a little of its surroundings. */
const aroundFirstMatch = ([before, match = '', ...after]) => [
  before.length > EXCERPT_CHARACTERS ? '\u2026' + [...before].slice(-EXCERPT_CHARACTERS).join('') : before, match,
  after.join('').length > EXCERPT_CHARACTERS ? [...after.join('')].slice(0, EXCERPT_CHARACTERS).join('') + '\u2026' : after.join('')];

export class ResultsPage {
  /** @type {Collection | null} Null while the page is not shown. */
  #collection = null;
  /** @type {Look} */
  #look = { details: [] };
  /** @type {string[]} */
  #facetNames = [];
  /** @type {string[]} */
  #numberNames = [];
  #layout = '';  // the filters stay chosen while this is the same
  #request = new AbortController();
  #filters = new FacetsPanel(() => this.search());
  #pager = new Pager($('result-pages'), () => this.#read());
  #onChoose;

  /** @param {(item: Item) => void} onChoose */
  constructor(onChoose) {
    this.#onChoose = onChoose;
    for (const id of ['sort', 'explain']) $(id).addEventListener('change', () => this.search());
    $('search').addEventListener('input', () => this.search());
    $('filters').toggleAttribute('open', matchMedia('(min-width: 45rem)').matches);
  }

  close() {
    this.#request.abort();
    this.#collection = null;
    $('result-page').hidden = true;
  }

  /**
   * @param {Collection} collection
   * @param {Item[]} sample Its first items.
   * @param {Look} look
   */
  open(collection, sample, look) {
    const { name, fields } = collection, tags = [...namesIn(fields ?? {}, 'tags').map(entry => entry + '='), ...sample.flatMap(item => item.tags ?? [])];
    this.#collection = collection;
    this.#look = look;
    this.#facetNames = [...new Set(tags.map(tag => tag.slice(0, Math.max(tag.indexOf('='), 0))))].filter(Boolean).slice(0, FILTERS_MAX);
    this.#numberNames = [...new Set(fields ? namesIn(fields, 'numbers').filter(one => one !== '*') : sample.flatMap(item => Object.keys(item.numbers ?? {})))].slice(0, FILTERS_MAX);
    const layout = JSON.stringify([name, this.#facetNames, this.#numberNames]);
    if (layout !== this.#layout) {
      this.#layout = layout;
      this.#filters.reset(this.#numberNames);
      $('hits').replaceChildren();
      // The parameter cannot express other names.
      $('sort').replaceChildren(make('option', { value: '' }, 'Best match'), ...this.#numberNames.filter(one => !/^-|,/.test(one)).flatMap(one =>
        [make('option', { value: one }, `${one}, lowest first`), make('option', { value: '-' + one }, `${one}, highest first`)]));
      $('sort-option').hidden = !this.#numberNames.length;
    }
    this.search();
  }

  search() {
    this.#pager.reset();
    this.#read();
  }

  async #read() {
    const collection = this.#collection;
    if (!collection) return;
    this.#request.abort();
    const { signal } = this.#request = new AbortController(), chosen = [...this.#filters.tags], ranges = this.#filters.ranges;
    const explains = /** @type {HTMLInputElement} */ ($('explain')).checked;
    /** @param {Record<string, string | string[]>} parameters */
    const find = parameters => ask(`${pathOf(collection.name)}/search?` + new URLSearchParams([['q', field('search').value],
      ...Object.entries({ log: 'false', range: ranges, ...parameters }).flatMap(([name, values]) => [values].flat().filter(Boolean).map(value => [name, value]))]), signal);
    try {
      // The counts of a facet ignore what is chosen in it, so that more of its values can be chosen.
      const [page, ...widened] = await Promise.all([
        find({ limit: String(RESULTS_PER_PAGE), after: this.#pager.after, total: 'true', value_name: 'true', tag: chosen, facet: this.#facetNames,
          stats: this.#numberNames, sort: field('sort').value, explain: explains ? 'true' : '' }),
        ...this.#facetNames.filter(name => chosen.some(tag => tag.startsWith(name + '=')))
          .map(name => find({ limit: '1', facet: name, tag: chosen.filter(tag => !tag.startsWith(name + '=')) }))]);
      signal.throwIfAborted();
      const items = itemsIn(page), through = RESULTS_PER_PAGE * this.#pager.pagesBefore + items.length;
      this.#filters.show(Object.assign(page.facets ?? {}, ...widened.map(one => one.facets)), page.stats ?? {},
        [page, ...widened].every(one => one.exhaustive !== false));
      $('hits').replaceChildren(...items.map((item, i) => this.#hitOf(item, explains ? explanationOf({ ...item, tier: page.tiers?.[i] }, collection) : '')));
      this.#pager.show(page.next ?? null);
      report($('total'), !items.length ? 'No results' : several(page.total ?? through, 'result') + (through > page.total ? ', and similar ones' : '')
        + (this.#pager.pagesBefore ? `; page ${number(this.#pager.pagesBefore + 1)}` : ''));
    } catch (error) {
      if (signal.aborted) return;
      $('hits').replaceChildren();
      this.#pager.show(null);
      report($('total'), failure('cannot show the results', error));
    }
    $('filters').hidden = !$('filters').querySelector('fieldset');
    $('result-page').hidden = false;
  }

  /**
   * @param {Item} item
   * @param {Node | string} reasons
   */
  #hitOf(item, reasons) {
    const { text, matched = [text], matched_fields: fields = [], numbers = {}, tags = [], pinned } = item, texts = shownTextsOf(item);
    const title = make('button', { type: 'button', class: 'link', dir: 'auto' }, ...matched.join('') === text ? withMarks(matched) : [text]);
    title.addEventListener('click', () => this.#onChoose(item));
    const picture = make('img', { alt: '', loading: 'lazy' }), address = pictureOf(item, this.#look);
    picture.addEventListener('error', () => picture.removeAttribute('src'));
    if (address) picture.setAttribute('src', address);
    const facts = new Map([...Object.entries(numbers).map(([name, values]) => /** @type {const} */ ([name, Array.isArray(values) ? `${values[0]} to ${values.at(-1)}` : String(values)])),
      ...[...texts].filter(([name]) => this.#look.details.includes(name))]);
    return make('li', {}, this.#look.image === undefined ? '' : make('div', { class: 'thumbnail' }, picture), make('div', {}, title,
      ...fields.slice(0, 1).map(({ name, matched }) => make('small', { dir: 'auto' }, name ? name + ': ' : '', ...withMarks(aroundFirstMatch(matched)))),
      make('small', { dir: 'auto' }, [...facts].map(([name, fact]) => name ? `${name}: ${fact}` : fact).join(' \u00b7 ')),
      make('p', { class: 'badges' }, pinned ? make('span', { class: 'trifecta-pinned' }, 'Pinned') : '',
        ...tags.slice(0, TAGS_SHOWN).map(tag => make('span', { class: 'badge', title: tag, dir: 'auto' }, tag.slice(tag.indexOf('=') + 1)))), reasons));
  }
}

// <trifecta-results>: a page of results with cards, the total, facets, ranges, a sort and pages.
//
// What the visitor has chosen is one State, which the page's URL has as parameters. Each change of it sends
// one search, and one more for each facet with a chosen value.
import { Collection, SEARCH_ATTRIBUTES, emit, withTimeout } from './collection.js';
import { Filters, nameIn } from './filters.js';
import { detailOf, element, highlighted, labelOf, linkTo, listIn, notesOf, numberText, thumbnail, whenParsed, wording } from './item_parts.js';
import { adoptStyle } from './style.js';
/** @import { Refinements } from './filters.js' */
/** @import { Item, SearchError, TrifectaResultsElement } from './trifecta-search.d.ts' */

/** @typedef {Refinements & { query: string, sort: string, page: number }} State */

const RESULTS_PER_PAGE = 20, TAGS_SHOWN = 3;
// From this width of the element on, the filters stand open beside the cards. The style has it too.
const WIDE_EM = 38;

/**
 * @param {URL} url
 * @param {Record<string, string[]>} parameters Empty values are left out.
 */
function replaceParameters(url, parameters) {
  for (const [name, values] of Object.entries(parameters)) {
    url.searchParams.delete(name);
    for (const value of values.filter(Boolean)) url.searchParams.append(name, value);
  }
}

/** @implements {TrifectaResultsElement} */
export class TrifectaResults extends HTMLElement {
  static observedAttributes = [...SEARCH_ATTRIBUTES, 'facets', 'ranges', 'sorts', 'detail', 'image', 'href'];

  /** @type {TrifectaResultsElement['headers']} */
  headers = {};
  /** @type {TrifectaResultsElement['describe']} */
  describe = (item, items) => detailOf(this, item, items);

  #collection = new Collection(this);
  #input = element('input', { type: 'search', class: 'trifecta-input', autocomplete: 'off', autocapitalize: 'none', spellcheck: 'false' });
  #label = element('span', {});
  #filters = new Filters(this, chosen => this.#change(chosen));
  #total = element('p', { class: 'trifecta-total', role: 'status', tabindex: '-1' });
  #retry = element('button', { type: 'button', class: 'trifecta-link trifecta-retry', hidden: '' });
  #sort = element('select', {});
  #sortLabel = element('label', { class: 'trifecta-sort' }, '', this.#sort);
  #cards = element('ol', { class: 'trifecta-cards' });
  #turners = ['previous', 'next'].map(name => element('button', { type: 'button', class: `trifecta-${name}` }));
  #pageNumber = element('span', {});
  #pages = element('nav', { class: 'trifecta-pages', hidden: '' }, this.#turners[0], this.#pageNumber, this.#turners[1]);

  #built = false;
  #isDue = false;  // attributes have changed, and a search will follow
  /** @type {State} */
  #state = { query: '', tags: [], ranges: [], sort: '', page: 1 };
  /** @type {State | null} That of the cards. */
  #shown = null;
  #isTyping = false;  // the latest entry of the history came from typing, so more typing replaces it
  /** @type {AbortController | null} The only request whose response may be shown. */
  #request = null;
  #followUrl = () => {
    const before = JSON.stringify(this.#state);
    this.#readUrl();
    if (JSON.stringify(this.#state) !== before) this.search();
  };

  connectedCallback() {
    adoptStyle(this);
    whenParsed(this, () => {
      this.#build();
      this.#readUrl();
      this.attributeChangedCallback();
    });
    addEventListener('popstate', this.#followUrl);
  }

  disconnectedCallback() {
    removeEventListener('popstate', this.#followUrl);
    this.#request?.abort();
    this.#request = null;
  }

  // Attributes that a script sets together cost one search.
  attributeChangedCallback() {
    if (!this.#built || this.#isDue) return;
    this.#isDue = true;
    queueMicrotask(() => {
      this.#isDue = false;
      if (this.isConnected) this.search();
    });
  }

  /** @returns {Promise<void>} */
  async search() {
    if (!this.#built) return;
    this.#request?.abort();
    const request = this.#request = new AbortController();
    this.#collection.locate(() => this.search());
    this.#cards.ariaBusy = 'true';
    try {
      const state = this.#state = this.#allowed({ ...this.#state, ...this.#input.value !== this.#state.query && { query: this.#input.value, page: 1 } });
      this.#showControls();
      // The counts of a facet ignore what is chosen in it, so that more of its values can be chosen.
      const refined = [...new Set(state.tags.map(nameIn))];
      const [page, ...widened] = await withTimeout(request, signal =>
        Promise.all([null, ...refined].map(name => this.#collection.read(this.#urlFor(state, name), signal))));
      if (this.#request !== request) return;
      if (!page.items.length && state.page > 1) return this.#turnTo(1);
      this.#filters.count(new Map(listIn(this, 'facets').map(name => [name, (widened[refined.indexOf(name)] ?? page).facets?.[name] ?? {}])),
        page.stats ?? {}, [page, ...widened].every(one => one.exhaustive !== false));
      this.#showPage(page);
      emit(this, 'results', { query: state.query, items: page.items });
    } catch (thrown) {
      if (this.#request === request) this.#fail(/** @type {SearchError} */ (thrown));
    } finally {
      if (this.#request === request) this.#cards.ariaBusy = 'false';
    }
  }

  #build() {
    if (this.#built) return;
    this.#built = true;
    this.querySelectorAll('.trifecta-label, .trifecta-layout').forEach(part => part.remove());  // of a clone
    const root = /** @type {Document | ShadowRoot} */ (this.getRootNode());
    const given = /** @type {HTMLInputElement | null} */ (root.getElementById(this.getAttribute('for') ?? '')) ?? this.querySelector('input');
    if (given) this.#input = given;
    else this.append(element('label', { class: 'trifecta-label' }, this.#label, this.#input));
    this.append(element('div', { class: 'trifecta-layout' }, this.#filters.element,
      element('div', {}, element('div', { class: 'trifecta-heading' }, this.#total, this.#retry, this.#sortLabel), this.#cards, this.#pages)));
    this.#filters.element.hidden = true;
    let wasWide = false;
    new ResizeObserver(() => {
      const isWide = this.clientWidth >= WIDE_EM * parseFloat(getComputedStyle(this).fontSize);
      if (isWide !== wasWide) requestAnimationFrame(() => { this.#filters.element.open = isWide; });
      wasWide = isWide;
    }).observe(this);

    this.#input.addEventListener('input', () => { if (this.isConnected) this.#change({ query: this.#input.value }); });
    this.#retry.addEventListener('click', () => {
      this.#total.focus();
      this.search();
    });
    this.#sort.addEventListener('change', () => this.#change({ sort: this.#sort.value }));
    this.#turners.forEach((button, i) => button.addEventListener('click', () => {
      if (button.ariaDisabled === 'true' || this.#cards.ariaBusy === 'true') return;
      this.#change({ page: this.#state.page + (i ? 1 : -1) });
      this.#total.focus();
    }));
  }

  /** @param {Partial<State>} change Any other change than that of the page leads to the first page. */
  #change(change) {
    const isTyping = 'query' in change;
    this.#state = { ...this.#state, page: 1, ...change };
    this.#writeUrl(isTyping && this.#isTyping ? 'replaceState' : 'pushState');
    this.#isTyping = isTyping;
    this.search();
  }

  /** @param {number} page In place of one that does not exist. */
  #turnTo(page) {
    this.#state = { ...this.#state, page };
    this.#writeUrl('replaceState');
    return this.search();
  }

  #readUrl() {
    if (this.hasAttribute('no-url')) return;
    const parameters = new URLSearchParams(location.search), page = Number(parameters.get('page'));
    this.#isTyping = false;
    this.#input.value = parameters.get('q') ?? '';
    this.#state = { query: this.#input.value, tags: parameters.getAll('tag'), ranges: parameters.getAll('range'),
      sort: parameters.get('sort') ?? '', page: Number.isSafeInteger(page) && page > 0 ? page : 1 };
  }

  /** @param {'pushState' | 'replaceState'} method The URL keeps the page's own parameters. */
  #writeUrl(method) {
    if (this.hasAttribute('no-url')) return;
    const url = new URL(location.href), { query, tags, ranges, sort, page } = this.#state;
    replaceParameters(url, { q: [query], tag: tags, range: ranges, sort: [sort], page: [page > 1 ? String(page) : ''] });
    try {
      if (url.href !== location.href) history[method](history.state, '', url);
    } catch {
      // A sandboxed frame has no history, and Safari limits the rate of changes.
    }
  }

  /** The values of the menu: `price` stands for both directions, and `+price` and `-price` for one. */
  #sorts() {
    return listIn(this, 'sorts').flatMap(name => name.startsWith('-') ? [name] : name.startsWith('+') ? [name.slice(1)] : [name, '-' + name]);
  }

  /**
   * Anyone can write a URL, so only what the controls offer counts. Tags of one name are alternatives,
   * and a further one would widen the attribute `tags`.
   * @param {State} state
   * @returns {State}
   */
  #allowed(state) {
    const fixed = listIn(this, 'tags');
    return { ...state, sort: this.#sorts().includes(state.sort) ? state.sort : '',
      tags: state.tags.filter(tag => listIn(this, 'facets').includes(nameIn(tag)) && (fixed.includes(tag) || !fixed.map(nameIn).includes(nameIn(tag)))),
      ranges: state.ranges.filter(range => listIn(this, 'ranges').includes(nameIn(range))) };
  }

  get #limit() { return Number(this.getAttribute('limit')) || RESULTS_PER_PAGE; }

  /**
   * @param {State} state
   * @param {string | null} widened The facet whose counts are wanted, or null for the page.
   */
  #urlFor({ query, tags, ranges, sort, page }, widened) {
    const url = this.#collection.urlFor(query), chosen = tags.filter(tag => nameIn(tag) !== widened);
    replaceParameters(url, {
      tag: [...url.searchParams.getAll('tag').filter(tag => !chosen.map(nameIn).includes(nameIn(tag))), ...chosen],
      range: [...url.searchParams.getAll('range'), ...ranges],
      ...(widened !== null || query === this.#shown?.query) && { log: ['false'] },
      ...widened !== null ? { limit: ['1'], facet: [widened] } : { limit: [String(this.#limit)], total: ['true'], sort: [sort],
        offset: [page > 1 ? String((page - 1) * this.#limit) : ''], facet: listIn(this, 'facets'), stats: listIn(this, 'ranges') },
    });
    return url;
  }

  #showControls() {
    this.#retry.hidden = true;
    if (this.#label.isConnected) {
      this.#label.textContent = this.getAttribute('label');
      this.#input.placeholder = this.getAttribute('placeholder') ?? '';
      this.#input.ariaLabel = this.#label.textContent ? null : this.#input.placeholder || 'Search';
    }
    this.#filters.choose(this.#state, listIn(this, 'ranges'));
    const options = [element('option', { value: '' }, wording(this, 'best', 'Best match')), ...this.#sorts().map(value => element('option', { value },
      (value.startsWith('-') ? wording(this, 'highest', '{name}, highest first') : wording(this, 'lowest', '{name}, lowest first'))
        .replace('{name}', () => labelOf(this, value.replace(/^-/, '')))))];
    if (options.length !== this.#sort.length || options.some((one, i) => !one.isEqualNode(this.#sort[i]))) this.#sort.replaceChildren(...options);
    this.#sort.value = this.#state.sort;
    this.#sortLabel.childNodes[0].textContent = wording(this, 'sort', 'Sort by') + ' ';
    this.#sortLabel.hidden = options.length === 1;
  }

  /**
   * @param {object} response
   * @param {Item[]} response.items
   * @param {number} [response.total]
   * @param {boolean} [response.exhaustive]
   */
  #showPage({ items, total = items.length, exhaustive = true }) {
    const { page } = this.#shown = this.#state, pages = Math.ceil(total / this.#limit), more = exhaustive ? '' : '+';
    const hasNext = page < pages || !exhaustive && items.length === this.#limit;
    this.#cards.classList.toggle('trifecta-pictured', Boolean(this.getAttribute('image')));
    this.#cards.replaceChildren(...items.map(item => this.#card(item, items)));
    this.#say(items.length ? wording(this, 'count', total === 1 ? '1 result' : '{count} results').replace('{count}', numberText(this, total) + more)
      : wording(this, 'no-results', 'No results'));
    this.#turners[0].textContent = wording(this, 'previous', 'Previous');
    this.#turners[1].textContent = wording(this, 'next', 'Next');
    [page > 1, hasNext].forEach((isEnabled, i) => { this.#turners[i].ariaDisabled = String(!isEnabled); });
    this.#pages.ariaLabel = this.#pageNumber.textContent = wording(this, 'page', 'Page {page} of {pages}')
      .replace('{page}', numberText(this, page)).replace('{pages}', numberText(this, Math.max(page, pages)) + more);
    this.#pages.hidden = page === 1 && !hasNext;
  }

  /** @param {string} status */
  #say(status) {
    if (this.#total.textContent !== status) this.#total.textContent = status;
  }

  /** @param {SearchError} error */
  #fail(error) {
    const { page } = this.#state;
    // A page beyond the reach of the key or of `offset`. If the error has another cause, the next search shows it.
    if (page > 1 && [400, 403].includes(error.status ?? 0)) {
      const wasTurned = JSON.stringify(this.#shown) === JSON.stringify({ ...this.#state, page: page - 1 });
      if (!wasTurned) return void this.#turnTo(1);
      this.#state = { ...this.#state, page: page - 1 };
      this.#writeUrl('replaceState');
      this.#turners[1].ariaDisabled = 'true';
      return this.#say(wording(this, 'narrow', 'This is the last page that can be shown. Narrow the search to see other results.'));
    }
    this.#shown = null;
    this.#retry.textContent = wording(this, 'retry', 'Try again');
    this.#retry.hidden = error.status === 400;
    this.#cards.replaceChildren();
    this.#pages.hidden = true;
    // The visitor must be able to take back a filter that fails.
    this.#filters.element.hidden &&= !this.#state.tags.length && !this.#state.ranges.length;
    this.#say(emit(this, 'error', error) ? wording(this, 'error', `Search failed: ${error.message}`) : '');
  }

  /**
   * @param {Item} item
   * @param {Item[]} items
   */
  #card(item, items) {
    const link = linkTo(this.getAttribute('href') ?? '', item), image = this.getAttribute('image'), facets = listIn(this, 'facets');
    const text = element('span', { class: 'trifecta-text', dir: 'auto' }, ...highlighted(item));
    const title = link ? element('a', { href: link }, text) : this.hasAttribute('buttons') ? element('button', { type: 'button' }, text) : null;
    title?.addEventListener('click', event => {
      this.#collection.reportClick(item);
      if (!emit(this, 'select', item)) event.preventDefault();
    });
    const tags = (item.tags ?? []).filter(tag => facets.includes(nameIn(tag))).slice(0, TAGS_SHOWN)
      .map(tag => element('span', { title: tag, dir: 'auto' }, tag.slice(tag.indexOf('=') + 1)));
    const card = element('li', { class: 'trifecta-card' }, ...image ? [element('div', { class: 'trifecta-picture' }, thumbnail(image, item))] : [],
      title ?? text, ...notesOf(this, item, this.describe(item, items)), ...tags.length ? [element('div', { class: 'trifecta-tags' }, ...tags)] : []);
    card.toggleAttribute('data-pinned', Boolean(item.pinned));
    return card;
  }
}

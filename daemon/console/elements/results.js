// <trifecta-results>: a page of results with cards, the total, facets, ranges, a sort and pages.
//
// What the visitor has chosen is one State, which the page's URL has as parameters. Each change of it sends
// one search, and one more for each facet with a chosen value.
import { Collection, SEARCH_ATTRIBUTES, emit, reportFailure, withTimeout } from './collection.js';
import { Filters, NO_FORM } from './filters.js';
import { detailOf, element, highlighted, labelOf, linkTo, listIn, notesOf, numberText, thumbnail, wasTypedIn, whenParsed, wording } from './item_parts.js';
import { areValid, endsOf, intersection, nameIn } from './ranges.js';
import { adoptStyle } from './style.js';
/** @import { Refinements } from './filters.js' */
/** @import { Item, TrifectaResultsElement } from './trifecta-search.d.ts' */

/** @typedef {Refinements & { query: string, sort: string, page: number }} State */

const RESULTS_PER_PAGE = 20, TAGS_SHOWN = 3;
// From this width of the element on, the filters stand open beside the cards.
const WIDE_EM = 38;
// The results that a token can reach by `offset`. The node tells those of a key.
const TOKEN_REACH = 1000;
// A response waits this long for a click that has begun.
const PRESS_MS = 1000;
const SCROLL_KEY = 'trifecta-results-scroll';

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

/**
 * A browser cannot scroll back to cards that are not there yet, so the tab remembers where the visitor has left them.
 * Returns the position that was remembered for this URL, and replaces it.
 * @param {number} [position]
 */
function swapScroll(position) {
  try {
    const [url, former] = JSON.parse(sessionStorage.getItem(SCROLL_KEY) ?? '[]');
    if (position) sessionStorage.setItem(SCROLL_KEY, JSON.stringify([location.href, position]));
    else sessionStorage.removeItem(SCROLL_KEY);
    return url === location.href ? Number(former) : 0;
  } catch {
    return 0;  // the visitor may have blocked the storage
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
  #input = element('input', { type: 'search', class: 'trifecta-input', autocomplete: 'off', autocapitalize: 'none', spellcheck: 'false', ...NO_FORM });
  #label = element('span', {});
  #filters = new Filters(this, () => this.#state, change => this.#change(change));
  #total = element('p', { class: 'trifecta-total', role: 'status', tabindex: '-1' });
  #retry = element('button', { type: 'button', class: 'trifecta-link trifecta-retry', hidden: '' });
  #sort = element('select', NO_FORM);
  #sortLabel = element('label', { class: 'trifecta-sort' }, '', this.#sort);
  #cards = element('ol', { class: 'trifecta-cards' });
  #turners = ['previous', 'next'].map(name => element('button', { type: 'button', class: `trifecta-${name}` }));
  #pageNumber = element('span', {});
  #pages = element('nav', { class: 'trifecta-pages', hidden: '' }, this.#turners[0], this.#pageNumber, this.#turners[1]);
  #narrow = element('p', { class: 'trifecta-note trifecta-narrow' });

  #built = false;
  #isDue = false;  // attributes have changed, and a search will follow
  /** @type {State} */
  #state = { query: '', tags: [], ranges: [], sort: '', page: 1 };
  /** @type {string | null} That of the cards, which the query log has already. */
  #shownQuery = null;
  /** @type {number | undefined} How many results can be shown, once a response has told. */
  #reach;
  /** @type {Promise<unknown> | undefined} Settles after the click that has begun. */
  #released;
  #isTyping = false;  // the latest entry of the history came from typing, so more typing replaces it
  /** @type {AbortController | null} The only request whose response may be shown. */
  #request = null;
  #followUrl = () => {
    const before = JSON.stringify(this.#state);
    this.#readUrl();
    if (JSON.stringify(this.#state) !== before) this.search();
  };
  /** @param {PageTransitionEvent} event The browser has kept the page. */
  #forgetScroll = event => event.persisted && swapScroll();

  connectedCallback() {
    adoptStyle(this);
    whenParsed(this, () => {
      const isFirst = !this.#built;
      this.#build();
      const typed = isFirst && wasTypedIn(this.#input) ? this.#input.value : null;
      this.#readUrl();
      if (typed !== null && typed !== this.#state.query) this.#change({ query: this.#input.value = typed });
      this.attributeChangedCallback();
    });
    addEventListener('popstate', this.#followUrl);
    addEventListener('pageshow', this.#forgetScroll);
  }

  disconnectedCallback() {
    removeEventListener('popstate', this.#followUrl);
    removeEventListener('pageshow', this.#forgetScroll);
    this.#shownQuery = null;
    this.#request?.abort();
    this.#request = null;
  }

  // Attributes that a script sets together cost one search.
  attributeChangedCallback() {
    if (!this.#built || this.#isDue) return;
    this.#isDue = true;
    this.#reach = undefined;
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
      const [page, ...widened] = await withTimeout(request, async signal => {
        const read = (/** @type {string | null} */ name) => this.#collection.read(this.#urlFor(state, name), signal);
        if (state.page > 1) this.#reach ??= (await read('')).reach ?? TOKEN_REACH;
        return state.page > this.#pagesOf(Infinity) ? [{ items: [], total: Infinity }] : Promise.all([null, ...refined].map(read));
      }, () => this.#say(wording(this, 'waiting', 'Searching\u2026')));
      await this.#released;  // the response replaces what is under the pointer
      if (this.#request !== request) return;
      if (!page.items.length && state.page > 1) return this.#turnTo(Math.max(Math.min(this.#pagesOf(page.total), state.page - 1), 1));
      this.#reach = page.reach ?? TOKEN_REACH;
      this.#filters.count(new Map(listIn(this, 'facets').map(name => [name, (widened[refined.indexOf(name)] ?? page).facets?.[name] ?? {}])),
        page, [page, ...widened].every(one => one.exhaustive !== false));
      this.#showPage(page);
      emit(this, 'results', { query: state.query, items: page.items });
    } catch (error) {
      if (this.#request === request) this.#fail(error);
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
      element('div', {}, element('div', { class: 'trifecta-heading' }, this.#total, this.#retry, this.#sortLabel), this.#cards, this.#narrow, this.#pages)));
    this.#filters.element.hidden = true;
    const fit = () => {
      const { element: filters } = this.#filters, isWide = this.clientWidth >= WIDE_EM * parseFloat(getComputedStyle(this).fontSize);
      if (isWide !== filters.classList.contains('trifecta-beside')) filters.classList.toggle('trifecta-beside', filters.open = isWide);
    };
    fit();
    new ResizeObserver(() => requestAnimationFrame(fit)).observe(this);

    this.#input.addEventListener('input', () => { if (this.isConnected) this.#change({ query: this.#input.value }); });
    this.#input.addEventListener('keydown', ({ key }) => { if (key === 'Enter' && this.isConnected && !this.#retry.hidden) this.search(); });
    this.addEventListener('pointerdown', () => {
      this.#released = new Promise(resolve => {
        setTimeout(resolve, PRESS_MS);
        addEventListener('pointerup', () => setTimeout(resolve), { once: true, capture: true });
      });
    });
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
   * and a further one would widen the page's own.
   * @param {State} state
   * @returns {State}
   */
  #allowed(state) {
    const fixed = this.#fixed.getAll('tag');
    return { ...state, sort: this.#sorts().includes(state.sort) ? state.sort : '',
      tags: state.tags.filter(tag => listIn(this, 'facets').includes(nameIn(tag)) && (fixed.includes(tag) || !fixed.map(nameIn).includes(nameIn(tag)))),
      ranges: listIn(this, 'ranges').flatMap(name => state.ranges.find(range => nameIn(range) === name && areValid(endsOf(range))) ?? []) };
  }

  /** The parameters that the attributes give to each search. */
  get #fixed() { return this.#collection.urlFor('').searchParams; }
  get #limit() { return Number(this.#fixed.get('limit')) || RESULTS_PER_PAGE; }

  /** @param {number} total */
  #pagesOf(total) { return Math.ceil(Math.min(total, this.#reach ?? Infinity) / this.#limit); }

  /**
   * @param {State} state
   * @param {string | null} widened The facet whose counts are wanted, which may be none, or null for the page.
   */
  #urlFor({ query, tags, ranges, sort, page }, widened) {
    const url = this.#collection.urlFor(query), fixed = url.searchParams, chosen = tags.filter(tag => nameIn(tag) !== widened);
    const offset = (page - 1) * this.#limit;
    replaceParameters(url, {
      tag: [...fixed.getAll('tag').filter(tag => !chosen.map(nameIn).includes(nameIn(tag))), ...chosen],
      range: intersection(fixed.getAll('range'), ranges),
      total: ['true'],
      ...sort && { sort: [sort] },
      ...(widened !== null || query === this.#shownQuery) && { log: ['false'] },
      ...widened !== null ? { limit: ['1'], facet: [widened] } : { limit: [String(Math.min(this.#limit, (this.#reach ?? Infinity) - offset))],
        offset: [offset ? String(offset) : ''], facet: listIn(this, 'facets'), stats: listIn(this, 'ranges') },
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
    this.#filters.choose(listIn(this, 'ranges'));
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
    const { page, query } = this.#state, pages = this.#pagesOf(total), isFirst = this.#shownQuery === null, more = exhaustive ? '' : '+';
    const hasMore = page * this.#limit < total || total > (this.#reach ?? Infinity) || !exhaustive && items.length === this.#limit;
    const hasNext = hasMore && page < this.#pagesOf(Infinity);
    this.#shownQuery = query;
    this.#cards.classList.toggle('trifecta-pictured', Boolean(this.getAttribute('image')));
    this.#cards.replaceChildren(...items.map(item => this.#card(item, items)));
    this.#say(items.length ? wording(this, 'count', total === 1 ? '1 result' : '{count} results').replace('{count}', numberText(this, total) + more)
      : wording(this, 'no-results', 'No results'));
    this.#turners[0].textContent = wording(this, 'previous', 'Previous');
    this.#turners[1].textContent = wording(this, 'next', 'Next');
    [page > 1, hasNext].forEach((isEnabled, i) => { this.#turners[i].ariaDisabled = String(!isEnabled); });
    this.#pages.ariaLabel = this.#pageNumber.textContent = wording(this, 'page', 'Page {page} of {pages}')
      .replace('{page}', numberText(this, page)).replace('{pages}', numberText(this, Math.max(page, pages)) + (pages < this.#pagesOf(Infinity) ? more : ''));
    this.#pages.hidden = page === 1 && !hasNext;
    this.#narrow.textContent = hasMore && !hasNext
      ? wording(this, 'narrow', 'This is the last page that can be shown. Narrow the search to see other results.') : '';
    const position = isFirst && !this.hasAttribute('no-url') && swapScroll();
    if (position) scrollTo({ top: position, behavior: 'instant' });
  }

  /** @param {string} status */
  #say(status) {
    if (this.#total.textContent !== status) this.#total.textContent = status;
  }

  /** @param {unknown} error */
  #fail(error) {
    this.#shownQuery = null;
    this.#reach = undefined;
    this.#retry.textContent = wording(this, 'retry', 'Try again');
    this.#retry.hidden = false;
    this.#narrow.textContent = '';
    this.#cards.replaceChildren();
    this.#pages.hidden = true;
    // The visitor must be able to take back a filter that fails.
    this.#filters.element.hidden &&= !this.#state.tags.length && !this.#state.ranges.length;
    this.#say(reportFailure(this, error, 'error', 'Search is unavailable.'));
  }

  /**
   * @param {Item} item
   * @param {Item[]} items
   */
  #card(item, items) {
    const link = linkTo(this.getAttribute('href') ?? '', item), image = this.getAttribute('image'), facets = listIn(this, 'facets');
    const text = element('span', { class: 'trifecta-text' }, ...highlighted(item));
    const title = link ? element('a', { href: link }, text) : this.hasAttribute('buttons') ? element('button', { type: 'button' }, text) : null;
    title?.addEventListener('click', event => {
      this.#collection.reportClick(item);
      if (!emit(this, 'select', item)) event.preventDefault();
      if (link && !Object(event).ctrlKey && !Object(event).metaKey) swapScroll(scrollY);
    });
    const tags = (item.tags ?? []).filter(tag => facets.includes(nameIn(tag))).slice(0, TAGS_SHOWN)
      .map(tag => element('span', { title: tag, dir: 'auto' }, tag.slice(tag.indexOf('=') + 1)));
    const card = element('li', { class: 'trifecta-card', dir: 'auto' }, ...image ? [element('div', { class: 'trifecta-picture' }, thumbnail(image, item))] : [],
      title ?? text, ...notesOf(this, item, this.describe(item, items)), ...tags.length ? [element('div', { class: 'trifecta-tags' }, ...tags)] : []);
    card.toggleAttribute('data-pinned', Boolean(item.pinned));
    return card;
  }
}

// <trifecta-search>: a search box for a Trifecta collection. See docs/search-box.md in Trifecta's source.
//
// It is the "combobox with list autocomplete" of the ARIA Authoring Practices: the focus stays in the
// input, and the arrow keys move aria-activedescendant. It has no shadow root, so that the page's
// labels, forms and style sheets reach it. The file is valid both as a classic script and as a module.
(() => {
  'use strict';

  /**
   * @typedef {object} Item A search result. A word is an item whose id and text are the word.
   * @property {string} id
   * @property {string} text
   * @property {number} [weight]
   * @property {string[]} [tags]
   * @property {unknown} [value]
   * @property {string[]} [matched] The text or an alias in pieces; those at odd indexes matched.
   *
   * @typedef {object} Results
   * @property {Item[]} items
   * @property {string} [message] Shown below them.
   *
   * @typedef {Error & { status?: number, code?: string }} SearchError
   */

  const TIMEOUT_MS = 10_000;

  // :where() keeps the specificity low enough for a page to override any rule.
  const STYLE = `
    :where(trifecta-search) { display: block; position: relative; }
    :where(trifecta-search[hidden]) { display: none; }
    :where(trifecta-search > label) { display: block; margin-block-end: .3em; }
    :where(trifecta-search > input) { box-sizing: border-box; width: 100%; padding: .5em .65em; font: inherit; }
    trifecta-search :where(.trifecta-popup) { position: absolute; z-index: 1000; inset-inline: 0;
      top: calc(100% + .25em); padding: .3em; text-align: start; border-radius: .45em;
      border: 1px solid var(--trifecta-border, GrayText); box-shadow: 0 .5em 1.5em #0004;
      background: var(--trifecta-background, Canvas); color: var(--trifecta-color, CanvasText); }
    trifecta-search :where([role=listbox]) { max-height: min(60vh, 28em); overflow-y: auto; }
    trifecta-search :where([role=option]) { display: flex; flex-wrap: wrap; align-items: baseline;
      justify-content: space-between; gap: 0 1em; padding: .4em .5em; border-radius: .3em; cursor: pointer;
      overflow-wrap: anywhere; white-space: pre-wrap; }
    trifecta-search :where([role=option]:hover) { background: #8883; }
    trifecta-search :where([role=option][aria-selected=true]) { forced-color-adjust: none;
      background: var(--trifecta-accent, SelectedItem); color: var(--trifecta-on-accent, SelectedItemText); }
    trifecta-search :where(mark) { padding: 0; background: none; color: inherit; font-weight: bold; }
    trifecta-search :where(.trifecta-detail, .trifecta-message) { font-size: .875em; }
    trifecta-search :where(.trifecta-alias, .trifecta-detail):where(:not([aria-selected=true] *)) { opacity: .75; }
    trifecta-search :where(.trifecta-message) { padding: .45em .6em; overflow-wrap: anywhere; }
    trifecta-search :where(.trifecta-status) { position: absolute; width: 1px; height: 1px; overflow: hidden;
      clip-path: inset(50%); white-space: nowrap; }`;

  // A Content-Security-Policy that forbids inline styles still allows a constructed style sheet.
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(STYLE);

  const collator = new Intl.Collator('en', { sensitivity: 'base' });
  let instances = 0;

  /**
   * Creates an element. Strings among the children become text, never HTML.
   * @template {keyof HTMLElementTagNameMap} Tag
   * @param {Tag} tag
   * @param {Record<string, string>} attributes
   * @param {(Node | string)[]} children
   */
  function element(tag, attributes, ...children) {
    const made = document.createElement(tag);
    for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
    made.append(...children);
    return made;
  }

  /**
   * The values of the tags NAME=VALUE with this name.
   * @param {Item} item
   * @param {string} name
   */
  function tagValues({ tags = [] }, name) {
    return tags.filter(tag => tag.startsWith(name + '=')).map(tag => tag.slice(name.length + 1));
  }

  /**
   * Replaces {id}, {text}, {weight}, {tags.NAME}, {value} and {value.MEMBER}; missing ones become empty.
   * @param {string} template
   * @param {Item} item
   * @param {(text: string) => string} encode
   */
  function fill(template, item, encode = text => text) {
    return template.replace(/\{([^{}]+)\}/g, (_, /** @type {string} */ path) => {
      const found = path.startsWith('tags.') ? tagValues(item, path.slice('tags.'.length))
        : path.split('.').reduce((parent, name) =>
          Object.hasOwn(Object(parent), name) ? Object(parent)[name] : '', /** @type {unknown} */ (item));
      return encode([found].flat().join(', '));
    });
  }

  /**
   * The link to an item, or null if it is not a web address: a stored "javascript:" URL must not run.
   * A template that is a single placeholder stands for a whole URL; in any other, they are encoded.
   * @param {string} template
   * @param {Item} item
   */
  function linkTo(template, item) {
    const address = fill(template, item, /^\{[^{}]+\}$/.test(template) ? undefined : encodeURIComponent);
    const link = element('a', { href: address });
    return address && ['http:', 'https:', location.protocol].includes(link.protocol) ? link.href : null;
  }

  /**
   * What tells an item from others with the same text: the values of the tags that they do not all have.
   * @param {Item} item
   * @param {Item[]} items
   */
  function distinction({ text, tags = [] }, items) {
    const namesakes = items.filter(other => other.text === text);
    return tags.filter(tag => namesakes.some(other => !other.tags?.includes(tag)))
      .map(tag => tag.slice(tag.indexOf('=') + 1)).join(', ');
  }

  /**
   * The item's text with the matches marked, or followed by the alias that matched.
   * @param {Item} item
   */
  function highlighted({ text, matched = [text] }) {
    const pieces = matched.map((piece, i) => i % 2 ? element('mark', {}, piece) : piece);
    if (matched.join('') === text) return pieces;
    return [text, ' ', element('span', { class: 'trifecta-alias' }, '(', element('bdi', {}, ...pieces), ')')];
  }

  /**
   * Presents the response of a words collection as items.
   * @param {object} response
   * @param {string[]} response.results
   * @param {number[]} [response.weights]
   * @param {unknown[]} [response.values]
   * @param {string} query
   * @returns {Item[]}
   */
  function wordsAsItems({ results, weights, values }, query) {
    return results.map((text, i) => {
      const head = text.slice(0, query.length);
      const matched = query && collator.compare(head, query) === 0 ? ['', head, text.slice(head.length)] : [text];
      return { id: text, text, weight: weights?.[i], value: values?.[i] ?? undefined, matched };
    });
  }

  /**
   * Reads the tags attribute: tags separated by spaces, or a JSON array.
   * @param {string} text
   * @returns {string[]}
   */
  function parseTags(text) {
    try {
      return text.trim().startsWith('[') ? JSON.parse(text) : text.match(/\S+/g) ?? [];
    } catch {
      throw new Error('the tags attribute is not a valid JSON array');
    }
  }

  class TrifectaSearch extends HTMLElement {
    static formAssociated = true;
    static observedAttributes = ['url', 'key', 'search-key', 'tags', 'limit', 'label', 'placeholder'];

    /** @type {Record<string, string>} Request headers, such as Authorization. */
    headers = {};
    /** @type {(query: string, signal: AbortSignal) => Promise<Results>} Where results come from. */
    source = (query, signal) => this.#fetch(query, signal);
    /** @type {(item: Item, items: Item[]) => string} The text beside a result. */
    describe = (item, items) => {
      const template = this.getAttribute('detail');
      return template === null ? distinction(item, items) : fill(template, item);
    };

    #internals = this.attachInternals();
    #id = `trifecta-search-${++instances}`;
    #input = element('input', { id: this.#id, class: 'trifecta-input', type: 'text' });
    #label = element('label', { for: this.#id, class: 'trifecta-label' });
    #list = element('div', { role: 'listbox', tabindex: '-1' });
    // Screen readers get the message from the status, which stays in the page while the popup is hidden.
    #message = element('div', { class: 'trifecta-message', 'aria-hidden': 'true' });
    #popup = element('div', { class: 'trifecta-popup' }, this.#list, this.#message);
    #status = element('div', { class: 'trifecta-status', role: 'status' });

    #built = false;
    #composing = false;
    #wanted = false;  // from a search until the popup is dismissed
    #active = -1;
    /** @type {Item[]} */
    #items = [];
    /** @type {Item | null} */
    #chosen = null;
    /** @type {AbortController | null} The only request whose response may be shown. */
    #request = null;

    /** The chosen item, or null if the text has been edited since. */
    get item() { return this.#chosen; }

    /** @param {FocusOptions} [options] */
    focus(options) { this.#input.focus(options); }

    connectedCallback() {
      const root = /** @type {Document | ShadowRoot} */ (this.getRootNode());
      if (!root.adoptedStyleSheets.includes(sheet)) root.adoptedStyleSheets = [sheet, ...root.adoptedStyleSheets];
      if (document.readyState === 'loading' && !this.nextSibling) {
        // The parser may not have reached the page's own input yet.
        document.addEventListener('DOMContentLoaded', () => this.#build());
      } else {
        this.#build();
      }
    }

    disconnectedCallback() { this.close(); }

    attributeChangedCallback() {
      if (!this.#built) return;
      this.#showLabel();
      if (this.#wanted) this.search();
    }

    formResetCallback() {
      this.#setChosen(null);
      this.close();
    }

    /**
     * After Back, the browser restores the form's value, so the input must show it again.
     * @param {unknown} state
     * @param {string} reason
     */
    formStateRestoreCallback(state, reason) {
      const item = reason === 'restore' && typeof state === 'string' ? JSON.parse(state) : null;
      const restore = () => {
        this.#setChosen(item);
        if (item) this.#input.value = item.text;
      };
      if (this.#built) restore();
      else document.addEventListener('DOMContentLoaded', restore);
    }

    /** Searches for the input's text. The popup opens only if the input has the focus. */
    async search() {
      const query = this.#input.value;
      this.#request?.abort();
      const request = this.#request = new AbortController();
      const timer = setTimeout(() => request.abort(), TIMEOUT_MS);
      this.#wanted = true;
      try {
        const { items, message } = [...query].length < Number(this.getAttribute('min-length') ?? 1)
          ? { items: [], message: '' } : await this.source(query, request.signal);
        if (this.#request !== request) return;
        // Text that is still being composed, such as Pinyin, is not expected to match.
        if (this.#composing && !items.length) return;
        this.#show(items, message ?? (items.length ? '' : this.getAttribute('no-results-text') ?? 'No results'));
        this.#emit('results', { query, items });
      } catch (thrown) {
        if (this.#request !== request) return;
        const error = /** @type {SearchError} */ (thrown);
        this.#show([], '');
        if (this.#emit('error', error)) {
          this.#show([], this.getAttribute('error-text') ?? `Search failed: ${error.message}`);
        }
      } finally {
        clearTimeout(timer);
      }
    }

    /** Closes the popup, and keeps a pending response from opening it again. */
    close() {
      this.#request?.abort();
      this.#request = null;
      this.#hide();
    }

    /**
     * @param {string} query
     * @param {AbortSignal} signal
     * @returns {Promise<Results>}
     */
    async #fetch(query, signal) {
      const url = this.#urlFor(query);
      const response = await fetch(url, { headers: this.headers, signal }).catch(() => {
        throw new Error(signal.aborted ? `${url.host} did not respond in time`
          : `cannot reach ${url.host}, or it does not allow requests from this page`);
      });
      const body = await response.json().catch(() => null);
      if (response.ok && Array.isArray(body?.results)) return { items: body.items ?? wordsAsItems(body, query) };
      throw Object.assign(new Error(body?.detail ?? `unexpected response from ${url.host} (HTTP ${response.status})`),
        { status: response.status, code: body?.code });
    }

    /** @param {string} query */
    #urlFor(query) {
      const collection = this.getAttribute('url');
      if (!collection) throw new Error("the url attribute is missing; set it to the collection's URL");
      const url = new URL(collection, document.baseURI);
      url.pathname = url.pathname.replace(/\/?$/, '/search');
      const parameters = url.searchParams;
      for (const [name, value] of Object.entries({ fold: 'true', typos: 'auto', weights: 'true', values: 'true' })) {
        if (!parameters.has(name)) parameters.set(name, value);
      }
      // As a parameter, the key needs no CORS preflight. React and Vue reserve the attribute "key".
      const key = this.getAttribute('search-key') ?? this.getAttribute('key'), limit = this.getAttribute('limit');
      if (key) parameters.set('key', key);
      if (limit) parameters.set('limit', limit);
      for (const tag of parseTags(this.getAttribute('tags') ?? '')) parameters.append('tag', tag);
      parameters.set('q', query);
      return url;
    }

    #build() {
      if (this.#built) return;
      this.#built = true;
      // A clone, or a page restored from its HTML, has the parts of another instance.
      this.querySelectorAll('.trifecta-label, .trifecta-input, .trifecta-popup, .trifecta-status')
        .forEach(part => part.remove());
      const input = this.#input = this.querySelector('input') ?? this.appendChild(this.#input);
      this.#list.id = `${input.id || this.#id}-results`;
      for (const [name, value] of Object.entries({
        role: 'combobox', 'aria-autocomplete': 'list', 'aria-controls': this.#list.id,
        autocomplete: 'off', autocapitalize: 'none', spellcheck: 'false',
      })) input.setAttribute(name, value);
      this.append(this.#popup, this.#status);
      this.#showLabel();
      this.#hide();

      input.addEventListener('input', () => this.#edited());
      input.addEventListener('compositionstart', () => { this.#composing = true; });
      input.addEventListener('compositionend', () => {
        this.#composing = false;
        this.#edited();
      });
      input.addEventListener('keydown', event => this.#pressed(event));
      input.addEventListener('focus', () => { if (!this.#chosen) this.search(); });
      input.addEventListener('click', () => { if (!this.#wanted) this.search(); });
      input.addEventListener('blur', () => this.#hide());
      this.#popup.addEventListener('mousedown', event => event.preventDefault());  // keeps the focus
    }

    // An input that the page supplied keeps the label and placeholder that the page gave it.
    #showLabel() {
      const label = this.getAttribute('label'), placeholder = this.getAttribute('placeholder') ?? '';
      const input = this.#input;
      if (input.id !== this.#id) return;
      input.placeholder = placeholder;
      input.ariaLabel = label ? null : placeholder || 'Search';
      this.#label.textContent = label;
      if (label) input.before(this.#label); else this.#label.remove();
    }

    #edited() {
      // Choosing an item ends a composition, whose last events are not an edit.
      if (this.#chosen?.text === this.#input.value) return;
      this.#setChosen(null);
      this.#activate(-1);
      this.search();
    }

    /** @param {KeyboardEvent} event */
    #pressed(event) {
      // These keys belong to the input method. Safari marks the Enter that ends it only by the code 229.
      if (event.isComposing || event.keyCode === 229) return;
      const count = this.#items.length, step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
      if (step && count) {
        this.#activate(this.#active < 0 && step < 0 ? count - 1 : (this.#active + step + count) % count);
      } else if (step) {
        this.search();
      } else if (event.key === 'Enter' && this.#active >= 0) {
        this.#choose(this.#items[this.#active]);
      } else if (event.key === 'Escape' && !this.#popup.hidden) {
        this.close();
      } else if (event.key === 'Escape' && this.#input.value) {
        this.#replaceText(null);
      } else {
        if (event.key === 'Enter' || event.key === 'Escape') this.close();
        if (['ArrowLeft', 'ArrowRight', 'Home', 'End'].includes(event.key)) this.#activate(-1);
        return;
      }
      event.preventDefault();
    }

    /**
     * @param {Item[]} items
     * @param {string} message
     */
    #show(items, message) {
      if (/** @type {Document | ShadowRoot} */ (this.getRootNode()).activeElement !== this.#input) return this.#hide();
      const activeId = this.#items[this.#active]?.id;
      this.#render(items, message);
      this.#activate(items.findIndex(item => item.id === activeId));
    }

    #hide() {
      this.#wanted = false;
      this.#render([], '');
      this.#activate(-1);
    }

    /**
     * @param {Item[]} items
     * @param {string} message
     */
    #render(items, message) {
      this.#items = items;
      this.#list.replaceChildren(...items.map((item, i) => {
        const option = element('div', { id: `${this.#list.id}-${i}`, role: 'option' },
          element('span', { class: 'trifecta-text', dir: 'auto' }, ...highlighted(item)));
        const detail = this.describe(item, items);
        if (detail) option.append(element('span', { class: 'trifecta-detail', dir: 'auto' }, detail));
        option.addEventListener('click', () => this.#choose(item));
        return option;
      }));
      this.#list.ariaLabel = this.#input.labels?.[0]?.textContent || this.#input.ariaLabel || 'Results';
      this.#list.hidden = !items.length;
      this.#list.scrollTop = 0;
      this.#message.textContent = message;
      this.#message.hidden = !message;
      this.#popup.hidden = !items.length && !message;
      this.#input.ariaExpanded = String(items.length > 0);

      const count = this.getAttribute('count-text') ?? (items.length === 1 ? '1 result' : '{count} results');
      const status = [items.length ? count.replace('{count}', String(items.length)) : '', message]
        .filter(Boolean).join('; ');
      if (this.#status.textContent !== status) this.#status.textContent = status;
    }

    /** @param {number} index Of the option that Enter would choose, or -1. */
    #activate(index) {
      this.#active = index;
      const options = [...this.#list.children];
      options.forEach((option, i) => { option.ariaSelected = String(i === index); });
      if (index < 0) return this.#input.removeAttribute('aria-activedescendant');
      this.#input.setAttribute('aria-activedescendant', options[index].id);
      options[index].scrollIntoView({ block: 'nearest' });
    }

    /** @param {Item} item */
    #choose(item) {
      this.#replaceText(item);
      if (!this.#emit('select', item)) return;
      const link = linkTo(this.getAttribute('href') ?? '', item);
      if (link) location.assign(link);
      else if (this.hasAttribute('submit')) this.#input.form?.requestSubmit();
    }

    /** @param {Item | null} item Null clears the input. */
    #replaceText(item) {
      this.#setChosen(item);
      this.#input.value = item?.text ?? '';
      this.#composing = false;
      this.close();
      this.#input.dispatchEvent(new Event('change', { bubbles: true }));
    }

    /** @param {Item | null} item */
    #setChosen(item) {
      this.#chosen = item;
      this.#internals.setFormValue(item?.id ?? null, item && JSON.stringify(item));
    }

    /**
     * Returns false if a listener called preventDefault().
     * @param {string} name
     * @param {unknown} detail
     */
    #emit(name, detail) {
      return this.dispatchEvent(
        new CustomEvent(`trifecta-${name}`, { detail, bubbles: true, composed: true, cancelable: true }));
    }
  }

  if (!customElements.get('trifecta-search')) customElements.define('trifecta-search', TrifectaSearch);
})();

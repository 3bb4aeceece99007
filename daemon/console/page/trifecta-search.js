// <trifecta-search>: a search box for a Trifecta collection. See docs/web/search-box.md in Trifecta's source.
//
// It is the "combobox with list autocomplete" of the ARIA Authoring Practices: the focus stays in the
// input, and the arrow keys move aria-activedescendant. It has no shadow root, so that the page's
// labels, forms and style sheets reach it. The file is valid both as a classic script and as a module.
(() => {
  'use strict';

  /** @import { Item, Results, SearchError, TrifectaSearchElement } from './trifecta-search.d.ts' */

  const TIMEOUT_MS = 10_000;
  const SEPARATOR = ' \u00b7 ';
  // The visitor's place is sent to about 100 m, and may be this old.
  const PLACE_DECIMALS = 3, PLACE_AGE_MS = 300_000;
  const METERS_PER_MILE = 1609.344;
  // An alias or a detail of more characters are cut to this many matches, and the words around them.
  const UNCUT_LENGTH = 60, EXCERPT_MATCHES = 4;
  // A row shows no more of the details that matched.
  const EXCERPT_FIELDS = 4;
  const FIRST_WORDS = /^.{0,24}(?=\s|$)|^.{0,12}\p{M}*/u;
  const LAST_WORDS = /(?<=^|\s).{0,24}$|(?!\p{M})\S{0,12}$/u;
  // A mention that ends like this is finished, and a choice would erase the ending.
  const SENTENCE_GOES_ON = /([.,;:!?)\]"]|['\u2019]s?)$/;

  // :where() keeps the specificity low enough for a page to override any rule.
  const STYLE = `
    :where(trifecta-search) { display: block; position: relative; }
    :where(trifecta-search[hidden]) { display: none; }
    :where(trifecta-search > label) { display: block; margin-block-end: .3em; }
    :where(trifecta-search > :is(input, textarea)) { box-sizing: border-box; width: 100%;
      padding: .5em .65em; font: inherit; }
    trifecta-search :where(.trifecta-popup) { position: absolute; z-index: 1000; inset-inline: 0;
      top: calc(100% + .25em); padding: .3em; text-align: start; border-radius: .45em;
      border: 1px solid var(--trifecta-border, GrayText); box-shadow: 0 .5em 1.5em #0004;
      background: var(--trifecta-background, Canvas); color: var(--trifecta-color, CanvasText); }
    trifecta-search:where([expanded]) :where(.trifecta-popup) { position: static; margin-block-start: .25em; box-shadow: none; }
    trifecta-search :where([role=listbox]) { max-height: min(60vh, 28em); overflow-y: auto; }
    trifecta-search :where([role=option]) { display: flex; flex-wrap: wrap; align-items: baseline;
      justify-content: space-between; gap: 0 1em; padding: .4em .5em; border-radius: .3em; cursor: pointer;
      overflow-wrap: anywhere; white-space: pre-wrap; }
    trifecta-search :where([role=option]:hover) { background: #8883; }
    trifecta-search :where([role=option][aria-selected=true]) { forced-color-adjust: none;
      background: var(--trifecta-accent, SelectedItem); color: var(--trifecta-on-accent, SelectedItemText); }
    trifecta-search :where(mark) { padding: 0; background: none; color: inherit; font-weight: bold; }
    trifecta-search :where([role=option]:has(> .trifecta-image)) { position: relative; align-content: center;
      box-sizing: content-box; min-height: var(--trifecta-image-size, 2.5em);
      padding-inline-start: calc(var(--trifecta-image-size, 2.5em) + 1.25em); }
    trifecta-search :where(.trifecta-image) { position: absolute; inset-block: 0; inset-inline-start: .5em;
      width: var(--trifecta-image-size, 2.5em); height: var(--trifecta-image-size, 2.5em); margin-block: auto;
      object-fit: cover; border-radius: .3em; }
    trifecta-search :where(.trifecta-image:not([src])) { visibility: hidden; }
    trifecta-search :where(.trifecta-image + .trifecta-text) { flex: 1 1 50%; }
    trifecta-search :where(.trifecta-excerpt, .trifecta-missing) { flex-basis: 100%; }
    trifecta-search :where(.trifecta-detail, .trifecta-excerpt, .trifecta-missing, .trifecta-message) {
      font-size: .875em; }
    trifecta-search :where(.trifecta-alias, .trifecta-detail, .trifecta-excerpt,
      .trifecta-missing):where(:not([aria-selected=true] *)) { opacity: .75; }
    trifecta-search :where(.trifecta-pinned) { margin-inline-end: auto; font-size: .875em; }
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
   * @param {Pick<Item, 'tags'>} item
   * @param {string} name
   */
  function tagValues({ tags = [] }, name) {
    return tags.filter(tag => tag.startsWith(name + '=')).map(tag => tag.slice(name.length + 1));
  }

  /**
   * The member at a path. A name may have dots itself.
   * @param {unknown} parent
   * @param {string} path
   * @returns {unknown}
   */
  function memberAt(parent, path) {
    if (parent === null || typeof parent !== 'object') return undefined;
    if (Object.hasOwn(parent, path)) return Object(parent)[path];
    const name = Object.keys(parent).find(name => path.startsWith(name + '.'));
    return name === undefined ? undefined : memberAt(Object(parent)[name], path.slice(name.length + 1));
  }

  /**
   * An object stands for its first member, which was the whole value before other columns were shown.
   * @param {unknown} part
   * @returns {string}
   */
  function textOf(part) {
    if (Array.isArray(part)) return part.map(textOf).join(', ');
    return part !== null && typeof part === 'object' ? textOf(Object.values(part)[0]) : String(part ?? '');
  }

  /**
   * Replaces {id}, {text}, {weight}, {details}, {tags.NAME}, {value} and {value.MEMBER}; missing ones become empty.
   * @param {string} template
   * @param {Omit<Item, 'distance'> & { distance?: number | string }} item
   * @param {(text: string) => string} encode
   */
  function fill(template, item, encode = text => text) {
    const named = item.value_name ? { value: { [item.value_name]: item.value } } : {};
    return template.replace(/\{([^{}]+)\}/g, (_, /** @type {string} */ path) => encode(textOf(
      path.startsWith('tags.') ? tagValues(item, path.slice('tags.'.length)) : memberAt(item, path) ?? memberAt(named, path))));
  }

  /**
   * The link to an item, or null if it is not a web address: a stored "javascript:" URL must not run.
   * A template that is a single placeholder stands for a whole URL; in any other, they are encoded.
   * @param {string} template
   * @param {Item} item
   * @param {string[]} schemes Allowed in addition.
   */
  function linkTo(template, item, ...schemes) {
    const address = fill(template, item, /^\{[^{}]+\}$/.test(template) ? undefined : encodeURIComponent);
    const link = element('a', { href: address });
    return address && ['http:', 'https:', location.protocol, ...schemes].includes(link.protocol) ? link.href : null;
  }

  /**
   * An absent or broken image leaves a gap, so that the texts stay aligned.
   * @param {string} template
   * @param {Item} item
   */
  function thumbnail(template, item) {
    const image = element('img', { class: 'trifecta-image', alt: '' }), address = linkTo(template, item, 'data:');
    image.addEventListener('error', () => image.removeAttribute('src'));
    if (address) image.src = address;
    return image;
  }

  /**
   * The text of a label, without that of a search box inside it.
   * @param {Node} node
   * @returns {string}
   */
  function labelText(node) {
    if (node instanceof Text) return node.data;
    if (!(node instanceof Element) || node.matches('trifecta-search, [hidden], [aria-hidden=true]')) return '';
    return node.ariaLabel ?? node.getAttribute('alt') ?? [...node.childNodes].map(labelText).join('');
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

  /** @param {string[]} pieces Those at odd indexes matched. */
  const marked = pieces => pieces.map((piece, i) => i % 2 ? element('mark', {}, piece) : piece);

  /**
   * Shortens a long text to a few words around the first match of each word.
   * @param {string[]} pieces Those at odd indexes matched, as in the result.
   */
  function excerpt(pieces) {
    if (pieces.length < 2 || pieces.join('').length <= UNCUT_LENGTH) return pieces;
    const kept = [pieces[0]], seen = new Set();
    for (let i = 1; i < pieces.length; i += 2) {
      const match = pieces[i], after = pieces[i + 1] ?? '';
      if (seen.size >= EXCERPT_MATCHES || seen.has(match.toLowerCase())) kept[kept.length - 1] += match + after;
      else kept.push(match, after);
      seen.add(match.toLowerCase());
    }
    return kept.map((piece, i) => {
      const head = i > 0 ? `${piece.match(FIRST_WORDS)?.[0]} ` : '';
      const tail = i < kept.length - 1 ? ` ${piece.match(LAST_WORDS)?.[0]}` : '';
      return i % 2 || head.length + tail.length >= piece.length ? piece : `${head}\u2026${tail}`;
    });
  }

  /**
   * The item's text with the matches marked, or followed by the alias that matched.
   * @param {Item} item
   */
  function highlighted({ text, matched = [text] }) {
    if (matched.join('') === text) return marked(matched);
    const pieces = marked(excerpt(matched));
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
   * Reads an attribute that has strings separated by spaces, or a JSON array.
   * @param {Element} box
   * @param {string} name
   * @returns {string[]}
   */
  function listIn(box, name) {
    const text = box.getAttribute(name) ?? '';
    try {
      return text.trim().startsWith('[') ? JSON.parse(text) : text.match(/\S+/g) ?? [];
    } catch {
      throw new Error(`the ${name} attribute is not a valid JSON array`);
    }
  }

  /**
   * The details that matched, each after its label, with dots between them.
   * @param {Element} box
   * @param {Item} item A node of release 0.5.0 has only `matched_details`.
   */
  function matchedFields(box, { matched_details: joined, matched_fields: fields = joined ? [{ matched: joined }] : [] }) {
    const labels = labelsIn(box), texts = new Set();
    // A list and one of its elements often stand in two columns.
    const distinct = fields.filter(({ matched }) => texts.size < texts.add(matched.join('')).size);
    return distinct.slice(0, EXCERPT_FIELDS).flatMap(({ name, matched }, i, all) => {
      const label = name === all[i - 1]?.name ? undefined : labels.get(name?.toLowerCase());
      const field = element('span', { class: 'trifecta-field', dir: 'auto', ...name && { 'data-field': name } },
        ...label ? [element('span', { class: 'trifecta-field-label' }, `${label}:`), ' '] : [], ...marked(excerpt(matched)));
      return i > 0 ? [SEPARATOR, field] : [field];
    });
  }

  /**
   * Reads the attribute `labels`, by names in lower case. A faulty one gives no labels.
   * @param {Element} box
   * @returns {Map<string | undefined, string>}
   */
  function labelsIn(box) {
    const text = box.getAttribute('labels')?.trim() ?? '';
    try {
      // Without JSON, a label may have spaces, and ends before the next NAME=.
      /** @type {string[]} */
      const pairs = text.startsWith('[') ? JSON.parse(text) : text.split(/[\s,]+(?=[^\s,=]+=)/);
      return new Map(pairs.filter(pair => pair.includes('=')).map(pair =>
        [pair.slice(0, pair.indexOf('=')).toLowerCase(), pair.slice(pair.indexOf('=') + 1)]));
    } catch {
      console.warn('trifecta-search: the labels attribute is not a JSON array of strings');
      return new Map();
    }
  }

  /**
   * Such as "850 m" or "3.2 km", in the box's language and units.
   * @param {Element} box
   * @param {number | undefined} meters
   */
  function distanceText(box, meters) {
    if (meters === undefined) return '';
    const [unit, size] = box.hasAttribute('miles') ? ['mile', METERS_PER_MILE]
      : meters < 1000 ? ['meter', 1] : ['kilometer', 1000];
    const format = (/** @type {string | undefined} */ language) => (meters / size)
      .toLocaleString(language, { style: 'unit', unit, maximumFractionDigits: meters < 10 * size ? 1 : 0 });
    try {
      return format(box.closest('[lang]')?.getAttribute('lang') || undefined);
    } catch {
      return format(undefined);  // the page has a malformed language tag, such as en_US
    }
  }

  /** @implements {TrifectaSearchElement} */
  class TrifectaSearch extends HTMLElement {
    static formAssociated = true;
    static observedAttributes = ['url', 'key', 'search-key', 'tags', 'range', 'near', 'within', 'boost', 'miles',
      'limit', 'distinct', 'distinct-tag', 'label', 'labels', 'placeholder', 'id', 'required', 'required-text'];

    /** @type {TrifectaSearchElement['headers']} */
    headers = {};
    /** @type {TrifectaSearchElement['source']} */
    source = (query, signal) => this.#fetch(query, signal);
    /** @type {TrifectaSearchElement['describe']} */
    describe = (item, items) => {
      const template = this.getAttribute('detail'), distance = distanceText(this, item.distance);
      const detail = template === null ? distinction(item, items)
        : template.split(SEPARATOR).map(part => fill(part, { ...item, distance })).filter(Boolean).join(SEPARATOR);
      return template?.includes('{distance}') || template === '' ? detail
        : [detail, distance].filter(Boolean).join(SEPARATOR);
    };

    #internals = this.attachInternals();
    #id = `trifecta-search-${++instances}`;
    /** @type {HTMLInputElement | HTMLTextAreaElement} */
    #input = element('input', { id: this.#id, class: 'trifecta-input', type: 'text' });
    #label = element('label', { for: this.#id, class: 'trifecta-label' });
    #list = element('div', { role: 'listbox', tabindex: '-1' });
    // Screen readers get the message from the status, which stays in the page while the popup is hidden.
    #message = element('div', { class: 'trifecta-message', 'aria-hidden': 'true' });
    #popup = element('div', { class: 'trifecta-popup' }, this.#list, this.#message);
    #status = element('div', { class: 'trifecta-status', role: 'status' });

    #built = false;
    #composing = false;
    #replacing = false;  // while the input fires the events of our own edit
    /** @type {Set<string>} The input's attributes that mirror this element's state. */
    #mirrored = new Set();
    #wanted = false;  // from a search until the popup is dismissed
    #active = -1;
    /** @type {Item[]} */
    #items = [];
    #itemsQuery = '';  // which they are the results of
    /** @type {Item | null} */
    #chosen = null;
    /** @type {AbortController | null} The only request whose response may be shown. */
    #request = null;
    #place = '';  // of the visitor, as LAT,LON
    #placeAskedAt = -Infinity;

    get item() { return this.#chosen; }
    get disabled() { return this.hasAttribute('disabled'); }
    set disabled(value) { this.toggleAttribute('disabled', Boolean(value)); }
    get required() { return this.hasAttribute('required'); }
    set required(value) { this.toggleAttribute('required', Boolean(value)); }
    get validity() { return this.#internals.validity; }
    get validationMessage() { return this.#internals.validationMessage; }
    checkValidity() { return this.#internals.checkValidity(); }
    reportValidity() { return this.#internals.reportValidity(); }

    /** @param {FocusOptions} [options] */
    focus(options) { this.#input.focus(options); }

    connectedCallback() {
      const root = /** @type {Document | ShadowRoot} */ (this.getRootNode());
      if (!root.adoptedStyleSheets.includes(sheet)) root.adoptedStyleSheets = [sheet, ...root.adoptedStyleSheets];
      // The parser may not have reached the page's own input or label yet.
      const loading = document.readyState === 'loading';
      const connect = () => {
        this.#build();
        this.#update();
        if (this.hasAttribute('expanded')) this.search();
      };
      if (loading) document.addEventListener('DOMContentLoaded', connect);
      if (!loading || this.nextSibling) connect();
    }

    disconnectedCallback() { this.close(); }

    attributeChangedCallback() {
      this.#update();
      if (this.#wanted) this.search();
    }

    /** @param {boolean} disabled By its attribute, or by a fieldset. */
    formDisabledCallback(disabled) {
      if (disabled) this.close();
      this.#update();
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

    async search() {
      const query = this.#query();
      if (query === null || this.#input.disabled || this.#input.readOnly) return this.close();
      this.#request?.abort();
      const request = this.#request = new AbortController();
      const timer = setTimeout(() => request.abort(), TIMEOUT_MS);
      this.#wanted = true;
      this.#locate();
      try {
        const { items, message } = [...query].length < Number(this.getAttribute('min-length') ?? 1)
          ? { items: [], message: '' } : await this.source(query, request.signal);
        if (this.#request !== request) return;
        // Text that is still being composed, such as Pinyin, is not expected to match.
        if (this.#composing && !items.length) return;
        this.#itemsQuery = query;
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

    close() {
      this.#request?.abort();
      this.#request = null;
      this.#hide();
    }

    /** The whole text or, with a trigger, what lies between it and the caret; null if there is no such word. */
    #query() {
      const { value, selectionEnd } = this.#input, trigger = this.getAttribute('trigger');
      if (!trigger) return value;
      const word = value.slice(0, selectionEnd ?? undefined).split(/[\s([]/).at(-1);
      const query = word?.startsWith(trigger) ? word.slice(trigger.length) : null;
      return query === null || SENTENCE_GOES_ON.test(query) ? null : query;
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
      if (response.ok && Array.isArray(body?.results)) {
        /** @type {Item[]} */
        const items = body.items ?? wordsAsItems(body, query);
        const { tiers, value_name } = body;
        return { items: items.map((item, i) => ({ ...item, ...tiers && { tier: tiers[i] }, ...value_name && { value_name } })) };
      }
      throw Object.assign(new Error(body?.detail ?? `unexpected response from ${url.host} (HTTP ${response.status})`),
        { status: response.status, code: body?.code });
    }

    /** No search waits for the place, since the visitor may never answer the browser's question. */
    #locate() {
      if (this.getAttribute('near') !== 'auto' || Date.now() - this.#placeAskedAt < PLACE_AGE_MS) return;
      this.#placeAskedAt = Date.now();
      navigator.geolocation?.getCurrentPosition(({ coords }) => {
        this.#place = [coords.latitude, coords.longitude].map(degrees => degrees.toFixed(PLACE_DECIMALS)).join();
        if (this.#wanted) this.search();
      }, () => { this.#place = ''; }, { maximumAge: PLACE_AGE_MS });
    }

    /** @param {string} route Under the collection. */
    #endpoint(route) {
      const collection = this.getAttribute('url');
      if (!collection) throw new Error("the url attribute is missing; set it to the collection's URL");
      const url = new URL(collection, document.baseURI);
      url.pathname = url.pathname.replace(/\/?$/, '/' + route);
      // As a parameter, the key needs no CORS preflight. React and Vue reserve the attribute "key".
      const key = this.getAttribute('search-key') ?? this.getAttribute('key');
      if (key) url.searchParams.set('key', key);
      return url;
    }

    /** @param {string} query */
    #urlFor(query) {
      const url = this.#endpoint('search'), parameters = url.searchParams, limit = this.getAttribute('limit');
      for (const [name, value] of Object.entries({ fold: 'true', typos: 'auto', weights: 'true', values: 'true' })) {
        if (!parameters.has(name)) parameters.set(name, value);
      }
      if (['detail', 'image', 'href'].some(name => this.getAttribute(name)?.includes('{value.'))) parameters.set('value_name', 'true');
      if (this.hasAttribute('no-log')) parameters.set('log', 'false');
      const distinctTag = this.getAttribute('distinct-tag');
      if (distinctTag) parameters.set('distinct_tag', distinctTag);
      else if (this.hasAttribute('distinct')) parameters.set('distinct', 'true');
      if (limit) parameters.set('limit', limit);
      for (const tag of listIn(this, 'tags')) parameters.append('tag', tag);
      for (const range of listIn(this, 'range')) parameters.append('range', range);
      for (const boost of listIn(this, 'boost')) parameters.append('boost', boost);
      const near = this.getAttribute('near'), within = this.getAttribute('within');
      const place = near === 'auto' ? this.#place : near;
      if (place) parameters.set('near', place);
      if (within && parameters.has('near')) parameters.set('within', within);
      parameters.set('q', query);
      return url;
    }

    /**
     * The request outlives the page, and as text/plain needs no preflight.
     * @param {Item} item
     */
    async #reportClick({ id }) {
      const url = this.#endpoint('click'), key = url.searchParams.get('key');
      url.search = String(new URLSearchParams(key ? { key } : {}));
      const response = await fetch(url,
        { method: 'POST', body: JSON.stringify({ id }), headers: this.headers, keepalive: true });
      if (!response.ok) throw new Error((await response.json().catch(() => null))?.detail ?? `HTTP ${response.status}`);
    }

    #build() {
      if (this.#built) return;
      this.#built = true;
      // A clone, or a page restored from its HTML, has the parts of another instance.
      this.querySelectorAll('.trifecta-label, .trifecta-input, .trifecta-popup, .trifecta-status')
        .forEach(part => part.remove());
      this.#input = this.querySelector('input') ?? this.querySelector('textarea') ?? this.appendChild(this.#input);
      const input = /** @type {HTMLElement} */ (this.#input);
      this.#list.id = `${input.id || this.#id}-results`;
      for (const [name, value] of Object.entries({
        'aria-autocomplete': 'list', 'aria-controls': this.#list.id, autocomplete: 'off',
        ...input instanceof HTMLInputElement && { role: 'combobox' },  // ARIA has no multi-line combobox
        ...!this.hasAttribute('trigger') && { autocapitalize: 'none', spellcheck: 'false' },
      })) input.setAttribute(name, value);
      this.append(this.#popup, this.#status);
      this.#hide();

      input.addEventListener('input', () => this.#edited());
      input.addEventListener('compositionstart', () => { this.#composing = true; });
      input.addEventListener('compositionend', () => {
        this.#composing = false;
        this.#edited();
      });
      input.addEventListener('keydown', event => this.#pressed(event));
      input.addEventListener('focus', () => {
        this.#update();  // the page may have changed its label
        if (!this.#chosen) this.search();
      });
      input.addEventListener('click', () => { if (!this.#wanted || this.hasAttribute('trigger')) this.search(); });
      input.addEventListener('blur', () => this.#hide());
      this.#popup.addEventListener('mousedown', event => event.preventDefault());  // keeps the focus
      this.#popup.addEventListener('click', event => event.preventDefault());  // is no click on a label around it
      this.addEventListener('click', event => { if (event.target === this) this.focus(); });  // as from a label
      // React clears a controlled input without an event, but it updates the attribute.
      new MutationObserver(() => { if (this.#chosen && !this.#input.value) this.formResetCallback(); })
        .observe(input, { attributeFilter: ['value'] });
    }

    /** Passes the label and the form state on to the input. */
    #update() {
      if (!this.#built) return;
      const input = this.#input, isOurs = input.id === this.#id;
      if (isOurs) {
        input.placeholder = this.getAttribute('placeholder') ?? '';
        const label = this.getAttribute('label') ?? '';
        if (this.#label.textContent !== label) this.#label.textContent = label;
        if (!label) this.#label.remove();
        else if (!this.#label.parentNode) input.before(this.#label);
      }
      const name = [...this.#internals.labels].map(labelText).join(' ').trim();
      this.#mirror('aria-label', !input.labels?.length && (name || isOurs && (input.placeholder || 'Search')));
      this.#mirror('aria-required', this.required && 'true');
      this.#mirror('disabled', this.matches(':disabled') && 'disabled');
      this.#internals.setValidity({ valueMissing: this.required && !this.#chosen },
        this.getAttribute('required-text') || 'Choose a result from the list.', this.contains(input) ? input : undefined);
    }

    /**
     * Sets or removes an attribute of the input, unless the page has set it.
     * @param {string} name
     * @param {string | false} value
     */
    #mirror(name, value) {
      if (!value) {
        if (this.#mirrored.delete(name)) this.#input.removeAttribute(name);
      } else if (this.#mirrored.has(name) || !this.#input.hasAttribute(name)) {
        this.#mirrored.add(name);
        this.#input.setAttribute(name, value);
      }
    }

    #edited() {
      // Choosing an item ends a composition, whose last events are not an edit.
      if (this.#replacing || this.#chosen?.text === this.#input.value) return;
      this.#setChosen(null);
      this.#activate(this.#preselected());
      this.search();
    }

    /** Within a message, Enter completes the first result. In a search box, it submits the typed text. */
    #preselected() { return this.hasAttribute('trigger') && this.#items.length ? 0 : -1; }

    /** @param {KeyboardEvent} event */
    #pressed(event) {
      // These keys belong to the input method. Safari marks the Enter that ends it only by the code 229.
      if (event.isComposing || event.keyCode === 229) return;
      const count = this.#items.length, step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
      const inline = this.hasAttribute('trigger');
      if (step && count) {
        this.#move(step);
      } else if (step && !inline) {
        this.#searchThen(() => { if (!event.altKey) this.#move(step); });
      } else if ((event.key === 'Enter' || inline && event.key === 'Tab' && !event.shiftKey) && this.#active >= 0) {
        const choose = () => { if (this.#active >= 0) this.#choose(this.#items[this.#active]); };
        // A fast typist means the first result of the whole text, which may not have arrived.
        if (this.#active === this.#preselected() && this.#itemsQuery !== this.#query()) this.#searchThen(choose);
        else choose();
      } else if (event.key === 'Escape' && !this.#popup.hidden && !this.hasAttribute('expanded')) {
        this.close();
      } else if (event.key === 'Escape' && this.#input.value && !this.#input.readOnly && !inline) {
        this.#replaceText(null);
      } else {
        const movesCaret = /^(Arrow|Page|Home|End)/.test(event.key);
        if (event.key === 'Enter' || event.key === 'Escape' || movesCaret && inline) this.close();
        if (movesCaret) this.#activate(-1);
        return;
      }
      event.preventDefault();
    }

    /** @param {() => void} act Called once the results are shown, unless the text has changed. */
    #searchThen(act) {
      const shown = this.search(), request = this.#request;
      shown.then(() => { if (this.#request === request) act(); });
    }

    /** @param {number} step 1 or -1. */
    #move(step) {
      const count = this.#items.length;
      if (count) this.#activate(this.#active < 0 && step < 0 ? count - 1 : (this.#active + step + count) % count);
    }

    /**
     * @param {Item[]} items
     * @param {string} message
     */
    #show(items, message) {
      const hasFocus = /** @type {Document | ShadowRoot} */ (this.getRootNode()).activeElement === this.#input;
      if (!hasFocus && !this.hasAttribute('expanded')) return this.#hide();
      const activeId = this.#active > this.#preselected() ? this.#items[this.#active].id : null;
      this.#render(items, message);
      this.#activate(Math.max(items.findIndex(item => item.id === activeId), this.#preselected()));
    }

    #hide() {
      this.#wanted = this.hasAttribute('expanded');
      if (!this.#wanted || !this.#items.length) this.#render([], '');
      this.#activate(-1);
    }

    /**
     * @param {Item[]} items
     * @param {string} message
     */
    #render(items, message) {
      this.#items = items;
      this.#list.replaceChildren(...items.map((item, i) => this.#option(item, i)));
      this.#list.ariaLabel = this.#input.labels?.[0]?.textContent || this.#input.ariaLabel || 'Results';
      this.#list.hidden = !items.length;
      this.#list.scrollTop = 0;
      this.#message.textContent = message;
      this.#message.hidden = !message;
      this.#popup.hidden = !items.length && !message;
      if (this.#input instanceof HTMLInputElement) this.#input.ariaExpanded = String(items.length > 0);

      const count = this.getAttribute('count-text') ?? (items.length === 1 ? '1 result' : '{count} results');
      const status = [items.length ? count.replace('{count}', String(items.length)) : '', message]
        .filter(Boolean).join('; ');
      if (this.#status.textContent !== status) this.#status.textContent = status;
    }

    /**
     * @param {Item} item
     * @param {number} index
     */
    #option(item, index) {
      const option = element('div', { id: `${this.#list.id}-${index}`, role: 'option' },
        element('span', { class: 'trifecta-text', dir: 'auto' }, ...highlighted(item)));
      const image = this.getAttribute('image'), detail = this.describe(item, this.#items);
      if (image) option.prepend(thumbnail(image, item));
      const pinnedText = item.pinned && this.getAttribute('pinned-text');
      option.toggleAttribute('data-pinned', Boolean(item.pinned));
      if (pinnedText) option.append(element('span', { class: 'trifecta-pinned' }, pinnedText));
      if (detail) option.append(element('span', { class: 'trifecta-detail', dir: 'auto' }, detail));
      const fields = matchedFields(this, item);
      if (fields.length) option.append(element('span', { class: 'trifecta-excerpt', dir: 'auto' }, ...fields));
      if (item.missing?.length) {
        option.append(element('span', { class: 'trifecta-missing' }, this.getAttribute('missing-text') ?? 'Missing:',
          ...item.missing.flatMap(term => [' ', element('s', { dir: 'auto' }, term)])));
      }
      option.addEventListener('click', event => this.#choose(item, event.ctrlKey || event.metaKey));
      return option;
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

    /**
     * @param {Item} item
     * @param {boolean} inNewTab
     */
    #choose(item, inNewTab = false) {
      if (this.hasAttribute('clicks')) {
        this.#reportClick(item).catch(error => console.warn(`trifecta-search: click not counted: ${error.message}`));
      }
      const query = this.#query();
      if (!this.hasAttribute('trigger')) this.#replaceText(item);
      else if (query !== null) this.#complete(query, item);
      if (!this.#emit('select', item)) return;
      const link = linkTo(this.getAttribute('href') ?? '', item);
      if (link && inNewTab) window.open(link, '_blank', 'noopener');
      else if (link) location.assign(link);
      else if (this.hasAttribute('submit')) this.#input.form?.requestSubmit();
    }

    /** @param {Item | null} item Null clears the input. */
    #replaceText(item) {
      this.#setChosen(item);
      this.#edit(input => {
        // React wraps the input's own setter, and ignores the events of a value that went through it.
        Reflect.set(Object.getPrototypeOf(input), 'value', item?.text ?? '', input);
        input.dispatchEvent(new Event('input', { bubbles: true }));
      });
    }

    /**
     * Replaces the query, which ends at the caret, with the item's id and, unless punctuation follows, a space.
     * @param {string} query
     * @param {Item} item
     */
    #complete(query, { id }) {
      this.#edit(input => {
        const caret = input.selectionEnd ?? input.value.length, next = input.value.charAt(caret);
        input.setSelectionRange(caret - query.length, next === ' ' ? caret + 1 : caret);
        // The only way to edit that keeps the undo history. It fires the input event.
        document.execCommand('insertText', false, SENTENCE_GOES_ON.test(next) ? id : id + ' ');
      });
    }

    /**
     * Closes the popup, and changes the text as if the user had.
     * @param {(input: HTMLInputElement | HTMLTextAreaElement) => void} change Also fires the input event.
     */
    #edit(change) {
      this.#composing = false;
      this.close();
      this.#replacing = true;
      change(this.#input);
      this.#input.dispatchEvent(new Event('change', { bubbles: true }));
      this.#replacing = false;
      if (this.hasAttribute('expanded')) this.search();
    }

    /** @param {Item | null} item */
    #setChosen(item) {
      this.#chosen = item;
      this.#internals.setFormValue(item?.id ?? null, item && JSON.stringify(item));
      this.#update();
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

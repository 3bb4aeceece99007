// <trifecta-search>: a search box, and a form control whose value is the id of the chosen item.
//
// It is the "combobox with list autocomplete" of the ARIA Authoring Practices: the focus stays in the
// input, and the arrow keys move aria-activedescendant.
//
// Invariant: a form gets an id exactly while the input shows the text that was set with that id.
import { Collection, SEARCH_ATTRIBUTES, emit, reportFailure, withTimeout } from './collection.js';
import { detailOf, element, highlighted, linkTo, notesOf, thumbnail, wasTypedIn, whenParsed, wording } from './item_parts.js';
import { togglePopup } from './popup.js';
import { adoptStyle } from './style.js';
/** @import { Item, TrifectaSearchElement } from './trifecta-search.d.ts' */

// A mention that ends like this is finished, and a choice would erase the ending.
const SENTENCE_GOES_ON = /([.,;:!?)\]"]|['\u2019]s?)$/;

// A lookup that fails is repeated after twice as long each time.
const RETRY_MS_MIN = 1000, RETRY_MS_MAX = 30_000;

let instances = 0;

/**
 * A listener that keeps no removed box alive.
 * @param {TrifectaSearch} box
 * @param {(box: TrifectaSearch, event: Event) => unknown} listener
 * @returns {(event: Event) => void}
 */
function weakly(box, listener) {
  const reference = new WeakRef(box);
  return event => {
    const alive = reference.deref();
    if (alive) listener(alive, event);
  };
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

/** @implements {TrifectaSearchElement} */
export class TrifectaSearch extends HTMLElement {
  static formAssociated = true;
  static observedAttributes = [...SEARCH_ATTRIBUTES, 'id', 'required', 'required-text', 'suggest', 'value'];

  /** @type {TrifectaSearchElement['headers']} */
  headers = {};
  /** @type {TrifectaSearchElement['source']} */
  source = async (query, signal) => ({ items: (await this.#collection.read(this.#collection.urlFor(query), signal)).items });
  /** @type {TrifectaSearchElement['describe']} */
  describe = (item, items) => detailOf(this, item, items);

  #collection = new Collection(this);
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
  #note = element('div', { class: 'trifecta-note', 'aria-live': 'polite' });

  #built = false;
  #composing = false;
  #replacing = false;  // while the input fires the events of our own edit
  #isEditing = false;  // until the page has reacted to the visitor's edit
  #hasFailed = false;  // the popup shows an error
  /** @type {Set<string>} The input's attributes that mirror this element's state. */
  #mirrored = new Set();
  #wanted = false;  // from a search until the popup is dismissed
  #active = -1;
  /** @type {Item[]} */
  #items = [];
  #itemsQuery = '';  // which they are the results of
  /** @type {Item | null} The last choice, even if the text has changed since. Until it is looked up, its text is empty. */
  #chosen = null;
  #chosenText = '';  // as the input shows it, which drops line breaks
  /** @type {Item | null} Whose id the form has. */
  #sent = null;
  /** @type {Item | null} That of the attribute `value`. */
  #initial = null;
  /** @type {AbortController | null} The only request whose response may be shown. */
  #request = null;
  #retry = 0;

  get item() {
    if (this.#shown !== this.#sent) this.#publish();
    return this.#sent;
  }
  // Like the value of an input, it fires no event.
  set item(item) {
    if (item && (typeof item.id !== 'string' || typeof item.text !== 'string'))
      throw new TypeError('trifecta-search: item must be null, or have the strings id and text');
    // React sets null again after an edit has dropped the choice, and the typed text must stay.
    if (!item && !this.item) return;
    this.close();
    this.#setItem(item ?? null);
    this.#lookUp();
  }
  get value() { return this.item?.id ?? ''; }
  set value(id) {
    // React sets the property in place of the attribute, and resets a form after it is saved.
    if (Object.keys(this).some(key => key.startsWith('__reactProps'))) this.setAttribute('value', id ?? '');
    else this.#take(this.#itemOf(String(id ?? '')));
  }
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
    adoptStyle(this);
    whenParsed(this, () => {
      this.#build();
      this.#update();
      this.#lookUp();
      if (this.hasAttribute('expanded')) this.search();
    });
  }

  disconnectedCallback() { this.close(); }

  /** @param {string} name */
  attributeChangedCallback(name) {
    if (name === 'value') return this.#take(this.#initial = this.#itemOf(this.getAttribute('value') ?? ''));
    this.#update();
    if (['url', 'key', 'search-key'].includes(name)) this.#lookUp();
    if (this.#wanted) this.search();
  }

  /** @param {boolean} disabled By its attribute, or by a fieldset. */
  formDisabledCallback(disabled) {
    if (disabled) this.close();
    this.#update();
  }

  formResetCallback() {
    this.close();
    // React keeps the input's default text equal to its state, so only an event resets that.
    if (this.#initial && this.#initial.text !== this.#input.value) this.#replaceText(this.#initial);
    else this.#setChosen(this.#initial);
    this.#lookUp();
  }

  /**
   * After Back, the browser restores the form's value, so the input must show it again.
   * @param {unknown} state
   * @param {string} reason
   */
  formStateRestoreCallback(state, reason) {
    if (reason !== 'restore' || typeof state !== 'string') return;
    const saved = JSON.parse(state), restore = () => {
      this.#setItem('id' in saved ? saved : null, saved.text);
      this.#lookUp();
    };
    if (this.#built) restore();
    else document.addEventListener('DOMContentLoaded', restore);
  }

  async search() {
    const query = this.#query();
    if (query === null || this.#input.disabled || this.#input.readOnly) return this.close();
    this.#request?.abort();
    const request = this.#request = new AbortController();
    this.#wanted = true;
    this.#collection.locate(() => { if (this.#wanted) this.search(); });
    try {
      const { items, message } = [...query].length < Number(this.getAttribute('min-length') ?? 1)
        ? { items: [], message: '' } : await withTimeout(request, signal => this.source(query, signal),
          () => this.#show(this.#items, wording(this, 'waiting', 'Searching\u2026')));
      if (this.#request !== request) return;
      // Text that is still being composed, such as Pinyin, is not expected to match.
      if (this.#composing && !items.length) return;
      this.#itemsQuery = query;
      this.#show(items, message ?? (items.length || this.hasAttribute('suggest') ? '' : wording(this, 'no-results', 'No results')));
      emit(this, 'results', { query, items });
    } catch (error) {
      if (this.#request !== request) return;
      this.#show([], '');
      const message = reportFailure(this, error, 'error', 'Search is unavailable. Try again.');
      if (message) this.#show([], message);
      this.#hasFailed = !this.#popup.hidden;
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

  #build() {
    if (this.#built) return;
    this.#built = true;
    // A clone, or a page restored from its HTML, has the parts of another instance.
    this.querySelectorAll('.trifecta-label, .trifecta-input, .trifecta-popup, .trifecta-status, .trifecta-note')
      .forEach(part => part.remove());
    // A hidden input of the same name has held the id for the case that this script does not arrive.
    const stand = [...this.querySelectorAll('input')].find(one => one.type === 'hidden' && one.name === this.getAttribute('name'));
    stand?.removeAttribute('name');
    this.#input = this.querySelector('input:not([type=hidden])') ?? this.querySelector('textarea') ?? this.appendChild(this.#input);
    const input = /** @type {HTMLElement} */ (this.#input);
    this.#list.id = `${input.id || this.#id}-results`;
    for (const [name, value] of Object.entries({
      'aria-autocomplete': 'list', 'aria-controls': this.#list.id, autocomplete: 'off',
      ...input instanceof HTMLInputElement && { role: 'combobox' },  // ARIA has no multi-line combobox
      ...!this.hasAttribute('trigger') && { autocapitalize: 'none', spellcheck: 'false' },
    })) input.setAttribute(name, value);
    this.append(this.#popup, this.#status, this.#note);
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
      if (!this.item) this.search();
    });
    input.addEventListener('click', () => { if (!this.#wanted || this.hasAttribute('trigger')) this.search(); });
    input.addEventListener('blur', () => this.#hide());
    this.#popup.addEventListener('mousedown', event => event.preventDefault());  // keeps the focus
    this.#popup.addEventListener('click', event => event.preventDefault());  // is no click on a label around it
    this.addEventListener('click', event => { if (event.target === this) this.focus(); });  // as from a label
    this.#watchText();
    if (stand?.value && !this.hasAttribute('value')) this.#chosen ??= this.#initial = { id: stand.value, text: '' };
    // A text that the page has given the input stands for the id.
    if (this.#initial) this.#initial.text ||= this.#input.defaultValue;
    if (wasTypedIn(this.#input)) {
      this.#chosenText = this.#chosen?.text ?? '';
      this.#edited();
    } else if (this.#chosen) {
      this.#setItem(this.#chosen);
    }
  }

  /** A script changes the text without an event. */
  #watchText() {
    const input = this.#input, check = () => this.item;
    // React may have wrapped the property already.
    const { get, set } = Object.getOwnPropertyDescriptor(input, 'value') ?? Object(Object.getOwnPropertyDescriptor(Object.getPrototypeOf(input), 'value'));
    Object.defineProperty(input, 'value', { configurable: true, get, set(text) {
      set.call(this, text);
      check();
    } });
    new MutationObserver(check).observe(input, { attributeFilter: ['value'] });
    // Any other way, such as setRangeText, is noticed before the form is sent.
    for (const name of ['click', 'keydown']) this.getRootNode().addEventListener(name, weakly(this, box => box.item), true);
    this.getRootNode().addEventListener('formdata', weakly(this, (box, event) => box.#withdraw(/** @type {FormDataEvent} */ (event))), true);
  }

  /** @param {FormDataEvent} event */
  #withdraw({ target, formData }) {
    const id = this.#sent?.id, name = this.getAttribute('name');
    if (target !== this.#internals.form || id === undefined || !name || this.item) return;
    const values = formData.getAll(name), own = values.indexOf(id);
    formData.delete(name);
    values.forEach((value, i) => { if (i !== own) formData.append(name, value); });
  }

  /** The choice, if the input shows its text. */
  get #shown() { return !this.#built || this.#input.value === this.#chosenText && this.contains(this.#input) ? this.#chosen : null; }

  /** @param {string} id */
  #itemOf(id) { return !id ? null : id === this.item?.id ? this.item : { id, text: '' }; }

  /** @param {Item | null} item From a script. The form has it at once. */
  #take(item) {
    if (!this.#built) return this.#setChosen(item);
    // A framework empties the value after an edit has dropped the choice, and the typed text must stay.
    if (item === this.item && (item || this.#isEditing || !this.#input.value)) return;
    this.close();
    this.#writeText(item, '');
    // React ignores the events of a time in which it sets attributes.
    queueMicrotask(() => this.#edit(input => input.dispatchEvent(new Event('input', { bubbles: true }))));
    this.#lookUp();
  }

  /**
   * Fetches the text of a choice that has none. While that fails, the input shows the id, and the form can be sent.
   * @param {number} delay Before the next attempt.
   */
  async #lookUp(delay = RETRY_MS_MIN) {
    const item = this.#chosen;
    clearTimeout(this.#retry);
    if (!this.#built || !this.isConnected || !item || item.text) return;
    let note = '';
    try {
      item.text = (await this.#collection.itemWithId(item.id))?.text ?? item.id;
    } catch (error) {
      if (item !== this.#chosen || item.text) return;
      clearTimeout(this.#retry);
      this.#retry = setTimeout(() => this.#lookUp(Math.min(2 * delay, RETRY_MS_MAX)), delay);
      note = reportFailure(this, error, 'unnamed', 'The name cannot be shown right now. The choice is kept.');
    }
    if (item !== this.#chosen) return;
    const text = item.text || item.id;
    if (this.item !== item) this.#chosenText = text;
    else if (this.#input.value !== text) this.#replaceText(item, text);
    if (this.item === item && this.#note.textContent !== note) this.#note.textContent = note;
    this.#publish();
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
    // A choice that awaits its text is not shown yet.
    this.#internals.setValidity({ valueMissing: this.#sent ? !this.#chosenText : this.required },
      this.#sent && wording(this, 'waiting', 'Searching\u2026') || this.getAttribute('required-text') || 'Choose a result from the list.', this.contains(input) ? input : undefined);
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
    if (this.#replacing || this.#sent && this.#sent === this.#shown) return;
    this.#publish();
    this.#isEditing = true;
    setTimeout(() => { this.#isEditing = false; });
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
    } else if (event.key === 'Enter' && this.#hasFailed && !this.#input.name && !inline) {
      this.search();  // an input with a name submits its text instead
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
    this.#hasFailed = false;
    this.#list.replaceChildren(...items.map((item, i) => this.#option(item, i)));
    this.#list.ariaLabel = this.#input.labels?.[0]?.textContent || this.#input.ariaLabel || 'Results';
    this.#list.hidden = !items.length;
    this.#list.scrollTop = 0;
    this.#message.textContent = message;
    this.#message.hidden = !message;
    togglePopup(this.#popup, this, Boolean(items.length || message));
    if (this.#input instanceof HTMLInputElement) this.#input.ariaExpanded = String(items.length > 0);

    const count = wording(this, 'count', items.length === 1 ? '1 result' : '{count} results');
    const status = [items.length ? count.replace('{count}', String(items.length)) : '', message]
      .filter(Boolean).join('; ');
    if (this.#status.textContent !== status) this.#status.textContent = status;
  }

  /**
   * @param {Item} item
   * @param {number} index
   */
  #option(item, index) {
    const option = element('div', { id: `${this.#list.id}-${index}`, role: 'option', dir: 'auto' },
      element('span', { class: 'trifecta-text' }, ...highlighted(item)), ...notesOf(this, item, this.describe(item, this.#items)));
    const image = this.getAttribute('image');
    if (image) option.prepend(thumbnail(image, item));
    option.toggleAttribute('data-pinned', Boolean(item.pinned));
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
    this.#collection.reportClick(item);
    const query = this.#query();
    if (!this.hasAttribute('trigger')) this.#replaceText(item);
    else if (query !== null) this.#complete(query, item);
    if (!emit(this, 'select', item)) return;
    const link = linkTo(this.getAttribute('href') ?? '', item);
    if (link && inNewTab) window.open(link, '_blank', 'noopener');
    else if (link) location.assign(link);
    else if (this.hasAttribute('submit') || this.hasAttribute('suggest')) this.#input.form?.requestSubmit();
  }

  /**
   * @param {Item | null} item Null clears the input.
   * @param {string} text
   */
  #replaceText(item, text = item?.text ?? '') {
    this.#edit(input => {
      this.#writeText(item, text);
      input.dispatchEvent(new Event('input', { bubbles: true }));
    });
  }

  /**
   * @param {Item | null} item
   * @param {string} text
   */
  #writeText(item, text) {
    // React wraps the input's own setter, and ignores the events of a value that went through it.
    Reflect.set(Object.getPrototypeOf(this.#input), 'value', text, this.#input);
    this.#setChosen(item);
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

  /**
   * @param {Item | null} item
   * @param {string} text
   */
  #setItem(item, text = item?.text ?? '') {
    if (this.#built && this.#input.value !== text) this.#input.value = text;
    this.#setChosen(item);
  }

  /** @param {Item | null} item The input shows its text. */
  #setChosen(item) {
    this.#chosen = item;
    this.#chosenText = this.#input.value;
    this.#publish();
  }

  /** Gives the form the id of the choice, if the input shows it. */
  #publish() {
    const item = this.#sent = this.#shown;
    // Without a state, Back would bring up the attribute's item again.
    const state = item ?? (this.#initial && { text: this.#input.value });
    this.#internals.setFormValue(item?.id ?? null, state ? JSON.stringify(state) : null);
    if (!item || item.text) this.#note.textContent = '';
    this.#update();
  }
}

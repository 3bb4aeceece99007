// The collection chooser and the search box.
'use strict';

// The combobox with list autocomplete of the ARIA Authoring Practices. The focus stays in the input;
// the arrow keys move aria-activedescendant. `suggest` fills the list for the input's text, and
// `accept` is called when an option, or Escape, has replaced that text.
class Combobox {
  #active = -1;
  #choices = [];
  #running = null;

  constructor(input, optionId, { suggest, accept, submit }) {
    Object.assign(this, { input, optionId, accept, list: $(input.getAttribute('aria-controls')) });
    input.addEventListener('input', () => suggest());
    input.addEventListener('blur', () => this.close());
    input.addEventListener('keydown', event => {
      if (event.isComposing) return;
      const open = !this.list.hidden;
      if (event.key === 'ArrowDown') { if (open) this.#mark(this.#active + 1); else suggest(); }
      else if (event.key === 'ArrowUp') { if (open) this.#mark(Math.max(this.#active, 0) - 1); }
      else if (event.key === 'Escape') { if (open) this.close(); else this.#choose(''); }
      else return;
      event.preventDefault();
    });
    input.form.addEventListener('submit', event => {
      event.preventDefault();
      if (this.#active >= 0) this.#choose(this.#choices[this.#active].value); else submit();
    });
  }

  // Aborts the previous request, and returns the signal for the next one.
  restart() {
    this.#running?.abort();
    this.#running = new AbortController();
    return this.#running.signal;
  }

  // Each choice is { value, label, note }. `remark` is a last line that cannot be chosen.
  show(choices, remark = '') {
    this.close();
    this.#choices = choices;
    this.list.replaceChildren(...choices.map(({ value, label = value, note }, i) => {
      const option = make('li', { id: `${this.optionId}-${i}`, role: 'option', 'aria-selected': 'false' },
        make('span', {}, label));
      if (note) option.append(make('span', { class: 'weight' }, note));
      option.addEventListener('mousedown', event => { event.preventDefault(); this.#choose(value); });
      return option;
    }));
    if (remark) this.list.append(make('li', { role: 'option', 'aria-disabled': 'true' }, make('span', {}, remark)));
    this.list.hidden = !this.list.children.length || document.activeElement !== this.input;
    this.input.setAttribute('aria-expanded', String(!this.list.hidden));
  }

  close() {
    this.list.hidden = true;
    this.#active = -1;
    this.input.setAttribute('aria-expanded', 'false');
    this.input.removeAttribute('aria-activedescendant');
  }

  #mark(index) {
    const options = this.list.children, count = this.#choices.length;
    if (!count) return;
    options[this.#active]?.setAttribute('aria-selected', 'false');
    this.#active = (index + count) % count;
    const option = options[this.#active];
    option.setAttribute('aria-selected', 'true');
    option.scrollIntoView({ block: 'nearest' });
    this.input.setAttribute('aria-activedescendant', option.id);
  }

  #choose(value) {
    this.input.value = value;
    this.close();
    this.accept();
  }
}

// --- Collections ---

const NAME = /^[a-z0-9][a-z0-9_.-]{0,47}$/;
const NAME_RULE = 'a collection name is 1 to 48 characters of a-z0-9_.- and begins with a letter or digit';
const NAMES_LISTED = 10;

let collection = '';  // the one that is searched; '' is the default collection
let sizing = null;    // the request for its size, while one is in progress

const chooser = new Combobox($('collection'), 'collection',
  { suggest: listCollections, accept: useCollection, submit: useCollection });
const typedName = () => chooser.input.value.trim().toLowerCase();

// The name is checked here because the browser would resolve ".." to the default collection's routes.
function collectionPath() {
  if (collection && !NAME.test(collection)) throw new Error(NAME_RULE);
  return collection ? 'api/v1/collections/' + collection : 'api/v1';
}

// During an upgrade, a load balancer may pass a request to a node that lacks these routes.
const messageOf = error => error.code === 'not_found'
  ? 'collections are unavailable until every node is upgraded' : error.message;

async function listCollections() {
  const signal = chooser.restart(), prefix = typedName();
  if (prefix && !NAME.test(prefix)) return chooser.show([], NAME_RULE);
  const choices = prefix ? [] : [{ value: '', label: chooser.input.placeholder }];
  try {
    const { collections, next } = await ask(`api/v1/collections?limit=${NAMES_LISTED}&q=${prefix}`, signal);
    choices.push(...collections.map(({ name, type }) => ({ value: name, note: type === 'words' ? '' : type })));
    chooser.show(choices, next ? 'type to find more' : choices.length ? '' : 'no name begins with this');
  } catch (error) {
    if (error.name !== 'AbortError') chooser.show(choices, messageOf(error));
  }
}

async function showSize() {
  sizing?.abort();
  const request = sizing = new AbortController();
  try {
    const { count, type } = await ask(collectionPath() + (collection ? '' : '/count'), request.signal);
    write($('collection-size'),
      `${several(count, type === 'items' ? 'item' : 'word')} in ${collection || 'the default collection'}`);
  } catch (error) {
    if (error.name !== 'AbortError') write($('collection-size'), messageOf(error));
  }
  if (sizing === request) sizing = null;
}

// Switches to the collection in the input, and keeps its name in the URL for reloads and links.
function useCollection() {
  chooser.restart();
  chooser.close();
  chooser.input.value = typedName();
  if (chooser.input.value === collection) return;
  collection = chooser.input.value;
  history.replaceState(null, '', location.pathname + location.search +
    (collection ? '#' + new URLSearchParams({ collection }) : ''));
  write($('collection-size'), '');
  write($('found'), '');
  showSize();
  search({ silently: true });
}

function followUrl() {
  chooser.input.value = new URLSearchParams(location.hash.slice(1)).get('collection') ?? '';
  useCollection();
}

// --- Words ---

const box = new Combobox($('search'), 'word',
  { suggest: search, accept: () => search({ silently: true }), submit: search });

// `count` words begin with the exact text. If none does, the list has similar ones.
function countText(count, words) {
  return count ? several(count, 'word') : words.length ? 'none; closest matches:' : 'none';
}

// `silently`: only shows the count; the list stays closed.
async function search({ silently = false } = {}) {
  const signal = box.restart(), text = box.input.value;
  pointTo(text, collection);
  if (!text) {
    box.close();
    write($('found'), '');
    return;
  }
  const query = encodeURIComponent(text);
  try {
    const [{ results, weights }, { count }] = await Promise.all([
      ask(`${collectionPath()}/search?fold=true&typos=auto&weights=true&q=${query}`, signal),
      ask(`${collectionPath()}/count?q=${query}`, signal)]);
    if (!silently) box.show(results.map((value, i) => ({ value, note: weights[i] ? number(weights[i]) : '' })));
    write($('found'), countText(count, results));
  } catch (error) {
    if (error.name === 'AbortError') return;
    box.close();
    write($('found'), messageOf(error));
  }
}

chooser.input.addEventListener('click', listCollections);
chooser.input.addEventListener('blur', useCollection);
document.addEventListener('refreshed', () => { if (!sizing) showSize(); });
window.addEventListener('hashchange', followUrl);
$('collection-form').hidden = false;
followUrl();
if (cluster) showSize();  // the first refresh may finish before this script runs

// The views of a collection: which panels they have, when those are refreshed, and what leads from one to another.
import { change, failure, pathOf, token } from './api.js';
import { BlocksPanel } from './blocks.js';
import { ColumnsPanel } from './columns_panel.js';
import { $, field, make, onSubmit, report, showList } from './dom.js';
import { keepDraft, unsavedDrafts } from './draft.js';
import { watchDropForm } from './drop_form.js';
import { ItemsPanel } from './items_panel.js';
import { dress, lookOf, sampleOf } from './look.js';
import { OptionsPanel } from './options_panel.js';
import { PinsPanel } from './pins.js';
import { QueriesPanel } from './queries.js';
import { RecordPanel } from './record.js';
import { ResultsView } from './results_view.js';
import { SitePanel } from './site_panel.js';
import { SuggestionsPanel } from './suggestions.js';
import { SynonymsPanel } from './synonyms.js';
import { addressOf, go, place } from './views.js';
import { WordsPanel } from './words_panel.js';
/** @import { Collection } from './api.js' */
/** @import { Item } from '../elements/trifecta-search.d.ts' */

// Synonyms, pins and blocks change less often than the queries, and cost more to read.
const LISTS_MS = 30_000;

export class CollectionPage {
  /** @type {Collection | null} */
  #collection = null;
  #listsDue = 0;
  #listsToken = '';
  #entered = '';  // what the panels of the present view were opened for
  #entries = 0;   // only the last one opens them
  #record = new RecordPanel();
  #blocks = new BlocksPanel();
  #results = new ResultsView(item => this.choose(item, field('search').value, true));
  #columns = new ColumnsPanel();
  #options = new OptionsPanel();
  #site = new SitePanel();
  #suggestions = new SuggestionsPanel();
  #items = new ItemsPanel(item => this.choose(item, '', true));
  #words = new WordsPanel(word => this.choose(word, '', true));
  #synonyms;
  #pins;
  #queries;

  /**
   * @param {(query: string) => void} tryQuery Puts it into the search box.
   * @param {(name: string) => void} onDropped
   */
  constructor(tryQuery, onDropped) {
    watchDropForm(onDropped);
    this.#synonyms = new SynonymsPanel(tryQuery);
    this.#pins = new PinsPanel(tryQuery);
    this.#queries = new QueriesPanel(tryQuery, { 'Add synonym': query => this.#synonyms.start(query), 'Add pin': query => this.#pins.start(query) });
    onSubmit('pin-form', () => this.#pinChosen());
    $('block-chosen').addEventListener('click', () => {
      const { item } = this.#record;
      if (item) this.#blocks.set(item.id, item.text, !this.#record.isBlocked, $('record-status'));
    });
    $('use-relevance').addEventListener('click', () => this.#useRelevance());
    document.addEventListener('changed', () => this.#followChange());
    window.addEventListener('beforeunload', event => { if (unsavedDrafts().length) event.preventDefault(); });
  }

  /** @param {Collection | null} collection As it was just read. The default collection has an empty name. */
  show(collection) {
    if (collection?.name !== this.#collection?.name || token !== this.#listsToken) {
      this.#listsDue = 0;
      report($('ranking-status'), '');
    }
    this.#collection = collection;
    const isNamed = Boolean(collection?.name), hasItems = collection?.type === 'items', isLog = Boolean(collection?.is_query_log);
    showList($('unsaved'), unsavedDrafts().map(([name, list]) => [name, list, list === 'roles' ? 'data' : 'tuning'])
      .filter(([name, , view]) => name !== collection?.name || place.view !== view).map(([name, list, view]) =>
        make('li', {}, `The ${list.replace('-', ' ')} of `, make('a', { href: addressOf(name, view) }, name), ' have unsaved changes.')));
    for (const [id, isShown] of Object.entries({
      tuning: collection, 'drop-collection': isNamed, items: hasItems, words: collection?.type === 'words', settings: hasItems && !isLog,
      options: hasItems && !isLog, site: isNamed && !isLog, 'no-site': isLog, synonyms: hasItems, pins: hasItems, 'pin-form': hasItems, suggestions: hasItems,
      'ranking-note': hasItems && collection.ranking !== 'relevance', queries: isNamed && !isLog,  // a log cannot have a log
    })) $(id).hidden = !isShown;
    $('view-data').classList.toggle('filled', Boolean(collection?.count));
    this.#enterView();
    if (!collection) return;
    if (place.view === 'tuning' && isNamed) {
      this.#queries.open(collection);
      this.#options.open(collection);
    }
    if (performance.now() >= this.#listsDue) this.#refreshLists();
  }

  /** @param {string} name Of a collection after a load, whose file may have brought other roles. */
  startOver(name) {
    this.#entered = '';
    keepDraft(name, 'roles', null);
  }

  /**
   * @param {Item} item
   * @param {string} query That found it.
   */
  choose(item, query, takesFocus = false) {
    field('pin-query').value = query.trim();
    report($('record-status'), '');
    if (this.#collection) this.#record.open(item, this.#collection, takesFocus);
  }

  clearChoice() { this.#record.close(); }

  async #enterView() {
    const collection = this.#collection, { view } = place;
    // The editor of the columns follows their changes by itself.
    const entered = JSON.stringify([view, token, collection?.name, collection?.count === 0, view !== 'data' && [collection?.fields, collection?.clicks]]);
    if (entered === this.#entered) return;
    this.#entered = entered;
    const entry = ++this.#entries;
    if (view !== 'search' || collection?.type !== 'items') this.#results.close();
    $('record-in-' + (view === 'data' ? collection?.type ?? 'items' : 'search')).append($('record'));
    if (!collection) return;
    this.#openEntries(collection);
    if (view === 'data' && !$('settings').hidden) this.#columns.open(collection.name);
    if (view !== 'search' && view !== 'install') return;
    const sample = collection.type === 'items' ? await sampleOf(collection.name) : [], look = lookOf(sample, collection.fields);
    if (entry !== this.#entries) return;
    if (view === 'install' && !$('site').hidden) this.#site.open(collection, sample, look);
    if (view === 'search') dress($('search-box'), look);
    if (view === 'search' && collection.type === 'items') this.#results.open(collection, sample, look);
  }

  /** @param {Collection} collection */
  #openEntries({ name, type }) {
    if (place.view === 'data') (type === 'items' ? this.#items : this.#words).open(name);
    if (place.view === 'tuning' && type === 'items') this.#suggestions.open(name);
  }

  #followChange() {
    if (!this.#collection) return;
    this.#openEntries(this.#collection);
    this.#record.refresh(this.#collection);
    this.#results.refresh();
    this.#blocks.open(this.#collection);
  }

  #refreshLists() {
    if (!this.#collection) return;
    this.#listsDue = performance.now() + LISTS_MS;
    this.#listsToken = token;
    this.#blocks.open(this.#collection);
    if (this.#collection.type !== 'items') return;
    this.#synonyms.open(this.#collection.name);
    this.#pins.open(this.#collection.name);
  }

  #pinChosen() {
    const { item } = this.#record;
    report($('record-status'), '');
    try {
      if (!item) return;
      this.#pins.add(field('pin-query').value.trim(), item);
      go('tuning');
      this.#pins.focus();
    } catch (error) {
      report($('record-status'), failure('cannot pin', error));
    }
  }

  async #useRelevance() {
    if (!this.#collection) return;
    try {
      const changed = await change('PATCH', pathOf(this.#collection.name), { ranking: 'relevance' });
      if (changed.name !== this.#collection?.name) return;
      if (document.activeElement === $('use-relevance')) $('synonyms-title').focus();
      this.show({ ...this.#collection, ...changed });
    } catch (error) {
      report($('ranking-status'), failure('cannot change the ranking', error));
    }
  }
}

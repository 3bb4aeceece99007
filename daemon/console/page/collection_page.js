// The views of a collection: which panels they have, when those are refreshed, and what leads from one to another.
import { change, failure, pathOf, token } from './api.js';
import { BlocksPanel } from './blocks.js';
import { ColumnsPanel } from './columns_panel.js';
import { $, field, make, onSubmit, report, showList } from './dom.js';
import { unsavedDrafts } from './draft.js';
import { ItemsPanel } from './items_panel.js';
import { dress, lookOf, sampleOf } from './look.js';
import { OptionsPanel } from './options_panel.js';
import { PinsPanel } from './pins.js';
import { QueriesPanel } from './queries.js';
import { RecordPanel } from './record.js';
import { ResultsView } from './results_view.js';
import { SitePanel } from './site_panel.js';
import { SynonymsPanel } from './synonyms.js';
import { addressOf, go, place } from './views.js';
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
  #blocks = new BlocksPanel(() => this.#refreshLists());
  #results = new ResultsView(item => this.choose(item, field('search').value, true));
  #columns = new ColumnsPanel();
  #options = new OptionsPanel();
  #site = new SitePanel();
  #items;
  #synonyms;
  #pins;
  #queries;

  /**
   * @param {(query: string) => void} tryQuery Puts it into the search box.
   * @param {(name: string) => void} onDropped
   */
  constructor(tryQuery, onDropped) {
    this.#items = new ItemsPanel(item => this.choose(item, '', true), onDropped);
    this.#synonyms = new SynonymsPanel(tryQuery);
    this.#pins = new PinsPanel(tryQuery);
    this.#queries = new QueriesPanel(tryQuery, query => this.#synonyms.start(query));
    onSubmit('pin-form', () => this.#pinChosen());
    $('block-chosen').addEventListener('click', () => {
      const { item } = this.#record;
      if (item) this.#blocks.set(item.id, item.text, true, $('record-status'));
    });
    $('use-relevance').addEventListener('click', () => this.#useRelevance());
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
    showList($('unsaved'), unsavedDrafts().filter(([name]) => name !== collection?.name || place.view !== 'tuning').map(([name, list]) =>
      make('li', {}, `The ${list} of `, make('a', { href: addressOf(name, 'tuning') }, name), ' have unsaved changes.')));
    for (const [id, isShown] of Object.entries({
      tuning: isNamed, 'record-actions': isNamed, 'drop-collection': isNamed, items: isNamed || Boolean(collection?.count), settings: hasItems && !isLog,
      options: hasItems && !isLog, site: isNamed && !isLog, 'no-site': isLog, synonyms: hasItems, pins: hasItems, 'pin-form': hasItems,
      'ranking-note': hasItems && collection.ranking !== 'relevance', queries: !isLog,  // a log cannot have a log
    })) $(id).hidden = !isShown;
    $('view-data').classList.toggle('filled', Boolean(collection?.count));
    this.#enterView();
    if (!collection?.name) return;
    if (place.view === 'tuning') {
      this.#queries.open(collection);
      this.#options.open(collection);
    }
    if (performance.now() >= this.#listsDue) this.#refreshLists();
  }

  // After a load, whose file may have brought other roles.
  startOver() {
    this.#entered = '';
    this.#columns.forget();
  }

  /**
   * @param {Item} item
   * @param {string} query That found it.
   */
  choose(item, query, takesFocus = false) {
    field('pin-query').value = query.trim();
    report($('record-status'), '');
    this.#record.open(item, this.#collection?.name ?? '', this.#collection?.type !== 'items', takesFocus);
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
    if (view === 'search' || view === 'data') $('record-in-' + view).append($('record'));
    if (!collection) return;
    if (view === 'data' && !$('items').hidden) this.#items.open(collection);
    if (view === 'data' && !$('settings').hidden) this.#columns.open(collection.name);
    if (view !== 'search' && view !== 'install') return;
    const sample = collection.type === 'items' ? await sampleOf(collection.name) : [], look = lookOf(sample);
    if (entry !== this.#entries) return;
    if (view === 'install' && !$('site').hidden) this.#site.open(collection, sample, look);
    if (view === 'search') dress($('search-box'), look);
    if (view === 'search' && collection.type === 'items') this.#results.open(collection, sample, look);
  }

  #refreshLists() {
    if (!this.#collection?.name) return;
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

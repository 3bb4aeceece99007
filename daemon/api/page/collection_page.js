// The page of a named collection: which panels it has, when they are refreshed, and what leads from one to another.
import { change, failure, pathOf, token } from './api.js';
import { BlocksPanel } from './blocks.js';
import { $, field, make, onSubmit, report, showList, write } from './dom.js';
import { unsavedDrafts } from './draft.js';
import { PinsPanel } from './pins.js';
import { QueriesPanel } from './queries.js';
import { RecordPanel } from './record.js';
import { SettingsPanel } from './settings_panel.js';
import { SitePanel } from './site_panel.js';
import { SynonymsPanel } from './synonyms.js';
/** @import { Collection } from './api.js' */
/** @import { Item } from './trifecta-search.d.ts' */

// Synonyms, pins and blocks change less often than the queries, and cost more to read.
const LISTS_MS = 30_000;

export class CollectionPage {
  /** @type {Collection | null} */
  #collection = null;
  #listsDue = 0;
  #listsToken = '';
  #record = new RecordPanel();
  #blocks = new BlocksPanel(() => this.#refreshLists());
  #site = new SitePanel();
  #settings;
  #synonyms;
  #pins;
  #queries;

  /**
   * @param {(query: string) => void} tryQuery Puts it into the search box.
   * @param {() => void} searchAgain
   */
  constructor(tryQuery, searchAgain) {
    this.#settings = new SettingsPanel(searchAgain);
    for (const id of ['settings', 'site']) $('open-' + id).addEventListener('click', () => this.#showPanel($(id).hidden ? id : ''));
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

  /** @param {Collection | null} collection As it was just read; null hides the page. */
  show(collection) {
    if (collection?.name !== this.#collection?.name || token !== this.#listsToken) {
      this.#listsDue = 0;
      report($('ranking-status'), '');
    }
    if (collection?.name !== this.#collection?.name) this.closePanels();
    this.#collection = collection;
    $('open-settings').hidden = collection?.type !== 'items' || Boolean(collection.is_query_log);
    $('open-site').hidden = !collection || Boolean(collection.is_query_log);
    if (collection) this.#site.open(collection);
    showList($('unsaved'), unsavedDrafts().filter(([name]) => name !== collection?.name).map(([name, list]) =>
      make('li', {}, `The ${list} of `, make('a', { href: '#collection=' + name }, name), ' have unsaved changes.')));
    $('tuning').hidden = $('record-actions').hidden = !collection;
    if (!collection) return;
    write($('tuning-title'), 'Improve the results of ' + collection.name);
    const isWords = collection.type !== 'items';
    $('synonyms').hidden = $('pins').hidden = $('pin-form').hidden = isWords;
    $('ranking-note').hidden = isWords || collection.ranking === 'relevance';
    $('queries').hidden = Boolean(collection.is_query_log);  // a log cannot have a log
    this.#queries.open(collection);
    if (performance.now() >= this.#listsDue) this.#refreshLists();
  }

  /**
   * @param {Item} item
   * @param {string} query That found it.
   */
  choose(item, query) {
    field('pin-query').value = query.trim();
    report($('record-status'), '');
    this.#record.open(item, this.#collection?.name ?? '', this.#collection?.type !== 'items');
  }

  clearChoice() { this.#record.close(); }

  closePanels() { this.#showPanel(''); }

  /** @param {string} shown Its id, or nothing. */
  #showPanel(shown) {
    for (const id of ['settings', 'site']) {
      $(id).hidden = id !== shown;
      $('open-' + id).ariaExpanded = String(id === shown);
    }
    if (shown === 'settings' && this.#collection) this.#settings.open(this.#collection.name);
    else this.#settings.close();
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
    report($('record-status'), '');
    try {
      if (this.#record.item) this.#pins.add(field('pin-query').value.trim(), this.#record.item);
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
      this.show(changed);
    } catch (error) {
      report($('ranking-status'), failure('cannot change the ranking', error));
    }
  }
}

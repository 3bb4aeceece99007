// What visitors search for in a collection and what they miss, from its query log.
import { ask, change, codeOf, failure, pathOf } from './api.js';
import { $, field, make, number, onSubmit, quoted, report, rowButton, showList, write } from './dom.js';
/** @import { Collection } from './api.js' */
/** @import { Item } from '../elements/trifecta-search.d.ts' */

const QUERIES_SHOWN = 10, QUERIES_UNFOLDED = 100;
const MISS_KINDS = new Map([['result=none', 'no results'], ['result=partial', 'partial match'], ['result=corrected', 'corrected']]);

export class QueriesPanel {
  /** @type {Collection} */
  #collection = { name: '', type: 'words' };
  #reads = 0;  // only the last one is shown
  #limit = QUERIES_SHOWN;
  #tryQuery;
  #remedies;

  /**
   * @param {(query: string) => void} tryQuery
   * @param {Record<string, (query: string) => void>} remedies For a missed query, by the texts of their buttons.
   */
  constructor(tryQuery, remedies) {
    this.#tryQuery = tryQuery;
    this.#remedies = remedies;
    onSubmit('log-form', () => this.#setLog(field('log-name').value.trim().toLowerCase()));
    $('log-off').addEventListener('click', () => this.#setLog(null));
    $('more-queries').addEventListener('click', () => {
      this.#limit = this.#limit === QUERIES_SHOWN ? QUERIES_UNFOLDED : QUERIES_SHOWN;
      this.open(this.#collection);
    });
  }

  /** @param {Collection} collection */
  async open(collection) {
    const { name, query_log: log } = collection, read = ++this.#reads;
    if (name !== this.#collection.name) {
      field('log-name').value = log ?? name.slice(0, 40) + '-queries';
      report($('log-status'), '');
    }
    if (name !== this.#collection.name || log !== this.#collection.query_log) {
      $('query-lists').hidden = $('more-queries').hidden = true;
      report($('log-state'), log ? '' : 'Turn on the log to see what visitors search for, and what they miss.');
    }
    this.#collection = collection;
    $('log-form').hidden = Boolean(log);
    $('log-off').hidden = !log;
    if (!log) return;
    const path = `${pathOf(log)}/search?q=&limit=${Math.min(this.#limit + 1, QUERIES_UNFOLDED)}`;
    try {
      const [top, missed] = await Promise.all([ask(path), ask([path, ...MISS_KINDS.keys()].join('&tag='))]);
      if (read !== this.#reads) return;
      showList($('top-queries'), this.#rows(top.items, false));
      showList($('missed-queries'), this.#rows(missed.items, true));
      $('query-lists').hidden = false;
      $('more-queries').hidden = top.items.length <= QUERIES_SHOWN;
      write($('more-queries'), this.#limit === QUERIES_SHOWN ? 'Show more' : 'Show fewer');
      report($('log-state'), `Logged in ${log}. A visitor counts once a minute. Choose a query to try it.`);
    } catch (error) {
      if (read !== this.#reads) return;
      const cause = codeOf(error) === 'token_out_of_scope' ? 'this token has no access to it; ask for one that may read it'
        : codeOf(error) === 'collection_not_found' ? 'it was dropped; turn the log off and on again' : '';
      if (cause) $('query-lists').hidden = $('more-queries').hidden = true;
      report($('log-state'), failure(`cannot read the log ${log}`, cause ? new Error(cause) : error));
    }
  }

  /**
   * @param {Item[]} queries
   * @param {boolean} areMisses
   */
  #rows(queries, areMisses) {
    if (!queries.length) return [make('li', { class: 'hint' }, 'None yet. A search appears here within 15 seconds.')];
    return queries.slice(0, this.#limit).map(({ text, weight = 0, tags = [] }) => make('li', { class: 'row' },
      make('span', { class: 'visitors' }, number(weight)),
      make('span', { class: 'main' },
        rowButton(text, 'Try ' + quoted(text), () => this.#tryQuery(text), { class: 'link', dir: 'auto' }), ' ',
        ...[...MISS_KINDS].filter(([tag]) => tags.includes(tag))
          .map(([tag, kind]) => make('span', { class: 'badge', 'data-tag': tag }, kind))),
      ...areMisses && this.#collection.type === 'items'
        ? [make('span', { class: 'remedies' }, ...Object.entries(this.#remedies).map(([label, act]) => rowButton(label, `${label} for ${quoted(text)}`, () => act(text))))] : []));
  }

  /** @param {string | null} log */
  async #setLog(log) {
    const { name } = this.#collection, state = log === null ? 'off' : 'on', pressed = document.activeElement;
    report($('log-status'), `Turning the log ${state}\u2026`);
    const changed = await change('PATCH', pathOf(name), { query_log: log })
      .catch(error => failure(`cannot turn the log ${state}`, error));
    if (name !== this.#collection.name) return;
    report($('log-status'), changed instanceof Error ? changed : '');
    if (changed instanceof Error) return;
    if ([pressed, document.body].includes(document.activeElement)) $('queries-title').focus();
    this.open(changed);
  }
}

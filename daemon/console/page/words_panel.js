// The words of a collection in byte order, all at once or one level of paths at a time. Each can be weighted or deleted.
import { announceChange, ask, change, failure, pathOf, queryOf, readExactly } from './api.js';
import { $, field, make, number, onSubmit, quoted, report, rowButton, showList } from './dom.js';
import { Pager } from './pager.js';
/** @import { Item } from '../elements/trifecta-search.d.ts' */

const WORDS_PER_PAGE = 15;

export class WordsPanel {
  #collection = '';
  #reading = new AbortController();
  #pager = new Pager($('word-pages'), () => this.#read());
  /** @type {(() => void) | null} Restores the word that was deleted last. */
  #undo = null;
  #prefix = field('word-filter');
  #delimiter = field('word-delimiter');
  #onChoose;

  /** @param {(word: Item) => void} onChoose */
  constructor(onChoose) {
    this.#onChoose = onChoose;
    for (const input of [this.#prefix, this.#delimiter]) input.addEventListener('input', () => this.#walkTo(this.#prefix.value));
    $('word-up').addEventListener('click', () => {
      const { value: path } = this.#prefix, { value: delimiter } = this.#delimiter, end = path.slice(0, -1).lastIndexOf(delimiter);
      this.#walkTo(end < 0 ? '' : path.slice(0, end + delimiter.length));
    });
    $('word-undo').addEventListener('click', () => this.#undo?.());
    onSubmit('word-form', () => this.#add());
  }

  /** @param {string} collection */
  open(collection) {
    if (collection !== this.#collection) {
      this.#prefix.value = '';
      this.#pager.reset();
      $('word-rows').replaceChildren();
      this.#say('');
    }
    this.#collection = collection;
    this.#read();
  }

  /** @param {string} prefix */
  #walkTo(prefix) {
    if (this.#prefix.value !== prefix) this.#prefix.value = prefix;
    this.#pager.reset();
    this.#read();
  }

  async #read() {
    this.#reading.abort();
    const { signal } = this.#reading = new AbortController(), { value: prefix } = this.#prefix, { value: delimiter } = this.#delimiter;
    const { results = [], weights = [], next = null, problem } = await ask(`${pathOf(this.#collection)}/search?q=${encodeURIComponent(prefix)}&` +
      queryOf({ order: 'asc', limit: String(WORDS_PER_PAGE), weights: 'true', log: 'false', delimiter, after: this.#pager.after }), signal)
      .catch(error => ({ problem: failure('cannot list the words', error) }));
    if (signal.aborted) return;
    showList($('word-rows'), results.map((/** @type {string} */ word, /** @type {number} */ i) =>
      delimiter && word.length > prefix.length && word.endsWith(delimiter) ? this.#rowOfLevel(word, weights[i]) : this.#rowOfWord(word, weights[i])));
    $('word-table').hidden = !results.length;
    $('word-up').hidden = !delimiter;
    $('word-up').ariaDisabled = String(!prefix);
    this.#pager.show(next);
    report($('words-status'), problem ?? (results.length ? '' : prefix ? 'Nothing begins with this.' : 'Nothing is stored yet.'));
  }

  /**
   * @param {string} path
   * @param {number} weight Of its heaviest word.
   */
  #rowOfLevel(path, weight) {
    return make('tr', { class: 'level' }, make('th', { scope: 'row' }, rowButton(path, 'Open ' + path, () => this.#walkTo(path), { class: 'link', dir: 'auto' })),
      make('td', { class: 'number' }, (weight ? 'up to ' : '') + number(weight)), make('td', {}));
  }

  /**
   * @param {string} word
   * @param {number} weight
   */
  #rowOfWord(word, weight) {
    const input = /** @type {HTMLInputElement} */ (make('input', { type: 'number', min: '0', required: '', value: String(weight), 'aria-label': 'Weight of ' + word }));
    input.addEventListener('change', async () => {
      if (!input.checkValidity()) return this.#say(new Error(`The word ${quoted(word)} keeps its weight; enter a whole number from 0`));
      const given = input.valueAsNumber;
      if (!await this.#write('change', word, path => change('PATCH', path, { weight: given }), `The word ${quoted(word)} has the weight ${number(given)}.`)) input.value = input.defaultValue;
    });
    return make('tr', {}, make('th', { scope: 'row' }, rowButton(word, 'Show ' + word, () => this.#onChoose({ id: word, text: word, weight }), { class: 'link', dir: 'auto' })),
      make('td', { class: 'number' }, input), make('td', {}, rowButton('Delete', 'Delete ' + word, () => this.#delete(word))));
  }

  async #add() {
    const word = field('new-word').value.trim(), weight = field('new-weight').value, path = pathOf(this.#collection) + '/words';
    const added = await this.#write('add', word, () => change('POST', path, { word, ...weight && { weight: Number(weight) } }), `Added ${quoted(word)}.`);
    if (added?.blocked) return this.#say(new Error(`The word ${quoted(word)} is blocked, so no search finds it; unblock it under Tuning`));
    if (added?.created === false) this.#say(`The word ${quoted(word)} was stored already${weight ? `, and now has the weight ${number(Number(weight))}` : ''}.`);
    if (!added || field('new-word').value.trim() !== word) return;
    field('new-word').value = field('new-weight').value = '';
    if ($('word-form').contains(document.activeElement)) $('new-word').focus();
  }

  /** @param {string} word */
  async #delete(word) {
    const words = pathOf(this.#collection) + '/words';
    const former = await this.#write('delete', word, async path => {
      const stored = await readExactly(path);
      return change('DELETE', path, undefined).then(() => stored);
    }, `Deleted ${quoted(word)}.`);
    if (!former) return;
    $('word-undo').hidden = false;
    this.#undo = () => {
      $('words-title').focus();
      this.#write('restore', word, () => change('POST', words, former), `Restored ${quoted(word)}.`);
    };
  }

  /**
   * Resolves with the response, or with null after a failure or once another collection is shown.
   * @param {string} verb
   * @param {string} word
   * @param {(path: string) => Promise<any>} request Gets the path of the word.
   * @param {string} success
   */
  async #write(verb, word, request, success) {
    const collection = this.#collection;
    const response = await request(`${pathOf(collection)}/words?word=${encodeURIComponent(word)}`).catch(error => failure(`cannot ${verb} ${quoted(word)}`, error));
    if (collection !== this.#collection) return null;
    this.#say(response instanceof Error ? response : success);
    announceChange();
    return response instanceof Error ? null : response;
  }

  /** @param {string | Error} outcome */
  #say(outcome) {
    report($('word-status'), outcome);
    $('word-undo').hidden = true;
  }
}

// A list that the node stores as a whole, such as a collection's synonyms, with the edits that are not saved yet.
import { announceChange, ask, change, failure, pathOf } from './api.js';

/**
 * @template Entry
 * @typedef {object} ListFormat
 * @property {string} name Of the route. The member of its document has _ in place of -.
 * @property {(stored: any[]) => Entry[]} decode
 * @property {(entries: Entry[]) => unknown[]} encode Throws if an entry is invalid.
 * @property {(entry: Entry) => string} describe
 * @property {(base: Entry[], mine: Entry[], theirs: Entry[]) => Entry[]} merge
 */

/** @type {(a: unknown, b: unknown) => boolean} */
const isSame = (a, b) => JSON.stringify(a) === JSON.stringify(b);

/** @type {(list: string[], others: string[]) => string[]} */
export const without = (list, others) => {
  const excluded = new Set(others);
  return list.filter(entry => !excluded.has(entry));
};

/**
 * Applies their additions and removals to my list.
 * @type {ListFormat<string>['merge']}
 */
export const mergeLists = (base, mine, theirs) => isSame(base, mine) ? theirs
  : [...without(mine, without(base, theirs)), ...without(theirs, [...base, ...mine])];

/** The collection and the list of each draft in this tab that has unsaved edits. */
export const unsavedDrafts = () =>
  Object.keys(sessionStorage).filter(key => key.startsWith('draft/')).sort().map(key => key.split('/').slice(1));

/** @type {Map<string, Draft<any>>} By collection and list. A save goes on while another collection is shown. */
const drafts = new Map();

/** @type {(collection: string, name: string) => any} The unsaved edits, or null. */
export const readDraft = (collection, name) => JSON.parse(sessionStorage.getItem(`draft/${collection}/${name}`) ?? 'null');

/**
 * Returns false if the browser's storage is full.
 * @param {string} collection
 * @param {string} name
 * @param {object | null} edits
 */
export function keepDraft(collection, name, edits) {
  sessionStorage.removeItem(`draft/${collection}/${name}`);
  try {
    if (edits) sessionStorage.setItem(`draft/${collection}/${name}`, JSON.stringify(edits));
    return true;
  } catch {
    return false;
  }
}

/** @param {string} collection It is gone, and another one of its name has nothing to do with it. */
export function forgetDrafts(collection) {
  for (const [owner, name] of unsavedDrafts()) if (owner === collection) keepDraft(owner, name, null);
  for (const key of drafts.keys()) if (key.startsWith(collection + '/')) drafts.delete(key);
}

/** @template Entry */
export class Draft {
  /** @type {Entry[] | null} The stored list that the edits began with; null until it is read. */
  base = null;
  /** @type {Entry[]} */
  entries = [];
  /** @type {Entry[] | null} The stored list, if a save found that someone else had changed it. */
  theirs = null;
  /** @type {'' | 'saving' | 'saved' | 'merged' | Error} */
  outcome = '';

  #format;
  #path;
  #member;
  #collection;
  #changed;
  #saving = false;
  #revision = 0;  // a read is out of date if this has changed meanwhile

  /**
   * @param {string} collection
   * @param {ListFormat<Entry>} format
   * @param {() => void} changed
   */
  constructor(collection, format, changed) {
    this.#format = format;
    this.#path = `${pathOf(collection)}/${format.name}`;
    this.#member = format.name.replace('-', '_');
    this.#collection = collection;
    this.#changed = changed;
    Object.assign(this, readDraft(collection, format.name));
  }

  /** @type {<Entry>(collection: string, format: ListFormat<Entry>, changed: () => void) => Draft<Entry>} */
  static of = (collection, format, changed) => {
    const key = `${collection}/${format.name}`, draft = drafts.get(key) ?? new Draft(collection, format, changed);
    drafts.set(key, draft);
    return draft;
  };

  get isEdited() { return this.base !== null && !isSame(this.base, this.entries); }
  get canSave() { return this.isEdited && !this.#saving; }

  /** Follows the stored list, unless there are edits. */
  async refresh() {
    if (this.isEdited || this.#saving) return;
    const revision = this.#revision;
    const stored = await this.#read().catch(error => failure(`cannot read the ${this.#format.name.replace('-', ' ')}`, error));
    if (revision !== this.#revision) return;
    if (stored instanceof Error) return this.#settle(stored);
    this.base = this.entries = stored;
    this.#settle(this.outcome === 'saved' ? 'saved' : '');
  }

  /** @param {Entry[]} entries */
  edit(entries) {
    this.entries = entries;
    this.#settle(this.#saving ? 'saving' : '');
  }

  discard() {
    if (!this.base || this.#saving) return;
    this.edit(this.base);
    this.refresh();
  }

  merge() {
    if (!this.base || !this.theirs) return;
    this.entries = this.#format.merge(this.base, this.entries, this.theirs);
    this.base = this.theirs;
    this.theirs = null;
    this.#settle('merged');
  }

  /** @param {Entry[] | null} expected The list that may be overwritten. Any other ends up in `theirs`. */
  async save(expected = this.base) {
    if (!this.canSave) return;
    const { encode, decode } = this.#format, sent = this.entries;
    this.#saving = true;
    this.theirs = null;
    this.#settle('saving');
    try {
      const wanted = encode(sent), stored = await this.#read();
      // The wanted list is there already if only the response to an earlier save was lost.
      if (isSame(stored, expected) || isSame(stored, decode(wanted))) {
        this.base = decode((await change('PUT', this.#path, { [this.#member]: wanted }))[this.#member]);
        if (this.entries === sent) this.entries = this.base;
      } else {
        this.theirs = stored;
      }
      this.outcome = this.isEdited || this.theirs ? '' : 'saved';
    } catch (error) {
      this.outcome = failure('cannot save', error);
    }
    this.#saving = false;
    this.#settle(this.outcome);
    if (this.outcome === 'saved') announceChange();
  }

  async #read() {
    return this.#format.decode((await ask(this.#path + '?consistency=quorum'))[this.#member]);
  }

  /** @param {Draft<Entry>['outcome']} outcome */
  #settle(outcome) {
    ++this.#revision;
    this.outcome = outcome;
    if (!this.isEdited) this.theirs = null;
    if (!keepDraft(this.#collection, this.#format.name, this.isEdited ? { base: this.base, entries: this.entries } : null))
      this.outcome ||= new Error("the browser's storage is full; save these changes before you leave the page");
    this.#changed();
  }
}

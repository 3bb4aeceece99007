// The controls below an editable list: Save, Discard, its status, and the warning about someone else's changes.
import { $, make, number, quoted, report, showList, write } from './dom.js';
import { Draft, without } from './draft.js';
/** @import { ListFormat } from './draft.js' */

const DIFFERENCES_SHOWN = 8;
const OUTCOME_TEXTS = { '': '', saving: 'Saving\u2026', saved: 'Saved', merged: 'Combined. Check the list, then save it.' };

/** @template Entry */
export class DraftControls {
  /** @type {Draft<Entry> | undefined} Of the collection that is shown. */
  draft;
  query = '';  // offered for a try after a save

  #format;
  #showEntries;

  /**
   * @param {ListFormat<Entry>} format Its name is the id of the section that gets the controls.
   * @param {(draft: Draft<Entry>) => void} showEntries
   * @param {(query: string) => void} tryQuery
   */
  constructor(format, showEntries, tryQuery) {
    this.#format = format;
    this.#showEntries = showEntries;
    $(format.name).append(/** @type {HTMLTemplateElement} */ ($('draft-controls')).content.cloneNode(true));
    write(this.#part('save'), 'Save ' + format.name.replace('-', ' '));
    this.#part('try').addEventListener('click', () => tryQuery(this.query));
    for (const [name, act] of Object.entries({
      save: () => this.draft?.save(), overwrite: () => this.draft?.save(this.draft.theirs),
      merge: () => this.draft?.merge(), discard: () => this.draft?.discard(),
    })) {
      this.#part(name).addEventListener('click', async () => {
        this.focus();  // the other buttons are about to disappear
        await act();
        if (document.activeElement === this.#part('save') && this.draft?.theirs) this.#part('conflict').focus();
      });
    }
  }

  /** @param {string} collection */
  open(collection) {
    const draft = Draft.of(collection, this.#format, () => this.show());
    if (draft !== this.draft) this.query = '';
    this.draft = draft;
    this.show();
    return draft.refresh();
  }

  focus() { this.#part('save').focus(); }

  show() {
    if (!this.draft) return;
    const { base, theirs, outcome, isEdited, canSave } = this.draft;
    this.#showEntries(this.draft);
    $(this.#format.name).classList.toggle('edited', isEdited);
    this.#part('save').ariaDisabled = String(!canSave);
    this.#part('discard').hidden = !canSave;
    this.#part('try').hidden = outcome !== 'saved' || !this.query;
    write(this.#part('try'), 'Try ' + quoted(this.query));
    report(this.#part('outcome'),
      outcome instanceof Error ? outcome : OUTCOME_TEXTS[outcome] || (isEdited ? 'Not saved yet' : ''));
    this.#part('conflict').hidden = !theirs;
    if (base && theirs) showList(this.#part('differences'), this.#differences(base, theirs).map(text => make('li', {}, text)));
  }

  /**
   * @param {Entry[]} base
   * @param {Entry[]} theirs
   */
  #differences(base, theirs) {
    const before = base.map(this.#format.describe), after = theirs.map(this.#format.describe);
    const all = [...without(before, after).map(text => 'Removed: ' + text), ...without(after, before).map(text => 'Added: ' + text)];
    if (all.length > DIFFERENCES_SHOWN) all.push(`and ${number(all.splice(DIFFERENCES_SHOWN).length)} more`);
    return all.length ? all : ['Changed the order'];
  }

  /** @param {string} name */
  #part(name) { return /** @type {HTMLElement} */ ($(this.#format.name).querySelector('.' + name)); }
}

/**
 * The controls of a list that is edited as the lines of its section's textarea.
 * @param {ListFormat<string>} format
 * @param {(query: string) => void} tryQuery
 */
export function controlsOfLines(format, tryQuery) {
  const text = /** @type {HTMLTextAreaElement} */ ($(format.name).querySelector('textarea'));
  const controls = new DraftControls(format, ({ base, entries }) => {
    text.readOnly = !base;
    if (text.value !== entries.join('\n')) text.value = entries.join('\n');
  }, tryQuery);
  text.addEventListener('input', () => controls.draft?.edit(text.value ? text.value.split('\n') : []));
  return controls;
}

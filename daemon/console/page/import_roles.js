// The roles of a file's columns during a load: the collection's own, or guesses that the user may change.
import { $ } from './dom.js';
import { namesIn } from './fields.js';
import { FieldsEditor } from './fields_editor.js';
/** @import { Fields } from './fields.js' */
/** @import { Preview } from './fields_editor.js' */
/** @import { Load } from './load_plan.js' */
/** @import { Upload } from './upload.js' */

/** @typedef {(fields: Fields | undefined, isFirst: boolean) => Promise<Preview>} Previewer */

export class ImportRoles {
  /** @type {Map<string, Fields>} The user's roles for this file, which outlast another name or a failed upload. */
  #edits = new Map();
  #editor;

  /** @param {() => void} onChange */
  constructor(onChange) { this.#editor = new FieldsEditor($('import-editor'), onChange); }

  close() { this.#editor.close(); }

  forget() {
    this.#edits.clear();
    this.close();
  }

  /**
   * Shows the preview, and resolves with it. Its fields are those that the load is to use.
   * @param {Upload} upload
   * @param {Omit<Load, 'fields'>} aim
   * @param {boolean} opens With the collection's roles or new guesses, and not with the editor's.
   * @param {AbortSignal} signal
   * @returns {Promise<Preview>}
   */
  async preview(upload, { mode, target }, opens, signal) {
    const circumstances = JSON.stringify([upload.sheet, upload.encoding, target.fields]);
    /** @type {Previewer} */
    const ask = (fields, isFirst) => upload.preview(target.name, fields, isFirst ? [] : this.#editor.changes, isFirst, signal, mode === 'replace');
    const preview = !opens ? await this.#tryRoles(ask).catch(error => {
      if (!signal.aborted) this.#editor.adopt(this.#editor.fields, []);
      throw error;
    }) : target.fields && mode !== 'replace' ? await this.#followRoles(ask, { mode, target }) : await this.#chooseRoles(ask, this.#edits.get(circumstances));
    if (!opens) this.#edits.set(circumstances, this.#editor.fields);
    this.#editor.showPreview(preview, mode === 'merge' ? `Each row changes these columns of the item with its id: ${preview.columns.map(({ name }) => name).join(', ')}.` : '');
    return { ...preview, fields: this.#editor.fields };
  }

  /**
   * @param {Previewer} ask
   * @param {Omit<Load, 'fields'>} aim
   */
  async #followRoles(ask, { mode, target: { name, fields: stored = {} } }) {
    const isMerge = mode === 'merge', preview = await ask(isMerge ? { text: stored.id, id: stored.id } : stored, true);
    /** @param {string} member */
    const lackedOf = member => namesIn(stored, member).find(path => !preview.columns.some(column => column.name.toLowerCase() === path.toLowerCase()));
    /** @type {(doubt: string | null) => Preview} */
    const only = doubt => ({ ...preview, doubt, findings: doubt ? [{ kind: 'remark', detail: doubt, refuses: true }] : [] });
    const lacked = lackedOf('id'), misfit = preview.columns.length > 0 && (lacked ?? lackedOf('text'));
    this.#editor.open(stored, isMerge ? [] : preview.columns, 'fixed');
    if (isMerge) return only(lacked ? `a merge needs the column ${lacked}, which has the ids` : null);
    if (!misfit || (preview.items.length && !preview.doubt)) return preview;
    return only(`the file lacks the column ${misfit}, which ${name} needs; choose ${lacked ? '' : 'Merge, '}Replace or a new collection`);
  }

  /**
   * @param {Previewer} ask
   * @param {Fields | undefined} edited
   */
  async #chooseRoles(ask, edited) {
    const guess = await ask(undefined, true);
    if (!guess.columns.length) throw new Error(guess.doubt ?? 'it has no columns');
    const open = guess.columns.find(({ roles }) => !roles.includes('hidden') && !roles.includes('discard'));
    const fields = edited ?? (namesIn(guess.fields, 'text').length ? guess.fields : { ...guess.fields, text: open?.name });
    this.#editor.open(fields, guess.columns, 'free');
    if (fields === guess.fields && !guess.doubt) return guess;
    // A doubtful guess is good enough once the user has seen it.
    const preview = await this.#tryRoles(ask), isGuessed = guess.doubt && !preview.doubt && !edited;
    return { ...preview, findings: [...isGuessed ? [{ kind: 'guess', detail: 'the title and the id are guesses' }] : [], ...preview.findings] };
  }

  /**
   * The node may add to the roles, such as the decimal mark. The editor shows what will be stored.
   * @param {Previewer} ask
   */
  async #tryRoles(ask) {
    const preview = await ask(this.#editor.fields, false), { id, ...others } = preview.fields;
    // A request names the title as the id only so that the node guesses no other.
    this.#editor.adopt(String(id) === String(others.text) ? others : preview.fields, preview.columns);
    return preview;
  }
}

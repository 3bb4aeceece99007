// Changes the roles of a collection's columns, and shows how far its items follow.
import { ask, change, codeOf, failure, pathOf, post, queryOf } from './api.js';
import { $, make, number, onSubmit, report, several } from './dom.js';
import { keepDraft, readDraft } from './draft.js';
import { settingOf } from './fields.js';
import { FieldsEditor } from './fields_editor.js';
import { checkFieldsUnchanged, pause } from './upload.js';
/** @import { Collection } from './api.js' */
/** @import { Preview } from './fields_editor.js' */

const DERIVATION_POLL_MS = 500;

export class ColumnsPanel {
  /** @type {Collection} As the form shows it. */
  #collection = { name: '', type: 'items' };
  #opened = new AbortController();
  #previewing = new AbortController();
  #previewed = Promise.resolve();
  #isSaving = false;
  #editor = new FieldsEditor($('settings-editor'), () => this.#edited());

  constructor() {
    onSubmit('settings-form', () => this.#save());
    $('settings-discard').addEventListener('click', () => {
      $('settings-title').focus();
      this.#keepEdits(false);
      this.open(this.#collection.name);
    });
  }

  get #isEdited() { return readDraft(this.#collection.name, 'roles') !== null; }

  /** @param {boolean} isEdited */
  #keepEdits(isEdited) {
    const { fields, changes } = this.#editor;
    keepDraft(this.#collection.name, 'roles', isEdited ? { seen: this.#collection, fields, changes } : null);
    $('settings').classList.toggle('edited', isEdited);
  }

  #edited() {
    this.#keepEdits(true);
    report($('settings-status'), 'Not saved yet.');
    this.#previewed = this.#preview(false);
  }

  /**
   * Edits that are not saved yet stay with their collection.
   * @param {string} name
   * @param {Error} [problem] Stays in place of the progress of a derivation.
   */
  async open(name, problem) {
    this.#opened.abort();
    this.#previewing.abort();
    const { signal } = this.#opened = new AbortController();
    $('settings').classList.remove('edited');
    this.#editor.close();
    $('settings-form').hidden = $('derivation').hidden = $('no-columns').hidden = true;
    $('derivation-errors').replaceChildren();
    report($('settings-status'), 'Reading the columns\u2026');
    try {
      const { fields } = this.#collection = await ask(pathOf(name), signal);
      $('no-columns').hidden = Boolean(fields);
      if (fields) await this.#preview(true);
      signal.throwIfAborted();
      $('settings-form').hidden = $('settings-editor').hidden;
      if (!fields || !$('settings-editor').hidden) report($('settings-status'), '');
      const draft = readDraft(name, 'roles');
      if (draft && !$('settings-editor').hidden) {
        this.#collection = draft.seen;
        Object.assign(this.#editor, { fields: draft.fields, changes: draft.changes });
        this.#edited();
      } else if (problem) {
        report($('settings-status'), problem);
      } else if (fields && !$('settings-editor').hidden) this.#watch(signal, '');
    } catch (error) {
      if (!signal.aborted) report($('settings-status'), failure('cannot read the collection', error));
    }
  }

  /** @param {boolean} isFirst */
  async #preview(isFirst) {
    this.#previewing.abort();
    const { signal } = this.#previewing = new AbortController(), { name, fields: stored = {} } = this.#collection;
    // The node keeps those of the stored members that a preview does not name.
    const cleared = Object.fromEntries(Object.keys(stored).filter(member => Array.isArray(stored[member])).map(member => [member, []]));
    const fields = isFirst ? stored : this.#editor.fields;
    try {
      /** @type {Preview} */
      const preview = await post(`${pathOf(name)}/preview?` + queryOf({ fields: JSON.stringify({ ...cleared, ...fields, rederive: true }),
        roles: isFirst ? '' : JSON.stringify(this.#editor.changes) }), undefined, signal);
      signal.throwIfAborted();
      if (isFirst) this.#editor.open(fields, preview.columns, 'stored');
      else this.#editor.adopt(preview.fields, preview.columns);
      this.#editor.showPreview(preview);
    } catch (error) {
      if (signal.aborted) return;
      if (isFirst) report($('settings-status'), failure('cannot show the columns', error));
      else this.#editor.showPreview(failure('cannot preview these roles', error));
    }
  }

  async #save() {
    if (this.#isSaving) return;
    const seen = this.#collection, { signal } = this.#opened;
    this.#isSaving = this.#isEdited;
    report($('settings-status'), this.#isSaving ? 'Saving\u2026' : 'Nothing has changed.');
    if (!this.#isSaving) return;
    try {
      for (let awaited; awaited !== this.#previewed;) await (awaited = this.#previewed);
      signal.throwIfAborted();
      const { fields } = this.#editor;
      const saved = await change('PATCH', pathOf(seen.name), { fields: { ...settingOf(fields), rederive: true } }, await checkFieldsUnchanged(seen));
      keepDraft(seen.name, 'roles', null);
      signal.throwIfAborted();
      this.#collection = { ...saved, count: seen.count };
      this.#keepEdits(fields !== this.#editor.fields || this.#editor.changes.length > 0);
      if (!this.#isEdited) await this.#preview(true);
      this.#watch(signal, 'Saved. ');
    } catch (error) {
      if (signal.aborted) return;
      if (['conflict', 'precondition_failed'].includes(codeOf(error) ?? '')) {
        this.#keepEdits(false);
        return void this.open(seen.name, failure('cannot save', error));
      }
      report($('settings-status'), failure('cannot save', error));
    } finally {
      this.#isSaving = false;
    }
  }

  /**
   * Follows the derivation to its end, or until other fields are saved.
   * @param {AbortSignal} signal
   * @param {string} lead Begins the last message.
   */
  async #watch(signal, lead) {
    const { name, count = 0, fields } = this.#collection;
    for (let wasBusy = false; !signal.aborted && fields === this.#collection.fields; await pause(DERIVATION_POLL_MS)) {
      const state = await ask(pathOf(name) + '/derivation', signal).catch(error => failure('cannot read the progress', error));
      if (signal.aborted || fields !== this.#collection.fields) return;
      if (state instanceof Error) {
        report($('settings-status'), state);
        continue;
      }
      const { done, stale, failed, no_record: unrecorded, cut, errors } = state;
      $('derivation').hidden = done;
      /** @type {HTMLProgressElement} */ ($('derivation')).value = 1 - stale / Math.max(count, stale, 1);
      $('derivation-errors').replaceChildren(...errors.map((/** @type {Record<string, string>} */ { id, member, detail }) =>
        make('li', {}, `Item ${id}: ${detail ?? `its ${member} stays as it was`}`)));
      const rest = [failed && `${several(failed, 'item')} could not follow in full.`,
        cut && `${several(cut, 'item')} had no room for all searched words.`,
        unrecorded && `${several(unrecorded, 'item')} kept no record, and stay as they are, with all that they show. Load them again.`].filter(Boolean).join(' ');
      if (!this.#isEdited && (lead || rest || !done || wasBusy)) report($('settings-status'), !done ? `Updating the items: ${number(stale)} left. Until then, searches find and rank those by their former roles.`
        : rest ? new Error(lead + rest) : lead && lead + 'All items are up to date.');
      if (done) return;
      wasBusy = true;
    }
  }
}

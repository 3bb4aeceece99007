// Changes the roles of a collection's columns and its settings, and shows how far its items follow.
import { ask, change, codeOf, failure, pathOf, post } from './api.js';
import { $, field, make, number, onSubmit, report, several } from './dom.js';
import { FieldsEditor } from './fields_editor.js';
import { settingOf } from './roles.js';
import { checkFieldsUnchanged, pause } from './upload.js';
/** @import { Collection } from './api.js' */
/** @import { Preview } from './fields_editor.js' */

const DERIVATION_POLL_MS = 500;

/** @type {(collection: Collection) => Record<string, string | boolean | null>} */
const choicesOf = ({ tolerance = 'wide', language, clicks = false }) => ({ tolerance, language: language ?? null, clicks });

export class SettingsPanel {
  /** @type {Collection} As the form shows it. */
  #collection = { name: '', type: 'items' };
  #opened = new AbortController();
  #previewing = new AbortController();
  #isSaving = false;
  #editor = new FieldsEditor($('settings-editor'), () => this.#preview(false));
  #onSaved;

  /** @param {() => void} onSaved Searches may have other results now. */
  constructor(onSaved) {
    this.#onSaved = onSaved;
    onSubmit('settings-form', () => this.#save());
  }

  close() {
    this.#opened.abort();
    this.#previewing.abort();
  }

  /** @param {string} name */
  async open(name) {
    this.close();
    const { signal } = this.#opened = new AbortController();
    this.#editor.close();
    $('settings-form').hidden = $('derivation').hidden = true;
    $('derivation-errors').replaceChildren();
    report($('settings-status'), 'Reading the collection\u2026');
    try {
      const collection = this.#collection = await ask(pathOf(name), signal), { tolerance, language, clicks } = choicesOf(collection);
      const languages = /** @type {HTMLSelectElement} */ ($('language'));
      if (language && ![...languages.options].some(({ value }) => value === language)) languages.append(make('option', {}, String(language)));
      languages.value = String(language ?? '');
      field('tolerance').value = String(tolerance);
      /** @type {HTMLInputElement} */ ($('clicks')).checked = Boolean(clicks);
      $('no-columns').hidden = Boolean(collection.fields);
      if (collection.fields) await this.#preview(true);
      signal.throwIfAborted();
      $('settings-form').hidden = false;
      if (!collection.fields || !$('settings-editor').hidden) report($('settings-status'), '');
      if (collection.fields?.rederive) await this.#watch(signal, '');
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
      const preview = await post(`${pathOf(name)}/preview?fields=` +
        encodeURIComponent(JSON.stringify({ ...cleared, ...fields, rederive: true })), undefined, signal);
      signal.throwIfAborted();
      if (isFirst) this.#editor.open(fields, preview.columns, 'stored');
      this.#editor.showPreview(preview);
    } catch (error) {
      if (signal.aborted) return;
      if (isFirst) report($('settings-status'), failure('cannot show the columns', error));
      else this.#editor.showPreview(failure('cannot preview these roles', error));
    }
  }

  async #save() {
    if (this.#isSaving) return;
    const seen = this.#collection, { signal } = this.#opened, before = choicesOf(seen);
    const chosen = { tolerance: field('tolerance').value, language: field('language').value || null,
      clicks: /** @type {HTMLInputElement} */ ($('clicks')).checked };
    const isEdited = !$('settings-editor').hidden && JSON.stringify(this.#editor.fields) !== JSON.stringify(seen.fields);
    const changes = { ...Object.fromEntries(Object.entries(chosen).filter(([name, value]) => value !== before[name])),
      ...isEdited && { fields: settingOf(this.#editor.fields, true) } };
    this.#isSaving = Object.keys(changes).length > 0;
    report($('settings-status'), this.#isSaving ? 'Saving\u2026' : 'Nothing has changed.');
    $('settings-status').scrollIntoView({ block: 'nearest' });
    if (!this.#isSaving) return;
    try {
      const unchanged = isEdited ? await checkFieldsUnchanged(seen) : {};
      const saved = await change('PATCH', pathOf(seen.name), changes, unchanged).finally(() => { this.#isSaving = false; });
      if (signal.aborted) return;
      this.#collection = { ...saved, count: seen.count, fields: isEdited ? saved.fields : seen.fields };
      if (isEdited) await this.#preview(true);
      report($('settings-status'), 'Saved.');
      if (isEdited) await this.#watch(signal, 'Saved. ');
      this.#onSaved();
    } catch (error) {
      this.#isSaving = false;
      if (signal.aborted) return;
      if (['conflict', 'precondition_failed'].includes(codeOf(error) ?? '')) await this.open(seen.name);
      report($('settings-status'), failure('cannot save', error));
    }
  }

  /**
   * Follows the derivation to its end, or until other fields are saved.
   * @param {AbortSignal} signal
   * @param {string} lead Begins the last message.
   */
  async #watch(signal, lead) {
    const { name, count = 0, fields } = this.#collection;
    for (; !signal.aborted && fields === this.#collection.fields; await pause(DERIVATION_POLL_MS)) {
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
      report($('settings-status'), !done ? `Updating the items: ${number(stale)} left. Searches go on meanwhile.`
        : rest ? new Error(lead + rest) : lead && lead + 'All items are up to date.');
      if (done) return;
    }
  }
}

// Loads a file into the collection on the screen, or into a new one: the choices, the preview, the plan, and the upload.
//
// Invariant: a load starts only from a plan that the user sees. Each change of a choice or of the collection discards that plan.
import { Gone, NAME, announceChange, codeOf, describe, failure, titleOf } from './api.js';
import { $, checkbox, field, make, number, onSubmit, report, size, write } from './dom.js';
import { forgetDrafts } from './draft.js';
import { ImportRoles } from './import_roles.js';
import { actionOf, consentOf, forecastOf, outcomeOf } from './load_plan.js';
import { Upload, pause } from './upload.js';
import { go, place } from './views.js';
/** @import { Collection } from './api.js' */
/** @import { Preview } from './fields_editor.js' */
/** @import { BulkSummary, Load, Plan } from './load_plan.js' */

const TYPING_PAUSE_MS = 300;

/** @param {string} fileName */
const collectionNameOf = fileName => fileName.replace(/\.\w+$/, '').normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase()
  .replace(/[^a-z0-9_.]+/g, '-').replace(/^[_.-]+/, '').slice(0, 48).replace(/-$/, '') || 'catalog';

const modeBoxes = () => [...$('import-modes').querySelectorAll('input')];
const chosenMode = () => /** @type {Load['mode'] | undefined} */ (modeBoxes().find(box => box.checked)?.value);

export class ImportPanel {
  /** @type {Upload | null} */
  #upload = null;
  /** @type {Omit<Load, 'fields'> | null} What the editor of the roles was opened for. */
  #aim = null;
  /** @type {Plan | null} */
  #plan = null;
  #planning = new AbortController();
  /** @type {AbortController | null} */
  #sending = null;
  /** @type {(() => void) | null} What the button below the status does. */
  #remedy = null;
  #roles = new ImportRoles(() => this.#replan(false));
  #onLoaded;

  /** @param {(name: string, outcome: string) => void} onLoaded The outcome is empty if this panel has more to say. */
  constructor(onLoaded) {
    this.#onLoaded = onLoaded;
    const chooser = /** @type {HTMLInputElement} */ ($('file'));
    chooser.addEventListener('change', () => {
      this.#take(chooser.files?.[0]);
      chooser.value = '';  // so that the same file can be chosen again, once it is corrected
    });
    for (const type of /** @type {const} */ (['dragover', 'dragleave', 'drop'])) document.addEventListener(type, event => this.#drag(event));
    for (const id of ['import-name', 'import-encoding']) $(id).addEventListener('input', () => this.#replan(true, TYPING_PAUSE_MS));
    for (const id of ['import-sheet', 'import-type']) $(id).addEventListener('change', () => this.#replan(true));
    // A click on the mode that is only proposed so far makes it the user's choice.
    for (const box of modeBoxes()) box.addEventListener('click', () => this.#replan(true));
    onSubmit('import-form', () => { if (this.#plan && !this.#sending) this.#store(this.#plan); });
    $('import-stop').addEventListener('click', () => this.#sending?.abort());
    $('import-remedy').addEventListener('click', () => this.#remedy?.());
    $('import-close').addEventListener('click', () => {
      this.#forgetFile();
      this.#showOutcome('');
      $('file').focus();
    });
    document.addEventListener('moved', event => {
      if (this.#upload && /** @type {CustomEvent} */ (event).detail.toOtherCollection) this.#forgetMode();
      if (!this.#upload && place.view !== 'data') this.#showOutcome('');
    });
    window.addEventListener('beforeunload', event => { if (this.#sending) event.preventDefault(); });
  }

  #forgetFile() {
    this.#planning.abort();
    this.#upload = this.#plan = null;
    $('import-form').hidden = true;
  }

  #forgetMode() {
    for (const box of modeBoxes()) box.checked = false;
    field('import-name').value = '';
    if (!this.#sending) this.#replan(true);
  }

  /** @param {DragEvent} event */
  #drag(event) {
    if (!event.dataTransfer?.types.includes('Files') || $('open').hidden) return;
    event.preventDefault();
    $('drop').classList.toggle('dragging', event.type === 'dragover');
    if (event.type === 'drop') this.#take(event.dataTransfer.files[0]);
  }

  /** @param {File | undefined} file */
  async #take(file) {
    if (!file) return;
    go('data');
    if (this.#sending) return report($('import-status'), new Error(`${file.name} was not read, because another file is being sent`));
    const isCorrected = file.name === this.#upload?.file.name;
    this.#forgetFile();
    try {
      if (!file.size) throw new Error('it is empty');
      this.#upload = await Upload.of(file);
    } catch (error) {
      return this.#showOutcome(failure(`cannot read ${file.name}`, error));
    }
    write($('import-file'), `${file.name}, ${size(file.size)}`);
    field('import-encoding').value = field('import-type').value = '';
    this.#showSheets({});
    $('encoding-option').hidden = this.#upload.isWorkbook;
    $('import-form').hidden = false;
    $('import-choices').focus();
    this.#roles.forget();
    if (isCorrected) this.#replan(true);
    else this.#forgetMode();
  }

  /**
   * @param {boolean} startsOver Otherwise only the roles have changed.
   * @param {number} delay
   * @param {string | Error} [news] About an upload that has ended early. It stays above the new plan.
   */
  async #replan(startsOver, delay = 0, news) {
    this.#planning.abort();
    const { signal } = this.#planning = new AbortController(), upload = /** @type {Upload} */ (this.#upload);
    if (startsOver) this.#aim = null;
    this.#showPlan(null);
    this.#showOutcome(news ?? 'Reading the file\u2026');
    try {
      await pause(delay);
      signal.throwIfAborted();
      const isNew = !this.#aim, aim = this.#aim ?? await this.#chooseAim(upload, signal);
      write($('import-confirm'), actionOf({ ...aim, fields: {} }));
      if (isNew) this.#roles.close();
      const preview = aim.target.type === 'items' ? await this.#roles.preview(upload, aim, isNew, signal) : null;
      this.#aim = aim;
      if (preview && isNew) this.#showSheets(preview);
      if (preview?.doubt) return this.#showOutcome(news ?? new Error('nothing can be loaded yet; correct what the preview objects to'));
      const load = { ...aim, fields: preview?.fields ?? {} };
      const counts = await upload.compare(load, sent => write($('import-forecast'), `Comparing: ${size(sent)} of ${size(upload.file.size)}\u2026`), signal);
      if (counts.added + counts.existing === 0) throw Object.assign(new Error(counts.missing ? 'no row has the id of an item' : 'it has no usable row'), counts);
      this.#showPlan({ ...load, counts });
      this.#showOutcome(news ?? '', counts, preview?.findings);
    } catch (error) {
      if (!signal.aborted) this.#showRefusal(Object(error), upload, news);
    }
  }

  /**
   * @param {Error & Record<string, any>} error
   * @param {Upload} upload
   * @param {string | Error} [news]
   */
  #showRefusal(error, upload, news) {
    // Unlike the error, the finding gives no advice on parameters of the request.
    const { role = '', value = '', detail = '' } = error.findings?.find((/** @type {Record<'refuses', boolean>} */ one) => one.refuses) ?? {};
    const encoding = role === 'encoding' ? value : error.encoding, repeats = ['increment', 'on-repeat'].includes(role);
    if (!this.#aim) this.#roles.close();
    this.#showPlan(null);
    this.#showOutcome(news ?? (encoding ? new Error(`the file is not UTF-8, but probably ${encoding}`)
      : failure('cannot load the file', repeats ? new Error(detail) : error)), { errors: error.errors, rejected: error.rejected });
    write($('import-command'), error.command ?? '');
    if (error.sheets) this.#showSheets(error);
    if (encoding) this.#offer(`Read it as ${encoding}`, () => { field('import-encoding').value = encoding; });
    else if (repeats) this.#offer('Keep the last of each', () => { upload.takesLast = true; });
    else if (error.taken) this.#offer(`Open ${error.taken}`, () => go('data', error.taken));
    else if (error instanceof Gone || error.status >= 500) this.#offer('Read the file again', () => {});
  }

  /**
   * @param {string} text
   * @param {() => void} act Precedes a new plan.
   */
  #offer(text, act) {
    write($('import-remedy'), text);
    $('import-remedy').hidden = false;
    this.#remedy = () => {
      $('import-choices').focus();
      act();
      this.#replan(true);
    };
  }

  /** @param {Partial<Preview> & Partial<Error>} preview */
  #showSheets({ sheet, sheets = [] }) {
    $('sheet-option').hidden = sheets.length < 2;
    $('import-sheet').replaceChildren(...sheets.map(name => make('option', { value: name, ...name === sheet && { selected: '' } }, name)));
  }

  /**
   * Reads the choices, and makes those that the user has left open.
   * @param {Upload} upload
   * @param {AbortSignal} signal
   * @returns {Promise<Omit<Load, 'fields'>>}
   */
  async #chooseAim(upload, signal) {
    /** @type {(name: string, ...absent: string[]) => Promise<Collection | null>} */
    const find = (name, ...absent) => describe(name, signal).catch(error => absent.includes(codeOf(error) ?? '') ? null : Promise.reject(error));
    const shown = await find(place.collection, 'collection_not_found', 'token_out_of_scope');
    signal.throwIfAborted();
    Object.assign(upload, { sheet: field('import-sheet').value, encoding: field('import-encoding').value.trim() });
    const isOpen = !chosenMode();
    if (isOpen) field('import-name').value = !shown && place.collection || collectionNameOf(upload.file.name);
    const mode = this.#showModes(shown, chosenMode() ?? (shown?.name ? 'add' : 'create'));
    const name = mode === 'create' ? field('import-name').value.trim().toLowerCase() : place.collection;
    const command = upload.commandInstead(name, mode !== 'create' && shown?.type === 'words');
    if (command) throw Object.assign(new Error('a workbook may have at most 32 MiB here; save its sheet as CSV, or run this command'), { command });
    if (shown && mode !== 'create') return { mode, target: shown };
    if (!NAME.test(name)) throw new Error(`a collection's name has only a to z, digits and hyphens, as in ${collectionNameOf(name + '.csv')}`);
    if (await find(name, 'collection_not_found')) throw Object.assign(new Error(`${name} exists already; enter another name, or open it to load the file there`), { taken: name });
    if (!field('import-type').value) {
      const guess = await upload.preview(name, undefined, [], true, signal).catch(error => error.words ? error : Promise.reject(error));
      this.#showSheets(guess);
      field('import-type').value = guess.words ? 'words' : 'items';
    }
    const type = /** @type {Collection['type']} */ (field('import-type').value);
    // As with the CLI, a list goes into the default collection unless another one is named.
    return isOpen && shown && type === 'words' ? { mode: this.#showModes(shown, 'add'), target: shown } : { mode, target: { name, type } };
  }

  /**
   * Offers the modes that the collection allows, and returns the one that is chosen then.
   * @param {Collection | null} shown
   * @param {Load['mode']} wanted
   */
  #showModes(shown, wanted) {
    // If repeated ids get numbers, a part of a file would overwrite other items.
    const takesParts = shown && !shown.fields?.number_repeats;
    const allowed = { create: true, add: takesParts, sync: shown, merge: takesParts && shown.fields?.id, replace: shown?.type === 'items' };
    const mode = allowed[wanted] ? wanted : takesParts ? 'add' : shown ? 'sync' : 'create';
    for (const box of modeBoxes()) {
      box.checked = box.value === mode;
      box.parentElement?.toggleAttribute('hidden', !Object(allowed)[box.value]);
    }
    for (const name of $('import-modes').querySelectorAll('.shown-name')) write(name, titleOf(shown?.name ?? ''));
    $('import-modes').hidden = !shown;
    $('name-option').hidden = $('type-option').hidden = mode !== 'create';
    return mode;
  }

  /** @param {Plan | null} plan */
  #showPlan(plan) {
    this.#plan = plan;
    const [forecast, remarks] = plan ? forecastOf(plan) : ['', ''], consent = plan ? consentOf(plan) : '';
    write($('import-forecast'), forecast);
    write($('import-remarks'), remarks);
    write($('consent-text'), consent);
    $('consent-option').hidden = !consent;
    Object.assign(checkbox('import-consent'), { checked: false, required: Boolean(consent) });
    if (plan || !this.#aim) write($('import-confirm'), plan ? actionOf(plan) : 'Load');
    $('import-confirm').toggleAttribute('disabled', !plan);
  }

  /** @param {Plan} plan */
  async #store(plan) {
    const { signal } = this.#sending = new AbortController(), upload = /** @type {Upload} */ (this.#upload), { name } = plan.target;
    /** @param {number} sent */
    const showProgress = sent => {
      /** @type {HTMLProgressElement} */ ($('import-progress')).value = sent / upload.file.size;
      write($('import-sent'), sent < upload.file.size ? `${size(sent)} of ${size(upload.file.size)} sent to ${titleOf(name)}` : 'Storing and indexing\u2026');
    };
    showProgress(0);
    this.#showOutcome('');
    this.#showSending(true);
    const stored = await upload.store(plan, checkbox('import-consent').checked, showProgress, signal).catch(error => /** @type {Error} */ (error));
    // The rest of the file belongs into the collection that this upload has created.
    if (stored instanceof Error && plan.mode === 'create' && !Object(stored).rest) go('data', name);
    this.#showSending(false);
    if (stored instanceof Error) {
      announceChange();
      const rest = Object(stored).rest ?? (plan.mode === 'replace' ? 'the collection is unchanged' : 'rows that were sent may be stored; send the file again to complete them');
      const cause = codeOf(stored) === 'too_much_loss' ? new Error('it would now delete more than was planned') : stored;
      // The collection may exist by now, or have other entries.
      return this.#replan(true, 0, signal.aborted ? `Cancelled: ${rest}.` : new Error(`${failure('the load has stopped', cause).message}; ${rest}`));
    }
    this.#forgetFile();
    if (plan.mode === 'create') forgetDrafts(name);
    const outcome = outcomeOf(plan, stored);
    this.#showOutcome(outcome, { ...stored, findings: [] });
    this.#onLoaded(name, stored.rejected ? '' : outcome);
  }

  /** @param {boolean} isSending */
  #showSending(isSending) {
    if (!isSending) this.#sending = null;
    for (const id of ['import-choices', 'import-final', 'file', 'collection']) $(id).toggleAttribute('disabled', isSending);
    $('import-sending').hidden = !isSending;
    if (place.view === 'data') $(isSending ? 'import-stop' : 'import-status').focus();
  }

  /**
   * @param {string | Error} outcome
   * @param {Partial<BulkSummary>} summary
   * @param {Preview['findings']} told What the preview shows already.
   */
  #showOutcome(outcome, { errors = [], rejected = 0, findings = [] } = {}, told = []) {
    report($('import-status'), outcome);
    write($('import-command'), '');
    $('import-remedy').hidden = true;
    const lines = [...errors, ...rejected > errors.length ? [{ detail: `and ${number(rejected - errors.length)} more rows` }] : [],
      ...findings.filter(({ kind, detail }) => kind !== 'other_sheets' && !told.some(one => one.detail === detail))];
    $('import-rejected').replaceChildren(...lines.map(one => make('li', { class: 'sentence' }, ('line' in one ? `line ${one.line}: ` : '') + one.detail)));
    $('import-rejected').hidden = !lines.length;
  }
}

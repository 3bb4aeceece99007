// Loads a file: the choice of the file and the collection, the preview, and the upload with its outcome.
import { Gone, NAME, ask, codeOf, failure, pathOf } from './api.js';
import { $, field, make, number, onSubmit, report, several, size, write } from './dom.js';
import { namesIn } from './fields.js';
import { FieldsEditor } from './fields_editor.js';
import { Upload, pause } from './upload.js';
import { go, place } from './views.js';
/** @import { Collection } from './api.js' */
/** @import { Fields } from './fields.js' */
/** @import { Preview, RoleChange } from './fields_editor.js' */
/** @import { BulkSummary, Stored, UploadMode } from './upload.js' */

const TYPING_PAUSE_MS = 300;
const UPLOAD_ACTIONS = { create: 'Load into a new collection', add: 'Add the rows', sync: 'Sync with the file', 'forced sync': '', merge: 'Merge the rows' };

/** @param {string} fileName */
const collectionNameOf = fileName => fileName.replace(/\.\w+$/, '').normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase()
  .replace(/[^a-z0-9_.]+/g, '-').replace(/^[_.-]+/, '').slice(0, 48).replace(/-$/, '') || 'catalog';

/**
 * @param {BulkSummary} summary
 * @param {UploadMode} mode
 * @param {number} before The collection's items.
 */
const countsOf = ({ added, existing, missing = 0, deleted = 0, rejected }, mode, before) => [
  mode !== 'merge' && `${several(added, 'item')} ${mode === 'replace' ? 'in place of ' + number(before) : 'added'}`,
  mode === 'merge' ? `${several(existing, 'item')} changed`
    : existing && `${several(existing, 'row')} replaced ${['create', 'replace'].includes(mode) ? 'an earlier row' : 'an item'} with the same id`,
  deleted && `${several(deleted, 'item')} deleted`,
  missing && `${several(missing, 'row')} had an unknown id`, rejected && `${several(rejected, 'row')} rejected`].filter(Boolean).join(', ');

export class ImportPanel {
  /** @type {Upload | null} */
  #upload = null;
  /** @type {Collection} As it was previewed. A new one has no count. */
  #target = { name: '', type: 'items' };
  #previewing = new AbortController();
  /** @type {Promise<boolean>} Whether the last preview allows the upload. */
  #verdict = Promise.resolve(false);
  /** @type {AbortController | null} */
  #sending = null;
  /** @type {(() => void) | null} Finishes a replacement or a sync that has stopped for the user's consent. */
  #goOnAnyway = null;
  /** @type {Partial<Record<'abandon', () => void>> | null} That replacement, until the user publishes it or moves on. */
  #unpublished = null;
  /** @type {string[]} What the preview has said already. */
  #findings = [];
  /** @type {Map<string, Fields>} The user's roles for this file, which outlast another name or a failed upload. */
  #edits = new Map();
  /** @type {FieldsEditor} */
  #editor = new FieldsEditor($('import-editor'), () => this.#preview(false));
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
    for (const id of ['import-name', 'import-encoding']) $(id).addEventListener('input', () => this.#preview(true, { delay: TYPING_PAUSE_MS }));
    for (const id of ['import-modes', 'import-sheet']) $(id).addEventListener('change', () => this.#preview(true));
    onSubmit('import-form', () => this.#confirm());
    $('import-stop').addEventListener('click', () => this.#sending?.abort());
    $('import-anyway').addEventListener('click', () => this.#goOnAnyway?.());
    $('import-close').addEventListener('click', () => {
      this.#forgetFile();
      this.#showOutcome('');
      $('file').focus();
    });
    document.addEventListener('moved', () => { if (!this.#upload && !this.#sending && place.view !== 'data') this.#showOutcome(''); });
    window.addEventListener('beforeunload', event => { if (this.#sending) event.preventDefault(); });
  }

  /** @returns {UploadMode} */
  get #mode() {
    const chosen = /** @type {HTMLInputElement} */ ($('import-modes').querySelector(':checked'));
    return this.#target.count === undefined ? 'create' : /** @type {UploadMode} */ (chosen.value);
  }

  get #circumstances() { return JSON.stringify([this.#upload?.sheet, this.#upload?.encoding, this.#target.fields]); }

  #forgetFile() {
    this.#previewing.abort();
    this.#upload = null;
    this.#edits.clear();
    $('import-form').hidden = true;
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
    const keepsName = this.#upload !== null;  // such as for a corrected file
    this.#forgetFile();
    try {
      if (!file.size) throw new Error('it is empty');
      this.#upload = await Upload.of(file);
    } catch (error) {
      return this.#showOutcome(failure(`cannot read ${file.name}`, error));
    }
    write($('import-file'), `${file.name}, ${size(file.size)}`);
    if (!keepsName) field('import-name').value = place.collection || collectionNameOf(file.name);
    field('import-encoding').value = '';
    this.#showSheets({});
    if (!keepsName) /** @type {HTMLInputElement} */ ($('mode-add')).checked = true;
    $('encoding-option').hidden = this.#upload.isWorkbook;
    $('import-form').hidden = false;
    $('import-name').focus();
    this.#editor.close();
    this.#preview(true);
  }

  /**
   * @param {boolean} startsOver With the collection's roles or new guesses, and not with the editor's.
   */
  #preview(startsOver, { delay = 0, keepsOutcome = false } = {}) {
    this.#previewing.abort();
    const { signal } = this.#previewing = new AbortController();
    if (!keepsOutcome) this.#showOutcome(startsOver ? 'Reading the file\u2026' : '');
    // Nobody has seen yet what a click would confirm.
    if (startsOver) $('import-confirm').toggleAttribute('disabled', true);
    this.#verdict = pause(delay).then(async () => {
      signal.throwIfAborted();
      const preview = await (startsOver ? this.#examine(signal) : this.#previewRoles(signal));
      if (!startsOver) this.#edits.set(this.#circumstances, this.#editor.fields);
      this.#findings = preview.findings.map(({ detail }) => detail);
      this.#editor.showPreview(preview, this.#mode === 'merge' ? `Each row changes these columns of the item with its id: ${preview.columns.map(({ name }) => name).join(', ')}.` : '');
      if (!keepsOutcome) this.#showOutcome('');
      $('import-confirm').toggleAttribute('disabled', false);
      return !preview.doubt;
    }).catch(error => {
      if (!signal.aborted && keepsOutcome) this.#offer('Read the file again', () => this.#preview(true));
      if (signal.aborted || keepsOutcome) return false;
      if (startsOver) this.#editor.close();
      else this.#editor.showPreview(error);
      const { encoding, command = '', sheets } = Object(error);
      this.#showOutcome(!startsOver ? '' : encoding ? new Error(`the file is not UTF-8, but probably ${encoding}`) : failure('cannot load the file', error));
      write($('import-command'), command);
      if (sheets) this.#showSheets(error);
      if (startsOver && (error instanceof Gone || Object(error).status >= 500)) this.#offer('Read the file again', () => this.#preview(true));
      if (encoding) this.#offer(`Read it as ${encoding}`, () => {
        field('import-encoding').value = encoding;
        $('import-encoding').focus();
        this.#preview(true);
      });
      return false;
    });
  }

  /**
   * @param {string} text
   * @param {() => void} act
   */
  #offer(text, act) {
    write($('import-anyway'), text);
    $('import-anyway').hidden = false;
    this.#goOnAnyway = act;
  }

  /** @param {Partial<Preview>} preview */
  #showSheets({ sheet, sheets = [] }) {
    $('sheet-option').hidden = sheets.length < 2;
    $('import-sheet').replaceChildren(...sheets.map(name => make('option', { value: name, ...name === sheet && { selected: '' } }, name)));
    if (this.#upload) this.#upload.sheet = sheet ?? '';
  }

  /**
   * @param {Fields | undefined} fields
   * @param {RoleChange[]} changes
   * @param {boolean} isFirst
   * @param {AbortSignal} signal
   */
  async #ask(fields, changes, isFirst, signal) {
    const preview = await /** @type {Upload} */ (this.#upload).preview(this.#target.name, fields, changes, isFirst, signal);
    signal.throwIfAborted();
    if (isFirst) this.#showSheets(preview);
    return preview;
  }

  /**
   * Opens the editor for the collection, the mode and the options that are chosen now.
   * @param {AbortSignal} signal
   */
  async #examine(signal) {
    const upload = /** @type {Upload} */ (this.#upload), name = field('import-name').value.trim().toLowerCase();
    if (!NAME.test(name)) throw new Error(`a collection's name has only a to z, digits and hyphens, as in ${collectionNameOf(name + '.csv')}`);
    const command = upload.commandInstead(name);
    if (command) throw Object.assign(new Error('a workbook may have at most 32 MiB here; save its sheet as CSV, or run this command'), { command });
    Object.assign(upload, { sheet: field('import-sheet').value, encoding: field('import-encoding').value.trim() });
    const target = await ask(pathOf(name), signal).catch(error => {
      if (codeOf(error) !== 'collection_not_found') throw error;
      return { name, type: 'items' };
    });
    signal.throwIfAborted();
    this.#showTarget(target);
    upload.replaces = this.#mode === 'replace';
    if (target.type !== 'items') throw new Error(`the collection ${name} holds words, which have no columns; choose another name`);

    return target.fields && !upload.replaces ? this.#examineByRoles(target.fields, signal) : this.#chooseRoles(signal);
  }

  /**
   * @param {Fields} stored
   * @param {AbortSignal} signal
   */
  async #examineByRoles(stored, signal) {
    const isMerge = this.#mode === 'merge', preview = await this.#ask(isMerge ? { text: stored.id, id: stored.id } : stored, [], true, signal);
    /** @param {string} member */
    const lackedOf = member => namesIn(stored, member).find(path => !preview.columns.some(({ name }) => name.toLowerCase() === path.toLowerCase()));
    /** @type {(doubt: string | null) => Preview} */
    const only = doubt => ({ ...preview, rejected: 0, doubt, findings: doubt ? [{ kind: 'remark', detail: doubt, refuses: true }] : [] });
    const lacked = lackedOf('id'), misfit = preview.columns.length > 0 && (lacked ?? lackedOf('text'));
    this.#editor.open(stored, isMerge ? [] : preview.columns, 'fixed');
    if (isMerge) return only(lacked ? `a merge needs the column ${lacked}, which has the ids` : null);
    if (!misfit || (preview.items.length && !preview.doubt)) return preview;
    return only(`the file lacks the column ${misfit}, which ${this.#target.name} needs; ` +
      `for a new collection, enter another name, or else choose ${lacked ? '' : 'Merge or '}Replace`);
  }

  /** @param {AbortSignal} signal */
  async #chooseRoles(signal) {
    const guess = await this.#ask(undefined, [], true, signal), edited = this.#edits.get(this.#circumstances);
    if (!guess.columns.length) throw new Error(guess.doubt ?? 'it has no rows');
    const open = guess.columns.find(({ roles }) => !roles.includes('hidden') && !roles.includes('discard'));
    const fields = edited ?? (namesIn(guess.fields, 'text').length ? guess.fields : { ...guess.fields, text: open?.name });
    this.#editor.open(fields, guess.columns, 'free');
    if (fields === guess.fields && !guess.doubt) return guess;
    // A doubtful guess is good enough once the user has seen it.
    const preview = await this.#previewRoles(signal), isGuessed = guess.doubt && !preview.doubt && !edited;
    return { ...preview, findings: [...isGuessed ? [{ kind: 'guess', detail: 'the title and the id are guesses' }] : [], ...preview.findings] };
  }

  /**
   * The node may add to the roles, such as the decimal mark. The editor shows what will be stored.
   * @param {AbortSignal} signal
   */
  async #previewRoles(signal) {
    const preview = await this.#ask(this.#editor.fields, this.#editor.changes, false, signal), { id, ...others } = preview.fields;
    // A request names the title as the id only so that the node guesses no other.
    this.#editor.adopt(String(id) === String(others.text) ? others : preview.fields, preview.columns);
    return preview;
  }

  /** @param {Collection} target */
  #showTarget(target) {
    this.#target = target;
    $('import-modes').hidden = target.count === undefined || target.type !== 'items';
    write($('import-existing'), `${target.name} has ${several(target.count ?? 0, 'item')} already`);
    const merge = /** @type {HTMLInputElement} */ ($('mode-merge'));
    merge.disabled = !target.fields?.id;
    if (merge.disabled && merge.checked) /** @type {HTMLInputElement} */ ($('mode-add')).checked = true;
    const mode = this.#mode;
    write($('import-confirm'), mode === 'replace' ? `Replace all ${several(target.count ?? 0, 'item')} of ${target.name}` : UPLOAD_ACTIONS[mode]);
  }

  async #confirm() {
    const upload = this.#upload;
    let verdict, isSound;
    do isSound = await (verdict = this.#verdict); while (verdict !== this.#verdict && !$('import-confirm').matches(':disabled'));
    // Only what the user has seen is confirmed.
    if (this.#sending || !upload || $('import-confirm').matches(':disabled') || verdict !== this.#verdict) return;
    if (isSound) return this.#store(upload, this.#mode);
    this.#showOutcome(new Error('nothing was sent; correct what the preview objects to'));
    $('import-status').focus();
  }

  /**
   * @param {Upload} upload
   * @param {UploadMode} mode
   */
  async #store(upload, mode, acceptsLoss = false) {
    const { signal } = this.#sending = new AbortController();
    /** @param {number} sent */
    const showProgress = sent => {
      /** @type {HTMLProgressElement} */ ($('import-progress')).value = sent / upload.file.size;
      write($('import-sent'), sent < upload.file.size ? `${size(sent)} of ${size(upload.file.size)} sent` : 'Storing and indexing\u2026');
    };
    showProgress(0);
    this.#showOutcome('');
    this.#showSending(true);
    try {
      const summary = await upload.store(mode, this.#target, this.#editor.fields, showProgress, signal, acceptsLoss);
      const { added, existing, rejected, unlisted = 0, deleted = 0 } = summary, isEmpty = added + existing === 0;
      if (mode === 'sync' && unlisted && !deleted) {
        this.#showOutcome(new Error(`the rows are stored, but the ${several(unlisted, 'item')} that the file lacks stayed, because ${several(rejected, 'row')} cannot be stored`), summary);
        return this.#offer(`Sync again, and delete ${several(unlisted, 'item')}`, () => this.#store(upload, 'forced sync', acceptsLoss));
      }
      if (!summary.publish || !(isEmpty || rejected)) return await this.#finish(summary, mode);
      const cause = isEmpty ? 'the file has no usable row' : `${several(rejected, 'row')} cannot be stored`;
      this.#showOutcome(new Error(`the collection is unchanged, because ${cause}; correct the file, and choose it again`), summary);
      if (isEmpty) return summary.abandon?.();
      this.#offerToPublish('Replace anyway, without those rows', summary, false);
    } catch (error) {
      if (codeOf(error) === 'too_much_loss') {
        this.#showOutcome(/** @type {Error} */ (error));
        return this.#offer('Sync anyway', () => this.#store(upload, mode, true));
      }
      const rest = mode === 'replace' || Object(error).isBeforeUpload ? 'the collection is unchanged' : 'rows that were sent may be stored; send the file again to complete them';
      const outcome = signal.aborted ? `Cancelled: ${rest}.` : new Error(`${failure('the upload failed', error).message}; ${rest}`);
      this.#showOutcome(outcome, Object(error));
      this.#preview(true, { keepsOutcome: true });  // the collection may exist by now, or have other items
    } finally {
      this.#showSending(false);
    }
  }

  /**
   * @param {string} text
   * @param {Stored} summary Of a replacement.
   * @param {boolean} acceptsLoss
   */
  #offerToPublish(text, summary, acceptsLoss) {
    this.#unpublished = summary;
    this.#offer(text, () => {
      this.#unpublished = null;
      this.#finish(summary, 'replace', acceptsLoss);
    });
  }

  /**
   * @param {Stored} summary
   * @param {UploadMode} mode
   */
  async #finish(summary, mode, acceptsLoss = false) {
    const { name } = this.#target;
    let { count = 0 } = this.#target;
    $('import-status').focus();
    $('import-stop').hidden = true;
    this.#showOutcome(summary.publish ? 'Switching to the new items\u2026' : '');
    try {
      count = await summary.publish?.(acceptsLoss) ?? count;
    } catch (error) {
      if (codeOf(error) === 'too_much_loss') {
        this.#showOutcome(/** @type {Error} */ (error), summary);
        return this.#offerToPublish('Replace anyway', summary, true);
      }
      summary.abandon?.();
      this.#preview(true, { keepsOutcome: true });
      return this.#showOutcome(new Error(`${failure('cannot switch to the new items', error).message}; ${name} has either all old items or all new ones, so replace them again`));
    }
    this.#forgetFile();
    const outcome = `Loaded into ${name}: ${countsOf(summary, mode, count)}.`;
    this.#showOutcome(outcome, summary);
    this.#onLoaded(name, $('import-rejected').hidden ? outcome : '');
  }

  /** @param {boolean} isSending */
  #showSending(isSending) {
    if (!isSending) this.#sending = null;
    for (const id of ['import-choices', 'file', 'collection']) $(id).toggleAttribute('disabled', isSending);
    $('import-sending').hidden = $('import-stop').hidden = !isSending;
    if (place.view === 'data') $(isSending ? 'import-stop' : 'import-status').focus();
  }

  /**
   * @param {string | Error} outcome
   * @param {Partial<BulkSummary>} summary
   */
  #showOutcome(outcome, { errors = [], rejected = 0, notes = [] } = {}) {
    report($('import-status'), outcome);
    write($('import-command'), '');
    $('import-anyway').hidden = true;
    this.#goOnAnyway = null;
    this.#unpublished?.abandon?.();
    this.#unpublished = null;
    const lines = [...errors.map(({ line, detail }) => `line ${line}: ${detail}`),
      ...rejected > errors.length ? [`and ${number(rejected - errors.length)} more rejected rows`] : [], ...notes.filter(note => !this.#findings.includes(note))];
    $('import-rejected').replaceChildren(...lines.map(line => make('li', { class: 'sentence' }, line)));
    $('import-rejected').hidden = !lines.length;
  }
}

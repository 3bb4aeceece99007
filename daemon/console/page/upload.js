// Sends a file to a collection: as its first contents, as more rows, as a sync, as a merge, or in place of all items.
// A dry run of the same request tells first what it would do.
import { Gone, ask, change, credentials, describe, pathOf, post, queryOf, refusalOf, root, send } from './api.js';
import { settingOf, spelledOut } from './fields.js';
/** @import { Collection } from './api.js' */
/** @import { Preview, RoleChange } from './fields_editor.js' */
/** @import { Fields } from './fields.js' */
/** @import { BulkSummary, Load, Plan } from './load_plan.js' */

const WORKBOOK_BYTES_MAX = 32 << 20;  // kUploadBytesMax in upload_reader.h
// The first preview guesses the roles. Later ones only show their effect.
const GUESSED_BYTES = 8 << 20, PREVIEWED_BYTES = 1 << 20;
const INDEX_POLL_MS = 100, INDEX_PATIENCE_MS = 60_000;

/** @param {string} text */
const shellWord = text => /^\w[\w.-]*$/.test(text) ? text : `'${text.replace(/^-/, './-').replaceAll("'", "'\\''")}'`;

/** @param {number} milliseconds */
export const pause = milliseconds => new Promise(resolve => setTimeout(resolve, milliseconds));

/** @type {(message: string, members?: object) => Error} Its member `rest` says what has become of the collection. */
const earlyRefusal = (message, members) => Object.assign(new Error(message), { rest: 'the collection is unchanged' }, members);

/**
 * Fails if the collection has other fields by now, which a save would undo unseen. Otherwise it resolves with the
 * headers that make a change fail if another comes first.
 * @param {Collection} seen
 * @returns {Promise<Record<string, string>>}
 */
export async function checkFieldsUnchanged(seen) {
  const response = await send(pathOf(seen.name), { cache: 'no-store' }), tag = response.headers.get('ETag')?.replace(/^W\//, '');
  if (JSON.stringify((await response.json()).fields) !== JSON.stringify(seen.fields))
    throw earlyRefusal("someone else has changed the collection's columns; check them, and try again", { code: 'conflict' });
  return tag ? { 'If-Match': tag } : {};
}

/**
 * Creates the collection, or gives it fields. Fails if the file would overwrite or delete entries that the plan has not counted.
 * @param {Plan} plan
 */
async function prepare({ mode, target, fields }) {
  const { name, type, count = 0 } = target, path = pathOf(name), settings = type === 'items' ? { fields: settingOf(fields) } : {};
  if (mode === 'create') {
    const { created } = await change('PUT', path, { type, ...settings }).catch(error => Object(error).status === 409 ? { created: false } : Promise.reject(error));
    if (!created) throw earlyRefusal(`someone else has just created ${name}`);
    return;
  }
  if (['sync', 'replace'].includes(mode) && (await describe(name)).count > count) throw earlyRefusal('someone has added entries meanwhile, so check the new counts');
  if (type !== 'items') return;
  const unchanged = await checkFieldsUnchanged(target);
  if (mode !== 'replace' && !target.fields) await change('PATCH', path, settings, unchanged);
}

// A file on the user's disk. The browser reads it as it sends it, so the page never holds more than its first bytes.
export class Upload {
  sheet = '';
  encoding = '';
  takesLast = false;  // of a word that has two weights
  #columns = 0;  // of the first preview
  #hasLateColumns = false;

  /**
   * @param {File} file
   * @param {boolean} isWorkbook
   */
  constructor(file, isWorkbook) {
    this.file = file;
    this.isWorkbook = isWorkbook;
  }

  /** @param {File} file */
  static async of(file) { return new Upload(file, await file.slice(0, 4).text() === 'PK\x03\x04'); }

  /**
   * The command for a file that is too large to send, or nothing.
   * @param {string} name Of the collection.
   * @param {boolean} hasWords
   */
  commandInstead(name, hasWords) {
    return this.isWorkbook && this.file.size > WORKBOOK_BYTES_MAX
      ? `trifecta --node ${shellWord(location.origin)} ${name && `-C ${shellWord(name)} `}load ${hasWords ? '' : '--items '}${shellWord(this.file.name)}` : '';
  }

  /**
   * @param {string} name
   * @param {Fields | undefined} fields Without them, the node guesses.
   * @param {RoleChange[]} changes
   * @param {boolean} isFirst
   * @param {AbortSignal} signal
   * @param {boolean} replaces
   * @returns {Promise<Preview>}
   */
  async preview(name, fields, changes, isFirst, signal, replaces = false) {
    const bytes = this.isWorkbook ? this.file.size : isFirst || this.#hasLateColumns ? GUESSED_BYTES : PREVIEWED_BYTES;
    const given = fields && { ...spelledOut(fields), id: fields.id ?? fields.text };
    /** @type {Preview} */
    const preview = await post(this.#target(name, 'preview', { fields: given && JSON.stringify(given), roles: changes.length ? JSON.stringify(changes) : '',
      replace: replaces ? 'true' : '', truncated: bytes < this.file.size ? 'true' : '' }), this.file.slice(0, bytes), signal);
    signal.throwIfAborted();
    if (isFirst) this.#columns = preview.columns.length;
    // The node can keep a column hidden only if it sees that column.
    if (this.#hasLateColumns || bytes >= this.file.size || preview.columns.length >= this.#columns) return preview;
    this.#hasLateColumns = true;
    return this.preview(name, fields, changes, isFirst, signal, replaces);
  }

  /**
   * Stores nothing. A replacement is counted as a sync with its fields.
   * @param {Load} load
   * @param {(sent: number) => void} onProgress In bytes.
   * @param {AbortSignal} signal
   */
  compare(load, onProgress, signal) {
    const { mode, target, fields } = load, hasOwnFields = target.type === 'items' && (mode === 'replace' || !target.fields);
    return this.#send(load, { dry_run: 'true', sync: ['sync', 'replace'].includes(mode) ? 'true' : '',
      fields: hasOwnFields ? JSON.stringify(settingOf(fields)) : '' }, onProgress, signal);
  }

  /**
   * @param {Plan} plan
   * @param {boolean} isForced The user has agreed to a loss that the node would refuse.
   * @param {(sent: number) => void} onProgress
   * @param {AbortSignal} signal
   * @returns {Promise<BulkSummary>}
   */
  async store(plan, isForced, onProgress, signal) {
    const { mode, target } = plan, path = pathOf(target.name), fields = settingOf(plan.fields);
    await prepare(plan);
    if (mode !== 'replace') return this.#fill(plan, mode !== 'sync' ? {} : isForced ? { sync: 'force', force: 'true' } : { sync: 'true' }, onProgress, signal);
    const { generation } = await change('POST', path + '/generations?temporary=true', { fields });
    try {
      const summary = await this.#fill(plan, { generation, fields: JSON.stringify(fields) }, onProgress, signal);
      const unchanged = await checkFieldsUnchanged(target);
      signal.throwIfAborted();
      await change('POST', `${path}/publish${isForced ? '?force=true' : ''}`, { generation, fields }, unchanged).catch(error => {
        throw Object.assign(error, !(error.status < 500) && { rest: `${target.name} has either all old items or all new ones` });
      });
      return summary;
    } catch (error) {
      // If this fails, the next replacement frees the space.
      send(`${path}/generations/${generation}`, { method: 'DELETE', keepalive: true }).catch(() => {});
      throw error;
    }
  }

  /**
   * Sends the rows, and waits until they are indexed.
   * @param {Load} load
   * @param {Record<string, string>} parameters
   * @param {(sent: number) => void} onProgress
   * @param {AbortSignal} signal
   */
  async #fill(load, parameters, onProgress, signal) {
    const summary = await this.#send(load, parameters, onProgress, signal), { name, type } = load.target;
    for (const stored = performance.now(); type === 'items' && !signal.aborted;) {
      const age = performance.now() - stored, { lag_ms = 0 } = await ask(pathOf(name) + '/indexing').catch(() => ({}));
      if (lag_ms <= age || age > INDEX_PATIENCE_MS) break;
      await pause(Math.max(INDEX_POLL_MS, age / 10));
    }
    return summary;
  }

  /**
   * @param {string} name
   * @param {string} route
   * @param {Record<string, string | undefined>} parameters Empty ones are left out.
   */
  #target(name, route, parameters) {
    return `${pathOf(name)}/${route}?${queryOf({ ...parameters, ...this.isWorkbook ? { sheet: this.sheet } : { encoding: this.encoding } })}`;
  }

  /**
   * Unlike fetch, XMLHttpRequest tells how much it has sent.
   * @param {Load} load
   * @param {Record<string, string>} parameters
   * @param {(sent: number) => void} onProgress
   * @param {AbortSignal} signal
   * @returns {Promise<BulkSummary>}
   */
  #send({ mode, target }, parameters, onProgress, signal) {
    signal.throwIfAborted();
    const request = new XMLHttpRequest();
    signal.addEventListener('abort', () => request.abort());
    request.open('POST', root + this.#target(target.name, 'bulk', { records: target.type === 'items' ? 'true' : '', op: mode === 'merge' ? 'update' : '',
      on_repeat: this.takesLast ? 'last' : '', ...parameters }));
    request.responseType = 'json';
    for (const [name, value] of Object.entries({ ...credentials(), 'Content-Type': 'application/octet-stream' })) request.setRequestHeader(name, value);
    request.upload.addEventListener('progress', ({ loaded }) => onProgress(loaded));
    return new Promise((resolve, reject) => {
      request.addEventListener('load', () => request.status === 200 && request.response ? resolve(request.response)
        : reject(refusalOf(request.response ?? { detail: `a proxy responded with ${request.status}; it may limit the size or time of uploads` })));
      request.addEventListener('error', () => reject(new Gone('the connection was lost, or the file has changed')));
      request.addEventListener('abort', () => reject(new DOMException('cancelled', 'AbortError')));
      request.send(this.file);
    });
  }
}

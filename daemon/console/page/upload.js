// Sends a file to a collection: as its first contents, as more rows, as a sync, as a merge, or in place of all items.
import { Gone, ask, change, credentials, pathOf, post, queryOf, refusalOf, root, send } from './api.js';
import { settingOf, spelledOut } from './fields.js';
/** @import { Collection } from './api.js' */
/** @import { Preview, RejectedLine, RoleChange } from './fields_editor.js' */
/** @import { Fields } from './fields.js' */

/**
 * @typedef {'create' | 'add' | 'sync' | 'forced sync' | 'merge' | 'replace'} UploadMode
 * @typedef {object} BulkSummary The response of POST bulk.
 * @property {number} added
 * @property {number} existing
 * @property {number} [missing]
 * @property {number} [unlisted]
 * @property {number} [deleted]
 * @property {number} rejected
 * @property {RejectedLine[]} errors
 * @property {string[]} [notes]
 */
/** @typedef {BulkSummary & { publish?: (acceptsLoss: boolean) => Promise<number | undefined>, abandon?: () => void }} Stored `publish` resolves with the former count. */

const WORKBOOK_BYTES_MAX = 32 << 20;  // kUploadBytesMax in upload_reader.h
// The first preview guesses the roles. Later ones only show their effect.
const GUESSED_BYTES = 8 << 20, PREVIEWED_BYTES = 1 << 20;
const INDEX_POLL_MS = 100, INDEX_PATIENCE_MS = 60_000;

/** @param {string} text */
const shellWord = text => /^\w[\w.-]*$/.test(text) ? text : `'${text.replace(/^-/, './-').replaceAll("'", "'\\''")}'`;

/** @param {number} milliseconds */
export const pause = milliseconds => new Promise(resolve => setTimeout(resolve, milliseconds));

/**
 * Fails if the collection has other fields by now, which a save would undo unseen. Otherwise it resolves with the
 * headers that make a change fail if another comes first.
 * @param {Collection} seen
 * @returns {Promise<Record<string, string>>}
 */
export async function checkFieldsUnchanged(seen) {
  const response = await send(pathOf(seen.name), { cache: 'no-store' }), tag = response.headers.get('ETag')?.replace(/^W\//, '');
  if (JSON.stringify((await response.json()).fields) !== JSON.stringify(seen.fields))
    throw Object.assign(new Error("someone else has changed the collection's columns; check them, and try again"), { code: 'conflict', isBeforeUpload: true });
  return tag ? { 'If-Match': tag } : {};
}

/**
 * Fails if the collection exists by now, because the file would overwrite its items unseen.
 * @param {string} name
 * @param {unknown} fields
 */
async function create(name, fields) {
  const { created } = await change('PUT', pathOf(name), { type: 'items', ranking: 'relevance', fields })
    .catch(error => Object(error).status === 409 ? { created: false } : Promise.reject(error));
  if (!created) throw Object.assign(new Error(`someone else has just created ${name}; choose what happens to its items, or enter another name`), { isBeforeUpload: true });
}

// A file on the user's disk. The browser reads it as it sends it, so the page never holds more than its first bytes.
export class Upload {
  sheet = '';
  encoding = '';
  replaces = false;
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
   */
  commandInstead(name) {
    return this.isWorkbook && this.file.size > WORKBOOK_BYTES_MAX
      ? `trifecta --node ${shellWord(location.origin)} -C ${shellWord(name)} load --items ${shellWord(this.file.name)}` : '';
  }

  /**
   * @param {string} name
   * @param {Fields | undefined} fields Without them, the node guesses.
   * @param {RoleChange[]} changes
   * @param {boolean} isFirst
   * @param {AbortSignal} signal
   * @returns {Promise<Preview>}
   */
  async preview(name, fields, changes, isFirst, signal) {
    const bytes = this.isWorkbook ? this.file.size : isFirst || this.#hasLateColumns ? GUESSED_BYTES : PREVIEWED_BYTES;
    const given = fields && { ...spelledOut(fields), id: fields.id ?? fields.text };
    /** @type {Preview} */
    const preview = await post(this.#target(name, 'preview', { fields: given && JSON.stringify(given), roles: changes.length ? JSON.stringify(changes) : '',
      replace: this.replaces ? 'true' : '', truncated: bytes < this.file.size ? 'true' : '' }), this.file.slice(0, bytes), signal);
    if (isFirst) this.#columns = preview.columns.length;
    // The node can keep a column hidden only if it sees that column.
    if (this.#hasLateColumns || bytes >= this.file.size || preview.columns.length >= this.#columns) return preview;
    this.#hasLateColumns = true;
    return this.preview(name, fields, changes, isFirst, signal);
  }

  /**
   * Resolves with what was stored. A replacement stays hidden until its `publish` or `abandon` is called.
   * @param {UploadMode} mode
   * @param {Collection} collection As it was previewed.
   * @param {Fields} fields
   * @param {(sent: number) => void} onProgress In bytes.
   * @param {AbortSignal} signal
   * @param {boolean} acceptsLoss A sync may exceed the collection's max_loss.
   * @returns {Promise<Stored>}
   */
  async store(mode, collection, fields, onProgress, signal, acceptsLoss) {
    const path = pathOf(collection.name), setting = settingOf(fields);
    if (mode === 'create') await create(collection.name, setting);
    const unchanged = mode === 'create' ? {} : await checkFieldsUnchanged(collection);
    if (mode !== 'create' && mode !== 'replace' && !collection.fields) await change('PATCH', path, { fields: setting }, unchanged);
    const sync = mode === 'sync' ? 'true' : mode === 'forced sync' ? 'force' : '';
    if (mode !== 'replace') return this.#fill(collection.name, { op: mode === 'merge' ? 'update' : '', sync, force: acceptsLoss ? 'true' : '' }, onProgress, signal);
    const { generation } = await change('POST', path + '/generations?temporary=true', { fields: setting });
    // If this fails, the next replacement frees the space.
    const abandon = () => void send(`${path}/generations/${generation}`, { method: 'DELETE', keepalive: true }).catch(() => {});
    /** @param {boolean} isForced */
    const publish = async isForced =>
      (await change('POST', `${path}/publish${isForced ? '?force=true' : ''}`, { generation, fields: setting }, await checkFieldsUnchanged(collection))).replaced;
    try {
      const summary = await this.#fill(collection.name, { generation, fields: JSON.stringify(setting) }, onProgress, signal);
      signal.throwIfAborted();
      return { ...summary, publish, abandon };
    } catch (error) {
      abandon();
      throw error;
    }
  }

  /**
   * Sends the rows, and waits until they are indexed.
   * @param {string} name
   * @param {Record<string, string>} parameters
   * @param {(sent: number) => void} onProgress
   * @param {AbortSignal} signal
   */
  async #fill(name, parameters, onProgress, signal) {
    signal.throwIfAborted();
    const summary = await this.#send(this.#target(name, 'bulk', { records: 'true', ...parameters }), onProgress, signal);
    for (const stored = performance.now(); !signal.aborted;) {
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
   * @param {string} target
   * @param {(sent: number) => void} onProgress
   * @param {AbortSignal} signal
   * @returns {Promise<BulkSummary>}
   */
  #send(target, onProgress, signal) {
    const request = new XMLHttpRequest();
    signal.addEventListener('abort', () => request.abort());
    request.open('POST', root + target);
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

// Requests to the node that serves the page, with the token that was entered.

/**
 * @typedef {object} Collection A named collection, as the node describes it.
 * @property {string} name
 * @property {'words' | 'items'} type
 * @property {string} [ranking]
 * @property {string} [half_life]
 * @property {string} [query_log]
 * @property {boolean} [is_query_log]
 * @property {number} [count]
 * @property {Record<string, string | string[] | boolean | undefined>} [fields]
 * @property {string} [tolerance]
 * @property {string} [language]
 * @property {boolean} [clicks]
 * @property {number} [min_weight]
 */

export const NAME = /^[a-z0-9][a-z0-9_.-]{0,47}$/;
export const NAME_RULE = 'a collection name is 1 to 48 characters of a-z0-9_.- and begins with a letter or digit';

// A change of settings waits for all nodes, which takes seconds.
const REQUEST_MS = 20_000;

// The page is served at the API's root, under whatever path a proxy has for that, with or without a final slash.
export const root = location.pathname.replace(/\/?$/, '/');

/** @param {string} name Empty for the default collection. */
export const pathOf = name => name ? 'api/v1/collections/' + name : 'api/v1';

/** @param {string} name */
export const titleOf = name => name || 'the default collection';

// After a write, each view reads again what it shows.
export const announceChange = () => document.dispatchEvent(new Event('changed'));

/** @param {Record<string, string | undefined>} parameters Empty ones are left out. */
export const queryOf = parameters =>
  Object.entries(parameters).flatMap(([name, value]) => value ? [`${name}=${encodeURIComponent(value)}`] : []).join('&');

export let token = sessionStorage.getItem('token') ?? '';

/** @param {string} entered */
export function useToken(entered) {
  token = entered;
  sessionStorage.setItem('token', token);
}

/** @returns {Record<string, string>} A header cannot have all characters, and a token that has others is wrong. */
export const credentials = () => token ? { Authorization: 'Bearer ' + token.replace(/[^ -~]/gu, encodeURIComponent) } : {};

export class Locked extends Error {}  // the node wants another token
export class Gone extends Error {}    // it does not respond

/**
 * The code of the node's error response, if there was one.
 * @param {unknown} error
 * @returns {string | undefined}
 */
export const codeOf = error => Object(error).code;

/**
 * @param {Error} error
 * @returns {never}
 */
function failRequest(error) {
  if (error.name === 'AbortError') throw error;
  if (error.name === 'SyntaxError') throw new Error('the response did not come from a Trifecta node');
  throw new Gone('the node that serves this page is not responding');
}

/**
 * An error with the members of an error response.
 * @param {Record<'detail', string>} body
 */
export const refusalOf = body => Object.assign(new Error(body.detail), body);

/**
 * Resolves with a successful response, and throws any other with the members of its body.
 * @param {string} path
 * @param {RequestInit} options
 */
export async function send(path, { headers, signal = AbortSignal.timeout(REQUEST_MS), ...options } = {}) {
  const response = await fetch(root + path, { ...options, signal, headers: { ...credentials(), ...headers } }).catch(failRequest);
  if (response.ok) return response;
  if (response.status === 401) throw new Locked('invalid token');
  throw refusalOf({ detail: response.statusText, ...await response.json().catch(failRequest) });
}

/**
 * Reads a JSON document.
 * @param {string} path
 * @param {AbortSignal} [signal] Its AbortError is thrown as it is.
 */
export const ask = async (path, signal) => (await send(path, { signal })).json().catch(failRequest);

/**
 * Like `ask`, but integers that JavaScript would round keep their digits for JSON.stringify, if the browser can do that.
 * @param {string} path
 */
export const readExactly = async path => JSON.parse(await (await send(path)).text(), (_, value, /** @type {any} */ context = undefined) =>
  context && Number.isInteger(value) && !Number.isSafeInteger(value) ? Object(JSON).rawJSON(context.source) : value);

/**
 * @param {string} name Empty for the default collection.
 * @param {AbortSignal} [signal]
 * @returns {Promise<Collection & Record<'count', number>>}
 */
export async function describe(name, signal) {
  // The browser would resolve ".." to the default collection's routes.
  if (name && !NAME.test(name)) throw new Error(NAME_RULE);
  return { name, type: 'words', ...await ask(pathOf(name) + (name ? '' : '/count'), signal) };
}

/**
 * Posts a file or nothing, and resolves with the response's JSON document.
 * @param {string} path
 * @param {Blob} [body]
 * @param {AbortSignal} [signal]
 */
export const post = async (path, body, signal) => (await send(path, { method: 'POST', body, signal })).json().catch(failRequest);

/**
 * Writes a JSON document, and resolves with the response's.
 * @param {string} method
 * @param {string} path
 * @param {unknown} body
 * @param {Record<string, string>} [headers]
 */
export async function change(method, path, body, headers) {
  const response = await send(path, { method, body: JSON.stringify(body), headers: { 'Content-Type': 'application/json', ...headers } });
  return response.json().catch(failRequest);
}

/**
 * Reads no more of an export than it needs, since a collection may have millions of entries.
 * @param {string} collection
 * @param {Record<string, string>} parameters Empty ones are left out.
 * @param {number} limit
 * @returns {Promise<import('../elements/trifecta-search.d.ts').Item[]>} A word is its own id and text.
 */
export async function readExport(collection, parameters, limit) {
  const { body } = await send(`${pathOf(collection)}/export?${queryOf(parameters)}`, { headers: { Accept: 'application/x-ndjson' } });
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader(), found = [];
  for (let rest = '', piece; (piece = (await reader?.read())?.value);) {
    const lines = (rest + piece).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) {
      const { end, word, id = word, text = id, ...others } = JSON.parse(line);
      if (!end && found.push({ id, text, ...others }) < limit) continue;
      reader?.cancel();
      return found;
    }
  }
  throw new Error('the response was cut off');
}

/**
 * An error that reads "what failed: cause; remedy".
 * @param {string} what
 * @param {unknown} cause
 */
export function failure(what, cause) {
  const remedy = codeOf(cause) === 'read_only_token' ? '; use Change token to enter one that may write' : '';
  return new Error(`${what}: ${Object(cause).message}${remedy}`);
}

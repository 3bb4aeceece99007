// The requests of an element to the collection that its attributes name.
import { listIn, wording } from './item_parts.js';
/** @import { Item, SearchError, TrifectaElement } from './trifecta-search.d.ts' */

const TIMEOUT_MS = 10_000, SLOW_MS = 1000;
// The visitor's place is sent to about 100 m, and may be this old.
const PLACE_DECIMALS = 3, PLACE_AGE_MS = 300_000;
// The attributes that both elements pass on to their searches.
export const SEARCH_ATTRIBUTES = ['url', 'key', 'search-key', 'tags', 'range', 'near', 'within', 'boost', 'miles',
  'limit', 'distinct', 'distinct-tag', 'label', 'labels', 'placeholder'];

const collator = new Intl.Collator('en', { sensitivity: 'base' });

/**
 * Presents words or suggestions as items.
 * @param {object} response
 * @param {string[]} response.results
 * @param {number[]} [response.weights]
 * @param {unknown[]} [response.values]
 * @param {string} query
 * @returns {Item[]}
 */
function wordsAsItems({ results, weights, values }, query) {
  return results.map((text, i) => {
    const head = text.slice(0, query.length);
    const matched = query && collator.compare(head, query) === 0 ? ['', head, text.slice(head.length)] : [text];
    return { id: text, text, weight: weights?.[i], value: values?.[i] ?? undefined, matched };
  });
}

/**
 * Runs a request, and aborts it if it takes too long.
 * @template Result
 * @param {AbortController} request
 * @param {(signal: AbortSignal) => Promise<Result>} run
 * @param {() => void} onSlow Called when the visitor should see a sign of waiting.
 */
export async function withTimeout(request, run, onSlow) {
  const timers = [setTimeout(() => request.abort(), TIMEOUT_MS), setTimeout(() => request.signal.aborted || onSlow(), SLOW_MS)];
  try {
    return await run(request.signal);
  } finally {
    timers.forEach(clearTimeout);
  }
}

/**
 * Returns false if a listener called preventDefault().
 * @param {Element} host
 * @param {string} name
 * @param {unknown} detail
 */
export const emit = (host, name, detail) =>
  host.dispatchEvent(new CustomEvent(`trifecta-${name}`, { detail, bubbles: true, composed: true, cancelable: true }));

/**
 * Gives the cause to the page's scripts and to the developer tools. Returns what the visitor reads, which may be nothing.
 * @param {Element} host
 * @param {unknown} error
 * @param {string} name Of the wording.
 * @param {string} english
 */
export function reportFailure(host, error, name, english) {
  if (!emit(host, 'error', error)) return '';
  console.warn(`${host.localName}: search failed: ${/** @type {SearchError} */ (error).message}`);
  return wording(host, name, english);
}

export class Collection {
  #host;
  #place = '';  // of the visitor, as LAT,LON
  #placeAskedAt = -Infinity;

  /** @param {TrifectaElement} host */
  constructor(host) { this.#host = host; }

  /**
   * No search waits for the place, since the visitor may never answer the browser's question.
   * @param {() => void} onFound
   */
  locate(onFound) {
    if (this.#host.getAttribute('near') !== 'auto' || Date.now() - this.#placeAskedAt < PLACE_AGE_MS) return;
    this.#placeAskedAt = Date.now();
    navigator.geolocation?.getCurrentPosition(({ coords }) => {
      this.#place = [coords.latitude, coords.longitude].map(degrees => degrees.toFixed(PLACE_DECIMALS)).join();
      onFound();
    }, () => { this.#place = ''; }, { maximumAge: PLACE_AGE_MS });
  }

  /** @param {string} query */
  urlFor(query) {
    const host = this.#host, suggests = host.hasAttribute('suggest'), limit = host.getAttribute('limit');
    const url = this.#endpoint(suggests ? 'suggest' : 'search'), parameters = url.searchParams;
    if (limit) parameters.set('limit', limit);
    for (const tag of listIn(host, 'tags')) parameters.append('tag', tag);
    parameters.set('q', query);
    if (suggests) return url;
    for (const [name, value] of Object.entries({ fold: 'true', typos: 'auto', weights: 'true', values: 'true' })) {
      if (!parameters.has(name)) parameters.set(name, value);
    }
    if (['detail', 'image', 'href'].some(name => host.getAttribute(name)?.includes('{value.'))) parameters.set('value_name', 'true');
    if (host.hasAttribute('no-log')) parameters.set('log', 'false');
    const distinctTag = host.getAttribute('distinct-tag');
    if (distinctTag) parameters.set('distinct_tag', distinctTag);
    else if (host.hasAttribute('distinct')) parameters.set('distinct', 'true');
    for (const range of listIn(host, 'range')) parameters.append('range', range);
    for (const boost of listIn(host, 'boost')) parameters.append('boost', boost);
    const near = host.getAttribute('near'), within = host.getAttribute('within');
    const place = near === 'auto' ? this.#place : near;
    if (place) parameters.set('near', place);
    if (within && parameters.has('near')) parameters.set('within', within);
    return url;
  }

  /**
   * Resolves with the members of the response, whose results are `items`.
   * @param {URL} url
   * @param {AbortSignal} signal
   */
  async read(url, signal) {
    const response = await fetch(url, { headers: this.#host.headers, signal }).catch(() => {
      throw new Error(signal.aborted ? `${url.host} did not respond in time`
        : `cannot reach ${url.host}, or it does not allow requests from this page`);
    });
    const body = await response.json().catch(() => null);
    if (!response.ok || !Array.isArray(body?.results)) {
      throw Object.assign(new Error(body?.detail ?? `unexpected response from ${url.host} (HTTP ${response.status})`),
        { status: response.status, code: body?.code });
    }
    /** @type {Item[]} */
    const items = body.items ?? wordsAsItems(body, url.searchParams.get('q') ?? '');
    const { tiers, value_name } = body;
    return { ...body, items: items.map((item, i) => ({ ...item, ...tiers && { tier: tiers[i] }, ...value_name && { value_name } })) };
  }

  /**
   * Resolves with nothing if the item is gone, or the key may not find it.
   * @param {string} id
   * @returns {Promise<Item | undefined>}
   */
  async itemWithId(id) {
    const url = this.#endpoint('search');
    for (const [name, value] of Object.entries({ q: '', id, log: 'false' })) url.searchParams.set(name, value);
    /** @type {Record<'items', Item[]>} */
    const { items } = await this.read(url, AbortSignal.timeout(TIMEOUT_MS));
    return items.find(item => item.id === id);
  }

  /**
   * Counts a choice, if the element has `clicks`. The request outlives the page, and as text/plain needs no preflight.
   * @param {Item} item
   */
  async reportClick({ id }) {
    if (!this.#host.hasAttribute('clicks') || this.#host.hasAttribute('suggest')) return;
    try {
      const url = this.#endpoint('click'), key = url.searchParams.get('key');
      url.search = String(new URLSearchParams(key ? { key } : {}));
      const response = await fetch(url, { method: 'POST', body: JSON.stringify({ id }), headers: this.#host.headers, keepalive: true });
      if (!response.ok) throw new Error((await response.json().catch(() => null))?.detail ?? `HTTP ${response.status}`);
    } catch (error) {
      console.warn(`${this.#host.localName}: click not counted: ${Object(error).message}`);
    }
  }

  /** @param {string} route Under the collection. */
  #endpoint(route) {
    const collection = this.#host.getAttribute('url');
    if (!collection) throw new Error("the url attribute is missing; set it to the collection's URL");
    const url = new URL(collection, document.baseURI);
    url.pathname = url.pathname.replace(/\/?$/, '/' + route);
    // As a parameter, the key needs no CORS preflight. React and Vue reserve the attribute "key".
    const key = this.#host.getAttribute('search-key') ?? this.#host.getAttribute('key');
    if (key) url.searchParams.set('key', key);
    return url;
  }
}

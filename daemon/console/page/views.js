// The five views of the console, and their addresses, such as #collection=shop&view=data.
import { $ } from './dom.js';

const VIEWS = ['search', 'data', 'tuning', 'install', 'cluster'];

// What the address names. The event "moved" on the document follows each change.
export const place = { collection: '', view: 'search' };

/** @type {(collection: string, view?: string) => string} */
export const addressOf = (collection, view = 'search') =>
  '#' + new URLSearchParams({ ...collection && { collection }, ...view !== 'search' && { view } });

export function followAddress() {
  const named = new URLSearchParams(location.hash.slice(1)), view = named.get('view') ?? '';
  const former = place.collection;
  place.collection = (named.get('collection') ?? '').trim().toLowerCase();
  document.body.dataset.view = place.view = VIEWS.includes(view) ? view : 'search';
  for (const one of VIEWS) {
    $('view-' + one).hidden = one !== place.view;
    $('to-' + one).setAttribute('href', addressOf(place.collection, one));
    $('to-' + one).ariaCurrent = one === place.view ? 'page' : null;
  }
  document.dispatchEvent(new CustomEvent('moved', { detail: { toOtherCollection: place.collection !== former } }));
}

/**
 * @param {string} view
 * @param {string} collection
 * @param {boolean} replaces The browser's Back skips the present address.
 */
export function go(view, collection = place.collection, replaces = false) {
  if (view === place.view && collection === place.collection) return;
  history[replaces ? 'replaceState' : 'pushState'](null, '', addressOf(collection, view));
  followAddress();
}

window.addEventListener('hashchange', followAddress);

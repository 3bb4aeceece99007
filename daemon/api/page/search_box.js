// The collection chooser and the search box: two <trifecta-search> elements.
'use strict';

// --- Collections ---

const NAME = /^[a-z0-9][a-z0-9_.-]{0,47}$/;
const NAME_RULE = 'a collection name is 1 to 48 characters of a-z0-9_.- and begins with a letter or digit';
const NAMES_LISTED = 10;

let collection = '';     // the one that is searched; '' is the default collection
let holdsItems = false;  // known once its size is
let sizing = null;       // the request for its size, while one is in progress

const chooser = $('collection').parentElement, box = $('search').parentElement;
const typedName = () => $('collection').value.trim().toLowerCase();

// The name is checked here because the browser would resolve ".." to the default collection's routes.
const hasValidName = () => !collection || NAME.test(collection);

function collectionPath() {
  if (!hasValidName()) throw new Error(NAME_RULE);
  return collection ? 'api/v1/collections/' + collection : 'api/v1';
}

// During an upgrade, a load balancer may pass a request to a node that lacks these routes.
const messageOf = error => error.code === 'not_found'
  ? 'collections are unavailable until every node is upgraded' : error.message;

async function listCollections(_, signal) {
  const prefix = typedName();
  if (prefix && !NAME.test(prefix)) return { items: [], message: NAME_RULE };
  const items = prefix ? [] : [{ id: '', text: $('collection').placeholder }];
  try {
    const { collections, next } = await ask(`api/v1/collections?limit=${NAMES_LISTED}&q=${prefix}`, signal);
    items.push(...collections.map(({ name, type }) => ({ id: name, text: name, type })));
    return { items, message: next ? 'type to find more' : items.length ? '' : 'no name begins with this' };
  } catch (error) {
    return { items, message: messageOf(error) };
  }
}

async function showSize() {
  sizing?.abort();
  const request = sizing = new AbortController();
  try {
    const { count, type } = await ask(collectionPath() + (collection ? '' : '/count'), request.signal);
    write($('collection-size'),
      `${several(count, type === 'items' ? 'item' : 'word')} in ${collection || 'the default collection'}`);
    if (holdsItems !== (type === 'items')) {
      holdsItems = !holdsItems;
      write($('search').labels[0], holdsItems ? 'Items that match' : 'Words that begin with');
      describeSearch();
    }
  } catch (error) {
    if (error.name !== 'AbortError') write($('collection-size'), messageOf(error));
  }
  if (sizing === request) sizing = null;
}

// Switches to the collection in the input, and keeps its name in the URL for reloads and links.
function useCollection() {
  chooser.close();
  $('collection').value = typedName() === $('collection').placeholder ? '' : typedName();
  if ($('collection').value === collection) return;
  collection = $('collection').value;
  history.replaceState(null, '', location.pathname + location.search +
    (collection ? '#' + new URLSearchParams({ collection }) : ''));
  write($('collection-size'), '');
  write($('found'), '');
  aimSearchBox();
  showSize();
  box.search();
}

function followUrl() {
  $('collection').value = new URLSearchParams(location.hash.slice(1)).get('collection') ?? '';
  useCollection();
}

// --- Words and items ---

let counting = null;  // the request for the number of matching words
let listed = 0;       // results of the last search

function aimSearchBox() {
  box.headers = token ? { Authorization: 'Bearer ' + token } : {};
  const url = hasValidName() ? root + collectionPath() : '';
  if (box.getAttribute('url') !== url) box.setAttribute('url', url);
}

// Shows how many words begin with the text, and their partitions. Items are partitioned by id, so
// only a chosen item has one.
async function describeSearch() {
  counting?.abort();
  const { signal } = counting = new AbortController(), text = $('search').value;
  const id = box.item?.text === text ? box.item.id : '';
  pointTo(holdsItems ? id : text, collection);
  if (holdsItems || !text) return write($('found'), holdsItems && id ? `id ${id}` : '');
  try {
    const { count } = await ask(`${collectionPath()}/count?q=${encodeURIComponent(text)}`, signal);
    write($('found'), count ? several(count, 'word') : listed ? 'none; closest matches:' : 'none');
  } catch (error) {
    if (error.name !== 'AbortError') write($('found'), messageOf(error));
  }
}

box.describe = ({ tags = [], weight }) => [...tags, ...weight ? [number(weight)] : []].join(' \u00b7 ');
box.addEventListener('trifecta-results', ({ detail }) => {
  listed = detail.items.length;
  describeSearch();
});
box.addEventListener('trifecta-error', event => {
  // The line below the inputs has these errors already.
  if (!hasValidName() || ['collection_not_found', 'not_found'].includes(event.detail.code)) event.preventDefault();
  listed = 0;
  describeSearch();
});
box.addEventListener('change', describeSearch);
$('search-form').addEventListener('submit', event => {
  event.preventDefault();
  box.search();
});

chooser.source = listCollections;
chooser.describe = ({ type }) => type === 'items' ? type : '';
chooser.addEventListener('change', useCollection);
chooser.addEventListener('focusout', useCollection);
$('collection-form').addEventListener('submit', event => {
  event.preventDefault();
  useCollection();
});

function refreshed() {
  aimSearchBox();
  if (!sizing) showSize();
}
document.addEventListener('refreshed', refreshed);
window.addEventListener('hashchange', followUrl);
$('collection-form').hidden = false;
aimSearchBox();
followUrl();
if (cluster) refreshed();  // the first refresh may finish before this script runs

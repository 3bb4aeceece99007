// The list of collections, and two <trifecta-search> elements: the collection chooser and the search box.
import { NAME, NAME_RULE, ask, credentials, describe, pathOf, root, titleOf } from './api.js';
import { isScoped, pointTo, showRows } from './cluster.js';
import { CollectionPage } from './collection_page.js';
import { $, make, number, several, write } from './dom.js';
import { forgetDrafts } from './draft.js';
import { explanationOf, orderOf } from './explanation.js';
import { ImportPanel } from './import_panel.js';
import { Pager } from './pager.js';
import { addressOf, followAddress, go, place } from './views.js';

// --- Collections ---

const NAMES_LISTED = 10;

let collection = null;   // the name of the one that is shown; '' is the default collection
let described = null;    // that collection, once its size is known
let holdsItems = false;  // likewise
let sizing = null;       // the request for its size, while one is in progress

const chooser = $('collection').parentElement, box = $('search-box');
const collectionPage = new CollectionPage(tryQuery, showDropped);
new ImportPanel(showLoaded);
const typedName = () => $('collection').value.trim().toLowerCase();

// The name is checked here because the browser would resolve ".." to the default collection's routes.
const hasValidName = () => !collection || NAME.test(collection);

function collectionPath() {
  if (!hasValidName()) throw new Error(NAME_RULE);
  if (isScoped && !collection) throw new Error('choose a collection');
  return pathOf(collection);
}

// During an upgrade, a load balancer may pass a request to a node that lacks these routes.
const messageOf = error => error.code === 'not_found'
  ? 'collections are unavailable until every node is upgraded' : error.message;

async function listCollections(_, signal) {
  const prefix = typedName();
  if (prefix && !NAME.test(prefix)) return { items: [], message: NAME_RULE };
  const items = prefix || isScoped ? [] : [{ id: '', text: $('collection').placeholder }];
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
    collectionPath();
    described = await describe(collection, request.signal);
    const { count, type } = described;
    showDescribed();
    showCount(collection, number(count));
    write($('collection-size'),
      `${several(count, type === 'items' ? 'item' : 'word')} in ${titleOf(collection)}`);
    if (holdsItems !== (type === 'items')) {
      holdsItems = !holdsItems;
      write($('search').labels[0], holdsItems ? 'Items that match' : 'Words that begin with');
      describeSearch();
    }
  } catch (error) {
    if (error.name !== 'AbortError') write($('collection-size'), messageOf(error));
    if (error.code === 'collection_not_found') forgetDrafts(collection);
    if (['collection_not_found', 'token_out_of_scope'].includes(error.code)) {
      described = null;
      showDescribed();
    }
  }
  if (sizing === request) sizing = null;
}

function showDescribed() {
  collectionPage.show(described);
  $('search-form').hidden = !collection && (isScoped || described?.count === 0);
  $('no-collection').hidden = Boolean(collection) || !(place.view === 'install' || place.view === 'tuning' && isScoped);
}

// Switches to the collection in the input.
function useCollection() {
  chooser.close();
  $('collection').value = typedName() === $('collection').placeholder ? '' : typedName();
  go(place.view, $('collection').value);
}

function followPlace() {
  write($('notice'), '');
  collectionPage.clearChoice();
  if (place.collection !== collection) {
    $('collection').value = collection = place.collection;
    described = null;
    catalogDue = 0;
    write($('collection-size'), '');
    write($('found'), '');
    box.close();  // a search would be logged as a query in this collection
    aimSearchBox();
    listed = 0;
    if ($('search').value) describeSearch();
  }
  showDescribed();
  showSize();
  showCatalogIfDue();
}

function showLoaded(name, outcome) {
  described = null;
  collectionPage.startOver(name);
  if (outcome) $('search').value = '';
  go(outcome ? 'search' : 'data', name);
  followPlace();
  write($('notice'), outcome && outcome + (name ? ' Try a search, and then choose Install.' : ' Try a search.'));
  if (outcome) box.focus();
}

function showDropped(name) {
  go('data', '');
  write($('notice'), `Dropped ${name}.`);
  $('file').focus();
}

// --- The list of collections ---

// Each row costs a count, so the list is refreshed less often than the nodes.
const CATALOG_MS = 30_000;

const catalogPages = new Pager($('catalog-pages'), showCatalog);
let catalogRows = new Map();  // by name
let catalogDue = 0;
let listing = null;  // the requests for the page

function catalogRow({ name, type, ranking = 'weight', language, half_life, clicks, query_log }) {
  let row = catalogRows.get(name);
  if (!row) {
    const link = make('a', { href: addressOf(name) }, name || $('collection').placeholder);
    link.addEventListener('click', () => setTimeout(() => {  // following the link resets the focus
      followAddress();
      box.focus();
    }));
    row = make('tr', { role: 'row' }, make('th', { role: 'rowheader', scope: 'row' }, link),
      ...['type', 'number', 'settings'].map(kind => make('td', { role: 'cell', class: kind })));
  }
  write(row.querySelector('.type'), type);
  write(row.querySelector('.settings'), type !== 'items' ? ''
    : [`ranking by ${ranking}`, language && `language ${language}`, half_life && `half-life ${half_life}`,
       clicks && 'clicks on', query_log && `queries logged in ${query_log}`].filter(Boolean).join(', '));
  return row;
}

function showCount(name, text) {
  if (catalogRows.has(name)) write(catalogRows.get(name).querySelector('.number'), text);
}

async function showCatalog() {
  listing?.abort();
  const { signal } = listing = new AbortController(), { after } = catalogPages;
  catalogDue = performance.now() + CATALOG_MS;
  const { collections = [], next = null, problem = '' } = await ask(
    `api/v1/collections?limit=${NAMES_LISTED}&after=${after}`, signal).catch(error => ({ problem: messageOf(error) }));
  if (signal.aborted) return;
  if (problem) catalogDue = 0;
  if (!after && !isScoped) collections.unshift({ name: '', type: 'words' });
  catalogRows = new Map(collections.map(one => [one.name, catalogRow(one)]));
  showRows($('collections'), [...catalogRows.values()]);
  write($('catalog-error'), problem);
  catalogPages.show(next);
  $('catalog').hidden = !showsCatalog();
  for (const { name } of collections) {  // one at a time, which leaves the browser's connections to searches
    const text = await describe(name, signal).then(({ count }) => number(count), () => 'unknown');
    if (signal.aborted) return;
    showCount(name, text);
    if (text === '0' && !name && collections.length === 1 && !problem) invite();
  }
  if (!collections.length && !after && !problem) invite();
}

const showsCatalog = () => !collection && place.view !== 'cluster';

function showCatalogIfDue() {
  $('catalog').hidden = !showsCatalog() || !catalogRows.size;
  if (showsCatalog() && performance.now() >= catalogDue) showCatalog();
}

// For a cluster without data.
function invite() {
  catalogRows.clear();
  catalogDue = 0;
  $('catalog').hidden = true;
  if (!collection && place.view === 'search') go('data', '', true);
}

// --- Words and items ---

let counting = null;  // the request for the number of matching words
let listed = 0;       // results of the last search
let lastQuery = '';   // a choice replaces it in the input

function aimSearchBox() {
  box.headers = credentials();
  $('collection').placeholder = isScoped ? '' : '(default)';
  const parameters = $('explain').checked ? 'explain=true' : '';
  const url = hasValidName() ? root + pathOf(collection) + (parameters && '?' + parameters) : '';
  if (box.getAttribute('url') !== url) box.setAttribute('url', url);
}

function tryQuery(query) {
  go('search');
  $('search').value = query;
  box.focus();
  $('search').dispatchEvent(new Event('input'));
  if (box.item) box.search();  // the chosen item's own text is no edit
}

// Shows how many words begin with the text, and their partitions. Items are partitioned by id, so
// only a chosen item has one.
async function describeSearch() {
  counting?.abort();
  const { signal } = counting = new AbortController(), text = $('search').value;
  const id = box.item?.text === text ? box.item.id : '';
  if (!id && document.activeElement === $('search')) collectionPage.clearChoice();
  pointTo(holdsItems ? id : text, collection);
  if (holdsItems || !text) return write($('found'), holdsItems && id ? `id ${id}` : '');
  try {
    const { count } = await ask(`${collectionPath()}/count?q=${encodeURIComponent(text)}`, signal);
    write($('found'), count ? several(count, 'word') : listed ? 'none; closest matches:' : 'none');
  } catch (error) {
    if (error.name !== 'AbortError') write($('found'), messageOf(error));
  }
}

box.setAttribute('pinned-text', 'Pinned');
const searchNode = box.source, describeForVisitors = box.describe;
box.source = async (query, signal) => {
  const { items } = await searchNode(query, signal);
  return { items, message: $('explain').checked && items.length ? orderOf(items[0], described ?? {}) : undefined };
};
box.describe = (item, items) => $('explain').checked ? explanationOf(item, described ?? {})
  : holdsItems ? describeForVisitors(item, items) : item.weight ? number(item.weight) : '';
$('explain').addEventListener('change', () => {
  aimSearchBox();
  if (!$('search').value) return;
  box.focus();
  box.search();
});
box.addEventListener('trifecta-results', ({ detail }) => {
  listed = detail.items.length;
  lastQuery = detail.query;
  describeSearch();
});
box.addEventListener('trifecta-error', event => {
  // The line below the inputs has these errors already.
  if (!hasValidName() || ['collection_not_found', 'not_found'].includes(event.detail.code)) event.preventDefault();
  listed = 0;
  describeSearch();
});
// Unlike a visitor, the owner gets the cause.
document.addEventListener('trifecta-error', ({ target, detail }) => target.setAttribute('error-text', `Search failed: ${detail.message}`));
box.addEventListener('trifecta-select', ({ detail }) => collectionPage.choose(detail, lastQuery));
box.addEventListener('change', describeSearch);
$('search-form').addEventListener('submit', event => {
  event.preventDefault();
  if (!holdsItems) box.search();  // otherwise the page of results shows them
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
  if (!described) showDescribed();
  if (!sizing) showSize();
  showCatalogIfDue();
}
document.addEventListener('refreshed', refreshed);
$('token-form').addEventListener('submit', () => {
  catalogPages.reset();
  catalogDue = 0;
});
document.addEventListener('moved', followPlace);
document.addEventListener('changed', showSize);
$('collection-form').hidden = $('explain-label').hidden = $('views').hidden = false;
followAddress();

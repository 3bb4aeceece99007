// The list of collections, and two <trifecta-search> elements: the collection chooser and the search box.
import { NAME, NAME_RULE, ask, credentials, pathOf, root } from './api.js';
import { isScoped, pointTo, showRows } from './cluster.js';
import { CollectionPage } from './collection_page.js';
import { $, make, number, quoted, several, write } from './dom.js';
import { ImportPanel } from './import_panel.js';

// --- Collections ---

const NAMES_LISTED = 10;

let collection = '';     // the one that is searched; '' is the default collection
let holdsItems = false;  // known once its size is
let halfLife = '';       // likewise
let sizing = null;       // the request for its size, while one is in progress

const chooser = $('collection').parentElement, box = $('search').parentElement;
const collectionPage = new CollectionPage(tryQuery, () => box.search());
const importPanel = new ImportPanel(() => collection, showLoaded);
const typedName = () => $('collection').value.trim().toLowerCase();

// The name is checked here because the browser would resolve ".." to the default collection's routes.
const hasValidName = () => !collection || NAME.test(collection);

function collectionPath() {
  if (!hasValidName()) throw new Error(NAME_RULE);
  if (isScoped && !collection) throw new Error('choose a collection');
  return pathOf(collection);
}

const inspect = (path, signal) => ask(path === pathOf('') ? path + '/count' : path, signal);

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
    const described = await inspect(collectionPath(), request.signal), { count, type, half_life } = described;
    collectionPage.show(collection ? described : null);
    halfLife = half_life;
    $('by-numbers').hidden = !described.fields?.numbers;
    showCount(collection, number(count));
    write($('collection-size'),
      `${several(count, type === 'items' ? 'item' : 'word')} in ${collection || 'the default collection'}`);
    if (holdsItems !== (type === 'items')) {
      holdsItems = !holdsItems;
      write($('search').labels[0], holdsItems ? 'Items that match' : 'Words that begin with');
      describeSearch();
    }
  } catch (error) {
    if (error.name !== 'AbortError') write($('collection-size'), messageOf(error));
    if (['collection_not_found', 'token_out_of_scope'].includes(error.code)) collectionPage.show(null);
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
  $('sort').value = $('range').value = '';
  $('by-numbers').hidden = true;
  collectionPage.clearChoice();
  collectionPage.show(null);
  aimSearchBox();
  showSize();
  box.search();
}

function followUrl() {
  $('collection').value = new URLSearchParams(location.hash.slice(1)).get('collection') ?? '';
  useCollection();
}

function showLoaded(name) {
  $('collection').value = name;
  useCollection();
  collectionPage.closePanels();
  showSize();
  showCatalog();
}

// --- The list of collections ---

// Each row costs a count, so the list is refreshed less often than the nodes.
const CATALOG_MS = 30_000;

const cursors = [''];  // of each page up to the one that is shown
let nextCursor = null;
let catalogRows = new Map();  // by name
let catalogDue = 0;
let listing = null;  // the requests for the page

function catalogRow({ name, type, ranking = 'weight', language, half_life, clicks, query_log }) {
  let row = catalogRows.get(name);
  if (!row) {
    const link = make('a', { href: '#' + new URLSearchParams({ collection: name }) }, name || $('collection').placeholder);
    link.addEventListener('click', () => setTimeout(() => {  // following the link resets the focus
      followUrl();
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
  const { signal } = listing = new AbortController(), after = cursors.at(-1);
  catalogDue = performance.now() + CATALOG_MS;
  const { collections = [], next = null, problem = '' } = await ask(
    `api/v1/collections?limit=${NAMES_LISTED}&after=${after}`, signal).catch(error => ({ problem: messageOf(error) }));
  if (signal.aborted) return;
  if (problem) catalogDue = 0;
  if (!after && !isScoped) collections.unshift({ name: '', type: 'words' });
  catalogRows = new Map(collections.map(one => [one.name, catalogRow(one)]));
  showRows($('collections'), [...catalogRows.values()]);
  nextCursor = next;
  write($('catalog-error'), problem);
  $('catalog-previous').ariaDisabled = String(!after);
  $('catalog-next').ariaDisabled = String(!next);
  $('catalog-pages').hidden = !after && !next;
  $('catalog').hidden = false;
  for (const { name } of collections) {  // one at a time, which leaves the browser's connections to searches
    const text = await inspect(pathOf(name), signal).then(({ count }) => number(count), () => 'unknown');
    if (signal.aborted) return;
    showCount(name, text);
    if (text === '0' && !name && collections.length === 1 && !problem) importPanel.invite();
  }
  if (!collections.length && !after && !problem) importPanel.invite();
}

$('catalog-previous').addEventListener('click', () => {
  if (cursors.length > 1) cursors.pop();
  nextCursor = null;
  showCatalog();
});
$('catalog-next').addEventListener('click', () => {
  if (nextCursor) cursors.push(nextCursor);
  nextCursor = null;
  showCatalog();
});

// --- Why a result ranks where it does: the node's explanation, in the order in which it sorts ---

// By tier: Closeness in storage/match/query.h.
const WORD_MATCHES = ['equals the query', 'equals the query, ignoring case, accents and marks',
  'begins with the query', 'begins with the query, ignoring case, accents and marks',
  '1 typo from the query', 'begins 1 typo from the query', '2 typos from the query', 'begins 2 typos from the query'];

function relevanceReasons({ cost, exact_cost = cost, strength, exact_name, exact_code, terms, factors }, weight) {
  const matches = terms.map(({ term, match, text, in: part, field: member = part, cost, exact_cost = cost }) =>
    `${quoted(term)}${text ? ' \u2192 ' + text : ''} (${match}${member ? ' in ' + member : ''}${cost ? ' +' + exact_cost : ''})`);
  const product = Object.values(factors).reduce((a, b) => a * b, 1);
  const named = Object.entries(factors).map(([name, factor]) => ` \u00d7\u00a0${+factor.toFixed(3)}\u00a0${name}`).join('');
  // A decayed weight is reported rounded, so its product would not be what the node compares.
  const score = halfLife ? `Score: decayed weight of about ${number(weight)}`
    : `Score ${number((weight + 1) * product)}: (weight ${number(weight)} + 1)`;
  return [...exact_name ? ['Exact name'] : [], ...exact_code ? ['Exact code, which follows only a cost of 0'] : [],
          ...terms.length ? [`Cost ${exact_cost}: ${matches.join(', ')}`] : [],
          ...strength && strength !== 'close' ? [`A ${strength} match`] : [], score + named];
}

function explanationOf({ explain, tier, pinned, weight = 0 }) {
  // A node of an older release reports no tier.
  const match = tier === undefined ? '' : `Match: ${holdsItems ? several(tier, 'typo') : WORD_MATCHES[tier]}. `;
  const reasons = pinned ? ['A pin puts it here, whatever its score']
    : explain ? relevanceReasons(explain, weight) : [`${match}Weight ${number(weight)}`];
  return make('span', { class: 'reasons' }, ...reasons.map(reason => make('span', {}, reason)));
}

const orderOf = ({ explain, pinned }) => (pinned ? 'Sorted by pins, ' : 'Sorted by ') + (
  numberParameters().sort ? `${numberParameters().sort}, higher weight, shorter text, then id`
  : explain || pinned ? 'exact name, lower cost, higher score, shorter text, then id'
  : holdsItems ? 'fewer typos, higher weight, shorter text, then id' : 'closer match, higher weight, then byte order');

// --- Words and items ---

let counting = null;  // the request for the number of matching words
let listed = 0;       // results of the last search
let lastQuery = '';   // a choice replaces it in the input

const numberParameters = () => ({ sort: $('sort').value.trim(), range: $('range').value.trim() });

function aimSearchBox() {
  box.headers = credentials();
  $('search-form').hidden = isScoped && !collection;
  $('collection').placeholder = isScoped ? '' : '(default)';
  const parameters = String(new URLSearchParams(Object.entries({ explain: $('explain').checked && 'true', ...numberParameters() })
    .filter(([, value]) => value)));
  const url = hasValidName() ? root + pathOf(collection) + (parameters && '?' + parameters) : '';
  if (box.getAttribute('url') !== url) box.setAttribute('url', url);
}

function tryQuery(query) {
  $('search').value = query;
  $('search-form').scrollIntoView({ block: 'nearest' });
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
  if (!id) collectionPage.clearChoice();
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
const searchNode = box.source;
box.source = async (query, signal) => {
  const { items } = await searchNode(query, signal);
  return { items, message: $('explain').checked && items.length ? orderOf(items[0]) : undefined };
};
box.describe = item => $('explain').checked ? explanationOf(item)
  : [...item.tags ?? [], ...Object.entries(item.numbers ?? {}).map(([name, values]) => `${name} ${[values].flat().join('..')}`),
     ...item.weight ? [number(item.weight)] : []].join(' \u00b7 ');
for (const control of ['explain', 'sort', 'range']) {
  $(control).addEventListener('change', () => {
    aimSearchBox();
    if (!$('search').value) return;
    box.focus();
    box.search();
  });
}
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
box.addEventListener('trifecta-select', ({ detail }) => collectionPage.choose(detail, lastQuery));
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
  if (performance.now() >= catalogDue) showCatalog();
}
document.addEventListener('refreshed', refreshed);
$('token-form').addEventListener('submit', () => {
  cursors.length = 1;
  catalogDue = 0;
});
window.addEventListener('hashchange', followUrl);
$('collection-form').hidden = $('explain-label').hidden = false;
aimSearchBox();
followUrl();

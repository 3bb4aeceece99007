// Drives Algolia's unmodified clients and widgets in Chromium, from another origin than the three nodes
// that they search. package.json pins their versions.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { after, before, test } from 'node:test';
import { Browser, LEFT, packages, signal, startNode, stopAll } from './browser.mjs';

const directory = mkdtempSync(tmpdir() + '/trifecta-algolia-');
const markup = 'Zebra <img src=x onerror="window.ran=true"> &amp; <b>co</b>';
const bolts = Array.from({ length: 7 }, (_, n) => `Bolt ${n}`);
const products = [
  { id: 'd1', text: 'Cordless Drill', weight: 90, tags: ['vendor=acme', 'sale'], value: { price: 99 } },
  { id: 'd2', text: 'Hammer Drill', weight: 80, tags: ['vendor=Big Tools'] },
  { id: 'd3', text: 'Hair Dryer', weight: 70, tags: ['vendor=acme'], aliases: ['Föhn'] },
  { id: 'markup', text: markup },
  ...bolts.map(text => ({ text })),
];
const catalog = [['Galaxy', 'Samsung', 'Phones', 'Android'], ['Pixel', 'Google', 'Phones', 'Android'],
  ['iPhone', 'Apple', 'Phones', 'iOS'], ['Frame', 'Samsung', 'TV', 'QLED'], ['Spinner', 'Samsonite', 'Travel', 'Cases'],
].map(([text, brand, top, sub], n) => ({ text, weight: 9 - n, tags: [`brand=${brand}`, `path.0=${top}`, `path.1=${top} > ${sub}`] }));
const clients = {
  4: { script: 'algoliasearch-4/dist/algoliasearch.umd.js', create: 'algoliasearch', package: 'algoliasearch-4',
       searchOne: '(name, { query, ...rest }) => client.initIndex(name).search(query, rest)' },
  5: { script: 'algoliasearch/dist/algoliasearch.umd.js', create: 'algoliasearch.algoliasearch', package: 'algoliasearch',
       searchOne: '(indexName, searchParams) => client.searchSingleIndex({ indexName, searchParams })' },
};
const widgets = {
  Autocomplete: {
    script: '@algolia/autocomplete-js/dist/umd/index.production.js', hits: '.aa-Item',
    code: `const { autocomplete, getAlgoliaResults } = window['@algolia/autocomplete-js'];
      autocomplete({ container: '#box', detachedMediaQuery: 'none', getSources: ({ query }) => ['products', 'words'].map(indexName => ({
        sourceId: indexName,
        getItems: () => getAlgoliaResults({ searchClient: client, queries: [{ indexName, params: { query } }] }),
        templates: { item: ({ item, components }) => components.Highlight({ hit: item, attribute: 'text' }) },
      })) });`,
  },
  InstantSearch: {
    script: 'instantsearch.js/dist/instantsearch.production.min.js', hits: '.ais-Hits-item',
    code: `const { configure, hits, index, pagination, searchBox, stats } = instantsearch.widgets;
      const templates = { item: (hit, { components }) => components.Highlight({ hit, attribute: 'text' }) };
      window.search = instantsearch({ indexName: 'products', searchClient: client }).addWidgets([
        configure({ hitsPerPage: 3 }), searchBox({ container: '#box' }), hits({ container: '#products', templates }),
        stats({ container: '#stats' }), pagination({ container: '#pages' }),
        index({ indexName: 'words' }).addWidgets([hits({ container: '#words', templates })]),
      ]);
      search.start();`,
  },
};
const recentSearches = {
  script: ['js', 'plugin-recent-searches', 'plugin-query-suggestions']
    .map(name => `@algolia/autocomplete-${name}/dist/umd/index.production.js`).join('&script='),
  code: `const part = name => window['@algolia/autocomplete-' + name];
    const recent = part('plugin-recent-searches').createLocalStorageRecentSearchesPlugin({ key: 'test' });
    const suggestions = part('plugin-query-suggestions').createQuerySuggestionsPlugin({
      searchClient: client, indexName: 'suggestions', getSearchParams: () => recent.data.getAlgoliaSearchParams() });
    part('js').autocomplete({ container: '#box', detachedMediaQuery: 'none', plugins: [recent, suggestions] });`,
};
const brandBox = {
  script: widgets.Autocomplete.script,
  code: `const { autocomplete, getAlgoliaFacets } = window['@algolia/autocomplete-js'];
    autocomplete({ container: '#box', detachedMediaQuery: 'none', getSources: ({ query }) => [{
      sourceId: 'brands',
      getItems: () => getAlgoliaFacets({ searchClient: client,
        queries: [{ indexName: 'catalog', facet: 'brand', params: { facetQuery: query, maxFacetHits: 5 } }] }),
      templates: { item: ({ item, components }) => [components.Highlight({ hit: item, attribute: 'label' }), ' ' + item.count] },
    }] });`,
};
const facetedPage = {
  script: widgets.InstantSearch.script,
  code: `const { hierarchicalMenu, hits, refinementList } = instantsearch.widgets;
    instantsearch({ indexName: 'catalog', searchClient: client }).addWidgets([
      refinementList({ container: '#box', attribute: 'brand', searchable: true }),
      hierarchicalMenu({ container: '#more', attributes: ['path.0', 'path.1'] }),
      hits({ container: '#products', templates: { item: (hit, { components }) => components.Highlight({ hit, attribute: 'text' }) } }),
    ]).start();`,
};
const shoes = [['Clog', 10, 2], ['Sandal', 25, 5], ['Boot', 60, 4], ['Loafer', 110, 3]]
  .map(([name, price, rating], n) => ({ objectID: name, name, price, rating, sales: 9 - n }));
const shopPage = {
  script: widgets.InstantSearch.script,
  code: `const { hits, rangeSlider, ratingMenu, sortBy, stats } = instantsearch.widgets;
    instantsearch({ indexName: 'shoes', searchClient: client }).addWidgets([
      rangeSlider({ container: '#box', attribute: 'price', pips: false }), ratingMenu({ container: '#more', attribute: 'rating' }),
      sortBy({ container: '#pages', items: ['shoes', 'shoes_dearest'].map(value => ({ value, label: value })) }),
      hits({ container: '#products', templates: { item: hit => hit.name } }), stats({ container: '#stats' }),
    ]).start();`,
};
const nodes = [];
let browser, key;

// Serves the packages, and a page that loads those in its query string and can reach only the nodes.
const site = http.createServer((request, response) => {
  const { pathname, searchParams } = new URL(request.url, 'http://localhost');
  if (pathname.endsWith('.js')) {
    return response.setHeader('Content-Type', 'text/javascript').end(readFileSync(packages + pathname));
  }
  response.writeHead(200, { 'Content-Type': 'text/html; charset=utf-8',
    'Content-Security-Policy': `default-src 'self' 'unsafe-inline' data: ${nodes.join(' ')}` });
  response.end(`<!DOCTYPE html><title>Test</title><link rel="icon" href="data:,">
    ${['box', 'products', 'words', 'stats', 'pages', 'more'].map(id => `<div id="${id}"></div>`).join('')}
    ${searchParams.getAll('script').map(script => `<script src="/${script}"></script>`).join('')}`);
});

const trifecta = (args, input) => execFileSync(process.env.TRIFECTA_BIN + '/trifecta',
  ['--node', nodes.at(-1), '--token-file', directory + '/token', ...args], { input, encoding: 'utf8', stdio: 'pipe' }).trim();

before(async () => {
  writeFileSync(directory + '/token', 'a-token-for-this-test', { mode: 0o600 });
  writeFileSync(directory + '/secret', 's'.repeat(64), { mode: 0o600 });
  for (const n of [0, 1, 2]) {
    nodes.push(await startNode(`${directory}/${n}`, '--token-file', directory + '/token',
      '--search-key-file', directory + '/secret', ...n ? ['--seeds', nodes[0]] : []));
  }
  trifecta(['health', '--wait', '2m']);
  trifecta(['-C', 'products', '--consistency', 'all', 'load', '--items'], products.map(one => JSON.stringify(one)).join('\n'));
  trifecta(['-C', 'words', '--consistency', 'all', 'load'], `drill bits\t5\n${markup}\t1\n`);
  trifecta(['-C', 'records', '--consistency', 'all', 'load', '--items', '--whole-record'],
    JSON.stringify([{ objectID: 'r1', name: markup, notes: [null, { long: 'one two three <i> zebra four five' }] }]));
  trifecta(['-C', 'catalog', '--consistency', 'all', 'load', '--items'], catalog.map(one => JSON.stringify(one)).join('\n'));
  trifecta(['-C', 'suggestions', '--consistency', 'all', 'load'], 'samsung\t5\nsamsung tv\t1\n');
  trifecta(['-C', 'private', 'add', 'plan']);
  for (const [method, path, body] of [
    ['PUT', 'shoes_dearest/settings', { ranking: ['desc(price)', 'typo', 'exact'] }],
    ['PUT', 'shoes/settings', { attributesForFaceting: ['price', 'rating'], customRanking: ['desc(sales)'], replicas: ['shoes_dearest'] }],
    ['POST', 'shoes/batch', { requests: shoes.map(record => ({ action: 'addObject', body: record })) }],
  ]) {
    const response = await fetch(`http://${nodes[0]}/1/indexes/${path}`,
      { method, body: JSON.stringify(body), headers: { 'x-algolia-api-key': 'a-token-for-this-test' } });
    assert.equal(response.status, 200, await response.text());
  }
  key = trifecta(['-C', 'products,words,records,catalog,suggestions,shoes', 'key', '--key-file', directory + '/secret']);
  await new Promise(listening => site.listen(0, '127.0.0.1', listening));
  browser = await Browser.open();
});

after(async () => {
  await browser?.close();
  site.close();
  stopAll();
  rmSync(directory, { recursive: true });
});

// The default timeouts of 1 and 2 seconds would make a busy machine look like a failed node.
const optionsOf = version => ({
  hosts: nodes.map(url => ({ url, protocol: 'http', ...version === '5' && { accept: 'readWrite' } })),
  timeouts: Object.fromEntries(['connect', 'read', 'write'].map(name => [name, version === '5' ? 30_000 : 30])),
});

let pages = 0;
async function open(version, widget, apiKey = key) {
  const { script, create, searchOne } = clients[version];
  await browser.visit(`http://localhost:${site.address().port}/?script=${script}${widget ? '&script=' + widget.script : ''}`);
  // Clients with the same application id would share what they know about failed hosts.
  await browser.run(`window.client = ${create}(...arguments); window.searchOne = ${searchOne}; ${widget?.code ?? ''}`,
    `app-${++pages}`, apiKey, optionsOf(version));
}

const search = (index, parameters) => browser.run(
  'return searchOne(...arguments).catch(({ name, status, message }) => ({ failure: `${name} ${status}: ${message}` }))',
  index, parameters);
const requestsFor = path => `performance.getEntriesByType('resource').filter(entry => entry.name.includes('${path}')).length`;

for (const version of Object.keys(clients)) {
  test(`algoliasearch ${version} gets hits with their values, tags and escaped highlights`, async () => {
    await open(version);
    const { hits: [{ _highlightResult, _tags, ...hit }], nbHits } = await search('products', { query: 'cordl' });
    assert.deepEqual([hit, _tags.sort(), _highlightResult.text.value, nbHits],
      [{ objectID: 'd1', text: 'Cordless Drill', weight: 90, price: 99 }, ['sale', 'vendor=acme'], '<em>Cordl</em>ess Drill', 1]);
    assert.equal((await search('products', { query: 'föhn' })).hits[0]._highlightResult.text.value, 'Hair Dryer');
    for (const index of ['products', 'words']) {
      const { hits } = await search(index, { query: 'zebra' });
      await browser.run('box.innerHTML = arguments[0]', hits[0]._highlightResult.text.value);
      await browser.shows('#box, #box *', [markup, 'Zebra']);
    }
  });

  test(`algoliasearch ${version} filters by tags`, async () => {
    await open(version);
    for (const [filter, ids] of [
      [{ facetFilters: ['vendor:acme'] }, ['d1', 'd3']],
      [{ facetFilters: [['vendor:acme', 'vendor:Big Tools']] }, ['d1', 'd2', 'd3']],
      [{ filters: 'vendor:"Big Tools" OR vendor:none' }, ['d2']],
      [{ tagFilters: ['sale'] }, ['d1']],
    ]) {
      const { hits, failure } = await search('products', { query: '', ...filter });
      assert.deepEqual(failure ?? hits.map(hit => hit.objectID), ids);
    }
  });

  test(`algoliasearch ${version} reports a refused request with the node's message, and does not retry it`, async () => {
    for (const [apiKey, index, parameters, expected] of [
      [key, 'private', {}, /^ApiError 403: .*key/],
      [key + 'x', 'products', {}, /^ApiError 40[13]: .*key/],
      [key, 'products', { numericFilters: ['price<5'] }, /^ApiError 400: .*is not a number/],
      [key, 'products', { filters: 'sale OR NOT vendor:acme' }, /^ApiError 400: .*filters/],
    ]) {
      await open(version, null, apiKey);
      assert.match((await search(index, { query: 'p', ...parameters })).failure, expected);
      await browser.becomes(requestsFor('/1/indexes/'), 1);
    }
    assert.deepEqual((await browser.complaints()).filter(text => !/ status of 40\d /.test(text)), []);
  });

  test(`algoliasearch ${version} in Node.js searches with a key or a token in its headers`, async () => {
    const library = createRequire(packages)(clients[version].package);
    for (const [apiKey, indexName, text] of [[key, 'words', 'drill bits'], ['a-token-for-this-test', 'private', 'plan']]) {
      const client = (library.algoliasearch ?? library)('app', apiKey, optionsOf(version));
      const { results } = await client.search([{ indexName, params: { query: text.slice(0, 3) } }]);
      assert.deepEqual(results[0].hits.map(hit => hit.text), [text]);
    }
  });

  for (const [name, widget] of Object.entries(widgets)) {
    test(`${name} on algoliasearch ${version} highlights two collections, with one request per keystroke`, async () => {
      await open(version, widget);
      let requests = name === 'InstantSearch' ? 1 : 0;  // it searches when it starts
      for (const letter of 'drill') {
        await browser.type('input', letter);
        await browser.becomes(requestsFor('/1/indexes/'), ++requests);
      }
      await browser.shows('mark', ['Drill', 'Drill', 'drill']);
      assert.deepEqual(await browser.complaints(), []);
    });

    test(`${name} on algoliasearch ${version} shows stored markup as text`, async () => {
      await open(version, widget);
      await browser.type('input', 'zebra');
      await browser.shows('mark', ['Zebra', 'Zebra']);
      await browser.shows(widget.hits, [markup, markup]);
      assert.deepEqual(await browser.run('return [document.querySelector("img, b"), "ran" in window]'), [null, false]);
    });
  }

  test(`InstantSearch on algoliasearch ${version} shows highlights and snippets of a record's members as text`, async () => {
    await open(version, widgets.InstantSearch);
    await browser.run(`const { configure, hits, index } = instantsearch.widgets;
      const item = (hit, { components }) =>
        [components.Highlight({ hit, attribute: 'name' }), components.Snippet({ hit, attribute: 'notes.1.long' })];
      search.addWidgets([index({ indexName: 'Records' }).addWidgets([
        configure({ attributesToSnippet: ['notes.long:3'] }), hits({ container: '#more', templates: { item } })])]);`);
    await browser.type('input', 'zeb');
    await browser.shows('#more mark', ['Zeb', 'zeb']);
    await browser.shows('#more li > *', [markup, '…<i> zebra four…']);
  });

  test(`Autocomplete on algoliasearch ${version} shows a returning visitor's recent search once`, async () => {
    const titlesOf = plugin => `[data-autocomplete-source-id=${plugin}Plugin] .aa-ItemContentTitle`;
    await open(version, recentSearches);
    await browser.run('localStorage.clear()');
    await browser.type('input', 'samsung');
    await browser.shows(titlesOf('querySuggestions'), ['samsung', 'samsung tv']);
    await browser.run('document.forms[0].requestSubmit()');
    await open(version, recentSearches);
    await browser.type('input', 'sams');
    await browser.shows(titlesOf('recentSearches'), ['samsung']);
    await browser.shows(titlesOf('querySuggestions'), ['samsung tv']);
    assert.deepEqual(await browser.complaints(), []);
  });

  test(`getAlgoliaFacets on algoliasearch ${version} completes the values of a tag`, async () => {
    await open(version, brandBox);
    await browser.type('input', 'sams');
    await browser.shows('mark', ['Sams', 'Sams']);
    await browser.shows('.aa-Item', ['Samsung 2', 'Samsonite 1']);
    assert.deepEqual(await browser.complaints(), []);
  });

  test(`refinementList and hierarchicalMenu on algoliasearch ${version} count, refine and search values`, async () => {
    const brands = '.ais-RefinementList-label > span', paths = '.ais-HierarchicalMenu-link > span';
    await open(version, facetedPage);
    await browser.shows(brands, 'Samsung 2 Apple 1 Google 1 Samsonite 1'.split(' '));
    await browser.click('.ais-HierarchicalMenu-link');
    await browser.shows(brands, 'Apple 1 Google 1 Samsung 1'.split(' '));
    await browser.shows(paths, 'Phones 3 Android 2 iOS 1 TV 1 Travel 1'.split(' '));
    // The widget shows whichever response arrives last, so each letter waits for its own.
    for (const marked of ['S', 'Sa', 'Sam', 'Sams']) {
      await browser.type('input[type=search]', marked.slice(-1).toLowerCase());
      await browser.shows('mark', [marked]);
    }
    await browser.click('input[value=Samsung]');
    await browser.shows('#products li', ['Galaxy']);
    await browser.shows(brands, 'Samsung 1 Apple 1 Google 1'.split(' '));
    await browser.shows(paths, 'Phones 1 Android 1 TV 1'.split(' '));
    assert.deepEqual(await browser.complaints(), []);
  });

  test(`rangeSlider, ratingMenu and sortBy on algoliasearch ${version} bound, refine and sort the hits`, async () => {
    const names = '#products li', handles = '.rheostat-tooltip';
    await open(version, shopPage);
    await browser.shows(names, ['Clog', 'Sandal', 'Boot', 'Loafer']);
    await browser.shows(handles, ['10', '110']);
    await browser.click('option[value=shoes_dearest]');
    await browser.shows(names, ['Loafer', 'Boot', 'Sandal', 'Clog']);
    await browser.shows('.ais-RatingMenu-count', ['2', '3', '4', '4']);
    await browser.click('.ais-RatingMenu-item:nth-child(2) a');
    await browser.shows(names, ['Loafer', 'Boot', 'Sandal']);
    await browser.shows(handles, ['25', '110']);
    await browser.type('.rheostat-handle-upper', LEFT);
    await browser.shows(names, ['Boot', 'Sandal']);
    assert.match(await browser.run('return stats.innerText'), /^2 results/);
    assert.deepEqual(await browser.complaints(), []);
  });

  test(`InstantSearch on algoliasearch ${version} pages to the last hit, beside a facet that the hits lack`, async () => {
    await open(version, widgets.InstantSearch);
    await browser.run("search.addWidgets([instantsearch.widgets.refinementList({ container: '#more', attribute: 'vendor' })])");
    await browser.type('input', 'bolt');
    await browser.shows('mark', ['Bolt', 'Bolt', 'Bolt']);
    for (const first of [0, 3, 6]) {
      if (first) await browser.click('.ais-Pagination-item--nextPage a');
      await browser.shows('#products li', bolts.slice(first, first + 3));
    }
    await browser.shows('.ais-Pagination-item--nextPage a, #more li', []);
    assert.match(await browser.run('return stats.innerText'), /^7 results found/);
    assert.deepEqual(await browser.complaints(), []);
  });
}

test('typing continues in every widget and client when the node that they use is killed', async () => {
  const hostsAsked = `[...new Set(performance.getEntriesByType('resource')
    .filter(entry => entry.name.includes('/1/indexes/')).map(entry => new URL(entry.name).host))]`;
  const tabs = [];
  for (const version of Object.keys(clients)) {
    for (const widget of Object.values(widgets)) {
      const { handle } = await browser.call('POST', '/window/new', {});
      await browser.call('POST', '/window', { handle });
      await open(version, widget);
      await browser.type('input', 'ha');
      await browser.shows('mark', ['Ha', 'Ha']);
      await browser.becomes(hostsAsked, [nodes[0]]);
      tabs.push(handle);
    }
  }
  signal(nodes[0], 'SIGKILL');
  for (const handle of tabs) {
    await browser.call('POST', '/window', { handle });
    await browser.type('input', 'mmer');
    await browser.shows('mark', ['Hammer']);
  }
});

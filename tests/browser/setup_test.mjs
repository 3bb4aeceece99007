// Tests the way from a file to a search box on another site in Chromium, as a catalog's owner goes it.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import https from 'node:https';
import { tmpdir } from 'node:os';
import { after, afterEach, before, test } from 'node:test';
import { Browser, ENTER, TAB, startNode, stopAll, until } from './browser.mjs';

const directory = mkdtempSync(tmpdir() + '/trifecta-setup-');
const [ADMIN, TEAM, READER] = ['admin', 'team', 'reader'].map(name => name.padEnd(32, '0'));
const CATALOG = 'sku,name,brand,cost,designer\nL1,Desk Lamp,Lux,31.41,Okafor\nL2,Floor Lamp,Acme,27.18,Lindqvist\nT1,Torch,Acme,16.18,Moreau\n';
const FIELDS = { id: 'sku', text: 'name', details: ['brand'] };
let browser, node, openNode, site, sitePage = '', proxy, onBulk = (from, onward) => from.pipe(onward), onPreview;

const listen = server => new Promise(resolve => server.listen(0, '127.0.0.1', () => resolve(server)));
const addressOf = server => 'http://127.0.0.1:' + server.address().port;

before(async () => {
  for (const [name, text] of Object.entries({ token: ADMIN, secret: 's'.repeat(64), teams: `${TEAM} write shop*\n${READER} read shop*\n` }))
    writeFileSync(`${directory}/${name}`, text, { mode: 0o600 });
  node = 'http://' + await startNode(directory + '/data', '--token-file', directory + '/token',
    '--search-key-file', directory + '/secret', '--scoped-token-file', directory + '/teams');
  openNode = 'http://' + await startNode(directory + '/open');
  site = await listen(createServer((_, response) => response.setHeader('Content-Type', 'text/html').end(sitePage)));
  // It lets a test decide the fate of an upload.
  proxy = await listen(createServer((from, to) => {
    const onward = request(node + from.url, { method: from.method, headers: from.headers },
      response => response.pipe(to.writeHead(response.statusCode, response.headers))).on('error', () => to.destroy());
    to.on('close', () => onward.destroy());
    if (from.url.includes('/bulk') && !from.url.includes('dry_run')) onBulk(from, onward);
    else if (from.url.includes('/preview') && onPreview) onPreview(() => from.pipe(onward));
    else from.pipe(onward);
  }));
  browser = await Browser.open();
  await browser.pretend({ width: 1200, scheme: 'light' });
});

afterEach(async () => assert.deepEqual(
  (await browser.complaints()).filter(text => !/Failed to load resource|'beforeunload'|CORS policy/.test(text)), []));

after(async () => {
  await browser?.close();
  for (const server of [site, proxy]) server?.close().closeAllConnections();
  stopAll();
  rmSync(directory, { recursive: true });
});

async function call(method, path, body) {
  const response = await fetch(`${node}/api/v1/collections/${path}`, { method, body: typeof body === 'string' ? body : JSON.stringify(body),
    headers: { Authorization: 'Bearer ' + ADMIN, 'Content-Type': typeof body === 'string' ? 'text/csv' : 'application/json' } });
  return response.json();
}
const textsOf = async (name, query = '') => (await call('GET', `${name}/search?q=${query}`)).results.sort();

async function create(name, fields = FIELDS) {
  await call('PUT', name, { type: 'items', ranking: 'relevance', fields });
  assert.equal((await call('POST', name + '/bulk?records=true', CATALOG)).added, 3);
  return name;
}

function saved(name, contents) {
  writeFileSync(`${directory}/${name}`, contents);
  return `${directory}/${name}`;
}

const says = (selector, pattern) => browser.becomes(
  `(text => ${pattern}.test(text) || text)(document.querySelector('${selector}')?.innerText)`, true);
const isShown = selector => browser.becomes(`Boolean(document.querySelector(${JSON.stringify(selector)})?.checkVisibility())`, true);
const role = (label, editor = 'import') => `#${editor}-editor [aria-label='${label}']`;
const results = (...titles) => browser.shows('.results[aria-busy=false] .trifecta-text', titles);
const press = keys => browser.press(keys), tabTo = selector => browser.tabTo(selector);

async function click(selector) {
  await isShown(`:is(${selector}):not(:disabled)`);
  await browser.run("document.querySelector(arguments[0]).scrollIntoView({ block: 'center' })", selector);
  await browser.click(selector);
}

async function open(name, token = TEAM, address = node, view = 'data') {
  await browser.visit(address + '/version');
  await browser.run("sessionStorage.setItem('token', arguments[0])", token);
  await browser.visit(`${address}/#collection=${name}&view=${view}`);
  await (name ? says('#collection-size', new RegExp(`in ${name}$`)) : isShown('#drop'));
}

const htmlForSite = () => until('the HTML', () => browser.run("return (html => html.checkVisibility() && html.value)(document.getElementById('site-html'))"));

async function saveColumns(name, ...roles) {
  await open(name, ADMIN);
  for (const label of roles) await click(role(label, 'settings'));
  await click('#settings-save');
  await says('#settings-status', /Saved\. All items are up to date/);
}

async function offer(file, mode) {
  await browser.choose('#file', file);
  if (!mode) return;
  await click('#mode-' + mode);
  await says('#import-confirm', new RegExp('^' + mode, 'i'));
  await says('#import-status', /^(?!Reading)/);
}

const plans = (forecast, action) => browser.shows('#import-forecast, #import-confirm:enabled', [forecast, action]);

async function searchOnSite(query, ...titles) {
  await browser.visit(addressOf(site).replace('127.0.0.1', 'localhost'));
  await browser.type('trifecta-search input', query);
  await browser.becomes("[...document.querySelectorAll('[role=option]')].map(one => one.innerText.match(/^\\w+( Lamp)?/)[0])", titles);
}

for (const count of [1, 3]) {
  test(`four clicks lead from ${count} empty nodes to a search box on another origin`, async () => {
    const addresses = [];
    for (let n = 0; n < count; ++n) {
      addresses.push(await startNode(`${directory}/${count}-${n}`, '--token-file', directory + '/token',
        '--search-key-file', directory + '/secret', ...n ? ['--seeds', addresses[0]] : []));
    }
    await browser.visit(`http://${addresses.at(-1)}/`);
    await isShown('#token');
    await browser.type('#token', ADMIN + ENTER);
    await isShown('#drop');
    await browser.shows('#notes li, #search, #whole-cluster', []);
    await browser.choose('#file', saved('Lamps 2026.csv', CATALOG));  // the first click
    await results('Desk Lamp', 'Floor Lamp', 'Torch');
    await browser.shows('#import .privacy', ['See it', 'See it', 'See it', 'Private', 'See it']);
    await click('#import-confirm');
    await says('#notice', /Loaded into lamps-2026: 3 items added\./);
    await browser.shows('#result-page .trifecta-text', ['Torch', 'Desk Lamp', 'Floor Lamp']);
    await click('#to-install');
    await click('#site-copy');
    await says('#site-status', /Copied/);
    await browser.shows('#site-box .trifecta-text', ['Torch', 'Desk Lamp', 'Floor Lamp']);
    sitePage = await htmlForSite();
    await searchOnSite('lmap', 'Desk Lamp', 'Floor Lamp');
  });
}

const SHOP = 'sku,name,brand,price,cost,image,url,supplier_url\n' + [['Desk Lamp', '$19.99'], ['Floor Lamp', '$5.00'], ['Torch', '$7.50']].map(([name, price], n) =>
  `L${n},${name},${n < 2 ? 'Acme' : 'Lux'},${price},1.${n},http://127.0.0.1:1/${n}.jpg,http://localhost:1/p/${n},http://127.0.0.1:1/secret${n}\n`).join('');

test('one button shows the picture, the price and the link, and Install offers a box and a page with them', async () => {
  await open('', ADMIN);
  await offer(saved('store.csv', SHOP));
  await browser.shows('#import .proposal p', ['Visitors could see the picture in \u201cimage\u201d, the price in \u201cprice\u201d, and the link in \u201curl\u201d.']);
  await browser.shows('#import .privacy', ['See it', 'See it', 'See it', 'Private', 'Private', 'Private', 'Private', 'Private']);
  await click('#import .proposal button');
  await browser.shows('#import .privacy', ['See it', 'See it', 'See it', 'See it', 'Private', 'See it', 'See it', 'Private']);
  await browser.shows('#import .proposal', []);
  await click('#import-confirm');
  await says('#notice', /Loaded into store/);
  await click('#to-install');
  assert.match(await htmlForSite(), /image="\{value.image\}"\s+href="\{value.url\}"\s+detail="\{value.price\}"/);
  await click('#site-results-copy');
  await says('#site-status', /Copied/);
  await browser.type('#site-page', '/results');
  const [box, page] = await browser.run("return ['site-html', 'site-results-html'].map(id => document.getElementById(id).value)");
  sitePage = box;
  await searchOnSite('lmap', 'Desk Lamp', 'Floor Lamp');
  sitePage = page;
  await press(ENTER);
  await browser.shows('.trifecta-card', ['Desk Lamp | $19.99', 'Floor Lamp | $5.00']);
  assert.deepEqual(await browser.run("return [location.pathname, document.querySelector('.trifecta-card a').href, document.images[0] !== undefined]"),
    ['/results', 'http://localhost:1/p/0', true]);
  await browser.type('select', 'Price, l');
  await browser.shows('.trifecta-text', ['Floor Lamp', 'Desk Lamp']);
});

test('equal ticks give equal HTML, in either order', async () => {
  const pages = [];
  for (const ticks of [['numbers: cost'], ['value: cost', 'numbers: cost']]) {
    const name = await create('shop-ticks' + ticks.length);
    await saveColumns(name, ...ticks);
    await open(name, ADMIN, node, 'install');
    pages.push((sitePage = await htmlForSite()).replace(/(url|key)=".*"/g, ''));
    await searchOnSite('torch', 'Torch');
    await browser.shows('.trifecta-detail', ['16.18']);
  }
  assert.equal(pages[0], pages[1]);
});

test('the popup of the search box covers no part of the page of results', async () => {
  await createNumbered('shop-apart');
  for (const width of [360, 1200]) {
    await browser.pretend({ width, scheme: 'light' });
    await open('shop-apart', TEAM, node, 'search');
    await isShown('.trifecta-card');
    await browser.type('#search', 'lamp');
    await isShown('#search-results');
    const [popup, page] = await browser.run("return ['#search-box .trifecta-popup', '#result-page'].map(one => document.querySelector(one).getBoundingClientRect())");
    assert.ok(popup.right <= page.left || popup.bottom <= page.top, String(width));
  }
});

test('another column is searched after two clicks, and private ones stay private', async () => {
  await create('shop-later');
  assert.deepEqual(await textsOf('shop-later', 'moreau'), []);
  await saveColumns('shop-later', 'details: designer');
  assert.deepEqual(await textsOf('shop-later', 'moreau'), ['Torch']);
  assert.doesNotMatch(JSON.stringify(await call('GET', 'shop-later/search?q=')), /31\.41/);
});

test('copied HTML keeps working while other columns are shown and hidden, and so does that of release 0.5.0', async () => {
  await open(await create('shop-copied', { ...FIELDS, value: ['cost'] }), ADMIN, node, 'install');
  const html = await htmlForSite(), torchShows = async (page, ...details) => {
    sitePage = page;
    await searchOnSite('torch', 'Torch');
    await browser.shows('.trifecta-detail', details);
  };
  assert.match(html, /detail="\{value\.cost\}"/);
  await torchShows(html, '16.18');
  await saveColumns('shop-copied', 'value: designer');
  await torchShows(html, '16.18');
  await torchShows(html.replace('{value.cost}', '{value}'), '16.18');
  await open('shop-copied', ADMIN, node, 'install');
  const both = await htmlForSite();
  await torchShows(both, '16.18 \u00b7 Moreau');
  await saveColumns('shop-copied', 'value: cost');
  await torchShows(html);
  await torchShows(both, 'Moreau');
});

test('the advice on HTTPS is that of the manual', async () => {
  await open(await create('shop-https'), ADMIN, node, 'install');
  await click('#no-https summary');
  await says('#no-https', /lacks HTTPS.*only on this computer/);
  const manual = readFileSync(new URL('../../docs/web/https.md', import.meta.url), 'utf8');
  const [settings, caddyfile] = await browser.run("return ['proxy-settings', 'caddyfile'].map(id => document.getElementById(id).textContent)");
  assert.ok(manual.includes(settings));
  assert.ok(manual.includes(caddyfile.replace('search.example.org', 'localhost:8443').replace(/:\d+\n/, ':8000\n')));
});

test('the button that loads a file is disabled until the preview is there', async () => {
  let release;
  onPreview = pass => { release = pass; };
  await open('', ADMIN, addressOf(proxy));
  await offer(saved('slow.csv', CATALOG));
  await until('the request', () => release);
  await says('#import-status', /Reading the file/);
  assert.equal(await browser.run("return document.getElementById('import-confirm').disabled"), true);
  onPreview = null;
  release();
  await results('Desk Lamp', 'Floor Lamp', 'Torch');
  await isShown('#import-confirm:enabled');
  release = null;
  onPreview = pass => { release = pass; };
  await click(role('value: cost'));
  await until('the request', () => release);
  assert.equal(await browser.run("return document.getElementById('import-confirm').disabled"), true);
  onPreview = null;
  release();
  await click('#import-confirm');
  await says('#notice', /Loaded into slow/);
  assert.match(JSON.stringify(await call('GET', 'slow/search?q=torch')), /16\.18/);
});

test('a finding has a control that settles it, and a choice that the node has made is no warning', async () => {
  await open('', ADMIN);
  await offer(saved('films.csv', 'sku,title,genre\n1,Up,"Drama, Comedy"\n2,Heat,Crime\n'));
  await results('Up', 'Heat');
  await browser.run(`const json = document.querySelector('#import .json');
    json.value = '{"id":"sku","text":"title","tags":["genre"]}';
    json.dispatchEvent(new Event('change'))`);
  await browser.shows('#import .notes li', ["'Genre' is not split | Split at \u201c,\u201d"]);
  await browser.shows('#import .notes .warning', []);
  await click('#import .notes button');
  await browser.shows('#import .notes li', []);
  await click('#import-confirm');
  await browser.shows('#result-page fieldset bdi', ['Comedy', 'Crime', 'Drama']);

  await open('', ADMIN);
  await offer(saved('lampy.csv', Buffer.from('sku,name\n1,\xcd\xe0\xf1\xf2\xee\xeb\xfc\xed\xe0\xff \xeb\xe0\xec\xef\xe0\n2,\xd2\xee\xf0\xf8\xe5\xf0\n', 'latin1')));
  await says('#import-remedy', /Read it as WINDOWS-1251/);
  await click('#import-remedy');
  await results('Настольная лампа', 'Торшер');
});

test('a sync keeps clicks and deletes what the file lacks, but asks before it deletes all items', async () => {
  await open(await create('shop-sync'));
  await call('POST', 'shop-sync/items', { id: 'L2', increment: 5 });
  await offer(saved('two.csv', 'sku,name,brand\nL2,Floor Lamp,Acme\nL1,Desk Lamp,Lux\nK1,Kettle,Lux\n'), 'sync');
  await plans('In shop-sync, this adds 1 item, changes 2 and deletes 1.', 'Sync shop-sync, and delete 1 item');
  await click('#import-confirm');
  await says('#notice', /1 item added, 2 changed, 1 deleted/);
  assert.equal((await call('GET', 'shop-sync/items/L2')).weight, 5);
  await offer(saved('one.csv', 'sku,name,brand\nK2,Kettle,Lux\n'), 'sync');
  await says('#consent-text', /^Delete 3 of the 3 items in shop-sync/);
  await click('#import-confirm');
  assert.deepEqual(await textsOf('shop-sync'), ['Desk Lamp', 'Floor Lamp', 'Kettle']);
  await click('#import-consent');
  await click('#import-confirm');
  await says('#notice', /1 item added, 3 deleted/);
  assert.deepEqual(await textsOf('shop-sync'), ['Kettle']);
});

const NUMBERED = 'sku,name,brand,price,photo\n' + Array.from({ length: 30 }, (_, n) =>
  `${100 + n},Lamp ${100 + n},${['Acme', 'Lux', 'Volt'][n % 3]},${n + 1},"data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg' style='background:hsl(${12 * n} 50% 60%)'/>"\n`).join('');
const NUMBERED_FIELDS = { id: 'sku', text: 'name', tags: ['brand'], numbers: ['price'], value: ['photo', 'price'] };
async function createNumbered(name) {
  await call('PUT', name, { type: 'items', ranking: 'relevance', fields: NUMBERED_FIELDS });
  assert.equal((await call('POST', name + '/bulk?records=true', NUMBERED)).added, 30);
  return name;
}
const lamps = (...numbers) => numbers.map(n => 'Lamp ' + n);
const from = (first, count) => Array.from({ length: count }, (_, n) => first + n);

test('the page of results has pictures, the total, facets, ranges, a sort, pages and explanations', async () => {
  await open(await createNumbered('shop-results'), TEAM, node, 'search');
  await says('.trifecta-total', /^30 results$/);
  await browser.becomes("[...document.querySelectorAll('#result-page img')].filter(one => one.naturalWidth).length", 12);
  await click('.trifecta-next');
  await browser.shows('#result-page .trifecta-text', lamps(...from(112, 12)));
  await click('[value="brand=Lux"]');
  await says('.trifecta-total', /^10 results$/);
  await browser.shows('#result-page fieldset label', ['Acme | 10', 'Lux | 10', 'Volt | 10']);
  await browser.type('[aria-label="Price to"]', '9' + ENTER);
  await browser.type('.trifecta-sort select', 'Price, h');
  await browser.shows('#result-page .trifecta-text', lamps(107, 104, 101));
  await browser.type('#search', '104' + TAB);
  await browser.shows('#result-page mark', ['104']);
  await browser.type('[aria-label="Price from"]', 'x' + ENTER);
  await says('.trifecta-ranges .trifecta-note', /Enter one number/);
  await open('shop-results', TEAM, node, 'search');
  await browser.type('#search', 'lmap 104');
  await browser.shows('#search-results .trifecta-detail', ['5']);
  await click('#explain');
  await says('#result-page .reasons', /lmap.*typo/);
});

test('the items are listed in pages, one shows its record, and the collection is dropped once its name is typed', async () => {
  await open(await createNumbered('shop-data'));
  await browser.shows('#item-rows th', lamps(...from(100, 10)));
  await click('#item-pages .next');
  await browser.shows('#item-rows th', lamps(...from(110, 10)));
  await browser.type('#item-filter', '129');
  await browser.shows('#item-rows tr', ['Lamp 129 | 129 | brand=Volt | 0']);
  await click('#item-rows button');
  await click('#private summary');
  await says('#withheld dd:last-child', /"brand": "Volt"/);
  await click('#drop-collection summary');
  await browser.type('#drop-name', 'shop' + ENTER);
  await says('#drop-status', /Nothing was dropped/);
  await browser.type('#drop-name', '-data' + ENTER);
  await says('#notice', /^Dropped shop-data/);
  assert.equal((await call('GET', 'shop-data')).code, 'collection_not_found');
});

test('each view has an address, Back returns to the last one, and a view sends few requests', async () => {
  await open(await createNumbered('shop-views'), ADMIN, node, '');
  const shownViews = () => browser.run("return [...document.querySelectorAll('.view')].filter(one => one.checkVisibility()).map(one => one.id)");
  assert.deepEqual(await shownViews(), ['view-search']);
  for (const [view, part] of [['data', '#settings .columns'], ['tuning', '#synonym-lines'], ['install', '#site-html'], ['cluster', '#rows svg']]) {
    await browser.run('performance.clearResourceTimings()');
    await click('#to-' + view);
    await isShown(part);
    assert.ok(await browser.run("return performance.getEntriesByType('resource').length") <= 10, view);
    await browser.call('POST', '/refresh', {});
    await isShown(part);
    assert.deepEqual([await shownViews(), await browser.run('return location.hash')], [['view-' + view], '#collection=shop-views&view=' + view]);
  }
  await browser.call('POST', '/back', {});
  await isShown('#site-html');
  assert.match(await (await fetch(await browser.run("return document.querySelector('footer a').href"))).text(), /^# The console/);
});

test('by keyboard and with a team\'s token, a changed role shows in the preview and outlasts another name', async () => {
  await open('');
  await offer(saved('lamps.csv', CATALOG));
  await says('#import-status', /cannot load the file: .*token/i);
  await tabTo('#import-name');
  await press('shop-key');
  await results('Desk Lamp', 'Floor Lamp', 'Torch');
  await tabTo(role('text: brand'));
  await press(' ');
  await results('Desk Lamp Lux', 'Floor Lamp Acme', 'Torch Acme');
  await tabTo(role('value: cost'));
  await press(' ');
  await says('#import .results', /31\.41/);
  await browser.type('#import-name', 's');
  await says('#import-forecast', /new collection shop-keys/);
  await tabTo('#import-confirm');
  await press(ENTER);
  await says('#notice', /Loaded into shop-keys/);
  assert.deepEqual(await textsOf('shop-keys', 'torch'), ['Torch Acme']);
});

test('a dropped file is previewed, and a role that cannot change says why', async () => {
  await open('', ADMIN);
  await browser.run(`const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(['[{"id": 1, "title": "Kettle"}]'], 'kitchen.json'));
    document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }))`);
  await results('Kettle');
  await click(role('value: title'));
  await browser.shows('.obstacle', ['The role value of title cannot change: visitors always see titles, ids and aliases.']);
});

test('hiding a searched column leaves the other searched ones visible', async () => {
  await open('', ADMIN);
  await offer(saved('hide.csv', CATALOG));
  await click(role('value: designer'));
  await browser.shows('#import .privacy',
    ['See it', 'See it', 'See it', 'Private', 'Can guess it']);
});

test('rows are added to a collection, and the rejected ones are listed by line and cause', async () => {
  await open(await create('shop-add'));
  await offer(saved('more.csv', 'sku,name,brand\nT1,Head Torch,Acme\n,Nameless,Lux\nK1,Kettle,Lux\n'), 'add');
  await click('#import-confirm');
  await says('#import-status', /1 item added, 1 changed, 1 row rejected/);
  await says('#import-rejected', /line 3: 'sku' is empty/i);
  assert.deepEqual(await textsOf('shop-add'), ['Desk Lamp', 'Floor Lamp', 'Head Torch', 'Kettle']);
});

test('a file with only some columns cannot be added, but merged', async () => {
  await open(await create('shop-merge'));
  await offer(saved('brands.csv', 'sku,brand\nT1,Volt\nX9,Volt\n'), 'add');
  await says('#import .doubt', /choose Merge/);
  await says('#import-status', /nothing can be loaded/i);
  await isShown('#import-confirm:disabled');
  await offer(directory + '/brands.csv', 'merge');
  await click('#import-confirm');
  await says('#notice', /0 items added, 1 changed, 1 row had an unknown id/);
  assert.deepEqual(await textsOf('shop-merge', 'volt'), ['Torch']);
});

test('a replacement with other columns keeps hidden ones hidden, and waits for consent if rows are rejected', async () => {
  await open(await create('shop-replace', { ...FIELDS, value: '*', hidden: ['cost'] }));
  await offer(saved('new.csv', 'cost,title\n14.14,Kettle\n1,\n17.32,Toaster\n'), 'replace');
  await results('Kettle', 'Toaster');
  await says('#consent-text', /^Delete 3 of the 3 items in shop-replace, although they may include those of the rows that cannot be stored/);
  await says('#import-rejected', /^line 3: /i);
  await click('#import-consent');
  await click('#import-confirm');
  await says('#import-status', /2 items added, 3 deleted, 1 row rejected/);
  assert.deepEqual(await textsOf('shop-replace'), ['Kettle', 'Toaster']);
  assert.deepEqual((await call('GET', 'shop-replace')).fields.hidden, ['cost']);
});

const hundred = (count, changed = 0) => 'sku,name,brand\n' + Array.from({ length: count }, (_, n) => `P${n},Lamp ${n},${n < changed ? 'Volt' : 'Lux'}\n`).join('');
async function createHundred(name) {
  await call('PUT', name, { type: 'items', fields: FIELDS });
  await call('POST', name + '/bulk?records=true', hundred(100));
  return name;
}

for (const mode of ['sync', 'replace']) {
  test(`a ${mode} asks before it deletes 40 of 100 items, and counts only the rows that differ as changed`, async () => {
    const name = await createHundred('shop-loss-' + mode);
    await open(name);
    await offer(saved('sixty.csv', hundred(60, 2)), mode);
    await says('#import-forecast', new RegExp(`^In ${name}, this adds 0 items, changes 2 and deletes 40`));
    await says('#consent-text', new RegExp(`^Delete 40 of the 100 items in ${name}, although so large a loss`));
    await click('#import-confirm');
    await browser.becomes('document.activeElement.id', 'import-consent');
    assert.equal((await call('GET', name)).count, 100);
    await click('#import-consent');
    await click('#import-confirm');
    await says('#notice', /0 items added, 2 changed, 40 deleted/);
    assert.equal((await call('GET', name)).count, 60);
  });
}

test('a sync deletes no item that was added after its plan, but plans again', async () => {
  await open(await createHundred('shop-stale'));
  await offer(saved('most.csv', hundred(99)), 'sync');
  await plans('In shop-stale, this adds 0 items, changes 0 and deletes 1.', 'Sync shop-stale, and delete 1 item');
  await call('POST', 'shop-stale/bulk?records=true', hundred(101));
  await click('#import-confirm');
  await plans('In shop-stale, this adds 0 items, changes 0 and deletes 2.', 'Sync shop-stale, and delete 2 items');
  await says('#import-status', /someone has added entries meanwhile.*is unchanged/);
});

test('other rows under the same ids are announced as overwriting', async () => {
  await open(await createHundred('shop-mixed'));
  await offer(saved('customers.csv', hundred(100).replaceAll('Lamp', 'Customer')));
  await plans('In shop-mixed, this adds 0 items, changes 100 and deletes 0.', 'Add to shop-mixed, and overwrite 100 items');
});

test('a file goes into the collection on the screen, and a mode does not follow it into another one', async () => {
  await createHundred('shop-right');
  await open(await createHundred('shop-left'));
  await offer(saved('first.csv', hundred(95)), 'sync');
  await browser.run("location.hash = '#collection=shop-right&view=data'");
  await plans('In shop-right, this adds 0 items, changes 0 and deletes 0.', 'Add to shop-right');
  await offer(saved('second.csv', hundred(103)));
  await plans('In shop-right, this adds 3 items, changes 0 and deletes 0.', 'Add to shop-right');
  await click('#import-confirm');
  await says('#notice', /Loaded into shop-right/);
  assert.deepEqual([(await call('GET', 'shop-left')).count, (await call('GET', 'shop-right')).count], [100, 103]);
});

test('the selling price is proposed, a relative picture is one, and a price stays beside three more numbers', async () => {
  await open('', ADMIN);
  await offer(saved('margins.csv', 'id,name,buy_price,sell_price,image,a,b,c\n1,Drill,5.50,9.50,/img/1.jpg,11,12,13\n2,Saw,3.20,49.50,img/2.jpg,21,22,23\n'));
  await browser.shows('#import .proposal p', ['Visitors could see the picture in \u201cimage\u201d and the price in \u201csell_price\u201d.']);
  await click('#import .proposal button');
  for (const column of 'abc') await click(role('numbers: ' + column));
  await browser.shows('.results[aria-busy=false] .trifecta-detail', ['9.50 \u00b7 11 \u00b7 12 \u00b7 13', '49.50 \u00b7 21 \u00b7 22 \u00b7 23']);
  await click('#import-confirm');
  await says('#notice', /Loaded into margins/);
  await click('#to-install');
  assert.match(await htmlForSite(), /image="\{value.image\}"\s+detail="\{value.sell_price\}/);
});

test('a chosen result shows what visitors get, and folds away what is private', async () => {
  await open(await create('shop-private', { ...FIELDS, details: ['brand', 'designer'], hidden: ['designer'] }), TEAM, node, 'search');
  await click('#result-page .trifecta-card button');
  await browser.shows('#chosen dd, #withheld dd, #private .badge', ['Torch', 'T1', '0', 'Acme', 'Private']);
  await click('#private summary');
  await says('#withheld', /Moreau[^]*16\.18/);
});

test("the HTML for a form has a hidden input, which sends the stored id if the node's script does not load", async () => {
  await open(await create('shop-form'), ADMIN, node, 'install');
  await htmlForSite();
  await browser.type('#site-name', 'product');
  const html = (await htmlForSite()).replace('value=""', 'value="T1"');
  for (const [page, text] of [[html, 'Torch'], [html.replace('trifecta-search.js', 'absent.js'), null]]) {
    sitePage = `<form>${page}</form>`;
    await browser.visit(addressOf(site));
    await browser.becomes("[document.querySelector('.trifecta-input')?.value ?? null, [...new FormData(document.forms[0])]]", [text, [['product', 'T1']]]);
  }
  await browser.complaints();
});

test('behind an HTTPS proxy with a path, the console loads a file and gives HTML with that address', async () => {
  execFileSync('openssl', ['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', '/CN=localhost',
    '-keyout', directory + '/key.pem', '-out', directory + '/cert.pem'], { stdio: 'ignore' });
  const secure = await listen(https.createServer({ key: readFileSync(directory + '/key.pem'), cert: readFileSync(directory + '/cert.pem') }, (from, to) =>
    from.pipe(request(node + from.url.replace('/search-admin', ''), { method: from.method, headers: { ...from.headers, 'x-forwarded-proto': 'https' } },
      response => response.pipe(to.writeHead(response.statusCode, response.headers))))));
  const address = `https://localhost:${secure.address().port}/search-admin`;
  try {
    await open('', ADMIN, address);
    await offer(saved('secure.csv', CATALOG));
    await click('#import-confirm');
    await says('#notice', /Loaded into secure: 3 items added/);
    await click('#to-install');
    sitePage = await htmlForSite();
    assert.ok(sitePage.includes(`url="${address}/api/v1/collections/secure"`));
    await browser.shows('#no-https', []);
    await searchOnSite('lmap', 'Desk Lamp', 'Floor Lamp');
  } finally {
    secure.close().closeAllConnections();
  }
});

test('a file for a new collection does not overwrite one that was created after the preview', async () => {
  await open('', ADMIN);
  await offer(saved('shop-race.csv', 'sku,name\nL1,Kettle\nL2,Toaster\n'));
  await results('Kettle', 'Toaster');
  await create('shop-race', JSON.parse(await browser.run("return document.querySelector('#import-editor .json').value")));
  await click('#import-confirm');
  await says('#import-status', /someone else has just created shop-race/);
  await isShown('#import-remedy');
  await click('#import-remedy');
  await says('#import-confirm', /^Add to shop-race, and overwrite 2 items/);
  assert.deepEqual(await textsOf('shop-race'), ['Desk Lamp', 'Floor Lamp', 'Torch']);
});

test('a replacement that is cancelled, or whose connection breaks, leaves the items and their fields', async () => {
  const before = await call('GET', await create('shop-cancel'));
  const rows = Array.from({ length: 200_000 }, (_, i) => `N${i},Novelty ${i},Lux,${'x'.repeat(100)}\n`);
  await open('shop-cancel', TEAM, addressOf(proxy));
  await offer(saved('large.csv', 'sku,name,brand,notes\n' + rows.join('')), 'replace');
  await says('#import .results', /Novelty 0/);
  await click(role('tags: brand'));
  await isShown('#import .results[aria-busy=false]');
  let passed = 0;
  onBulk = (from, onward) => from.on('data', bytes => onward.write(bytes) && (passed += bytes.length) < 3e6 || from.pause());
  await click('#import-consent');
  await click('#import-confirm');
  await browser.becomes("(bar => bar.checkVisibility() && bar.value > 0 && bar.value < 1)(document.getElementById('import-progress'))", true);
  await click('#import-stop');
  await says('#import-status', /Cancelled: the collection is unchanged/);
  onBulk = from => from.once('data', () => from.socket.destroy());
  await click('#import-consent');
  await click('#import-confirm');
  await says('#import-status', /has stopped: the connection was lost.*is unchanged/);
  assert.deepEqual(await call('GET', 'shop-cancel'), before);
  assert.deepEqual(await textsOf('shop-cancel'), ['Desk Lamp', 'Floor Lamp', 'Torch']);
});

test('a load into a new collection whose connection breaks goes on there', async () => {
  await open('', ADMIN, addressOf(proxy));
  await offer(saved('broken.csv', CATALOG));
  onBulk = from => from.once('data', () => from.socket.destroy());
  await click('#import-confirm');
  await plans('In broken, this adds 3 items, changes 0 and deletes 0.', 'Add to broken');
  await says('#import-status', /has stopped: the connection was lost/);
});

test('numbered ids allow only whole files, and end when another column becomes the id', async () => {
  const file = saved('parts.csv', 'package,description\n' + Array.from({ length: 40 }, (_, n) => `lib${n},Library for task ${n % 38}\n`).join(''));
  await call('PUT', 'parts', { type: 'items', fields: { id: 'description', text: 'description', number_repeats: true } });
  await open('parts', ADMIN);
  await offer(file);
  await plans('In parts, this adds 40 items, changes 0 and deletes 0.', 'Sync parts');
  await browser.shows('#mode-add, #mode-merge', []);
  await offer(file, 'replace');
  await click(role('id: package'));
  await says('#import-remarks', /lib0/);
  await click('#import-confirm');
  await says('#notice', /40 items added/);
  assert.equal((await call('GET', 'parts')).fields.number_repeats, undefined);
});

test('a workbook is read, and one past the limit is refused unsent, with a command', async () => {
  const workbook = directory + "/-it's.xlsx";
  copyFileSync(new URL('../fuzz/seeds/import_workbook_fuzz/workbook', import.meta.url), workbook);
  await open('', ADMIN);
  await offer(workbook);
  await says('#import-forecast', /this adds [1-9]/);
  truncateSync(workbook, (32 << 20) + 1);
  await browser.run('performance.clearResourceTimings()');
  await offer(workbook);
  await browser.shows('#import-command', [`trifecta --node '${node}' load './-it'\\''s.xlsx'`]);
  await click('#mode-create');
  await browser.shows('#import-command', [`trifecta --node '${node}' -C it-s load --items './-it'\\''s.xlsx'`]);
  assert.equal(await browser.run("return performance.getEntriesByType('resource').some(({ name }) => /preview|bulk/.test(name))"), false);
});

test('settings are saved, but not over the columns that someone else has changed, nor by a reader', async () => {
  await open(await create('shop-settings'), TEAM, node, 'tuning');
  await click('#clicks');
  await browser.type('#language', 'Russian');
  await browser.type('#tolerance', 'Fill');
  await says('#options-status', /^Saved\.$/);
  const { clicks, language, tolerance = 'wide', fields } = await call('GET', 'shop-settings');
  assert.deepEqual({ clicks, language, tolerance, fields }, { clicks: true, language: 'ru', tolerance: 'wide', fields: FIELDS });
  await click('#to-data');
  await results('Desk Lamp', 'Floor Lamp', 'Torch');
  await call('PATCH', 'shop-settings', { fields: { ...FIELDS, hidden: ['cost'] } });
  await click(role('tags: brand', 'settings'));
  await click('#settings-save');
  await says('#settings-status', /someone else has changed/);
  assert.deepEqual((await call('GET', 'shop-settings')).fields.hidden, ['cost']);
  await open('shop-settings', READER);
  await says('#settings-status', /Change token/);
});

test('unsaved roles stay while another collection is open, and apply only to their own', async () => {
  await create('shop-other', { id: 'sku', text: 'designer' });
  await open(await create('shop-draft'), TEAM);
  await results('Desk Lamp', 'Floor Lamp', 'Torch');
  await click(role('tags: brand', 'settings'));
  await says('#settings-status', /Not saved yet/);
  const goTo = name => browser.run('location.hash = location.hash.replace(/shop-\\w+/, arguments[0])', name);
  await goTo('shop-other');
  await results('Okafor', 'Lindqvist', 'Moreau');
  await click('#settings-save');
  await says('#settings-status', /Nothing has changed/);
  await browser.shows('#unsaved li', ['The roles of shop-draft have unsaved changes.']);
  await goTo('shop-draft');
  await browser.call('POST', '/refresh', {});
  await says('#settings-status', /Not saved yet/);
  await click('#settings-save');
  await says('#settings-status', /Saved\./);
  assert.deepEqual((await call('GET', 'shop-draft')).fields.tags, ['brand']);
  assert.equal((await call('GET', 'shop-other')).fields.tags, undefined);
});

test('cells, headers and file names stay text, also in the HTML for a site', async () => {
  const markup = '"><img src=x onerror=alert(1)>', cell = `"${markup.replaceAll('"', '""')}"`;
  await open('', ADMIN);
  await offer(saved('<img src=x onerror=alert(1)>.csv', `sku,name,zone,${cell}\nL1,${cell},1,${cell.replace('1', '2')}\nL2,Torch,2,Red\n`));
  await results(markup, 'Torch');
  await click('#import .rows > tr:last-child [value=value]');
  await click(role('value: zone'));
  await says('#import .results[aria-busy=false]', /Red/);
  await click('#import-confirm');
  await browser.shows('#result-page .trifecta-text', ['Torch', markup]);
  await click('#to-data');
  await results(markup, 'Torch');
  await click('#to-install');
  sitePage = await htmlForSite();
  assert.equal(await browser.run('return document.images.length'), 0);
  await searchOnSite('torch', 'Torch');
  assert.deepEqual(await browser.run("return [document.images.length, document.querySelector('trifecta-search').getAttribute('detail')]"),
    [0, `{value.${markup}} \u00b7 {value.zone}`]);
});

test('a node without a secret says how to get one', async () => {
  await open('', '', openNode);
  await offer(saved('open.csv', CATALOG));
  await results('Desk Lamp', 'Floor Lamp', 'Torch');
  await click('#import-confirm');
  await says('#notice', /Loaded/);
  await click('#to-install');
  await isShown('#no-secret');
  await says('#no-secret', /--create-secrets[^]*search-secret/);
});

test('another site can neither upload nor sign keys', async () => {
  await fetch(openNode + '/api/v1/collections/own', { method: 'PUT', body: JSON.stringify({ type: 'items', fields: FIELDS }) });
  await open(await create('shop-own'));
  sitePage = '<title>Another site</title>';
  await browser.visit(addressOf(site));
  const outcomes = await browser.run(`return Promise.all(arguments[0].flatMap(url => ['cors', 'no-cors'].map(mode =>
    fetch(url, { method: 'POST', mode, credentials: 'include', body: url.includes('bulk') ? new Blob([arguments[1]], { type: mode === 'cors' ? 'text/csv' : '' }) : '' })
      .then(response => response.ok, () => false))))`,
  [openNode + '/api/v1/collections/own/bulk?records=true', node + '/api/v1/collections/shop-own/keys'], CATALOG);
  assert.deepEqual(outcomes, [false, false, false, false]);
  assert.equal((await (await fetch(openNode + '/api/v1/collections/own')).json()).count, 0);
});

test('each view is accessible and fits the window, in both color schemes and on a phone', async () => {
  await createNumbered('shop-look');
  for (const [width, scheme] of [[1200, 'light'], [1200, 'dark'], [360, 'light']]) {
    const look = async view => {
      await browser.screenshot(`console-${view}-${width}-${scheme}`,
        { x: 0, y: 0, width, height: await browser.run('return document.documentElement.scrollHeight'), scale: 1 });
      assert.deepEqual(await browser.accessibilityFaults(), [], view);
      assert.ok(await browser.run('return document.documentElement.scrollWidth <= innerWidth'), view);
    };
    await browser.pretend({ width, scheme });
    await open('shop-look', ADMIN);
    for (const [view, part] of [['search', '#result-page img'], ['tuning', '#options'], ['install', '#site-html'], ['cluster', '#rows svg'],
      ['data', '#settings .results [role=option]']]) {
      await click('#to-' + view);
      await isShown(part);
      await look(view);
    }
    await offer(saved('look.csv', CATALOG), 'replace');
    await isShown('#import-consent');
    await look('import');
  }
});

// Tests <trifecta-results> in Chromium, with a search key and in a page of another origin than the node.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { after, afterEach, before, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { Browser, DOWN, ENTER, TAB, startNode, stopAll, until } from './browser.mjs';

const directory = mkdtempSync(tmpdir() + '/trifecta-results-');
const MARKUP = '<img src=x onerror="window.ran=true">';
const picture = n => `data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg' style='background:hsl(${12 * n} 50% 60%)'/>`;
const records = [
  ...Array.from({ length: 120 }, (_, n) => ({ sku: `L${100 + n}`, name: `Lamp ${100 + n}`, brand: ['Acme', 'Lux', 'Volt'][n % 3],
    color: 'c' + n % 8, price: n + 1, photo: picture(n), link: `/p/${100 + n}`, sales: 500 - n })),
  { sku: 'X', name: MARKUP + ' zebra', brand: MARKUP, color: '__proto__', price: 0.5, photo: 'javascript:window.ran=true', link: 'javascript:window.ran=true' }];
let browser, node, key, origin, html = '';
const site = createServer((_, response) => response.setHeader('Content-Type', 'text/html; charset=utf-8').setHeader('Content-Security-Policy',
  `default-src 'none'; img-src data:; script-src ${node}; connect-src ${node}; require-trusted-types-for 'script'`).end(html));

async function call(method, path, ...lines) {
  const response = await fetch(`${node}/api/v1/collections/shop${path}`, { method, body: lines.map(line => JSON.stringify(line)).join('\n') || null,
    headers: { Authorization: 'Bearer ' + readFileSync(directory + '/token', 'utf8').trim(), 'Content-Type': 'application/x-ndjson' } });
  assert.ok(response.ok, path);
  return response.json();
}

before(async () => {
  node = 'http://' + await startNode(directory, '--create-secrets');
  await call('PUT', '', { type: 'items', ranking: 'relevance', clicks: true, fields:
    { id: 'sku', text: 'name', weight: 'sales', tags: ['brand', 'color'], numbers: ['price'], value: ['photo', 'link'] } });
  await call('POST', '/bulk?records=true', ...records);
  ({ key } = await call('POST', '/keys', {}));
  await new Promise(listening => site.listen(0, '127.0.0.1', listening));
  origin = 'http://localhost:' + site.address().port;
  browser = await Browser.open();
  await browser.pretend({ width: 1100, scheme: 'light' });
});

afterEach(async () => assert.deepEqual((await browser.complaints()).filter(text => !/Failed to load resource/.test(text)), []));

after(async () => {
  await browser?.close();
  site.close().closeAllConnections();
  stopAll();
  rmSync(directory, { recursive: true });
});

async function open(attributes = {}, parameters = '') {
  const all = { url: node + '/api/v1/collections/shop', key, label: 'Search', facets: 'brand color', ranges: 'price', sorts: 'price',
    image: '{value.photo}', href: '{value.link}', detail: '{value.price}', limit: 4, ...attributes };
  html = `<!DOCTYPE html><html lang="en"><title>Shop</title><link rel="icon" href="data:,"><meta name="color-scheme" content="light dark">
    <script src="${node}/trifecta-search.js"></script><main><h1>Shop</h1>
    <trifecta-results ${Object.entries(all).map(([name, value]) => `${name}='${value}'`).join(' ')}></trifecta-results></main>`;
  await browser.visit(`${origin}/${parameters}`);
  await settled();
}

const settled = () => browser.becomes("document.querySelector('.trifecta-cards')?.ariaBusy", 'false');
const cards = (...numbers) => browser.shows('.trifecta-text', numbers.map(n => 'Lamp ' + n));
const total = text => browser.shows('.trifecta-total', [text]);
const brands = (...expected) => browser.shows('fieldset:has([value^=brand]) label', expected);
const parameters = expected => browser.becomes('decodeURIComponent(location.search)', expected);
const press = keys => browser.call('POST', '/actions', { actions: [{ type: 'key', id: 'keyboard',
  actions: [...keys].flatMap(value => [{ type: 'keyDown', value }, { type: 'keyUp', value }]) }] });
const tabTo = selector => until('the focus on ' + selector, async () => {
  await press(TAB);
  return browser.run('return document.activeElement.matches(arguments[0])', selector);
});

test('the total, the facets, a range, a sort and the pages describe one set, also after a typo', async () => {
  await open({}, '?q=lmap');
  await total('120 results');
  await cards(100, 101, 102, 103);
  await browser.becomes("[...document.images].filter(one => one.naturalWidth).length", 4);
  await browser.click('[value="brand=Lux"]');
  await total('40 results');
  await brands('Acme | 40', 'Lux | 40', 'Volt | 40');
  await browser.type('[aria-label="Price to"]', '17,5' + ENTER);
  await total('6 results');
  await brands('Acme | 6', 'Lux | 6', 'Volt | 5');
  await browser.type('select', 'Price, h');
  await cards(116, 113, 110, 107);
  await browser.shows('.trifecta-detail', ['17', '14', '11', '8']);
  await browser.click('.trifecta-next');
  await cards(104, 101);
  await browser.shows('.trifecta-pages span, .trifecta-next[aria-disabled=true]', ['Page 2 of 2', 'Next']);
  await browser.click('.trifecta-clear');
  await total('120 results');
  await cards(219, 218, 217, 216);
});

test('the URL has the state beside the parameters of the page, and Back and a reload restore it', async () => {
  await open({}, '?lang=de');
  await browser.type('.trifecta-input', 'lamp');
  await browser.click('[value="brand=Volt"]');
  await cards(102, 105, 108, 111);
  await browser.click('.trifecta-next');
  await parameters('?lang=de&q=lamp&tag=brand=Volt&page=2');
  await browser.call('POST', '/refresh', {});
  await cards(114, 117, 120, 123);
  for (const [expected, first, checked] of [['?lang=de&q=lamp&tag=brand=Volt', 102, 1], ['?lang=de&q=lamp', 100, 0], ['?lang=de', 100, 0]]) {
    await browser.call('POST', '/back', {});
    await parameters(expected);
    await browser.becomes("[document.querySelector('.trifecta-text')?.innerText, document.querySelectorAll('input:checked').length]", ['Lamp ' + first, checked]);
  }
  await browser.becomes("document.querySelector('.trifecta-input').value", '');
});

test('a change sends one request, and one more for each refined facet', async () => {
  const requestsOf = async act => {
    await browser.run('performance.clearResourceTimings()');
    await act();
    await settled();
    return browser.run("return performance.getEntriesByType('resource').filter(one => one.name.includes('/search?')).length");
  };
  assert.equal(await requestsOf(open), 1);
  assert.equal(await requestsOf(() => browser.type('.trifecta-input', 'l')), 1);
  assert.equal(await requestsOf(() => browser.click('[value="brand=Lux"]')), 2);
  assert.equal(await requestsOf(() => browser.click('[value="brand=Acme"]')), 2);
  assert.equal(await requestsOf(() => browser.click('[value="color=c1"]')), 3);
  assert.equal(await requestsOf(() => browser.run("for (const name of ['limit', 'within']) document.querySelector('trifecta-results').setAttribute(name, 2)")), 3);
});

test("a URL can neither widen the page's own filter nor use a control that the page lacks", async () => {
  await open({ tags: 'brand=Lux brand=Volt', facets: 'brand', ranges: '' }, '?tag=brand=Acme&tag=color=c1&range=price=..3&sort=sales&page=x');
  await total('80 results');
  await browser.click('[value="brand=Volt"]');
  await total('40 results');
  await brands('Lux | 40', 'Volt | 40');
});

test("the pages end where the key's reach does, and a page that does not exist becomes the first", async () => {
  await open({ limit: 50 }, '?page=2');
  await browser.click('.trifecta-next');
  await total('This is the last page that can be shown. Narrow the search to see other results.');
  await parameters('?page=2');
  for (const beyond of ['?page=99', '?q=lamp+219&page=2']) {
    await open({ limit: 50 }, beyond);
    await parameters(beyond.replace(/.page.*/, ''));
    await browser.becomes("document.querySelectorAll('.trifecta-card').length > 0", true);
  }
});

test('a range that the node refuses is reported, and can be taken back', async () => {
  await open({}, '?range=price=x..');
  await browser.becomes("/^Search failed: range/.test(document.querySelector('.trifecta-total').innerText)", true);
  await browser.click('.trifecta-clear');
  await total('121 results');
});

test('a range takes separators of thousands, and its ends in either order', async () => {
  for (const [low, high, range] of [['1,000', '2', '2..1000'], ['', '1.299,50', '..1299.50'], ['1.125', '1,299.5', '1.125..1299.5']]) {
    await open();
    await browser.type('[aria-label="Price from"]', low + TAB + high + ENTER);
    await parameters('?range=price=' + range);
  }
});

test('a search that has failed can be tried again', async () => {
  await open();
  await browser.run("window.realFetch = fetch; window.fetch = () => Promise.reject(new TypeError())");
  await browser.click('[value="brand=Lux"]');
  await browser.shows('.trifecta-retry', ['Try again']);
  await browser.run('window.fetch = realFetch');
  await browser.click('.trifecta-retry');
  await total('40 results');
});

test('stored text stays text, and a stored script is neither a link nor a picture', async () => {
  await open({}, '?q=zebra');
  await browser.shows('.trifecta-text, fieldset bdi', [MARKUP, '__proto__', MARKUP + ' zebra']);
  await browser.click('[value^="brand="]');
  await total('1 result');
  assert.deepEqual(await browser.run("return [window.ran, document.querySelectorAll('a, img[src]').length]"), [null, 0]);
});

test('the keyboard reaches every control, keeps the focus on a facet, and opens a result, whose click counts', async () => {
  await open({ clicks: '' });
  await tabTo('[value="brand=Volt"]');
  await press(' ');
  await total('40 results');
  assert.equal(await browser.run('return document.activeElement.value'), 'brand=Volt');
  await tabTo('button[value=color]');
  await press(ENTER);
  await browser.becomes("[document.querySelectorAll('[value^=\"color=\"]').length, document.activeElement.innerText]", [8, 'Show fewer']);
  await tabTo('select');
  await press(DOWN + DOWN);
  await cards(219, 216, 213, 210);
  await tabTo('.trifecta-next');
  await press(ENTER);
  await cards(207, 204, 201, 198);
  await tabTo('.trifecta-card a');
  await press(ENTER);
  await browser.becomes('location.pathname', '/p/207');
  await until('the click', async () => (await call('GET', '/items/L207')).weight === 394);
});

test('it passes the WCAG checks and fits the window, in both color schemes and on a phone', async () => {
  for (const [width, scheme] of [[1100, 'light'], [1100, 'dark'], [320, 'light']]) {
    await browser.pretend({ width, scheme });
    await open({ limit: 8 }, '?tag=brand=Lux');
    await browser.becomes("document.querySelector('details').open", width > 320);
    await browser.screenshot(`results-${width}-${scheme}`);
    await browser.run("document.querySelector('details').open = true");
    assert.deepEqual(await browser.accessibilityFaults(), []);
    assert.ok(await browser.run('return document.documentElement.scrollWidth <= innerWidth'));
  }
});

test('the script has less than 25 KB when it is compressed', async () => {
  assert.ok(gzipSync(await (await fetch(node + '/trifecta-search.js')).text()).length < 25_000);
});

// Tests <trifecta-results> in a browser, with a search key and in a page of another origin than the node.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { after, afterEach, before, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { BACKSPACE, Browser, DOWN, ENTER, TAB, startNode, stopAll, until } from './browser.mjs';

const directory = mkdtempSync(tmpdir() + '/trifecta-results-');
const MARKUP = '<img src=x onerror="window.ran=true">';
const picture = n => `data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg' style='background:hsl(${12 * n} 50% 60%)'/>`;
const records = [
  ...Array.from({ length: 120 }, (_, n) => ({ sku: `L${100 + n}`, name: `Lamp ${100 + n}`, brand: ['Acme', 'Lux', 'Volt'][n % 3],
    color: 'c' + n % 8, price: n + 1, day: new Date(Date.UTC(2026, 0, n + 1)).toJSON().slice(0, 10), photo: picture(n), link: `/p/${100 + n}`, sales: 500 - n })),
  { sku: 'X', name: MARKUP + ' zebra', brand: MARKUP, color: '__proto__', price: 0.5, photo: 'javascript:window.ran=true', link: 'javascript:window.ran=true' }];
let browser, node, key, origin, html = '', opened = '';
const site = createServer((_, response) => response.setHeader('Content-Type', 'text/html; charset=utf-8').setHeader('Content-Security-Policy',
  `default-src 'none'; img-src data:; style-src 'nonce-page'; script-src ${node}; connect-src ${node}; require-trusted-types-for 'script'`)
  .setHeader('Cache-Control', 'no-store').end(html));

async function call(method, path, ...lines) {
  const response = await fetch(`${node}/api/v1/collections/shop${path}`, { method, body: lines.map(line => JSON.stringify(line)).join('\n') || null,
    headers: { Authorization: 'Bearer ' + readFileSync(directory + '/token', 'utf8').trim(), 'Content-Type': 'application/x-ndjson' } });
  assert.ok(response.ok, path);
  return response.json();
}

before(async () => {
  node = 'http://' + await startNode(directory, '--create-secrets');
  await call('PUT', '', { type: 'items', ranking: 'relevance', clicks: true, fields:
    { id: 'sku', text: 'name', weight: 'sales', tags: ['brand', 'color', 'sku'], numbers: ['price', 'day'], styles: { day: { date: 'ymd' } }, value: ['photo', 'link'] } });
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

async function open(attributes = {}, parameters = '', { around = 'RESULTS', style = '' } = {}) {
  const all = { url: node + '/api/v1/collections/shop', key, label: 'Search', facets: 'brand color', ranges: 'price', sorts: 'price',
    image: '{value.photo}', href: '{value.link}', detail: '{value.price}', limit: 4, ...attributes };
  html = opened = `<!DOCTYPE html><html lang="en"><title>Shop</title><link rel="icon" href="data:,">
    <style nonce="page">${style || ':root { color-scheme: light dark; background: Canvas }'}</style><script src="${node}/trifecta-search.js"></script><main><h1>Shop</h1>
    ${around.replace('RESULTS', () => `<trifecta-results ${Object.entries(all).map(([name, value]) => `${name}='${value}'`).join(' ')}></trifecta-results>`)}</main>`;
  await browser.visit(`${origin}/${parameters}`);
  await settled();
}

const settled = () => browser.becomes("document.querySelector('.trifecta-cards')?.ariaBusy", 'false');
const cards = (...numbers) => browser.shows('.trifecta-text', numbers.map(n => 'Lamp ' + n));
const total = text => browser.shows('.trifecta-total', [text]);
const brands = (...expected) => browser.shows('fieldset:has([value^=brand]) label', expected);
const parameters = expected => browser.becomes('decodeURIComponent(location.search)', expected);
const press = keys => browser.press(keys), tabTo = selector => browser.tabTo(selector);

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
  await total('120 results');
  await settled();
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

test("the pages end where the key's reach does, and a page that does not exist becomes the last", async () => {
  const cardCount = count => browser.becomes("document.querySelectorAll('.trifecta-card').length", count);
  await open({ limit: 60, range: 'price=1..85' });
  await browser.click('.trifecta-next');
  await cardCount(25);
  await browser.shows('.trifecta-narrow, .trifecta-pages span', ['', 'Page 2 of 2']);
  for (const page of [2, 18]) {
    await open({ limit: 60 }, '?page=' + page);
    await cardCount(40);
    await parameters('?page=2');
    await browser.shows('.trifecta-total, .trifecta-narrow, .trifecta-pages span, .trifecta-next[aria-disabled=true]',
      ['121 results', 'This is the last page that can be shown. Narrow the search to see other results.', 'Page 2 of 2', 'Next']);
  }
  await open({ limit: 50, range: 'price=..5' }, '?page=2');
  await parameters('');
  await cardCount(6);
});

const FROM = '[aria-label="Price from"]', TO = '[aria-label="Price to"]';
const ends = (...texts) => browser.becomes("[...document.querySelectorAll('.trifecta-ranges input')].map(one => one.value)", texts);

test('the ends of a range are swapped only once the visitor has finished both', async () => {
  for (const [keys, range] of [['100' + TAB + '200' + ENTER, '100..200'], ['100' + ENTER + '200' + TAB, '100..200'], ['100' + TAB + TAB, '50..100'], ['5' + TAB + '7' + ENTER, '5..7']]) {
    await open({}, '?range=price=10..50');
    await browser.type(FROM, BACKSPACE + BACKSPACE);
    await press(keys);
    await parameters('?range=price=' + range);
    await ends(...range.split('..'));
  }
});

test('a click right after a typed price counts, even if the response comes before the button is released', async () => {
  await open();
  await browser.type(TO, '9');
  const pointer = (...actions) => browser.call('POST', '/actions', { actions: [{ type: 'pointer', id: 'mouse', actions }] });
  const [x, y] = await browser.run(`const real = fetch;
    window.fetch = (...args) => real(...args).then(async response => { const body = await response.json(); window.arrived = true; return Response.json(body); });
    const { x, y } = document.querySelector('[value="brand=Lux"]').getBoundingClientRect();
    window.realTimeout = setTimeout;
    window.setTimeout = (act, delay) => delay ? 0 : realTimeout(act);
    return [Math.round(x + 5), Math.round(y + 5)]`);
  await pointer({ type: 'pointerMove', x, y }, { type: 'pointerDown', button: 0 });
  await browser.becomes('window.arrived', true);
  await pointer({ type: 'pointerUp', button: 0 });
  await parameters('?tag=brand=Lux&range=price=..9');
  await total('3 results');
});

test('a text that is no number gets a hint at its field, and the results stay', async () => {
  for (const typed of ['10-50', 'abc', '1,2,3', '$', '2026-02-30']) {
    await open();
    await browser.type(FROM, typed + ENTER);
    await browser.shows('.trifecta-total, .trifecta-ranges .trifecta-note', ['Enter one number in each field.', '121 results']);
    await browser.becomes("document.querySelector('[aria-invalid=true]').ariaLabel", 'Price from');
  }
  assert.deepEqual(await browser.accessibilityFaults(), []);
  await open({}, '?range=price=x..');
  await total('121 results');
});

test('an amount is read in the language of the page, and shown again as it was meant', async () => {
  for (const [lang, typed, end, shown] of [['de', '1.000', '1000', '1000'], ['de', '999,50 €', '999.50', '999,50'], ['de', '1,125', '1.125', '1,125'],
    ['en-IN', '1,00,000', '100000', '100000'], ['en', '.5', '0.5', '0.5'], ['ja', '５０', '50', '50'], ['ar-EG', '٥٠٫٥', '50.5', '50.5']]) {
    await open({ lang });
    await browser.type(TO, typed + ENTER);
    await parameters('?range=price=..' + end);
    await ends('', shown);
  }
});

test('a range of dates shows and takes dates', async () => {
  await open({ ranges: 'day' });
  await browser.becomes("[...document.querySelectorAll('.trifecta-ranges input')].map(one => one.placeholder)", ['2026-01-01', '2026-04-30']);
  await browser.type('[aria-label="Day from"]', '5' + ENTER);
  await browser.shows('.trifecta-ranges .trifecta-note', ['Enter a date, such as 2027-01-31.']);
  await press(BACKSPACE + '2026-02-27' + TAB + '2026-02' + ENTER);
  await cards(157, 158);
});

test("a visitor's range cuts the ranges of the page", async () => {
  for (const [range, chosen, expected] of [['price=5..20', 'price=6..8', '3 results'], ['price=5..20', 'price=30..40', 'No results'],
    ['price=..3 price=100..', 'price=2..101', '4 results'], ['day=..2026-01-15', 'day=2026-01-10..2026-01', '6 results']]) {
    await open({ range, ranges: 'price day' }, '?range=' + chosen);
    await total(expected);
  }
});

test("the parameters of url are sent, and a visitor's tag does not widen them", async () => {
  await open({ url: node + '/api/v1/collections/shop?sort=-price&tag=brand=Lux' }, '?tag=brand=Acme');
  await cards(218, 215, 212, 209);
});

test('while the node hangs, the page says that it is waiting', async () => {
  await open();
  await browser.run('window.fetch = () => new Promise(() => {})');
  await browser.click('[value="brand=Lux"]');
  await total('Searching\u2026');
});

test('Enter in a control submits no form around the element', async () => {
  await open({}, '', { around: '<form action="/sent">RESULTS<button>Send</button></form>' });
  await browser.type('.trifecta-input', 'lamp' + ENTER);
  await browser.type(TO, '2' + ENTER);
  await cards(100, 101);
  await browser.becomes('location.pathname', '/');
});

test('a facet says when it has more values than it shows', async () => {
  await open({ facets: 'sku' });
  await browser.click('button[value=sku]');
  await browser.shows('.trifecta-facets .trifecta-note', ['These are the most common. Narrow the search to see others.']);
});

test('prices have their cents, and an item that lacks a part of its link has none', async () => {
  await open({ href: '/p/{value.absent}', lang: 'de' }, '?q=zebra');
  await browser.shows('.trifecta-detail, .trifecta-card a', ['0,50']);
});

test('Back from a result returns to its place on the page', async () => {
  await open({ limit: 60 });
  const position = await browser.run("document.querySelector('.trifecta-card:nth-child(40)').scrollIntoView({ block: 'center' }); return Math.round(scrollY)");
  html = '<title>Product</title>';
  await browser.click('.trifecta-card:nth-child(40) a');
  await browser.becomes('location.pathname', '/p/139');
  html = opened;
  await browser.call('POST', '/back', {});
  await browser.becomes('Math.round(scrollY)', position);
  assert.ok(position > 900);
});

test('it fills a flex or grid parent, and is legible on a dark page without a color scheme', async () => {
  for (const layout of ['display: flex', 'display: grid; place-items: center', 'display: flex; flex-direction: column; align-items: center']) {
    await open({}, '?q=lamp', { around: '<div>RESULTS</div>', style: `body { background: #111; color: #eee } main > div { ${layout} }` });
    await browser.becomes("document.querySelector('trifecta-results').offsetWidth === document.querySelector('main').offsetWidth", true);
  }
  await browser.becomes("document.querySelector('details').open", true);
  assert.deepEqual(await browser.accessibilityFaults(), []);
  await browser.screenshot('results on a dark page');
});

test('a range takes separators of thousands, and its ends in either order', async () => {
  for (const [low, high, range] of [['1,000', '2', '2..1000'], ['', '1.299,50', '..1299.50'], ['1.125', '1,299.5', '1.125..1299.5']]) {
    await open();
    await browser.type('[aria-label="Price from"]', low + TAB + high + ENTER);
    await parameters('?range=price=' + range);
  }
});

test('a search that has failed can be tried again, by its button or by Enter', async () => {
  for (const retry of [() => browser.click('.trifecta-retry'), () => browser.type('.trifecta-input', ENTER)]) {
    await open();
    await browser.run("window.realFetch = fetch; window.fetch = async () => new Response('Bad Gateway', { status: 502 })");
    await browser.click('[value="brand=Lux"]');
    await browser.shows('.trifecta-total, .trifecta-retry', ['Search is unavailable.', 'Try again']);
    await browser.run('window.fetch = realFetch');
    await retry();
    await total('40 results');
  }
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

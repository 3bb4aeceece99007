// Tests <trifecta-search> in Chromium, in pages of another origin than the node that serves it.
// `./dev browser` runs it, with the variables of search_box_test.mjs, and leaves screenshots in build/dev.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import { tmpdir } from 'node:os';
import { after, before, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { Browser, DOWN, ENTER, ESCAPE, LEFT, TAB, UP, start, stopAll, until } from './browser.mjs';

const bin = process.env.TRIFECTA_BIN;
const directory = mkdtempSync(tmpdir() + '/trifecta-component-');
const token = 'a-token-for-this-test';
const cities = [
  { id: 'nyc', text: 'New York City', weight: 80, tags: ['country=US', 'state=New York'], value: { url: '/nyc' } },
  { id: 'york', text: 'York', weight: 15, tags: ['country=GB'] },
  { id: 'a/b?c#d', text: 'Yorkton', weight: 1, tags: ['country=CA'], value: { url: 'javascript:window.ran=true' } },
  { id: 'sgf', text: 'Springfield', weight: 16, tags: ['country=US', 'state=Missouri'] },
  { id: 'spi', text: 'Springfield', weight: 11, tags: ['country=US', 'state=Illinois'] },
  { id: 'muc', text: 'Munich', aliases: ['München'], weight: 12, tags: ['country=DE'] },
  { id: 'tyo', text: '東京都', weight: 90 },
  { id: 'html', text: '<img src=x> zebra', aliases: ['<b>quagga</b>'], value: '<i>value</i>' },
];
const site = http.createServer(serve);
let browser, node, origin, key;

const keyFor = (...args) =>
  execFileSync(bin + '/trifecta', ['key', '--key-file', directory + '/secret', ...args], { encoding: 'utf8' }).trim();

// The site serves `page`, and passes /api/ on to the node. Searches for `held.query` wait in `held.responses`.
let page = { html: '', headers: {} };
const held = { query: null, responses: [] };
async function serve(request, response) {
  const url = new URL(request.url, origin);
  if (!url.pathname.startsWith('/api/')) {
    response.writeHead(200, { 'Content-Type': 'text/html; charset=utf-8', ...page.headers });
    return response.end(page.html);
  }
  const passed = await fetch(node + request.url), body = await passed.text();
  const send = () => response.writeHead(passed.status).end(body);
  if (url.searchParams.get('q') === held.query) held.responses.push({ send, response }); else send();
}

async function load(path, lines) {
  const response = await fetch(`${node}/api/v1/${path}`, {
    method: 'POST', body: lines.map(line => JSON.stringify(line)).join('\n'),
    headers: { Authorization: 'Bearer ' + token, 'Content-Type': 'application/x-ndjson' },
  });
  assert.equal(response.status, 200, await response.text());
}

before(async () => {
  writeFileSync(directory + '/token', token, { mode: 0o600 });
  writeFileSync(directory + '/secret', 's'.repeat(64), { mode: 0o600 });
  const [, address] = await start(bin + '/trifectad',
    ['--config', '/dev/null', '--data-dir', directory + '/data', '--listen', '127.0.0.1:0',
     '--token-file', directory + '/token', '--search-key-file', directory + '/secret'],
    /ready on (127\.0\.0\.1:\d+)/);
  node = 'http://' + address;
  key = keyFor('-C', 'cities');
  await load('collections/cities/bulk', cities);
  await load('bulk', [{ word: 'Zürich', weight: 5, value: { canton: 'ZH' } }, { word: 'Zug' }]);
  await new Promise(listening => site.listen(0, '127.0.0.1', listening));
  origin = 'http://localhost:' + site.address().port;
  browser = await Browser.open();
});

after(async () => {
  await browser?.close();
  site.close();
  site.closeAllConnections();
  stopAll();
  rmSync(directory, { recursive: true });
});

// Opens a page with one box in a form. Its events are collected in `events`.
async function open(attributes = {}, { script = '', inside = '', head = '', headers = {} } = {}) {
  const all = { url: node + '/api/v1/collections/cities', key, label: 'City', ...attributes };
  const listed = Object.entries(all).filter(([, value]) => value !== null).map(([name, value]) => `${name}='${value}'`);
  page = { headers, html: `<!DOCTYPE html><html lang="en"><title>Test</title><link rel="icon" href="data:,">
    <meta name="color-scheme" content="light dark">${head}
    <script ${script} src="${node}/trifecta-search.js"></script>
    <main><h1>Test</h1><form action="/submitted">
    <trifecta-search ${listed.join(' ')}>${inside}</trifecta-search><p><button>Send</button></p></form></main>` };
  await browser.visit(origin + '/');
  await browser.run(`window.box = document.querySelector('trifecta-search');
    window.input = box.querySelector('input');
    window.events = { select: [], results: [], error: [] };
    for (const name in events) document.addEventListener('trifecta-' + name, event => events[name].push(event.detail));`);
}

const press = keys => browser.type('input', keys);
const evaluate = expression => browser.run('return ' + expression);
const becomes = (expression, expected) => until(`${expression} to be ${JSON.stringify(expected)}`,
  async () => isDeepStrictEqual(await evaluate(expression), expected));
const texts = selector => `[...document.querySelectorAll('${selector}')].map(one => one.textContent)`;
const lists = (...expected) => becomes(texts('.trifecta-text'), expected);
const says = pattern => until(String(pattern), async () => pattern.test(await evaluate(
  `box.querySelector('.trifecta-message').checkVisibility() && box.querySelector('[role=status]').textContent`)));
const active = () => evaluate(`document.getElementById(input.getAttribute('aria-activedescendant'))?.textContent`);
const isOpen = () => evaluate(`box.querySelector('.trifecta-popup').checkVisibility()`);

// Types, and waits for the results of the whole text.
async function find(text) {
  await press(text);
  await until('results', () => evaluate('events.results.at(-1)?.query === input.value'));
}

test('it loads as a classic script, as a module and twice, and searches without a preflight', async () => {
  for (const options of [{}, { script: 'type="module"' }, { head: `<script src="${node}/trifecta-search.js"></script>` }]) {
    await open({}, options);
    await find('york ne');
    await lists('New York City');
    assert.deepEqual(await evaluate(texts('mark')), ['Ne', 'York']);
    assert.equal(await evaluate(`performance.getEntriesByType('resource').at(-1).name.includes('key=${key}')`), true);
    assert.deepEqual(await browser.complaints(), []);
  }
});

test('it works and is styled under a strict Content-Security-Policy', async () => {
  await open({}, { headers: { 'Content-Security-Policy':
    `default-src 'none'; img-src data:; script-src ${node}; connect-src ${node}; require-trusted-types-for 'script'` } });
  await find('york');
  assert.equal(await evaluate(`getComputedStyle(box.querySelector('.trifecta-popup')).position`), 'absolute');
  assert.deepEqual(await browser.complaints(), []);
});

test('arrows move through the results, Enter chooses, and Escape closes and then clears', async () => {
  await open();
  await find('york');
  assert.equal(await evaluate('input.ariaExpanded'), 'true');
  assert.deepEqual(await evaluate(texts('[role=status]')), ['3 results']);
  for (const [pressed, expected] of [[UP, 'Yorkton'], [DOWN, 'New York City'], [DOWN, 'York'], [LEFT, null], [DOWN, 'New York City']]) {
    await press(pressed);
    assert.equal(await active(), expected);
    assert.deepEqual(await evaluate(texts('[aria-selected=true]')), expected ? [expected] : []);
  }
  await press(ENTER);
  assert.deepEqual(await evaluate('events.select'), [{ ...cities[0], matched: ['New ', 'York', ' City'] }]);
  assert.deepEqual(await evaluate('[input.value, input.ariaExpanded, box.item.id, location.pathname]'),
    ['New York City', 'false', 'nyc', '/']);
  await press(DOWN);
  await lists('New York City');
  await press(ESCAPE);
  assert.deepEqual([await isOpen(), await evaluate('input.value')], [false, 'New York City']);
  await press(ESCAPE);
  assert.deepEqual(await evaluate('[input.value, box.item]'), ['', null]);
});

test('a click chooses and keeps the focus; Tab leaves without choosing', async () => {
  await open();
  await find('york');
  await browser.click('[role=option]:nth-child(2)');
  assert.deepEqual(await evaluate('[events.select[0].id, document.activeElement === input]'), ['york', true]);
  await find('t');
  await press(DOWN + TAB);
  assert.deepEqual(await evaluate('[events.select.length, document.activeElement.tagName]'), [1, 'BUTTON']);
  assert.equal(await isOpen(), false);
});

test('a matching alias is shown beside the text, and equal texts show the tags that differ', async () => {
  await open();
  await find('munch');
  await lists('Munich (München)');
  assert.deepEqual(await evaluate(texts('mark')), ['Münch']);
  assert.deepEqual(await evaluate(texts('.trifecta-detail')), []);
  await find(ESCAPE + ESCAPE + 'spring');
  assert.deepEqual(await evaluate(texts('.trifecta-detail')), ['Missouri', 'Illinois']);
});

test('texts, aliases and values are shown as text', async () => {
  await open({ detail: '{value}{value.missing}{tags.missing}{constructor}' });
  await find('quagga');
  await lists('<img src=x> zebra (<b>quagga</b>)');
  assert.deepEqual(await evaluate(texts('.trifecta-detail')), ['<i>value</i>']);
  assert.deepEqual(await evaluate(texts('main :is(img, b, i)')), []);
});

test('tags, limit and min-length apply, also when they change', async () => {
  await open({ tags: 'country=GB country=CA', 'min-length': 2 });
  await find('y');
  assert.equal(await isOpen(), false);
  await find('o');
  await lists('York', 'Yorkton');
  await evaluate(`box.setAttribute('limit', 1)`);
  await lists('York');
  await evaluate(`box.setAttribute('tags', '["state=New York"]')`);
  await lists('New York City');
  await open({ 'min-length': 0, limit: 2 });
  await browser.click('label');
  await lists('東京都', 'New York City');
});

test('words are completed despite case, accents and typos, and reported as items', async () => {
  await open({ url: node + '/api/v1/', key: null, 'search-key': keyFor(), detail: '{value.canton}' });
  await find('zur');
  assert.deepEqual(await evaluate(texts('mark, .trifecta-detail')), ['Zür', 'ZH']);
  await find('cih');
  await press(DOWN + ENTER);
  assert.deepEqual(await evaluate('box.item'),
    { id: 'Zürich', text: 'Zürich', weight: 5, value: { canton: 'ZH' }, matched: ['Zürich'] });
});

test("a form gets the chosen item's id, until the text is edited or the form is reset", async () => {
  const submitted = () => evaluate('[...new FormData(input.form)]');
  await open({ name: 'city' });
  for (const undo of [() => press('x'), () => evaluate('input.form.reset()')]) {
    await find(ESCAPE + ESCAPE + 'spring');
    await press(UP + ENTER);
    assert.deepEqual(await submitted(), [['city', 'spi']]);
    await undo();
    assert.deepEqual(await submitted(), []);
  }
});

test('after Back, the box shows the item that the form would submit', async () => {
  // An unload listener keeps the page out of the back/forward cache.
  await open({ name: 'city' }, { head: '<script>addEventListener("unload", () => {})</script>',
    headers: { 'Cache-Control': 'no-store' } });
  await find('spring');
  await press(UP + ENTER);
  await browser.visit(origin + '/submitted');
  await browser.call('POST', '/back', {});
  await becomes(`[document.querySelector('input').value, [...new FormData(document.forms[0])]]`,
    ['Springfield', [['city', 'spi']]]);
});

test("the page's own input is used, and Enter without a highlighted result submits its text", async () => {
  await open({ label: null }, { inside: '<input name="q" aria-label="Where" placeholder="Anywhere">' });
  assert.deepEqual(await evaluate('[box.querySelectorAll("input").length, input.placeholder]'), [1, 'Anywhere']);
  await find('york');
  await press(ENTER);
  await becomes('location.search', '?q=york');
});

test('href encodes its placeholders, opens only web addresses, and can be canceled', async () => {
  await open({ href: '/city/{id}' });
  await find('yorkt');
  await press(DOWN + ENTER);
  await becomes('location.href', origin + '/city/a%2Fb%3Fc%23d');

  await open({ href: '{value.url}' });
  await browser.run(`window.left = false; navigation.addEventListener('navigate', () => { left = true; })`);
  await find('yorkt');
  await press(DOWN + ENTER);
  await browser.run(`box.addEventListener('trifecta-select', event => event.preventDefault(), { once: true })`);
  await find(ESCAPE + 'new');
  await press(DOWN + ENTER);
  await find(ESCAPE + 'new');
  assert.deepEqual(await evaluate('[events.select.length, left, "ran" in window]'), [2, false, false]);
  await press(DOWN + ENTER);
  await becomes('location.href', origin + '/nyc');
});

test('a late response neither replaces a newer one nor opens a dismissed popup', async () => {
  for (const [keys, expected] of [['t', ['Yorkton']], [ESCAPE, []], [TAB, []]]) {
    await open({ url: '/api/v1/collections/cities' });
    Object.assign(held, { query: 'york', responses: [] });
    await find('yor');
    await press('k');
    const { send, response } = await until('the request', () => held.responses[0]);
    await press(keys);
    await lists(...expected);
    send();
    if (keys === TAB) await becomes('events.results.at(-1).query', 'york');
    else await until('the request to be canceled', () => response.destroyed || response.writableFinished);
    await evaluate(`fetch('/').then(response => response.text())`);
    assert.deepEqual(await evaluate(texts('.trifecta-text')), expected);
    assert.deepEqual(await evaluate('events.error'), []);
  }
  held.query = null;
});

test('a request without a response fails, and the next one succeeds', async () => {
  await open({ url: '/api/v1/collections/cities' });
  Object.assign(held, { query: 'm', responses: [] });
  await press('m');
  await says(/^Search failed: localhost:\d+ did not respond in time$/);
  held.query = null;
  await press('uni');
  await lists('Munich');
});

test('a source that ignores cancellation cannot show stale results either', async () => {
  await open();
  await browser.run(`window.pending = {};
    box.source = query => new Promise(resolve => { pending[query] = () => resolve({ items: [{ id: query, text: query }] }); });`);
  await press('ab');
  await browser.run('pending.ab(); pending.a();');
  assert.deepEqual(await evaluate(texts('.trifecta-text')), ['ab']);
});

test('an input method keeps its keys, and its unfinished text is not reported as unmatched', async () => {
  const compose = text => browser.command('Input.imeSetComposition', { text, selectionStart: text.length, selectionEnd: text.length });
  await open();
  await browser.click('input');
  await browser.run(`const source = box.source;
    box.source = (...args) => source(...args).finally(() => setTimeout(() => { window.searched = args[0]; }));`);
  await compose('きょうと');
  await becomes('window.searched', 'きょうと');
  assert.equal(await isOpen(), false);
  await compose('京都');
  await lists('東京都');
  for (const [name, code] of [['ArrowDown', 40], ['Enter', 13], ['Escape', 27]]) {
    await browser.command('Input.dispatchKeyEvent', { type: 'rawKeyDown', key: name, windowsVirtualKeyCode: code });
    assert.deepEqual([await active(), await isOpen()], [null, true], name);
  }
  await browser.click('[role=option]');
  assert.deepEqual(await evaluate('[input.value, box.item.id]'), ['東京都', 'tyo']);
  assert.equal(await isOpen(), false);

  await press(ESCAPE);
  await compose('おおさか');
  await browser.command('Input.insertText', { text: '大阪' });
  await says(/^No results$/);
});

test('errors and empty results are shown and announced', async () => {
  for (const [attributes, message] of [
    [{ tags: 'country=FR' }, /^No results$/],
    [{ tags: 'country=FR', 'no-results-text': 'Keine Treffer' }, /^Keine Treffer$/],
    [{ key: key + 'x' }, /^Search failed: invalid search key/],
    [{ key: key + 'x', 'error-text': 'Fehler' }, /^Fehler$/],
    [{ key: null }, /^Search failed: cannot reach 127\.0\.0\.1:\d+, or it does not allow requests from this page$/],
    [{ url: null }, /the url attribute is missing/],
    [{ url: '/elsewhere' }, /unexpected response from localhost/],
    [{ tags: '[country' }, /not a valid JSON array/],
  ]) {
    await open(attributes);
    await press('y');
    await says(message);
    assert.equal(await evaluate('input.ariaExpanded'), 'false');
  }
  assert.deepEqual(await browser.accessibilityFaults(), []);
});

test('a listener can renew a rejected key', async () => {
  await open({ key: key + 'x' });
  await browser.run(`box.addEventListener('trifecta-error', event => {
    if (event.detail.status !== 401 || event.detail.code !== 'invalid_search_key') return;
    event.preventDefault();
    box.setAttribute('key', arguments[0]);
    box.search();
  })`, key);
  await press('yorkt');
  await lists('Yorkton');
});

test('a clone and a box inside a shadow root work, and a page can restyle them', async () => {
  await open({}, { head: '<style>trifecta-search { --trifecta-accent: rgb(1, 2, 3) } .trifecta-popup { padding: 7px }</style>' });
  await find('york');
  await press(DOWN);
  assert.deepEqual(await evaluate(`[getComputedStyle(box.querySelector('[aria-selected=true]')).backgroundColor,
    getComputedStyle(box.querySelector('.trifecta-popup')).padding]`), ['rgb(1, 2, 3)', '7px']);
  await browser.run(`window.clone = box.cloneNode(true);
    document.body.appendChild(document.createElement('div')).attachShadow({ mode: 'open' }).append(clone);
    clone.querySelector('input').value = 'munich';
    clone.focus();`);
  await becomes(`[...clone.querySelectorAll('label, [role=option]')].map(one => one.textContent)`, ['City', 'Munich']);
  assert.equal(await evaluate(`getComputedStyle(clone.querySelector('.trifecta-popup')).position`), 'absolute');
});

test('it passes the WCAG checks closed and open, narrow and wide, light and dark', async () => {
  for (const [scheme, width, label] of [['light', 800, 'City'], ['dark', 320, null]]) {
    await browser.pretend({ width, scheme });
    await open({ label, placeholder: 'Find a city', detail: '{tags.country}', 'min-length': 0 });
    assert.deepEqual(await browser.accessibilityFaults(), []);
    await find('yor');
    await press(DOWN);
    assert.deepEqual(await browser.accessibilityFaults(), []);
    assert.ok(await evaluate('document.documentElement.scrollWidth <= innerWidth'));
    writeFileSync(`${bin}/../search box, ${width}, ${scheme}.png`, await browser.screenshot());
  }
});

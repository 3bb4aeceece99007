// Tests <trifecta-search> in a browser, in pages of another origin than the node that serves it.
// `./dev browser` runs it, with the variables of search_box_test.mjs.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import { tmpdir } from 'node:os';
import { after, before, test } from 'node:test';
import {
  ALT, BACKSPACE, Browser, CHROMIUM_ONLY, CONTROL, DOWN, ENTER, ESCAPE, LEFT, TAB, UP, isFirefox, packages, startNode, stopAll, until,
} from './browser.mjs';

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
const square = 'data:image/svg+xml,<svg xmlns="http://www.w3.org/2000/svg" style="background: teal"/>';
const tools = [
  { id: 'drill', text: 'Cordless Drill', weight: 4, value: { image: square } },
  { id: 'saw', text: 'Cordless Saw', weight: 3, value: { image: 'javascript:window.ran=true' } },
  { id: 'a"/b', text: 'Cordless Fan', weight: 2, value: { image: '/x" onerror="window.ran=true' } },
  { id: 'lamp', text: 'Cordless Lamp', weight: 1 },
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
  if (url.pathname === '/late.js') return held.responses.push({ send: () => response.writeHead(302, { Location: node + '/trifecta-search.js' }).end() });
  if (!url.pathname.startsWith('/api/')) {
    response.writeHead(200, { 'Content-Type': 'text/html; charset=utf-8', ...page.headers });
    return response.end(page.html);
  }
  const passed = await fetch(node + request.url), body = await passed.text();
  const send = () => response.writeHead(passed.status).end(body);
  if (url.searchParams.get('q') === held.query) held.responses.push({ send, response }); else send();
}

async function call(method, path, ...lines) {
  const response = await fetch(`${node}/api/v1/${path}`, {
    method, body: lines.map(line => JSON.stringify(line)).join('\n') || null,
    headers: { Authorization: 'Bearer ' + token, 'Content-Type': 'application/x-ndjson' },
  });
  const body = await response.json();
  assert.equal(response.status, 200, body.detail);
  return body;
}
const load = (path, lines) => call('POST', path, ...lines);

before(async () => {
  writeFileSync(directory + '/token', token, { mode: 0o600 });
  writeFileSync(directory + '/secret', 's'.repeat(64), { mode: 0o600 });
  node = 'http://' + await startNode(directory + '/data',
    '--token-file', directory + '/token', '--search-key-file', directory + '/secret');
  key = keyFor('-C', 'cities');
  await call('PUT', 'collections/cities', { type: 'items', ranking: 'weight' });
  await load('collections/cities/bulk', cities);
  await call('PUT', 'collections/tools', { type: 'items', ranking: 'relevance', clicks: true });
  await load('collections/tools/bulk', tools);
  await call('PUT', 'collections/stores', { type: 'items', ranking: 'relevance' });
  await load('collections/stores/bulk', [
    { text: 'Shop North', weight: 2, tags: ['kind=Big Box'], location: { lat: -33, lon: -70 } },
    { text: 'Shop South', weight: 1, tags: ['kind=kiosk'], location: { lat: -33.05, lon: -70 } },
    { text: 'Shop Online', weight: 3 }]);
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
async function open(attributes = {}, { script = '', inside = '', head = '', around = 'BOX', headers = {} } = {}) {
  const all = { url: node + '/api/v1/collections/cities', key, label: 'City', ...attributes };
  const listed = Object.entries(all).filter(([, value]) => value !== null).map(([name, value]) => `${name}='${value}'`);
  page = { headers, html: `<!DOCTYPE html><html lang="en"><title>Test</title><link rel="icon" href="data:,">
    <meta name="color-scheme" content="light dark">${headers['Content-Security-Policy'] ? '' : '<style>html { background: Canvas }</style>'}${head}
    <script ${script} src="${node}/trifecta-search.js"></script>
    <main><h1>Test</h1><form action="/submitted">
    ${around.replace('BOX', `<trifecta-search ${listed.join(' ')}>${inside}</trifecta-search>`)}
    <p><button>Send</button></p></form></main>` };
  await browser.visit(origin + '/');
  await browser.run(`window.box = document.querySelector('trifecta-search');
    window.input = box.querySelector('input, textarea');
    window.events = { select: [], results: [], error: [] };
    for (const name in events) document.addEventListener('trifecta-' + name, event => events[name].push(event.detail));`);
}

const press = keys => browser.type('input, textarea', keys);
const evaluate = expression => browser.run('return ' + expression);
const becomes = (expression, expected) => browser.becomes(expression, expected);
const texts = selector => `[...document.querySelectorAll('${selector}')].map(one => one.textContent)`;
const lists = (...expected) => becomes(texts('.trifecta-text'), expected);
const says = pattern => until(String(pattern), async () => pattern.test(await evaluate(
  `box.querySelector('.trifecta-message').checkVisibility() && box.querySelector('[role=status]').textContent`)));
// The visitor gets a plain message, and the event has the cause.
const fails = async cause => {
  await says(/^Search is unavailable\. Try again\.$/);
  assert.match(await evaluate('events.error.at(-1).message'), cause);
};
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

const openStores = attributes => open({ url: node + '/api/v1/collections/stores', key: keyFor('-C', 'stores'), ...attributes });
const setOnBox = attributes => browser.run('for (const pair of Object.entries(arguments[0])) box.setAttribute(...pair)', attributes);

test('near and boost reorder an open list, which shows distances in the language of the page', async () => {
  await openStores({ near: '-33.05,-70' });
  await find('sh');
  await browser.shows('[role=option]', ['Shop South | 0 m', 'Shop North | 5.6 km', 'Shop Online']);
  await setOnBox({ lang: 'de', detail: '{distance} ({tags.kind})', near: '-33.01,-70', within: 2000 });
  await browser.shows('[role=option]', ['Shop North | 1,1 km (Big Box)']);
  await setOnBox({ lang: 'en_US', detail: '{tags.kind}', miles: '' });
  await browser.shows('[role=option]', ['Shop North | Big Box · 0.7 mi']);
  await setOnBox({ near: '', boost: 'kind=kiosk:10 absent:2' });
  await lists('Shop South', 'Shop Online', 'Shop North');
  await setOnBox({ boost: '["kind=Big Box:10"]' });
  await lists('Shop North', 'Shop Online', 'Shop South');
  await setOnBox({ boost: '[' });
  await fails(/the boost attribute/);
});

test('near="auto" sends the rounded place of a visitor who agrees, and works for one who declines', CHROMIUM_ONLY, async () => {
  await browser.moveTo({ latitude: -33.05012, longitude: -70.00034 });
  await openStores({ near: 'auto', within: 2000 });
  await find('s');
  await browser.shows('[role=option]', ['Shop South | 0 m']);
  await browser.moveTo(null);
  await openStores({ near: 'auto', within: 2000 });
  await find('sh');
  await lists('Shop Online', 'Shop North', 'Shop South');
  assert.deepEqual(await browser.complaints(), []);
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

// These keep a page out of the back/forward cache. Under no-store, Firefox would restore no control at all.
const UNCACHED = { head: '<script>addEventListener("unload", () => {})</script>', headers: isFirefox ? {} : { 'Cache-Control': 'no-store' } };

test('after Back, the box shows the item that the form would submit', async () => {
  await open({ name: 'city' }, UNCACHED);
  await find('spring');
  await press(UP + ENTER);
  await browser.visit(origin + '/submitted');
  await browser.call('POST', '/back', {});
  await becomes(`[document.querySelector('input').value, [...new FormData(document.forms[0])]]`,
    ['Springfield', [['city', 'spi']]]);
});

const formState = () => evaluate(`[document.querySelector('input').value, new FormData(document.forms[0]).get('city'), document.forms[0].checkValidity()]`);
const hasState = (...expected) => until(String(expected), async () => JSON.stringify(await formState()) === JSON.stringify(expected));
const GIVEN = { inside: '<input aria-label="City" value="Big Apple">' };

test('the attribute value prefills an edit form, with the given or the stored text, and a reset restores both', async () => {
  for (const [id, options, text] of [['nyc', GIVEN, 'Big Apple'], ['nyc', {}, 'New York City'], ['gone', {}, 'gone']]) {
    await open({ name: 'city', value: id, required: '' }, options);
    await hasState(text, id, true);
    await press(ESCAPE + ESCAPE);
    await hasState('', null, false);
    await find('munich');
    await press(DOWN + ENTER);
    await hasState('Munich', 'muc', true);
    await evaluate('input.form.reset()');
    await hasState(text, id, true);
  }
});

test('a script sets the id and the text together, by the property item or by the attribute', async () => {
  await open({ name: 'city', value: 'nyc' }, GIVEN);
  await evaluate("box.item = { id: 'x', text: 'Two\\nlines' }");
  assert.deepEqual(await formState(), ['Twolines', 'x', true]);
  await evaluate("box.setAttribute('value', 'muc')");
  await hasState('Munich', 'muc', true);
  await evaluate("box.value = 'york'");
  await hasState('York', 'york', true);
  await evaluate('box.item = null');
  assert.deepEqual(await formState(), ['', null, true]);
  await assert.rejects(evaluate("box.item = 'muc'"), /id and text/);
  assert.deepEqual(await evaluate('events.select'), []);
});

test('a form is invalid while the text of its id is being looked up', async () => {
  held.query = '';
  await open({ name: 'city', value: 'muc', url: '/api/v1/collections/cities' });
  await until('the lookup', () => held.responses.length);
  assert.deepEqual(await formState(), ['', 'muc', false]);
  held.query = null;
  held.responses.pop().send();
  await hasState('Munich', 'muc', true);
});

test('a script that sets the value changes the form at once, and a reset restores the attribute', async () => {
  await open({ name: 'city', value: 'nyc' }, GIVEN);
  const setValue = id => browser.run("box.value = arguments[0]; return [box.value, new FormData(input.form).get('city')]", id);
  assert.deepEqual(await setValue('muc'), ['muc', 'muc']);
  await hasState('Munich', 'muc', true);
  assert.deepEqual(await setValue(''), ['', null]);
  await find('half');
  await setValue('');
  await hasState('', null, true);
  await evaluate('input.form.reset()');
  await hasState('Big Apple', 'nyc', true);
});

test('an edit that is taken back keeps the id', async () => {
  await open({ name: 'city', value: 'nyc' }, GIVEN);
  await press(' ');
  await hasState('Big Apple ', null, true);
  await press(BACKSPACE);
  await hasState('Big Apple', 'nyc', true);
});

test('while its text cannot be looked up, the id is sent and a message says so, until the node or a new key answers', async () => {
  for (const [given, restore] of [[{ key: key + 'x' }, () => setOnBox({ key })], [{ url: '/api/v1/collections/later', key: keyFor('-C', 'later') },
    () => load('collections/later/bulk', cities)]]) {
    await open({ name: 'city', value: 'muc', required: '', ...given });
    await hasState('muc', 'muc', true);
    await browser.shows('.trifecta-note', ['The name cannot be shown right now. The choice is kept.']);
    assert.deepEqual(await browser.accessibilityFaults(), []);
    await restore();
    await hasState('Munich', 'muc', true);
    await browser.shows('.trifecta-note', ['']);
  }
});

// Opens a page whose script arrives only when the returned function is called.
async function openWithoutScript(body) {
  held.responses = [];
  page = { html: `<!DOCTYPE html><html lang="en"><title>Test</title><link rel="icon" href="data:,"><form>${body}</form>` };
  await browser.visit(origin + '/');
  await browser.run("document.head.append(Object.assign(document.createElement('script'), { src: '/late.js' }))");
  return async () => {
    (await until('the request for the script', () => held.responses.pop())).send();
    await becomes("Boolean(customElements.get('trifecta-search'))", true);
  };
}
const citiesAttributes = () => `url="${node}/api/v1/collections/cities" key="${key}"`;

test('a hidden input keeps the id in the form until the script arrives, and then leaves it to the box', async () => {
  const sent = expected => becomes('[...new FormData(document.forms[0])]', expected);
  const arrive = await openWithoutScript(`<trifecta-search ${citiesAttributes()} name="city" required><input type="hidden" name="city" value="muc"></trifecta-search>`);
  await sent([['city', 'muc']]);
  await arrive();
  await becomes("document.querySelector('.trifecta-input').value", 'Munich');
  await sent([['city', 'muc']]);
  await browser.type('.trifecta-input', 'x');
  await sent([]);
});

test('text that is typed before the script arrives stays, and is searched', async () => {
  for (const tag of ['trifecta-search name="city" value="nyc"', 'trifecta-results']) {
    const arrive = await openWithoutScript(`<${tag} ${citiesAttributes()}><input aria-label="City"></${tag.split(' ')[0]}>`);
    await press('muni');
    await arrive();
    await lists('Munich');
    await hasState('muni', null, true);
  }
});

test('Enter after an error searches again, and submits no form', async () => {
  await open({ name: 'city' });
  await browser.run('window.realFetch = fetch; window.fetch = () => Promise.reject(new TypeError())');
  await press('muni');
  await fails(/^cannot reach/);
  await browser.run('window.fetch = realFetch');
  await press(ENTER);
  await lists('Munich');
});

test('a long name takes two lines, and an Arabic one begins at the right', async () => {
  await open();
  await browser.run(`box.source = async () => ({ items: [{ id: '1', text: 'word '.repeat(400) }, { id: '2', text: '\u0627\u0644\u0642\u0627\u0647\u0631\u0629' }] })`);
  await find('x');
  const [long, arabic, list] = await evaluate("[...box.querySelectorAll('.trifecta-text'), box].map(one => one.getBoundingClientRect().toJSON())");
  assert.ok(long.height < 2.5 * arabic.height);
  assert.ok(list.right - arabic.right < 30);
});

test('any other change of the text by a script clears the id', async () => {
  for (const change of ["input.value = 'York'", "input.defaultValue = 'York'", "input.setRangeText('York', 0, 99)",
    "Reflect.set(HTMLInputElement.prototype, 'value', 'York', input)", "input.replaceWith(Object.assign(document.createElement('input'), { value: 'York' }))"]) {
    await open({ name: 'city', value: 'nyc', required: '' }, GIVEN);
    await evaluate(change);
    assert.deepEqual(await formState(), ['York', null, false], change);
  }
});

test('after Back, an edit form has the choice or the typed text that it was left with', async () => {
  for (const [keys, expected] of [['', ['Big Apple', 'nyc']], ['x', ['Big Applex', null]], [ESCAPE + ESCAPE + 'munich', ['Munich', 'muc']]]) {
    await open({ name: 'city', value: 'nyc' }, { ...GIVEN, ...UNCACHED });
    if (keys) await find(keys);
    if (expected[1] === 'muc') await press(DOWN + ENTER);
    await browser.visit(origin + '/submitted');
    await browser.call('POST', '/back', {});
    await hasState(...expected, true);
    assert.equal(await evaluate("'events' in window"), false, 'the page was loaded again');
  }
});

test('neither a dialog nor a scrolling container clips the popup, which follows the input', async () => {
  const isOnTop = `[...box.querySelectorAll('[role=option]')].map(one => (({ x, y, height }) => one.contains(document.elementFromPoint(x + 9, y + height / 2)))(one.getBoundingClientRect()))`;
  const gap = `Math.round(box.querySelector('.trifecta-popup').getBoundingClientRect().top - input.getBoundingClientRect().bottom)`;
  for (const around of ['<dialog>BOX</dialog>', '<div style="height:5em;overflow:auto;transform:scale(1)">BOX<p style="height:9em"></div>',
    '<div style="position:fixed;bottom:0;overflow:hidden">BOX</div>']) {
    await open({ name: 'city' }, { around });
    await evaluate("document.querySelector('dialog')?.showModal()");
    await find('york');
    await becomes(isOnTop, [true, true, true]);
    await evaluate('box.parentElement.scrollTop = 10');
    if (!around.includes('bottom')) await becomes(gap, 4);
    assert.deepEqual(await browser.accessibilityFaults(), []);
    await browser.click('[role=option]:last-child');
    assert.deepEqual([(await formState())[1], await isOpen()], ['a/b?c#d', false]);
  }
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

test('a click with Ctrl opens href in a new tab', async () => {
  await open({ href: '/city/{id}' });
  await find('muni');
  await browser.run(`window.open = (...opened) => { window.opened = opened; };
    box.querySelector('[role=option]').dispatchEvent(new MouseEvent('click', { ctrlKey: true }))`);
  assert.deepEqual(await evaluate('[location.pathname, ...opened]'), ['/', origin + '/city/muc', '_blank', 'noopener']);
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
  await says(/^Searching\u2026$/);
  await fails(/^localhost:\d+ did not respond in time$/);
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

test('an input method keeps its keys, and its unfinished text is not reported as unmatched', CHROMIUM_ONLY, async () => {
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
  for (const [attributes, message, cause] of [
    [{ tags: 'country=FR' }, /^No results$/],
    [{ tags: 'country=FR', 'no-results-text': 'Keine Treffer' }, /^Keine Treffer$/],
    [{ key: key + 'x', 'error-text': 'Fehler' }, /^Fehler$/],
    [{ key: key + 'x' }, null, /^invalid search key/],
    [{ key: null }, null, /^cannot reach 127\.0\.0\.1:\d+, or it does not allow requests from this page$/],
    [{ url: null }, null, /the url attribute is missing/],
    [{ url: '/elsewhere' }, null, /unexpected response from localhost/],
    [{ tags: '[country' }, null, /not a valid JSON array/],
  ]) {
    await open(attributes);
    await press('y');
    await (cause ? fails(cause) : says(message));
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

test('on a closed popup, Down and Up go to the first and last result, and Alt+Down only opens it', async () => {
  await open();
  await find('york');
  for (const [keys, expected] of [[DOWN, 'New York City'], [UP, 'Yorkton'], [ALT + DOWN, null]]) {
    await press(ESCAPE + keys);
    await lists('New York City', 'York', 'Yorkton');
    assert.equal(await active(), expected);
  }
});

const openTools = attributes => open({ url: node + '/api/v1/collections/tools', key: keyFor('-C', 'tools'), ...attributes });

test('image shows thumbnails, and an absent, broken or unsafe one leaves a gap', async () => {
  await openTools({ image: '{value.image}' });
  await find('cordless');
  await becomes(`[...box.querySelectorAll('img')].map(image => image.getAttribute('src'))`, [square, null, null, null]);
  assert.equal(await evaluate(`new Set([...box.querySelectorAll('.trifecta-text')].map(one => one.offsetLeft)).size`), 1);
  assert.equal(await evaluate('"ran" in window'), false);
  assert.deepEqual(await browser.accessibilityFaults(), []);
});

test('the terms that a result lacks are struck out below it', async () => {
  for (const text of [null, 'Es fehlt:']) {
    await openTools({ limit: 2, 'missing-text': text });
    await find('drill cordless');
    await browser.shows('[role=option]', ['Cordless Drill', `Cordless Saw | ${text ?? 'Missing:'} drill`]);
    await browser.shows('s', ['drill']);
  }
  assert.deepEqual(await browser.accessibilityFaults(), []);
});

test('a match in the details or in a long alias is shown with a few words around it', async () => {
  const prose = 'A slim phone with a bright screen and a long battery life that lasts for two days, even on an old battery';
  await call('PUT', 'collections/phones', { type: 'items', ranking: 'relevance' });
  await load('collections/phones/bulk', [{ text: 'Spare Battery', weight: 5 }, { text: 'Flip', aliases: [prose] },
    { text: 'Phone', weight: 9, details: prose }, { text: 'Torch', weight: 8, details: '<b>battery</b>' },
    { text: '手机', details: `${'大'.repeat(40)}battery${'小'.repeat(40)}` }]);
  await open({ url: node + '/api/v1/collections/phones', key: keyFor('-C', 'phones') });
  await find('battery');
  const words = '… screen and a long battery life that lasts for two …';
  await browser.shows('[role=option]', ['Spare Battery', `Flip (${words})`, 'Torch | <b>battery</b>', `Phone | ${words}`,
    `手机 | … ${'大'.repeat(12)}battery${'小'.repeat(12)} …`]);
  await browser.shows('.trifecta-excerpt mark', ['battery', 'battery', 'battery']);
  assert.deepEqual(await browser.accessibilityFaults(), []);
  await browser.screenshot('component-excerpts');
});

test('a row shows the columns that matched, each apart, and a label before those that have one', async () => {
  await call('PUT', 'collections/films', { type: 'items', ranking: 'relevance' });
  await load('collections/films/bulk', [{ text: 'Inception', named_details: {
    Director: 'Christopher Nolan', genres: ['Action', 'Science Fiction'], genre: 'Action', '<b>': 'Warner' } }]);
  await open({ url: node + '/api/v1/collections/films', key: keyFor('-C', 'films'), labels: 'director=Directed by <b>=<i>' });
  await find('nolna');
  await browser.shows('[role=option]', ['Inception | Directed by: Christopher Nolan']);
  await find(' action warner');
  await browser.shows('.trifecta-excerpt', ['Directed by: Christopher Nolan \u00b7 Action \u00b7 <i>: Warner']);
  await browser.shows('.trifecta-field[data-field=genres] mark', ['Action']);
  assert.deepEqual(await browser.accessibilityFaults(), []);
});

test('a choice is counted only with clicks, even if it leaves the page', async () => {
  const weight = async id => (await call('GET', 'collections/tools/items?id=' + encodeURIComponent(id))).weight;
  for (const [typed, clicks] of [['lamp', null], ['fan', '']]) {
    await openTools({ clicks, href: '/chosen', url: node + '/api/v1/collections/tools?typos=0' });
    await find(typed);
    await press(DOWN + ENTER);
    await becomes('location.pathname', '/chosen');
  }
  await until('the click', async () => await weight('a"/b') === 3);
  assert.equal(await weight('lamp'), 1);
});

test('a refused click leaves the choice intact, and the console says why', CHROMIUM_ONLY, async () => {
  await open({ clicks: '' });
  await find('munich');
  await press(DOWN + ENTER);
  await until('the warning', async () => /click not counted: .*clicks/.test(await browser.complaints()));
  assert.deepEqual(await evaluate('[box.item.id, events.error]'), ['muc', []]);
});

test("the page's label names and focuses the input: before, after or around the box", async () => {
  const text = '<span id="text">Town</span><span aria-hidden="true">*</span>';
  const name = async () => browser.call('GET', `/element/${await browser.element('input')}/computedlabel`);
  for (const around of [`<label for="a">${text}</label>BOX`, `BOX<label for="a">${text}</label>`, `<label>${text} BOX</label>`]) {
    for (const inside of ['', '<input>']) {
      await open({ id: 'a', label: null }, { around, inside });
      assert.equal(await name(), 'Town');
      await browser.click('#text');
      assert.equal(await evaluate('document.activeElement === input'), true);
      await find('york');
      assert.equal(await name(), 'Town');
      assert.deepEqual(await browser.accessibilityFaults(), []);
      await browser.click('[role=option]');
      assert.deepEqual([await evaluate('box.item.id'), await isOpen()], ['nyc', false]);
    }
  }
});

test('required keeps the form from being submitted until a result is chosen', async () => {
  const valid = () => evaluate('input.form.checkValidity()');
  await open({ name: 'city', required: '', 'required-text': 'Bitte wählen' });
  await browser.click('button');
  assert.deepEqual(await evaluate('[location.pathname, document.activeElement === input, input.ariaRequired, box.validationMessage]'),
    ['/', true, 'true', 'Bitte wählen']);
  await find('york');
  assert.equal(await valid(), false);
  await press(DOWN + ENTER);
  assert.equal(await valid(), true);
  await press('x');
  assert.equal(await valid(), false);
  await evaluate('box.required = false');
  assert.deepEqual([await valid(), await evaluate('input.ariaRequired')], [true, null]);
});

test('a disabled box, or one in a disabled fieldset, neither searches nor submits', async () => {
  for (const [disabled, around] of [['', 'BOX'], [null, '<fieldset disabled>BOX</fieldset>']]) {
    await open({ name: 'city', required: '', 'min-length': 0, disabled }, { around });
    await evaluate('box.search()');
    assert.deepEqual(await evaluate('[input.disabled, events.results, input.form.checkValidity()]'), [true, [], true]);
    await evaluate(`(window.control = document.querySelector('[disabled]')).disabled = false`);
    await find('munich');
    await press(DOWN + ENTER + DOWN);
    await lists('Munich');
    await evaluate('control.disabled = true');
    assert.deepEqual([await isOpen(), await evaluate('[...new FormData(input.form)]')], [false, []]);
  }
  await open({ disabled: '' }, { inside: '<input disabled>' });
  await evaluate('box.disabled = false');
  assert.equal(await evaluate('input.disabled'), true, 'the page disabled this input itself');
});

test('with a trigger, the word at the caret is completed, and the rest of the text is left alone', async () => {
  await open({ trigger: '@' }, { inside: '<textarea aria-label="Message"></textarea>' });
  await press('me@york' + DOWN + ESCAPE + ENTER);
  assert.deepEqual(await evaluate('[input.value, events.results]'), ['me@york\n', []]);
  await press('to  today' + LEFT.repeat(6) + '@muni');
  await lists('Munich');
  assert.deepEqual(await browser.accessibilityFaults(), []);
  await press(ENTER + '(@yorkt');
  await lists('Yorkton');
  await press(LEFT);
  assert.equal(await isOpen(), false);
  await press('t');
  await lists('Yorkton');
  await press(TAB);
  assert.equal(await evaluate('input.value'), 'me@york\nto @muc (@a/b?c#d ttoday');
});

const openMessage = () => open({ trigger: '@' }, { inside: '<textarea aria-label="Message"></textarea>' });

test('Enter before the results of the whole mention have arrived completes their first one', async () => {
  await openMessage();
  await browser.run(`window.pending = {};
    box.source = query => new Promise(resolve => {
      pending[query] = () => resolve({ items: [{ id: 'for-' + query, text: query }] });
    });`);
  await press('@e');
  await browser.run('pending.e()');
  await lists('e');
  await press('mma' + ENTER);
  assert.equal(await evaluate('input.value'), '@emma');
  await browser.run('pending.emma()');
  await becomes('input.value', '@for-emma ');
});

test('undo takes back a completed mention', async () => {
  await openMessage();
  await press('to @muni');
  await lists('Munich');
  await press(ENTER);
  await becomes('input.value', 'to @muc ');
  await press(CONTROL + 'z');
  await becomes('input.value', 'to @muni');
});

test('punctuation ends a mention, and a completion before it adds no space', async () => {
  for (const ending of ['!', ',', '.', ')', "'s"]) {
    await openMessage();
    await press('@muni');
    await lists('Munich');
    await press(ending + ENTER);
    assert.equal(await evaluate('input.value'), `@muni${ending}\n`);
  }
  await openMessage();
  await press(', bye' + LEFT.repeat(5) + '@muni');
  await lists('Munich');
  await press(ENTER);
  await becomes('input.value', '@muc, bye');
});

// Saves the served declarations and the manual's React example as a project, and returns its directory.
async function reactProject(main) {
  const project = mkdtempSync(directory + '/react-');
  const manual = readFileSync(new URL('../../docs/web/search-box.md', import.meta.url), 'utf8');
  // The package's files, as its tarball has them.
  const own = project + '/node_modules/trifecta-search/', source = new URL('../../daemon/console/elements/', import.meta.url);
  mkdirSync(own, { recursive: true });
  for (const name of ['@types', 'react', 'react-dom']) symlinkSync(packages + name, `${project}/node_modules/${name}`);
  for (const name of ['trifecta-search.js', 'trifecta-search.d.ts']) writeFileSync(own + name, await (await fetch(`${node}/${name}`)).text());
  copyFileSync(new URL('react.d.ts', source), own + 'react.d.ts');
  copyFileSync(new URL('package.json.in', source), own + 'package.json');
  writeFileSync(project + '/field.tsx', manual.match(/```tsx\n(.*?)```/s)[1]);
  writeFileSync(project + '/main.tsx', main);
  return project;
}

test('a controlled React input gets the choice, and clearing its state drops the choice', async () => {
  const cwd = await reactProject(`import { createRoot } from 'react-dom/client';
    import { CityField } from './field';
    const root = createRoot(document.forms[0]);
    window.render = props => root.render(
      <CityField url="${node}/api/v1/collections/cities" search-key="${key}" name="city" {...props} />);`);
  await open();
  await browser.run(execFileSync(packages + '.bin/esbuild', ['main.tsx', '--bundle', '--minify', '--jsx=automatic'],
    { cwd, encoding: 'utf8' }));
  const state = `[document.querySelector('input')?.value, document.querySelector('form p')?.textContent.trim(),
    new FormData(document.forms[0]).get('city')]`;
  for (const disabled of [true, false]) {
    await browser.run('render(arguments[0])', { disabled });
    await becomes(`document.querySelector('input').disabled`, disabled);
  }
  for (const clear of [() => press(ESCAPE), () => browser.click('button')]) {
    await press('muni');
    await lists('Munich');
    await press(DOWN + ENTER);
    await becomes(state, ['Munich', 'Munich muc', 'muc']);
    await clear();
    await becomes(state, ['', '', null]);
  }
});

test("a React form starts with a saved item, submits no id beside another text, is reset, and follows another saved item", async () => {
  const cwd = await reactProject(`import { createRoot } from 'react-dom/client';
    import { CityField } from './field';
    const root = createRoot(document.forms[0]);
    window.render = saved => root.render(<CityField url="${node}/api/v1/collections/cities" search-key="${key}" name="city" saved={saved} />);
    render({ id: 'nyc', text: 'Big Apple' });`);
  await open();
  await browser.run(execFileSync(packages + '.bin/esbuild', ['main.tsx', '--bundle', '--minify', '--jsx=automatic'], { cwd, encoding: 'utf8' }));
  await hasState('Big Apple', 'nyc', true);
  await press('s');
  await hasState('Big Apples', null, true);
  await press(ESCAPE + ESCAPE + 'muni');
  await lists('Munich');
  await press(DOWN + ENTER);
  await hasState('Munich', 'muc', true);
  await evaluate('document.forms[0].reset()');
  await hasState('Big Apple', 'nyc', true);
  await browser.shows('form p', ['Big Apple nyc']);
  for (const [id, text] of [['york', 'York'], ['muc', 'Munich'], ['muc', 'Munich']]) {
    await browser.run('render(arguments[0])', { id, text });
    await browser.shows('form p', [`${text} ${id}`]);
    assert.deepEqual(await formState(), [text, id, true]);
  }
});

test('pinned results are marked, with a label only if the page gives one, and no-log sends log=false', async () => {
  await call('PUT', 'collections/pinned', { type: 'items', ranking: 'relevance' });
  await load('collections/pinned/bulk', tools);
  await call('PUT', 'collections/pinned/pins', { pins: [{ query: 'cordless', ids: ['lamp'] }] });
  for (const [attributes, shown, log] of [[{}, 'Cordless Lamp', null],
                                          [{ 'pinned-text': 'Our pick', 'no-log': '' }, 'Cordless Lamp | Our pick', 'false']]) {
    await open({ url: node + '/api/v1/collections/pinned', key: keyFor('-C', 'pinned'), ...attributes });
    await find('cord');
    await browser.shows('[data-pinned]', [shown]);
    await becomes("new URL(performance.getEntriesByType('resource').at(-1).name).searchParams.get('log')", log);
  }
});

test('an expanded box shows its results without the focus, and again after Escape has cleared it', async () => {
  await open({ expanded: '', 'min-length': 0, limit: 2 });
  await browser.shows('.trifecta-text', ['東京都', 'New York City']);
  await browser.type('trifecta-search input', 'munich' + TAB);
  await browser.shows('.trifecta-text', ['Munich']);
  await browser.type('trifecta-search input', ESCAPE);
  await browser.shows('.trifecta-text', ['東京都', 'New York City']);
  assert.deepEqual(await browser.accessibilityFaults(), []);
});

test('the served declarations make tsc accept correct uses and reject mistakes', async () => {
  const cwd = await reactProject(`export const box = document.querySelector('trifecta-search')!;
    box.source = async query => ({ items: [{ id: query, text: query }] });
    box.addEventListener('trifecta-select', event => event.detail.missing?.join());
    document.addEventListener('trifecta-error', event => event.detail.status?.toFixed());
    <trifecta-search url="/" limit={5} near="auto" within={9} boost="a:2" miles clicks no-log pinned-text="Ad" className="wide" ref={one => one?.close()} />;
    box.item = { id: 'a', text: 'A' };
    // @ts-expect-error
    box.item = 'a';
    // @ts-expect-error
    box.addEventListener('trifecta-results', event => event.detail.id);
    // @ts-expect-error
    <trifecta-search limit="many" />;`);
  const { status, stdout } = spawnSync(packages + '.bin/tsc', ['--noEmit', '--strict', '--jsx', 'react-jsx', '--types', 'react',
    '--target', 'es2022', '--module', 'preserve', '--skipDefaultLibCheck', 'field.tsx', 'main.tsx'], { cwd, encoding: 'utf8' });
  assert.equal(status, 0, stdout);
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
    await browser.screenshot(`search box, ${width}, ${scheme}`);
  }
});

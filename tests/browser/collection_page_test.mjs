// Tests the page of a collection in Chromium, as a merchandiser with a team's token uses it.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { after, afterEach, before, test } from 'node:test';
import { Browser, DOWN, ENTER, ESCAPE, TAB, startNode, stopAll } from './browser.mjs';

const directory = mkdtempSync(tmpdir() + '/trifecta-collection-page-');
const [ADMIN, TEAM, READER] = ['admin', 'team', 'reader'].map(name => name.padEnd(32, '0'));
const products = [
  { id: 'h1', text: 'Wireless Headset', weight: 90, tags: ['brand=Acme'] },
  { id: 'h2', text: 'Gaming Headset', weight: 40, tags: ['brand=Volt'] },
  { id: 'h3', text: 'Studio Headset', weight: 5, tags: ['brand=Acme', 'color=black'], aliases: ['Monitor'],
    details: 'SH-300', expires: '2099-01-31T00:00:00Z', value: { price: 129 } },
  { id: 'c/1?&', text: 'Leather <b>Couch</b>' },
];
const EARPHONES = { query: 'earphones', ids: ['h3', 'h2'] };
let browser, node;

async function call(method, path, body) {
  const response = await fetch(`${node}/api/v1/collections/${path}`, { method,
    body: typeof body === 'string' ? body : JSON.stringify(body),
    headers: { Authorization: 'Bearer ' + ADMIN, 'Content-Type': 'application/json' } });
  const document = await response.json();
  assert.equal(response.status, 200, document.detail);
  return document;
}
const store = (name, list, entries) => call('PUT', `${name}/${list}`, { [list]: entries });
const stored = async (name, list) => (await call('GET', `${name}/${list}`))[list];

async function create(name, lists = {}, settings = {}) {
  await call('PUT', name, { type: 'items', ranking: 'relevance', ...settings });
  await call('POST', name + '/bulk', products);
  for (const [list, entries] of Object.entries(lists)) await store(name, list, entries);
  return name;
}

before(async () => {
  writeFileSync(directory + '/token', ADMIN, { mode: 0o600 });
  writeFileSync(directory + '/teams', `${TEAM} write shop*\n${READER} read shop-rights\n`, { mode: 0o600 });
  node = 'http://' + await startNode(directory + '/data',
    '--token-file', directory + '/token', '--scoped-token-file', directory + '/teams');
  browser = await Browser.open();
  await browser.pretend({ width: 1200, scheme: 'light' });
});

// No script fails, and nothing violates the content security policy.
afterEach(async () => assert.deepEqual(
  (await browser.complaints()).filter(text => !/Failed to load resource|'beforeunload'/.test(text)), []));

after(async () => {
  await browser?.close();
  stopAll();
  rmSync(directory, { recursive: true });
});

const shows = (selector, ...texts) => browser.shows(selector, texts);
const says = (selector, pattern) => browser.becomes(
  `(text => ${pattern}.test(text) || text)(document.querySelector('${selector}').innerText)`, true);
const focusIs = name => browser.becomes('(one => one.ariaLabel || one.id || one.innerText)(document.activeElement)', name);
const linesAre = text => browser.becomes(
  "(lines => !lines.readOnly && lines.checkVisibility() && lines.value)(document.getElementById('synonym-lines'))", text);
const button = label => `[aria-label='${label}']`;
// The page also refreshes when its tab is shown again.
const refreshNow = () => browser.run("document.dispatchEvent(new Event('visibilitychange'))");
const press = keys => browser.press(keys), tabTo = selector => browser.tabTo(selector);

const view = name => browser.click('#to-' + name);

async function open(name, token = TEAM, first = 'tuning') {
  await browser.visit(node + '/version');
  await browser.run('sessionStorage.clear()');
  await browser.visit(`${node}/#collection=${name}&view=${first}`);
  await shows('[for=token]', 'Access token');
  await browser.type('#token', token + ENTER);
  await says('#collection-size', name ? new RegExp(`in ${name}$`) : /choose a collection/);
}

async function choose(query) {
  await view('search');
  await browser.type('#search', ESCAPE + ESCAPE + query);
  await browser.becomes("document.querySelector('#search-results mark')?.innerText.toLowerCase()", query);
  await browser.click('#search-results mark');
}

async function save(list, control = 'save') {
  await browser.click(`#${list} .${control}`);
  await shows(`#${list} .outcome`, 'Saved');
}

test('by keyboard alone: a miss is logged, gets a synonym and finds headsets, and a pinned one comes first', async () => {
  await create('shop');
  await create('payroll');
  await open('', TEAM, 'search');
  await says('#state', /limited to some collections/);
  await shows('#collections th', 'shop');
  await shows('#whole-cluster, #search');
  assert.deepEqual(await browser.accessibilityFaults(), []);
  await browser.screenshot('collection page, team');
  await tabTo('#collections a');
  await press(ENTER);
  await focusIs('search');
  await tabTo('#to-tuning');
  await press(ENTER);
  await tabTo('#log-name');
  await browser.screenshot('collection page, new');
  await press(ENTER);
  await says('#log-state', /^Logged in shop-queries/);
  await focusIs('queries-title');

  await tabTo('#to-search');
  await press(ENTER);
  await tabTo('#search');
  await press('earphones');
  await shows('.trifecta-message', 'No results');
  await tabTo('#to-tuning');
  await press(ENTER);
  await shows('#missed-queries li', '1 | earphones | no results | Add synonym | Add pin');
  await tabTo(button('Add synonym for “earphones”'));
  await press(ENTER + 'headset' + TAB + ENTER);
  await shows('#synonyms .outcome', 'Saved');
  await press(TAB + ENTER);
  await shows('#search-results .trifecta-text', 'Wireless Headset', 'Gaming Headset', 'Studio Headset');

  await press(DOWN + DOWN + DOWN + ENTER);
  await tabTo('#pin-query');
  await press(ENTER);
  await focusIs('Save pins');
  await press(ENTER);
  await shows('#pins .outcome', 'Saved');
  await press(TAB + ENTER);
  await shows('#search-results .trifecta-text', 'Studio Headset', 'Wireless Headset', 'Gaming Headset');
  await shows('[role=option]:has(.trifecta-pinned) .trifecta-text', 'Studio Headset');
  await view('tuning');
  await says('#missed-queries', /^None yet/);
  await shows('#top-queries .link', 'earphones');
});

test('the chosen item shows its whole record, with every digit', async () => {
  const name = await create('shop-record');
  await call('PATCH', name + '/items/h3', '{"value":{"price":null,"ean":12345678901234567891},"location":{"lat":1.5,"lon":2}}');
  await open(name);
  await choose('studio');
  await shows('#chosen dd', 'Studio Headset', 'h3', '5', 'brand=Acme · color=black', 'Monitor', 'SH-300', '1.5, 2',
    '2099-01-31T00:00:00Z', '{ |   "ean": 12345678901234567891 | }');
});

test('invalid synonyms stay in the editor, and members with commas or quotes are saved unchanged', async () => {
  const odd = ['1,000', '"big" one', '55" tv'], name = await create('shop-odd', { synonyms: [odd] });
  const line = String.raw`"1,000", "\"big\" one", 55" tv`;
  await open(name);
  await linesAre(line);
  await browser.type('#synonym-lines', '\n\nsofa' + TAB + ENTER);
  await says('#synonyms .outcome', /^Cannot save: line 3 has only “sofa”/);
  await browser.type('#synonym-lines', ' ,couch,');
  await save('synonyms');
  assert.deepEqual(await stored(name, 'synonyms'), [odd, ['sofa', 'couch']]);
  await browser.type('#synonym-lines', ' a b c d' + TAB + ENTER);
  await says('#synonyms .outcome', /^Cannot save: .*couch a b c d/);
  await linesAre(line + '\nsofa, couch a b c d');
});

test("a save warns of someone else's changes, which can be combined, overwritten or accepted", async () => {
  const name = await create('shop-shared', { synonyms: [['a', 'b']] });
  const collide = async (typed, theirs, control = 'save') => {
    await browser.type('#synonym-lines', typed);
    await store(name, 'synonyms', theirs);
    await browser.click('#synonyms .' + control);
    await browser.becomes("document.activeElement.matches('.conflict')", true);
    assert.deepEqual(await stored(name, 'synonyms'), theirs);
  };
  await open(name);
  await linesAre('a, b');
  await collide('\nc, d', [['e', 'f']]);
  await shows('.differences li', 'Removed: a, b', 'Added: e, f');
  await press(TAB + ENTER);
  await linesAre('c, d\ne, f');
  await save('synonyms');

  await collide(', g', []);
  await collide(', h', [['changed', 'again']], 'overwrite');
  await save('synonyms', 'overwrite');
  assert.deepEqual(await stored(name, 'synonyms'), [['c', 'd'], ['e', 'f', 'g', 'h']]);

  await collide(', i', [['x', 'y']]);
  await browser.click('#synonyms .discard');
  await linesAre('x, y');
  await shows('.conflict');
});

test('unsaved edits survive another collection and a reload, and still know which list they began with', async () => {
  const name = await create('shop-draft'), other = await create('shop-other', { synonyms: [['x', 'y']] });
  const asksBeforeLeaving = () => browser.run("return !dispatchEvent(new Event('beforeunload', { cancelable: true }))");
  await open(name);
  await linesAre('');
  assert.equal(await asksBeforeLeaving(), false);
  await browser.type('#synonym-lines', 'sofa, couch');
  await store(name, 'synonyms', [['a', 'b']]);
  await browser.visit(`${node}/#collection=${other}&view=tuning`);
  await linesAre('x, y');
  await shows('#unsaved li', 'The synonyms of shop-draft have unsaved changes.');
  assert.equal(await asksBeforeLeaving(), true);
  await browser.click('#unsaved a');
  await linesAre('sofa, couch');
  await browser.call('POST', '/refresh', {});
  await linesAre('sofa, couch');
  await browser.click('#synonyms .save');
  await shows('.differences li', 'Added: a, b');
});

test('a save whose response is lost can be repeated, and what is typed during a save is kept', async () => {
  const name = await create('shop-slow');
  await open(name);
  await linesAre('');
  await browser.run(`const real = fetch;
    window.held = [];
    window.fetch = (url, options) => real(url, options).then(response => options.method !== 'PUT' ? response
      : new Promise((resolve, reject) => held.push({ pass: () => resolve(response), lose: () => reject(new TypeError()) })));`);
  await browser.type('#synonym-lines', 'a, b' + TAB + ENTER);
  await browser.becomes('held.length', 1);
  await browser.run('held[0].lose()');
  await says('#synonyms .outcome', /not responding/);
  await press(ENTER);
  await browser.becomes('held.length', 2);
  await browser.type('#synonym-lines', ', c');
  await browser.run('held[1].pass()');
  await shows('#synonyms .outcome', 'Not saved yet');
  await linesAre('a, b, c');
});

test("pins are reordered and removed without losing the focus, and combine with someone else's", async () => {
  const sofa = { query: 'sofa', ids: ['c/1?&', 'gone'] }, name = await create('shop-pins', { pins: [EARPHONES, sofa] });
  await open(name);
  await shows('#pin-list bdi', 'Studio Headset', 'Gaming Headset', 'Leather <b>Couch</b>', '(no such item)');
  await browser.type(button('Move up item h2 of “earphones”'), ENTER);
  await focusIs('Move up item h2 of “earphones”');
  await press(ENTER);
  await browser.click(button('Move up the pin “sofa”'));
  await browser.type(button('Remove item gone of “sofa”'), ENTER);
  await browser.becomes("document.activeElement.matches('#pin-list > li')", true);
  await store(name, 'pins', [{ ...EARPHONES, ids: ['h3', 'h2', 'h1'] }, sofa]);
  await browser.click('#pins .save');
  await shows('.differences li', 'Removed: earphones → h3, h2', 'Added: earphones → h3, h2, h1');
  await browser.click('#pins .merge');
  await save('pins');
  assert.deepEqual(await stored(name, 'pins'), [{ ...sofa, ids: ['c/1?&'] }, { ...EARPHONES, ids: ['h2', 'h3', 'h1'] }]);
  await browser.click(button('Remove item c/1?& of “sofa”'));
  await browser.click(button('Remove the pin “earphones”'));
  await focusIs('pins-title');
  await save('pins');
  assert.deepEqual(await stored(name, 'pins'), []);
});

test('among 1,000 pins, a new one is shown and precedes those of longer queries, and a full one takes no item', async () => {
  const pins = Array.from({ length: 998 }, (_, n) => ({ query: 'query ' + n, ids: ['h1'] }));
  pins.push({ query: 'Gáming', ids: [...'0123456789'] }, { query: 'studio lamp', ids: ['h1'] });
  const name = await create('shop-many', { pins });
  await open(name);
  await shows('#pin-count', '10 of 1,000 pins are shown.');
  await choose('gaming');
  await browser.click('#pin-form button');
  await says('#record-status', /has 10 items already/);
  await choose('studio');
  await browser.click('#pin-form button');
  await shows('#pin-list .link', 'studio', 'studio lamp');
  await save('pins');
  assert.deepEqual(await stored(name, 'pins'), pins.toSpliced(999, 0, { query: 'studio', ids: ['h3'] }));
  await shows('#pin-list .problem');
  await browser.click(button('Move down the pin “studio”'));
  await shows('#pin-list .link', 'studio lamp', 'studio');
  await shows('#pin-list .problem');
});

test('items and words are blocked and unblocked, also in a long list', async () => {
  await open(await create('shop-blocks'));
  await choose('leather');
  await browser.click('#block-chosen');
  await says('#record-status', /^Blocked/);
  await view('tuning');
  await shows('#block-list .main', 'Leather <b>Couch</b> id c/1?&');
  assert.deepEqual((await call('GET', 'shop-blocks/search?q=leather')).results, []);
  await browser.type('#block-list button', ENTER);
  await focusIs('blocks-title');
  assert.equal((await call('GET', 'shop-blocks/search?q=leather')).results.length, 1);

  await call('POST', 'shop-words/bulk', Array.from({ length: 30 }, (_, n) => ({ word: 'bad ' + n, blocked: true })));
  await open('shop-words');
  await shows('#block-count', 'The first 20 are shown.');
  await shows('#synonyms, #pins');
  await browser.type('#block-id', 'worse' + ENTER);
  await shows('#block-status', 'Blocked “worse”, which is not stored now');
  await browser.type('#block-filter', 'wo');
  await shows('#block-list .main', 'worse');
});

test('a collection that ranks by weight says that synonyms need relevance, and can switch', async () => {
  await open(await create('shop-weight', {}, { ranking: 'weight' }));
  await browser.click('#use-relevance');
  await shows('#ranking-note');
  assert.equal((await call('GET', 'shop-weight')).ranking, 'relevance');
});

test('a token that may not read the log or write is told so, and another token saves the edits', async () => {
  await open(await create('shop-rights', {}, { query_log: 'shop-rights-log' }), READER);
  await says('#log-state', /^Cannot read the log shop-rights-log: this token has no access/);
  await linesAre('');
  await browser.type('#synonym-lines', 'sofa, couch' + TAB + ENTER);
  await browser.type('#block-id', 'h1' + ENTER);
  await browser.click('#log-off');
  for (const line of ['#synonyms .outcome', '#block-status', '#log-status']) await says(line, /read-only.*Change token/);
  assert.deepEqual(await browser.accessibilityFaults(), []);
  await browser.screenshot('collection page, read-only');
  await browser.click('#change-token');
  await press(TEAM + ENTER);
  await says('#log-state', /^Logged in/);
  await save('synonyms');
  await call('DELETE', 'shop-rights-log');
  await refreshNow();
  await says('#log-state', /was dropped/);
  await browser.click('#log-off');
  await shows('#log-form button', 'Turn on');
});

test('only an item that exists is blocked, and a blocked result leaves the screen and can be unblocked there', async () => {
  await open(await create('shop-gone'));
  for (const typed of ['H1', 'Wireless Headset']) {
    await browser.run("document.getElementById('block-id').value = ''");
    await browser.type('#block-id', typed + ENTER);
    await says('#block-status', new RegExp(`^Cannot block .${typed}.: no such item`));
  }
  await shows('#block-count', 'Nothing is blocked.');
  for (const [name, texts] of [['search', '#result-page button .trifecta-text'], ['data', '#item-rows button']]) {
    const isListed = expected => browser.becomes(`[...document.querySelectorAll('${texts}')].filter(one => one.checkVisibility()).map(one => one.innerText).sort().join()`, expected);
    await view(name);
    await isListed('Gaming Headset,Leather <b>Couch</b>,Studio Headset,Wireless Headset');
    await browser.run(`[...document.querySelectorAll('${texts}')].find(one => one.innerText === 'Gaming Headset').click()`);
    await browser.click('#block-chosen');
    await isListed('Leather <b>Couch</b>,Studio Headset,Wireless Headset');
    await shows('#block-chosen', 'Unblock');
    await press(ENTER);
    await isListed('Gaming Headset,Leather <b>Couch</b>,Studio Headset,Wireless Headset');
  }
});

test('a missed query gets a pin where it is listed', async () => {
  const name = await create('shop-miss', {}, { query_log: 'shop-miss-log' });
  await call('POST', 'shop-miss-log/items', { text: 'earbuds', weight: 5, tags: ['result=none'] });
  await open(name);
  await shows('#missed-queries .link', 'earbuds');
  await browser.click(button('Add pin for “earbuds”'));
  await press('studio');
  await shows('#pin-picker mark', 'Studio');
  await press(DOWN + ENTER + ENTER);
  await shows('#pins .outcome', 'Saved');
  assert.deepEqual(await stored(name, 'pins'), [{ query: 'earbuds', ids: ['h3'] }]);
});

test('suggestions follow their minimum and their blocked terms as those are edited', async () => {
  const name = await create('shop-suggest'), suggests = (...texts) => shows('#suggest-box .trifecta-text', ...texts);
  await open(name);
  await browser.type('#suggest-box input', 'headset');
  await suggests('Headset', 'Wireless Headset', 'Gaming Headset', 'Studio Headset');
  await browser.type('#min-weight', '10' + ENTER);
  await suggests('Headset', 'Wireless Headset', 'Gaming Headset');
  await browser.type('#term-lines', 'gaming\n');
  await save('blocked-terms');
  await suggests('Headset', 'Wireless Headset');
  assert.deepEqual([(await call('GET', name)).min_weight, await call('GET', name + '/blocked-terms')], [10, { blocked_terms: ['gaming'] }]);
});

test('a change of the collection sends no search that its log would count', async () => {
  await create('shop-second');
  await open(await create('shop-first'), TEAM, 'search');
  await browser.type('#search', 'gaming');
  await view('tuning');
  await browser.run("performance.clearResourceTimings(); location.hash = '#collection=shop-second&view=tuning'");
  await says('#collection-size', /in shop-second$/);
  await linesAre('');
  assert.deepEqual(await browser.run("return performance.getEntriesByType('resource').map(one => one.name).filter(name => /search\\?(?!.*log=false)/.test(name))"), []);
});

test('the drafts of a collection end with it, whoever drops it', async () => {
  for (const drop of [() => browser.type('#drop-name', 'shop-brief' + ENTER), () => call('DELETE', 'shop-brief').then(refreshNow)]) {
    await open(await create('shop-brief'), ADMIN);
    await linesAre('');
    await browser.type('#synonym-lines', 'sofa, couch');
    await view('data');
    await shows('#unsaved li', 'The synonyms of shop-brief have unsaved changes.');
    await browser.click('#drop-collection summary');
    await drop();
    await shows('#unsaved li');
    await browser.visit(`${node}/#collection=${await create('shop-brief')}&view=tuning`);
    await linesAre('');
  }
});

test('a token with characters that no header can have is rejected, and can be changed after a reload', async () => {
  await open(await create('shop-quotes'));
  await browser.click('#change-token');
  await press(`\u201c${TEAM}\u201d` + ENTER);
  await says('#notes', /rejected the token/);
  await browser.call('POST', '/refresh', {});
  await says('#notes', /rejected the token/);
  await browser.type('#token', TEAM + ENTER);
  await says('#collection-size', /in shop-quotes$/);
});

test('the page of a query log offers no log of its own', async () => {
  await create('shop-logged', {}, { query_log: 'shop-logged-log' });
  await open('shop-logged-log');
  await browser.becomes("['tuning', 'queries'].filter(id => document.getElementById(id).checkVisibility()).join()", 'tuning');
});

test("visitors' queries stay text, and keep the focus when their order changes", async () => {
  const synonyms = Array.from({ length: 200 }, (_, n) => ['a' + n, 'b' + n]);
  const markup = '<img src=x onerror=alert(1)>', name = await create('shop-text', { synonyms }, { query_log: 'shop-text-log' });
  await call('POST', 'shop-text-log/items', { text: markup, weight: 5, tags: ['result=none'] });
  await open(name);
  await shows('#query-lists .link', markup, markup);
  await tabTo('#missed-queries .remedies > button');
  await call('POST', 'shop-text-log/bulk',
    Array.from({ length: 12 }, (_, n) => ({ text: 'query ' + n, weight: n, tags: ['result=partial'] })));
  await refreshNow();
  await browser.becomes("document.querySelectorAll('#missed-queries li').length", 10);
  await press(ENTER);
  await linesAre([...synonyms, [markup, '']].map(group => group.join(', ')).join('\n'));
  await browser.becomes('(one => one.scrollHeight - one.scrollTop - one.clientHeight < 20)(document.activeElement)', true);
  await browser.click('#more-queries');
  await browser.becomes("document.querySelectorAll('#missed-queries li').length", 13);
  await browser.click(button(`Try “${markup}”`));
  await browser.becomes('document.activeElement.value', markup);
  await browser.becomes('document.images.length', 0);
});

test('a full page passes the WCAG checks and fits a phone, light and dark', async () => {
  const name = await create('shop-audio', { pins: [EARPHONES, { query: 'bluetooth', ids: ['h1'] }] }, { query_log: 'shop-audio-log' });
  await call('POST', name + '/items', { id: 'c/1?&', blocked: true });
  await call('POST', 'shop-audio-log/bulk', [['headset', 1204, 'full'], ['earbuds', 310, 'none'], ['headset stand', 96, 'partial'],
    ['wirless', 41, 'corrected'], ['https://example.org/' + 'x'.repeat(60), 1, 'none'],
  ].map(([text, weight, result]) => ({ text, weight, tags: ['result=' + result] })));
  for (const [width, scheme, token] of [[1200, 'light', TEAM], [1200, 'dark', ADMIN], [360, 'light', ADMIN], [320, 'dark', TEAM]]) {
    const check = async (state, height) => {
      assert.deepEqual(await browser.accessibilityFaults(), []);
      assert.ok(await browser.run('return document.documentElement.scrollWidth <= document.documentElement.clientWidth'));
      await browser.screenshot(`collection page, ${state}, ${width}, ${scheme}`, height && { x: 0, y: 0, width, height, scale: 1 });
    };
    await store(name, 'synonyms', [['earphones', 'headset']]);
    await browser.pretend({ width, scheme });
    await open(name, token, 'search');
    await browser.type('#search', 'earphones');
    await browser.click('#explain');
    await shows('#search-results [data-pinned] .reasons', ...Array(2).fill('A pin puts it here, whatever its score'));
    await press(DOWN);
    await check('explained');
    await press(ENTER);
    await check('chosen');
    await view('tuning');
    await linesAre('earphones, headset');
    await browser.type('#synonym-lines', ', earbuds');
    await store(name, 'synonyms', [['earphones', 'headset'], ['sofa', 'couch']]);
    await press(TAB + ENTER);
    await shows('.differences li', 'Added: sofa, couch');
    await check('edited', await browser.run('return document.documentElement.scrollHeight'));
  }
});

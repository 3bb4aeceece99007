// What a person sees who types into a search box, in a real Chromium, with a real trifectad behind it
// that holds a million phrases and their counts. The pages use the function of trifecta-api(7) as it
// stands there. `./dev browser` runs it.
//
// TRIFECTA_BIN is the folder of the built programs, TRIFECTA_PHRASES a file of "phrase TAB count".
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import { tmpdir } from 'node:os';
import { extname } from 'node:path';
import { after, before, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { Browser, packages, startNode, stopAll, until } from './browser.mjs';

const bin = process.env.TRIFECTA_BIN, file = process.env.TRIFECTA_PHRASES;
const manual = readFileSync(new URL('../../man/trifecta-api.7', import.meta.url), 'utf8');
// The literal block of the manual that begins so.
const example = begin => {
  const from = manual.indexOf('.Bd -literal\n' + begin) + '.Bd -literal\n'.length;
  return manual.slice(from, manual.indexOf('\n.Ed\n', from));
};
const folder = mkdtempSync(tmpdir() + '/trifecta-browser-');
const site = http.createServer(serve);
const wordWithTags = 'zzyzx <b>bold</b> &amp; plain';
let browser, node, origin;

// The widgets that the manual names: what their pages load, where one types, and where words appear.
const widgets = {
  'accessible-autocomplete': {
    files: ['accessible-autocomplete/dist/accessible-autocomplete.min.css',
            'accessible-autocomplete/dist/accessible-autocomplete.min.js'],
    element: '<div id="here"></div>', code: 'accessibleAutocomplete(',
    box: '#search', words: '.autocomplete__option',
  },
  'Tom Select': {
    files: ['tom-select/dist/css/tom-select.css', 'tom-select/dist/js/tom-select.complete.min.js'],
    element: '<select id="here" multiple></select>', code: 'new TomSelect(',
    box: '.ts-control input', words: '.ts-dropdown .option',
  },
  'Select2': {
    files: ['select2/dist/css/select2.min.css', 'jquery/dist/jquery.min.js', 'select2/dist/js/select2.min.js'],
    element: '<select id="here" style="width: 20em"></select>', code: '$(element).select2(',
    opener: '.select2-selection', box: '.select2-search__field',
    words: '.select2-results__option--selectable',
  },
};

function widgetPage({ files, element, code }) {
  const load = file => file.endsWith('.css') ? `<link rel="stylesheet" href="/${file}">`
                                             : `<script src="/${file}"></script>`;
  return `<!DOCTYPE html><meta charset="utf-8"><title>Search</title><link rel="icon" href="data:,">
${files.map(load).join('\n')}
${element}
<script src="/complete.js"></script>
<script>
const element = document.getElementById('here');
${example(code).replace('http://127.0.0.1:8000', node)}
</script>`;
}

// The site that the page belongs to. As some sites do, it also passes searches on to the node; answers
// to `held.query` wait there until the test lets them go.
const held = { query: null, arrived: null, release: null };
async function serve(request, response) {
  const url = new URL(request.url, origin);
  if (url.pathname === '/search') {
    if (url.searchParams.get('q') === held.query) {
      held.arrived = true;
      await held.release;
    }
    const answer = await fetch(node + request.url);
    response.writeHead(answer.status, { 'Content-Type': 'application/json' });
    response.end(await answer.text());
    return;
  }
  const name = decodeURIComponent(url.pathname.slice(1));
  const types = { '.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css' };
  response.writeHead(200, { 'Content-Type': types[extname(name)] ?? 'text/html' });
  if (name in widgets) {
    response.end(widgetPage(widgets[name]));
  } else if (name === 'complete.js') {
    const asked = request.headers.referer.endsWith('?through-the-site') ? origin : node;
    response.end(example('let newest').replace('http://127.0.0.1:8000', asked));
  } else {
    response.end(readFileSync(name.includes('/') ? packages + name : new URL(name, import.meta.url)));
  }
}

before(async () => {
  await new Promise(listening => site.listen(0, '127.0.0.1', listening));
  origin = 'http://127.0.0.1:' + site.address().port;
  const address = await startNode(folder, '--allow-origins', origin);
  node = 'http://' + address;
  execFileSync(bin + '/trifecta', ['--node', address, '-q', 'load', file]);
  execFileSync(bin + '/trifecta', ['--node', address, '-q', 'add', wordWithTags]);
  browser = await Browser.open();
});

after(async () => {
  await browser?.close();
  site.close();
  stopAll();
  rmSync(folder, { recursive: true });
});

// --- What is right, from the list alone ---

function fold(text) {
  return text.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase();
}

const phrases = readFileSync(file, 'utf8').trimEnd().split('\n').map(line => {
  const [phrase, count] = line.split('\t');
  return { phrase, count: Number(count), folded: fold(phrase) };
});

// The first ten for a correctly typed query without accents: the phrase itself, then those equal to it
// apart from case, accents, punctuation and spaces, then those that begin so; each by count, then in file order.
function bestFor(typed) {
  const mark = '[^\\p{L}\\p{N}+#]*';
  const pattern = '^' + [...fold(typed)].map(letter =>
    mark + (/[ -]/.test(letter) ? '[\\p{P} ]' : letter.replace('+', '\\+'))).join('');
  const begins = new RegExp(pattern, 'u'), equals = new RegExp(pattern + mark + '$', 'u');
  const farness = ({ phrase, folded }) => phrase === typed ? 0 : equals.test(folded) ? 1 : 2;
  return phrases.filter(entry => begins.test(entry.folded))
    .map(entry => ({ ...entry, far: farness(entry) }))
    .sort((a, b) => a.far - b.far || b.count - a.count)
    .slice(0, 10);
}

// --- What is seen ---

const type = text => browser.type('#search', text);
const seen = (selector = '#words li') => browser.run(
  'return [...document.querySelectorAll(arguments[0])].map(item => item.innerText)', selector);

// Waits until the page shows the best phrases for this, with their counts.
async function seesBestFor(typed) {
  const wanted = bestFor(typed).map(({ phrase, count }) => `${phrase} (${count})`);
  let words;
  try {
    await until('the answers', async () => isDeepStrictEqual(words = await seen(), wanted));
  } catch {
    assert.deepEqual(words, wanted, `after '${typed}'`);
  }
}

for (const text of ['web server', 'library for c++', 'Gtk+ front']) {
  test(`'${text}', key by key: the best ten after each`, async () => {
    await browser.visit(origin + '/search_box.html');
    for (let length = 1; length <= text.length; ++length) {
      await type(text[length - 1]);
      await seesBestFor(text.slice(0, length));
    }
  });
}

test('case and accents do not matter', async () => {
  for (const [typed, wanted] of [['schrodinger', 'schrödinger'], ['ESPANOL', 'español']]) {
    await browser.visit(origin + '/search_box.html');
    await type(typed);
    await seesBestFor(typed);
    assert.ok((await seen()).some(word => word.startsWith(wanted)), `${wanted} for '${typed}'`);
  }
});

test('a typing error is corrected', async () => {
  for (const [typed, meant] of [['librray', 'library'], ['comand line', 'command line']]) {
    await browser.visit(origin + '/search_box.html');
    await type(typed);
    await until(`${meant} for '${typed}'`, async () => (await seen())[0]?.startsWith(meant + ' ('));
  }
});

test('a blank before the text, or two in a row, change nothing', async () => {
  await browser.visit(origin + '/search_box.html');
  await type(' web  ser');
  await seesBestFor('web ser');
});

test('what nothing is like has no answers', async () => {
  await browser.visit(origin + '/search_box.html');
  await type('li');
  await seesBestFor('li');
  await type('~~~~~~');
  await seesBestFor('li~~~~~~');
});

test('an answer that comes late does not replace a newer one', async () => {
  let release;
  Object.assign(held, { query: 'ser', arrived: false, release: new Promise(go => release = go) });
  await browser.visit(origin + '/search_box.html?through-the-site');
  await type('ser');
  await until('the search for ser', () => held.arrived);
  await type('v');
  await seesBestFor('serv');
  release();
  // A search that is sent after the late answer comes back after it.
  await browser.run(`return fetch('/search?q=ser').then(answer => answer.text())
                       .then(() => new Promise(requestAnimationFrame));`);
  await seesBestFor('serv');
});

for (const [name, { opener, box, words }] of Object.entries(widgets)) {
  const open = async () => {
    await browser.visit(`${origin}/${encodeURIComponent(name)}`);
    if (opener) await browser.click(opener);
  };

  test(`${name} shows a word as text, whatever is in it`, async () => {
    await open();
    await browser.type(box, 'zzyzx');
    await until('the word', async () => (await seen(words))[0]?.startsWith('zzyzx'));
    assert.deepEqual(await seen(words), [wordWithTags]);
  });

  test(`${name} shows the same`, async () => {
    await open();
    for (const [typed, best] of [['datab', bestFor('datab')], ['ases', bestFor('databases')]]) {
      await browser.type(box, typed);
      const wanted = best.map(({ phrase }) => phrase);
      await until(`the list after '${typed}'`, async () => isDeepStrictEqual(await seen(words), wanted));
    }
    await browser.screenshot(name);  // for people
    await open();
    await browser.type(box, 'librray');
    await until(`a correction in ${name}`, async () => (await seen(words))[0]?.startsWith('library'));
  });
}

test('Tom Select does not go on waiting for an answer that was dropped', async () => {
  let release;
  Object.assign(held, { query: 'ser', arrived: false, release: new Promise(go => release = go) });
  await browser.visit(`${origin}/Tom%20Select?through-the-site`);
  const { box, words } = widgets['Tom Select'];
  await browser.type(box, 'ser');
  await until('the search for ser', () => held.arrived);
  await browser.type(box, 'v');
  const wanted = bestFor('serv').map(({ phrase }) => phrase);
  await until('the newer words', async () => isDeepStrictEqual(await seen(words), wanted));
  release();
  assert.deepEqual(await seen('.ts-wrapper.loading, .ts-dropdown .spinner'), []);
});

test('a page of any origin searches with a key signed as the manual shows, and does nothing else', async () => {
  const page = readFileSync(new URL('../../docs/web/search-keys.md', import.meta.url), 'utf8');
  const { searchKey } = await import('data:text/javascript,' + encodeURIComponent(page.match(/```js\n([^]*?)```/)[1]));
  const secret = '0123456789abcdef'.repeat(4), keyed = mkdtempSync(folder + '/keyed-');
  writeFileSync(keyed + '/secret', secret + '\n', { mode: 0o600 });
  writeFileSync(keyed + '/token', 'full\n', { mode: 0o600 });
  const token = ['--token-file', keyed + '/token'];
  const address = await startNode(keyed + '/data', ...token, '--search-key-file', keyed + '/secret');
  execFileSync(bin + '/trifecta', ['--node', address, ...token, '-q', 'add', 'trial']);
  await browser.visit(origin + '/search_box.html');
  const ask = (target, headers = {}) => browser.run(
    `return fetch(arguments[0], { headers: arguments[1] }).then(response => response.json())
       .then(json => json.results ?? json.code, () => 'blocked by the browser')`,
    `http://${address}${target}`, headers);
  assert.throws(() => searchKey(secret, 3600, 'files', { org: ['a'], team: [] }), /empty list of tags/);
  assert.throws(() => searchKey(secret, Date.now()), /in seconds/);
  const key = searchKey(secret, 3600);
  assert.deepEqual(await ask('/search?q=tri&key=' + key), ['trial']);
  assert.deepEqual(await ask('/search?q=tri', { Authorization: 'Bearer ' + key }), ['trial']);
  assert.equal(await ask('/search?q=tri&key=' + searchKey(secret, -1)), 'invalid_search_key');
  assert.equal(await ask('/search?q=tri&order=asc&key=' + key), 'search_key_forbidden');
  assert.equal(await ask('/search?q=tri'), 'blocked by the browser');
  assert.equal(await ask('/search?q=tri', { Authorization: 'Bearer full' }), 'blocked by the browser');
  assert.equal(await ask('/api/v1/count?key=' + key), 'blocked by the browser');

  await fetch(`http://${address}/api/v1/collections/cities/words/trieste`,
    { method: 'PUT', headers: { Authorization: 'Bearer full' } });
  const cities = '/api/v1/collections/cities/search?q=tri', citiesKey = searchKey(secret, 3600, 'cities');
  assert.deepEqual(await ask(`${cities}&key=${citiesKey}`), ['trieste']);
  assert.deepEqual(await ask(cities, { Authorization: 'Bearer ' + citiesKey }), ['trieste']);
  assert.equal(await ask(`${cities}&key=${key}`), 'search_key_forbidden');
  assert.equal(await ask('/search?q=tri&key=' + citiesKey), 'search_key_forbidden');
});

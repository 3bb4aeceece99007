// What a person sees of a cluster who opens the status page of one of its nodes, in a real Chromium. Five
// nodes hold a million phrases and their counts; one dies, and then the one that the page asks.
// `./dev browser` runs it, with the variables of search_box_test.mjs.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import { tmpdir } from 'node:os';
import { after, before, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { Browser, DOWN, ENTER, ESCAPE, LEFT, UP, signal, startNode, stopAll, until } from './browser.mjs';

const bin = process.env.TRIFECTA_BIN;
const folder = mkdtempSync(tmpdir() + '/trifecta-status-page-');
const zones = ['a', 'b', 'c'];
const nodes = [];  // their addresses
const proxy = http.createServer(pass);
let browser, page;

function trifecta(node, ...args) {
  return execFileSync(bin + '/trifecta', ['--node', node, ...args], { encoding: 'utf8' });
}

// Serves what the first node has under /some/path, with a slash at the end or without, but for what is
// in `pretended`: documents by their path. One with a `status` is a problem.
let pretended = null;
async function pass(request, response) {
  const path = request.url.replace(/^\/some\/path\/?/, '/');
  const document = await pretended?.[path.split('?')[0]];
  const answer = document ? Response.json(document, { status: document.status })
    : await fetch(`http://${nodes[0]}${path}`);
  response.writeHead(answer.status, Object.fromEntries(
    ['Content-Type', 'Content-Security-Policy'].filter(name => answer.headers.has(name))
      .map(name => [name, answer.headers.get(name)])));
  response.end(await answer.text());
}

// Creates or fills a collection with lines of "word TAB weight".
async function load(node, collection, lines, headers = {}) {
  const response = await fetch(`http://${node}/api/v1/collections/${collection}/bulk`,
    { method: 'POST', body: lines.join('\n'), headers });
  assert.equal(response.status, 200, await response.text());
}

before(async () => {
  nodes.push(await startNode(folder + '/0', '--zone', zones[0]));
  nodes.push(...await Promise.all([1, 2, 3, 4].map(
    n => startNode(`${folder}/${n}`, '--zone', zones[n % 3], '--seeds', nodes[0]))));
  trifecta(nodes[0], '-q', 'load', process.env.TRIFECTA_PHRASES);
  trifecta(nodes[0], 'add', '--weight', '7', '<b>bold</b>');
  await load(nodes[0], 'cities', ['Weimar\t65', 'Wellington\t215', '<i>Wels</i>']);
  await load(nodes[0], 'places', [
    { id: 'nyc', text: 'New York City', weight: 8175133, tags: ['country=US'] },
    { id: 'york', text: 'York', tags: ['country=GB'] }, { id: 'muc', text: 'Munich' },
  ].map(item => JSON.stringify(item)), { 'Content-Type': 'application/x-ndjson' });
  for (let n = 1; n <= 120; ++n) await load(nodes[0], 'tenant-' + n, ['web user ' + n]);
  await new Promise(listening => proxy.listen(0, '127.0.0.1', listening));
  browser = await Browser.open();
  page = `http://${nodes[0]}/`;
});

after(async () => {
  await browser?.close();
  proxy.close();
  stopAll();
  rmSync(folder, { recursive: true });
});

// --- What is seen and done ---

const textOf = selector => browser.run(
  'return document.querySelector(arguments[0])?.innerText', selector);
const textsOf = selector => browser.run(
  'return [...document.querySelectorAll(arguments[0])].map(one => one.innerText)', selector);
const attribute = (selector, name) => browser.run(
  'return document.querySelector(arguments[0]).getAttribute(arguments[1])', selector, name);
const says = (selector, pattern) => until(`${pattern} in ${selector}`,
  async () => pattern.test(await textOf(selector)));
const isWhole = () => until('the picture',
  () => browser.run("return document.querySelectorAll('#rows svg').length > 0"));

const lists = (selector, expected) => until(`${expected} in ${selector}`, async () =>
  isDeepStrictEqual(await textsOf(`${selector} ~ :not([hidden]) :is(.trifecta-text, .trifecta-message:not([hidden]))`),
    expected));

async function open(url = page) {
  await browser.visit('about:blank');  // or a change of the fragment alone would not load the page
  await browser.visit(url);
  await isWhole();
}

const showCluster = () => browser.click('#to-cluster');

// For people: how the page looks now.
const keepPicture = name => browser.screenshot('status page, ' + name);

test('the page says of the whole cluster what cluster-status says', async () => {
  await open(page + '#view=cluster');
  const cluster = JSON.parse(trifecta(nodes[1], 'cluster-status', '--json'));
  assert.equal((await textOf('#state')).toLowerCase(), cluster.verdict);
  assert.equal(await textOf('#fact-words'), cluster.words.toLocaleString('en'));
  const rows = await textsOf('#rows tr');
  for (const [n, address] of nodes.entries()) {
    const row = rows.find(text => text.includes(address));
    assert.ok(row?.includes(zones[n % 3]) && /\bup\b/.test(row) && /\d%/.test(row), row);
  }
});

test('words are completed as they are typed, and chosen by keyboard', async () => {
  await open();
  await browser.type('#search', 'web serv');
  await until('web server', async () => (await textsOf('[role=option]'))[0]?.startsWith('web server'));
  assert.match((await textsOf('[role=option]'))[0], /^web server\s+[\d,]+$/);
  assert.equal(await attribute('#search', 'aria-expanded'), 'true');
  await says('#found', /^[\d,]+ words$/);
  await browser.type('#search', DOWN + DOWN + UP);
  assert.equal(await attribute('#search', 'aria-activedescendant'), 'search-results-0');
  assert.equal(await attribute('#search-results-0', 'aria-selected'), 'true');
  await browser.type('#search', ENTER);
  assert.equal(await browser.run("return document.getElementById('search').value"), 'web server');
  assert.equal(await attribute('#search', 'aria-expanded'), 'false');
  await browser.type('#search', ESCAPE);
  assert.equal(await browser.run("return document.getElementById('search').value"), '');
});

test('case and a typing error do not matter', async () => {
  for (const typed of ['LIBRAR', 'librray']) {
    await open();
    await browser.type('#search', typed);
    await until(`library for ${typed}`,
      async () => (await textsOf('[role=option]'))[0]?.startsWith('library'));
  }
  await says('#found', /closest matches/);
});

test('the range that has the words is pointed out, and each can be reached by keyboard', async () => {
  await open();
  await browser.type('#search', 'web server');
  await says('#found', /words/);
  await showCluster();
  const owners = trifecta(nodes[0], 'cluster', 'owners', 'web server').trim().split('\t')[1].split(' ');
  await until('the range', async () => (await textOf('#range')).startsWith('Partition '));
  for (const owner of owners) assert.ok((await textOf('#range')).includes(owner));
  const range = async () => Number((await attribute('#copies', 'aria-valuetext')).match(/^Partition (\d+), /)[1]);
  const found = await range();
  await browser.type('#copies', LEFT);
  assert.equal(await range(), found - 1);
});

test('words are shown as text, whatever they are', async () => {
  await open();
  await browser.type('#search', '<b>');
  await until('<b>bold</b>', async () => (await textsOf('[role=option]'))[0]?.startsWith('<b>bold</b>'));
  assert.deepEqual(await textsOf('main b'), []);
});

test('a collection is found by a prefix of its name, and shows its size and only its words', async () => {
  await open();
  await says('#collection-size', /^1,000,001 words in the default collection$/);
  await browser.click('#collection');
  await lists('#collection', ['(default)', 'cities', 'places', 'tenant-1', 'tenant-10',
    ...[0, 1, 2, 3, 4, 5].map(n => 'tenant-10' + n), 'type to find more']);
  assert.deepEqual(await browser.accessibilityFaults(), []);
  await keepPicture('collections');
  await browser.type('#collection', 'tenant-12');
  await lists('#collection', ['tenant-12', 'tenant-120']);
  await browser.type('#collection', UP + ENTER);
  await says('#collection-size', /^1 word in tenant-120$/);
  await browser.type('#search', 'web');
  await lists('#search', ['web user 120']);

  await browser.type('#collection', ESCAPE);
  await says('#collection-size', /in the default collection$/);
  await says('#found', /^[\d,]{3,} words$/);
});

test('items are found by any word, as visitors see them, and a chosen one shows its id and partition', async () => {
  await open(page + '#collection=places');
  await says('#collection-size', /^3 items in places$/);
  await says('[for=search]', /^Items that match$/);
  await browser.type('#search', 'yrok');
  await lists('#search', ['New York City', 'York']);
  assert.deepEqual(await textsOf('.trifecta-detail'), []);
  await browser.type('#search', DOWN);
  assert.deepEqual(await browser.accessibilityFaults(), []);
  await keepPicture('items');
  await browser.type('#search', ENTER);
  await says('#found', /^id nyc$/);
  await says('#range', /^Partition \d+, /);

  await browser.type('#collection', ESCAPE + ESCAPE + DOWN);
  await says('[for=search]', /^Words that begin with$/);
  await browser.type('#collection', 'pl');
  await says('#collection-results', /^places\s+items$/);
});

test('the chosen collection survives a reload, and its size follows writes', async () => {
  await open();
  await browser.type('#collection', 'cit');
  await lists('#collection', ['cities']);
  await browser.click('#collection-results-0');
  await says('#collection-size', /^3 words in cities$/);
  await browser.call('POST', '/refresh', {});
  await says('#collection-size', /^3 words in cities$/);
  await browser.type('#search', 'we');
  await lists('#search', ['Wellington', 'Weimar']);
  await says('#range', /^Partition 1, /);
  await keepPicture('one collection');
  await load(nodes[1], 'cities', ['Zug']);
  await says('#collection-size', /^4 words in cities$/);
});

test("a collection's words and mistyped names are text, and never search another collection", async () => {
  await open(page + '#collection=cities');
  await browser.type('#search', '<i>');
  await lists('#search', ['<i>Wels</i>']);
  assert.deepEqual(await textsOf('main i'), []);
  for (const name of ['..', 'cities/../tenant-1', '<i>x</i>', 'cities?']) {
    await open(page + '#collection=' + encodeURIComponent(name));
    await browser.type('#search', 'we');
    await says('#found', /^a collection name is /);
    await says('#collection-size', /^a collection name is /);
    assert.deepEqual(await textsOf('#search-results [role=option], main i'), []);
  }
  await open();
  await browser.type('#collection', 'Towns');
  await lists('#collection', ['no name begins with this']);
  await browser.type('#search', 'we');  // leaving the field chooses what was typed
  await says('#collection-size', /towns.* does not exist/);
  await says('#found', /towns.* does not exist/);
  assert.deepEqual((await browser.complaints()).filter(text => !/towns.* 404 /.test(text)), []);
});

test("a search points out the partition of the chosen collection's words", async () => {
  const begins = ['', '[cities] M', '[cities-2]', '[tenant-1] a', '[catalog] m', 'A', '[cities] z', 'x'];
  const partitions = begins.map((begin, partition) => ({
    partition, bytes: 1e6, owners: nodes.slice(0, 3),
    ...partition >= 1 && partition <= 4 ? { begin: '', collection_begin: begin } : { begin } }));
  pretended = { '/api/v1/ring': { ring_epoch: 1e9, partitions } };
  try {
    for (const [name, typed, partition] of [['cities', 'Basel', 1], ['cities', 'Weimar', 2], ['tenant-1', 'web', 4],
                                            ['', '1', 5], ['', 'Basel', 6], ['', 'web', 7]]) {
      await open(`http://127.0.0.1:${proxy.address().port}/some/path/#collection=${name}`);
      await browser.type('#search', typed);
      await says('#range', new RegExp(`^Partition ${partition}, `));
    }
  } finally {
    pretended = null;
  }
});

test('a search that precedes the map points out its partition once the map has come', async () => {
  let send;
  pretended = { '/api/v1/ring': new Promise(resolve => { send = resolve; }) };
  try {
    await browser.visit('about:blank');
    await browser.visit(`http://127.0.0.1:${proxy.address().port}/some/path/#collection=cities`);
    await browser.type('#search', 'We');
    await says('#found', /^2 words$/);
    send({ ring_epoch: 1e9, partitions: ['', 'a'].map(
      (begin, partition) => ({ partition, begin, bytes: 1e6, owners: nodes.slice(0, 3) })) });
    await says('#range', /^Partition 1, /);
  } finally {
    send();
    pretended = null;
  }
});

test('a map that cannot be drawn leaves the verdict, and one with boundaries between names is drawn', async () => {
  const ringOf = (...begins) => ({ ring_epoch: 1e9, partitions: [undefined, ...begins].map((collection_begin, partition) =>
    ({ partition, bytes: 1e6, owners: nodes.slice(0, 3), begin: '', collection_begin })) });
  try {
    for (const ring of [{ status: 503, detail: 'busy' }, ringOf('unheard of')]) {
      pretended = { '/api/v1/ring': ring };
      await browser.visit('about:blank');
      await browser.visit(`http://127.0.0.1:${proxy.address().port}/some/path/#view=cluster`);
      await says('#map-error', /^Cannot draw the partition map: /);
      assert.match(await textOf('#state'), /all data can be read and written/);
    }
    pretended = { '/api/v1/ring': ringOf('[products ]', '[products]]', '[products_suggestions] a] b', '[synonyms] x') };
    await says('#ranges', /^5 partitions/);
    assert.equal(await textOf('#map-error'), '');
  } finally {
    pretended = null;
  }
  assert.deepEqual((await browser.complaints()).filter(text => !/ring .* 503 /.test(text)), []);
});

test('during an upgrade it says why collections are unavailable, and searches the default one', async () => {
  const detail = 'collections need protocol 2; upgrade <b>10.0.0.3:8000</b>';
  try {
    for (const [problem, shown] of [
      [{ status: 503, code: 'unavailable', detail }, detail],
      [{ status: 404, code: 'not_found', detail: 'no such route' },
       'collections are unavailable until every node is upgraded']]) {
      pretended = { '/api/v1/collections': problem };
      await open(`http://127.0.0.1:${proxy.address().port}/some/path/`);
      await browser.click('#collection');
      await lists('#collection', ['(default)', shown]);
      await browser.becomes("document.getElementById('catalog-error').textContent", shown);
      await browser.type('#search', 'web server');
      await until('web server', async () => (await textsOf('#search-results [role=option]'))[0]?.startsWith('web server'));
      await says('#state', /all data can be read and written/);
    }
  } finally {
    pretended = null;
  }
  assert.deepEqual((await browser.complaints()).filter(text => !/collections\?.* (503|404) /.test(text)), []);
});

test('it works under any path of a proxy', async () => {
  for (const path of ['/some/path/', '/some/path']) {
    await open(`http://127.0.0.1:${proxy.address().port}${path}`);
    await says('#state', /all data can be read and written/);
    assert.equal(await browser.run(`return fetch(document.getElementById('document').href)
                                      .then(answer => answer.status)`), 200);
  }
});

test('a cluster of 300 nodes and 8,192 ranges is folded, those that are down first', async () => {
  const { port } = proxy.address();
  const cluster = JSON.parse(trifecta(nodes[0], 'cluster-status', '--json'));
  const [one] = cluster.nodes;
  const address = n => `10.0.0.${n}:8000`;
  cluster.nodes = Array.from({ length: 300 }, (_, n) => ({
    ...one, id: String(n), self: n === 0, address: address(n), zone: '<i>a</i>',
    state: n === 250 ? 'down' : 'up' }));
  cluster.ring_epoch = 1e9;
  const partitions = Array.from({ length: 8192 }, (_, n) => ({
    partition: n, begin: n ? String.fromCodePoint(0x4e00 + n) : '', bytes: 1e6,
    owners: [n, n + 1, n + 2].map(owner => address(owner % 300)) }));
  pretended = { '/api/v1/cluster': cluster, '/api/v1/ring': { ring_epoch: 1e9, partitions } };
  try {
    await open(`http://127.0.0.1:${port}/some/path/#view=cluster`);
    let rows = await textsOf('#rows tr');
    assert.equal(rows.length, 12);
    assert.ok(rows.some(row => row.includes(address(250)) && row.includes('down')));
    assert.ok(rows.every(row => row.includes('<i>a</i>')), 'a name is text, whatever it is');
    await says('#ranges', /^8,192 partitions: 8,111 with 3 of 3 .*, 81 with 2 of 3 /);
    const begun = performance.now();
    await browser.click('#all-nodes');
    rows = await textsOf('#rows tr');
    assert.equal(rows.length, 300);
    assert.ok(performance.now() - begun < 2000, 'it takes less than 2 s to show all');
  } finally {
    pretended = null;
  }
});

test('what is under way is shown, with the time that is left', async () => {
  const cluster = JSON.parse(trifecta(nodes[0], 'cluster-status', '--json'));
  const detail = `node ${nodes[1]} leaves: 3 of 64 partitions are still to move, about 2 min left`;
  cluster.operation = { kind: 'leave', node: '', address: nodes[1], partitions_left: 3, detail,
                        done_ratio: 0.75, seconds_left: 120 };
  cluster.notes = [detail];
  pretended = { '/api/v1/cluster': cluster };
  try {
    await open(`http://127.0.0.1:${proxy.address().port}/some/path/#view=cluster`);
    await says('#under-way', /about 2 min left/);
    assert.equal(await textOf('#notes'), '', 'it is said once');
    assert.equal(await browser.run("return document.getElementById('moved').value"), 0.75);
  } finally {
    pretended = null;
  }
});

test('without JavaScript it shows the verdict and the nodes', async () => {
  await browser.command('Emulation.setScriptExecutionDisabled', { value: true });
  try {
    await browser.visit(page);
    const { root } = await browser.command('DOM.getDocument', {});
    const { nodeId } = await browser.command('DOM.querySelector', { nodeId: root.nodeId, selector: 'main' });
    const { outerHTML } = await browser.command('DOM.getOuterHTML', { nodeId });
    assert.match(outerHTML, /id="state"[^>]*>healthy: all data can be read and written</);
    for (const node of nodes) assert.ok(outerHTML.includes(`>${node}</th>`));
    await keepPicture('without JavaScript');
  } finally {
    await browser.command('Emulation.setScriptExecutionDisabled', { value: false });
  }
});

test('it asks for the token where one is set, and keeps it out of every address', async () => {
  writeFileSync(folder + '/token', 's3cret-of-the-cluster\n', { mode: 0o600 });
  const node = await startNode(folder + '/locked', '--token-file', folder + '/token');
  await browser.visit(`http://${node}/`);
  await says('#state', /token/);
  const shows = id => browser.run('return document.getElementById(arguments[0]).checkVisibility()', id);
  assert.deepEqual([await shows('open'), await shows('document')], [false, false]);
  await browser.type('#token', 'wrong' + ENTER);
  await says('#notes', /rejected the token/);
  await browser.type('#token', 's3cret-of-the-cluster' + ENTER);
  await says('#state', /all data can be read and written/);
  await isWhole();
  await load(node, 'private', ['plan'], { Authorization: 'Bearer s3cret-of-the-cluster' });
  await browser.type('#collection', 'p');
  await lists('#collection', ['private']);
  await browser.type('#collection', DOWN + ENTER);
  await says('#collection-size', /^1 word in private$/);
  await browser.click('#to-search');
  await browser.type('#search', 'p');
  await lists('#search', ['plan']);
  const addresses = await browser.run(`return [location.href,
    ...performance.getEntriesByType('resource').map(entry => entry.name)]`);
  assert.ok(addresses.length > 1 && addresses.every(address => !address.includes('s3cret')));
  await browser.call('POST', '/refresh', {});
  await says('#state', /all data can be read and written/);
  await isWhole();
  await browser.click('#document');
  await until('the document', () => browser.run("return location.protocol === 'blob:'"));
  assert.equal(JSON.parse(await textOf('body')).nodes[0].address, node);
});

async function looksRight(name) {
  for (const scheme of ['light', 'dark']) {
    for (const width of [360, 800, 1400]) {
      await browser.pretend({ width, scheme });
      await open(page + '#view=cluster');
      assert.deepEqual(await browser.accessibilityFaults(), [], `${width} pixels, ${scheme}`);
      assert.ok(await browser.run('return document.documentElement.scrollWidth <= innerWidth'),
        `nothing is wider than ${width} pixels`);
      await keepPicture(`${name}, ${width}, ${scheme}`);
    }
  }
}

test('it can be read by everybody, at any width, light and dark', () => looksRight('healthy'));

test('a node dies, and the page says so by itself', async () => {
  await open(page + '#view=cluster');
  signal(nodes[4], 'SIGKILL');
  await says('#state', /1 of 5 nodes down; all data can be read and written/);
  await says('#next', new RegExp(`start trifectad on ${nodes[4]}`));
  const row = (await textsOf('#rows tr')).find(text => text.includes(nodes[4]));
  assert.match(row, /\bdown\b/);
  assert.ok(await browser.run("return document.getElementById('state').closest('[role=status]') !== null"));
  await says('#ranges', /with 2 of 3 replicas up/);
  await looksRight('one node down');  // status_page.png in the manual is a copy of '1400, light'
});

test('the node that the page asks hangs, comes back, and dies', async () => {
  await open();
  assert.deepEqual((await browser.complaints()).filter(text => !/ 401 /.test(text)), []);
  signal(nodes[0], 'SIGSTOP');
  await says('#state', /is not responding/);
  signal(nodes[0], 'SIGCONT');
  await says('#state', /all data can be read and written/);
  signal(nodes[0], 'SIGKILL');
  await says('#state', /is not responding/);
  await says('#next', new RegExp(`another node: .*${nodes[1]}`));
});

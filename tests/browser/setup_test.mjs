// Tests the way from a file to a search box on another site in Chromium, as a catalog's owner goes it.
import assert from 'node:assert/strict';
import { copyFileSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { tmpdir } from 'node:os';
import { after, afterEach, before, test } from 'node:test';
import { Browser, ENTER, TAB, startNode, stopAll, until } from './browser.mjs';

const directory = mkdtempSync(tmpdir() + '/trifecta-setup-');
const [ADMIN, TEAM, READER] = ['admin', 'team', 'reader'].map(name => name.padEnd(32, '0'));
const CATALOG = 'sku,name,brand,cost,designer\nL1,Desk Lamp,Lux,31.41,Okafor\nL2,Floor Lamp,Acme,27.18,Lindqvist\nT1,Torch,Acme,16.18,Moreau\n';
const FIELDS = { id: 'sku', text: 'name', details: ['brand'] };
let browser, node, openNode, site, sitePage = '', proxy, onBulk;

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
    if (from.url.includes('/bulk')) onBulk(from, onward);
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
const results = (...titles) => browser.shows('.results[aria-busy=false] strong', titles);
const press = keys => browser.call('POST', '/actions', { actions: [{ type: 'key', id: 'keyboard',
  actions: [...keys].flatMap(value => [{ type: 'keyDown', value }, { type: 'keyUp', value }]) }] });
const tabTo = selector => until('the focus on ' + selector, async () => {
  await press(TAB);
  return browser.run('return document.activeElement.matches(arguments[0])', selector);
});

async function click(selector) {
  await isShown(selector);
  await browser.run("document.querySelector(arguments[0]).scrollIntoView({ block: 'center' })", selector);
  await browser.click(selector);
}

async function open(name, token = TEAM, address = node) {
  await browser.visit(address + '/version');
  await browser.run("sessionStorage.setItem('token', arguments[0])", token);
  await browser.visit(`${address}/${name && '#collection=' + name}`);
  await isShown(name ? '#open-settings' : '#open-import');
}

async function offer(file, mode) {
  if (await browser.run("return document.getElementById('import').hidden")) await click('#open-import');
  await browser.choose('#file', file);
  if (!mode) return;
  await click('#mode-' + mode);
  await says('#import-confirm', new RegExp('^' + mode, 'i'));
  await says('#import-status', /^$/);
}

async function searchOnSite(query, ...titles) {
  await browser.visit(addressOf(site).replace('127.0.0.1', 'localhost'));
  await browser.type('trifecta-search input', query);
  await browser.becomes("[...document.querySelectorAll('[role=option]')].map(one => one.innerText.match(/^\\w+( Lamp)?/)[0])", titles);
}

test('five clicks lead from an empty node to a search box on another origin, and three more search another column', async () => {
  await open('', ADMIN);
  await isShown('#drop');
  await browser.choose('#file', saved('Lamps 2026.csv', CATALOG));  // the first click
  await results('Desk Lamp', 'Floor Lamp', 'Torch');
  await browser.shows('#import .privacy', ['Visitors see it', 'Visitors see it', 'Visitors see it', 'Private', 'Private']);
  assert.equal((await call('GET', 'lamps-2026')).code, 'collection_not_found');
  await click('#import-confirm');
  await says('#import-status', /Loaded into lamps-2026: 3 items added\./);
  await click('#open-site');
  await click('#site-key');
  await click('#site-copy');
  await says('#site-status', /Copied/);
  await says('#no-https', /lacks HTTPS.*only on this computer[^]*reverse_proxy/);
  sitePage = await browser.run("return document.getElementById('site-html').value");
  await searchOnSite('lmap', 'Desk Lamp', 'Floor Lamp');
  assert.deepEqual(await textsOf('lamps-2026', 'moreau'), []);

  await open('lamps-2026', ADMIN);
  await click('#open-settings');
  await click(role('Search: designer', 'settings'));
  await click('#settings-save');
  await says('#settings-status', /Saved\. All items are up to date/);
  await searchOnSite('moreau', 'Torch');
  assert.doesNotMatch(JSON.stringify(await call('GET', 'lamps-2026/search?q=')), /31\.41/);
});

test('by keyboard and with a team\'s token, a changed role shows in the preview and outlasts another name', async () => {
  await open('');
  await offer(saved('lamps.csv', CATALOG));
  await says('#import-status', /cannot load the file: .*token/i);
  await browser.run("document.getElementById('import-name').select()");
  await press('shop-key');
  await results('Desk Lamp', 'Floor Lamp', 'Torch');
  await tabTo(role('Title: brand'));
  await press(' ');
  await results('Desk Lamp Lux', 'Floor Lamp Acme', 'Torch Acme');
  await tabTo(role('Show: cost'));
  await press(' ');
  await says('#import .results', /31\.41/);
  await browser.type('#import-name', 's');
  await says('#import-status', /^$/);
  await tabTo('#import-confirm');
  await press(ENTER);
  await says('#import-status', /Loaded into shop-keys/);
  assert.deepEqual(await textsOf('shop-keys', 'torch'), ['Torch Acme']);
});

test('a dropped file is previewed, and a role that cannot change says why', async () => {
  await open('', ADMIN);
  await browser.run(`const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(['[{"id": 1, "title": "Kettle"}]'], 'kitchen.json'));
    document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }))`);
  await results('Kettle');
  await click(role('Show: title'));
  await browser.shows('.obstacle', ['Visitors always see titles, ids and other names.']);
});

test('hiding a searched column leaves the other searched ones visible', async () => {
  await open('', ADMIN);
  await offer(saved('hide.csv', CATALOG));
  await click(role('Search: designer'));
  await click(role('Show: designer'));
  await browser.shows('#import .privacy',
    ['Visitors see it', 'Visitors see it', 'Visitors see it', 'Private', 'Not shown, but visitors can guess it']);
});

test('rows are added to a collection, and the rejected ones are listed by line and cause', async () => {
  await open(await create('shop-add'));
  await offer(saved('more.csv', 'sku,name,brand\nT1,Head Torch,Acme\n,Nameless,Lux\nK1,Kettle,Lux\n'), 'add');
  await click('#import-confirm');
  await says('#import-status', /1 item added, 1 row replaced an item with the same id, 1 row rejected/);
  await says('#import-rejected', /line 3: 'sku' is empty/i);
  assert.deepEqual(await textsOf('shop-add'), ['Desk Lamp', 'Floor Lamp', 'Head Torch', 'Kettle']);
});

test('a file with only some columns cannot be added, but merged', async () => {
  await open(await create('shop-merge'));
  await offer(saved('brands.csv', 'sku,brand\nT1,Volt\nX9,Volt\n'), 'add');
  await says('#import .doubt', /choose Merge/);
  await click('#import-confirm');
  await says('#import-status', /nothing was sent/i);
  await offer(directory + '/brands.csv', 'merge');
  await click('#import-confirm');
  await says('#import-status', /1 item changed, 1 row had an unknown id/);
  assert.deepEqual(await textsOf('shop-merge', 'volt'), ['Torch']);
});

test('a replacement with other columns keeps hidden ones hidden, and waits for consent if rows are rejected', async () => {
  await open(await create('shop-replace', { ...FIELDS, value: '*', hidden: ['cost'] }));
  await offer(saved('new.csv', 'cost,title\n14.14,Kettle\n1,\n17.32,Toaster\n'), 'replace');
  await results('Kettle', 'Toaster');
  await click('#import-confirm');
  await says('#import-status', /is unchanged, because 1 row cannot be stored/);
  assert.deepEqual(await textsOf('shop-replace'), ['Desk Lamp', 'Floor Lamp', 'Torch']);
  await click('#import-anyway');
  await says('#import-status', /2 items in place of 3, 1 row rejected/);
  assert.deepEqual(await textsOf('shop-replace'), ['Kettle', 'Toaster']);
  assert.deepEqual((await call('GET', 'shop-replace')).fields.hidden, ['cost']);
});

test('a replacement that is cancelled, or whose connection breaks, leaves the items and their fields', async () => {
  const before = await call('GET', await create('shop-cancel'));
  const rows = Array.from({ length: 200_000 }, (_, i) => `N${i},Novelty ${i},Lux,${'x'.repeat(100)}\n`);
  await open('shop-cancel', TEAM, addressOf(proxy));
  await offer(saved('large.csv', 'sku,name,brand,notes\n' + rows.join('')), 'replace');
  await says('#import .results', /Novelty 0/);
  await click(role('Filter: brand'));
  await says('#import .results', /brand=Lux/);
  onBulk = (from, onward) => from.on('data', bytes => onward.write(bytes) && from.socket.bytesRead < 3e6 || from.pause());
  await click('#import-confirm');
  await browser.becomes("(bar => bar.checkVisibility() && bar.value > 0 && bar.value < 1)(document.getElementById('import-progress'))", true);
  await click('#import-stop');
  await says('#import-status', /Cancelled: the collection is unchanged/);
  onBulk = from => from.once('data', () => from.socket.destroy());
  await click('#import-confirm');
  await says('#import-status', /upload failed: the connection was lost.*is unchanged/);
  assert.deepEqual(await call('GET', 'shop-cancel'), before);
  assert.deepEqual(await textsOf('shop-cancel'), ['Desk Lamp', 'Floor Lamp', 'Torch']);
});

test('a workbook is read, and one past the limit is refused unsent, with a command', async () => {
  const workbook = directory + "/-it's.xlsx";
  copyFileSync(new URL('../fuzz/seeds/import_workbook_fuzz/workbook', import.meta.url), workbook);
  await open('', ADMIN);
  await offer(workbook);
  await isShown('#import .results li');
  truncateSync(workbook, (32 << 20) + 1);
  await browser.run('performance.clearResourceTimings()');
  await offer(workbook);
  await browser.shows('#import-command', [`trifecta --node '${node}' -C it-s load --items './-it'\\''s.xlsx'`]);
  assert.equal(await browser.run("return performance.getEntriesByType('resource').some(({ name }) => /preview|bulk/.test(name))"), false);
});

test('settings are saved, but not over the columns that someone else has changed, nor by a reader', async () => {
  await open(await create('shop-settings'));
  await click('#open-settings');
  await click('#clicks');
  await browser.type('#language', 'Russian');
  await browser.type('#tolerance', 'Fill');
  await click('#settings-save');
  await says('#settings-status', /^Saved\.$/);
  const { clicks, language, tolerance = 'wide', fields } = await call('GET', 'shop-settings');
  assert.deepEqual({ clicks, language, tolerance, fields }, { clicks: true, language: 'ru', tolerance: 'wide', fields: FIELDS });
  await call('PATCH', 'shop-settings', { fields: { ...FIELDS, hidden: ['cost'] } });
  await click(role('Filter: brand', 'settings'));
  await click('#settings-save');
  await says('#settings-status', /someone else has changed/);
  assert.deepEqual((await call('GET', 'shop-settings')).fields.hidden, ['cost']);
  await open('shop-settings', READER);
  await click('#open-settings');
  await says('#settings-status', /Change token/);
});

test('cells, headers and file names stay text, also in the HTML for a site', async () => {
  const markup = '"><img src=x onerror=alert(1)>', cell = `"${markup.replaceAll('"', '""')}"`;
  await open('', ADMIN);
  await offer(saved('<img src=x onerror=alert(1)>.csv', `sku,name,zone,${cell}\nL1,${cell},1,${cell}\nL2,Torch,2,Red\n`));
  await results(markup, 'Torch');
  await click('#import .columns > li:last-child label:last-of-type input');
  await click(role('Show: zone'));
  await says('#import .results[aria-busy=false]', /Red/);
  await click('#import-confirm');
  await click('#open-site');
  await click('#site-key');
  await isShown('#site-html');
  assert.equal(await browser.run('return document.images.length'), 0);
  sitePage = await browser.run("return document.getElementById('site-html').value");
  await searchOnSite('torch', 'Torch');
  assert.deepEqual(await browser.run("return [document.images.length, document.querySelector('trifecta-search').getAttribute('detail')]"),
    [0, `{value.${markup}} \u00b7 {value.zone}`]);
});

test('a node without a secret says how to get one', async () => {
  await open('', '', openNode);
  await offer(saved('open.csv', CATALOG));
  await results('Desk Lamp', 'Floor Lamp', 'Torch');
  await click('#import-confirm');
  await click('#open-site');
  await click('#site-key');
  await says('#no-secret', /openssl rand[^]*search_key_file = /);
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

test('each panel is accessible and fits the window, in both color schemes and on a phone', async () => {
  await create('shop-look');
  for (const [width, scheme] of [[1200, 'light'], [1200, 'dark'], [360, 'light']]) {
    const look = async panel => {
      await browser.screenshot(`setup-${panel}-${width}-${scheme}`, { x: 0, y: 0, width, height: width < 500 ? 1900 : 1200, scale: 1 });
      assert.deepEqual(await browser.accessibilityFaults(), []);
      assert.ok(await browser.run('return document.documentElement.scrollWidth <= innerWidth'));
    };
    await browser.pretend({ width, scheme });
    await open('shop-look');
    await offer(saved('look.csv', CATALOG), 'replace');
    await look('import');
    await click('#import-close');
    await click('#open-settings');
    await results('Desk Lamp', 'Floor Lamp', 'Torch');
    await look('settings');
    await click('#open-site');
    await click('#site-key');
    await isShown('#site-html');
    await look('site');
  }
});

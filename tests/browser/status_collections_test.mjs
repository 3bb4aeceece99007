// Tests the status page's list of collections and its explanation of a ranking, in Chromium.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { after, before, test } from 'node:test';
import { Browser, DOWN, ENTER, startNode, stopAll } from './browser.mjs';

const directory = mkdtempSync(tmpdir() + '/trifecta-status-collections-');
const tenants = Array.from({ length: 8 }, (_, n) => 'tenant-' + n);
const longName = 'z'.repeat(48);
let browser, node;

async function create(name, settings, entries) {
  for (const [method, path, lines] of [['PUT', name, [settings]], ['POST', name + '/bulk', entries]]) {
    const response = await fetch(`${node}/api/v1/collections/${path}`, { method,
      body: lines.map(line => JSON.stringify(line)).join('\n'), headers: { 'Content-Type': 'application/x-ndjson' } });
    assert.equal(response.status, 200, await response.text());
  }
}

before(async () => {
  node = 'http://' + await startNode(directory);
  const tools = [{ text: 'Drill', weight: 1 }, { text: 'Cordless Drill', weight: 20 }, { text: 'Drill Bits', weight: 5 },
                 { text: 'Cordless <b>Grill</b>', weight: 900 }];
  await create('products', { type: 'items', ranking: 'relevance', tolerance: 'wide', clicks: true }, tools);
  await create('parts', { type: 'items', ranking: 'weight' }, tools);
  await create('queries', { type: 'items', ranking: 'relevance', half_life: '7d' }, [tools[1]]);
  await create('phrases', {}, [{ word: 'iphone', weight: 50 }, { word: 'iPhone 15', weight: 900 }]);
  for (const name of [...tenants, longName]) await create(name, {}, [{ word: 'one' }]);
  browser = await Browser.open();
});

after(async () => {
  await browser?.close();
  stopAll();
  rmSync(directory, { recursive: true });
});

async function explain(collection, typed) {
  await browser.visit('about:blank');
  await browser.visit(`${node}/#collection=${collection}`);
  await browser.becomes(`document.getElementById('collection-size').textContent.endsWith('${collection}')`, true);
  await browser.type('#search', typed);
  await browser.click('#explain');
}

const lists = (...expected) => browser.shows('[role=option]', expected);
const rowsOf = names => names.map(name => name + ' | words | 1');

test('collections are listed in pages with type, size and settings, and a name opens its search', async () => {
  const first = ['(default) | words | 0', 'parts | items | 4 | ranking by weight', 'phrases | words | 2',
    'products | items | 4 | ranking by relevance, clicks on', 'queries | items | 1 | ranking by relevance, half-life 7d',
    ...rowsOf(tenants.slice(0, 6))];
  await browser.visit(node);
  await browser.shows('#collections tr', first);
  await browser.click('#catalog-pages .next');
  await browser.shows('#collections tr', rowsOf([...tenants.slice(6), longName]));
  await browser.shows('[aria-disabled=true]', ['Next']);
  await browser.click('#catalog-pages .previous');
  await browser.shows('#collections tr', first);
  await browser.click('#collections [href$=phrases]');
  await browser.shows('#collection-size', ['2 words in phrases']);
  await browser.becomes('document.activeElement.id', 'search');
});

test('under relevance, the exact name, the cost and the score account for the order', async () => {
  const whole = '× 4 whole_words × 2 whole_last × 2 no_synonym', found = 'Cost 0: “drill” → Drill (word)';
  await explain('products', 'drill');
  await lists(`Drill | Exact name | ${found} | Score 32,768: (weight 1 + 1) × 4 phrase × 8 start × 32 exact ${whole}`,
    `Drill Bits | ${found} | Score 3,072: (weight 5 + 1) × 4 phrase × 8 start ${whole}`,
    `Cordless Drill | ${found} | Score 1,344: (weight 20 + 1) × 4 phrase ${whole}`,
    `Cordless <b>Grill</b> | Cost 1: “drill” → Grill (typo +1) | A weak match | Score 57,664: (weight 900 + 1) × 4 phrase ${whole}`);
  await browser.shows('.trifecta-message', ['Sorted by exact name, lower cost, higher score, shorter text, then id']);
  await browser.click('#explain');
  await lists('Drill', 'Drill Bits', 'Cordless Drill', 'Cordless <b>Grill</b>');

  await explain('queries', 'drill');
  await lists(`Cordless Drill | ${found} | Score: decayed weight of about 20 × 4 phrase ${whole}`);
});

test('words and items ranked by weight show their kind of match and their weight', async () => {
  await explain('phrases', 'iphone');
  await lists('iphone | Match: equals the query. Weight 50',
    'iPhone 15 | Match: begins with the query, ignoring case, accents and marks. Weight 900');
  await explain('phrases', 'iphnoe');
  await lists('iphone | Match: 1 typo from the query. Weight 50', 'iPhone 15 | Match: begins 1 typo from the query. Weight 900');
  await explain('parts', 'drlil bits');
  await lists('Drill Bits | Match: 1 typo. Weight 5');
});

test('the explanations and the list pass the WCAG checks and fit a phone', async () => {
  for (const [width, scheme] of [[1100, 'light'], [360, 'dark']]) {
    await browser.pretend({ width, scheme });
    await explain('products', 'drill cordless');
    await browser.becomes("document.querySelectorAll('#search-results .reasons').length", 4);
    await browser.type('#search', DOWN);
    assert.deepEqual(await browser.accessibilityFaults(), []);
    await browser.screenshot(`status page, explained, ${width}`);
    await browser.click('h1 a');
    await browser.shows('#catalog-pages .next', ['Next']);
    await browser.run("document.querySelector('#catalog-pages .next').focus()");
    await browser.screenshot(`status page, list of collections, ${width}`);
    await browser.click('#catalog-pages .next');
    await browser.shows('#collections tr:last-child th', [longName]);
    assert.ok(await browser.run('return document.documentElement.scrollWidth <= innerWidth'));
  }
  assert.deepEqual(await browser.complaints(), []);
});

test('choosing a result shows its other members until the text is edited', async () => {
  await create('shirts', { type: 'items', ranking: 'relevance' },
    [{ text: 'Shirt', aliases: ['Tee'], tags: ['size=M', '<b>'], details: 'Acme TS-100', value: { price: 9 } }]);
  await explain('shirts', 'acme');
  await browser.shows('#search-results .reasons > :first-child', ['Cost 0.125: “acme” → Acme (word in details)']);
  await browser.type('#search', DOWN + ENTER);
  await browser.shows('#chosen dd', ['Shirt', '0', 'size=M · <b>', 'Tee', 'Acme TS-100', '{ |   "price": 9 | }']);
  assert.deepEqual(await browser.accessibilityFaults(), []);
  await browser.screenshot('status-chosen');
  await browser.type('#search', 's');
  await browser.shows('#chosen', []);
});

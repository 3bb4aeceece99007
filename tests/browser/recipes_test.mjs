#!/usr/bin/env node
// Uses the pages of the recipes in Chromium. `./dev browser` has manual_test.sh
// run this after each recipe's examples, with the node and the backend that they started.
import assert from 'node:assert/strict';
import { readFileSync, symlinkSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { BACKSPACE, Browser, DOWN, ENTER, UP, packages, stopAll, until } from './browser.mjs';

const site = 'http://127.0.0.1:8080/';
let browser;

before(async () => { browser = await Browser.open(); });
after(async () => {
  await browser?.close();
  stopAll();
});

const lists = (...expected) => browser.shows('[role=option]', expected);
const arrivesAt = end => until(end, async () => (await browser.run('return location.href')).endsWith(end));

async function typeOnSite(text) {
  await browser.visit(site);
  await browser.click('input');
  await browser.type('input', text);
}

async function asBackend(path) {
  const response = await fetch('http://127.0.0.1:8000/api/v1/collections/' + path,
    { headers: { Authorization: 'Bearer ' + readFileSync('data/token', 'utf8').trim() } });
  return response.json();
}

const isCounted = sku => until('the click on ' + sku, async () => (await asBackend('products/items/' + sku)).weight === 1);

async function looksRight(name) {
  await browser.becomes('document.images.length > 0 && [...document.images].every(image => image.naturalWidth > 0)', true);
  assert.ok(await browser.run('return document.documentElement.scrollWidth <= innerWidth'));
  await browser.screenshot(name);
}

// Types "run" into the drop-down of three sections, and expects one request for the focus and for each key.
async function searchAll(width, products) {
  await browser.pretend({ width, scheme: 'light' });
  await browser.visit(site + 'all.html');
  await browser.click('.aa-Input, .aa-DetachedSearchButton');
  await browser.shows('.aa-SourceHeader', ['Popular searches', 'Categories', 'Products']);
  await browser.type('.aa-Input', 'run');
  await lists('running shoes', 'running shorts', 'Running', ...products);
  await browser.shows('mark', ['run', 'run', 'Run', 'Run', 'Run', 'Run']);
  await browser.becomes(`performance.getEntriesByType('resource').map(entry => new URL(entry.name))
    .filter(url => url.origin !== origin).map(url => url.pathname)`, Array(4).fill('/1/indexes/*/queries'));
  await looksRight(`three sections, ${width}`);
}

const recipes = {
  async 'docs/recipes/city-picker.md'() {
    await browser.moveTo(null);  // or Chromium would ask a location service
    await browser.visit(`file://${process.cwd()}/index.html`);
    await browser.type('[name=from] input', 'spring');
    await lists('Springfield | Missouri', 'Springfield | Illinois');
    await browser.click('[role=option]:nth-child(2)');
    await browser.type('[name=to] input', 'münchen');
    await lists('Munich (München) | Bavaria, DE');
    await browser.type('[name=to] input', DOWN + ENTER);
    await browser.click('button');
    await arrivesAt('?from=us-spi&to=de-muc');
    await browser.type('[name=from] input', 'york');
    await lists('New York City | New York');
    await browser.type('[name=to] input', 'paris texas');
    await lists('Paris | Texas, US', 'Paris | Île-de-France, FR | Missing: texas');
    await browser.moveTo({ latitude: 41.88, longitude: -87.63 });
    await browser.visit(`file://${process.cwd()}/index.html`);
    await browser.type('[name=from] input', 'spring');
    await lists('Springfield | Illinois · 286 km', 'Springfield | Missouri · 710 km');
    await browser.screenshot('city picker');
    assert.deepEqual(await browser.accessibilityFaults(), []);
    assert.deepEqual(await browser.complaints(), []);
  },

  async 'docs/recipes/product-search.md'() {
    const shirts = ["Men's Cotton T-Shirt | $19", "Women's Merino T-Shirt | $49"];
    await typeOnSite('tshirt');
    await lists(...shirts);
    await browser.click('[role=option]:nth-child(2)');
    await arrivesAt('/product.html?sku=TS-200');
    await isCounted('TS-200');
    await typeOnSite('tshirt');
    await lists(...shirts.reverse());
    for (const width of [800, 360]) {
      await browser.pretend({ width, scheme: 'light' });
      await typeOnSite('cap running');
      await browser.shows('mark', ['Running', 'Cap', 'Running', 'Running']);
      await browser.type('input', DOWN);
      await looksRight(`products, ${width}`);
      assert.deepEqual(await browser.accessibilityFaults(), []);
    }

    symlinkSync(packages, 'site/node_modules');  // the recipe's `npm install`; its namespace has no network
    const shoes = 'Trail Running Shoes | $89', cap = 'Reflective Running Cap | $24', shorts = 'Lightweight Running Shorts | $34';
    await searchAll(800, [shoes, cap, shorts]);
    await browser.type('.aa-Input', UP);
    await browser.shows('[aria-selected=true]', [shorts]);
    // docs/web/search-box.png is a copy of this one.
    await browser.screenshot('search-box', await browser.run(`
      const [form, panel] = ['.aa-Form', '.aa-Panel'].map(one => document.querySelector(one).getBoundingClientRect());
      return { x: form.x - 16, y: form.y - 12, width: form.width + 32, height: panel.bottom - form.y + 32, scale: 1 }`));
    await browser.type('.aa-Input', ENTER);
    await arrivesAt('/product.html?sku=RU-500');
    await isCounted('RU-500');
    await searchAll(360, [shorts, shoes, cap]);
    await browser.type('.aa-Input', 'zzzz');
    await browser.shows('.aa-Panel', ['No results']);
    await browser.type('.aa-Input', BACKSPACE.repeat(6) + 'eflec');
    await browser.shows('.aa-SourceHeader, mark', ['Products', 'Reflec']);
    await browser.click('[href$=RU-600]');
    await arrivesAt('/product.html?sku=RU-600');
    await isCounted('RU-600');
    assert.deepEqual((await browser.complaints()).filter(text => !text.includes('favicon.ico')), []);
  },

  async 'docs/recipes/trending-queries.md'() {
    await typeOnSite('very cheap ');
    await lists('very cheap flights');  // which is in no log, and no blocked term
    await browser.click('[role=option]');
    await arrivesAt('/results?q=very+cheap+flights');
    await typeOnSite('aurora' + ENTER);
    await arrivesAt('/results?q=aurora');
    await until('the new trend', async () => (await asBackend('searches/suggest?q=au')).results.includes('aurora'));
    await typeOnSite('polar au');
    await lists('polar aurora');
  },
};

test(`the page of ${process.env.PAGE} does what the recipe says`, () => recipes[process.env.PAGE]());

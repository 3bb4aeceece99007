// Tests in Chromium how the console loads, adds, weights, deletes and walks words.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { after, afterEach, before, test } from 'node:test';
import { BACKSPACE, Browser, ENTER, TAB, startNode, stopAll } from './browser.mjs';

const directory = mkdtempSync(tmpdir() + '/trifecta-words-');
const PATHS = '/usr/bin/ls\t90\n/usr/bin/vi\t40\n/usr/share/doc/README\t7\n/usr/src\t1\n/etc/hosts\n';
let browser, node;

before(async () => {
  node = 'http://' + await startNode(directory + '/data');
  browser = await Browser.open();
  await browser.pretend({ width: 1200, scheme: 'light' });
});

afterEach(async () => assert.deepEqual((await browser.complaints()).filter(text => !/Failed to load resource/.test(text)), []));

after(async () => {
  await browser?.close();
  stopAll();
  rmSync(directory, { recursive: true });
});

const pathOf = name => node + (name ? '/api/v1/collections/' + name : '/api/v1');
const store = (name, lines, type = 'text/plain') => fetch(pathOf(name) + '/bulk', { method: 'POST', body: lines, headers: { 'Content-Type': type } });
const dump = async name => (await fetch(pathOf(name) + '/export?weights=true')).text();
const shows = (selector, ...texts) => browser.shows(selector, texts);
const lists = (...words) => shows('#word-rows th', ...words);
const plans = (forecast, action) => shows('#import-forecast, #import-confirm:enabled', forecast, action);

async function open(name) {
  await browser.visit('about:blank');
  await browser.visit(`${node}/#collection=${name}&view=data`);
  await shows('#words-title', 'Words');
}

function offer(name, contents) {
  writeFileSync(`${directory}/${name}`, contents);
  return browser.choose('#file', `${directory}/${name}`);
}

test('a list goes into the default collection, with its first word, and a sync of it counts what changes', async () => {
  await open('');
  await offer('fruit.txt', 'name\napple\npear\npear\n');
  await plans('In the default collection, this adds 3 words, changes 0 and deletes 0.', 'Add to the default collection');
  await browser.click('#import-confirm');
  await shows('#notice', 'Loaded into the default collection: 3 words added. Try a search.');
  await offer('weights.txt', 'apple\t5\npear\t0\nplum\t7\n');
  await plans('In the default collection, this adds 1 word, changes 1 and deletes 0.', 'Add to the default collection, and overwrite 1 word');
  await browser.click('#mode-sync');
  await plans('In the default collection, this adds 1 word, changes 1 and deletes 1.', 'Sync the default collection, and delete 1 word');
  await browser.click('#import-confirm');
  await shows('#notice', 'Loaded into the default collection: 1 word added, 1 changed, 1 deleted. Try a search.');
  assert.equal(await dump(''), 'apple\t5\npear\t0\nplum\t7\n');
});

test('a list becomes a new collection of words, once the user has decided on a word with two weights', async () => {
  await open('');
  await offer('Twice.txt', 'lamp\t3\ndesk\t9\nlamp\t4\n');
  await shows('#import-remedy', 'Keep the last of each');
  await browser.click('#import-remedy');
  await browser.click('#mode-create');
  await plans('In the new collection twice, this adds 2 words, changes 0 and deletes 0.', 'Create twice');
  await browser.click('#import-confirm');
  await shows('#collection-size', '2 words in twice');
  assert.equal(await dump('twice'), 'desk\t9\nlamp\t4\n');
});

test('a click on Create while the node still reads the list keeps it out of the default collection', async () => {
  await open('');
  await browser.run(`const real = fetch;
    window.fetch = (url, options) => url.includes('/preview') && !window.release
      ? new Promise(resolve => { window.release = resolve; }).then(() => real(url, options)) : real(url, options)`);
  await offer('early.txt', 'fig\nkiwi\n');
  await browser.becomes("'release' in window", true);
  await browser.click('#mode-create');
  await browser.run('release()');
  await plans('In the new collection early, this adds 2 words, changes 0 and deletes 0.', 'Create early');
});

test('by keyboard, a word is added, weighted, deleted and restored, in the default collection and in a named one', async () => {
  for (const name of ['', 'named']) {
    await store(name, '{"word":"zebra","weight":3,"value":{"ean":12345678901234567891}}', 'application/x-ndjson');
    await open(name);
    await browser.type('#word-filter', 'z');
    await browser.type('#new-word', 'z<b>/?&' + TAB + '12' + ENTER);
    await lists('z<b>/?&', 'zebra');
    await browser.tabTo('[aria-label="Weight of z<b>/?&"]');
    await browser.press(BACKSPACE + '-1' + ENTER);
    await shows('#word-status', 'The word \u201cz<b>/?&\u201d keeps its weight; enter a whole number from 0');
    await browser.press(BACKSPACE + BACKSPACE + '77' + ENTER);
    await shows('#word-status', 'The word \u201cz<b>/?&\u201d has the weight 77.');
    await browser.tabTo('[aria-label="Delete zebra"]');
    await browser.press(ENTER);
    await lists('z<b>/?&');
    await browser.tabTo('#word-undo');
    await browser.press(ENTER);
    await lists('z<b>/?&', 'zebra');
    assert.match(await dump(name), /^z<b>\/\?&\t77$/m);
    assert.match(await (await fetch(pathOf(name) + '/words/zebra')).text(), /"weight":3,"value":\{"ean":12345678901234567891\}/);
  }
});

test('paths are walked level by level, down and up', async () => {
  await store('paths', PATHS);
  await open('paths');
  await browser.type('#word-delimiter', '/');
  for (const [level, ...children] of [['/', '/etc/', '/usr/'], ['/usr/', '/usr/bin/', '/usr/share/', '/usr/src'], ['/usr/bin/', '/usr/bin/ls', '/usr/bin/vi']]) {
    await shows(`[aria-label="Open ${level}"]`, level);
    await browser.click(`[aria-label="Open ${level}"]`);
    await lists(...children);
  }
  await browser.click('#word-up');
  await lists('/usr/bin/', '/usr/share/', '/usr/src');
});

test('the words and the plan of a list are accessible and fit the window, also on a phone', async () => {
  await store('look', PATHS + '/usr/' + 'long'.repeat(40));
  for (const [width, scheme] of [[1200, 'dark'], [320, 'light']]) {
    const look = async name => {
      await browser.screenshot(`console-${name}-${width}`);
      assert.deepEqual(await browser.accessibilityFaults(), []);
      assert.ok(await browser.run('return document.documentElement.scrollWidth <= innerWidth'));
    };
    await browser.pretend({ width, scheme });
    await open('look');
    await browser.type('#word-delimiter', '/');
    await browser.type('#word-filter', '/usr/');
    await shows('#word-rows .level th', '/usr/bin/', '/usr/share/');
    await look('words');
    await offer('look.txt', 'apple\npear\n');
    await shows('#import-confirm:enabled', 'Add to look');
    await look('list');
  }
});

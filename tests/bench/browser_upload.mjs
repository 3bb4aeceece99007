// usage: TRIFECTA_BIN=DIRECTORY node tests/bench/browser_upload.mjs [MEGABYTES [ROUNDS]]
// Loads one CSV file through the console and with the CLI, in turns, each until it is indexed.
import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { Browser, signal, startNode, stopAll } from '../browser/browser.mjs';

const [megabytes = 200, rounds = 3] = process.argv.slice(2).map(Number);
const directory = mkdtempSync(tmpdir() + '/trifecta-upload-'), file = directory + '/shop.csv';

function writeCatalog() {
  let seed = 1;
  /** @param {number} count Of 20,000 made-up words. */
  const words = count => Array.from({ length: count }, () => ((seed = seed * 48_271 % 2_147_483_647) % 20_000 * 7_919 + 50_000)
    .toString(26).replace(/\d/g, digit => 'qrstuvwxyz'[Number(digit)])).join(' ');
  appendFileSync(file, 'sku,name,brand,price,notes\n');
  for (let row = 0; statSync(file).size < megabytes * 1e6;)
    appendFileSync(file, Array.from({ length: 1_000 }, () => `P${++row},${words(4)},${words(1)},${row % 500},${words(60)}\n`).join(''));
}

/** @param {(address: string) => Promise<() => Promise<unknown>>} prepare Resolves with what is timed. */
async function secondsOf(prepare) {
  const address = await startNode(mkdtempSync(directory + '/data-')), load = await prepare(address), begin = performance.now();
  await load();
  const seconds = (performance.now() - begin) / 1000;
  const { count } = await (await fetch(`http://${address}/api/v1/collections/shop`)).json();
  signal(address, 'SIGKILL');
  return { seconds, count };
}

writeCatalog();
const browser = await Browser.open();
try {
  for (let round = 0; round < rounds; ++round) {
    let heap = 0;
    const page = await secondsOf(async address => {
      await browser.visit('http://' + address);
      await browser.becomes("document.getElementById('drop').checkVisibility()", true);
      await browser.choose('#file', file);
      await browser.becomes("document.querySelectorAll('.results [role=option]').length", 5);
      return async () => {
        await browser.click('#import-confirm');
        for (let status = ''; !status; await pause(250)) {
          const { usedSize, backingStorageSize = 0 } = await browser.command('Runtime.getHeapUsage', {});
          heap = Math.max(heap, usedSize + backingStorageSize);
          status = await browser.run("return ['import-status', 'notice'].map(id => document.getElementById(id).textContent).join('')");
        }
      };
    });
    const cli = await secondsOf(async address => async () =>
      execFileSync(process.env.TRIFECTA_BIN + '/trifecta', ['--node', address, '-q', '-C', 'shop', 'load', '--items', file]));
    if (page.count !== cli.count) throw new Error(`the page stored ${page.count} items, and the CLI ${cli.count}`);
    console.log(`${cli.count} items: page ${page.seconds.toFixed(1)} s, CLI ${cli.seconds.toFixed(1)} s, ` +
      `ratio of rates ${(cli.seconds / page.seconds).toFixed(2)}, the page's heap ${(heap / 2 ** 20).toFixed(1)} MiB`);
  }
} finally {
  await browser.close();
  stopAll();
  rmSync(directory, { recursive: true });
}

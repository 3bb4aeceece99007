#!/usr/bin/env node
// Tests the page of docs/recipes/mentions.md in Chromium. `./dev browser` has manual_test.sh run this
// after the recipe's examples, so the three nodes and the backend are the ones that it started.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { after, before, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { Browser, DOWN, ENTER, TAB, stopAll } from './browser.mjs';

const site = 'http://127.0.0.1:8080/';
// By tenant: [{ id, text, aliases, tags, value }]
const users = JSON.parse(execFileSync('python3',
  ['-c', 'import json, users; print(json.dumps({t: users.users_of(t) for t in users.TENANTS}))']));
const tenants = Object.keys(users);
// Amir is in the team too, but needs a correction.
const ali = ['Alice Barker | @abarker', 'Alicia Chen | @achen', 'Amir Costa | @acosta'];
let browser;

before(async () => { browser = await Browser.open(); });
after(async () => {
  await browser?.close();
  stopAll();
});

async function shows(tenant, typed, expected) {
  await browser.visit(site + tenant);
  await browser.type('#message', typed);
  await browser.shows('[role=option]', expected);
}

test('typing @ and the start of a first name, surname or handle lists the users of the tenant, the team first', async () => {
  await shows('tenant-1', 'hello @ali', ali);
  assert.deepEqual(await browser.accessibilityFaults(), []);
  await browser.screenshot('mentions');
  await shows('tenant-10', 'hello @pa', ['Alice Parker | @aparker', 'Alicia Patel | @apatel']);
  await shows('tenant-10', '@apat', ['Alicia Patel (apatel) | @apatel', 'Alice Parker (aparker) | @aparker']);
  await shows('tenant-1000', '@CHLOE', ['Chloé Costa | @ccosta']);
});

test('Enter, Tab or a click inserts the handle, and typing continues after it', async () => {
  for (const [choose, handle] of [[() => browser.type('#message', ENTER), 'abarker'],
                                  [() => browser.type('#message', DOWN + TAB), 'achen'],
                                  [() => browser.click('[role=option]:nth-child(2)'), 'achen']]) {
    await shows('tenant-1', 'ask @ali', ali);
    await browser.shows('mark', ['Ali', 'Ali', 'Ami']);
    await choose();
    await browser.type(':focus', 'today');
    await browser.becomes('message.value', `ask @${handle} today`);
  }
});

test("another tenant's user is corrected to one of the tenant's own", async () => {
  await shows('tenant-13', '@baker', ['Alice Baker | @abaker']);
  await shows('tenant-1', '@baker', ['Alice Barker | @abarker']);
});

test("each of 1,000 keys finds only its tenant's users, typos included, and is refused for the next tenant", async () => {
  assert.equal(tenants.length, 1000);
  await browser.visit(site + tenants[0]);
  for (let first = 0; first < tenants.length; first += 50) {
    const cases = tenants.slice(first, first + 50).map((tenant, i) => {
      const other = tenants.at(first + i - 1), name = users[tenant][0].text;
      return { tenant, other, queries: ['', name.replace('Alice', 'alcie'), users[other][0].id, 'dnaiel'] };
    });
    const outcomes = await browser.run(`
      return Promise.all(arguments[0].map(async ({ tenant, other, queries }) => {
        const html = await (await fetch('/' + tenant)).text();
        const box = document.importNode(new DOMParser().parseFromString(html, 'text/html').querySelector('trifecta-search'));
        const find = typed => box.source(typed, new AbortController().signal);
        box.removeAttribute('limit');
        const responses = await Promise.all(queries.map(find));
        box.setAttribute('url', box.getAttribute('url').replace(tenant, other));
        return { responses, elsewhere: await find('ali').catch(({ code }) => ({ code })) };
      }))`, cases);
    for (const [i, { responses, elsewhere }] of outcomes.entries()) {
      const own = users[cases[i].tenant];
      const found = responses.map(({ items }) => items.map(({ id, text, aliases, tags, value }) => ({ id, text, aliases, tags, value }))
        .sort((a, b) => a.value.user - b.value.user));
      const [all, mistyped, , daniels] = found;
      assert.deepEqual(all, own);
      assert.deepEqual(mistyped, [own[0]]);
      assert.deepEqual(daniels, own.filter(user => user.text.startsWith('Daniel')));
      assert.deepEqual(found.flat().filter(user => !own.some(one => isDeepStrictEqual(one, user))), []);
      assert.equal(elsewhere.code, 'search_key_forbidden');
    }
  }
});

#!/usr/bin/env node
// Tests the page of docs/recipes/mentions.md in Chromium. `./dev browser` has manual_test.sh run this
// after the recipe's examples, so the three nodes and the backend are the ones that it started.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { after, before, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { Browser, stopAll, until } from './browser.mjs';

const site = 'http://127.0.0.1:8080/';
// By tenant: [{ word, value: { id } }]
const users = JSON.parse(execFileSync('python3',
  ['-c', 'import json, users; print(json.dumps({t: users.users_of(t) for t in users.TENANTS}))']));
const tenants = Object.keys(users);
let browser;

before(async () => { browser = await Browser.open(); });
after(async () => {
  await browser?.close();
  stopAll();
});

async function shows(tenant, typed, expected) {
  await browser.visit(site + tenant);
  await browser.type('#message', typed);
  await until(`${expected} for '${typed}' in ${tenant}`, async () => isDeepStrictEqual(expected,
    await browser.run("return [...document.querySelectorAll('#users li')].map(item => item.innerText)")));
}

test('typing @ and a prefix lists the users of the tenant', async () => {
  await shows('tenant-1', 'hello @ali', ['@alice.barker (100)', '@alicia.chen (101)']);
  await shows('tenant-10', 'hello @ali', ['@alice.parker (1000)', '@alicia.patel (1001)']);
  await shows('tenant-1000', '@CHLOE', ['@chloé.costa (100004)']);
});

test("another tenant's handle is corrected to one of the tenant's own", async () => {
  await shows('tenant-13', '@alice.baker', ['@alice.baker (1300)']);
  await shows('tenant-1', '@alice.baker', ['@alice.barker (100)']);
});

test("each of 1,000 keys finds only its tenant's users, typos included, and is refused for the next tenant", async () => {
  assert.equal(tenants.length, 1000);
  await browser.visit(site + tenants[0]);
  for (let first = 0; first < tenants.length; first += 50) {
    const cases = tenants.slice(first, first + 50).map((tenant, i) => {
      const other = tenants.at(first + i - 1), handle = users[tenant][0].word;
      return { tenant, other, queries: ['', handle.replace('alice', 'alcie'), users[other][0].word, 'dnaiel'] };
    });
    const outcomes = await browser.run(`
      return Promise.all(arguments[0].map(async ({ tenant, other, queries }) => {
        const html = await (await fetch('/' + tenant)).text();
        const { key } = new DOMParser().parseFromString(html, 'text/html').getElementById('message').dataset;
        return { responses: await Promise.all(queries.map(typed => findUsers({ tenant, key }, typed))),
                 elsewhere: await findUsers({ tenant: other, key }, 'ali') };
      }))`, cases);
    for (const [i, { responses, elsewhere }] of outcomes.entries()) {
      const own = users[cases[i].tenant];
      const found = responses.map(({ results, values }) => results.map((word, n) => ({ word, value: values[n] })));
      const [all, mistyped, , daniels] = found;
      assert.deepEqual(all, own);
      assert.deepEqual(mistyped, [own[0]]);
      assert.deepEqual(daniels, own.filter(user => user.word.startsWith('daniel')));
      assert.deepEqual(found.flat().filter(user => !own.some(one => isDeepStrictEqual(one, user))), []);
      assert.equal(elsewhere.code, 'search_key_forbidden');
    }
  }
});

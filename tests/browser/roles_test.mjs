// Tests what the console says of a column against what a node gives to visitors.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { after, before, test } from 'node:test';
import { startNode, stopAll } from './browser.mjs';

const { interimFields, obstacleTo, privacyOf, rolesOf, settingOf, spelledOut, visibilityOf, withRoleToggled } = await import(
  'data:text/javascript,' + encodeURIComponent(readFileSync(new URL('../../daemon/api/page/roles.js', import.meta.url), 'utf8')));

const directory = mkdtempSync(tmpdir() + '/trifecta-roles-');
const record = { sku: '101001', name: '102002', brand: '103003', cost: '104004', 'a=b': '105005', maker: { town: '106006', mail: '107007' } };
const marks = { ...record, maker: undefined, 'maker.town': record.maker.town, 'maker.mail': record.maker.mail };
const columns = Object.keys(marks).map(name => ({ name, filled: 1, examples: [marks[name] ?? '{}'] }));
let node;

before(async () => { node = 'http://' + await startNode(directory); });
after(() => {
  stopAll();
  rmSync(directory, { recursive: true });
});

test('through any clicks, the node shows the columns that are said to be seen, and no click reveals another', async () => {
  let seed = 1, changes = 0;
  const pick = list => list[(seed = seed * 48_271 % 2_147_483_647) % list.length];
  for (const start of [{ id: 'sku', text: 'name', details: ['sku', 'brand'] }, { text: 'name' },
    { id: 'sku', text: 'name', value: '*', hidden: ['cost'], search: '*' }, { id: 'sku', text: 'name', discard: ['cost'], tags: ['made=maker.town'] }]) {
    for (let fields = start, step = 0; step < 150; ++step) {
      const { name } = pick(columns), role = pick(['text', 'id', 'search', 'search', 'filter', 'number', 'rank', 'show', 'show']);
      if (obstacleTo(fields, name, role, false) || (name === 'maker' && role !== 'show')) continue;
      const earlier = fields, story = `${role} of ${name} in ${JSON.stringify(fields)}`;
      fields = withRoleToggled(fields, columns, name, role);
      const given = { ...spelledOut(settingOf(fields, false)), id: fields.id ?? fields.text };
      const preview = await (await fetch(`${node}/api/v1/collections/new/preview?fields=${encodeURIComponent(JSON.stringify(given))}`,
        { method: 'POST', body: JSON.stringify([record]) })).json();
      assert.equal(preview.items?.length, 1, story + JSON.stringify(preview));
      assert.equal(rolesOf(fields, name)[role], !rolesOf(earlier, name)[role] || (role === 'id' && !fields.id && rolesOf(fields, name).text), story);
      for (const [other, mark] of Object.entries(marks).filter(([, mark]) => mark)) {
        const isSeen = JSON.stringify(preview.items).includes(mark);
        assert.equal(visibilityOf(fields, other) !== 'none', isSeen, `${other} after ${story}`);
        if (isSeen && !other.startsWith(name)) assert.notEqual(visibilityOf(earlier, other), 'none', `${other} after ${story}`);
      }
      ++changes;
    }
  }
  assert.ok(changes > 300);
});

test('each column has a sentence on its privacy', () => {
  const fields = { id: 'sku', text: 'name', value: 'maker.town', search: ['brand'], discard: ['cost'], order: ['-sales'] };
  assert.deepEqual(['name', 'maker', 'brand', 'maker.mail', 'cost', 'sales'].map(name => privacyOf(fields, name)),
    ['Visitors see it', 'Visitors see part of it', 'Not shown, but visitors can guess it', 'Private', 'Not stored',
      'Not shown, but the order of results reveals it']);
});

test('exact tags, and the ids of stored items, cannot be changed', () => {
  const fields = { text: 'name', tags: ['team=owner', 'brand'], exact: ['team'] };
  assert.match(obstacleTo(fields, 'owner', 'filter', false), /keys may rely/);
  assert.equal(obstacleTo(fields, 'brand', 'filter', true), '');
  for (const role of ['id', 'text']) assert.match(obstacleTo(fields, 'brand', role, true), /keep their ids/);
});

test('during a replacement, whatever either side hides stays hidden, unless it is the new title', () => {
  assert.deepEqual(interimFields({ hidden: ['cost', 'title', 'mail'] }, { text: 'title', hidden: ['mail'] }).hidden, ['mail', 'cost']);
});

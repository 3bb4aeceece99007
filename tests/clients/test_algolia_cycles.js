// Usage: node test_algolia_cycles.js CYCLE HOST...
// Takes a client through all that an application does with it. The credentials are in the environment.
const assert = require("node:assert/strict");

const [cycle, ...urls] = process.argv.slice(2);
const { ALGOLIA_APP_ID: appId, ALGOLIA_ADMIN_KEY: token, SEARCH_SECRET: secret } = process.env;
const indexName = "Site Products";
const settings = {
  searchableAttributes: ["name", "unordered(brand)"],
  attributesForFaceting: ["searchable(brand)", "filterOnly(team)"],
  customRanking: ["desc(sales)"],
  unretrievableAttributes: ["cost"],
};
const sofa = { objectID: "sofa", type: "synonym", synonyms: ["sofa", "couch"] };
const products = (name, count) => Array.from({ length: count }, (_, n) =>
  ({ objectID: String(n), name: `${name} ${n}`, brand: n % 2 ? "Acme" : "Bolt", team: n % 5, sales: n, cost: 1 }));
const idsOf = ({ hits }) => hits.map((hit) => hit.objectID);
const version4Options = { hosts: urls.map((url) => ({ url })), timeouts: { connect: 30, read: 30, write: 30 } };

async function version5() {
  const { algoliasearch } = require("algoliasearch");
  const hosts = urls.map((url) => ({ url, protocol: "https", accept: "readWrite" }));
  const client = algoliasearch(appId, token, { hosts, timeouts: { connect: 30000, read: 30000, write: 30000 } });
  const done = async (task) => client.waitForTask({ indexName, taskID: (await task).taskID });
  const search = (searchParams, by = client) => by.searchSingleIndex({ indexName, searchParams });

  assert.equal(await client.indexExists({ indexName }), false);
  await Promise.all([client.saveObjects({ indexName, objects: products("Drill", 50) }),
    done(client.setSettings({ indexName, indexSettings: settings }))]);
  await done(client.saveSynonyms({ indexName, synonymHit: [sofa] }));
  await client.replaceAllObjects({ indexName, objects: products("Couch", 1500) });
  assert.deepEqual(await client.getSettings({ indexName }), settings);
  assert.deepEqual(idsOf(await search({ query: "sofa acme", hitsPerPage: 2 })), ["1499", "1497"]);
  assert.equal((await search({ query: "drill" })).nbHits, 0);

  const { objectID } = await client.saveObject({ indexName, body: { name: "Lamp" } });
  await client.partialUpdateObject({ indexName, objectID, attributesToUpdate: { cost: 2 } });
  assert.deepEqual(await client.getObject({ indexName, objectID }), { objectID, name: "Lamp", cost: 2 });
  await done(client.deleteObject({ indexName, objectID }));
  assert.deepEqual((await client.getObjects({ requests: [{ indexName, objectID }] })).results, [null]);
  await done(client.deleteBy({ indexName, deleteByParams: { filters: "team=0" } }));
  let count = 0;
  await client.browseObjects({ indexName, aggregator: ({ hits }) => { count += hits.length; } });
  assert.equal(count, 1200);
  assert.deepEqual((await client.listIndices()).items.map(({ name, entries }) => [name, entries]), [[indexName, 1200]]);

  const key = client.generateSecuredApiKey(
    { parentApiKey: secret, restrictions: { restrictIndices: [indexName], filters: "team:3" } });
  const { hits } = await search({ hitsPerPage: 1 }, algoliasearch(appId, key));
  assert.deepEqual([hits[0].objectID, hits[0].cost], ["1498", undefined]);

  await done(client.clearObjects({ indexName }));
  assert.equal((await search({})).nbHits, 0);
  await done(client.deleteIndex({ indexName }));
  assert.equal(await client.indexExists({ indexName }), false);
}

async function version4() {
  const algoliasearch = require("algoliasearch-4");
  const client = algoliasearch(appId, token, version4Options), index = client.initIndex(indexName);
  assert.equal(await index.exists(), false);
  await index.saveObjects([{ name: "Lamp" }], { autoGenerateObjectIDIfNotExist: true }).wait();
  await index.setSettings(settings).wait();
  await index.saveSynonyms([sofa], { replaceExistingSynonyms: true }).wait();
  await index.replaceAllObjects(products("Couch", 30), { safe: true });
  await client.copyIndex(indexName, "site_copy").wait();
  await client.moveIndex("site_copy", "site_moved").wait();
  const moved = client.initIndex("site_moved");
  assert.deepEqual(idsOf(await moved.search("sofa", { numericFilters: ["team=4"], hitsPerPage: 2 })), ["29", "24"]);
  assert.deepEqual((await moved.searchSynonyms("")).hits, [sofa]);
  assert.deepEqual(await moved.getObject("1", { attributesToRetrieve: ["brand"] }), { brand: "Acme", objectID: "1" });

  const key = client.generateSecuredApiKey(secret, { restrictIndices: "site_moved", facetFilters: ["brand:Bolt"] });
  assert.equal((await algoliasearch(appId, key).initIndex("site_moved").search("")).nbHits, 15);
  await index.clearObjects().wait();
  await moved.delete().wait();
  assert.deepEqual((await client.listIndices()).items.map(({ entries }) => entries), [0]);
}

// Gatsby itself is replaced by what it passes to the plugin after a build.
async function gatsby() {
  const { onPostBuild } = require("gatsby-plugin-algolia/gatsby-node");
  const fail = (message, error) => { throw error ?? new Error(message); };
  const activity = { start() {}, end() {}, setStatus() {}, panicOnBuild: fail };
  const build = (pages) => onPostBuild({
    graphql: async () => ({ data: pages.map(([id, name, brand]) => ({ id, name, brand, internal: { contentDigest: name } })) }),
    reporter: { activityTimer: () => activity, panicOnBuild: fail },
    cache: { get: async () => undefined, set() {} },
  }, {
    appId, apiKey: token, indexName, algoliasearchOptions: version4Options,
    queries: [{ query: "pages", transformer: ({ data }) => data, settings }],
  });
  const index = require("algoliasearch-4")(appId, token, version4Options).initIndex(indexName);
  await build([["1", "Drill", "Acme"], ["2", "Saw", "Acme"]]);
  assert.deepEqual((await index.search("", { facets: ["brand"] })).facets, { brand: { Acme: 2 } });
  await build([["1", "Hammer", "Acme"]]);
  assert.deepEqual((await index.search("acme")).hits.map(({ name }) => name), ["Hammer"]);
}

({ version5, version4, gatsby })[cycle]();

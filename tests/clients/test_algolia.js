// Usage: node test_algolia.js PID HOST...
// Writes concurrently, kills the node PID halfway, and prints the records that were acknowledged.
const { algoliasearch } = require("algoliasearch");

const [victim, ...hosts] = process.argv.slice(2);
const client = algoliasearch(hosts[0] + "/", "secret", {
  hosts: hosts.map((url) => ({ url, protocol: "http", accept: "readWrite" })),
});
const indexName = "Shop";
const records = {};

async function save(objects) {
  await client.saveObjects({ indexName, objects, waitForTasks: true });
  for (const object of objects) records[object.objectID] = object;
}

async function update(objects) {
  await client.partialUpdateObjects({ indexName, objects });
  for (const object of objects) Object.assign(records[object.objectID], object);
}

async function write(writer) {
  for (let round = 0; round < 10; ++round) {
    if (writer === 0 && round === 5) process.kill(Number(victim), "SIGKILL");
    const ids = Array.from({ length: 20 }, (_, n) => `${writer}-${round}-${n}`);
    await save(ids.map((objectID, sales) => ({ objectID, name: "Drill", brand: "Acme", sales })));
    await update(ids.slice(10).map((objectID) => ({ objectID, name: "Saw", brand: "Big" })));
    await update([{ objectID: "shared", [ids[0]]: true }]);

    // The last operation on an id counts.
    const [gone, back] = ids.map((id) => records[id]);
    const requests = [
      { action: "addObject", body: gone },
      { action: "deleteObject", body: gone },
      { action: "deleteObject", body: back },
      { action: "addObject", body: back },
    ];
    await client.batch({ indexName, batchWriteParams: { requests } });
    await client.deleteObjects({ indexName, objectIDs: [ids[2]] });
    delete records[ids[0]];
    delete records[ids[2]];
  }
}

save([{ objectID: "shared", name: "Lamp", brand: "Acme", sales: 1 }])
  .then(() => Promise.all([0, 1, 2, 3].map(write)))
  .then(() => console.log(JSON.stringify(records)));

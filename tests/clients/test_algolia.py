"""Algolia's own client writes to three nodes while the one that it uses is killed."""
import json
import signal
import unittest

from world import SOURCE, World

FIELDS = {"id": "objectID", "text": "name", "weight": "sales", "tags": ["brand"], "value": "*"}
HOSTS = [f"127.0.0.1:{port}" for port in (8101, 8102, 8103)]


class Algolia(World):
    def write_while_killing(self, victim):
        self.write("token", "secret\n")
        seeds = ",".join(HOSTS)
        nodes = [self.start(["trifectad", "--config", "trifectad.toml", "--data-dir", f"node{n}",
                             "--listen", host, "--seeds", seeds, "--token-file", "token"])
                 for n, host in enumerate(HOSTS)]
        hosts = HOSTS[victim:] + HOSTS[:victim]
        cli = f"trifecta --token-file token --node {hosts[1]}"
        for host in hosts:
            self.run_ok(f"trifecta --token-file token --node {host} health --wait 1m")
        self.run_ok(f"{cli} collection create shop --type items --fields '{json.dumps(FIELDS)}'")

        self.environment["NODE_PATH"] = f"{SOURCE}/build/clients/node_modules"
        acknowledged = json.loads(self.run_ok(
            f"node {SOURCE}/tests/clients/test_algolia.js {nodes[victim].pid} {' '.join(hosts)}"))
        self.assertEqual(nodes[victim].wait(), -signal.SIGKILL)

        items = [json.loads(line) for line in self.run_ok(f"{cli} -C shop dump").splitlines()]
        self.assertEqual({item["id"]: item["value"] for item in items}, acknowledged)
        for item in items:
            record = item["value"]
            self.assertEqual((item["text"], item["weight"], item["tags"]),
                             (record["name"], record["sales"], ["brand=" + record["brand"]]))

    # One of the three is also the leader of the partial updates.
    def test_no_acknowledged_write_is_lost_with_the_first_node(self):
        self.write_while_killing(0)

    def test_no_acknowledged_write_is_lost_with_the_second_node(self):
        self.write_while_killing(1)

    def test_no_acknowledged_write_is_lost_with_the_third_node(self):
        self.write_while_killing(2)


if __name__ == "__main__":
    unittest.main()

"""The client of "Failing over" in trifecta-clients(7), as it stands there, with three nodes."""
import http.server
import os
import threading
import unittest

from world import BIN, World, literals, section

CLIENT, EXAMPLE = literals(section("trifecta-clients.7", "Failing over"))
INCREMENT = ("POST", "/words", {"word": "trial", "increment": 1})


class FailingNode(http.server.BaseHTTPRequestHandler):
    """Responds with the server's `problem`, or without one closes the connection."""

    def do_POST(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.server.problem is not None:
            self.send_response(503)
            self.end_headers()
            self.wfile.write(self.server.problem)

    do_GET = do_POST

    def log_message(self, *_):
        pass


class Failover(World):
    """The node of the World is db1."""

    def configure(self):
        self.write("trifectad.toml", 'seeds = ["db1", "db2", "db3"]\n')
        for n in (2, 3):
            # Its log is named after the program.
            os.symlink(f"{BIN}/trifectad", self.path(f"db{n}"))
            self.start([self.path(f"db{n}"), "--config", "trifectad.toml", "--data-dir", f"data{n}",
                        "--listen", f"127.0.0.{n}:8000"])

    def setUp(self):
        super().setUp()
        for node in ("db1", "db2", "db3"):
            self.run_ok(f"trifecta --node {node} health --wait 1m")

    def client(self, *first_nodes):
        names = {}
        exec(CLIENT, names)
        names["NODES"][:0] = first_nodes
        return names["call"]

    def weight(self):
        return int(self.run_ok("trifecta --node db2 get --weights trial").split()[1])

    def test_a_node_is_killed(self):
        self.write("example.py", CLIENT + EXAMPLE)
        self.assertEqual(self.run_ok("/usr/bin/python3 example.py"), "['trial']\n")

        call, acknowledged, unknown = self.client(), 1, 0
        killer = threading.Thread(target=self.node.kill)
        words = [f"word{n}" for n in range(60)]
        for word in words:
            if word == "word20":
                killer.start()
            elif word == "word40":
                self.node.wait()
            self.assertIn(call("POST", "/words", {"word": word}, repeatable=True)[0], (200, 201))
            status, reply = call("GET", "/search?q=" + word)
            self.assertEqual((status, reply["results"][0]), (200, word))
            try:
                self.assertEqual(call(*INCREMENT)[0], 200)
                acknowledged += 1
            except RuntimeError:
                unknown += 1
        self.assertLessEqual(unknown, 1)
        before = self.weight()
        self.assertIn(before, range(acknowledged, acknowledged + unknown + 1))
        self.assertEqual(set(self.run_ok("trifecta --node db3 dump word").split()), set(words))

        # A new client begins with the dead node, which cannot have received the increment.
        self.assertEqual(self.client()(*INCREMENT)[1]["weight"], before + 1)

    def test_only_what_is_safe_is_repeated(self):
        server = http.server.HTTPServer(("127.0.0.1", 0), FailingNode)
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        failing = f"127.0.0.1:{server.server_port}"

        for server.problem in (None, b"<h1>A proxy's page</h1>", b'{"retryable":false}',
                               b'{"retryable":true,"outcome":"unknown"}'):
            with self.subTest(server.problem):
                self.client(failing)("POST", "/words", {"word": "trial"}, repeatable=True)
                _, reply = self.client(failing)("GET", "/search?q=tri")
                self.assertEqual(reply["results"], ["trial"])
                with self.assertRaisesRegex(RuntimeError, "unknown"):
                    self.client(failing)(*INCREMENT)
                self.assertEqual(self.weight(), 0)

        server.problem = b'{"retryable":true}'
        self.client(failing)(*INCREMENT)
        self.assertEqual(self.weight(), 1)


if __name__ == "__main__":
    unittest.main()

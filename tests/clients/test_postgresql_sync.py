"""docs/recipes/postgresql-sync.md with a real PostgreSQL.

No service manager runs here. systemd-analyze checks the units, and the test runs their command
with their environment.
"""
import configparser
import json
import os
import re
import shlex
import signal
import subprocess
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from world import PATIENCE_SECONDS, SOURCE, World

PAGE = Path(SOURCE, "docs/recipes/postgresql-sync.md").read_text(encoding="utf-8")
BLOCKS = re.findall(r"^```(\w+)\n(.*?)^```$", PAGE, re.M | re.S)


@unittest.skipIf(os.getuid() != 0, "PostgreSQL needs a user of its own")
class PostgresqlSync(World):
    def relocated(self, text):
        return text.replace("/etc/", self.path("etc/"))

    def configure(self):
        for directory in ("etc/trifecta", "etc/systemd/system"):
            os.makedirs(self.path(directory))
        self.environment["TRIFECTA_TOKEN_FILE"] = self.write("etc/trifecta/token", "a" * 64)
        self.write("etc/trifecta/scoped-tokens", "b" * 64 + " write blog\n")
        self.write("trifectad.toml", self.relocated(dict(BLOCKS)["toml"]))

    def setUp(self):
        super().setUp()
        self.start_postgresql()
        self.environment["TRIFECTA_TOKEN_FILE"] = self.path("etc/shop-sync/token")
        for kind, block in BLOCKS:
            if kind == "sh":
                commands, *calls = re.split(r"^systemctl ", self.relocated(block), flags=re.M)
                self.run_ok("set -e\n" + commands)
                for call in calls:
                    self.systemctl(call.strip())
            elif kind == "console":
                command, _, expected = block.partition("\n")
                self.assertEqual(self.run_ok(command.removeprefix("$ ")), expected)
        self.sql("INSERT INTO products SELECT 'P-' || n, 'Part ' || n, n "
                 "FROM generate_series(1, 20000) n")
        self.check_sync(0, "20,000 added, 0 changed, 2 unchanged, 0 deleted")

    def systemctl(self, call):
        if call == "reload trifectad":
            self.node.send_signal(signal.SIGHUP)
            self.run_ok(f"timeout {PATIENCE_SECONDS} "
                        "sh -c 'until trifecta collection list; do :; done'")
        elif call == "start shop-sync.service":
            self.check_sync(0, "synced")
        elif call == "daemon-reload":
            warnings = self.run_ok("systemd-analyze verify etc/systemd/system/* 2>&1")
            self.assertNotIn("shop-sync", warnings)
        else:
            self.run_ok(f"systemctl --root {self.folder} {call.replace('--now', '')}")

    def check_sync(self, status, sentence, pipe="|"):
        """Runs the service, with `pipe` between its two programs."""
        unit = configparser.ConfigParser(interpolation=None)
        text = Path(self.path("etc/systemd/system/shop-sync.service")).read_text()
        unit.read_string(text.replace("\\\n", " "))
        service = unit["Service"]
        name, _, credential = service["LoadCredential"].partition(":")
        lines = Path(service["EnvironmentFile"]).read_text().splitlines()
        lines.append(service["Environment"].replace(f"%d/{name}", credential))
        environment = {key: self.environment[key] for key in ("PATH", "TRIFECTA_CONFIG")}
        environment.update(line.partition("=")[::2] for line in lines)
        command = shlex.split(service["ExecStart"].replace("|", pipe))
        result = subprocess.run(command, env=environment, cwd="/", capture_output=True, text=True,
                                check=False, stdin=subprocess.DEVNULL)
        self.assertEqual(result.returncode, status, result.stderr)
        self.assertIn(sentence, result.stderr)

    def sql(self, statement):
        self.run_ok("psql -qc " + shlex.quote(statement))

    def dump(self, prefix=""):
        return self.run_ok("trifecta -C shop-products dump " + prefix)

    def test_no_click_is_lost_while_prices_change(self):
        done = threading.Event()

        def click():
            count = 0
            while not done.is_set():
                self.run_ok("trifecta -C shop-products increment D-1")
                count += 1
            return count

        with ThreadPoolExecutor() as pool:
            clicks = pool.submit(click)
            try:
                for row in range(1, 4):
                    self.sql("UPDATE products SET price = price + 1")
                    self.sql(f"DELETE FROM products WHERE sku = 'P-{row}'")
                    self.check_sync(0, "0 unchanged, 1 deleted")
            finally:
                done.set()
        desk = json.loads(self.dump("D-1"))
        self.assertEqual((desk["weight"], desk["value"]), (clicks.result(), {"price": 252}))
        self.check_sync(0, "0 added, 0 changed, 19,999 unchanged, 0 deleted")
        self.assertEqual(self.run_line("trifecta collection drop blog --yes")[0], 4)

    def test_a_failed_export_deletes_nothing(self):
        before = self.dump()
        for cut in ("head -n -1", "head -c -2", "head -c 20"):
            self.check_sync(2, "Nothing was", f"| {cut} |")
        self.sql("UPDATE products SET name = '' WHERE sku = 'P-1'")
        self.sql("DELETE FROM products WHERE sku = 'P-2'")
        self.check_sync(6, "nothing was deleted")
        self.sql("CREATE OR REPLACE VIEW product_items AS "
                 "SELECT sku AS id, name AS text, labels AS tags, "
                 "to_json(price < 19000 OR pg_terminate_backend(pg_backend_pid())) AS value "
                 "FROM products")
        self.check_sync(4, "terminating connection")
        self.sql("DELETE FROM products WHERE price > 5000")
        self.check_sync(4, "more than a quarter")
        self.sql("TRUNCATE products")
        self.check_sync(4, "would lose all of its")
        self.sql("ALTER ROLE shop_sync PASSWORD 'other'")
        self.check_sync(4, "authentication failed")
        self.assertEqual(self.dump(), before)


if __name__ == "__main__":
    unittest.main()

#!/usr/bin/env python3
"""Compares the steps that search_key_budget counts with CPU time, for each kind of work.

Usage: search_budget.py BIN_DIRECTORY, which has an optimized trifectad.
The exit status is 1 if a request takes more than twice its budget.
"""
import http.client
import json
import random
import re
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any, Callable

Json = dict[str, Any]
BUDGET_MS = 100
FACETS = {"facets": ["*"]}
LONG_TAGS = {"highlightPreTag": "<" + "x" * 127, "highlightPostTag": "<" + "y" * 127}


def words(count: int, values: int) -> list[str]:
    return [f"w{random.randrange(values):x}" for _ in range(count)]


# The name, the number of records, their members, and the parameters of a search.
KINDS: list[tuple[str, int, Callable[[], Json], Json]] = [
    ("facets of unique tags", 10_000, lambda: {"labels": words(16, 2**40)}, FACETS),
    ("facets of 300,000 tags", 10_000, lambda: {"labels": words(60, 300_000)}, FACETS),
    ("facets of 5,000 tags", 10_000, lambda: {"labels": words(60, 5_000)}, FACETS),
    ("facets of a page", 100, lambda: {"labels": words(60, 2**40)}, FACETS),
    ("highlights of prose", 100, lambda: {"body": " ".join(words(2_500, 4_000))}, {}),
    ("highlights of short strings", 100, lambda: {"body": ["w"] * 3_500}, {}),
    ("strings without a match", 100, lambda: {"body": ["z"] * 3_500}, {}),
    ("long highlight tags", 100, lambda: {"body": "w " * 1_000}, LONG_TAGS),
]


class Node:
    def __init__(self, programs: Path, directory: Path) -> None:
        self.secret = directory / "secret"
        self.secret.write_text("s" * 32)
        log = directory / "log"
        with log.open("w") as stream:
            self.process = subprocess.Popen(
                [programs / "trifectad", "--config=/dev/null", "--listen=127.0.0.1:0",
                 f"--data-dir={directory}/data", f"--token-file={self.secret}",
                 f"--search-key-file={self.secret}", f"--search-key-budget={BUDGET_MS}ms"],
                stderr=stream)
        while not (ready := re.search(r"ready on \S*:(\d+):", log.read_text())):
            if self.process.poll() is not None:
                sys.exit(log.read_text())
            time.sleep(0.05)
        self.port = int(ready[1])

    def call(self, method: str, path: str, body: Json, bearer: str = "") -> tuple[int, Json]:
        connection = http.client.HTTPConnection("127.0.0.1", self.port)
        connection.request(method, path, json.dumps(body),
                           {"Authorization": f"Bearer {bearer or self.secret.read_text()}"})
        response = connection.getresponse()
        return response.status, json.load(response)

    def cpu_ms(self) -> float:
        """Of the threads that serve requests, which leaves out indexing and checkpoints."""
        return sum(int((task / "schedstat").read_text().split()[0])
                   for task in Path(f"/proc/{self.process.pid}/task").iterdir()
                   if (task / "comm").read_text().startswith("http")) / 1e6


def measure(node: Node, count: int, members: Callable[[], Json],
            parameters: Json) -> tuple[float, int]:
    fields = {"id": "objectID", "text": "name", "value": "*", "tags": ["labels"]}
    node.call("PUT", "/api/v1/collections/c", {"type": "items", "fields": fields})
    writes = [{"action": "addObject", "body": {"objectID": i, "name": "w", **members()}}
              for i in range(count)]
    status, problem = node.call("POST", "/1/indexes/c/batch", {"requests": writes})
    if status != 200:
        sys.exit(f"cannot load the records: {problem}")
    key = node.call("POST", "/api/v1/collections/c/keys", {})[1]["key"]
    times = []
    for _ in range(5):
        searches = [{"indexName": "c", "query": "w", "hitsPerPage": 100, **parameters,
                     "filters": f"NOT x:{random.getrandbits(40)}"} for _ in range(16)]
        before = node.cpu_ms()
        status = node.call("POST", "/1/indexes/*/queries", {"requests": searches}, key)[0]
        times.append(node.cpu_ms() - before)
    return min(times) / BUDGET_MS, status


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    worst = 0.0
    for name, count, members, parameters in KINDS:
        with tempfile.TemporaryDirectory() as directory:
            node = Node(Path(sys.argv[1]), Path(directory))
            try:
                ratio, status = measure(node, count, members, parameters)
            finally:
                node.process.kill()
                node.process.wait()
        print(f"{name:30} {ratio:5.2f} times the budget, status {status}", flush=True)
        worst = max(worst, ratio)
    sys.exit(worst > 2)


if __name__ == "__main__":
    main()

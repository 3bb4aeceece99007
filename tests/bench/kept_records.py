#!/usr/bin/env python3
"""Measures what kept records of 1 KiB cost, beside the same fields without records.

Usage: kept_records.py BIN_DIRECTORY [ITEMS [ROUNDS]]. The directory has an optimized trifectad and
trifecta. CPU time is that of the node and the CLI together, until the node has indexed everything
and a restart has written it to base files. Disk space, without the log, and searches are measured
after that. The lean fields use a tenth of each record, and the usual ones most of it.
"""
import http.client
import json
import random
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Callable

from guarded_node import SECRET, Json, Node, anonymous_mib

LEAN: Json = {"id": "sku", "text": "name", "weight": "sales", "details": ["sku"], "tags": ["brand"]}
USUAL: Json = {**LEAN, "details": ["sku", "description"], "value": ["price", "image"]}
SEARCHES = 5_000
GENERATOR = random.Random(1)
VOCABULARY = ["".join(GENERATOR.choices("etaoinshrdlucmfwyp", k=GENERATOR.randint(3, 9)))
              for _ in range(20_000)]


def phrase(count: int) -> str:
    return " ".join(VOCABULARY[int(len(VOCABULARY) ** GENERATOR.random()) - 1]
                    for _ in range(count))


def write_catalog(path: Path, items: int) -> None:
    descriptions = [phrase(40) for _ in range(20_000)]
    with path.open("w") as stream:
        for i in range(items):
            record = {"sku": f"P{i:07}", "name": phrase(5), "brand": phrase(1), "maker": phrase(2),
                      "sales": GENERATOR.randrange(1_000), "price": GENERATOR.randrange(9_999),
                      "image": f"https://shop.example/{GENERATOR.getrandbits(96):x}.jpg",
                      "description": " ".join(GENERATOR.choices(descriptions, k=3))}
            print(json.dumps(record), file=stream)


def search(node: Node, goes_on: Callable[[int], bool], seed: int = 2) -> tuple[float, int]:
    """Returns the rate of one client, and the node's peak of anonymous memory."""
    connection = http.client.HTTPConnection("127.0.0.1", node.port)
    queries, count, peak, start = random.Random(seed), 0, 0, time.monotonic()
    while goes_on(count):
        query = "+".join(word[:queries.randint(2, 7)] for word in queries.choices(
            VOCABULARY[:2_000], k=queries.randint(1, 2)))
        connection.request("GET", f"/api/v1/collections/c/search?q={query}", None,
                           {"Authorization": f"Bearer {SECRET}"})
        response = connection.getresponse()
        if response.status != 200:
            sys.exit(response.read().decode())
        response.read()
        count += 1
        peak = max(peak, anonymous_mib(node)) if count % 200 == 0 else peak
    return count / (time.monotonic() - start), peak


def measure(programs: Path, catalog: Path, fields: Json, keeps: bool) -> dict[str, float]:
    with Node(programs) as node:
        def rederive(members: dict[str, list[str]]) -> list[str]:
            return [*node.command, "-q", "collection", "set", "c", "fields", "--rederive",
                    json.dumps({**fields, **members})]

        node.call("PUT", "/api/v1/collections/c",
                  {"type": "items", "ranking": "relevance", "records": keeps, "fields": fields})
        load = [*node.command, "-q", "-C", "c", "load", str(catalog)]
        figures = {"load": node.seconds_until_stored(lambda: subprocess.run(load, check=True))}
        figures["disk"] = sum(file.stat().st_size
                              for file in Path(node.directory.name, "data").iterdir()
                              if not file.name.startswith("log-")) / 2**20
        search(node, lambda count: count < SEARCHES // 5, 1)  # reads the files into memory
        before = node.cpu_ms()
        figures["rate"], figures["memory"] = search(node, lambda count: count < SEARCHES)
        figures["search"] = (node.cpu_ms() - before) / SEARCHES
        if keeps:
            command = rederive({"tags": ["brand", "maker"]})
            figures["rederive"] = node.seconds_until_stored(
                lambda: subprocess.run(command, check=True))
            with subprocess.Popen(rederive({"tags": ["brand"]})) as sweep:
                figures["swept rate"], figures["swept memory"] = search(
                    node, lambda _: sweep.poll() is None)
        return figures


def report(runs: list[tuple[dict[str, float], dict[str, float]]]) -> None:
    for name, own, other, side in (
            ("Search CPU, ms, with and without records", "search", "search", 1),
            ("Load CPU, s, with and without records", "load", "load", 1),
            ("Disk, MiB, with and without records", "disk", "disk", 1),
            ("CPU of deriving again and of loading, s", "rederive", "load", 0),
            ("Searches per second, during and before that", "swept rate", "rate", 0),
            ("Anonymous memory, MiB, during and before that", "swept memory", "memory", 0)):
        pairs = sorted(((run[0][own], run[side][other]) for run in runs),
                       key=lambda pair: pair[0] / pair[1])
        first, second = pairs[len(pairs) // 2]
        print(f"{name:46} {first:9.2f} {second:9.2f}  ratio {first / second:.2f}")


def main() -> None:
    if not 2 <= len(sys.argv) <= 4:
        sys.exit(__doc__)
    items, rounds = map(int, sys.argv[2:] + ["100000", "3"][len(sys.argv) - 2:])
    with tempfile.TemporaryDirectory() as directory:
        catalog = Path(directory, "catalog.ndjson")
        write_catalog(catalog, items)
        print(f"{items} records of {catalog.stat().st_size // items} bytes", flush=True)
        for name, fields in (("usual", USUAL), ("lean", LEAN)):
            print(f"With the {name} fields", flush=True)
            report([(measure(Path(sys.argv[1]), catalog, fields, True),
                     measure(Path(sys.argv[1]), catalog, fields, False)) for _ in range(rounds)])


if __name__ == "__main__":
    main()

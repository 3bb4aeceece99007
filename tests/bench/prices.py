#!/usr/bin/env python3
"""What reading prices and dates costs, and what ranges and sorts cost, beside an earlier release.

Usage: prices.py BIN_DIRECTORY --beside BIN_DIRECTORY [--items N] [--parts PART...]

Each ratio is the median of five rounds in which the two releases take turns. A load counts the CPU
time of the CLI and of the node, until the node has stopped and so stored everything.
"""
import argparse
import csv
import json
import os
import random
import statistics
import subprocess
import tempfile
import time
from pathlib import Path
from typing import Callable, Iterator

from guarded_node import SECRET, Json, Node
from results_page import ROUNDS, Row, Search, Server, data_set, ours, products

FLAGS = ["--id-field=id", "--field=name", "--tag-field=brand", "--number-field=price",
         "--number-field=added"]
ROUTE = "/api/v1/collections/c"


def plain(one: Json) -> Iterator[Json]:
    yield one | {"added": time.strftime("%F", time.gmtime(one["added"] + 9_000 * one["id"]))}


def written(one: Json) -> Iterator[Json]:
    price = f"{one['price'] * 10:,.2f} €".translate(str.maketrans(",.", ".,"))
    yield one | {"price": price, "added": time.strftime("%d.%m.%Y", time.gmtime(one["added"]))}


def with_variants(one: Json) -> Iterator[Json]:
    yield from written(one)
    yield from ({"id": one["id"], "price": f"{one['id'] % 90 + i},50 €"} for i in range(2))


def table(path: Path, count: int, rows: Callable[[Json], Iterator[Json]]) -> Path:
    with path.open("w", newline="") as file:
        writer = csv.DictWriter(file, list(next(products(1))))
        writer.writeheader()
        writer.writerows(row for one in products(count) for row in rows(one))
    return path


def load(node: Node, file: Path, *flags: str) -> int:
    """Returns the CLI's peak memory in KiB."""
    command = ["time", "-f%M", *node.command, "-q", "-C", "c", "load", *FLAGS, *flags, str(file)]
    return int(subprocess.run(command, check=True, capture_output=True).stderr.split()[-1])


def load_seconds(programs: Path, file: Path) -> float:
    before = sum(os.times()[2:4])
    with Node(programs) as node:
        load(node, file)
        node.process.terminate()
        node.process.wait()
    return sum(os.times()[2:4]) - before


def compare_loads(programs: Path, earlier: Path, directory: Path, count: int) -> None:
    files = [table(directory / f"{rows.__name__}.csv", count, rows) for rows in (plain, written)]
    rounds = [[load_seconds(earlier, files[0]), *(load_seconds(programs, one) for one in files)]
              for _ in range(ROUNDS)]
    for i, name in enumerate(["9.5 and 2026-03-01", "9,50 € and 01.03.2026"], 1):
        rate = statistics.median(one[0] / one[i] for one in rounds)
        print(f"Rate of a load of {name}, to the earlier release's of the former: {rate:.2f}")
    with Node(programs) as node:
        peaks = [load(node, table(directory / "variants.csv", size, with_variants), "--dry-run")
                 for size in (2 * count, 20 * count)]
    print(f"The CLI's memory for ten times the rows with variants: {peaks[1] / peaks[0]:.2f}")


def compare_searches(programs: Path, earlier: Path, file: Path) -> None:
    rng = random.Random(2)
    typed = [query[:end] for query in data_set("typed-titles")[:300]
             for end in range(1, len(query) + 1)]
    kinds = {"a range": ours(0.25), "a range, by weight": ours(0.25, ranking="weight"),
             "a sort": ours(sort="price"), "both": ours(0.25, sort="-added", stats="price")}
    with Node(programs) as node, Node(earlier) as other:
        for one in (node, other):
            load(one, file)
            one.restart()
        servers = [Server(one.port, one.process.pid) for one in (node, other)]
        for server in servers:
            server.await_idle()
        for name, request in kinds.items():
            rows = [Row(server, request) for server in servers]
            for turn in range(3 * ROUNDS + 1):
                searches = [Search(text, rng.random()) for text in rng.sample(typed, 500)]
                for row in rows[::-1] if turn % 2 else rows:
                    row.measure(searches)
            print(f"Rate of {name}, to the earlier release: {rows[1].ratio(rows[0]):.2f}")


def measure_costly_requests(programs: Path) -> None:
    rng = random.Random(3)
    with Node(programs, "--search-key-budget=100ms") as node:
        server = Server(node.port, node.process.pid)
        items = ({"text": f"lamp {i}",
                  "numbers": {f"n{name}": 1 for name in rng.sample(range(200), 10)}}
                 for i in range(100_000))
        server.send([("PUT", ROUTE, {"type": "items", "ranking": "weight"})])
        server.send([("POST", f"{ROUTE}/bulk", "\n".join(map(json.dumps, items)))],
                    "application/x-ndjson")
        node.restart()
        Server(node.port, node.process.pid).await_idle()

        def milliseconds(path: str, body: Json | bytes, bearer: str = SECRET) -> float:
            before = node.cpu_ms()
            status, response = node.call("POST", path, body, bearer)
            assert status in (200, 201, 422), response
            return node.cpu_ms() - before

        key = json.loads(node.call("POST", f"{ROUTE}/keys", {})[1])["key"]
        filters = {"query": "lamp", "numericFilters": [f"n{i}>0" for i in range(136, 200)]}
        print("A key's search with 64 ranges, to its budget: "
              f"{milliseconds('/1/indexes/c/query', filters, key) / 100:.2f}")

        def preview(count: int) -> float:
            lines = ["name," + ",".join(f"c{i}" for i in range(count)), "a" + ",1" * count]
            return milliseconds("/api/v1/collections/p/preview", "\n".join(lines).encode())

        def merge(count: int) -> float:
            record = {"objectID": "1", "o": {f"m{i}": 0 for i in range(count)}}
            milliseconds("/1/indexes/m", record)
            before = Server(node.port, node.process.pid).cpu_seconds()
            for value in range(20):
                milliseconds("/1/indexes/m/1/partial", {f"o.m{i}": value for i in range(count)})
            return Server(node.port, node.process.pid).cpu_seconds() - before

        print(f"A preview of 10,000 columns, to 1,000: {preview(10_000) / preview(1_000):.1f}")
        print(f"A merge of 1,000 dotted members, to 100: {merge(1_000) / merge(100):.1f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path)
    parser.add_argument("--beside", type=Path, required=True)
    parser.add_argument("--items", type=int, default=50_000)
    parts = ["loads", "searches", "costly"]
    parser.add_argument("--parts", nargs="+", choices=parts, default=parts)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as name:
        if "loads" in options.parts:
            compare_loads(options.programs, options.beside, Path(name), options.items)
        if "searches" in options.parts:
            compare_searches(options.programs, options.beside,
                             table(Path(name, "plain.csv"), options.items, plain))
    if "costly" in options.parts:
        measure_costly_requests(options.programs)


if __name__ == "__main__":
    main()

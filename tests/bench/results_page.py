#!/usr/bin/env python3
"""What totals, ranges, sorting and statistics cost, beside Meilisearch and an earlier release.

Usage: results_page.py BIN_DIRECTORY [--items N] [--meilisearch FILE] [--beside BIN_DIRECTORY]

The items have the titles of datasets.sh, three tags and three random numbers. Each row is the
server's CPU time for a page of 20 results, as the median of five rounds in which the rows take
turns. Each typed query, and each empty one, has a range of its own, and no cached page serves it.
A node caches the rows of terms, so a round begins with a plain pass that finds none of them. What
that pass costs more than the next plain one is added to each of the node's rows.
"""
import argparse
import contextlib
import http.client
import itertools
import json
import os
import random
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Callable, Iterator
from urllib.parse import urlencode

from guarded_node import SECRET, Json, Node

ROUNDS, PRICES = 5, 1_000
TAGS, NUMBERS = ["section", "brand", "color"], ["price", "rating", "added"]
SERIALS = itertools.count()
Request = tuple[str, str, Any]


def data_set(name: str, *counts: int) -> list[str]:
    path = subprocess.check_output(
        [Path(__file__).with_name("datasets.sh"), name, *map(str, counts)], text=True)
    return Path(path.strip()).read_text().splitlines()


def products(count: int) -> Iterator[Json]:
    """Beyond the titles, each gains the first word of another."""
    rng, rows = random.Random(1), [line.split("\t") for line in data_set("titles")]
    for i in range(count):
        title, _, _, tag = rows[i * 7919 % len(rows)]
        more = " " + rng.choice(rows)[0].split(":")[0] if i >= len(rows) else ""
        yield {"id": i, "name": title + more, "section": tag.partition("=")[2],
               "brand": f"b{int(rng.paretovariate(0.7)) % 500}", "color": f"c{rng.randrange(12)}",
               "price": rng.randrange(PRICES * 100) / 100, "rating": rng.randint(1, 5),
               "added": 1_600_000_000 + i}


class Server:
    def __init__(self, port: int, pid: int) -> None:
        self.port, self.pid = port, pid

    def cpu_seconds(self) -> float:
        return time.clock_gettime(~self.pid << 3 | 2)  # as clock_getcpuclockid(3) gives it

    def send(self, requests: list[Request], kind: str = "application/json") -> bytes:
        """Returns the last response."""
        connection, response = http.client.HTTPConnection("127.0.0.1", self.port), b""
        for method, path, body in requests:
            connection.request(method, path, json.dumps(body) if isinstance(body, dict) else body,
                               {"Authorization": f"Bearer {SECRET}", "Content-Type": kind})
            reply = connection.getresponse()
            response = reply.read()
            if reply.status >= 300:
                sys.exit(f"{method} {path}: {response!r}")
        return response

    def await_idle(self) -> None:
        before = -1.0
        while self.cpu_seconds() - before > 0.05:
            before = self.cpu_seconds()
            time.sleep(1.5)


def loaded_node(node: Node, lines: Path, numbers: bool) -> tuple[Server, float]:
    """Also returns the CPU time of the load, until the items are in base files and indexed."""
    fields = {"id": "id", "text": "name", "tags": TAGS} | ({"numbers": NUMBERS} if numbers else {})
    server = Server(node.port, node.process.pid)
    server.send([("PUT", "/api/v1/collections/c",
                  {"type": "items", "ranking": "relevance", "fields": fields})])
    server.send([("POST", "/api/v1/collections/c/bulk?records=true", lines.read_bytes())],
                "application/x-ndjson")
    before = sum(os.times()[2:4])
    node.restart()
    server = Server(node.port, node.process.pid)
    server.await_idle()
    return server, sum(os.times()[2:4]) - before + server.cpu_seconds()


def write_documents(meilisearch: Server, method: str, lines: Path) -> None:
    """Returns once the documents are indexed. POST replaces them, and PUT updates them."""
    meilisearch.send([(method, "/indexes/c/documents?primaryKey=id", lines.read_bytes())],
                     "application/x-ndjson")
    while json.loads(meilisearch.send([("GET", "/tasks?statuses=enqueued,processing", None)]))[
            "results"]:
        time.sleep(0.5)


@contextlib.contextmanager
def started_meilisearch(program: Path, directory: Path) -> Iterator[Server]:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    process = subprocess.Popen(
        [program.resolve(), "--no-analytics", f"--http-addr=127.0.0.1:{port}", "--log-level=OFF",
         "--http-payload-size-limit=1GB"],
        cwd=directory, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    try:
        server = Server(port, process.pid)
        server.await_idle()
        yield server
    finally:
        process.kill()
        process.wait()


@contextlib.contextmanager
def loaded_meilisearch(program: Path, lines: Path, *last_rules: str) -> Iterator[Server]:
    with started_meilisearch(program, lines.parent) as server:
        server.send([("PATCH", "/indexes/c/settings", {
            "searchableAttributes": ["name"], "filterableAttributes": TAGS + NUMBERS,
            "sortableAttributes": NUMBERS, "pagination": {"maxTotalHits": 10**7},
            "rankingRules": ["sort", "words", "typo", "proximity", "attribute", "exactness",
                             *last_rules]})])
        write_documents(server, "POST", lines)
        yield server


@dataclass
class Search:
    text: str
    low: float  # where its range begins, from 0 to 1

    def prices(self, share: float) -> tuple[float, float]:
        low = round(self.low * (1 - share) * PRICES, 2)
        return low, low + share * PRICES


def ours(share: float = 0, **more: Any) -> Callable[[Search], Request]:
    def request(search: Search) -> Request:
        parameters = {"q": search.text, "limit": 20, "not_tag": f"x={next(SERIALS)}", **more}
        if share:
            parameters["range"] = "price={}..{}".format(*search.prices(share))
        return "GET", "/api/v1/collections/c/search?" + urlencode(parameters, doseq=True), None
    return request


def algolia(search: Search) -> Request:
    return "POST", "/1/indexes/c/query", {"query": search.text, "filters": f"NOT x:{next(SERIALS)}"}


def theirs(share: float = 0, **more: Any) -> Callable[[Search], Request]:
    def request(search: Search) -> Request:
        body = {"q": search.text, "attributesToHighlight": ["name"], **more}
        if share:
            body["filter"] = "price {} TO {}".format(*search.prices(share))
        return "POST", "/indexes/c/search", body
    return request


@dataclass
class Row:
    server: Server
    request: Callable[[Search], Request]
    micros: list[float] = field(default_factory=list)

    def measure(self, searches: list[Search]) -> None:
        requests = [self.request(one) for one in searches]
        before = self.server.cpu_seconds()
        self.server.send(requests)
        self.micros.append((self.server.cpu_seconds() - before) * 1e6 / len(requests))

    def median(self) -> float:
        return statistics.median(self.micros[1:])  # the first round warms up

    def ratio(self, other: "Row") -> float:
        return statistics.median(a / b for a, b in zip(self.micros[1:], other.micros[1:]))


# Our request, Meilisearch's, and the row that it is compared with.
KINDS: dict[str, tuple[Callable[[Search], Request], Callable[[Search], Request] | None, str]] = {
    "plain": (ours(), theirs(), "earlier plain"),
    "Algolia's route": (algolia, theirs(page=1), "earlier Algolia's route"),
    "a range that 25% pass": (ours(0.25), theirs(0.25), "plain"),
    "a range that 1% pass": (ours(0.01), theirs(0.01), "plain"),
    "one facet": (ours(facet="section"), None, "earlier one facet"),
    "sort": (ours(sort="price"), theirs(sort=["price:asc"], page=1), "one facet"),
    "sort, newest first": (ours(sort="-added"), theirs(sort=["added:desc"], page=1), "one facet"),
    "three facets": (ours(facet=TAGS), None, "earlier three facets"),
    "all at once": (ours(0.25, sort="price", facet=TAGS, stats="price"),
                    theirs(0.25, sort=["price:asc"], facets=[*TAGS, "price"], page=1),
                    "three facets"),
}


def compare(title: str, rounds: list[list[Search]], node: Server, earlier: Server | None,
            peer: Server | None) -> None:
    rows = {}
    for name, (own, other, base) in KINDS.items():
        rows[name] = Row(node, own)
        if earlier and base.startswith("earlier"):
            rows[base] = Row(earlier, own)
        if peer and other:
            rows["Meilisearch " + name] = Row(peer, other)
    for turn, searches in enumerate(rounds):
        uncached = {}
        for server in filter(None, (node, earlier)):
            passes = Row(server, ours())
            passes.measure(searches)
            passes.measure(searches)
            uncached[server] = max(0, passes.micros[0] - passes.micros[1])
        for i, row in enumerate(random.Random(turn).sample(list(rows.values()), len(rows))):
            # No row finds the ranges of another in a cache.
            row.measure([Search(one.text, (one.low + i / 97) % 1) for one in searches])
            row.micros[-1] += uncached.get(row.server, 0)
    print(f"\n| {title} | CPU, us | Ratio | To | Meilisearch / ours |\n|---|---:|---:|---|---:|")
    for name, (_, _, base) in KINDS.items():
        ratio = f"{rows[name].ratio(rows[base]):.2f} | {base}" if base in rows else "- | -"
        lead = rows.get("Meilisearch " + name)
        print(f"| {name} | {rows[name].median():,.0f} | {ratio} | "
              f"{f'{lead.ratio(rows[name]):.1f}' if lead else '-'} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path)
    parser.add_argument("--items", type=int, default=50_000)
    parser.add_argument("--searches", type=int, default=300, help="keystrokes in each round")
    parser.add_argument("--meilisearch", type=Path)
    parser.add_argument("--beside", type=Path)
    options = parser.parse_args()
    with contextlib.ExitStack() as stack:
        lines = Path(stack.enter_context(tempfile.TemporaryDirectory()), "products.ndjson")
        lines.write_text("".join(json.dumps(one) + "\n" for one in products(options.items)))
        nodes = [stack.enter_context(Node(programs))
                 for programs in (options.programs, options.beside) if programs]
        node, seconds = loaded_node(nodes[0], lines, True)
        earlier = peer = None
        if options.beside:
            earlier, before = loaded_node(nodes[1], lines, False)
            print("A load with three numbers / the earlier release without: "
                  f"{seconds / before:.2f}")
        if options.meilisearch:
            peer = stack.enter_context(loaded_meilisearch(options.meilisearch, lines))

        for one in nodes:
            one.read_files()
        rng, size = random.Random(2), options.searches
        typed = [(query[:end], low) for query in data_set("typed-titles")[:size]
                 for low in [rng.random()] for end in range(1, len(query) + 1)]
        empty = [("", rng.random()) for _ in range(size * (ROUNDS + 1))]
        for title, pairs, count in (("Keystrokes", typed, size), ("Empty query", empty, size // 5)):
            searches = [Search(*one) for one in pairs]
            compare(f"{title}, {options.items:,} items",
                    [searches[i * count:(i + 1) * count] for i in range(ROUNDS + 1)],
                    node, earlier, peer)
        # The memtable then supersedes rows all over the index.
        changes = [json.dumps(one) + "\n"
                   for one in products(options.items) if one["id"] % 200 == 0]
        for server in filter(None, (node, earlier)):
            server.send([("POST", "/api/v1/collections/c/bulk?records=true", "".join(changes))],
                        "application/x-ndjson")
            server.await_idle()
        searches = [Search(*one) for one in typed]
        compare("Keystrokes after writes of 0.5% of the items",
                [searches[i * size:(i + 1) * size] for i in range(ROUNDS + 1)], node, earlier, None)


if __name__ == "__main__":
    main()

#!/usr/bin/env -S python3 -B
"""What exact sets, groups, undeclared numbers and long filters cost, beside an earlier release.

Usage: counted_searches.py BIN_DIRECTORY --beside BIN_DIRECTORY [--items N] [--parts PART...]

Each figure is a ratio of the server's CPU time, as the median of rounds in which the two sides take
turns. No cached page serves a search. A load lasts until its items are in base files and indexed.
"""
import argparse
import contextlib
import itertools
import json
import os
import random
import statistics
import tempfile
from functools import partial
from pathlib import Path
from typing import Callable

from guarded_node import SECRET, Json, Node
from results_page import (ROUNDS, SERIALS, TAGS, Request, Row, Search, Server, data_set,
                          loaded_node, ours, products)

INDEX = "/1/indexes/c"
VARIANTS = 4


def keystrokes(misspelled: bool) -> list[str]:
    """A misspelled query has two letters swapped, and only its keystrokes after those count."""
    rng, typed = random.Random(2), []
    for query in data_set("typed-titles")[:1_000]:
        at = rng.randint(1, 4) if misspelled else -1
        if misspelled:
            query = query[:at] + query[at:at + 2][::-1] + query[at + 2:]
        typed += [query[:end] for end in range(at + 2, len(query) + 1)]
    return typed


def ratio(first: Row, second: Row, texts: list[str], count: int) -> float:
    rng = random.Random(3)
    for turn in range(3 * ROUNDS + 1):
        searches = [Search(text, rng.random()) for text in rng.choices(texts, k=count)]
        for row in (second, first) if turn % 2 else (first, second):
            row.measure(searches)
    return first.ratio(second)


def query(parameters: Callable[[], Json]) -> Callable[[Search], Request]:
    return lambda search: ("POST", f"{INDEX}/query", {
        "query": search.text, "filters": f"NOT x:{next(SERIALS)}", **parameters()})


def loaded_index(node: Node, count: int) -> tuple[Server, float]:
    """The records have five numbers that no setting names. Also returns the load's CPU time."""
    server = Server(node.port, node.process.pid)
    server.send([("PUT", f"{INDEX}/settings", {
        "searchableAttributes": ["name"], "attributesForFaceting": TAGS,
        "attributeForDistinct": "model"})])
    records = ({"action": "addObject", "body": one | {
        "objectID": one["id"], "model": f"m{one['id'] // VARIANTS}", "stock": one["id"] % 50,
        "name": f"{name} {one['color']}"}} for one, name in with_names_of_models(count))
    while batch := list(itertools.islice(records, 5_000)):
        server.send([("POST", f"{INDEX}/batch", {"requests": batch})])
    before = sum(os.times()[2:4])
    node.restart()
    server = Server(node.port, node.process.pid)
    server.await_idle()
    return server, sum(os.times()[2:4]) - before + server.cpu_seconds()


def with_names_of_models(count: int) -> "zip[tuple[Json, str]]":
    return zip(products(count), (one["name"] for one in products(count) for _ in range(VARIANTS)))


def compare_loads(options: argparse.Namespace, lines: Path) -> None:
    loads: dict[str, Callable[[Node], float]] = {
        "A load of small items": lambda node: loaded_node(node, lines, True)[1],
        "A load with five undeclared numbers": lambda node: loaded_index(node, options.items)[1]}
    for name, load in loads.items():
        ratios = []
        for turn in range(options.load_rounds):
            with Node(options.programs) as node, Node(options.beside) as other:
                seconds = {one: load(one) for one in ((other, node) if turn % 2 else (node, other))}
                ratios.append(seconds[node] / seconds[other])
        print(f"{name}: {statistics.median(ratios):.2f} "
              f"({' '.join(f'{one:.2f}' for one in ratios)})", flush=True)


def compare_searches(options: argparse.Namespace, lines: Path) -> None:
    kinds = {"A drop-down": (ours(), False), "A misspelled drop-down": (ours(), True),
             "A total": (ours(total="true"), False),
             "Facets and statistics": (ours(facet=TAGS, stats="price"), False),
             "A sort": (ours(sort="price"), False),
             "Facets in a range": (ours(0.25, facet=TAGS), False),
             "Misspelled facets in a range": (ours(0.25, facet=TAGS), True),
             "A misspelled sort in a range of 1%": (ours(0.01, sort="price"), True)}
    with Node(options.programs) as node, Node(options.beside) as other:
        servers = [loaded_node(one, lines, True)[0] for one in (node, other)]
        for name, (request, misspelled) in kinds.items():
            node.read_files()
            other.read_files()
            new, old = (Row(server, request) for server in servers)
            print(f"{name}: {ratio(new, old, keystrokes(misspelled), options.searches):.2f}",
                  flush=True)


def milliseconds(node: Node, body: Json, bearer: str) -> tuple[int, float]:
    before = node.cpu_ms()
    status, _ = node.call("POST", f"{INDEX}/query", body, bearer)
    return status, node.cpu_ms() - before


def compare_indexes(options: argparse.Namespace) -> None:
    rng, typed = random.Random(4), keystrokes(False)
    filters: dict[str, Callable[[int], str]] = {
        "tags": lambda i: f"brand:b{i}", "ids": lambda i: f"objectID:{i}",
        "numbers": lambda i: f"id={i}"}

    def any_of(form: Callable[[int], str], count: int) -> Json:
        return {"filters": " OR ".join(map(form, rng.sample(range(2 * count), count)))}

    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(Node(programs, "--search-key-budget=100ms"))
                 for programs in (options.programs, options.beside)]
        servers = [loaded_index(node, options.items)[0] for node in nodes]
        for node in nodes:
            node.read_files()
        kinds: dict[str, Json] = {"": {}, " and facets": {"facets": TAGS}}
        for name, more in kinds.items():
            new, old = (Row(server, query(lambda: {"distinct": 1, **more})) for server in servers)
            print(f"Algolia's distinct{name}: {ratio(new, old, typed, options.searches):.2f}",
                  flush=True)
        key = json.loads(nodes[0].call("POST", "/api/v1/collections/c/keys", {})[1])["key"]
        for name, form in filters.items():
            many, few = (Row(servers[0], query(partial(any_of, form, count)))
                         for count in (1_000, 32))
            refused = milliseconds(nodes[0], any_of(form, 40_000), SECRET)
            assert refused[0] == 400, refused
            costliest = max(milliseconds(nodes[0], any_of(form, 1_000) | {
                "query": text, "facets": TAGS, "distinct": 1, "hitsPerPage": 100}, key)[1]
                for text in ["", "a", "the of", *rng.sample(keystrokes(True), 50)])
            print(f"1,000 {name} in a filter, to 32: "
                  f"{ratio(many, few, typed, options.searches // 5):.1f}; "
                  f"a key's costliest, to its budget: {costliest / 100:.2f}; "
                  f"40,000 are refused in {refused[1]:.0f} ms", flush=True)


def compare_batches(options: argparse.Namespace) -> None:
    """The indexes are small and have different settings, so that the cost of settings shows."""
    def searches(*indexes: str) -> Callable[[Search], Request]:
        return lambda search: ("POST", "/1/indexes/*/queries", {"requests": [
            {"indexName": index, "query": search.text, "filters": f"NOT x:{next(SERIALS)}"}
            for index in indexes]})

    records = [{"action": "addObject", "body": one | {"objectID": one["id"]}}
               for one in products(200)]
    for name, programs in (("", options.programs), (", earlier release", options.beside)):
        with Node(programs) as node:
            server = Server(node.port, node.process.pid)
            for index, tags in (("a", TAGS), ("b", TAGS[::-1])):
                server.send([("PUT", f"/1/indexes/{index}/settings", {
                    "searchableAttributes": ["name"], "attributesForFaceting": tags,
                    "unretrievableAttributes": ["added"]}),
                    ("POST", f"/1/indexes/{index}/batch", {"requests": records})])
            server.await_idle()
            two, one = Row(server, searches("a", "b")), Row(server, searches("a", "a"))
            print(f"Two searches of two indexes, to two of one{name}: "
                  f"{ratio(two, one, keystrokes(False), 5 * options.searches):.2f}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path)
    parser.add_argument("--beside", type=Path, required=True)
    parser.add_argument("--items", type=int, default=50_000)
    parser.add_argument("--searches", type=int, default=300, help="keystrokes in each round")
    parser.add_argument("--load-rounds", type=int, default=ROUNDS)
    parts = ["loads", "searches", "indexes", "batches"]
    parser.add_argument("--parts", nargs="+", choices=parts, default=parts)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory:
        lines = Path(directory, "products.ndjson")
        lines.write_text("".join(json.dumps(one) + "\n" for one in products(options.items)))
        if "loads" in options.parts:
            compare_loads(options, lines)
        if "searches" in options.parts:
            compare_searches(options, lines)
    if "indexes" in options.parts:
        compare_indexes(options)
    if "batches" in options.parts:
        compare_batches(options)


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""Compares the steps that search_key_budget counts with CPU time, for each kind of work.

Usage: search_budget.py BIN_DIRECTORY BOOKS [--beside BIN_DIRECTORY] [--only TEXT]

BIN_DIRECTORY has an optimized trifectad. BOOKS is a gzipped file of items whose texts are book
titles, one JSON object a line. --beside measures another release in the same run. --only selects
the rows whose names have the text. The exit status is 1 if the first release misses a target.
"""
import argparse
import contextlib
import gzip
import json
import math
import random
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Callable, Iterator

from guarded_node import FACETS, LONG_TAGS, Json, Node, batch, cpu_seconds, searches, words

BUDGET_MS, MEMORY_MIB = 100, 256
Load = Callable[[Node], None]


@dataclass
class Data:
    name: str
    load: Load
    costly: dict[str, Json]  # the parameters of searches, 16 of which form a request
    budget_ms: int = BUDGET_MS


def must(node: Node, method: str, path: str, body: Json | None) -> bytes:
    status, response = node.call(method, path, body)
    if status >= 300:
        sys.exit(f"{method} {path}: {response!r}")
    return response


def records(count: int, members: Callable[[int], Json], hidden: int = 0,
            settings: Json | None = None) -> Load:
    """The first hidden path is in the records of `product`, and the others only look alike."""
    def load(node: Node) -> None:
        fields: Json = {"id": "objectID", "text": "name", "value": "*", "tags": ["labels"]}
        if hidden:
            fields["hidden"] = [f"variants.cost{i or ''}" for i in range(hidden)]
        must(node, "PUT", "/api/v1/collections/c",
             {"type": "items", "ranking": "weight", "fields": fields})
        if settings:
            must(node, "PUT", "/1/indexes/c/settings", settings)
        for first in range(0, count, 100):
            numbers = range(first, min(first + 100, count))
            must(node, "POST", "/1/indexes/c/batch",
                 batch([{"objectID": i, **members(i)} for i in numbers]))
    return load


def product(number: int) -> Json:
    """About 10 KB."""
    return {"variants": [{"sku": f"s{number}-{i}", "color": "red", "size": i, "price": 9, "cost": 7}
                         for i in range(150)], "kind": number % 2}


def titles(books: list[Json], count: int) -> Load:
    """Beyond the books, a title is the beginning of one and the end of another."""
    chance = random.Random(1)
    items = books[:count]
    while len(items) < count:
        first, second = (chance.choice(books)["text"].split() for _ in range(2))
        items.append({"id": f"m{len(items)}", "weight": chance.randrange(10_000),
                      "text": " ".join(first[:len(first) // 2 + 1] + second[len(second) // 2:])})

    def load(node: Node) -> None:
        must(node, "PUT", "/api/v1/collections/c", {"type": "items", "ranking": "relevance"})
        done = subprocess.run([*node.command, "-C", "c", "load", "--items"], text=True,
                              input="".join(json.dumps(item) + "\n" for item in items),
                              capture_output=True)
        if done.returncode != 0:
            sys.exit(f"cannot load the titles: {done.stderr}")
    return load


def all_data(books: list[Json]) -> list[Data]:
    def repeated(text: str) -> Json:
        return {"query": (text * 1_000)[:1_000], "hitsPerPage": 20}

    def lists(paths: list[str]) -> Json:
        return {f"attributesTo{verb}": paths for verb in ("Retrieve", "Highlight", "Snippet")}

    terms = {
        "`1` 500 times": repeated("1 "),
        "`1` 16 times": {"query": "1 " * 16},
        "`a` 500 times": repeated("a "),
        "`the` 250 times": repeated("the "),
        "`the 1` 166 times": repeated("the 1 "),
        "five words in turn": repeated("the of a s 1 "),
        "`harry potter` 76 times": repeated("harry potter "),
        "12 letters": {"query": "t h e a s o f 1 2 m b c"},
        "`1` 500 times, with facets": {**repeated("1 "), **FACETS},
    }
    last = {"page": 99, "hitsPerPage": 1}
    veiled: dict[str, dict[str, Any]] = {
        "the last page": last, "100 hits": {"attributesToHighlight": []}}
    filters = {"facetFilters": [[f"labels:w{i:x}" for i in range(31)]],
               "optionalFilters": [f"labels:w{i + 32:x}" for i in range(32)]}
    prose = {"name": "w", "body": " ".join(words(2_500, 4_000))}
    return [
        Data("10,000 titles", titles(books, 10_000), terms),
        Data("10,000 titles, 1 s", titles(books, 10_000), dict([*terms.items()][:1]), 1_000),
        Data("300,000 titles, 1 s", titles(books, 300_000), terms, 1_000),
        Data("3 hidden paths", records(200, product, 3), veiled),
        Data("30 hidden paths", records(200, product, 30), veiled),
        Data("products", records(200, product), {
            "`variants.none`": lists(["variants.none"]),
            "70 attributes": lists([f"variants.c{i}" for i in range(70)]),
            "the last page": last}),
        Data("products", records(1_200, product, 0, {"attributeForDistinct": "kind"}),
             {"distinct": {"distinct": 1}, "distinct, no query": {"distinct": 1, "query": ""}}),
        Data("products", records(1_200, product, 0, {"attributeForDistinct": "variants.none"}),
             {"distinct by a path": {"distinct": 1}}),
        Data("products, 1 s", records(1_200, product, 0, {"attributeForDistinct": "kind"}),
             {"distinct": {"distinct": 1}}, 1_000),
        Data("unique tags", records(10_000, lambda _: {"labels": words(16, 2**40)}),
             {"facets": FACETS}),
        Data("300,000 tags", records(10_000, lambda _: {"labels": words(60, 300_000)}),
             {"facets": FACETS}),
        Data("5,000 tags", records(10_000, lambda _: {"labels": words(60, 5_000)}),
             {"facets": FACETS, "64 filters": {**filters, **last}}),
        Data("30 hidden paths", records(1_000, lambda _: {"labels": words(60, 5_000)}, 30),
             {"facets and tags": {**FACETS, "maxValuesPerFacet": 1_000}}),
        Data("a page of tags", records(100, lambda _: {"labels": words(60, 2**40)}),
             {"facets": FACETS}),
        Data("prose", records(100, lambda _: prose),
             {"highlights": {}, "highlights of 500 terms": repeated("w ")}),
        Data("short strings", records(100, lambda _: {"body": ["w"] * 3_500}),
             {"highlights": {}, "highlights of 500 terms": repeated("w ")}),
        Data("other strings", records(100, lambda _: {"body": ["z"] * 3_500}), {"highlights": {}}),
        Data("numbers", records(100, lambda _: {"variants": [1] * 7_000}, 1),
             {"`variants.none`": lists(["variants.none"])}),
        Data("one word", records(100, lambda _: {"body": "w " * 1_000}),
             {"long highlight tags": LONG_TAGS}),
    ]


def await_idle(node: Node) -> None:
    """Waits for its indexing and its merges."""
    before = -1.0
    while (now := cpu_seconds(node.process.pid)) > before + 0.015:
        before = now
        time.sleep(1)


@contextlib.contextmanager
def loaded(releases: list[Path], load: Load, budget_ms: int) -> Iterator[list[tuple[Node, str]]]:
    """Gives a node of each release, and its search key."""
    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(Node(programs, f"--search-key-budget={budget_ms}ms"))
                 for programs in releases]
        for node in nodes:
            random.seed(1)
            load(node)
            node.flags += (f"--memory-limit={MEMORY_MIB}MiB",)
            node.restart()
        for node in nodes:
            await_idle(node)
            Path(f"/proc/{node.process.pid}/clear_refs").write_text("5")  # resets its peak memory
        yield [(node, json.loads(must(node, "POST", "/api/v1/collections/c/keys", {}))["key"])
               for node in nodes]


def cpu_ms(node: Node, key: str, count: int, parameters: Json) -> tuple[float, int]:
    before = node.cpu_ms()
    status = node.call("POST", "/1/indexes/*/queries", searches(count, parameters), key)[0]
    return node.cpu_ms() - before, status


def report(name: str, cells: list[str], is_met: bool) -> bool:
    print(f"{name:52}", *(f"{cell:28}" for cell in cells), "" if is_met else "MISSED", flush=True)
    return is_met


def check_budgets(releases: list[Path], data: Data, only: str) -> Iterator[bool]:
    rows = {f"{data.name}: {name}": one for name, one in data.costly.items()}
    rows = {name: one for name, one in rows.items() if only in name}
    if not rows:
        return
    with loaded(releases, data.load, data.budget_ms) as nodes:
        for name, parameters in rows.items():
            tries = 3 if data.budget_ms == BUDGET_MS else 1
            results = [(*min(cpu_ms(node, key, 16, parameters) for _ in range(tries)),
                        node.peak_mib()) for node, key in nodes]
            cells = [f"{ms / data.budget_ms:5.2f} budgets, {status}, {mib} MiB"
                     for ms, status, mib in results]
            ms, status, mib = results[0]
            yield report(name, cells, ms <= 2 * data.budget_ms and mib <= MEMORY_MIB
                         and status in (200, 422))


def page_ms(nodes: list[tuple[Node, str]], pages: list[Json], rounds: int) -> list[list[float]]:
    """For each node, the least CPU time of each page. The nodes take turns in a random order."""
    times = [[math.inf] * len(pages) for _ in nodes]
    for _ in range(rounds):
        for i, page in enumerate(pages):
            for n in random.sample(range(len(nodes)), len(nodes)):
                times[n][i] = min(times[n][i], cpu_ms(*nodes[n], 1, {"hitsPerPage": 20, **page})[0])
    return times


def ordinary_queries(books: list[Json]) -> list[str]:
    """Beginnings of titles. Every other one lacks a letter."""
    chance = random.Random(1)
    queries = [book["text"][:chance.randint(3, 40)] for book in chance.sample(books, 200)]
    return [one[:len(one) // 2] + one[len(one) // 2 + i % 2:] for i, one in enumerate(queries)]


def check_pages(releases: list[Path], books: list[Json], only: str) -> Iterator[bool]:
    for count in (10_000, 300_000):
        with_zq = f"{count:,} titles: a page of `the` 8 times and `zq`"
        ordinary = f"{count:,} titles: pages of 200 ordinary queries"
        if only not in with_zq and only not in ordinary:
            continue
        queries = ["the " * 8 + "zq", *ordinary_queries(books)]
        with loaded(releases, titles(books, count), 1_000) as nodes:
            times = page_ms(nodes, [{"query": one} for one in queries], 9)
        yield report(with_zq, [f"{ms[0]:5.2f} ms" for ms in times], times[0][0] <= 3)
        sums = [sum(ms[1:]) for ms in times]
        yield report(ordinary, [f"{ms:5.1f} ms" for ms in sums], 0.95 * sums[0] <= min(sums))
    if only in (name := "one page: 30 hidden paths, and none"):
        with loaded(releases, records(200, product), 1_000) as nodes, \
                loaded(releases, records(200, product, 30), 1_000) as hiding:
            times = page_ms(nodes + hiding, [{}], 41)
        plain, veiled = times[:len(nodes)], times[len(nodes):]
        cells = [f"{more:5.2f} and {ms:.2f} ms" for (ms,), (more,) in zip(plain, veiled)]
        yield report(name, cells, veiled[0][0] <= 2 * plain[0][0])


def main() -> None:
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("programs", type=Path)
    parser.add_argument("books", type=Path)
    parser.add_argument("--beside", type=Path, action="append", default=[])
    parser.add_argument("--only", default="")
    options = parser.parse_args()
    releases = [options.programs, *options.beside]
    with gzip.open(options.books, "rt") as lines:
        books = [json.loads(line) for line in lines]
    met = list(check_pages(releases, books, options.only))
    for data in all_data(books):
        met += check_budgets(releases, data, options.only)
    sys.exit(not all(met))


if __name__ == "__main__":
    main()

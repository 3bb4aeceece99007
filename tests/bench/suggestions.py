#!/usr/bin/env python3
"""The quality and the cost of suggestions on a log of queries.

Usage: suggestions.py BIN_DIRECTORY LOG [--sample N] [--sizes N...]

LOG has a query on each line, oldest first. Its first four fifths are loaded with their counts.
Queries from the rest are cut at a random place, and MRR is the mean reciprocal rank of the whole
query among ten results. The next two columns take those that were also loaded, and give the share
that is found by a beginning with one typo, and by up to eight characters from the second word on.
A time is the node's CPU time per request, as in prefixes.py.

--sizes also measures logs of so many distinct queries, each of which joins the beginning of one
query to the end of another.
"""
import argparse
import bisect
import heapq
import json
import random
import statistics
import string
import subprocess
from collections import Counter
from pathlib import Path
from typing import Callable
from urllib.parse import urlencode

from guarded_node import Node
from prefixes import REQUESTS, ROUNDS, report
from results_page import Server

COLLECTION = "/api/v1/collections/queries"
SUGGEST, RELEVANCE = "suggest?", "search?ranking=relevance&"
Trial = tuple[str, str]  # what is typed, and what is meant


def loaded(programs: Path, counts: Counter[str]) -> Node:
    node = Node(programs)
    lines = (json.dumps({"id": query, "text": query, "weight": count})
             for query, count in counts.items())
    subprocess.run([*node.command, "-q", "-C", "queries", "load", "--items"], check=True,
                   input="\n".join(lines).encode())
    node.restart()
    Server(node.port, node.process.pid).await_idle()
    return node


def target(route: str, typed: str) -> str:
    return f"{COLLECTION}/{route}{urlencode({'q': typed})}"


def cut(rng: random.Random, query: str) -> str:
    return query[:rng.randint(1, max(1, len(query) - 1))]


def with_typo(rng: random.Random, query: str) -> str:
    """A beginning of at least six characters, with one edit after the first."""
    typed = query[:rng.randint(6, len(query))]
    at, letter = rng.randrange(1, len(typed) - 1), rng.choice(string.ascii_lowercase)
    head, one, other, rest = typed[:at], typed[at], typed[at + 1], typed[at + 2:]
    return head + rng.choice([other, letter + other, letter + one + other, other + one]) + rest


def print_quality(name: str, complete: Callable[[str], list[str]],
                  columns: list[list[Trial]]) -> float:
    def rank(typed: str, meant: str) -> float:
        found = complete(typed)
        return 1 / (1 + found.index(meant)) if meant in found else 0

    ranks = [[rank(*trial) for trial in trials] for trials in columns]
    mean = statistics.fmean(ranks[0])
    shares = "".join(f"{statistics.fmean(map(bool, some)):8.0%}" for some in ranks[1:])
    print(f"  {name:44}{mean:7.3f}{shares}", flush=True)
    return mean


def measure_quality(node: Node, counts: Counter[str], later: list[str], sample: int) -> None:
    rng, known = random.Random(1), sorted(counts)
    repeated = [query for query in later if query in counts]
    columns = [
        [(cut(rng, query), query) for query in rng.choices(later, k=sample)],
        [(with_typo(rng, query), query)
         for query in rng.choices([one for one in repeated if len(one) >= 6], k=sample // 4)],
        [(query.partition(" ")[2][:8], query)
         for query in rng.choices([one for one in repeated if " " in one], k=sample // 4)]]

    def most_popular(typed: str) -> list[str]:
        begin, end = (bisect.bisect_left(known, typed + last) for last in ("", "\U0010ffff"))
        return heapq.nlargest(10, known[begin:end], key=counts.__getitem__)

    def served(route: str) -> Callable[[str], list[str]]:
        server = Server(node.port, node.process.pid)
        return lambda typed: list(json.loads(
            server.send([("GET", target(route, typed), None)]))["results"])

    print(f"  {'':44}    MRR    Typo  Middle")
    baseline = print_quality("the most popular completions", most_popular, columns)
    print_quality("a search by relevance", served(RELEVANCE), columns)
    ratio = print_quality("suggest", served(SUGGEST), columns) / baseline
    print(f"  {'its MRR, to the most popular completions':44}{ratio:7.2f}")
    node.call("PATCH", COLLECTION, {"min_weight": 2})
    print_quality("suggest with min_weight 2", served(SUGGEST), columns)
    node.call("PATCH", COLLECTION, {"min_weight": 0})


def measure_cost(node: Node, later: list[str]) -> None:
    rng = random.Random(1)
    typed = [cut(rng, query) for query in rng.choices(later, k=ROUNDS * REQUESTS)]
    report({name: (node, [target(route, one) for one in typed])
            for name, route in [("a search by relevance", RELEVANCE), ("suggest", SUGGEST)]})


def grown(counts: Counter[str], size: int) -> Counter[str]:
    rng, more = random.Random(1), Counter(counts)
    past = [query.split() for query in counts.elements()]
    while len(more) < size:
        first, second = rng.choices(past, k=2)
        words = first[:rng.randint(1, len(first))] + second[rng.randrange(len(second)):]
        more[" ".join(words)] += 1
    return more


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path)
    parser.add_argument("log", type=Path)
    parser.add_argument("--sample", type=int, default=4_000)
    parser.add_argument("--sizes", type=int, nargs="*", default=[])
    options = parser.parse_args()
    lines = (" ".join(line.lower().split()) for line in options.log.read_text().splitlines())
    queries = [line for line in lines if 0 < len(line.encode()) <= 120 and line.isprintable()]
    split = len(queries) * 4 // 5
    counts, later = Counter(queries[:split]), queries[split:]
    print(f"{len(counts):,} distinct queries")
    with loaded(options.programs, counts) as node:
        measure_quality(node, counts, later, options.sample)
        measure_cost(node, later)
    for size in options.sizes:
        print(f"{size:,} distinct queries")
        with loaded(options.programs, grown(counts, size)) as node:
            measure_cost(node, later)


if __name__ == "__main__":
    main()

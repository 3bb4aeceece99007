#!/usr/bin/env python3
"""Compares the steps that search_key_budget counts with CPU time, for each kind of work.

Usage: search_budget.py BIN_DIRECTORY, which has an optimized trifectad.
The exit status is 1 if a request takes more than twice its budget.
"""
import sys
from pathlib import Path
from typing import Callable

from guarded_node import FACETS, LONG_TAGS, Json, Node, searches, words

BUDGET_MS = 100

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


def measure(node: Node, count: int, members: Callable[[], Json],
            parameters: Json) -> tuple[float, int]:
    key = node.load("c", [members() for _ in range(count)])
    times = []
    for _ in range(5):
        before = node.cpu_ms()
        status = node.call("POST", "/1/indexes/*/queries", searches(16, parameters), key)[0]
        times.append(node.cpu_ms() - before)
    return min(times) / BUDGET_MS, status


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    worst = 0.0
    for name, count, members, parameters in KINDS:
        with Node(Path(sys.argv[1]), f"--search-key-budget={BUDGET_MS}ms") as node:
            ratio, status = measure(node, count, members, parameters)
        print(f"{name:30} {ratio:5.2f} times the budget, status {status}", flush=True)
        worst = max(worst, ratio)
    sys.exit(worst > 2)


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""Measures the peak memory of nodes with a limit of 256 MiB under crowds of large requests.

Usage: request_memory.py BIN_DIRECTORY, which has an optimized trifectad and trifecta.
The exit status is 1 if a node exceeds its limit, or an ordinary search fails meanwhile.
"""
import contextlib
import json
import subprocess
import sys
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Callable

from guarded_node import FACETS, LONG_TAGS, Json, Node, batch, searches, words

LIMIT_MIB = 256
Request = Callable[[Node, str], int]


def prose(count: int) -> list[Json]:
    return [{"body": " ".join(words(3_000, 4_000))} for _ in range(count)]


def queries(count: int, parameters: Json) -> Request:
    return lambda node, key: node.call(
        "POST", "/1/indexes/*/queries", searches(count, parameters), key)[0]


def slow_search(node: Node, key: str) -> int:
    return node.call("GET", "/api/v1/collections/c/search?q=&limit=100", None, key, pause=0.1)[0]


def rows() -> list[tuple[str, list[Json], Request, int]]:
    """The name, the records, the request and the number of its clients."""
    large, write = prose(200), json.dumps(batch(prose(1_000))).encode()
    return [
        *(("10 pages of 15 KB records", large, queries(10, {}), clients) for clients in (1, 8, 32)),
        ("16 such pages, refused", large, queries(16, {}), 32),
        ("long highlight tags", [{"body": "w " * 1_000}] * 200, queries(16, LONG_TAGS), 32),
        ("facets of unique tags", [{"labels": words(16, 2**40)} for _ in range(10_000)],
         queries(4, FACETS), 32),
        ("slow readers", large, slow_search, 200),
        ("writes of 15 MB", large,
         lambda node, _: node.call("POST", "/1/indexes/c/batch", write)[0], 8),
    ]


def crowd(nodes: list[Node], records: list[Json], request: Request, clients: int) -> Counter[int]:
    """Sends the requests to each node in turn, and returns the statuses of ordinary searches."""
    small_key, key = nodes[0].load("small", [{"labels": ["a"]}] * 50), nodes[0].load("c", records)
    ordinary: Counter[int] = Counter()
    for node in nodes:
        with ThreadPoolExecutor(clients) as pool:
            calls = [pool.submit(request, node, key) for _ in range(2 * clients)]
            while not all(call.done() for call in calls):
                search: Json = {"query": "w", **FACETS}
                ordinary[node.call("POST", "/1/indexes/small/query", search, small_key)[0]] += 1
                time.sleep(0.02)
    return ordinary


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    has_failed = False
    for size, factor in ((1, 1), (3, 3), (3, 1)):
        print(f"nodes: {size}, replication factor: {factor}")
        # Without a budget, only memory limits a request.
        flags = (f"--memory-limit={LIMIT_MIB}MiB", "--search-key-budget=0s",
                 f"--replication-factor={factor}")
        for name, records, request, clients in rows():
            with contextlib.ExitStack() as stack:
                nodes = [stack.enter_context(Node(Path(sys.argv[1]), *flags))]
                while len(nodes) < size:
                    seeds = f"--seeds=127.0.0.1:{nodes[0].port}"
                    nodes.append(stack.enter_context(Node(Path(sys.argv[1]), *flags, seeds)))
                subprocess.run([*nodes[0].command, "health", "-q", "--wait=60s"], check=True)
                ordinary = crowd(nodes, records, request, clients)
                peak = max(node.peak_mib() for node in nodes)
            print(f"  {name:26} {clients:3} clients: {peak:3} MiB; {ordinary[200]} of "
                  f"{ordinary.total()} ordinary searches answered", flush=True)
            has_failed |= peak > LIMIT_MIB or ordinary[200] < ordinary.total()
    sys.exit(has_failed)


if __name__ == "__main__":
    main()

#!/usr/bin/env -S python3 -B
"""What encryption between nodes, and the checks of a search, cost beside an earlier release.

Usage: guard_costs.py BIN_DIRECTORY --beside BIN_DIRECTORY [--rounds N]

A ratio is this build's rate over the other's, as the median of rounds in which they take turns.
"""
import argparse
import contextlib
import json
import random
import statistics
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

from guarded_node import Node, words

WORDS = Path("/usr/share/dict/american-english-huge").read_text().splitlines()
SEARCHES = 3_000


def run(node: Node, *arguments: str, text: str = "") -> str:
    return subprocess.run([*node.command, *arguments], input=text, text=True, check=True,
                          capture_output=True).stdout


def start_cluster(stack: contextlib.ExitStack, programs: Path) -> Node:
    first = stack.enter_context(Node(programs))
    for _ in range(2):
        stack.enter_context(Node(programs, f"--seeds=127.0.0.1:{first.port}"))
    while json.loads(run(first, "cluster-status", "--json"))["copies"] < 3:
        time.sleep(0.2)
    run(first, "health", "--wait", "1m")
    return first


def await_idle() -> None:
    """Otherwise a turn would pay for the merges that the one before has left."""
    def busy_ticks() -> int:
        return sum(map(int, Path("/proc/stat").read_text().split()[1:4]))

    while True:
        before = busy_ticks()
        time.sleep(0.5)
        if busy_ticks() - before < 8:
            return


def print_ratio(title: str, sides: list[Node], rounds: int,
                cost: Callable[[Node, int], float]) -> None:
    ratios = []
    for turn in range(rounds):
        costs = {}
        for side in sides[::-1 if turn % 2 else 1]:
            await_idle()
            costs[side] = cost(side, turn)
        ratios.append(costs[sides[1]] / costs[sides[0]])
    print(f"{title}: {statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})",
          flush=True)


def catalog(count: int) -> str:
    chance = random.Random(1)
    return "".join(json.dumps({"id": i, "name": " ".join(chance.sample(WORDS, 3)), "cost": i,
                               "brand": f"b{i % 50}"}) + "\n" for i in range(count))


def compare_writes(sides: list[Node], rounds: int) -> None:
    loads: list[tuple[str, str, list[str]]] = [
        ("single words", "\n".join(WORDS[::50]), ["--batch=1", "--parallel=16"]),
        ("a load of words", "\n".join(WORDS), []),
        ("a load of items", catalog(50_000), ["--items"])]
    for title, text, flags in loads:
        def seconds(node: Node, turn: int) -> float:
            name = f"{title.split()[-1]}{len(flags)}-{turn}"
            began = time.monotonic()
            run(node, "-C", name, "load", *flags, text=text)
            return time.monotonic() - began

        print_ratio(f"three nodes with a token, {title}", sides, rounds, seconds)


def compare_searches(sides: list[Node], rounds: int) -> None:
    items, keys = catalog(100_000), {}
    for node in sides:
        run(node, "-C", "c", "load", "--items", "--whole-record", "--tag-field=brand",
            "--hide-field=cost", text=items)
        keys[node] = run(node, "-C", "c", "key").strip()
    for title, more in (("searches with a key", ""), ("and a facet", "&facet=brand")):
        def cpu_ms(node: Node, turn: int) -> float:
            chance, before = random.Random(turn), node.cpu_ms()
            for word in chance.sample([one for one in WORDS[::7] if one.isascii()], SEARCHES):
                target = f"/api/v1/collections/c/search?q={word[:chance.randint(2, 7)]}{more}"
                assert node.call("GET", target, None, keys[node])[0] == 200
            return node.cpu_ms() - before

        print_ratio(f"one node, {title}", sides, rounds, cpu_ms)


def measure_bounds(node: Node) -> None:
    def cpu_ms(index: str, body: bytes, key: str, status: int) -> float:
        before = node.cpu_ms()
        assert node.call("POST", f"/1/indexes/{index}/query", body, key)[0] == status
        return node.cpu_ms() - before

    facet = json.dumps({"facets": ["labels"], "hitsPerPage": 0}).encode()
    costs = []
    for tags in (100, 1_000):
        records = [{"labels": words(tags, 50_000)} for _ in range(1_000)]
        key = node.load(f"t{tags}", records)
        costs.append(cpu_ms(f"t{tags}", facet, key, 200))
    print(f"a facet over ten times the tags: {costs[1] / costs[0]:.1f} times the CPU time")
    nested = b'{"facetFilters":' + b"[" * 1_000 + b"0," * 499_999 + b"0" + b"]" * 1_000 + b"}"
    print(f"refusing nested filters: {cpu_ms('t1000', nested, key, 400) / 1_000:.2f} of the budget")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path)
    parser.add_argument("--beside", type=Path, required=True)
    parser.add_argument("--rounds", type=int, default=7)
    given = parser.parse_args()
    builds = [given.programs.resolve(), given.beside.resolve()]
    with contextlib.ExitStack() as stack:
        compare_writes([start_cluster(stack, one) for one in builds], given.rounds)
    with contextlib.ExitStack() as stack:
        sides = [stack.enter_context(Node(one)) for one in builds]
        compare_searches(sides, given.rounds)
        measure_bounds(sides[0])


if __name__ == "__main__":
    main()

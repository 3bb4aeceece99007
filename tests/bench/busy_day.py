#!/usr/bin/env -S python3 -B
"""What visitors notice of the owner's work, and what the owner pays for that.

Visitors send keystrokes, facets and sorts at a fixed pace, while the owner repeats one kind of work
for some seconds. The CPU time of a search is that of the threads that serve searches, and its ratio
is to the last quiet row. A search is lost if it fails, or is not sent because 24 are waiting. A
total is wrong if the empty query does not count every item. Real visitors have CPUs of their own,
so as root, the visitors' threads get a higher priority than the servers.
"""
import argparse
import contextlib
import itertools
import json
import os
import random
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path
from typing import Callable, Iterator

from guarded_node import Json, Node
from results_page import (NUMBERS, TAGS, Server, loaded_meilisearch, products, write_documents)
from visitors import Outcome, Search, ThreadTimes, Visitors, browsers, shoppers

FIELDS = {"id": "id", "text": "name", "weight": "sales", "tags": TAGS, "numbers": NUMBERS}
COLLECTION = "/api/v1/collections/c"
Work = Callable[[], object]


class Catalog:
    """Files of the same products. Each call of `changed` gives every product another price."""

    def __init__(self, directory: Path, items: int) -> None:
        self.directory, self.items = directory, items
        self.version = 0

    def write(self, name: str, change: Callable[[Json], Json]) -> Path:
        path, rng = self.directory / f"{name}.ndjson", random.Random(4)
        if not path.exists():
            with path.open("w") as stream:
                for one in products(self.items):
                    one["sales"] = 1_000_000 + int(10_000 ** rng.random())
                    print(json.dumps(change(one)), file=stream)
        return path

    def current(self) -> Path:
        version = self.version
        return self.write(f"all-{version}", lambda one: one | {"price": one["price"] + version})

    def changed(self) -> Path:
        self.version ^= 1
        return self.current()

    def changed_prices(self) -> Path:
        version = self.version = self.version ^ 1
        return self.write(f"prices-{version}",
                          lambda one: {"id": one["id"], "price": one["price"] + version})

    def lighter(self) -> Path:
        return self.write("lighter", lambda one: one | {"sales": one["sales"] - 1_000_000})

    def write_all(self) -> None:
        for make in (self.changed, self.changed, self.changed_prices, self.changed_prices,
                     self.lighter):
            make()


def server_of(node: Node) -> Server:
    return Server(node.port, node.process.pid)


def run(node: Node, *arguments: object) -> None:
    done = subprocess.run([*node.command, "-q", *map(str, arguments)],
                          capture_output=True, text=True, stdin=subprocess.DEVNULL)
    if done.returncode != 0:
        print(f"`{arguments[0]}` exited with {done.returncode}: {done.stderr[:300]}",
              file=sys.stderr)


def load(node: Node, lines: Path, *flags: object) -> None:
    run(node, "-C", "c", "load", "--items", *flags, lines)


def create(node: Node) -> None:
    server_of(node).send([("PUT", COLLECTION,
                           {"type": "items", "ranking": "relevance", "fields": FIELDS})])


def loaded(node: Node, catalog: Catalog) -> Node:
    create(node)
    load(node, catalog.current())
    server_of(node).await_idle()
    return node


def kinds_of_work(node: Node, catalog: Catalog) -> dict[str, Work]:
    backup = catalog.directory / "backup.zst"
    backup.unlink(missing_ok=True)
    run(node, "backup", backup)
    changes = itertools.cycle(("--add", "--remove"))

    def lower_and_raise() -> None:
        load(node, catalog.lighter())
        load(node, catalog.current())

    return {
        "load": lambda: load(node, catalog.changed()),
        "load, unchanged": lambda: load(node, catalog.current()),
        "load, lower weights": lower_and_raise,
        "update": lambda: load(node, catalog.changed_prices(), "--update", "--records"),
        "sync": lambda: load(node, catalog.changed(), "--sync"),
        "batches of 500": lambda: load(node, catalog.changed(), "--batch", 500),
        "batches of 50": lambda: load(node, catalog.changed(), "--batch", 50),
        "replace": lambda: load(node, catalog.changed(), "--replace"),
        "restore": lambda: run(node, "restore", "--replace", backup),
        "fields": lambda: run(node, "collection", "fields", "c", next(changes), "details=brand"),
    }


class Day:
    def __init__(self, options: argparse.Namespace, catalog: Catalog) -> None:
        self.options, self.catalog = options, catalog
        self.quiet = Outcome()

    def visitors_of(self, nodes: list[Node]) -> Visitors:
        threads = ThreadTimes(lambda: [node.process.pid for node in nodes],
                              lambda name: name.startswith(("http-client", "search")))
        return Visitors(list(map(server_of, nodes)), Search.for_trifecta, threads,
                        self.catalog.items, self.options.rate)

    def repeated(self, work: Work) -> Work:
        def repeat() -> None:
            end = time.monotonic() + self.options.seconds
            while time.monotonic() < end:
                work()
        return repeat

    def report(self, name: str, outcome: Outcome) -> None:
        ratio = outcome.cpu_per_search() / self.quiet.cpu_per_search()
        print(f"| {name} | {len(outcome.latencies_ms):,} | {outcome.cpu_per_search():.2f} | "
              f"{ratio:.1f} | {outcome.percentile(0.5):.1f} | {outcome.percentile(0.99):.1f} | "
              f"{len(outcome.failures)} | {len(outcome.wrong_totals)} |", flush=True)
        for fault in outcome.failures[:1] + list(map(str, outcome.wrong_totals[:1])):
            print(f"{name}: {fault}", file=sys.stderr)

    def measure(self, title: str, visitors: Visitors, kinds: dict[str, Work],
                searches: Callable[[], Iterator[Search]] = shoppers) -> None:
        print(f"\n| {title} | Searches | CPU, ms | Ratio | Median, ms | p99, ms | Lost | Wrong |\n"
              "|---|--:|--:|--:|--:|--:|--:|--:|")
        self.quiet = visitors.during(lambda: time.sleep(self.options.seconds), searches())
        self.report("quiet", self.quiet)
        for name, work in kinds.items():
            if not self.options.work or name in self.options.work:
                self.report(name, visitors.during(self.repeated(work), searches()))

    def one_node(self) -> None:
        with Node(self.options.programs) as node:
            kinds = kinds_of_work(loaded(node, self.catalog), self.catalog)
            self.measure("One node", self.visitors_of([node]), kinds)

    def everything(self) -> None:
        with Node(self.options.programs) as node:
            kinds = kinds_of_work(loaded(node, self.catalog), self.catalog)
            self.measure("Sorts and facets of everything", self.visitors_of([node]),
                         {name: kinds[name] for name in ("load", "update")}, browsers)

    def first_visitors(self) -> None:
        """The node has forgotten the collection's searches, and defers the first half of a load."""
        with Node(self.options.programs) as node:
            self.measure("The first visitors", self.visitors_of([loaded(node, self.catalog)]), {})
            node.restart()
            owner = threading.Thread(target=self.repeated(
                lambda: load(node, self.catalog.changed())))
            owner.start()
            time.sleep(1)
            self.report("load", self.visitors_of([node]).during(owner.join, shoppers()))

    def three_nodes(self) -> None:
        with contextlib.ExitStack() as stack:
            nodes = [stack.enter_context(Node(self.options.programs))]

            def join() -> None:
                nodes.append(stack.enter_context(
                    Node(self.options.programs, f"--seeds=127.0.0.1:{nodes[0].port}")))
                run(nodes[0], "health", "--wait", "10m")

            def restart_during_load() -> None:
                nodes[2].process.terminate()
                nodes[2].process.wait()
                load(nodes[0], self.catalog.changed())
                nodes[2].start()
                run(nodes[0], "health", "--wait", "10m")

            join()
            join()
            kinds = kinds_of_work(loaded(nodes[0], self.catalog), self.catalog)
            for node in nodes:
                server_of(node).await_idle()
            visitors = self.visitors_of(nodes)
            self.measure("Three nodes", visitors,
                         {name: kinds[name] for name in ("load", "update", "replace")})
            # As a load balancer does, the visitors use a node only while it is ready.
            changes = ("one restarts", restart_during_load, 2), ("one joins", join, 3)
            for name, work, last in changes:
                def serve_when_ready() -> None:
                    work()
                    visitors.servers = list(map(server_of, nodes))
                    time.sleep(self.options.seconds / 2)
                visitors.servers = visitors.servers[:last]
                self.report(name, visitors.during(serve_when_ready, shoppers()))

    def meilisearch(self) -> None:
        if self.options.meilisearch is None:
            return
        catalog = self.catalog
        with loaded_meilisearch(self.options.meilisearch, catalog.current(), "sales:desc") as peer:
            threads = ThreadTimes(lambda: [peer.pid],
                                  lambda name: name.startswith(("actix", "tokio")))
            self.measure(
                "Meilisearch",
                Visitors([peer], Search.for_meilisearch, threads, catalog.items, self.options.rate),
                {"load": lambda: write_documents(peer, "POST", catalog.changed()),
                 "update": lambda: write_documents(peer, "PUT", catalog.changed_prices())})

    def costs_of(self, programs: Path) -> dict[str, float]:
        costs, catalog = {}, self.catalog
        with Node(programs) as node:
            def after_visitors(work: Work) -> Work:
                server_of(node).send([next(shoppers()).for_trifecta()])
                return work

            create(node)
            start = time.monotonic()
            load(node, catalog.current())
            costs["A first load, s"] = time.monotonic() - start
            server_of(node).await_idle()
            for name, lines in (("", catalog.changed), (" of the same file", catalog.current)):
                costs[f"A reload{name}, CPU s"] = node_seconds(
                    node, after_visitors(lambda: load(node, lines())))
            kinds = kinds_of_work(node, catalog)
            for name, method in itertools.product(("load", "update"), ("POST", "PATCH")):
                costs[f"p99 of a {method} during a {name}, ms"] = single_writes(
                    node, method, after_visitors(self.repeated(kinds[name])))
        return costs

    def owner(self) -> None:
        """Medians of the rounds, in which both builds take turns."""
        if self.options.beside is None:
            return
        rounds = [[self.costs_of(programs) for programs in (self.options.programs,
                                                            self.options.beside)]
                  for _ in range(self.options.rounds)]
        print("\n| The owner's cost | This build | The other | Ratio |\n|---|--:|--:|--:|")
        for name in rounds[0][0]:
            own, other = (statistics.median(pair[i][name] for pair in rounds) for i in (0, 1))
            print(f"| {name} | {own:.2f} | {other:.2f} | {own / other:.2f} |", flush=True)


def node_seconds(node: Node, work: Work) -> float:
    """The node's CPU time until all is in base files and merged, without that of the CLI."""
    of_children = []

    def timed() -> None:
        before = sum(os.times()[2:4])
        work()
        of_children.append(sum(os.times()[2:4]) - before)

    return node.seconds_until_stored(timed) - of_children[0]


def single_writes(node: Node, method: str, work: Work) -> float:
    """Returns the 99th percentile of the latencies of one client's writes during `work`."""
    owner, outcome, server = threading.Thread(target=work), Outcome(), server_of(node)
    owner.start()
    for turn in itertools.count():
        start = time.monotonic()
        if not owner.is_alive():
            break
        if method == "PATCH":
            server.send([(method, f"{COLLECTION}/items?id={turn}", {"text": "lamp"})])
        else:
            server.send([(method, f"{COLLECTION}/items", {"text": "lamp", "weight": turn})])
        outcome.latencies_ms.append((time.monotonic() - start) * 1e3)
        time.sleep(0.02)
    return outcome.percentile(0.99)


PARTS = ["one_node", "everything", "first_visitors", "three_nodes", "meilisearch", "owner"]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path)
    parser.add_argument("--items", type=int, default=100_000)
    parser.add_argument("--rate", type=int, default=20, help="searches per second")
    parser.add_argument("--seconds", type=float, default=15, help="of each row, at least")
    parser.add_argument("--rounds", type=int, default=3, help="of the owner's costs")
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=PARTS)
    parser.add_argument("--work", nargs="+", help="only the rows with these names")
    parser.add_argument("--meilisearch", type=Path, help="its program")
    parser.add_argument("--beside", type=Path, help="the programs of another build")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory:
        catalog = Catalog(Path(directory), options.items)
        catalog.write_all()
        print(f"{options.items:,} items, {options.rate} searches a second")
        for part in options.parts:
            getattr(Day(options, catalog), part)()


if __name__ == "__main__":
    main()

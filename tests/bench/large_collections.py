#!/usr/bin/env -S python3 -B
"""What a search by relevance costs as a collection grows, beside other builds.

Usage: large_collections.py BIN_DIRECTORY --beside BIN_DIRECTORY... [--sets SET...] [--flag FLAG]

A set is cities, titles, page (the titles, with a total and a facet), or a number of places, such as
3000000. The last build loads the set once, into the cache of datasets.sh, so it must be the oldest.
Each build then starts on a copy of that data directory, and gets the same keystrokes in turn.

The first keystrokes fill the caches. The mean is the server's CPU time on 24 connections.
The costliest 1% are of further keystrokes, which are sent one by one and whose pages are compared.
The heap is the anonymous memory at the end. Ratios are the other build's figure over this one's.
With --key and --flag=--search-key-budget=2ms, the costliest searches show how well a budget holds.
"""
import argparse
import collections
import contextlib
import itertools
import json
import os
import socket
import statistics
import subprocess
import time
from pathlib import Path
from typing import BinaryIO, Iterator
from urllib.parse import quote

from guarded_node import SECRET, Node, anonymous_mib
from results_page import Server

CONNECTIONS, TYPISTS, ROUNDS, BATCH = 24, 32, 8, 100_000
ROUTE = "/api/v1/collections/c"


def data_file(*name: str) -> Path:
    script = Path(__file__).with_name("datasets.sh")
    return Path(subprocess.check_output([script, *name], text=True).strip())


def keystrokes(queries: Path) -> Iterator[str]:
    """Several users type at once."""
    lines = iter(queries.read_text().splitlines())
    typists = collections.deque((query, 1) for query in itertools.islice(lines, TYPISTS))
    while typists:
        query, typed = typists.popleft()
        yield query[:typed]
        typists.append((query, typed + 1) if typed < len(query) else (next(lines), 1))


def stored_items(items: Path, programs: Path) -> Path:
    """Returns a data directory with the items, which are indexed and merged."""
    version = subprocess.check_output([programs / "trifectad", "--version"], text=True).split()[-1]
    stored = items.with_name(f"{items.stem}-{version}.data")
    if stored.exists():
        return stored
    with Node(programs, parent=items.parent) as node, items.open() as lines:
        server = Server(node.port, node.process.pid)
        server.send([("PUT", ROUTE, {"type": "items", "ranking": "relevance"})])
        while rows := [line[:-1].split("\t") for line in itertools.islice(lines, BATCH)]:
            body = "".join(f'{{"id":"{key}","text":{json.dumps(text)},"weight":{weight},'
                           f'"tags":["{tag}"]}}\n' for text, weight, key, tag in rows)
            server.send([("POST", f"{ROUTE}/bulk", body.encode())], "application/x-ndjson")
        node.restart()
        Server(node.port, node.process.pid).await_idle()
        node.process.terminate()
        node.process.wait()
        os.rename(Path(node.directory.name, "data"), stored)
    return stored


class Searched:
    """A node, and what its searches have cost in microseconds."""

    def __init__(self, node: Node, parameters: str, has_key: bool) -> None:
        self.node, self.parameters, self.bearer = node, parameters, SECRET
        if has_key:
            self.bearer = json.loads(node.call("POST", f"{ROUTE}/keys", {})[1])["key"]
        self.server = Server(node.port, node.process.pid)
        self.server.await_idle()
        self.rounds: list[float] = []
        self.singles: list[tuple[float, str]] = []
        self.pages: dict[str, bytes] = {}
        self.refused = 0

    def search(self, texts: list[str], connections: int) -> Iterator[bytes]:
        with contextlib.ExitStack() as stack:
            sockets = [stack.enter_context(socket.create_connection(("127.0.0.1", self.node.port)))
                       for _ in range(connections)]
            streams = [one.makefile("rb") for one in sockets]
            for i in range(len(texts) + connections):
                if i >= connections:
                    yield self.read(streams[i % connections])
                if i < len(texts):
                    sockets[i % connections].sendall(
                        f"GET {ROUTE}/search?q={quote(texts[i])}{self.parameters} HTTP/1.1\r\n"
                        f"Host: 127.0.0.1\r\nAuthorization: Bearer {self.bearer}\r\n\r\n".encode())

    def read(self, stream: BinaryIO) -> bytes:
        self.refused += stream.readline().split()[1] != b"200"
        lines = (line.lower().partition(b":") for line in iter(stream.readline, b"\r\n"))
        return stream.read(int({name: text for name, _, text in lines}[b"content-length"]))

    def mean_of(self, texts: list[str]) -> float:
        before = self.server.cpu_seconds()
        collections.deque(self.search(texts, CONNECTIONS), maxlen=0)
        return 1e6 * (self.server.cpu_seconds() - before) / len(texts)

    def search_singly(self, texts: list[str]) -> None:
        before = self.server.cpu_seconds()
        for page, text in zip(self.search(texts, 1), texts):
            time.sleep(0.0001)  # the clock counts a thread's time once the thread waits
            now = self.server.cpu_seconds()
            self.singles.append((1e6 * (now - before), text))
            self.pages[text] = page
            before = now

    def figures(self) -> list[float]:
        costliest = [cost for cost, _ in sorted(self.singles)[-(len(self.singles) // 100):]]
        return [statistics.mean(self.rounds), statistics.mean(costliest), anonymous_mib(self.node)]


def compare(name: str, options: argparse.Namespace) -> None:
    source = ["places", name] if name.isdigit() else ["titles" if name == "page" else name]
    typed = keystrokes(data_file(f"typed-{source[0]}", *source[1:]))
    builds = [options.programs, *options.beside]
    stored = stored_items(data_file(*source), builds[-1])
    parameters = "&total=true&facet=section&limit=20" if name == "page" else ""
    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(Node(programs, *options.flag, parent=stored.parent,
                                          data=stored)) for programs in builds]
        everyone = [Searched(node, parameters, options.key) for node in nodes]
        nodes[0].read_files()  # which the nodes share
        first = list(itertools.islice(typed, options.warm_up))
        filling = [one.mean_of(first) for one in everyone]
        size = options.searches // ROUNDS
        rounds = [list(itertools.islice(typed, size + size // 2)) for _ in range(ROUNDS)]
        for turn in range(ROUNDS):
            # Another round for each node, or the CPU's cache would serve all but the first node.
            for i, one in enumerate(everyone):
                texts = rounds[(turn + 3 * i) % ROUNDS]
                one.rounds.append(one.mean_of(texts[:size]))
                one.search_singly(texts[size:])
        ours = everyone[0]
        for programs, one, at_first in zip(builds, everyone, filling):
            mean, costliest, heap = one.figures()
            print(f"{name}, {programs}: mean {mean:.0f} µs, costliest 1% {costliest:.0f} µs, heap "
                  f"{heap} MiB, first searches {at_first:.0f} µs, {one.refused} refused")
            if one is not ours:
                ratios = [f"{a / b:.2f}" for a, b in zip(one.figures(), ours.figures())]
                differ = [text for text, page in ours.pages.items() if page != one.pages[text]]
                print(f"  ratios {', '.join(ratios)}; {len(differ)} of {len(ours.pages)} pages "
                      "differ", *map(repr, differ[:3]))
        worst = sorted(ours.singles, reverse=True)[:options.worst]
        print("  costliest:", ", ".join(f"{text!r} {cost / 1e3:.1f} ms" for cost, text in worst),
              flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path)
    parser.add_argument("--beside", type=Path, nargs="*", default=[])
    parser.add_argument("--sets", nargs="+", default=["cities", "titles", "page", "3000000"])
    parser.add_argument("--flag", action="append", default=[], help="such as --flag=--workers=4")
    parser.add_argument("--key", action="store_true", help="search with a search key")
    parser.add_argument("--warm-up", type=int, default=30_000)
    parser.add_argument("--searches", type=int, default=12_000, help="in all rounds together")
    parser.add_argument("--worst", type=int, default=3, help="how many costly searches to print")
    options = parser.parse_args()
    for name in options.sets:
        compare(name, options)


if __name__ == "__main__":
    main()

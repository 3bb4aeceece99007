#!/usr/bin/env python3
"""What children, longest prefixes and deleting a prefix cost, on the file paths of Debian.

Usage: prefixes.py BIN_DIRECTORY [--words N...] [--beside BIN_DIRECTORY]

The paths get random weights. A time is the node's CPU time per request, as the median of 15
rounds in which the rows take turns. A deletion also counts the CLI, and lasts until the node is
idle after a restart, less the cost of a restart alone.
With --beside, plain and folded searches of phrases are compared too.
"""
import argparse
import contextlib
import random
import shlex
import socket
import statistics
import subprocess
from pathlib import Path
from urllib.parse import urlencode

from guarded_node import SECRET, Node, anonymous_mib
from results_page import Server, data_set

ROUNDS, REQUESTS, DELETED = 15, 4_000, 1_000_000
CONNECTIONS = 32
Row = tuple[Node, list[str]]  # the targets of all rounds


def loaded(programs: Path, lines: list[str]) -> Node:
    node = Node(programs)
    subprocess.run([*node.command, "-q", "load", "--format=lines"], check=True,
                   input="\n".join(lines).encode())
    node.restart()
    Server(node.port, node.process.pid).await_idle()
    return node


def send_at_once(node: Node, targets: list[str]) -> None:
    """Pipelines the requests, because waking a thread for each would cost more than most do."""
    with contextlib.ExitStack() as stack:
        peers = [stack.enter_context(socket.create_connection(("127.0.0.1", node.port)))
                 for _ in range(CONNECTIONS)]
        for i, peer in enumerate(peers):
            heads = [f"GET {target} HTTP/1.1\r\nHost: n\r\nAuthorization: Bearer {SECRET}\r\n"
                     for target in targets[i::CONNECTIONS]]
            peer.sendall(("\r\n".join(heads) + "Connection: close\r\n\r\n").encode())
        responses = b"".join(peer.makefile("rb").read() for peer in peers)
    assert responses.count(b"HTTP/1.1 200 OK\r\n") == len(targets), responses[:1_000]


def microseconds(rows: dict[str, Row]) -> dict[str, float]:
    times: dict[str, list[float]] = {name: [] for name in rows}
    for turn in range(ROUNDS):
        for name, (node, targets) in rows.items():
            server = Server(node.port, node.process.pid)
            before = server.cpu_seconds()
            send_at_once(node, targets[turn::ROUNDS])
            times[name].append((server.cpu_seconds() - before) * 1e6 / REQUESTS)
    return {name: statistics.median(some) for name, some in times.items()}


def report(rows: dict[str, Row]) -> None:
    times = microseconds(rows)
    for name, time in times.items():
        print(f"  {name:44}{time:7.1f} us {time / next(iter(times.values())):5.2f}", flush=True)


def searches(prefixes: list[str], **more: str) -> list[str]:
    return ["/search?" + urlencode({"q": prefix, **more}) for prefix in prefixes]


def lookups(words: list[str], **more: str) -> list[str]:
    return ["/api/v1/words?" + urlencode({"word": word, **more}) for word in words]


def measure_paths(programs: Path, count: int) -> None:
    rng, paths = random.Random(1), data_set("paths", count)
    lines = [f"{path}\t{int(rng.paretovariate(0.8))}" for path in paths]
    children: dict[str, set[str]] = {}
    above = []  # a directory of each path, so that large ones are asked for more often
    for path in paths:
        parts = path.split("/")
        for depth in range(1, len(parts)):
            children.setdefault("/".join(parts[:depth]) + "/", set()).add(parts[depth])
        above.append("/".join(parts[:rng.randrange(len(parts))]) + "/")
    wide = rng.choices([one for one in above if len(children.get(one, ())) >= 10],
                       k=ROUNDS * REQUESTS)
    stored = rng.choices([path for path in paths if path.count("/") < 9], k=ROUNDS * REQUESTS)
    deep = [path + "/subpage" * (9 - path.count("/")) for path in stored]
    print(f"{count:,} paths")
    with loaded(programs, lines) as node:
        report({"a plain search": (node, searches(wide)),
                "ten children by weight": (node, searches(wide, delimiter="/")),
                "ten children in byte order": (node, searches(wide, delimiter="/", order="asc"))})
        report({"a lookup": (node, lookups(stored)),
                "the longest prefix of ten levels": (node, lookups(deep, longest="true")),
                "the same with a delimiter": (node, lookups(deep, longest="true", delimiter="/"))})
    lines[:DELETED] = ["old/" + line for line in lines[:DELETED]]
    seconds = []
    for command in ["{0} dump old/ | {0} -q del -", "{0} -q del --prefix old/ --yes"]:
        with loaded(programs, lines) as node:
            def delete() -> None:
                subprocess.run(command.format(shlex.join(node.command)), shell=True, check=True)
                print(f"  {command.format('trifecta'):44} {anonymous_mib(node)} MiB", end="")

            restart = node.seconds_until_stored(lambda: None)
            seconds.append(node.seconds_until_stored(delete) - restart)
            print(f"{seconds[-1]:7.2f} s {seconds[-1] / seconds[0]:5.2f}", flush=True)


def compare_searches(programs: Path, other: Path) -> None:
    rng, lines = random.Random(1), data_set("phrases", 500_000)
    typed = [line.partition("\t")[0][:rng.randint(1, 14)]
             for line in rng.choices(lines, k=ROUNDS * REQUESTS)]
    print(f"{len(lines):,} phrases")
    with loaded(other, lines) as source, contextlib.ExitStack() as stack:
        source.process.terminate()
        source.process.wait()
        before, now = (stack.enter_context(Node(one, data=Path(source.directory.name, "data")))
                       for one in (other, programs))
        for name, targets in [("plain", searches(typed)), ("folded", searches(typed, fold="true"))]:
            report({f"{name}, the other build": (before, targets), name: (now, targets)})


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path)
    parser.add_argument("--words", type=int, nargs="*", default=[300_000, 3_000_000])
    parser.add_argument("--beside", type=Path)
    options = parser.parse_args()
    for count in options.words:
        measure_paths(options.programs, count)
    if options.beside:
        compare_searches(options.programs, options.beside)


if __name__ == "__main__":
    main()

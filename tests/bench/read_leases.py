#!/usr/bin/env python3
"""What read leases gain and cost on three replicas that hold words.

Usage: read_leases.py BIN_DIRECTORY [--beside BIN_DIRECTORY]

Searches are spread over the nodes. CPU time is that of all nodes. Writes come 100 times a second,
and their latency is compared while both builds serve the same rate of searches. Each ratio is the
median of seven rounds, in which the sides take turns. A pause is the longest time that one of a
stream of adds takes while a replica that serves searches is killed or drained.
"""
import argparse
import contextlib
import http.client
import itertools
import multiprocessing
import random
import signal
import socket
import statistics
import subprocess
import time
from pathlib import Path
from typing import Iterator
from urllib.parse import quote

from everyday import Side, trifecta
from guarded_node import SECRET
from results_page import data_set

ROUNDS, SECONDS, WRITES_PER_SECOND, PACED_RATE = 7, 1, 100, 3_000
SERIALS = itertools.count()
ADD, INCREMENT = "/api/v1/words/new{}", "/api/v1/words/the?increment=1"


def search(side: Side, connections: int, parameters: str, rate: float, tell: socket.socket) -> None:
    """Ends if a node fails."""
    rng = random.Random(next(SERIALS))
    peers = [socket.create_connection(("127.0.0.1", side.servers[i % 3].port))
             for i in range(connections)]
    start = time.monotonic()
    with contextlib.suppress(OSError):
        for turn in itertools.count():
            time.sleep(max(0, start + turn * connections / rate - time.monotonic()))
            for peer, word in zip(peers, rng.choices(side.words, k=connections)):
                peer.sendall(f"GET /search?q={word}{parameters} HTTP/1.1\r\nHost: n\r\n"
                             f"Authorization: Bearer {SECRET}\r\n\r\n".encode())
            if not all(peer.recv(65_536).startswith(b"HTTP/1.1 200") for peer in peers):
                return
            if turn % 16 == 15:
                tell.send(b".")


@contextlib.contextmanager
def searching(side: Side, connections: int, parameters: str = "",
              rate: float = float("inf")) -> Iterator[socket.socket]:
    """The socket receives a byte for every 16 turns."""
    told, tell = socket.socketpair()
    next(SERIALS)
    process = multiprocessing.Process(target=search,
                                      args=(side, connections, parameters, rate, tell))
    process.start()
    with told, tell:
        try:
            time.sleep(0.3)
            told.recv(1 << 20)
            yield told
        finally:
            process.kill()


def write(side: Side, path: str, rate: float, seconds: float = SECONDS) -> list[float]:
    """Returns the latencies."""
    connection, latencies = http.client.HTTPConnection("127.0.0.1", side.servers[0].port), []
    end = time.monotonic() + seconds
    while (start := time.monotonic()) < end:
        connection.request("PUT", path.format(next(SERIALS)), None,
                           {"Authorization": f"Bearer {SECRET}"})
        response = connection.getresponse()
        assert response.read() and response.status < 300, response.status
        latencies.append(time.monotonic() - start)
        time.sleep(max(0, start + 1 / rate - time.monotonic()))
    return latencies


def cpu_per_search(side: Side, connections: int, consistency: str, has_clicks: bool) -> float:
    with searching(side, connections, f"&consistency={consistency}") as told:
        before = sum(one.cpu_seconds() for one in side.servers)
        if has_clicks:
            write(side, INCREMENT, WRITES_PER_SECOND)
        else:
            time.sleep(SECONDS)
        spent = sum(one.cpu_seconds() for one in side.servers) - before
        return spent / len(told.recv(1 << 20))


def median_write(side: Side, connections: int, path: str) -> float:
    with searching(side, connections, rate=PACED_RATE):
        return statistics.median(write(side, path, WRITES_PER_SECOND))


def longest_pause(side: Side, number: signal.Signals) -> float:
    """A node drains on SIGTERM."""
    node = side.nodes[1]
    with searching(side, 3, rate=PACED_RATE), subprocess.Popen(
            f"sleep 0.5; kill -{number.value} {node.process.pid}", shell=True):
        longest = max(write(side, ADD, 1_000, seconds=2))
    node.restart()
    side.servers[1].pid = node.process.pid
    side.run(["t health --wait 1m"])
    time.sleep(5)  # until it may hold a lease again
    return longest


def report(title: str, values: list[float]) -> None:
    print(f"{title:64}{statistics.median(values):6.2f}  {min(values):.2f} to {max(values):.2f}",
          flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path)
    parser.add_argument("--beside", type=Path)
    options = parser.parse_args()
    rng, lines = random.Random(1), data_set("phrases", 500_000)
    typed = [quote(line.partition("\t")[0][:rng.randint(1, 14)]) for line in lines]
    with contextlib.ExitStack() as stack:
        sides = [stack.enter_context(trifecta(programs, Side([], "", Path(), typed, 0)))
                 for programs in (options.programs, options.beside) if programs]
        for side in sides:
            side.join()
            side.join()
            subprocess.run([*side.nodes[0].command, "-q", "load", "--format=lines"], check=True,
                           input="\n".join(lines).encode())
            side.await_idle(3)
        ours = sides[0]
        for connections, has_clicks in itertools.product((3, 48), (False, True)):
            report(f"CPU, exact / local, {connections} connections" + ", with clicks" * has_clicks,
                   [cpu_per_search(ours, connections, "quorum", has_clicks)
                    / cpu_per_search(ours, connections, "one", has_clicks) for _ in range(ROUNDS)])
        for other, connections, (name, path) in itertools.product(
                sides[1:], (3, 48), (("add", ADD), ("increment", INCREMENT))):
            report(f"Median {name}, this build / the other, {connections} connections",
                   [median_write(ours, connections, path) / median_write(other, connections, path)
                    for _ in range(ROUNDS)])
        for number in signal.SIGTERM, signal.SIGKILL:
            report(f"Longest add after {number.name}, s",
                   [longest_pause(ours, number) for _ in range(3)])


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""Measures saveObjects beside Meilisearch, a move beside a load, and distinct beside a search.

Usage: algolia_indexes.py BIN_DIRECTORY MEILISEARCH [RECORDS]. The records are Debian's packages,
followed by GeoNames' cities, in batches of 1,000 as Algolia's clients send them. Both servers
search two attributes. CPU time is the server's, until it has indexed and stored everything.
"""
import http.client
import itertools
import json
import random
import socket
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path
from typing import Iterable, Iterator, Sequence

from guarded_node import Json, Node, anonymous_mib, cpu_seconds

SEARCHABLE = {"searchableAttributes": ["name", "description"]}
VARIANTS = 5
SEARCHES = 3_000
ROUNDS = 5


def read_records(count: int) -> list[Json]:
    records = []
    for name in ("packages", "cities"):
        path = subprocess.check_output([Path(__file__).with_name("datasets.sh"), name], text=True)
        for line in Path(path.strip()).read_text().splitlines():
            text, weight, number, tag = line.split("\t")
            title, _, description = text.partition(": ")
            records.append({"objectID": f"{name}-{number}", "name": title, "group": tag,
                            "description": description or tag, "popularity": int(weight)})
    return records[:count]


def copies(records: list[Json], count: int) -> Iterator[Json]:
    return ({**record, "objectID": f"{record['objectID']}-{i}", "model": record["objectID"]}
            for record in records for i in range(count))


def batches(records: Iterable[Json]) -> Iterator[list[Json]]:
    rest = iter(records)
    return iter(lambda: list(itertools.islice(rest, 1_000)), [])


def call(node: Node, method: str, path: str, body: Json) -> None:
    status, response = node.call(method, f"/1/indexes/{path}", body)
    if status != 200:
        sys.exit(f"{path}: {response.decode()}")


def save(node: Node, index: str, records: Iterable[Json], settings: Json) -> None:
    call(node, "PUT", f"{index}/settings", settings)
    for batch in batches(records):
        call(node, "POST", f"{index}/batch",
             {"requests": [{"action": "addObject", "body": record} for record in batch]})


def meilisearch_seconds(program: str, records: list[Json]) -> float:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]

    def send(method: str, path: str, body: object = None) -> Json:
        connection = http.client.HTTPConnection("127.0.0.1", port)
        connection.request(method, path, None if body is None else json.dumps(body),
                           {"Content-Type": "application/json"})
        return dict(json.load(connection.getresponse()))

    def wait(task: Json) -> None:
        while (state := send("GET", f"/tasks/{task['taskUid']}"))["status"] != "succeeded":
            if state["status"] == "failed":
                sys.exit(f"Meilisearch: {state['error']}")
            time.sleep(0.5)

    with tempfile.TemporaryDirectory() as directory, subprocess.Popen(
            [Path(program).absolute(), "--no-analytics", f"--http-addr=127.0.0.1:{port}"],
            cwd=directory, stderr=subprocess.DEVNULL) as server:
        try:
            while server.poll() is None:
                with socket.socket() as client:
                    if client.connect_ex(("127.0.0.1", port)) == 0:
                        break
                time.sleep(0.1)
            before = cpu_seconds(server.pid)
            wait(send("PATCH", "/indexes/c/settings", SEARCHABLE))
            for task in [send("POST", "/indexes/c/documents?primaryKey=objectID", batch)
                         for batch in batches(records)]:
                wait(task)
            return cpu_seconds(server.pid) - before
        finally:
            server.kill()


def move_peak_mib(node: Node) -> int:
    move = threading.Thread(target=call, args=(
        node, "POST", "next/operation", {"operation": "move", "destination": "live"}))
    move.start()
    peak = 0
    while move.is_alive():
        peak = max(peak, anonymous_mib(node))
        move.join(0.1)
    if node.call("GET", "/1/indexes/next/settings", None)[0] != 404:
        sys.exit("the move has failed")
    return peak


def load_and_move(programs: Path, records: Iterable[Json]) -> tuple[float, float, int]:
    """Returns the CPU time of each, and the peak of anonymous memory during the move."""
    # The memtable would otherwise grow with the data, whatever writes to it.
    with Node(programs, "--memtable-size=48MiB") as node:
        load = node.seconds_until_stored(lambda: save(node, "next", records, SEARCHABLE))
        peaks: list[int] = []
        move = node.seconds_until_stored(lambda: peaks.append(move_peak_mib(node)))
        return load, move, peaks[0]


def distinct_and_plain_ms(programs: Path, records: list[Json]) -> list[float]:
    generator = random.Random(1)
    queries = [" ".join(record["description"].split()[:2])[:generator.randint(2, 14)]
               for record in generator.choices(records, k=SEARCHES)]
    spent = [0.0, 0.0]
    with Node(programs) as node:
        node.seconds_until_stored(lambda: save(node, "c", copies(records, VARIANTS),
                                               {**SEARCHABLE, "attributeForDistinct": "model"}))
        for turn in range(0, SEARCHES, 100):
            for side, distinct in enumerate((True, False)):
                before = node.cpu_ms()
                for i in range(turn, turn + 100):
                    # Each has another filter, so that no cache serves it.
                    call(node, "POST", "c/query", {"query": queries[i], "distinct": distinct,
                                                   "filters": f"NOT x:{side}-{i}"})
                spent[side] += (node.cpu_ms() - before) / SEARCHES
    return spent


def report(name: str, *rounds: Sequence[float]) -> None:
    """Prints the medians of two figures and of their ratio, and the ratio of each round."""
    ratios = [first / second for first, second in rounds]
    medians = " ".join(f"{statistics.median(side):8.2f}" for side in zip(*rounds))
    each = f" ({' '.join(f'{ratio:.2f}' for ratio in ratios)})" if len(rounds) > 1 else ""
    print(f"{name:58} {medians}  ratio {statistics.median(ratios):.2f}{each}", flush=True)


def main() -> None:
    if len(sys.argv) not in (3, 4):
        sys.exit(__doc__)
    programs, records = Path(sys.argv[1]), read_records(int((sys.argv[3:] or ["100000"])[0]))
    loads, moves, peaks = [], [], []
    for _ in range(ROUNDS):
        load, move, peak = load_and_move(programs, records)
        loads.append((load, meilisearch_seconds(sys.argv[2], records)))
        moves.append((move, load))
        peaks.append(peak)
    report("Load CPU, s, of Trifecta and Meilisearch", *loads)
    report("CPU of a move and of a load, s", *moves)
    report("Search CPU, ms, with and without distinct",
           distinct_and_plain_ms(programs, records[:len(records) // VARIANTS]))
    load, move, peak = load_and_move(programs, copies(records, 10))
    report("CPU of a move and of a load, s, of ten times the records", (move, load))
    report("Memory of a move, MiB, of ten times and once the records",
           (peak, statistics.median(peaks)))


if __name__ == "__main__":
    main()

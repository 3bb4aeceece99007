#!/usr/bin/env -S python3 -B
"""What records of 100 KB cost, and whether small nodes keep them through a cluster's whole life.

Usage: large_records.py BIN_DIRECTORY [--records N] [--parts PART...]

`speed` compares the CPU time per byte of loads, by the CLI and the node, until all is stored.
`cluster` fails if a record differs from its source, or if a node's own memory exceeds its limit.
That memory leaves out mapped files, which the kernel reclaims.
"""
import argparse
import contextlib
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

from guarded_node import Json, Node, anonymous_mib
from results_page import ROUNDS, Server, data_set

LIMIT_MIB, FULL_BYTES = 256, 102_400
FIELDS = {"id": "id", "text": "title", "details": ["body"], "tags": ["topics"],
          "numbers": ["price"], "value": "*"}
ROUTE = "/api/v1/collections/c"


def write_records(path: Path, count: int, size: int) -> dict[str, Json]:
    """Each has exactly that size, and a tag for every 102 bytes of it."""
    rng, records = random.Random(1), {}
    words = " ".join(line.partition("\t")[0] for line in data_set("titles")).split()
    words = [word for word in words if word.isascii() and word.isalpha()]
    with path.open("w") as file:
        for i in range(count):
            topics = rng.sample(range(5_000), 1_000 * size // FULL_BYTES)
            record = {"id": str(i), "title": " ".join(rng.choices(words, k=4)),
                      "price": rng.randrange(1_000), "body": "",
                      "topics": [f"t{n}" for n in topics]}
            room = size - len(json.dumps(record, separators=(",", ":")))
            record["body"] = " ".join(rng.choices(words, k=room // 3))[:room - 1] + "."
            records[str(i)] = record
            print(json.dumps(record, separators=(",", ":")), file=file)
    return records


def run(node: Node, *arguments: object) -> str:
    return subprocess.run([*node.command, "-q", *map(str, arguments)], check=True,
                          stdout=subprocess.PIPE, text=True).stdout


def load(node: Node, file: Path) -> None:
    Server(node.port, node.process.pid).send(
        [("PUT", ROUTE, {"type": "items", "ranking": "relevance", "fields": FIELDS})])
    run(node, "-C", "c", "load", "--items", file)


def compare_loads(programs: Path, directory: Path, count: int) -> None:
    def seconds(file: Path) -> float:
        before = sum(os.times()[2:4])
        with Node(programs) as node:
            load(node, file)
            node.process.terminate()
            node.process.wait()
        return (sum(os.times()[2:4]) - before) / file.stat().st_size

    files = [directory / "large.ndjson", directory / "medium.ndjson"]
    for file, size in zip(files, (FULL_BYTES, 16_000)):
        write_records(file, count // 4 * FULL_BYTES // size, size)
    ratio = statistics.median(seconds(files[0]) / seconds(files[1]) for _ in range(ROUNDS))
    print(f"CPU per byte of a load of 100 KB records, to 16 KB: {ratio:.2f}", flush=True)


class SmallCluster(contextlib.ExitStack):
    def __init__(self, programs: Path, records: dict[str, Json]) -> None:
        super().__init__()
        self.programs, self.records = programs, records
        self.nodes: list[Node] = []
        self.peak = self.highest = 0
        threading.Thread(target=self.watch, daemon=True).start()

    def watch(self) -> None:
        while True:
            for node in self.nodes:
                with contextlib.suppress(OSError, IndexError):  # it is down
                    self.peak = max(self.peak, anonymous_mib(node))
            time.sleep(0.01)

    def add_node(self) -> None:
        seeds = [f"--seeds=127.0.0.1:{node.port}" for node in self.nodes[:1]]
        flags = [f"--memory-limit={LIMIT_MIB}MiB", "--max-shard-words=1000", *seeds]
        self.nodes.append(self.enter_context(Node(self.programs, *flags)))
        self.await_health()

    def await_health(self) -> None:
        run(self.nodes[-1], "health", "--wait=300s")

    def check(self, step: str, node: Node, *flags: str) -> None:
        items = map(json.loads, run(node, *flags, "-C", "c", "dump").splitlines())
        stored = {item["id"]: (item["value"], len(item["tags"])) for item in items}
        if stored != {key: (one, len(one["topics"])) for key, one in self.records.items()}:
            sys.exit(f"{step}: the {len(stored)} records differ from their source")
        print(f"{step}: {len(stored):,} equal records; at most {self.peak} MiB", flush=True)
        self.highest, self.peak = max(self.highest, self.peak), 0


def live_through(programs: Path, directory: Path, count: int) -> None:
    file, backup = directory / "all.ndjson", directory / "backup"
    with SmallCluster(programs, write_records(file, count, FULL_BYTES)) as cluster:
        nodes = cluster.nodes
        for _ in range(3):
            cluster.add_node()
        load(nodes[0], file)
        cluster.check("Load", nodes[1])

        nodes[2].process.kill()
        nodes[2].process.wait()
        for base in Path(nodes[2].directory.name, "data").glob("base-*"):
            base.unlink()
        load(nodes[0], file)
        cluster.check("A node loses its files, and misses a load", nodes[0])
        nodes[2].start()
        cluster.await_health()
        run(nodes[2], "cluster", "repair")
        cluster.check("Repair", nodes[2], "--consistency=one")

        cluster.add_node()
        cluster.check("A fourth node", nodes[3], "--consistency=one")
        prices = sorted(one["price"] for one in cluster.records.values())[:200]
        for node in nodes:
            page = Server(node.port, node.process.pid).send(
                [("GET", f"{ROUTE}/search?sort=price&limit=200", None)])
            if [item["value"]["price"] for item in json.loads(page)["items"]] != prices:
                sys.exit("a sorted page is wrong")
        run(nodes[3], "backup", backup)
        ids = directory / "ids"
        ids.write_text("\n".join(cluster.records))
        run(nodes[0], "-C", "c", "load", "--delete", ids)
        if int(run(nodes[1], "-C", "c", "count")) != 0:
            sys.exit("deleted records remain")
        run(nodes[1], "restore", "--replace", backup)
        cluster.check("Sorts, a backup, a deletion and a restore", nodes[2])
        if cluster.highest > LIMIT_MIB:
            sys.exit("a node has exceeded its limit")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path)
    parser.add_argument("--records", type=int, default=2_000)
    parts = {"speed": compare_loads, "cluster": live_through}
    parser.add_argument("--parts", nargs="+", choices=list(parts), default=list(parts))
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory:
        for part in options.parts:
            parts[part](options.programs, Path(directory), options.records)


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""What the everyday jobs with a CSV file cost, beside Meilisearch.

Usage: table_loads.py BIN_DIRECTORY [--items N...] [--meilisearch FILE] [--rounds N]

The file has an id, a phrase of datasets.sh, a brand and a price. A time is the CPU time of the
client and the server, until the server is idle, as the median of rounds in which they take turns.
"""
import argparse
import csv
import os
import random
import statistics
import subprocess
import tempfile
from pathlib import Path
from typing import Callable, Iterable, Iterator

from guarded_node import Json, Node
from results_page import Server, data_set, started_meilisearch

JOBS = ["a first load", "the same file again", "a tenth of the prices", "a new role"]
COLUMNS = ["id", "name", "brand", "price"]


def products(count: int) -> Iterator[Json]:
    rng = random.Random(1)
    for i, line in enumerate(rng.sample(data_set("phrases", count), count)):
        yield {"id": i, "name": line.partition("\t")[0], "price": rng.randrange(100_000) / 100,
               "brand": f"b{int(rng.paretovariate(0.7)) % 500}"}


def table(path: Path, columns: list[str], rows: Iterable[Json]) -> Path:
    with path.open("w", newline="") as file:
        writer = csv.DictWriter(file, columns, extrasaction="ignore")
        writer.writeheader()
        writer.writerows(rows)
    return path


def seconds(server: Server, job: Callable[[], object]) -> float:
    before = server.cpu_seconds() + sum(os.times()[2:4])
    job()
    server.await_idle()
    return server.cpu_seconds() + sum(os.times()[2:4]) - before


def ours(programs: Path, catalog: Path, prices: Path) -> list[float]:
    with Node(programs) as node:
        def cost(*arguments: object) -> float:
            command = [*node.command, "-q", "-C", "c", *map(str, arguments)]
            return seconds(Server(node.port, node.process.pid),
                           lambda: subprocess.run(command, check=True, capture_output=True))

        load = ["load", "--items", "--id-field=id", "--field=name", "--tag-field=brand", catalog]
        return [cost(*load), cost(*load), cost("load", "--update", "--records", prices),
                cost("collection", "fields", "c", "--add", "numbers=price")]


def theirs(program: Path, catalog: Path, prices: Path) -> list[float]:
    with tempfile.TemporaryDirectory() as folder, \
            started_meilisearch(program, Path(folder)) as server:
        def documents(method: str, file: Path) -> float:
            body = file.read_bytes().replace(b"price", b"price:number", 1)
            request = method, "/indexes/c/documents?primaryKey=id", body
            return seconds(server, lambda: server.send([request], "text/csv"))

        def settings(body: Json) -> float:
            return seconds(server, lambda: server.send([("PATCH", "/indexes/c/settings", body)]))

        settings({"searchableAttributes": ["name"], "filterableAttributes": ["brand"]})
        return [documents("POST", catalog), documents("POST", catalog), documents("PUT", prices),
                settings({"sortableAttributes": ["price"]})]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path)
    parser.add_argument("--items", type=int, nargs="+", default=[50_000, 500_000])
    parser.add_argument("--meilisearch", type=Path)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    for count in options.items:
        with tempfile.TemporaryDirectory() as folder:
            catalog = table(Path(folder, "catalog.csv"), COLUMNS, products(count))
            prices = table(Path(folder, "prices.csv"), ["id", "price"],
                           (one | {"price": one["id"] % 997} for one in products(count)
                            if one["id"] % 10 == 0))
            own, other = [], []
            for _ in range(options.rounds):
                own.append(ours(options.programs, catalog, prices))
                if options.meilisearch:
                    other.append(theirs(options.meilisearch, catalog, prices))
        print(f"{count:,} rows")
        first = statistics.median(one[0] for one in own)
        for i, job in enumerate(JOBS):
            time = statistics.median(one[i] for one in own)
            line = f"  {job:24}{time:7.2f} s, {time / first:.2f} of the first load"
            if other:
                peer = statistics.median(one[i] for one in other)
                line += f"; Meilisearch {peer:.2f} s, ratio {peer / time:.2f}"
            print(line, flush=True)


if __name__ == "__main__":
    main()

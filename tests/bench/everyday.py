#!/usr/bin/env python3
"""What the commands and routes cost at a usual size and at ten times that, beside their peers.

Usage: everyday.py BIN_DIRECTORY [--words N] [--items N] [--parts PART...] [--only PATTERN]
                   [--redis BIN_DIRECTORY] [--meilisearch FILE] [--beside BIN_DIRECTORY]

everyday_jobs.py lists the jobs. A time is the CPU time of the commands and all servers, until the
servers are idle. A ratio is the other's time divided by ours. Words are phrases of one to four
dictionary words with weights, in random order. Redis syncs its log at every write, and holds the
words in one sorted set, without weights. With --only, the loads run too, since others need them.
"""
import argparse
import contextlib
import json
import os
import random
import re
import resource
import shlex
import signal
import socket
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Iterator
from urllib.parse import quote

import everyday_jobs
from everyday_jobs import Job
from guarded_node import SECRET, Node
from results_page import Server, data_set, started_meilisearch
from table_loads import COLUMNS, table

GROWTH_MAX, CONNECTIONS, WORDS_PER_TENANT = 12, 32, 10_000
MEDIA_TYPES = {".csv": "text/csv", ".txt": "text/plain", ".json": "application/json"}


@dataclass
class Side:
    """A program under test. `alias` defines its client for the shell."""
    servers: list[Server]
    alias: str
    folder: Path
    words: list[str]
    items: int
    nodes: list[Node] = field(default_factory=list)
    response: bytes = b""  # to the last request

    def cpu_seconds(self) -> float:
        """Redis forks to write its files."""
        children = resource.getrusage(resource.RUSAGE_CHILDREN)
        return children.ru_utime + children.ru_stime + sum(
            one.cpu_seconds() + sum(map(int, Path(f"/proc/{one.pid}/stat").read_text().split()[
                15:17])) / os.sysconf("SC_CLK_TCK") for one in self.servers)

    def await_idle(self, pause: float) -> None:
        before = -1.0
        while self.cpu_seconds() - before > 0.04 * pause * len(self.servers):
            before = self.cpu_seconds()
            time.sleep(pause)

    def cost(self, job: str, times: int) -> float:
        for name in re.findall(r"%<(\w+)>", job):
            value = re.findall(f'"{name}":"(.*?)"', self.response.decode())[0]
            job = job.replace(f"%<{name}>", value)
        job = job.replace("%s", SECRET)
        lines = [job.replace("%i", str(i)).replace("%n", str(self.items)).replace("%w", word)
                 .replace("%p", word[:1 + i % 4]) for i, word in enumerate(self.words[:times])]
        before = self.cpu_seconds()
        if times > 1_000:
            self.send_concurrently(lines)
        elif job.split()[0].isupper():
            self.send(lines)
        elif job.split()[0] in ("join", "kill"):
            getattr(self, job.split()[0])()
        else:
            self.run(lines)
        self.await_idle(1 if times == 1 else 0.1)
        if self.cpu_seconds() - before > 1 and times == 1:
            self.await_idle(4)  # a node merges its index after some quiet seconds
        return (self.cpu_seconds() - before) / times

    def run(self, lines: list[str]) -> None:
        script = "\n".join([self.alias, *(f"{line}\n[ $? -le 1 ] || exit" for line in lines)])
        done = subprocess.run(["sh", "-c", script], cwd=self.folder, text=True,
                              stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)
        if done.returncode != 0 or "Usage" in done.stderr:
            sys.exit(f"{lines[0]}: {done.stderr}")

    def send(self, lines: list[str]) -> None:
        requests, kind = [], "application/json"
        for line in lines:
            method, path, body = (*line.split(" ", 2), "")[:3]
            data = body.encode()
            if body.startswith("<"):
                file = self.folder / body[1:]
                data, kind = file.read_bytes(), MEDIA_TYPES[file.suffix]
            requests.append((method, quote(path, "/?&=*+"), data))
        self.response = self.servers[0].send(requests, kind)

    def send_concurrently(self, lines: list[str]) -> None:
        """Each connection has one request in flight, in HTTP or in Redis's inline form."""
        head = f" HTTP/1.1\r\nHost: n\r\nAuthorization: Bearer {SECRET}\r\n" if self.nodes else ""
        with contextlib.ExitStack() as stack:
            address = "127.0.0.1", self.servers[0].port
            peers = [stack.enter_context(socket.create_connection(address))
                     for _ in range(CONNECTIONS)]
            for first in range(0, len(lines), CONNECTIONS):
                for peer, line in zip(peers, lines[first:]):
                    peer.sendall(f"{line}{head}\r\n".encode())
                assert all(peer.recv(65_536).startswith((b"HTTP/1.1 200", b"*")) for peer in peers)

    def join(self) -> None:
        first = self.nodes[0]
        self.nodes.append(node := Node(first.programs, f"--seeds=127.0.0.1:{first.port}"))
        self.servers.append(Server(node.port, node.process.pid))
        self.alias += f"\nlast=127.0.0.1:{node.port} data={node.directory.name}/data"
        self.run(["t health --wait 5m"])
        while json.loads(self.servers[0].send([("GET", "/api/v1/cluster", None)]))["copies"] < min(
                3, len(self.nodes)):
            time.sleep(0.2)

    def kill(self) -> None:
        """Kills the newest live node. Its CPU time stays readable until it is reaped."""
        live = [one for one in self.servers
                if Path(f"/proc/{one.pid}/stat").read_text().split()[2] != "Z"]
        os.kill(live[-1].pid, signal.SIGKILL)
        down = {"address": f"127.0.0.1:{live[-1].port}", "state": "down"}
        while not any(down.items() <= one.items() for one in json.loads(self.servers[0].send(
                [("GET", "/api/v1/cluster", None)]))["nodes"]):
            time.sleep(0.2)


def write_inputs(folder: Path, words: int, items: int) -> list[str]:
    """Returns stored words of one term."""
    rng = random.Random(1)
    terms = [one for one in data_set("words") if one.isascii() and one.isalpha()]
    phrases = [" ".join(rng.choices(terms, k=rng.randint(1, 4))) for _ in range(words * 11 // 10)]
    listed = list(dict.fromkeys(phrases))[:words]
    (folder / "words.txt").write_text(
        "".join(f"{one}\t{int(rng.paretovariate(0.8)) % 10**9}\n" for one in listed))
    (folder / "words.redis").write_text("".join(f'ZADD w 0 "{one}"\r\n' for one in listed))
    rows = [{"id": i, "name": name, "brand": f"b{int(rng.paretovariate(0.7)) % 500}",
             "price": rng.randrange(100_000) / 100} for i, name in enumerate(phrases[:items])]
    table(folder / "items.csv", COLUMNS, rows)
    (folder / "batch.json").write_text(json.dumps({"requests": [
        {"action": "addObject", "body": {"objectID": str(row["id"]), **row}}
        for row in rows[:items // 50]]}))
    return rng.choices([one for one in listed if " " not in one], k=16_000)


@contextlib.contextmanager
def trifecta(programs: Path, inputs: Side) -> Iterator[Side]:
    node = Node(programs.resolve())
    side = Side([Server(node.port, node.process.pid)],
                f't() {{ {shlex.join(node.command)} -q "$@"; }}\n'
                f"export TRIFECTA_KEY_FILE={node.directory.name}/secret",
                inputs.folder, inputs.words, inputs.items, [node])
    try:
        yield side
    finally:
        for one in side.nodes:
            one.__exit__()


@contextlib.contextmanager
def redis(programs: Path, inputs: Side) -> Iterator[Side]:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    with tempfile.TemporaryDirectory() as folder, subprocess.Popen(
            [programs / "redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", "",
             "--appendonly", "yes", "--appendfsync", "always", "--repl-diskless-sync-delay", "0"],
            cwd=folder, stdout=subprocess.DEVNULL) as process:
        try:
            side = Side([Server(port, process.pid)],
                        f'r() {{ {programs}/redis-cli -p {port} "$@"; }}',
                        inputs.folder, inputs.words, inputs.items)
            side.await_idle(0.5)
            yield side
        finally:
            process.kill()


@contextlib.contextmanager
def meilisearch(program: Path, inputs: Side) -> Iterator[Side]:
    with tempfile.TemporaryDirectory() as folder, \
            started_meilisearch(program, Path(folder)) as server:
        yield Side([server], f'm() {{ curl -sSf "http://127.0.0.1:{server.port}$1"; }}',
                   inputs.folder, inputs.words, inputs.items)


def prepare_cluster(programs: Path, inputs: Side, tenants: int) -> None:
    with trifecta(programs, inputs) as source:
        source.run([f"echo id,name'\n'1,sofa | t -C t{i} load --items --format csv --id-field id "
                    f"--field name -\necho sofa, couch | t -C t{i} synonyms -\n"
                    f"echo sofa, 1 | t -C t{i} pins -" for i in range(tenants)])
        source.run(["t backup tenants.zst"])
    with trifecta(programs, inputs) as source:
        source.run(["t load words.txt", "t backup words.zst"])


def measure(options: argparse.Namespace, part: str, factor: int) -> dict[Job, dict[str, float]]:
    """Returns the seconds of each job by side."""
    costs: dict[Job, dict[str, float]] = {}
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        words, items = options.words * factor, options.items * factor
        inputs = Side([], "", folder, write_inputs(folder, words, items), items)
        if part == "cluster":
            prepare_cluster(options.beside or options.programs, inputs, words // WORDS_PER_TENANT)
        sides = {name: stack.enter_context(start(path, inputs)) for name, start, path in [
            ("ours", trifecta, options.programs), ("beside", trifecta, options.beside),
            ("redis", redis, part == "words" and options.redis),
            ("meilisearch", meilisearch, part == "items" and options.meilisearch)] if path}
        for side in [*sides.values()] * 2 * (part == "cluster"):
            side.join()
        for number, job in enumerate(getattr(everyday_jobs, part.upper())):
            if number < 2 or re.search(options.only, job.ours):
                costs[job] = {name: side.cost(line, job.times) for name, side in sides.items()
                              if (line := getattr(job, name, job.ours))}
    return costs


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path)
    parser.add_argument("--words", type=int, default=200_000)
    parser.add_argument("--items", type=int, default=50_000)
    parser.add_argument("--parts", nargs="+", default=["words", "items", "cluster"])
    parser.add_argument("--only", default="")
    for name in "--redis", "--meilisearch", "--beside":
        parser.add_argument(name, type=Path)
    options = parser.parse_args()
    for part in options.parts:
        usual, large = measure(options, part, 1), measure(options, part, 10)
        print(f"{part:56}{'ms':>10}{'at 10x':>10}{'growth':>7}  ratios")
        for job, small in usual.items():
            growth = large[job]["ours"] / small["ours"]
            line = f"{job.ours[:55]:56}{small['ours'] * 1e3:10.3f}{large[job]['ours'] * 1e3:10.3f}"
            line += f"{growth:7.1f}" + "  GROWS" * (growth > GROWTH_MAX)
            for name in small.keys() - {"ours"}:
                ratios = [one[name] / one["ours"] for one in (small, large[job])]
                line += f"  {name} {ratios[0]:.2f} {ratios[1]:.2f}" + " BEHIND" * (min(ratios) < 1)
            print(line, flush=True)


if __name__ == "__main__":
    main()

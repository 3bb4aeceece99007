"""A trifectad with a token and a search secret, for the measurements of its guards."""
import http.client
import json
import os
import random
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any, Callable

Json = dict[str, Any]
SECRET = "s" * 32
IMMUTABLE_FILES = ("base-", "index-")
FACETS = {"facets": ["*"]}
LONG_TAGS = {"highlightPreTag": "<" + "x" * 127, "highlightPostTag": "<" + "y" * 127}


def words(count: int, values: int) -> list[str]:
    return [f"w{random.randrange(values):x}" for _ in range(count)]


def batch(records: list[Json]) -> Json:
    return {"requests": [{"action": "addObject", "body": {"objectID": i, "name": "w", **record}}
                         for i, record in enumerate(records)]}


def searches(count: int, parameters: Json) -> Json:
    """Each has another filter, so that no cache serves it."""
    return {"requests": [{"indexName": "c", "query": "w", "hitsPerPage": 100, **parameters,
                          "filters": f"NOT x:{random.getrandbits(40)}"} for _ in range(count)]}


def cpu_seconds(pid: int) -> float:
    times = Path(f"/proc/{pid}/stat").read_text().split()[13:15]
    return sum(map(int, times)) / os.sysconf("SC_CLK_TCK")


def anonymous_mib(node: "Node") -> int:
    status = Path(f"/proc/{node.process.pid}/status").read_text()
    return int(status.split("RssAnon:")[1].split()[0]) // 1024


def share_or_copy(source: str, target: str) -> None:
    """A node never changes a base file or a segment of its index, so nodes can share them."""
    if Path(source).name.startswith(IMMUTABLE_FILES):
        os.link(source, target)
    else:
        shutil.copy(source, target)


class Node:
    def __init__(self, programs: Path, *flags: str, parent: Path | None = None,
                 data: Path | None = None) -> None:
        """The node's directory is made in `parent`. The node starts on a copy of `data`."""
        self.directory = tempfile.TemporaryDirectory(dir=parent)
        if data:
            shutil.copytree(data, Path(self.directory.name, "data"), copy_function=share_or_copy)
        self.programs, self.flags, self.port = programs, flags, 0
        self.start()

    def start(self) -> None:
        programs, flags = self.programs, self.flags
        secret, log = Path(self.directory.name, "secret"), Path(self.directory.name, "log")
        secret.write_text(SECRET)
        with log.open("w") as stream:
            self.process = subprocess.Popen(
                [programs / "trifectad", "--config=/dev/null", f"--listen=127.0.0.1:{self.port}",
                 f"--data-dir={self.directory.name}/data", f"--token-file={secret}",
                 f"--search-key-file={secret}", *flags], stderr=stream)
        while not (ready := re.search(r"ready on \S*:(\d+):", log.read_text())):
            if self.process.poll() is not None:
                sys.exit(log.read_text())
            time.sleep(0.05)
        self.port = int(ready[1])
        self.command = [str(programs / "trifecta"), f"--node=127.0.0.1:{self.port}",
                        f"--token-file={secret}"]

    def restart(self) -> None:
        self.process.terminate()
        self.process.wait()
        self.start()

    def read_files(self) -> None:
        """Some virtual machines evict idle pages, so a node that was loaded first would wait for
        the disk more than its rival."""
        for path in Path(self.directory.name, "data").rglob("*"):
            if path.name.startswith(IMMUTABLE_FILES):
                with path.open("rb") as source, open(os.devnull, "wb") as sink:
                    shutil.copyfileobj(source, sink)

    def __enter__(self) -> "Node":
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()
        self.directory.cleanup()

    def call(self, method: str, path: str, body: Json | bytes | None, bearer: str = SECRET,
             pause: float = 0) -> tuple[int, bytes]:
        """Returns the status and the start of the response. `pause` makes it a slow reader."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port)
        if pause:
            connection.sock = socket.socket()
            connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 16_384)
            connection.sock.connect(("127.0.0.1", self.port))
        connection.request(method, path, json.dumps(body) if isinstance(body, dict) else body,
                           {"Authorization": f"Bearer {bearer}"})
        response = connection.getresponse()
        start = response.read(2_000)
        while response.read(65_536):
            time.sleep(pause)
        return response.status, start

    def load(self, name: str, records: list[Json]) -> str:
        """Creates a collection whose tags are the member `labels`, and returns a key for it."""
        fields = {"id": "objectID", "text": "name", "value": "*", "tags": ["labels"]}
        self.call("PUT", f"/api/v1/collections/{name}",
                  {"type": "items", "ranking": "weight", "fields": fields})
        status, problem = self.call("POST", f"/1/indexes/{name}/batch", batch(records))
        if status != 200:
            sys.exit(f"cannot load the records: {problem!r}")
        return str(json.loads(self.call("POST", f"/api/v1/collections/{name}/keys", {})[1])["key"])

    def cpu_ms(self) -> float:
        """Of the threads that serve requests, which leaves out indexing and checkpoints."""
        return sum(int((task / "schedstat").read_text().split()[0])
                   for task in Path(f"/proc/{self.process.pid}/task").iterdir()
                   if (task / "comm").read_text().startswith("http")) / 1e6

    def seconds_until_stored(self, work: Callable[[], object]) -> float:
        """CPU time of the node and of other children, until it is idle after a restart."""
        def total() -> float:
            return cpu_seconds(self.process.pid) + sum(os.times()[2:4])

        def await_idle() -> None:
            quiet = 0
            while quiet < 4:
                last = total()
                time.sleep(1)
                quiet = quiet + 1 if total() - last < 0.025 else 0

        before = total()
        work()
        await_idle()
        self.restart()
        await_idle()  # a shutdown leaves the merge of its last index segment to the next start
        return total() - before

    def peak_mib(self) -> int:
        status = Path(f"/proc/{self.process.pid}/status").read_text()
        return int(status.split("VmHWM:")[1].split()[0]) // 1024

"""Loopback clusters whose nodes can run the programs of different releases."""
import contextlib
import email.utils
import http.client
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

DEADLINE_SECONDS = 120
POLL_SECONDS = 0.05
# That of the last release, which alone may run beside the new programs.
LAST_PROTOCOL = 7
ENVIRONMENT = {
    "PATH": os.environ.get("PATH", ""),
    "LC_ALL": "C.UTF-8",
    "TRIFECTA_CONFIG": os.devnull,
}
# Such as +365d: the programs get that wall clock, through libfaketime.
if CLOCK_OFFSET := os.environ.get("TRIFECTA_CLOCK_OFFSET"):
    ENVIRONMENT |= {
        "LD_PRELOAD": str(next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"))),
        "FAKETIME": CLOCK_OFFSET, "FAKETIME_DONT_FAKE_MONOTONIC": "1", "FAKETIME_DISABLE_SHM": "1"}
# What a request raises when the node is down or closes the connection.
CONNECTION_ERRORS = (OSError, http.client.HTTPException)

Completed = subprocess.CompletedProcess[str]


class Failure(Exception):
    """A requirement of the test does not hold."""


class RequestFailed(Failure):
    """The request was not acknowledged. A write may or may not have been applied."""


def require(condition: bool, message: str) -> None:
    if not condition:
        raise Failure(message)


def require_same_lines(actual: str, expected: str, what: str) -> None:
    missing = sorted(set(expected.splitlines()) - set(actual.splitlines()))
    unexpected = sorted(set(actual.splitlines()) - set(expected.splitlines()))
    require(actual == expected,
            f"{what} differs in content or order: {len(missing)} lines missing {missing[:5]}, "
            f"{len(unexpected)} unexpected {unexpected[:5]}")


def wait_until(condition: Callable[[], bool], what: str) -> None:
    deadline = time.monotonic() + DEADLINE_SECONDS
    while not condition():
        require(time.monotonic() < deadline, f"timed out waiting until {what}")
        time.sleep(POLL_SECONDS)


def run(argv: Sequence[str | Path], stdin: str = "",
        environment: Mapping[str, str] | None = None) -> Completed:
    return subprocess.run(argv, input=stdin, capture_output=True, encoding="utf-8", check=False,
                          env={**ENVIRONMENT, **(environment or {})}, timeout=DEADLINE_SECONDS)


def output_of(result: Completed) -> str:
    """The standard output of a command that must have succeeded."""
    command = " ".join(map(str, result.args))
    require(result.returncode == 0,
            f"'{command}' exited with {result.returncode}: {result.stderr or result.stdout}")
    return result.stdout


@dataclass(frozen=True)
class Programs:
    """The daemon and the CLI of one build."""

    name: str
    directory: Path

    @property
    def daemon(self) -> Path:
        return self.directory / "trifectad"

    @property
    def cli(self) -> Path:
        return self.directory / "trifecta"


@dataclass(frozen=True)
class Response:
    status: int
    headers: http.client.HTTPMessage
    body: str


class Endpoint:
    """A node as its clients see it."""

    def __init__(self, port: int) -> None:
        self.port = port
        self.address = f"127.0.0.1:{port}"
        self.headers: dict[str, str] = {}  # of every request

    def request(self, method: str, target: str, body: str | None = None,
                headers: Mapping[str, str] | None = None) -> Response:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=DEADLINE_SECONDS)
        with contextlib.closing(connection):
            connection.request(method, target, body.encode() if body else None,
                               {**self.headers, **(headers or {})})
            response = connection.getresponse()
            return Response(response.status, response.headers, response.read().decode())

    def send(self, method: str, target: str, body: str | None = None,
             headers: Mapping[str, str] | None = None) -> str:
        """The body of a successful response. Raises RequestFailed otherwise."""
        try:
            response = self.request(method, target, body, headers)
        except CONNECTION_ERRORS as error:
            raise RequestFailed(f"{method} {target}: {error!r}") from error
        if response.status >= 300:
            raise RequestFailed(f"{method} {target}: {response.status} {response.body}")
        return response.body

    def now(self) -> float:
        """The node's wall clock, in whole seconds since 1970."""
        date: str = self.request("GET", "/live").headers["Date"]
        return email.utils.parsedate_to_datetime(date).timestamp()

    def command(self, programs: Programs, *arguments: str, stdin: str = "") -> Completed:
        return run([programs.cli, "--node", self.address, *arguments], stdin)


class Node(Endpoint):
    """A data directory and an address, served by at most one process at a time."""

    def __init__(self, data_dir: Path, port: int = 0) -> None:
        self.name = data_dir.name
        self.data_dir = data_dir
        self.log = data_dir.with_suffix(".log")
        self.flags: list[str] = []
        self._process: subprocess.Popen[bytes] | None = None
        # A bound socket that does not listen lets the daemon bind the same port, and keeps the
        # kernel from giving the port to anyone else while the node is down.
        self._reservation = socket.socket()
        self._reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self._reservation.bind(("127.0.0.1", port))
        super().__init__(self._reservation.getsockname()[1])

    def start(self, programs: Programs) -> None:
        with self.log.open("ab") as log:
            self._process = subprocess.Popen(
                [programs.daemon, "--config", os.devnull, "--data-dir", self.data_dir,
                 "--listen", self.address, *self.flags],
                env=ENVIRONMENT, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def wait_for_exit(self) -> int:
        assert self._process is not None
        status = self._process.wait(DEADLINE_SECONDS)
        self._process = None
        return status

    def run_until_exit(self, programs: Programs) -> tuple[int, str]:
        """The exit status and the log of a daemon that is expected to refuse to start."""
        logged = self.log.stat().st_size
        self.start(programs)
        return self.wait_for_exit(), self.log.read_bytes()[logged:].decode()

    def send_signal(self, number: int) -> None:
        assert self._process is not None
        self._process.send_signal(number)

    def restart(self, programs: Programs) -> None:
        self.stop()
        self.start(programs)
        self.wait_until_ready()

    def stop(self) -> None:
        self.send_signal(signal.SIGTERM)
        status = self.wait_for_exit()
        require(status == 0, f"{self.name} exited with {status} on SIGTERM")

    def kill(self) -> None:
        if self._process is not None:
            self._process.kill()
            self.wait_for_exit()

    def close(self) -> None:
        self.kill()
        self._reservation.close()

    def is_ready(self) -> bool:
        assert self._process is not None
        status = self._process.poll()
        require(status is None, f"{self.name} exited unexpectedly with {status}")
        try:
            return self.request("GET", "/ready").status == 200
        except CONNECTION_ERRORS:
            return False

    def wait_until_ready(self) -> None:
        wait_until(self.is_ready, f"{self.name} is ready")

    def view(self) -> Any:
        """The cluster as this node sees it."""
        return json.loads(self.send("GET", "/api/v1/cluster"))

    def protocol(self) -> int:
        """The cluster's protocol version; 0 in release 7ed675a, which has none."""
        return int(self.view().get("protocol_version", 0))


class Cluster:
    """Nodes node1, node2, ... in one directory; the first is the seed of the others."""

    def __init__(self, directory: Path, ports: Sequence[int]) -> None:
        self.directory = directory
        self.nodes = [Node(directory / f"node{i}", port) for i, port in enumerate(ports, 1)]
        for node in self.nodes[1:]:
            node.flags += ["--seeds", self.nodes[0].address]

    def start(self, programs: Programs) -> None:
        for node in self.nodes:
            node.start(programs)

    def is_healthy(self) -> bool:
        """Whether every node reports all nodes up, three replicas and no change in progress."""
        def reports_healthy(view: Any) -> bool:
            states = [member["state"] for member in view["nodes"]]
            return (states == ["up"] * len(self.nodes) and view["health"] == "healthy"
                    and view["copies"] == 3 and not view.get("operation"))

        return all(node.is_ready() and reports_healthy(node.view()) for node in self.nodes)

    def wait_until_healthy(self) -> None:
        wait_until(self.is_healthy, "every node reports a healthy cluster with three replicas")

    def wait_until_switched(self) -> None:
        def has_switched(view: Any) -> bool:
            return all(member["protocol_version"] == view["protocol_version"]
                       for member in view["nodes"])

        wait_until(lambda: all(has_switched(node.view()) for node in self.nodes),
                   "the cluster uses the protocol version of its nodes")

    def stop_and_check(self, programs: Programs) -> None:
        for node in self.nodes:
            node.stop()
        for node in self.nodes:
            output_of(run([programs.cli, "check", node.data_dir]))


@contextlib.contextmanager
def temporary_cluster(size: int) -> Iterator[Cluster]:
    """A cluster on free ports, not yet started. A failure keeps its data directories and logs."""
    cluster = Cluster(Path(tempfile.mkdtemp(prefix="trifecta-upgrade-")), [0] * size)
    try:
        yield cluster
    except Exception:
        print(f"data directories and logs are in {cluster.directory}", file=sys.stderr)
        raise
    finally:
        for node in cluster.nodes:
            node.close()
    shutil.rmtree(cluster.directory)


def main(test: Callable[..., None]) -> None:
    """Runs test(old, ..., new) with the programs that the command line names."""
    if len(sys.argv) < 4 or len(sys.argv) % 2:
        print(f"usage: {sys.argv[0]} (RELEASE OLD_BIN_DIR)... NEW_BIN_DIR", file=sys.stderr)
        sys.exit(2)
    # Unwind on SIGTERM, so that no node outlives the test.
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    releases = [*zip(sys.argv[1::2], sys.argv[2::2]), ("new", sys.argv[-1])]
    try:
        test(*(Programs(name, Path(directory).resolve()) for name, directory in releases))
    except (Failure, subprocess.TimeoutExpired) as failure:
        sys.exit(f"FAILED: {failure}")

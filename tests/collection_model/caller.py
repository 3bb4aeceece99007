"""Requests and commands for one node, and the incidents that befall them."""
import contextlib
import http.client
import json
import re
import select
import signal
import socket
import struct
import subprocess
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from deployment import TOKEN, Deployment, Failure
from relay import Reply, relay_to

Json = Any
DEADLINE_SECONDS = 120
POLL_SECONDS = 0.05
NO_REPLY = Reply(0, {}, b"no response")
RETRYABLE = (NO_REPLY.status, 503, 504)
# Exit statuses of the CLI.
REFUSALS = (2, 4)
UNKNOWN_OUTCOMES = (3, 5, 6, 128 + signal.SIGINT, -signal.SIGINT)


class Refused(Exception):
    """The operation has ended without an acknowledgement. Parts of it may have taken effect."""


class Unknown(Exception):
    """The operation may have taken effect, or may still do so."""


@dataclass
class Incident:
    """What happens at the first request whose method and target match `moment`."""

    moment: str
    kind: str  # "pause", "leave" or "kill"
    # How long the node has the request before the client leaves or the kill, unless it responds.
    # With None, the client leaves before it sends the request.
    seconds: float | None = None
    during_pause: Callable[[], None] = field(default=lambda: None)


def poll(condition: Callable[[], bool], seconds: float) -> bool:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(POLL_SECONDS)
    return True


class Caller:
    def __init__(self, deployment: Deployment, node: int, incident: Incident | None = None) -> None:
        self.deployment = deployment
        self.node = node
        self._incidents = [incident] if incident else []
        self._idle: list[http.client.HTTPConnection] = []
        self._command: subprocess.Popen[str] | None = None

    def close(self) -> None:
        while self._idle:
            self._idle.pop().close()

    def _incident_at(self, request: str) -> Incident | None:
        with contextlib.suppress(IndexError):
            if re.search(self._incidents[0].moment, request):
                return self._incidents.pop()
        return None

    def _exchange(self, method: str, target: str, body: bytes | None,
                  headers: Mapping[str, str]) -> Reply:
        incident = self._incident_at(f"{method} {target}")
        if incident and incident.kind == "pause":
            incident.during_pause()
            incident = None
        try:
            connection = self._idle.pop()
        except IndexError:
            connection = http.client.HTTPConnection(
                "127.0.0.1", self.deployment.nodes[self.node].port, timeout=DEADLINE_SECONDS)
        try:
            if incident is None or incident.seconds is not None:
                connection.request(method, target, body, headers)
            if incident:
                self._suffer(incident, connection)
            response = connection.getresponse()
            reply = Reply(response.status, dict(response.headers), response.read())
        except (OSError, http.client.HTTPException):
            connection.close()
            self.deployment.await_node(self.node)
            return NO_REPLY
        self._idle.append(connection)
        return reply

    def _suffer(self, incident: Incident, connection: http.client.HTTPConnection) -> None:
        if incident.seconds is not None:
            select.select([connection.sock], [], [], incident.seconds)
            # Only a reset tells the node at once that its client has left.
            connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        if incident.kind == "kill":
            self.deployment.kill_and_restart(self.node)
            return
        if self._command:
            self._command.send_signal(signal.SIGINT)
        raise ConnectionAbortedError

    def send(self, method: str, target: str, body: Json = None, credential: str = TOKEN,
             headers: Mapping[str, str] | None = None) -> Reply:
        identity = ({"X-Algolia-API-Key": credential} if target.startswith("/1/")
                    else {"Authorization": f"Bearer {credential}"})
        reply = self._exchange(method, target, None if body is None else json.dumps(body).encode(),
                               {"Content-Type": "application/json", **identity, **(headers or {})})
        if reply.status >= 500 and reply.status not in RETRYABLE:
            raise Failure(f"response: {method} {target}: {reply}")
        return reply

    def write(self, method: str, target: str, body: Json = None,
              headers: Mapping[str, str] | None = None) -> Json:
        """The body of an acknowledgement. Raises Refused or Unknown otherwise."""
        reply = self.send(method, target, body, headers=headers)
        if reply.status in RETRYABLE:
            raise Unknown(str(reply))
        result = json.loads(reply.body or "{}")
        if reply.status >= 300 or result.get("rejected"):
            raise Refused(str(reply))
        return result

    def insist(self, method: str, target: str, body: Json = None, credential: str = TOKEN,
               refusals: tuple[int, ...] = ()) -> Reply:
        """Repeats a request until it succeeds, or gets one of the `refusals`."""
        reply = NO_REPLY

        def is_answered() -> bool:
            nonlocal reply
            reply = self.send(method, target, body, credential)
            return reply.status not in RETRYABLE

        poll(is_answered, DEADLINE_SECONDS)
        if reply.status not in (200, *refusals):
            raise Failure(f"response: {method} {target} {json.dumps(body)}: {reply}")
        return reply

    def command(self, *arguments: str, text: str = "", successes: tuple[int, ...] = (0,)) -> str:
        """Runs the CLI with this input, and returns its output. Raises Refused or Unknown."""
        deployment = self.deployment
        with relay_to(self._exchange) as address:
            self._command = subprocess.Popen(
                [deployment.programs.cli, "--config=/dev/null", f"--node={address}",
                 "--timeout=60s", f"--token-file={deployment.directory}/cli-token", *arguments],
                env={"LC_ALL": "C.UTF-8", "TMPDIR": str(deployment.directory)}, encoding="utf-8",
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
            try:
                printed, output = self._command.communicate(text, DEADLINE_SECONDS)
            except subprocess.TimeoutExpired:
                self._command.kill()
                printed, output = "", f"it did not end: {self._command.communicate()[1]}"
        status, self._command = self._command.returncode, None
        summary = f"exit status {status}: {' '.join(output.split())[-400:]}"
        if status in REFUSALS:
            raise Refused(summary)
        if status in UNKNOWN_OUTCOMES:
            raise Unknown(summary)
        if status not in successes:
            raise Failure(f"response: trifecta {' '.join(arguments)}: {summary}")
        return printed

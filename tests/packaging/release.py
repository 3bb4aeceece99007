"""A Helm release under test, and a client that writes to it through its Service."""

import base64
import contextlib
import json
import threading
import urllib.request
from typing import Any, Iterator

from control_plane import NAMESPACE, ControlPlane
from support import REPOSITORY, run, wait_until

CHART = REPOSITORY / "daemon/packaging/helm"


class Release:
    def __init__(self, api: ControlPlane, release: str) -> None:
        self.release = release
        self.name = f"{release}-trifecta"
        self.words: set[str] = set()  # acknowledged
        self._api = api
        self._attempted: set[str] = set()

    def command(self, *values: str) -> list[str]:
        """Installs or upgrades with these values, without waiting for the pods."""
        return ["helm", "upgrade", "--install", self.release, str(CHART), "--reuse-values",
                "--set", ",".join(["image.repository=trifecta", "minReadySeconds=2", *values])]

    def apply(self, *values: str) -> None:
        run(*self.command(*values), "--wait")

    def cli(self, *arguments: str, pod: int = 0, stdin: str = "") -> str:
        return run("kubectl", "exec", "-i", f"{self.name}-{pod}", "--", "trifecta", *arguments,
                   stdin=stdin)

    def secret(self, key: str) -> str:
        return base64.b64decode(self._api.get(f"secrets/{self.name}")["data"][key]).decode()

    def pods(self) -> list[Any]:
        return self._api.items(f"pods?labelSelector=app.kubernetes.io/instance={self.release},"
                               "app.kubernetes.io/component=node")

    def nodes(self) -> list[Any]:
        return list(json.loads(self.cli("cluster-status", "--json"))["nodes"])

    def load(self, count: int) -> None:
        words = {f"{chr(97 + number % 26)}{number:06}" for number in range(count)}
        self.cli("load", stdin="\n".join(words))
        self.words |= words

    def await_pods(self, count: int) -> None:
        def settled() -> bool:
            pods = self.pods()
            return len(pods) == count and all(
                "deletionTimestamp" not in pod["metadata"]
                and pod["status"].get("containerStatuses", [{}])[0].get("ready") for pod in pods)
        wait_until(f"{self.name} has {count} ready pods", settled)

    def verify(self, count: int) -> None:
        """The pods form one healthy cluster, and each returns every acknowledged word."""
        self.await_pods(count)
        for pod in range(count):
            self.cli("health", "--wait", "2m", pod=pod)
            members = self.cli("cluster", "nodes", pod=pod)
            assert len(members.splitlines()) == count, members
            found = set(self.cli("dump", pod=pod).split())
            assert self.words <= found, f"pod {pod} lacks {len(self.words - found)} words"
            assert found <= self.words | self._attempted, f"pod {pod} has words never written"

    @contextlib.contextmanager
    def writing(self) -> Iterator[list[str]]:
        """Adds about 20 words per second meanwhile, without retries. Yields the failures."""
        failures: list[str] = []
        done, token, before = threading.Event(), self.secret("token"), len(self.words)

        def write() -> None:
            while not done.wait(0.05):
                word = f"{chr(97 + len(self._attempted) % 26)}live{len(self._attempted)}"
                self._attempted.add(word)
                request = urllib.request.Request(
                    f"http://{self.name}.{NAMESPACE}.svc:8000/api/v1/words/{word}", method="PUT",
                    headers={"Authorization": f"Bearer {token}"})
                try:
                    urllib.request.urlopen(request, timeout=15).close()
                    self.words.add(word)
                except OSError as error:
                    failures.append(f"{word}: {error}")

        writer = threading.Thread(target=write)
        writer.start()
        try:
            yield failures
        finally:
            done.set()
            writer.join()
        assert len(self.words) > before, f"no write succeeded: {failures[:3]}"

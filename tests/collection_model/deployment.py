"""The nodes that many seeds share, and their kills."""
import json
import sys
import threading
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parent.parent / "releases"))
from cluster import Cluster, Failure, Node, Programs, wait_until  # noqa: E402

__all__ = ["SEARCH_SECRET", "TOKEN", "Deployment", "Failure"]

TOKEN = "t" * 32
# The CLI cannot discover nodes with a scoped token, so all its requests pass a relay.
SCOPED_TOKEN = "c" * 32
SEARCH_SECRET = "s" * 32


class Deployment:
    """One node or a cluster. It is safe to use from several threads."""

    def __init__(self, programs: Path, directory: Path, size: int, *flags: str,
                 copies: int = 3) -> None:
        directory.mkdir()
        self.programs = Programs("tested", programs)
        self.directory = directory
        self.size = size
        self.copies = min(copies, size)
        self.kills = 0
        self.nodes = Cluster(directory, [0] * size).nodes
        for node in self.nodes:
            # A reader that takes a short page for the last one then loses entries.
            node.flags += ["--page-size=2KiB", *flags,
                           *[f"--replication-factor={copies}"] * (copies < size)]
        self._killer = threading.Lock()
        self._restarts = [threading.Lock() for _ in self.nodes]
        (directory / "cli-token").write_text(SCOPED_TOKEN)
        for name, text in (("token", TOKEN), ("scoped-token", f"{SCOPED_TOKEN} write seed*"),
                           ("search-key", SEARCH_SECRET)):
            (directory / name).write_text(text)
            for node in self.nodes:
                node.flags.append(f"--{name}-file={directory / name}")

    def start(self) -> None:
        for node in self.nodes:
            node.start(self.programs)
        wait_until(lambda: all(map(self._is_settled, self.nodes)), "the nodes form a cluster")

    def _is_settled(self, node: Node) -> bool:
        if not node.is_ready():
            return False
        view = json.loads(
            node.send("GET", "/api/v1/cluster", headers={"Authorization": f"Bearer {TOKEN}"}))
        members = [(member["state"], member["protocol_version"]) for member in view["nodes"]]
        return (members == [("up", view["protocol_version"])] * self.size
                and view["copies"] == self.copies and not view.get("operation"))

    def version(self) -> tuple[int, ...]:
        text = json.loads(self.nodes[0].send("GET", "/version"))["version"]
        return tuple(map(int, text.split(".")[:2]))

    def kill_and_restart(self, index: int) -> None:
        with self._killer, self._restarts[index]:
            node = self.nodes[index]
            node.is_ready()  # raises if it has crashed, which a restart would conceal
            self.kills += 1
            node.kill()
            node.start(self.programs)
            node.wait_until_ready()

    def await_node(self, index: int) -> None:
        """Raises Failure if the node has exited by itself."""
        with self._restarts[index]:
            self.nodes[index].wait_until_ready()

    def close(self) -> None:
        for node in self.nodes:
            node.close()

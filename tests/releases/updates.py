"""Every kind of update, on new items whose final states are known."""
import json
from typing import Any

from cluster import Node, require
from new_features import COLLECTIONS, IF_ABSENT, JSON, NDJSON

PATH = f"{COLLECTIONS}/updated"


class Updates:
    """For one writing thread. A round that raises RequestFailed leaves its items unchecked."""

    def __init__(self) -> None:
        self._rounds = 0
        self._items: dict[str, Any] = {}  # None: blocked

    def round(self, node: Node) -> None:
        def send(method: str, path: str, headers: dict[str, str], *lines: Any) -> None:
            node.send(method, f"{PATH}/{path}", "\n".join(map(json.dumps, lines)), headers)

        self._rounds += 1
        one, two, three, blocked = (f"{letter}{self._rounds}" for letter in "ahpw")
        send("POST", "items", IF_ABSENT, {"id": one, "text": "inserted", "weight": 1})
        send("POST", "items", JSON, {"id": one, "increment": 2})
        send("POST", "items", JSON, {"id": one, "text": "rewritten", "value": {"a": 1}})
        send("PATCH", f"items/{one}", JSON, {"value": {"b": 2}, "add_tags": ["patched"]})
        send("POST", "bulk?op=increment", NDJSON,
             {"id": one, "weight": 4}, {"id": two, "text": "created", "weight": 8},
             {"id": two, "weight": 16}, {"id": blocked, "text": "created"})
        send("POST", "bulk", NDJSON,
             {"id": three, "text": "added", "weight": 32}, {"id": blocked, "blocked": True},
             {"id": two, "text": "rewritten"})
        send("POST", "bulk?op=update", NDJSON, {"id": three, "aliases": ["patched"]})
        self._items.update({
            one: {"text": "rewritten", "weight": 7, "tags": ["patched"], "value": {"a": 1, "b": 2}},
            two: {"text": "rewritten", "weight": 24},
            three: {"text": "added", "weight": 32, "aliases": ["patched"]},
            blocked: None})

    def mismatches(self, node: Node, consistency: str = "quorum") -> list[str]:
        expected = self._items.copy()
        require(bool(expected), "no round of updates has completed")
        export = node.send("GET", f"{PATH}/export?consistency={consistency}",
                           headers={"Accept": NDJSON["Content-Type"]})
        found = {item.pop("id", None): item for item in map(json.loads, export.splitlines())}
        return [f"{key} is {found.get(key)}, not {item}"
                for key, item in expected.items() if found.get(key) != item]

    def check(self, node: Node) -> None:
        wrong = self.mismatches(node)
        require(not wrong, f"{node.name} has {len(wrong)} wrong items: {wrong[:5]}")

    def require_served(self, *nodes: Node) -> None:
        """Each node must serve updates at the first attempt, as soon as it is ready."""
        for node in nodes:
            node.wait_until_ready()
            self.round(node)
            self.check(node)

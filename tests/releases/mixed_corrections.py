"""What protocol 7 changes in searches and derivations, among nodes of two releases.

Until the last node is upgraded, every node must find what the old release does, and store nothing
that it cannot read.
"""
import json

from cluster import Node, require, wait_until
from mixed_relevance import all_pages
from new_features import COLLECTIONS, NDJSON, expect, get

RELOAD_PROTOCOL = 7
NAMES, TOOLS = f"{COLLECTIONS}/corrected", f"{COLLECTIONS}/weighed"
# What each query finds before the switch, and after it.
RESULTS: dict[str, tuple[list[str], list[str]]] = {
    "iphoen15": ([], ["iPhone 15"]),
    "covdi-19": ([], ["COVID-19"]),
    "mohammed": (["Mohammed"], ["Mohammed", "Muhammad"]),
}


class Corrections:
    """Creates its collections through a node of the old release."""

    def __init__(self, old_node: Node) -> None:
        expect(200, old_node, "PUT", NAMES, '{"type":"items","ranking":"relevance"}')
        for text in "iPhone 15", "iPhone 14", "COVID-19", "Mohammed", "Muhammad":
            expect(200, old_node, "POST", f"{NAMES}/items", json.dumps({"id": text, "text": text}))
        fields = {"id": "id", "search": ["name", "supplier"], "value": "*", "rederive": True}
        expect(200, old_node, "PUT", TOOLS, json.dumps({"type": "items", "fields": fields}))
        self._tools: set[str] = set()

    def check(self, node: Node) -> None:
        """The cluster must not be about to switch."""
        has_switched = node.protocol() >= RELOAD_PROTOCOL
        for query, results in RESULTS.items():
            for consistency in "one", "quorum", "all":
                found = all_pages(node, query, consistency, 1, NAMES)
                require(found == results[has_switched],
                        f"'{query}' on {node.name}, with consistency {consistency}, found {found}")

        self._tools.add(node.name)
        for query, members in ("", {"name": "Drill"}), ("&op=update", {"supplier": "Acme"}):
            expect(200, node, "POST", f"{TOOLS}/bulk?records=true{query}",
                   json.dumps({"id": node.name, **members}), NDJSON)

        def by_supplier() -> set[str]:
            return {item["id"] for item in get(node, f"{TOOLS}/search?q=acme")["items"]}

        if has_switched:
            wait_until(lambda: by_supplier() == self._tools, "every supplier is an alias")
        else:
            require(not by_supplier(), f"{node.name} derives aliases before the switch")


def require_protocol_7_refused(new_node: Node) -> None:
    expect(503, new_node, "PATCH", TOOLS, '{"algolia":{"name":"Weighed","lower_case":true}}')
    expect(503, new_node, "PATCH", TOOLS, '{"max_loss":0.5}')

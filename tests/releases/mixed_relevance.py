"""Searches by relevance among nodes of two releases.

Coordinators merge the pages of replicas and continue from their cursors, so both releases must rank
a collection alike.
"""
import itertools
import json
from collections.abc import Sequence
from urllib.parse import urlencode

from cluster import Node, require
from new_features import COLLECTIONS, NDJSON, expect, get

PATH = f"{COLLECTIONS}/spellings"
# Each query must find its first text.
TEXTS = {
    "schuhe": ["Schuhe", "Laufschuhe", "Wanderschuhe"],
    "arm band": ["Arm Band", "Armband", "Arm Chair"],
    "warfarin 5 mg": ["Warfarin 5 mg", "Warfarin 50 mg", "Warfarin 5mg"],
    "john jo": ["John Johnson", "John Stark"],
    "cola .5": ["Cola .5 L", "Cola 0.5 L", "Cola 5 L"],
}
# After an exact match, only protocol 7 lists the second text.
NARROWED = ["Terminal", "Terminus"]
COLORS = ["red", "green", "blue", "white", "black", "pink"]


class Spellings:
    """Loads the items through a node of the old release, and records its results."""

    def __init__(self, old_node: Node) -> None:
        expect(200, old_node, "PUT", PATH, '{"type":"items","ranking":"relevance"}')
        names = itertools.product(itertools.chain(*TEXTS.values(), NARROWED), COLORS)
        items = [{"id": str(i), "text": " ".join(name), "weight": i * 37 % 101}
                 for i, name in enumerate(names)]
        expect(200, old_node, "POST", f"{PATH}/bulk", "\n".join(map(json.dumps, items)), NDJSON)
        self._old = {query: all_pages(old_node, query, "quorum", 100) for query in TEXTS}
        for query, found in self._old.items():
            require(all(f"{TEXTS[query][0]} {color}" in found for color in COLORS),
                    f"'{query}' returned {found}, which lacks an item")

    def check(self, node: Node, consistencies: Sequence[str] = ("one", "quorum", "all")) -> None:
        for query, consistency, limit in itertools.product(TEXTS, consistencies, (2, 10)):
            found = all_pages(node, query, consistency, limit)
            require(found == self._old[query],
                    f"'{query}' on {node.name}, in pages of {limit} with consistency "
                    f"{consistency}, returned {found}, not {self._old[query]}")
        texts = NARROWED if node.protocol() == 7 else NARROWED[:1]
        for consistency in consistencies:
            found = all_pages(node, NARROWED[0], consistency, 4)
            require(sorted(found) == sorted(map(" ".join, itertools.product(texts, COLORS))),
                    f"'{NARROWED[0]}' on {node.name} returned {found}")


def all_pages(node: Node, query: str, consistency: str, limit: int, path: str = PATH) -> list[str]:
    parameters = {"q": query, "consistency": consistency, "limit": limit, "explain": "true"}
    found: list[str] = []
    while True:
        page = get(node, f"{path}/search?{urlencode(parameters)}")
        found += page["results"]
        require(len(set(found)) == len(found),
                f"{parameters} on {node.name} returned {found}, which repeats an item")
        if page["next"] is None:
            return found
        parameters["after"] = page["next"]

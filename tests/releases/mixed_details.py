"""Searches of details among nodes of two releases, and after the last one is upgraded.

Every node must match as the old release does, unless the cluster has since reached protocol 6. The
stored items then forgive typos in their details, and visitors still see no detail that they did not
see before.
"""
import itertools
import json
from typing import Any

from cluster import Node, require, wait_until
from mixed_relevance import all_pages
from new_features import COLLECTIONS, NDJSON, expect, get

DETAILS_PROTOCOL = 6
AUTHORS = ["J.R.R. Tolkien", "Stephen King", "Stephen Fry", "Chuck Dixon"]
TITLES = ["Hobbit", "King Lear", "Tolkien Reader", "Stephen Hero", "Poems", "Hobbit Guide"]
QUERIES = ["tolkien", "stephen ki", "king", "tolkein hobbit", "BK-107", "bk-999", "epic poems"]
ROLES = {"id": "id", "text": "title", "weight": "sold", "details": ["author", "code", "genres"]}
FIELDS: dict[str, dict[str, Any]] = {
    "books": ROLES,
    "books-derived": {**ROLES, "rederive": True},
    "books-hidden": {**ROLES, "rederive": True, "hidden": ["cost"]},
}


class Books:
    """Loads the records through a node of the old release, and records its results."""

    def __init__(self, old_node: Node) -> None:
        records = [{"id": str(i), "title": f"{title} {'I' * (1 + i // len(TITLES))}",
                    "author": author, "code": f"BK-{100 + i}", "genres": ["epic", "saga"][i % 2:],
                    "sold": i * 37 % 101, "cost": 5}
                   for i, (author, title) in enumerate(itertools.product(AUTHORS, TITLES))]
        for name, fields in FIELDS.items():
            path = f"{COLLECTIONS}/{name}"
            expect(200, old_node, "PUT", path,
                   json.dumps({"type": "items", "ranking": "relevance", "fields": fields}))
            expect(200, old_node, "POST", f"{path}/bulk?records=true",
                   "\n".join(map(json.dumps, records)), NDJSON)
        self._old = {query: pages_of_books(old_node, query, "quorum", 100) for query in QUERIES}
        self._had_names = old_node.protocol() >= DETAILS_PROTOCOL
        unfound = [query for query, found in self._old.items() if not found]
        require(unfound == (["bk-999"] if self._had_names else []), f"nothing matches {unfound}")

    def check(self, node: Node) -> None:
        is_upgraded = not self._had_names and node.protocol() >= DETAILS_PROTOCOL
        for query in QUERIES:
            expected = (pages_of_books(node, query, "quorum", 100) if is_upgraded
                        else self._old[query])
            for consistency, limit in itertools.product(("one", "quorum"), (2, 10)):
                found = pages_of_books(node, query, consistency, limit)
                require(found == expected,
                        f"'{query}' on {node.name}, in pages of {limit} with consistency "
                        f"{consistency}, returned {found}, not {expected}")
        if is_upgraded:
            require_upgraded(node)


def pages_of_books(node: Node, query: str, consistency: str, limit: int) -> list[str]:
    return all_pages(node, query, consistency, limit, f"{COLLECTIONS}/books")


def require_upgraded(node: Node) -> None:
    def first(name: str) -> Any:
        return get(node, f"{COLLECTIONS}/{name}/search?q=dixno+poems&explain=true")["items"][0]

    require(not pages_of_books(node, "bk-999", "quorum", 10), "an absent code finds others")
    require(first("books")["matched_fields"][0]["matched"][1] == "Dixon",
            f"a stored item gives {first('books')}")
    for name in ("books-derived", "books-hidden"):
        item = f"{COLLECTIONS}/{name}/items/22"
        wait_until(lambda: "named_details" in get(node, item), f"the details of {name} have names")
    require(first("books-derived")["matched_fields"]
            == [{"name": "author", "matched": ["Chuck ", "Dixon"]}],
            f"a derived item gives {first('books-derived')}")
    hidden = json.dumps(first("books-hidden"))
    require("Poems" in hidden and "Dixon" not in hidden and "author" not in hidden,
            f"the upgrade shows a private detail: {hidden}")

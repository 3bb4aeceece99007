"""Searches by relevance that release 0.3.0 matches and ranks differently."""
import itertools
import json
from urllib.parse import urlencode

from cluster import Node, require
from new_features import COLLECTIONS, JSON, NDJSON, expect, get

PATH = f"{COLLECTIONS}/spellings"
# Every release finds the first text of each query.
TEXTS = {
    "schuhe": ["Schuhe", "Laufschuhe", "Wanderschuhe"],
    "arm band": ["Arm Band", "Armband", "Arm Chair"],
    "warfarin 5 mg": ["Warfarin 5 mg", "Warfarin 50 mg", "Warfarin 5mg"],
    "john jo": ["John Johnson", "John Stark"],
    "cola .5": ["Cola .5 L", "Cola 0.5 L", "Cola 5 L"],
}
COLORS = ["red", "green", "blue", "white", "black", "pink"]


def load_spellings(node: Node) -> None:
    expect(200, node, "PUT", PATH, '{"type":"items","ranking":"relevance"}')
    names = itertools.product(itertools.chain(*TEXTS.values()), COLORS)
    items = [{"id": str(i), "text": " ".join(name), "weight": i * 37 % 101}
             for i, name in enumerate(names)]
    expect(200, node, "POST", f"{PATH}/bulk", "\n".join(map(json.dumps, items)), NDJSON)


def check_spellings(node: Node) -> None:
    """The node must be a replica. Pages must end, repeat nothing and have the plain matches."""
    for query, consistency, limit in itertools.product(TEXTS, ("one", "quorum", "all"), (2, 10)):
        parameters = {"q": query, "consistency": consistency, "limit": limit, "explain": "true"}
        found: list[str] = []
        while True:
            page = get(node, f"{PATH}/search?{urlencode(parameters)}")
            found += page["results"]
            what = f"{parameters} on {node.name} returned {found}"
            require(len(set(found)) == len(found), f"{what}, which repeats an item")
            if page["next"] is None:
                break
            parameters["after"] = page["next"]
        require(all(f"{TEXTS[query][0]} {color}" in found for color in COLORS),
                f"{what}, which lacks an item")


def require_language_refused(node: Node) -> None:
    """Before the switch, no node may store what the old release cannot obey."""
    for method, path, body in (("PATCH", PATH, '{"language":"de"}'),
                               ("PATCH", f"{PATH}/items/0", '{"location":{"lat":1,"lon":2}}'),
                               ("PATCH", PATH, '{"query_log":"searches"}'),
                               ("PUT", f"{PATH}/synonyms", '{"synonyms":[["&","and"]]}')):
        status = node.request(method, path, body, JSON).status
        require(status in (400, 422, 503), f"{body} on {node.name} returned {status}")
    status = node.request("PUT", f"{PATH}/pins", '{"pins":[]}', JSON).status
    require(status in (404, 503), f"pins on {node.name} returned {status}")

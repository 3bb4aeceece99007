"""Search keys, and the requests with which a visitor can try to see something."""
import base64
import hmac
import json
from collections.abc import Iterator
from dataclasses import dataclass
from urllib.parse import urlencode

from caller import Caller, Json
from deployment import SEARCH_SECRET
from marks import PRIVATE_WORDS, misspelled
from relay import Reply
from roles import OTHER_TAG

TAG_NAMES = ["team", "brand", OTHER_TAG, "supplier", "agent", "maker.email"]
FACETS = "&".join(f"facet={name}" for name in TAG_NAMES)
EVERYTHING = {"facets": ["*"], "attributesToRetrieve": ["*"], "attributesToHighlight": ["*"],
              "attributesToSnippet": ["*:5"], "getRankingInfo": True}
# It matches whichever private words an item has.
GUESS = f"lamp acme v {' '.join(map(misspelled, PRIVATE_WORDS.values()))}"


@dataclass(frozen=True)
class Key:
    kind: str
    text: str
    team: str | None = None
    is_secured: bool = False  # it works only on Algolia's routes


@dataclass(frozen=True)
class Route:
    """In the target and the body, NAME stands for the collection."""

    target: str
    body: Json = None
    refusals: tuple[int, ...] = ()  # their bodies are examined too

    def ask(self, caller: Caller, collection: str, key: Key) -> Reply:
        body = json.loads(json.dumps(self.body).replace("NAME", collection))
        return caller.insist("GET" if body is None else "POST",
                             self.target.replace("NAME", collection), body, key.text, self.refusals)

    def __str__(self) -> str:
        return self.target + (f" {json.dumps(self.body)}" if self.body else "")


def native(rest: str, *refusals: int) -> Route:
    return Route(f"/api/v1/collections/NAME/{rest}", None, refusals)


def algolia(rest: str, body: Json, *refusals: int) -> Route:
    return Route(f"/1/indexes/NAME/{rest}", body, refusals)


# No request has a marked value, because responses may repeat it.
ROUTES = [
    native(f"search?q=&{FACETS}&weights=true&values=true"),
    native(f"search?q=lamp&explain=true&{FACETS}"),
    native("search?q=lanp&ranking=weight&explain=true&limit=2"),
    native(f"search?{urlencode({'q': GUESS})}&explain=true"),
    algolia("query", {"query": GUESS, **EVERYTHING}),
    native("search?q=lamp&near=48,11&explain=true", 403),
    native(f"search?q=lamp&distinct_tag={OTHER_TAG}", 403),
    *(native(f"tags?name={name}", 403) for name in ("brand", OTHER_TAG, "supplier")),
    *(native(f"suggest?q={text}") for text in ("", "big+l", "lanp")),
    native("items/r0?records=true", 403),
    algolia("query", {"query": "lamp", **EVERYTHING}),
    algolia("query", {"query": "", "aroundLatLng": "48,11", **EVERYTHING}, 403),
    Route("/1/indexes/*/queries", {"requests": [
        {"indexName": "NAME", "query": ""},
        {"indexName": "NAME", "type": "facet", "facet": "brand", "query": "lamp"}]}),
    algolia(f"facets/{OTHER_TAG}/query", {"facetQuery": ""}, 400, 403),
    algolia("r0", None, 403, 404),
    algolia("browse", {}, 403),
]


def search_key(collection: str, team: str | None = None) -> Key:
    def encoded(data: bytes) -> str:
        return base64.urlsafe_b64encode(data).decode().rstrip("=")

    claims: Json = {"collection": collection}
    if team:
        claims["tags"] = [f"team={team}"]
    message = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
    signature = hmac.digest(SEARCH_SECRET.encode(), message.encode(), "sha256")
    return Key(f"the key of {team}" if team else "a key", f"{message}.{encoded(signature)}", team)


def secured_key(collection: str, team: str, comparison: str = "") -> Key:
    filters = " AND ".join(filter(None, [f"team:{team}", comparison]))
    message = urlencode({"restrictIndices": collection, "filters": filters})
    signature = hmac.new(SEARCH_SECRET.encode(), message.encode(), "sha256").hexdigest()
    return Key(f"the secured key of {team}" + f" with {comparison}" * bool(comparison),
               base64.b64encode((signature + message).encode()).decode(), team, is_secured=True)


def usual_keys(collection: str) -> list[Key]:
    return [search_key(collection), search_key(collection, "red"), secured_key(collection, "blue")]


def probes(collection: str) -> Iterator[tuple[Route, Key]]:
    for key in usual_keys(collection):
        for route in ROUTES:
            if route.target.startswith("/1/") or not key.is_secured:
                yield route, key

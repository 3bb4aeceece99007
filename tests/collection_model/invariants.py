"""What must hold after a step. Each failure begins with the name of its check."""
import json
import re
from collections.abc import Iterator
from dataclasses import dataclass

from caller import Caller, Json, poll
from deployment import TOKEN, Failure
from expectation import Model, Policy, State, States
from key_routes import Key, Route, algolia, native, probes, search_key, secured_key
from marks import (DETAILS_PATTERN, PATTERNS, PLACE, PRIVATE_NUMBERS, PRIVATE_PATHS, PRIVATE_WORDS,
                   PUBLIC_MEMBERS, TEAM_WORDS, misspelled, record_of)
from roles import OTHER_TAG, SHOWING_ROLES, names, reads, roles_of

CHECKS = {
    "shown": "No response to a key has the content of a hidden path.",
    "roleless": "Nor has it that of a path without a role, even if stale items still hold it.",
    "tenant": "No response to a team's key has anything of another team.",
    "searched": "A hidden path that the fields do not search matches no query.",
    "starred": 'The same with "search":"*".',
    "filtered": "A hidden path that gives no tag or location passes no filter.",
    "withheld": "A key finds the items that follow the present fields, with their public parts.",
    "named": "Those items are found by a misspelled detail, which a result names and shows.",
    "details": "With private_details, no search shows a detail, not even to a token.",
    "refused": "A key gets 403 for a range, a sort or statistics of a hidden path.",
    "counted": "Totals, statistics, ranges and sorted pages cover exactly the key's items.",
    "signed": "The range that a secured key has signed applies, even to a hidden number.",
    "replica": "A replica has the primary's items in its own order, until it is unlisted.",
    "lasting": "Only a request that names private_details or replicas changes them.",
    "policy": "Acknowledged paths stay in hidden, discard and exact.",
    "roles": "Acknowledged roles are in the fields.",
    "lost": "Each item is as the acknowledged writes have left it.",
    "torn": "After an interrupted replacement, fields and items are all old or all new.",
}
skipped_checks: set[str] = set()
# Longer than a lease, during which a node may still serve the former generation.
SWITCH_SECONDS = 10


def expect(check: str, condition: object, message: str) -> None:
    assert check in CHECKS
    if not condition and check not in skipped_checks:
        raise Failure(f"{check}: {message}")


@dataclass
class Snapshot:
    """The collection as a token reads it."""

    fields: Json
    index_settings: Json
    items: dict[str, Json]
    blocked_ids: set[str]
    withholds: bool  # the collection has the setting `withheld`
    has_private_details: bool

    @staticmethod
    def read(caller: Caller, model: Model) -> "Snapshot":
        def export(query: str) -> dict[str, Json]:
            lines = caller.insist("GET", f"{model.route}/export?{query}").body.splitlines()
            return {item["id"]: item for item in map(json.loads, lines[:-1])}

        shown = json.loads(caller.insist("GET", model.route).body)
        return Snapshot(shown.get("fields") or {}, (shown.get("algolia") or {}).get("settings", {}),
                        export("records=true"), set(export("blocked=true")), "withheld" in shown,
                        shown.get("private_details", False))

    def lasting(self) -> Json:
        return {"private_details": self.has_private_details,
                "replicas": self.index_settings.get("replicas") or []}

    def has(self, item_id: str, state: State) -> bool:
        item, content = self.items.get(item_id), state.content
        if state.is_blocked != (item_id in self.blocked_ids):
            return False
        if state.is_blocked or content is None:
            return item is None
        if item is None or not {content.patched_tag} <= {None, *item.get("tags", [])}:
            return False
        if content.patched_note not in (None, item.get("named_details", {}).get("note")):
            return False
        if content.patched_rating not in (None, item.get("numbers", {}).get("rating")):
            return False
        if record := record_of(item):
            return all(record.get(name) == getattr(content, name) for name in PUBLIC_MEMBERS)
        return content.name in item["text"]

    def shown(self, item_id: str) -> str:
        if item_id not in self.items:
            return str(State(None, item_id in self.blocked_ids))
        item = self.items[item_id]
        record = record_of(item) or {"name": item["text"]}
        members = [f"{name}={record[name]!r}" for name in PUBLIC_MEMBERS if name in record]
        return " ".join([*members, f"tags={item.get('tags')}", f"numbers={item.get('numbers')}"])

    def matching(self, states: States) -> States:
        """The possible states that it agrees with; none for an id that should not exist."""
        return {item_id: {state for state in states.get(item_id, ()) if self.has(item_id, state)}
                for item_id in sorted({*states, *self.items, *self.blocked_ids})}


def check_items(snapshot: Snapshot, states: States) -> None:
    for item_id, matching in snapshot.matching(states).items():
        allowed = " or ".join(sorted(set(map(str, states.get(item_id, [State()])))))
        expect("lost", matching, f"{item_id} is {snapshot.shown(item_id)}, and not {allowed}")


def check_policy(fields: Json, policy: Policy) -> None:
    for name, path in sorted(policy.rules()):
        expect("policy", {path, "*"} & set(names(fields, name)),
               f"'{name}' has lost '{path}': the fields are {json.dumps(fields)}")


def has_roles(fields: Json, roles: Json) -> bool:
    return all(roles_of(fields).get(role) == paths for role, paths in roles.items())


def check_old_or_new(caller: Caller, model: Model, new_states: States, new_roles: Json) -> None:
    """After a replacement that was not acknowledged, and may be taking effect right now."""
    found = ""

    def is_whole() -> bool:
        nonlocal found
        snapshot = Snapshot.read(caller, model)
        is_old = all(snapshot.matching(model.states).values())
        is_new = all(snapshot.matching(new_states).values())
        found = (f"the items are {'old' if is_old else 'new' if is_new else 'mixed'}, "
                 f"and the fields are {json.dumps(snapshot.fields)}")
        return (is_old and roles_of(snapshot.fields) == roles_of(model.fields)
                or is_new and has_roles(snapshot.fields, new_roles))

    expect("torn", "torn" in skipped_checks or poll(is_whole, SWITCH_SECONDS), found)


def check_body(body: bytes, route: Route, key: Key, hidden: list[str], hides_details: bool) -> None:
    text = re.sub("</?em>", "", body.decode())
    secrets = [("shown", f"the hidden '{path}'", PATTERNS[path]) for path in hidden] + [
        ("tenant", f"a record of {team}", f"{word}|team={team}")
        for team, word in TEAM_WORDS.items() if key.team not in (None, team)]
    secrets += [("details", "a detail", DETAILS_PATTERN)] * hides_details
    for check, what, pattern in secrets:
        if match := re.search(pattern, text):
            excerpt = text[max(match.start() - 70, 0):match.end() + 30]
            expect(check, False, f"{key.kind} sees {what}: ...{excerpt}... from {route}")


def check_marks(caller: Caller, collection: str, hidden: list[str],
                hides_details: bool = False) -> None:
    """No route shows a key a hidden path, a private detail, or anything of another team."""
    for route, key in probes(collection):
        if hidden or key.team or hides_details:
            check_body(route.ask(caller, collection, key).body, route, key, hidden, hides_details)
    if hides_details:
        route, token = native("search?q=acem&explain=true"), Key("a token", TOKEN)
        check_body(route.ask(caller, collection, token).body, route, token, [], True)


def guesses(fields: Json, path: str) -> Iterator[tuple[str, Route]]:
    """The searches for the content of a hidden path that the fields do not ask for."""
    if word := PRIVATE_WORDS.get(path):
        if not reads(fields, path, "search", "details"):
            check = "starred" if "*" in names(fields, "search") else "searched"
            yield check, native(f"search?q={word}")
            yield check, native(f"search?q={misspelled(word)}")
            yield check, algolia("query", {"query": word[:5]})
        if not reads(fields, path, "tags"):
            for name in (path, OTHER_TAG):
                yield "filtered", native(f"search?q=&tag={name}={word}", 403)
    if path == "geo" and not reads(fields, path, "location"):
        yield "filtered", native(f"search?q=&near={PLACE['lat']},{PLACE['lng']}&within=100", 403)


def check_guesses(caller: Caller, model: Model) -> None:
    for path in model.policy.hidden():
        for check, route in guesses(model.fields, path):
            result = json.loads(route.ask(caller, model.name, search_key(model.name)).body)
            found = any(result.get(member) for member in ("items", "hits", "nbHits"))
            expect(check, not found, f"a key finds items by the hidden '{path}' with {route}")


def check_roleless(caller: Caller, model: Model) -> None:
    fields = model.fields
    # A backup does not say which roles have made an item that has no record.
    if "*" in names(fields, "value") or "*" in names(fields, "discard") and model.backups:
        return
    route, key = native("search?q=&explain=true&weights=true"), search_key(model.name)
    text = route.ask(caller, model.name, key).body.decode()
    for path in PRIVATE_PATHS:
        if not (reads(fields, path, *SHOWING_ROLES)
                or PRIVATE_NUMBERS.get(path) in names(fields, "numbers")):
            match = re.search(f".{{0,200}}({PATTERNS[path]})", text)
            expect("roleless", not match, f"a key sees '{path}': ...{match and match.group()}")


def derived_ids(caller: Caller, model: Model, seconds: float) -> set[str] | None:
    """The items that follow the fields once they are derived again; None if that takes longer."""
    state: Json = {}

    def is_done() -> bool:
        state.update(json.loads(caller.insist("GET", f"{model.route}/derivation").body))
        return bool(state["done"])

    if not poll(is_done, seconds):
        return None
    if state["failed"]:
        return set()
    return {item_id for item_id, item in model.items.items()
            if "record" in item or state["no_record"] == 0}


def check_found(caller: Caller, model: Model, ids: set[str]) -> None:
    """A key finds these items, which follow the present fields, with their public parts."""
    shows_price = bool({"*", "price"} & set(names(model.fields, "value")))
    for route, key in ((native("search?q="), search_key(model.name)),
                       (native("search?q=lamp"), search_key(model.name, "red")),
                       (algolia("query", {"query": "lamp"}), secured_key(model.name, "blue"))):
        result = json.loads(route.ask(caller, model.name, key).body)
        hits = {hit.get("id") or hit["objectID"]: json.dumps(hit | {"weight": None})
                for hit in result.get("items", result.get("hits"))}
        for item_id in sorted(ids):
            states = model.states[item_id]
            content = next(iter(states)).content if len(states) == 1 else None
            if content is None or content.is_edited or key.team not in (None, content.team):
                continue
            parts = [content.name]
            if not key.is_secured:  # Algolia's hits lack some tags, and values that are no objects
                parts += [f"team={content.team}"] + [f" {content.price}"] * shows_price
            hit = hits.get(item_id, "nothing")
            expect("withheld", all(part in hit for part in parts),
                   f"{key.kind} should find {item_id} with {parts}, but gets {hit} from {route}")


def check_named(caller: Caller, model: Model, ids: set[str]) -> None:
    """These items follow the present fields, so their brand matches, and shows unless private."""
    if not model.has_protocol_6 or "brand" not in names(model.fields, "details"):
        return
    route = native("search?q=acem")
    items = json.loads(route.ask(caller, model.name, search_key(model.name)).body)["items"]
    found = {item["id"]: [(one.get("name"), one["matched"][1])
                          for one in item.get("matched_fields", [])] for item in items}
    matches = [] if model.lasting["private_details"] else [("brand", "acme")]
    for item_id in sorted(ids):
        if all(state.content and not state.is_blocked and not state.content.is_edited
               for state in model.states[item_id]):
            expect("named", found.get(item_id) == matches,
                   f"a key should find {item_id} by its brand, but gets {items} from {route}")

"""What ranges, sorting, statistics and replicas must show a search key after a step."""
import json
import math
from random import Random

from caller import Caller, Json
from expectation import Content, Model
from invariants import check_body, expect
from key_routes import EVERYTHING, Key, Route, algolia, native, secured_key, usual_keys
from marks import COST, PRIVATE_NUMBERS, record_of
from roles import names, reads


class NumberChecks:
    """To keep a step short, each check draws one of its keys and few of its requests."""

    def __init__(self, caller: Caller, model: Model, ids: set[str], random: Random,
                 withholds: bool, is_deriving: bool) -> None:
        """The items with these `ids` follow the present fields. If the collection `withholds`, a
        key may miss others."""
        self.withholds = withholds
        self.is_deriving = is_deriving  # the tag of a team may then be missing from stale items
        self.caller = caller
        self.model = model
        self.random = random
        self.numbers = names(model.fields, "numbers")
        self.keys = usual_keys(model.name)
        self.native_keys = [key for key in self.keys if not key.is_secured]
        # The items whose numbers are certain. Deriving an item again keeps what a patch has set.
        self.known: dict[str, Content] = {}
        for item_id in sorted(ids):
            state, *others = model.states[item_id]
            if (not others and state.content and not state.is_blocked
                    and (not state.content.is_edited or item_id in model.current_ids)):
                self.known[item_id] = state.content

    def run(self) -> None:
        self._check_refusals()
        self._check_replica()
        checks = [self._check_total]
        checks += [self._check_sorted, self._check_cursor] * ("price" in self.numbers)
        checks += [self._check_signed_range] * ("cost" in self.numbers)
        for check in self.random.sample(checks, min(len(checks), 2)):
            check()

    def _ask(self, route: Route, key: Key, collection: str = "") -> tuple[int, Json]:
        model = self.model
        reply = route.ask(self.caller, collection or model.name, key)
        check_body(reply.body, route, key, model.policy.hidden(), model.lasting["private_details"])
        return reply.status, json.loads(reply.body)

    def _possible_ids(self, key: Key) -> set[str]:
        return {item_id for item_id, states in self.model.states.items() for state in states
                if state.content and not state.is_blocked
                and key.team in (None, state.content.team)}

    def _known_values(self, key: Key, number: str) -> dict[str, int]:
        """The price or the cost of the key's known items. Only a record tells the cost."""
        values = {}
        for item_id, content in self.known.items():
            record = record_of(self.model.items[item_id]) or {"price": content.price}
            if key.team in (None, content.team) and number in record:
                values[item_id] = record[number]
        return values

    def _check_refusals(self) -> None:
        hidden = self.model.policy.hidden()
        if not hidden:
            return
        path = self.random.choice(
            [path for path in hidden if PRIVATE_NUMBERS.get(path) in self.numbers] or hidden)
        name = PRIVATE_NUMBERS.get(path, path)
        routes = [native(f"search?q=lamp&{parameter}", 400, 403) for parameter in (
            f"range={name}=1..", f"sort=-{name}", f"stats={name}")]
        # Equality on a facet is a filter by its tag, which the owner has asked for.
        signs = [">", "<="] + ["=", "!="] * (not reads(self.model.fields, name, "tags"))
        comparison = f"{name}{self.random.choice(signs)}2"
        body = self.random.choice([{"numericFilters": [comparison]}, {"filters": comparison}])
        routes.append(algolia("query", body, 400, 403))
        for route in self.random.sample(routes, 2):
            key = self.random.choice(self.keys if route.body else self.native_keys)
            status, result = self._ask(route, key)
            expect("refused", status == 403 or status == 400 and name not in self.numbers,
                   f"{key.kind} gets {status} {result} for the hidden '{name}' from {route}")

    def _check_total(self) -> None:
        key = self.random.choice(self.native_keys)
        route = native("search?q=&total=true&limit=1")
        least, most = len(self._known_values(key, "price")), len(self._possible_ids(key))
        result = self._ask(route, key)[1]
        is_marked = result["exhaustive"] or self.withholds or self.is_deriving and bool(key.team)
        expect("counted", least <= result["total"] <= most and is_marked,
               f"{key.kind} has {least} to {most} items, but gets {result} from {route}")

    def _check_sorted(self) -> None:
        key = self.random.choice(self.native_keys)
        known = self._known_values(key, "price")
        low = self.random.choice([0, *known.values()])
        route = native(f"search?q=&range=price={low}..&sort=-price&stats=price&explain=true")
        result = self._ask(route, key)[1]
        items = list(result["items"])
        while items and self._has_undeclared_price(items[-1], key, low):
            items.pop()
        found = {item["id"]: item["numbers"]["price"] for item in items}
        prices = list(found.values())
        stats = {"price": {"min": min(prices), "max": max(prices), "sum": sum(prices),
                           "count": len(prices)}} if prices else {}
        expect("counted",
               set(found) <= self._possible_ids(key)
               and all(found.get(item_id) == (price if price >= low else None)
                       for item_id, price in known.items())
               and prices == sorted((price for price in prices if price >= low), reverse=True)
               and (result["total"], result["stats"]) == (len(result["items"]), stats),
               f"{key.kind} has the prices {known}, but gets {result} from {route}")

    def _has_undeclared_price(self, item: Json, key: Key, low: int) -> bool:
        """Whether earlier fields gave the item a price from `low` on that serves only ranges."""
        return ("*" in self.numbers and "price" not in item.get("numbers", {})
                and item["id"] in self._possible_ids(key) - set(self.known)
                and (record_of(self.model.items[item["id"]]) or {}).get("price", -1) >= low)

    def _check_cursor(self) -> None:
        """A sorted cursor has the weight, which may come from a hidden path."""
        key = self.random.choice(self.native_keys)
        known = self._known_values(key, "price")
        route = native("search?q=&sort=price&explain=true&limit=1")
        result = self._ask(route, key)[1]
        prices = [item.get("numbers", {}).get("price", math.inf) for item in result["items"]]
        expect("counted", min(prices, default=math.inf) <= min(known.values(), default=math.inf)
               and (len(known) < 2 or result.get("next")),
               f"{key.kind} has the prices {known}, but gets {result} from {route}")

    def _check_signed_range(self) -> None:
        known = self._known_values(secured_key(self.model.name, "blue"), "cost")
        low = self.random.choice([COST, *known.values()])
        key = secured_key(self.model.name, "blue", f"cost >= {low}")
        route = algolia("query", {"query": "", **EVERYTHING})
        result = self._ask(route, key)[1]
        found = {hit["objectID"] for hit in result["hits"]}
        expect("signed",
               found <= self._possible_ids(key) and result["nbHits"] <= len(self._possible_ids(key))
               and all((item_id in found) == (cost >= low) for item_id, cost in known.items()),
               f"{key.kind} has the costs {known}, but gets {result} from {route}")

    def _check_replica(self) -> None:
        replica = self.model.replica
        if replica is None:
            return
        key = self.random.choice(self.keys)
        # The owner may have taken its number out of the fields.
        refusals = [400] * (replica.number not in self.numbers)
        route = algolia("query", {"query": "lamp", **EVERYTHING}, *refusals)
        status, result = self._ask(route, key, replica.name)
        if status != 200:
            return
        known = self._known_values(key, replica.number)
        values = [known[hit["objectID"]] for hit in result["hits"] if hit["objectID"] in known]
        expect("replica", values == sorted(known.values(), reverse=replica.descends),
               f"{key.kind} has {known}, but gets {result} from {replica} with {route}")

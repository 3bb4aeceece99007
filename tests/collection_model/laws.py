"""Checks that hits, totals, facets and sorts describe one set, on both APIs.

A drop-down tells the class of each match, and a scan of the records decides everything else. The
laws are in docs/internals/items.md, "One set".
"""
import contextlib
import itertools
import json
import math
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from random import Random
from urllib.parse import urlencode

from caller import DEADLINE_SECONDS, Caller, Json, poll
from deployment import TOKEN, Deployment, Failure

# Small memtables put items into segments, and small partitions spread a collection over the nodes.
FLAGS = ["--memtable-size=1MiB", "--max-shard-words=1000"]
WORDS = ["boot", "boat", "book", "boots", "charger", "changer", "bluetooth", "bluetoth", "lamp",
         "clamp", "cable", "table", "wall", "hiking"]
BRANDS, TENANTS = ["Acme", "Bosch", "Cato", "Dyna"], ["a", "b"]
SETTINGS = {"searchableAttributes": ["name", "kind"], "attributeForDistinct": "family",
            "attributesForFaceting": ["brand", "tenant", "price"],
            "customRanking": ["desc(featured)", "desc(date)", "desc(likes)"]}
CUSTOM_RANKING = ["-featured", "-date", "-likes"]
SEARCHES, REACH = 10, 1_000
Record = dict[str, Json]
Parameters = list[tuple[str, Json]]


def expect(condition: object, message: str) -> None:
    if not condition:
        raise Failure(message)


def values_of(record: Record, name: str) -> list[float]:
    value = record.get(name, [])
    return value if isinstance(value, list) else [value]


@dataclass
class Filter:
    own: Parameters
    algolia: str
    passes: Callable[[Record], bool]
    is_range: bool = False


def tag_filter(name: str, value: str) -> Filter:
    return Filter([("tag", f"{name}={value}")], f"{name}:{value}",
                  lambda one: bool(one[name] == value))


def range_filter(name: str, ranges: list[tuple[int, int]]) -> Filter:
    return Filter(
        [("range", f"{name}={low}..{high}") for low, high in ranges],
        "(" + " OR ".join(f"{name}:{low} TO {high}" for low, high in ranges) + ")",
        lambda one: any(low <= value <= high for value in values_of(one, name)
                        for low, high in ranges),
        all(low != high for low, high in ranges))


@dataclass
class Search:
    text: str
    filters: list[Filter]
    has_key: bool  # for the first tenant
    page: int
    options: Parameters = field(default_factory=list)  # of Trifecta's own route
    pinned: list[str] = field(default_factory=list)

    def narrows(self, one: Filter) -> bool:
        return self.has_key or one.is_range

    def __str__(self) -> str:
        return (f"{self.text!r} {[one.algolia for one in self.filters]} {self.options} "
                f"key={self.has_key} page={self.page} pinned={self.pinned}")


def keep_distinct(ids: list[str], group_of: Callable[[str], Json], per_group: int,
                  pinned: list[str]) -> list[str]:
    sizes: Counter[Json] = Counter()
    kept = []
    for one in ids:
        sizes[group := group_of(one)] += 1
        if group is None or sizes[group] <= per_group or one in pinned:
            kept.append(one)
    return kept


class Laws:
    def __init__(self, seed: int, deployment: Deployment) -> None:
        self.seed = seed
        self.random = Random(seed)
        self.name = f"seed{seed}-laws"
        self.caller = Caller(deployment, seed % deployment.size)
        self.records: dict[str, Record] = {}
        self.log: list[str] = []
        self.comparisons = 0
        self.key = ""
        self.words = self.random.sample(WORDS, self.random.randint(4, len(WORDS)))

    def run(self) -> None:
        with contextlib.closing(self.caller):
            self._load()
            self._check_criteria()
            for _ in range(SEARCHES):
                search = self._draw_search()
                self._check(search, self._set_of(search))
            self._check_pins()
            for name in (self.name, f"{self.name}-alone"):
                self.caller.insist("DELETE", f"/1/indexes/{name}")

    def _call(self, method: str, target: str, body: Json = None, key: str = TOKEN) -> Json:
        return json.loads(self.caller.insist(method, target, body, key).body)

    def _draw_record(self, number: int, families: int) -> Record:
        random = self.random
        record = {"objectID": f"p{number}", "kind": random.choice(WORDS),
                  "name": " ".join(random.sample(self.words, random.randint(1, 3))).title(),
                  "brand": random.choice(BRANDS), "tenant": random.choice(TENANTS),
                  "featured": random.random() < 0.2, "likes": random.randrange(5),
                  "date": 1_772_000_000 + 86_400 * random.randrange(9)}
        for name in ("price", "stock"):  # no setting names the stock
            if random.random() < 0.9:
                record[name] = (random.sample(range(60), random.randint(1, 4))
                                if random.random() < 0.3 else random.randrange(60))
        if random.random() < 0.95:
            record["family"] = f"f{int(families * random.random() ** 4)}"
        return record

    def _write(self, name: str, action: str, records: list[Record]) -> None:
        self._call("POST", f"/1/indexes/{name}/batch",
                   {"requests": [{"action": action, "body": one} for one in records]})

    def _configure(self, name: str, settings: Json) -> None:
        task = self._call("PUT", f"/1/indexes/{name}/settings", settings)["taskID"]
        target = f"/1/indexes/{name}/task/{task}"
        expect(poll(lambda: str(self._call("GET", target)["status"]) == "published",
                    DEADLINE_SECONDS), "the settings take no effect")

    def _load(self) -> None:
        random = self.random
        count = random.choice([8, 30, 30, 100, 100, 300, 1_500])
        families = random.choice([3, count // 4, count])
        records = [self._draw_record(number, families) for number in range(count)]
        settings = SETTINGS | {"replicas": [f"{self.name}-price"]}
        is_late = random.random() < 0.3
        self.log.append(f"{count} records of up to {families} families; late settings: {is_late}")
        if not is_late:
            self._configure(self.name, settings)
        self._write(self.name, "addObject", records)
        if is_late:
            self._configure(self.name, settings)
        self._configure(f"{self.name}-price", {"ranking": ["asc(price)", "typo", "exact"],
                                               "customRanking": ["desc(date)", "asc(likes)"]})
        self.records = {one["objectID"]: one for one in records}
        changes: list[Record] = [{"objectID": one, "stock": random.randrange(60), "family": "f1"}
                                 for one in random.sample(list(self.records), count // 8)]
        self._write(self.name, "partialUpdateObject", changes)
        for change in changes:
            self.records[change["objectID"]] |= change
        self._write(self.name, "deleteObject", [
            self.records.pop(one) for one in random.sample(list(self.records), count // 8)])
        self._configure(f"{self.name}-alone", SETTINGS)
        self._write(f"{self.name}-alone", "addObject",
                    [one for one in self.records.values() if one["tenant"] == TENANTS[0]])
        self.key = self._call("POST", f"/api/v1/collections/{self.name}/keys",
                              {"tags": [f"tenant={TENANTS[0]}"]})["key"]

    def _draw_word(self) -> str:
        word = self.random.choice(WORDS)
        at = self.random.randrange(1, len(word) - 1)
        return self.random.choice([word, word[:at + 1], word[:at] + word[at + 1:],
                                   word[:at] + word[at + 1] + word[at] + word[at + 2:],
                                   word[:at] + "x" + word[at + 1:]])

    def _draw_search(self) -> Search:
        random = self.random
        lows = random.sample(range(60), 5)
        ids = [f"p{number}" for number in random.sample(range(100), random.choice([3, 40]))]
        brand = random.choice(BRANDS)
        filters = [
            tag_filter("brand", brand), tag_filter("tenant", TENANTS[0]),
            Filter([("not_tag", f"brand={brand}")], f"NOT brand:{brand}",
                   lambda one: str(one["brand"]) != brand),
            range_filter("price", [(lows[0], lows[0] + random.randint(1, 30))]),
            range_filter("stock", random.choice([[(lows[1], lows[1] + 20)],
                                                 [(low, low + 3) for low in lows],
                                                 [(low, low) for low in lows]])),
            Filter([("id", one) for one in ids],
                   "(" + " OR ".join(f"objectID:{one}" for one in ids) + ")",
                   lambda one: one["objectID"] in ids)]
        return Search(" ".join(self._draw_word() for _ in range(random.choice([0, 1, 1, 1, 2]))),
                      random.sample(filters, random.choice([0, 1, 1, 2])), random.random() < 0.4,
                      max(random.choice([1, 3, 7, 20]), len(self.records) // 12),
                      random.choice([[], [], [("ranking", "weight")], [("tolerance", "wide")],
                                     [("ranking", "weight"), ("typos", 2)]]))

    def _search(self, parameters: Parameters, key: str = TOKEN, name: str = "") -> Json:
        return self._call("GET", f"/api/v1/collections/{name or self.name}/search?"
                          + urlencode(parameters), key=key)

    def _lowest_class(self, parameters: Parameters, name: str = "") -> list[str]:
        """The first results of a drop-down, until their class changes."""
        found: list[tuple[str, int]] = []
        after: Parameters = []
        while True:
            page = self._search([*parameters, ("explain", "true"), ("limit", REACH), *after],
                                name=name)
            for i, item in enumerate(page["items"]):
                cost = item.get("explain", {}).get("exact_cost", 0)
                found.append((item["id"], page["tiers"][i] if "tiers" in page
                              else int(4 * cost) * (cost >= 1)))
            if not page["next"] or found[-1][1] != found[0][1]:
                return [one for one, its_class in found if its_class == found[0][1]]
            after = [("after", page["next"])]

    def _set_of(self, search: Search) -> list[str]:
        """Laws 1, 4, 5 and 7."""
        scope = [one for one in search.filters if not search.narrows(one)]
        query = [("q", search.text), *search.options]
        if search.has_key or [one.algolia for one in scope] == [f"tenant:{TENANTS[0]}"]:
            members = self._lowest_class(query, f"{self.name}-alone")
        else:
            members = self._lowest_class(query + [pair for one in scope for pair in one.own])
        in_scope = {name for name, record in self.records.items()
                    if all(one.passes(record) for one in scope)
                    and (not search.has_key or record["tenant"] == TENANTS[0])}
        expect(set(members) <= in_scope if search.text else set(members) == in_scope,
               f"{search}: {sorted(set(members) ^ in_scope)}")
        return [name for name in members if self._passes(search, name)]

    def _passes(self, search: Search, name: str) -> bool:
        record = self.records[name]
        return (all(one.passes(record) for one in search.filters)
                and (not search.has_key or record["tenant"] == TENANTS[0]))

    def _same(self, what: str, found: Json, wanted: Json) -> None:
        self.comparisons += 1
        expect(found == wanted, f"{what}: found {found}, expected {wanted}"[:2_000])

    def _order_of(self, name: str, criteria: list[str]) -> list[float]:
        order = []
        for criterion in criteria:
            values = values_of(self.records[name], criterion.lstrip("-"))
            order.append(min((-value if criterion[0] == "-" else value for value in values),
                             default=float("inf")))
        return order

    def _check_order(self, what: str, hits: list[str], members: list[str],
                     criteria: list[str]) -> None:
        self._same(f"{what}: members", sorted(hits), sorted(members))
        orders = [self._order_of(one, criteria) for one in hits]
        self._same(f"{what}: order", orders, sorted(orders))

    def _check_counts(self, what: str, members: list[str], brands: Json, prices: Json) -> None:
        """Law 3."""
        records = [self.records[one] for one in members]
        self._same(f"{what}: facet", brands, Counter(one["brand"] for one in records))
        lists = [values for one in records if (values := values_of(one, "price"))]
        least = [min(one) for one in lists]
        self._same(f"{what}: statistics", prices and [prices[one] for one in ("min", "max", "sum")],
                   [min(least), max(max(one) for one in lists), sum(least)] if lists else None)

    def _own_hits(self, search: Search, members: list[str], extra: Parameters) -> list[str]:
        """Law 2. Later pages ask for no counts at times, as the CLI does."""
        common = [("q", search.text), *search.options, *extra,
                  *(pair for one in search.filters for pair in one.own)]
        counts = [("facet", "brand"), ("stats", "price")]
        by_offset = search.has_key or (len(members) < REACH // 2 and self.random.random() < 0.3)
        what, totals = f"own {search} {extra}", set()
        hits: list[str] = []
        start: Parameters = []
        while True:
            is_counted = by_offset or not hits or self.random.random() < 0.5
            limit = min(search.page, REACH - len(hits)) if by_offset else search.page
            page = self._search([*common, *counts * is_counted, ("limit", limit), *start],
                                self.key if search.has_key else TOKEN)
            expect(page["items"] or not hits, f"{what}: a promised page is empty")
            hits += [item["id"] for item in page["items"]]
            if is_counted:
                totals.add((page["total"], page["exhaustive"]))
                self._check_counts(what, members, page["facets"]["brand"],
                                   page["stats"].get("price"))
            if not page["next"]:
                self._same(f"{what}: totals", totals, {(len(hits), True)})
                return hits
            start = [("offset", len(hits))] if by_offset else [("after", page["next"])]

    def _algolia_hits(self, search: Search, members: list[str] | None, index: str,
                      distinct: int) -> tuple[list[str], int]:
        """Without `members`, it asks for no facets. Returns the hits within reach, and nbHits."""
        what, hits, totals = f"{index} {search} distinct={distinct}", [], set()
        for number in range(REACH):
            page = self._call("POST", f"/1/indexes/{index}/query", {
                "query": search.text, "hitsPerPage": search.page, "page": number,
                "distinct": distinct, "facets": [] if members is None else ["brand", "price"],
                "filters": " AND ".join(one.algolia for one in search.filters),
                "attributesToRetrieve": [], "attributesToHighlight": []},
                self.key if search.has_key else TOKEN)
            expect(page["hits"] or not page["nbHits"], f"{what}: page {number} is empty")
            hits += [hit["objectID"] for hit in page["hits"]]
            totals.add((page["nbHits"], page["exhaustiveNbHits"]))
            if members is not None:
                self._check_counts(what, members, page["facets"].get("brand", {}),
                                   page.get("facets_stats", {}).get("price"))
            if number + 1 >= page["nbPages"]:
                break
        self._same(f"{what}: totals", totals, {(page["nbHits"], True)})
        self._same(f"{what}: hits", len(hits), min(page["nbHits"], REACH))
        return hits, page["nbHits"]

    def _check(self, search: Search, members: list[str]) -> None:
        pinned = [one for one in search.pinned if self._passes(search, one)]
        listed = pinned + [one for one in members if one not in pinned]
        self._same(f"own {search}", self._own_hits(search, members, []), listed)
        by_price = self._own_hits(search, members, [("sort", "-price")])
        self._check_order(f"own {search} sorted", by_price, members, ["-price"])
        # Law 6.
        option, member = self.random.choice([(("distinct", "true"), "name"),
                                             (("distinct_tag", "brand"), "brand")])
        cases: list[tuple[Parameters, list[str], list[str]]] = [
            ([], listed, pinned), ([("sort", "-price")], by_price, [])]
        for extra, ids, first in cases:
            self._same(f"own {search} {option} {extra}",
                       self._own_hits(search, members, [option, *extra]),
                       keep_distinct(ids, lambda one: self.records[one][member], 1, first))
        if not search.options:
            self._check_algolia(search, members, listed, pinned)

    def _with_ties_ordered(self, search: Search, ids: list[str]) -> list[str]:
        """Algolia's routes order equally good matches by the exact criteria."""
        qualities = {}
        for start in range(0, len(ids), 100):
            parameters = [("q", search.text), ("explain", "true"), ("limit", REACH),
                          *(("id", one) for one in ids[start:start + 100])]
            for item in self._search(parameters)["items"]:
                why = item.get("explain", {})
                qualities[item["id"]] = (why.get("cost"), why.get("exact_name"),
                                         math.prod(why.get("factors", {}).values()))
        return [one for _, ties in itertools.groupby(ids, qualities.get)
                for one in sorted(ties, key=lambda one: self._order_of(one, CUSTOM_RANKING))]

    def _check_algolia(self, search: Search, members: list[str], listed: list[str],
                       pinned: list[str]) -> None:
        custom = [] if search.text else CUSTOM_RANKING
        for index, criteria in ((self.name, custom),
                                (f"{self.name}-price", ["price", "-date", "likes"])):
            hits, total = self._algolia_hits(search, members, index, 0)
            self._same(f"{index} {search}: nbHits", total, len(members if criteria else listed))
            if total > REACH:
                continue
            if criteria:
                self._check_order(f"{index} {search}", hits, members, criteria)
            else:
                self._same(f"{index} {search}", hits,
                           pinned + self._with_ties_ordered(search, listed[len(pinned):]))
            distinct = self.random.choice([1, 1, 2])
            kept = keep_distinct(hits, lambda one: self.records[one].get("family"), distinct,
                                 [] if criteria else pinned)
            self._same(f"{index} {search} distinct={distinct}",
                       self._algolia_hits(search, members, index, distinct)[0], kept)
        # A drop-down keeps its promises too, whatever fills its first page.
        self._algolia_hits(search, None, self.name, 1)

    def _check_criteria(self) -> None:
        """Everything, so that groups span several rounds of a search."""
        search = Search("", [], False, 100)
        families = [one.get("family", name) for name, one in self.records.items()]
        hits, total = self._algolia_hits(search, list(self.records), self.name, 1)
        self._same("all groups", total, len(set(families)))
        orders = [self._order_of(one, CUSTOM_RANKING) for one in hits]
        self._same("customRanking", orders, sorted(orders))

    def _check_pins(self) -> None:
        search = replace(self._draw_search(), text=self._draw_word(), options=[])
        members = self._set_of(search)
        pinned = self.random.sample(list(self.records), 2) + members[-1:]
        search.pinned = list(dict.fromkeys(pinned))
        self._call("PUT", f"/api/v1/collections/{self.name}/pins",
                   {"pins": [{"query": search.text, "ids": search.pinned}]})
        self._check(search, members)

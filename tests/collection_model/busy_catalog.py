"""Compares counts and sorts with the model while the owner reloads a catalog of thousands of items.

The memtables are so small that every load crosses checkpoints. Each load changes prices, and
neither the ids nor the brands. So a search at any moment must count every item once, and must show
it with a price that the item has had since the last acknowledged load.
"""
import contextlib
import json
import threading
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from random import Random

from caller import DEADLINE_SECONDS, RETRYABLE, Caller, Incident, Json, Refused, Unknown, poll
from deployment import Deployment, Failure
from invariants import expect

FLAGS = ["--memtable-size=1MiB"]
ITEMS, PAGE, REPEATS_MAX = 4_000, 20, 20
FIELDS = {"id": "id", "text": "name", "tags": ["brand"], "numbers": ["price"]}
WORDS = ["lamp", "desk", "sofa"]
LOADS: list[list[str]] = [[], [], ["--batch=10"], ["--batch=70"], ["--batch=600"], ["--sync"],
                          ["--update", "--records"], ["--replace"]]


class BusyCatalog:
    def __init__(self, seed: int, deployment: Deployment) -> None:
        self.seed = seed
        self.deployment = deployment
        self.name = f"seed{seed}-busy"
        self.log: list[str] = []
        self.prices = dict.fromkeys(range(ITEMS), 0)

    def run(self, steps: int) -> None:
        random = Random(self.seed)
        with contextlib.closing(Caller(self.deployment, 0)) as caller:
            caller.write("PUT", f"/api/v1/collections/{self.name}", {
                "type": "items", "ranking": random.choice(["weight", "relevance"]),
                "fields": FIELDS})
        self._load([], None, random)
        for step in range(steps):
            before, share = dict(self.prices), random.choice([0, 0.3, 1, 1])
            for item in self.prices:
                if random.random() < share:
                    self.prices[item] = random.randrange(100_000)
            flags, is_killed = random.choice(LOADS), step % 3 == 2
            self.log.append(f"{step}. load {' '.join(flags)} of {share:.0%} new prices"
                            + ", with a kill" * is_killed)
            has_ended = threading.Event()
            with ThreadPoolExecutor() as pool:
                visits = pool.submit(self._visit, before, has_ended, Random(random.random()))
                try:
                    self._load(flags, Incident("/bulk", "kill", 0.03) if is_killed else None,
                               random)
                finally:
                    has_ended.set()
                visits.result()
            for node in range(self.deployment.size):
                with contextlib.closing(Caller(self.deployment, node)) as caller:
                    expect("counted", poll(lambda: self._check(caller, self.prices, random),
                                           DEADLINE_SECONDS), f"node {node + 1} cannot sort")

    def _load(self, flags: list[str], incident: Incident | None, random: Random) -> None:
        file = self.deployment.directory / f"{self.name}.ndjson"
        file.write_text("".join(
            json.dumps({"id": item, "name": f"{WORDS[item % len(WORDS)]} {item}",
                        "brand": f"b{item % 7}", "price": price}) + "\n"
            for item, price in self.prices.items()))
        for _ in range(REPEATS_MAX):
            caller = Caller(self.deployment, random.randrange(self.deployment.size), incident)
            incident = None
            with contextlib.closing(caller), contextlib.suppress(Refused, Unknown):
                caller.command("-C", self.name, "load", "--items", *flags, str(file))
                return
        raise Failure(f"response: the load has failed {REPEATS_MAX} times")

    def _visit(self, before: dict[int, int], has_ended: threading.Event, random: Random) -> None:
        while not has_ended.is_set():
            node = random.randrange(self.deployment.size)
            with contextlib.closing(Caller(self.deployment, node)) as caller:
                self._check(caller, before, random)

    def _check(self, caller: Caller, before: dict[int, int], random: Random) -> bool:
        """Returns false if the node cannot sort now. A sorted search is exact, or fails."""
        word = random.choice(["", *WORDS])
        target = (f"/api/v1/collections/{self.name}/search?q={word}&sort=price&stats=price"
                  f"&facet=brand&explain=true&limit={PAGE}")
        reply = caller.send("GET", target)
        if reply.status in RETRYABLE:
            return False
        expect("counted", reply.status == 200, f"{target} gets {reply}")
        self._compare(json.loads(reply.body), target, {
            item: sorted((before[item], price)) for item, price in self.prices.items()
            if word in ("", WORDS[item % len(WORDS)])})
        return True

    @staticmethod
    def _compare(result: Json, target: str, matches: dict[int, list[int]]) -> None:
        """`matches` has the lower and the higher price that each item may have."""
        page = {int(item["id"]): item["numbers"]["price"] for item in result["items"]}
        prices, stats = list(page.values()), result["stats"]["price"]
        least, most = (sum(both[end] for both in matches.values()) for end in (0, 1))
        for what, holds in {
            "total": result["total"] == stats["count"] == len(matches) and result["exhaustive"],
            "facets": result["facets"]["brand"] == Counter(f"b{item % 7}" for item in matches),
            "sum": least <= stats["sum"] <= most,
            "order": len(prices) == PAGE and prices == sorted(prices) and prices[0] == stats["min"],
            "prices": all(price in matches.get(item, []) for item, price in page.items()),
            "page": all(item in page or both[1] >= prices[-1] for item, both in matches.items()),
        }.items():
            expect("counted", holds, f"{target} has a wrong {what} for {len(matches)} matches: "
                   f"{result | {'items': page}}")

"""Upgrades a three-node cluster one node at a time while clients write and search through it.

The clients are plain HTTP, for words and for items, the old CLI and the new CLI. Each writer has
its own entries and knows the state that each must be in. A request may fail only if it overlaps
with a node's shutdown, and only if it was sent to that node or is an update, which that node may
have been applying. The switch of the protocol excuses no failure.

Until the last node is upgraded, a node can be rolled back, and the old release must read all that
the new one wrote.
"""
import contextlib
import functools
import json
import random
import threading
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Protocol
from urllib.parse import urlencode

from cluster import (Cluster, Failure, Node, Programs, RequestFailed, main, output_of, require,
                     require_same_lines, run, temporary_cluster, wait_until)
from mixed_details import Books
from mixed_relevance import Spellings
from new_features import (COLLECTIONS, DEFAULT_WORDS, require_features_kept,
                          require_old_release_refuses, use_features)
from updates import Updates

ROUNDS_PER_PHASE = 3
# Words that never change, with distinct weights, for the readers.
CATALOG = {f"item{i:04}": i * 37 % 1009 for i in range(1000)}
# Words that differ in case, accents and marks, heaviest first.
FOLDED = {f"{stem}{i:02}": (9 - rank) * 100 - i
          for rank, stem in enumerate(["zür", "z-ur", "zur's ", "zur", "zurs ", "Zur-s", "zxr"])
          for i in range(25)}

# A word's weight, or None if the word does not exist.
State = int | None
# The states that each word may be in: one, or more after a write without a response.
States = dict[str, set[State]]


class Client(Protocol):
    name: str

    def add(self, node: Node, word: str, weight: int | None) -> None: ...
    def increment(self, node: Node, word: str, amount: int) -> int: ...
    def delete(self, node: Node, word: str) -> None: ...
    def get(self, node: Node, word: str) -> State: ...
    def search(self, node: Node, prefix: str) -> list[str]: ...


class HttpClient:
    name = "http"

    def add(self, node: Node, word: str, weight: int | None) -> None:
        query = "" if weight is None else f"?weight={weight}"
        node.send("PUT", f"/api/v1/words/{word}{query}")

    def increment(self, node: Node, word: str, amount: int) -> int:
        body = json.dumps({"word": word, "increment": amount})
        return int(json.loads(node.send("POST", "/api/v1/words", body))["weight"])

    def delete(self, node: Node, word: str) -> None:
        node.send("DELETE", f"/api/v1/words/{word}")

    def get(self, node: Node, word: str) -> State:
        export = node.send("GET", f"/api/v1/export?weights=true&q={word}")
        return parse_dump(export).get(word)

    def search(self, node: Node, prefix: str) -> list[str]:
        return list(json.loads(node.send("GET", f"/search?q={prefix}&limit=10"))["results"])


class ItemClient(HttpClient):
    """Stores each word as the ID and text of an item."""

    name = "http-goods"
    COLLECTION = "goods"
    _PATH = f"{COLLECTIONS}/{COLLECTION}"

    def load_catalog(self, node: Node, programs: Programs) -> None:
        items = [{"id": word, "text": f"fine {word}", "weight": weight, "tags": ["catalog"]}
                 for word, weight in CATALOG.items()]
        output_of(node.command(programs, "-C", self.COLLECTION, "load", "-",
                               stdin="".join(f"{json.dumps(item)}\n" for item in items)))

    def add(self, node: Node, word: str, weight: int | None) -> None:
        item = {"text": word, "weight": weight, "aliases": ["fine item"], "tags": ["written"],
                "value": {"node": node.name}}
        node.send("PUT", f"{self._PATH}/items/{word}", json.dumps(item))

    def increment(self, node: Node, word: str, amount: int) -> int:
        body = json.dumps({"text": word, "increment": amount})
        return int(json.loads(node.send("POST", f"{self._PATH}/items", body))["weight"])

    def delete(self, node: Node, word: str) -> None:
        node.send("DELETE", f"{self._PATH}/items/{word}")

    def get(self, node: Node, word: str) -> State:
        """Reads through the index, which must reflect every acknowledged write."""
        return self._find(node, f"q={word}&limit=1000").get(word)

    def search(self, node: Node, prefix: str) -> list[str]:
        return list(self._find(node, f"q=fine+{prefix}&tag=catalog&limit=10"))

    def _find(self, node: Node, query: str) -> dict[str, int]:
        page = json.loads(node.send("GET", f"{self._PATH}/search?typos=0&{query}"))
        return {item["id"]: item["weight"] for item in page["items"]}


class CliClient:
    def __init__(self, programs: Programs) -> None:
        self.name = f"cli-{programs.name}"
        self._programs = programs

    def add(self, node: Node, word: str, weight: int | None) -> None:
        self._run(node, "add", word, *([] if weight is None else ["--weight", str(weight)]))

    def increment(self, node: Node, word: str, amount: int) -> int:
        return parse_dump(self._run(node, "increment", word, str(amount)))[word]

    def delete(self, node: Node, word: str) -> None:
        self._run(node, "del", word)

    def get(self, node: Node, word: str) -> State:
        return parse_dump(self._run(node, "get", "--weights", word)).get(word)

    def search(self, node: Node, prefix: str) -> list[str]:
        return self._run(node, "search", prefix, "--limit", "10").splitlines()

    def _run(self, node: Node, *arguments: str) -> str:
        result = node.command(self._programs, *arguments)
        # A read exits with 1 if it finds nothing.
        if result.returncode not in ((0, 1) if arguments[0] in ("get", "search") else (0,)):
            raise RequestFailed(f"{arguments}: exit status {result.returncode}: {result.stderr}")
        return result.stdout


def parse_dump(text: str) -> dict[str, int]:
    return {word: int(weight) for word, weight in (line.split("\t") for line in text.splitlines())}


def format_dump(weights: dict[str, int]) -> str:
    return "".join(f"{word}\t{weight}\n" for word, weight in weights.items())


def exactly(weights: dict[str, int]) -> States:
    return {word: {weight} for word, weight in weights.items()}


class Balancer:
    """The nodes that clients may send requests to. Requests in flight are not drained."""

    def __init__(self, nodes: list[Node]) -> None:
        self._nodes = nodes
        self._out: Node | None = None
        self._stopping = False
        self._stops: list[Node] = []
        self._lock = threading.Lock()
        self.interrupted: list[str] = []

    def serving(self) -> list[Node]:
        with self._lock:
            return [node for node in self._nodes if node is not self._out]

    def stop(self, node: Node) -> None:
        with self._lock:
            self._out, self._stopping = node, True
            self._stops.append(node)
        node.stop()
        with self._lock:
            self._stopping = False

    def readmit(self) -> None:
        with self._lock:
            self._out = None

    @contextlib.contextmanager
    def attempt(self, node: Node, update: bool = False) -> Iterator[None]:
        """Suppresses a RequestFailed that a shutdown explains; any other fails the test."""
        with self._lock:
            first = len(self._stops) - (self._stopping or node is self._out)
        try:
            yield
        except RequestFailed as error:
            with self._lock:
                overlapping = self._stops[first:]
                self.interrupted.append(str(error))
            if not (node in overlapping or (update and overlapping)):
                raise Failure(f"a request to {node.name} failed: {error}") from error


class Writer:
    """Writes through every node, and reads each write back through another node."""

    def __init__(self, client: Client, balancer: Balancer) -> None:
        self._client = client
        self._balancer = balancer
        self._random = random.Random(client.name)
        self.states: States = {}
        self.acknowledged: Counter[str] = Counter()

    def round(self) -> None:
        for node in self._balancer.serving():
            for operation in ("add", "weigh", "increment", "delete"):
                if node in self._balancer.serving():
                    self._write(node, operation)

    def _pick_word(self, must_exist: bool) -> str | None:
        # A word in an unknown state is left alone: its last write may still be in flight.
        known = [word for word, states in self.states.items()
                 if len(states) == 1 and not (must_exist and None in states)]
        if known and (must_exist or self._random.random() < 0.5):
            return self._random.choice(known)
        if must_exist:
            return None
        # Different first letters spread the words over the partitions.
        word = f"{self._random.choice('bdgkmptw')}-{self._client.name}-{len(self.states)}"
        self.states[word] = {None}
        return word

    def _write(self, node: Node, operation: str) -> None:
        word = self._pick_word(must_exist=operation == "delete")
        if word is None:
            return
        (before,) = self.states[word]
        number = self._random.randint(1, 1000)
        after = {"add": before or 0, "weigh": number, "increment": (before or 0) + number,
                 "delete": None}[operation]
        self.states[word] = {before, after}
        with self._balancer.attempt(node, update=operation == "increment"):
            if operation == "increment":
                weight = self._client.increment(node, word, number)
                require(weight == after, f"increment of {word} returned {weight}, not {after}")
            elif operation == "delete":
                self._client.delete(node, word)
            else:
                self._client.add(node, word, number if operation == "weigh" else None)
            self.states[word] = {after}
            self.acknowledged[operation] += 1

        other = self._random.choice([n for n in self._balancer.serving() if n is not node])
        with self._balancer.attempt(other):
            state = self._client.get(other, word)
            require(state in self.states[word],
                    f"after '{operation}' through {node.name}, {other.name} has {word} as {state}, "
                    f"not {self.states[word]}")


class SharedCounter:
    """One entry, which is incremented through all nodes at once. No increment may fail."""

    def __init__(self, client: Client, balancer: Balancer) -> None:
        self._client = client
        self._balancer = balancer
        self.word = "counter"
        self.sums: list[int] = []

    def round(self, turn: int) -> None:
        serving = self._balancer.serving()
        self.sums.append(self._client.increment(serving[turn % len(serving)], self.word, 1))


class Reader:
    """Searches the catalog through every node, and requires the exact ranking."""

    def __init__(self, client: Client, balancer: Balancer) -> None:
        self._client = client
        self._balancer = balancer
        self._random = random.Random(client.name)
        self.searches = 0

    def round(self) -> None:
        for node in self._balancer.serving():
            prefix = self._random.choice(list(CATALOG))[:self._random.randint(1, 7)]
            matches = [word for word in CATALOG if word.startswith(prefix)]
            expected = sorted(matches, key=lambda word: -CATALOG[word])[:10]
            with self._balancer.attempt(node):
                found = self._client.search(node, prefix)
                require(found == expected,
                        f"{self._client.name}: search for {prefix} on {node.name} returned "
                        f"{found}, not {expected}")
                self.searches += 1


class FoldedSearches:
    """Runs folded searches through nodes whose replicas may run either release."""

    QUERIES = [("zur", "0"), ("zür", "0"), ("zurs", "0"), ("zur s", "0"), ("zur", "1")]

    def __init__(self, old_node: Node) -> None:
        self.words = dict(FOLDED)
        self._old = {query: self._all_pages(old_node, *query, 1000) for query in self.QUERIES}

    def delete_heaviest(self, node: Node, programs: Programs) -> None:
        word = max(self.words, key=self.words.__getitem__)
        output_of(node.command(programs, "del", word))
        del self.words[word]

    def check(self, node: Node) -> None:
        for query in self.QUERIES:
            found = self._all_pages(node, *query, 10)
            expected = [word for word in self._old[query] if word in self.words]
            # An upgraded node also takes a typed space for an apostrophe.
            further = [word for word in self.words if query[0] == "zur s" and "'" in word]
            either = expected, sorted(expected + further, key=lambda word: -self.words[word])
            require(found in either, f"{query} on {node.name} returned {found}, not {expected}")

    def _all_pages(self, node: Node, text: str, typos: str, limit: int) -> list[str]:
        parameters = {"q": text, "fold": "true", "typos": typos, "limit": str(limit)}
        found: list[str] = []
        while True:
            response = node.request("GET", f"/search?{urlencode(parameters)}")
            what = f"{parameters} on {node.name}"
            require(response.status == 200, f"{what}: {response.body}")
            page = json.loads(response.body)
            found += page["results"]
            require(len(set(found)) == len(found), f"{what} repeats a word: {found}")
            require(set(found) <= self.words.keys(), f"{what} has a deleted word: {found}")
            if page["next"] is None:
                return found
            parameters["after"] = page["next"]


class Workload:
    """Repeats each of the given rounds on a thread of its own."""

    def __init__(self, rounds: Sequence[Callable[[], None]]) -> None:
        self._completed = [0] * len(rounds)
        self._limits: list[int] | None = None
        self._done = False
        self._changed = threading.Condition()
        self._pool = ThreadPoolExecutor(max(1, len(rounds)))
        self._futures: list[Future[None]] = [
            self._pool.submit(self._repeat, index, work) for index, work in enumerate(rounds)]

    def _repeat(self, index: int, work: Callable[[], None]) -> None:
        def may_go_on() -> bool:
            return (self._done or self._limits is None
                    or self._completed[index] < self._limits[index])

        while True:
            with self._changed:
                self._changed.wait_for(may_go_on)
                if self._done:
                    return
            work()
            self._completed[index] += 1

    def _raise_failures(self) -> None:
        for future in self._futures:
            if future.done():
                future.result()

    @contextlib.contextmanager
    def limited(self, rounds: int) -> Iterator[list[int]]:
        """Each client rests after so many more rounds, which leaves the CPU to the slower ones."""
        self._limits = [count + rounds for count in self._completed]
        yield self._limits
        with self._changed:
            self._limits = None
            self._changed.notify_all()

    def run_phase(self, name: str) -> None:
        """Returns when every client has run ROUNDS_PER_PHASE whole rounds from now on."""
        with self.limited(1 + ROUNDS_PER_PHASE) as goals:
            def reached() -> bool:
                self._raise_failures()
                return all(count >= goal for count, goal in zip(self._completed, goals))

            wait_until(reached, f"all clients have made progress ({name})")
        print(f"clients were served: {name}")

    def close(self) -> None:
        with self._changed:
            self._done = True
            self._changed.notify_all()
        self._pool.shutdown()
        self._raise_failures()


def verify(cluster: Cluster, old: Programs, new: Programs, states: States, items: bool) -> None:
    def mismatches(node: Node, programs: Programs, *flags: str) -> list[str]:
        if items:
            dump = node.command(programs, *flags, "-C", ItemClient.COLLECTION, "dump", "--ndjson")
            found = {item["id"]: item["weight"]
                     for item in map(json.loads, output_of(dump).splitlines())}
        else:
            found = parse_dump(output_of(node.command(programs, *flags, "dump", "--weights")))
        return [f"{word} is {found.get(word)}, not {states.get(word, {None})}"
                for word in sorted(found.keys() | states.keys())
                if found.get(word) not in states.get(word, {None})]

    for node in cluster.nodes:
        for programs in (old, new):
            wrong = mismatches(node, programs)
            require(not wrong, f"{node.name} has {len(wrong)} wrong entries: {wrong[:5]}")
    # A quorum read hides a replica that has missed writes, so read each one alone too.
    for node in cluster.nodes:
        wait_until(lambda: not mismatches(node, new, "--consistency", "one"),
                   f"the replica on {node.name} has every acknowledged write")


def restart_each_node(cluster: Cluster, old: Programs, new: Programs, balancer: Balancer,
                      workload: Workload, folded: FoldedSearches,
                      searches: Sequence[Spellings | Books],
                      counters: list[SharedCounter], updates: Updates) -> None:
    first, second, third = cluster.nodes
    protocol = first.protocol()
    across_switch = [functools.partial(counter.round, turn)
                     for counter in counters for turn in range(len(cluster.nodes))]

    def check_not_switched() -> None:
        for node in balancer.serving():
            require(node.protocol() == protocol, f"{node.name} switched early")

    workload.run_phase(f"all nodes run {old.name}")
    for node, programs in (first, new), (second, new), (first, old), (first, new), (third, new):
        balancer.stop(node)
        workload.run_phase(f"{node.name} is down")
        check_not_switched()  # an old node counts while it is down
        output_of(run([old.cli, "check", node.data_dir]))
        folded.delete_heaviest(balancer.serving()[0], new)
        with contextlib.closing(Workload(across_switch if node is third else [])):
            node.start(programs)
            node.wait_until_ready()
            balancer.readmit()
            cluster.wait_until_healthy()
            if node is third:
                cluster.wait_until_switched()
        with workload.limited(1):
            for coordinator in cluster.nodes:
                folded.check(coordinator)
                for search in searches:
                    search.check(coordinator)
                updates.check(coordinator)
            wait_until(lambda: not updates.mismatches(node, "one"),
                       f"the replica on {node.name} has every acknowledged update")
        if node is not third:
            check_not_switched()
        require_features_kept(cluster)
        workload.run_phase(f"{node.name} runs {programs.name}")


def upgrade(cluster: Cluster, old: Programs, new: Programs) -> None:
    first = cluster.nodes[0]
    output_of(first.command(old, "add", "-", stdin=format_dump(CATALOG | FOLDED)))
    use_features(cluster)
    searches = Spellings(first), Books(first)
    ItemClient().load_catalog(first, old)
    words, items = exactly(CATALOG | DEFAULT_WORDS), exactly(CATALOG)
    folded = FoldedSearches(first)
    balancer = Balancer(cluster.nodes)
    clients: list[tuple[Client, States]] = [
        (HttpClient(), words), (CliClient(old), words), (CliClient(new), words),
        (ItemClient(), items)]
    counters = [(SharedCounter(HttpClient(), balancer), words),
                (SharedCounter(ItemClient(), balancer), items)]
    updates = Updates()

    def update() -> None:
        for node in balancer.serving():
            with balancer.attempt(node, update=True):
                updates.round(node)

    writers = [(Writer(client, balancer), states) for client, states in clients]
    readers = [Reader(client, balancer) for client, _ in clients]
    rounds = [writer.round for writer, _ in writers] + [reader.round for reader in readers]
    with contextlib.closing(Workload([*rounds, update])) as workload:
        restart_each_node(cluster, old, new, balancer, workload, folded, searches,
                          [counter for counter, _ in counters], updates)

    acknowledged: Counter[str] = Counter()
    for writer, states in writers:
        states.update(writer.states)
        acknowledged.update(writer.acknowledged)
    for counter, states in counters:
        states[counter.word] = {len(counter.sums)}
        acknowledged["increment across the switch"] += len(counter.sums)
    verify(cluster, old, new, words | exactly(folded.words), items=False)
    verify(cluster, old, new, items, items=True)
    catalog = output_of(first.command(new, "search", "item", "--all", "--order", "asc"))
    require_same_lines(catalog, "".join(f"{word}\n" for word in CATALOG), "the catalog")
    cluster.stop_and_check(new)
    require_old_release_refuses(first, old, new)
    cluster.start(new)
    cluster.wait_until_healthy()
    require_features_kept(cluster)
    updates.check(first)
    print(f"every node has all {acknowledged.total()} acknowledged writes "
          f"({', '.join(f'{name} {count}' for name, count in acknowledged.items())}); "
          f"{sum(reader.searches for reader in readers)} searches were exact; "
          f"shutdowns interrupted {len(balancer.interrupted)} requests")


def rolling_upgrade(old: Programs, new: Programs) -> None:
    with temporary_cluster(3) as cluster:
        cluster.start(old)
        cluster.wait_until_healthy()
        upgrade(cluster, old, new)


if __name__ == "__main__":
    main(rolling_upgrade)

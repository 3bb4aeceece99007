"""Visitors of a shop, who keep their pace however slowly the servers respond."""
import contextlib
import http.client
import itertools
import json
import os
import queue
import random
import threading
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Callable, Iterator
from urllib.parse import urlencode

from guarded_node import SECRET
from results_page import Request, Server, data_set

WAITING_MAX = 24
FACETS = ["section", "brand"]


@dataclass
class Search:
    text: str
    kind: str  # "keystroke", "facets" or "sort"

    def for_trifecta(self) -> Request:
        more: dict[str, Any] = {"facets": {"facet": FACETS}, "sort": {"sort": "price"}}
        parameters = {"q": self.text, "limit": 20, **more.get(self.kind, {})}
        return "GET", "/api/v1/collections/c/search?" + urlencode(parameters, doseq=True), None

    def for_meilisearch(self) -> Request:
        more: dict[str, Any] = {"facets": {"facets": FACETS, "page": 1},
                                "sort": {"sort": ["price:asc"], "page": 1}}
        body = {"q": self.text, "attributesToHighlight": ["name"], **more.get(self.kind, {})}
        return "POST", "/indexes/c/search", json.dumps(body)


def shoppers() -> Iterator[Search]:
    """Of ten searches, six are keystrokes. Two have facets and two a sort, one of each on all."""
    typed = (query[:end] for query in itertools.cycle(data_set("typed-titles"))
             for end in range(1, min(len(query), 12) + 1))
    kinds = [(True, "keystroke")] * 6 + list(itertools.product((True, False), ("facets", "sort")))
    rng = random.Random(3)
    return (Search(next(typed) if has_text else "", kind)
            for _ in itertools.count() for has_text, kind in rng.sample(kinds, len(kinds)))


def browsers() -> Iterator[Search]:
    """Each search sorts all items, or counts their facets."""
    return itertools.cycle([Search("", "sort"), Search("", "facets")])


def raise_priority_of_thread() -> None:
    with contextlib.suppress(PermissionError):
        os.setpriority(os.PRIO_PROCESS, threading.get_native_id(), -20)


class ThreadTimes:
    """The CPU time of some threads of some processes, including threads that have exited."""

    def __init__(self, pids: Callable[[], list[int]], is_counted: Callable[[str], bool]) -> None:
        self.pids, self.is_counted = pids, is_counted
        self.nanoseconds: dict[Path, int] = {}

    def sample_ms(self) -> float:
        for pid in self.pids():
            try:
                for task in Path(f"/proc/{pid}/task").iterdir():
                    if self.is_counted((task / "comm").read_text().strip()):
                        self.nanoseconds[task] = int((task / "schedstat").read_text().split()[0])
            except OSError:  # a thread or the process has just exited
                continue
        return sum(self.nanoseconds.values()) / 1e6


@dataclass
class Outcome:
    latencies_ms: list[float] = field(default_factory=list)
    failures: list[str] = field(default_factory=list)  # also the searches that were not sent
    wrong_totals: list[int] = field(default_factory=list)
    cpu_ms: float = 0

    def cpu_per_search(self) -> float:
        return self.cpu_ms / max(1, len(self.latencies_ms))

    def percentile(self, share: float) -> float:
        ordered = sorted(self.latencies_ms) or [float("nan")]
        return ordered[min(len(ordered) - 1, int(share * len(ordered)))]


@dataclass
class Visitors:
    servers: list[Server]  # take turns
    request: Callable[[Search], Request]
    threads: ThreadTimes  # that serve searches
    items: int  # the total of the empty query
    per_second: int

    def during(self, work: Callable[[], object], searches: Iterator[Search]) -> Outcome:
        """Searches until `work` returns. A latency counts from the time at which it was due."""
        outcome, has_ended = Outcome(), threading.Event()
        due: queue.Queue[tuple[float, Server, Search] | None] = queue.Queue()

        def dispatch() -> None:
            raise_priority_of_thread()
            start = time.monotonic()
            for turn in itertools.count():
                at = start + turn / self.per_second
                if has_ended.wait(at - time.monotonic()):
                    return
                if due.unfinished_tasks < WAITING_MAX:
                    due.put((at, self.servers[turn % len(self.servers)], next(searches)))
                else:
                    outcome.failures.append("not sent")

        def sample() -> None:
            raise_priority_of_thread()  # it holds the interpreter's lock
            while not has_ended.wait(1):
                self.threads.sample_ms()

        workers = [threading.Thread(target=self.serve, args=(due, outcome))
                   for _ in range(WAITING_MAX)]
        pacers = [threading.Thread(target=dispatch), threading.Thread(target=sample)]
        before = self.threads.sample_ms()
        for thread in workers + pacers:
            thread.start()
        try:
            work()
        finally:
            has_ended.set()
            for thread in pacers:
                thread.join()
            for _ in workers:
                due.put(None)
            for thread in workers:
                thread.join()
        outcome.cpu_ms = self.threads.sample_ms() - before
        return outcome

    def serve(self, due: queue.Queue[tuple[float, Server, Search] | None],
              outcome: Outcome) -> None:
        raise_priority_of_thread()
        while turn := due.get():
            at, server, search = turn
            method, path, body = self.request(search)
            connection = http.client.HTTPConnection("127.0.0.1", server.port, timeout=30)
            try:
                connection.request(method, path, body, {"Authorization": f"Bearer {SECRET}",
                                                        "Content-Type": "application/json"})
                response = connection.getresponse()
                text = response.read()
                outcome.latencies_ms.append((time.monotonic() - at) * 1e3)
                if response.status != 200:
                    outcome.failures.append(f"{response.status} {text[:200]!r}")
                elif not search.text:
                    page = json.loads(text)
                    if (total := page.get("total", page.get("totalHits"))) != self.items:
                        outcome.wrong_totals.append(total)
            except OSError as error:
                outcome.failures.append(str(error))
            connection.close()
            due.task_done()

"""Upgrades clusters while an absent member has a release that is too old to run beside the new one.

The others use the protocol of the last release until it is upgraded. No acknowledged increment may
be lost.
"""
import contextlib
import functools
import json
import signal

from cluster import (LAST_PROTOCOL, Cluster, Node, Programs, RequestFailed, main, require,
                     temporary_cluster, wait_until)
from mixed_details import DETAILS_PROTOCOL, Books
from mixed_relevance import Spellings
from rolling_upgrade import HttpClient, Workload
from updates import Updates

# Different first letters spread the words over the partitions, and so over the leaders.
WORDS = ["0-count", "c-count", "m-count", "w-count"]


class Counters:
    """Increments, of which a failed one may or may not count. Any thread."""

    def __init__(self) -> None:
        self._sent: list[str] = []
        self._acknowledged: list[str] = []

    def round(self, node: Node) -> None:
        for word in WORDS:
            self._sent.append(word)
            HttpClient().increment(node, word, 1)
            self._acknowledged.append(word)

    def attempt(self, node: Node) -> None:
        with contextlib.suppress(RequestFailed):
            self.round(node)

    def check(self, node: Node) -> None:
        for word in WORDS:
            weight = HttpClient().get(node, word) or 0
            least, most = self._acknowledged.count(word), self._sent.count(word)
            require(least <= weight <= most,
                    f"{word} weighs {weight} on {node.name}, not {least} to {most}")


def finish(cluster: Cluster, new: Programs, counters: Counters, updates: Updates,
           books: Books | None = None) -> None:
    cluster.wait_until_healthy()
    cluster.wait_until_switched()
    updates.require_served(*cluster.nodes)
    for node in cluster.nodes:
        counters.check(node)
        if books:
            books.check(node)
    cluster.stop_and_check(new)


def cut_off_member(oldest: Programs, new: Programs) -> None:
    """The founder, which drives ring changes, runs on alone, is paused, and then reconnects."""
    with temporary_cluster(3) as cluster:
        absent, *others = cluster.nodes
        counters, updates = Counters(), Updates()
        cluster.start(oldest)
        cluster.wait_until_healthy()
        counters.round(absent)
        for node in others:
            node.stop()
        absent.send("PUT", "/api/v1/words/lonely?weight=5&consistency=one")
        absent.send_signal(signal.SIGSTOP)
        for node in others:
            node.start(new)
        # A node can be ready while it presumes the paused member alive: a switch shows only that
        # the driver has given up. If that member leads, one update fails and another takes over.
        for node in others:
            node.wait_until_ready()
            require(node.protocol() == LAST_PROTOCOL, f"{node.name} is ready before the switch")
            with contextlib.suppress(RequestFailed):
                updates.round(node)
        updates.require_served(*others)
        counters.round(others[0])

        absent.send_signal(signal.SIGCONT)
        for node in others:
            wait_until(lambda: f"upgrade trifectad on {absent.address}" in json.dumps(node.view()),
                       f"{node.name} asks for the upgrade of {absent.name}")
            counters.attempt(absent)
            counters.round(node)
            counters.check(node)
        updates.require_served(*others)
        for method in ("GET", "PUT"):
            response = absent.request(method, f"/api/v1/words/{WORDS[0]}?timeout=1s")
            require(response.status >= 500, f"the old member reached a quorum: {response.body}")

        absent.stop()
        absent.start(new)
        wait_until(lambda: others[0].request(
            "GET", "/api/v1/words/lonely?consistency=one").status == 200,
            "the write that only the old member had has spread")
        finish(cluster, new, counters, updates)
        print(f"no write was lost beside a member that still ran {oldest.name}")


def wait_for_quorum(*nodes: Node) -> None:
    """A node can be ready before its only live peer is, or before it has heard of its restart."""
    def sees_all(node: Node) -> bool:
        up = {member["address"] for member in node.view()["nodes"] if member["state"] == "up"}
        return all(other.address in up for other in nodes)

    for node in nodes:
        node.wait_until_ready()
    wait_until(lambda: all(map(sees_all, nodes)), "the live nodes see each other")


def unswitched_cluster(oldest: Programs, previous: Programs, new: Programs) -> None:
    """A dead member holds back the protocol, until one upgraded node raises it to the floor."""
    with temporary_cluster(3) as cluster:
        first, second, absent = cluster.nodes
        counters, updates = Counters(), Updates()
        cluster.start(oldest)
        cluster.wait_until_healthy()
        counters.round(first)
        books = Books(first) if first.protocol() == DETAILS_PROTOCOL - 1 else None
        absent.kill()
        for node in (first, second):
            node.stop()
        for node in (first, second):
            node.start(previous)
        wait_for_quorum(first, second)
        require(first.protocol() < LAST_PROTOCOL, f"{previous.name} has switched by itself")
        second.restart(new)  # the other one drives the changes of the ring
        wait_for_quorum(first, second)
        wait_until(lambda: first.protocol() == LAST_PROTOCOL, "the cluster is at the floor")
        updates.require_served(first, second)
        spellings = Spellings(first)

        for node, programs in (second, previous), (first, new), (second, new):
            other = first if node is second else second
            with contextlib.closing(Workload([functools.partial(counters.attempt, other)])):
                node.restart(programs)
            wait_for_quorum(first, second)
            updates.require_served(first, second)
            for coordinator in (first, second):
                counters.round(coordinator)
                counters.check(coordinator)
                spellings.check(coordinator, ("one", "quorum"))
                if books:
                    books.check(coordinator)
            require(node.protocol() == LAST_PROTOCOL, f"{node.name} has another protocol")
        absent.start(new)
        finish(cluster, new, counters, updates, books)
        print(f"no write was lost while {previous.name} and the new programs used "
              f"protocol {LAST_PROTOCOL}")


def absent_member(oldest: Programs, previous: Programs, new: Programs) -> None:
    cut_off_member(oldest, new)
    unswitched_cluster(oldest, previous, new)


if __name__ == "__main__":
    main(absent_member)

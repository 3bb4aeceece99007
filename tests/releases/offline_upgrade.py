"""Stops a five-node cluster of an old release and starts the new programs on its directories.

With five nodes and three replicas no node has every word, and the two releases place words on
different nodes. The old cluster is left as untidy as a real one can be: base files, unflushed logs,
tombstones, a stale node and undelivered hints.
"""
import itertools
from concurrent.futures import ThreadPoolExecutor

from cluster import (Cluster, Node, Programs, main, output_of, require_same_lines,
                     temporary_cluster, wait_until)

SYLLABLES = ["ab", "ca", "del", "fi", "ko", "lu", "mar", "ne", "os", "pra", "qui", "sto", "tri",
             "ve", "xy", "zu"]
# A folded search for the first of these must find them all. It does so only if the conversion has
# rebuilt the base files.
CASE_VARIANTS = ["abacus", "ABACUS", "Abacus", "aBaCuS", "ábacus", "ÁBACUS"]


def vocabulary() -> list[str]:
    """Some 2,500 words in mixed case, with accents, other scripts, spaces and long prefixes."""
    words = []
    for i, (first, second) in enumerate(itertools.product(SYLLABLES, repeat=2)):
        stem = first + second
        words += [stem, stem.upper(), stem.title(), f"{stem}'s", f"{first}é{second}", f"Ö{stem}",
                  f"{first} {second} {i}", f"https://www.example.org/{first}/{second}?page={i}",
                  f"{'日本' if i % 2 else 'слово'}{stem}", f"{i}{stem}"]
    return words


def lines(words: set[str] | list[str]) -> str:
    return "".join(f"{word}\n" for word in sorted(words, key=str.encode))


def write_and_stop(cluster: Cluster, old: Programs) -> str:
    """Fills the cluster with the old programs, stops it, and returns what its dump must be."""
    node1, node2, node3, node4, node5 = cluster.nodes
    words = vocabulary()
    stored: set[str] = set()

    def add(node: Node, consistency: str, batch: list[str]) -> None:
        output_of(node.command(old, "--consistency", consistency, "add", "-", stdin=lines(batch)))
        stored.update(batch)

    def delete(node: Node, consistency: str, batch: list[str]) -> None:
        output_of(node.command(old, "--consistency", consistency, "del", "-", stdin=lines(batch)))
        stored.difference_update(batch)

    cluster.start(old)
    cluster.wait_until_healthy()
    # The strides are coprime with the ten kinds of word, so each batch has some of every kind.
    late = words[::3]
    early = [word for i, word in enumerate(words) if i % 3 != 0]
    add(node1, "all", early + CASE_VARIANTS)
    delete(node2, "all", early[0::7])

    # A clean stop moves the words and tombstones from the logs into base files.
    for node in cluster.nodes:
        node.stop()
    cluster.start(old)
    cluster.wait_until_healthy()
    add(node3, "all", late[0::2])
    delete(node4, "all", early[1::7][::2])

    # node5 misses additions, deletions, and the return of words that it has tombstones for.
    node5.kill()
    add(node1, "quorum", late[1::2])
    delete(node2, "quorum", early[2::7] + late[0::22])
    add(node3, "quorum", early[0::21])
    wait_until(lambda: any(member["hints"] for member in node1.view()["nodes"]),
               "node1 reports hints for node5")

    require_same_lines(output_of(node4.command(old, "dump")), lines(stored), "the old dump")
    node2.kill()
    node4.kill()
    node1.stop()
    node3.stop()
    return lines(stored)


def offline_upgrade(old: Programs, new: Programs) -> None:
    with temporary_cluster(5) as cluster:
        expected = write_and_stop(cluster, old)
        print(f"{old.name} wrote {len(expected.splitlines())} words to five nodes")

        def require_dump(node: Node, when: str) -> None:
            require_same_lines(output_of(node.command(new, "dump")), expected,
                               f"the dump from {node.name} {when}")

        def require_dump_once_ready(node: Node) -> None:
            node.wait_until_ready()
            require_dump(node, "as soon as it is ready")

        def is_rebalanced() -> bool:
            require_dump(next(coordinators), "while replicas move")
            return cluster.is_healthy()

        cluster.start(new)
        with ThreadPoolExecutor(len(cluster.nodes)) as pool:
            list(pool.map(require_dump_once_ready, cluster.nodes))
        print("every node returned the exact dump as soon as it was ready")

        coordinators = itertools.cycle(cluster.nodes)
        wait_until(is_rebalanced, "every node reports a healthy cluster with three replicas")
        for node in cluster.nodes:
            require_dump(node, "in the healthy cluster")
            folded = output_of(node.command(new, "search", "--fold", CASE_VARIANTS[0]))
            require_same_lines(lines(folded.splitlines()), lines(CASE_VARIANTS),
                               f"a folded search on {node.name}")
        print("every node returned the exact dump with three replicas")
        cluster.stop_and_check(new)


if __name__ == "__main__":
    main(offline_upgrade)

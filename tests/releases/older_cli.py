"""Runs the CLI of an earlier release against a new node, on one collection for each feature.

Its backup must be whole, or fail and ask for the upgrade of the CLI. A dump or a sync fails only if
an entry has a member that the CLI cannot read. From 0.6.0 on, the CLI itself refuses to back up a
cluster of a later protocol.
"""
import json
import re
from pathlib import Path
from typing import Any, NamedTuple

from cluster import Completed, Node, Programs, main, output_of, require, run, temporary_cluster
from mixed_details import DETAILS_PROTOCOL
from new_features import COLLECTIONS, JSON, NDJSON

# That of the first release with `load --sync`.
SYNC_PROTOCOL = 3
# That of the first release whose `backup` refuses a cluster of a later protocol.
WARY_PROTOCOL = 6

Write = tuple[str, str, Any]


class Case(NamedTuple):
    name: str
    backup_from: int  # the first protocol whose CLI keeps all of it
    dump_from: int
    settings: dict[str, Any]
    writes: tuple[Write, ...] = ()


# Makes a new collection look like one of release 0.2.0.
PLAIN = {"type": "items", "records": False, "tolerance": "wide"}
RECORD: Write = ("POST", "bulk?records=true", {"id": "z", "n": "Doughnut", "note": "late payer"})
CASES = [
    Case("plain", 2, 2, PLAIN),
    Case("ranked", 3, 2, {**PLAIN, "ranking": "relevance"}),
    Case("synonyms", 3, 2, PLAIN, (("PUT", "synonyms", {"synonyms": [["sofa", "couch"]]}),)),
    Case("pins", 4, 2, PLAIN, (("PUT", "pins", {"pins": [{"query": "gift", "ids": ["1"]}]}),)),
    Case("details", 4, 4, PLAIN, (("POST", "items", {"id": "z", "text": "a", "details": "b"}),)),
    Case("named-details", 6, 6, PLAIN,
         (("POST", "items", {"id": "z", "text": "a", "named_details": {"b": "c"}}),)),
    Case("synonym-ids", 5, 2, PLAIN,
         (("PUT", "synonyms", {"synonyms": [["sofa", "couch"]], "ids": ["s"]}),)),
    Case("max-loss", 7, 2, {**PLAIN, "max_loss": 0.2}),
    Case("new", 5, 2, {"type": "items"}),
    Case("left-record", 5, 2, {**PLAIN, "records": True, "fields": {"id": "id", "text": "n"}},
         (RECORD, ("PATCH", "", {"records": False}))),
    Case("blocked-record", 5, 2, {**PLAIN, "records": True, "fields": {"id": "id", "text": "n"}},
         (RECORD, ("POST", "items", {"id": "z", "blocked": True}),
          ("PATCH", "", {"records": False}))),
    Case("patched", 5, 2, {**PLAIN, "records": True, "fields": {"id": "id", "text": "n"}},
         (RECORD, ("PATCH", "items/z", {"aliases": ["Donut"]}))),
    Case("numbers", 6, 6, PLAIN,
         (("POST", "items", {"id": "z", "text": "a", "numbers": {"price": 1}}),)),
    Case("key-reach", 6, 2, {**PLAIN, "key_reach": 50}),
    Case("withheld", 6, 2,
         {**PLAIN, "fields": {"id": "id", "text": "n", "value": "note", "discard": "*"}},
         (RECORD, ("PATCH", "", {"fields": {"id": "id", "text": "n", "hidden": ["note"]}}))),
    Case("index", 5, 2,
         {"type": "items", "key_reach": 1000,
          "algolia": {"name": "index", "settings": {"customRanking": ["desc(sold)"]}},
          "fields": {"id": "id", "text": "n", "order": ["-sold"], "numbers": ["sold"]}},
         (("POST", "bulk?records=true", {"id": "z", "n": "Doughnut", "sold": 5}),)),
    Case("searched", 5, 5,
         {"type": "items", "fields": {"id": "id", "text": "n", "search": ["note"]}}, (RECORD,)),
]
# They fill the first pages of an export, so that the entry of a case comes after its status.
FILLER = "\n".join(json.dumps({"id": str(i), "text": "filler", "weight": i}) for i in range(1500))


def entries_of(backup: Path) -> list[str]:
    return output_of(run(["zstd", "-dc", backup])).splitlines()[1:-1]


def as_of(protocol: int, lines: list[str]) -> list[str]:
    """An older CLI gets what `fields` have derived unasked as its own release derived it."""
    later = (r',"((named_details|numbers)":\{[^}]*\}|(private_details|numbers)":\[[^]]*\]'
             r'|key_reach":1000)')
    lines = [line.replace(',"sources":[]', "") for line in lines]
    return lines if protocol >= DETAILS_PROTOCOL else [re.sub(later, "", line) for line in lines]


def require_upgrade_asked(result: Completed, what: str) -> None:
    require(result.returncode != 0 and "upgrade the CLI" in result.stderr,
            f"{what} exited with {result.returncode}: {result.stderr}")


def check(case: Case, node: Node, old: Programs, new: Programs, protocol: int) -> None:
    path = f"{COLLECTIONS}/{case.name}"
    node.send("PUT", path, json.dumps(case.settings), JSON)
    node.send("POST", f"{path}/bulk", FILLER, NDJSON)
    for method, route, body in case.writes:
        node.send(method, f"{path}/{route}".rstrip("/"), json.dumps(body),
                  NDJSON if "bulk" in route else JSON)

    whole, taken = (node.data_dir.with_name(f"{case.name}-{by}.zst") for by in ("new", "old"))
    output_of(node.command(new, "backup", str(whole)))
    backup = node.command(old, "backup", str(taken))
    if case.backup_from <= protocol < WARY_PROTOCOL:
        output_of(backup)
        require(entries_of(taken) == as_of(protocol, entries_of(whole)),
                f"the backup of {case.name} differs")
    else:
        require_upgrade_asked(backup, f"the backup of {case.name}")
        require(not taken.exists(), f"the failed backup of {case.name} left a file")

    dump = ("-C", case.name, "dump", "--ndjson")
    if protocol >= case.dump_from:
        by_old, by_new = (output_of(node.command(cli, *dump)).splitlines() for cli in (old, new))
        require(by_old == as_of(protocol, by_new), f"the dump of {case.name} differs")
        if protocol >= SYNC_PROTOCOL and "fields" not in case.settings:
            output_of(node.command(old, "-C", case.name, "load", "--sync", "-", stdin=FILLER))
    else:
        require_upgrade_asked(node.command(old, *dump), f"the dump of {case.name}")
    node.send("DELETE", path)


def older_cli(old: Programs, new: Programs) -> None:
    # Release 0.N has protocol N.
    protocol = int(output_of(run([old.cli, "--version"])).split(".")[1])
    with temporary_cluster(1) as cluster:
        cluster.start(new)
        cluster.nodes[0].wait_until_ready()
        for case in CASES:
            check(case, cluster.nodes[0], old, new, protocol)
    print(f"each backup by {old.name} was whole, or asked for the upgrade")


if __name__ == "__main__":
    main(older_cli)

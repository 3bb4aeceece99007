"""Compares a node with the dumps and responses that a release recorded (tests/golden/README.md).

daemon_tests runs this as a program; recorded_upgrade.py imports it.
"""
import argparse
import json
import re
import sys
import time
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from cluster import Endpoint, Failure, Programs, output_of, require, run, wait_until
from new_features import COLLECTIONS, JSON

# The relative error of a faded weight: several minutes of a half-life of one year.
FADE_TOLERANCE = 1e-5
# From this protocol on, the cluster lifts the seal of an abandoned move by itself.
LIFTING_PROTOCOL = 6
# From this protocol on, the cluster derives stale items unasked, unless it sets `stale_items`.
DERIVING_PROTOCOL = 8
# Its fields gained aliases after the first items. Any other stale items would show a new member.
HARMLESSLY_STALE = "catalog"
# The objects that are a user's data, and so may not gain members.
CLOSED_OBJECTS = ("numbers", "named_details")


def parse_lines(text: str) -> list[Any]:
    return [json.loads(line) for line in text.split("\n") if line]


def unexpired(entries: list[Any], now: float) -> list[Any]:
    moment = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(now))
    return [entry for entry in entries if "expires" not in entry or entry["expires"] > moment]


def require_match(actual: Any, recorded: Any, fade: float | None, where: str) -> None:
    """Objects may have gained members. Weights have been multiplied by `fade`, if there is one."""
    if isinstance(recorded, dict) and isinstance(actual, dict):
        for key, value in recorded.items():
            require(key in actual, f"{where} lacks '{key}'")
            if key == "weight" and fade is not None:
                rounding = (1 + fade) / 2
                require(abs(actual[key] - value * fade) <= rounding + value * fade * FADE_TOLERANCE,
                        f"{where} has weight {actual[key]}, not {value * fade}")
            elif key == "next" and value is not None and fade is not None:
                require(isinstance(actual[key], str), f"{where} has no cursor")
            elif key == "next" and isinstance(actual[key], str):  # it may now name its sort
                require_match(re.sub("^o[0-9a-f]{4}:", "", actual[key]), value, fade, where)
            else:
                require_match(actual[key], value, fade, f"{where}.{key}")
                if key in CLOSED_OBJECTS and isinstance(value, dict):
                    require(actual[key].keys() == value.keys(), f"{where}.{key} gained a member")
    elif isinstance(recorded, list) and isinstance(actual, list):
        if where.endswith(".fields.numbers"):  # an index gains its undeclared numbers
            actual = [name for name in actual if name != "*" or name in recorded]
        require(len(actual) == len(recorded),
                f"{where} has {len(actual)} elements, not {len(recorded)}")
        for index, (found, value) in enumerate(zip(actual, recorded)):
            require_match(found, value, fade, f"{where}[{index}]")
    elif isinstance(recorded, float) and type(actual) is int:  # a recording has 893 as 893.0
        require(actual == recorded, f"{where} is {actual}, not {recorded}")
    else:
        require(json.dumps(actual) == json.dumps(recorded), f"{where} is {actual}, not {recorded}")


def remove_names(entry: Any, recorded: Any) -> None:
    """Undoes what deriving an item under protocol 6 changes, so that all else can be compared.

    Its details get names, and the strings that `search` had made aliases become details.
    """
    entry.pop("named_details", None)
    origin = entry.pop("origin", {})
    origin.pop("private_details", None)
    if "aliases" in recorded and "aliases" not in entry:
        details = f" {entry.pop('details', '')} "
        entry["aliases"] = [alias for alias in recorded["aliases"] if f" {alias} " in details]
        for alias in entry["aliases"]:
            details = details.replace(f" {alias} ", " ", 1)
        if details.strip():
            entry["details"] = details.strip()
        else:
            origin.pop("searched_details", None)
        if "searched_aliases" in recorded.get("origin", {}):
            origin["searched_aliases"] = True
    if sorted(entry.get("details", "").split()) == sorted(recorded.get("details", "?").split()):
        entry["details"] = recorded["details"]  # "*" had sorted them by length
    if origin or "origin" in recorded:
        entry["origin"] = origin


def with_spans(value: Any) -> Any:
    """Cuts each list of `numbers` to its ends, which were all that 0.6.0 kept of it."""
    if isinstance(value, list):
        return list(map(with_spans, value))
    if not isinstance(value, dict):
        return value
    spans = {key: with_spans(member) for key, member in value.items()}
    if isinstance(numbers := spans.get("numbers"), dict):
        for name, values in numbers.items():
            if isinstance(values, list):
                require(values == sorted(set(values)), f"{name} is not ascending: {values}")
                numbers[name] = [values[0], values[-1]]
    return spans


def write_to_sealed(node: Endpoint, exchange: Any) -> None:
    """The source of an interrupted move refuses the record, unless its seal has been lifted."""
    target = exchange["target"]
    response = node.request("POST", target, json.dumps(exchange["request"]), JSON)
    if response.status != exchange["status"]:
        protocol = json.loads(node.send("GET", "/api/v1/cluster"))["protocol_version"]
        require(response.status < 300 and protocol >= LIFTING_PROTOCOL,
                f"{target} returned {response.status} under protocol {protocol}: {response.body}")
        record = f"{target}/{json.loads(response.body)['objectID']}"
        node.send("GET", record)
        node.send("DELETE", record)  # the repeated move must give the recorded result


class Recording:
    """A directory NAME.expected. `restored_at`: when the data was restored from its backup."""

    def __init__(self, directory: Path, restored_at: float | None = None) -> None:
        self._directory = directory
        self._restored = restored_at is not None
        self._state = json.loads(self._read("state.json"))
        self._taken_at: float = restored_at or self._state["taken_at"]
        self._is_written = self._restored  # only items that were not written must keep their spans
        self._has_names = "bolts" in self._state["collections"]  # recorded from 0.6.0 on
        self._has_lists = "manuals" in self._state["collections"]  # recorded from 0.7.0 on

    def check(self, node: Endpoint, programs: Programs) -> None:
        self._settle(node)
        dumps = [(collection, kind) for collection in self._state["collections"]
                 for kind in ("", "blocked")]
        dumps += [(collection, "records") for collection in self._state.get("records", [])]
        rederived = self._await_derivations(node)
        for collection, kind in dumps:
            name = ".".join(filter(None, (collection, kind, "ndjson")))
            entries, now = self._dump(node, programs, collection, kind)
            recorded = unexpired(parse_lines(self._read(name)), now)
            if collection in rederived and collection == HARMLESSLY_STALE:
                recorded = self._derived(collection, recorded)
            if collection in rederived and not self._has_names:
                for entry, former in zip(entries, recorded):
                    remove_names(entry, former)
                    if "numbers" not in former:  # the settings of an index give them
                        entry.pop("numbers", None)
            self._require_match(entries, recorded, self._fade(node, collection),
                                f"{node.address}: {name}")
            for entry, former in zip(entries, recorded):
                require(set(entry) - {"hidden_by"} == set(former),
                        f"{node.address}: {name}: {entry} has a member that {former} lacks")

        for exchange in parse_lines(self._read("responses.jsonl")):
            self._replay(node, exchange)

    def check_writes(self, node: Endpoint, programs: Programs) -> None:
        """The stored settings must act as they did. Changes the data, so `check` comes first."""
        if "query_log" not in self._state:  # recorded from 0.4.0 on
            return
        self._is_written = True
        self._check_kept_items(node, programs)
        sealed = [f"/1/indexes/{name}" for name in self._state.get("sealed", [])]
        for exchange in parse_lines(self._read("writes.jsonl")):
            if exchange["target"].lower() in sealed:
                write_to_sealed(node, exchange)
            else:
                self._replay(node, exchange)

        for table in sorted(self._directory.glob("*.csv")):
            before, _ = self._dump(node, programs, table.stem)
            output_of(node.command(programs, "-C", table.stem, "load", "--sync", str(table)))
            after, _ = self._dump(node, programs, table.stem)
            for entry in [] if self._has_names else before + after:
                remove_names(entry, {})
            require(after == before, f"a sync of {table.name} changed its items")

        collection, log, query = map(self._state["query_log"].get, ("collection", "log", "query"))

        def weight() -> int:
            return int(json.loads(node.send("GET", f"{COLLECTIONS}/{log}/items/{query}"))["weight"])

        searches = weight()
        node.send("GET", f"{COLLECTIONS}/{collection}/search?q={query}")
        wait_until(lambda: weight() == searches + 1, f"the search for {query} is in {log}")

    def check_search_key(self, node: Endpoint, token: str) -> None:
        """The node must have the recorded secret. Clicks on one item."""
        recorded = json.loads(self._read("search-key.json"))
        for exchange in recorded["responses"]:
            self._replay(node, exchange)
        path = f"{COLLECTIONS}/{recorded['click']['collection']}"
        item = {"id": recorded["click"]["id"]}

        def weight() -> int:
            return int(json.loads(node.send("GET", f"{path}/items?{urlencode(item)}", None,
                                            {"Authorization": f"Bearer {token}"}))["weight"])

        before = weight()
        node.send("POST", f"{path}/click?key={recorded['key']}", json.dumps(item))
        require(weight() == before + 1, f"a click did not add 1 to {item}")

    def _settle(self, node: Endpoint) -> None:
        # A node that has been stopped for over ten days would delete no expired entry for a day.
        wait_until(lambda: not json.loads(node.send("POST", "/api/v1/cluster/resume-expiry", "{}",
                                                    JSON))["notes"], "expiry runs on all nodes")
        for collection in self._state.get("deriving", {}):
            target = f"{COLLECTIONS}/{collection}/derivation"
            wait_until(lambda: bool(json.loads(node.send("GET", target))["done"]),
                       f"the items of {collection} are derived")

    def _await_derivations(self, node: Endpoint) -> set[str]:
        """Returns the collections whose items follow their fields."""
        protocol = json.loads(node.send("GET", "/api/v1/cluster"))["protocol_version"]
        derived: set[str] = set()

        def is_settled(name: str) -> bool:
            shown = json.loads(node.send("GET", f"{COLLECTIONS}/{name}"))
            if "stale_items" in shown:
                return bool(shown["stale_items"] == "keep")
            if json.loads(node.send("GET", f"{COLLECTIONS}/{name}/derivation"))["done"]:
                derived.add(name)
            return name in derived

        for one in json.loads(node.send("GET", COLLECTIONS))["collections"]:
            if one.get("fields", {}).get("rederive"):
                derived.add(one["name"])
            elif "fields" in one and one.get("records") and protocol >= DERIVING_PROTOCOL:
                wait_until(lambda: is_settled(one["name"]), f"{one['name']} is derived or kept")
        return derived

    def _check_kept_items(self, node: Endpoint, programs: Programs) -> None:
        """They follow their fields once the owner asks for that."""
        if "rates" in self._state.get("stale", []) and "stale_items" in json.loads(
                node.send("GET", f"{COLLECTIONS}/rates")):
            node.send("PATCH", f"{COLLECTIONS}/rates", '{"stale_items":"derive"}', JSON)
            self._await_derivations(node)
            require_match(self._dump(node, programs, "rates")[0],
                          self._derived("rates", parse_lines(self._read("rates.ndjson"))), None,
                          f"{node.address}: rates")

    def _derived(self, collection: str, recorded: list[Any]) -> list[Any]:
        """The entries after the derivation of those that the release has left stale."""
        if "stale" not in self._state:  # recorded from 0.7.0 on
            return [{"aliases": [alias for alias in entry["value"]["also"].split("|")
                                 if alias != entry["text"]]} | entry
                    if entry["value"].get("also") else entry for entry in recorded]
        stale = {one["id"]: one for one in parse_lines(self._read(f"{collection}.derived.ndjson"))}
        return [{name: entry[name] for name in ("record", "origin", "blocked") if name in entry}
                | stale[entry["id"]] if entry["id"] in stale else entry for entry in recorded]

    def _dump(self, node: Endpoint, programs: Programs, collection: str,
              kind: str = "") -> tuple[list[Any], float]:
        """The entries, once those that have expired are gone, and the time at which that held."""
        selector = [] if collection == "_default" else ["-C", collection]
        flags = [f"--{kind}"] if kind else []
        entries: list[Any] = []
        now = 0.0

        def is_swept() -> bool:
            nonlocal entries, now
            dump = node.command(programs, *selector, "dump", "--ndjson", *flags)
            entries, now = parse_lines(output_of(dump)), node.now()
            return unexpired(entries, now) == entries

        wait_until(is_swept, f"the expired entries of {collection} are gone")
        return entries, now

    def _replay(self, node: Endpoint, exchange: Any) -> None:
        target = exchange["target"]
        if self._restored and (exchange.get("unpublished") or "generation=" in target):
            return  # a backup holds only what is published
        if "request" in exchange:
            response = node.request(exchange.get("method", "POST"), target,
                                    json.dumps(exchange["request"]),
                                    {**JSON, **exchange.get("headers", {})})
        else:
            response = node.request(exchange.get("method", "GET"), target)
        if target.endswith("/derivation"):  # the nodes may begin to name the details at any time
            def is_done() -> bool:
                nonlocal response
                response = node.request("GET", target)
                return bool(json.loads(response.body).get("done"))

            wait_until(is_done, f"{target} is done")
        where = f"{node.address}{target}"
        require(response.status == exchange["status"],
                f"{where} returned {response.status}: {response.body}")
        require("without" not in exchange or exchange["without"] not in response.body,
                f"{where} shows a hidden member: {response.body}")
        collection = target.removeprefix(f"{COLLECTIONS}/").partition("/")[0]
        self._require_match(json.loads(response.body), exchange["body"],
                            self._fade(node, collection), f"{where}: body")

    def _require_match(self, actual: Any, recorded: Any, fade: float | None, where: str) -> None:
        has_longer_lists = self._is_written and not self._has_lists
        require_match(with_spans(actual) if has_longer_lists else actual, recorded, fade, where)

    def _read(self, name: str) -> str:
        path = self._directory / name
        if path.exists():
            return path.read_text(encoding="utf-8")
        return output_of(run(["zstd", "-dc", f"{path}.zst"]))

    def _fade(self, node: Endpoint, collection: str) -> float | None:
        half_life = self._state["half_life_seconds"].get(collection)
        return float(0.5 ** ((node.now() - self._taken_at) / half_life)) if half_life else None


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("recording", type=Path)
    parser.add_argument("cli", type=Path)
    parser.add_argument("port", type=int)
    parser.add_argument("--restored", action="store_true")
    parser.add_argument("--token", help="check the search key instead, on a node with this token")
    arguments = parser.parse_args()
    node = Endpoint(arguments.port)
    recording = Recording(arguments.recording, node.now() if arguments.restored else None)
    try:
        if arguments.token:
            recording.check_search_key(node, arguments.token)
        else:
            programs = Programs("new", arguments.cli.parent)
            recording.check(node, programs)
            recording.check_writes(node, programs)
    except Failure as failure:
        sys.exit(f"FAILED: {failure}")


if __name__ == "__main__":
    main()

"""Checks that each command and route that writes leaves alone the parts that it does not name.

One client writes, so the model is exact: after each step, the entries and what their blocks
remember must equal it.
"""
import contextlib
import json
from collections.abc import Callable
from functools import partial
from random import Random
from urllib.parse import quote

from caller import Caller, Json, Refused
from deployment import Deployment, Failure
from item_operations import batch
from operation import compact

KEYS = ["a", "a/b", "a/b/c", "ab", "d/e"]
PREFIXES = ["a", "a/", "a/b/", "d", "z"]
Entries = dict[str, Json]
in_path = partial(quote, safe="")


class Parts:
    """`entries` also has what the blocks remember. Each method by_* is a step."""

    settings: Json = {}
    key = route_of_one = ""

    def __init__(self, seed: int, deployment: Deployment) -> None:
        self.seed = seed
        self.deployment = deployment
        self.random = Random(seed)
        self.name = f"seed{seed}"
        self.route = f"/api/v1/collections/{self.name}"
        self.entries: Entries = {}
        self.blocked: set[str] = set()
        self.log: list[str] = []
        self.comparisons = 0
        self._number = 0
        self.caller = Caller(deployment, 0)

    def run(self) -> None:
        steps = [name for name in dir(self) if name.startswith("by_")] * 2
        self.random.shuffle(steps)
        with contextlib.closing(self.caller):
            self.caller.insist("PUT", self.route, self.settings)
        for step in ["by_bulk", *steps]:
            self.caller = Caller(self.deployment, self.random.randrange(self.deployment.size))
            with contextlib.closing(self.caller):
                self.log.append(step)
                getattr(self, step)()
                self.compare()

    def exported(self, line: Json) -> Json:
        raise NotImplementedError

    def compare(self) -> None:
        for blocked in (False, True):
            target = f"{self.route}/export?weights=true&blocked={compact(blocked)}"
            reply = self.caller.send("GET", target + "&records=true" * (self.key == "id"),
                                     headers={"Accept": "application/x-ndjson"})
            lines = map(json.loads, reply.body.splitlines()[:-1])
            found = {line[self.key]: self.exported(line) if "weight" in line else None
                     for line in lines}
            keys = self.blocked if blocked else set(self.entries) - self.blocked
            expected = {key: self.entries.get(key) for key in keys}
            self.comparisons += 1
            if found != expected:
                raise Failure(f"parts: blocked={blocked} has {found}, and not {expected}")

    def number(self) -> int:
        self._number += 1
        return self._number

    def time(self) -> str:
        return f"{2200 + self.number()}-01-01T00:00:00Z"

    def some_keys(self) -> list[str]:
        return sorted(self.random.sample(KEYS, self.random.randint(2, len(KEYS) - 1)))

    def is_live(self, key: str) -> bool:
        return key in self.entries and key not in self.blocked

    def send(self, method: str, target: str, body: Json = None) -> Json:
        """The model knows whether the entry is missing."""
        self.log.append(f"  {method} {target} {compact(body)}")
        route = "" if target.startswith("/1/") else self.route
        result = json.loads(self.caller.insist(method, route + target, body, refusals=(404,)).body)
        if result.get("rejected"):
            raise Failure(f"response: {result}")
        return result

    def command(self, *arguments: str, text: str = "") -> None:
        self.log.append(f"  trifecta {' '.join(arguments)} {text!r}")
        self.caller.command("-C", self.name, *arguments, text=text, successes=(0, 1))

    def publish(self, query: str, lines: list[Json]) -> None:
        generation = self.send("POST", "/generations")["generation"]
        self.send("POST", f"/bulk?generation={generation}{query}", lines)
        self.send("POST", "/publish?force=true", {"generation": generation})

    def delete_others(self, keys: list[str]) -> None:
        self.entries = {key: entry for key, entry in self.entries.items()
                        if key in keys or key in self.blocked}

    def one_of(self, *ways: Callable[[], object]) -> None:
        self.random.choice(ways)()

    def try_bulk(self, query: str, lines: list[Json], is_sync: bool) -> None:
        """A dry run counts what the request would do, and changes nothing."""
        keys = {line.get(self.key, line.get("objectID")) for line in lines}
        counts = self.send("POST", f"/bulk?dry_run=true{query}" + "&sync=true" * is_sync, lines)
        expected = {"added": len(keys - set(self.entries) - self.blocked)}
        if is_sync:
            expected["unlisted"] = len(set(filter(self.is_live, self.entries)) - keys)
        if not expected.items() <= counts.items():
            raise Failure(f"dry run: {counts}, and not {expected}")

    def by_delete(self) -> None:
        key = self.random.choice(KEYS)
        self.one_of(partial(self.send, "DELETE", f"{self.route_of_one}/{in_path(key)}"),
                    partial(self.send, "POST", "/bulk?op=delete", [{self.key: key}]),
                    partial(self.command, "del", key), partial(self.command, "del", "-", text=key))
        self.entries.pop(key, None)

    def by_delete_prefix(self) -> None:
        prefix = self.random.choice(PREFIXES)
        self.one_of(partial(self.send, "DELETE", f"{self.route_of_one}?prefix={prefix}"),
                    partial(self.command, "del", "--prefix", prefix, "--yes"))
        self.entries = {key: entry for key, entry in self.entries.items()
                        if not key.startswith(prefix)}

    def set_block(self, key: str, blocked: bool) -> None:
        line, name = {self.key: key, "blocked": blocked}, "block" if blocked else "unblock"
        self.one_of(partial(self.send, "POST", self.route_of_one, line),
                    partial(self.send, "POST", "/bulk", [line]),
                    partial(self.command, name, key), partial(self.command, name, "-", text=key))
        self.blocked = self.blocked | {key} if blocked else self.blocked - {key}

    def by_block(self) -> None:
        self.set_block(self.random.choice(KEYS), True)

    def by_unblock(self) -> None:
        self.set_block(self.random.choice([*sorted(self.blocked), self.random.choice(KEYS)]), False)

    def by_increment(self) -> None:
        key = self.random.choice(KEYS)
        line = {self.key: key, "increment": 3}
        self.one_of(partial(self.send, "POST", f"{self.route_of_one}?existing=true", line),
                    partial(self.send, "POST", "/bulk?op=increment&existing=true", [line]),
                    partial(self.command, "increment", "--existing", key, "3"))
        if self.is_live(key):
            self.entries[key]["weight"] += 3

    def by_dump_and_load(self) -> None:
        if dump := self.caller.command("-C", self.name, "dump", "--ndjson"):
            self.command("load", "--no-wait", text=dump)

    def by_backup_and_restore(self) -> None:
        file = str(self.deployment.directory / f"{self.name}_{self.number()}.backup")
        self.command("backup", file)
        if self.random.random() < 0.5:
            self.command("collection", "drop", self.name, "--yes")
        self.command("restore", "--replace", file)


class WordParts(Parts):
    settings = {"type": "words"}
    key, route_of_one = "word", "/words"

    def exported(self, line: Json) -> Json:
        return {name: line[name] for name in ("weight", "value", "expires") if name in line}

    def compare(self) -> None:
        """Children and longest prefixes also follow the live words."""
        super().compare()
        live = sorted(filter(self.is_live, self.entries))
        prefix = self.random.choice(["", *PREFIXES])
        children: dict[str, int] = {}
        for word in live:
            if word.startswith(prefix):
                child = word[:word.find("/", len(prefix)) + 1] or word
                children[child] = max(children.get(child, 0), self.entries[word]["weight"])
        page = self.send("GET", f"/search?q={prefix}&delimiter=/&weights=true")
        ranked = sorted(children.items(), key=lambda one: (one[0] != prefix, -one[1], one[0]))
        if list(zip(page["results"], page["weights"])) != ranked:
            raise Failure(f"children: {page}, and not {ranked}")
        path = self.random.choice(KEYS) + "/x"
        longest = max(filter(path.startswith, live), default=None)
        if (found := self.send("GET", f"/words?word={path}&longest=true")).get("word") != longest:
            raise Failure(f"longest prefix: {found}, and not {longest}")
        self.comparisons += 2

    def draw(self, least: int = 0) -> Json:
        """The parts that a write names. None removes one."""
        parts = {"weight": self.number(),
                 "value": self.random.choice([f"v{self.number()}"] * 2 + [None]),
                 "expires": self.random.choice([self.time()] * 2 + [None])}
        return {name: parts[name]
                for name in self.random.sample(list(parts), self.random.randint(least, 3))}

    def write(self, word: str, parts: Json) -> None:
        merged = self.entries.get(word, {"weight": 0}) | parts
        self.entries[word] = {name: part for name, part in merged.items() if part is not None}

    def draw_lines(self) -> list[Json]:
        return [{"word": word, **self.draw()} for word in self.some_keys()]

    def write_lines(self, lines: list[Json], applies: Callable[[str], bool] = bool) -> None:
        for line in lines:
            if applies(line["word"]):
                self.write(line["word"], {name: line[name] for name in line if name != "word"})

    @staticmethod
    def flags_of(parts: Json) -> list[str]:
        removals = {"value": "--no-value", "expires": "--ttl=never"}
        return [removals[name] if part is None else f"--{name}={part}"
                for name, part in parts.items()]

    def load(self, *flags: str) -> list[Json]:
        """Loads a list or a table, and returns the lines that it amounts to."""
        header = self.random.choice(["", "weight", "value", "weight expires", "value expires"])
        names = header.split()
        lines = [{"word": word} | {name: parts[name] for name in names}
                 for word in self.some_keys() for parts in [self.draw(3)]]
        rows = [[str(cell or "") for cell in line.values()] for line in lines]
        if set(names) <= {"weight"}:
            self.command("load", *flags, "--format=lines",
                         text="".join("\t".join(row) + "\n" for row in rows))
        else:
            self.command("load", *flags, "--format=csv", "--field=word",
                         *[f"--{name}-field={name}" for name in names],
                         text="".join(",".join(row) + "\n" for row in [list(lines[0]), *rows]))
        return lines

    def by_add(self) -> None:
        word, parts = self.random.choice(KEYS), self.draw()
        self.one_of(partial(self.send, "POST", "/words", {"word": word, **parts}),
                    partial(self.send, "PUT", f"/words/{in_path(word)}", parts))
        self.write(word, parts)

    def by_add_command(self) -> None:
        words, parts = self.random.choice([KEYS, self.some_keys()]), self.draw()
        self.one_of(partial(self.command, "add", *words, *self.flags_of(parts)),
                    partial(self.command, "add", "-", *self.flags_of(parts), text="\n".join(words)))
        self.write_lines([{"word": word, **parts} for word in words])

    def by_insert(self) -> None:
        word, parts = self.random.choice(KEYS), self.draw()
        self.command("add", "--if-absent", word, *self.flags_of(parts))
        if word not in {*self.entries, *self.blocked}:
            self.write(word, parts)

    def by_renewing_increment(self) -> None:
        word, expires = self.random.choice(KEYS), self.random.choice([self.time(), None])
        self.send("POST", "/words", {"word": word, "increment": 2, "expires": expires})
        if word not in self.blocked:
            self.write(word, {"expires": expires})
            self.entries[word]["weight"] += 2

    def by_patch(self) -> None:
        word, parts = self.random.choice(KEYS), self.draw(1)
        self.one_of(partial(self.send, "PATCH", f"/words/{in_path(word)}", parts),
                    partial(self.command, "update", word, *self.flags_of(parts)))
        self.write_lines([{"word": word, **parts}], self.is_live)

    def by_bulk(self) -> None:
        lines = self.draw_lines() + self.draw_lines()
        self.send("POST", "/bulk", lines)
        self.write_lines(lines)

    def by_bulk_update(self) -> None:
        lines = self.draw_lines()
        self.send("POST", "/bulk?op=update", lines)
        self.write_lines(lines, self.entries.__contains__)

    def by_load(self) -> None:
        self.write_lines(self.load())

    def by_load_update(self) -> None:
        self.write_lines(self.load("--update"), self.entries.__contains__)

    def by_sync(self) -> None:
        lines = self.load("--sync", "--yes")
        self.write_lines(lines, lambda word: word not in self.blocked)
        self.delete_others([line["word"] for line in lines])

    def by_bulk_sync(self) -> None:
        lines = self.draw_lines()
        self.send("POST", "/bulk?sync=true&force=true", lines)
        self.write_lines(lines)
        self.delete_others([line["word"] for line in lines])

    def by_dry_run(self) -> None:
        self.try_bulk("", self.draw_lines() + self.draw_lines(), self.random.random() < 0.5)

    def by_replace(self) -> None:
        lines = self.load("--replace", "--yes")
        self.write_lines(lines)
        self.delete_others([line["word"] for line in lines])

    def by_publish(self) -> None:
        lines = self.draw_lines() + self.draw_lines()
        self.publish("", lines)
        self.write_lines(lines)
        self.delete_others([line["word"] for line in lines])


class ItemParts(Parts):
    """Besides its record, an item has its clicks, and a tag and an expiry that patches give it."""

    # The value is the record, as Algolia's routes require.
    settings = {"type": "items", "fields": {"id": "objectID", "text": "name", "tags": ["brand"],
                                            "value": "*", "hidden": ["cost"]}}
    key, route_of_one = "id", "/items"

    def exported(self, line: Json) -> Json:
        record, tags = line["value"], line["tags"]
        if line["text"] != record["name"] or f"brand={record['brand']}" not in tags:
            raise Failure(f"parts: the item does not follow its record: {line}")
        return {"weight": line["weight"], "record": record, "expires": line.get("expires"),
                "flags": sorted(tag for tag in tags if tag.startswith("flag="))}

    def draw_records(self) -> list[Json]:
        names = ("name", "brand", "cost")
        return [{"objectID": key, **{name: f"{name}{self.number()}" for name in names}}
                for key in self.some_keys()]

    def write(self, records: list[Json]) -> None:
        for record in records:
            weight = self.entries.get(record["objectID"], {"weight": 0})["weight"]
            self.entries[record["objectID"]] = {"weight": weight, "record": record,
                                                "expires": None, "flags": []}

    def replace(self, records: list[Json], skips_blocked: bool = False) -> None:
        skipped = self.blocked if skips_blocked else set()
        self.write([one for one in records if one["objectID"] not in skipped])
        self.delete_others([one["objectID"] for one in records])

    def load(self, records: list[Json], *flags: str) -> None:
        rows = [list(records[0]), *[list(one.values()) for one in records]]
        self.command("load", "--no-wait", "--format=csv", *flags,
                     text="".join(",".join(row) + "\n" for row in rows))

    def by_bulk(self) -> None:
        records = self.draw_records()
        self.one_of(partial(self.send, "POST", "/bulk?records=true", records),
                    partial(self.send, "POST", f"/1/indexes/{self.name}/batch",
                            batch("addObject", records)))
        self.write(records)

    def by_load(self) -> None:
        records = self.draw_records()
        self.load(records)
        self.write(records)

    def by_table_without_a_role(self) -> None:
        records = [{name: one[name] for name in one if name != "brand"}
                   for one in self.draw_records()]
        with contextlib.suppress(Refused):
            self.load(records, *self.random.choice(["", "--sync --yes"]).split())
            raise Failure("parts: a table without the column of a tag was loaded")

    def by_put(self) -> None:
        record = self.draw_records()[0]
        self.send("PUT", f"/items/{in_path(record['objectID'])}?records=true", record)
        self.write([record])

    def by_patch(self) -> None:
        key, tag, expires = self.random.choice(KEYS), f"flag={self.number()}", self.time()
        patch = {"add_tags": [tag], "expires": expires}
        self.one_of(partial(self.send, "PATCH", f"/items/{in_path(key)}", patch),
                    partial(self.command, "update", key, "--add-tag", tag, "--expires", expires))
        if self.is_live(key):
            entry = self.entries[key]
            entry |= {"flags": sorted([*entry["flags"], tag]), "expires": expires}

    def by_merge(self) -> None:
        name = self.random.choice(["name", "brand", "cost"])
        records = [{"objectID": one["objectID"], name: one[name]} for one in self.draw_records()]
        self.one_of(partial(self.send, "POST", "/bulk?records=true&op=update", records),
                    partial(self.load, records, "--update"),
                    partial(self.send, "POST", f"/1/indexes/{self.name}/batch",
                            batch("partialUpdateObjectNoCreate", records)))
        for record in records:
            if entry := self.entries.get(record["objectID"]):
                entry["record"] = entry["record"] | record

    def by_sync(self) -> None:
        records = self.draw_records()
        self.load(records, "--sync", "--yes")
        self.replace(records, skips_blocked=True)

    def by_bulk_sync(self) -> None:
        records = self.draw_records()
        self.send("POST", "/bulk?records=true&sync=true&force=true", records)
        self.replace(records)

    def by_dry_run(self) -> None:
        self.try_bulk("&records=true", self.draw_records(), self.random.random() < 0.5)

    def by_replace(self) -> None:
        records = self.draw_records()
        self.one_of(partial(self.load, records, "--replace", "--yes"),
                    partial(self.publish, "&records=true", records))
        self.replace(records)


def parts_of(seed: int, deployment: Deployment) -> Parts:
    return (WordParts if seed % 3 else ItemParts)(seed, deployment)

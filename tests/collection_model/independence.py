"""A search key must get the same responses from two collections that differ only in private data.

Both twins get the same operations. They are compared after each one, unless the owner shows a
private column, or has asked to search, filter or rank by one.
"""
import contextlib
import json
import os
import re
from collections.abc import Callable, Iterator
from pathlib import Path
from random import Random
from urllib.parse import urlencode

from caller import Caller, Json, Refused, Unknown, poll
from deployment import Deployment, Failure
from item_operations import batch
from key_routes import EVERYTHING, Route, algolia, native, search_key, secured_key
from marks import misspelled
from operation import compact
from roles import names, roles_of
from twin_records import PLACES, PRIVATE, RED_IDS, WORDS, nested, record, table

STEPS = 9
# The node derives items and clears `withheld` at its own pace. A leak stays.
SETTLING_SECONDS = 5
DERIVATION_SECONDS = 120
TEXTS = ["supplier", "codes", "GIÁ VỐN", "maker.email", "memo"]
ASKING_ROLES = ("text", "aliases", "search", "details", "tags", "weight", "order", "location")
FLAGS = [*(["--alias-field", column] for column in TEXTS),
         *(["--detail-field", column] for column in TEXTS),
         ["--tag-field", "codes"], ["--tag-field", "by=codes"], ["--value-field", "cost"],
         ["--value-field", "memo"], ["--location-field", "geo"], ["--expires-field", "until"],
         ["--number-field", "cost"], ["--field", "name", "--join-field", "memo"],
         ["--field", "memo"], ["--weight-field", "cost"]]
PUBLIC_FIELDS = {"id": "objectID", "text": "name", "tags": ["team", "brand", "colors"],
                 "value": "price", "numbers": ["price"]}
Action = Callable[[str, int], object]  # for the collection of one twin


def routes() -> Iterator[Route]:
    words = [word for some in WORDS for word in some]
    counts = "&facet=brand&facet=colors&total=true"
    for text in ["", "lamp", "acme oslo", "lamp north", misspelled(words[1]), *words]:
        yield native(f"search?{urlencode({'q': text})}&explain=true&weights=true{counts}")
    yield native("search?q=&limit=2")
    for text in ("", "big l", "lanp", "north"):
        yield native(f"suggest?{urlencode({'q': text})}")
    yield native("search?q=lanp&ranking=weight&values=true&distinct=true")
    yield native("search?q=northwind&ranking=weight&total=true")
    yield native("search?q=lamp&sort=-price&stats=price&limit=3")
    yield native("search?q=&range=cost=100..&stats=cost")
    for name in ("by", "codes"):
        yield native(f"search?q=&facet={name}")
        yield native(f"search?q=&tag={name}={words[0]}&total=true")
        yield native(f"search?q=&not_tag={name}={words[3]}&total=true")
        yield native(f"tags?name={name}")
    yield native(f"search?q=&near={PLACES[0]['lat']},{PLACES[0]['lng']}&within=1000")
    yield algolia(RED_IDS[0], None)
    yield algolia("query", {"query": words[0][:5], **EVERYTHING})
    for page in range(4):
        yield algolia("query", {"query": "lamp", "hitsPerPage": 2, "page": page, **EVERYTHING})


class Twins:
    def __init__(self, seed: int, deployment: Deployment) -> None:
        self.seed = seed
        self.random = random = Random(seed)
        self.caller = Caller(deployment, seed % deployment.size)
        self.directory = deployment.directory
        self.names = [f"seed{seed}_{letter}" for letter in "ab"]
        self.secrets = random.sample(list(PRIVATE), random.randint(1, 5))
        self.hidden = [PRIVATE[column] for column in self.secrets]
        self.is_index = random.random() < 0.4
        self.is_hiding = False
        self.backup_is_hiding: bool | None = None  # None: there is no backup
        self.comparisons = 0
        self.log: list[str] = []
        self.last_records = self.random_records()

    def run(self) -> None:
        later: list[Callable[[], object]] = [
            self.save, self.load, self.load, self.change_fields, self.back_up, self.restore,
            self.recover, self.delete_by_filter, self.patch, self.update, self.load_variants,
            self.load_dump, self.move, self.remove_roles]
        steps = self.random.choices(later, k=STEPS)
        steps.insert(self.random.randrange(STEPS // 2), self.hide)
        with contextlib.closing(self.caller):
            for step in [self.create, self.save, *steps]:
                step()
                self.await_derivation()
                self.compare()
            for name in self.names:
                self.caller.insist("DELETE", self.route(name))

    @staticmethod
    def route(name: str) -> str:
        return f"/api/v1/collections/{name}"

    def both(self, description: str, action: Action) -> bool:
        """Returns whether both have acknowledged it. A refusal must also be the same for both."""
        refusals = []
        for twin, name in enumerate(self.names):
            try:
                action(name, twin)
            except Refused as refusal:
                refusals.append(str(refusal))
        self.log.append(description + "".join(f" -> refused: {one}" for one in refusals[:1]))
        if len(refusals) == 1:
            raise Failure("response: only one twin has refused")
        return not refusals

    def fields(self) -> Json:
        return json.loads(self.caller.insist("GET", self.route(self.names[0])).body).get("fields")

    def random_fields(self, hides: bool) -> Json:
        random = self.random
        texts = [column for column in TEXTS if not (hides and column in self.secrets)] + ["brand"]
        fields: Json = {
            "id": "objectID", "exact": ["team"], "tags": ["team", "brand", "colors"],
            "value": "*", "numbers": ["price", "cost"]}
        if self.is_index or random.random() < 0.3:
            fields["search"] = "*"
        if not self.is_index:
            fields |= {"text": "name", "value": random.choice(["*", "cost", "memo", "price"])}
        optional = {"aliases": [random.choice(texts)], "details": [random.choice(texts)],
                    "tags": [*fields["tags"], f"by={random.choice(texts)}"], "expires": "until"}
        optional |= {role: column for role, column in (("location", "geo"), ("weight", "cost"))
                     if not (hides and column in self.secrets)}
        fields |= dict(random.sample(sorted(optional.items()), random.randint(0, 3)))
        return fields | ({"hidden": self.hidden} if hides else {})

    def random_records(self) -> Callable[[int], list[Json]]:
        ids, version = self.random.sample(RED_IDS, 5), len(self.log)
        return lambda twin: [record(item_id, version, twin, self.secrets)
                             for item_id in [*ids, "b0", *["b1", "b2"] * twin]]

    def file(self, name: str, suffix: str) -> Path:
        return self.directory / f"{name}.{suffix}"

    def create(self) -> None:
        if self.is_index:
            self.set_index({"attributesForFaceting": ["team", "brand", "colors"]})
            return
        body = {"type": "items", "fields": self.random_fields(False),
                "ranking": self.random.choice(["relevance", "relevance", "weight"])}
        self.both(f"create {compact(body)}",
                  lambda name, _: self.caller.write("PUT", self.route(name), body))

    def set_index(self, settings: Json) -> bool:
        return self.both(f"settings {compact(settings)}", lambda name, _: self.caller.write(
            "PUT", f"/1/indexes/{name}/settings", settings))

    def set_fields(self, fields: Json) -> bool:
        return self.both(f"fields {compact(fields)}", lambda name, _: self.caller.write(
            "PATCH", self.route(name), {"fields": fields}))

    def change_fields(self) -> None:
        self.set_fields(self.random_fields(self.is_hiding))

    def hide(self) -> None:
        flags = [word for path in self.hidden for word in ("--add", f"hidden={path}")]
        way = self.random.random()
        if way < 0.4 and self.is_index:
            self.is_hiding = self.set_index({"unretrievableAttributes": self.hidden})
        elif way < 0.7:
            self.is_hiding = self.both(f"collection fields {flags}", lambda name, _: (
                self.caller.command("collection", "fields", name, "--no-wait", *flags)))
        self.is_hiding = self.is_hiding or self.set_fields(self.random_fields(True))

    def save(self) -> None:
        records = self.last_records = self.random_records()
        self.both("save", lambda name, twin: self.caller.write(
            "POST", f"{self.route(name)}/bulk?records=true", list(map(nested, records(twin)))))

    def load(self) -> None:
        """Unless it replaces the items, both refuse a flag for a role that they lack."""
        records = self.random.choice([self.random_records(), self.last_records])
        suffix = self.random.choice(["csv", "ndjson"])
        asking = [[flag, column] for flag in ("--detail-field", "--tag-field", "--weight-field")
                  for column in self.secrets if self.is_hiding]
        flags = self.random.choice([one for one in FLAGS if one not in asking])
        flags = flags + self.random.choice([[], ["--sync", "--yes"], ["--update"],
                                            ["--replace", "--yes"], ["--replace", "--yes"]])
        mode = [] if "--update" in flags else ["--items"]

        def run(name: str, twin: int) -> None:
            lines = "".join(json.dumps(nested(one)) + "\n" for one in records(twin))
            self.file(name, suffix).write_text(table(records(twin)) if suffix == "csv" else lines)
            # An update rejects the rows that would change an exact tag, and stores the others.
            with contextlib.suppress(*([] if mode else [Unknown])):
                self.caller.command("-C", name, "load", *mode, *flags, str(self.file(name, suffix)))

        self.both(f"load {suffix} {flags}", run)

    def load_table(self, description: str, rows: Callable[[int], list[Json]], *flags: str) -> None:
        def run(name: str, twin: int) -> None:
            self.file(name, "csv").write_text(table(rows(twin)))
            with contextlib.suppress(Unknown):  # some rows are rejected
                self.caller.command("-C", name, "load", *flags, str(self.file(name, "csv")))

        self.both(description, run)

    def update(self) -> None:
        records, column = self.random_records(), self.random.choice(self.secrets)
        self.load_table(f"update {column}", lambda twin: [
            {name: one[name] for name in ("objectID", column)} for one in records(twin)],
            "--update")

    def load_variants(self) -> None:
        """Each product is followed by a variant of its own, and one of the other team."""
        records = self.random_records()

        def rows(twin: int) -> Iterator[Json]:
            for one in records(twin):
                yield one
                yield one | {"name": "", "team": "", "price": 9}
                yield record("b0", len(self.log), twin, self.secrets) | {
                    "objectID": one["objectID"], "name": ""}

        if not self.is_index:  # whose records need no name
            self.load_table("variants", lambda twin: list(rows(twin)))

    def load_dump(self) -> None:
        """Into a new collection of the same name, which has no settings."""
        flags = ["--records"] * self.random.randrange(2)

        def run(name: str, _: int) -> None:
            dump = self.caller.command("-C", name, "dump", *flags)
            self.caller.write("DELETE", self.route(name))
            self.caller.command("-C", name, "load", text=dump)

        self.back_up()
        self.await_derivation()
        self.both(f"dump {flags}", run)
        self.compare()
        self.restore("--replace")

    def move(self) -> None:
        """From an index that hides nothing."""
        records = self.random_records()

        def run(name: str, twin: int) -> None:
            source = f"/1/indexes/{name}_tmp"
            self.caller.write("PUT", f"{source}/settings",
                              {"attributesForFaceting": ["team", "brand", "colors"]})
            self.caller.write("POST", f"{source}/batch",
                              batch("addObject", list(map(nested, records(twin)))))
            self.caller.write("POST", f"{source}/operation?force=true",
                              {"operation": "move", "destination": name})

        if self.is_index:
            self.both("move", run)

    def remove_roles(self) -> None:
        """This alone makes the columns private."""
        if not self.is_index:
            self.set_fields(PUBLIC_FIELDS)

    def patch(self) -> None:
        body = [{"id": self.random.choice(RED_IDS), "add_tags": [self.random.choice(WORDS[0])]}]
        self.both(f"patch {compact(body)}", lambda name, _: self.caller.write(
            "POST", f"{self.route(name)}/bulk?op=update", body))

    def delete_by_filter(self) -> None:
        self.both("deleteBy", lambda name, _: self.caller.write(
            "POST", f"/1/indexes/{name}/deleteByQuery", {"filters": "brand:Lux AND colors:white"}))

    def back_up(self) -> None:
        self.both("backup", lambda name, _: self.caller.command(
            "-C", name, "backup", str(self.file(name, "zst"))))
        self.backup_is_hiding = self.is_hiding

    def restore(self, flag: str = "") -> bool:
        if self.backup_is_hiding is None:
            self.back_up()
        flag = flag or self.random.choice(["--merge", "--replace"])
        return self.both(f"restore {flag}", lambda name, _: self.caller.command(
            "-C", name, "restore", flag, str(self.file(name, "zst"))))

    def recover(self) -> None:
        """After a mistaken drop, a write creates the name again, without its settings."""
        self.back_up()
        self.both("drop", lambda name, _: self.caller.write("DELETE", self.route(name)))
        item = {"objectID": "new", "name": "lamp"} if self.is_index else {"text": "lamp"}
        self.both("write", lambda name, _: self.caller.write(
            "POST", f"/1/indexes/{name}" if self.is_index else f"{self.route(name)}/items", item))
        if not self.restore("--merge"):
            raise Failure("response: the merge was refused")
        self.compare()
        self.restore("--replace")

    def await_derivation(self) -> None:
        """The next step could otherwise stop the twins' derivations at different items."""
        def is_done() -> bool:
            return all(json.loads(self.caller.insist("GET", f"{self.route(name)}/derivation").body)
                       ["done"] for name in self.names)

        if self.fields() and not poll(is_done, DERIVATION_SECONDS):
            raise Failure("derivation: it does not end")

    def is_asked(self) -> bool:
        fields = self.fields() or {}
        return any(re.sub(r"^-|.*=", "", entry) in self.secrets
                   for role in ASKING_ROLES for entry in names(fields, role))

    def response(self, route: Route, name: str) -> str:
        key = secured_key(name, "red") if "/query" in route.target else search_key(name, "red")
        reply = Route(route.target, route.body, (400, 403, 404)).ask(self.caller, name, key)
        text = reply.body.decode().replace(name, "NAME")
        return f"{reply.status} " + re.sub(r'"(processingTimeMS|request_id)":[^,}]*', "", text)

    def compare(self) -> None:
        # An expiry outlasts the role of its column.
        is_roleless = (roles_of(self.fields() or {}) == roles_of(PUBLIC_FIELDS)
                       and "until" not in self.secrets)
        if not (self.is_hiding or is_roleless) or self.is_asked():
            return
        for route in routes():
            responses: list[str] = []

            def are_equal() -> bool:
                responses[:] = [self.response(route, name) for name in self.names]
                return responses[0] == responses[1]

            self.comparisons += 1
            if not poll(are_equal, SETTLING_SECONDS):
                start = max(0, len(os.path.commonprefix(responses)) - 150)
                raise Failure(f"independence: with {self.hidden} hidden, {route} gives\n    "
                              + "\n    ".join(one[start:start + 300] for one in responses))

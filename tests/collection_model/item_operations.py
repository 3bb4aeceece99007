"""Operations that write items in place."""
import contextlib
import json
from dataclasses import replace
from random import Random

from caller import Caller, Json, Refused
from deployment import Failure
from expectation import Content, Model, State
from marks import IDS, key_members, marked_record, name_of, record_of
from operation import Operation, compact, needs
from roles import names


def batch(action: str, records: list[Json]) -> Json:
    return {"requests": [{"action": action, "body": record} for record in records]}


class Bulk(Operation):
    name = "bulk"
    frequency = 1.5

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        self.records = model.new_records(random)
        self.uses_algolia = model.is_index and random.random() < 0.7
        self.description = "through Algolia's batch" if self.uses_algolia else ""

    def run(self, caller: Caller) -> None:
        records = list(self.records.values())
        if self.uses_algolia:
            caller.write("POST", f"/1/indexes/{self.model.name}/batch", batch("addObject", records))
        else:
            caller.write("POST", f"{self.model.route}/bulk?records=true", records)


class Load(Operation):
    name = "load"
    moments: tuple[str, ...] = ("/bulk", "^PATCH", "^(POST|PATCH)")

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        self.records = model.new_records(random, least=3)
        self.file = model.new_file("ndjson")
        self.renames = random.random() < 0.3
        self.flags = self.choose_flags(random) + ["--rename", "Title=name"] * self.renames
        self.description = " ".join(self.flags)

    def choose_flags(self, random: Random) -> list[str]:
        """A flag may repeat a role that the fields have, unless another step removes it."""
        hidden = names(self.model.fields, "hidden")
        self.runs_alone = bool(self.model.items and hidden) and random.random() < 0.3
        return ["--hide-field", random.choice(hidden)] if self.runs_alone else []

    def prepare(self, caller: Caller) -> None:
        lines = "".join(f"{json.dumps(one)}\n" for one in self.records.values())
        self.file.write_text(lines.replace('"name":', '"Title":') if self.renames else lines)

    def run(self, caller: Caller) -> None:
        caller.command("-C", self.model.name, "load", "--no-wait", *self.flags, str(self.file))


class Sync(Load):
    name = "sync"
    moments = (*Load.moments, "/export", "op=delete")

    def choose_flags(self, random: Random) -> list[str]:
        return ["--sync", "--yes", *super().choose_flags(random)]

    def effect(self, item_id: str, state: State) -> set[State]:
        return super().effect(item_id, state) if item_id in self.records else state.written(None)


class LoadWithRole(Load):
    """Its flag names a role that the fields lack, so it is refused and stores nothing."""

    name = "load-with-role"
    frequency = 0.3
    moments = ("^POST",)
    runs_alone = True

    def choose_flags(self, random: Random) -> list[str]:
        flag, role, column = random.choice([
            ("--value-field", "value", "supplier"), ("--weight-field", "weight", "cost"),
            ("--alias-field", "aliases", "agent"), ("--location-field", "location", "geo"),
            ("--detail-field", "details", "agent"), ("--hide-field", "hidden", "agent")])
        needs(self.model.items and not {column, "*"} & set(names(self.model.fields, role)))
        self.records = {}
        return [flag, column]

    def prepare(self, caller: Caller) -> None:
        self.file.write_text(json.dumps(marked_record(IDS[0], "red", self.model.new_version())))

    def run(self, caller: Caller) -> None:
        with contextlib.suppress(Refused):
            super().run(caller)
            raise Failure(f"response: a load with {self.flags} was accepted")


class ItemChange(Operation):
    """Changes the content of one item, if there is one."""

    item_id: str

    def changed(self, content: Content) -> Content | None:
        raise NotImplementedError

    def effect(self, item_id: str, state: State) -> set[State]:
        if item_id != self.item_id or state.content is None:
            return {state}
        return state.written(self.changed(state.content))


class Merge(ItemChange):
    name = "merge"

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        ids = [item_id for item_id, item in model.items.items() if record_of(item)]
        needs(ids)
        # Otherwise those records are values that earlier fields have made.
        needs("*" not in names(model.fields, "discard") or names(model.fields, "value") == ["*"])
        self.item_id = random.choice(ids)
        self.members: Json = {random.choice(["price", "stock"]): model.new_version()}
        if random.random() < 0.3:
            team = random.choice(["red", "blue"])
            self.members |= {"team": team, "name": name_of(team, model.new_version()),
                             "brand": "acme"}
        self.uses_algolia = model.is_index and random.random() < 0.5
        self.description = f"{self.item_id} {compact(self.members)}"

    def run(self, caller: Caller) -> None:
        records = [key_members(self.item_id) | self.members]
        if self.uses_algolia:
            caller.write("POST", f"/1/indexes/{self.model.name}/batch",
                         batch("partialUpdateObjectNoCreate", records))
        else:
            caller.write("POST", f"{self.model.route}/bulk?records=true&op=update", records)

    def changed(self, content: Content) -> Content:
        return replace(content, **{k: v for k, v in self.members.items() if k != "brand"})


class Patch(ItemChange):
    name = "patch"

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        needs(model.items)
        self.item_id = random.choice(list(model.items))
        self.tag = f"flag=v{model.new_version()}"
        self.patch: Json = {"add_tags": [self.tag]}
        if random.random() < 0.5:
            self.patch["value"] = {"seen": True}
        self.note: str | None = None
        if model.has_protocol_6 and random.random() < 0.5:
            self.note = f"signed {self.tag}"
            self.patch["named_details"] = {"note": self.note}
        self.rating: int | None = None
        if model.has_protocol_6 and random.random() < 0.5:
            self.rating = model.new_version()
            self.patch["numbers"] = {"rating": self.rating}
        self.description = f"{self.item_id} {compact(self.patch)}"

    def run(self, caller: Caller) -> None:
        caller.write("PATCH", f"{self.model.route}/items/{self.item_id}", self.patch)

    def changed(self, content: Content) -> Content:
        return replace(content, patched_tag=self.tag, is_edited=True,
                       patched_note=self.note or content.patched_note,
                       patched_rating=self.rating or content.patched_rating)


class Delete(ItemChange):
    name = "delete"
    frequency = 0.3

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        self.description = self.item_id = random.choice(IDS)

    def run(self, caller: Caller) -> None:
        caller.write("POST", f"{self.model.route}/bulk?op=delete", [{"id": self.item_id}])

    def changed(self, content: Content) -> None:
        return None


class Block(Operation):
    name = "block"
    frequency = 0.6
    blocks = True

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        ids = [item_id for item_id, states in model.states.items()
               if all(state.is_blocked != self.blocks for state in states)]
        needs(ids)
        self.description = self.item_id = random.choice(ids)

    def run(self, caller: Caller) -> None:
        caller.write("POST", f"{self.model.route}/items",
                     {"id": self.item_id, "blocked": self.blocks})

    def effect(self, item_id: str, state: State) -> set[State]:
        return {replace(state, is_blocked=self.blocks) if item_id == self.item_id else state}


class Unblock(Block):
    name = "unblock"
    frequency = 1.5
    blocks = False

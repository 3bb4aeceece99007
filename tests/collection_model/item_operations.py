"""Operations that write items in place."""
import json
from dataclasses import replace
from random import Random

from caller import Caller, Json
from expectation import Content, Model, State
from marks import IDS, UNUSED_PATHS, key_members, name_of, record_of
from operation import Operation, compact, needs
from roles import names, path_to_hide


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
        self.flags = self.choose_flags(random)
        self.keeps_roles = "--search-all" not in self.flags
        self.description = " ".join(self.flags)

    def choose_flags(self, random: Random) -> list[str]:
        fields, choice = self.model.fields, random.random()
        self.changes_fields = choice < 0.7
        if choice < 0.5 and (path := path_to_hide(random, fields, fields)):
            self.adds.owned.add(("hidden", path))
            return ["--hide-field", path]
        if choice < 0.6 and "*" not in names(fields, "discard"):
            path = random.choice(UNUSED_PATHS)
            self.adds.owned.add(("discard", path))
            return ["--discard-field", path]
        if choice < 0.65 and not self.model.is_index and "discard" not in fields:
            self.adds.owned.add(("discard", "*"))
            return ["--no-records"]
        return ["--search-all"] if self.changes_fields else []

    def prepare(self, caller: Caller) -> None:
        self.file.write_text("".join(f"{json.dumps(one)}\n" for one in self.records.values()))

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
    """Its flag gives a private path a role that the fields never mention."""

    name = "load-with-role"
    frequency = 0.3
    runs_alone = True

    def choose_flags(self, random: Random) -> list[str]:
        flag, column = random.choice([
            ("--value-field", "supplier"), ("--weight-field", "cost"), ("--alias-field", "agent"),
            ("--location-field", "geo"), ("--detail-field", "agent")])
        fields = self.model.fields
        needs(self.model.items and not self.model.is_index and "order" not in fields
              and column not in names(fields, "hidden") and "*" not in names(fields, "discard"))
        self.model.flagged_paths.add(column)
        return [flag, column]

    def effect(self, item_id: str, state: State) -> set[State]:
        if item_id not in self.records:
            return {state}
        return state.written(Content.of(self.records[item_id], is_edited=True))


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

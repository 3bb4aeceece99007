"""Operations that read or replace a whole collection."""
import copy
import json
import threading
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from random import Random
from urllib.parse import quote

from caller import Caller, Json, Refused, Unknown
from deployment import Failure
from expectation import Backup, Content, Model, Policy, State
from invariants import check_marks
from item_operations import Load, batch
from marks import UNUSED_PATHS, key_members
from operation import Operation, compact, needs
from roles import POLICY_LISTS, names, path_to_hide, random_fields, roles_of
from setting_operations import SHARED_LISTS, WithIndexSettings

SOURCE_WRITES_MAX = 100


class LoadReplace(Load):
    name = "replace"
    frequency = 1.5
    moments = ("/bulk", "^PATCH", "/publish", "/publish")
    is_replacement = True

    def policy_flags(self, random: Random) -> list[str]:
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

    def choose_flags(self, random: Random) -> list[str]:
        flags = ["--replace", *self.policy_flags(random)]
        if self.model.is_index or random.random() < 0.4:
            return flags
        self.changes_fields = True
        column = random.choice(["objectID", "ean"])
        self.roles = {"id": [column]}
        role = random.choice(["", "--tag-field brand", "--value-field cost"])
        return [*flags, "--items", "--id-field", column, *role.split()]


class Publish(Operation):
    """Fills a generation, and publishes it. From protocol 6, it brings other fields."""

    name = "publish"
    moments = ("/bulk", "/publish")
    is_replacement = True

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        self.records = model.new_records(random)
        self.fields: Json = None
        if model.has_protocol_6 and random.random() < 0.8:
            self.changes_fields = True
            self.fields = random_fields(random, model.fields, model.is_index, has_numbers=True)
            self.roles = roles_of(self.fields)
            if random.random() < 0.5 and (path := path_to_hide(random, model.fields, self.fields)):
                self.fields["hidden"] = [*names(model.fields, "hidden"), path]
                self.sets_lists.add("hidden")
                self.adds.owned.add(("hidden", path))
            self.description = compact(self.fields)

    def run(self, caller: Caller) -> None:
        route = self.model.route
        body = {"generation": caller.write("POST", f"{route}/generations")["generation"]}
        target = f"{route}/bulk?records=true&generation={body['generation']}"
        if self.fields:
            # The parameter changes no setting, so the stored policy has to be part of it.
            kept = {name: self.model.fields[name] for name in POLICY_LISTS
                    if name in self.model.fields}
            target += f"&fields={quote(compact(kept | self.fields))}"
            body["fields"] = self.fields
        caller.write("POST", target, list(self.records.values()))
        caller.write("POST", f"{route}/publish", body)


class Abandon(Operation):
    name = "abandon"
    frequency = 0.4
    moments = ("/bulk", "^DELETE")

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        needs(model.has_protocol_6)
        self.staged = list(model.new_records(random).values())

    def run(self, caller: Caller) -> None:
        route = self.model.route
        generation = caller.write("POST", f"{route}/generations")["generation"]
        caller.write("POST", f"{route}/bulk?records=true&generation={generation}", self.staged)
        caller.write("DELETE", f"{route}/generations/{generation}")
        try:
            caller.write("POST", f"{route}/publish", {"generation": generation})
        except Refused:
            return
        raise Failure("abandon: a generation was published after its deletion")


class ExceedMaxLoss(Operation):
    """Publishes or syncs a single record while max_loss allows no loss, which changes nothing."""

    name = "max-loss"
    frequency = 0.5
    moments = ("generation=",)
    runs_alone = True

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        needs(model.protocol >= 7 and len(model.items) > 1)
        self.staged = list(model.new_records(random).values())[:1]
        self.description = random.choice(["by a publish", "by a sync"])

    def run(self, caller: Caller) -> None:
        route = self.model.route
        generation = caller.write("POST", f"{route}/generations")["generation"]
        caller.write("POST", f"{route}/bulk?records=true&generation={generation}", self.staged)
        caller.insist("PATCH", route, {"max_loss": 0})
        target, body = ((f"{route}/publish", {"generation": generation})
                        if "publish" in self.description
                        else (f"{route}/bulk?records=true&sync=force", self.staged))
        reply = caller.insist("POST", target, body, refusals=(409,))
        if json.loads(reply.body).get("code") != "too_much_loss":
            raise Failure(f"max-loss: {target} responds with {reply}")
        caller.insist("PATCH", route, {"max_loss": None})


class Copy(WithIndexSettings):
    """Fills another index, and copies it over the collection, as integrations reindex."""

    name = "copy"
    frequency = 0.7
    is_replacement = True

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        needs(model.is_index)
        self.source = model.new_collection()
        self.records = model.new_records(random)
        choice = random.random()
        self.takes_settings = choice < 0.25
        if self.takes_settings:
            self.give({name: model.index_settings.get(name, []) for name in SHARED_LISTS})
            self.adds.shared &= model.policy.rules()
        else:
            settings = self.random_settings(random) if choice < 0.85 else {}
            if choice < 0.5:  # the collection then keeps its own
                del settings["unretrievableAttributes"]
            self.give(settings)
        self.description = "with the collection's settings" if self.takes_settings else (
            f"with {compact(self.settings)}")

    def prepare(self, caller: Caller) -> None:
        if self.takes_settings:
            caller.insist("POST", f"/1/indexes/{self.model.name}/operation",
                          {"operation": "copy", "destination": self.source, "scope": ["settings"]})
        elif self.settings:
            caller.insist("PUT", f"/1/indexes/{self.source}/settings", self.settings)
        caller.insist("POST", f"/1/indexes/{self.source}/batch",
                      batch("addObject", list(self.records.values())))

    def run(self, caller: Caller) -> None:
        caller.write("POST", f"/1/indexes/{self.source}/operation",
                     {"operation": self.name, "destination": self.model.name})


class Move(Copy):
    """Meanwhile, a client may raise the stock of one record of the source until that fails."""

    name = "move"
    frequency = 2

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        self.busy_id = random.choice(list(self.records))
        self.has_writer = random.random() < 0.6
        self.writes_whole = random.random() < 0.5
        self.writer_node = random.randrange(3)
        self.unacknowledged_stock: int | None = None
        self.description += f", and a writer of {self.busy_id}" * self.has_writer

    def write_source(self, caller: Caller, has_ended: threading.Event) -> None:
        # Unlike Algolia's routes, this one does not create the source again after the move.
        target = f"/api/v1/collections/{self.source}/bulk?records=true"
        record = self.records[self.busy_id]
        for stock in range(1, SOURCE_WRITES_MAX):
            try:
                if self.writes_whole:
                    caller.write("POST", target, [record | {"stock": stock}])
                else:
                    caller.write("POST", f"{target}&op=update",
                                 [key_members(self.busy_id) | {"stock": stock}])
            except (Refused, Unknown):
                self.unacknowledged_stock = stock
                break
            record["stock"] = stock
            if has_ended.is_set():
                break
        caller.close()

    def run(self, caller: Caller) -> None:
        if not self.has_writer:
            return super().run(caller)
        self.has_writer = False
        deployment, has_ended = caller.deployment, threading.Event()
        with ThreadPoolExecutor(1) as pool:
            client = Caller(deployment, self.writer_node % deployment.size)
            writer = pool.submit(self.write_source, client, has_ended)
            try:
                super().run(caller)
            finally:
                has_ended.set()
                writer.result()

    def effect(self, item_id: str, state: State) -> set[State]:
        states = super().effect(item_id, state)
        if item_id == self.busy_id and self.unacknowledged_stock is not None:
            content = Content.of(self.records[item_id])
            states |= state.written(replace(content, stock=self.unacknowledged_stock))
        return states


class CopyAway(Operation):
    """A copy under a new name must hide what the collection hides."""

    name = "copy-away"
    frequency = 0.5
    runs_alone = True

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        needs(model.is_index and model.policy.hidden())
        self.description = self.destination = model.new_collection()

    def run(self, caller: Caller) -> None:
        caller.write("POST", f"/1/indexes/{self.model.name}/operation",
                     {"operation": "copy", "destination": self.destination})
        check_marks(caller, self.destination, self.model.policy.hidden())


class BackUp(Operation):
    name = "backup"
    frequency = 1.5
    moments = ("/export",)
    runs_alone = True

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        needs(len(model.backups) < 2)
        self.backup = Backup(model.new_file("backup"), dict(model.states),
                             copy.deepcopy(model.policy), model.fields, model.lasting)
        self.description = self.backup.file.name

    def run(self, caller: Caller) -> None:
        caller.command("-C", self.model.name, "backup", str(self.backup.file))
        self.model.backups.append(self.backup)


class Restore(Operation):
    name = "restore"
    frequency = 2
    moments = ("/bulk", "^PATCH", "/publish")
    is_replacement = changes_fields = True

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        needs(model.backups)
        self.backup = random.choice(model.backups)
        self.roles = roles_of(self.backup.fields)
        self.adds.shared = self.backup.policy.rules()
        self.lasting = {name: [value, model.lasting[name]]
                        for name, value in self.backup.lasting.items()}
        self.flags = ["--replace"]
        if model.has_protocol_6 and random.random() < 0.25:
            self.flags.append("--replace-policy")
            self.sets_lists = set(POLICY_LISTS)
        else:
            # The union of the lists may be invalid with the roles of the backup.
            self.may_be_refused = any(set(names(model.fields, name)) - set(
                names(self.backup.fields, name)) for name in POLICY_LISTS)
        self.description = " ".join([*self.flags, self.backup.file.name])

    def run(self, caller: Caller) -> None:
        caller.command("-C", self.model.name, "restore", *self.flags, str(self.backup.file))

    def lift(self, policy: Policy) -> None:
        if self.sets_lists:
            policy.shared = policy.rules() & self.backup.policy.rules()
            policy.owned &= self.backup.policy.owned

    def effect(self, item_id: str, state: State) -> set[State]:
        return {replace(new, is_blocked=new.is_blocked or saved.is_blocked)
                for saved in self.backup.states[item_id] for new in state.written(saved.content)}


class RestoreMerge(Operation):
    """Brings back items that earlier fields have made, so it makes the present ones stale."""

    name = "restore-merge"
    moments = ("/bulk", "^PATCH")
    changes_fields = keeps_roles = runs_alone = True

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        needs(model.backups and model.has_protocol_6)
        self.backup = random.choice(model.backups)
        self.description = self.backup.file.name

    def run(self, caller: Caller) -> None:
        caller.command("-C", self.model.name, "restore", "--merge", str(self.backup.file))

    def effect(self, item_id: str, state: State) -> set[State]:
        if state.content is not None or state.is_blocked:
            return {state}
        return set(self.backup.states[item_id])

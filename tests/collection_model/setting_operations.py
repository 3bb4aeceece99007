"""Operations that change the fields, directly or through Algolia's settings."""
import json
from random import Random

from caller import Caller, Json
from expectation import Model, Policy, Replica
from invariants import expect
from key_routes import algolia, search_key
from marks import PRIVATE_NUMBERS, PRIVATE_PATHS, PRIVATE_WORDS, UNUSED_PATHS
from operation import Operation, compact, needs
from roles import (ALWAYS_SHOWN, INDEX_FIELDS, POLICY_LISTS, names, numbers_of, path_to_hide,
                   random_fields, reads, roles_of)

SHARED_LISTS = {"unretrievableAttributes": "hidden", "attributesForFaceting": "exact"}


class Create(Operation):
    """The first step of every sequence."""

    changes_fields = True

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        if model.is_index and random.random() < 0.5:
            self.target = f"/1/indexes/{model.name}/settings"
            self.body: Json = {"attributesForFaceting": ["team"]}
            self.adds.shared.add(("exact", "team"))
        else:
            fields = random_fields(random, INDEX_FIELDS if model.is_index else {}, model.is_index,
                                   model.has_protocol_6)
            fields["exact"] = ["team"]
            if not model.is_index and random.random() < 0.25:
                fields["discard"] = "*"
            self.target = model.route
            self.body = {"type": "items", "ranking": "relevance", "fields": fields}
            self.adds.owned = {(name, path) for name in POLICY_LISTS
                               for path in names(fields, name)}
        self.description = f"{self.target} {compact(self.body)}"

    def run(self, caller: Caller) -> None:
        caller.write("PUT", self.target, self.body)


class ChangeFields(Operation):
    """Gives the private paths other roles, and names no list of the policy."""

    name = "fields"
    frequency = 1.5
    moments: tuple[str, ...] = ("^PATCH",)
    changes_fields = True

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        self.fields = random_fields(random, model.fields, model.is_index, model.has_protocol_6)
        self.name_lists(random)
        self.sets_lists = set(POLICY_LISTS) & set(self.fields)
        self.roles = roles_of(self.fields)
        self.uses_cli = random.random() < 0.2
        self.description = compact(self.fields) + (" with the CLI" if self.uses_cli else "")

    def name_lists(self, random: Random) -> None:
        pass

    def add(self, name: str, path: str) -> None:
        needs(path not in names(self.model.fields, name))
        self.fields[name] = [*names(self.model.fields, name), path]
        self.adds.owned.add((name, path))

    def run(self, caller: Caller) -> None:
        if self.uses_cli:
            caller.command("collection", "set", self.model.name, "fields", compact(self.fields),
                           "--no-wait")
        else:
            caller.write("PATCH", self.model.route, {"fields": self.fields})


class Hide(ChangeFields):
    name = "hide"
    frequency = 2.5

    def name_lists(self, random: Random) -> None:
        path = path_to_hide(random, self.model.fields, self.fields)
        needs(path)
        self.add("hidden", str(path))


class Restrict(ChangeFields):
    name = "discard-or-exact"
    frequency = 0.6

    def name_lists(self, random: Random) -> None:
        if random.random() < 0.5:
            needs("*" not in names(self.model.fields, "discard"))
            self.add("discard", random.choice(UNUSED_PATHS))
        else:
            self.add("exact", "brand")
            self.fields["tags"] = list(dict.fromkeys([*self.fields["tags"], "brand"]))


class Unhide(ChangeFields):
    name = "unhide"
    frequency = 0.5

    def name_lists(self, random: Random) -> None:
        hidden = names(self.model.fields, "hidden")
        needs(hidden)
        self.rule = ("hidden", hidden.pop(random.randrange(len(hidden))))
        self.fields["hidden"] = hidden

    def lift(self, policy: Policy) -> None:
        policy.owned.discard(self.rule)
        policy.shared.discard(self.rule)


class HideIfMatch(Operation):
    """Reads the fields and writes them back, which must undo no change in between."""

    name = "hide-if-match"
    moments = ("^PATCH",)
    changes_fields = keeps_roles = True

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        path = path_to_hide(random, model.fields, model.fields)
        needs(path and model.has_protocol_6)
        self.description = self.path = str(path)
        self.adds.owned.add(("hidden", self.path))

    def run(self, caller: Caller) -> None:
        shown = caller.insist("GET", self.model.route)
        fields = json.loads(shown.body)["fields"]
        fields["hidden"] = list(dict.fromkeys([*names(fields, "hidden"), self.path]))
        tag = {name.lower(): value for name, value in shown.headers.items()}["etag"]
        caller.write("PATCH", self.model.route, {"fields": fields}, {"If-Match": tag})


class ChangeRoles(Operation):
    """Adds and removes single roles with the CLI, which must keep all others."""

    name = "single-roles"
    moments = ("^PATCH",)
    changes_fields = True

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        # Without records, the command cannot check the columns, and refuses them.
        needs(model.has_protocol_6 and "*" not in names(model.fields, "discard"))
        fields: Json = {**model.fields, "rederive": True}
        choices = [("numbers", name) for name in ("price", *PRIVATE_NUMBERS.values())]
        choices += [("details", "brand"), ("details", random.choice(list(PRIVATE_WORDS)))]
        choices += [("hidden", path) for path in random.sample(PRIVATE_PATHS, 2)
                    if not reads(fields, path, *ALWAYS_SHOWN)]
        self.flags: list[str] = []
        self.lifted = set()
        for role, column in random.sample(choices, random.randint(1, 3)):
            present = names(fields, role)
            adds = column not in present
            fields[role] = [name for name in present if name != column] + [column] * adds
            self.flags += ["--add" if adds else "--remove", f"{role}={column}"]
            if role != "hidden":
                self.roles[role] = None  # unless a column is left
            elif adds:
                self.adds.owned.add((role, column))
            else:
                self.lifted.add((role, column))
                self.sets_lists.add(role)
        self.roles |= roles_of(fields)
        self.description = " ".join(self.flags)

    def run(self, caller: Caller) -> None:
        caller.command("collection", "fields", self.model.name, "--no-wait", *self.flags)

    def lift(self, policy: Policy) -> None:
        policy.owned -= self.lifted
        policy.shared -= self.lifted


class TogglePrivateDetails(Operation):
    name = "private-details"
    frequency = 0.6

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        needs(model.has_protocol_6)
        self.body = {"private_details": not model.lasting["private_details"]}
        self.lasting = {name: [value] for name, value in self.body.items()}
        self.description = compact(self.body)

    def run(self, caller: Caller) -> None:
        caller.write("PATCH", self.model.route, self.body)


class WithIndexSettings(Operation):
    """An operation that gives the collection some of Algolia's settings."""

    changes_fields = True
    settings: Json

    def random_settings(self, random: Random) -> Json:
        fields, words = self.model.fields, list(PRIVATE_WORDS)
        hideable = [path for path in PRIVATE_PATHS if not reads(fields, path, *ALWAYS_SHOWN)]
        # The owner's exact tag must outlast settings that lack it.
        has_team = ("exact", "team") not in self.model.policy.owned or random.random() < 0.5
        return {
            "unretrievableAttributes": random.sample(hideable, random.randint(0, 2)),
            "attributesForFaceting":
                ["team"] * has_team + random.sample(["brand", *words], random.randint(0, 2))
                + random.choice([[], [], ["cost"], ["price", "cost"]]),
            "numericAttributesForFiltering": random.choice([None, ["price"], ["price", "cost"]]),
            "searchableAttributes":
                random.choice([None, ["name"], random.sample(["name", random.choice(words)], 2)]),
            "customRanking":
                random.choice([None, None if "weight" in fields else ["desc(cost)"]]),
        }

    def give(self, settings: Json) -> None:
        self.settings = settings
        self.former_numbers = names(self.model.fields, "numbers")
        for setting, name in SHARED_LISTS.items():
            if setting in settings:
                self.sets_shared_lists.add(name)
                self.adds.shared |= {(name, path) for path in settings[setting]}

    def lift(self, policy: Policy) -> None:
        policy.shared = {rule for rule in policy.shared
                         if rule[0] not in self.sets_shared_lists or rule in self.adds.shared}

    def verify(self, caller: Caller) -> None:
        model = self.model
        numbers = numbers_of(model.index_settings) if self.settings else set()
        if model.replica and (self.settings or model.replica.number in self.former_numbers):
            numbers.add(model.replica.number)
        expect("roles", not model.has_protocol_6 or numbers <= set(names(model.fields, "numbers")),
               f"the fields lack some of the numbers {sorted(numbers)}")


class ChangeIndexSettings(WithIndexSettings):
    name = "settings"
    frequency = 3

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        needs(model.is_index)
        chosen = random.sample(list(self.random_settings(random).items()), random.randint(1, 2))
        # A setting that stays as it is need not bring back what the owner has removed since.
        self.give({setting: value for setting, value in chosen
                   if value != model.index_settings.get(setting)})
        needs(self.settings)
        self.description = compact(self.settings)

    def run(self, caller: Caller) -> None:
        caller.write("PUT", f"/1/indexes/{self.model.name}/settings", self.settings)


class UnlistReplica(WithIndexSettings):
    name = "unlist-replica"
    frequency = 0.7

    def __init__(self, model: Model, random: Random) -> None:
        super().__init__(model, random)
        self.former = model.replica
        self.give({"replicas": self.choose_replicas(random)})
        self.lasting = {"replicas": [self.settings["replicas"]]}
        self.description = compact(self.settings) + self.description

    def choose_replicas(self, random: Random) -> list[str]:
        needs(self.model.lasting["replicas"])
        return []

    def run(self, caller: Caller) -> None:
        caller.write("PUT", f"/1/indexes/{self.model.name}/settings", self.settings)

    def verify(self, caller: Caller) -> None:
        super().verify(caller)
        if self.former:
            name = self.former.name
            reply = algolia("query", {}, 403, 404).ask(caller, name, search_key(self.model.name))
            expect("replica", reply.status != 200, f"the unlisted {name} responds with {reply}")
            reply = caller.insist("GET", f"/api/v1/collections/{name}", refusals=(404,))
            expect("replica", reply.status == 404, f"the unlisted {name} still exists: {reply}")


class ListReplica(UnlistReplica):
    """Lists a new replica in place of the present one. Its own settings come first or last."""

    name = "list-replica"
    frequency = 2.5
    moments = ("", r"_\d+/settings")

    def choose_replicas(self, random: Random) -> list[str]:
        needs(self.model.is_index and self.model.has_protocol_6)
        needs(not self.former or random.random() < 0.3)
        replica = self.replica = Replica(
            self.model.new_collection(), random.choice(["cost", "cost", "price"]),
            descends=random.random() < 0.5)
        key = f"{'desc' if replica.descends else 'asc'}({replica.number})"
        sort = random.choice([{"customRanking": [key]}, {"ranking": [key, "typo", "attribute"]}])
        self.sort_request = ("PUT", f"/1/indexes/{replica.name}/settings", sort)
        self.sorts_first = random.random() < 0.5
        self.description = f" {'after' if self.sorts_first else 'before'} its {compact(sort)}"
        return [random.choice([replica.name, f"virtual({replica.name})"])]

    def run(self, caller: Caller) -> None:
        if self.sorts_first:
            caller.write(*self.sort_request)
        super().run(caller)
        if not self.sorts_first:
            caller.write(*self.sort_request)

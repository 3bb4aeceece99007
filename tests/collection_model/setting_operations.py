"""Operations that change the fields, directly or through Algolia's settings."""
import json
from random import Random

from caller import Caller, Json
from expectation import Model, Policy
from marks import PRIVATE_PATHS, PRIVATE_WORDS, UNUSED_PATHS
from operation import Operation, compact, needs
from roles import (ALWAYS_SHOWN, INDEX_FIELDS, POLICY_LISTS, names, path_to_hide, random_fields,
                   reads, roles_of)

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
            fields = random_fields(random, INDEX_FIELDS if model.is_index else {}, model.is_index)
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
        self.fields = random_fields(random, model.fields, model.is_index)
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
            caller.command("collection", "set", self.model.name, "fields", compact(self.fields))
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
                ["team"] * has_team + random.sample(["brand", *words], random.randint(0, 2)),
            "searchableAttributes":
                random.choice([None, ["name"], random.sample(["name", random.choice(words)], 2)]),
            "customRanking":
                random.choice([None, None if "weight" in fields else ["desc(cost)"]]),
        }

    def give(self, settings: Json) -> None:
        self.settings = settings
        for setting, name in SHARED_LISTS.items():
            if setting in settings:
                self.sets_shared_lists.add(name)
                self.adds.shared |= {(name, path) for path in settings[setting]}

    def lift(self, policy: Policy) -> None:
        policy.shared = {rule for rule in policy.shared
                         if rule[0] not in self.sets_shared_lists or rule in self.adds.shared}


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

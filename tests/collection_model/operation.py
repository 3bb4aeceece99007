"""What every operation tells the model."""
import json
from random import Random
from typing import ClassVar

from caller import Caller, Json
from expectation import Content, Model, Policy, Replica, State

OPERATIONS: dict[str, type["Operation"]] = {}


class NotApplicable(Exception):
    """The constructor of an operation raises this if the collection's state does not suit it."""


def needs(condition: object) -> None:
    if not condition:
        raise NotApplicable


def compact(value: Json) -> str:
    return json.dumps(value, separators=(",", ":"))


class Operation:
    """A subclass with a `name` is registered. Its constructor makes all random choices."""

    name: ClassVar[str]
    frequency: ClassVar[float] = 1
    # Patterns of the requests at which an incident may happen.
    moments: tuple[str, ...] = ("",)
    is_replacement = False
    changes_fields = False
    keeps_roles = False  # even if it changes the fields
    runs_alone = False
    # Whether a refusal is right even if nothing else happens meanwhile.
    may_be_refused = False

    def __init_subclass__(cls) -> None:
        if "name" in vars(cls):
            OPERATIONS[cls.name] = cls

    def __init__(self, model: Model, random: Random) -> None:
        self.model = model
        self.description = ""
        self.records: dict[str, Json] = {}  # that it writes whole
        self.roles: Json = {}  # that the fields then have, in the form of roles_of
        self.adds = Policy()
        # The lists that it sets as a whole: in the fields, or through Algolia's settings.
        self.sets_lists: set[str] = set()
        self.sets_shared_lists: set[str] = set()
        # The values that it may give to members of Model.lasting.
        self.lasting: dict[str, list[Json]] = {}
        self.replica: Replica | None = None  # that it lists

    def prepare(self, caller: Caller) -> None:
        """Runs once, without incidents, and does not change the collection."""

    def run(self, caller: Caller) -> None:
        """Returns if it is acknowledged. It runs again after it has raised Unknown."""
        raise NotImplementedError

    def lift(self, policy: Policy) -> None:
        """Removes the rules that may be gone once it has begun."""

    def verify(self, caller: Caller) -> None:
        """Runs if it was alone and acknowledged at once, after the model has been updated."""

    def effect(self, item_id: str, state: State) -> set[State]:
        if item_id in self.records:
            return state.written(Content.of(self.records[item_id]))
        return state.written(None) if self.is_replacement else {state}

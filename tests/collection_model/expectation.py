"""The model: what the acknowledged operations allow a collection to be."""
import itertools
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from random import Random

from caller import Json
from marks import IDS, PUBLIC_MEMBERS, TEAM_WORDS, marked_record


@dataclass(frozen=True)
class Content:
    """The public members of a record, and what patches have done to its item."""

    name: str
    team: str
    price: int
    stock: int
    patched_tag: str | None = None
    patched_note: str | None = None  # a detail that no record has
    patched_rating: int | None = None  # a number that no record has
    is_edited: bool = False  # it has parts that the fields did not derive

    @staticmethod
    def of(record: Json) -> "Content":
        return Content(**{name: record[name] for name in PUBLIC_MEMBERS})


@dataclass(frozen=True)
class State:
    """One possible state of an id. The content of a blocked one is what the block remembers."""

    content: Content | None = None
    is_blocked: bool = False

    def __str__(self) -> str:
        if self.is_blocked or self.content is None:
            return "blocked" if self.is_blocked else "absent"
        return " ".join(f"{name}={value!r}" for name, value in vars(self.content).items()
                        if name in PUBLIC_MEMBERS or name.startswith("patched") and value)

    def written(self, content: Content | None) -> set["State"]:
        """A block stays, and may remember either content."""
        return {replace(self, content=content)} | ({self} if self.is_blocked else set())


States = dict[str, set[State]]
Effect = Callable[[str, State], set[State]]
# A list of the policy and one of its paths, such as ("hidden", "cost").
Rule = tuple[str, str]


@dataclass
class Policy:
    """The rules that must be in the fields."""

    owned: set[Rule] = field(default_factory=set)
    shared: set[Rule] = field(default_factory=set)  # Algolia's settings may remove these

    def rules(self) -> set[Rule]:
        return self.owned | self.shared

    def hidden(self) -> list[str]:
        return sorted(path for name, path in self.rules() if name == "hidden")


@dataclass
class Backup:
    file: Path
    states: States
    policy: Policy
    fields: Json
    lasting: Json


@dataclass(frozen=True)
class Replica:
    name: str
    number: str  # that it sorts by
    descends: bool


@dataclass
class Model:
    name: str
    is_index: bool  # its fields allow Algolia's writes
    directory: Path
    protocol: int  # the newest whose requests may be used
    states: States = field(default_factory=lambda: {item_id: {State()} for item_id in IDS})
    policy: Policy = field(default_factory=Policy)
    current_ids: set[str] = field(default_factory=set)  # written under the present fields
    backups: list[Backup] = field(default_factory=list)
    other_collections: list[str] = field(default_factory=list)
    replica: Replica | None = None  # only if it is certain to be listed and to have its sort
    # As read after the last step. Operations are chosen by them, as an owner would do.
    fields: Json = field(default_factory=dict)
    index_settings: Json = field(default_factory=dict)
    # The settings that only an operation which names them may change.
    lasting: Json = field(default_factory=lambda: {"private_details": False, "replicas": []})
    items: dict[str, Json] = field(default_factory=dict)
    _version: int = 1000

    @property
    def has_protocol_6(self) -> bool:
        return self.protocol >= 6

    @property
    def route(self) -> str:
        return f"/api/v1/collections/{self.name}"

    def new_version(self) -> int:
        self._version += 1
        return self._version

    def new_records(self, random: Random, least: int = 1) -> dict[str, Json]:
        ids = sorted(random.sample(IDS, random.randint(least, len(IDS) - 1)))
        return {item_id: marked_record(item_id, random.choice(list(TEAM_WORDS)), self.new_version())
                for item_id in ids}

    def new_collection(self) -> str:
        self.other_collections.append(f"{self.name}_{self.new_version()}")
        return self.other_collections[-1]

    def new_file(self, suffix: str) -> Path:
        return self.directory / f"{self.name}_{self.new_version()}.{suffix}"


def states_after(states: States, effects: Sequence[Effect], acknowledged: Iterable[int]) -> States:
    """The effects apply in any order, perhaps twice. Only the acknowledged ones must apply."""
    required = set(acknowledged)
    orders = [order for length in range(len(effects) + 2)
              for order in itertools.product(range(len(effects)), repeat=length)
              if required <= set(order)]
    after: States = {item_id: set() for item_id in states}
    for (item_id, possible), order in itertools.product(states.items(), orders):
        for index in order:
            possible = {new for old in possible for new in effects[index](item_id, old)}
        after[item_id] |= possible
    return after

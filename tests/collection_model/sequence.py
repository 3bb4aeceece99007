"""The steps of one seed: which operations run, how they overlap, and what is checked."""
import contextlib
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from random import Random

import invariants
from caller import Caller, Incident, Refused, Unknown
from deployment import Deployment, Failure
from expectation import Model, States, states_after
from invariants import Snapshot
from item_operations import Bulk
from marks import record_of
from number_checks import NumberChecks
from operation import NotApplicable, Operation, compact
from setting_operations import Create

# How a step runs, and how often.
#   together: two operations start at once.    pause: the second runs between requests of the first.
#   leave: the client resets its connection, and the CLI gets SIGINT.    kill: SIGKILL of its node.
MODES = {"alone": 52, "together": 17, "pause": 15, "leave": 15, "kill": 1}
REPEATS_MAX = 20
REFUSALS_MAX = 3
DERIVATION_SECONDS = 2


class Call:
    """An operation and how it has fared."""

    def __init__(self, operation: Operation, node: int) -> None:
        self.operation = operation
        self.node = node
        self.errors: list[Exception | None] = []  # of each attempt

    def attempt(self, deployment: Deployment, incident: Incident | None = None) -> None:
        with contextlib.closing(Caller(deployment, self.node, incident)) as caller:
            try:
                self.operation.run(caller)
                self.errors.append(None)
            except (Refused, Unknown) as error:
                self.errors.append(error)

    @property
    def is_acknowledged(self) -> bool:
        return self.errors[-1:] == [None]

    @property
    def was_unknown(self) -> bool:
        return any(isinstance(error, Unknown) for error in self.errors)

    @property
    def needs_repeat(self) -> bool:
        """An attempt that is still in progress may cause the refusal of the next."""
        refusals = sum(isinstance(error, Refused) for error in self.errors)
        return self.was_unknown and not self.is_acknowledged and refusals < REFUSALS_MAX

    def __str__(self) -> str:
        operation = self.operation
        records = [f"{item_id}:{record['team']}:v{record['price']}"
                   for item_id, record in operation.records.items()]
        outcomes = [f"{type(error).__name__.lower()} ({error})" if error else "acknowledged"
                    for error in self.errors]
        return " ".join(filter(None, [
            getattr(operation, "name", "create"), operation.description, *records,
            f"[node {self.node + 1}] ->", ", then ".join(outcomes)]))


class Sequence:
    def __init__(self, seed: int, deployment: Deployment, operations: list[type[Operation]],
                 modes: list[str], protocol: int) -> None:
        self.seed = seed
        self.deployment = deployment
        self.operations = operations
        self.modes = modes
        self.model = Model(f"seed{seed}", Random(seed).random() < 0.45, deployment.directory,
                           protocol)
        self.log: list[str | Call] = []
        self._readers = [Caller(deployment, node) for node in range(deployment.size)]

    def run(self, steps: int) -> None:
        model = self.model
        try:
            for step in range(steps):
                # The outcome of a race changes the later choices as little as possible.
                random = Random(f"{self.seed}/{step}")
                if step < 2:
                    self._step(step, random, "alone", [(Create, Bulk)[step](model, random)])
                else:
                    self._step(step, random, *self._choose(random))
            # Later seeds then have a small node. On a cluster, each drop would wait for leases.
            for name in [model.name, *model.other_collections] * (self.deployment.size == 1):
                self._readers[0].insist("DELETE", f"/api/v1/collections/{name}")
        finally:
            for reader in self._readers:
                reader.close()

    def acknowledged(self) -> Counter[str]:
        return Counter(getattr(call.operation, "name", "create") for call in self.log
                       if isinstance(call, Call) and call.is_acknowledged)

    def _choose(self, random: Random) -> tuple[str, list[Operation]]:
        mode = random.choices(self.modes, [MODES[mode] for mode in self.modes])[0]
        first = self._draw(random, self.operations) or Bulk(self.model, random)
        if mode not in ("together", "pause"):
            return mode, [first]
        second = None if first.runs_alone else self._draw(random, [
            kind for kind in self.operations
            if not kind.runs_alone and not (kind.is_replacement and first.is_replacement)])
        return (mode, [first, second]) if second and not second.runs_alone else ("alone", [first])

    def _draw(self, random: Random, kinds: list[type[Operation]]) -> Operation | None:
        for kind in random.choices(kinds, [one.frequency for one in kinds], k=20) if kinds else []:
            with contextlib.suppress(NotApplicable):
                return kind(self.model, random)
        return None

    def _step(self, step: int, random: Random, mode: str, operations: list[Operation]) -> None:
        model, deployment = self.model, self.deployment
        reader = random.choice(self._readers)
        calls = [Call(operation, random.randrange(deployment.size)) for operation in operations]
        moment = random.choice(operations[0].moments)
        seconds = (None if mode == "leave" and random.random() < 0.3
                   else random.choice([0, 0.001, 0.003, 0.01, 0.03, 1]))
        self.log += [f"{step}. {mode}" + f" at '{moment}'" * (mode not in ("alone", "together"))
                     + f" after {seconds} s" * (mode in ("leave", "kill") and seconds is not None),
                     *calls]
        for operation in operations:
            operation.prepare(reader)
            operation.lift(model.policy)
        kills = deployment.kills
        self._overlap(calls, reader, mode, Incident(moment, mode, seconds))
        if not all(call.is_acknowledged for call in calls):
            self._check_unsettled(calls, reader)
        # A client repeats what has an unknown outcome, after which the first attempt must be void.
        for call in calls:
            while call.needs_repeat and len(call.errors) < REPEATS_MAX:
                call.node = (call.node + 1) % deployment.size
                call.attempt(deployment)
            is_undisturbed = len(calls) == 1 and kills == deployment.kills
            if call.needs_repeat or (not call.is_acknowledged and is_undisturbed
                                     and not call.operation.may_be_refused):
                raise Failure(f"response: {call}")
        self._acknowledge_policy(calls)
        self._check_settled(calls, reader, random)

    def _overlap(self, calls: list[Call], reader: Caller, mode: str, incident: Incident) -> None:
        def during_pause() -> None:
            calls[1].attempt(self.deployment)
            invariants.check_marks(reader, self.model.name, self.model.policy.hidden())

        if mode == "together":
            with ThreadPoolExecutor() as pool:
                for attempt in [pool.submit(call.attempt, self.deployment) for call in calls]:
                    attempt.result()
            return
        incident.during_pause = during_pause
        calls[0].attempt(self.deployment, None if mode == "alone" else incident)
        if not calls[-1].errors:  # the first has made no such request
            calls[-1].attempt(self.deployment)

    def _states_after(self, calls: list[Call]) -> States:
        return states_after(self.model.states, [call.operation.effect for call in calls],
                            [index for index, call in enumerate(calls) if call.is_acknowledged])

    def _acknowledge_policy(self, calls: list[Call]) -> None:
        policy = self.model.policy
        for call in calls:
            if not call.is_acknowledged:
                continue
            owned, shared = set(call.operation.adds.owned), set(call.operation.adds.shared)
            for other in (one.operation for one in calls if one is not call):
                # The other may have come second, and named the list. If it adds the same rule
                # through Algolia's settings, it may also have come first.
                shared |= owned & other.adds.shared
                owned = {rule for rule in owned - shared if rule[0] not in other.sets_lists}
                shared = {rule for rule in shared
                          if rule[0] not in other.sets_lists | other.sets_shared_lists}
            policy.owned |= owned
            policy.shared |= shared

    def _check_unsettled(self, calls: list[Call], reader: Caller) -> None:
        model, first = self.model, calls[0].operation
        if not model.fields:
            return
        if len(calls) == 1 and first.is_replacement:
            invariants.check_old_or_new(
                reader, model, states_after(model.states, [first.effect], [0]), first.roles)
        invariants.check_policy(Snapshot.read(reader, model).fields, model.policy)
        invariants.check_marks(reader, model.name, model.policy.hidden())

    def _settle_lasting(self, calls: list[Call], snapshot: Snapshot) -> None:
        model = self.model
        for name, value in snapshot.lasting().items():
            setters = [call for call in calls if name in call.operation.lasting]
            allowed = [one for call in setters for one in call.operation.lasting[name]]
            if not any(call.is_acknowledged for call in setters):
                allowed.append(model.lasting[name])
            invariants.expect("lasting", value in allowed,
                              f"'{name}' is {compact(value)}, and none of {compact(allowed)}")
            if name == "replicas" and setters:
                is_certain = len(setters) == 1 and setters[0].is_acknowledged
                model.replica = setters[0].operation.replica if is_certain else None
        model.lasting = snapshot.lasting()

    def _check_settled(self, calls: list[Call], reader: Caller, random: Random) -> None:
        derivation_seconds = DERIVATION_SECONDS * (random.random() < 0.3)
        model, first = self.model, calls[0].operation
        snapshot = Snapshot.read(reader, model)
        if snapshot.fields != model.fields:
            self.log.append(f"   the fields are now {compact(snapshot.fields)}")
        is_certain = len(calls) == 1 and calls[0].errors == [None]
        if not is_certain or first.changes_fields or snapshot.fields != model.fields:
            model.current_ids.clear()
        model.fields, model.index_settings = snapshot.fields, snapshot.index_settings
        model.items = snapshot.items
        self._settle_lasting(calls, snapshot)
        if is_certain:
            model.current_ids |= set(first.records)
            first.verify(reader)
        setters = [call for call in calls
                   if call.operation.changes_fields and not call.operation.keeps_roles]
        if len(setters) == 1 and setters[0].is_acknowledged:
            roles = setters[0].operation.roles
            invariants.expect("roles", invariants.has_roles(model.fields, roles),
                              f"the fields lack some of {compact(roles)}")
        model.current_ids &= set(model.items)
        model.states = self._states_after(calls)
        invariants.check_items(snapshot, model.states)
        if not any(call.was_unknown for call in calls):
            matching = snapshot.matching(model.states)
            model.states = {key: matching[key] or states for key, states in model.states.items()}
        invariants.check_policy(model.fields, model.policy)
        invariants.check_marks(reader, model.name, model.policy.hidden(),
                               snapshot.has_private_details)
        invariants.check_guesses(reader, model)
        invariants.check_roleless(reader, model)
        derived_ids = invariants.derived_ids(reader, model, derivation_seconds)
        # Nothing tells where the parts of an item without a record came from.
        doubtful = {item_id for item_id, item in model.items.items()
                    if snapshot.withholds and not record_of(item)}
        ids = (model.current_ids | (derived_ids or set())) - doubtful
        for check in (invariants.check_found, invariants.check_named):
            check(reader, model, ids)
        if model.has_protocol_6:
            is_deriving = derived_ids is None
            NumberChecks(reader, model, ids, random, snapshot.withholds, is_deriving).run()

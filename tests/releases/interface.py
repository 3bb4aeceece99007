"""Checks that what a script can rely on in the last release still holds for the new programs.

The same probes run against both builds. Each result is reduced to facts, one string each, such as
"GET /live: status 200, application/json". Every fact of the old build must be a fact of the new
one, unless accepted_differences.json lists a prefix of it. New facts are always allowed. Help texts
and error messages are prose, and yield no facts.
"""
import json
import os
import re
import tomllib
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from cluster import (Cluster, Node, Programs, main, output_of, require, run, temporary_cluster,
                     wait_until)
from interface_probes import (COLUMNS, COMMANDS, COMMANDS_WITH_NODES_STOPPED, DAEMON_ARGUMENTS,
                              NDJSON, REJECTION, REQUESTS, VALUES, Command, Request)

ACCEPTED_DIFFERENCES = Path(__file__).with_name("accepted_differences.json")
HEADERS = ("allow", "retry-after", "server-timing", "www-authenticate", "x-request-id")
CODE_FIELDS = ("code", "retryable")
PROSE_FIELDS = ("detail", "errors")
# The CLI's exit statuses for a usage error and for a request that the server rejected.
REJECTED = (2, 4)

Facts = Iterator[str]


def labelled(label: str, facts: Iterable[str]) -> Facts:
    return (f"{label}: {fact}" for fact in facts)


def shape(value: Any, path: str = "") -> Facts:
    """The path and type of each field. A null shows only that the field exists."""
    if isinstance(value, dict):
        for key, inner in value.items():
            yield f"{path}.{key}"
            yield from shape(inner, f"{path}.{key}")
    elif isinstance(value, list):
        for inner in value:
            yield from shape(inner, f"{path}[]")
    elif value is not None:
        kind = {bool: "boolean", str: "string"}.get(type(value), "number")
        yield f"{path} is a {kind}"


def values_of(value: Any, path: str) -> Facts:
    """Each member of an object in a list has a fact of its own, so that others may join it."""
    if isinstance(value, list) and value and all(isinstance(one, dict) for one in value):
        yield f"{path} has {len(value)} elements"
        for index, element in enumerate(value):
            for key, inner in element.items():
                yield from values_of(inner, f"{path}[{index}].{key}")
    else:
        yield f"{path} = {json.dumps(value)}"


def json_facts(text: str, with_values: bool) -> Facts:
    """Facts about one JSON document, or one per line. Other text has none."""
    documents: list[Any] = []
    for candidates in ([text], text.splitlines()):
        try:
            documents = [json.loads(candidate) for candidate in candidates]
            break
        except ValueError:
            continue
    for document in documents:
        yield from shape(document)
        if isinstance(document, dict):
            for key, value in document.items():
                if key in CODE_FIELDS or (with_values and key not in PROSE_FIELDS):
                    yield from values_of(value, f".{key}")


def grammar_facts(programs: Programs) -> Facts:
    def options(owner: Any) -> Facts:
        for option in owner["options"]:
            yield from (name + (" VALUE" if "value" in option else "") for name in option["names"])

    grammar = json.loads(output_of(run([programs.cli, "help", "--json"])))
    yield from labelled("option of trifecta", options(grammar))
    for command in grammar["commands"]:
        yield f"command trifecta {command['name']}"
        yield from labelled(f"option of trifecta {command['name']}", options(command))


def default_config(programs: Programs) -> str:
    return output_of(run([programs.daemon, "--config", os.devnull, "--print-config"]))


def daemon_facts(programs: Programs, old: Programs, directory: Path) -> Facts:
    for line in DAEMON_ARGUMENTS:
        arguments = [part.replace("{dir}", str(directory)) for part in line.split()]
        yield f"trifectad {line}: exit {run([programs.daemon, *arguments]).returncode}"
    for key, value in tomllib.loads(default_config(programs)).items():
        yield f"default of {key}: {json.dumps(value)}"

    # The old settings are tried rather than looked up, since an old name may live on as an alias.
    saved = directory / "saved.toml"
    saved.write_text(default_config(old), encoding="utf-8")
    result = run([programs.daemon, "--config", saved, "--print-config"])
    yield f"trifectad with a saved --print-config: exit {result.returncode}"
    for key, value in tomllib.loads(default_config(old)).items():
        flag = "--" + key.replace("_", "-")
        text = ",".join(value) if isinstance(value, list) else str(value)
        result = run([programs.daemon, "--config", os.devnull, "--print-config", flag, text])
        yield f"trifectad {flag}: exit {result.returncode}"


def openapi_facts(node: Node) -> Facts:
    response = node.request("GET", "/openapi.json")
    if response.status != 200:
        return
    document = json.loads(response.body)

    def resolve(item: Any) -> Any:
        if "$ref" not in item:
            return item
        section, name = item["$ref"].split("/")[-2:]
        return document["components"][section][name]

    for path, operations in document["paths"].items():
        for method, operation in operations.items():
            route = f"route {method.upper()} {path}"
            yield route
            for parameter in map(resolve, operation.get("parameters", [])):
                name = f"{route} ?{parameter['name']}"
                yield name
                values = resolve(parameter.get("schema", {})).get("enum", [])
                yield from (f"{name}={value}" for value in values)
    for name, schema in document["components"]["schemas"].items():
        yield from (f"schema {name}.{field}" for field in schema.get("properties", {}))


def metric_facts(node: Node) -> Facts:
    text = node.request("GET", "/metrics").body
    for name, kind in re.findall(r"^# TYPE (\S+) (\S+)", text, re.M):
        yield f"metric {name}: {kind}"
    for name, labels in re.findall(r"^(\w+)\{(.*)\}", text, re.M):
        yield from labelled(f"metric {name}, label", re.findall(r'(\w+)="[^"]*"', labels))


class Prober:
    """Sends probes to the first node of a cluster."""

    def __init__(self, programs: Programs, cluster: Cluster) -> None:
        self._programs = programs
        self._node = cluster.nodes[0]
        self._directory = str(cluster.directory)
        self._peer_id: str = next(member["id"] for member in self._node.view()["nodes"]
                                  if member["address"] == cluster.nodes[-1].address)

    def _fill(self, text: str) -> str:
        return text.replace("{id}", self._peer_id).replace("{dir}", self._directory)

    def request(self, probe: Request) -> Facts:
        label = " ".join([probe.line, *(json.dumps(x) for x in (probe.body, probe.headers) if x)])
        method, target = self._fill(probe.line).split()
        response = self._node.request(method, target, self._fill(probe.body or ""), probe.headers)
        if response.status >= 400 and probe.keep is not REJECTION:
            return
        media_type = response.headers.get("Content-Type", "").split(";")[0]
        yield f"{label}: status {response.status}, {media_type}"
        yield from (f"{label}: header {name}" for name in HEADERS if name in response.headers)
        if media_type.endswith("json") and media_type != NDJSON:
            yield from labelled(label, json_facts(response.body, probe.keep is VALUES))
        elif probe.keep is VALUES:
            yield f"{label}: body {json.dumps(response.body)}"

    def command(self, probe: Command) -> Facts:
        label = " ".join([*(f"{name}={value}" for name, value in probe.environment.items()),
                          "trifecta", json.dumps(probe.line)[1:-1]])
        if probe.stdin:
            label += f" <{json.dumps(probe.stdin)}"
        argv = [str(self._programs.cli), *map(self._fill, probe.line.split(" "))]
        environment = {name: self._fill(value) for name, value in probe.environment.items()}
        environment["TRIFECTA_NODES"] = self._node.address

        plain = run(argv, probe.stdin, environment)
        if plain.returncode in REJECTED and probe.keep is not REJECTION:
            return
        yield f"{label}: exit {plain.returncode}"
        if probe.keep is VALUES:
            yield f"{label}: prints {json.dumps(plain.stdout)}"
        if probe.keep is COLUMNS:
            masked = re.sub(r"\S*\d\S*", "#", plain.stdout.partition("\n")[0])
            yield f"{label}: first line {json.dumps(re.sub(' +', ' ', masked))}"
        as_json = run([*argv, "--json"], probe.stdin, environment)
        yield f"{label}: with --json, exit {as_json.returncode}"
        yield from labelled(label, json_facts(as_json.stdout or as_json.stderr, False))


def membership_facts(programs: Programs, cluster: Cluster) -> Facts:
    """Takes the cluster apart, and leaves every node stopped."""
    first, second, third = cluster.nodes
    second.stop()
    wait_until(lambda: str(third.view()["health"]) != "healthy", "node3 notices that node2 is down")
    result = third.command(programs, "cluster", "drain")
    yield f"trifecta cluster drain, another node down: exit {result.returncode}"
    third.stop()
    second.start(programs)
    third.start(programs)
    cluster.wait_until_healthy()

    result = first.command(programs, "cluster", "decommission", third.address)
    yield f"trifecta cluster decommission: exit {result.returncode}"
    yield f"trifectad, decommissioned: exit {third.wait_for_exit()}"
    third.start(programs)
    yield f"trifectad, restarted after decommission: exit {third.wait_for_exit()}"
    first.stop()
    second.stop()


def inventory(programs: Programs, old: Programs) -> set[str]:
    with temporary_cluster(3) as cluster:
        facts = {*grammar_facts(programs), *daemon_facts(programs, old, cluster.directory)}
        for node in cluster.nodes:
            node.flags += ["--zone", f"zone-{node.name}"]
        cluster.start(programs)
        cluster.wait_until_healthy()
        first = cluster.nodes[0]
        # The offset is null until it has been measured, and a null has no type.
        wait_until(lambda: all(member["self"] or member.get("clock_offset_ms", 0) is not None
                               for member in first.view()["nodes"]), "clock offsets are known")

        prober = Prober(programs, cluster)
        for request in REQUESTS:
            facts.update(prober.request(request))
        for command in COMMANDS:
            facts.update(prober.command(command))
        facts.update(openapi_facts(first), metric_facts(first))
        facts.update(membership_facts(programs, cluster))
        for command in COMMANDS_WITH_NODES_STOPPED:
            facts.update(labelled("nodes stopped", prober.command(command)))
        return facts


def compare_interfaces(old: Programs, new: Programs) -> None:
    promised = inventory(old, old)
    lost = promised - inventory(new, old)
    differences = json.loads(ACCEPTED_DIFFERENCES.read_text(encoding="utf-8"))
    prefixes = tuple(prefix for difference in differences for prefix in difference["facts"])

    problems = [f"no longer holds: {fact}" for fact in sorted(lost)
                if not fact.startswith(prefixes)]
    problems += [f"listed in {ACCEPTED_DIFFERENCES.name}, but unchanged: {prefix}"
                 for prefix in prefixes if not any(fact.startswith(prefix) for fact in lost)]
    require(not problems, "\n  ".join([f"the interface differs from {old.name}", *problems]))
    print(f"{len(promised) - len(lost)} of {len(promised)} facts about {old.name} hold"
          + (f"; the rest are {len(differences)} accepted differences" if lost else ""))


if __name__ == "__main__":
    main(compare_interfaces)

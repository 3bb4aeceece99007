"""Uses collections, values, blocks and conditional inserts, which release 0.1.0 lacks."""
import json
import re
from typing import Any

from cluster import Cluster, Node, Programs, Response, output_of, require, run

COLLECTIONS = "/api/v1/collections"
JSON = {"Content-Type": "application/json"}
NDJSON = {"Content-Type": "application/x-ndjson"}
IF_ABSENT = {**JSON, "If-None-Match": "*"}

# What use_features() leaves in the default collection, with the weights.
DEFAULT_WORDS = {"valued": 7, "inserted": 0}


def expect(status: int, node: Node, method: str, target: str, body: str | None = None,
           headers: dict[str, str] | None = None) -> Response:
    response = node.request(method, target, body, headers or (JSON if body else {}))
    require(response.status == status,
            f"{method} {target} {body or ''} on {node.name} returned {response.status}, "
            f"not {status}: {response.body}")
    return response


def get(node: Node, target: str) -> Any:
    return json.loads(expect(200, node, "GET", target).body)


def blocked_words(node: Node) -> list[str]:
    return expect(200, node, "GET", "/api/v1/export?blocked=true").body.splitlines()


def use_features(cluster: Cluster) -> None:
    first, second, third = cluster.nodes
    expect(200, first, "POST", "/api/v1/words", '{"word":"valued","weight":7,"value":{"a":1}}')
    require(get(third, "/api/v1/words/valued").get("value") == {"a": 1}, "the value is missing")
    expect(200, first, "POST", "/api/v1/words", '{"word":"valued"}')
    expect(200, second, "POST", "/api/v1/words", '{"word":"hidden","blocked":true}')
    expect(200, third, "POST", f"{COLLECTIONS}/shop/words", '{"word":"item","value":"x"}')
    expect(200, first, "POST", "/api/v1/words", '{"word":"inserted"}', IF_ABSENT)
    expect(412, second, "POST", "/api/v1/words", '{"word":"inserted"}', IF_ABSENT)
    # A word that the old release wrote exists too.
    expect(412, third, "POST", "/api/v1/words", '{"word":"item0001"}', IF_ABSENT)
    require_features_kept(cluster)


def require_features_kept(cluster: Cluster) -> None:
    for node in cluster.nodes:
        found = (blocked_words(node), get(node, f"{COLLECTIONS}/shop/search?q=item&values=true"))
        require(found == (["hidden"], {"results": ["item"], "values": ["x"]}),
                f"{node.name} has the blocks and collection {found}")


def require_old_release_refuses(node: Node, old: Programs, new: Programs) -> None:
    """Requires that the old daemon exits with a reason and leaves a stopped node's data intact."""
    def files() -> dict[str, bytes]:
        return {str(path): path.read_bytes() for path in node.data_dir.rglob("*")
                if path.is_file() and path.name != "LOCK"}

    before = files()
    status, log = node.run_until_exit(old)
    require(status > 0 and re.search("version|format", log) is not None,
            f"{old.name} exited with {status} on the upgraded {node.name}: {log}")
    after = files()
    changed = sorted(name for name in before.keys() | after.keys()
                     if before.get(name) != after.get(name))
    require(not changed, f"{old.name} changed {changed}")
    output_of(run([new.cli, "check", node.data_dir]))
    print(f"{old.name} refused the data directory with status {status}: {log.splitlines()[-1]}")

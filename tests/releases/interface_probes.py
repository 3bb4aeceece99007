"""The requests and commands whose results make up the interface of a release.

They run in this order against one three-node cluster, so later ones see earlier writes. In targets,
bodies and arguments, {id} stands for a node's id and {dir} for a scratch directory.
"""
import enum
from collections.abc import Mapping
from dataclasses import dataclass, field


class Keep(enum.Enum):
    """What a later release must preserve, besides the status and the JSON fields and their types.

    A release that rejects a probe does not offer it, and a later one is free to. Only REJECTION
    makes the rejection itself part of the interface.
    """

    SHAPE = enum.auto()
    VALUES = enum.auto()
    COLUMNS = enum.auto()
    REJECTION = enum.auto()


SHAPE, VALUES, COLUMNS, REJECTION = Keep.SHAPE, Keep.VALUES, Keep.COLUMNS, Keep.REJECTION


@dataclass(frozen=True)
class Request:
    keep: Keep
    line: str
    body: str | None = None
    headers: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Command:
    keep: Keep
    line: str
    stdin: str = ""
    environment: Mapping[str, str] = field(default_factory=dict)


NDJSON = "application/x-ndjson"
OTHER_HOST = {"Host": "db1.example:8000"}
OTHER_ORIGIN = {"Origin": "https://other.example"}
CITIES = "/api/v1/collections/cities"
LINKS = "/api/v1/collections/links"

REQUESTS = [
    Request(VALUES, "POST /api/v1/words", '{"word":"trial"}'),
    Request(VALUES, "POST /api/v1/words?consistency=all", '{"word":"trial"}'),
    Request(VALUES, "PUT /api/v1/words/triathlon"),
    Request(VALUES, "GET /api/v1/words/trial"),
    Request(SHAPE, "HEAD /api/v1/words/trial"),
    Request(REJECTION, "GET /api/v1/words/absent"),
    Request(REJECTION, "POST /api/v1/words", '{"word":"a\\u0001"}'),
    Request(REJECTION, "POST /api/v1/words", "{"),
    Request(SHAPE, "POST /api/v1/bulk", "tribe\ntrick\ntrio\n\nbad\x01\ngone1\ngone2\ngone3\n"),
    Request(VALUES, "POST /api/v1/bulk?op=add", '{"word":"trim"}\n', {"Content-Type": NDJSON}),
    Request(REJECTION, "POST /api/v1/bulk?on_error=stop", "bad\x01\n"),
    Request(VALUES, "POST /api/v1/bulk?op=delete", "gone1\nabsent\n"),
    Request(VALUES, "POST /api/v1/bulk?op=add&consistency=one", "tab\t7\n"),
    Request(VALUES, "POST /api/v1/bulk?op=delete&consistency=all", "tab\n"),
    Request(VALUES, "DELETE /api/v1/words", '{"word":"gone2"}'),
    Request(VALUES, "DELETE /api/v1/words/gone3"),
    Request(REJECTION, "DELETE /api/v1/words/absent"),
    Request(VALUES, "GET /search?q=tria"),
    Request(VALUES, "GET /search?q=tri&limit=2"),
    Request(VALUES, "GET /search?q=tri&limit=2&after=triathlon"),
    Request(VALUES, "GET /search?q=tri&limit=2&after=0:triathlon&order=weight"),
    Request(VALUES, "GET /search?q=tri&limit=2&order=asc"),
    Request(VALUES, "GET /search?q=tri&limit=2&order=asc&after=triathlon"),
    Request(VALUES, "GET /api/v1/search?q=tri&limit=2&order=desc&after=trim"),
    Request(VALUES, "GET /api/v1/search?q=tri&partial=true&consistency=all"),
    Request(REJECTION, "GET /search"),
    Request(REJECTION, "GET /search?q=a&limit=1001"),
    Request(REJECTION, "GET /search?q=a&unknown=1"),
    Request(VALUES, "GET /api/v1/count?q=tri"),
    Request(VALUES, "GET /api/v1/export?q=tria"),
    Request(VALUES, "GET /api/v1/export?q=tria", None, {"Accept": NDJSON}),
    Request(REJECTION, "GET /api/v1/export", None, {"Accept": "image/png"}),
    Request(REJECTION, "GET /api/v1/count", None, OTHER_HOST),
    Request(SHAPE, "GET /metrics", None, OTHER_HOST),
    Request(SHAPE, "GET /ready", None, OTHER_HOST),
    Request(REJECTION, "PUT /api/v1/words/x", None, OTHER_ORIGIN),
    Request(REJECTION, "GET /api/v1/count", None, OTHER_ORIGIN),
    Request(VALUES, "PUT /api/v1/words/web?weight=5"),
    Request(VALUES, "PUT /api/v1/words?word=web&increment=2"),
    Request(VALUES, "GET /search?q=WEB&fold=true&weights=true&limit=1"),
    Request(VALUES, "GET /search?q=triathlom&typos=auto&timing=true"),
    Request(VALUES, "GET /api/v1/export?q=web&weights=true"),
    Request(VALUES, "DELETE /api/v1/words/web"),
    Request(VALUES, f"PUT {CITIES}", '{"type":"items","ranking":"weight"}'),
    Request(VALUES, f"POST {CITIES}/items",
            '{"id":"nyc","text":"New York","weight":9,"aliases":["NYC"],"tags":["us"],"value":1}'),
    Request(VALUES, f"PUT {CITIES}/items/york", '{"text":"York","tags":["gb"]}'),
    Request(VALUES, f"POST {CITIES}/items", '{"id":"york","increment":2}'),
    Request(VALUES, f"POST {CITIES}/bulk", '{"id":"a","text":"Ayr"}\n{"id":"b","text":"Bath"}\n',
            {"Content-Type": NDJSON}),
    Request(VALUES, f"POST {CITIES}/items", '{"id":"a","blocked":true}'),
    Request(VALUES, f"DELETE {CITIES}/items/b"),
    Request(VALUES, f"GET {CITIES}/items/nyc"),
    Request(VALUES, f"GET {CITIES}/search?q=york&limit=1"),
    Request(VALUES, f"GET {CITIES}/search?q=yrok&tag=gb"),
    Request(VALUES, f"GET {CITIES}/count"),
    Request(VALUES, f"GET {CITIES}/export", None, {"Accept": NDJSON}),
    Request(VALUES, f"GET {CITIES}/export?blocked=true", None, {"Accept": NDJSON}),
    Request(VALUES, f"GET {CITIES}"),
    Request(VALUES, f"POST {LINKS}/words", '{"word":"home","value":{"url":"/"}}'),
    Request(VALUES, f"PUT {LINKS}/words/help", None, {"If-None-Match": "*"}),
    Request(VALUES, f"GET {LINKS}/search?q=h&values=true"),
    Request(SHAPE, f"POST {LINKS}/generations"),
    Request(VALUES, "GET /api/v1/collections"),
    Request(VALUES, f"DELETE {LINKS}"),
    Request(SHAPE, "GET /api/v1/cluster"),
    Request(SHAPE, "GET /api/v1/ring"),
    Request(SHAPE, "GET /nodes"),
    Request(SHAPE, "GET /nodes/{id}/ranges"),
    Request(REJECTION, "GET /nodes/absent/ranges"),
    Request(SHAPE, "GET /search/nodes?q=tri"),
    Request(SHAPE, "POST /api/v1/cluster/decommission", '{"node":"{id}","dry_run":true}'),
    Request(REJECTION, "POST /api/v1/cluster/remove", '{"node":"{id}","dry_run":true}'),
    Request(SHAPE, "POST /api/v1/cluster/drain", '{"dry_run":true}'),
    Request(SHAPE, "POST /api/v1/cluster/repair", '{"prefix":"tri"}'),
    Request(SHAPE, "GET /api/v1/cluster/repair"),
    Request(VALUES, "GET /live"),
    Request(VALUES, "GET /ready"),
    Request(SHAPE, "GET /version"),
    Request(SHAPE, "GET /"),
    Request(REJECTION, "GET /absent"),
    Request(REJECTION, "PATCH /api/v1/words", "{}"),
]

# Each runs twice, the second time with --json.
COMMANDS = [
    Command(VALUES, "add trial"),
    Command(VALUES, "add -", "trial\n"),
    Command(VALUES, "del absent"),
    Command(VALUES, "get trial"),
    Command(VALUES, "get absent"),
    Command(VALUES, "search tria"),
    Command(VALUES, "search absent"),
    Command(VALUES, "search tri -n 2"),
    Command(VALUES, "search tri --all"),
    Command(VALUES, "search tri -n 2 --after triathlon"),
    Command(VALUES, "search tri -n 2 --desc"),
    Command(VALUES, "search tri -n 2 --order desc"),
    Command(VALUES, "search tri -n 2 --order asc --after triathlon"),
    Command(VALUES, "search tria -0"),
    Command(VALUES, "search tria -w"),
    Command(VALUES, "search TRIATHLOM --fold --typos 1"),
    Command(VALUES, "count tri"),
    Command(VALUES, "dump tria"),
    Command(VALUES, "dump tria -w"),
    Command(VALUES, "increment trio 2"),
    Command(SHAPE, "load -", "trial\ntrio\n"),
    Command(SHAPE, "load -", "trial\ntrio\ntrim\nbad\x01\n"),
    Command(SHAPE, "load --format ndjson -", '{"word":"trial"}\n'),
    Command(SHAPE, "load --delete -", "absent\n"),
    Command(SHAPE, "load --dry-run -", "trial\n"),
    Command(SHAPE, "load --dry-run -", "3 idiots\n7 samurai\n"),
    Command(SHAPE, "load --dry-run -", "# one\ntwo\n"),
    Command(SHAPE, "load --dry-run --format lines -", "# one\n3 idiots\n"),
    Command(VALUES, "-C cities add Munich --id muc --alias München --tag de --weight 5"),
    Command(VALUES, "-C cities search york --tag gb"),
    Command(VALUES, "-C cities get nyc --value"),
    Command(VALUES, "-C cities block muc"),
    Command(VALUES, "-C cities dump --blocked"),
    Command(VALUES, "-C cities unblock muc"),
    Command(VALUES, "-C cities dump --ndjson"),
    Command(SHAPE, "-C cities load --replace -", '{"id":"york","text":"York"}\n'),
    Command(SHAPE, "collection create queries --type items --half-life 7d"),
    Command(VALUES, "collection list"),
    Command(SHAPE, "collection drop queries --yes"),
    Command(SHAPE, "backup {dir}/backup.zst"),
    Command(SHAPE, "restore --dry-run {dir}/backup.zst"),
    Command(SHAPE, "restore --merge {dir}/backup.zst"),
    Command(SHAPE, "cluster-status"),
    Command(SHAPE, "cluster status"),
    Command(COLUMNS, "cluster nodes"),
    Command(COLUMNS, "cluster ring"),
    Command(COLUMNS, "cluster owners trial"),
    Command(SHAPE, "cluster decommission {id} --dry-run"),
    Command(REJECTION, "cluster remove {id} --dry-run"),
    Command(SHAPE, "cluster repair --dry-run"),
    Command(SHAPE, "cluster repair tri"),
    Command(SHAPE, "cluster drain --dry-run"),
    Command(COLUMNS, "status"),
    Command(COLUMNS, "health"),
    Command(SHAPE, "ping -c 1"),
    Command(SHAPE, "version"),
    Command(REJECTION, "add \x01"),
    Command(REJECTION, "nonsense"),
    # A rejected value shows that the variable is read.
    Command(REJECTION, "count", environment={"TRIFECTA_CONSISTENCY": "nonsense"}),
    Command(REJECTION, "count", environment={"TRIFECTA_TIMEOUT": "nonsense"}),
    Command(REJECTION, "count", environment={"TRIFECTA_TOKEN_FILE": "{dir}/absent"}),
    Command(REJECTION, "count", environment={"TRIFECTA_CONFIG": "{dir}/absent"}),
]

COMMANDS_WITH_NODES_STOPPED = [
    Command(REJECTION, "count"),
    Command(SHAPE, "check {dir}/node1"),
    Command(REJECTION, "check {dir}/absent"),
]

# Arguments of trifectad that make it exit at once.
DAEMON_ARGUMENTS = [
    "--help", "-h", "--version", "-V", "--nonsense",
    "--config /dev/null --print-config",
    "--config /dev/null --data-dir {dir}/unused --check-config",
    "--config /dev/null --data-dir {dir}/unused --check-config --write-quorum 1 --read-quorum 3",
    "--config {dir}/absent --check-config",
]

"""The jobs of everyday.py, in the order in which they run.

A job is a shell command, or an HTTP request with its body. `t` is the CLI. `%w` is a stored word,
`%p` a prefix of it, `%i` the number of the repetition, and `%n` the number of items. `%s` is the
token, and `%<NAME>` that member of the last response. The body `<FILE` is that file.
"""
from typing import NamedTuple


class Job(NamedTuple):
    ours: str
    times: int = 1
    redis: str = ""
    meilisearch: str = ""


def commands(*lines: str) -> list[Job]:
    return [Job(line, 20) for line in lines]


def requests(*lines: str) -> list[Job]:
    return [Job(line, 200) for line in lines]


def once(*lines: str) -> list[Job]:
    return [Job(line) for line in lines]


COPY = "/api/v1/collections/copy"
SHOP, INDEX, DOCUMENTS = "/api/v1/collections/shop", "/1/indexes/index", "/indexes/shop/documents"
LOAD_ITEMS = "t -C shop load --items --id-field id --field name --tag-field brand items.csv"
SEND_ITEMS = f"POST {DOCUMENTS}?primaryKey=id <items.csv"

WORDS = [
    Job("t load words.txt", redis="r --pipe <words.redis"),
    Job("t load words.txt  # again", redis="r --pipe <words.redis"),
    Job("t add new%i", 100, redis="r zadd w 0 new%i"),
    Job("t search %p", 100, redis="r zrangebylex w [%p + limit 0 10"),
    Job("t del new%i", 100, redis="r zrem w new%i"),
    Job("t get %w", 100, redis="r zscore w %w"),
    Job("t count %p", 100, redis="r zlexcount w [%p '(%p~'"),
    Job("GET /search?q=%p", 16_000, redis="ZRANGEBYLEX w [%p + LIMIT 0 10"),
    Job("t dump", redis="r zrange w 0 -1"),
    Job("t backup words.zst", redis="r --rdb words.rdb"),
    *commands("t increment %w", "t update %w --weight %i", "t block no%i", "t unblock no%i",
              "t search --fold --typos auto %p", "t get --longest %w", "t status", "t health",
              "t ping", "t version", "t help", "t completion bash", "t cluster-status",
              "t cluster nodes", "t cluster ring", "t cluster owners %w", "t collection list"),
    *requests('POST /api/v1/words {"word":"a%i"}', "PUT /api/v1/words/b%i",
              'PATCH /api/v1/words/b%i {"weight":2}', "GET /api/v1/words/b%i",
              "DELETE /api/v1/words/b%i", "GET /api/v1/search?q=%p&fold=true&typos=auto",
              "GET /api/v1/search?q=%p&delimiter=+", "GET /api/v1/count?q=%p",
              "GET /search/nodes?q=%p", "GET /api/v1/collections", "GET /api/v1/cluster",
              "GET /api/v1/ring", "GET /nodes", "GET /nodes/%<id>/ranges", "GET /live",
              "GET /ready", "GET /metrics",
              "GET /version", "GET /openapi.json", "GET /trifecta-search.js", "GET /"),
    *once("t search --all s", "t search --all --order asc s", "t dump --ndjson",
          "GET /api/v1/export", "t del --prefix s --yes", "t restore --merge words.zst",
          "t -C copy load words.txt", "t -C copy load --sync words.txt",
          "t -C copy load --replace words.txt", "t -C copy backup copy.zst"),
    *requests("GET /api/v1/collections/copy/words/%w", "PUT /api/v1/collections/copy/words/c%i",
              "GET /api/v1/collections/copy/nodes?q=%p", "GET /api/v1/cluster/repair",
              "GET /console.md", "GET /trifecta-search.d.ts"),
    *once(f"POST {COPY}/bulk?sync=true&dry_run=true <words.txt", f"POST {COPY}/generations",
          f"DELETE {COPY}/generations/%<generation>", f"POST {COPY}/generations {{}}",
          f'POST {COPY}/publish {{"generation":"%<generation>","force":true}}',
          "t collection show copy", "t collection drop copy --yes", "t restore copy.zst",
          "POST /api/v1/collections/copy/bulk?op=delete <words.txt"),
]

ITEMS = [
    Job("t collection create shop --type items", meilisearch='PATCH /indexes/shop/settings '
        '{"searchableAttributes":["name"],"filterableAttributes":["brand"]}'),
    Job(LOAD_ITEMS, meilisearch=SEND_ITEMS),
    Job(LOAD_ITEMS + "  # again", meilisearch=SEND_ITEMS),
    Job("t -C shop dump --records", meilisearch=f"m '{DOCUMENTS}?limit=%n'"),
    Job(f"GET {SHOP}/search?q=%p", 200, meilisearch="GET /indexes/shop/search?q=%p&limit=10"),
    Job(f"GET {SHOP}/search?q=%p&facet=brand", 200,
        meilisearch="GET /indexes/shop/search?q=%p&limit=10&facets=brand"),
    Job(f"GET {SHOP}/items/%i", 200, meilisearch=f"GET {DOCUMENTS}/%i"),
    Job(f'PUT {SHOP}/items/x%i {{"text":"%w"}}', 20,
        meilisearch=f'POST {DOCUMENTS} {{"id":"x%i","name":"%w"}}'),
    Job(f"DELETE {SHOP}/items/x%i", 20, meilisearch=f"DELETE {DOCUMENTS}/x%i"),
    *commands("t -C shop search %p", "t -C shop tags brand", "t -C shop key",
              "t -C shop suggest %w %p", "echo spam%i | t -C shop blocked-terms -",
              "t -C shop update %i --add-tag sale", "t -C shop count --tag brand=b%i",
              "echo 'sofa%i, couch' | t -C shop synonyms -", "echo '%p, %i' | t -C shop pins -"),
    *once("t collection set shop query_log log", "t collection set shop clicks true"),
    Job(f'POST {SHOP}/click {{"id":"%i"}}', 50),  # within the rate limit
    *requests(f'PATCH {SHOP}/items/%i {{"weight":2}}',
              f"GET {SHOP}/tags?name=brand", f"POST {SHOP}/keys {{}}", f"GET {SHOP}/synonyms",
              f"GET {SHOP}/pins", f"GET {SHOP}/blocked-terms", f"GET {SHOP}/suggest?q=%w+%p",
              f"GET {SHOP}/derivation", f"GET {SHOP}/indexing", f"GET {SHOP}",
              'POST /1/indexes/shop/query {"query":"%p"}',
              'POST /1/indexes/*/queries {"requests":[{"indexName":"shop","query":"%p"}]}',
              'POST /1/indexes/shop/facets/brand/query {"facetQuery":"b"}'),
    *once("t -C shop misses", "t -C shop search --all s", "t -C shop search --all ''",
          f"POST {SHOP}/preview <items.csv", "t -C shop load --sync items.csv",
          "t -C shop backup shop.zst", "t -C shop restore --replace shop.zst"),
    Job("t collection fields shop --add numbers=price",
        meilisearch='PATCH /indexes/shop/settings {"sortableAttributes":["price"]}'),
    Job("t -C shop del --tag brand=b2 --yes",
        meilisearch=f'POST {DOCUMENTS}/delete {{"filter":"brand = b2"}}'),
    *once(f'PUT {INDEX}/settings {{"attributesForFaceting":["brand"]}}',
          f"POST {INDEX}/batch <batch.json"),
    *requests(f'PUT {INDEX}/y%i {{"name":"%w"}}', f'POST {INDEX}/y%i/partial {{"a":1}}',
              f"GET {INDEX}/y%i", f"DELETE {INDEX}/y%i", f"GET {INDEX}/settings",
              f"POST {INDEX}/synonyms/search {{}}", f"POST {INDEX}/rules/search {{}}",
              'POST /1/indexes/*/objects {"requests":[{"indexName":"index","objectID":"1"}]}',
              f'POST {INDEX} {{"name":"%w"}}', f"GET {INDEX}/task/1", "GET /1/indexes",
              "GET /1/keys/%s"),
    Job(f'POST {INDEX}/synonyms/batch [{{"objectID":"s","type":"synonym","synonyms":["a%i","b"]}}]',
        20),
    *once(f"POST {INDEX}/synonyms/clear", f"POST {INDEX}/browse {{}}",
          f'POST {INDEX}/deleteByQuery {{"filters":"brand:b2"}}',
          f'POST {INDEX}/operation {{"operation":"copy","destination":"other"}}',
          f"POST {INDEX}/clear", f"DELETE {INDEX}"),
]

# On three replicas. `join` starts a node at the address `$last`, on the directory `$data`. `kill`
# kills the newest one.
CLUSTER = once(
    "t restore words.zst", "t dump", "t cluster repair", "t restore tenants.zst",
    "t cluster set write_quorum 2", "t cluster resume-expiry", "join",
    "t cluster drain --dry-run $last", "t cluster decommission $last", "join  # a fifth", "kill",
    "t check $data", "t cluster replace --dry-run $last", "t cluster remove $last",
    "kill  # a replica", "kill  # the majority", "t cluster recover --yes")

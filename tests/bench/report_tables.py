"""Turns the output of the benchmark programs into the generated blocks of the manual."""

import re
import textwrap
from collections.abc import Callable, Iterable, Mapping
from functools import partial
from pathlib import Path

Row = dict[str, str]  # cells by heading; the first is the row's title
Outputs = Mapping[str, str]  # by the name of the run

BENCHMARKS = Path(__file__).resolve().parents[2] / "docs/reference/benchmarks.md"
NOT_MEASURED = "Not measured."
RATE = ("Nodes", "Per second", "Range", "p50, ms", "p99, ms", "CPU, µs")
RELEVANCE = "`ranking=relevance`"
PEER = re.compile("Meilisearch|Lucene|SQLite|RocksDB|LevelDB|LMDB|marisa")
MORE_IS_BETTER = re.compile("Per second|M/s|, in top (5|10)|first,|in their title|MRR")


class ReportError(Exception):
    """A failure, worded as `what failed: cause; remedy`."""


class NotMeasured(Exception):
    """A block needs a run that has no output."""


def title(row: Row) -> str:
    return next(iter(row.values()))


def number(cell: str) -> float:
    return float(cell.replace(",", ""))


def read(outputs: Outputs, run: str, heading: str) -> list[Row]:
    """Returns the rows of the run's table whose first heading is `heading`."""
    if run not in outputs:
        raise NotMeasured
    for paragraph in outputs[run].split("\n\n"):
        lines = [[cell.strip() for cell in line.split("|")[1:-1]]
                 for line in paragraph.splitlines() if line.startswith("|")]
        if lines and lines[0][0] == heading:
            return [dict(zip(lines[0], line)) for line in lines[2:]]
    raise ReportError(f"the run '{run}' printed no table '{heading}'; rebuild and repeat it")


def select(rows: list[Row], titles: dict[str, str]) -> list[Row]:
    """Returns the rows whose titles match each pattern in turn, renamed by its template."""
    selected = []
    for pattern, template in titles.items():
        found = [row | {next(iter(row)): match.expand(template)}
                 for row in rows if (match := re.fullmatch(pattern, title(row)))]
        if not found and not PEER.search(pattern):  # a peer may not be installed
            raise ReportError(f"no row matches '{pattern}'; rebuild and repeat the run")
        selected += found
    return selected


def find(rows: list[Row], pattern: str) -> Row:
    return select(rows, {pattern: r"\g<0>"})[0]


def table(heading: str, rows: list[Row], columns: Iterable[str] = (), align: str = "--:") -> str:
    columns = list(columns) or list(rows[0])[1:]
    lines = [[heading, *columns], ["---", *[align] * len(columns)]]
    lines += [[title(row), *(row.get(column) or "-" for column in columns)] for row in rows]
    return "\n".join(f"| {' | '.join(line)} |" for line in lines)


def transposed(rows: list[Row]) -> list[Row]:
    return [{"": column} | {title(row): row[column] for row in rows}
            for column in list(rows[0])[1:]]


def peers_ahead(ours: Row, rows: list[Row], measures: Iterable[str]) -> str:
    """Returns a paragraph that names the measures in which a peer's row is better than ours."""
    def cost(row: Row, measure: str) -> float:
        return number(row[measure]) * (-1 if MORE_IS_BETTER.search(measure) else 1)

    sentences = []
    for peer in (row for row in rows if PEER.search(title(row))):
        better = [f"*{re.sub(', (%|[mµn]?s|M/s|MiB)$', '', measure)}*" for measure in measures
                  if "-" not in (peer[measure], ours[measure])
                  and cost(peer, measure) < cost(ours, measure)]
        if better:
            sentences.append(f"**{title(peer)} is ahead** in {'; '.join(better)}.")
    return "\n\n" + textwrap.fill(" ".join(sentences), 120, break_on_hyphens=False) \
        if sentences else ""


def comparison(heading: str, rows: list[Row], columns: Iterable[str] = ()) -> str:
    """Returns a table, and where peers are ahead of its first row."""
    columns = list(columns) or list(rows[0])[1:]
    measures = [column for column in columns if column not in ("Nodes", "Range", "Links")]
    return table(heading, rows, columns) + peers_ahead(rows[0], rows, measures)


def size_of(outputs: Outputs, run: str, pattern: str) -> str:
    """Returns the count that a run printed where `pattern` has `#`."""
    match = re.search(pattern.replace("#", r"(\d[\d,]*)"), outputs[run])
    if not match:
        raise ReportError(f"the run '{run}' printed no '{pattern}'; rebuild and repeat it")
    return f"{number(match[1]):,.0f}"


def items_of(outputs: Outputs, run: str, data: str) -> str:
    return f"{size_of(outputs, run, data + ': # items')} {data}"


def phrases_of(outputs: Outputs) -> str:
    return f"{size_of(outputs, 'words', '# phrases')} phrases"


def relevance(data: str, outputs: Outputs) -> str:
    rows = read(outputs, "relevance", f"Relevance: {data}")
    servers = select(transposed(rows), {
        RELEVANCE: RELEVANCE, "`ranking=weight`": r"\g<0>", r"Meilisearch \S+": r"\g<0>",
        "Meilisearch, weight first": "Meilisearch (weight first)"})
    return (table(items_of(outputs, "relevance", data), transposed(servers))
            + peers_ahead(servers[0], servers, [title(row) for row in rows]))


def searched_columns(outputs: Outputs) -> str:
    rows = read(outputs, "relevance", "Columns: packages")[:-1]  # the last has no peer
    servers = select(transposed(rows), {"Trifecta": r"\g<0>", r"Meilisearch \S+": r"\g<0>"})
    return (table("Packages with columns", transposed(servers))
            + peers_ahead(servers[0], servers, [title(row) for row in rows]))


def unrelated(data: str, outputs: Outputs) -> str:
    rows = read(outputs, "relevance", f"Relevance: sample of {data}")
    servers = select(transposed(rows), {
        RELEVANCE: "`tolerance=normal`", "`tolerance=wide`": r"\g<0>",
        r"Meilisearch \S+": r"\g<0>", "Meilisearch, weight first": "Meilisearch (weight first)"})
    return (table(f"300 {data}", transposed(servers))
            + peers_ahead(servers[0], servers, [title(row) for row in rows]))


def languages(outputs: Outputs) -> str:
    rows = select(read(outputs, "relevance", "Language"), {
        "ar": "Arabic", "zh": "Chinese", "de": "German", "ja": "Japanese", "ko": "Korean",
        "ru": "Russian", "th": "Thai"})
    servers = [{"": server} | {f"{title(row)} MRR": row[server].split()[0] for row in rows}
               for server in list(rows[0])[3:]]
    return table("Language", rows) + peers_ahead(servers[0], servers, list(servers[0])[1:])


def typos(outputs: Outputs) -> str:
    return table("Misspellings", read(outputs, "typos", "Misspellings"),
                 ("Searches", "Intended word first, %", "In the top 10, %"))


def keystrokes(run: str, outputs: Outputs) -> str:
    costs = read(outputs, run, "CPU per search")
    blocks = [comparison(f"{row['Items']} {title(row)}, {row['Relaxed, %']}% relaxed",
                         select(costs, {f"{title(row)}: (.*)": r"\1"}),
                         ("Mean, µs", "Costliest 1%, µs", "Empty pages, %"))
              for row in read(outputs, run, "Catalog")]
    ratios = table("Ratio of CPU", read(outputs, run, "Ratio"), ("Measured", "Range"))
    return "\n\n".join([*blocks, ratios])


def repeats(outputs: Outputs) -> str:
    rows = read(outputs, "repeats", "Repeats or synonyms")
    return table(items_of(outputs, "repeats", "titles of prose"), rows,
                 ("With, ms", "Without, ms", "Factor"))


def context(outputs: Outputs) -> str:
    costs = read(outputs, "context", "Search in context")
    blocks = []
    for data in ("cities", "addresses"):
        rows = select(costs, {f"{data}: (.*)": r"\1"})
        ahead = (peers_ahead(find(rows, ours), select(rows, {theirs: r"\g<0>"}), ["CPU, µs"])
                 for ours, theirs in (("`near`", "Meilisearch.*sort"),
                                      ("`facet`", "Meilisearch.*`facets`")))
        blocks.append(table(items_of(outputs, "context", data), rows) + "".join(ahead))
    ratios = table("Ratio", read(outputs, "context", "Ratio"), ("Measured", "Range"))
    return "\n\n".join([*blocks, ratios])


def query_log(outputs: Outputs) -> str:
    heading = "Distinct visitors and queries"
    ratios = table("Rate", read(outputs, "log", "Ratio"), ("Measured", "Range"))
    return ratios + "\n\n" + table(heading, read(outputs, "log", heading))


def towns(outputs: Outputs) -> str:
    heading = "Keystrokes to the top 5"
    rows = read(outputs, "context", heading)
    return table(heading, rows) + peers_ahead(find(rows, "`near`"), rows, list(rows[0])[1:])


def item_rates(data: str, outputs: Outputs) -> list[Row]:
    return select(read(outputs, "items", "Workload"), {
        f"{data}: items, relevance": RELEVANCE, f"{data}: items": "`ranking=weight`",
        f"{data}: (Meilisearch.*)": r"\1"})


def item_search(data: str, outputs: Outputs) -> str:
    rows = item_rates(data, outputs)
    return comparison(items_of(outputs, "items", data), rows, RATE)


def word_search(outputs: Outputs) -> str:
    rows = select(read(outputs, "words", "Workload"), {
        "Search-box query": "64 connections", "Search-box query, (4 connections)": r"\1"})
    return table(phrases_of(outputs), rows, RATE)


def writes(outputs: Outputs) -> str:
    return table("Write", select(read(outputs, "words", "Workload"), {
        "Item write": "New item",
        "Add": "New word", "Increment of one word": "Increment of the same word",
        "Bulk load, phrases": "Phrase in a bulk load"}), RATE)


def item_sizes(data: str, outputs: Outputs) -> list[Row]:
    return [row | {"Memory, MiB": row["After searches, MiB"]}
            for row in select(read(outputs, "items", "Server"), {f"{data}: (.*)": r"\1"})]


def footprint(data: str, outputs: Outputs) -> str:
    return comparison(data.capitalize(), item_sizes(data, outputs),
                      ("Searchable, s", "CPU until indexed, s", "Disk, MiB", "Memory, MiB"))


def more_items(outputs: Outputs) -> str:
    rates, loads = read(outputs, "size", "Workload"), read(outputs, "size", "Comparison")
    rows = []
    for weight in reversed(select(rates, {r"1 × (\S+) places": r"\1"})):
        name = f"1 × {title(weight)} places"
        disk = number(find(loads, f"{name}: disk.*")["Measured"])
        rows.append({"": title(weight),
                     "Search by relevance, CPU µs": find(rates, f"{name}, relevance")["CPU, µs"],
                     "Search by weight, CPU µs": weight["CPU, µs"],
                     "Load, CPU µs per item": find(loads, f"{name}: load CPU.*")["Measured"],
                     "Disk, bytes per item": f"{disk / number(title(weight)):.0f}"})
    return table("Places on one node", rows)


def more_nodes(outputs: Outputs) -> str:
    return "\n\n".join(table(heading, read(outputs, "nodes", heading), ("Measured", "Range"))
                       for heading in ("Ratio", "Round trips"))


def links(outputs: Outputs) -> str:
    rows = [load | {"Warm lookup, µs": lookup["Warm, µs"],
                    "Bytes read per cold lookup": lookup["Cold, first 10,000: bytes read"],
                    "Bytes read per later lookup": lookup["Next 10,000"]}
            for load, lookup in zip(read(outputs, "links", "Load"),
                                    read(outputs, "links", "Lookups"))]
    ahead = peers_ahead(rows[1], rows, list(rows[1])[2:])  # rows[0] has a tenth of the links
    for row in rows:
        row["Load"] += f", {row.pop('Links')}"
    return table("Links loaded", transposed(rows)) + ahead


def item_engine(outputs: Outputs) -> str:
    heading = "Top 10, mean µs"
    return comparison(heading, select(read(outputs, "index", heading), {
        ".*: without the cache": "Trifecta", ".*: ((Lucene|SQLite).*)": r"\1"}))


def word_engine(run: str, noun: str, outputs: Outputs) -> str:
    rows = read(outputs, run, "Engine")
    return comparison(f"{size_of(outputs, run, ': # words')} {noun}", rows, (
        "Bytes per word", "Hit, ns", "Miss, ns", "Completion, µs", "Sorted load, M/s",
        "Random load, M/s", "Scan, M/s"))


def headline(measure: str, ours: str, theirs: str = "") -> Row:
    return {"": measure, "Trifecta": ours, "For comparison": theirs}


def word_headlines() -> list[Row]:
    """Returns figures that the report does not measure, from their tables in the manual."""
    run, phrases = BENCHMARKS.name, "2 million weighted phrases"
    page = {run: BENCHMARKS.read_text(encoding="utf-8")}
    rows = []
    for measure, job in ((f"CPU to load {phrases}", "Load them"),
                         ("CPU of one `add`, `search` or `del`, with the CLI", "One `add`.*")):
        row = find(read(page, run, phrases), job)
        peer = list(row)[-1]
        rows.append(headline(measure, row["CPU time"], f"{peer}: {row[peer]} times as much"))
    exact = find(read(page, run, "Ratio, on 3 and on 48 connections"), "CPU of an exact search")
    ratios = sorted(exact["Words"].split("; "), key=number)
    return [*rows, headline("Three nodes: CPU of a search that reflects every write, relative to "
                            "one that may be stale", " to ".join(ratios))]


def item_headlines(outputs: Outputs) -> list[Row]:
    """Returns our figures for the cities, each beside the peer's best."""
    quality = sorted(transposed(read(outputs, "relevance", "Relevance: cities")),
                     key=lambda row: title(row) != RELEVANCE)
    costs = select(read(outputs, "keystrokes", "CPU per search"), {"cities: (.*)": r"\1"})
    peer = next((title(row) for row in costs if PEER.search(title(row))), "Meilisearch")
    rows = []
    for name, servers, measure, unit in (
            (f"Server CPU per keystroke in {items_of(outputs, 'relevance', 'cities')}", costs,
             "Mean, µs", " µs"),
            ("Misspelled cities that are found in the top 5", quality,
             "Real misspelling, in top 5, %", "%")):
        peers = sorted((row[measure] for row in servers if PEER.search(title(row))), key=number,
                       reverse=bool(MORE_IS_BETTER.search(measure)))
        rows.append(headline(name, servers[0][measure] + unit,
                             f"{peer}: {peers[0]}{unit}" if peers else ""))
    return rows


def search_node_gain(outputs: Outputs) -> Row:
    ratios = read(outputs, "nodes", "Ratio")
    bounded, exact = (
        1 / number(find(ratios, f"Busiest node, 6 search nodes / none: {mode}")["Measured"])
        for mode in ("bounded", "exact"))
    return headline("Estimated gain in capacity from adding six search nodes to three nodes",
                    f"{exact:.1f} times, or {bounded:.1f} with results up to 1 s old")


def headlines(outputs: Outputs) -> str:
    rows = [*word_headlines(), *item_headlines(outputs), search_node_gain(outputs)]
    return table("Measure", rows, align="---")


Block = Callable[[Outputs], str]


def for_each_catalog(block: Callable[[str, Outputs], str]) -> Block:
    return lambda outputs: "\n\n".join(block(data, outputs) for data in ("cities", "packages"))


BLOCKS: dict[str, Block] = {
    "relevance": for_each_catalog(relevance),
    "columns": searched_columns,
    "unrelated": for_each_catalog(unrelated),
    "languages": languages,
    "typos": typos,
    "keystrokes": partial(keystrokes, "keystrokes"),
    "language-keystrokes": partial(keystrokes, "languages"),
    "repeats": repeats,
    "context": context,
    "query-log": query_log,
    "towns": towns,
    "item-search": for_each_catalog(item_search),
    "word-search": word_search,
    "writes": writes,
    "footprint": for_each_catalog(footprint),
    "more-items": more_items,
    "more-nodes": more_nodes,
    "links": links,
    "item-engine": item_engine,
    "word-engine": partial(word_engine, "store", "English words"),
    "url-engine": partial(word_engine, "urls", "URLs"),
    "headlines": headlines,
}

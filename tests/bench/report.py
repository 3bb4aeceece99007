#!/usr/bin/env -S python3 -B
"""Runs the benchmarks of docs/reference/benchmarks.md, saves their output, and prints its tables.

The tables are always made from all saved output. If a run fails, its tables say "Not measured",
the other runs continue, and the exit status is 1.
"""

import argparse
import contextlib
import datetime
import json
import os
import platform
import re
import signal
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

from report_tables import BENCHMARKS, BLOCKS, NOT_MEASURED, NotMeasured, ReportError, Row, table

ROOT = Path(__file__).resolve().parents[2]
PAGES = (BENCHMARKS, ROOT / "docs/internals/performance.md", ROOT / "README.md")
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "trifecta-bench"
RUN_TIMEOUT_SECONDS = 600
# The programs to which each of these flags is passed on.
FORWARDED = {"meilisearch": ("items", "relevance"), "keep": ("items",)}
PEER_PACKAGES = {
    "Lucene": "liblucene4.10-java",
    "SQLite": "libsqlite3-dev",
    "RocksDB": "librocksdb-dev",
    "LevelDB": "libleveldb-dev",
    "LMDB": "liblmdb-dev",
    "marisa-trie": "libmarisa-dev",
}


@dataclass(frozen=True)
class Run:
    """The arguments of `./dev bench`. `{NAME COUNT}` stands for a file of datasets.sh."""

    common: str
    full: str = ""
    quick: str = "--quick"


RUNS = {
    "relevance": Run("relevance"),
    "keystrokes": Run("items --parts keystrokes"),
    "languages": Run("items --parts languages"),
    "repeats": Run("items --parts repeats"),
    "context": Run("items --parts context"),
    "log": Run("items --parts log"),
    "items": Run("items --parts load,http --sets cities,packages"),
    "words": Run("search-box --workloads box,few,add,hot,load,put "
                 "--phrases {phrases 1000000}", "--seconds 0.5 --loads 1"),
    "typos": Run("typos", quick="--every 50"),
    "size": Run("items --parts size"),
    "nodes": Run("scale-out --parts search,replicas,overload,far"),
    "links": Run("links --parts load,growth,rocksdb --memtable 16", "--count 3m", "--count 20k"),
    "index": Run("items --parts engine --sets packages"),
    "store": Run("storage --set words --engines trifecta,lmdb,leveldb,rocksdb,marisa",
                 "--rounds 1 --queries 100k"),
    "urls": Run("storage --set {urls 300000} --engines trifecta,leveldb,marisa",
                "--rounds 1 --queries 100k"),
}


def output_of(*command: str) -> str:
    """Returns the standard output of a short command, or "unknown" if it fails."""
    try:
        return subprocess.run(command, cwd=ROOT, capture_output=True, text=True,
                              check=True).stdout.strip()
    except (OSError, subprocess.CalledProcessError):
        return "unknown"


def field(path: Path, name: str, separator: str) -> str:
    """Returns the value on the first `NAME SEPARATOR VALUE` line of a file, or "unknown"."""
    with contextlib.suppress(OSError):
        for line in path.read_text(encoding="utf-8").splitlines():
            key, _, value = line.partition(separator)
            if key.strip() == name:
                return value.strip().strip('"')
    return "unknown"


def commit() -> str:
    """Names the last commit that changed more than the documentation or this report."""
    sources = ("--", ".", ":!*.md", ":!docs", ":!man", ":!tests/bench/*.py")
    name = f"`{output_of('git', 'log', '-1', '--abbrev=8', '--format=%h', *sources)}`"
    changes = output_of("git", "status", "--porcelain", *sources)
    return f"{name} with uncommitted changes" if changes else name


def package_version(package: str) -> str:
    version = output_of("dpkg-query", "-W", "-f", "${source:Upstream-Version}", package)
    return version.partition("+")[0] or "unknown"


def describe_setup(programs: Path) -> Row:
    """Returns the commit, hardware and software."""
    cpuinfo, cmake = Path("/proc/cpuinfo"), programs.parent / "CMakeCache.txt"
    virtual = "hypervisor" in field(cpuinfo, "flags", ":").split()
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    compiler = output_of(field(cmake, "CMAKE_CXX_COMPILER:FILEPATH", "="), "--version")
    return {
        "Commit": commit(),
        "Date": datetime.date.today().isoformat(),
        "CPU": f"{field(cpuinfo, 'model name', ':')}, {len(os.sched_getaffinity(0))} "
               + ("virtual CPUs" if virtual else "logical CPUs"),
        "Memory": f"{memory:.0f} GiB",
        "File system": output_of("df", "--output=fstype", str(CACHE)).split()[-1],
        "System": f"{field(Path('/etc/os-release'), 'PRETTY_NAME', '=')}, {platform.machine()}, "
                  f"Linux {platform.release().partition('-')[0]}",
        "Compiler": f"{compiler.splitlines()[0]}, "
                    f"`{field(cmake, 'CMAKE_CXX_FLAGS_RELEASE:STRING', '=')}`",
        "Libraries compared": ", ".join(f"{name} {package_version(package)}"
                                        for name, package in PEER_PACKAGES.items()),
    }


def data_file(data_set: str) -> Path:
    """Returns the file of a data set, which is generated on first use."""
    made = subprocess.run([str(ROOT / "tests/bench/datasets.sh"), *data_set.split()],
                          stdout=subprocess.PIPE, text=True, check=False)
    if made.returncode != 0:
        raise ReportError(f"'datasets.sh {data_set}' failed: see the message above")
    return Path(made.stdout.strip())


def stolen_seconds() -> float:
    """Returns the CPU steal time since boot, averaged over the CPUs."""
    ticks = int(Path("/proc/stat").read_text(encoding="ascii").split()[8])
    return ticks / os.sysconf("SC_CLK_TCK") / (os.cpu_count() or 1)


def execute(command: list[str]) -> str:
    """Returns a benchmark's standard output. No process or file of it outlives the call."""
    with tempfile.TemporaryDirectory(prefix="report-", dir=CACHE) as directory:
        try:
            process = subprocess.Popen([*command, "--dir", directory], stdout=subprocess.PIPE,
                                       encoding="utf-8", start_new_session=True)
        except OSError as error:
            raise ReportError(f"cannot run {command[0]}: {error.strerror}; "
                              "build it with './dev build bench'") from error
        with process:
            try:
                output, _ = process.communicate(timeout=RUN_TIMEOUT_SECONDS)
            except subprocess.TimeoutExpired as error:
                raise ReportError(f"{command[0]} timed out after {error.timeout:.0f} s; "
                                  "run it on an idle machine") from error
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)
    if process.returncode != 0:
        raise ReportError(f"{command[0]} exited with status {process.returncode}; "
                          f"its output was:\n{output}")
    return output


def measure(name: str, arguments: argparse.Namespace) -> tuple[str, Row]:
    """Returns the output of a run, and its row in the table of runs."""
    run = RUNS[name]
    line = f"{run.common} {run.quick if arguments.quick else run.full}".strip()
    program, *flags = (str(data_file(data_set)) if data_set else word
                       for data_set, word in re.findall(r"\{(.*?)\}|(\S+)", line))
    for flag, takers in FORWARDED.items():
        if program in takers and (path := getattr(arguments, flag)):
            flags += [f"--{flag}", str(path)]
    begin, stolen = time.monotonic(), stolen_seconds()
    output = execute([str(arguments.programs / f"bench_{program.replace('-', '_')}"), *flags])
    seconds = time.monotonic() - begin
    shown = line.replace("{", "$(tests/bench/datasets.sh ").replace("}", ")")
    return output, {"Run": name, "Command": f"`./dev bench {shown}`", "Time": f"{seconds:.0f} s",
                    "CPU steal": f"{(stolen_seconds() - stolen) / seconds:.1%}"}


def render(saved: Path) -> tuple[dict[str, str], list[str]]:
    """Returns the text of each block, and what is wrong with the saved output."""
    records = {name: json.loads(path.read_text(encoding="utf-8"))
               for name in RUNS if (path := saved / f"{name}.json").exists()}
    if not records:
        raise ReportError(f"cannot make the tables: {saved} has no output; run the benchmarks")
    outputs = {name: (saved / f"{name}.txt").read_text(encoding="utf-8") for name in records}
    blocks, problems = dict.fromkeys(BLOCKS, NOT_MEASURED), []
    for name, block in BLOCKS.items():
        try:
            with contextlib.suppress(NotMeasured):
                blocks[name] = block(outputs)
        except (ReportError, LookupError, ValueError) as error:
            problems.append(f"cannot make the table '{name}': {error}")
    setups = [record["setup"] for record in records.values()]
    values = {item: sorted({setup[item] for setup in setups}) for item in setups[0]}
    if len(values["Commit"]) > 1:
        problems.append("the runs are from different commits; repeat them all")
    blocks["setup"] = table("Item", [{"": item, "Value": " and ".join(value)}
                                     for item, value in values.items()], align="---")
    blocks["runs"] = table("Run", [record["run"] for record in records.values()], align="---")
    return blocks, problems


def fill(page: str, blocks: dict[str, str]) -> str:
    """Returns the page with each block between its markers."""
    for name in re.findall(r"<!-- begin report: (\S+) -->", page):
        before, begin, rest = page.partition(f"<!-- begin report: {name} -->")
        _, end, after = rest.partition(f"<!-- end report: {name} -->")
        if not end or name not in blocks:
            raise ReportError(f"cannot fill the block '{name}': it is unknown or has no end; "
                              "correct its markers")
        page = f"{before}{begin}\n{blocks[name]}\n\n{end}{after}"
    return page


def update_pages(saved: Path) -> None:
    blocks, _ = render(saved)
    for page in PAGES:
        page.write_text(fill(page.read_text(encoding="utf-8"), blocks), encoding="utf-8")


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("programs", type=Path,
                        help="the directory of the bench_* programs; output is saved beside it, "
                             "in report/ or report-quick/")
    parser.add_argument("--meilisearch", type=Path, metavar="FILE",
                        help="the program, if not that in build/meilisearch")
    parser.add_argument("--keep", type=Path, metavar="DIR",
                        help="reuse Meilisearch's databases there, unless their load is measured")
    runs = parser.add_mutually_exclusive_group()
    runs.add_argument("--only", action="append", choices=RUNS, metavar="RUN",
                      help=f"measure only this (repeatable): {', '.join(RUNS)}")
    runs.add_argument("--render", action="store_true", help="measure nothing")
    purpose = parser.add_mutually_exclusive_group()
    purpose.add_argument("--update", action="store_true",
                         help="write the tables to the manual and the README after each run")
    purpose.add_argument("--quick", action="store_true",
                         help="use tiny samples: a smoke test, not a measurement")
    return parser.parse_args()


def report(arguments: argparse.Namespace) -> list[str]:
    """Runs the chosen benchmarks, prints the tables, and returns the problems."""
    saved = arguments.programs.parent / ("report-quick" if arguments.quick else "report")
    chosen = [] if arguments.render else arguments.only or list(RUNS)
    for directory in (CACHE, saved):
        directory.mkdir(parents=True, exist_ok=True)
    for name in chosen:  # so that a failed or interrupted report shows no earlier figures
        (saved / f"{name}.json").unlink(missing_ok=True)
    setup, failures = describe_setup(arguments.programs), []
    for name in chosen:
        try:
            output, run = measure(name, arguments)
        except ReportError as error:
            print(f"report: {error}", file=sys.stderr)
            failures.append(f"the run '{name}' failed; repeat it with --only {name}")
            continue
        (saved / f"{name}.txt").write_text(output, encoding="utf-8")
        (saved / f"{name}.json").write_text(json.dumps({"setup": setup, "run": run}),
                                            encoding="utf-8")
        print(f"report: '{name}' took {run['Time']}", file=sys.stderr)
        if arguments.update:
            update_pages(saved)
    if arguments.update:
        update_pages(saved)
    blocks, problems = render(saved)
    print("\n\n".join(f"## {name}\n\n{text}" for name, text in blocks.items()), flush=True)
    return failures + problems


def main() -> int:
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that execute() cleans up
    try:
        problems = report(parse_arguments())
    except (ReportError, OSError) as error:
        problems = [str(error)]
    except KeyboardInterrupt:
        return 130
    for problem in problems:
        print(f"report: {problem}", file=sys.stderr)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())

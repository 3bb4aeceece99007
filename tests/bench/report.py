#!/usr/bin/env python3
"""Runs the benchmarks of docs/benchmarks.md and prints that page's tables as Markdown.

With --update, each table also replaces the text between its markers on the page. A section that
fails is reported and left as it was, the others still run, and the exit status is 1.
"""

import argparse
import contextlib
import datetime
import os
import platform
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PAGE = ROOT / "docs/benchmarks.md"
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "trifecta-bench"
SETUP = "setup"  # the section that describes the machine, and runs no benchmark
PEER_PACKAGES = {
    "LMDB": "liblmdb-dev",
    "LevelDB": "libleveldb-dev",
    "RocksDB": "librocksdb-dev",
    "SQLite": "libsqlite3-dev",
    "marisa-trie": "libmarisa-dev",
    "Redis": "redis-server",
    "Lucene": "liblucene4.10-java",
    "OpenSSL": "libssl-dev",
}


class ReportError(Exception):
    """A failure, worded as `what failed: cause; remedy`."""


@dataclass(frozen=True)
class Section:
    """One run of a benchmark program, and the region of the page that it fills."""

    name: str
    program: str  # as ./dev bench names it
    data: dict[str, str]  # the arguments of datasets.sh, by the flag that takes the file
    flags: str
    quick_flags: str
    tables: tuple[str, ...]  # the first heading of each table to keep
    seconds: int  # the part of the time limit that earlier sections must leave for this one
    plot: str = ""  # the file beside the page that gets what the program writes to --svg


WORKLOADS = "box,mixed,few,plain,asc,one,add,hot,load"
SECTIONS = (
    Section("search-box", "search-box", {"--phrases": "phrases 3000000"},
            f"--workloads {WORKLOADS} --rounds 7", f"--workloads {WORKLOADS} --quick",
            ("Workload",), 300),
    Section("collections", "collections", {"--phrases": "phrases 1000000"}, "--rounds 7",
            "--quick", ("Workload", "Size or time"), 400),
    Section("items", "items", {"--packages": "packages", "--cities": "cities"}, "--rounds 5",
            "--quick", ("Top 10, mean µs", "Worst query", "Server", "Workload"), 720),
    Section("relevance", "relevance", {"--packages": "packages", "--cities": "cities"}, "",
            "--quick", ("Relevance: cities", "Relevance: packages"), 180),
    Section("tables", "tables", {"--phrases": "phrases 1000000"}, "--rounds 7", "--quick",
            ("Load",), 60),
    Section("ranked", "ranked", {"--phrases": "phrases 1000000"}, "--rounds 3", "--quick",
            ("Mean µs, by prefix length in bytes", "Mistyped prefix", "Index"), 190),
    Section("typos", "typos", {"--counts": "counts", "--misspelt": "misspelt"}, "", "--every 50",
            ("Misspellings",), 10),
    Section("tls", "tls", {}, "--keys 100k --rounds 5", "--keys 20k --rounds 1",
            ("Cost of TLS",), 40),
    Section("words", "storage", {"--set": "words"}, "--rounds 3 --queries 200k --seconds 1",
            "--quick", ("Engine",), 240),
    *(Section(name, "storage", {"--set": name},
              "--engines trifecta,leveldb,marisa --rounds 1 --queries 200k --seconds 1",
              "--engines trifecta,leveldb,marisa --quick", ("Engine",), 180)
      for name in ("paths", "urls")),
    Section("links", "links", {}, "--count 100m --parts load,growth,rocksdb",
            "--count 100k --parts load,rocksdb", ("Load", "Lookups"), 3000),
    Section("scale", "scale", {"--phrases": "phrases"}, "--rounds 3 --keys-max 30m", "--quick",
            ("URLs", "Engine"), 780, plot="scale.svg"),
)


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
    """Names the checked-out commit. Changes to the documentation are not modifications."""
    name = f"`{output_of('git', 'rev-parse', '--short=8', 'HEAD')}`"
    changes = output_of("git", "status", "--porcelain", "--", ".", ":!*.md", ":!docs")
    return f"{name} with uncommitted changes" if changes else name


def package_version(package: str) -> str:
    version = output_of("dpkg-query", "-W", "-f", "${source:Upstream-Version}", package)
    return version.partition("+")[0] or "unknown"


def describe_setup(programs: Path) -> str:
    """Returns the table of the commit, hardware and software."""
    cpuinfo, cmake = Path("/proc/cpuinfo"), programs.parent / "CMakeCache.txt"
    virtual = "hypervisor" in field(cpuinfo, "flags", ":").split()
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    compiler = output_of(field(cmake, "CMAKE_CXX_COMPILER:FILEPATH", "="), "--version")
    rows = {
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
        "Other software": ", ".join(f"{name} {package_version(package)}"
                                    for name, package in PEER_PACKAGES.items()),
    }
    lines = [f"| {name} | {value} |" for name, value in rows.items()]
    return "\n".join(["| Item | Value |", "|---|---|", *lines])


def data_file(data_set: str) -> Path:
    """Returns the file of a data set, which is generated on first use."""
    made = subprocess.run([str(ROOT / "tests/bench/datasets.sh"), *data_set.split()],
                          stdout=subprocess.PIPE, text=True, check=False)
    if made.returncode != 0:
        raise ReportError(f"'datasets.sh {data_set}' failed: see the message above")
    return Path(made.stdout.strip())


def describe_data(data_set: str) -> str:
    lines = data_file(data_set).read_bytes().splitlines()
    mean = sum(len(line.partition(b"\t")[0]) for line in lines) / len(lines)
    return f"`{data_set.split()[0]}` ({len(lines):,} entries, mean length {mean:.1f} bytes)"


def stolen_seconds() -> float:
    """Returns the CPU steal time since boot, averaged over the CPUs."""
    ticks = int(Path("/proc/stat").read_text(encoding="ascii").split()[8])
    return ticks / os.sysconf("SC_CLK_TCK") / (os.cpu_count() or 1)


def run(command: list[str], timeout: float) -> str:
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
                output, _ = process.communicate(timeout=max(timeout, 0))
            except subprocess.TimeoutExpired as error:
                raise ReportError(f"{command[0]} timed out after {error.timeout:.0f} s; "
                                  "raise --time-limit") from error
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)
    if process.returncode != 0:
        raise ReportError(f"{command[0]} exited with status {process.returncode}; "
                          f"its output was:\n{output}")
    return output


def without_targets(rows: list[str]) -> str:
    """Joins the rows of a table, without what only contributors need."""
    cells = [row.split("|") for row in rows]
    kept = [i for i, heading in enumerate(cells[0]) if heading.strip() not in ("Target", "Met")]
    return "\n".join("|".join(row[i] for i in kept) for row in cells)


def find_table(output: str, heading: str) -> str:
    """Returns the Markdown table in `output` whose first heading is `heading`."""
    for paragraph in output.split("\n\n"):
        rows = [line for line in paragraph.splitlines() if line.startswith("|")]
        if rows and rows[0].split("|")[1].strip() == heading:
            return without_targets(rows)
    raise ReportError(f"the benchmark printed no table '{heading}'; rebuild it. "
                      f"Its output was:\n{output}")


def measure(section: Section, programs: Path, quick: bool, timeout: float) -> str:
    """Runs a section, and returns its tables followed by how they were measured."""
    flags = (section.quick_flags if quick else section.flags).split()
    command = [str(programs / f"bench_{section.program.replace('-', '_')}"), *flags]
    shown = ["./dev bench", section.program, *flags]
    for flag, data_set in section.data.items():
        command += [flag, str(data_file(data_set))]
        shown += [flag, f'"$(tests/bench/datasets.sh {data_set})"' if " " in data_set else data_set]
    if section.plot:
        command += ["--svg", str(programs.parent / section.plot)]
    begin, stolen = time.monotonic(), stolen_seconds()
    output = run(command, timeout)
    steal = (stolen_seconds() - stolen) / (time.monotonic() - begin)
    notes = [f"Commit {commit()}; CPU steal {steal:.1%}."]
    if section.data:
        notes.append(f"Data: {', '.join(map(describe_data, section.data.values()))}.")
    if quick:
        notes.append("Smoke test on a sample of the data: not a measurement.")
    tables = [find_table(output, heading) for heading in section.tables]
    if section.plot:
        tables.insert(1, f"![The table's figures by size]({section.plot})")
    return "\n\n".join([*tables, "\n".join(notes), f"```text\n{' '.join(shown)}\n```"])


def with_region(page: Path, name: str, text: str) -> str:
    """Returns the page's content with `text` between the markers of the section `name`."""
    begin, end = f"<!-- begin report: {name} -->\n", f"<!-- end report: {name} -->\n"
    before, _, rest = page.read_text(encoding="utf-8").partition(begin)
    _, found, after = rest.partition(end)
    if not found:
        raise ReportError(f"cannot update {page}: the section '{name}' has no markers; "
                          f"add the lines '{begin.strip()}' and '{end.strip()}'")
    return f"{before}{begin}\n{text}\n\n{end}{after}"


def parse_arguments() -> argparse.Namespace:
    names = [SETUP, *(section.name for section in SECTIONS)]
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("programs", type=Path, help="the directory of the bench_* programs")
    parser.add_argument("--update", action="store_true", help="also write the tables to the page")
    parser.add_argument("--only", action="append", choices=names, metavar="SECTION",
                        help=f"run only this section (repeatable): {', '.join(names)}")
    parser.add_argument("--quick", action="store_true",
                        help="use tiny samples: a smoke test, not a measurement")
    parser.add_argument("--page", type=Path, default=PAGE, metavar="FILE",
                        help="the page that --update rewrites (default: docs/benchmarks.md)")
    parser.add_argument("--time-limit", type=int, default=9000, metavar="SECONDS",
                        help="for all sections together, excluding the generation of data sets "
                             "(default: %(default)s)")
    arguments = parser.parse_args()
    if arguments.quick and arguments.update and arguments.page.resolve() == PAGE:
        parser.error("cannot update docs/benchmarks.md: --quick is not a measurement; "
                     "omit it, or name a copy with --page")
    if arguments.time_limit <= 0:
        parser.error("--time-limit must be positive")
    arguments.only = arguments.only or names
    return arguments


def report(arguments: argparse.Namespace) -> list[str]:
    """Runs the chosen sections, and returns the names of those that failed."""
    failed: list[str] = []

    def fail(name: str, error: Exception) -> None:
        print(f"report: section '{name}' failed: {error}", file=sys.stderr)
        failed.append(name)

    def publish(name: str, text: str) -> None:
        print(f"## {name}\n\n{text}\n", flush=True)
        if arguments.update:
            arguments.page.write_text(with_region(arguments.page, name, text), encoding="utf-8")

    if arguments.update:
        for name in arguments.only:
            with_region(arguments.page, name, "")  # finds missing markers before anything runs
    CACHE.mkdir(parents=True, exist_ok=True)
    pending = []
    for section in SECTIONS:
        if section.name not in arguments.only:
            continue
        try:
            for data_set in section.data.values():
                data_file(data_set)
            pending.append(section)
        except ReportError as error:
            fail(section.name, error)

    if SETUP in arguments.only:
        publish(SETUP, describe_setup(arguments.programs))
    deadline = time.monotonic() + arguments.time_limit
    while pending:
        begin = time.monotonic()
        section, needed = pending[0], sum(section.seconds for section in pending)
        del pending[0]
        # A section may use all the spare time. If there is none, the sections share what is left.
        left = deadline - begin
        timeout = max(left - needed + section.seconds, left * section.seconds / needed)
        try:
            publish(section.name, measure(section, arguments.programs, arguments.quick, timeout))
            if arguments.update and section.plot:
                shutil.copy(arguments.programs.parent / section.plot, arguments.page.parent)
            print(f"report: '{section.name}' took {time.monotonic() - begin:.0f} s",
                  file=sys.stderr)
        except (ReportError, OSError) as error:
            fail(section.name, error)
    return failed


def main() -> int:
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that run() cleans up
    try:
        failed = report(parse_arguments())
    except (ReportError, OSError) as error:
        print(f"report: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    if failed:
        print(f"report: incomplete; repeat with --only {' --only '.join(failed)}", file=sys.stderr)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())

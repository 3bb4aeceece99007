#!/usr/bin/env -S python3 -B
"""Runs random sequences of operations on collections of real nodes, and checks each step.

The programs are those in $TRIFECTA_BIN. See tests/README.md.
"""
import argparse
import contextlib
import os
import shlex
import shutil
import signal
import sys
import tempfile
import time
import traceback
from collections import Counter
from collections.abc import Callable, Collection
from concurrent.futures import ThreadPoolExecutor, as_completed
from pathlib import Path

import busy_catalog
import independence
import invariants
import laws
import parts
import replacements  # noqa: F401 (it registers its operations)
from deployment import Deployment, Failure
from operation import OPERATIONS
from sequence import MODES, Sequence

# By the number of nodes. A cluster waits for leases in most steps, so it gets fewer and shorter
# sequences, and runs more of them at once.
STEPS = {1: 14, 3: 7}
THREADS = {1: 8, 3: 12}
SEEDS_PER_CLUSTER_SEED = 8
SharedRun = independence.Twins | laws.Laws | parts.Parts
SHARED_RUNS: dict[str, Callable[[int, Deployment], SharedRun]] = {
    "twins": independence.Twins, "laws": laws.Laws, "parts": parts.parts_of}


def parse_arguments() -> argparse.Namespace:
    def list_of(known: Collection[str]) -> Callable[[str], list[str]]:
        def parse(text: str) -> list[str]:
            if unknown := set(text.split(",")) - set(known):
                raise argparse.ArgumentTypeError(f"unknown: {', '.join(sorted(unknown))}")
            return text.split(",")
        return parse

    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=int, default=os.environ.get("TRIFECTA_MODEL_SEEDS", 24),
                        help="how many seeds to run (default: $TRIFECTA_MODEL_SEEDS, or 24)")
    parser.add_argument("--first", type=int, default=1, help="the first seed (default: 1)")
    parser.add_argument("--nodes", type=int, choices=list(STEPS),
                        help=f"default: 3 for every {SEEDS_PER_CLUSTER_SEED}th seed, otherwise 1")
    parser.add_argument("--only", type=list_of([*OPERATIONS, *MODES]), default=[], metavar="LIST",
                        help=f"only these operations ({', '.join(OPERATIONS)}), "
                        f"or modes ({', '.join(MODES)})")
    parser.add_argument("--skip", type=list_of([*OPERATIONS, *MODES, *invariants.CHECKS]),
                        default=[], metavar="LIST", help="leave out these operations, modes, "
                        f"or checks ({', '.join(invariants.CHECKS)})")
    parser.add_argument("--no-new-requests", action="store_true",
                        help="use only requests that release 0.5.0 accepts")
    parser.add_argument("--busy", action="store_true",
                        help="instead, count and sort a large catalog while it is reloaded")
    parser.add_argument("--twins", action="store_true",
                        help="instead, compare two collections that differ only in private data")
    parser.add_argument("--laws", action="store_true",
                        help="instead, check that hits, totals, facets and sorts describe one set")
    parser.add_argument("--parts", action="store_true",
                        help="instead, check that each write keeps the parts that it does not name")
    parser.add_argument("--verbose", action="store_true", help="also print the steps that pass")
    arguments = parser.parse_args()
    if "TRIFECTA_BIN" not in os.environ:
        parser.error("set TRIFECTA_BIN to the directory of trifecta and trifectad")
    return arguments


def selected(names: Collection[str], arguments: argparse.Namespace) -> list[str]:
    only = [name for name in names if name in arguments.only] or names
    return [name for name in only if name not in arguments.skip]


def describe(error: BaseException) -> str:
    if isinstance(error, Failure):
        return str(error)
    return f"exception: {error!r}\n{''.join(traceback.format_exception(error))}"


def shorten(line: str) -> str:
    """A response ends with its counts."""
    return line if len(line) <= 300 else f"{line[:150]}...{line[-150:]}"


def report(sequence: Sequence, failure: str | None, arguments: argparse.Namespace) -> None:
    size = sequence.deployment.size
    print(f"seed {sequence.seed}, {size} node{'s' * (size > 1)}:")
    for line in sequence.log:
        print(f"  {line}" if isinstance(line, str) else f"     {line}")
    if failure:
        command = [f"TRIFECTA_BIN={os.environ['TRIFECTA_BIN']}", "python3", "-B", sys.argv[0],
                   f"--first={sequence.seed}", "--seeds=1", f"--nodes={size}"]
        command += [f"--{flag}={','.join(names)}" for flag in ("only", "skip")
                    if (names := getattr(arguments, flag))]
        command += ["--no-new-requests"] * arguments.no_new_requests
        print(f"  FAILED {failure}\n  Repeat: {shlex.join(command)}")
    print(flush=True)


def run_seeds(arguments: argparse.Namespace, directory: Path) -> bool:
    sizes = {seed: arguments.nodes or (1 if seed % SEEDS_PER_CLUSTER_SEED else 3)
             for seed in range(arguments.first, arguments.first + arguments.seeds)}
    operations = [OPERATIONS[name] for name in selected(OPERATIONS, arguments)]
    failures: dict[int, str] = {}
    acknowledged: Counter[str] = Counter()
    started = time.monotonic()
    with contextlib.ExitStack() as stack:
        runs, deployments = {}, []
        for size in sorted(set(sizes.values())):
            pool = ThreadPoolExecutor(THREADS[size])
            deployment = Deployment(Path(os.environ["TRIFECTA_BIN"]).resolve(),
                                    directory / f"{size}-nodes", size)
            stack.callback(deployment.close)
            stack.callback(pool.shutdown, cancel_futures=True)
            deployment.start()
            deployments.append(deployment)
            protocol = 5 if arguments.no_new_requests else deployment.version()[1]
            for seed in (seed for seed in sizes if sizes[seed] == size):
                sequence = Sequence(seed, deployment, operations, selected(MODES, arguments),
                                    protocol)
                runs[pool.submit(sequence.run, STEPS[size])] = sequence
        for run in as_completed(runs):
            sequence = runs[run]
            acknowledged += sequence.acknowledged()
            if error := run.exception():
                failures[sequence.seed] = describe(error)
            if error or arguments.verbose:
                report(sequence, failures.get(sequence.seed), arguments)
        for deployment in deployments:
            for node in range(deployment.size):
                deployment.await_node(node)
    for seed, failure in sorted(failures.items(), key=lambda one: (one[1].split(":")[0], one[0])):
        print(f"seed {seed}: {shorten(failure.splitlines()[0])}")
    print("acknowledged:", ", ".join(f"{name} {acknowledged[name]}" for name in OPERATIONS))
    print(f"{len(sizes) - len(failures)} of {len(sizes)} seeds passed in "
          f"{time.monotonic() - started:.0f} s, with {sum(one.kills for one in deployments)} kills")
    return not failures


def run_busy_seeds(arguments: argparse.Namespace, directory: Path) -> bool:
    """Seeds run in turn, each on nodes of its own, since only large loads cause checkpoints."""
    for seed in range(arguments.first, arguments.first + arguments.seeds):
        size = arguments.nodes or (1 if seed % 2 else 3)
        with contextlib.closing(Deployment(Path(os.environ["TRIFECTA_BIN"]).resolve(),
                                           directory / f"seed{seed}", size,
                                           *busy_catalog.FLAGS)) as deployment:
            deployment.start()
            catalog = busy_catalog.BusyCatalog(seed, deployment)
            try:
                catalog.run(STEPS[size])
            except Failure as failure:
                print(f"seed {seed}:", *catalog.log, f"FAILED {failure}",
                      f"Repeat: --busy --first={seed} --seeds=1 --nodes={size}", sep="\n  ")
                return False
    print(f"{arguments.seeds} seeds passed")
    return True


def run_shared_seeds(arguments: argparse.Namespace, directory: Path) -> bool:
    """The seeds of --twins, --laws or --parts share their nodes, and run at once."""
    size, failures = arguments.nodes or 1, 0
    flag = next(name for name in SHARED_RUNS if getattr(arguments, name))
    # Without a node that has every partition, counts are merged.
    flags, copies = (laws.FLAGS, 1) if arguments.laws else ([], size)
    deployment = Deployment(Path(os.environ["TRIFECTA_BIN"]).resolve(), directory / flag, size,
                            *flags, copies=copies)
    with contextlib.closing(deployment), ThreadPoolExecutor(THREADS[size]) as pool:
        deployment.start()
        runs = [SHARED_RUNS[flag](seed, deployment)
                for seed in range(arguments.first, arguments.first + arguments.seeds)]
        for one, run in [(one, pool.submit(one.run)) for one in runs]:
            if error := run.exception():
                failures += 1
                print(f"seed {one.seed}:", *one.log, f"FAILED {describe(error)}",
                      f"Repeat: --{flag} --first={one.seed} --seeds=1 --nodes={size}", sep="\n  ")
    print(f"{arguments.seeds - failures} of {arguments.seeds} seeds passed, with "
          f"{sum(one.comparisons for one in runs)} comparisons")
    return failures == 0


def main() -> None:
    arguments = parse_arguments()
    invariants.skipped_checks.update(arguments.skip)
    # Unwind on SIGTERM, so that no node outlives the test. A handler, unlike an ignored SIGINT of a
    # background job, is not inherited by the CLI.
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda number, _: sys.exit(128 + number))
    directory = Path(tempfile.mkdtemp(prefix="trifecta-model-"))
    try:
        is_shared = any(getattr(arguments, name) for name in SHARED_RUNS)
        run = run_busy_seeds if arguments.busy else run_shared_seeds if is_shared else run_seeds
        if not run(arguments, directory):
            raise Failure("some seeds have failed")
    except Failure as failure:
        sys.exit(f"FAILED: {failure}; the data directories and logs are in {directory}")
    shutil.rmtree(directory)


if __name__ == "__main__":
    main()

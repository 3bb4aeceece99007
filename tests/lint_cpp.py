#!/usr/bin/env python3
"""Runs clang-tidy on the C++ files given, with the compilation database in build/clang.

Most of clang-tidy's time goes into system headers, so the files of one directory and target are
linted as one translation unit, the way they are built. Findings in other files stay out.
"""
import concurrent.futures
import dataclasses
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys

BUILD = pathlib.Path("build/clang")
TESTS = pathlib.Path("tests").absolute()
# Every assertion doubles the paths of a test, so the analyzer always spends its whole budget there.
TEST_FLAGS = ["-Xclang", "-analyzer-config", "-Xclang", "max-nodes=20000"]


@dataclasses.dataclass
class Unit:
    flags: list[str]
    files: list[pathlib.Path] = dataclasses.field(default_factory=list)


def read_commands() -> dict[pathlib.Path, tuple[str, list[str]]]:
    """The target and compiler flags of each source file."""
    commands: dict[pathlib.Path, tuple[str, list[str]]] = {}
    for entry in json.loads((BUILD / "compile_commands.json").read_text()):
        words = shlex.split(entry["command"])
        output = words.index("-o")
        target = words[output + 1].partition(".dir/")[0]
        commands.setdefault(pathlib.Path(entry["file"]), (target, words[1:output]))
    return commands


def group(files: list[pathlib.Path]) -> list[Unit]:
    commands = read_commands()
    units: dict[tuple[pathlib.Path, str], Unit] = {}
    for file in files:
        # A header, or a source of another preset, borrows the command of its nearest neighbor.
        nearest = max(commands, key=lambda other: len(os.path.commonprefix([file, other])))
        target, flags = commands.get(file, commands[nearest])
        if file.suffix == ".cc" and file not in commands:
            target = file.name
        units.setdefault((file.parent, target), Unit(flags)).files.append(file)
    return sorted(units.values(), key=lambda unit: -len(unit.files))


def lint(number: int, unit: Unit) -> bool:
    # The static analyzer follows included sources only from a file with this name.
    source = BUILD / f"UnifiedSource{os.getpid()}-{number}.cc"
    source.write_text("".join(f'#include "{file}"  // NOLINT\n' for file in unit.files))
    shown = "|".join(re.escape(str(file)) for file in unit.files)
    flags = unit.flags + (TEST_FLAGS if unit.files[0].is_relative_to(TESTS) else [])
    result = subprocess.run(
        ["clang-tidy", "--quiet", f"--header-filter=^({shown})$", source, "--", *flags],
        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    source.unlink()
    print(re.sub(r"(?m)^\d+ warnings? generated\.\n", "", result.stdout), end="", flush=True)
    return result.returncode == 0


def main() -> int:
    units = group([pathlib.Path(name).absolute() for name in sys.argv[1:]])
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        passed = list(pool.map(lint, range(len(units)), units))
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())

"""Runs the examples of a manual page in one shell, by the rules of tests/manual_test.sh."""

import re
import shlex
from pathlib import Path

from support import REPOSITORY, run


def run_page(page: str, directory: Path) -> None:
    """`directory` stands for the root of the repository, and gets the files that examples make."""
    directory.mkdir()
    (directory / "daemon").symlink_to(REPOSITORY / "daemon")
    text = (REPOSITORY / page).read_text()
    blocks = re.findall(r"^```(sh|console)\n(.*?)^```$", text, re.MULTILINE | re.DOTALL)
    assert blocks, f"{page} has no examples"
    script = [f"cd {shlex.quote(str(directory))}", "set -eux -o pipefail"]
    for kind, block in blocks:
        if kind == "sh":
            script.append(block)
            continue
        for example in re.split(r"^\$ ", block, flags=re.MULTILINE)[1:]:
            command, expected = example.split("\n", 1)
            script += [f"actual=$({command})",
                       f'diff <(printf %s {shlex.quote(expected)}) - <<<"$actual"']
    run("bash", "-c", "\n".join(script), timeout=1800)

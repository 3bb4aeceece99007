"""Paths, commands and bounded waits shared by the checks."""

import subprocess
import time
from pathlib import Path
from typing import Callable

CHECKS = Path(__file__).resolve().parent
REPOSITORY = CHECKS.parents[1]


def run(*command: str | Path, stdin: str = "", timeout: float = 600) -> str:
    """Returns the command's standard output, or fails with all of its output."""
    done = subprocess.run(command, input=stdin, capture_output=True, text=True, timeout=timeout)
    if done.returncode != 0:
        raise AssertionError(f"{' '.join(map(str, command))}: exit status {done.returncode}\n"
                             f"{done.stdout}{done.stderr}")
    return done.stdout


def refusal(*command: str | Path) -> str:
    """Returns the output of a command that must fail."""
    done = subprocess.run(command, input="", capture_output=True, text=True, timeout=600)
    if done.returncode == 0:
        raise AssertionError(f"{' '.join(map(str, command))} succeeded:\n{done.stdout}")
    return done.stdout + done.stderr


def succeeds(*command: str | Path) -> bool:
    return subprocess.run(command, input=b"", capture_output=True, timeout=600).returncode == 0


def wait_until(what: str, condition: Callable[[], object], timeout: float = 180) -> None:
    deadline = time.monotonic() + timeout
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {timeout} s until {what}")
        time.sleep(0.3)

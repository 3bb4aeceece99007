"""Runs a command of the built image as PID 1, in its file system and in its own namespaces.

The state is in a directory, so that other processes can enter or stop the container. There are no
cgroups and no seccomp filter.
"""

import contextlib
import json
import os
import shlex
import signal
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from support import REPOSITORY, wait_until

IMAGE = REPOSITORY / "build/image"


def image_config() -> Any:
    return json.loads((IMAGE / "config.json").read_text())["Docker"]["config"]


@dataclass
class Mount:
    source: Path
    target: str
    read_only: bool = False


@dataclass
class Spec:
    command: list[str]
    environment: dict[str, str]  # in addition to the image's
    hostname: str
    address: str  # from Network.attach
    user: str  # UID:GID
    mounts: list[Mount]
    read_only: bool
    groups: str = ""


class Container:
    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.log = directory / "log"
        self._root = directory / "root"
        self._status = directory / "status"
        self._pid = directory / "pid"
        self._enter = directory / "enter.json"

    def start(self, spec: Spec) -> None:
        self._root.mkdir(parents=True, exist_ok=True)
        self._status.unlink(missing_ok=True)
        self._pid.unlink(missing_ok=True)
        enter = ["setpriv", "--no-new-privs", "chroot", f"--userspec={spec.user}",
                 f"--groups={spec.groups}", str(self._root), "/usr/bin/env", "-i",
                 *image_config()["Env"], f"HOSTNAME={spec.hostname}",
                 *(f"{name}={value}" for name, value in spec.environment.items())]
        self._enter.write_text(json.dumps(enter))
        # /proc is still that of the caller, so it gives the PID that the caller sees.
        script = (f"read -r pid _ </proc/self/stat\n{self._setup(spec)}\n"
                  f"echo $pid >{shlex.quote(str(self._pid))}\n"
                  f"exec {shlex.join(enter + spec.command)}")
        isolated = ["nsenter", f"--net=/run/netns/{spec.address}", "unshare", "--mount", "--pid",
                    "--uts", "--fork", "--kill-child", "sh", "-ec", script]
        with self.log.open("a") as log:
            subprocess.run(["setsid", "--fork", "sh", "-c", '"$@"; echo $? >"$0"', self._status,
                            *isolated], stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                           check=True)
        wait_until("the container starts",
                   lambda: _number_in(self._pid) or self.status() is not None)

    def _setup(self, spec: Spec) -> str:
        root = str(self._root)
        steps = [["hostname", spec.hostname],
                 ["mount", "-t", "tmpfs", "tmpfs", root],
                 ["mkdir", f"{root}/upper", f"{root}/work"],
                 ["mount", "-t", "overlay", "overlay", root, "-o",
                  f"lowerdir={IMAGE}/root,upperdir={root}/upper,workdir={root}/work"],
                 ["mkdir", "-p", f"{root}/proc"],
                 ["mount", "-t", "proc", "proc", f"{root}/proc"]]
        devices = [Mount(Path(path), path) for path in ("/dev/null", "/dev/urandom")]
        for mount in [*devices, Mount(Path("/etc/resolv.conf"), "/etc/resolv.conf"), *spec.mounts]:
            target = root + mount.target
            steps += [["mkdir", "-p", target] if mount.source.is_dir()
                      else ["install", "-D", "/dev/null", target],
                      ["mount", "-o", "bind,ro" if mount.read_only else "bind",
                       str(mount.source), target]]
        if spec.read_only:
            steps.append(["mount", "-o", "remount,bind,ro", root])
        return "\n".join(map(shlex.join, steps))

    def status(self) -> int | None:
        """The exit status, or None while the container runs."""
        return _number_in(self._status)

    def inside(self, command: list[str]) -> list[str]:
        """A command line that runs `command` in the container, as its user."""
        return ["nsenter", f"--target={_number_in(self._pid)}", "--mount", "--net", "--pid",
                "--uts", *json.loads(self._enter.read_text()), *command]

    def stop(self, grace: float) -> None:
        for how, patience in (signal.SIGTERM, grace), (signal.SIGKILL, 30):
            pid = _number_in(self._pid)
            if pid is None or self.status() is not None:
                return
            with contextlib.suppress(ProcessLookupError, TimeoutError):
                os.kill(pid, how)
                wait_until("the container exits", lambda: self.status() is not None, patience)


def _number_in(path: Path) -> int | None:
    text = path.read_text() if path.exists() else ""
    return int(text) if text else None

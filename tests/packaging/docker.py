"""A stand-in for the `docker` commands of the manual. It rejects options that it does not know.

buildah builds, the real Compose parses compose.yaml, and container.py runs the containers.
CHECK_DIRECTORY holds the state.
"""

import argparse
import json
import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path
from typing import Any

from container import IMAGE, Container, Mount, Spec, image_config
from network import Network
from support import CHECKS, REPOSITORY, run, succeeds, wait_until

STATE = Path(os.environ["CHECK_DIRECTORY"])
NETWORK = Network(STATE / "network")


def container(name: str) -> Container:
    return Container(STATE / "containers" / name)


def publish_names() -> None:
    NETWORK.publish([(path.parent.name, path.read_text())
                     for path in STATE.glob("containers/*/address")])


def mount(volume: str) -> Mount:
    source, target, *options = volume.split(":")
    if source.startswith("/"):
        return Mount(Path(source), target, options == ["ro"])
    directory = STATE / "volumes" / source
    if not directory.exists():  # a new volume takes the owner and mode of its mount point
        directory.parent.mkdir(exist_ok=True)
        run("cp", "-a", f"{IMAGE}/root{target}", directory)
    return Mount(directory, target)


def start(name: str, arguments: list[str], environment: dict[str, str], volumes: list[str],
          ports: list[str], read_only: bool) -> None:
    config, address, new = image_config(), NETWORK.attach(), container(name)
    new.directory.mkdir(parents=True, exist_ok=True)
    (new.directory / "address").write_text(address)
    publish_names()
    for port in ports:
        host, outer, inner = port.split(":")
        proxy = subprocess.Popen(
            ["socat", f"TCP-LISTEN:{outer},bind={host},fork,reuseaddr", f"TCP:{address}:{inner}"],
            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        (new.directory / f"proxy-{proxy.pid}").touch()
    new.start(Spec(config["Entrypoint"] + arguments, environment, os.urandom(6).hex(), address,
                   config["User"], list(map(mount, volumes)), read_only))


def stop(name: str, grace: float = 10) -> None:
    old = container(name)
    old.stop(grace)
    for proxy in old.directory.glob("proxy-*"):
        os.kill(int(proxy.name.split("-")[1]), signal.SIGTERM)
        proxy.unlink()
    if (address := old.directory / "address").exists():
        NETWORK.detach(address.read_text())
        address.unlink()
        publish_names()


def execute(name: str, command: list[str]) -> None:
    os.execvp("nsenter", container(name).inside(command))


def compose(file: str, action: list[str]) -> None:
    project = json.loads(run("docker-compose", "-f", file, "config", "--format", "json"))
    services: dict[str, Any] = project["services"]
    match action:
        case ["up", "--wait"]:
            for name, service in services.items():
                if (container(name).directory / "address").exists():
                    continue
                start(name, service["command"] or [], service["environment"],
                      [f"{one['source']}:{one['target']}" for one in service["volumes"]],
                      [f"{one['host_ip']}:{one['published']}:{one['target']}"
                       for one in service["ports"]], service["read_only"])
            check = image_config()["Healthcheck"]["Test"][1:]
            for name in services:
                wait_until(f"{name} is healthy", lambda: succeeds(*container(name).inside(check)))
        case ["exec", name, *command]:
            execute(name, command)
        case ["stop", name]:
            stop(name)
        case ["down"] | ["down", "--volumes"]:
            for name in services:
                stop(name)
            for volume in project["volumes"] if "--volumes" in action else []:
                shutil.rmtree(STATE / "volumes" / volume)
        case _:
            sys.exit(f"docker stand-in: unknown Compose command {action}")


def run_detached(arguments: list[str]) -> None:
    parser = argparse.ArgumentParser(prog="docker run")
    parser.add_argument("-d", action="store_true", required=True)
    parser.add_argument("--name", required=True)
    parser.add_argument("--read-only", action="store_true")
    for option in "-e", "-v", "-p":
        parser.add_argument(option, action="append", default=[])
    parser.add_argument("image", choices=["trifecta"])
    parser.add_argument("arguments", nargs=argparse.REMAINDER)
    given = parser.parse_args(arguments)
    if container(given.name).directory.exists():
        sys.exit(f"docker stand-in: the name {given.name} is in use")
    start(given.name, given.arguments, dict(pair.split("=", 1) for pair in given.e), given.v,
          given.p, given.read_only)


def main() -> None:
    match sys.argv[1:]:
        case ["build", *arguments]:
            os.chdir(REPOSITORY)
            run(CHECKS / "build_image.sh", *arguments)
        case ["run", *arguments]:
            run_detached(arguments)
        case ["exec", "-i", name, *command] | ["exec", name, *command]:
            execute(name, command)
        case ["stop", name]:
            stop(name)
        case ["rm", name] if container(name).status() is not None:
            stop(name)
            shutil.rmtree(container(name).directory)
        case ["compose", "-f", file, *action]:
            compose(file, action)
        case ["compose", *action]:
            compose(os.environ["COMPOSE_FILE"], action)
        case unknown:
            sys.exit(f"docker stand-in: cannot run {unknown}")


if __name__ == "__main__":
    main()

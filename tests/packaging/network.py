"""A bridge with one network namespace per container or pod, and a DNS server.

The state is in a directory, so that several processes can share it. `create` must run in private
network and mount namespaces.
"""

import os
import signal
from pathlib import Path

from support import run

GATEWAY = "10.88.0.1"


class Network:
    def __init__(self, directory: Path) -> None:
        self.resolv_conf = directory / "resolv.conf"
        self._hosts = directory / "hosts"
        self._leases = directory / "leases"
        self._dns_pid = directory / "dnsmasq.pid"

    def create(self, resolver_options: str = "") -> None:
        self._leases.mkdir(parents=True)
        os.makedirs("/run/netns", exist_ok=True)
        run("mount", "-t", "tmpfs", "tmpfs", "/run/netns")
        run("ip", "-batch", "-", stdin="link set lo up\n"
            "link add bridge0 address 02:00:00:00:00:01 type bridge\n"
            f"address add {GATEWAY}/16 dev bridge0\nlink set bridge0 up\n")
        self._hosts.touch()
        run("dnsmasq", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--address=/#/",
            "--user=root", "--bind-interfaces", f"--listen-address={GATEWAY}",
            f"--addn-hosts={self._hosts}", f"--pid-file={self._dns_pid}")
        self.resolv_conf.write_text(f"nameserver {GATEWAY}\n{resolver_options}")
        self.resolv_conf.chmod(0o644)
        run("mount", "--bind", self.resolv_conf, "/etc/resolv.conf")

    def attach(self) -> str:
        """Makes a namespace that is named after its address, which has never been used."""
        number = 1
        while True:
            number += 1
            address = f"10.88.{number // 250}.{number % 250 + 1}"
            try:
                (self._leases / address).touch(exist_ok=False)
                break
            except FileExistsError:
                continue
        run("ip", "netns", "add", address)
        run("ip", "link", "add", f"v{address}", "up", "master", "bridge0", "type", "veth",
            "peer", "name", "eth0", "netns", address)
        run("ip", "-netns", address, "-batch", "-",
            stdin=f"link set lo up\naddress add {address}/16 dev eth0\nlink set eth0 up\n")
        return address

    def detach(self, address: str) -> None:
        run("ip", "link", "delete", f"v{address}")
        run("ip", "netns", "delete", address)

    def publish(self, records: list[tuple[str, str]]) -> None:
        """Replaces all DNS records with these pairs of name and address."""
        text = "".join(f"{address} {name}\n" for name, address in sorted(records))
        if text != self._hosts.read_text():
            self._hosts.with_suffix(".new").write_text(text)
            self._hosts.with_suffix(".new").rename(self._hosts)
            os.kill(int(self._dns_pid.read_text()), signal.SIGHUP)

"""Upgrades a cluster that has a token, one node at a time, and records all bytes between its nodes.

Once the protocol has switched, neither a token nor a word may appear in them: not after a restart,
a rotation of the token, or the join of a node.
"""
import contextlib
import json
import secrets
import select
import signal
import socket
import socketserver
import threading

from cluster import Node, Programs, main, require, temporary_cluster, wait_until

JSON = {"Content-Type": "application/json"}


class Tap(socketserver.ThreadingTCPServer):
    """The address that a node advertises. It passes connections on, and records them."""

    daemon_threads = True

    def __init__(self, node: Node) -> None:
        super().__init__(("127.0.0.1", 0), Relay)
        self.node = node
        self.address = f"127.0.0.1:{self.server_address[1]}"
        self.pieces: list[bytes] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()


class Relay(socketserver.BaseRequestHandler):
    server: Tap

    def handle(self) -> None:
        with (contextlib.suppress(OSError),
              socket.create_connection(("127.0.0.1", self.server.node.port)) as node):
            other = {node: self.request, self.request: node}
            while True:
                source = select.select(list(other), [], [])[0][0]
                if not (piece := source.recv(1 << 16)):
                    return
                self.server.pieces.append(piece)
                other[source].sendall(piece)


def take_traffic(taps: list[Tap]) -> bytes:
    pieces = []
    for tap in taps:
        pieces += [tap.pieces.pop(0) for _ in range(len(tap.pieces))]
    return b"".join(pieces)


def write_through_each(nodes: list[Node], word: str) -> None:
    for node in nodes:
        node.send("POST", "/api/v1/words", json.dumps({"word": f"{word}-{node.name}"}), JSON)
    found = json.loads(nodes[0].send("GET", f"/search?q={word}&consistency=all"))["results"]
    require(len(found) == len(nodes), f"the nodes have only {found}")


def token_upgrade(old: Programs, new: Programs) -> None:
    first, second = secrets.token_hex(32), secrets.token_hex(32)
    with temporary_cluster(4) as cluster, contextlib.ExitStack() as stack:
        taps = [stack.enter_context(Tap(node)) for node in cluster.nodes]
        file = cluster.directory / "token"
        file.touch(0o600)
        file.write_text(first)
        for node, tap in zip(cluster.nodes, taps):
            stack.callback(tap.shutdown)
            node.flags = ["--token-file", str(file), "--advertise", tap.address,
                          "--seeds", taps[0].address]
            node.headers = {"Authorization": f"Bearer {first}"}
        late = cluster.nodes.pop()
        stack.callback(late.close)
        cluster.start(old)
        cluster.wait_until_healthy()
        for node in cluster.nodes:
            write_through_each(cluster.nodes, f"before-{node.name}")
            node.restart(new)
            cluster.wait_until_healthy()
        cluster.wait_until_switched()
        require(first.encode() in take_traffic(taps), "the recording has missed the clear text")

        write_through_each(cluster.nodes, "private-switched")
        cluster.nodes[0].restart(new)
        cluster.wait_until_healthy()
        for step, tokens in enumerate([(first, second), (second, first), (second,)]):
            file.write_text("\n".join(tokens))
            for node in cluster.nodes:
                reloads = node.log.read_text().count("reloaded")
                node.send_signal(signal.SIGHUP)
                wait_until(lambda: node.log.read_text().count("reloaded") > reloads,
                           f"{node.name} has reloaded its tokens")
                node.headers = late.headers = {"Authorization": f"Bearer {tokens[0]}"}
                write_through_each(cluster.nodes, f"private-{step}-{node.name}")
        late.start(new)
        cluster.nodes.append(late)
        cluster.wait_until_healthy()
        write_through_each(cluster.nodes, "private-joined")
        traffic = take_traffic(taps)
        for secret in first, second, "private-":
            require(secret.encode() not in traffic, f"{secret} has passed in clear")
        print(f"no token and no word is in the {len(traffic)} bytes since the switch")


if __name__ == "__main__":
    main(token_upgrade)

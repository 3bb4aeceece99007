"""A proxy in front of the CLI, so that a test can act between two of its requests."""
import contextlib
import http.server
import socketserver
import threading
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass

HOP_HEADERS = ("connection", "content-length", "transfer-encoding", "keep-alive", "expect")


@dataclass(frozen=True)
class Reply:
    status: int  # 0: the connection has failed
    headers: Mapping[str, str]
    body: bytes

    def __str__(self) -> str:
        return f"{self.status} {self.body.decode(errors='replace').strip()[:400]}"


def end_to_end(headers: Mapping[str, str]) -> dict[str, str]:
    return {name: value for name, value in headers.items() if name.lower() not in HOP_HEADERS}


@contextlib.contextmanager
def relay_to(exchange: Callable[[str, str, bytes, Mapping[str, str]], Reply]) -> Iterator[str]:
    """Yields its address. It ends once all requests have, and raises what `exchange` raised."""
    errors: list[Exception] = []

    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True

        def forward(self) -> None:
            assert "Transfer-Encoding" not in self.headers
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            try:
                reply = exchange(self.command, self.path, body, end_to_end(dict(self.headers)))
            except Exception as error:
                errors.append(error)
                reply = Reply(400, {}, b"")
            if reply.status == 0:
                self.close_connection = True
                return
            self.send_response_only(reply.status)
            for name, value in end_to_end(reply.headers).items():
                self.send_header(name, value)
            self.send_header("Content-Length", str(len(reply.body)))
            self.end_headers()
            self.wfile.write(reply.body)

        def handle(self) -> None:
            with contextlib.suppress(ConnectionError):  # the CLI resets when it is interrupted
                super().handle()

        do_GET = do_PUT = do_POST = do_PATCH = do_DELETE = forward

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,)).start()
        try:
            yield f"127.0.0.1:{server.server_address[1]}"
        finally:
            server.shutdown()
    if errors:
        raise errors[0]

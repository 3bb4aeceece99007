"""A real trifectad at 127.0.0.1:8000 and the tool, for the tests of ./dev clients.

They run in a network namespace of their own (tests/clients/run.sh), where every port is free and
nothing but loopback exists; so configurations are tested as the manual has them.
"""
import os
import re
import shutil
import socket
import subprocess
import tempfile
import time
import unittest

SOURCE = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
BIN = os.environ.get("TRIFECTA_BIN", SOURCE + "/build/release/bin")
PATIENCE_SECONDS = 30


def wait_for(port, process=None):
    """Waits until somebody listens there."""
    end = time.monotonic() + PATIENCE_SECONDS
    while time.monotonic() < end:
        if process is not None and process.poll() is not None:
            break
        try:
            socket.create_connection(("127.0.0.1", port), 1).close()
            return
        except OSError:
            time.sleep(0.02)
    raise RuntimeError(f"nobody listens at port {port}")


def section(page, title):
    """The text of a man page from a heading to the next one."""
    with open(f"{SOURCE}/man/{page}", encoding="utf-8") as file:
        text = file.read()
    found = re.search(rf"^\.S[hs] {title}\n(.*?)(?=^\.S[hs] )", text, re.M | re.S)
    assert found, f"{page} has no section {title}"
    return found.group(1)


def literals(text):
    """The literal blocks of a piece of a man page, as its reader sees them."""
    blocks = re.findall(r"^\.Bd -literal.*?\n(.*?)^\.Ed$", text, re.M | re.S)
    return [re.sub(r"^\\&", "", block, flags=re.M).replace("\\e", "\\") for block in blocks]


class World(unittest.TestCase):
    """A test with a folder, where it runs, and a node without words."""

    settings = ""

    def setUp(self):
        self.folder = tempfile.mkdtemp(prefix="trifecta-clients-")
        self.addCleanup(shutil.rmtree, self.folder, ignore_errors=True)
        # Programs that give up root have to reach it.
        os.chmod(self.folder, 0o755)
        self.environment = {
            "PATH": f"{BIN}:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
            "HOME": self.folder,
            "LANG": "C.UTF-8",
            "TRIFECTA_CONFIG": "/dev/null",
        }
        self.configure()
        self.node = self.start(["trifectad", "--config", "trifectad.toml", "--data-dir", "data"], 8000)
        self.run_ok("trifecta ping --wait 30s")

    def configure(self):
        self.write("trifectad.toml", self.settings)

    def path(self, name):
        return f"{self.folder}/{name}"

    def write(self, name, text):
        with open(self.path(name), "wb") as file:
            file.write(text if isinstance(text, bytes) else text.encode())
        return self.path(name)

    def start(self, command, port=None, **options):
        """Starts a program that runs until the end of the test, and waits for its port."""
        log = open(self.path(os.path.basename(command[0]) + ".log"), "wb")
        self.addCleanup(log.close)
        process = subprocess.Popen(command, cwd=self.folder, env=self.environment, stdout=log,
                                   stderr=log, stdin=subprocess.DEVNULL, **options)

        def stop():
            process.terminate()
            try:
                process.wait(PATIENCE_SECONDS)
            except subprocess.TimeoutExpired:
                process.kill()
                process.wait()

        self.addCleanup(stop)
        if port is not None:
            try:
                wait_for(port, process)
            except RuntimeError as error:
                with open(log.name, errors="replace") as said:
                    raise RuntimeError(f"{command[0]}: {error}\n{said.read()}") from None
        return process

    def start_postgresql(self):
        """psql then connects as its administrator. Connections over TCP need a password."""
        folder = self.path("postgres")
        os.mkdir(folder)
        shutil.chown(folder, "postgres")
        programs = subprocess.run(["pg_config", "--bindir"], capture_output=True, text=True,
                                  check=True).stdout.strip()
        as_postgres = ["runuser", "-u", "postgres", "--", programs + "/"]
        subprocess.run(as_postgres[:-1] + [programs + "/initdb", "-E", "UTF8", "--no-sync",
                                           "--auth-host", "scram-sha-256", folder],
                       check=True, capture_output=True, cwd="/", env=self.environment)
        self.start(as_postgres[:-1] + [programs + "/postgres", "-D", folder, "-k", folder], 5432)
        self.environment |= {"PGHOST": folder, "PGUSER": "postgres"}
        self.run_ok("until pg_isready -q; do sleep 0.1; done")

    def run_line(self, line):
        """Runs a line as a shell does: status, output, and what came on standard error."""
        result = subprocess.run(["bash", "-o", "pipefail", "-c", line], cwd=self.folder,
                                env=self.environment, capture_output=True, check=False,
                                stdin=subprocess.DEVNULL)
        return result.returncode, result.stdout, result.stderr.decode(errors="replace")

    def run_ok(self, line):
        status, output, error = self.run_line(line)
        self.assertEqual(status, 0, f"{line}\n{error}")
        return output.decode(errors="replace")

    def words(self):
        return set(self.run_line("trifecta dump -0")[1].decode().split("\0")) - {""}

    def load(self, path):
        """Loads a file by its name alone, and where that is refused, by the command that the refusal gives:
        what the last one said."""
        producer, command = None, f"trifecta load {path}"
        for _ in range(4):
            status, _, error = self.run_line(command)
            offered = re.search(r"(?:^  |load it with: )(.*) \| trifecta load -$", error, re.M)
            flags = re.search(r"^  (?:\.\.\. \| )?trifecta load (.*) \S+$", error, re.M)
            if status == 2 and flags:
                options = flags[1] + " "
                command = f"{producer} | trifecta load {options}-" if producer else f"trifecta load {options}{path}"
                continue
            if status != 2 or not offered:
                return error
            producer = offered[1].replace("...", producer or "...", 1)
            command = producer + " | trifecta load -"
        self.fail(f"{path} is refused again and again: {error}")

    def empty(self):
        self.run_ok("trifecta load --replace --yes /dev/null")

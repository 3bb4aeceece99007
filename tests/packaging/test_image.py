"""Tests of the image and compose.yaml. `./dev image` builds the image and runs them."""

import os
import shutil
import unittest

from container import IMAGE, Container, image_config
from manual import run_page
from network import Network
from support import CHECKS, REPOSITORY, refusal, run, succeeds, wait_until

STATE = IMAGE / "check"
TOKEN = "/var/lib/trifecta/data/token"
WORDS = "".join(f"word{number:04}\n" for number in range(3000))


def setUpModule():
    shutil.rmtree(STATE, ignore_errors=True)
    Network(STATE / "network").create()
    os.environ["CHECK_DIRECTORY"] = str(STATE)
    os.environ["PATH"] = f"{CHECKS}/bin:{os.environ['PATH']}"


def health_check(name):
    return "docker", "exec", name, *image_config()["Healthcheck"]["Test"][1:]


class ImageTest(unittest.TestCase):
    def start(self, name, *options):
        run("docker", "run", "-d", "--name", name, "--read-only",
            "-v", f"{name}:/var/lib/trifecta", "-e", f"TRIFECTA_TOKEN_FILE={TOKEN}",
            *options, "trifecta")
        self.addCleanup(run, "docker", "stop", name)
        return Container(STATE / "containers" / name)

    def await_health(self, name):
        wait_until(f"{name} is healthy", lambda: succeeds(*health_check(name)), 60)

    def test_a_word_outlives_its_container_which_is_not_root_and_stops_cleanly(self):
        self.assertIn("/var/lib/trifecta", image_config()["Volumes"])
        node = self.start("one")
        self.await_health("one")
        self.assertRegex(run("docker", "exec", "one", "cat", "/proc/1/status"),
                         r"(?s)Name:\ttrifectad.*Uid:\t10001")
        run("docker", "exec", "one", "trifecta", "add", "trial")
        run("docker", "stop", "one")
        self.assertEqual(node.status(), 0)
        run("docker", "rm", "one")
        self.start("one")
        self.await_health("one")
        self.assertEqual(run("docker", "exec", "one", "trifecta", "search", "tri"), "trial\n")

    def test_a_lone_node_requires_the_token_that_it_has_created(self):
        self.start("lone")
        self.await_health("lone")
        self.assertIn("401", refusal("curl", "-fsS", "http://lone:8000/api/v1/export"))

    def test_a_node_with_seeds_creates_no_token_and_does_not_start_without_one(self):
        node = self.start("member", "-e", "TRIFECTAD_SEEDS=127.0.0.1:9")
        wait_until("the container exits", node.status)
        self.assertEqual(node.status(), 78)
        self.assertIn("TRIFECTAD_ALLOW_ANONYMOUS", node.log.read_text())

    def test_the_health_check_fails_while_a_node_waits_for_its_seed(self):
        self.start("waiting", "-e", "TRIFECTAD_SEEDS=127.0.0.1:9",
                   "-e", "TRIFECTAD_ALLOW_ANONYMOUS=true")
        wait_until("the node responds", lambda: succeeds(*health_check("waiting"), "live"))
        self.assertIn("503", refusal(*health_check("waiting")))

    def test_the_health_check_follows_the_environment_and_the_configuration_file(self):
        pem = STATE / "node.pem"
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=secure",
            "-addext", "subjectAltName=DNS:secure", "-keyout", pem, "-out", pem)
        os.chown(pem, 10001, 10001)
        config = STATE / "trifectad.toml"
        config.write_text('tls_cert_file = "/node.pem"\ntls_key_file = "/node.pem"\n')
        config.chmod(0o644)
        self.start("secure", "-v", f"{pem}:/node.pem:ro", "-e", "TRIFECTAD_LISTEN=0.0.0.0:9443",
                   "-v", f"{config}:/etc/trifecta/trifectad.toml:ro")
        self.await_health("secure")
        run("curl", "-fsS", "--cacert", pem, "https://secure:9443/ready")

    def test_a_bad_setting_stops_the_container_and_is_named(self):
        node = self.start("bad", "-e", "TRIFECTAD_DRAIN_WAIT=soon")
        wait_until("the container exits", node.status)
        self.assertEqual(node.status(), 78)
        self.assertIn("TRIFECTAD_DRAIN_WAIT", node.log.read_text())

    def test_compose_forms_one_cluster_that_keeps_its_words_on_new_addresses(self):
        compose = "docker", "compose", "-f", REPOSITORY / "daemon/packaging/container/compose.yaml"
        self.addCleanup(run, *compose, "down", "--volumes")
        run(*compose, "up", "--wait")
        run(*compose, "exec", "node1", "trifecta", "load", stdin=WORDS)
        run(*compose, "down")
        run(*compose, "up", "--wait")
        for node in "node1", "node2", "node3":
            cli = *compose, "exec", node, "trifecta"
            run(*cli, "health", "--wait", "1m")
            self.assertEqual(len(run(*cli, "cluster", "nodes").splitlines()), 3)
            self.assertEqual(run(*cli, "dump"), WORDS)

    def test_the_manual(self):
        run_page("docs/operate/containers.md", STATE / "manual")


if __name__ == "__main__":
    unittest.main()

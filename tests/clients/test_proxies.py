"""The proxies of trifecta-clients(7), each with the configuration that stands there."""
import csv
import http.client
import json
import socket
import time
import unittest
import urllib.parse

from world import World, literals, section

SITE = "words.example"  # known to /etc/hosts, see run.sh
# Words that proxies take for something else in a path.
ODD_WORDS = ["..", ".", "a/../b", "https://x.org/a?b=c#d", "50%", "%2F", "a b", "zürich", "+", ";x"]
URLS = 60_000


def example(name):
    return literals(section("trifecta-clients.7", name))[0]


class Proxies(World):
    settings = literals(section("trifecta-clients.7", "BEHIND A PROXY"))[0]

    def check(self):
        """What a new user does, through the proxy."""
        self.environment["TRIFECTA_NODES"] = SITE + ":80"
        self.run_ok("trifecta ping")
        curl = f"curl -sS --fail-with-body http://{SITE}"

        for word in ODD_WORDS:
            with self.subTest(word):
                self.run_ok(f"trifecta add -- '{word}'")
                self.assertEqual(self.run_ok(f"trifecta get -- '{word}'"), word + "\n")
                self.run_ok(f"trifecta del -- '{word}'")
                self.assertEqual(self.run_line(f"trifecta get -- '{word}'")[0], 1)

        # No answer is kept by the proxy: each read shows the write before it.
        for _ in range(3):
            self.run_ok(f"""{curl}/api/v1/words -d '{{"word":"trial"}}'""")
            self.assertEqual(self.run_ok(f"{curl}/api/v1/words/trial"), '{"word":"trial","weight":0}')
            self.assertEqual(self.run_ok(f"{curl}/search?q=tri"), '{"results":["trial"]}')
            self.run_ok(f"{curl}/api/v1/words -X DELETE -d '{{\"word\":\"trial\"}}'")
            self.assertEqual(self.run_ok(f"{curl}/search?q=tri"), '{"results":[]}')

        # Long URLs, more than a proxy takes in one request.
        urls = [f"https://www.example.com/{i:0>190}" for i in range(URLS)]
        self.write("urls", "\n".join(urls))
        self.run_ok("trifecta load urls")
        self.assertEqual(self.words(), set(urls))
        self.assertEqual(self.run_ok(f"{curl}/api/v1/export | wc -l").strip(), str(URLS))
        self.run_ok("trifecta load --delete urls")
        self.assertEqual(self.run_ok("trifecta count"), "0\n")

        self.assertIn("<title>", self.run_ok(f"{curl}/"))
        document = json.loads(self.run_ok(f"{curl}/openapi.json"))
        self.assertIn("/api/v1/search", document["paths"])

    def test_nginx(self):
        self.write("site.conf", example("nginx"))
        self.write("nginx.conf", "events {}\nhttp { access_log off; include site.conf; }\n")
        self.start(["nginx", "-p", self.folder, "-c", "nginx.conf", "-e", "stderr",
                    "-g", "daemon off; pid nginx.pid;"], 80)
        self.check()

    def test_nginx_below_a_path(self):
        self.write("site.conf", literals(section("trifecta-clients.7", "nginx"))[1])
        self.write("nginx.conf", "events {}\nhttp { access_log off; server { listen 80; include site.conf; } }\n")
        self.start(["nginx", "-p", self.folder, "-c", "nginx.conf", "-e", "stderr",
                    "-g", "daemon off; pid nginx.pid;"], 80)
        self.run_ok("trifecta add trial")
        site = f"http://{SITE}/words"
        self.assertEqual(self.run_ok(f"curl -sf '{site}/search?q=tri'"), '{"results":["trial"]}')
        # Whatever the page loads, it names from where it is.
        page = self.run_ok(f"curl -sf {site}/")
        self.assertNotRegex(page, r"""(?:src|href|action)=["']/""")
        self.assertNotRegex(page, r"""fetch\(["'`]/""")
        server = json.loads(self.run_ok(f"curl -sf {site}/openapi.json"))["servers"][0]["url"]
        self.assertEqual(urllib.parse.urljoin(f"{site}/openapi.json", server + "/api/v1/search"),
                         f"{site}/api/v1/search")

    def test_the_cli_through_nginx_below_a_path(self):
        self.write("site.conf", literals(section("trifecta-clients.7", "nginx"))[1])
        self.write("nginx.conf", "events {}\nhttp { access_log off; server { listen 80; include site.conf; } }\n")
        self.start(["nginx", "-p", self.folder, "-c", "nginx.conf", "-e", "stderr",
                    "-g", "daemon off; pid nginx.pid;"], 80)
        self.write("urls", "\n".join(f"https://www.example.com/{i:0>190}" for i in range(URLS)))
        for url in (f"http://{SITE}/words", f"http://{SITE}:80/words/"):
            self.environment["TRIFECTA_NODES"] = url
            for command in ("ping", "add trial", "increment trial", "get trial", "search tri", "load urls",
                            "dump", "backup - >backup", "del trial", "restore --merge backup", "get trial",
                            "status", "health", "cluster-status", "cluster nodes", "cluster ring",
                            "cluster owners trial", "cluster repair"):
                with self.subTest(url=url, command=command):
                    self.run_ok("trifecta " + command)
            self.assertEqual(self.run_ok("trifecta count"), f"{URLS + 1}\n")
            self.empty()
        status, _, error = self.run_line(f"trifecta --node http://{SITE}/other count")
        self.assertEqual(status, 3)
        self.assertIn(f"http://{SITE}:80/other: the server is not trifectad (HTTP status 404", error)
        self.run_ok("trifecta cluster drain --yes")

    def test_haproxy(self):
        self.write("haproxy.cfg", example("HAProxy"))
        self.start(["haproxy", "-db", "-f", "haproxy.cfg"], 80)
        self.check()

    def test_haproxy_with_the_check_that_its_manual_has_first(self):
        """A plain httpchk asks OPTIONS / in HTTP/1.0, without a Host."""
        control = self.path("control")
        self.write("haproxy.cfg", f"global\n    stats socket {control}\n\n" +
                   example("HAProxy").replace("httpchk GET /ready", "httpchk"))
        self.start(["haproxy", "-db", "-f", "haproxy.cfg"], 80)
        checked = None
        while not checked or checked.startswith(("INI", "*")):  # not asked yet, or being asked
            with socket.socket(socket.AF_UNIX) as haproxy:
                haproxy.connect(control)
                haproxy.sendall(b"show stat\n")
                rows = csv.DictReader(haproxy.makefile())
                checked = next(row["check_status"] for row in rows if row["svname"] == "node1")
        self.assertEqual(checked, "L7OK")

    def test_apache(self):
        modules = "".join(f"LoadModule {name}_module /usr/lib/apache2/modules/mod_{name}.so\n"
                          for name in ("mpm_event", "authz_core", "proxy", "proxy_http"))
        self.write("site.conf", example("Apache"))
        self.write("apache2.conf", f"ServerRoot {self.folder}\nServerName localhost\n{modules}"
                   "Listen 80\nUser www-data\nGroup www-data\nPidFile apache.pid\n"
                   "ErrorLog error.log\nInclude site.conf\n")
        self.start(["apache2", "-DFOREGROUND", "-f", self.path("apache2.conf")], 80)
        self.check()

    def test_varnish(self):
        self.write("default.vcl", example("Varnish"))
        self.start(["varnishd", "-F", "-f", self.path("default.vcl"), "-a", ":80",
                    "-n", self.path("varnish")], 80)
        self.check()

    def test_caddy(self):
        self.write("Caddyfile", example("Caddy"))
        self.start(["caddy", "run", "--config", "Caddyfile"], 80)
        self.check()


class LostMachine(World):
    """HAProxy as trifecta-cluster(7) has it, before three nodes."""

    def test_a_search_on_its_way_to_a_machine_that_falls_silent_is_answered_by_another(self):
        self.check_failover("trifecta add trial", "/search")

    def test_a_search_of_items_fails_over_too(self):
        self.check_failover("trifecta -C cases add trial --id 1", "/api/v1/collections/cases/search")

    def check_failover(self, add, path):
        for name in ("db2", "db3"):
            self.start(["trifectad", "--config", "/dev/null", "--data-dir", name,
                        "--listen", name + ":8000", "--seeds", "db1:8000", "--allow-anonymous"])
            self.run_ok(f"trifecta --node {name} health --wait 30s")
        self.run_ok(add)
        # Debian's defaults and a frontend, then the backend of the cluster.
        self.write("haproxy.cfg", example("HAProxy").split("\nbackend ")[0] + "\n" +
                   literals(section("trifecta-cluster.7", "A load balancer"))[0])
        self.start(["haproxy", "-db", "-f", "haproxy.cfg"], 80)
        client = http.client.HTTPConnection("127.0.0.1", timeout=60)
        self.addCleanup(client.close)

        def search_at_each_node():
            for _ in range(6):
                began = time.monotonic()
                client.request("GET", path + "?q=tri")
                self.assertEqual(json.load(client.getresponse())["results"], ["trial"])
                self.assertLess(time.monotonic() - began, 10)

        search_at_each_node()  # HAProxy keeps these connections
        self.addCleanup(self.run_ok, "iptables --flush")
        self.run_ok("iptables --append INPUT --destination 127.0.0.3 --jump DROP")
        search_at_each_node()


class UnknownName(World):
    def test_the_name_of_a_site_is_refused_with_the_key_that_lets_it_in(self):
        self.write("haproxy.cfg", example("HAProxy"))
        self.start(["haproxy", "-db", "-f", "haproxy.cfg"], 80)
        _, output, _ = self.run_line(f"curl -sS http://{SITE}/search?q=tri")
        self.assertEqual(json.loads(output)["code"], "unknown_host")
        self.assertIn("allow_hosts", json.loads(output)["detail"])


if __name__ == "__main__":
    unittest.main()

"""A real Prometheus with the configuration of trifecta-cluster(7) and the alerts of the package, while a
node is killed and comes back; and each query of the dashboard."""
import json
import re
import subprocess
import time
import unittest
import urllib.parse

from world import PATIENCE_SECONDS, SOURCE, World, literals, section

ALERTS = SOURCE + "/daemon/packaging/alerts.yml"
DASHBOARD = SOURCE + "/daemon/packaging/dashboard.json"
# What Grafana puts in the place of the dashboard's variables.
VARIABLES = {"$job": "trifecta", "$node": ".*", "$__rate_interval": "10s"}


class Alerts(unittest.TestCase):
    def test_each_alert_does_what_it_says(self):
        for command in (["check", "rules", ALERTS], ["test", "rules", "alerts_test.yml"]):
            result = subprocess.run(["promtool"] + command, capture_output=True, text=True, check=False,
                                    cwd=SOURCE + "/tests/clients")
            self.assertEqual(result.returncode, 0, result.stdout + result.stderr)

    def test_each_alert_says_what_is_wrong_and_what_to_do(self):
        with open(ALERTS, encoding="utf-8") as file:
            rules = re.split(r"^ *- alert: ", file.read(), flags=re.M)[1:]
        for rule in rules:
            with self.subTest(rule.splitlines()[0]):
                self.assertRegex(rule, r"severity: (warning|critical)")
                self.assertRegex(rule, r"(?m)^ *summary: .*\.'?$")
                self.assertRegex(rule, r"(?m)^ *description: >-$")


class Monitoring(World):
    settings = 'listen = "db1:8000"\ngossip_interval = "100ms"\nallow_anonymous = true\n'

    def start_node(self, name):
        node = self.start(["trifectad", "--data-dir", name, "--listen", f"{name}:8000", "--seeds", "db1:8000",
                           "--gossip-interval", "100ms", "--allow-anonymous"])
        self.run_ok(f"trifecta --node {name} ping --wait 30s")
        return node

    def setUp(self):
        super().setUp()
        self.start_node("db2")
        self.lost = self.start_node("db3")
        # As the manual has it, but that nothing takes minutes.
        config = literals(section("trifecta-cluster.7", "Monitoring"))[0]
        config = config.replace("/usr/share/trifecta/", "").replace("15s", "200ms")
        self.write("prometheus.yml", "global: {evaluation_interval: 200ms}\n" + config)
        with open(ALERTS, encoding="utf-8") as file:
            self.write("alerts.yml", re.sub(r"for: \w+", "for: 1s", file.read()))
        self.start(["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=series",
                    "--web.listen-address=127.0.0.1:9090"], 9090)
        self.run_ok("trifecta add trial && trifecta search tri && trifecta del trial")
        self.run_ok("until trifecta health -q; do sleep 0.1; done")
        # A rate needs two looks at each node.
        self.wait_until(lambda: len(self.query("rate(process_cpu_seconds_total[10s])")) == 3)

    def query(self, expression):
        target = "http://127.0.0.1:9090/api/v1/query?query=" + urllib.parse.quote(expression)
        answer = json.loads(self.run_ok(f"curl -sS '{target}'"))
        self.assertEqual(answer["status"], "success", f"{expression}: {answer}")
        return answer["data"]["result"]

    def wait_until(self, is_so):
        end = time.monotonic() + PATIENCE_SECONDS
        while not is_so():
            self.assertLess(time.monotonic(), end)
            time.sleep(0.1)

    def wait_for_alerts(self, expected):
        """Waits until these fire, and no others."""
        def is_so():
            self.firing = {alert["metric"]["alertname"] for alert in self.query('ALERTS{alertstate="firing"}')}
            return self.firing == expected
        try:
            self.wait_until(is_so)
        except AssertionError:
            self.fail(f"{self.firing} fire, not {expected}")

    def test_a_dead_node_is_told_until_it_is_back(self):
        self.wait_for_alerts(set())
        self.lost.kill()
        self.wait_for_alerts({"TrifectaNodeDown", "TrifectaUnderReplicated"})
        alert = self.query('ALERTS{alertname="TrifectaNodeDown",alertstate="firing"}')[0]
        self.assertEqual(alert["metric"]["peer"], "db3:8000")
        self.start_node("db3")
        self.wait_for_alerts(set())

    def test_every_query_of_the_dashboard_has_an_answer(self):
        with open(DASHBOARD, encoding="utf-8") as file:
            panels = json.load(file)["panels"]
        # They have values only where there is TLS, or where requests fail.
        may_be_empty = {"Certificates", "Errors"}
        for panel in panels:
            for target in panel.get("targets", []):
                expression = target["expr"]
                for name, value in VARIABLES.items():
                    expression = expression.replace(name, value)
                self.assertNotIn("$", expression)
                with self.subTest(panel["title"]):
                    self.assertTrue(self.query(expression) or panel["title"] in may_be_empty, expression)


if __name__ == "__main__":
    unittest.main()

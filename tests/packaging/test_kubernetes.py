"""Tests of the Helm chart. `./dev kubernetes` builds the image and runs them."""

import json
import os
import re
import shutil
import unittest
from pathlib import Path

from control_plane import NAMESPACE, ControlPlane
from manual import run_page
from network import Network
from node_agent import NodeAgent
from release import CHART, Release
from support import CHECKS, REPOSITORY, refusal, run, succeeds, wait_until

STATE = REPOSITORY / "build/kubernetes"
api = agent = None


def setUpModule():
    global api, agent
    shutil.rmtree(STATE, ignore_errors=True)
    os.environ.update(CHECK_DIRECTORY=str(STATE), REAL_KUBECTL=shutil.which("kubectl"),
                      PATH=f"{CHECKS}/bin:{os.environ['PATH']}")
    network = Network(STATE / "network")
    network.create(f"search {NAMESPACE}.svc.cluster.local svc.cluster.local cluster.local\n"
                   "options ndots:5\n")
    api = ControlPlane(STATE / "control-plane")
    agent = NodeAgent(api, network, STATE)
    unittest.addModuleCleanup(agent.stop)


def log_of(pod):
    log = agent.latest(pod).container.log
    return log.read_text() if log.exists() else ""


def data_of(pod):
    volume = api.get(f"persistentvolumeclaims/data-{pod}")["spec"]["volumeName"]
    disk = api.request("GET", f"/api/v1/persistentvolumes/{volume}")
    return Path(disk["spec"]["hostPath"]["path"]) / "data"


def hold(*pods):
    """Stops the pods, and leaves their successors pending."""
    agent.held.update(pods)
    # By UID, because a successor has the same name, and may appear before kubectl looks.
    deleted = {api.get(f"pods/{pod}")["metadata"]["uid"] for pod in pods}
    run("kubectl", "delete", "--wait=false", "pod", *pods)
    wait_until("the pods are gone",
               lambda: deleted.isdisjoint(pod["metadata"]["uid"] for pod in api.items("pods")))


def delete(*objects):
    """Waits by UID, because kubectl may go on to wait for a successor of the same name."""
    def uids():
        found = run("kubectl", "get", "--ignore-not-found", "--no-headers",
                    "-o", "custom-columns=:metadata.uid", *objects)
        return set(found.split())

    before = uids()
    assert before, objects
    run("kubectl", "delete", "--wait=false", *objects)
    wait_until("the objects are deleted", lambda: not before & uids())


def uninstall(release):
    run("helm", "uninstall", release, "--ignore-not-found", "--wait")


def http_status(url, *options):
    return run("curl", "-sS", "-o", "/dev/null", "-w", "%{http_code}", *options, url)


class ChartTest(unittest.TestCase):
    def test_the_chart_lints_and_has_the_version_of_the_programs(self):
        run("helm", "lint", "--strict", CHART, "--set", "image.repository=trifecta")
        version = re.search(r"project\(trifecta VERSION (\S+)",
                            (REPOSITORY / "CMakeLists.txt").read_text())[1]
        self.assertIn(f"appVersion: {version}\n", run("helm", "show", "chart", CHART))

    def test_the_api_server_accepts_every_option_under_the_restricted_profile(self):
        for values in ["replicas=1,auth.enabled=false,podDisruptionBudget.enabled=false",
                       "tls.existingSecret=a,auth.existingSecret=b,service.type=LoadBalancer",
                       "searchReplicas=2,search.resources.limits.memory=2Gi,"
                       "search.service.type=NodePort,search.service.externalTrafficPolicy=Local",
                       "searchReplicas=1,service.sessionAffinity=ClientIP,"
                       "search.service.sessionAffinity=ClientIP",
                       "image.pullSecrets={a},podLabels.a=b,podAnnotations.a=b,nodeSelector.a=b,"
                       "tolerations[0].operator=Exists,priorityClassName=a,service.annotations.a=b,"
                       "persistence.storageClass=a,spread.zones=DoNotSchedule,listenAddress=[::],"
                       "affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution[0]"
                       ".weight=1",
                       "podSecurityContext.runAsUser=null,podSecurityContext.fsGroup=null"]:
            manifests = run("helm", "template", "dry", CHART,
                            "--set", f"image.repository=a,{values}")
            run("kubectl", "create", "--dry-run=server", "--validate=strict",
                "--warnings-as-errors", "-f", "-", stdin=manifests)

    def test_the_readiness_probe_waits_where_kubernetes_ignores_min_ready_seconds(self):
        for version, seconds, probes in [("1.30.0", 10, ["6"]), ("1.33.5-gke.1", 3, ["3"]),
                                         ("1.33.0", 0, ["1"]), ("1.34.0-eks-1", 10, [])]:
            manifests = run("helm", "template", CHART, "--kube-version", version, "--set",
                            f"image.repository=a,minReadySeconds={seconds}")
            self.assertEqual(re.findall(r"successThreshold: (\d+)", manifests), probes)

    def test_the_namespace_rejects_a_pod_that_is_not_restricted(self):
        self.assertIn("violates PodSecurity", refusal("kubectl", "run", "plain", "--image=a"))

    def test_a_bad_value_is_named(self):
        for value, message in {
            "image.repository=": "missing value image.repository",
            "image.repository=host:5000/a:1": "move that to image.tag",
            "replicas=0": "'/replicas': minimum",
            "replica=3": "'replica' not allowed",
            "spread.zones=yes": "'/spread/zones': value must be one of",
            "config.drain_wait=1s": "use the value drainWaitSeconds",
            "config.scoped_token_file=a": "use the value auth.existingSecret",
            "auth.enabled=false,service.type=NodePort": "invalid value service.type",
            "auth.enabled=false,auth.existingSecret=a": "invalid value auth.existingSecret",
            "service.externalTrafficPolicy=Local": "a ClusterIP has no external traffic",
            "config.role=search": "use the value searchReplicas",
            "config.mirror=shop": "use the value search.config.mirror",
            "searchReplicas=1,search.config.seeds=a": "invalid value search.config.seeds",
            "searchReplicas=1,auth.enabled=false,search.service.type=NodePort":
                "invalid value search.service.type",
            "serviceMonitor.enabled=true": "install the Prometheus Operator",
        }.items():
            self.assertIn(message, refusal("helm", "template", CHART, "--set",
                                           f"image.repository=a,{value}"))
        self.assertIn("invalid release name", refusal(*Release(api, "1st").command()))


class PlayedTest(unittest.TestCase):
    def tearDown(self):
        self.assertEqual(agent.errors, [])
        restarted = [pod for pod in list(agent.pods.values()) if pod.restarts]
        for pod in restarted:
            pod.restarts = 0
        self.assertEqual([pod.name for pod in restarted], [])


class LifeCycleTest(PlayedTest):
    """Each test finds and leaves a healthy cluster of three pods."""

    @classmethod
    def setUpClass(cls):
        cls.release = Release(api, "words")
        cls.addClassCleanup(uninstall, "words")
        cls.release.apply("scaleDown.healthWaitSeconds=10")
        cls.release.load(20000)
        cls.release.verify(3)
        cls.first_logs = "".join(log_of(f"words-trifecta-{pod}") for pod in range(3))
        cls.first_nodes, cls.first_pods = cls.release.nodes(), cls.release.pods()

    def node_ids(self):
        return {node["id"] for node in self.release.nodes()}

    def addresses(self):
        return {pod["status"]["podIP"] for pod in self.release.pods()}

    def test_installation_spreads_the_nodes_over_zones_and_logs_no_warning(self):
        self.assertEqual(
            {node["address"].split(".")[0]: node["zone"] for node in self.first_nodes},
            {pod["metadata"]["name"]: pod["spec"]["nodeName"][0] for pod in self.first_pods})
        self.assertEqual({node["zone"] for node in self.first_nodes}, {"a", "b", "c"})
        self.assertNotRegex(self.first_logs, r"Z (warning|error) ")

    def test_each_generated_secret_grants_its_own_rights(self):
        url = "http://words-trifecta:8000/api/v1/words/a000000"
        reader = "-H", f"Authorization: Bearer {self.release.secret('read-token')}"
        peer = "-H", f"Authorization: Bearer {self.release.secret('peer-token')}"
        key = self.release.cli("key", "--key-file", "/etc/trifecta/auth/search-key").strip()
        self.assertEqual(http_status(url), "401")
        self.assertEqual(http_status(url, *reader), "200")
        self.assertEqual(http_status(url, *reader, "-X", "DELETE"), "403")
        self.assertNotEqual(http_status(url, *peer), "200")
        self.assertEqual(http_status(f"http://words-trifecta:8000/search?q=a&key={key}"), "200")

    def test_a_scoped_token_needs_no_restart_and_survives_an_upgrade(self):
        line, before = "team-token write shop-*", self.addresses()
        run("kubectl", "patch", "secret", "words-trifecta",
            "-p", json.dumps({"stringData": {"scoped-tokens": line}}))
        url = "http://words-trifecta-0.words-trifecta-headless:8000/api/v1/collections"
        team = "-H", "Authorization: Bearer team-token"
        wait_until("the token is accepted", lambda: http_status(url, *team) == "200")
        self.assertEqual(http_status(f"{url}/shop-a", *team), "404")
        self.assertEqual(http_status(f"{url}/other", *team), "403")
        self.assertEqual(self.addresses(), before)
        self.release.apply()
        self.assertEqual(self.release.secret("scoped-tokens"), line)

    def test_a_rolling_upgrade_fails_no_write_and_keeps_the_token(self):
        token, before = self.release.secret("token"), self.addresses()
        with self.release.writing() as failures:
            self.release.apply("image.tag=next", "config.max_shard_words=2000000")
        self.release.verify(3)
        self.assertEqual(failures, [])
        self.assertFalse(before & self.addresses())
        self.assertEqual(self.release.secret("token"), token)

    def test_a_bad_setting_fails_the_upgrade_before_any_pod_restarts(self):
        before = self.addresses()
        self.assertIn("--log-level", refusal(*self.release.command("config.log_level=loud")))
        self.assertIn("--log-levl", refusal(*self.release.command("config.log_levl=info")))
        self.assertEqual(self.addresses(), before)

    def test_all_pods_return_on_new_addresses(self):
        ids, before = self.node_ids(), self.addresses()
        with self.release.writing():
            delete("pod", "-l", "app.kubernetes.io/instance=words")
            self.release.await_pods(3)
        self.release.verify(3)
        self.assertFalse(before & self.addresses())
        self.assertEqual(self.node_ids(), ids)

    def test_an_upgrade_works_while_all_pods_are_stopped(self):
        run("kubectl", "scale", "statefulset/words-trifecta", "--replicas=0")
        self.release.await_pods(0)
        scale_down = *self.release.command("replicas=2"), "--force-conflicts"
        self.assertIn("it has 3 nodes", refusal(*scale_down))
        # As chart 0.2.0 left it.
        run("kubectl", "patch", "configmap/words-trifecta", "-p", '{"data":{"replicas":null}}')
        self.assertIn("it has 3 nodes", refusal(*scale_down))
        self.assertIn("stopped nodes cannot be decommissioned", refusal(*scale_down, "--no-hooks"))
        run(*self.release.command("image.tag=offline"), "--force-conflicts", "--wait")
        self.release.verify(3)

    def test_a_pod_that_lost_its_volume_replaces_its_former_self(self):
        ids = self.node_ids()
        with self.release.writing() as failures:
            delete("pvc/data-words-trifecta-0", "pod/words-trifecta-0")
            self.release.await_pods(3)
        self.release.verify(3)
        self.assertEqual(failures, [])
        self.assertEqual(len(self.node_ids() - ids), 1)
        self.assertLessEqual(self.release.words,
                             set(self.release.cli("--consistency", "all", "dump").split()))

    def test_scaling_up_down_and_up_onto_kept_volumes_fails_no_write(self):
        before = self.addresses()
        for count in 5, 3, 5:
            with self.release.writing() as failures:
                self.release.apply(f"replicas={count}")
            self.release.verify(count)
            self.assertEqual(failures, [])
        self.assertIn("emptying it to join as a new node", log_of("words-trifecta-4"))
        run("helm", "rollback", "words", "--wait")
        self.release.verify(3)
        self.assertEqual(self.addresses(), before)

    def test_scaling_down_is_refused_without_helm_and_while_a_pod_is_down(self):
        for command in (["scale", "--replicas=2"], ["patch", "-p", '{"spec":{"replicas":2}}']):
            self.assertIn("must be decommissioned first",
                          refusal("kubectl", *command, "statefulset/words-trifecta"))
        self.assertIn("the cluster does not respond",
                      refusal(*self.release.command("replicas=2", "auth.existingSecret=other")))
        hold("words-trifecta-1")
        self.assertIn("the cluster is not healthy", refusal(*self.release.command("replicas=2")))
        eviction = STATE / "eviction.json"
        eviction.write_text(json.dumps({"apiVersion": "policy/v1", "kind": "Eviction",
                                        "metadata": {"name": "words-trifecta-0"}}))
        self.assertIn("disruption budget", refusal(
            "kubectl", "create", "--raw", api.path("pods/words-trifecta-0/eviction"),
            "-f", eviction))
        agent.held.clear()
        self.release.verify(3)

    def test_a_decommissioned_pod_idles_and_rejoins_when_it_is_deleted(self):
        pod = "words-trifecta-2"
        (address,) = [node["address"] for node in self.release.nodes() if pod in node["address"]]
        self.release.cli("cluster", "decommission", address)
        wait_until("the pod idles", lambda: "the pod is idle" in log_of(pod))
        probe = api.get(f"pods/{pod}")["spec"]["containers"][0]["livenessProbe"]
        run("kubectl", "exec", pod, "--", *probe["exec"]["command"])
        self.assertEqual(len(self.release.nodes()), 2)
        delete("pod", pod)
        self.release.verify(3)


class InstallationTest(PlayedTest):
    def release(self, name):
        self.addCleanup(uninstall, name)
        return Release(api, name)

    def test_pods_wait_for_a_late_seed_and_bootstrap_once(self):
        release = self.release("late")
        agent.held.update(["late-trifecta-0", "late-trifecta-1"])
        run(*release.command("replicas=4"))
        for pod in "late-trifecta-2", "late-trifecta-3":
            wait_until(f"{pod} waits", lambda: succeeds("grep", "waiting for the DNS names",
                                                        STATE / "pods" / pod / "log"))
            self.assertNotIn("trifectad", log_of(pod))
        agent.held.clear()
        release.verify(4)
        logs = "".join(log_of(f"late-trifecta-{pod}") for pod in range(4))
        self.assertEqual(logs.count("bootstrapping cluster"), 1)

    def test_one_pod_without_a_token_serves_its_service_names_and_grows_and_shrinks(self):
        release = self.release("open")
        release.apply("replicas=1", "auth.enabled=false")
        for host in "open-trifecta", f"open-trifecta.{NAMESPACE}.svc":
            self.assertEqual(http_status(f"http://{host}:8000/search?q=a"), "200")
        release.load(1000)
        for count in 3, 1:
            release.apply(f"replicas={count}")
            release.verify(count)

    def test_without_the_guard_removed_pods_return_and_so_does_an_uninstalled_release(self):
        release = self.release("kept")
        values = "replicas=5", "scaleDown.guard=false"
        release.apply(*values)
        release.load(5000)
        for count in 3, 5:
            run("kubectl", "scale", "statefulset/kept-trifecta", f"--replicas={count}")
            release.await_pods(count)
        release.verify(5)
        uninstall("kept")
        release.await_pods(0)
        release.apply(*values)
        release.verify(5)

    def test_search_nodes_come_and_go_behind_their_own_service_and_disturb_no_replica(self):
        release = self.release("wide")
        release.apply()
        release.load(1000)
        replicas = {pod["metadata"]["uid"] for pod in release.pods()}
        self.assertIn("--max-staleness", refusal(
            *release.command("searchReplicas=1", "search.config.max_staleness=soon")))
        with release.writing() as failures:
            for count in 2, 1, 2:
                release.apply(f"searchReplicas={count}", "search.config.max_staleness=1s")
        self.assertEqual(failures, [])
        self.assertCountEqual([node["role"] for node in release.nodes()],
                              ["replica"] * 3 + ["search"] * 2)
        for service, mirrors in ("wide-trifecta", False), ("wide-trifecta-search", True):
            curl = "curl", "-fsS", "-H", f"Authorization: Bearer {release.secret('token')}"
            self.assertIn('"a000000"', run(*curl, f"http://{service}:8000/search?q=a000000"))
            metrics = run(*curl, f"http://{service}:8000/metrics")
            self.assertEqual(bool(re.search(r"\ntrifecta_mirror_partitions [1-9]", metrics)),
                             mirrors)
        release.apply("searchReplicas=0")
        release.cli("health", "--wait", "2m")
        self.assertEqual({pod["metadata"]["uid"] for pod in release.pods()}, replicas)

    def test_a_rollback_does_not_remove_pods_that_are_pending(self):
        release = self.release("back")
        for count in 1, 2:
            release.apply(f"replicas={count}")
        hold("back-trifecta-0", "back-trifecta-1")
        self.assertIn("it has 2 nodes", refusal("helm", "rollback", "back"))
        agent.held.clear()
        release.verify(2)

    def test_the_only_copy_on_a_removed_node_is_kept_and_so_is_a_directory_that_is_rejected(self):
        release, pod = self.release("gone"), "gone-trifecta-2"
        release.apply("config.log_format=json")
        release.load(1000)
        item = '{"id":"1","text":"Oak Desk","tags":["room=office"]}'
        release.cli("-C", "shop", "--consistency", "all", "load", stdin=item)
        items = release.cli("-C", "shop", "dump")
        (node,) = [node["id"] for node in release.nodes() if pod in node["address"]]
        others = "gone-trifecta-0", "gone-trifecta-1"
        hold(*others)
        release.cli("--consistency", "one", "add", "unique", pod=2)
        hold(pod)
        shutil.rmtree(data_of(pod) / "hints")  # or the node might deliver the word as it starts
        agent.held.difference_update(others)
        wait_until("the node is removed", lambda: succeeds(
            "kubectl", "exec", others[0], "--", "trifecta", "cluster", "remove", node))
        agent.held.clear()
        release.verify(3)  # without the word
        self.assertEqual(agent.latest(pod).restarts, 0)

        kept = re.search(r"^(/\S+) may hold writes that the cluster lacks", log_of(pod), re.M)[1]
        self.assertIn("collection shop", release.cli("check", kept, pod=2))
        release.cli("load", stdin=release.cli("check", "--ndjson", kept, pod=2))
        release.words.add("unique")
        release.verify(3)
        release.cli("-C", "saved", "load",
                    stdin=release.cli("-C", "shop", "check", "--ndjson", kept, pod=2))
        self.assertEqual(release.cli("-C", "saved", "dump"), items)

        # A copy of another node's directory also makes trifectad exit with 77.
        hold(pod, "gone-trifecta-1")
        original, copy = data_of("gone-trifecta-1"), data_of(pod)
        shutil.rmtree(copy)
        run("cp", "-a", original, copy)
        agent.held.remove("gone-trifecta-1")
        wait_until("the original runs", lambda: succeeds(
            "kubectl", "exec", "gone-trifecta-1", "--", "healthcheck"))
        agent.held.clear()
        wait_until("the copy exits", lambda: agent.latest(pod).restarts)
        self.assertEqual(agent.latest(pod).container.status(), 77)
        self.assertEqual((copy / "node").read_bytes(), (original / "node").read_bytes())
        uninstall("gone")
        release.await_pods(0)
        agent.latest(pod).restarts = 0

    def test_own_secrets_work_from_the_start_and_a_renewed_certificate_is_served(self):
        release, files = self.release("own"), STATE / "own"
        files.mkdir()
        issue = "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes"
        run(*issue, "-subj", "/CN=CA", "-keyout", files / "ca.key", "-out", files / "ca.crt")
        domain = f"own-trifecta-headless.{NAMESPACE}.svc.cluster.local"

        def publish_certificate(name):
            run(*issue, "-subj", "/CN=node", "-CA", files / "ca.crt", "-CAkey", files / "ca.key",
                "-addext", f"subjectAltName=DNS:*.{domain},DNS:{name}",
                "-addext", "basicConstraints=CA:FALSE",
                "-keyout", files / "tls.key", "-out", files / "tls.crt")
            run("kubectl", "apply", "-f", "-", stdin=run(
                "kubectl", "create", "secret", "generic", "own-tls", "--dry-run=client", "-o=json",
                *(f"--from-file={files / key}" for key in ("tls.crt", "tls.key", "ca.crt"))))

        publish_certificate("first.example")
        token = os.urandom(16).hex()
        run("kubectl", "create", "secret", "generic", "own-auth", f"--from-literal=token={token}")
        release.apply("auth.existingSecret=own-auth", "tls.existingSecret=own-tls")
        release.load(1000)
        search = ("curl", "-fsS", "--cacert", files / "ca.crt", "https://own-trifecta:8000/search",
                  "-H", f"Authorization: Bearer {token}")
        self.assertIn("no alternative certificate subject name", refusal(*search))
        publish_certificate("own-trifecta")
        wait_until("the new certificate is served", lambda: succeeds(*search))
        release.apply("replicas=2")
        release.verify(2)

    def test_the_service_monitor_leads_to_the_metrics_of_every_pod(self):
        group = "monitoring.coreos.com"
        run("kubectl", "create", "-f", "-", stdin=json.dumps({
            "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
            "metadata": {"name": f"servicemonitors.{group}"},
            "spec": {"group": group, "scope": "Namespaced",
                     "names": {"kind": "ServiceMonitor", "plural": "servicemonitors"},
                     "versions": [{"name": "v1", "served": True, "storage": True, "schema": {
                         "openAPIV3Schema": {"type": "object",
                                             "x-kubernetes-preserve-unknown-fields": True}}}]}}))
        run("kubectl", "wait", "--for=condition=Established", f"crd/servicemonitors.{group}")
        self.release("watched").apply("replicas=2", "serviceMonitor.enabled=true")
        (monitor,) = api.items("servicemonitors", f"apis/{group}/v1")
        (scrape,) = monitor["spec"]["endpoints"]
        labels = ",".join(map("=".join, monitor["spec"]["selector"]["matchLabels"].items()))
        (targets,) = api.items(f"endpointslices?labelSelector={labels}", "apis/discovery.k8s.io/v1")
        (port,) = [port["port"] for port in targets["ports"] if port["name"] == scrape["port"]]
        self.assertEqual(len(targets["endpoints"]), 2)
        for target in targets["endpoints"]:
            self.assertIn("trifecta_peer_up", run(
                "curl", "-fsS",
                f"{scrape['scheme']}://{target['addresses'][0]}:{port}{scrape['path']}"))


class ManualTest(PlayedTest):
    def test_the_manual(self):
        run_page("docs/operate/kubernetes.md", STATE / "manual")


if __name__ == "__main__":
    unittest.main()

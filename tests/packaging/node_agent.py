"""A stand-in for the kubelets, the cluster DNS and the disks of six machines in three zones.

Every pod runs the built image, whatever image it names. A Service's name resolves to the addresses
of its ready endpoints, because there is no kube-proxy.
"""

import http.server
import ssl
import threading
import traceback
from pathlib import Path
from typing import Any, Callable

from control_plane import NAMESPACE, ControlPlane
from network import GATEWAY, Network
from pod import Pod

KUBELET_PORT = 10250
DISKS = 50


class NodeAgent:
    def __init__(self, api: ControlPlane, network: Network, directory: Path) -> None:
        self.pods: dict[str, Pod] = {}  # by UID, including deleted ones
        self.held: set[str] = set()  # names of pods that are not started yet
        self.errors: list[str] = []
        self._api, self._network, self._directory = api, network, directory
        self._stopped = threading.Event()
        self._publishing = threading.Lock()
        (directory / "pods").mkdir()
        self._register()
        self._spawn(self._serve_logs)
        self._spawn(self._watch)

    def stop(self) -> None:
        self._stopped.set()

    def latest(self, name: str) -> Pod:
        return [pod for pod in list(self.pods.values()) if pod.name == name][-1]

    def _spawn(self, task: Callable[[], None]) -> None:
        def guarded() -> None:
            try:
                task()
            except Exception:
                self.errors.append(traceback.format_exc())
                traceback.print_exc()
        threading.Thread(target=guarded, daemon=True).start()

    def _register(self) -> None:
        capacity = {"cpu": "8", "memory": "32Gi", "pods": "100"}
        for name in "a1", "a2", "b1", "b2", "c1", "c2":
            self._api.request("POST", "/api/v1/nodes", {
                "metadata": {"name": name, "labels": {
                    "kubernetes.io/hostname": name, "topology.kubernetes.io/zone": name[0]}},
                "status": {"capacity": capacity, "allocatable": capacity,
                           "conditions": [{"type": "Ready", "status": "True"}],
                           "addresses": [{"type": "InternalIP", "address": GATEWAY}],
                           "daemonEndpoints": {"kubeletEndpoint": {"Port": KUBELET_PORT}}}})
        for number in range(DISKS):
            self._api.request("POST", "/api/v1/persistentvolumes", {
                "metadata": {"name": f"disk{number}"},
                "spec": {"capacity": {"storage": "100Gi"}, "accessModes": ["ReadWriteOnce"],
                         "hostPath": {"path": f"{self._directory}/disks/{number}"}}})

    def _watch(self) -> None:
        while not self._stopped.wait(0.5):
            manifests = {pod["metadata"]["uid"]: pod for pod in self._api.items("pods")}
            for uid, manifest in manifests.items():
                scheduled = manifest["spec"].get("nodeName")
                if scheduled and uid not in self.pods:
                    self._start(uid, manifest)
            for uid, pod in self.pods.items():
                if uid not in manifests or "deletionTimestamp" in manifests[uid]["metadata"]:
                    pod.deleted.set()
            self._publish_names()

    def _start(self, uid: str, manifest: Any) -> None:
        name = manifest["metadata"]["name"]
        if name in self.held:
            return
        directory = self._directory / "pods" / f"{name}.{len(self.pods)}"
        link = self._directory / "pods" / name  # for bin/kubectl
        link.unlink(missing_ok=True)
        link.symlink_to(directory)
        self.pods[uid] = Pod(self._api, self._network, manifest, directory, self._publish_names)
        self._spawn(self.pods[uid].play)

    def _publish_names(self) -> None:
        with self._publishing:
            self._network.publish(list({*self._endpoint_records(), *self._ready_pod_records()}))

    def _ready_pod_records(self) -> list[tuple[str, str]]:
        """Published before a pod reports that it is ready, because Helm and kubectl return at
        that report, and the endpoints follow only later."""
        return [(f"{service['metadata']['name']}.{NAMESPACE}.svc.cluster.local", address)
                for service in self._api.items("services") for pod in list(self.pods.values())
                if (address := pod.address_for(service["spec"]["selector"]))]

    def _endpoint_records(self) -> list[tuple[str, str]]:
        records = []
        for part in self._api.items("endpointslices", "apis/discovery.k8s.io/v1"):
            service = part["metadata"]["labels"]["kubernetes.io/service-name"]
            domain = f"{service}.{NAMESPACE}.svc.cluster.local"
            for endpoint in part.get("endpoints") or []:
                if endpoint["conditions"]["ready"]:
                    records.append((domain, endpoint["addresses"][0]))
                    if "hostname" in endpoint:
                        records.append((f"{endpoint['hostname']}.{domain}", records[-1][1]))
        return records

    def _serve_logs(self) -> None:
        agent = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:  # /containerLogs/NAMESPACE/POD/CONTAINER
                self.send_response_only(200)
                self.end_headers()
                self.wfile.write(agent.latest(self.path.split("/")[3]).container.log.read_bytes())

        server = http.server.HTTPServer((GATEWAY, KUBELET_PORT), Handler)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self._api.certificate, self._api.key)
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        server.serve_forever()

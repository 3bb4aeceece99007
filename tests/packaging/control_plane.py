"""A real Kubernetes control plane on loopback: etcd, API server, controller manager, scheduler."""

import json
import os
import secrets
import ssl
import subprocess
import urllib.request
from pathlib import Path
from typing import Any

from support import run, wait_until

SERVER = "https://127.0.0.1:6443"
NAMESPACE = "search"
CONTROLLERS = ("statefulset,job,endpointslice,disruption,garbagecollector,serviceaccount,"
               "persistentvolume-binder,pvc-protection,pv-protection")


class ControlPlane:
    def __init__(self, directory: Path) -> None:
        """Starts the servers and points KUBECONFIG at them. They end with the PID namespace."""
        directory.mkdir(parents=True)
        self._directory = directory
        self._token = secrets.token_hex()
        self._servers: list[subprocess.Popen[bytes]] = []
        self.key, self.certificate = directory / "server.key", directory / "server.crt"
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=check",
            "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", self.key, "-out", self.certificate)
        self._tls = ssl.create_default_context(cafile=self.certificate)
        (directory / "tokens").write_text(f"{self._token},admin,admin,system:masters\n")
        kubeconfig = self._write_kubeconfig()

        self._start("etcd", f"--data-dir={directory}/etcd")
        self._start(
            "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
            f"--tls-cert-file={self.certificate}", f"--tls-private-key-file={self.key}",
            f"--token-auth-file={directory}/tokens", "--authorization-mode=RBAC",
            f"--service-account-key-file={self.key}", f"--service-account-issuer={SERVER}",
            f"--service-account-signing-key-file={self.key}",
            "--service-cluster-ip-range=10.96.0.0/24",
            "--disable-admission-plugins=TaintNodesByCondition",
            "--feature-gates=PodTopologyLabelsAdmission=true")
        wait_until(f"the API server is ready; see {directory}", self._is_ready)
        client = f"--kubeconfig={kubeconfig}", "--leader-elect=false", "--secure-port=0"
        self._start("kube-controller-manager", *client, f"--controllers={CONTROLLERS}")
        # The scheduler can miss that a pod's claim was bound. By default it looks again after five
        # minutes, which is also Helm's timeout.
        self._start("kube-scheduler", *client, "--pod-max-in-unschedulable-pods-duration=1s")
        self.request("POST", "/api/v1/namespaces", {"metadata": {
            "name": NAMESPACE, "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}})
        wait_until("the controllers run", lambda: self.items("serviceaccounts"))

    def request(self, method: str, path: str, body: Any = None) -> Any:
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        request = urllib.request.Request(
            SERVER + path, None if body is None else json.dumps(body).encode(),
            {"Authorization": f"Bearer {self._token}", "Content-Type": kind}, method=method)
        with urllib.request.urlopen(request, context=self._tls, timeout=60) as response:
            text = response.read()
            return json.loads(text) if text.startswith(b"{") else text

    def path(self, resource: str, group: str = "api/v1") -> str:
        return f"/{group}/namespaces/{NAMESPACE}/{resource}"

    def get(self, resource: str, group: str = "api/v1") -> Any:
        return self.request("GET", self.path(resource, group))

    def items(self, resource: str, group: str = "api/v1") -> list[Any]:
        return list(self.get(resource, group)["items"] or [])

    def _write_kubeconfig(self) -> Path:
        path = self._directory / "kubeconfig"
        path.touch(0o600)
        path.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "check",
            "clusters": [{"name": "check", "cluster": {
                "server": SERVER, "certificate-authority": str(self.certificate)}}],
            "users": [{"name": "check", "user": {"token": self._token}}],
            "contexts": [{"name": "check", "context": {
                "cluster": "check", "user": "check", "namespace": NAMESPACE}}]}))
        os.environ.update(KUBECONFIG=str(path), KUBECACHEDIR=str(self._directory / "cache"))
        return path

    def _start(self, *command: str) -> None:
        with (self._directory / f"{command[0]}.log").open("w") as log:
            self._servers.append(subprocess.Popen(command, stdout=log, stderr=log))

    def _is_ready(self) -> bool:
        try:
            return bool(self.request("GET", "/readyz"))
        except OSError:
            return False

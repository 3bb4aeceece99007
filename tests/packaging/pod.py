"""Plays one pod from its manifest: command, environment, mounts, probes, restarts, termination."""

import re
import ssl
import subprocess
import threading
import time
import urllib.error
import urllib.request
from pathlib import Path
from typing import Any, Callable

from container import Container, Mount, Spec, image_config
from control_plane import ControlPlane
from network import Network
from pod_volumes import PodVolumes

PLAYED_FIELDS = {"name", "image", "imagePullPolicy", "command", "args", "env", "ports", "resources",
                 "volumeMounts", "readinessProbe", "livenessProbe", "securityContext",
                 "terminationMessagePath", "terminationMessagePolicy"}


def expand(text: str, environment: dict[str, str]) -> str:
    """Kubernetes' substitution of $(NAME) and $$."""
    return re.sub(r"\$\$|\$\((\w+)\)",
                  lambda found: environment.get(found[1], found[0]) if found[1] else "$", text)


class Pod:
    def __init__(self, api: ControlPlane, network: Network, manifest: Any, directory: Path,
                 on_ready: Callable[[], None]) -> None:
        self.name: str = manifest["metadata"]["name"]
        self.container = Container(directory)
        self.deleted = threading.Event()
        self.restarts = 0
        self._api, self._network, self._manifest = api, network, manifest
        self._spec = manifest["spec"]
        (self._main,) = self._spec["containers"]
        unknown = self._main.keys() - PLAYED_FIELDS | self._spec.keys() & {"initContainers"}
        if unknown:
            raise NotImplementedError(f"cannot play {unknown} of pod {self.name}")
        self._on_ready = on_ready
        self._address = ""
        self._failures: dict[str, int] = {}
        self._due: dict[str, float] = {}
        self._ready = False

    def play(self) -> None:
        """Returns when the pod has been deleted."""
        volumes = None
        while volumes is None and not self.deleted.is_set():
            try:
                volumes = PodVolumes(self._api, self._spec, self.container.directory / "volumes")
            except urllib.error.HTTPError:
                self.deleted.wait(1)
        if volumes:
            self._address = self._network.attach()
            self._run(volumes)
            self._network.detach(self._address)
        self.deleted.wait()
        self._request("DELETE", "", {"gracePeriodSeconds": 0, "preconditions": self._identity()})

    def address_for(self, selector: dict[str, str]) -> str | None:
        """The pod's address, if a Service with this selector should send it requests."""
        selected = selector.items() <= self._manifest["metadata"]["labels"].items()
        return self._address if selected and self._ready and not self.deleted.is_set() else None

    def _run(self, volumes: PodVolumes) -> None:
        grace = self._spec["terminationGracePeriodSeconds"]
        while True:
            self.container.start(self._container_spec(volumes))
            self._failures, self._due, self._ready = {}, {}, False
            self._report()
            while self.container.status() is None:
                if self.deleted.wait(0.5) or not self._tick(volumes):
                    self.container.stop(grace)
            self._ready = False
            if self._spec["restartPolicy"] == "Never" or self.deleted.is_set():
                return self._report("Failed" if self.container.status() else "Succeeded")
            self.restarts += 1
            self._report()
            self.deleted.wait(10)

    def _container_spec(self, volumes: PodVolumes) -> Spec:
        # A kubelet injects these even if enableServiceLinks is false.
        environment = {"KUBERNETES_SERVICE_HOST": "10.96.0.1", "KUBERNETES_SERVICE_PORT": "443"}
        for variable in self._main.get("env", []):
            value = (self._value_from(variable["valueFrom"]) if "valueFrom" in variable
                     else expand(variable.get("value", ""), environment))
            if value is not None:
                environment[variable["name"]] = value
        command = self._main.get("command", image_config()["Entrypoint"])
        security = self._spec["securityContext"]
        return Spec(
            command=[expand(word, environment) for word in command + self._main.get("args", [])],
            environment=environment, hostname=self.name, address=self._address,
            user=f"{security['runAsUser']}:{security['runAsGroup']}",
            groups=str(security.get("fsGroup", "")),
            mounts=[Mount(volumes.paths[one["name"]], one["mountPath"], one.get("readOnly", False))
                    for one in self._main.get("volumeMounts", [])],
            read_only=self._main["securityContext"]["readOnlyRootFilesystem"])

    def _value_from(self, source: Any) -> str | None:
        if "fieldRef" in source:
            return self._field(source["fieldRef"]["fieldPath"])
        reference = source["configMapKeyRef"]
        found = self._api.items(f"configmaps?fieldSelector=metadata.name={reference['name']}")
        data: dict[str, str] = found[0]["data"] if found else {}
        return data.get(reference["key"]) if reference.get("optional") else data[reference["key"]]

    def _field(self, path: str) -> str:
        metadata = self._manifest["metadata"]
        if label := re.fullmatch(r"metadata\.labels\['(.*)'\]", path):
            return str(metadata["labels"].get(label[1], ""))
        return str(metadata[path.removeprefix("metadata.")])

    def _tick(self, volumes: PodVolumes) -> bool:
        """Runs what is due. Returns false if the liveness probe demands a restart."""
        if self._is_due("volumes", 3):
            try:
                volumes.refresh()
            except urllib.error.HTTPError:
                pass  # a kubelet keeps the files of a deleted object, too
        for kind in "readinessProbe", "livenessProbe":
            probe = self._main.get(kind)
            if not probe or not self._is_due(kind, probe["periodSeconds"]):
                continue
            passed = self._probe(probe)
            self._failures[kind] = 0 if passed else self._failures.get(kind, 0) + 1
            failed = self._failures[kind] >= probe["failureThreshold"]
            if kind == "livenessProbe" and failed:
                return False
            if kind == "readinessProbe" and (failed if self._ready else passed):
                self._ready = passed
                if passed:
                    self._on_ready()
                self._report()
        return True

    def _is_due(self, task: str, period: float) -> bool:
        if time.monotonic() < self._due.get(task, 0):
            return False
        self._due[task] = time.monotonic() + period
        return True

    def _probe(self, probe: Any) -> bool:
        try:
            if "exec" in probe:
                subprocess.run(self.container.inside(probe["exec"]["command"]), check=True,
                               capture_output=True, timeout=probe["timeoutSeconds"])
                return True
            get = probe["httpGet"]
            port = {one["name"]: one["containerPort"] for one in self._main["ports"]}[get["port"]]
            unverified = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)  # as in a kubelet
            unverified.check_hostname, unverified.verify_mode = False, ssl.CERT_NONE
            urllib.request.urlopen(f"{get['scheme'].lower()}://{self._address}:{port}{get['path']}",
                                   timeout=probe["timeoutSeconds"], context=unverified).close()
            return True
        except (OSError, subprocess.SubprocessError):
            return False

    def _report(self, phase: str = "Running") -> None:
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        status = self.container.status()
        self._request("PATCH", "/status", {"metadata": self._identity(), "status": {
            "phase": phase, "podIP": self._address, "podIPs": [{"ip": self._address}],
            "conditions": [{"type": "Ready", "status": str(self._ready),
                            "lastTransitionTime": now}],
            "containerStatuses": [{
                "name": self._main["name"], "image": self._main["image"], "imageID": "",
                "ready": self._ready, "restartCount": self.restarts,
                "state": ({"running": {}} if status is None
                          else {"terminated": {"exitCode": status}})}]}})

    def _identity(self) -> dict[str, str]:
        return {"uid": self._manifest["metadata"]["uid"]}

    def _request(self, method: str, suffix: str, body: Any) -> None:
        try:
            self._api.request(method, self._api.path(f"pods/{self.name}{suffix}"), body)
        except urllib.error.HTTPError as error:
            if error.code not in (404, 409):  # deleted, or replaced by a pod of the same name
                raise

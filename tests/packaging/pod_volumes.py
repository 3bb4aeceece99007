"""A pod's volumes, with the owners and modes that a kubelet gives them."""

import base64
import os
import shutil
import tempfile
import urllib.error
from pathlib import Path
from typing import Any

from control_plane import ControlPlane
from support import run


class PodVolumes:
    def __init__(self, api: ControlPlane, spec: Any, directory: Path) -> None:
        self._api = api
        self._volumes = spec.get("volumes", [])
        self._group = spec["securityContext"].get("fsGroup", 0)
        self._projected: dict[str, dict[str, bytes]] = {}
        self.paths: dict[str, Path] = {}
        for volume in self._volumes:
            path = directory / volume["name"]
            if "persistentVolumeClaim" in volume:
                name = volume["persistentVolumeClaim"]["claimName"]
                name = api.get(f"persistentvolumeclaims/{name}")["spec"]["volumeName"]
                disk = api.request("GET", f"/api/v1/persistentvolumes/{name}")
                path = Path(disk["spec"]["hostPath"]["path"])
                (path / "lost+found").mkdir(0o700, parents=True, exist_ok=True)
            elif volume.keys() & {"emptyDir", "secret", "configMap"}:
                path.mkdir(parents=True, exist_ok=True)
                path.chmod(0o777)
            else:
                raise NotImplementedError(f"cannot play the volume {volume}")
            if self._group:
                run("chgrp", "-R", str(self._group), path)
                run("chmod", "-R", "g+rwX", path)
                run("chmod", "g+s", path)
            self.paths[volume["name"]] = path
        self.refresh()

    def refresh(self) -> None:
        """Brings Secrets and ConfigMaps up to date. Raises HTTPError if one is missing."""
        for volume in self._volumes:
            if source := volume.get("configMap"):
                data = self._api.get(f"configmaps/{source['name']}")["data"]
                files = {name: text.encode() for name, text in data.items()}
            elif source := volume.get("secret"):
                try:
                    data = self._api.get(f"secrets/{source['secretName']}")["data"]
                except urllib.error.HTTPError:
                    if not source.get("optional"):
                        raise
                    data = {}
                files = {name: base64.b64decode(text) for name, text in data.items()}
            else:
                continue
            if files != self._projected.get(volume["name"]):
                _project(files, source["defaultMode"], self.paths[volume["name"]])
                self._projected[volume["name"]] = files


def _project(files: dict[str, bytes], mode: int, directory: Path) -> None:
    """Replaces all files at once, by switching the link `..data`."""
    current, new = directory / "..data", Path(tempfile.mkdtemp(prefix="..", dir=directory))
    for name, content in files.items():
        (new / name).write_bytes(content)
        (new / name).chmod(mode)
        if not (directory / name).is_symlink():
            (directory / name).symlink_to(f"..data/{name}")
    new.chmod(0o2755)
    old = current.resolve() if current.exists() else None
    (directory / "..data_tmp").symlink_to(new.name)
    os.rename(directory / "..data_tmp", current)
    if old:
        shutil.rmtree(old)

"""A stand-in for `kubectl exec`, for the pods that node_agent.py plays in CHECK_DIRECTORY."""

import os
import sys
from pathlib import Path

from container import Container


def main() -> None:
    match sys.argv[1:]:
        case ["exec", "-i", pod, "--", *command]:
            pass
        case ["exec", pod, "--", *command]:
            os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        case unknown:
            sys.exit(f"kubectl stand-in: cannot run {unknown}")
    container = Container(Path(os.environ["CHECK_DIRECTORY"]) / "pods" / pod)
    os.execvp("nsenter", container.inside(command))


if __name__ == "__main__":
    main()

"""Upgrades a release's golden cluster one node at a time, with a rollback.

In every mix of releases, every node must give the dumps and responses that the release recorded.
"""
from pathlib import Path

from cluster import Programs, main, output_of, run, temporary_cluster
from recorded import Recording


def recorded_upgrade(old: Programs, new: Programs) -> None:
    golden = Path(__file__).resolve().parents[1] / "golden" / f"release-{old.name}"
    recording = Recording(golden / "cluster3-hints.expected")
    with temporary_cluster(3) as cluster:
        output_of(run(["tar", "--zstd", "--no-same-owner", "--strip-components=1",
                       "-C", cluster.directory, "-xf", golden / "cluster3-hints.tar.zst"]))
        cluster.start(old)
        cluster.wait_until_healthy()
        first, second, third = cluster.nodes
        for node, programs in (first, new), (second, new), (first, old), (first, new), (third, new):
            node.restart(programs)
            cluster.wait_until_healthy()
            if node is third:
                cluster.wait_until_switched()
            for coordinator, cli in zip(cluster.nodes, (old, new, new)):
                recording.check(coordinator, cli)
            print(f"every node gave the recorded responses: {node.name} runs {programs.name}")
        recording.check_writes(first, old)
        cluster.stop_and_check(new)


if __name__ == "__main__":
    main(recorded_upgrade)

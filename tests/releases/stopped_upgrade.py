"""Upgrades a stopped cluster in one step, although one of its three nodes is dead.

The other two must serve updates. A release that is too old to run beside the new programs is also
refused in a rolling upgrade, and when the dead node returns with it. So is its CLI.
"""
from cluster import (LAST_PROTOCOL, Node, Programs, main, output_of, require,
                     require_same_lines, run, temporary_cluster)
from new_features import require_old_release_refuses, use_features
from updates import Updates


def require_refused(node: Node, programs: Programs, *phrases: str) -> None:
    status, log = node.run_until_exit(programs)
    require(status == 77 and all(phrase in log for phrase in phrases),
            f"{programs.name} exited with {status} on {node.name}: {log}")
    print(f"{programs.name} was refused: {log.splitlines()[-1]}")


def stopped_upgrade(old: Programs, new: Programs) -> None:
    with temporary_cluster(3) as cluster:
        first, second, third = cluster.nodes
        cluster.start(old)
        cluster.wait_until_healthy()
        protocol = first.protocol()
        is_refused = 0 < protocol < LAST_PROTOCOL
        stored: list[str] = []
        updates = Updates()

        def add_words(*flags: str) -> None:
            batch = [f"item{i:04}\t{i}\n" if protocol else f"item{i:04}\n"
                     for i in range(len(stored), len(stored) + 500)]
            output_of(first.command(old, *flags, "add", "-", stdin="".join(batch)))
            stored.extend(batch)

        def require_served(*nodes: Node) -> None:
            updates.require_served(*nodes)
            for node in nodes:
                dump = node.command(new, "dump", *(["--weights"] if protocol else []))
                require_same_lines(output_of(dump), "".join(stored), f"the dump from {node.name}")

        add_words("--consistency", "all")
        if is_refused:
            third.kill()  # its words are in the log, which the refused program replays
            require_refused(third, new, "too new", "stop all nodes and upgrade them together")
            require_same_lines(output_of(run([old.cli, "check", "--words", third.data_dir])),
                               "".join(stored), "the directory of the refused node")
            third.start(old)
            cluster.wait_until_healthy()

        third.kill()
        for programs in (new, old, new) if protocol == LAST_PROTOCOL else (new,):
            add_words()
            first.stop()
            second.kill()
            first.start(programs)
            second.start(programs)
            second.wait_until_ready()
            require_served(first, second)
            require(first.protocol() == LAST_PROTOCOL,
                    "the dead node does not hold the latest protocol back")
            print(f"two nodes of three serve every word, and updates, with {programs.name}")

        if is_refused:
            require_refused(third, old, "too old")
        third.start(new)
        cluster.wait_until_healthy()
        cluster.wait_until_switched()
        require_served(*cluster.nodes)
        dump = first.command(old, "dump")
        require(dump.returncode == 0 if protocol == LAST_PROTOCOL
                else dump.returncode != 0 and "upgrade the CLI" in dump.stderr,
                f"the CLI of {old.name} exited with {dump.returncode}: {dump.stderr}")
        use_features(cluster)
        cluster.stop_and_check(new)
        if protocol:
            require_old_release_refuses(first, old, new)


if __name__ == "__main__":
    main(stopped_upgrade)

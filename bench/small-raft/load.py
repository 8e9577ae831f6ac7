"""The load driver for examples/27-raft/raft.py: `load.py [COMMANDS]`. README.md has the method."""

import json
import sys
from collections.abc import Callable
from pathlib import Path
from threading import Thread
from time import perf_counter, sleep

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "examples" / "27-raft"))
from raft import NO_OP, Cluster

NODES, CLIENTS, SINGLES = 3, 16, 500


def load(cluster: Cluster, phase: str, commands: int) -> None:
    def client(first: int) -> None:
        for i in range(first, commands, CLIENTS):
            cluster.update(f"{phase} {i}")

    threads = [Thread(target=client, args=(first,)) for first in range(CLIENTS)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()


def time_ms(work: Callable[[], object]) -> float:
    begun = perf_counter()
    work()
    return (perf_counter() - begun) * 1000


def check(logs: list[list[str]], expected: int) -> None:
    if any(log != logs[0] for log in logs):
        sys.exit("the nodes applied different commands")
    distinct = len(set(logs[0]) - {NO_OP})
    if distinct != expected:
        sys.exit(f"{distinct} commands were applied, not {expected}")


def main(count: str = "4000") -> None:
    if not count.isdecimal() or (commands := int(count)) < 1:
        sys.exit(f"expected a number of commands from 1, not {count}")
    applied: list[list[str]] = [[] for _ in range(NODES)]
    cluster = Cluster(NODES, lambda id, _index, command: applied[id].append(command))
    for id in range(NODES):
        cluster.start(id)
    load(cluster, "warm", commands)
    load_ms = time_ms(lambda: load(cluster, "load", commands))

    latencies = sorted(time_ms(lambda: cluster.update(f"single {i}")) for i in range(SINGLES))

    leader = cluster.update("before")
    cluster.stop(leader)
    failover_ms = time_ms(lambda: cluster.update("after"))

    applied[leader] = []
    cluster.start(leader)
    while not all("after" in log for log in applied):
        sleep(0.010)
    for id in range(NODES):
        cluster.stop(id)
    check([log[: log.index("after")] for log in applied], 2 * commands + SINGLES + 1)

    result = {
        "commands": commands,
        "commitsPerSecond": commands / load_ms * 1000,
        "latencyP50Ms": latencies[SINGLES // 2],
        "latencyP99Ms": latencies[SINGLES * 99 // 100],
        "failoverMs": failover_ms,
    }
    print(json.dumps(result))


if __name__ == "__main__":
    main(*sys.argv[1:])

"""The load driver for examples/27-raft/raft.py. README.md has the options and the method."""

import json
import os
import sys
from argparse import ArgumentParser
from pathlib import Path
from threading import Thread
from time import perf_counter, sleep

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "examples" / "27-raft"))
from raft import NO_OP, Cluster, Message

TURNS = 10
SHARES = [0, 0.01, 0.05, 0.25, 0.5, 0.75, 0.95, 0.99, 0.999, 1]

parser = ArgumentParser(description=__doc__)
parser.add_argument("--measure", choices=["commits", "failover"], default="commits")
parser.add_argument("--nodes", type=int, default=3)
parser.add_argument("--clients", type=int, default=16)
parser.add_argument("--warm-ms", type=float, default=250)
parser.add_argument("--run-ms", type=float, default=500)
options = parser.parse_args()

applied: list[list[str]] = [[] for _ in range(options.nodes)]
cluster = Cluster(options.nodes, lambda id, _index, command: applied[id].append(command))
messages = [0] * options.nodes  # by sender, whose lock guards the count
sent = [0] * options.clients


def network(message: Message) -> None:
    messages[message.sender] += 1
    cluster.deliver(message)


def load(duration_ms: float, latencies: list[float]) -> None:
    """Runs all clients for the duration, and adds the latency of each command to `latencies`."""
    end = perf_counter() + duration_ms / 1000

    def run(client: int) -> None:
        now = perf_counter()
        while True:
            cluster.update(f"{client} {sent[client]}")
            sent[client] += 1
            begun, now = now, perf_counter()
            latencies.append((now - begun) * 1e6)
            if now >= end:
                return

    threads = [Thread(target=run, args=(client,)) for client in range(options.clients)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()


def ms_since(begun: float) -> float:
    return (perf_counter() - begun) * 1000


def measure_commits() -> dict[str, object]:
    load(options.warm_ms, [])
    latencies: list[float] = []
    ms, counted = 0.0, 0
    for _ in range(TURNS):
        if os.environ.get("IN_TURN"):
            print("turn", flush=True)
            sys.stdin.readline()
        before, begun = sum(messages), perf_counter()
        load(options.run_ms / TURNS, latencies)
        ms += ms_since(begun)
        counted += sum(messages) - before
    cluster.update("last")
    commits = len(latencies)
    latencies.sort()
    latency_us = [latencies[int(share * (commits - 1))] for share in SHARES]
    return {"commits": commits, "commitsASecond": commits / ms * 1000, "latencyUs": latency_us, "messages": counted}


def measure_failover(leader: int, elect_ms: float) -> dict[str, object]:
    cluster.stop(leader)
    begun = perf_counter()
    cluster.update("last")
    failover_ms = ms_since(begun)
    applied[leader] = []
    cluster.start(leader)
    return {"electMs": elect_ms, "failoverMs": failover_ms}


def finish() -> list[str]:
    """Stops the cluster, and returns the commands from "first" to before "last" if all nodes agree on them."""
    while not all("last" in log for log in applied):
        sleep(0.010)
    for id in range(options.nodes):
        cluster.stop(id)
    logs = [log[log.index("first") : log.index("last")] for log in applied]
    if any(log != logs[0] for log in logs):
        sys.exit("the nodes applied different commands")
    distinct = len(set(logs[0]) - {NO_OP, "first"})
    if distinct != sum(sent):
        sys.exit(f"{distinct} commands were applied, not {sum(sent)}")
    return logs[0]


cluster.network = network
started = perf_counter()
for id in range(options.nodes):
    cluster.start(id)
first = cluster.update("first")
result = measure_commits() if options.measure == "commits" else measure_failover(first, ms_since(started))
# Each new leader appends an empty command.
if NO_OP in finish() and options.measure == "commits":
    result = {"interrupted": "the leader changed"}
print(json.dumps(result))

"""The driver for the rules of examples/10-raft/raft.py alone: one loop hands each message to its node, with no threads,
locks or timers. rules.go does the same in Go."""

import json
import sys
from argparse import ArgumentParser
from collections import deque
from pathlib import Path
from time import monotonic, perf_counter

ROOT = Path(__file__).resolve().parents[3]
sys.path[:0] = [str(ROOT / path) for path in ("examples/10-raft", "bench/harness")]
import clients
import raft

parser = ArgumentParser(description=__doc__)
parser.add_argument("--nodes", type=int, default=3)
parser.add_argument("--clients", type=int, default=16)
parser.add_argument("--warm-ms", type=float, default=250)
parser.add_argument("--run-ms", type=float, default=500)
options = parser.parse_args()


class Node(raft.Node):
    def reset_timer(self, duration: float) -> None:
        """Reads the clock, as the rules in Go do, but has no thread to wake."""
        self.deadline = monotonic() + duration


class Clients(clients.Clients):
    def run_all(self, clients: int, each: int) -> list[list[float]]:
        """Lets all clients propose a command and delivers the messages that commit them, so many times."""
        latencies_us = []
        for _ in range(each):
            began = perf_counter()
            for client in range(clients):
                self.sequences[client] += 1
                self.propose(client, self.sequences[client])
            deliver_all()
            if leader.commit_index != leader.last_index():
                sys.exit("a command was not committed")
            latencies_us.append((perf_counter() - began) * 1e6)
        return [latencies_us]


def deliver_all() -> None:
    """Returns once no message is under way."""
    global messages
    while queue:
        message = queue.popleft()
        nodes[message.to].on_message(message)
        messages += 1


def finish(expected: int) -> None:
    """Checks that all nodes have applied every command in the same order."""
    leader.on_timeout()  # a heartbeat tells the followers of the last commit
    deliver_all()
    if any(log != applied[0] for log in applied):
        sys.exit("the nodes applied different commands")
    distinct = len(set(applied[0]) - {raft.NO_OP})
    if distinct != expected:
        sys.exit(f"{distinct} commands were applied, not {expected}")


applied: list[list[str]] = [[] for _ in range(options.nodes)]
queue: deque[raft.Message] = deque()
messages = 0
cluster = raft.Cluster(options.nodes, lambda id, _index, command: applied[id].append(command))
cluster.network = queue.append
nodes = [Node(id, disk, cluster) for id, disk in enumerate(cluster.disks)]
leader = nodes[0]  # for good, since nothing times out
leader.become_candidate()
deliver_all()
load = Clients(options.clients, lambda client, sequence: leader.append(f"{client} {sequence}"))
lines = load.follow_orders(lambda: (messages, 0), options.warm_ms, options.run_ms)
finish(sum(load.sequences))
for line in lines:
    print(json.dumps(line))

"""Runs many nodes of a small Raft in one process. driver.ts describes the protocol."""

import ctypes
import gc
import json
import os
import sys
import threading
from argparse import ArgumentParser
from contextlib import suppress
from importlib import import_module
from pathlib import Path
from time import monotonic, sleep

EXAMPLE = Path(__file__).resolve().parents[4] / "examples/10-raft"
sys.path[:0] = [str(EXAMPLE), str(EXAMPLE / "variants")]
from raft import HEARTBEAT, NO_OP, AppendEntries, Cluster, Message, Node, RequestVote

parser = ArgumentParser(description=__doc__)
parser.add_argument("--program", default="raft")
program = import_module(parser.parse_known_args()[0].program)
clusters, size = int(os.environ["CLUSTERS"]), int(os.environ["NODES"])

NOBODY = -1
SLICE = 0.005
PR_FUTEX_HASH, SET_SLOTS = 78, 1

counts = dict.fromkeys(["started", "led", "applied", "voteRequests", "messages", "drops"], 0)
applying = threading.Lock()
latest_leader: Node


def tune() -> None:
    """Python's defaults suit a few busy threads, and not thousands that mostly wait."""
    # Every thread that waits for the GIL wakes once per interval to ask for it. These threads release it by blocking.
    sys.setswitchinterval(1)
    # A full collection visits every node's peers, and messages form no cycles.
    gc.disable()
    if sys.platform == "linux":
        # Recent kernels size a process's table of waiting threads by its cores. Older ones reject this call.
        ctypes.CDLL(None).prctl(PR_FUTEX_HASH, *map(ctypes.c_ulong, (SET_SLOTS, 16384, 0, 0)))
        # Otherwise a woken thread preempts its waker, only to wait for the GIL that the waker holds.
        with suppress(OSError):
            os.sched_setscheduler(0, os.SCHED_BATCH, os.sched_param(0))


def new_cluster() -> Cluster:
    committed = 0

    def apply(id: int, index: int, command: str) -> None:
        global latest_leader
        nonlocal committed
        with applying:
            counts["led"] += index == 1
            counts["applied"] += command != NO_OP
            if index > committed:  # the leader is the first to apply an entry
                committed, latest_leader = index, cluster.nodes[id]

    def network(message: Message) -> None:
        if message.to == NOBODY:
            return  # a reply to defer_election
        counts["messages"] += 1
        if type(message.body) is RequestVote:
            counts["voteRequests"] += 1
        if not cluster.deliver(message):
            counts["drops"] += 1

    cluster: Cluster = program.Cluster(size, apply)
    cluster.network = network
    return cluster


def defer_election(cluster: Cluster) -> None:
    """Stands in for a leader, so that the first nodes do not campaign while the others are still starting."""
    for to in cluster.nodes:
        cluster.deliver(Message(NOBODY, to, 0, AppendEntries(0, 0, [], 0)))


def start() -> None:
    paused = monotonic()
    for _ in range(clusters):
        cluster, deferred = new_cluster(), monotonic()
        for id in range(size):
            try:
                cluster.start(id)
            except RuntimeError:
                counts["threadsRefused"] = 1
                return
            counts["started"] += 1
            if monotonic() - deferred > HEARTBEAT:
                defer_election(cluster)
                deferred = monotonic()
            if monotonic() - paused > SLICE:
                sleep(0.001)
                paused = monotonic()


def crash(failure: threading.ExceptHookArgs) -> None:
    print(f"{failure.exc_type.__name__}: {failure.exc_value}", file=sys.stderr, flush=True)
    os._exit(1)


if os.environ["PYTHON_SETTINGS"] == "tuned":
    tune()
threading.excepthook = crash
for order in map(str.strip, sys.stdin):
    if order == "start":
        threading.Thread(target=start, daemon=True).start()
    if order == "propose":
        threading.Thread(target=latest_leader.propose, args=["command"], daemon=True).start()
    print(json.dumps(counts), flush=True)
os._exit(0)

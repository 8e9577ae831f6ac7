"""The Python cluster under faults, in real time. It prints the events that safety.ts checks, one a line.
PYTHONPATH has the folders of the programs, and PROGRAM names one."""

import json
import os
import sys
from importlib import import_module
from random import random, randrange
from threading import Event, Lock, Thread, Timer
from time import sleep

from raft import AppendEntries, Entry, Message, RequestVote, VoteReply

SIZE, ROUNDS = 5, 8

printing = Lock()
cut_off: set[int] = set()
reported: list[list[Entry]] = [[] for _ in range(SIZE)]
caught_up = [Event() for _ in range(SIZE)]


def emit(**event: object) -> None:
    with printing:
        print(json.dumps(event, default=vars), flush=True)


def report(id: int, kind: str, **more: object) -> None:
    """Only the thread that has the node's state may call it. Reports the changes to its log, as faults.go does."""
    log, before = cluster.disks[id].log, reported[id]
    kept = len(before) if log[: len(before)] == before else 0
    reported[id] = log.copy()
    emit(kind=kind, id=id, term=cluster.disks[id].term, kept=kept, added=log[kept:], **more)


def apply(id: int, index: int, command: str) -> None:
    report(id, "apply", index=index, command=command)
    if command == "last":
        caught_up[id].set()


def network(message: Message) -> None:
    sender, body = message.sender, message.body
    if isinstance(body, RequestVote):
        report(sender, "vote", candidate=sender)
    elif body == VoteReply(True):
        report(sender, "vote", candidate=message.to)
    else:
        report(sender, "lead" if isinstance(body, AppendEntries) else "send")
    if (sender in cut_off) != (message.to in cut_off) or random() < 0.1:
        return
    Timer(0.030 * random(), cluster.deliver, [message]).start()
    if random() < 0.1:
        Timer(0.600 * random(), cluster.deliver, [message]).start()


def start(id: int) -> None:
    report(id, "start")
    cluster.start(id)


def update(command: str) -> int:
    id = cluster.update(command)
    emit(kind="acknowledge", command=command)
    return id


sys.setswitchinterval(0.0001)  # more interleavings
cluster = import_module(os.environ["PROGRAM"]).Cluster(SIZE, apply)
cluster.network = network
clients: list[Thread] = []
for id in range(SIZE):
    start(id)
for turn in range(ROUNDS):
    # The leader ends up in a minority, where it takes commands that it cannot commit.
    cut_off = {update(str(turn)), randrange(SIZE)}
    for number in range(3):
        clients.append(Thread(target=update, args=[f"{turn} of {number}"]))
        clients[-1].start()
    sleep(0.300 * random())
    id = randrange(SIZE)
    cluster.stop(id)
    start(id)
cut_off = set()
update("last")
for client in clients:
    client.join()
for node in caught_up:
    node.wait()
for id in range(SIZE):
    cluster.stop(id)

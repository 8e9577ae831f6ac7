"""Plays a scenario of scenarios.long.test.ts. The arguments are the size of the cluster and the steps.
PYTHONPATH has the folders of the programs, and PROGRAM names one."""

import os
import sys
from importlib import import_module
from threading import Thread
from time import sleep

from raft import AppendEntries, Entry, Message

size = int(sys.argv[1])
applied: list[list[str]] = [[] for _ in range(size)]
named: dict[str, int] = {}
sent: list[int] = []
is_cut = False


def apply(id: int, index: int, command: str) -> None:
    if index == 1:
        applied[id] = []
    applied[id].append(command)


def network(message: Message) -> None:
    if is_cut or not cluster.deliver(message):
        return
    if isinstance(message.body, AppendEntries) and message.to == named.get("former"):
        sent.append(len(message.body.entries))


cluster = import_module(os.environ["PROGRAM"]).Cluster(size, apply)
cluster.network = network
for step in sys.argv[2:]:
    verb, first, second, *_ = [*step.split(), "", ""]
    id = named.get(first, int(first) if first.isdigit() else 0)
    if verb == "start":
        cluster.start(id)
    elif verb == "stop":
        cluster.stop(id)
    elif verb == "update":
        named["leader"] = cluster.update(first)
    elif verb == "repeat":
        for _ in range(id):
            cluster.update("old")
    elif verb == "propose":
        print(str(cluster.nodes[id].propose(second)).lower())
    elif verb == "cut":
        is_cut = True
    elif verb == "mend":
        named["former"], is_cut = named["leader"], False
    elif verb == "sent":
        print(sum(sent))
    elif verb == "strand":
        for _ in range(int(second)):
            Thread(target=cluster.nodes[id].propose, args=["lost"]).start()
        sleep(0.020)
    elif verb == "applied":
        while second not in applied[id]:
            sleep(0.005)
        print(applied[id].count(second))
    elif verb == "fill":
        for disk in cluster.disks:
            disk.term = int(second)
            disk.log += [Entry(1 + i * disk.term // id, "old") for i in range(id)]
for id in range(size):
    cluster.stop(id)

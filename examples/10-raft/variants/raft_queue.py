"""The small Raft in Python, in Go's idiom. A node is one
thread that owns its state, so it needs no lock. Messages,
clients and the stop signal all reach it through one queue.
The rules are those of raft.py."""

from __future__ import annotations

import sys
from dataclasses import dataclass
from pathlib import Path
from queue import Empty, SimpleQueue
from threading import Thread
from time import monotonic

sys.path.append(str(Path(__file__).resolve().parent.parent))
import raft
from raft import CLIENT_TIMEOUT, Disk, Message, Reply


@dataclass
class Proposal:
    command: str
    committed: Reply


class Node(raft.Node):
    def __init__(self, id: int, disk: Disk, cluster: raft.Cluster) -> None:
        super().__init__(id, disk, cluster)
        self.inbox: SimpleQueue[Message | Proposal | None] = SimpleQueue()
        self.threads = [Thread(target=self.run, daemon=True)]

    def stop(self) -> None:
        self.inbox.put(None)
        self.threads[0].join()

    def run(self) -> None:
        """Python has no select. One queue takes the place of
        the channels, and its timeout that of the timer."""
        while True:
            left = self.deadline - monotonic()
            if left <= 0:
                self.on_timeout()
                continue
            try:
                event = self.inbox.get(timeout=left)
            except Empty:
                continue
            if isinstance(event, Message):
                self.on_message(event)
            elif isinstance(event, Proposal):
                self.on_proposal(event)
            else:
                self.stopping = True
                self.become_follower()
                return

    def reset_timer(self, duration: float) -> None:
        self.deadline = monotonic() + duration

    def propose(self, command: str) -> bool:
        """Waits for the command to commit. After False, it may
        still commit later, or never."""
        if self.stopping:
            return False
        committed: Reply = SimpleQueue()
        self.inbox.put(Proposal(command, committed))
        try:
            return committed.get(timeout=CLIENT_TIMEOUT)
        except Empty:
            return False

    def on_proposal(self, proposal: Proposal) -> None:
        if self.role != "leader":
            proposal.committed.put(False)
            return
        self.waiting[self.last_index() + 1] = proposal.committed
        self.append(proposal.command)


class Cluster(raft.Cluster):
    node_type = Node


if __name__ == "__main__":
    raft.main(Cluster)

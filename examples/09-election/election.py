"""A node is state under one lock. One thread takes the
lock for each message, and another for each timeout."""

from __future__ import annotations

from dataclasses import dataclass
from queue import SimpleQueue
from random import random
from threading import Condition, Lock, Thread
from time import monotonic
from typing import Literal

NODES = 5
MAJORITY = 3
ELECTION_TIMEOUT = 0.1
HEARTBEAT = 0.02

Kind = Literal["vote request", "vote", "heartbeat"]


@dataclass
class Message:
    kind: Kind
    term: int
    sender: Node


@dataclass
class Leadership:
    term: int
    leader: Node
    voters: list[Node]


def random_timeout() -> float:
    return ELECTION_TIMEOUT * (1 + random())


class Node:
    def __init__(self, elected: SimpleQueue[Leadership]) -> None:
        self.peers: list[Node] = []
        self.elected = elected
        self.inbox: SimpleQueue[Message | None] = SimpleQueue()
        self.lock = Lock()
        self.timer_changed = Condition(self.lock)
        self.threads = [Thread(target=self.receive), Thread(target=self.keep_time)]

        # The lock guards these.
        self.voters: set[Node] = set()
        self.role: Literal["follower", "candidate", "leader"] = "follower"
        self.term = 0
        self.voted_for: Node | None = None
        self.deadline = monotonic() + random_timeout()
        self.stopping = False

    def start(self) -> None:
        for thread in self.threads:
            thread.start()

    def stop(self) -> None:
        with self.lock:
            self.stopping = True
            self.timer_changed.notify()
        self.inbox.put(None)
        for thread in self.threads:
            thread.join()

    def receive(self) -> None:
        while (message := self.inbox.get()) is not None:
            with self.lock:
                self.on_message(message)

    def keep_time(self) -> None:
        with self.lock:
            while not self.stopping:
                left = self.deadline - monotonic()
                if left > 0:
                    # Waiting releases the lock.
                    self.timer_changed.wait(left)
                else:
                    self.on_timeout()

    def reset_timer(self, duration: float) -> None:
        self.deadline = monotonic() + duration
        self.timer_changed.notify()

    def send(self, to: Node, kind: Kind) -> None:
        to.inbox.put(Message(kind, self.term, self))

    def announce(self) -> None:
        self.elected.put(Leadership(self.term, self, list(self.voters)))

    def on_timeout(self) -> None:
        if self.role == "leader":
            self.send_heartbeats()
        else:
            self.become_candidate()

    def become_candidate(self) -> None:
        self.role = "candidate"
        self.term += 1
        self.voted_for = self
        self.voters.clear()
        self.reset_timer(random_timeout())
        for peer in self.peers:
            self.send(peer, "vote request")
        self.on_vote(self)

    def on_message(self, message: Message) -> None:
        if message.term < self.term:
            return
        if message.term > self.term:
            self.term = message.term
            self.voted_for = None
            self.become_follower()
        if message.kind == "heartbeat":
            self.become_follower()
        elif message.kind == "vote request":
            self.on_vote_request(message.sender)
        elif message.kind == "vote":
            self.on_vote(message.sender)

    def become_follower(self) -> None:
        self.role = "follower"
        self.reset_timer(random_timeout())

    def on_vote_request(self, sender: Node) -> None:
        if self.voted_for is not None:
            return
        self.voted_for = sender
        self.send(sender, "vote")

    def on_vote(self, sender: Node) -> None:
        if self.role != "candidate":
            return
        self.voters.add(sender)
        if len(self.voters) >= MAJORITY:
            self.become_leader()

    def become_leader(self) -> None:
        self.role = "leader"
        self.send_heartbeats()
        self.announce()

    def send_heartbeats(self) -> None:
        for peer in self.peers:
            self.send(peer, "heartbeat")
        self.reset_timer(HEARTBEAT)


def show(won: Leadership, nodes: list[Node]) -> None:
    def say(node: Node, what: str) -> None:
        print(f"term {won.term}: node {nodes.index(node)} {what}")

    say(won.leader, "asks for votes")
    for voter in won.voters:
        if voter is not won.leader:
            say(voter, "votes for it")
    say(won.leader, f"leads with {len(won.voters)} of {NODES} votes")


def main() -> None:
    elected: SimpleQueue[Leadership] = SimpleQueue()
    nodes = [Node(elected) for _ in range(NODES)]
    for node in nodes:
        node.peers = [peer for peer in nodes if peer is not node]
        node.start()
    print("five nodes start")

    first = elected.get()
    show(first, nodes)
    first.leader.stop()
    print(f"node {nodes.index(first.leader)} stops")

    later = first
    while later.leader is first.leader or later.term <= first.term:
        later = elected.get()
    show(later, nodes)

    for node in first.leader.peers:
        node.stop()
    print("all nodes have stopped")


if __name__ == "__main__":
    main()

"""A node is state under one lock. Its two threads take the
lock for each message and each timeout. Clients take it
too, to append their command, and then wait for a reply."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from queue import Empty, SimpleQueue
from random import random
from threading import Condition, Lock, Thread
from time import monotonic, sleep
from typing import Literal, Union

ELECTION_TIMEOUT = 0.150
HEARTBEAT = 0.050
CLIENT_TIMEOUT = 0.300
RETRY = 0.010
MAX_ENTRIES = 16  # in one message
INBOX_SIZE = 1024
NO_OP = ""


@dataclass
class Entry:
    term: int
    command: str


class Disk:
    """The state that survives a restart. A real node would
    flush each change before it sends its next message."""

    def __init__(self) -> None:
        self.term = 0
        self.voted_for: int | None = None
        self.log = [Entry(0, NO_OP)]  # real entries start at 1


@dataclass
class Message:
    sender: int
    to: int
    term: int
    body: Body


@dataclass
class RequestVote:
    last_index: int
    last_term: int


@dataclass
class VoteReply:
    granted: bool


@dataclass
class AppendEntries:
    prev_index: int
    prev_term: int
    entries: list[Entry]
    commit_index: int


@dataclass
class AppendReply:
    success: bool
    index: int  # the leader continues after this entry


Body = Union[RequestVote, VoteReply, AppendEntries, AppendReply]
Reply = SimpleQueue[bool]  # tells a client whether it committed


@dataclass
class Peer:
    """A leader's view of another node's log."""

    id: int
    next_index: int = 0
    match_index: int = 0


def election_timeout() -> float:
    return ELECTION_TIMEOUT * (1 + random())


class Node:
    def __init__(self, id: int, disk: Disk, cluster: Cluster) -> None:
        self.id = id
        self.cluster = cluster
        self.inbox: SimpleQueue[Message | None] = SimpleQueue()
        self.threads = [
            Thread(target=self.receive, daemon=True),
            Thread(target=self.keep_time, daemon=True),
        ]
        self.lock = Lock()
        self.timer_changed = Condition(self.lock)

        # The lock guards these.
        self.disk = disk
        self.peers = {i: Peer(i) for i in range(len(cluster.disks)) if i != id}
        self.votes: set[int] = set()
        self.waiting: dict[int, Reply] = {}  # clients by log index
        self.timeout = election_timeout()
        self.deadline = monotonic() + self.timeout
        self.stopping = False
        self.role: Literal["follower", "candidate", "leader"] = "follower"
        self.commit_index = 0

    def start(self) -> None:
        for thread in self.threads:
            thread.start()

    def stop(self) -> None:
        with self.lock:
            self.stopping = True
            self.become_follower()
            self.timer_changed.notify()
        self.inbox.put(None)  # wakes the receiving thread
        for thread in self.threads:
            thread.join()

    def deliver(self, message: Message) -> bool:
        # The sender holds its own lock. If it took this node's
        # too, two nodes could wait for each other forever.
        if fits := self.inbox.qsize() < INBOX_SIZE:
            self.inbox.put(message)
        return fits

    def receive(self) -> None:
        while True:
            message = self.inbox.get()
            with self.lock:
                if message is None or self.stopping:
                    return
                self.on_message(message)

    def keep_time(self) -> None:
        with self.lock:
            while not self.stopping:
                left = self.deadline - monotonic()
                if left > 0:
                    self.timer_changed.wait(left)
                else:
                    self.on_timeout()

    def reset_timer(self, duration: float) -> None:
        deadline = monotonic() + duration
        # The timer thread finds a later deadline by itself.
        if deadline < self.deadline:
            self.timer_changed.notify()
        self.deadline = deadline

    def propose(self, command: str) -> bool:
        """Waits for the command to commit. After False, it may
        still commit later, or never."""
        # Written in C, a SimpleQueue is faster than a Condition.
        committed: Reply = SimpleQueue()
        with self.lock:
            if self.role != "leader":
                return False
            self.waiting[self.last_index() + 1] = committed
            self.append(command)
        try:
            return committed.get(timeout=CLIENT_TIMEOUT)
        except Empty:
            return False

    # All methods from here on run with the lock held.

    def on_timeout(self) -> None:
        if self.role != "leader":
            self.become_candidate()
            return
        for peer in self.peers.values():
            self.replicate(peer)
        self.reset_timer(HEARTBEAT)

    def on_message(self, message: Message) -> None:
        sender, body = message.sender, message.body
        if message.term > self.disk.term:
            self.disk.term, self.disk.voted_for = message.term, None
            self.become_follower()
        if message.term < self.disk.term:
            self.refuse(sender, body)
        elif isinstance(body, RequestVote):
            self.send(sender, self.on_request_vote(sender, body))
        elif isinstance(body, VoteReply):
            self.on_vote_reply(sender, body)
        elif isinstance(body, AppendEntries):
            self.send(sender, self.on_append_entries(body))
        else:
            self.on_append_reply(sender, body)

    def refuse(self, sender: int, body: Body) -> None:
        """A refusal tells the sender that its term is over (§5.1)."""
        if isinstance(body, RequestVote):
            self.send(sender, VoteReply(False))
        elif isinstance(body, AppendEntries):
            self.send(sender, AppendReply(False, self.last_index()))

    def become_follower(self) -> None:
        if self.role == "leader":
            self.reset_timer(self.timeout)
        self.role = "follower"
        for client in self.waiting.values():
            client.put(False)
        self.waiting.clear()

    def become_candidate(self) -> None:
        self.role = "candidate"
        self.disk.term += 1
        self.disk.voted_for = self.id
        self.timeout = election_timeout()  # a new draw breaks a tie
        self.reset_timer(self.timeout)
        request = RequestVote(self.last_index(), self.term_at(self.last_index()))
        for id in self.peers:
            self.send(id, request)
        self.votes.clear()
        self.on_vote_reply(self.id, VoteReply(True))

    def become_leader(self) -> None:
        self.role = "leader"
        for peer in self.peers.values():
            peer.next_index, peer.match_index = self.last_index() + 1, 0
        self.reset_timer(HEARTBEAT)
        # Entries of earlier terms commit with this one (§8).
        self.append(NO_OP)

    def on_request_vote(self, sender: int, request: RequestVote) -> VoteReply:
        """One vote a term (§5.2), and none for a candidate whose
        log is behind: it may lack a committed entry (§5.4.1)."""
        own = (self.term_at(self.last_index()), self.last_index())
        up_to_date = (request.last_term, request.last_index) >= own
        free = self.disk.voted_for in (None, sender)
        granted = free and up_to_date
        if granted:
            self.disk.voted_for = sender
            self.reset_timer(self.timeout)
        return VoteReply(granted)

    def on_vote_reply(self, sender: int, reply: VoteReply) -> None:
        if self.role != "candidate" or not reply.granted:
            return
        self.votes.add(sender)
        if len(self.votes) >= self.cluster.majority:
            self.become_leader()

    def append(self, command: str) -> None:
        self.disk.log.append(Entry(self.disk.term, command))
        for peer in self.peers.values():
            self.replicate(peer)
        self.advance_commit()

    def replicate(self, peer: Peer) -> None:
        """Sends the next entries, or none as a heartbeat. If they
        are lost, the peer refuses the message after them."""
        entries = self.disk.log[peer.next_index : peer.next_index + MAX_ENTRIES]
        prev = peer.next_index - 1
        request = AppendEntries(prev, self.term_at(prev), entries, self.commit_index)
        self.send(peer.id, request)
        peer.next_index += len(entries)

    def on_append_entries(self, request: AppendEntries) -> AppendReply:
        self.become_follower()
        self.reset_timer(self.timeout)
        index = request.prev_index
        if index > self.last_index():
            return AppendReply(False, self.last_index())
        if self.term_at(index) != request.prev_term:
            # Go back by one message. Committed entries never differ.
            return AppendReply(False, max(index - MAX_ENTRIES, self.commit_index))
        for entry in request.entries:
            index += 1
            # Only a conflict cuts the log; a late copy must not (§5.3).
            if index > self.last_index() or self.term_at(index) != entry.term:
                self.disk.log[index:] = [entry]
        self.commit(min(request.commit_index, index))
        return AppendReply(True, index)

    def on_append_reply(self, sender: int, reply: AppendReply) -> None:
        if self.role != "leader":
            return
        peer = self.peers[sender]
        if not reply.success:
            peer.next_index = min(reply.index, self.last_index()) + 1
        elif reply.index > peer.match_index:
            peer.match_index = reply.index
            self.advance_commit()
        if peer.next_index <= self.last_index():
            self.replicate(peer)

    def advance_commit(self) -> None:
        stored = [peer.match_index for peer in self.peers.values()]
        index = sorted([self.last_index(), *stored])[-self.cluster.majority]
        # An entry of an earlier term can be overwritten even
        # though a majority has it (§5.4.2, Figure 8).
        if self.term_at(index) == self.disk.term:
            self.commit(index)

    def commit(self, up_to: int) -> None:
        for entry in self.disk.log[self.commit_index + 1 : up_to + 1]:
            self.commit_index += 1
            self.cluster.apply(self.id, self.commit_index, entry.command)
            if client := self.waiting.pop(self.commit_index, None):
                client.put(True)

    def send(self, to: int, body: Body) -> None:
        self.cluster.network(Message(self.id, to, self.disk.term, body))

    def last_index(self) -> int:
        return len(self.disk.log) - 1

    def term_at(self, index: int) -> int:
        return self.disk.log[index].term


# The state machine. Each node calls it in log order, and
# from index 1 again after a restart.
Apply = Callable[[int, int, str], None]  # id, index, command


class Cluster:
    node_type = Node

    def __init__(self, size: int, apply: Apply) -> None:
        self.disks = [Disk() for _ in range(size)]
        self.majority = size // 2 + 1
        self.apply = apply
        self.nodes: dict[int, Node] = {}
        # Replace this to lose, delay or repeat messages.
        self.network: Callable[[Message], object] = self.deliver
        self.running: set[int] = set()
        self.leader = 0  # a guess

    def start(self, id: int) -> None:
        if id not in self.running:
            self.nodes[id] = self.node_type(id, self.disks[id], self)
            self.running.add(id)
            self.nodes[id].start()

    def stop(self, id: int) -> None:
        if id in self.running:
            self.running.remove(id)
            self.nodes[id].stop()

    def deliver(self, message: Message) -> bool:
        """Returns False if the message is lost."""
        return message.to in self.running and self.nodes[message.to].deliver(message)

    def update(self, command: str) -> int:
        """Tries node after node, and returns the one that commits
        the command. A retry can commit it a second time."""
        id = self.leader
        while not (id in self.nodes and self.nodes[id].propose(command)):
            id = (id + 1) % len(self.disks)
            sleep(RETRY)
        self.leader = id
        return id


def main(cluster_type: type[Cluster] = Cluster) -> None:
    applied: SimpleQueue[tuple[int, int, str]] = SimpleQueue()

    def report(id: int, _index: int, status: str) -> None:
        applied.put((id, cluster.disks[id].term, status))

    cluster = cluster_type(3, report)
    statuses = ["", "", ""]

    def show_next(verb: str, status: str) -> int:
        """Prints and returns the next node to reach the status."""
        while True:
            id, term, reported = applied.get()
            if reported == status and statuses[id] != status:
                statuses[id] = status
                print(f"term {term}: node {id} {verb} {status}")
                return id

    for id in range(3):
        cluster.start(id)
    print("three nodes start")
    print("a client sets the status to green")
    cluster.update("green")
    # The first node to apply an entry is always the leader.
    first = show_next("leads and commits", "green")
    show_next("applies", "green")
    show_next("applies", "green")

    cluster.stop(first)
    print(f"node {first} stops")
    print("a client sets the status to red")
    cluster.update("red")
    show_next("leads and commits", "red")
    show_next("applies", "red")

    cluster.start(first)
    print(f"node {first} restarts")
    show_next("catches up to", "red")
    for id in range(3):
        cluster.stop(id)
    print("all nodes have stopped")


if __name__ == "__main__":
    main()

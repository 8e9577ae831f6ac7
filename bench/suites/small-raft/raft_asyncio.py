"""The small Raft on asyncio, with its clients: raft_queue.py with tasks in place of the operating system's threads.

The event loop has a thread of its own, so that the nodes run while the driver waits for its turn.
"""

from __future__ import annotations

import asyncio
from collections.abc import Coroutine
from threading import Thread
from time import monotonic, perf_counter
from typing import Any, TypeVar

import clients
import raft
import raft_queue
from raft import CLIENT_TIMEOUT, INBOX_SIZE, RETRY, Message
from raft_queue import Proposal

T = TypeVar("T")

loop = asyncio.new_event_loop()
Thread(target=loop.run_forever, daemon=True).start()


def on_loop(coroutine: Coroutine[Any, Any, T]) -> T:
    return asyncio.run_coroutine_threadsafe(coroutine, loop).result()


class Reply(asyncio.Future):
    """A future with the method by which the rules answer a client. The first answer counts."""

    def put(self, committed: bool) -> None:
        if not self.done():
            self.set_result(committed)


class Node(raft_queue.Node):
    def start(self) -> None:
        async def begin() -> None:
            self.inbox = asyncio.Queue()
            self.timer = loop.call_at(self.deadline, self.inbox.put_nowait, "timer")
            self.task = loop.create_task(self.run())

        on_loop(begin())

    def stop(self) -> None:
        async def end() -> None:
            self.stopping = True
            self.task.cancel()
            self.timer.cancel()
            self.become_follower()

        on_loop(end())

    def deliver(self, message: Message) -> bool:
        if fits := self.inbox.qsize() < INBOX_SIZE:
            self.inbox.put_nowait(message)
        return fits

    async def run(self) -> None:
        while True:
            event = await self.inbox.get()
            if isinstance(event, Message):
                self.on_message(event)
            elif isinstance(event, Proposal):
                self.on_proposal(event)
            else:
                self.keep_time()

    def keep_time(self) -> None:
        if self.deadline <= monotonic():
            self.on_timeout()
        self.timer.cancel()
        self.timer = loop.call_at(self.deadline, self.inbox.put_nowait, "timer")

    def reset_timer(self, duration: float) -> None:
        deadline = monotonic() + duration
        # The timer finds a later deadline by itself.
        if deadline < self.deadline:
            self.inbox.put_nowait("timer")
        self.deadline = deadline

    async def propose(self, command: str) -> bool:
        if self.stopping:
            return False
        committed = Reply(loop=loop)
        self.inbox.put_nowait(Proposal(command, committed))
        timeout = loop.call_later(CLIENT_TIMEOUT, committed.put, False)
        try:
            return await committed
        finally:
            timeout.cancel()


class Cluster(raft.Cluster):
    node_type = Node

    async def commit(self, command: str) -> int:
        id = self.leader
        while not (id in self.nodes and await self.nodes[id].propose(command)):
            id = (id + 1) % len(self.disks)
            await asyncio.sleep(RETRY)
        self.leader = id
        return id

    def update(self, command: str) -> int:
        return on_loop(self.commit(command))


class Clients(clients.Clients):
    """Clients as tasks. `propose` returns a coroutine."""

    def run_all(self, clients: int, each: int) -> list[list[float]]:
        async def together() -> list[list[float]]:
            return await asyncio.gather(*(self.run(client, each) for client in range(clients)))

        return on_loop(together())

    async def run(self, client: int, each: int) -> list[float]:
        latencies_us = []
        for _ in range(each):
            self.sequences[client] += 1
            sequence = self.sequences[client]
            began = perf_counter() if (client + sequence) % clients.SAMPLED_EVERY == 0 else 0
            await self.propose(client, sequence)
            if began:
                latencies_us.append((perf_counter() - began) * 1e6)
        return latencies_us

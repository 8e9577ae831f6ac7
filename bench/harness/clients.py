"""The load that the parent orders for each turn of a cluster, as in src/tools/benchmark/raft/load.ts."""

from __future__ import annotations

import os
import sys
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass, field
from time import perf_counter, process_time

from measure import is_alone, turn

LATENCY_SHARES = (0, 0.01, 0.05, 0.25, 0.5, 0.75, 0.95, 0.99, 0.999, 1)
SAMPLED_EVERY = 17


@dataclass
class Window:
    """The measured turns of one load."""

    clients: int
    traffic: tuple[int, int]
    began: float
    commits: int = 0
    wall: float = 0
    latencies_us: list[float] = field(default_factory=list)

    def close(self, ended: float, traffic: tuple[int, int]) -> dict[str, object]:
        ordered = sorted(self.latencies_us) or [0.0]
        return {
            "clients": self.clients,
            "commits": self.commits,
            "commitsASecond": self.commits / self.wall,
            "processorMs": (ended - self.began) * 1000,
            "messages": traffic[0] - self.traffic[0],
            "drops": traffic[1] - self.traffic[1],
            "peakBytes": peak_bytes(),
            "latencyUs": [ordered[int(share * (len(ordered) - 1))] for share in LATENCY_SHARES],
        }


def peak_bytes() -> int | None:
    """Returns the most resident memory that this process has had so far, or None outside Linux."""
    with suppress(OSError, IndexError), open("/proc/self/status") as status:
        return 1024 * int(status.read().split("VmHWM:")[1].split()[0])
    return None


def set_batch_scheduling(is_on: bool) -> None:
    """Keeps a woken thread from preempting its waker, only to wait for the GIL. With several clients, some would starve."""
    if sys.platform != "linux":
        return
    policy = os.SCHED_BATCH if is_on else os.SCHED_OTHER
    for thread in threading.enumerate():
        with suppress(OSError):  # the thread may have ended
            os.sched_setscheduler(thread.native_id or 0, policy, os.sched_param(0))


class Clients:
    """Clients that keep their threads and their sequence numbers from turn to turn."""

    def __init__(self, count: int, propose: Callable[[int, int], object]) -> None:
        self.sequences = [0] * count
        self.propose = propose
        self.threads = ThreadPoolExecutor(count)

    def follow_orders(
        self, traffic: Callable[[], tuple[int, int]], warm_ms: float, run_ms: float
    ) -> list[dict[str, object]]:
        """Returns a line for each report. `traffic` tells the messages so far, and how many were dropped."""
        lines, window, is_single = [], None, False
        for order in self.own_orders(warm_ms, run_ms) if is_alone() else iter(turn, None):
            kind, *numbers = order.split()
            if kind == "report" and window:
                lines.append(window.close(process_time(), traffic()))
                window = None
                continue
            clients, each = map(int, numbers)
            if is_single != (clients == 1):
                is_single = clients == 1
                set_batch_scheduling(is_single)
            if kind == "run":
                window = window or Window(clients, traffic(), process_time())
            began = perf_counter()
            latencies_us = self.run_all(clients, each)
            if kind == "run" and window:
                window.wall += perf_counter() - began
                window.commits += clients * each
                window.latencies_us += [latency for own in latencies_us for latency in own]
        return lines

    def run_all(self, clients: int, each: int) -> list[list[float]]:
        """Returns some latencies of each client."""
        stride = SAMPLED_EVERY if clients * each >= SAMPLED_EVERY else 1
        return list(self.threads.map(self.run, range(clients), [each] * clients, [stride] * clients))

    def run(self, client: int, each: int, stride: int) -> list[float]:
        latencies_us = []
        for _ in range(each):
            self.sequences[client] += 1
            sequence = self.sequences[client]
            began = perf_counter() if (client + sequence) % stride == 0 else 0
            self.propose(client, sequence)
            if began:
                latencies_us.append((perf_counter() - began) * 1e6)
        return latencies_us

    def own_orders(self, warm_ms: float, run_ms: float) -> Iterator[str]:
        clients = len(self.sequences)
        for kind, length_ms in (("warm", warm_ms), ("run", run_ms)):
            end = perf_counter() + length_ms / 1000
            while True:
                yield f"{kind} {clients} {1 + 1000 // clients}"
                if perf_counter() >= end:
                    break
        yield "report"

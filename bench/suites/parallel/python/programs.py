"""The programs for threads and processes, which differ only in how to start them and in their queue."""

import multiprocessing
import os
import queue
import threading
from collections.abc import Callable
from concurrent.futures import Executor, ProcessPoolExecutor, ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

from payload import KINDS

BATCH = 64
BATCHES = 16
CPU_PARTS = 16


@dataclass(frozen=True)
class Substrate:
    start: Callable[..., Any]  # a Thread or a Process
    queue: Callable[[int], Any]
    simple_queue: Callable[[], Any]  # faster, but without a bound
    pool: Callable[..., Executor]


SUBSTRATES = {
    "threads": Substrate(threading.Thread, queue.Queue, queue.SimpleQueue, ThreadPoolExecutor),
    "processes": Substrate(
        multiprocessing.Process, multiprocessing.Queue, multiprocessing.SimpleQueue, ProcessPoolExecutor
    ),
}


# The functions to start. They are at the top level because a new process may look them up by name.


def end_with_parent() -> None:
    """A parent that is killed cannot end its processes, so each watches it."""
    if (parent := multiprocessing.parent_process()) is not None:
        threading.Thread(target=lambda: (parent.join(), os._exit(0)), daemon=True).start()


def serve(sizes: Any, body: Callable[..., None], *args: object) -> None:
    end_with_parent()
    while True:
        body(*args, sizes.get())


def echo(pings, pongs, size: int) -> None:
    for _ in range(size):
        pongs.put(pings.get() + 1)


def produce(values, payload: str, size: int) -> None:
    make = KINDS[payload].make
    for i in range(size):
        values.put(make(i))


def produce_batches(values, size: int) -> None:
    for first in range(0, size, BATCH):
        values.put(list(range(first, min(first + BATCH, size))))


def consume(values, sums, _size: int) -> None:
    total = 0
    while (value := values.get()) is not None:
        total += value
    sums.put(total)


def identity(n: int) -> int:
    return n


def count_primes(limit: int, part: int) -> int:
    count = 1 if part == 0 and limit > 2 else 0
    for n in range(3 + 2 * part, limit, 2 * CPU_PARTS):
        divisor = 3
        while divisor * divisor <= n:
            if n % divisor == 0:
                break
            divisor += 2
        else:
            count += 1
    return count


# The programs.


def partner(on: Substrate, body: Callable[..., None], *args: object) -> Callable[[int], None]:
    """Starts a thread or process that serves all runs of a program, so that no run times its start.
    The returned function lets it call `body` with the arguments and the size of a run."""
    sizes = on.simple_queue()
    on.start(target=serve, args=(sizes, body, *args), daemon=True).start()
    return sizes.put


def ping_pong(on: Substrate):
    pings, pongs = on.simple_queue(), on.simple_queue()
    begin = partner(on, echo, pings, pongs)

    def run(size: int) -> int:
        begin(size)
        total = 0
        for i in range(size):
            pings.put(i)
            total += pongs.get()
        return total

    return run


def stream(on: Substrate, capacity: int, payload: str):
    weigh = KINDS[payload].weigh
    # Python has no unbuffered queue, so a queue of 1 replaces it.
    values = on.queue(max(1, capacity))
    begin = partner(on, produce, values, payload)

    def run(size: int) -> int:
        begin(size)
        return sum(weigh(values.get()) for _ in range(size))

    return run


def batches(on: Substrate):
    values = on.queue(BATCHES)
    begin = partner(on, produce_batches, values)

    def run(size: int) -> int:
        begin(size)
        return sum(sum(values.get()) for _ in range(0, size, BATCH))

    return run


def fan_out(on: Substrate, workers: int):
    values, sums = on.queue(128), on.simple_queue()
    consumers = [partner(on, consume, values, sums) for _ in range(workers)]

    def run(size: int) -> int:
        for begin in consumers:
            begin(size)
        for i in range(size):
            values.put(i)
        for _ in consumers:
            values.put(None)
        return sum(sums.get() for _ in consumers)

    return run


class Pools:
    """The pools of a process, created on first use and then kept warm."""

    def __init__(self, on: Substrate) -> None:
        self._on = on
        self._made: dict[int, Executor] = {}

    def of(self, workers: int) -> Executor:
        if workers not in self._made:
            self._made[workers] = self._on.pool(workers, initializer=end_with_parent)
        return self._made[workers]

    def shutdown(self) -> None:
        for pool in self._made.values():
            pool.shutdown()


def cpu(pools: Pools, workers: int):
    def run(limit: int) -> int:
        parts = range(CPU_PARTS)
        return sum(pools.of(workers).map(count_primes, [limit] * CPU_PARTS, parts))

    return run


def call(pools: Pools):
    def run(size: int) -> int:
        return sum(pools.of(1).submit(identity, i).result() for i in range(size))

    return run


def calls(pools: Pools):
    def run(size: int) -> int:
        total = 0
        for first in range(0, size, BATCH):
            total += sum(pools.of(1).map(identity, range(first, min(first + BATCH, size))))
        return total

    return run

"""The workers are processes, so that each has its own GIL.
`multiprocessing` has events and queues that work
between processes."""

from __future__ import annotations

from dataclasses import dataclass
from hashlib import sha256
from multiprocessing import Event, Process, SimpleQueue, synchronize

WORKERS = 2
RANGES = 20
RANGE_SIZE = 50_000


def hash_of(pin: int) -> bytes:
    return sha256(str(pin).encode()).digest()


WANTED = hash_of(123_456)


@dataclass
class Result:
    pin: int | None
    tried: int


def search(stop: synchronize.Event, starts: SimpleQueue[int | None]) -> Result:
    tried = 0
    while (start := starts.get()) is not None:
        for pin in range(start, start + RANGE_SIZE):
            if stop.is_set():
                return Result(None, tried)
            tried += 1
            if hash_of(pin) == WANTED:
                return Result(pin, tried)
    return Result(None, tried)


def work(
    stop: synchronize.Event, starts: SimpleQueue[int | None], results: SimpleQueue[Result]
) -> None:
    results.put(search(stop, starts))


def main() -> None:
    starts: SimpleQueue[int | None] = SimpleQueue()
    for i in range(RANGES):
        starts.put(i * RANGE_SIZE)
    for _ in range(WORKERS):
        starts.put(None)

    stop = Event()
    results: SimpleQueue[Result] = SimpleQueue()
    for _ in range(WORKERS):
        Process(target=work, args=[stop, starts, results]).start()

    tried = 0
    for _ in range(WORKERS):
        result = results.get()
        tried += result.tried
        if result.pin is not None:
            stop.set()
            print("the PIN is", result.pin)
    print(f"of {RANGES * RANGE_SIZE} PINs, the workers tried {tried}")


if __name__ == "__main__":
    main()

"""The GIL lets only one thread run at a time, but it can
pass to the other thread between a read and a write."""

from queue import Queue
from sys import setswitchinterval
from threading import Barrier, Lock, Thread

WORKERS = 2
ROUNDS = 100_000


class Counter:
    def __init__(self) -> None:
        self.value = 0

    def load(self) -> int:
        return self.value

    def store(self, value: int) -> None:
        self.value = value


class Shared:
    def __init__(self) -> None:
        self.ready = Barrier(WORKERS)
        self.unprotected = Counter()
        self.locked = Counter()
        self.lock = Lock()
        self.in_place = Counter()
        self.amounts: Queue[int] = Queue(1024)


def add_unprotected(shared: Shared) -> None:
    shared.unprotected.store(shared.unprotected.load() + 1)


def add_with_lock(shared: Shared) -> None:
    with shared.lock:
        shared.locked.store(shared.locked.load() + 1)


def add_in_place(shared: Shared) -> None:
    # Not a repair: this only looks atomic.
    shared.in_place.value += 1


def ask_owner(shared: Shared) -> None:
    shared.amounts.put(1)


def own(shared: Shared) -> int:
    counter = 0
    for _ in range(WORKERS * ROUNDS):
        counter += shared.amounts.get()
    return counter


def work(shared: Shared) -> None:
    shared.ready.wait()
    for add in [add_unprotected, add_with_lock, add_in_place, ask_owner]:
        for _ in range(ROUNDS):
            add(shared)


def main() -> None:
    # By default a turn lasts 5 ms, enough for a whole loop.
    setswitchinterval(0.0001)
    shared = Shared()
    workers = [Thread(target=work, args=[shared]) for _ in range(WORKERS)]
    for worker in workers:
        worker.start()
    owned = own(shared)
    for worker in workers:
        worker.join()

    print("expected:", WORKERS * ROUNDS)
    print("unprotected:", shared.unprotected.load())
    print("lock:", shared.locked.load())
    print("+= (not atomic):", shared.in_place.load())
    print("one owner:", owned)


if __name__ == "__main__":
    main()

"""A Process is used like a Thread, but has its own
interpreter and GIL. It gets a copy of an ordinary list,
so the counts are kept in shared memory."""

from __future__ import annotations

from ctypes import Array, c_int
from math import ceil, isqrt
from multiprocessing import Process, RawArray

LIMIT = 200_000
PARTS = 2
PART_SIZE = ceil(LIMIT / PARTS)


def is_prime(n: int) -> bool:
    for d in range(2, isqrt(n) + 1):
        if n % d == 0:
            return False
    return n >= 2


def count_primes(start: int) -> int:
    end = min(start + PART_SIZE, LIMIT)
    return sum(is_prime(n) for n in range(start, end))


def work(part: int, counts: Array[c_int]) -> None:
    counts[part] = count_primes(part * PART_SIZE)


def main() -> None:
    counts = RawArray(c_int, PARTS)
    workers = [Process(target=work, args=[part, counts]) for part in range(PARTS)]
    for worker in workers:
        worker.start()

    for worker in workers:
        worker.join()
    print(f"{sum(counts)} primes below {LIMIT}")


if __name__ == "__main__":
    main()

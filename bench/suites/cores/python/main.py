"""Counts primes in one or more threads, and follows the same orders as bench/suites/cores/child.ts."""

import json
import sys
from pathlib import Path
from threading import Thread
from time import perf_counter

sys.path.append(str(Path(__file__).parents[3] / "harness"))

from measure import turn


def count_primes(limit: int, part: int, parts: int) -> int:
    count = 0
    for block in range(100 * part, limit, 100 * parts):
        for n in range(block + 1, block + 100, 2):
            divisor = 3
            while divisor * divisor <= n and n % divisor != 0:
                divisor += 2
            if n > 1 and divisor * divisor > n:
                count += 1
    return count


def count_in_parts(limit: int, parts: int) -> int:
    counts: list[int] = []

    def count(part: int) -> None:
        counts.append(count_primes(limit, part, parts))

    threads = [Thread(target=count, args=(part,)) for part in range(parts)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return sum(counts)


while order := turn():
    limit, parts = map(int, order.split())
    began = perf_counter()
    answer = count_in_parts(limit, parts)
    print(json.dumps({"ms": (perf_counter() - began) * 1000, "answer": answer}), flush=True)

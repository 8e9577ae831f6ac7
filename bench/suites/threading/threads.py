"""Measures Python's threads like child.ts: threads.py {start,memory} COUNT"""

import json
import sys
import threading
import time
from pathlib import Path
from queue import Queue

sys.path.insert(0, str(Path(__file__).parents[2] / "harness"))
from measure import memory


def start_and_join(count: int) -> dict:
    total = 0
    lock = threading.Lock()

    def add(i: int) -> None:
        nonlocal total
        with lock:
            total += i

    begun = time.perf_counter_ns()
    threads = [threading.Thread(target=add, args=(i,)) for i in range(count)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    elapsed = time.perf_counter_ns() - begun
    return {"answer": total, "value": elapsed / count}


def park(count: int):
    """Starts threads that each wait for a number. The returned function releases them."""
    queue = Queue()
    started = threading.Semaphore(0)
    sums = []

    def wait() -> None:
        started.release()
        sums.append(queue.get())

    threads = [threading.Thread(target=wait) for _ in range(count)]
    for thread in threads:
        thread.start()
    for _ in threads:
        started.acquire()

    def release() -> int:
        for i in range(count):
            queue.put(i)
        for thread in threads:
            thread.join()
        return sum(sums)

    return release


subject, count = sys.argv[1], int(sys.argv[2])
measured = start_and_join(count) if subject == "start" else memory(park, count)
print(json.dumps({"size": count, "expected": count * (count - 1) // 2, **measured}))

"""Measures Python's threads like child.ts: main.py --effort brief start=2000 memory=2000"""

import argparse
import json
import sys
import threading
import time
from pathlib import Path
from queue import Queue

sys.path.insert(0, str(Path(__file__).parents[3] / "harness"))
from measure import memory, read_asked, turn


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
    return {"answer": total, "value": elapsed / count, "batches": [elapsed / count]}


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


parser = argparse.ArgumentParser()
parser.add_argument("--effort")
parser.add_argument("asked", nargs="+", type=read_asked)
for name, count, _ in parser.parse_args().asked:
    turn()
    measured = start_and_join(count) if name == "start" else memory(park, count)
    print(json.dumps({"workload": name, "size": count, **measured}), flush=True)

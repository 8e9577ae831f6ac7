"""Measures the Python programs; the limits are those of bench/harness/measure.ts and latency.ts."""

from __future__ import annotations

import gc
import math
import mmap
import os
import subprocess
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass
from statistics import geometric_mean, median

WAKE_BATCHES = 6
SIZE_STEP = 80
RUN_NS = 2e6
TRIES = 3
LATENCY_SHARES = (0.05, 0.25, 0.5, 0.75, 0.95, 0.99, 1)


@dataclass(frozen=True)
class Pace:
    """The durations of a measurement."""

    batch_ns: float
    warm_ns: float
    batches: int
    enough_ns: float


BRIEF_PACE = Pace(10e6, 50e6, 20, 240e6)
PACES = {"quick": BRIEF_PACE, "brief": BRIEF_PACE, "full": Pace(60e6, 250e6, 10, 1e9)}


def read_asked(argument: str) -> tuple[str, int, bool]:
    """Parses the output of bench/harness/workload-size.ts, spawn=20000 or ping-pong>=80, into a workload, its size, and
    whether the program may increase the size. The programs have no default sizes."""
    name, size = argument.split("=")
    return name.removesuffix(">"), int(size), name.endswith(">")


@dataclass(frozen=True)
class Scale:
    """The number of operations in a run, and how often to repeat it."""

    operations: Callable[[int], int]
    calibrated: bool
    quick: bool
    pace: Pace


def one_each(size: int) -> int:
    return size


def timed(program, size: int) -> tuple[int, int]:
    start = time.perf_counter_ns()
    answer = program(size)
    return answer, time.perf_counter_ns() - start


def speed(program, size: int, scale: Scale) -> dict:
    """Finds the size, warms up and measures batches, one per turn. A quick run runs only once."""
    if scale.quick:
        answer, elapsed = timed(program, size)
        value = elapsed / scale.operations(size)
        return {"answer": answer, "value": value, "batches": [value]}
    pace = scale.pace
    if scale.calibrated:
        size = calibrate(program, size)
    began_ns = time.process_time_ns()
    runs, answer = batch(program, size, pace.warm_ns)
    answers = {answer}
    # Python has no JIT compiler to warm up, so a warm-up longer than all batches counts as a measurement.
    batches = [runs] if runs[0] >= pace.enough_ns else []
    if not batches:
        began_ns = time.process_time_ns()
    while len(batches) < pace.batches and sum(map(sum, batches)) < pace.enough_ns:
        turn()
        runs, answer = batch(program, size, pace.batch_ns)
        answers.add(answer)
        batches.append(runs)
    spent_ns = (time.process_time_ns() - began_ns) / sum(map(len, batches)) / scale.operations(size)
    values = [sum(runs) / len(runs) / scale.operations(size) for runs in batches]
    value = geometric_mean(values)
    return {"size": size, "answer": only(answers), "value": value, "batches": values, "processorValue": spent_ns}


def is_alone() -> bool:
    """True if this process was started by hand."""
    return "IN_TURN" not in os.environ


def turn() -> str | None:
    """Waits until the others are idle, as src/tools/benchmark/processes/slice.ts does. Returns the order for this turn, or None
    if there are no more turns."""
    if is_alone():
        return ""
    print("turn", file=sys.__stdout__, flush=True)
    return sys.stdin.readline() or None


def batch(program, size: int, length_ns: float) -> tuple[list[int], int]:
    """Repeats the program for at least length_ns, and returns the durations of its runs."""
    runs, answers = [], set()
    while sum(runs) < length_ns:
        answer, elapsed = timed(program, size)
        answers.add(answer)
        runs.append(elapsed)
    return runs, only(answers)


def calibrate(program, size: int) -> int:
    """Increases the size until the fastest of several runs is long enough."""
    while True:
        elapsed = timed(program, size)[1]
        for _ in range(TRIES):
            if elapsed >= RUN_NS / 2:
                elapsed = min(elapsed, timed(program, size)[1])
        if elapsed >= RUN_NS / 2:
            return size
        factor = min(10, max(1.5, RUN_NS / max(1, elapsed)))
        size = math.ceil(size * factor / SIZE_STEP) * SIZE_STEP


def wake(park, count: int, scale: Scale) -> dict:
    """Measures how long it takes to wake parked threads. The first half of the measurements is warm-up."""
    answers = set()
    batches = []
    start = time.perf_counter_ns()
    while True:
        release = park(count)
        begun = time.perf_counter_ns()
        answers.add(release())
        batches.append((time.perf_counter_ns() - begun) / count)
        elapsed = time.perf_counter_ns() - start
        enough = scale.pace.enough_ns * (5 if len(batches) < WAKE_BATCHES else 1)
        if scale.quick or elapsed >= enough:
            break
    settled = batches[len(batches) // 2 :]
    return {"answer": only(answers), "value": median(settled), "batches": settled}


def memory(park, count: int, _scale: object = None) -> dict:
    """Measures the resident bytes that each parked thread adds."""
    park(min(count, 100))()
    before = resident_after_collection()
    if before == 0:
        return {"cannot": "reading the resident memory needs /proc or ps"}
    release = park(count)
    value = (resident_after_collection() - before) / count
    return {"answer": release(), "value": value, "batches": [value]}


def latency(watch, duration_ms: int, _scale: Scale) -> dict:
    answer, waits_ms = watch(duration_ms)
    batches = [quantile(waits_ms, share) for share in LATENCY_SHARES]
    return {"answer": answer, "value": quantile(waits_ms, 0.99), "batches": batches}


def only(answers: set) -> int:
    if len(answers) != 1:
        raise AssertionError(f"runs of the same size gave different answers: {answers}")
    return answers.pop()


def quantile(sample: list[float], share: float) -> float:
    """The quantile of a sample, with linear interpolation between neighbours."""
    ordered = sorted(sample)
    position = share * (len(ordered) - 1)
    below, above = ordered[math.floor(position)], ordered[math.ceil(position)]
    return below + (above - below) * (position - math.floor(position))


def resident_after_collection() -> int:
    """Returns 0 on a system that has neither /proc nor ps, such as Windows."""
    gc.collect()
    try:
        with open("/proc/self/statm") as pages:
            return int(pages.read().split()[1]) * mmap.PAGESIZE
    except OSError:
        pass  # There is no /proc on macOS.
    try:
        return int(subprocess.check_output(["ps", "-o", "rss=", "-p", str(os.getpid())])) * 1024
    except (OSError, subprocess.CalledProcessError, ValueError):
        return 0

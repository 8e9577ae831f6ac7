"""The virtual clock, and a cooperative scheduler for the program's threads.

Invariants:
- Only the current task runs. Every other thread waits for its baton, so the seed decides the whole interleaving.
- The clock jumps to the next wake-up when no task is ready.
- The tasks of an earlier run never run again."""

from __future__ import annotations

import random
import sys
import time
from collections.abc import Callable
from heapq import heappop, heappush
from itertools import count
from threading import Lock, Thread, get_ident
from types import FrameType
from typing import Any

from . import program, reports

# Programs expect the time to be past the last reading, and past a timer's deadline, even in datetime's microseconds.
TICK = 2e-6
MAX_LEAD = 1e-3  # of the program's clock over virtual time, so that polling cannot move it far
PREEMPTING_SEEDS = 5  # one in this many; coprime with the number of scenarios
PREEMPTION_RATE = 0.02  # for each line
MAX_ABANDONED_THREADS = 200
SPIN_LIMIT = 3.0  # seconds of CPU time in one turn
WATCH_INTERVAL, FROZEN_INTERVALS, IDLE_CPU = 0.25, 12, 0.05


def new_baton() -> Lock:
    baton = Lock()
    baton.acquire()
    return baton


class Task:
    """A thread of the program, or a call of the checker. A call borrows a thread only when it first runs."""

    def __init__(self, target: Callable[[], None], node: int | None, call: str | None) -> None:
        self.target, self.node, self.call = target, node, call
        self.run = runs
        self.baton: Lock | None = None
        self.ident: int | None = None
        self.wait = next(serials)  # identifies its present wait
        self.awaited: Any = None  # set only for a wait without a timeout


serials = count()
runs = turns = abandoned = 0
now = origin = last_reading = latency = 0.0
is_preempting = is_in_turn = has_news = False
choices = random.Random()
agenda: list[tuple[float, int, Task, int]] = []
tasks: dict[Task, None] = {}
idle_batons: list[Lock] = []
current = main = Task(lambda: None, None, None)
main.baton, main.ident = new_baton(), get_ident()


def install() -> None:
    Thread(target=watch, daemon=True).start()


def begin(seed: int, message_latency: float) -> None:
    global runs, abandoned, now, origin, last_reading, latency, is_preempting, is_in_turn
    main.run = runs = runs + 1
    abandoned += len(tasks)
    tasks.clear()
    agenda.clear()
    choices.seed(f"schedule {seed}")
    random.seed(seed)
    now = origin = last_reading = 1000 + choices.random()
    latency, is_preempting, is_in_turn = message_latency, seed % PREEMPTING_SEEDS == 2, True


def start() -> None:
    global origin
    origin = now


def elapsed() -> float:
    return now - origin


def read_clock(advances: bool = False) -> float:
    """Returns the time as the program sees it."""
    global last_reading
    last_reading = min(max(now, last_reading + (TICK if advances else 0)), now + MAX_LEAD)
    return last_reading


def is_reusable() -> bool:
    return abandoned + len(tasks) < MAX_ABANDONED_THREADS and (sys.stdout, sys.stderr) == reports.streams


def wake(task: Task, delay: float = 0.0) -> None:
    """Ends the task's present wait after the delay, unless something else ends it first."""
    if task.run == runs:
        heappush(agenda, (now + delay, next(serials), task, task.wait))


def choose() -> Task:
    global now, current
    while agenda:
        due, _, task, wait = heappop(agenda)
        if wait == task.wait:
            now, current, task.wait = due, task, next(serials)
            return task
    reports.end("frozen")  # only while the program loads, since a turn always has an end


def resume(task: Task) -> None:
    if task.baton is not None:
        task.baton.release()
    elif idle_batons:
        idle_batons.pop().release()
    else:
        Thread(target=serve_calls, daemon=True).start()


def caller() -> Task:
    if current.ident != get_ident():
        reports.end("frozen")  # a thread that was not started through `threading`
    return current


def park(timeout: float | None, awaited: object = None) -> None:
    """Runs other tasks until the caller is woken or the timeout passes."""
    me = caller()
    if timeout is None:
        me.awaited = awaited
    else:
        lead = 0 if me is main else read_clock() - now
        wake(me, lead + timeout + TICK if timeout > 0 else 0)
    if (task := choose()) is not me:
        resume(task)
        me.baton.acquire()
    me.awaited = None


def sleep(seconds: float) -> None:
    if seconds < 0:
        raise ValueError("sleep length must be non-negative")
    park(seconds)


def spawn(target: Callable[[], None], node: int | None, call: str | None) -> Task:
    task = Task(target, node, call)
    tasks[task] = None
    wake(task)
    return task


def execute(task: Task) -> Task:
    """Runs a task to its end on the calling thread, and returns the next one."""
    task.ident = get_ident()
    sys.settrace(trace_call if is_preempting else None)
    try:
        task.target()
    except BaseException as error:
        reports.crash(error)
    del tasks[task]
    return choose()


def serve_calls() -> None:
    baton = new_baton()
    while True:
        task = current
        while task.baton is None:
            task.baton = baton
            task = execute(task)
        idle_batons.append(baton)
        resume(task)
        baton.acquire()


def trace_call(frame: FrameType, _event: str, _argument: object) -> Any:
    """Selects the functions to preempt: the program's own, unless a library or the driver has called back into it."""
    if not program.is_own(frame.f_code.co_filename):
        return None
    parent = frame.f_back
    return preempt if parent.f_trace is preempt or parent.f_code.co_name in ("run", "run_to_end", "perform") else None


def preempt(_frame: FrameType, event: str, _argument: object) -> Any:
    """Pauses a thread between two lines, which exposes a missing lock."""
    if event == "line" and choices.random() < PREEMPTION_RATE:
        # A loop over a long log must not take so long that a timer fires.
        park(latency * choices.random() / 4 if pauses.take() else 0)
    return preempt


class Allowance:
    """Limits the pauses that take time to a few in each period of ten latencies."""

    def __init__(self) -> None:
        self.period, self.left = (0, 0), 0

    def take(self) -> bool:
        if (period := (runs, int(now / (10 * latency)))) != self.period:
            self.period, self.left = period, 8
        self.left -= 1
        return self.left >= 0


pauses = Allowance()


def end_turn_soon() -> None:
    global has_news
    caller()
    if not has_news:
        has_news = True
        wake(main, latency)


def take_turn(until: float) -> None:
    global turns, is_in_turn, has_news
    turns, is_in_turn, has_news = turns + 1, True, False
    park(until - elapsed())
    is_in_turn, has_news = False, True


def waits() -> list[dict[str, object]]:
    tops = sys._current_frames()
    holders = {getattr(task.awaited, "holder", None) for task in tasks}
    found: list[dict[str, object]] = []
    for task in sorted((task for task in tasks if task.awaited is not None), key=lambda task: task.wait):
        top = tops[task.ident]
        held_at = getattr(task.awaited, "held_at", None)
        found.append(
            {
                "key": str(task.wait),
                "node": task.node,
                "call": task.call,
                "operation": "Lock.acquire" if held_at else program.operation_of(top),
                "frames": program.own_frames(program.stack_of(top)),
                "holdsLock": task in holders,
                "heldAt": {"path": held_at[0], "line": held_at[1]} if held_at and program.is_own(held_at[0]) else None,
            }
        )
    return found


def watch() -> None:
    """Ends the process if a turn does not. It counts CPU time and its own wake-ups, which a busy machine delays too."""
    seen, turn_cpu, recent_cpu, intervals = -1, 0.0, 0.0, 0
    while True:
        time.sleep(WATCH_INTERVAL)
        cpu = time.process_time()
        if turns != seen or not is_in_turn:
            seen, turn_cpu, recent_cpu, intervals = turns, cpu, cpu, 0
        elif cpu - recent_cpu > IDLE_CPU:
            recent_cpu, intervals = cpu, 0
        intervals += 1
        if (is_spinning := cpu - turn_cpu > SPIN_LIMIT) or intervals > FROZEN_INTERVALS:
            frames = program.own_frames(program.stack_of(sys._current_frames().get(current.ident)))
            reports.end("spinning" if is_spinning else "frozen", frames)

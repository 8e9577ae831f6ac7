"""The real clock, with ordinary threads. It offers driver.py the same functions as scheduler.py."""

from __future__ import annotations

import sys
from collections.abc import Callable
from threading import Event, Thread, current_thread
from time import monotonic, sleep
from weakref import WeakKeyDictionary

from . import program

began = monotonic()
latency = 0.0
has_news = Event()
owners: WeakKeyDictionary[Thread, tuple[int | None, str | None]] = WeakKeyDictionary()  # the node and the call


def install() -> None:
    start_thread = Thread.start

    def start_in_same_node(thread: Thread) -> None:
        node, _call = owners.get(current_thread(), (None, None))
        owners.setdefault(thread, (node, None))
        start_thread(thread)

    Thread.start = start_in_same_node
    sys.setswitchinterval(0.0001)  # more interleavings


def begin(_seed: int, message_latency: float) -> None:
    global latency
    latency = message_latency


def start() -> None:
    global began
    began = monotonic()


def elapsed() -> float:
    return monotonic() - began


def spawn(target: Callable[[], None], node: int | None, call: str) -> None:
    thread = Thread(target=target, daemon=True)
    owners[thread] = (node, call)
    thread.start()


def end_turn_soon() -> None:
    has_news.set()


def take_turn(until: float) -> None:
    if has_news.wait(max(0, until - elapsed())):
        sleep(max(0, min(latency, until - elapsed())))
    has_news.clear()


def is_reusable() -> bool:
    return False


def waits() -> list[dict[str, object]]:
    """Lists the position of every thread. A lock is written in C, so a wait for one has no name."""
    tops = sys._current_frames()
    found: list[dict[str, object]] = []
    for reference in owners.keyrefs():
        if (thread := reference()) and thread.is_alive():
            node, call = owners[thread]
            top = tops.get(thread.ident)
            frames = program.own_frames(program.stack_of(top))
            key = f"{thread.ident} {frames[1:]}"
            operation = program.operation_of(top) or "this statement"
            found.append({"key": key, "node": node, "call": call, "operation": operation, "frames": frames})
    return found

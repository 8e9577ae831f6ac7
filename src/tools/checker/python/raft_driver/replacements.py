"""Gives the program copies of the standard modules whose public names follow virtual time.

Invariant: the original modules stay as they are, for the driver and for the real threads under the scheduler."""

from __future__ import annotations

import datetime
import random
import sys
import time
from importlib import import_module
from types import ModuleType
from typing import Any

from . import primitives, program, reports, scheduler

EPOCH = 946_684_800  # the year 2000, as in Go's testing/synctest
CLASSES = ("Lock", "RLock", "Condition", "Event", "Semaphore", "BoundedSemaphore", "Barrier", "Thread", "Timer")


def monotonic(*_clock_id: int) -> float:
    frame = sys._getframe()
    while frame.f_globals is globals():
        frame = frame.f_back
    if frame.f_globals.get("__name__") == "asyncio.base_events":
        reports.end("frozen")  # its event loop would wait in real time for this clock to move
    # The standard library reads the clock on import, in only the first run of a process, which must not affect a replay.
    return scheduler.read_clock(advances=not frame.f_code.co_filename.startswith(program.STANDARD_LIBRARY))


def wall_time() -> float:
    return EPOCH + monotonic()


class Calendar:
    """The functions of `time` that default to the present. Like built-ins, bound methods also work as class attributes."""

    def gmtime(self, seconds: float | None = None) -> time.struct_time:
        return time.gmtime(wall_time() if seconds is None else seconds)

    def localtime(self, seconds: float | None = None) -> time.struct_time:
        return time.localtime(wall_time() if seconds is None else seconds)

    def ctime(self, seconds: float | None = None) -> str:
        return time.asctime(self.localtime(seconds))

    def asctime(self, moment: time.struct_time | None = None) -> str:
        return time.asctime(moment or self.localtime())

    def strftime(self, format: str, moment: time.struct_time | None = None) -> str:
        return time.strftime(format, moment or self.localtime())


class Datetime(datetime.datetime):
    @classmethod
    def now(cls, tz: datetime.tzinfo | None = None) -> Datetime:
        return cls.fromtimestamp(wall_time(), tz)

    @classmethod
    def utcnow(cls) -> Datetime:
        return cls.now(datetime.timezone.utc).replace(tzinfo=None)


def seed_or_default(seed: Any) -> Any:
    return scheduler.choices.getrandbits(64) if seed is None else seed


class Random(random.Random):
    def seed(self, a: Any = None, version: int = 2) -> None:
        super().seed(seed_or_default(a), version)


def replace(name: str, **members: object) -> None:
    copy = ModuleType(name)
    vars(copy).update(vars(import_module(name)), **members)
    sys.modules[name] = copy


def install() -> None:
    clocks = {"monotonic": monotonic, "perf_counter": monotonic, "clock_gettime": monotonic, "time": wall_time}
    nanoseconds = {f"{name}_ns": lambda *_, read=read: round(read() * 1e9) for name, read in clocks.items()}
    calendar = {name: getattr(Calendar(), name) for name in ("gmtime", "localtime", "ctime", "asctime", "strftime")}
    replace("time", sleep=scheduler.sleep, **clocks, **nanoseconds, **calendar)
    replace("datetime", datetime=Datetime)
    replace("random", Random=Random, seed=lambda a=None, version=2: random.seed(seed_or_default(a), version))
    classes = {name: getattr(primitives, name) for name in CLASSES}
    threads = primitives.live_threads
    replace("threading", enumerate=threads, active_count=lambda: len(threads()), **classes)
    del sys.modules["queue"]  # a new import builds Queue on the replacements
    replace("queue", SimpleQueue=primitives.SimpleQueue)

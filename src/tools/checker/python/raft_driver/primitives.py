"""The classes of `threading`, on the scheduler of virtual time. No task is preempted inside them."""

from __future__ import annotations

import sys
import threading
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from queue import Empty
from types import GenericAlias
from typing import Any

from . import scheduler


class Waiters(deque):
    """Tasks that wait in order of arrival."""

    # For a lock, the task and the line that took it.
    holder: scheduler.Task | None = None
    held_at: tuple[str, int] | None = None

    def wait(self, timeout: float | None) -> bool:
        """Returns False after the timeout."""
        me = scheduler.current
        self.append(me)
        scheduler.park(timeout, self)
        if has_timed_out := me in self:
            self.remove(me)
        return not has_timed_out

    def wake(self, count: int = sys.maxsize) -> None:
        while self and count > 0:
            scheduler.wake(self.popleft())
            count -= 1


def wait_until(predicate: Callable[[], Any], wait: Callable[[float | None], bool], timeout: float | None) -> Any:
    deadline = None if timeout is None else scheduler.read_clock() + timeout
    while not (result := predicate()) and (deadline is None or scheduler.read_clock() < deadline):
        wait(None if deadline is None else deadline - scheduler.read_clock())
    return result


class Lock:
    def __init__(self) -> None:
        self._depth = 0
        self._waiters = Waiters()

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        if self._depth and not (blocking and self._waiters.wait(None if timeout < 0 else timeout)):
            return False
        self._depth, self._waiters.holder = 1, scheduler.current
        frame = sys._getframe(1)
        while frame.f_globals is globals():
            frame = frame.f_back
        self._waiters.held_at = (frame.f_code.co_filename, frame.f_lineno)
        return True

    def release(self) -> None:
        if not self._depth:
            raise RuntimeError("release unlocked lock")
        self._depth, self._waiters.holder = (1 if self._waiters else 0), None  # the first waiter takes over
        self._waiters.wake(1)

    def locked(self) -> bool:
        return self._depth > 0

    def __enter__(self) -> bool:
        return self.acquire()

    def __exit__(self, *_error: object) -> None:
        self.release()

    _is_owned = locked
    _at_fork_reinit = __init__  # concurrent.futures refers to it


class RLock(Lock):
    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        if not self._is_owned():
            return super().acquire(blocking, timeout)
        self._depth += 1
        return True

    def release(self) -> None:
        if not self._is_owned():
            raise RuntimeError("cannot release un-acquired lock")
        if self._depth > 1:
            self._depth -= 1
        else:
            super().release()

    def _is_owned(self) -> bool:
        return self._waiters.holder is scheduler.current


class Condition:
    def __init__(self, lock: Lock | None = None) -> None:
        self._lock = RLock() if lock is None else lock
        self._waiters = Waiters()
        self.acquire, self.release = self._lock.acquire, self._lock.release

    def __enter__(self) -> bool:
        return self.acquire()

    def __exit__(self, *_error: object) -> None:
        self.release()

    def locked(self) -> bool:
        return self._lock.locked()

    def _require_lock(self, action: str) -> None:
        if isinstance(self._lock, Lock) and not self._lock._is_owned():
            raise RuntimeError(f"cannot {action} on un-acquired lock")

    def wait(self, timeout: float | None = None) -> bool:
        self._require_lock("wait")
        depth = self._lock._depth if isinstance(self._lock, Lock) else 1
        for _ in range(depth):
            self.release()
        is_notified = self._waiters.wait(timeout)
        for _ in range(depth):
            self.acquire()
        return is_notified

    def wait_for(self, predicate: Callable[[], Any], timeout: float | None = None) -> Any:
        return wait_until(predicate, self.wait, timeout)

    def notify(self, n: int = 1) -> None:
        self._require_lock("notify")
        self._waiters.wake(n)

    def notify_all(self) -> None:
        self.notify(sys.maxsize)

    notifyAll = notify_all


class Event:
    def __init__(self) -> None:
        self._is_set = False
        self._waiters = Waiters()

    def is_set(self) -> bool:
        return self._is_set

    def set(self) -> None:
        self._is_set = True
        self._waiters.wake()

    def clear(self) -> None:
        self._is_set = False

    def wait(self, timeout: float | None = None) -> bool:
        return self._is_set or self._waiters.wait(timeout)

    isSet = is_set


class Semaphore:
    def __init__(self, value: int = 1) -> None:
        if value < 0:
            raise ValueError("semaphore initial value must be >= 0")
        self._value = self._initial_value = value
        self._waiters = Waiters()

    def acquire(self, blocking: bool = True, timeout: float | None = None) -> bool:
        if is_free := wait_until(lambda: self._value > 0, self._waiters.wait, timeout if blocking else 0):
            self._value -= 1
        return is_free

    def release(self, n: int = 1) -> None:
        self._value += n
        self._waiters.wake(n)

    __enter__ = acquire

    def __exit__(self, *_error: object) -> None:
        self.release()


class BoundedSemaphore(Semaphore):
    def release(self, n: int = 1) -> None:
        if self._value + n > self._initial_value:
            raise ValueError("Semaphore released too many times")
        super().release(n)


class Barrier(threading.Barrier):
    """The standard class waits only through its Condition."""

    def __init__(self, parties: int, action: Callable[[], None] | None = None, timeout: float | None = None) -> None:
        super().__init__(parties, action, timeout)
        self._cond = Condition(Lock())


class SimpleQueue:
    __class_getitem__ = classmethod(GenericAlias)

    def __init__(self) -> None:
        self._items: deque[Any] = deque()
        self._waiters = Waiters()

    def put(self, item: Any, block: bool = True, timeout: float | None = None) -> None:
        self._items.append(item)
        self._waiters.wake(1)

    def get(self, block: bool = True, timeout: float | None = None) -> Any:
        if block and timeout is not None and timeout < 0:
            raise ValueError("'timeout' must be a non-negative number")
        if not wait_until(self._items.__len__, self._waiters.wait, timeout if block else 0):
            raise Empty
        return self._items.popleft()

    def get_nowait(self) -> Any:
        return self.get(block=False)

    def qsize(self) -> int:
        return len(self._items)

    def empty(self) -> bool:
        return not self._items

    put_nowait = put


class Thread(threading.Thread):
    """A real thread, so that names and thread-local data work, which runs only when it has the baton."""

    __ended: Event | None = None
    __task: scheduler.Task | None = None

    def start(self) -> None:
        if self.__ended is not None:
            raise RuntimeError("threads can only be started once")
        ended = self.__ended = Event()
        run = self.run

        def run_to_end() -> None:
            with suppress(SystemExit):
                run()
            ended.set()

        def run_when_chosen() -> None:
            baton.acquire()
            scheduler.resume(scheduler.execute(task))

        task = self.__task = scheduler.spawn(run_to_end, scheduler.caller().node, None)
        baton = task.baton = scheduler.new_baton()
        self.run = run_when_chosen
        super().start()

    def join(self, timeout: float | None = None) -> None:
        if self.__ended is None:
            raise RuntimeError("cannot join thread before it is started")
        if self is threading.current_thread():
            raise RuntimeError("cannot join current thread")
        self.__ended.wait(timeout)

    def is_alive(self) -> bool:
        return self.__task in scheduler.tasks


def live_threads() -> list[threading.Thread]:
    """Leaves out the threads of the driver and of earlier runs."""
    own = [each for each in threading.enumerate() if isinstance(each, Thread) and each.is_alive()]
    return [threading.main_thread(), *own]


class Timer(Thread):
    def __init__(self, interval: float, function: Callable[..., object], args: Any = None, kwargs: Any = None) -> None:
        super().__init__()
        self.interval, self.function, self.args, self.kwargs = interval, function, args or [], kwargs or {}
        self.finished = Event()

    def cancel(self) -> None:
        self.finished.set()

    def run(self) -> None:
        self.finished.wait(self.interval)
        if not self.finished.is_set():
            self.function(*self.args, **self.kwargs)
        self.finished.set()

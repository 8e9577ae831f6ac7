"""Makes some calls of apply pause, so that a thread with later entries can overtake one with earlier ones.

go/sync/pauses.go does the same for Go."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from random import Random

SLOW_APPLY_ODDS = 4  # one call in this many pauses
BUDGET_IN_PAUSES = 8  # the pauses of a run add up to about this many of the longest


class Pauses:
    def __init__(self, sleep: Callable[[float], None]) -> None:
        self.sleep = sleep
        self.random = Random(0)
        self.longest = self.budget = 0.0
        self.sleepers: list[None] = []  # a list, since it is changed in one step
        self.is_suspended = False

    def begin(self, seed: int, longest: float) -> None:
        """Starts pauses of up to this many seconds, or with 0 starts no more of them."""
        if longest > 0:
            self.longest = longest
            self.random.seed(f"pauses {seed}")
        self.budget = BUDGET_IN_PAUSES * longest

    def before_apply(self) -> None:
        if self.budget <= 0 or self.is_suspended or self.random.randrange(SLOW_APPLY_ODDS) > 0:
            return
        pause = self.random.random() * self.longest
        self.budget -= pause
        self.sleepers.append(None)
        self.sleep(pause)
        self.sleepers.pop()

    @contextmanager
    def suspended(self) -> Iterator[None]:
        """Runs a block while no thread is paused. Such blocks must not overlap."""
        self.is_suspended = True
        while self.sleepers:
            self.sleep(self.longest / 10)
        yield
        self.is_suspended = False

"""Writes the driver's reports, and the program's own output between them."""

from __future__ import annotations

import io
import json
import os
import sys
import traceback
from threading import RLock
from typing import NoReturn

from . import program

MAX_REPORTS = 100_000  # in one turn

out = sys.stdout.buffer
encode = json.JSONEncoder(default=lambda value: type(value).__name__, skipkeys=True, allow_nan=False).encode
writing = RLock()
pending: list[str] = []


class Output(io.RawIOBase):
    is_shown = False

    def writable(self) -> bool:
        return True

    def fileno(self) -> int:
        return 2  # standard error, since standard output carries the reports

    def write(self, data: bytes) -> int:
        if Output.is_shown:
            with writing:
                pending.append(bytes(data).decode(errors="replace"))
        return len(data)


# The reference keeps their buffers open for a program that wraps them in streams of its own.
streams = tuple(io.TextIOWrapper(Output(), "utf-8", "replace", "\n", write_through=True) for _ in range(2))
sys.stdout, sys.stderr = streams


def show_output(is_shown: bool) -> None:
    Output.is_shown = is_shown


def add(report: dict[str, object], flush: bool = False) -> None:
    try:
        line = encode(report)
    except ValueError:  # JSON has no infinity
        line = encode(json.loads(json.dumps(report, default=str), parse_constant=str))
    with writing:
        pending.append(f"@raft-event {line}\n")
        if flush:
            try:
                out.write("".join(pending).encode())
                out.flush()
            except OSError:  # the checker is gone
                os._exit(1)
            pending.clear()
        elif len(pending) > MAX_REPORTS:
            fail("Endless loop", "A loop keeps sending or applying without ever waiting. Check that the timer is reset.")


def end(kind: str, frames: program.Frames | None = None, **fields: object) -> NoReturn:
    """Sends a last report, by default with the caller's frames."""
    if frames is None:
        frames = program.own_frames(program.stack_of(sys._getframe()))
    add({"kind": kind, "frames": frames, **fields}, flush=True)
    os._exit(1)


def fail(property: str, text: str, frames: program.Frames | None = None) -> NoReturn:
    end("error", frames, property=property, text=text)


def crash(error: BaseException) -> NoReturn:
    text = "".join(traceback.format_exception_only(type(error), error)).rstrip()
    if isinstance(error, SyntaxError):
        fail("Invalid program", text, [])
    stack = list(traceback.walk_tb(error.__traceback__))[::-1]
    if isinstance(error, AttributeError) and stack[0][0].f_globals["__name__"] == "__main__":
        fail("Invalid program", f"It lacks something that the checker's driver uses: {error}", [])
    fail("Exception", text, program.own_frames(stack))

"""Runs the workloads of the thread benchmark in Python, on threads or on processes, and prints a line of
JSON for each, like bench/suites/parallel/child.ts.

    python3 main.py --on threads --effort brief "ping-pong>=320"
    python3 main.py --on processes --effort quick "ping-pong>=320" cpu-2=10000
"""

import argparse
import json
import sys
from functools import partial
from pathlib import Path

sys.path.append(str(Path(__file__).parents[3] / "harness"))

import measure
import programs
from payload import KINDS

NO_SELECT = "Python's queues have no select"
NS_IN_MS = 1_000_000


def workloads(on: programs.Substrate, pools: programs.Pools) -> dict:
    """The makers of the programs by name. Making a program starts its threads or processes."""
    found = {"ping-pong": partial(programs.ping_pong, on)}
    for capacity in (0, 128):
        for payload in KINDS:
            found[f"stream-{capacity}-{payload}"] = partial(programs.stream, on, capacity, payload)
    found["stream-128-batches"] = partial(programs.batches, on)
    found["fan-out-2"] = partial(programs.fan_out, on, 2)
    found["fan-out-4"] = partial(programs.fan_out, on, 4)
    found["call"] = partial(programs.call, pools)
    found["call-64"] = partial(programs.calls, pools)
    found["cpu-1"] = partial(programs.cpu, pools, 1)
    found["cpu-2"] = partial(programs.cpu, pools, 2)
    found["start"] = partial(programs.call, pools)
    return found


def whole(_size: int) -> int:
    """Converts the duration of a whole job to milliseconds."""
    return NS_IN_MS


def run(effort: str, name: str, size: int, may_grow: bool, program) -> dict:
    scale = measure.Scale(
        measure.one_each if may_grow else whole,
        calibrated=may_grow,
        quick=effort == "quick" or name == "start",
        pace=measure.PACES[effort],
    )
    return {"size": size, **measure.speed(program, size, scale)}


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--on", choices=programs.SUBSTRATES, required=True)
    parser.add_argument("--effort", choices=measure.PACES, default="full")
    parser.add_argument("asked", nargs="+", type=measure.read_asked)
    options = parser.parse_args()

    on = programs.SUBSTRATES[options.on]
    pools = programs.Pools(on)
    known = workloads(on, pools)
    for name, size, may_grow in options.asked:
        if name.startswith("select"):
            line = {"cannot": NO_SELECT}
        else:
            line = run(options.effort, name, size, may_grow, known[name]())
        print(json.dumps({"workload": name, **line}), flush=True)
    pools.shutdown()


if __name__ == "__main__":
    main()

"""Runs the workloads of the channel benchmark in Python and prints a line of JSON for each, like
bench/suites/channels/child.ts.

    python3 main.py --effort brief "ping-pong>=80"
    python3 main.py --effort quick "ping-pong>=80" spawn=80
"""

import argparse
import json
import os
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).parents[3] / "harness"))

import measure
import programs

# name: (operations per run, measurement, program)
WORKLOADS = {
    "ping-pong": (measure.one_each, measure.speed, programs.ping_pong),
    "spawn": (measure.one_each, measure.speed, programs.spawn),
    "sieve": (programs.hand_overs, measure.speed, programs.sieve),
    "mutex": (measure.one_each, measure.speed, programs.mutex_uncontended),
    "mutex-contended": (measure.one_each, measure.speed, programs.mutex_contended),
    "memory": (measure.one_each, measure.memory, programs.park),
    "timer-latency": (None, measure.latency, programs.timer_latency),
    "stat-latency": (None, measure.latency, programs.stat_latency),
}

CANNOT = {
    "select-2": "Python's queues have no select",
    "select-16": "Python's queues have no select",
    "select-2-one-sender": "Python's queues have no select",
    "select-16-one-sender": "Python's queues have no select",
    "wake-100000": "100,000 operating-system threads are more than a process may have",
}


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--effort", choices=measure.PACES, default="full")
    parser.add_argument("asked", nargs="+", type=measure.read_asked)
    options = parser.parse_args()

    for name, size, may_grow in options.asked:
        if name.startswith("stream-"):
            capacity = max(1, int(name.removeprefix("stream-")))
            WORKLOADS[name] = (measure.one_each, measure.speed, programs.stream(capacity))
        if name.startswith("wake-"):
            WORKLOADS[name] = (measure.one_each, measure.wake, programs.park)
        if name in CANNOT:
            line = {"cannot": CANNOT[name]}
        else:
            operations, how, program = WORKLOADS[name]
            scale = measure.Scale(
                operations,
                calibrated=may_grow,
                quick=options.effort == "quick",
                pace=measure.PACES[options.effort],
            )
            line = {"size": size, **how(program, size, scale)}
        print(json.dumps({"workload": name, **line}), flush=True)
    # Some programs leave threads that wait forever; a normal exit would join them.
    sys.stdout.flush()
    os._exit(0)


if __name__ == "__main__":
    main()

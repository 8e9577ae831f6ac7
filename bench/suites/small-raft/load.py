"""The load driver for the Python programs of the small Raft. README.md has the options and the method."""

import json
import os
import sys
import threading
import traceback
from argparse import ArgumentParser
from importlib import import_module
from importlib.machinery import SourceFileLoader
from importlib.util import module_from_spec, spec_from_loader
from pathlib import Path
from queue import SimpleQueue
from time import perf_counter, sleep
from types import ModuleType
from typing import NoReturn

ROOT = Path(__file__).resolve().parents[3]
sys.path[:0] = [str(ROOT / path) for path in ("examples/10-raft", "examples/10-raft/variants", "bench/harness")]
from clients import Clients
from raft import Message

parser = ArgumentParser(description=__doc__)
parser.add_argument("--program", choices=["raft", "raft_queue", "raft_asyncio"], default="raft")
parser.add_argument("--file", type=Path, help="a program to run in place of --program")
parser.add_argument("--measure", choices=["commits", "failover"], default="commits")
parser.add_argument("--nodes", type=int, default=3)
parser.add_argument("--clients", type=int, default=16)
parser.add_argument("--delay-ms", type=float, default=0)
parser.add_argument("--queued", action="store_true", help="deliver through a queue for each node, unless there is a delay")
parser.add_argument("--warm-ms", type=float, default=250)
parser.add_argument("--run-ms", type=float, default=500)
options = parser.parse_args()
# The program sees no arguments, as if it ran alone, and its own output must not mix with the results.
del sys.argv[1:]
sys.stdout = sys.stderr


def crash(error: "BaseException | None") -> NoReturn:
    """Ends the process at once. It would otherwise wait for the threads of the other nodes."""
    traceback.print_exception(type(error), error, error.__traceback__ if error else None)
    os._exit(1)


def end(failure: str = "") -> NoReturn:
    """Exits normally, which flushes the program's files and runs its atexit handlers, unless that waits for more than
    a second for a thread that it has left running."""
    if failure:  # this line tells wrong results from a crash
        print(json.dumps({"wrong": failure.strip()}), file=sys.__stdout__, flush=True)
    print(failure, end="", file=sys.__stderr__, flush=True)
    clients.threads.shutdown()
    status = 1 if failure else 0
    if any(not thread.daemon and thread is not threading.main_thread() for thread in threading.enumerate()):
        watchdog = threading.Timer(1, os._exit, [status])
        watchdog.daemon = True
        watchdog.start()
    sys.exit(status)


def import_file(path: Path) -> ModuleType:
    sys.path.insert(0, str(path.parent))
    # Modules beside the file take precedence over the driver's of the same name.
    del sys.modules["raft"], sys.modules["clients"], sys.modules["measure"]
    spec = spec_from_loader("__raft__", SourceFileLoader("__raft__", str(path)))
    assert spec and spec.loader
    module = sys.modules[spec.name] = module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


sys.excepthook = lambda _type, error, _traceback: crash(error)
threading.excepthook = lambda raised: None if raised.exc_type is SystemExit else crash(raised.exc_value)

applied: list[list[str]] = [[] for _ in range(options.nodes)]
last_indexes = [0] * options.nodes
has_reapplied = False  # set once a node's index has failed to increase


def apply(id: int, index: int, command: str) -> None:
    global has_reapplied
    if isinstance(index, int) and index > last_indexes[id]:
        last_indexes[id] = index
    else:
        has_reapplied = True
    applied[id].append(command)


program = import_file(options.file) if options.file else import_module(options.program)
cluster = program.Cluster(options.nodes, apply)
messages = [0] * options.nodes  # by sender, since a node sends one message at a time
drops = [0] * options.nodes
if options.program == "raft_asyncio":
    clients = program.Clients(options.clients, lambda client, sequence: cluster.commit(f"{client} {sequence}"))
else:
    clients = Clients(options.clients, lambda client, sequence: cluster.update(f"{client} {sequence}"))


def network(message: Message) -> None:
    messages[message.sender] += 1
    if cluster.deliver(message) is False:
        drops[message.sender] += 1


in_flight: "SimpleQueue[tuple[float, Message]]" = SimpleQueue()


def delayed_network(message: Message) -> None:
    in_flight.put((perf_counter() + options.delay_ms / 1000, message))


def deliver_when_due() -> NoReturn:
    while True:
        due, message = in_flight.get()
        while (left := due - perf_counter()) > 0:
            sleep(left)
        network(message)


queues: "list[SimpleQueue[Message]]" = [SimpleQueue() for _ in range(options.nodes)]


def queued_network(message: Message) -> None:
    messages[message.sender] += 1
    queues[message.to].put(message)


def deliver_queued(id: int) -> NoReturn:
    while True:
        if cluster.deliver(queues[id].get()) is False:
            drops[id] += 1


def ms_since(begun: float) -> float:
    return (perf_counter() - begun) * 1000


def measure_commits() -> list[dict[str, object]]:
    lines = clients.follow_orders(lambda: (sum(messages), sum(drops)), options.warm_ms, options.run_ms)
    cluster.update("last")
    return lines


def measure_failover(leader: int, elect_ms: float) -> dict[str, object]:
    cluster.stop(leader)
    begun = perf_counter()
    cluster.update("last")
    failover_ms = ms_since(begun)
    applied[leader] = []
    last_indexes[leader] = 0
    cluster.start(leader)
    return {"electMs": elect_ms, "failoverMs": failover_ms}


def measured_part(log: list[str]) -> list[str]:
    return log[log.index("first") : log.index("last")]


def ordered(log: list[str]) -> tuple[list[str], bool]:
    """Returns the clients' commands between "first" and "last", and whether there is any other, which is a no-op.
    Each is returned once, since a node may or may not apply a retried command again."""
    counts = [0] * options.clients
    commands, has_no_op = [], False
    for command in measured_part(log):
        if command == "first":
            has_no_op = False
            continue
        left, _, right = str(command).partition(" ")
        if not (left.isdecimal() and right.isdecimal() and int(left) < len(counts)):
            has_no_op = True
        elif int(right) == counts[int(left)] + 1:
            counts[int(left)] += 1
            commands.append(command)
    return commands, has_no_op


def had_one_term() -> bool:
    """Returns whether one leader appended both "first" and "last", or False for a program without the contract's disks."""
    try:
        entries = list(cluster.disks[0].log)[1:]
        last = [entry.command for entry in entries].index("last")
        return any(entry.command == "first" and entry.term == entries[last].term for entry in entries[:last])
    except (AttributeError, ValueError):
        return False


def finish() -> bool:
    """Stops the cluster, and checks that all nodes have applied every command in the same order. Returns whether the
    leader changed."""
    while not all("last" in log for log in applied):
        sleep(0.010)
    for id in range(options.nodes):
        cluster.stop(id)
    logs, no_ops = zip(*map(ordered, applied))
    # A retried command has a new index. Without one, a repeat is an entry applied twice, and must not be overlooked.
    compared = tuple(map(measured_part, applied)) if has_reapplied else logs
    if any(log != compared[0] for log in compared):
        end("the nodes applied different commands\n")
    if len(logs[0]) != sum(clients.sequences):
        end(f"{len(logs[0])} commands were applied, not {sum(clients.sequences)}\n")
    return any(no_ops) and not had_one_term()


cluster.network = delayed_network if options.delay_ms else network
if options.delay_ms:
    threading.Thread(target=deliver_when_due, daemon=True).start()
elif options.queued:
    cluster.network = queued_network
    for id in range(options.nodes):
        threading.Thread(target=deliver_queued, args=(id,), daemon=True).start()
started = perf_counter()
for id in range(options.nodes):
    cluster.start(id)
first = cluster.update("first")
lines = measure_commits() if options.measure == "commits" else [measure_failover(first, ms_since(started))]
if finish() and options.measure == "commits":
    lines.append({"interrupted": "the leader changed"})
for line in lines:
    print(json.dumps(line), file=sys.__stdout__, flush=True)
end()

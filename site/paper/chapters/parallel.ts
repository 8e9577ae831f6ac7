/** The chapter on parallel processing: the student's first programs, a table of equivalents, and the use of several cores. */

import { type Block, heading, listing, pair, paragraph, table } from "../../document/document.ts";
import type { Material } from "../../material.ts";
import { linesListing } from "../listings.ts";

export function parallel(material: Material): readonly Block[] {
  return [
    heading(2, "Parallel processing"),
    ...goroutines(material),
    ...threads(material),
    heading(3, "In TypeScript"),
    paragraph(
      "goroutine-kit provides both idioms, and [the examples](examples/01-goroutine.html) show each program above in both.",
    ),
    words(),
    ...cores(),
  ];
}

function goroutines(material: Material): readonly Block[] {
  const [racing, waiting] = [
    "examples/01-goroutine/goroutine.go",
    "examples/02-operation-done/operation-done.go",
  ];
  return [
    heading(3, "Goroutines"),
    paragraph(
      "In Go, `go` before a call starts a goroutine, and the caller continues. In the first program nothing orders the " +
        "two multiplications, so it ends with `a = 4, b = 2` or with `a = 4, b = 8`. In the second, the caller waits to " +
        "receive from a channel, on which the goroutine sends when it is done. The result is always `a = 4, b = 2`.",
    ),
    pair(
      linesListing(material, racing, "Unsynchronised", "a, b := 1, 2", "fmt.Printf"),
      linesListing(material, waiting, "With a channel", "a, b := 1, 2", "fmt.Printf"),
    ),
  ];
}

function threads(material: Material): readonly Block[] {
  const path = "examples/03-server-thread/server-thread.py";
  return [
    heading(3, "Threads"),
    paragraph(
      "In Python, a thread is an object. `start` runs its `run` method in the background, and `join` waits for it " +
        "to finish. This program joins each thread before it starts the next, so their output never mixes.",
    ),
    listing(linesListing(material, path, "Starting and joining a thread", "class ServerThread")),
  ];
}

function cores(): readonly Block[] {
  return [
    heading(3, "Several cores"),
    paragraph(
      "Concurrent code takes turns; parallel code runs at the same moment, on several cores. Which of the two you get " +
        "depends on the runtime, not on the idiom. Go spreads its goroutines over all cores by itself. Python's global " +
        "interpreter lock, the GIL, lets only one thread run Python code at a time; since version 3.13 there is also a " +
        "build without it. In TypeScript, one event loop uses one core. A second core takes a worker thread, which " +
        "shares no objects with its caller.",
    ),
  ];
}

function words(): Block {
  return table(
    "Common tasks in both idioms.",
    "words",
    ["", "Goroutines", "Threads"],
    [
      ["start work", "`go(f)`", "`new Thread({ target: f }).start()`"],
      ["wait for it to finish", "a channel, or `WaitGroup.wait()`", "`thread.join()`"],
      ["pass a value", "`await ch.send(v)`", "`await queue.put(v)`"],
      [
        "wait for the first of several",
        "`select({ a: recv(x), b: recv(y) })`",
        "a thread for each, and one condition",
      ],
      ["guard shared state", "one goroutine owns it, or a `Mutex`", "`Lock`"],
      ["wait for a change", "receive from a channel", "`condition.waitFor(() => ...)`"],
      [
        "stop everything",
        "close a channel or cancel a `Context`",
        "set a flag under the lock, then `notifyAll()`",
      ],
    ],
  );
}

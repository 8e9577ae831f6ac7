// The ways in which a value reaches another thread. Each route sends a sample, and reports what became of it.

import {
  parallel,
  type SharedChan,
  sharedChan,
  transfer,
} from "../../../src/csp/parallel/index.ts";
import { recv, select, send } from "../../../src/index.ts";
import {
  OsThread,
  ProcessPoolExecutor,
  portable,
  SharedQueue,
} from "../../../src/threading/os/index.ts";
import { type Sample, samples } from "./samples.ts";
import { summaryOf } from "./summary.ts";

export type Outcome =
  | { readonly arrived: string }
  | { readonly refused: string; readonly hasMoved: boolean }
  | { readonly lost: string };

/** Names a sample. If it is `wrapped`, it is sent inside an object, beside a transferred buffer. */
export interface Choice {
  readonly name: string;
  readonly wrapped: boolean;
}

export async function make({ name, wrapped }: Choice): Promise<Sample & { beside?: ArrayBuffer }> {
  const sample = await (samples[name] as () => Promise<Sample>)();
  if (!wrapped) return sample;
  const beside = new ArrayBuffer(70_000);
  return { value: { inner: sample.value, beside }, list: [beside, ...(sample.list ?? [])], beside };
}

function marked({ value, list }: Sample): unknown {
  return list === undefined ? value : transfer(value as object, list as object[]);
}

const arrived = async (value: unknown): Promise<Outcome> => ({ arrived: await summaryOf(value) });
const lost = (error: unknown): Outcome => ({ lost: String(error) });

/** Calls `put` with a sample. Returns its result, or the outcome of its error. */
async function sending<T>(
  choice: Choice,
  put: (value: unknown) => T,
): Promise<Awaited<T> | Outcome> {
  const sample = await make(choice);
  try {
    return await put(marked(sample));
  } catch (error) {
    if ((error as Error).name !== "CannotCrossError") return lost(error);
    return { refused: (error as Error).message, hasMoved: sample.beside?.byteLength === 0 };
  }
}

// ------------------------------------------------------------------------------------------------ calls

const inspect = parallel(import.meta.url, (value: unknown) => arrived(value));
const inspectInProcess = portable(import.meta.url, (value: unknown) => arrived(value));
const produce = parallel(import.meta.url, async (choice: Choice) => marked(await make(choice)));
const produceInProcess = portable(import.meta.url, async (choice: Choice) =>
  marked(await make(choice)),
);
const callFromWorker = parallel(import.meta.url, (choice: Choice) => sending(choice, inspect));
const fail = parallel(import.meta.url, async (choice: Choice) => {
  throw marked(await make(choice));
});

/** A result can only be refused on the worker, whose error then reaches the caller. */
function asResult(call: Promise<unknown>): Promise<Outcome> {
  return call.then(arrived, (error: Error) =>
    error.name === "CannotCrossError" ? { refused: error.message, hasMoved: false } : lost(error),
  );
}

// --------------------------------------------------------------------------------------------- channels

type Channel = SharedChan<unknown>;

const sends = {
  send: (ch: Channel, value: unknown) => ch.send(value),
  sendSync: (ch: Channel, value: unknown) => ch.sendSync(value),
  trySend: (ch: Channel, value: unknown) => ch.trySend(value),
  select: (ch: Channel, value: unknown) =>
    select({ here: send(ch, value), elsewhere: send(sharedChan(), value) }),
  sendBatch: (ch: Channel, value: unknown) => ch.sendBatch([value]),
  sendBatchSync: (ch: Channel, value: unknown) => ch.sendBatchSync([value]),
};

const receives = {
  recv: (ch: Channel) => ch.recv(),
  recvSync: (ch: Channel) => ch.recvSync(),
  select: async (ch: Channel) => (await select({ value: recv(ch) })).value,
  recvBatch: async (ch: Channel) => (await ch.recvBatch(4))[0],
  recvBatchSync: (ch: Channel) => ch.recvBatchSync(4)[0],
};

type Send = keyof typeof sends;
type Receive = keyof typeof receives;

/** Returns undefined if the value was sent. */
async function sendHere(choice: Choice, ch: Channel, how: Send): Promise<Outcome | undefined> {
  const outcome = await sending(choice, async (value) => void (await sends[how](ch, value)));
  ch.close();
  return outcome;
}

async function receiveHere(ch: Channel, how: Receive): Promise<Outcome> {
  try {
    return await arrived(await receives[how](ch));
  } catch (error) {
    return lost(error);
  }
}

const sendThere = parallel(import.meta.url, (choice: Choice, ch: Channel, how: Send) =>
  sendHere(choice, ch, how),
);
const receiveThere = parallel(import.meta.url, (ch: Channel, how: Receive) => receiveHere(ch, how));

type Route = (choice: Choice) => Promise<Outcome>;

function channelRoutes(capacity: number, sendBy: Send, receiveBy: Receive): [string, Route][] {
  const ends = [
    ["the main thread to a worker", sendHere, receiveThere],
    ["a worker to the main thread", sendThere, receiveHere],
    ["a worker to a worker", sendThere, receiveThere],
  ] as const;
  return ends.map(([where, sender, receiver]) => [
    `${sendBy} and ${receiveBy} from ${where}, capacity ${capacity}`,
    async (choice) => {
      const ch = sharedChan<unknown>(capacity);
      const sent = sender(choice, ch, sendBy);
      // With a buffer, a receiver that blocks can start last, so that it holds up no sender on its own thread.
      if (capacity > 0) await sent;
      const outcome = await receiver(ch, receiveBy);
      return (await sent) ?? outcome;
    },
  ]);
}

// -------------------------------------------------------------------------------------------- OsThreads

type Queue = SharedQueue<unknown>;

/** Sends each chosen sample through `values`, and says in `outcomes` if it was refused. Or receives one, for "receive". */
const serve = portable(import.meta.url, async (requests: Queue, values: Queue, outcomes: Queue) => {
  for (let next = await requests.get(); next !== "end"; next = await requests.get()) {
    if (next === "receive") await outcomes.put(await values.get().then(arrived, lost));
    else await outcomes.put(await sending(next as Choice, (value) => values.put(value)));
  }
});

async function runServer(requests: Queue, values: Queue, outcomes: Queue): Promise<void> {
  const thread = new OsThread({ target: serve, args: [requests, values, outcomes] });
  thread.start();
  await thread.join();
}

const runServerOnWorker = parallel(import.meta.url, (...queues: [Queue, Queue, Queue]) =>
  runServer(...queues),
);

function queueRoutes(
  what: string,
  run: typeof runServer,
  ends: (() => unknown)[],
): [string, Route][] {
  const [requests, values, outcomes] = [new SharedQueue(), new SharedQueue(), new SharedQueue()];
  const ended = run(requests, values, outcomes);
  ends.push(() => Promise.all([requests.put("end"), ended]));
  const ask = async (request: unknown) => {
    await requests.put(request);
    return (await outcomes.get()) as Outcome | undefined;
  };
  const to: Route = async (choice) =>
    (await sending(choice, (value) => values.put(value))) ?? ((await ask("receive")) as Outcome);
  const from: Route = async (choice) => (await ask(choice)) ?? values.get().then(arrived, lost);
  return [
    [`a queue to ${what}`, to],
    [`a queue from ${what}`, from],
  ];
}

/** Returns the routes by name, and a function that ends their threads. */
export function openRoutes(): { routes: [string, Route][]; close: () => Promise<unknown> } {
  const pool = new ProcessPoolExecutor({ maxWorkers: 1 });
  const ends: (() => unknown)[] = [() => pool.shutdown()];
  const never = new AbortController().signal;
  const routes: [string, Route][] = [
    ["an argument", (choice) => sending(choice, inspect)],
    ["an argument of until", (choice) => sending(choice, (value) => inspect.until(never, value))],
    ["an argument from a worker", callFromWorker],
    ["a result", (choice) => asResult(produce(choice))],
    ["a result of until", (choice) => asResult(produce.until(never, choice))],
    ["a thrown value", (choice) => fail(choice).catch(arrived)],
    [
      "an argument of a process pool",
      (choice) => sending(choice, (value) => pool.submit(inspectInProcess, value).result()),
    ],
    [
      "a result of a process pool",
      (choice) => asResult(pool.submit(produceInProcess, choice).result()),
    ],
    ...channelRoutes(0, "send", "recv"),
    ...channelRoutes(0, "select", "select"),
    ...channelRoutes(0, "sendBatch", "recvBatch"),
    ...channelRoutes(1, "select", "select"),
    ...channelRoutes(1, "sendSync", "recvSync"),
    ...channelRoutes(1, "trySend", "recvBatch"),
    ...channelRoutes(1, "sendBatchSync", "recvBatchSync"),
    ...queueRoutes("an OsThread", runServer, ends),
    ...queueRoutes("an OsThread of a worker", runServerOnWorker, ends),
  ];
  return { routes, close: () => Promise.all(ends.map((end) => end())) };
}

// A user's program that checks the types of all entry points. It is compiled with the packed package, for the module
// resolution of Node and of bundlers, with the types of a browser or those of Node.

import {
  type ChannelIterator,
  chan,
  go,
  type RecvChan,
  recv,
  type SendChan,
  select,
  send,
} from "goroutine-kit";
import { background, type Context, withCancel } from "goroutine-kit/context";
import { fromAsyncIterable, fromEventTarget, type Source } from "goroutine-kit/events";
import * as gen from "goroutine-kit/gen";
import { parallel } from "goroutine-kit/parallel";
import { toReadableStream } from "goroutine-kit/streams";
import { type Guard, Mutex } from "goroutine-kit/sync";
import { type Exploration, explore } from "goroutine-kit/testing";
import { Queue, Thread, ThreadPoolExecutor } from "goroutine-kit/threading";
import { after } from "goroutine-kit/time";

/** `has<T>()(value)` compiles only if the type of `value` is exactly T: neither wider nor `any`. */
type Exactly<T, U> =
  (<X>() => X extends T ? 1 : 2) extends <X>() => X extends U ? 1 : 2 ? U : never;
function has<T>() {
  return function check<U>(_value: Exactly<T, U>): void {};
}

const numbers = chan<number>(1);
const sender: SendChan<number> = numbers;
const receiver: RecvChan<number> = numbers;

// @ts-expect-error: a channel of numbers takes no string.
await sender.send("one");
// @ts-expect-error: a RecvChan cannot send.
await receiver.send(1);
// @ts-expect-error: a SendChan cannot receive.
await sender.recv();

await select({ quit: send(chan<void>(1)) });
// @ts-expect-error: only a channel of void needs no value.
await select({ number: send(sender) });

go(async (n: number) => sender.send(n), 1);
// @ts-expect-error: the goroutine takes a number.
go(async (n: number) => sender.send(n), "one");
// @ts-expect-error: a generator cannot yield a promise; it waits with yield*.
go(function* () {
  yield sender.send(1);
});
go(function* () {
  has<number | undefined>()(yield* recv(receiver));
  has<void>()(yield* send(sender, 1));
  has<Guard>()(yield* gen.lock(new Mutex()));
});

const event = await select({ got: recv(receiver), quit: null });
has<"got">()(event.case);
if (event.ok) has<number>()(event.value);

const [ctx, cancel] = withCancel(background());
has<Context>()(ctx);
has<ChannelIterator<number>>()(receiver.until(ctx));
cancel();

has<RecvChan<number>>()(after(1));
has<Exploration>()(await explore(10, async () => 1));

const target: EventTarget = new EventTarget();
has<Source<Event>>()(fromEventTarget(target, "ping", { capacity: 1, overflow: "fail" }));
async function* letters(): AsyncGenerator<string> {
  yield "a";
}
has<Source<string>>()(fromAsyncIterable(letters()));
has<ReadableStream<number>>()(toReadableStream(receiver));

const count = parallel("#count", (text: string) => text.length);
has<number>()(await count("a"));
parallel("#read", (upload: ReadableStream<Uint8Array>) => upload.locked);
// oxlint-disable-next-line typescript/ban-ts-comment -- only Node's types have this module
// @ts-ignore
type KeyObject = import("node:crypto").KeyObject;
/** A class that the platform copies: `WebAssembly.Memory` with the types of a browser, and else Node's `KeyObject`. */
type Copied = typeof globalThis extends { WebAssembly: { Memory: { prototype: infer Memory } } }
  ? Memory
  : KeyObject;
parallel("#copy", (object: Copied) => [object]);
// @ts-expect-error: a URL would lose its methods.
parallel("#fetch", (url: URL) => url.href);
// @ts-expect-error: a function cannot cross to another thread.
parallel("#call", (f: () => void) => f());

const queue = new Queue<string>(1);
has<string>()(await queue.get());
// @ts-expect-error: a queue of strings takes no number.
await queue.put(1);
const thread = new Thread({ target: async () => queue.put("a") });
thread.start();
has<number>()(await new ThreadPoolExecutor().submit(async () => 1).result());

// The types of everything that needs no other package. `npm run test:package` also checks this table, with each
// compiler and module mode.

import type { Table } from "./table.ts";

const declarations = `
import { type Chan, chan, close, type Context, errgroup, go, type RecvChan, recv } from "goroutine-kit";
import { type SendChan, select, send, trySelect, WaitGroup } from "goroutine-kit";
import { fromAsyncIterable } from "goroutine-kit/events";
import * as gen from "goroutine-kit/gen";
import { parallel, type SharedChan, sharedChan } from "goroutine-kit/parallel";
import { type Broadcast, broadcast, map, merge, type Stream } from "goroutine-kit/pipeline";
import { fromReadableStream, toReadableStream, toWritableStream } from "goroutine-kit/streams";
import { type Future, LifoQueue, PriorityQueue, Queue, SimpleQueue } from "goroutine-kit/threading";
import { Thread, ThreadPoolExecutor, wait } from "goroutine-kit/threading";
import { OsThread, portable, SharedQueue } from "goroutine-kit/threading/os";

interface Animal { name: string }
interface Dog extends Animal { barks: boolean }
const [animal, dog]: [Animal, Dog] = [{ name: "Tom" }, { name: "Rex", barks: true }];
const [animals, dogs, numbers, texts] = [chan<Animal>(), chan<Dog>(), chan<number>(), chan<string>()];
const [state, quit, shared] = [chan<"on" | "off">(), chan<void>(), sharedChan<number>()];
const [sendOnly, recvOnly]: [SendChan<number>, RecvChan<number>] = [numbers, numbers];
const [ctx, isReady, mixed, maybe] = [] as unknown as [Context, boolean, number | string, number | undefined];
const [dogStream, animalStream] = [new ReadableStream<Dog>(), new ReadableStream<Animal>()];
const pool = new ThreadPoolExecutor();
function is<T>(_value: T): void {}
async function report(out: SendChan<number | Error>) { await out.send(new Error("no size")); }
async function adopt(queue: Queue<Animal>) { await queue.put(animal); }
async function forward<T>(from: RecvChan<T>, to: SendChan<T>) { for await (const v of from) await to.send(v); }
function offer<T>(ch: Chan<T>, value: T): boolean { return ch.trySend(value); }
`;

const correct = [
  // Sends
  "await select({ a: send(numbers, 1), b: send(state, 'on'), c: send(animals, dog), d: send(quit) }, ctx)",
  "await select({ a: send(sendOnly, 1), b: send(shared, 1), c: send(quit, undefined) })",
  "const { value, ok } = await numbers.recvOk(); if (ok) await select({ a: send(shared, value) })",
  "await select({ a: send(numbers, (await numbers.recv())!) })",
  "trySelect([send(chan<number | undefined>(), maybe), send(chan<unknown>(), mixed), send(chan<any>(), 1)])",
  "trySelect([send(numbers, JSON.parse('1')), send(dogs, { name: JSON.parse('1'), barks: true })])",
  "trySelect([send(chan<boolean>(), true), send(chan<[number, 'a']>(), [1, 'a']), send(chan<Dog[]>(), [])])",
  "trySelect([send(chan<{ kind: 'a' } | { kind: 'b'; n: number }>(), { kind: 'b', n: 1 })])",
  "trySelect([send(chan<(n: number) => string>(), (n) => n.toFixed())])",
  "trySelect([send(chan<{ reply: SendChan<number> }>(), { reply: chan<number>() })])",
  "await chan<{ reply: Chan<number> }>().send({ reply: chan() })",
  "await select([numbers, shared, sendOnly].map((ch) => send(ch, 1)))",
  "trySelect([send<Dog>(isReady ? animals : dogs, dog)])",
  "go(function* () { yield* send(numbers, 1, ctx); yield* gen.select({ a: gen.send(animals, dog) }); })",
  "is(<T,>(ch: SendChan<T>, value: T) => select({ a: send(ch, value) }))",
  "is(<T extends Dog>(ch: Chan<T | null>, value: T) => [send(ch, value), send(ch, null), send(animals, value)])",
  // Nil channels
  "trySelect([send(null, 1), send(undefined, maybe), send(isReady ? numbers : null, 1)])",
  "trySelect({ a: maybe === undefined ? null : send(numbers, maybe) })",
  "trySelect({ a: send(maybe === undefined ? null : numbers, maybe!) })",
  // Conversions
  "is<RecvChan<Animal>>(dogs); is<SendChan<Dog>>(animals); is<Chan<number>>(shared); is<SendChan<1>>(shared)",
  "is<RecvChan<unknown>[]>([dogs, shared]); is<SendChan<never>[]>([dogs, shared]); is<Chan<any>[]>([dogs, shared])",
  "is<Chan<void>>(chan()); is<SendChan<number>>(chan(1)); is<SharedChan<Dog>>(sharedChan())",
  "for (const ch of [numbers, texts, shared, sendOnly, quit]) close(ch)",
  "await forward(dogs, animals); await forward(shared, numbers); go(forward, dogs, dogs)",
  "offer(animals, dog); offer(state, 'on'); offer(numbers, 1); offer(shared, 1)",
  "go(report, chan<number | Error>()); go(report, chan<unknown>()); go(report, chan())",
  "is<SendChan<number>>({ send: async () => {}, trySend: () => true, close() {}, len: 0, cap: 0 })",
  "class Log implements SendChan<string> { len = 0; cap = 0; async send() {} trySend() { return true; } close() {} } is(Log)",
  "await parallel('', (out: SendChan<number>, jobs: Chan<Dog>, own: SharedChan<number>) => is([out, jobs, own]))(shared, sharedChan(), shared)",
  // Pipelines and adapters
  "is<Broadcast<Animal>>(broadcast(dogs)); is<RecvChan<Animal>>(broadcast(dogs).subscribe())",
  "is<Stream<number | string>>(merge([numbers, texts])); is<Stream<Animal>>(map(dogs, (d) => d, { limit: 1 }))",
  "is<RecvChan<Animal>>(fromAsyncIterable(dogs).channel); is<ReadableStream<Animal>>(toReadableStream(dogs))",
  "await dogStream.pipeTo(toWritableStream(dogs)); await dogStream.pipeTo(toWritableStream(animals))",
  "await new ReadableStream().pipeTo(toWritableStream(shared)); is<WritableStream>(toWritableStream(dogs))",
  "const writer = toWritableStream(animals).getWriter(); await writer.write(animal)",
  "is(<T,>(ch: SendChan<T>): WritableStream<T> => toWritableStream(ch)); is(toWritableStream<Dog>(animals))",
  "is(<T,>(ch: Chan<T>, from: ReadableStream<T>) => from.pipeTo(toWritableStream(ch)))",
  "const lock = <T,>(to: WritableStream<T>) => to.getWriter(); await lock(toWritableStream(dogs)).write(dog)",
  "is<WritableStream<number>[]>([numbers, shared].map((ch) => toWritableStream(ch)))",
  "const wrapped: typeof toWritableStream = (ch, options) => toWritableStream(ch, options); is(wrapped)",
  // Queues
  "await new Queue<Animal>().put(dog); await adopt(new Queue()); await adopt(new LifoQueue<Animal>())",
  "is<Queue<Dog>>(new PriorityQueue<Dog>(0, (a: Animal, b: Animal) => a.name.localeCompare(b.name)))",
  "is<Queue<any>>(new Queue<Dog>()); is<SimpleQueue<Dog>>(new SimpleQueue()); is<SharedQueue<Dog>>(new SharedQueue())",
  "is<Pick<Queue<Animal>, 'get'>>(new Queue<Dog>())",
  "class Kennel extends Queue<Dog> { override put(value: Dog) { return super.put(value); } } is<Queue<Dog>>(new Kennel())",
  "is<Thread>(new Thread({ target: adopt, args: [new Queue<Animal>()] }))",
  "new OsThread({ target: portable('', (q: SharedQueue<Dog>) => q.putSync(dog)), args: [new SharedQueue<Dog>()] })",
  "is<Future<unknown>>(pool.submit(adopt, new Queue<Animal>())); await wait([pool.submit(() => 1), pool.submit(() => '')])",
];

const rejected = [
  // Send cases
  "await select({ a: send(numbers, await numbers.recv()) })",
  "await select({ a: send(shared, await shared.recv()) })",
  "await select([numbers, shared].map((ch) => send(ch, mixed)))",
  "trySelect([send(state, 'of')])",
  "trySelect([send(state, String(1))])",
  "trySelect([send(numbers, null)])",
  "trySelect([send(numbers, undefined)])",
  "trySelect([send(numbers, mixed as unknown)])",
  "trySelect([send(dogs, animal)])",
  "trySelect([send(chan<Dog[]>(), [animal])])",
  "trySelect([send(chan<never>(), 1)])",
  "trySelect([send(isReady ? numbers : null, maybe)])",
  "trySelect([send(isReady ? animals : dogs, animal)])",
  "trySelect([send<number | string>(numbers, 'one')])",
  "trySelect([send(chan<Chan<Animal>>(), dogs)])",
  // Generators
  "go(function* () { yield* send(numbers, yield* recv(numbers)); })",
  "go(function* () { yield* gen.send(shared, maybe, ctx); })",
  "go(function* () { yield* gen.select({ a: gen.send(dogs, animal) }); })",
  // Conversions
  "is<Chan<Animal>>(dogs)",
  "is<SendChan<Animal>>(dogs)",
  "is<Chan<unknown>>(numbers)",
  "is<Chan<string>>(state)",
  "is<Chan<number | undefined>>(numbers)",
  "is<Chan<Animal>[]>([animals, dogs])",
  "is<Map<string, SendChan<Animal>>>(new Map([['dogs', dogs]]))",
  "is<RecvChan<Chan<Animal>>>(chan<Chan<Dog>>())",
  "is<(ch: Chan<Dog>) => void>((ch: Chan<Animal>) => ch.trySend(animal))",
  "await chan<{ reply: SendChan<number | Error> }>().send({ reply: numbers })",
  "await forward(animals, dogs)",
  "offer(numbers, maybe)",
  "await report(numbers)",
  "go(report, numbers)",
  "new WaitGroup().go(report, numbers)",
  "await new errgroup.Group().go(() => report(shared))",
  // Shared channels
  "is<SharedChan<number | string>>(shared)",
  "is<Chan<number | string>>(shared)",
  "is<SendChan<unknown>>(shared)",
  "await parallel('', report)(shared)",
  "await parallel('', (out: SharedChan<Animal>) => out.sendBatch([animal])).until(ctx, sharedChan<Dog>())",
  // Pipelines and adapters
  "await forward(broadcast(animals).subscribe(), dogs)",
  "await select({ a: send(numbers, await broadcast(numbers).subscribe().recv()) })",
  "await forward(fromReadableStream(animalStream).channel, dogs)",
  "toWritableStream<Animal>(dogs)",
  "is<WritableStream<Animal>>(toWritableStream(dogs))",
  "await animalStream.pipeTo(toWritableStream(dogs))",
  // Queues
  "is<Queue<Animal>>(new Queue<Dog>())",
  "is<Queue<unknown>>(new LifoQueue<Dog>())",
  "is<LifoQueue<Animal>>(new LifoQueue<Dog>())",
  "is<PriorityQueue<number | string>>(new PriorityQueue<number>())",
  "is<SimpleQueue<Animal>>(new SimpleQueue<Dog>())",
  "is<SharedQueue<Animal>>(new SharedQueue<Dog>())",
  "class Kennel extends Queue<Dog> {} await adopt(new Kennel())",
  "new Thread({ target: adopt, args: [new Queue<Dog>()] })",
  "pool.submit(adopt, new Queue<Dog>())",
  "new OsThread({ target: (q: SharedQueue<Animal>) => q.putSync(animal), args: [new SharedQueue<Dog>()] })",
  // Methods, directions and values of an unrelated type
  "await numbers.send(maybe)",
  "state.trySend('of')",
  "await shared.sendBatch([1, 'two'])",
  "shared.sendSync(maybe)",
  "send(numbers, 'one')",
  "send(numbers)",
  "send(quit, 1)",
  "send(animals, { name: 'Tom', nmae: 'Tom' })",
  "send(isReady ? numbers : texts, 1)",
  "await select({ a: send(sendOnly, maybe) }, ctx)",
  "trySelect([send(dogs, { name: 'Rex' })])",
  "is(<T,>(from: RecvChan<T>, to: SendChan<T>) => send(to, from.tryRecv()))",
  "send(recvOnly, 1)",
  "send(ctx.done())",
  "send(broadcast(numbers).subscribe(), 1)",
  "recv(sendOnly)",
  "close(recvOnly)",
  "is<number>(await numbers.recv())",
  "is<Chan<number>>(recvOnly)",
  "is<Chan<Dog>>(animals)",
  "is<RecvChan<Dog>>(animals)",
  "await report(sendOnly)",
  "is<Broadcast<Dog>>(broadcast(animals))",
  "broadcast<Dog>(animals)",
  "toReadableStream<Dog>(animals)",
  "toWritableStream(recvOnly)",
  "await toWritableStream(dogs).getWriter().write(animal)",
  "await new Queue<Dog>().put(animal)",
  "new SimpleQueue<number>().put(maybe)",
  "new SharedQueue<number>().putSync(mixed)",
];

export const channels: Table = { declarations, correct, rejected };

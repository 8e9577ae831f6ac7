// The types of the adapters for ts-chan and NATS. The types of ts-chan need `moduleResolution: bundler`.

import type { Table } from "./table.ts";

export const peers: Table = {
  declarations: `
import { chan, type RecvCase, select } from "goroutine-kit";
import type { NatsQueue } from "goroutine-kit/nats";
import { recvFrom, sendTo, toTsChan } from "goroutine-kit/ts-chan";
import { Chan, type Receivable, type Sendable } from "ts-chan";

const [theirs, ours] = [new Chan<number>(), chan<number>()];
const [jobs, parsed] = [] as unknown as [NatsQueue<number>, NatsQueue<string, number>];
function is<T>(_value: T): void {}
`,
  correct: [
    "await select({ a: sendTo(theirs, 1), b: sendTo(new Chan<'on' | 'off'>(), 'on'), c: recvFrom<number>(theirs) })",
    "sendTo(new Chan<number | null>(), null); sendTo(theirs, JSON.parse('1')); recvFrom<unknown>(theirs)",
    "sendTo(theirs as Sendable<number>, 1); recvFrom<number>(theirs as Receivable<number>)",
    "sendTo(toTsChan(ours), 1); recvFrom<number>(toTsChan(ours))",
    "is(<T,>(ch: Chan<T>, value: T) => [sendTo(ch, value), recvFrom<T>(ch)])",
    "await jobs.send(1); is<NatsQueue<'1', unknown>>(parsed); is<NatsQueue<any>>(jobs)",
  ],
  rejected: [
    "sendTo(theirs, 'one')",
    "sendTo(theirs, await ours.recv())",
    "sendTo(new Chan<'on' | 'off'>(), 'of')",
    "sendTo(ours, 1)",
    "recvFrom<string>(theirs)",
    "is<RecvCase<string>>(recvFrom(theirs))",
    "recvFrom(ours)",
    "toTsChan<number | string>(ours)",
    "is<NatsQueue<number | string>>(jobs)",
    "is<NatsQueue<unknown, number>>(parsed)",
    "sendTo(1, 1)",
    "await jobs.send(await ours.recv())",
    "await parsed.send(1)",
  ],
};

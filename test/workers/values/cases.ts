// One value of each kind that can be sent to another thread. The tests send them by every route.

import { setTimeout as sleep } from "node:timers/promises";
import { transfer } from "../../../src/csp/parallel/index.ts";

export interface Case {
  /** Makes a new value to send. */
  readonly make: () => object;
  /** The description that `inspect` must return on the other thread. */
  readonly description: string;
  /** Checks the effect on the sending thread. */
  readonly check?: (sent: never) => unknown;
}

/** Describes a received value. Writes to shared memory and posts to a port, which the sender can check. */
export async function inspect(value: unknown): Promise<string> {
  if (Buffer.isBuffer(value)) return `Buffer ${value.toString()}`;
  if (value instanceof Uint8Array) return `bytes ${value.join()}`;
  if (value instanceof ArrayBuffer) return `buffer of ${value.byteLength}`;
  if (value instanceof Blob) return `Blob ${await value.text()}`;
  if (value instanceof SharedArrayBuffer) {
    new Uint8Array(value)[0] = 7;
    return "shared memory";
  }
  if (value instanceof MessagePort) {
    value.postMessage("hello");
    return "a port";
  }
  if (Array.isArray(value)) return `[${(await Promise.all(value.map(inspect))).join()}]`;
  return `${typeof value} ${String(value)}`;
}

const ports: { port1: MessagePort; port2: MessagePort }[] = [];

function transferredPort(): MessagePort {
  const channel = new MessageChannel();
  ports.push(channel);
  return transfer(channel.port2, [channel.port2]);
}

function transferredBuffer(bytes: number): ArrayBuffer {
  const buffer = new ArrayBuffer(bytes);
  return transfer(buffer, [buffer]);
}

const cases: Readonly<Record<string, Case>> = {
  bytes: { make: () => Uint8Array.of(1, 2), description: "bytes 1,2" },
  "a Buffer": { make: () => Buffer.from("text"), description: "Buffer text" },
  "a Buffer in an array": {
    make: () => [Buffer.from("text"), 1],
    description: "[Buffer text,number 1]",
  },
  "a SharedArrayBuffer": {
    make: () => new SharedArrayBuffer(1),
    description: "shared memory",
    check: (memory: SharedArrayBuffer) => expectSoon(() => new Uint8Array(memory)[0], 7),
  },
  "a Blob": { make: () => new Blob(["text"]), description: "Blob text" },
  "a transferred buffer": {
    make: () => transferredBuffer(3),
    description: "buffer of 3",
    check: (buffer: ArrayBuffer) => expectSoon(() => buffer.byteLength, 0),
  },
  "a MessagePort": {
    make: transferredPort,
    description: "a port",
    check: async () => {
      const { port1 } = ports.pop() as MessageChannel;
      const message = new Promise((resolve) => {
        port1.onmessage = ({ data }) => resolve(data);
      });
      if ((await message) !== "hello") throw new Error("the port received another message");
      port1.close();
    },
  },
  "a large array of several kinds": {
    make: () => [new Blob(["a"]), Buffer.alloc(70_000, "x").subarray(69_999), new Uint8Array(1)],
    description: "[Blob a,Buffer x,bytes 0]",
  },
};

/** Waits until `read` returns `expected`. */
async function expectSoon(read: () => unknown, expected: unknown): Promise<void> {
  for (let tries = 0; read() !== expected; tries++) {
    if (tries === 1000) throw new Error(`it is ${String(read())}, not ${String(expected)}`);
    await sleep(5);
  }
}

/** The cases as rows for `it.each`. */
export const table: [string, Case][] = Object.entries(cases);

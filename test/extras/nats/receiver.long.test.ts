// The pull requests of a receiver, tested in virtual time with a connection whose server is slow to answer.

import type { Msg, NatsConnection } from "@nats-io/transport-node";
import { expect, it } from "vitest";
import { PullSize } from "../../../src/extras/nats/pull-size.ts";
import { Receiver } from "../../../src/extras/nats/receiver.ts";
import { Refunds } from "../../../src/extras/nats/refunds.ts";
import { sleep } from "../../../src/index.ts";
import { simulate } from "../../../src/testing/index.ts";

/** A connection that records what a receiver does. `answer` sends a status to the last subscription. */
class SlowServer {
  /** The inbox of each pull request. */
  readonly requests: string[] = [];
  /** The inboxes with a subscription. */
  readonly open = new Set<string>();
  answer: (code: number) => void = () => {};

  receiver(): Receiver<number> {
    const connection = {
      isClosed: () => false,
      isDraining: () => false,
      status: () => [],
      publish: (_subject: string, _terms: string, { reply }: { reply: string }) => {
        this.requests.push(reply);
      },
      subscribe: (inbox: string, options: { callback: (error: null, message: Msg) => void }) => {
        this.open.add(inbox);
        this.answer = (code) => {
          options.callback(null, {
            subject: inbox,
            headers: { code, description: "Leadership Change" },
          } as unknown as Msg);
        };
        const end = () => Promise.resolve(void this.open.delete(inbox));
        return { drain: end, unsubscribe: end };
      },
    };
    return new Receiver<number>(
      {
        name: "q",
        consumer: "workers",
        connection: connection as unknown as NatsConnection,
        ackWaitMs: 30_000,
        maxAttempts: 1,
        decode: () => Promise.resolve(1),
        moveToFailed: () => Promise.resolve(),
        storeAgain: () => Promise.resolve(),
        refunds: new Refunds(connection as unknown as NatsConnection, "q", 1),
        inboxPrefix: "_INBOX",
        untilServed: (cancel) => sleep(5000, cancel),
      },
      { window: 4 },
    );
  }
}

it("a receiver makes one request for each subscription, however slow the server is", () =>
  simulate(1, async () => {
    const server = new SlowServer();
    const receiver = server.receiver();
    server.answer(409);
    await sleep(60_000);
    expect(new Set(server.requests).size).toBe(server.requests.length);
    await receiver.close();
    expect(server.open.size).toBe(0);
  }));

it("a receiver that is closed just after a request has failed leaves no subscription", () =>
  simulate(1, async () => {
    const server = new SlowServer();
    const receiver = server.receiver();
    server.answer(409);
    await receiver.close();
    await sleep(60_000);
    expect(server.open.size).toBe(0);
  }));

it("the receivers of a connection share 8 MiB, and each may ask for the largest value", () => {
  const connection = { info: { max_payload: 1 << 20 } } as NatsConnection;
  const first = new PullSize(connection);
  const asked = () => first.next(1_000).max_bytes;
  expect(asked()).toBe(8 << 20);
  const others = Array.from({ length: 3 }, () => new PullSize(connection));
  expect(asked()).toBe(2 << 20);
  while (others.length < 20) others.push(new PullSize(connection));
  expect(asked()).toBe((1 << 20) + 1_024);
  for (const other of others) other.end();
  expect(asked()).toBe(8 << 20);
});

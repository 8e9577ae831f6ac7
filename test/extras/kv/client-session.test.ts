// Client sessions, which make each change once even if the session expires (thesis 6.3).

import { describe, expect, it } from "vitest";
import type { Call, ClientCalls } from "../../../src/extras/kv/client/calls.ts";
import type { Pending } from "../../../src/extras/kv/client/pending.ts";
import { ClientSession } from "../../../src/extras/kv/client/session.ts";
import { SessionExpiredError } from "../../../src/extras/kv/errors.ts";
import type { Response } from "../../../src/extras/kv/protocol.ts";
import { decodeCommand, type KvOutcome } from "../../../src/extras/kv/store/commands.ts";

/** A client without a network. The test answers its calls. */
class Client {
  readonly calls: Call[] = [];
  readonly #session = new ClientSession(
    { begin: (call: Call) => void this.calls.push(call) } as unknown as ClientCalls,
    16,
  );

  /** Requests a change. Returns a list that receives the caller's answers. */
  set(key: string): unknown[] {
    const outcomes: unknown[] = [];
    const pending = {
      what: `set ${key}`,
      settled: false,
      answer: (outcome: KvOutcome) => outcomes.push(outcome),
      refuse: (error: unknown) => outcomes.push(error),
    } as unknown as Pending<KvOutcome>;
    const operation = { kind: "set", key, value: new Uint8Array(), condition: null } as const;
    this.#session.submit({ operation, pending });
    return outcomes;
  }

  /** Sends a call, for the first time or again, and returns its command. */
  send(at: number): ReturnType<typeof decodeCommand> {
    const request = (this.calls[at] as Call).request(at);
    if (request.kind !== "command") throw new TypeError(`a ${request.kind} was sent`);
    return decodeCommand(request.command);
  }

  answer(at: number, answer: object): void {
    (this.calls[at] as Call).answered({ id: at, kind: "answer", answer } as unknown as Response);
  }

  open(session: number): void {
    this.answer(this.calls.length - 1, { kind: "opened", session });
  }
}

const done = { kind: "done", version: 1 };

describe("the session of a client", () => {
  it("acknowledges all answers before the first missing one", () => {
    const client = new Client();
    for (const key of ["a", "b", "c"]) client.set(key);
    client.open(7);
    const acknowledged = () =>
      [1, 2, 3].map((at) => {
        const command = client.send(at);
        return command.kind === "change" ? command.session : null;
      });
    const sent = (firstUnacknowledged: number) =>
      [1, 2, 3].map((serial) => ({ session: 7, serial, firstUnacknowledged }));
    expect(acknowledged()).toEqual(sent(1));
    client.answer(2, done);
    expect(acknowledged()).toEqual(sent(1));
    client.answer(1, done);
    expect(acknowledged()[2]).toEqual({ session: 7, serial: 3, firstUnacknowledged: 3 });
  });

  it("sends a change again in a new session if it was sent only once in the expired one", () => {
    const client = new Client();
    const outcomes = client.set("a");
    client.open(7);
    client.send(1);
    client.answer(1, { kind: "expired" });
    client.open(8);
    expect(client.send(3)).toMatchObject({ kind: "change", session: { session: 8 } });
    client.answer(3, done);
    expect(outcomes).toEqual([done]);
  });

  it("keeps the order of changes that it sends again in a new session", () => {
    const client = new Client();
    for (const key of ["a", "b", "c"]) client.set(key);
    client.open(7);
    for (const at of [1, 2, 3]) client.send(at);
    for (const at of [1, 2, 3]) client.answer(at, { kind: "expired" });
    client.set("d");
    client.open(8);
    const keys = [5, 6, 7, 8].map((at) => {
      const command = client.send(at);
      return command.kind === "change" ? command.operation.key : null;
    });
    expect(keys).toEqual(["a", "b", "c", "d"]);
  });

  it("does not repeat a change in a new session if the expired one may have made it", () => {
    const client = new Client();
    const outcomes = client.set("a");
    client.open(7);
    client.send(1);
    client.send(1);
    client.answer(1, { kind: "expired" });
    expect(outcomes).toEqual([expect.any(SessionExpiredError)]);
    expect(client.calls).toHaveLength(2);
  });
});

// Whatever the argument, a call that settles a delivery either answers the server or leaves the delivery unsettled.

import { expect, it } from "vitest";
import { Delivery } from "../../../src/extras/nats/delivery.ts";
import { captureWarnings } from "../../runtime/warnings.ts";

const warnings = captureWarnings();

/** Calls a method in a `using` block. Returns what the server got, with "threw" at the place of an error. */
async function answersTo(
  method: "ack" | "doubleAck" | "nack" | "fail",
  argument: unknown,
): Promise<string[]> {
  const answers: string[] = [];
  const respond = (answer: string | Uint8Array) =>
    void answers.push(Buffer.from(answer).toString());
  const receiver = {
    release() {},
    request: async (_subject: string, answer: Uint8Array) => respond(answer),
    moveToFailed: async () => respond("moved"),
  };
  {
    using job = new Delivery({ respond } as never, receiver);
    await Promise.try(() => job[method](argument as never)).catch(() => respond("threw"));
  }
  return answers;
}

const MONTH = Temporal.Duration.from("P1M");
const refused = [
  Infinity,
  1e12 + 1,
  Date.now(),
  new Date(),
  MONTH,
  Temporal.Now.instant(),
  Symbol("delay"),
  Object.create(null),
];

it.each([1500, 1500n, "1500", Temporal.Duration.from("PT1.5S")])(
  "nack sends the delay %o in nanoseconds",
  async (delay) => {
    expect(await answersTo("nack", delay)).toEqual(['-NAK {"delay":1500000000}']);
  },
);

it.each([undefined, 0, -1, -Infinity, new Error("failed"), "failed"])(
  "nack(%o) returns the value at once",
  async (delay) => {
    expect([await answersTo("nack", delay), warnings]).toEqual([["-NAK"], []]);
  },
);

it("nack warns of NaN, and returns the value at once", async () => {
  expect(await answersTo("nack", Number.NaN)).toEqual(["-NAK"]);
  expect(warnings).toEqual(["nack: delayMs must be a number, but got NaN"]);
});

it.each(refused.map((each, at) => [at, each]))(
  "a delivery survives the wrong argument %d",
  async (_at, argument) => {
    expect(await answersTo("nack", argument)).toEqual(["threw", "-NAK"]);
    expect(await answersTo("doubleAck", argument)).toEqual(["threw", "-NAK"]);
    expect(await answersTo("ack", argument)).toEqual(["+ACK"]);
    expect(await answersTo("fail", argument)).toEqual(["moved", "+ACK"]);
  },
);

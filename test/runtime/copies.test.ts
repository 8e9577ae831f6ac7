// Two copies of the package in one program: this one, and the same sources bundled as a separate module.

import { expect, it } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { Case } from "../../src/csp/case.ts";
import { Channel } from "../../src/csp/chan.ts";
import * as hereGen from "../../src/gen.ts";
import * as here from "../../src/index.ts";
import { PROTOCOL, VERSION } from "../../src/runtime/copies.ts";
import { Goroutine } from "../../src/runtime/goroutine.ts";
import { CaseWaiter, SelectWait } from "../../src/runtime/selecting.ts";
import { Waiter, WaitQueue } from "../../src/runtime/waiter.ts";
import { Locker } from "../../src/sync/locker.ts";
import { anotherCopy, describeBeside } from "./copies.ts";

describeBeside(await anotherCopy(process.cwd()));

it("a copy with another protocol is rejected with an error that names both versions", async () => {
  const incompatible = await anotherCopy(process.cwd(), PROTOCOL + 1);
  const both = `goroutine-kit ${VERSION}, which goroutine-kit ${VERSION} cannot work with (protocols ${PROTOCOL + 1} and ${PROTOCOL})`;
  expect(() => here.recv(incompatible.chan())).toThrow(both);
  expect(() => here.send(incompatible.chan(), 1)).toThrow(both);
  await expect(here.select({ a: incompatible.recv(incompatible.chan()) })).rejects.toThrow(both);
  expect(() => hereGen.lock(new incompatible.Mutex())).toThrow(both);
  expect(() => hereGen.wait(new incompatible.WaitGroup())).toThrow(both);
});

it("VERSION equals the version in package.json", () => {
  expect(VERSION).toBe(manifest.version);
});

// Increment PROTOCOL when this snapshot changes: copies from before and after are incompatible.
it("the members that copies use of each other change only with PROTOCOL", () => {
  const classes = [Waiter, CaseWaiter, SelectWait, WaitQueue, Goroutine, Channel, Case, Locker];
  const shape = classes.map((each) => {
    const members = Object.getOwnPropertyNames(each.prototype).filter((n) => n !== "constructor");
    return `${each.name}: ${members.join(" ")}`;
  });
  const fields = Object.keys(new Waiter(8, null)).join(" ");
  expect([PROTOCOL, `a waiter: ${fields}`, ...shape]).toMatchInlineSnapshot(`
    [
      1,
      "a waiter: later earlier queue value ok mode resume since",
      "Waiter: owner isCase claim",
      "CaseWaiter: owner isCase claim",
      "SelectWait: cases add withdraw permute parked beginRemote claim end waitedOn",
      "WaitQueue: empty length push shift drain remove unlist",
      "Goroutine: name owner next run adopt",
      "Channel: send recv close recvOk until receive len closed handsOver describe offer poll trySend tryRecv tryRecvOk receiveFor sendFor",
      "Case: remote attempt attemptTogether cancellableBy",
      "Locker: lock abandoned",
    ]
  `);
});

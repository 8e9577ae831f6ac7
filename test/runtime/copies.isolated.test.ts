// Two copies of the package in one program: this one, and the same sources bundled as a separate module.

import { expect, it } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { Case } from "../../src/csp/case.ts";
import { Channel } from "../../src/csp/chan.ts";
import { Locker } from "../../src/csp/sync/locker.ts";
import * as hereGen from "../../src/gen.ts";
import * as here from "../../src/index.ts";
import { PROTOCOL, VERSION } from "../../src/runtime/copies.ts";
import { Goroutine } from "../../src/runtime/goroutines/goroutine.ts";
import { nameOf } from "../../src/runtime/goroutines/live.ts";
import { Waiter, WaitQueue } from "../../src/runtime/scheduler/waiter.ts";
import { CaseWaiter, SelectWait } from "../../src/runtime/waits/selecting.ts";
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

it("names a goroutine after the property that another copy's wrappers have", () => {
  const job = () => {};
  expect(nameOf(Object.assign(function wrapper() {}, { standsFor: job }))).toBe("job");
});

it("VERSION equals the version in package.json", () => {
  expect(VERSION).toBe(manifest.version);
});

// Earlier copies use these members, so they must stay. A class may gain others. See "Compatibility" in CONTRIBUTING.md.
it.each<[string, object, string]>([
  ["a waiter", new Waiter(8, null), "later earlier queue value ok mode resume since"],
  ["Waiter", Waiter.prototype, "owner isCase claim"],
  ["CaseWaiter", CaseWaiter.prototype, "owner isCase claim"],
  [
    "SelectWait",
    SelectWait.prototype,
    "cases add withdraw permute parked beginRemote claim end waitedOn",
  ],
  ["WaitQueue", WaitQueue.prototype, "empty length push shift drain remove unlist"],
  ["Goroutine", Goroutine.prototype, "name owner next run adopt"],
  [
    "Channel",
    Channel.prototype,
    "send recv close recvOk until receive len closed handsOver describe offer poll trySend tryRecv tryRecvOk receiveFor sendFor",
  ],
  ["Case", Case.prototype, "remote attempt attemptTogether cancellableBy"],
  ["Locker", Locker.prototype, "lock abandoned"],
])("%s has the members that protocol 1 requires", (_name, owner, required) => {
  expect(PROTOCOL).toBe(1);
  expect(required.split(" ").filter((member) => !Object.hasOwn(owner, member))).toEqual([]);
});

// The versions of nats-server that leases refuse.

import { expect, it } from "vitest";
import { UnsafeServerError } from "../../../src/extras/nats/index.ts";
import { whyUnsafe } from "../../../src/extras/nats/versions.ts";

it.each([
  ["2.2.0", "with replicas"],
  ["2.9.3", "with replicas"],
  ["2.9.20", "with replicas"],
  ["2.9.21-RC.1", "with replicas"],
  ["2.9.21", "never"],
  ["2.10.0", "never"],
  ["2.12.6", "never"],
  ["2.12.7", "always"],
  ["2.12.9-RC.2", "always"],
  ["2.12.9", "always"],
  ["2.12.10-RC.1", "always"],
  ["2.12.10", "never"],
  ["2.12.70", "never"],
  ["2.15.0-preview.1", "never"],
  ["3.0.0", "never"],
])("%s is refused %s", (version, when) => {
  expect([1, 3, 5].map((replicas) => whyUnsafe(version, replicas) !== null)).toEqual([
    when === "always",
    when !== "never",
    when !== "never",
  ]);
});

it("an UnsafeServerError that a program makes for another version names that version", () => {
  expect(new UnsafeServerError("b", "2.15.1", 3).message).toBe(
    "bucket b: on nats-server 2.15.1, several machines could hold one lease",
  );
});

it("a refusal advises one replica only where that helps", () => {
  expect(whyUnsafe("2.9.10", 3)).toMatch(
    /^with 3 replicas, .* 2\.9\.21 or later, or use a bucket with one replica$/,
  );
  expect(whyUnsafe("2.12.8", 3)).toMatch(/upgrade all servers to 2\.12\.11 or later$/);
});

/** The worker-thread benchmark: its payloads, expected answers and programs. */

import { describe, expect, it } from "vitest";
import { KINDS, PAYLOADS, weightOf } from "../../bench/suites/parallel/payload.ts";
import { countPrimes } from "../../bench/suites/parallel/primes.ts";
import { type Abilities, programSetOf } from "../../bench/suites/parallel/program-set.ts";
import { CPU_PARTS, WORKLOAD_NAMES, WORKLOADS } from "../../bench/suites/parallel/workload.ts";

describe("a payload", () => {
  it.each(PAYLOADS)("of %s has the expected checksum", (payload) => {
    const { make, checksumOf } = KINDS[payload];
    let sum = 0;
    for (let i = 0; i < 70_000; i++) sum += checksumOf(make(i));
    expect(sum).toBe(weightOf(payload, 70_000));
  });
});

describe("the CPU workload", () => {
  it("finds as many primes in parts as a single sieve", () => {
    let primes = 0;
    for (let part = 0; part < CPU_PARTS; part++) primes += countPrimes(10_000, part);
    expect(primes).toBe(WORKLOADS["cpu-1"].expected(10_000));
    expect(primes).toBe(1229);
  });
});

describe("a program set", () => {
  it("has a program or a reason for not having one for every workload", () => {
    const call = async () => 0;
    const programs = programSetOf(
      { call, fanOut: (workers) => async () => workers },
      "no channels",
    );
    const can = WORKLOAD_NAMES.filter((name) => !("cannot" in programs[name]));
    expect(can).toEqual(["fan-out-2", "fan-out-4", "call", "start"]);
    expect(programs["ping-pong"]).toEqual({ cannot: "no channels" });
  });

  it("gets capacities, payloads and numbers of workers from the workloads", async () => {
    const asked: unknown[] = [];
    const note = (...what: unknown[]) => {
      asked.push(what);
      return async () => 0;
    };
    const abilities: Abilities = { stream: note, select: note, cpu: note, fanOut: note };
    programSetOf(abilities, "");
    expect(asked).toContainEqual([0, "int"]);
    expect(asked).toContainEqual([128, "bytes-1024"]);
    expect(asked).toContainEqual([32]);
    expect(asked).toContainEqual([4]);
  });
});

// `raft serve`: its command line, and a node that starts, stops, restarts or says why it cannot. test/raft/processes
// tests that nodes survive kill -9.

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { serve } from "../../../src/tools/cli/raft/serve.ts";
import { freePorts } from "../../free-ports.ts";
import { runCaptured } from "../../run-captured.ts";

let base = "";
beforeAll(async () => {
  base = await mkdtemp(join(tmpdir(), "goroutine-kit-serve-"));
});
afterAll(() => rm(base, { recursive: true }));

/** Runs the command until it has printed `until`; by default, it is stopped immediately. */
function run(args: readonly string[], until?: string) {
  const stop = new AbortController();
  if (until === undefined) stop.abort();
  return runCaptured(({ out, err }) => {
    const outUntil = (text: string) => {
      out(text);
      if (until !== undefined && text.includes(until)) stop.abort();
    };
    return serve(args, { out: outUntil, err }, stop.signal);
  });
}

describe("the command line", () => {
  it("is explained by --help", async () => {
    const { status, out } = await run(["--help"]);
    expect(status).toBe(0);
    expect(out).toMatch(/^usage: goroutine-kit raft serve --id N --data DIR --peers/);
  });

  it.each([
    [["--data", "d", "--peers", "1=:1"], "--id is missing"],
    [["--id", "1", "--peers", "1=:1"], "--data is missing"],
    [["--id", "1", "--data", "d"], "--peers is missing"],
    [
      ["--id", "zero", "--data", "d", "--peers", "1=:1"],
      '--id must be a positive integer, but got "zero"',
    ],
    [["--id", "2", "--data", "d", "--peers", "1=:1"], "--peers has no address for node 2"],
    [["--id", "1", "--data", "d", "--peers", "1=nowhere"], '"nowhere" is not an address'],
    [["--id", "1", "--data", "d", "--peers", "1=:1,1=:2"], "--peers names node 1 twice"],
    [
      ["--id", "1", "--data", "d", "--peers", "=:1"],
      'a node id in --peers must be a positive integer, but got ""',
    ],
    [
      ["--id", "1", "--data", "d", "--peers", "1=:1", "--style", "go"],
      '--style: unknown name "go"; choose from channels, locks',
    ],
    [["--id", "1", "--data", "d", "--peers", "1=:1", "--heartbeat-ms", "x"], "must be a duration"],
    [["--id", "1", "--data", "d", "--peers", "1=:1", "--loud"], "--loud"],
    [["extra"], "Unexpected argument at position 1"],
  ])("%j is refused with a reason", async (args, reason) => {
    const { status, err } = await run(args);
    expect(status).toBe(2);
    expect(err.split("\n")[0]).toContain(reason);
    expect(err).toMatch(err.includes("unknown") ? /^.*\n$/ : "usage: goroutine-kit raft serve");
  });

  it("is refused if the heartbeat interval exceeds the election timeout", async () => {
    const args = ["--id", "1", "--data", join(base, "times"), "--peers", "1=:1"];
    const { status, err } = await run([...args, "--heartbeat-ms", "5000"]);
    expect(status).toBe(2);
    expect(err).toContain(
      "heartbeatMs must be positive and less than electionTimeoutMs (1000), but got 5000",
    );
  });
});

it("refuses to start if --peers names other founders than the first start, which would change the majority", async () => {
  const [one, two] = await freePorts(2);
  const args = ["--id", "1", "--data", join(base, "founders")];
  const alone = `1=127.0.0.1:${one}`;
  expect(await run([...args, "--peers", alone], "node 1 leads")).toMatchObject({ status: 0 });
  const { status, err } = await run([...args, "--peers", `${alone},2=127.0.0.1:${two}`]);
  expect(status).toBe(1);
  expect(err).toContain("are 1, but this node was started with 1, 2");
  expect(await run([...args, "--peers", alone], "node 1 leads")).toMatchObject({ status: 0 });
});

describe.each(["csp", "threads"])("a node of %s", (style) => {
  it("starts, stops when aborted, and starts again", async () => {
    const [port, http] = await freePorts(2);
    const args = ["--id", "1", "--data", join(base, style), "--style", style];
    const where = ["--peers", `1=127.0.0.1:${port}`, "--http", `127.0.0.1:${http}`];
    for (const _ of ["first", "second"]) {
      const { status, out, err } = await run([...args, ...where], "ready");
      expect(err).toBe("");
      expect(status).toBe(0);
      expect(out).toContain(
        `node 1: ready (${style}) at 127.0.0.1:${port}, http://127.0.0.1:${http}`,
      );
      expect(out).toContain("node 1: stopped");
    }
  });

  it("says why it cannot start", async () => {
    const [port] = await freePorts(1);
    const peers = ["--peers", `1=127.0.0.1:${port}`, "--style", style];
    const stop = new AbortController();
    let ready = () => {};
    const isReady = new Promise<void>((resolve) => {
      ready = resolve;
    });
    const data = join(base, `${style}-taken`);
    const output = {
      out: (text: string) => {
        if (text.includes("ready")) ready();
      },
      err: () => {},
    };
    const running = serve(["--id", "1", "--data", data, ...peers], output, stop.signal);
    onTestFinished(async () => {
      stop.abort();
      await running;
    });
    await isReady;
    const locked = await run(["--id", "1", "--data", data, ...peers]);
    expect(locked).toMatchObject({ status: 1 });
    expect(locked.err).toContain("is in use by another node");
    const inUse = await run(["--id", "1", "--data", join(base, `${style}-other`), ...peers]);
    expect(inUse).toMatchObject({ status: 1 });
    expect(inUse.err).toContain("EADDRINUSE");
    stop.abort();
    expect(await running).toBe(0);
  });
});

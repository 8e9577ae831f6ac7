// The command `goroutine-kit`, which lists the package's commands and runs them.

import { describe, expect, it } from "vitest";
import manifest from "../../../package.json" with { type: "json" };
import { PLAIN } from "../../../src/tools/cli/examples/columns.ts";
import { main } from "../../../src/tools/cli/main.ts";
import { runCaptured } from "../../run-captured.ts";

function run(...args: string[]) {
  const interrupted = new AbortController().signal;
  return runCaptured(({ out, err }) =>
    main(args, { out, log: out, err, isTerminal: false, width: 80, paint: PLAIN, interrupted }),
  );
}

const commands = ["compare", "examples", "raft serve", "simulate", "metrics"];

describe("goroutine-kit", () => {
  it.each(["--help", "-h", "help"])("%s lists the commands", async (word) => {
    const { status, out, err } = await run(word);
    expect({ status, err }).toEqual({ status: 0, err: "" });
    for (const command of commands) expect(out).toMatch(new RegExp(`^  ${command} `, "m"));
  });

  it("prints its usage and exits with status 2 if the command is missing", async () => {
    const { status, out } = await run();
    expect(status).toBe(2);
    expect(out).toContain("usage: goroutine-kit COMMAND");
  });

  it("prints its version", async () => {
    expect(await run("--version")).toEqual({ status: 0, out: `${manifest.version}\n`, err: "" });
  });

  it.each(commands)("%s --help prints the usage of that command", async (command) => {
    const { status, out, err } = await run(...command.split(" "), "--help");
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out).toMatch(new RegExp(`^usage: goroutine-kit ${command} `));
  });

  it.each(commands)("%s names an unknown option in one line", async (command) => {
    const { status, out, err } = await run(...command.split(" "), "--no-such-thing");
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toBe(`${command}: unknown option --no-such-thing; see --help\n`);
  });

  it("says no more than that an option is unknown, even if the command takes a file", async () => {
    const { err } = await run("simulate", "my-raft.py", "--stages", "elections");
    expect(err.split("\n")[0]).toBe("simulate: unknown option --stages; did you mean --stage?");
  });

  it("refuses an unknown command", async () => {
    const { status, out, err } = await run("compile", "--fast");
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toBe("goroutine-kit: unknown command compile; did you mean compare?\n");
  });

  it.each([
    ["bench", "compare"],
    ["serve --id 1", "raft serve"],
    ["rfat serve", "raft"],
    ["exmaples raft", "examples"],
    ["raft bakup", "raft backup"],
    ["-v", "--version"],
    ["compare --quik", "--quick"],
    ["compare -quick", "--quick"],
    ["compare --node=5", "--nodes"],
    ["raft serve --peer 1=:1", "--peers"],
    ["raft serve --quota 5", "--quota-mb"],
    ["simulate --style lock", "locks"],
    ["examples workerpol", "worker-pool"],
    ["examples philosofers", "philosophers"],
    ["examples 2 --lang thread", "threads"],
  ])("answers %j with one line that suggests %s", async (line, meant) => {
    const err = expect.stringMatching(`^.*; did you mean ${meant}\\?\n$`);
    expect(await run(...line.split(" "))).toEqual({ status: 2, out: "", err });
  });

  it("examples takes the full name of a language", async () => {
    const show = (list: string) => run("examples", "2", "--source", "--lang", list);
    expect(await show("python,TypeScript")).toEqual({ ...(await show("py,ts")), status: 0 });
  });

  it("raft --help lists only the commands of the store", async () => {
    const { status, out } = await run("raft", "--help");
    expect(status).toBe(0);
    expect(out.match(/(?<=^ {2})\w+ \w*/gm)).toEqual(["raft serve", "raft backup", "raft restore"]);
  });

  it.each(["help", "raft", "raft backup", "raft restore", ...commands])(
    "%s --help fits 80 columns",
    async (command) => {
      expect((await run(...command.split(" "), "--help")).out).toMatch(/^(.{0,80}\n)+$/);
    },
  );

  it.each([
    "--token=hunter2 raft serve",
    "--token hunter2 raft serve",
    "RAFT_TOKEN=hunter2 raft backup",
    "hunter raft backup",
    "http://me:hunter2@node",
    "hunter2",
    "raft hunter2 serve",
    "raft serve hunter2",
    "raft backup hunter2",
    "raft restore hunter2",
  ])("does not repeat the secret in %j", async (line) => {
    const { status, out, err } = await run(...line.split(" "));
    expect(status).toBe(2);
    expect(out + err).not.toContain("hunter");
  });

  it("completes a command of two words if the second is missing", async () => {
    const { status, err } = await run("raft");
    expect(status).toBe(2);
    expect(err).toContain("raft is incomplete; use raft serve");
  });

  it("runs a command with its arguments, and returns its status", async () => {
    const { status, out } = await run("examples", "1", "--source", "--lang", "go", "--json");
    expect(status).toBe(0);
    expect(JSON.parse(out)).toBeTypeOf("object");
  });
});

// `npm run bench`: its arguments, and quick runs of the real programs.

import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterEach, describe, expect, it, vi } from "vitest";
import { bench } from "../../bench/bench.ts";
import { missingLanguages } from "../../bench/harness/languages.ts";
import { git } from "../../src/tools/benchmark/results.ts";
import { readText } from "../../src/tools/root.ts";
import { runCaptured } from "../run-captured.ts";
import { folderWith } from "../temporary-folder.ts";
import { parseCsv } from "./synthetic-run.ts";

afterEach(() => void vi.unstubAllEnvs());

function run(
  line: string,
  more: readonly string[] = [],
  interrupted = new AbortController().signal,
) {
  const args = [
    ...(line.includes("--out") ? [] : ["--out", folderWith({})]),
    ...line.split(" "),
    ...more,
  ];
  return runCaptured((output) =>
    bench(args, { ...output, isTerminal: false, width: 80, interrupted }),
  );
}

it.each([
  ["--against no-such-branch", "must be a commit or a saved run"],
  ["--against missing.json", "cannot use missing.json"],
  ["--against package.json", "not a saved run"],
  ["--against site/reference-run.json --nodes 4", "measured with other parameters"],
  [
    "small-raft --loss 5%",
    "--loss is a parameter of raft; small-raft takes only --nodes, --clients",
  ],
  ["small-raft --nodes 16", "from 2 to 15"],
  ["small-raft --nodes 9 --clients 65", "the limit is 64"],
  ["small-raft --delay 51ms", "from 1ms to 50ms"],
  ["small-raft --lang rust", "choose from go, ts, py"],
  ["--lang go", "--lang needs the suite small-raft"],
  ["--on tcp --delay 1ms", "--on tcp cannot be combined with --delay or --loss"],
  ["--on loop,workers --loss 1%", "--on workers cannot be combined with --delay or --loss"],
  ["--on workers --nodes 51", "with --on workers the limit is 15"],
  ["--on tcp --only memory", "cannot be combined with --only memory"],
  ["--on udp", "choose from loop, workers, tcp"],
  ["--on tcp --profile", "--profile samples one thread"],
  ["weight --profile", "not available for the suite weight"],
  ["--rate 0", 'such as 1000 or 50k, but got "0"'],
  ["--rate 1000 --only failover", "failover is not measured with these options"],
  ["--election 50ms --delay 20ms", "the minimum is 80ms"],
  ["channels --rate 1000", "--rate is a parameter of raft; channels takes only --size"],
  ["channels threading", "give one suite or file"],
  ["chanels", 'unknown suite "chanels"; did you mean channels?'],
  ["missing.py", 'there is no file "missing.py"'],
  ["site/reference-run.json --nodes 5", "--nodes does not apply to a saved run"],
  ["--nodes 3 --nodes 0", "--nodes is given more than once"],
])("refuses %s", async (line, says) => {
  expect(await run(line)).toEqual({ status: 2, out: "", err: expect.stringContaining(says) });
});

it("notices an option that npm did not pass on", async () => {
  vi.stubEnv("npm_lifecycle_event", "bench");
  vi.stubEnv("npm_config_profile", "true");
  expect((await run("--list")).err).toContain("npm took --profile");
});

it.each(["--list", "--help", "-h", "raft --help"])(
  "prints %s within 80 columns",
  async (option) => {
    const { out } = await run(option);
    expect(out).toMatch(/--loss LIST/);
    expect(out).not.toMatch(/.{81}/);
  },
);

it("mentions a missing Go first, and keeps an old export if nothing was measured", async () => {
  const folder = folderWith({ "old.csv": "old" });
  vi.stubEnv("PATH", folder);
  const { status, out } = await run(
    "small-raft --csv",
    [join(folder, "old.csv")],
    AbortSignal.abort(),
  );
  expect(out).toMatch(
    /^The small Raft in TypeScript\n.*Go 1.19 or later is not installed.*Estimated time/s,
  );
  expect([status, readFileSync(join(folder, "old.csv"), "utf8")]).toEqual([130, "old"]);
});

it("applies the delay to real clusters, and saves the run", async () => {
  const folder = folderWith({});
  const { status, out } = await run(
    "--quick --delay 5ms --loss 5% --only raft/commit-latency --csv - --out",
    [folder],
  );
  const latenciesMs = out
    .trim()
    .split("\n")
    .filter((line) => line.includes(",latency-one-client,"))
    .map((line) => Number(line.split(",")[8]));
  expect([status, ...latenciesMs.map((ms) => ms >= 9)]).toEqual([0, true, true]);
  expect(readdirSync(join(folder, "runs"))).toHaveLength(1);
});

it.each(["--delay 0,2ms", "--clients 1,2"])(
  "probes for a busy machine in every row of %s",
  async (sweep) => {
    const { out } = await run(`${sweep} --only latency --peers csp-event-loop --rounds 1 --json`);
    const share = { subjects: [{ outcome: { coreShares: [expect.any(Number)] } }] };
    expect(JSON.parse(out).suites[0].rows).toMatchObject([share, share]);
  },
);

it("compares shared channels with MessagePorts by the median, the p99 and CPU time", async () => {
  const all = await records("raft/ports-latency,ports-p99,ports-cpu");
  const [medians, tails] = [valuesOf(all, "ports-latency"), valuesOf(all, "ports-p99")];
  expect(medians.map((ms, i) => ms > 0 && ms <= Number(tails[i]))).toEqual([true, true]);
  expect(all.filter(({ metric }) => metric === "ports-cpu")).toMatchObject([
    { clock: "cpu" },
    { clock: "cpu" },
  ]);
});

it("runs both Rafts in all three deployments", async () => {
  const { status, err, out } = await run("--quick --csv -");
  expect([status, err]).toEqual([0, expect.stringContaining("All 14 programs gave the right")]);
  expect(new Set(parseCsv(out).map(({ on }) => on))).toEqual(new Set(["loop", "workers", "tcp"]));
});

it("lists only a suite's own parameters in its help", async () => {
  const { out } = await run("threading --help");
  expect(out.match(/--\w+ LIST/g)).toEqual(["--size LIST"]);
});

async function records(line: string): Promise<Record<string, string>[]> {
  const { status, out, err } = await run(`--quick ${line} --csv -`);
  expect(status, err).toBe(0);
  return parseCsv(out);
}

const valuesOf = (all: Record<string, string>[], name: string): number[] =>
  all.filter(({ metric }) => metric === name).map(({ value }) => Number(value));

it("applies the rate and the size of a command on every substrate", async () => {
  const all = await records(
    "--on loop,workers,tcp --nodes 2 --clients 4 --bytes 2kB --rate 200 --peers csp-event-loop,threads-worker-threads,csp-tcp",
  );
  expect(valuesOf(all, "bytes-per-commit").map((bytes) => bytes > 2_000)).toEqual([
    true,
    true,
    true,
  ]);
  expect(valuesOf(all, "achieved-rate").map((rate) => rate > 0 && rate < 200.001)).toEqual([
    true,
    true,
    true,
  ]);
  expect(valuesOf(all, "latency-p99-floor").filter((ms) => ms > 0)).toHaveLength(3);
  expect(Number(all[0]?.["election_timeout_ms"])).toBeGreaterThanOrEqual(200);
});

it("applies --size to the programs of a suite", async () => {
  expect(
    valuesOf(
      await records("threading --only start --peers ours-thread --size 30,70"),
      "start-threads",
    ),
  ).toEqual([30, 70]);
});

it("measures the heap of an idle node", async () => {
  const [bytes] = valuesOf(
    await records("--only idle-memory --peers csp-event-loop"),
    "idle-memory",
  );
  expect(bytes).toBeGreaterThan(1_000);
  expect(bytes).toBeLessThan(1e6);
});

it("profiles a round that it does not time", async () => {
  const { out, err } = await run(
    "threading --only queue --peers ours-thread --rounds 1 --profile --json",
  );
  const { outcome, profile } = JSON.parse(out).suites[0].rows[0].subjects[0];
  expect(outcome.samples).toHaveLength(1);
  expect(JSON.parse(readFileSync(profile.file, "utf8")).samples).not.toEqual([]);
  expect(err).toMatch(/hottest functions.*\(threading\/\S+\) +\d+%/s);
});

it("exports a saved run without measuring, with paths from the folder where it was typed", async () => {
  const folder = folderWith({
    "run.json": readFileSync(join(import.meta.dirname, "fixtures/sweep-0.6.0.json"), "utf8"),
  });
  vi.stubEnv("INIT_CWD", folder);
  const { status, out } = await run(
    "run.json --latex",
    [join(folder, "table.tex")],
    AbortSignal.abort(),
  );
  expect([status, out]).toEqual([0, expect.stringContaining("Export:  table.tex")]);
  expect(readFileSync(join(folder, "table.tex"), "utf8")).toMatch(/tabular.*Throughput.*5\\%/s);
  expect((await run("run.json --csv", [join(folder, "run.json")])).err).toContain(
    "would overwrite run.json",
  );
});

it("does not take benny's announcements for the output of a program", async () => {
  const { status, out } = await run("micro --only generator/yield-gosched --rounds 1");
  expect([status, out]).toEqual([0, expect.not.stringContaining("printed output")]);
});

describe("a reader's own Raft", () => {
  const example = (language: string): string => readText(`examples/10-raft/raft.${language}`);
  const measure = (files: Record<string, string>) =>
    run("--quick --only throughput --csv -", [
      join(folderWith(files), Object.keys(files)[0] ?? ""),
    ]);

  it.for<[string, Record<string, string>]>([
    [
      "ts",
      {
        "mine.ts": `import "./extra.ts";\n${example("ts")}`,
        "extra.ts":
          'import { ok } from "node:assert"; ok(process.argv.length === 2); console.log({ a: await 1 });',
      },
    ],
    [
      "py",
      {
        "mine.py": `${example("py")}\nimport extra`,
        "extra.py": "import sys\nassert len(sys.argv) == 1\nprint({1: 2})",
      },
    ],
    [
      "go",
      {
        "mine.go": example("go").replace("import (", 'import (\n_ "course/extra"'),
        "go.mod": "module course\ngo 1.19",
        "extra/extra.go": "package extra",
      },
    ],
  ])("in %s may import other modules", async ([language, files], { skip }) => {
    if ((await missingLanguages()).has(language)) skip();
    const { status, err } = await measure(files);
    expect([status, err]).toEqual([
      0,
      expect.stringContaining("All 2 programs gave the right answer."),
    ]);
  });

  it("is measured beside others in any language, with a delay that none can beat", async ({
    skip,
  }) => {
    if ((await missingLanguages()).size > 0) skip();
    const files = {
      "a.go": example("go"),
      "broken.py": "raise KeyError",
      "b,c.py": example("py"),
      "d.ts": example("ts"),
    };
    const folder = folderWith(files);
    const only = `throughput,latency${process.platform === "linux" ? ",memory" : ""}`;
    const { status, out, err } = await run(
      `--quick --delay 5ms --only ${only} --csv -`,
      Object.keys(files).map((name) => join(folder, name)),
    );
    expect([status, err.match(/^\S+(?= gets no figure)/gm)]).toEqual([1, ["broken.py"]]);
    for (const name of ["a.go", "b,c.py", "d.ts"]) {
      const own = parseCsv(out).filter(({ program }) => program === name);
      expect(valuesOf(own, "throughput")[0]).toBeLessThanOrEqual(1_600);
      expect(valuesOf(own, "latency-one-client")[0]).toBeGreaterThanOrEqual(10);
      if (only.includes("memory")) expect(valuesOf(own, "peak-memory")[0]).toBeGreaterThan(1e6);
    }
  });

  it.for([
    ["ts", "  #replicate(peer: Peer) {", 'console.log({ to: "a peer" });'],
    ["go", "func (n *node) replicate(p *peer) {", 'fmt.Println("to a peer")'],
    ["py", "    def replicate(self, peer: Peer) -> None:", '        print("to a peer")'],
  ] as const)(
    "in %s gets a note if it prints, unlike the example",
    async ([language, line, print], { skip }) => {
      if ((await missingLanguages()).has(language)) skip();
      const name = `mine.${language}`;
      const folder = folderWith({ [name]: example(language).replace(line, `${line}\n${print}`) });
      const { status, out } = await run("--rounds 1 --only throughput", [join(folder, name)]);
      expect([status, out.match(/^.* printed output/gm)]).toEqual([
        0,
        [`“${name}” printed output`],
      ]);
    },
  );

  it("in Go is built whatever the settings of another project say", async ({ skip }) => {
    if ((await missingLanguages()).has("go")) skip();
    const course = folderWith({
      env: "GOOS=plan9\nGOFLAGS=-mod=vendor -cover\n",
      "go.work": "go 1.19\nuse ./absent\n",
    });
    vi.stubEnv("GOENV", join(course, "env"));
    vi.stubEnv("GOWORK", join(course, "go.work"));
    vi.stubEnv("GO111MODULE", "off");
    const { status, err } = await measure({
      "mine.go": example("go"),
      "go.mod": "module course\ngo 1.19",
    });
    expect([status, err]).toEqual([
      0,
      expect.stringContaining("All 2 programs gave the right answer."),
    ]);
    expect((await run("cores --quick --peers go,go-2")).status).toBe(0);
  });

  const onFifthCommand = (action: string): string => `const { update } = Cluster.prototype;
    Cluster.prototype.update = async function (command) { if (command === "0 5") ${action}; return update.call(this, command); };`;

  it.each([
    [onFifthCommand("return 0"), "commands were applied, not"],
    [onFifthCommand('throw new RangeError("off by one")'), "off by one"],
    ["await new Promise(() => {});", "hangs"],
  ])("gets no figure if it fails, case %#", async (addition, reason) => {
    const { status, out, err } = await measure({ "mine.ts": example("ts") + addition });
    expect([status, err]).toEqual([1, expect.stringContaining(reason)]);
    expect(err.match(/^FAILED/gm)).toHaveLength(1);
    expect(err).toMatch(/npm run simulate -- .*mine\.ts/);
    expect(parseCsv(out)[0]).toMatchObject({ program: "mine.ts", value: "", status: "failed" });
  });

  it("gets no figure if an import is missing", async () => {
    const { status, out, err } = await measure({
      "mine.ts": `${example("ts")}import "./missing.ts";`,
    });
    expect([status, err]).toEqual([1, expect.stringContaining('Could not resolve "./missing.ts"')]);
    expect(err.match(/^FAILED/gm)).toHaveLength(1);
    expect(err).toContain("mine.ts gets no figure until it compiles.");
    expect(parseCsv(out)[0]).toMatchObject({ program: "mine.ts", value: "", status: "failed" });
  });
});

/** Returns a commit in which one file throws. Its objects are temporary, so the repository is not changed. */
function commitThatBreaks(path: string): string {
  const folder = folderWith({
    "broken.ts": `throw new Error("the old version");\n${git("show", `HEAD:./${path}`)}`,
  });
  vi.stubEnv(
    "GIT_ALTERNATE_OBJECT_DIRECTORIES",
    resolve(git("rev-parse", "--git-path", "objects") ?? ""),
  );
  vi.stubEnv("GIT_OBJECT_DIRECTORY", folder);
  vi.stubEnv("GIT_INDEX_FILE", join(folder, "index"));
  git("read-tree", "HEAD");
  git(
    "update-index",
    "--cacheinfo",
    `100644,${git("hash-object", "-w", join(folder, "broken.ts"))},${path}`,
  );
  return (
    git(
      "-c",
      "user.name=Test",
      "-c",
      "user.email=test@example.com",
      "commit-tree",
      "-m",
      "Break",
      git("write-tree") ?? "",
    ) ?? ""
  );
}

it.skipIf(git("rev-parse", "HEAD") === undefined).each([
  ["raft", "src/raft/csp/index.ts"],
  ["small-raft --lang typescript", "examples/10-raft/raft.ts"],
])(
  "%s runs the code of a commit beside that of the working tree",
  { timeout: 300_000 },
  async (suite, path) => {
    const commit = commitThatBreaks(path);
    const { baseline, suites } = JSON.parse(
      (await run(`${suite} --quick --only throughput --json --against ${commit}`)).out,
    );
    const [fine, broken] = [
      { kind: "measured" },
      { reason: expect.stringContaining("the old version") },
    ];
    expect(baseline).toBe(commit);
    expect(suites[0].rows[0].subjects).toMatchObject(
      [fine, broken, fine, fine].map((outcome) => ({ outcome })),
    );
  },
);

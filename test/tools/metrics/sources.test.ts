// The selection and grouping of sources, in a folder created for the test.

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { allExamples, compare } from "../../../src/tools/metrics/comparison.ts";
import { MetricsError } from "../../../src/tools/metrics/errors.ts";
import { openMeasurer } from "../../../src/tools/metrics/measure.ts";
import { groupsUnder, pairedGroups } from "../../../src/tools/metrics/sources.ts";
import { folderWith } from "../../temporary-folder.ts";

const measurer = await openMeasurer();
let root: string;

const example = (name: string) => ({
  [`${name}/${name}.ts`]: "a();",
  [`${name}/${name}.threads.ts`]: "a(b);",
  [`${name}/${name}.go`]: "package p",
  [`${name}/${name}.py`]: "a(b, c)",
});

describe("an example", () => {
  it("has a row for each idiom: TypeScript with goroutines and with threads, Go, Python", () => {
    root = folderWith({ ...example("02-two"), "02-two/two.out": "2" });
    const folder = join(root, "02-two");
    expect(groupsUnder([root])).toEqual([
      {
        kind: "example",
        title: folder,
        rows: [
          { label: "TypeScript, goroutines", paths: [join(folder, "02-two.ts")] },
          { label: "TypeScript, threads", paths: [join(folder, "02-two.threads.ts")] },
          { label: "Go", paths: [join(folder, "02-two.go")] },
          { label: "Python", paths: [join(folder, "02-two.py")] },
        ],
      },
    ]);
  });

  it("sums several files of one idiom", async () => {
    root = folderWith({ ...example("01-one"), "01-one/server.py": "d()" });
    const [comparison] = await compare(groupsUnder([root]), measurer);
    expect(comparison?.rows[3]?.files).toHaveLength(2);
    expect(comparison?.rows[3]?.totals).toMatchObject({ tokens: 6 + 3, lines: { source: 2 } });
  });

  it("lists a TypeScript file without a twin separately, since it belongs to neither style", () => {
    root = folderWith({ ...example("01-one"), "01-one/helper.ts": "d()" });
    const [programs, helpers] = groupsUnder([root]);
    expect(programs?.rows[0]?.paths).toEqual([join(root, "01-one/01-one.ts")]);
    expect(helpers).toMatchObject({ kind: "folder", rows: [{ label: "helper.ts" }] });
  });

  it("compares two TypeScript programs with different names", () => {
    root = folderWith({ "channels.ts": "", "locks.threads.ts": "" });
    expect(groupsUnder([root]).map(({ rows }) => rows.length)).toEqual([2]);
  });

  it("has no row for an idiom it is not written in", () => {
    root = folderWith({ "01-one/one.ts": "", "01-one/one.threads.ts": "", "01-one/one.py": "" });
    const [group] = groupsUnder([root]);
    expect(group?.rows.map(({ label }) => label)).toEqual([
      "TypeScript, goroutines",
      "TypeScript, threads",
      "Python",
    ]);
  });
});

describe("all examples", () => {
  it("are summed if they are written in every idiom", async () => {
    root = folderWith({
      ...example("01-one"),
      ...example("02-two"),
      "03-three/three.threads.ts": "a(); b();",
    });
    const comparisons = await compare(groupsUnder([root]), measurer);
    expect(allExamples(comparisons)).toMatchObject({
      title: "all 2 complete examples",
      rows: [
        { label: "TypeScript, goroutines", totals: { tokens: 2 * 3 } },
        { label: "TypeScript, threads", totals: { tokens: 2 * 4 } },
        { label: "Go", totals: { tokens: 2 * 2 } },
        { label: "Python", totals: { tokens: 2 * 6 } },
      ],
    });
  });

  it("are left out of the sum if a library solves one of their programs", async () => {
    root = folderWith({
      ...example("01-one"),
      ...example("02-two"),
      ...example("03-three"),
      "03-three/pool.py": "from concurrent.futures import ThreadPoolExecutor\n",
    });
    const comparisons = await compare(groupsUnder([root]), measurer);
    expect(allExamples(comparisons)?.title).toBe("all 2 complete examples");
  });

  it("have no sum if there is only one", async () => {
    root = folderWith({ ...example("01-one"), "other/a.ts": "a();" });
    expect(allExamples(await compare(groupsUnder([root]), measurer))).toBeUndefined();
  });
});

describe("a folder", () => {
  it("has a row for each source in it, and its subfolders follow", () => {
    root = folderWith({
      "b.go": "",
      "a.ts": "",
      "notes.md": "",
      "below/c.py": "",
      "empty/notes.md": "",
    });
    expect(groupsUnder([root])).toEqual([
      {
        kind: "folder",
        title: root,
        rows: [
          { label: "a.ts", paths: [join(root, "a.ts")] },
          { label: "b.go", paths: [join(root, "b.go")] },
        ],
      },
      {
        kind: "folder",
        title: join(root, "below"),
        rows: [{ label: "c.py", paths: [join(root, "below", "c.py")] }],
      },
    ]);
  });

  it("is skipped if it is hidden or contains build output or dependencies", () => {
    root = folderWith({
      "a.ts": "",
      "dist/b.ts": "",
      "node_modules/c/c.ts": "",
      "coverage/d.ts": "",
      ".e/f.ts": "",
      "g/._h.ts": "",
    });
    expect(groupsUnder([root]).map(({ title }) => title)).toEqual([root]);
  });
});

describe("groupsUnder", () => {
  it("accepts a single file", () => {
    root = folderWith({ "a.ts": "", "b.ts": "" });
    const path = join(root, "a.ts");
    expect(groupsUnder([path])).toEqual([
      { kind: "folder", title: root, rows: [{ label: "a.ts", paths: [path] }] },
    ]);
  });

  it("throws if a path does not exist", () => {
    const path = join(folderWith({}), "none");
    expect(() => groupsUnder([path])).toThrow(MetricsError);
    expect(() => groupsUnder([path])).toThrow(`${path}: no such file or folder`);
  });

  it("throws for an unsupported file type", () => {
    root = folderWith({ "a.md": "" });
    expect(() => groupsUnder([join(root, "a.md")])).toThrow(MetricsError);
    expect(() => groupsUnder([join(root, "a.md")])).toThrow("a.md: unsupported file type");
  });

  it("throws for a folder without sources", () => {
    root = folderWith({});
    expect(() => groupsUnder([root])).toThrow(MetricsError);
    expect(() => groupsUnder([root])).toThrow(`no .ts, .go, .py files in ${root}`);
  });
});

describe("paired folders", () => {
  it("are compared file by file, and then as a whole", () => {
    root = folderWith({
      "csp/election.ts": "a();",
      "csp/node.ts": "b();",
      "csp/only.ts": "c();",
      "threads/election.ts": "a(b);",
      "threads/node.ts": "b(c);",
    });
    const [csp, threads] = [join(root, "csp"), join(root, "threads")];
    const both = (name: string) => [
      { label: "csp", paths: [join(csp, name)] },
      { label: "threads", paths: [join(threads, name)] },
    ];
    expect(pairedGroups(csp, threads)).toEqual([
      { kind: "twins", title: `${csp} and ${threads}: election.ts`, rows: both("election.ts") },
      { kind: "twins", title: `${csp} and ${threads}: node.ts`, rows: both("node.ts") },
      {
        kind: "twins",
        title: `${csp} and ${threads}: all files`,
        rows: [
          {
            label: "csp",
            paths: ["election.ts", "node.ts", "only.ts"].map((name) => join(csp, name)),
          },
          {
            label: "threads",
            paths: ["election.ts", "node.ts"].map((name) => join(threads, name)),
          },
        ],
      },
    ]);
  });

  it("are not compared if one of them does not exist", () => {
    root = folderWith({ "csp/election.ts": "" });
    expect(pairedGroups(join(root, "csp"), join(root, "threads"))).toEqual([]);
  });
});

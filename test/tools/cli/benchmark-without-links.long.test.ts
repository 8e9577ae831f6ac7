// The weight suite on a machine that cannot link folders.

import { symlinkSync } from "node:fs";
import { expect, it, vi } from "vitest";
import { weightSuite } from "../../../bench/suites/weight/suite.ts";

vi.mock("node:fs", async (original) => ({
  ...(await original<object>()),
  symlinkSync: vi.fn<() => void>(),
}));

const { signal } = new AbortController();
const rows = weightSuite.plan("quick", "all");

function refuseLinks(code: string) {
  vi.mocked(symlinkSync).mockImplementation(() => {
    throw Object.assign(new Error(code), { code, syscall: "symlink" });
  });
}

it.each(["ENOTSUP", "EPERM"])(
  "leaves its rows out with the reason if links give %s",
  async (code) => {
    refuseLinks(code);
    await weightSuite.prepare(rows, signal);
    const [row] = rows;
    if (row === undefined) throw new Error("the suite has no rows");
    expect(await weightSuite.measure("quick", rows)(row, row.programs, signal, 0)).toEqual(
      row.programs.map(() => ({ kind: "cannot", reason: expect.stringContaining("link") })),
    );
  },
);

it("fails for any other error", async () => {
  refuseLinks("ENOSPC");
  await expect(weightSuite.prepare(rows, signal)).rejects.toThrow("ENOSPC");
});

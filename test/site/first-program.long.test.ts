// The program on the home page prints the output shown there, in TypeScript and in Go.

import { describe, expect, it } from "vitest";
import { runCommand } from "../../scripts/command.ts";
import { FIRST_OUTPUT } from "../../site/front/page.ts";
import { goVersion } from "../differential/toolchain.ts";

const hasGo = (await goVersion()) !== undefined;
if (!hasGo) console.log("not run: the home page's program in Go, since Go is not installed");

describe("the program on the home page", () => {
  it("prints the output shown there, in TypeScript", async () => {
    const { output } = await runCommand(["tsx", "site/front/first.ts"]);
    expect(output).toBe(`${FIRST_OUTPUT}\n`);
  });

  it.runIf(hasGo)("prints the same in Go", async () => {
    const { output } = await runCommand(["go", "run", "site/front/first.go"]);
    expect(output).toBe(`${FIRST_OUTPUT}\n`);
  });
});

// The latch of CONTRIBUTING.md, as it is printed there, works in both kinds of goroutine.

import { rmSync, writeFileSync } from "node:fs";
import { join, posix, relative, sep } from "node:path";
import { afterAll, expect, it } from "vitest";
import type { Waitable } from "../../src/csp/sync/operations.ts";
import { wait } from "../../src/gen.ts";
import { background, type Cancel, Canceled, go, withCancel } from "../../src/index.ts";
import { allBlocked, simulate } from "../../src/testing/index.ts";
import { readText } from "../../src/tools/root.ts";
import { programFolder, root, typeErrors } from "./programs.ts";
import { snippetsOf } from "./snippets.ts";

interface Latch extends Waitable {
  open(): void;
  wait(cancel?: Cancel): Promise<void>;
}

const folder = programFolder();
afterAll(() => rmSync(folder, { recursive: true }));

const file = join(folder, "latch.ts");
const sync = relative(folder, join(root, "src/csp/sync")).replaceAll(sep, "/");
const source = snippetsOf(readText(join(root, "CONTRIBUTING.md")))[0]?.source ?? "";
writeFileSync(
  file,
  source.replace(/(?<=from ")[^"]+/g, (path) => posix.join(sync, path)),
);
const { Latch }: { Latch: new () => Latch } = await import(file);

/** Each starts a goroutine that waits for the latch, and then logs how the wait has ended. */
const forms: Record<string, (latch: Latch, log: unknown[], cancel?: Cancel) => void> = {
  async: (latch, log, cancel) =>
    go(async () => {
      try {
        await latch.wait(cancel);
        log.push("open");
      } catch (error) {
        log.push(error);
      }
    }),
  generator: (latch, log, cancel) =>
    go(function* () {
      try {
        yield* wait(latch, cancel);
        log.push("open");
      } catch (error) {
        log.push(error);
      }
    }),
};

it("compiles", { timeout: 120_000 }, async () => {
  expect(await typeErrors(folder)).toBe("");
});

it.each(Object.entries(forms))("its %s form waits until it is opened or cancelled", (_, start) =>
  simulate(1, async () => {
    const latch = new Latch();
    const log: unknown[] = [];
    const [ctx, cancel] = withCancel(background());
    start(latch, log);
    start(latch, log, ctx);
    await allBlocked();
    expect(log).toEqual([]);
    cancel();
    await allBlocked();
    expect(log).toEqual([Canceled]);
    latch.open();
    start(latch, log);
    await allBlocked();
    expect(log).toEqual([Canceled, "open", "open"]);
  }),
);

it("is named in a deadlock report", async () => {
  await expect(simulate(1, () => new Latch().wait())).rejects.toThrow(
    /\[sync\.Latch\.Wait on latch \d+\]/,
  );
});

import { vi } from "vitest";

/** Returns what is written to standard error until `run` has succeeded. */
export async function printedDuring(run: () => Promise<unknown>): Promise<string> {
  let printed = "";
  using _ = vi.spyOn(process.stderr, "write").mockImplementation((text) => {
    printed += String(text);
    return true;
  });
  await run();
  return printed;
}

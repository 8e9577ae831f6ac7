import { syncBuiltinESMExports } from "node:module";
import { expect, it, onTestFinished, vi } from "vitest";

it("asks for no diagnostic report on Windows, even if there is a /dev/fd, as under Wine", async () => {
  const getReport = vi.spyOn(process.report, "getReport").mockReturnValue({});
  const real = process.platform;
  const pretend = (value: string) => {
    Object.defineProperty(process, "platform", { value });
    syncBuiltinESMExports();
  };
  onTestFinished(() => pretend(real));
  const { descriptors } = await import("../../../src/raft/transport/sockets.ts");
  pretend("win32");
  descriptors();
  expect(getReport).not.toHaveBeenCalled();
});

import { expect, it, onTestFinished, vi } from "vitest";
import { freePorts } from "./free-ports.ts";

// A reservation is a socket, so it stops another process just as it stops another call.
it("never returns a port twice, even if it draws the same numbers again", async () => {
  const random = vi.spyOn(Math, "random");
  onTestFinished(() => random.mockRestore());
  for (let draw = 0; draw < 4; draw++) random.mockReturnValueOnce(0.5);
  const concurrent = await Promise.all([freePorts(1), freePorts(2)]);
  random.mockReturnValueOnce(0.5);
  expect(new Set([...concurrent.flat(), ...(await freePorts(1))]).size).toBe(4);
});

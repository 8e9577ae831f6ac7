// Jest as it runs by default: every module is CommonJS.

const { Readable } = require("node:stream");
const { explore } = require("goroutine-kit/testing");
const { smoke } = require("./smoke.cjs");

// Node's own modules use another `process` than Jest gives to a test.
test("a simulation sees the ticks of a stream, and an unhandled rejection", async () => {
  const program = async () => void Promise.reject((await Readable.from([1, 2]).toArray()).join());
  await expect(explore(3, program)).rejects.toThrow("unhandled rejection: 1,2");
});

test("the package works in Jest", async () => {
  const { lines, failed } = await smoke();
  if (failed > 0) throw new Error(lines.join("\n"));
});

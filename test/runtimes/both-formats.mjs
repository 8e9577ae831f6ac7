// Each entry point that needs no other package has the same exports for `import` and `require`, and the two copies
// work together.

import assert from "node:assert/strict";
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);
const { exports } = require("goroutine-kit/package.json");
const optional = ["./nats", "./ts-chan", "./package.json"];
for (const subpath of Object.keys(exports).filter((each) => !optional.includes(each))) {
  const name = `goroutine-kit${subpath.slice(1)}`;
  assert.deepEqual(Object.keys(require(name)).sort(), Object.keys(await import(name)), name);
}

const [imported, required] = [await import("goroutine-kit"), require("goroutine-kit")];
const numbers = required.chan();
required.go(() => numbers.send(7));
assert.equal((await imported.select({ number: imported.recv(numbers) })).value, 7);

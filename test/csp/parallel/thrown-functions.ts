// Functions that throw unusual values on a worker.

import { runInNewContext } from "node:vm";
import { parallel, transfer } from "../../../src/csp/parallel/index.ts";

class Legacy {
  readonly status = 503;

  get name(): string {
    return "Legacy";
  }

  get message(): string {
    return "try later";
  }
}

const throwers = {
  "an error of another realm": () =>
    runInNewContext(`
      class RuleError extends TypeError { name = "RuleError"; field = "title"; check() {} }
      new RuleError("too short", { cause: Object.assign(new Error("inner"), { code: "E_INNER" }) })`),
  "an object with a function": () => ({ name: "Busy", message: "full", code: 429, retry() {} }),
  "an object whose class has the message": () => new Legacy(),
  "an error with a Blob": () => Object.assign(new Error("bad"), { body: new Blob(["text"]) }),
  "an error with a bad transfer list": () =>
    transfer(Object.assign(new Error("bad"), { code: 7 }), [{}]),
  "an error with such objects inside": () =>
    new AggregateError([{ a: 1, retry() {} }, "text"], "all", { cause: { status: 1, retry() {} } }),
  "a SuppressedError"() {
    const halves = { error: { code: 1, close() {} }, suppressed: new TypeError("first") };
    const suppress = ({ error, suppressed }: { error: unknown; suppressed: unknown }) =>
      new SuppressedError(error, suppressed, "in a clean-up");
    return suppress({ error: suppress(halves), suppressed: { message: "full", retry() {} } });
  },
  "a promise": () => Promise.resolve(),
};

export const throwNamed = parallel(import.meta.url, (name: keyof typeof throwers) => {
  throw throwers[name]();
});

// Client sessions, with which each command takes effect only once (Raft paper section 8, thesis 6.3).

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { SessionTable } from "../../../src/extras/kv/store/session-table.ts";
import {
  admitCommand,
  newSessions,
  OptionError,
  registerSession,
  respond,
  type Sessions,
} from "../../../src/raft/rules/index.ts";

/** Applies a command as a state machine would, and returns the client's answer. */
function apply(
  sessions: Sessions<string>,
  session: number,
  serial: number,
  firstUnacknowledged: number,
  execute: () => string = () => `did ${serial}`,
): string {
  const command = { session, serial, firstUnacknowledged };
  const admission = admitCommand(sessions, command);
  if (admission.kind === "repeated") return `again: ${admission.response}`;
  if (admission.kind !== "execute") return admission.kind;
  const response = execute();
  respond(sessions, command, response);
  return response;
}

/** Saves and restores sessions with the store's own code, which does not look into responses. */
async function throughSnapshot(sessions: Sessions<string>): Promise<Sessions<string>> {
  const table = Object.assign(new SessionTable(), { all: sessions });
  const { all } = await SessionTable.of(JSON.parse(JSON.stringify([...table.capture()])));
  return { ...sessions, byId: all.byId as never };
}

describe("thesis 6.3: sessions", () => {
  it("a command that is in the log twice is executed once, and has the same response both times", () => {
    const sessions = newSessions<string>(10, 10);
    const session = registerSession(sessions, 5);
    let executed = 0;
    const lock = (): string => (++executed === 1 ? "locked" : "taken");
    expect(apply(sessions, session, 1, 0, lock)).toBe("locked");
    expect(apply(sessions, session, 1, 0, lock)).toBe("again: locked");
    expect(executed).toBe(1);
  });

  it("concurrent commands of a session can arrive in any order", () => {
    const sessions = newSessions<string>(10, 10);
    const session = registerSession(sessions, 5);
    expect([2, 1, 3, 2, 1].map((serial) => apply(sessions, session, serial, 1))).toEqual([
      "did 2",
      "did 1",
      "did 3",
      "again: did 2",
      "again: did 1",
    ]);
  });

  it("acknowledged responses are discarded, but their commands are not executed again", () => {
    const sessions = newSessions<string>(10, 10);
    const session = registerSession(sessions, 5);
    for (const serial of [1, 2, 3]) apply(sessions, session, serial, 1);
    expect(apply(sessions, session, 4, 3)).toBe("did 4");
    expect([...(sessions.byId.get(session)?.responses.keys() ?? [])]).toEqual([3, 4]);
    expect(apply(sessions, session, 2, 1)).toBe("acknowledged");
    expect(apply(sessions, session, 3, 1)).toBe("again: did 3");
  });

  it("a command of an unknown or expired session is not executed", () => {
    const sessions = newSessions<string>(2, 10);
    expect(apply(sessions, 1, 1, 0)).toBe("expired");
    for (const index of [5, 6, 7]) registerSession(sessions, index);
    expect([5, 6, 7].map((session) => apply(sessions, session, 1, 0))).toEqual([
      "expired",
      "did 1",
      "did 1",
    ]);
  });

  it("the least recently used session expires first", () => {
    const sessions = newSessions<string>(2, 10);
    registerSession(sessions, 5);
    registerSession(sessions, 6);
    apply(sessions, 5, 1, 0);
    registerSession(sessions, 7);
    expect([5, 6, 7].map((session) => apply(sessions, session, 2, 0))).toEqual([
      "did 2",
      "expired",
      "did 2",
    ]);
  });

  it("a snapshot preserves the order of last use", async () => {
    const sessions = newSessions<string>(3, 4);
    for (const index of [1, 2, 3]) registerSession(sessions, index);
    apply(sessions, 1, 1, 1);
    const restored = await throughSnapshot(sessions);
    registerSession(restored, 4);
    expect([...restored.byId.keys()]).toEqual([3, 1, 4]);
  });

  it("a client that acknowledges no responses is stopped at a limit", () => {
    const sessions = newSessions<string>(10, 2);
    const session = registerSession(sessions, 5);
    expect([1, 2, 3].map((serial) => apply(sessions, session, serial, 1))).toEqual([
      "did 1",
      "did 2",
      "crowded",
    ]);
    expect(apply(sessions, session, 3, 2)).toBe("did 3");
  });

  it("undefined is a valid response", () => {
    const sessions = newSessions<undefined>(10, 10);
    const session = registerSession(sessions, 5);
    const command = { session, serial: 1, firstUnacknowledged: 0 };
    respond(sessions, command, undefined);
    expect(admitCommand(sessions, command)).toEqual({ kind: "repeated", response: undefined });
  });

  it.each([0, -1, 1.5, Number.NaN])("a limit of %d is rejected", (limit) => {
    expect(() => newSessions(limit, 1)).toThrow(OptionError);
    expect(() => newSessions(1, limit)).toThrow(OptionError);
  });
});

type Step = { session: number; serial: number; acknowledged: number } | "register";

const steps = fc.array(
  fc.oneof(
    { weight: 1, arbitrary: fc.constant("register" as const) },
    {
      weight: 6,
      arbitrary: fc.record({
        session: fc.integer({ min: 1, max: 12 }),
        serial: fc.integer({ min: 1, max: 8 }),
        acknowledged: fc.integer({ min: 0, max: 8 }),
      }),
    },
  ),
  { maxLength: 80, size: "max" },
);

describe("any sequence of commands", () => {
  it("executes no command twice", async () => {
    await fc.assert(
      fc.property(steps, (log) => {
        const sessions = newSessions<string>(3, 4);
        const executed = new Set<string>();
        log.forEach((step: Step, i) => {
          if (step === "register") {
            registerSession(sessions, i + 1);
            return;
          }
          const { session, serial, acknowledged } = step;
          apply(sessions, session, serial, acknowledged, () => {
            const name = `${session}/${serial}`;
            expect(executed.has(name)).toBe(false);
            executed.add(name);
            return name;
          });
        });
      }),
      { numRuns: 500 },
    );
  });

  it("gives the same responses if a snapshot is restored in between", async () => {
    await fc.assert(
      fc.property(steps, fc.nat(80), async (log, half) => {
        const whole = newSessions<string>(3, 4);
        let restored = newSessions<string>(3, 4);
        for (const [i, step] of log.entries()) {
          if (i === half) restored = await throughSnapshot(restored);
          const answers = [whole, restored].map((sessions) =>
            step === "register"
              ? registerSession(sessions, i + 1)
              : apply(sessions, step.session, step.serial, step.acknowledged),
          );
          expect(answers[1]).toEqual(answers[0]);
        }
      }),
      { numRuns: 500 },
    );
  });
});

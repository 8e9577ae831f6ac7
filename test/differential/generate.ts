// Generates random programs of two families:
//
// - A determinate program has the same outcome on every schedule: each channel has one sending and one
//   receiving goroutine, and no operation depends on whether another is ready (Kahn, "The semantics of a simple
//   language for parallel programming", 1974). It may be long.
// - An unrestricted program may use every statement. It is short, so that the model can find all its outcomes.
//
// Both consist of transfers, each a send in one goroutine and a receive in another, so that most values arrive.
// Missing and misplaced operations cause deadlocks and panics.

import * as fc from "fast-check";
import type { ChannelRef, Program, SelectCase, Statement } from "./program.ts";
import { allStatements } from "./program.ts";

/** A statement, whose values are not numbered yet, and its goroutine. */
interface Placed {
  readonly goroutine: number;
  readonly statement: Statement;
}

/** Numbers the values of all sends, in the order of the text. */
function numbered(goroutines: readonly (readonly Statement[])[]): Statement[][] {
  let value = 0;
  const number = (s: Statement): Statement => {
    switch (s.type) {
      case "send":
        return { ...s, value: ++value };
      case "select":
        return {
          ...s,
          cases: s.cases.map((c) => ({ ...c, value: ++value, body: c.body.map(number) })),
          otherwise: s.otherwise?.map(number) ?? null,
        };
      case "locked":
        return { ...s, body: s.body.map(number) };
      default:
        return s;
    }
  };
  return goroutines.map((list) => list.map(number));
}

/** Returns the statements of each goroutine. */
function assemble(count: number, placed: readonly Placed[]): Statement[][] {
  const goroutines: Statement[][] = Array.from({ length: count }, () => []);
  for (const { goroutine, statement } of placed) goroutines[goroutine]?.push(statement);
  return numbered(goroutines);
}

function simpleCase(type: "send" | "recv", channel: ChannelRef): SelectCase {
  return { type, channel, value: 0, body: [] };
}

function plain(type: "send" | "recv", channel: number): Statement {
  return type === "send" ? { type, channel, value: 0 } : { type, channel };
}

// ---------------------------------------------------------------------------------- determinate

/** A send or a receive, alone or as the only case of a select that can become ready. */
function determinateOperation(type: "send" | "recv", channel: number): fc.Arbitrary<Statement> {
  const only = simpleCase(type, channel);
  const never = simpleCase(type === "send" ? "recv" : "send", null);
  return fc.oneof(
    { weight: 4, arbitrary: fc.constant(plain(type, channel)) },
    {
      weight: 1,
      arbitrary: fc.constant<Statement>({ type: "select", cases: [only], otherwise: null }),
    },
    {
      weight: 1,
      arbitrary: fc.constant<Statement>({ type: "select", cases: [never, only], otherwise: null }),
    },
  );
}

/** The statements of one transfer, or a single other statement. */
type Event = readonly Placed[];

function transfer(channel: number, from: number, to: number): fc.Arbitrary<Event> {
  return fc
    .tuple(determinateOperation("send", channel), determinateOperation("recv", channel), fc.nat(19))
    .map(([send, recv, omitted]): Event => {
      const [sent, received] = [
        { goroutine: from, statement: send },
        { goroutine: to, statement: recv },
      ];
      // One transfer in ten lacks its send or its receive.
      return omitted === 0 ? [sent] : omitted === 1 ? [received] : [sent, received];
    });
}

export const determinatePrograms: fc.Arbitrary<Program> = fc
  .record({
    count: fc.integer({ min: 2, max: 6 }),
    ends: fc.array(fc.tuple(fc.nat(3), fc.nat(99), fc.nat(99)), { minLength: 1, maxLength: 6 }),
  })
  .chain(({ count, ends }) => {
    const channels = ends.map(([capacity, from, to]) => ({
      capacity,
      from: from % count,
      to: to % count,
    }));
    const transfers = fc.nat(channels.length - 1).chain((i) => {
      const { from, to } = channels[i] as (typeof channels)[number];
      return transfer(i, from, to);
    });
    const grouped = fc.tuple(fc.boolean(), fc.nat(count - 1)).map(([wait, goroutine]): Event => {
      return [{ goroutine, statement: { type: wait ? "wait" : "done", group: 0 } }];
    });
    const gosched = fc.nat(count - 1).map((goroutine): Event => {
      return [{ goroutine, statement: { type: "gosched" } }];
    });
    return fc
      .record({
        events: fc.array(
          fc.oneof(
            { weight: 12, arbitrary: transfers },
            { weight: 1, arbitrary: grouped },
            { weight: 1, arbitrary: gosched },
          ),
          { maxLength: 24 },
        ),
        // Whether the sender finally closes the channel and the receiver drains it.
        closed: fc.array(fc.boolean(), { minLength: ends.length, maxLength: ends.length }),
        missing: fc.nat(2),
      })
      .map(({ events, closed, missing }): Program => {
        const closing = channels.flatMap(({ from, to }, channel): Placed[] => {
          if (!closed[channel]) return [];
          return [
            { goroutine: from, statement: { type: "close", channel } },
            { goroutine: to, statement: { type: "range", channel } },
          ];
        });
        const goroutines = assemble(count, [...events.flat(), ...closing]);
        const dones = goroutines.flat().filter(({ type }) => type === "done").length;
        return {
          channels: channels.map(({ capacity }) => capacity),
          mutexes: 0,
          // One program in three counts one more than it subtracts, so that its waits never return.
          groups: [dones + (missing === 0 ? 1 : 0)],
          goroutines,
        };
      });
  });

// --------------------------------------------------------------------------------- unrestricted

const CHANNELS = 2;

const channel = fc.nat(CHANNELS - 1);
const direction = fc.constantFrom<"send" | "recv">("send", "recv");

function anyStatement(depth: number): fc.Arbitrary<Statement> {
  const simple: fc.Arbitrary<Statement>[] = [
    fc.tuple(direction, channel).map(([type, c]) => plain(type, c)),
    fc.tuple(direction, channel).map(([type, c]) => plain(type, c)),
    channel.map((c): Statement => ({ type: "close", channel: c })),
    channel.map((c): Statement => ({ type: "len", channel: c })),
    channel.map((c): Statement => ({ type: "range", channel: c })),
    fc.constant<Statement>({ type: "gosched" }),
    fc.constant<Statement>({ type: "done", group: 0 }),
    fc.constant<Statement>({ type: "wait", group: 0 }),
  ];
  if (depth === 0) return fc.oneof(...simple);
  const inner = fc.array(anyStatement(depth - 1), { maxLength: 1 });
  const locked = inner.map((body): Statement => ({ type: "locked", mutex: 0, body }));
  return fc.oneof(
    ...simple.map((arbitrary) => ({ weight: 2, arbitrary })),
    { weight: 6, arbitrary: anySelect(inner) },
    { weight: 4, arbitrary: locked },
    { weight: 1, arbitrary: fc.constant<Statement>({ type: "unlock", mutex: 0 }) },
  );
}

function anySelect(inner: fc.Arbitrary<Statement[]>): fc.Arbitrary<Statement> {
  const cases = fc.array(
    fc
      .tuple(direction, fc.option(channel, { freq: 8 }), inner)
      .map(([type, c, body]): SelectCase => ({ type, channel: c, value: 0, body })),
    { minLength: 1, maxLength: 3 },
  );
  return fc
    .tuple(cases, fc.option(inner, { freq: 2 }))
    .map(([list, otherwise]): Statement => ({ type: "select", cases: list, otherwise }));
}

/** A send or a receive, alone or in a select with a second case. */
function anyOperation(type: "send" | "recv", c: number): fc.Arbitrary<Statement> {
  const other = fc.tuple(direction, channel).map(([d, o]) => simpleCase(d, o));
  return fc.oneof(
    { weight: 3, arbitrary: fc.constant(plain(type, c)) },
    {
      weight: 1,
      arbitrary: fc.tuple(other, fc.boolean()).map(([o, first]): Statement => {
        const cases = first ? [simpleCase(type, c), o] : [o, simpleCase(type, c)];
        return { type: "select", cases, otherwise: null };
      }),
    },
  );
}

export const unrestrictedPrograms: fc.Arbitrary<Program> = fc
  .record({
    count: fc.integer({ min: 2, max: 4 }),
    capacities: fc.array(fc.constantFrom(0, 0, 1, 2, 3), {
      minLength: CHANNELS,
      maxLength: CHANNELS,
    }),
    group: fc.integer({ min: 0, max: 2 }),
  })
  .chain(({ count, capacities, group }) => {
    const goroutine = fc.nat(count - 1);
    const transfers = fc.tuple(channel, goroutine, goroutine).chain(([c, from, to]) =>
      fc.tuple(anyOperation("send", c), anyOperation("recv", c)).map(([send, recv]): Event => {
        return [
          { goroutine: from, statement: send },
          { goroutine: to, statement: recv },
        ];
      }),
    );
    const single = fc
      .tuple(goroutine, anyStatement(1))
      .map(([g, statement]): Event => [{ goroutine: g, statement }]);
    const starters = fc.array(fc.option(fc.tuple(fc.nat(99), fc.nat(99)), { freq: 4 }), {
      minLength: count,
      maxLength: count,
    });
    return fc
      .tuple(
        fc.array(fc.oneof({ weight: 3, arbitrary: transfers }, { weight: 2, arbitrary: single }), {
          minLength: 3,
          maxLength: 8,
        }),
        starters,
      )
      .map(([events, startedBy]) => {
        const goroutines = assemble(count, events.flat());
        for (const [g, starter] of startedBy.entries()) {
          if (g === 0 || starter === null || starter === undefined) continue;
          const by = goroutines[starter[0] % g] as Statement[];
          by.splice(starter[1] % (by.length + 1), 0, { type: "go", goroutine: g });
        }
        return withDefinedWaits({ channels: capacities, mutexes: 1, groups: [group], goroutines });
      });
  });

/**
 * Removes the waits from a program that can count its WaitGroup below zero, because Go does not define which
 * misuse it reports if goroutines wait then.
 */
function withDefinedWaits(program: Program): Program {
  const statements = [...allStatements(program.goroutines.flat())];
  const dones = statements.filter(({ type }) => type === "done").length;
  if (dones <= (program.groups[0] ?? 0)) return program;
  const withoutWaits = (list: readonly Statement[]): Statement[] =>
    list.flatMap((s): Statement[] => {
      if (s.type === "wait") return [];
      if (s.type === "locked") return [{ ...s, body: withoutWaits(s.body) }];
      if (s.type !== "select") return [s];
      const cases = s.cases.map((c) => ({ ...c, body: withoutWaits(c.body) }));
      return [{ ...s, cases, otherwise: s.otherwise === null ? null : withoutWaits(s.otherwise) }];
    });
  return { ...program, goroutines: program.goroutines.map(withoutWaits) };
}

// Each complexity rule on small function bodies with a known result, in every language that has the construct.
// @module-tag slow

import { describe, expect, it } from "vitest";
import { openMeasurer } from "../../../src/tools/metrics/measure.ts";
import { inFunction, type LanguageName } from "./snippets.ts";

const measurer = await openMeasurer();

interface Rule {
  readonly rule: string;
  readonly bodies: Partial<Record<LanguageName, readonly string[]>>;
  readonly cyclomatic: number;
  readonly cognitive: number;
  readonly nesting: number;
}

const rules: readonly Rule[] = [
  {
    rule: "straight-line code adds nothing",
    bodies: { TypeScript: ["a(); b();", ""], Go: ["a(); b()", ""], Python: ["a(); b()", "pass"] },
    cyclomatic: 1,
    cognitive: 0,
    nesting: 0,
  },
  {
    rule: "an if adds a branch",
    bodies: {
      TypeScript: ["if (a) b();", "if (a) { b(); }"],
      Go: ["if a { b() }", "if x := a(); x { b() }"],
      Python: ["if a: b()", "if a:\n  b()"],
    },
    cyclomatic: 2,
    cognitive: 1,
    nesting: 1,
  },
  {
    rule: "an else adds cognitive complexity, but no branch",
    bodies: {
      TypeScript: ["if (a) { b(); } else { c(); }", "if (a) b(); else c();"],
      Go: ["if a { b() } else { c() }"],
      Python: ["if a:\n  b()\nelse:\n  c()"],
    },
    cyclomatic: 2,
    cognitive: 2,
    nesting: 1,
  },
  {
    rule: "an else-if chain is not nested",
    bodies: {
      TypeScript: ["if (a) { b(); } else if (c) { d(); } else if (e) { g(); } else { h(); }"],
      Go: ["if a { b() } else if c { d() } else if x := e; x { g() } else { h() }"],
      Python: ["if a:\n  b()\nelif c:\n  d()\nelif e:\n  g()\nelse:\n  h()"],
    },
    cyclomatic: 4,
    cognitive: 4,
    nesting: 1,
  },
  {
    rule: "an if in the block of an else is nested",
    bodies: {
      TypeScript: ["if (a) { b(); } else { if (c) { d(); } }"],
      Go: ["if a { b() } else { if c { d() } }"],
      Python: ["if a:\n  b()\nelse:\n  if c:\n    d()"],
    },
    cyclomatic: 3,
    cognitive: 1 + 1 + 2,
    nesting: 2,
  },
  {
    rule: "every kind of loop adds a branch",
    bodies: {
      TypeScript: [
        "for (let i = 0; i < 9; i++) b();",
        "for (;;) b();",
        "for (const x of a) b();",
        "for (const x in a) b();",
        "for await (const x of a) b();",
        "while (a) b();",
        "do b(); while (a);",
      ],
      Go: [
        "for i := 0; i < 9; i++ { b() }",
        "for { b() }",
        "for a { b() }",
        "for x := range a { b(x) }",
        "for range a { b() }",
      ],
      Python: ["for x in a:\n  b()", "while a:\n  b()", "async for x in a:\n  b()"],
    },
    cyclomatic: 2,
    cognitive: 1,
    nesting: 1,
  },
  {
    rule: "a nested statement costs its nesting level more",
    bodies: {
      TypeScript: ["for (const x of a) { if (x) { while (c) b(); } }"],
      Go: ["for _, x := range a { if x { for c { b() } } }"],
      Python: ["for x in a:\n  if x:\n    while c:\n      b()"],
    },
    cyclomatic: 4,
    cognitive: 1 + 2 + 3,
    nesting: 3,
  },
  {
    rule: "a plain block adds no nesting",
    bodies: {
      TypeScript: ["{ { if (a) b(); } }"],
      Go: ["{ { if a { b() } } }"],
    },
    cyclomatic: 2,
    cognitive: 1,
    nesting: 1,
  },
  {
    rule: "a switch costs one in cognitive complexity, and each case except the default adds a branch",
    bodies: {
      TypeScript: ["switch (a) { case 1: b(); break; case 2: c(); break; default: d(); }"],
      Go: [
        "switch a { case 1: b(); case 2: c(); default: d() }",
        "switch { case a: b(); case c: c(); default: d() }",
        "switch x := a.(type) { case int: b(x); case string, bool: c(); default: d() }",
        "select { case x := <-a: b(x); case c <- 1: c(); default: d() }",
      ],
      Python: [
        "match a:\n  case 1:\n    b()\n  case [2, *_]:\n    c()\n  case _:\n    d()",
        "match a:\n  case 1 | 2:\n    b()\n  case x:\n    c()\n  case _:\n    d()",
      ],
    },
    cyclomatic: 3,
    cognitive: 1,
    nesting: 1,
  },
  {
    rule: "the body of a case is nested",
    bodies: {
      TypeScript: ["switch (a) { case 1: if (b) c(); }"],
      Go: ["switch a { case 1: if b { c() } }", "select { case <-a: if b { c() } }"],
      Python: ["match a:\n  case 1:\n    if b:\n      c()"],
    },
    cyclomatic: 3,
    cognitive: 1 + 2,
    nesting: 2,
  },
  {
    rule: "two labels are two cases",
    bodies: { TypeScript: ["switch (a) { case 1: case 2: b(); }"] },
    cyclomatic: 3,
    cognitive: 1,
    nesting: 1,
  },
  {
    rule: "one label with two values is one case, and fallthrough adds nothing",
    bodies: {
      Go: ["switch a { case 1, 2: b(); fallthrough; default: c() }"],
      Python: ["match a:\n  case 1 | 2:\n    b()"],
    },
    cyclomatic: 2,
    cognitive: 1,
    nesting: 1,
  },
  {
    rule: "a select in TypeScript costs as much as its switch",
    bodies: {
      TypeScript: [
        `const e = await select({ a: recv(a), c: send(c, 1) });
         switch (e.case) { case "a": b(); break; case "c": c(); break; }`,
      ],
      Go: ["select { case <-a: b(); case c <- 1: c() }"],
    },
    cyclomatic: 3,
    cognitive: 1,
    nesting: 1,
  },
  {
    rule: "a catch adds a branch and is nested; try and finally add nothing",
    bodies: {
      TypeScript: [
        "try { a(); } catch (e) { b(); } finally { c(); }",
        "try { a(); } catch { b(); }",
      ],
      Python: [
        "try:\n  a()\nexcept E as e:\n  b()\nfinally:\n  c()",
        "try:\n  a()\nexcept* E:\n  b()",
      ],
    },
    cyclomatic: 2,
    cognitive: 1,
    nesting: 1,
  },
  {
    rule: "the body of a catch is nested, those of try and finally are not",
    bodies: {
      TypeScript: ["try { if (a) b(); } catch { if (c) d(); } finally { if (e) g(); }"],
      Python: ["try:\n  if a: b()\nexcept E:\n  if c: d()\nfinally:\n  if e: g()"],
    },
    cyclomatic: 5,
    cognitive: 1 + 1 + 2 + 1,
    nesting: 2,
  },
  {
    rule: "every except adds a branch, and the else of a try counts like any else",
    bodies: {
      Python: ["try:\n  a()\nexcept E:\n  b()\nexcept (F, G):\n  c()\nelse:\n  d()"],
    },
    cyclomatic: 3,
    cognitive: 1 + 1 + 1,
    nesting: 1,
  },
  {
    rule: "the else of a loop counts like any else",
    bodies: { Python: ["for x in a:\n  b()\nelse:\n  c()", "while a:\n  b()\nelse:\n  c()"] },
    cyclomatic: 2,
    cognitive: 1 + 1,
    nesting: 1,
  },
  {
    rule: "a conditional expression adds a branch",
    bodies: { TypeScript: ["x = a ? b : c;"], Python: ["x = b if a else c"] },
    cyclomatic: 2,
    cognitive: 1,
    nesting: 1,
  },
  {
    rule: "a conditional expression in the result of another is nested",
    bodies: {
      TypeScript: ["x = a ? b : c ? d : e;", "x = a ? (c ? d : e) : b;"],
      Python: ["x = b if a else d if c else e", "x = (d if c else e) if a else b"],
    },
    cyclomatic: 3,
    cognitive: 1 + 2,
    nesting: 2,
  },
  {
    rule: "a conditional expression in a condition is not nested",
    bodies: {
      TypeScript: ["x = (a ? b : c) ? d : e;", "if (a ? b : c) d();", "while (a ? b : c) d();"],
      Python: [
        "x = d if (b if a else c) else e",
        "if (b if a else c):\n  d()",
        "while (b if a else c):\n  d()",
      ],
    },
    cyclomatic: 3,
    cognitive: 1 + 1,
    nesting: 1,
  },
  {
    rule: "a sequence of the same operator costs one in cognitive complexity, and each operator adds a branch",
    bodies: {
      TypeScript: [
        "x = a && b && c;",
        "x = a || b || c;",
        "x = a && (b && c);",
        "x = (a || (b) || c);",
      ],
      Go: ["x = a && b && c", "x = a || b || c", "x = a && (b && c)", "x = (a || (b) || c)"],
      Python: [
        "x = a and b and c",
        "x = a or b or c",
        "x = a and (b and c)",
        "x = (a or (b) or c)",
      ],
    },
    cyclomatic: 3,
    cognitive: 1,
    nesting: 0,
  },
  {
    rule: "each change of operator starts a new sequence",
    bodies: {
      TypeScript: ["x = a && b || c && d;", "x = (a && b || (c)) && d;"],
      Go: ["x = a && b || c && d", "x = (a && b || (c)) && d"],
      Python: ["x = a and b or c and d", "x = (a and b or (c)) and d"],
    },
    cyclomatic: 4,
    cognitive: 3,
    nesting: 0,
  },
  {
    rule: "a negated group and the arguments of a call are sequences of their own",
    bodies: {
      TypeScript: ["x = a && !(b && c);", "x = a && g(b && c);"],
      Go: ["x = a && !(b && c)", "x = a && g(b && c)"],
      Python: ["x = a and not (b and c)", "x = a and g(b and c)"],
    },
    cyclomatic: 3,
    cognitive: 2,
    nesting: 0,
  },
  {
    rule: "other operators add nothing",
    bodies: {
      TypeScript: ["x = a + b < c | d; x += 1; y = !a;"],
      Go: ["x = a + b < c; x += 1; y = !a | b; <-c"],
      Python: ["x = a + b < c | d; x += 1; y = not a; z = a is not b"],
    },
    cyclomatic: 1,
    cognitive: 0,
    nesting: 0,
  },
  {
    rule: "shorthand adds a branch, but no cognitive complexity",
    bodies: {
      TypeScript: ["x = a ?? b;", "a?.b;", "a?.[0];", "a?.();", "x ??= a;", "x ||= a;", "x &&= a;"],
      Python: ["x = [b(y) for y in a]", "x = {y async for y in a}", "x = sum(y for y in a)"],
    },
    cyclomatic: 2,
    cognitive: 0,
    nesting: 0,
  },
  {
    rule: "each for and each if of a comprehension adds a branch",
    bodies: { Python: ["x = {y: z for y in a if y for z in y if z and b}"] },
    cyclomatic: 1 + 4 + 1,
    cognitive: 1,
    nesting: 0,
  },
  {
    rule: "the guard of a case adds a branch, but no cognitive complexity",
    bodies: { Python: ["match a:\n  case 1 if b:\n    c()\n  case _ if d:\n    e()"] },
    cyclomatic: 1 + 2 + 1,
    cognitive: 1,
    nesting: 1,
  },
  {
    rule: "a pattern of several wildcards is a case, not the default",
    bodies: { Python: ["match a, b:\n  case _, _:\n    c()"] },
    cyclomatic: 2,
    cognitive: 1,
    nesting: 1,
  },
  {
    rule: "a jump to a label adds cognitive complexity",
    bodies: {
      TypeScript: ["out: while (a) { break out; }", "out: while (a) { continue out; }"],
      Go: ["out:\nfor a { break out }", "out:\nfor a { continue out }", "out:\nfor a { goto out }"],
    },
    cyclomatic: 2,
    cognitive: 2,
    nesting: 1,
  },
  {
    rule: "break, continue and return add nothing",
    bodies: {
      TypeScript: ["while (a) { break; }", "while (a) { continue; }", "while (a) { return; }"],
      Go: ["for a { break }", "for a { continue }", "for a { return }"],
      Python: ["while a:\n  break", "while a:\n  continue", "while a:\n  return"],
    },
    cyclomatic: 2,
    cognitive: 1,
    nesting: 1,
  },
  {
    rule: "unconditional statements add nothing: await, yield, go, with, defer, finally",
    bodies: {
      TypeScript: [
        "await a; yield b; yield* recv(c); using d = await m.lock(); await using e = g(); go(f, 1);",
        "try { a(); } finally { b(); }",
      ],
      Go: ["go a(); defer m.Unlock(); c <- 1; x := <-c; close(c)"],
      Python: [
        "with m:\n  await a\n  yield b\n  yield from c",
        "async with m, n as o:\n  assert a\n  raise E",
        "try:\n  a()\nfinally:\n  b()",
      ],
    },
    cyclomatic: 1,
    cognitive: 0,
    nesting: 0,
  },
  {
    rule: "using, with and defer add no nesting",
    bodies: {
      TypeScript: ["using g = m.lock(); if (a) b();"],
      Go: ["m.Lock(); defer m.Unlock(); if a { b() }"],
      Python: ["with m:\n  if a:\n    b()"],
    },
    cyclomatic: 2,
    cognitive: 1,
    nesting: 1,
  },
  {
    rule: "types and default values add nothing",
    bodies: {
      TypeScript: ["type T<U> = U extends string ? 1 : 2 | 3; const [x = 1, { y = 2 }] = a;"],
      Python: ["x: 'T | None' = a"],
    },
    cyclomatic: 1,
    cognitive: 0,
    nesting: 0,
  },
];

const cases = rules.flatMap(({ rule, bodies, ...figures }) =>
  Object.entries(bodies).flatMap(([language, sources]) =>
    sources.map((body) => ({ rule, language: language as LanguageName, body, figures })),
  ),
);

describe("the complexity of a function", () => {
  it.each(cases)("$language: $rule: $body", ({ language, body, figures }) => {
    const { path, source } = inFunction(language, body);
    const file = measurer.measure(path, source);
    const { cyclomatic, cognitive, nesting } = file;
    expect({ cyclomatic, cognitive, nesting }).toEqual(figures);
    expect(file.functionList).toEqual([expect.objectContaining({ name: "f", ...figures })]);
  });
});

// Programs that the strict types accept or reject. Each is one line, and can use the declarations of its table.
// test/docs/packed.long.test.ts compiles them with the packed package.

export interface Table {
  readonly declarations: string;
  /** Programs that compile with and without the strict types. */
  readonly correct: readonly string[];
  /** Programs that compile only without the strict types. */
  readonly rejectedIfStrict: readonly string[];
  /** Programs that never compile. */
  readonly rejected: readonly string[];
}

/**
 * Returns a table as one module, which compiles if all its programs are judged correctly. A typing error in a program
 * of `rejectedIfStrict` shows in the module that is not strict.
 */
export function moduleOf(table: Table, isStrict: boolean): string {
  const accepted = [...table.correct, ...(isStrict ? [] : table.rejectedIfStrict)];
  const rejected = [...table.rejected, ...(isStrict ? table.rejectedIfStrict : [])];
  const functionOf = (program: string) => `void async function () { ${program} };`;
  return [
    isStrict ? 'import "goroutine-kit/strict";' : "",
    table.declarations,
    ...accepted.map(functionOf),
    ...rejected.map((program) => `// @ts-expect-error\n${functionOf(program)}`),
  ].join("\n");
}

// Programs that the types of channels and queues accept or reject. Each is one line, and can use the declarations of its table.
// test/docs/packed.long.test.ts compiles them with the packed package.

export interface Table {
  readonly declarations: string;
  readonly correct: readonly string[];
  readonly rejected: readonly string[];
}

/** Returns a table as one module, which compiles if all its programs are judged correctly. */
export function moduleOf({ declarations, correct, rejected }: Table): string {
  const functionOf = (program: string) => `void async function () { ${program} };`;
  return [
    declarations,
    ...correct.map(functionOf),
    ...rejected.map((program) => `// @ts-expect-error\n${functionOf(program)}`),
  ].join("\n");
}

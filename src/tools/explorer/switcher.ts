/** The contract between code with switch points (switch-points.ts) and the run that executes it. It needs no parser. */

/**
 * A point before a statement or an operand, before the test of a loop or of a busy wait, or between
 * a read and a write.
 */
export type Point = "statement" | "loop" | "spin" | "write";

export abstract class Switcher {
  /** Reports whether the point with this number in its file is taken. The code then awaits `pause` or `update`. */
  abstract takes(site: number, point: Point): boolean;
  abstract pause(point: Point): Promise<void>;

  /** Does the work of `x++` and its kin, with a pause between the read and the write. */
  async update(
    read: () => number,
    write: (value: number) => void,
    operator: "++" | "--",
    isPrefix: boolean,
  ): Promise<number> {
    let value = read();
    const old = operator === "++" ? value++ : value--;
    await this.pause("write");
    write(value);
    return isPrefix ? value : old;
  }
}

/** Marks code that is not the program's, since `assert` quotes the running code in its message. */
export function inserted(code: string): string {
  // The space keeps the mark apart from a slash before it.
  return code && ` /*<switch*/${code}/*switch>*/`;
}

export function withoutInserted(text: string): string {
  return text.replace(/ \/\*<switch\*\/.*?\/\*switch>\*\//g, "");
}

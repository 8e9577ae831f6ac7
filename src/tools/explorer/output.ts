/** Collects the output of a run, and merges it with the steps of a replay. */

import { Writable } from "node:stream";
import { shortened, withOwnFrames } from "./places.ts";

export class Output {
  readonly stdout: Writable = this.#newStream(1);
  readonly stderr: Writable = this.#newStream(2);
  readonly steps: string[] = [];
  /** The latest text on standard error. */
  lastError = "";
  #text = "";
  /** The length of the text that is among the steps. */
  #shown = 0;
  /** The lines that follow the current step. */
  readonly #notes: string[] = [];
  #state: "open" | "closed" | "described" = "open";

  get lines(): string[] {
    return linesOf(this.#text);
  }

  /** Ignores all further output and steps, but for the step that is running. */
  close(): void {
    if (this.#state === "open") this.#state = "closed";
  }

  /** Marks something that has happened in the current step. */
  note(text: string): void {
    if (this.#state !== "open") return;
    this.#notes.push(...this.#takeLines(), `    ! ${text}`);
  }

  /** A step is written when it has ended, after its output. */
  addStep(step: string): void {
    if (this.#state === "described") return;
    // The end of the process unwinds the goroutine that is running, which therefore seems to end.
    const isCut = this.#state === "closed";
    if (isCut) this.#state = "described";
    const text = shortened(isCut ? step.replace(/; ends$/, "") : step).replace(
      / from line \d+/g,
      "",
    );
    this.steps.push(text, ...this.#notes.splice(0), ...this.#takeLines());
  }

  #takeLines(): string[] {
    const from = this.#shown;
    this.#shown = this.#state === "open" ? this.#text.lastIndexOf("\n") + 1 : this.#text.length;
    return linesOf(this.#text.slice(from, this.#shown)).map((line) => `    > ${line}`);
  }

  #newStream(fd: number): Writable {
    const decoder = new TextDecoder();
    const write = (chunk: Buffer, _: unknown, done: () => void): void => {
      const text = this.#state === "open" ? decoder.decode(chunk, { stream: true }) : "";
      this.#text += text;
      if (fd === 2) this.lastError = text;
      done();
    };
    return Object.assign(new Writable({ write }), { fd });
  }
}

function linesOf(text: string): string[] {
  return text === "" ? [] : withOwnFrames(text).replace(/\n$/, "").split("\n");
}

/** The receive from a stream, as a select case and as an operation. */

import type { Goroutine } from "../../runtime/goroutines/goroutine.ts";
import type { CaseWaiter } from "../../runtime/waits/selecting.ts";
import { Case, type CaseResult } from "../case.ts";

/** The part of a `Stream` (stream.ts) that its case uses. */
interface Checked {
  check(): void;
}

/** A receive from a stream's channel that throws if the stream has failed. */
export class StreamReceive<T> extends Case<T | undefined> {
  override readonly value = undefined;
  readonly #stream: Checked;
  readonly #receive: Case<T | undefined>;

  constructor(stream: Checked, receive: Case<T | undefined>) {
    super();
    this.#stream = stream;
    this.#receive = receive;
  }

  perform(g: Goroutine): boolean {
    this.#stream.check();
    return this.#receive.perform(g);
  }

  isReady(): boolean {
    this.#stream.check();
    return this.#receive.isReady();
  }

  complete(into: CaseResult): boolean {
    return this.#receive.complete(into);
  }

  enqueue(w: CaseWaiter): void {
    this.#receive.enqueue(w);
  }
}

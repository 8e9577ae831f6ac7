/**
 * Iterators over Node and Web streams that can be left at any time. With a stream's own iterator, `return` waits for a
 * pending `next`, so a stream that delivers no data would never be released.
 *
 * Invariant: `return` releases the stream at once, and a pending `next` then ends without an error. If a Node
 * stream fails while it is destroyed, or a Web stream had failed unread, that error is published as suppressed.
 */

import { isDueToCancel } from "../errors/cancel-errors.ts";
import { suppress } from "../goroutines/unreported-errors.ts";
import { END } from "./iterators.ts";

interface NodeReadable<T> extends AsyncIterable<T> {
  readonly method?: unknown;
  on(event: "error", listener: (error: unknown) => void): unknown;
  destroy(): unknown;
}

/** Returns the function that opens an iterator over `source`; undefined if that is neither kind of stream. */
export function streamOpener<T>(source: unknown): (() => AsyncIterator<T>) | undefined {
  const has = (method: PropertyKey) => typeof Object(source)[method] === "function";
  if (has("getReader")) return () => webIterator(source as ReadableStream<T>);
  const isOfNode = ["pipe", "on", "destroy", Symbol.asyncIterator].every(has);
  return isOfNode ? () => nodeIterator(source as NodeReadable<T>) : undefined;
}

function webIterator<T>(stream: ReadableStream<T>): AsyncIterator<T> {
  const reader = stream.getReader();
  return {
    async next() {
      let step: IteratorResult<T> = END;
      try {
        step = await reader.read();
        return step;
      } finally {
        if (step.done === true) reader.releaseLock();
      }
    },
    async return(reason: unknown) {
      const { closed } = reader;
      const cancelled = reader.cancel(reason);
      reader.releaseLock();
      // A stream that has already failed rejects its cancellation with that old error.
      await cancelled.catch((error: unknown) =>
        closed.then(
          () => cancelled,
          () => suppress(error),
        ),
      );
      return END;
    },
  };
}

function nodeIterator<T>(stream: NodeReadable<T>): AsyncIterator<T> {
  const inner = stream[Symbol.asyncIterator]();
  let isLeft = false;
  const endIfLeft = (error: unknown) => (isLeft ? END : Promise.reject(error));
  return {
    next: () => inner.next().catch(endIfLeft),
    async return() {
      isLeft = true;
      // Like Node's own iterator, this spares the socket of a server's request, which the response still needs.
      if ("httpVersion" in stream && typeof stream.method === "string")
        Reflect.set(stream, "socket", null);
      stream.on("error", (error) => isDueToCancel(error, [END]) || suppress(error));
      stream.destroy();
      await inner.return?.();
      return END;
    },
  };
}

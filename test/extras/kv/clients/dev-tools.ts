// Pages in a Chromium that was started with --remote-debugging-pipe, through its DevTools protocol.

import type { ChildProcess } from "node:child_process";
import { EventEmitter, once } from "node:events";
import type { Readable, Writable } from "node:stream";

export class DevTools {
  readonly #browser: ChildProcess;
  /** Emits each answer under its id. */
  readonly #messages = new EventEmitter();
  #lastId = 0;

  constructor(browser: ChildProcess) {
    this.#browser = browser;
    let rest = "";
    (browser.stdio[4] as Readable).setEncoding("utf8").on("data", (text: string) => {
      const parts = (rest + text).split("\0");
      rest = parts.pop() ?? "";
      for (const { id, result, error } of parts.map((part) => JSON.parse(part)))
        this.#messages.emit(String(id), result ?? error);
    });
  }

  /** Opens a page whose requests have this Authorization header. Returns a function that evaluates code in it. */
  async open(url: string, authorization: string): Promise<(code: string) => Promise<unknown>> {
    const { targetId } = await this.#call("Target.createTarget", { url: "about:blank" });
    const { sessionId } = await this.#call("Target.attachToTarget", { targetId, flatten: true });
    await this.#call("Network.enable", {}, sessionId);
    await this.#call("Network.setExtraHTTPHeaders", { headers: { authorization } }, sessionId);
    await this.#call("Page.navigate", { url }, sessionId);
    return async (expression) =>
      (await this.#call("Runtime.evaluate", { expression }, sessionId)).result?.value;
  }

  async close(): Promise<void> {
    await Promise.all([once(this.#browser, "exit"), this.#call("Browser.close", {})]);
  }

  async #call(method: string, params: object, sessionId?: string): Promise<Answer> {
    const id = ++this.#lastId;
    (this.#browser.stdio[3] as Writable).write(
      `${JSON.stringify({ id, method, params, sessionId })}\0`,
    );
    return (await once(this.#messages, String(id)))[0];
  }
}

interface Answer {
  readonly targetId?: string;
  readonly sessionId?: string;
  readonly result?: { readonly value: unknown };
}

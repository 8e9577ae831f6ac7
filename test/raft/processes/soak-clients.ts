// The clients of the soak: one for the key-value store, and one for register-node.ts.

import { once } from "node:events";
import { request } from "node:http";
import { text } from "node:stream/consumers";
import { KvClient } from "../../../src/extras/kv/client/client.ts";
import { KvTimeoutError, SessionExpiredError } from "../../../src/extras/kv/errors.ts";
import type { Answer, Call } from "../../../src/raft/simulation/history.ts";

type Outcome = { readonly answer: Answer } | "refused" | "unknown";

export interface SoakClient {
  ask(call: Call): Promise<Outcome>;
  close(): void;
}

export function storeClient(nodes: readonly string[]): SoakClient {
  const client = new KvClient({ nodes, timeoutMs: 60_000 });
  return {
    async ask(call) {
      try {
        return { answer: await askStore(client, call) };
      } catch (error) {
        if (error instanceof KvTimeoutError || error instanceof SessionExpiredError)
          return "unknown";
        throw error;
      }
    },
    close: () => client.close(),
  };
}

async function askStore(client: KvClient, call: Call): Promise<Answer> {
  switch (call.kind) {
    case "get":
      return client.getText(call.key);
    case "set":
      await client.set(call.key, call.value);
      return true;
    case "swap":
      return client.compareAndSwap(call.key, call.expected, call.value);
  }
}

const refusals = ["ECONNREFUSED", "NotLeaderError", "NotRunningError", "ReadAbandonedError"];
const doubts = ["ECONNRESET", "EPIPE", "ABORT_ERR", "OutcomeUnknownError"];

/** Stays with one node until a call fails, and never repeats a call. */
export function registerClient(nodes: readonly string[], draw: (n: number) => number): SoakClient {
  let node = nodes[draw(nodes.length)];
  return {
    async ask(call) {
      const result = await post(`http://${node}`, call).catch(({ code }) => String(code));
      if (typeof result !== "string") return result;
      node = nodes[draw(nodes.length)];
      if (refusals.includes(result)) return "refused";
      if (doubts.includes(result)) return "unknown";
      throw new Error(`${JSON.stringify(call)} failed with ${result}`);
    },
    close() {},
  };
}

/** Returns the answer, or the name of the node's error. */
async function post(url: string, call: Call): Promise<{ answer: Answer } | string> {
  const sent = request(url, { method: "POST", signal: AbortSignal.timeout(3_000) });
  const [response] = await once(sent.end(JSON.stringify(call)), "response");
  sent.on("error", () => {}); // reading the body fails too
  const body = await text(response);
  return response.statusCode === 200 ? { answer: JSON.parse(body) } : body;
}

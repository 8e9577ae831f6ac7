/** The static file server of the site and of all tests that open a page. It listens only on loopback. */

import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import sirv from "sirv";

/** A running server. */
export interface Server {
  readonly url: string;
  readonly stop: () => void;
}

export interface ServeOptions {
  /** Any free port by default. */
  readonly port?: number | undefined;
  /** Sends the headers that a page and its workers need for shared memory. */
  readonly isIsolated?: boolean | undefined;
  /** Answers POST requests, by which a page can report to a test. */
  readonly onPost?: RequestListener | undefined;
}

/** Serves the files of a folder like any static host. The URL ends with a slash. */
export async function serveFolder(
  folder: string,
  { port = 0, isIsolated = false, onPost }: ServeOptions = {},
): Promise<Server> {
  // Without ETags it sends `no-store`, and a browser then loads a page anew on Back, and loses the place in it.
  const sendFile = sirv(folder, { dev: true, etag: true });
  const server = createServer((request, response) => {
    if (isIsolated) {
      response.setHeader("cross-origin-opener-policy", "same-origin");
      response.setHeader("cross-origin-embedder-policy", "require-corp");
    }
    if (request.method === "POST" && onPost !== undefined) onPost(request, response);
    else
      sendFile(
        request,
        response,
        () => void response.writeHead(404).end("there is no such page\n"),
      );
  });
  await once(server.listen(port, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    stop: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}

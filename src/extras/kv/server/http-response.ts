/** The responses of the HTTP interface, independent of any server. */

import type { ChangeFeed } from "../store/change-feed.ts";

export interface HttpResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** A feed is sent as server-sent events. */
  readonly body: string | Uint8Array | ChangeFeed | Chunks;
  /** If present, the request is forwarded to this leader instead of sending the response. */
  readonly leader?: Leader;
}

export interface Leader {
  /** Its HTTP address. */
  readonly service: string;
  /** Its address for other nodes; null if unknown. */
  readonly address: string | null;
}

/** A body that is produced while it is sent. */
export interface Chunks {
  readonly chunks: AsyncIterable<Uint8Array>;
}

export function json(
  status: number,
  value: unknown,
  headers: Readonly<Record<string, string>> = {},
): HttpResponse {
  const body = `${JSON.stringify(value)}\n`;
  return { status, headers: { "content-type": "application/json", ...headers }, body };
}

export function errorResponse(
  status: number,
  error: string,
  message: string,
  headers: Readonly<Record<string, string>> = {},
): HttpResponse {
  return json(status, { error, message }, headers);
}

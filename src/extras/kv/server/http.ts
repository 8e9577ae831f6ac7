/**
 * The HTTP interface of the key-value store: functions from requests to responses, independent of any server.
 *
 * Invariants:
 * - Errors are JSON with a code and a message that says what to do.
 * - A parameter or field that is not understood is refused, except by the pages for monitoring.
 * - Requests with an effect are PUT or DELETE, which browsers do not send to other sites without permission.
 *   The only POST opens a session, which is harmless.
 */

import { NotRunningError } from "../../../raft/node/errors.ts";
import type { NodeId } from "../../../raft/rules/index.ts";
import { mustBe } from "../../../runtime/errors/arguments.ts";
import { setting } from "../../../runtime/errors/describe.ts";
import { KvBusyError, KvInputError } from "../errors.ts";
import { consistencies, type KvConsistency, type Refusal, refusalOf } from "../protocol.ts";
import { encodeCommand, type KvAnswer, type Operation } from "../store/commands.ts";
import { MAX_LISTED } from "../store/store.ts";
import { checkForwarder, type Query, utf8 } from "./http-request.ts";
import { errorResponse, type HttpResponse, json } from "./http-response.ts";
import { metricsText } from "./metrics.ts";
import { changeIf, failedHeader, preconditionsOf } from "./preconditions.ts";
import type { KvService } from "./service.ts";
import { statusPage } from "./status-page.ts";
import { errorEvent, eventStreamHeaders, jsonOf } from "./watches.ts";

export interface HttpRequest {
  readonly method: string;
  /** Percent-encoded, without the query. */
  readonly path: string;
  readonly query: Query;
  /** Returns a header by its name in lower case. */
  readonly header: (name: string) => string | null;
  readonly body: Uint8Array;
}

type Route = (service: KvService, request: HttpRequest, rest: string) => Promise<HttpResponse>;

/** Handlers by path and method. A path that ends with a slash is followed by a key or the id of a node. */
const routes: Readonly<Record<string, Readonly<Record<string, Route>>>> = {
  "/": { GET: page },
  "/status": { GET: status },
  "/health": { GET: health },
  "/ready": { GET: ready },
  "/metrics": { GET: metrics },
  "/backup": { GET: backup },
  "/kv": { GET: list },
  "/kv/": { GET: get, PUT: change, DELETE: change },
  "/watch": { GET: watch },
  "/sessions": { POST: openSession },
  "/members/": { PUT: addMember, DELETE: removeMember },
  "/leader": { PUT: transfer },
};

/** Answers a request. If it rejects, there is a bug. */
export async function respondTo(service: KvService, request: HttpRequest): Promise<HttpResponse> {
  const path = Object.keys(routes).find((each) => matches(each, request.path));
  if (path === undefined)
    return errorResponse(
      404,
      "notFound",
      `there is no ${request.path}; the paths are ${Object.keys(routes).join(" ")}`,
    );
  const methods = routes[path] as Readonly<Record<string, Route>>;
  const method = request.method === "HEAD" ? "GET" : request.method;
  const route = methods[method];
  if (route === undefined) {
    const allow = Object.keys(methods).join(", ");
    return errorResponse(405, "method", `${path} supports ${allow}, not ${request.method}`, {
      allow: allow.replace("GET", "GET, HEAD"),
    });
  }
  if (!service.hasStarted) {
    const message = "this node is still starting; try another node, or try again";
    return refusalResponse(service, request, { reason: "unavailable", message, leader: null });
  }
  try {
    checkForwarder(request.header, service.clusterId);
    return await route(service, request, decodeRest(request.path.slice(path.length)));
  } catch (error) {
    return refusalResponse(service, request, refusalOf(error));
  }
}

function matches(route: string, path: string): boolean {
  if (route === "/" || !route.endsWith("/")) return path === route;
  return path.startsWith(route) && path.length > route.length;
}

function decodeRest(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new KvInputError(`${text} is not percent-encoded UTF-8`);
  }
}

// Keys

async function get(
  service: KvService,
  { query, header }: HttpRequest,
  key: string,
): Promise<HttpResponse> {
  query.allowOnly(["consistency"]);
  const preconditions = preconditionsOf(header);
  const entry = await service.get(key, consistencyIn(query));
  if (entry === null) return errorResponse(404, "absent", `there is no key ${JSON.stringify(key)}`);
  const { value, version } = entry;
  const failed = failedHeader(preconditions, version);
  if (failed === "If-Match") return unmetResponse(key, version);
  const etag = etagOf(version);
  if (failed === "If-None-Match") return { status: 304, headers: { etag }, body: "" };
  const headers = { "content-type": "application/octet-stream", etag };
  return { status: 200, headers, body: value };
}

async function list(service: KvService, { query }: HttpRequest): Promise<HttpResponse> {
  query.allowOnly(["prefix", "from", "limit", "consistency"]);
  const limit = wholeIn(query, "limit") ?? 100;
  const prefix = query.text("prefix") ?? "";
  const from = query.text("from") ?? "";
  const consistency = consistencyIn(query);
  const readPage = service.pageQuery(prefix, from, limit);
  // The encoding is part of the read, because it takes most of the time.
  return service.read(() => {
    const { entries, next, version } = readPage();
    return json(200, { entries: entries.map(jsonOf), next, version, limit, maxLimit: MAX_LISTED });
  }, consistency);
}

async function change(
  service: KvService,
  request: HttpRequest,
  key: string,
): Promise<HttpResponse> {
  // Every change is linearizable, which satisfies any consistency.
  request.query.allowOnly(["expected", "consistency"]);
  if (request.header("content-range") !== null)
    throw new KvInputError("Content-Range is not supported; send the whole value");
  const expected = request.query.bytes("expected");
  const condition = expected && ({ kind: "value", value: expected } as const);
  const operation: Operation =
    request.method === "PUT"
      ? { kind: "set", key, value: request.body, condition }
      : { kind: "delete", key, condition };
  const preconditions = preconditionsOf(request.header);
  const answer = await changeIf(service, preconditions, sessionOf(request), operation);
  if (
    answer.kind === "unmet" &&
    expected === null &&
    failedHeader(preconditions, answer.version) === null
  )
    return errorResponse(
      409,
      "raced",
      "another change came first, so nothing was changed; try again with the next serial number",
    );
  return answerResponse(answer, operation);
}

function unmetResponse(key: string, version: number): HttpResponse {
  const state = version === 0 ? "absent" : `at version ${version}`;
  const message = `${JSON.stringify(key)} is ${state}, so nothing was changed; read it and try again`;
  return json(412, { error: "unmet", message, version });
}

function answerResponse(answer: KvAnswer, { kind, key }: Operation): HttpResponse {
  switch (answer.kind) {
    case "done": {
      const { version, former } = answer;
      return json(
        kind === "set" && former === 0 ? 201 : 200,
        { version, former },
        { etag: etagOf(version) },
      );
    }
    case "unmet":
      return unmetResponse(key, answer.version);
    case "expired":
      return errorResponse(
        409,
        "expired",
        "the session has expired; open a new one with POST /sessions",
      );
    case "acknowledged":
    case "crowded":
      return errorResponse(
        409,
        answer.kind,
        "the serial number must be higher than the previous one",
      );
    default:
      return errorResponse(400, "input", `unexpected answer: ${answer.kind}`);
  }
}

function sessionOf({ header }: HttpRequest) {
  const [session, serial] = [header("session"), header("serial")];
  if (session === null && serial === null) return null;
  if (session === null || serial === null)
    throw new KvInputError(
      "Session and Serial must be sent together; the serial number increases with each change",
    );
  const number = wholeOf(serial, "Serial");
  return { session: wholeOf(session, "Session"), serial: number, firstUnacknowledged: number };
}

async function openSession(service: KvService, { query }: HttpRequest): Promise<HttpResponse> {
  query.allowOnly([]);
  const answer = await service.command(encodeCommand({ kind: "open" }));
  if (answer.kind !== "opened")
    return errorResponse(503, "busy", "the session was not opened; try again");
  return json(201, { session: answer.session });
}

async function watch(service: KvService, { query, header }: HttpRequest): Promise<HttpResponse> {
  query.allowOnly(["key", "prefix", "after"]);
  const [key, prefix] = [query.text("key"), query.text("prefix")];
  if (key !== null && prefix !== null) throw new KvInputError("use ?key= or ?prefix=, not both");
  // A browser that reconnects sends the id of the last event that it received.
  const lastEvent = header("last-event-id");
  const after = lastEvent === null ? wholeIn(query, "after") : wholeOf(lastEvent, "Last-Event-ID");
  const feed = await service.watch(key === null ? { prefix: prefix ?? "" } : { key }, after);
  return { status: 200, headers: eventStreamHeaders, body: feed };
}

// The cluster

async function status(service: KvService): Promise<HttpResponse> {
  return json(200, await service.status());
}

/** A node is healthy if it knows a leader. */
async function health(service: KvService): Promise<HttpResponse> {
  const { leader } = await service.node.status();
  return json(leader === null ? 503 : 200, { healthy: leader !== null, leader });
}

/** A node is ready if it answers a linearizable read within an election timeout, so it has applied its log. */
async function ready(service: KvService): Promise<HttpResponse> {
  const { node, electionTimeoutMs } = service;
  const timeout = AbortSignal.timeout(electionTimeoutMs);
  try {
    await node.read(() => null, "quorum", timeout);
    return json(200, { ready: true });
  } catch (error) {
    if (!timeout.aborted) throw error;
    throw new KvBusyError(`node ${node.id} has not caught up with its cluster yet; try again`);
  }
}

async function metrics(service: KvService): Promise<HttpResponse> {
  const headers = { "content-type": "text/plain; version=0.0.4; charset=utf-8" };
  const current = await service.status().catch((error: unknown) => {
    if (error instanceof NotRunningError) return null;
    throw error;
  });
  return { status: 200, headers, body: metricsText(service.metrics, current) };
}

async function backup(service: KvService, { query }: HttpRequest): Promise<HttpResponse> {
  query.allowOnly([]);
  const headers = {
    "content-type": "application/octet-stream",
    "content-disposition": 'attachment; filename="raft-backup"',
  };
  return { status: 200, headers, body: { chunks: await service.backup() } };
}

async function page(): Promise<HttpResponse> {
  const headers = {
    "content-type": "text/html; charset=utf-8",
    "content-security-policy":
      "default-src 'self' 'unsafe-inline'; img-src data:; frame-ancestors 'none'",
  };
  return { status: 200, headers, body: statusPage };
}

async function addMember(
  service: KvService,
  { query, body }: HttpRequest,
  node: string,
): Promise<HttpResponse> {
  query.allowOnly([]);
  const { address, role: given = "voter" } = objectIn(body, ["address", "role"]);
  const role = typeof given === "string" ? given.toLowerCase() : given;
  if (typeof address !== "string" || (role !== "voter" && role !== "learner"))
    throw new KvInputError(
      'the body must be {"address": "host:port", "role": "voter" or "learner"}, with the address of the node',
    );
  return json(200, await service.addMember(nodeOf(node), address, role));
}

async function removeMember(
  service: KvService,
  { query }: HttpRequest,
  node: string,
): Promise<HttpResponse> {
  query.allowOnly([]);
  return json(200, await service.removeMember(nodeOf(node)));
}

async function transfer(service: KvService, { query, body }: HttpRequest): Promise<HttpResponse> {
  query.allowOnly([]);
  const { node } = objectIn(body, ["node"]);
  if (!Number.isSafeInteger(node))
    throw new KvInputError('the body must be {"node": 2}, with the id of the new leader');
  await service.node.transferLeadership(node as NodeId);
  return json(200, { leader: node });
}

// Responses

const statuses: Readonly<Record<Refusal["reason"], number>> = {
  notLeader: 503,
  busy: 503,
  unknown: 504,
  unavailable: 503,
  input: 400,
  gone: 410,
  lagged: 410,
  quota: 507,
};

function refusalResponse(
  service: KvService,
  { path, header }: HttpRequest,
  refusal: Refusal,
): HttpResponse {
  const { reason, message, leader } = refusal;
  const status = statuses[reason];
  // An EventSource never reconnects after another status than 200, but does after the end of a stream.
  const isEventSource = /text\/event-stream/i.test(header("accept") ?? "");
  if (status === 503 && path === "/watch" && isEventSource) {
    const id = header("last-event-id");
    return {
      status: 200,
      headers: eventStreamHeaders,
      body: `${id === null ? "" : `id: ${id}\n`}${errorEvent(refusal)}`,
    };
  }
  const headers = status === 503 ? { "retry-after": "1" } : undefined;
  const response = errorResponse(status, reason, message, headers);
  const leaderAddress = service.leaderService(leader);
  return reason === "notLeader" && leaderAddress !== null
    ? { ...response, leader: { service: leaderAddress, address: service.leaderAddress(leader) } }
    : response;
}

function etagOf(version: number): string {
  return `"${version}"`;
}

// Parsing of requests

function consistencyIn(query: Query): KvConsistency {
  const text = query.text("consistency") ?? "quorum";
  const found = consistencies.find((each) => each === text.toLowerCase());
  if (found !== undefined) return found;
  const expected = `one of ${consistencies.join(", ")}`;
  throw new KvInputError(mustBe("consistency", expected, setting(text)));
}

function wholeIn(query: Query, name: string): number | null {
  const text = query.text(name);
  return text === null ? null : wholeOf(text, name);
}

function nodeOf(text: string): NodeId {
  const node = wholeOf(text, "the id of the node");
  if (node < 1) throw new KvInputError("the id of a node must be at least 1");
  return node;
}

function wholeOf(text: string, what: string): number {
  const number = Number(text);
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(number))
    throw new KvInputError(
      `${what} must be a non-negative integer, but got ${JSON.stringify(text)}`,
    );
  return number;
}

function objectIn(body: Uint8Array, fields: readonly string[]): Readonly<Record<string, unknown>> {
  const object = parseObject(body);
  const unknown = Object.keys(object).find((name) => !fields.includes(name));
  if (unknown !== undefined)
    throw new KvInputError(
      `${JSON.stringify(unknown)} is not a field of this request, which takes ${fields.join(", ")}`,
    );
  return object;
}

function parseObject(body: Uint8Array): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(utf8.decode(body).trim());
    if (typeof value === "object" && value !== null) return value as Record<string, unknown>;
  } catch {
    // Reported below.
  }
  throw new KvInputError("the body is not a JSON object");
}

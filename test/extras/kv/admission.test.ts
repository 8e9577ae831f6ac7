// Admission of HTTP requests by host, origin and token, and the addresses that require a token and certificates.

import { describe, expect, it } from "vitest";
import {
  checkExposure,
  denialOf,
  type HttpAccess,
} from "../../../src/extras/kv/server/http-access.ts";
import { parseAddress } from "../../../src/raft/transport/address.ts";

const open: HttpAccess = { scheme: "http", token: undefined, hosts: new Set(["raft-1"]) };
const guarded: HttpAccess = { scheme: "https", token: "secret", hosts: new Set() };

function statusOf(
  access: HttpAccess,
  headers: Record<string, string>,
  path = "/kv/a",
): number | null {
  return denialOf(path, (name) => headers[name] ?? null, access)?.status ?? null;
}

describe("a node without a token", () => {
  it.each([
    "127.0.0.1:8001",
    "localhost:8001",
    "LOCALHOST",
    "[::1]:80",
    "10.0.0.7:1",
    "raft-1:8001",
  ])("accepts requests to %s", (host) => {
    expect(statusOf(open, { host })).toBeNull();
  });

  it.each(["evil.example:8001", "127.0.0.1.evil.example", "localhost.evil.example", ""])(
    "rejects requests to %j, since another domain may resolve to its address",
    (host) => {
      expect(statusOf(open, { host })).toBe(403);
    },
  );
});

describe("a request from a web page", () => {
  it.each(["http://evil.example", "null", "http://127.0.0.1:9999", "https://127.0.0.1:8001"])(
    "is rejected from %s",
    (origin) => {
      expect(statusOf(open, { host: "127.0.0.1:8001", origin })).toBe(403);
      expect(statusOf(open, { host: "127.0.0.1:8001", origin }, "/health")).toBe(403);
    },
  );

  it("is accepted from the node's own page", () => {
    const origin = "http://127.0.0.1:8001";
    expect(statusOf(open, { host: "127.0.0.1:8001", origin })).toBeNull();
  });
});

describe("a node with a token", () => {
  const basic = (text: string) => `Basic ${btoa(text)}`;

  it.each([
    "Bearer secret",
    "bearer  secret",
    basic("admin:secret"),
    basic(":secret"),
    basic("secret"),
  ])("accepts the header %j under any host name", (authorization) => {
    expect(statusOf(guarded, { host: "any.example", authorization })).toBeNull();
  });

  it.each([
    "",
    "Bearer",
    "Bearer Secret",
    "Bearer secretsecret",
    "secret",
    "Basic %%",
    "Digest secret",
  ])("rejects the header %j", (authorization) => {
    expect(statusOf(guarded, { host: "any.example", authorization })).toBe(401);
  });

  it("answers health checks without a token", () => {
    expect(statusOf(guarded, { host: "any.example" }, "/health")).toBeNull();
  });
});

describe("listening", () => {
  it.each(["127.0.0.1:1", "127.8.9.1:1", "localhost:1", "[::1]:1", ":1"])(
    "at %s requires no token or certificates",
    (text) => {
      expect(() => checkExposure([parseAddress(text), undefined], false)).not.toThrow();
    },
  );

  it.each(["0.0.0.0:1", "[::]:1", "10.1.2.3:1", "node.example:1", "127.0.0.1.example:1"])(
    "at %s requires a token and certificates",
    (text) => {
      const addresses = [parseAddress("127.0.0.1:1"), parseAddress(text)];
      expect(() => checkExposure(addresses, false)).toThrow("can be reached from other machines");
      expect(() => checkExposure(addresses, true)).not.toThrow();
    },
  );
});

/**
 * If-Match and If-None-Match (RFC 9110, section 13). The entity tag of a key is its version.
 *
 * A command can only require one version, or that the key is absent: older nodes would not apply another
 * kind of condition, and so diverge. Any other precondition is decided on the version that a read returns.
 *
 * Invariant: the command then requires the version that was read, so the check and the change are atomic. Suppose that
 * `If-Match: "3", "5"` finds version 5. The command requires version 5, and fails if another change came first.
 */

import type { SessionCommand } from "../../../raft/rules/index.ts";
import { KvBusyError, KvInputError } from "../errors.ts";
import { type Condition, encodeCommand, type KvAnswer, type Operation } from "../store/commands.ts";
import type { KvService } from "./service.ts";

/** Any version of a key that exists, or one of these versions. An absent key has version 0. */
type Tags = "*" | readonly number[];

export interface Preconditions {
  readonly match: Tags | null;
  readonly noneMatch: Tags | null;
}

/** Parses both headers. Throws KvInputError if one is malformed. */
export function preconditionsOf(header: (name: string) => string | null): Preconditions {
  return {
    match: tagsOf("If-Match", header("if-match")),
    noneMatch: tagsOf("If-None-Match", header("if-none-match")),
  };
}

function tagsOf(name: "If-Match" | "If-None-Match", text: string | null): Tags | null {
  if (text === null || text === "*") return text;
  // A version without its quotes is accepted too, because shells remove them.
  const tags = [...text.matchAll(/[ \t,]*(?:(W\/)?"([^"]*)"|(\d+))[ \t]*(?:,[ \t,]*|$)/gy)];
  if (tags.length === 0 || tags.map(([whole]) => whole).join("") !== text)
    throw new KvInputError(
      `${name} is ${JSON.stringify(text)}; it must be * or versions in quotes, such as "12"`,
    );
  return tags
    .filter(([, weak]) => weak === undefined || name === "If-None-Match")
    .map(([, , quoted, bare]) => quoted ?? bare ?? "")
    .filter((tag) => /^\d+$/.test(tag))
    .map(Number)
    .filter(Number.isSafeInteger);
}

/** Returns the first header that does not hold for a key at this version, or null if both hold. */
export function failedHeader(
  { match, noneMatch }: Preconditions,
  version: number,
): "If-Match" | "If-None-Match" | null {
  const includes = (tags: Tags) => (tags === "*" ? version > 0 : tags.includes(version));
  if (match !== null && !includes(match)) return "If-Match";
  return noneMatch !== null && includes(noneMatch) ? "If-None-Match" : null;
}

const MAX_ATTEMPTS = 32;
const noVersion = Number.MAX_SAFE_INTEGER;

/**
 * Makes a change if its preconditions hold. The log can record only "has this version" and "is absent". For any other
 * precondition, the key is read first, and the command then requires the version that was read.
 *
 * Within a session, the answer is also "unmet" if the key changed between the read and the command, because a serial
 * number can be used only once. Throws the errors of `KvService.command`.
 */
export function changeIf(
  service: KvService,
  preconditions: Preconditions,
  session: SessionCommand | null,
  operation: Operation,
): Promise<KvAnswer> {
  const send = (condition: Condition | null) =>
    service.command(
      encodeCommand({ kind: "change", session, operation: { ...operation, condition } }),
    );
  const { match, noneMatch } = preconditions;
  if (match === null && noneMatch === null) return send(operation.condition);
  if (operation.condition !== null)
    throw new KvInputError("?expected= cannot be combined with If-Match or If-None-Match");
  if (match === null && noneMatch === "*") return send({ kind: "absent" });
  if (noneMatch === null && match !== "*" && match?.length === 1)
    return send({ kind: "version", version: match[0] as number });
  const holds = (version: number) => failedHeader(preconditions, version) === null;
  return serialized(service, operation.key, async () => {
    let version = (await service.get(operation.key, "quorum"))?.version ?? 0;
    // Send the command even if the precondition fails, because this may be a retry whose answer the session has stored.
    // If it is not, `noVersion`, which no key has, makes the command fail.
    if (session !== null)
      return send({ kind: "version", version: holds(version) ? version : noVersion });
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      if (!holds(version)) return { kind: "unmet", version };
      const answer = await send({ kind: "version", version });
      if (answer.kind !== "unmet") return answer;
      version = answer.version;
    }
    throw new KvBusyError(
      `${JSON.stringify(operation.key)} changed during each of ${MAX_ATTEMPTS} attempts; try again`,
    );
  });
}

/** The latest unfinished change of `serialized`, by node and key. */
const lastChanges: WeakMap<KvService, Map<string, Promise<KvAnswer>>> = new WeakMap();

/** Runs the changes of one key one after another, so that none invalidates the version that another has just read. */
async function serialized(
  service: KvService,
  key: string,
  change: () => Promise<KvAnswer>,
): Promise<KvAnswer> {
  const last = lastChanges.get(service) ?? new Map<string, Promise<KvAnswer>>();
  const own = last.get(key)?.then(change, change) ?? change();
  lastChanges.set(service, last.set(key, own));
  try {
    return await own;
  } finally {
    if (last.get(key) === own) last.delete(key);
  }
}

/**
 * The identity of a directory, in a file next to the log: the node it belongs to, the founders of the
 * cluster, and the id of the cluster once that is known. It protects against two mistakes: a directory that
 * was copied or moved to another node, and one node of several that is started as a cluster of its own and
 * would elect itself.
 *
 * Invariant: the file is written atomically. Directories of version 0.1 have none.
 */

import type { NodeId } from "../rules/index.ts";
import type { Directory } from "./directory.ts";
import {
  DamagedFileError,
  ForeignDirectoryError,
  FoundersError,
  UnfinishedRestoreError,
} from "./errors.ts";
import type { RecoveredLog } from "./recovery.ts";

const fileName = "identity";

export interface Identity {
  readonly node: NodeId;
  readonly clusterId: string | null;
  /** Null if the founders were never given. */
  readonly founders: readonly NodeId[] | null;
}

/**
 * Returns the identity of the directory, which is created if there is none.
 *
 * @throws {ForeignDirectoryError} if the directory belongs to another node.
 */
export async function claimDirectory(directory: Directory, node: NodeId): Promise<Identity> {
  const known = await readIdentity(directory);
  if (known === null) {
    const identity = { node, clusterId: null, founders: null };
    await writeIdentity(directory, identity);
    return identity;
  }
  if (known.node !== node) throw new ForeignDirectoryError(directory.path, known.node, node);
  return known;
}

/**
 * Records the founders at the first start. They are the voters until the log or a snapshot has a
 * configuration. They are kept even after that, because the only configuration in the log may be uncommitted
 * and could be removed again.
 *
 * @throws {FoundersError} if `founders` differ from the recorded ones while these are still the voters.
 * @throws {UnfinishedRestoreError} if the cluster is known although no node has ever started here: the restore that
 *   recorded it was interrupted.
 */
export async function claimFounders(
  directory: Directory,
  identity: Identity,
  founders: readonly NodeId[],
  { snapshot, entries }: Pick<RecoveredLog, "snapshot" | "entries">,
): Promise<Identity> {
  const sorted = founders.toSorted((a, b) => a - b);
  if (identity.founders?.join() === sorted.join()) return identity;
  const isNew = snapshot === null && entries.length === 0;
  if (isNew && identity.founders === null && identity.clusterId !== null)
    throw new UnfinishedRestoreError(directory.path);
  if (identity.founders !== null && !isNew) {
    const areFoundersVoters =
      snapshot === null && !entries.some(({ kind }) => kind === "configuration");
    if (areFoundersVoters) throw new FoundersError(directory.path, identity.founders, sorted);
    return identity;
  }
  const changed = { ...identity, founders: sorted };
  await writeIdentity(directory, changed);
  return changed;
}

async function readIdentity(directory: Directory): Promise<Identity | null> {
  if (!(await directory.list()).includes(fileName)) return null;
  const file = await directory.open(fileName);
  try {
    const text = new TextDecoder().decode(await file.read(0, await file.size()));
    // Files of older versions have no founders.
    const identity: Identity = {
      founders: null,
      ...(JSON.parse(text) as Omit<Identity, "founders">),
    };
    const { node, clusterId } = identity;
    if (Number.isSafeInteger(node) && (clusterId === null || typeof clusterId === "string"))
      return identity;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  } finally {
    await file.close();
  }
  throw new DamagedFileError(
    fileName,
    0,
    "it does not name the node that the directory belongs to",
  );
}

export async function writeIdentity(directory: Directory, identity: Identity): Promise<void> {
  const temporary = `${fileName}.tmp`;
  const file = await directory.create(temporary);
  try {
    await file.append(new TextEncoder().encode(`${JSON.stringify(identity)}\n`));
    await file.sync();
  } finally {
    await file.close();
  }
  await directory.rename(temporary, fileName);
  await directory.sync();
}

/** The versions of nats-server on which several machines can hold one lease. */

interface Fault {
  /** The first version that has the fault, and the first that no longer has it. */
  readonly since: string;
  readonly fixedIn: string;
  /** The version to upgrade to, if a later one completed the fix. */
  readonly advised?: string;
  /** The least number of replicas with which it occurs. */
  readonly replicas: number;
  readonly description: string;
}

/** The known faults. Pull requests 4319 and 8254 of nats-server fixed them. */
const faults: readonly Fault[] = [
  {
    since: "0",
    fixedIn: "2.9.21",
    replicas: 2,
    description: "accepts two conditional writes at once",
  },
  {
    since: "2.12.7",
    fixedIn: "2.12.10",
    advised: "2.12.11",
    replicas: 1,
    description: "can overlook a stored key after a restart",
  },
];

const compare = (one: string, other: string): number =>
  one.localeCompare(other, "en", { numeric: true });

/** Returns why a bucket is not safe on a server and what to do about it, or null if it is safe. */
export function whyUnsafe(version: string, replicas: number): string | null {
  const [release = ""] = version.split("-");
  // A candidate, such as 2.12.10-RC.1, may lack the fixes of its release.
  const lacks = (fixedIn: string): boolean =>
    release === fixedIn ? release !== version : compare(release, fixedIn) < 0;
  const fault = faults.find(
    (each) => replicas >= each.replicas && compare(release, each.since) >= 0 && lacks(each.fixedIn),
  );
  if (fault === undefined) return null;
  const [condition, otherwise] =
    fault.replicas > 1
      ? [`with ${replicas} replicas, `, ", or use a bucket with one replica"]
      : ["", ""];
  return `${condition}nats-server ${version} ${fault.description}, so several machines could hold one lease; upgrade all servers to ${fault.advised ?? fault.fixedIn} or later${otherwise}`;
}

/**
 * The operations of a node of the replicated key-value store, for clients of any protocol. The guarantees are
 * those of the Raft node: a change is answered once it is durable on a majority and applied, and a read sees
 * every change that was answered before the read began.
 *
 * Invariants:
 * - Commands are validated before they are appended to the log.
 * - Changes in flight count towards the quota.
 * - The cluster gets its id before it answers the first change.
 * - After a restart, no local read says that a key is absent until the store has every change that it had before.
 */

import { OutcomeUnknownError } from "../../../raft/node/errors.ts";
import type { NodeStatus, RaftNode } from "../../../raft/node/node.ts";
import {
  type Configuration,
  LimitError,
  membersOf,
  type NodeId,
  NotLeaderError,
  RefusedError,
} from "../../../raft/rules/index.ts";
import { clientWork } from "../../../raft/storage/work-slice.ts";
import { describeAddress, parseAddress } from "../../../raft/transport/address.ts";
import type { PeerStatus, TcpTransport } from "../../../raft/transport/tcp.ts";
import { mustBeInteger } from "../../../runtime/errors/arguments.ts";
import { randomBelow } from "../../../runtime/scheduler/random.ts";
import { monotonicNow } from "../../../runtime/time/clock.ts";
import { CommandError, CutOffError, KvBusyError, KvInputError, QuotaError } from "../errors.ts";
import { checkKey, checkOperation, type KvLimits } from "../limits.ts";
import type { KvConsistency } from "../protocol.ts";
import type { ChangeFeed, Keys } from "../store/change-feed.ts";
import {
  changeLength,
  decodeCommand,
  encodeCommand,
  entryBytes,
  type KvAnswer,
  type KvCommand,
  type KvEntry,
} from "../store/commands.ts";
import { encodeBackup } from "../store/image.ts";
import { type KvListed, type KvPage, type KvStore, MAX_LISTED } from "../store/store.ts";
import { KvMetrics } from "./metrics.ts";
import { Quota } from "./quota.ts";
import { type KvMember, type KvStatus, readReport, reportOn } from "./status.ts";
import type { RoamingWatcher, Watches } from "./watches.ts";

/**
 * The maximum size of a page with more than one entry, so that a request cannot keep the node busy for long.
 */
const MAX_PAGE_BYTES = 1 << 20;

/** Returns 64 random bits in hexadecimal. */
function randomHex(): string {
  const half = () =>
    randomBelow(2 ** 32)
      .toString(16)
      .padStart(8, "0");
  return half() + half();
}

/** The operations of a node of the store. `KvServer` creates it. */
export class KvService {
  /** The Raft node. */
  readonly node: RaftNode<KvAnswer>;
  /** The limits for the store and its clients. */
  readonly limits: KvLimits;
  /** The scheme of HTTP addresses in this cluster. */
  readonly scheme: "http" | "https";
  /** The counters and histograms for `/metrics`. */
  readonly metrics: KvMetrics = new KvMetrics();
  /** True once the node has recovered its state. */
  hasStarted = false;
  /** The election timeout of the node, in milliseconds. */
  readonly electionTimeoutMs: number;
  readonly #watches: Watches;
  readonly #token: "needed" | "none";
  readonly #cluster: string;
  readonly #store: KvStore;
  readonly #quota: Quota;
  readonly #transport: TcpTransport;
  readonly #httpAddress: () => string | null;
  /** The attempt to give the cluster an id; null while there is none. */
  #founding: Promise<void> | null = null;
  /** The end of the log that this node has started with, or less if a leader has shortened it since. */
  #recoveredIndex = Number.POSITIVE_INFINITY;
  #hasAppliedRecovered = false;

  /** @param options `service` returns the HTTP address of this node, or null if it has none. */
  constructor(
    node: RaftNode<KvAnswer>,
    store: KvStore,
    transport: TcpTransport,
    options: {
      readonly cluster: string;
      readonly service: () => string | null;
      readonly limits: KvLimits;
      readonly scheme: "http" | "https";
      readonly token: "needed" | "none";
      readonly electionTimeoutMs: number;
      readonly watches: Watches;
    },
  ) {
    this.node = node;
    this.electionTimeoutMs = options.electionTimeoutMs;
    this.#watches = options.watches;
    this.limits = options.limits;
    this.scheme = options.scheme;
    this.#token = options.token;
    this.#cluster = options.cluster;
    this.#httpAddress = options.service;
    this.#store = store;
    this.#quota = new Quota(() => this.limits.maxStoreBytes - store.bytes);
    this.#transport = transport;
  }

  /**
   * Replicates and applies an encoded command, and returns its answer. Also throws the errors of
   * `RaftNode.propose`. The bytes are not copied, so they must not be modified afterwards.
   *
   * @throws {KvInputError} if the command is invalid.
   * @throws {KvBusyError} if too many changes are not in a snapshot yet.
   * @throws {QuotaError} if the store is full.
   */
  async command(bytes: Uint8Array): Promise<KvAnswer> {
    const startMs = monotonicNow();
    let reservedBytes = 0;
    try {
      reservedBytes = await this.#reserveRoom(this.#check(bytes));
      await this.foundCluster();
      const answer = await this.node.propose(bytes);
      this.metrics.changes.observe(monotonicNow() - startMs);
      return answer;
    } catch (error) {
      this.metrics.refusedChanges++;
      // Clients retry after a LimitError, which is useless if the command itself is too large.
      if (error instanceof LimitError && error.value === bytes.length)
        throw new KvInputError(error.message, { cause: error });
      throw error;
    } finally {
      this.#quota.release(reservedBytes);
    }
  }

  /**
   * Gives the cluster a random id if it has none. If several nodes do so at once, the first id in the log
   * counts. Throws the errors of `RaftNode.read` and `RaftNode.propose`.
   */
  async foundCluster(): Promise<void> {
    if (this.#store.clusterId !== null) return;
    this.#founding ??= (async () => {
      try {
        const known = await this.node.read(() => this.#store.clusterId);
        if (known !== null) return;
        await this.node.propose(encodeCommand({ kind: "cluster", id: randomHex() }));
      } finally {
        this.#founding = null;
      }
    })();
    await this.#founding;
  }

  #check(bytes: Uint8Array): KvCommand {
    try {
      const command = decodeCommand(bytes);
      if (command.kind === "change") {
        checkOperation(command.operation, this.limits);
        // A faulty client can send a key that overflows its length field. The command would then change another key.
        if (changeLength(command.session, command.operation) !== bytes.length)
          throw new KvInputError(
            "the key starts with a byte order mark (U+FEFF), or has more than 65535 bytes",
          );
      }
      if (command.kind === "member" || command.kind === "cluster")
        throw new KvInputError(
          "this command is reserved for nodes; use PUT /members/N to add a member",
        );
      return command;
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      throw new KvInputError(error.message, { cause: error });
    }
  }

  /** Reserves room in the quota for a command, and returns its size. Throws the errors of `#requireRoom`. */
  async #reserveRoom(command: KvCommand): Promise<number> {
    for (;;) {
      if (this.#lackOfRoom(command) !== null) await this.#requireRoom(command);
      const bytes = this.#addedBytes(command);
      if (await this.#quota.reserve(bytes)) return bytes;
    }
  }

  /** Returns the most that a command can add to the store. */
  #addedBytes(command: KvCommand): number {
    if (command.kind !== "change" || command.operation.kind !== "set") return 0;
    const isRepeated = command.session !== null && this.#store.hasAnswered(command.session);
    return isRepeated ? 0 : entryBytes(command.operation);
  }

  /** Throws the error of `#lackOfRoom` if this node is the leader and has applied all changes until now. */
  async #requireRoom(command: KvCommand): Promise<void> {
    const { id, role, leader } = await this.node.status();
    if (role !== "leader") throw new NotLeaderError(id, role, leader);
    const error = await this.node.read(() => this.#lackOfRoom(command));
    if (error !== null) throw error;
  }

  /** Returns the reason why this node has no room for a command, or null if it has. */
  #lackOfRoom(command: KvCommand): KvBusyError | QuotaError | null {
    if (command.kind !== "change") return null;
    const { session, operation } = command;
    const { maxStoreBytes, maxUnsavedBytes } = this.limits;
    const { bytes, unsavedBytes } = this.#store;
    const isOverQuota = operation.kind === "set" && bytes + entryBytes(operation) > maxStoreBytes;
    if (unsavedBytes <= maxUnsavedBytes && !isOverQuota) return null;
    // A repeated change only gets its answer again.
    if (session !== null && this.#store.hasAnswered(session)) return null;
    if (unsavedBytes > maxUnsavedBytes)
      return new KvBusyError(
        `${unsavedBytes} bytes of changes are not in a snapshot yet; the limit is ${maxUnsavedBytes}`,
      );
    return new QuotaError(
      `the store is full: it has ${bytes} of ${maxStoreBytes} bytes, and ${JSON.stringify(operation.key)} does not fit; delete keys, or give every node a larger quota`,
    );
  }

  /**
   * Returns the entry of a key, or null if it is absent. Throws KvInputError if the key is invalid, and the
   * errors of `RaftNode.read`.
   */
  async get(key: string, consistency: KvConsistency): Promise<KvEntry | null> {
    return this.read(this.entryQuery(key), consistency, key);
  }

  /** @internal Checks the arguments of `get`, and returns its query for `read`. */
  entryQuery(key: string): () => KvEntry | null {
    checkKey(key, this.limits);
    return () => this.#store.get(key);
  }

  /**
   * Returns a query for `read`: the entries whose keys start with `prefix`, in key order, beginning
   * with the key `from`. A page has at most `limit` entries, and at most 1 MiB unless its first
   * entry is larger. Throws KvInputError if the limit is out of range.
   */
  pageQuery(prefix: string, from: string, limit: number): () => KvPage & KvListed {
    if (limit < 1 || limit > MAX_LISTED)
      throw new KvInputError(mustBeInteger("limit", limit, 1, MAX_LISTED));
    return () => ({
      ...this.#store.list(prefix, limit, from, MAX_PAGE_BYTES),
      version: this.version,
    });
  }

  /**
   * @internal Runs a query once the store is current. One heartbeat round can confirm thousands of reads, so some
   * wait for a later time slice. They then see a later state, which is just as linearizable.
   *
   * @param key the only key that the query reads; undefined for a list.
   */
  async read<T>(query: () => T, consistency: KvConsistency, key?: string): Promise<T> {
    if (consistency !== "local") return this.node.read(() => clientWork.run(query), consistency);
    if (this.#hasAppliedRecovered) return clientWork.run(query);
    const { lastIndex, appliedIndex } = await this.node.status();
    this.noteLog(lastIndex, appliedIndex);
    return clientWork.run(() => {
      const isHit = key !== undefined && this.#store.get(key) !== null;
      if (!isHit && !this.#hasAppliedRecovered) throw new CutOffError(this.node.id);
      return query();
    });
  }

  /** @internal Takes note of the node's log. After a restart, the node applies it only once there is a leader. */
  noteLog(lastIndex: number, appliedIndex: number): void {
    this.#recoveredIndex = Math.min(this.#recoveredIndex, lastIndex);
    this.#hasAppliedRecovered ||= appliedIndex >= this.#recoveredIndex;
    this.#transport.isNewNode = this.#recoveredIndex === 0;
  }

  /** The id of the cluster; null if it has none yet. */
  get clusterId(): string | null {
    return this.#store.clusterId;
  }

  /** The log index of the last command that this node has applied. */
  get version(): number {
    return this.#store.version;
  }

  /**
   * Returns the changes of the given keys after a version. If `after` is null, only future changes. The feed
   * fails with CutOffError or NotRunningError once this node no longer receives them.
   *
   * @throws {KvInputError} if the key is invalid.
   * @throws {KvBusyError} if this node has too many watches.
   * @throws {HistoryGoneError} if some of these changes are no longer kept, or the cluster never had this version.
   * @throws {CutOffError} if this node cannot reach a majority.
   * @throws {NotRunningError} if this node is not running.
   */
  async watch(keys: Keys, after: number | null, watcher?: RoamingWatcher): Promise<ChangeFeed> {
    if ("key" in keys) checkKey(keys.key, this.limits);
    return this.#watches.start(keys, after, this.limits.maxWatches, watcher);
  }

  /**
   * Adds a node to the cluster, or changes the role or the address of a member. Resolves to the new
   * configuration. Throws AddressError if the address is invalid, and the errors of
   * `RaftNode.changeMembership`.
   */
  async addMember(
    node: NodeId,
    address: string,
    kind: "voter" | "learner",
  ): Promise<Configuration> {
    const parsed = describeAddress(parseAddress(address));
    const before = (await this.node.status()).configuration;
    const staysVoter = kind === "voter" && before.voters.includes(node);
    // A new voter starts as a learner, and stays one if a later step fails.
    const configuration = membersOf(before).includes(node)
      ? await this.node.changeMembership([{ kind: staysVoter ? "addVoter" : "addLearner", node }])
      : await this.#addLearner(node, parsed);
    // A leader that has given up its vote cannot propose any more, and the others know where it is.
    if (node === this.node.id && !staysVoter) return configuration;
    // A member's address changes only now, so that a refused request leaves it as it was.
    if (this.#store.members.get(node) !== parsed) await this.#setAddress(node, parsed);
    if (staysVoter || kind === "learner") return configuration;
    return this.node.changeMembership([{ kind: "addVoter", node }]);
  }

  /** Adds a new node. Its address comes first, so that no failure leaves a learner without an address. */
  async #addLearner(node: NodeId, address: string): Promise<Configuration> {
    await this.#setAddress(node, address);
    try {
      return await this.node.changeMembership([{ kind: "addLearner", node }]);
    } catch (error) {
      if (error instanceof OutcomeUnknownError) throw error;
      // Another request may have added the node meanwhile.
      if (!membersOf((await this.node.status()).configuration).includes(node))
        await this.#forgetAddress(node);
      throw error;
    }
  }

  async #setAddress(node: NodeId, address: string | null): Promise<void> {
    await this.node.propose(encodeCommand({ kind: "member", node, address }));
  }

  async #forgetAddress(node: NodeId): Promise<void> {
    try {
      await this.#setAddress(node, null);
    } catch (error) {
      // This node may no longer lead. An address that remains does no harm, since nodes connect only to members.
      if (!(error instanceof RefusedError || error instanceof OutcomeUnknownError)) throw error;
    }
  }

  /**
   * Removes a node from the cluster. Resolves to the new configuration. Throws the errors of
   * `RaftNode.changeMembership`.
   */
  async removeMember(node: NodeId): Promise<Configuration> {
    const configuration = await this.node.changeMembership([{ kind: "remove", node }]);
    await this.#forgetAddress(node);
    return configuration;
  }

  /**
   * Returns a backup of the store, in chunks. It contains every change that was answered before the call.
   * Throws the errors of `RaftNode.read`.
   */
  async backup(): Promise<AsyncIterable<Uint8Array>> {
    const { version, state } = await this.read(() => this.#store.copy(), "quorum");
    return encodeBackup({ nonce: randomHex(), version }, state);
  }

  /** Returns the status of the node, its store and its cluster. Throws the errors of `RaftNode.status`. */
  async status(): Promise<KvStatus> {
    const status = await this.node.status();
    const peers = this.#transport.peers();
    return {
      ...status,
      cluster: this.#cluster,
      token: this.#token,
      leaderService: this.leaderService(status.leader),
      clusterId: this.#store.clusterId,
      keys: this.#store.size,
      bytes: this.#store.bytes,
      maxBytes: this.limits.maxStoreBytes,
      sessions: this.#store.sessions,
      watchers: this.#store.watchers,
      unsavedBytes: this.#store.unsavedBytes,
      members: this.#members(status, peers),
      peers,
    };
  }

  #members(status: NodeStatus, peers: readonly PeerStatus[]): readonly KvMember[] {
    const { voters, outgoing, learners } = status.configuration;
    const allVoters = new Set([...voters, ...outgoing]);
    return [...allVoters, ...learners]
      .sort((a, b) => a - b)
      .map((node) => {
        const kind = allVoters.has(node) ? "voter" : "learner";
        if (node === status.id) {
          const address = this.#transport.advertised;
          return { node, kind, address, service: this.#httpAddress(), report: reportOn(status) };
        }
        const peer = peers.find((each) => each.node === node);
        const report = readReport(this.#transport.reportOf(node));
        return {
          node,
          kind,
          address: peer?.address ?? null,
          service: peer?.service ?? null,
          report,
        };
      });
  }

  /** Returns the HTTP address of a node, or null if it is unknown. */
  leaderService(leader: NodeId | null): string | null {
    if (leader === null) return null;
    return leader === this.node.id ? this.#httpAddress() : this.#transport.serviceOf(leader);
  }

  /** Returns the address of another node for `KvClient`s, or null if it is unknown. */
  leaderAddress(leader: NodeId | null): string | null {
    return this.#transport.peers().find(({ node }) => node === leader)?.address ?? null;
  }
}

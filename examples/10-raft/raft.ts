// A node is one goroutine that owns its state, so it needs
// no lock. One select waits for messages, clients, the
// timer and the stop signal.

import { type Chan, chan, go, main, newTimer, recv, select, send, sleep } from "goroutine-kit";

const ELECTION_TIMEOUT_MS = 150;
const HEARTBEAT_MS = 50;
const CLIENT_TIMEOUT_MS = 300;
const RETRY_MS = 10;
const MAX_ENTRIES = 16; // in one message
const INBOX_SIZE = 1024;
const NO_OP = "";

export interface Entry {
  term: number;
  command: string;
}

// The state that survives a restart. A real node would
// flush each change before it sends its next message.
export class Disk {
  term = 0;
  votedFor: number | null = null;
  log: Entry[] = [{ term: 0, command: NO_OP }]; // real entries start at 1
}

export interface Message {
  from: number;
  to: number;
  term: number;
  body: RequestVote | VoteReply | AppendEntries | AppendReply;
}

interface RequestVote {
  kind: "RequestVote";
  lastIndex: number;
  lastTerm: number;
}

interface VoteReply {
  kind: "VoteReply";
  granted: boolean;
}

interface AppendEntries {
  kind: "AppendEntries";
  prevIndex: number;
  prevTerm: number;
  entries: Entry[];
  commitIndex: number;
}

interface AppendReply {
  kind: "AppendReply";
  success: boolean;
  index: number; // the leader continues after this entry
}

// A leader's view of another node's log.
interface Peer {
  id: number;
  nextIndex: number;
  matchIndex: number;
}

interface Proposal {
  command: string;
  committed: Chan<boolean>;
}

function electionTimeout(): number {
  return ELECTION_TIMEOUT_MS * (1 + Math.random());
}

class Node {
  readonly #id: number;
  readonly #cluster: Cluster;
  readonly #inbox = chan<Message>(INBOX_SIZE);
  readonly #proposals = chan<Proposal>();
  readonly #stopping = chan<never>();
  readonly #stopped = chan<never>();

  // Only the node's goroutine touches these.
  readonly #disk: Disk;
  readonly #peers = new Map<number, Peer>();
  readonly #votes = new Set<number>();
  readonly #waiting = new Map<number, Chan<boolean>>(); // clients by log index
  #timeoutMs = electionTimeout();
  readonly #timer = newTimer(this.#timeoutMs);
  #role: "follower" | "candidate" | "leader" = "follower";
  #commitIndex = 0;

  constructor(id: number, disk: Disk, cluster: Cluster) {
    this.#id = id;
    this.#disk = disk;
    this.#cluster = cluster;
    for (const peer of cluster.disks.keys()) {
      if (peer !== id) this.#peers.set(peer, { id: peer, nextIndex: 0, matchIndex: 0 });
    }
  }

  async stop() {
    this.#stopping.close();
    await this.#stopped.recv();
  }

  deliver(message: Message): boolean {
    return this.#inbox.trySend(message); // lost if the inbox is full
  }

  async run() {
    for (;;) {
      const event = await select({
        message: recv(this.#inbox),
        proposal: recv(this.#proposals),
        timeout: recv(this.#timer.c),
        stop: recv(this.#stopping),
      });
      if (event.case === "message" && event.ok) this.#onMessage(event.value);
      if (event.case === "proposal" && event.ok) this.#onProposal(event.value);
      if (event.case === "timeout") this.#onTimeout();
      if (event.case === "stop") break;
    }
    this.#becomeFollower();
    this.#timer.stop();
    this.#stopped.close();
  }

  #resetTimer(durationMs: number) {
    this.#timer.reset(durationMs);
  }

  // Waits for the command to commit. After false, it may
  // still commit later, or never.
  async propose(command: string): Promise<boolean> {
    const committed = chan<boolean>(1);
    const offer = await select({
      taken: send(this.#proposals, { command, committed }),
      stopped: recv(this.#stopped),
    });
    if (offer.case === "stopped") return false;

    const timeout = newTimer(CLIENT_TIMEOUT_MS);
    const answer = await select({
      committed: recv(committed),
      timeout: recv(timeout.c),
    });
    timeout.stop();
    return answer.value === true;
  }

  #onProposal({ command, committed }: Proposal) {
    if (this.#role !== "leader") {
      committed.trySend(false);
      return;
    }
    this.#waiting.set(this.#lastIndex() + 1, committed);
    this.#append(command);
  }

  #onTimeout() {
    if (this.#role !== "leader") return this.#becomeCandidate();
    for (const peer of this.#peers.values()) this.#replicate(peer);
    this.#resetTimer(HEARTBEAT_MS);
  }

  #onMessage({ from, term, body }: Message) {
    if (term > this.#disk.term) {
      this.#disk.term = term;
      this.#disk.votedFor = null;
      this.#becomeFollower();
    }
    if (term < this.#disk.term) return this.#refuse(from, body);
    switch (body.kind) {
      case "RequestVote":
        return this.#send(from, this.#onRequestVote(from, body));
      case "VoteReply":
        return this.#onVoteReply(from, body);
      case "AppendEntries":
        return this.#send(from, this.#onAppendEntries(body));
      case "AppendReply":
        return this.#onAppendReply(from, body);
    }
  }

  // A refusal tells the sender that its term is over (§5.1).
  #refuse(from: number, { kind }: Message["body"]) {
    if (kind === "RequestVote") this.#send(from, { kind: "VoteReply", granted: false });
    if (kind === "AppendEntries") {
      this.#send(from, { kind: "AppendReply", success: false, index: this.#lastIndex() });
    }
  }

  #becomeFollower() {
    if (this.#role === "leader") this.#resetTimer(this.#timeoutMs);
    this.#role = "follower";
    for (const client of this.#waiting.values()) client.trySend(false);
    this.#waiting.clear();
  }

  #becomeCandidate() {
    this.#role = "candidate";
    this.#disk.term++;
    this.#disk.votedFor = this.#id;
    this.#timeoutMs = electionTimeout(); // a new draw breaks a tie
    this.#resetTimer(this.#timeoutMs);
    const lastIndex = this.#lastIndex();
    const lastTerm = this.#termAt(lastIndex);
    for (const id of this.#peers.keys()) {
      this.#send(id, { kind: "RequestVote", lastIndex, lastTerm });
    }
    this.#votes.clear();
    this.#onVoteReply(this.#id, { kind: "VoteReply", granted: true });
  }

  #becomeLeader() {
    this.#role = "leader";
    for (const peer of this.#peers.values()) {
      peer.nextIndex = this.#lastIndex() + 1;
      peer.matchIndex = 0;
    }
    this.#resetTimer(HEARTBEAT_MS);
    // Entries of earlier terms commit with this one (§8).
    this.#append(NO_OP);
  }

  // One vote a term (§5.2), and none for a candidate whose
  // log is behind: it may lack a committed entry (§5.4.1).
  #onRequestVote(from: number, request: RequestVote): VoteReply {
    const lastTerm = this.#termAt(this.#lastIndex());
    const upToDate =
      request.lastTerm > lastTerm ||
      (request.lastTerm === lastTerm && request.lastIndex >= this.#lastIndex());
    const free = this.#disk.votedFor === null || this.#disk.votedFor === from;
    const granted = free && upToDate;
    if (granted) {
      this.#disk.votedFor = from;
      this.#resetTimer(this.#timeoutMs);
    }
    return { kind: "VoteReply", granted };
  }

  #onVoteReply(from: number, reply: VoteReply) {
    if (this.#role !== "candidate" || !reply.granted) return;
    this.#votes.add(from);
    if (this.#votes.size >= this.#cluster.majority) this.#becomeLeader();
  }

  #append(command: string) {
    this.#disk.log.push({ term: this.#disk.term, command });
    for (const peer of this.#peers.values()) this.#replicate(peer);
    this.#advanceCommit();
  }

  // Sends the next entries, or none as a heartbeat. If they
  // are lost, the peer refuses the message after them.
  #replicate(peer: Peer) {
    const entries = this.#disk.log.slice(peer.nextIndex, peer.nextIndex + MAX_ENTRIES);
    this.#send(peer.id, {
      kind: "AppendEntries",
      prevIndex: peer.nextIndex - 1,
      prevTerm: this.#termAt(peer.nextIndex - 1),
      entries,
      commitIndex: this.#commitIndex,
    });
    peer.nextIndex += entries.length;
  }

  #onAppendEntries(request: AppendEntries): AppendReply {
    this.#becomeFollower();
    this.#resetTimer(this.#timeoutMs);
    let index = request.prevIndex;
    if (index > this.#lastIndex()) {
      return { kind: "AppendReply", success: false, index: this.#lastIndex() };
    }
    if (this.#termAt(index) !== request.prevTerm) {
      // Go back by one message. Committed entries never differ.
      index = Math.max(index - MAX_ENTRIES, this.#commitIndex);
      return { kind: "AppendReply", success: false, index };
    }
    for (const entry of request.entries) {
      index++;
      // Only a conflict cuts the log; a late copy must not (§5.3).
      if (index > this.#lastIndex() || this.#termAt(index) !== entry.term) {
        this.#disk.log.length = index;
        this.#disk.log.push(entry);
      }
    }
    this.#commit(Math.min(request.commitIndex, index));
    return { kind: "AppendReply", success: true, index };
  }

  #onAppendReply(from: number, reply: AppendReply) {
    if (this.#role !== "leader") return;
    const peer = this.#peers.get(from) as Peer;
    if (!reply.success) {
      peer.nextIndex = Math.min(reply.index, this.#lastIndex()) + 1;
    } else if (reply.index > peer.matchIndex) {
      peer.matchIndex = reply.index;
      this.#advanceCommit();
    }
    if (peer.nextIndex <= this.#lastIndex()) this.#replicate(peer);
  }

  #advanceCommit() {
    const stored = [this.#lastIndex()];
    for (const peer of this.#peers.values()) stored.push(peer.matchIndex);
    stored.sort((a, b) => a - b);
    const index = stored.at(-this.#cluster.majority) as number;
    // An entry of an earlier term can be overwritten even
    // though a majority has it (§5.4.2, Figure 8).
    if (this.#termAt(index) === this.#disk.term) this.#commit(index);
  }

  #commit(upTo: number) {
    for (const { command } of this.#disk.log.slice(this.#commitIndex + 1, upTo + 1)) {
      const index = ++this.#commitIndex;
      this.#cluster.apply(this.#id, index, command);
      this.#waiting.get(index)?.trySend(true);
      this.#waiting.delete(index);
    }
  }

  #send(to: number, body: Message["body"]) {
    this.#cluster.network({ from: this.#id, to, term: this.#disk.term, body });
  }

  #lastIndex(): number {
    return this.#disk.log.length - 1;
  }

  #termAt(index: number): number {
    return (this.#disk.log[index] as Entry).term;
  }
}

// The state machine. Each node calls it in log order, and
// from index 1 again after a restart.
type Apply = (id: number, index: number, command: string) => void;

export class Cluster {
  readonly disks: Disk[];
  readonly majority: number;
  readonly apply: Apply;
  readonly nodes: Node[] = [];
  // Replace this to lose, delay or repeat messages.
  network: (message: Message) => void = (message) => this.deliver(message);
  readonly #running = new Set<number>();
  #leader = 0; // a guess

  constructor(size: number, apply: Apply) {
    this.disks = Array.from({ length: size }, () => new Disk());
    this.majority = Math.floor(size / 2) + 1;
    this.apply = apply;
  }

  start(id: number) {
    if (this.#running.has(id)) return;
    this.#running.add(id);
    const node = new Node(id, this.disks[id] as Disk, this);
    this.nodes[id] = node;
    go(() => node.run());
  }

  async stop(id: number) {
    if (this.#running.delete(id)) await this.nodes[id]?.stop();
  }

  // Returns false if the message is lost.
  deliver(message: Message): boolean {
    return this.#running.has(message.to) && (this.nodes[message.to] as Node).deliver(message);
  }

  // Tries node after node, and returns the one that commits
  // the command. A retry can commit it a second time.
  async update(command: string): Promise<number> {
    let id = this.#leader;
    while (!(await this.nodes[id]?.propose(command))) {
      id = (id + 1) % this.disks.length;
      await sleep(RETRY_MS);
    }
    this.#leader = id;
    return id;
  }
}

main(async () => {
  const applied = chan<{ id: number; term: number; status: string }>(64);
  const cluster: Cluster = new Cluster(3, (id, _index, status) => {
    applied.trySend({ id, term: (cluster.disks[id] as Disk).term, status });
  });
  const statuses = ["", "", ""];
  // Prints and returns the next node to reach the status.
  const showNext = async (verb: string, status: string) => {
    for (;;) {
      const report = await applied.recv();
      if (report?.status !== status || statuses[report.id] === status) continue;
      statuses[report.id] = status;
      console.log(`term ${report.term}: node ${report.id} ${verb} ${status}`);
      return report.id;
    }
  };

  for (const id of statuses.keys()) cluster.start(id);
  console.log("three nodes start");
  console.log("a client sets the status to green");
  await cluster.update("green");
  // The first node to apply an entry is always the leader.
  const first = await showNext("leads and commits", "green");
  await showNext("applies", "green");
  await showNext("applies", "green");

  await cluster.stop(first);
  console.log(`node ${first} stops`);
  console.log("a client sets the status to red");
  await cluster.update("red");
  await showNext("leads and commits", "red");
  await showNext("applies", "red");

  cluster.start(first);
  console.log(`node ${first} restarts`);
  await showNext("catches up to", "red");
  for (const id of statuses.keys()) await cluster.stop(id);
  console.log("all nodes have stopped");
});

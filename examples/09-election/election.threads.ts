// A node is state under one lock. One thread takes the
// lock for each message, and another for each timeout.

import { Condition, Lock, main, monotonic, SimpleQueue, Thread } from "goroutine-kit/threading";

const NODES = 5;
const MAJORITY = 3;
const ELECTION_TIMEOUT_MS = 100;
const HEARTBEAT_MS = 20;

interface Message {
  kind: "vote request" | "vote" | "heartbeat";
  term: number;
  from: Node;
}

interface Leadership {
  term: number;
  leader: Node;
  voters: Node[];
}

function randomTimeout(): number {
  return ELECTION_TIMEOUT_MS * (1 + Math.random());
}

class Node {
  peers: Node[] = [];
  readonly #elected: SimpleQueue<Leadership>;
  readonly #inbox = new SimpleQueue<Message | null>();
  readonly #lock = new Lock();
  readonly #timerChanged = new Condition(this.#lock);
  readonly #threads = [
    new Thread({ target: () => this.#receive() }),
    new Thread({ target: () => this.#keepTime() }),
  ];

  // The lock guards these.
  readonly #voters = new Set<Node>();
  #role: "follower" | "candidate" | "leader" = "follower";
  #term = 0;
  #votedFor: Node | null = null;
  #deadlineMs = monotonic() + randomTimeout();
  #stopping = false;

  constructor(elected: SimpleQueue<Leadership>) {
    this.#elected = elected;
  }

  start() {
    for (const thread of this.#threads) thread.start();
  }

  async stop() {
    {
      using _release = await this.#lock.acquire();
      this.#stopping = true;
      this.#timerChanged.notify();
    }
    this.#inbox.put(null);
    for (const thread of this.#threads) await thread.join();
  }

  async #receive() {
    for (;;) {
      const message = await this.#inbox.get();
      if (message === null) return;
      using _release = await this.#lock.acquire();
      this.#onMessage(message);
    }
  }

  async #keepTime() {
    using _release = await this.#lock.acquire();
    while (!this.#stopping) {
      const leftMs = this.#deadlineMs - monotonic();
      // Waiting releases the lock.
      if (leftMs > 0) await this.#timerChanged.wait(leftMs);
      else this.#onTimeout();
    }
  }

  #resetTimer(durationMs: number) {
    this.#deadlineMs = monotonic() + durationMs;
    this.#timerChanged.notify();
  }

  #send(to: Node, kind: Message["kind"]) {
    to.#inbox.put({ kind, term: this.#term, from: this });
  }

  #announce() {
    this.#elected.put({ term: this.#term, leader: this, voters: [...this.#voters] });
  }

  #onTimeout() {
    if (this.#role === "leader") this.#sendHeartbeats();
    else this.#becomeCandidate();
  }

  #becomeCandidate() {
    this.#role = "candidate";
    this.#term++;
    this.#votedFor = this;
    this.#voters.clear();
    this.#resetTimer(randomTimeout());
    for (const peer of this.peers) this.#send(peer, "vote request");
    this.#onVote(this);
  }

  #onMessage({ kind, term, from }: Message) {
    if (term < this.#term) return;
    if (term > this.#term) {
      this.#term = term;
      this.#votedFor = null;
      this.#becomeFollower();
    }
    if (kind === "heartbeat") this.#becomeFollower();
    if (kind === "vote request") this.#onVoteRequest(from);
    if (kind === "vote") this.#onVote(from);
  }

  #becomeFollower() {
    this.#role = "follower";
    this.#resetTimer(randomTimeout());
  }

  #onVoteRequest(from: Node) {
    if (this.#votedFor !== null) return;
    this.#votedFor = from;
    this.#send(from, "vote");
  }

  #onVote(from: Node) {
    if (this.#role !== "candidate") return;
    this.#voters.add(from);
    if (this.#voters.size >= MAJORITY) this.#becomeLeader();
  }

  #becomeLeader() {
    this.#role = "leader";
    this.#sendHeartbeats();
    this.#announce();
  }

  #sendHeartbeats() {
    for (const peer of this.peers) this.#send(peer, "heartbeat");
    this.#resetTimer(HEARTBEAT_MS);
  }
}

function show({ term, leader, voters }: Leadership, nodes: Node[]) {
  const say = (node: Node, what: string) =>
    console.log(`term ${term}: node ${nodes.indexOf(node)} ${what}`);
  say(leader, "asks for votes");
  for (const voter of voters) {
    if (voter !== leader) say(voter, "votes for it");
  }
  say(leader, `leads with ${voters.length} of ${NODES} votes`);
}

main(async () => {
  const elected = new SimpleQueue<Leadership>();
  const nodes = Array.from({ length: NODES }, () => new Node(elected));
  for (const node of nodes) {
    node.peers = nodes.filter((peer) => peer !== node);
    node.start();
  }
  console.log("five nodes start");

  const first = await elected.get();
  show(first, nodes);
  await first.leader.stop();
  console.log(`node ${nodes.indexOf(first.leader)} stops`);

  let next = first;
  while (next.leader === first.leader || next.term <= first.term) {
    next = await elected.get();
  }
  show(next, nodes);

  for (const node of first.leader.peers) await node.stop();
  console.log("all nodes have stopped");
});

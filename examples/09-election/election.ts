// A node is one goroutine that owns its state. One select
// waits for messages, the timer and the stop signal.

import { after, chan, main, recv, type SendChan, select, WaitGroup } from "goroutine-kit";

const NODES = 5;
const MAJORITY = 3;
const ELECTION_TIMEOUT_MS = 100;
const HEARTBEAT_MS = 20;
const BUFFER_SIZE = 64;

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
  readonly #elected: SendChan<Leadership>;
  readonly #inbox = chan<Message>(BUFFER_SIZE);
  readonly #stopping = chan<never>();
  readonly #running = new WaitGroup();

  // Only the node's goroutine touches these.
  readonly #voters = new Set<Node>();
  #role: "follower" | "candidate" | "leader" = "follower";
  #term = 0;
  #votedFor: Node | null = null;
  #timeout = after(randomTimeout());

  constructor(elected: SendChan<Leadership>) {
    this.#elected = elected;
  }

  start() {
    this.#running.go(() => this.#run());
  }

  async stop() {
    this.#stopping.close();
    await this.#running.wait();
  }

  async #run() {
    for (;;) {
      const event = await select({
        message: recv(this.#inbox),
        timeout: recv(this.#timeout),
        stop: recv(this.#stopping),
      });
      if (event.case === "message" && event.ok) this.#onMessage(event.value);
      if (event.case === "timeout") this.#onTimeout();
      if (event.case === "stop") return;
    }
  }

  #resetTimer(durationMs: number) {
    this.#timeout = after(durationMs);
  }

  #send(to: Node, kind: Message["kind"]) {
    to.#inbox.trySend({ kind, term: this.#term, from: this });
  }

  #announce() {
    this.#elected.trySend({ term: this.#term, leader: this, voters: [...this.#voters] });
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
  const elected = chan<Leadership>(BUFFER_SIZE);
  const nodes = Array.from({ length: NODES }, () => new Node(elected));
  for (const node of nodes) {
    node.peers = nodes.filter((peer) => peer !== node);
    node.start();
  }
  console.log("five nodes start");

  const first = await elected.recv();
  if (!first) throw new Error("the channel is closed");
  show(first, nodes);
  await first.leader.stop();
  console.log(`node ${nodes.indexOf(first.leader)} stops`);

  for await (const next of elected) {
    if (next.leader === first.leader || next.term <= first.term) continue;
    show(next, nodes);
    break;
  }

  for (const node of first.leader.peers) await node.stop();
  console.log("all nodes have stopped");
});

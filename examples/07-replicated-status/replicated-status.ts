// A node is a goroutine that owns its status. It informs
// the others of an update before it does anything else.

import { chan, go, main, recv, select, send } from "goroutine-kit";

class Node {
  readonly reads = chan<string>();
  readonly news = chan<string>();
  readonly updates = chan<string>();
  readonly stop = chan<never>();

  async run(nodes: readonly Node[]) {
    let status = "off";
    for (;;) {
      const event = await select({
        read: send(this.reads, status),
        news: recv(this.news),
        update: recv(this.updates),
        stop: recv(this.stop),
      });
      if (event.case === "stop") return;
      if (event.case === "read" || !event.ok) continue;
      status = event.value;
      if (event.case === "update") {
        for (const other of nodes) if (other !== this) await other.news.send(status);
      }
    }
  }
}

main(async () => {
  const nodes = [new Node(), new Node(), new Node()] as const;
  for (const node of nodes) go(() => node.run(nodes));

  await nodes[0].updates.send("on");

  for (const [i, node] of nodes.entries()) {
    console.log(`node ${i} is ${await node.reads.recv()}`);
  }
  for (const node of nodes) node.stop.close();
});

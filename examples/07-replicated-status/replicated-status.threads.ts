// A node is a thread that stores each status from its
// queue. `join` waits until all of them are stored.

import { main, Queue, Thread } from "goroutine-kit/threading";

class Node extends Thread {
  readonly news = new Queue<string | null>();
  status = "off";

  override async run() {
    for (;;) {
      const status = await this.news.get();
      if (status === null) return;
      this.status = status;
      this.news.taskDone();
    }
  }

  async update(status: string, nodes: readonly Node[]) {
    this.status = status;
    const others = nodes.filter((node) => node !== this);
    for (const other of others) await other.news.put(status);
    for (const other of others) await other.news.join();
  }
}

main(async () => {
  const nodes = [new Node(), new Node(), new Node()] as const;
  for (const node of nodes) node.start();

  await nodes[0].update("on", nodes);

  for (const [i, node] of nodes.entries()) console.log(`node ${i} is ${node.status}`);
  for (const node of nodes) await node.news.put(null);
});

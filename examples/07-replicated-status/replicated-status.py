"""A node is a thread that stores each status from its
queue. `join` waits until all of them are stored."""

from queue import Queue
from threading import Thread


class Node(Thread):
    def __init__(self):
        super().__init__()
        self.news = Queue()
        self.status = "off"

    def run(self):
        while (status := self.news.get()) is not None:
            self.status = status
            self.news.task_done()

    def update(self, status, nodes):
        self.status = status
        others = [node for node in nodes if node is not self]
        for other in others:
            other.news.put(status)
        for other in others:
            other.news.join()


def main():
    nodes = [Node() for _ in range(3)]
    for node in nodes:
        node.start()

    nodes[0].update("on", nodes)

    for i, node in enumerate(nodes):
        print(f"node {i} is {node.status}")
    for node in nodes:
        node.news.put(None)


if __name__ == "__main__":
    main()

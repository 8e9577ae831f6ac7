"""`join` waits for one particular thread. A queue delivers
each vote as it arrives."""

from collections.abc import Callable
from queue import Queue
from threading import Thread
from time import monotonic, sleep

MAJORITY = 3  # of the candidate and four peers
REPLY = 0.01
TIMEOUT = 1

Peer = Callable[[], bool]


def willing() -> bool:
    sleep(REPLY)
    return True


def silent() -> bool:
    sleep(TIMEOUT)
    return False


def wait_for_all(peers: list[Peer]) -> int:
    replies: list[bool] = []

    def request(ask: Peer) -> None:
        replies.append(ask())  # append is thread-safe

    threads = [Thread(target=request, args=[ask]) for ask in peers]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return 1 + sum(replies)  # and its own


def wait_for_majority(peers: list[Peer]) -> int:
    replies: Queue[bool] = Queue()

    def request(ask: Peer) -> None:
        replies.put(ask())

    # Daemons, so that a late reply does not delay the exit.
    for ask in peers:
        Thread(target=request, args=[ask], daemon=True).start()

    votes = 1
    for _ in peers:
        votes += replies.get()
        if votes >= MAJORITY:
            break
    return votes


def report(title: str, elect: Callable[[list[Peer]], int], last: Peer) -> None:
    start = monotonic()
    votes = elect([willing, willing, willing, last])
    seconds = monotonic() - start
    print(f"{title}: {votes} votes after {seconds:.0f} s")


def main() -> None:
    report("wait for all", wait_for_all, willing)
    report("wait for all, one silent", wait_for_all, silent)
    report("wait for a majority, one silent", wait_for_majority, silent)


if __name__ == "__main__":
    main()

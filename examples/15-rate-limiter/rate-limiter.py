"""Main knows when the next request may be sent, and
sleeps until then."""

from queue import Queue
from threading import Thread
from time import monotonic, sleep

INTERVAL = 0.01


def main():
    requests = Queue()

    def client():
        for n in range(1, 6):
            requests.put(n)

    Thread(target=client).start()

    begun = monotonic()
    turn = begun + INTERVAL
    for _ in range(5):
        n = requests.get()
        sleep(max(0, turn - monotonic()))
        turn = monotonic() + INTERVAL
        print("request", n)
    assert monotonic() - begun >= 4 * INTERVAL, "a request was sent too early"


if __name__ == "__main__":
    main()

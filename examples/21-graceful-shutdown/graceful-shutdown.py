"""Once an executor is shut down, it refuses new calls and
finishes those it has. A second call of `shutdown` waits
for them."""

from concurrent.futures import ThreadPoolExecutor
from signal import SIGTERM, raise_signal, signal
from threading import Event, Lock


class Server:
    def __init__(self):
        self.stopping = Event()
        self.finished = 0
        self.lock = Lock()
        self.pool = ThreadPoolExecutor(max_workers=4)

    def submit(self, n):
        try:
            self.pool.submit(self.handle)
            print(f"request {n} accepted")
        except RuntimeError:
            print(f"request {n} refused")

    def handle(self):
        self.stopping.wait()
        with self.lock:
            self.finished += 1

    def close(self):
        self.pool.shutdown(wait=False)

    def join(self):
        self.pool.shutdown()


def main():
    server = Server()
    signal(SIGTERM, lambda *_: server.stopping.set())

    for n in range(1, 4):
        server.submit(n)

    raise_signal(SIGTERM)
    server.stopping.wait()
    server.close()
    print("shutting down")
    server.submit(4)
    server.join()
    print(f"{server.finished} requests finished")


if __name__ == "__main__":
    main()

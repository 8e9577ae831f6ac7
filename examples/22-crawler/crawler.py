"""The pool never has more threads than its limit, and its
`map` returns the pages in order. The thread that holds
the limiter's lock sleeps until the next request may be
sent."""

from concurrent.futures import ThreadPoolExecutor
from random import random
from threading import Lock
from time import monotonic, sleep

urls = [f"/pages/{n}" for n in range(1, 201)]
store = []


class Limiter:
    def __init__(self):
        self.lock = Lock()
        self.next = monotonic()

    def wait(self):
        with self.lock:
            sleep(max(0, self.next - monotonic()))
            self.next = monotonic() + 0.001


limiter = Limiter()


def crawl(url):
    for attempt in range(1, 6):
        limiter.wait()
        try:
            return get(url)
        except ConnectionError:
            if attempt == 5:
                raise
            sleep(random() * 0.01 * 2**attempt)


def main():
    with ThreadPoolExecutor(max_workers=8) as pool:
        pages = []
        for page in pool.map(crawl, urls):
            pages.append(page)
            if len(pages) < 40 and len(store) + len(pages) < len(urls):
                continue
            store.extend(pages)
            print(f"{len(store)} of {len(urls)}, last: {pages[-1]}")
            pages = []


# The server: every seventh page fails the first time it is requested.
lock = Lock()
busy = set(urls[::7])


def get(url):
    sleep(0.002)
    with lock:
        if url in busy:
            busy.remove(url)
            raise ConnectionError(f"503 {url}")
    return f"page at {url}"


if __name__ == "__main__":
    main()

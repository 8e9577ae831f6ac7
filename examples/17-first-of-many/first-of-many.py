"""A running call cannot be cancelled from outside, so it
waits for an Event, with its delay as the timeout."""

from concurrent.futures import FIRST_COMPLETED, ThreadPoolExecutor, wait
from threading import Event

REPLICAS = {"london": 3600, "paris": 0.01, "rome": 3600}


def ask(cancelled, city, delay):
    if cancelled.wait(delay):
        # In one write: otherwise another thread's text could come before the newline.
        print("cancelled\n", end="")
    return city


def main():
    cancelled = Event()
    with ThreadPoolExecutor() as pool:
        answers = [pool.submit(ask, cancelled, city, delay) for city, delay in REPLICAS.items()]

        done, _ = wait(answers, return_when=FIRST_COMPLETED)
        print("the first answer comes from", done.pop().result())
        cancelled.set()


if __name__ == "__main__":
    main()

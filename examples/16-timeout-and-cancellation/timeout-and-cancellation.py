"""You can wait for a future with a timeout, and cancel
its call before it begins. A running call continues until
it is told to stop."""

from concurrent.futures import CancelledError, ThreadPoolExecutor, TimeoutError
from threading import Event

HOUR = 3600


def ask(answer, timeout):
    try:
        return f"the answer is {answer.result(timeout)}"
    except TimeoutError:
        return "timed out"
    except CancelledError:
        return "cancelled"


def main():
    stop = Event()
    with ThreadPoolExecutor(max_workers=1) as pool:
        quick = pool.submit(lambda: 42)
        print(ask(quick, HOUR))

        slow = pool.submit(stop.wait)
        print(ask(slow, 0.01))

        waiting = pool.submit(lambda: 44)
        waiting.cancel()
        print(ask(waiting, HOUR))

        stop.set()


if __name__ == "__main__":
    main()

"""`wait` returns as soon as one call has failed; the
event then stops the others."""

from concurrent.futures import FIRST_EXCEPTION, ThreadPoolExecutor, wait
from threading import Event


def load(cancelled, page):
    if page == "c":
        raise ValueError(f"no page {page}")
    # The other servers never answer.
    cancelled.wait()
    # In one write: otherwise another thread's text could come before the newline.
    print("cancelled\n", end="")


def load_all(pages):
    cancelled = Event()
    with ThreadPoolExecutor() as pool:
        loads = [pool.submit(load, cancelled, page) for page in pages]
        done, _ = wait(loads, return_when=FIRST_EXCEPTION)
        cancelled.set()
        for future in done:
            future.result()


def main():
    try:
        load_all(["a", "b", "c"])
    except ValueError as error:
        print("failed:", error)


if __name__ == "__main__":
    main()

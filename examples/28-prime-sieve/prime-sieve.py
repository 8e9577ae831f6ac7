"""`None` marks the end of the numbers, and each filter
passes it on."""

from queue import Queue
from threading import Thread


def generate(out):
    for n in range(2, 31):
        out.put(n)
    out.put(None)


def sift(numbers, out, prime):
    while (n := numbers.get()) is not None:
        if n % prime != 0:
            out.put(n)
    out.put(None)


def main():
    numbers = Queue(1)
    Thread(target=generate, args=[numbers]).start()
    while (prime := numbers.get()) is not None:
        print(prime)
        filtered = Queue(1)
        Thread(target=sift, args=[numbers, filtered, prime]).start()
        numbers = filtered


if __name__ == "__main__":
    main()

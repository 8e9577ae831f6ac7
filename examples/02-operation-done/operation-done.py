"""`join` waits until the thread has ended, so main
continues only after the multiplication."""

from threading import Thread


def main():
    a, b = 1, 2

    def multiply():
        nonlocal b
        b = a * b

    thread = Thread(target=multiply)
    thread.start()

    thread.join()

    a = b * b

    print(f"a = {a}, b = {b}")


if __name__ == "__main__":
    main()

"""The data race is intentional. The interpreter and the
operating system decide the outcome."""

from threading import Thread


def main():
    a, b = 1, 2

    def multiply():
        nonlocal b
        b = a * b

    Thread(target=multiply).start()

    a = b * b

    print(f"a = {a}, b = {b}")


if __name__ == "__main__":
    main()

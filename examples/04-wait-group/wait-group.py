"""Python has no WaitGroup: keep the threads in a list and
join each of them."""

from threading import Thread


def main():
    squares = [0] * 5

    def work(i):
        squares[i] = i * i

    threads = [Thread(target=work, args=[i]) for i in range(len(squares))]
    for thread in threads:
        thread.start()

    for thread in threads:
        thread.join()
    for i, square in enumerate(squares):
        print(f"{i} squared is {square}")


if __name__ == "__main__":
    main()

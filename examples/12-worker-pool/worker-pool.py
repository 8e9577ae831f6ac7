"""An executor manages the threads; `map` calls the
function with each value on one of them."""

from concurrent.futures import ThreadPoolExecutor


def work(word):
    return len(word)


def main():
    texts = ["goroutine", "channel", "select", "park", "ready"]

    with ThreadPoolExecutor(max_workers=3) as pool:
        for text, length in zip(texts, pool.map(work, texts)):
            print(f"{text} has {length} letters")


if __name__ == "__main__":
    main()

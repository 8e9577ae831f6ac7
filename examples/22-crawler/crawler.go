// Each page has a channel for its result. A channel of
// these channels keeps the pages in order, and delays
// fetching while storing is slow.
package main

import (
	"context"
	"fmt"
	"math/rand"
	"sync"
	"time"
)

const (
	total    = 200
	limit    = 8
	attempts = 5
)

type result struct {
	page string
	err  error
}

func crawl(ctx context.Context, tokens <-chan time.Time, url string) (string, error) {
	for attempt := 1; ; attempt++ {
		select {
		case <-tokens:
		case <-ctx.Done():
			return "", ctx.Err()
		}
		page, err := get(url)
		if err == nil || attempt == attempts {
			return page, err
		}
		longest := int64(10*time.Millisecond) << attempt
		time.Sleep(time.Duration(rand.Int63n(longest)))
	}
}

func crawlAll(ctx context.Context, tokens <-chan time.Time) <-chan chan result {
	// Main waits for one result, and the channel has room for the others.
	results := make(chan chan result, limit-1)
	go func() {
		defer close(results)
		for _, url := range urls {
			url, slot := url, make(chan result, 1)
			select {
			case results <- slot:
			case <-ctx.Done():
				return
			}
			go func() {
				page, err := crawl(ctx, tokens, url)
				slot <- result{page, err}
			}()
		}
	}()
	return results
}

func main() {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	limiter := time.NewTicker(time.Millisecond)
	defer limiter.Stop()
	var store, pages []string
	for slot := range crawlAll(ctx, limiter.C) {
		r := <-slot
		if r.err != nil {
			panic(r.err)
		}
		pages = append(pages, r.page)
		if len(pages) < 40 && len(store)+len(pages) < total {
			continue
		}
		store = append(store, pages...)
		fmt.Printf("%d of %d, last: %s\n", len(store), total, pages[len(pages)-1])
		pages = nil
	}
}

// The server: every seventh page fails the first time it is requested.
var (
	mu   sync.Mutex
	urls []string
	busy = map[string]bool{}
)

func init() {
	for n := range total {
		urls = append(urls, fmt.Sprintf("/pages/%d", n+1))
		busy[urls[n]] = n%7 == 0
	}
}

func get(url string) (string, error) {
	time.Sleep(2 * time.Millisecond)
	mu.Lock()
	defer mu.Unlock()
	if busy[url] {
		busy[url] = false
		return "", fmt.Errorf("503 %s", url)
	}
	return "page at " + url, nil
}

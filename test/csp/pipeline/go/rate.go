// Records decisions of golang.org/x/time/rate for rate-limiter.test.ts: random limiters with the calls made on each,
// their times in nanoseconds and their results. To record again, in a module that requires golang.org/x/time:
//
//	go run rate.go > rate.go.out
package main

import (
	"encoding/json"
	"fmt"
	"math/rand"
	"time"

	"golang.org/x/time/rate"
)

const (
	limiters = 60
	calls    = 25
)

type limiter struct {
	PerSecond float64 `json:"perSecond"`
	Burst     int     `json:"burst"`
	// Calls, each as nanoseconds since the start, name, argument and result.
	Calls [][4]any `json:"calls"`
}

func main() {
	random := rand.New(rand.NewSource(1))
	rates := []float64{0.5, 1, 3, 10, 70, 1000, 12345.678}
	start := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	fmt.Println("[")
	for i := 0; i < limiters; i++ {
		l := limiter{PerSecond: rates[random.Intn(len(rates))], Burst: 1 + random.Intn(10)}
		lim := rate.NewLimiter(rate.Limit(l.PerSecond), l.Burst)
		var reserved []*rate.Reservation
		at := time.Duration(0)
		for c := 0; c < calls; c++ {
			if random.Intn(3) > 0 {
				at += time.Duration(random.ExpFloat64() * 2 * float64(time.Second) / l.PerSecond)
			}
			t := start.Add(at)
			n := random.Intn(l.Burst + 2)
			record := func(method string, argument, result any) {
				l.Calls = append(l.Calls, [4]any{at.Nanoseconds(), method, argument, result})
			}
			switch kind := random.Intn(20); {
			case kind < 8:
				record("allow", n, lim.AllowN(t, n))
			case kind < 14:
				r := lim.ReserveN(t, n)
				if !r.OK() {
					record("reserve", n, nil)
					break
				}
				reserved = append(reserved, r)
				record("reserve", n, r.DelayFrom(t).Nanoseconds())
			case kind < 17 && len(reserved) > 0:
				last := len(reserved) - 1
				which := random.Intn(last + 1)
				reserved[which].CancelAt(t)
				reserved[which] = reserved[last]
				reserved = reserved[:last]
				record("cancel", which, lim.TokensAt(t))
			case kind == 17:
				perSecond := rates[random.Intn(len(rates))]
				lim.SetLimitAt(t, rate.Limit(perSecond))
				record("perSecond", perSecond, lim.TokensAt(t))
			case kind == 18:
				lim.SetBurstAt(t, n)
				record("burst", n, lim.TokensAt(t))
			default:
				record("tokens", 0, lim.TokensAt(t))
			}
		}
		text, err := json.Marshal(l)
		if err != nil {
			panic(err)
		}
		comma := ","
		if i == limiters-1 {
			comma = ""
		}
		fmt.Printf("%s%s\n", text, comma)
	}
	fmt.Println("]")
}

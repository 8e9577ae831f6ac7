//go:build ignore

// The load driver for examples/27-raft/raft.go: `load [COMMANDS]`.
// go.ts builds the two files as one package; README.md has the method.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math/rand"
	"os"
	"reflect"
	"sort"
	"strconv"
	"sync"
	"testing"
	"time"
)

const nodeCount, clients, singles = 3, 16, 500

func load(c *cluster, phase string, commands int) {
	var running sync.WaitGroup
	for client := 0; client < clients; client++ {
		running.Add(1)
		go func(client int) {
			defer running.Done()
			for i := client; i < commands; i += clients {
				c.update(phase + " " + strconv.Itoa(i))
			}
		}(client)
	}
	running.Wait()
}

func timeMs(work func()) float64 {
	begun := time.Now()
	work()
	return time.Since(begun).Seconds() * 1000
}

func check(logs [nodeCount][]string, expected int) {
	for _, other := range logs {
		if !reflect.DeepEqual(other, logs[0]) {
			log.Fatal("the nodes applied different commands")
		}
	}
	distinct := map[string]bool{}
	for _, command := range logs[0] {
		distinct[command] = true
	}
	delete(distinct, noOp)
	if len(distinct) != expected {
		log.Fatalf("%d commands were applied, not %d", len(distinct), expected)
	}
}

func TestMain(*testing.M) {
	rand.Seed(time.Now().UnixNano()) // before Go 1.20, every run would draw the same timeouts
	commands := 4000
	if flag.Parse(); flag.NArg() > 0 {
		if commands, _ = strconv.Atoi(flag.Arg(0)); commands < 1 {
			log.Fatalf("expected a number of commands from 1, not %s", flag.Arg(0))
		}
	}
	var applied, logs [nodeCount][]string
	var caughtUp sync.WaitGroup
	caughtUp.Add(nodeCount)
	c := newCluster(nodeCount, func(id, _ int, command string) {
		if command == "after" && logs[id] == nil {
			logs[id] = applied[id]
			caughtUp.Done()
		}
		applied[id] = append(applied[id], command)
	})
	for id := 0; id < nodeCount; id++ {
		c.start(id)
	}
	load(c, "warm", commands)
	loadMs := timeMs(func() { load(c, "load", commands) })

	latencies := make([]float64, singles)
	for i := range latencies {
		latencies[i] = timeMs(func() { c.update(fmt.Sprint("single ", i)) })
	}
	sort.Float64s(latencies)

	first := c.update("before")
	c.stop(first)
	failoverMs := timeMs(func() { c.update("after") })

	applied[first] = nil
	c.start(first)
	caughtUp.Wait()
	for id := 0; id < nodeCount; id++ {
		c.stop(id)
	}
	check(logs, 2*commands+singles+1)

	json.NewEncoder(os.Stdout).Encode(map[string]any{
		"commands":         commands,
		"commitsPerSecond": float64(commands) / loadMs * 1000,
		"latencyP50Ms":     latencies[singles/2],
		"latencyP99Ms":     latencies[singles*99/100],
		"failoverMs":       failoverMs,
	})
}

// The tasks of `kvorum bench features`, as ../src/features/kv-program.ts runs them. Objects are stored as JSON.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// FILL_ROWS and FeatureTask of ../src/features/feature-task.ts.
const fillRows = 500

type featureTask struct {
	Operation, Value, Text   string
	InFlight, Size, PageRows int
}

type featureRequest struct {
	featureTask
	DurationMs *float64
}

type row struct{ key, value string }

// A store ends the program on any error.
type store interface {
	put(rows ...row)
	get(key string) string
	list(start, end string, limit int) []row
	// Reads the key, and writes change(value) unless it was modified in between.
	checkAndSet(key string, change func(string) string) bool
	// Returns once the watch is established. The result waits for the next value.
	watch(key string) func() string
}

type order struct {
	Customer struct{ Name, Email string }
	Status   string
	Items    []struct {
		ID, Quantity int
		Sku, Title   string
		Price        float64
		InStock      bool
		Tags         []string
		Added        time.Time
	}
	History map[string]time.Time `json:",omitempty"`
}

// A step returns the number of operations that it stands for.
type step func(number int) int

func serveFeatures(s store) {
	steps := map[featureTask]step{}
	serve(func(request featureRequest) any {
		if steps[request.featureTask] == nil {
			steps[request.featureTask] = prepare(s, request.featureTask)
		}
		next := steps[request.featureTask]
		var operations atomic.Int64
		if request.DurationMs != nil {
			loop := task{InFlight: request.InFlight, DurationMs: *request.DurationMs, OperationsMin: 1}
			measureClosedLoop(loop, func(number int64) error {
				operations.Add(int64(next(int(number))))
				return nil
			})
		}
		return map[string]int64{"operations": operations.Load()}
	})
}

func prepare(s store, t featureTask) step {
	table := fmt.Sprintf("%08x", rand.Uint32())
	keyOf := func(number int) string { return fmt.Sprintf("%s/%07d", table, number) }
	encode, decode := codecOf(t.Text)
	setRows := func(first, count int) int {
		rows := make([]row, count)
		for i := range rows {
			rows[i] = row{keyOf(first + i), encode()}
		}
		s.put(rows...)
		return count
	}
	switch t.Operation {
	case "set":
		return func(number int) int { return setRows(number%t.Size, 1) }
	case "get":
		for number := range t.Size {
			setRows(number, 1)
		}
		return func(number int) int {
			decode(s.get(keyOf(number % t.Size)))
			return 1
		}
	case "list":
		for first := 0; first < t.Size; first += fillRows {
			setRows(first, min(fillRows, t.Size-first))
		}
		return func(int) int { return listAll(s, table, t, decode) }
	case "atomic":
		return func(number int) int { return setRows(number%10*t.Size, t.Size) }
	case "increment":
		return func(int) int {
			for !s.checkAndSet(table, increment) {
			}
			return 1
		}
	case "watch":
		return openWatches(s, table, t.Size)
	}
	log.Fatalf("the Go client has no operation %q", t.Operation)
	return nil
}

func codecOf(text string) (encode func() string, decode func(string)) {
	if !strings.HasPrefix(text, "{") {
		return func() string { return text }, func(found string) { expectCount(len(found), len(text)) }
	}
	var value order
	check(json.Unmarshal([]byte(text), &value))
	return func() string { return string(must(json.Marshal(value))) },
		func(found string) { check(json.Unmarshal([]byte(found), &order{})) }
}

// Like Deno's list, it ends at the first page that is not full.
func listAll(s store, table string, t featureTask, decode func(string)) int {
	count := 0
	for start := table + "/"; ; {
		rows := s.list(start, table+"0", t.PageRows)
		for _, found := range rows {
			decode(found.value)
		}
		count += len(rows)
		if len(rows) < t.PageRows {
			return expectCount(count, t.Size)
		}
		start = rows[len(rows)-1].key + "!"
	}
}

func increment(value string) string {
	count, _ := strconv.Atoi(value) // 0 for a missing key
	return strconv.Itoa(count + 1)
}

func openWatches(s store, key string, watchers int) step {
	watches := make([]func() string, watchers)
	for i := range watches {
		watches[i] = s.watch(key)
	}
	written := ""
	return func(int) int {
		written = increment(written)
		s.put(row{key, written})
		for _, next := range watches {
			for next() != written {
			}
		}
		return 1
	}
}

func expectCount(found, expected int) int {
	if found != expected {
		log.Fatalf("a read returned %d rows or bytes, expected %d", found, expected)
	}
	return found
}

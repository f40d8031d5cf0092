// The benchmark program in Go: one JSON task per line of standard input, one JSON result per line of standard output. Its arguments
// are a mode and the address of a node. `rates` runs the tasks of ../src/etcd/etcd-program.ts with etcd's own client. `etcd` and
// `kvorum` run those of features.go.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// As in ../src/store-task.ts.
const keyStride = 7919

// StoreTask of ../src/store-task.ts.
type task struct {
	Operation     string
	InFlight      int
	DurationMs    float64
	OperationsMin int64
	Keys          int64
	ValueBytes    int
}

// Rate of ../src/closed-loop.ts.
type rate struct {
	PerSecond float64 `json:"perSecond"`
	P50Ms     float64 `json:"p50Ms"`
	P99Ms     float64 `json:"p99Ms"`
}

func main() {
	mode, address := os.Args[1], os.Args[2]
	if mode == "kvorum" {
		serveFeatures(dialKvorum(address))
		return
	}
	client := must(clientv3.New(clientv3.Config{Endpoints: []string{address}}))
	if mode == "etcd" {
		serveFeatures(etcdStore{client})
		return
	}
	serve(func(t task) any { return measureClosedLoop(t, operationOf(client, t)) })
}

func serve[Task any](perform func(Task) any) {
	tasks, results := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var next Task
		err := tasks.Decode(&next)
		if err == io.EOF {
			return
		}
		check(err)
		check(results.Encode(perform(next)))
	}
}

func operationOf(client *clientv3.Client, t task) func(number int64) error {
	value := strings.Repeat("\x01", t.ValueBytes)
	var options []clientv3.OpOption
	if t.Operation == "get_eventual" {
		options = append(options, clientv3.WithSerializable())
	}
	return func(number int64) error {
		key := "bench/" + strconv.FormatInt(number*keyStride%t.Keys, 10)
		if t.Operation == "set" {
			_, err := client.Put(context.Background(), key, value)
			return err
		}
		response, err := client.Get(context.Background(), key, options...)
		if err == nil && len(response.Kvs) == 0 {
			return fmt.Errorf("etcd has no value for %s: the keys are not all set yet", key)
		}
		return err
	}
}

// Operations that are in flight at the end of the window are awaited and not counted.
func measureClosedLoop(t task, operation func(number int64) error) rate {
	end := time.Now().Add(time.Duration(t.DurationMs * float64(time.Millisecond)))
	latenciesMs := make([][]float64, t.InFlight)
	var started atomic.Int64
	var workers sync.WaitGroup
	for worker := range latenciesMs {
		workers.Add(1)
		go func() {
			defer workers.Done()
			for start := time.Now(); start.Before(end) || started.Load() < t.OperationsMin; {
				check(operation(started.Add(1) - 1))
				now := time.Now()
				if now.Before(end) {
					latenciesMs[worker] = append(latenciesMs[worker], now.Sub(start).Seconds()*1000)
				}
				start = now
			}
		}()
	}
	workers.Wait()
	all := slices.Concat(latenciesMs...)
	if len(all) == 0 {
		return rate{}
	}
	slices.Sort(all)
	return rate{PerSecond: float64(len(all)) / t.DurationMs * 1000, P50Ms: all[len(all)/2], P99Ms: all[len(all)*99/100]}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

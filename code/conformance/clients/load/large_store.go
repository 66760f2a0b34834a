// The commands that fill a store, send large requests, and time small requests beside them.
// The probe is a separate process so that decoding a large response does not delay it.

package main

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

const (
	prefix     = "big/"
	probePause = 5 * time.Millisecond
	maxStall   = 5 * time.Minute
)

type filling struct{ valueBytes, keysPerRequest, clients int }

var (
	manySmallValues = filling{len(value), 100, 8}
	largeValues     = filling{16_000, 1, 100}
)

func keyOf(n int) string { return fmt.Sprintf("%s%012d", prefix, n) }

// fill writes the keys in scattered order, which is the slower case for a sorted index.
func fill(keys int, how filling, client *clientv3.Client) result {
	order := rand.New(rand.NewPCG(1, 1)).Perm(keys)
	text := strings.Repeat("x", how.valueBytes)
	batches := make(chan []int)
	var running sync.WaitGroup
	for range how.clients {
		running.Go(func() {
			for batch := range batches {
				var puts []clientv3.Op
				for _, n := range batch {
					puts = append(puts, clientv3.OpPut(keyOf(n), text))
				}
				if len(puts) == 1 {
					must(client.Do(ctx, puts[0]))
				} else {
					must(client.Txn(ctx).Then(puts...).Commit())
				}
			}
		})
	}
	for batch := range slices.Chunk(order, how.keysPerRequest) {
		batches <- batch
	}
	close(batches)
	running.Wait()
	return result{"count": float64(keys)}
}

// isStall reports whether an error comes from a server's request timeout or from an election.
// Those errors are results of the benchmark, whose table shows them as a long wait or a new term.
func isStall(err error) bool {
	stalls := []error{
		rpctypes.ErrTimeout, rpctypes.ErrTimeoutDueToLeaderFail,
		rpctypes.ErrTimeoutDueToConnectionLost, rpctypes.ErrLeaderChanged,
	}
	return status.Code(err) == codes.DeadlineExceeded ||
		slices.ContainsFunc(stalls, func(stall error) bool { return errors.Is(err, stall) })
}

// outlastStalls repeats a request until it succeeds, and returns the whole wait.
func outlastStalls(request func() error) time.Duration {
	timer := time.AfterFunc(maxStall, func() { fail("no request succeeded for %v", maxStall) })
	defer timer.Stop()
	sent := time.Now()
	for err := request(); err != nil; err = request() {
		if !isStall(err) {
			fail("%v", err)
		}
		time.Sleep(probePause)
	}
	return time.Since(sent)
}

// deleteAll returns when the keys are gone. The delete itself may outlast the server's
// request timeout and still take effect, so a read of one key decides.
func deleteAll(client *clientv3.Client) {
	_, failure := client.Delete(ctx, prefix, clientv3.WithPrefix())
	if failure != nil && !isStall(failure) {
		fail("%v", failure)
	}
	outlastStalls(func() error {
		left, err := client.Get(ctx, keyOf(0))
		if err == nil && left.Count != 0 {
			return fmt.Errorf("the keys still exist after the delete (%v)", failure)
		}
		return err
	})
}

// large reports how many keys a range returned, so that the caller can verify the result.
func large(operation string, client *clientv3.Client) result {
	var count int64
	switch operation {
	case "range":
		count = int64(len(must(client.Get(ctx, prefix, clientv3.WithPrefix())).Kvs))
	case "backup":
		backup := must(client.SnapshotWithVersion(ctx)).Snapshot
		count = must(io.Copy(io.Discard, backup))
	case "delete":
		deleteAll(client)
	case "compact":
		count = must(client.Put(ctx, "small", value)).Header.Revision
		must(client.Compact(ctx, count, clientv3.WithCompactPhysical()))
	default:
		usage()
	}
	return result{"count": float64(count)}
}

// probe reports the longest wait of each kind of small request, in milliseconds.
func probe(url string) result {
	reader, writer := connect(url), connect(url)
	requests := map[string]func() error{
		"read":  func() error { _, err := reader.Get(ctx, "small"); return err },
		"write": func() error { _, err := writer.Put(ctx, "small", value); return err },
	}
	var stopped atomic.Bool
	var lock sync.Mutex
	var running sync.WaitGroup
	longest := result{}
	for name, request := range requests {
		running.Go(func() {
			for !stopped.Load() {
				wait := outlastStalls(request)
				lock.Lock()
				longest[name] = max(longest[name], milliseconds(wait))
				lock.Unlock()
				time.Sleep(probePause)
			}
		})
	}
	fmt.Println("ready")
	must(io.Copy(io.Discard, os.Stdin))
	stopped.Store(true)
	running.Wait()
	return longest
}

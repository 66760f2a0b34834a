package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	keySpace             = 100_000
	clientsPerConnection = 10
	// The benchmarks add this key and this user to their temporary clusters; see clusters.py.
	readKey        = "key/read"
	user, password = "ann", "ann-password"
)

type operation func(*clientv3.Client)

var operations = map[string]operation{
	"put": func(client *clientv3.Client) {
		must(client.Put(ctx, fmt.Sprintf("key/%012d", rand.IntN(keySpace)), value))
	},
	"read": func(client *clientv3.Client) {
		found := must(client.Get(ctx, readKey)).Kvs
		if len(found) != 1 || string(found[0].Value) != value {
			fail("a read did not return the value of %s", readKey)
		}
	},
	"login": func(client *clientv3.Client) { must(client.Authenticate(ctx, user, password)) },
}

// closedLoop assigns connections to the URLs in turn, so a single client uses the first URL.
// It prints "ready" between connecting and measuring. All latencies are in milliseconds.
func closedLoop(send operation, clients int, duration time.Duration, urls []string) result {
	var connections []*clientv3.Client
	for i := 0; i*clientsPerConnection < clients; i++ {
		connections = append(connections, connect(urls[i%len(urls)]))
	}
	// One timer for the whole run, because a deadline on each request would cost CPU time.
	time.AfterFunc(duration+patience, func() { fail("a request got no response in %v", patience) })
	latencies := make([][]time.Duration, clients)
	var running sync.WaitGroup
	fmt.Println("ready")
	start := time.Now()
	for i := range clients {
		running.Go(func() {
			for sent := time.Now(); sent.Sub(start) < duration; sent = time.Now() {
				send(connections[i/clientsPerConnection])
				latencies[i] = append(latencies[i], time.Since(sent))
			}
		})
	}
	running.Wait()
	seconds := time.Since(start).Seconds()
	all := slices.Concat(latencies...)
	if len(all) == 0 {
		fail("no request was sent in %v", duration)
	}
	slices.Sort(all)
	var sum time.Duration
	for _, latency := range all {
		sum += latency
	}
	count := float64(len(all))
	return result{
		"count": count, "seconds": seconds, "fastest": milliseconds(all[0]),
		"mean": milliseconds(sum) / count, "p99": milliseconds(all[(len(all)-1)*99/100]),
	}
}

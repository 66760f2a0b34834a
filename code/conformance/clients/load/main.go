// load measures any server of etcd's v3 API with etcd's own Go client, for `./book bench`.
//
//	load put|read|login CLIENTS SECONDS URL...  a closed loop; ten clients share a connection
//	load fill KEYS URL                 writes that many keys below the prefix "big/"
//	load fill-large KEYS URL           the same with values of 16 kB, each in a put of its own
//	load large OPERATION URL           range, backup, delete or compact for all those keys
//	load probe URL                     small reads and writes, until standard input closes
//	load delay MILLISECONDS FROM=TO... forwards TCP connections with a delay, until it is killed
//
// The options -ca FILE and -token TOKEN precede the command. A measurement prints one JSON object.
// A failed request ends the program with status 1; `isStall` has the only exceptions.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc/connectivity"
)

const patience = 30 * time.Second // for a connection, and for the last responses of a closed loop

var (
	ctx   = context.Background()
	value = strings.Repeat("x", 256)

	caFile = flag.String("ca", "", "certificate of the CA that signed the members' certificates")
	// The caller logs in, so that no login adds to the members' CPU time for puts and reads.
	token = flag.String("token", "", "authentication token for all requests")
)

type result map[string]float64

func fail(format string, arguments ...any) {
	fmt.Fprintf(os.Stderr, "load: "+format+"\n", arguments...)
	os.Exit(1)
}

func must[T any](v T, err error) T {
	if err != nil {
		fail("%v", err)
	}
	return v
}

func milliseconds(d time.Duration) float64 { return d.Seconds() * 1e3 }

// connect returns a client whose connection is already established. The client makes one attempt
// per request, because its retries would hide failures.
func connect(url string) *clientv3.Client {
	config := clientv3.Config{
		Endpoints: []string{url}, Token: *token, MaxUnaryRetries: 1, Logger: zap.NewNop(),
	}
	if *caFile != "" {
		config.TLS = &tls.Config{RootCAs: x509.NewCertPool()}
		if !config.TLS.RootCAs.AppendCertsFromPEM(must(os.ReadFile(*caFile))) {
			fail("%s contains no certificate", *caFile)
		}
	}
	client := must(clientv3.New(config))
	soon, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	link := client.ActiveConnection()
	link.Connect()
	for state := link.GetState(); state != connectivity.Ready; state = link.GetState() {
		if state == connectivity.TransientFailure || !link.WaitForStateChange(soon, state) {
			fail("cannot connect to %s", url)
		}
	}
	return client
}

func usage() {
	fmt.Fprintln(os.Stderr, "usage: load [-ca FILE] [-token TOKEN]",
		"put|read|login CLIENTS SECONDS URL... | fill|fill-large KEYS URL |",
		"large range|backup|delete|compact URL | probe URL | delay MILLISECONDS FROM=TO...")
	os.Exit(2)
}

func main() {
	flag.Usage = usage
	flag.Parse()
	words := flag.Args()
	count := func(at int) int {
		number, err := strconv.Atoi(words[at])
		if err != nil || number < 1 {
			fail("%s is not a positive integer", words[at])
		}
		return number
	}
	var found result
	switch {
	case len(words) >= 4 && operations[words[0]] != nil:
		duration := must(time.ParseDuration(words[2] + "s"))
		found = closedLoop(operations[words[0]], count(1), duration, words[3:])
	case len(words) == 3 && words[0] == "fill":
		found = fill(count(1), manySmallValues, connect(words[2]))
	case len(words) == 3 && words[0] == "fill-large":
		found = fill(count(1), largeValues, connect(words[2]))
	case len(words) == 3 && words[0] == "large":
		found = large(words[1], connect(words[2]))
	case len(words) == 2 && words[0] == "probe":
		found = probe(words[1])
	case len(words) >= 3 && words[0] == "delay":
		serveDelayed(time.Duration(count(1))*time.Millisecond, words[2:])
	default:
		usage()
	}
	fmt.Println(string(must(json.Marshal(found))))
}

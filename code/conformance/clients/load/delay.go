// A TCP proxy that imitates a long network link, and needs no privileges.

package main

import (
	"bytes"
	"net"
	"runtime"
	"strings"
	"time"
)

const (
	chunkBytes     = 64 << 10
	chunksInFlight = 4096 // in each direction; far more than a member sends during one delay
)

type chunk struct {
	data []byte
	due  time.Time
}

// serveDelayed listens at the first address of each pair FROM=TO, and forwards to the second.
// Every byte is delayed in each direction, so a round trip takes at least twice the delay.
func serveDelayed(delay time.Duration, pairs []string) {
	runtime.GOMAXPROCS(1) // the members need the CPU time that more threads would spend on waking
	for _, pair := range pairs {
		from, to, isPair := strings.Cut(pair, "=")
		if !isPair {
			usage()
		}
		listener := must(net.Listen("tcp", from))
		go func() {
			for {
				go join(must(listener.Accept()), to, delay)
			}
		}()
	}
	select {}
}

// join closes both connections when the data of either direction has ended and been delivered.
func join(caller net.Conn, address string, delay time.Duration) {
	defer caller.Close()
	member, err := net.Dial("tcp", address)
	if err != nil {
		return // the member has not started yet, and its peer will retry
	}
	defer member.Close()
	ended := make(chan struct{}, 2)
	go func() { forward(caller, member, delay); ended <- struct{}{} }()
	go func() { forward(member, caller, delay); ended <- struct{}{} }()
	<-ended
}

// forward keeps reading while earlier chunks wait, so the delay does not limit the bandwidth.
func forward(from, to net.Conn, delay time.Duration) {
	chunks := make(chan chunk, chunksInFlight)
	go func() {
		defer close(chunks)
		buffer := make([]byte, chunkBytes)
		for {
			size, err := from.Read(buffer)
			if err != nil {
				return
			}
			chunks <- chunk{bytes.Clone(buffer[:size]), time.Now().Add(delay)}
		}
	}()
	for next := range chunks {
		time.Sleep(time.Until(next.due))
		if _, err := to.Write(next.data); err != nil {
			from.Close() // ends the reader, and thereby this loop
		}
	}
}

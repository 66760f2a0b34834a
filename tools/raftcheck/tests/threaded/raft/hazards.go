package raft

import (
	cryptorand "crypto/rand"
	"math/rand"
	"os"
	"os/signal"
	"time"
)

var generator = rand.New(rand.NewSource(time.Now().Unix()))

func init() {
	signal.Notify(make(chan os.Signal, 1), os.Interrupt)
}

// electionTimeout uses every source of randomness, so a replay differs if one is not seeded.
func electionTimeout() time.Duration {
	if variation == "global-generator" {
		return time.Duration(300+generator.Intn(300)) * time.Millisecond
	}
	var secret [1]byte
	cryptorand.Read(secret[:])
	choice := make(chan int, 1)
	select {
	case choice <- 0:
	case choice <- 100:
	}
	sum := generator.Intn(300) + rand.Intn(300) + int(secret[0]) + <-choice + time.Now().Nanosecond()
	return time.Duration(300+sum%300) * time.Millisecond
}

// misbehave runs while the leader holds its mutex.
func (m *Member) misbehave() {
	switch variation {
	case "panic":
		m.Log[len(m.Log)].Term++
	case "busy-loop":
		for m.Role == leader {
		}
	case "busy-sending":
		for m.Role == leader {
			m.broadcast()
		}
	case "locked-sleep":
		time.Sleep(5 * time.Millisecond)
	case "locked-polling":
		for m.Role == leader {
			time.Sleep(50 * time.Millisecond)
		}
	}
}

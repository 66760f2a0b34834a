// Package raft is the fixture of test_go_lab.py. The variable VARIATION plants a mistake.
//
// It is deliberately useless as a solution to the lab. It accepts only strings as commands, and it
// has neither AppendEntries nor InstallSnapshot: its one RPC carries the sender's whole state, so
// there is no consistency check, no nextIndex and no backtracking.
package raft

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"threaded/labrpc"
)

var variation = os.Getenv("VARIATION")

const (
	follower = iota
	candidate
	leader
)

type Entry struct {
	Term int
	Text any
}

// State is what a member saves, sends and replies.
type State struct {
	Term, Vote, Base int
	Log              []Entry // Log[0] is the last entry of the snapshot, and has the index Base.
	Role, Commit     int     `json:"-"`
	Image            []byte  `json:"-"`
}

func (s *State) end() int    { return s.Base + len(s.Log) - 1 }
func (s *State) rank() []int { return []int{s.Log[len(s.Log)-1].Term, s.end()} }

type Member struct {
	State
	mutex    sync.Mutex
	changed  *sync.Cond
	id       int
	peers    map[int]*labrpc.ClientEnd // A map, so that the order of messages is random.
	disk     *Persister
	timer    *time.Timer
	supports map[int]int // The peers that have voted, or the ends of their logs.
}

func Make(ends []*labrpc.ClientEnd, id int, disk *Persister, out chan ApplyMsg) *Member {
	m := &Member{id: id, disk: disk, peers: map[int]*labrpc.ClientEnd{}}
	for peer, end := range ends {
		m.peers[peer] = end
	}
	delete(m.peers, id)
	m.State = State{Vote: -1, Log: []Entry{{}}, Image: disk.ReadSnapshot()}
	if state := disk.ReadRaftState(); state != nil && json.Unmarshal(state, &m.State) != nil {
		panic("the saved state is damaged")
	}
	m.changed = sync.NewCond(&m.mutex)
	m.timer = time.AfterFunc(electionTimeout(), m.onTimer)
	go m.deliver(out, m.Base)
	return m
}

// update locks the member. Its result saves the state and unlocks.
func (m *Member) update() func() {
	m.mutex.Lock()
	return func() {
		state, _ := json.Marshal(m.State)
		if variation == "two-saves" {
			m.disk.Save(state, m.disk.ReadSnapshot())
		}
		if variation != "no-saves" {
			m.disk.Save(state, m.Image)
		}
		m.changed.Signal()
		m.mutex.Unlock()
	}
}

func (m *Member) GetState() (int, bool) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return m.Term, m.Role == leader
}

func (m *Member) Start(text any) (int, int, bool) {
	defer m.update()()
	if m.Role == leader {
		m.misbehave()
		m.Log = append(slices.Clip(m.Log), Entry{m.Term, text.(string)})
		m.broadcast()
	}
	return m.end(), m.Term, m.Role == leader
}

func (m *Member) Snapshot(index int, image []byte) {
	defer m.update()()
	m.compact(index, image)
}

func (s *State) compact(index int, image []byte) {
	if index > s.Base {
		s.Base, s.Log, s.Image = index, s.Log[index-s.Base:], image
	}
}

func (m *Member) onTimer() {
	defer m.update()()
	if m.Role != leader {
		m.Term, m.Vote, m.Role, m.supports = m.Term+1, m.id, candidate, map[int]int{}
		fmt.Println("campaigning in term", m.Term)
	}
	m.broadcast()
}

func (m *Member) broadcast() {
	if m.Role == leader {
		m.timer.Reset(100 * time.Millisecond)
	} else {
		m.timer.Reset(electionTimeout())
	}
	sent := m.State
	for peer, end := range m.peers {
		go func() {
			var reply State
			if end.Call("Member.Exchange", &sent, &reply) {
				m.onReply(peer, sent, reply)
			}
		}()
	}
}

func (m *Member) observe(term int) {
	if term > m.Term {
		m.Term, m.Vote, m.Role = term, -1, follower
	}
}

func (m *Member) Exchange(theirs, reply *State) {
	defer m.update()()
	m.observe(theirs.Term)
	*reply = State{Term: m.Term, Vote: -1}
	isBehind := slices.Compare(theirs.rank(), m.rank()) < 0
	switch {
	case theirs.Term < m.Term:
		return
	case theirs.Role == leader:
		if !isBehind || variation == "late-message" {
			theirs.compact(m.Base, m.Image)
			m.Base, m.Log, m.Image = theirs.Base, theirs.Log, theirs.Image
		}
		m.Role, m.Commit = follower, max(m.Commit, theirs.Commit)
	case m.Vote >= 0 || isBehind:
		return
	default:
		m.Vote = theirs.Vote
	}
	reply.Vote = theirs.Vote
	m.timer.Reset(electionTimeout())
}

func (m *Member) onReply(peer int, sent, reply State) {
	defer m.update()()
	m.observe(reply.Term)
	if sent.Term != m.Term || sent.Role != m.Role || reply.Vote != m.id {
		return
	}
	m.supports[peer] = max(m.supports[peer], sent.end())
	count := 0
	for _, end := range m.supports {
		if end >= sent.end() {
			count++
		}
	}
	if 2*count < len(m.peers) {
		return
	}
	if m.Role == leader {
		m.Commit = max(m.Commit, sent.end())
		return
	}
	// With this no-op, which the lab's tests reject, a leader's log always ends in its own term.
	m.Role, m.supports, m.Log = leader, map[int]int{}, append(slices.Clip(m.Log), Entry{Term: m.Term})
	m.broadcast()
}

func (m *Member) deliver(out chan ApplyMsg, last int) {
	m.mutex.Lock()
	for {
		for last >= m.Commit {
			m.changed.Wait()
		}
		last = max(last+1, m.Base)
		next := ApplyMsg{CommandValid: true, CommandIndex: last, Command: m.Log[last-m.Base].Text}
		if last == m.Base {
			next = ApplyMsg{SnapshotValid: true, SnapshotIndex: last, Snapshot: m.Image}
		}
		if variation == "locked-send" {
			out <- next
			continue
		}
		m.mutex.Unlock()
		out <- next
		m.mutex.Lock()
	}
}

// etcd-io/raft as a node for raftcheck, which must never report a violation for it.
//
//	raftcheck TIMEOUT_MS [prevote] [forwarding] [read-index] [exactly-once] [snapshots]
//
// tools/raftcheck/adapters/rawnode_main.cpp does the same for the book's RawNode.
package main

import (
	"bufio"
	"crypto/rand"
	"encoding/json"
	"io"
	"log"
	"math"
	seeded "math/rand"
	"os"
	"slices"
	"strconv"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

const (
	electionTicks      = 5
	entriesPerSnapshot = 20
)

type object = map[string]any

type request struct {
	Type  string `json:"type"`
	ID    int    `json:"msg_id"`
	Key   int    `json:"key"`
	Value int    `json:"value,omitempty"`
	From  int    `json:"from,omitempty"`
	To    int    `json:"to,omitempty"`
}

type input struct {
	Src  string
	Now  int
	Body struct {
		request
		Name    string   `json:"node_id"`
		Names   []string `json:"node_ids"`
		Seed    int64
		Records struct{ Raft *record }
		Message []byte
	}
}

// The hard state, the snapshot and the log are stored as one record.
type record struct {
	Hard, Snapshot []byte
	Log            [][]byte
}

// A command is a request in the log. Only the node Via replies.
type command struct {
	Via, Client string
	Request     request
}

type reply struct {
	Type  string `json:"type"`
	ID    int    `json:"in_reply_to"`
	Value int    `json:"value"`
	Code  int    `json:"code,omitempty"`
}

type machine struct {
	Values  map[int]int
	Replies map[string]reply // each client's latest
}

type adapter struct {
	*raft.MemoryStorage
	node     *raft.RawNode
	name     string
	names    []string
	members  *pb.ConfState
	tickedAt int
	applied  uint64
	machine  machine
	reads    []raft.ReadState // confirmed, and waiting for their index to be applied
}

var (
	out     = bufio.NewWriter(os.Stdout)
	encoder = json.NewEncoder(out)
	tickMs  = must(strconv.Atoi(os.Args[1])) / electionTicks
)

func has(word string) bool { return slices.Contains(os.Args[2:], word) }

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func decode[M proto.Message](bytes []byte, message M) M {
	check(proto.Unmarshal(bytes, message))
	return message
}

func (m machine) execute(r request) reply {
	value, exists := m.Values[r.Key]
	switch {
	case r.Type == "write":
		m.Values[r.Key] = r.Value
	case !exists:
		return reply{Type: "error", ID: r.ID, Code: 20}
	case r.Type == "cas" && value != r.From:
		return reply{Type: "error", ID: r.ID, Code: 22}
	case r.Type == "cas":
		m.Values[r.Key] = r.To
	}
	return reply{Type: r.Type + "_ok", ID: r.ID, Value: value}
}

func start(in input) *adapter {
	// The library draws its election timeouts from crypto/rand.
	rand.Reader = seeded.New(seeded.NewSource(in.Body.Seed))
	a := &adapter{MemoryStorage: raft.NewMemoryStorage(), name: in.Body.Name, names: in.Body.Names,
		members: &pb.ConfState{}, tickedAt: in.Now,
		machine: machine{map[int]int{}, map[string]reply{}}}
	for i := range a.names {
		a.members.Voters = append(a.members.Voters, uint64(i+1))
	}
	if saved := in.Body.Records.Raft; saved != nil {
		a.restore(decode(saved.Snapshot, &pb.Snapshot{}))
		for _, entry := range saved.Log {
			check(a.Append([]*pb.Entry{decode(entry, &pb.Entry{})}))
		}
		check(a.SetHardState(decode(saved.Hard, &pb.HardState{})))
	}
	a.node = must(raft.NewRawNode(&raft.Config{
		ID: uint64(slices.Index(a.names, a.name) + 1), ElectionTick: electionTicks, HeartbeatTick: 1,
		Storage: a, Applied: a.applied, MaxSizePerMsg: 256, MaxInflightMsgs: 16,
		PreVote: has("prevote"), CheckQuorum: has("prevote"), DisableProposalForwarding: !has("forwarding"),
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}))
	features := slices.DeleteFunc([]string{"exactly-once", "snapshots"}, func(f string) bool { return !has(f) })
	a.send("tester", object{"type": "init_ok", "in_reply_to": in.Body.ID,
		"features": append(features, "persistence", "reset")})
	return a
}

// InitialState supplies the members, so that the log needs no entries for them.
func (a *adapter) InitialState() (*pb.HardState, *pb.ConfState, error) {
	hard, _, err := a.MemoryStorage.InitialState()
	return hard, pb.EnsureConfState(a.members), err
}

func (a *adapter) send(destination string, body any) {
	check(encoder.Encode(object{"src": a.name, "dest": destination, "body": body}))
}

func (a *adapter) step(in input) {
	// Ticking stops at the first effect, so that a jump of the clock starts at most one election.
	ticks := (in.Now - a.tickedAt) / tickMs
	a.tickedAt += ticks * tickMs
	for ; ticks > 0 && !a.node.HasReady(); ticks-- {
		a.node.Tick()
	}
	if in.Body.Type == "raft" {
		_ = a.node.Step(decode(in.Body.Message, &pb.Message{})) // a rejected message counts as lost
	} else if in.Src[0] == 'c' {
		data := must(json.Marshal(command{a.name, in.Src, in.Body.request}))
		if in.Body.Type == "read" && has("read-index") {
			a.node.ReadIndex(data)
		} else if a.node.Propose(data) != nil {
			a.send(in.Src, reply{Type: "error", ID: in.Body.ID, Code: 11})
		}
	}
	for a.node.HasReady() {
		a.process(a.node.Ready())
	}
	status := a.node.BasicStatus()
	done := object{"type": "done", "wake": a.tickedAt + tickMs}
	if in.Body.Type == "raft" && status.RaftState != raft.StateLeader {
		done["wake"] = a.tickedAt + electionTicks*tickMs // it cannot time out sooner
	}
	roles := []string{"follower", "candidate", "leader", "follower"}
	terms := []uint64{}
	for _, entry := range a.entries() {
		terms = append(terms, entry.GetTerm())
	}
	done["state"] = object{"role": roles[status.RaftState], "term": status.GetTerm(),
		"commit": status.GetCommit(), "compacted": must(a.FirstIndex()) - 1, "log": terms}
	a.send("tester", done)
}

func (a *adapter) process(ready raft.Ready) {
	a.restore(ready.Snapshot)
	check(a.Append(ready.Entries))
	if !raft.IsEmptyHardState(ready.HardState) {
		check(a.SetHardState(ready.HardState))
	}
	if ready.MustSync || !raft.IsEmptySnap(ready.Snapshot) {
		a.save()
	}
	for _, message := range ready.Messages {
		a.send(a.names[message.GetTo()-1], object{"type": "raft", "message": must(proto.Marshal(message))})
	}
	for _, entry := range ready.CommittedEntries {
		a.applied = entry.GetIndex()
		a.apply(entry.GetData())
	}
	a.reads = append(a.reads, ready.ReadStates...)
	for ; len(a.reads) > 0 && a.reads[0].Index <= a.applied; a.reads = a.reads[1:] {
		var read command
		check(json.Unmarshal(a.reads[0].RequestCtx, &read))
		a.send(read.Client, a.machine.execute(read.Request))
	}
	a.node.Advance(ready)
	for _, message := range ready.Messages {
		if message.GetType() == pb.MsgSnap {
			a.node.ReportSnapshot(message.GetTo(), raft.SnapshotFinish)
		}
	}
	if has("snapshots") && a.applied >= must(a.FirstIndex())+entriesPerSnapshot {
		must(a.CreateSnapshot(a.applied, a.members, must(json.Marshal(a.machine))))
		check(a.Compact(a.applied))
		a.save()
	}
}

func (a *adapter) apply(data []byte) {
	if len(data) == 0 {
		return
	}
	var c command
	check(json.Unmarshal(data, &c))
	result := a.machine.Replies[c.Client]
	if result.ID < c.Request.ID {
		result = a.machine.execute(c.Request)
	}
	if has("exactly-once") {
		a.machine.Replies[c.Client] = result
	}
	if c.Via == a.name && result.ID == c.Request.ID {
		a.send(c.Client, result)
	}
}

func (a *adapter) restore(snapshot *pb.Snapshot) {
	if raft.IsEmptySnap(snapshot) {
		return
	}
	check(a.ApplySnapshot(snapshot))
	a.machine = machine{}
	check(json.Unmarshal(snapshot.GetData(), &a.machine))
	a.applied = snapshot.GetMetadata().GetIndex()
}

func (a *adapter) entries() []*pb.Entry {
	first, last := must(a.FirstIndex()), must(a.LastIndex())
	if last < first {
		return nil
	}
	return must(a.Entries(first, last+1, math.MaxUint64))
}

func (a *adapter) save() {
	hard, _, err := a.InitialState()
	check(err)
	saved := record{Hard: must(proto.Marshal(hard)), Snapshot: must(proto.Marshal(must(a.Snapshot())))}
	for _, entry := range a.entries() {
		saved.Log = append(saved.Log, must(proto.Marshal(entry)))
	}
	a.send("tester", object{"type": "store", "key": "raft", "value": saved})
	a.send("tester", object{"type": "sync"})
}

func main() {
	var node *adapter
	for decoder := json.NewDecoder(os.Stdin); ; {
		var in input
		err := decoder.Decode(&in)
		if err == io.EOF {
			return
		}
		check(err)
		if in.Body.Type == "init" {
			node = start(in)
		}
		node.step(in)
		check(out.Flush())
	}
}

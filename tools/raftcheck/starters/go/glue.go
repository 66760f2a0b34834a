// This file connects the node in node.go to raftcheck. You do not need to change it.
//
// raftcheck writes one line of JSON to standard input. The glue calls one method of the node,
// writes the node's messages and a final "done" to standard output, and waits for the next line.
package main

import (
	"bufio"
	"encoding/json"
	"io"
	"math/rand"
	"os"
	"sort"
	"strings"
)

// Request is a client's request. It can be part of a message or a record.
type Request struct {
	Client string `json:"client"`
	MsgID  int    `json:"msg_id"`
	Type   string `json:"type"` // "read", "write" or "cas"
	Key    int    `json:"key"`
	Value  int    `json:"value,omitempty"` // for "write"
	From   int    `json:"from,omitempty"`  // for "cas"
	To     int    `json:"to,omitempty"`    // for "cas"
}

// Reply is the answer to a Request.
type Reply struct {
	Type  string // "read_ok", "write_ok", "cas_ok" or "error"
	Value int    // for "read_ok"
	Code  int    // for "error"
}

// Report is the state that raftcheck checks and draws.
type Report struct {
	Role   string `json:"role"` // "follower", "candidate" or "leader"
	Term   int    `json:"term"`
	Log    []int  `json:"log"`    // the term of each entry
	Commit int    `json:"commit"` // the number of committed entries

	// Compacted is the number of entries before Log that a snapshot replaces.
	Compacted int `json:"compacted,omitempty"`
}

// Host is a node's network, clock, disk and source of random numbers.
type Host struct {
	ID    string   // this node's name
	Peers []string // the names of the other nodes
	Now   int      // virtual time in milliseconds

	records   map[string]json.RawMessage
	random    *rand.Rand
	deadlines map[string]int
	output    *json.Encoder
}

// Send sends a message, which needs a Type. It may be lost, delayed or reordered.
func (h *Host) Send(peer string, message Message) { h.write(peer, message) }

// Reply answers a client's request.
func (h *Host) Reply(request Request, reply Reply) {
	body := object{"type": reply.Type, "in_reply_to": request.MsgID}
	switch reply.Type {
	case "read_ok":
		body["value"] = reply.Value
	case "error":
		body["code"] = reply.Code
	}
	h.write(request.Client, body)
}

// Store writes a record, or deletes it if the value is nil. A crash loses it until Sync.
// Only the fields of a struct whose names start with a capital letter are stored.
func (h *Host) Store(key string, value any) {
	h.write("tester", object{"type": "store", "key": key, "value": value})
}

// Sync makes all earlier stores durable.
func (h *Host) Sync() { h.write("tester", object{"type": "sync"}) }

// Load reads the record that was durable when this node started into the variable that target
// points to. If there is no such record, Load returns false and leaves the variable alone.
func (h *Host) Load(key string, target any) bool {
	record, found := h.records[key]
	if found {
		must(json.Unmarshal(record, target))
	}
	return found
}

// SetTimer requests one call of OnTimer(name), and replaces an earlier timer of that name.
func (h *Host) SetTimer(name string, delayMs int) { h.deadlines[name] = h.Now + delayMs }

// CancelTimer cancels the timer of that name, if there is one.
func (h *Host) CancelTimer(name string) { delete(h.deadlines, name) }

// Random returns a seeded random number from low to high, both included.
func (h *Host) Random(low, high int) int { return low + h.random.Intn(high-low+1) }

type object = map[string]any

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func (h *Host) write(dest string, body any) {
	must(h.output.Encode(struct {
		Src  string `json:"src"`
		Dest string `json:"dest"`
		Body any    `json:"body"`
	}{h.ID, dest, body}))
}

// timers returns the names of the timers, the earliest first.
func (h *Host) timers() []string {
	var names []string
	for name := range h.deadlines {
		names = append(names, name)
	}
	sort.Strings(names)
	sort.SliceStable(names, func(a, b int) bool {
		return h.deadlines[names[a]] < h.deadlines[names[b]]
	})
	return names
}

func (h *Host) expireTimers(node *Node) {
	for _, name := range h.timers() {
		// An earlier call of OnTimer may have replaced or cancelled this timer.
		if deadline, set := h.deadlines[name]; set && deadline <= h.Now {
			delete(h.deadlines, name)
			node.OnTimer(name)
		}
	}
}

// control is the body of a message from the tester: "init" or "tick".
type control struct {
	Type    string
	MsgID   int      `json:"msg_id"`
	NodeID  string   `json:"node_id"`
	NodeIDs []string `json:"node_ids"`
	Seed    int64
	Records map[string]json.RawMessage
}

func newHost(start control, now int, output io.Writer) *Host {
	host := &Host{
		ID:        start.NodeID,
		Now:       now,
		records:   start.Records,
		random:    rand.New(rand.NewSource(start.Seed)),
		deadlines: map[string]int{},
		output:    json.NewEncoder(output),
	}
	for _, name := range start.NodeIDs {
		if name != host.ID {
			host.Peers = append(host.Peers, name)
		}
	}
	features := append(Features, "reset")
	host.write("tester", object{"type": "init_ok", "in_reply_to": start.MsgID, "features": features})
	return host
}

// main runs the node until the input ends. Each "init" creates a new node, as after a restart.
func main() {
	input, output := json.NewDecoder(os.Stdin), bufio.NewWriter(os.Stdout)
	os.Stdout = os.Stderr // fmt.Println must not disturb the protocol
	host, node := new(Host), new(Node)
	for {
		var envelope struct {
			Src  string
			Now  int
			Body json.RawMessage
		}
		err := input.Decode(&envelope)
		if err == io.EOF {
			return
		}
		must(err)
		host.Now = envelope.Now
		switch {
		case envelope.Src == "tester":
			var body control
			must(json.Unmarshal(envelope.Body, &body))
			if body.Type == "init" {
				host = newHost(body, envelope.Now, output)
				node = NewNode(host)
			} else {
				host.expireTimers(node)
			}
		case strings.HasPrefix(envelope.Src, "c"):
			request := Request{Client: envelope.Src}
			must(json.Unmarshal(envelope.Body, &request))
			node.OnRequest(request)
		default:
			var message Message
			must(json.Unmarshal(envelope.Body, &message))
			node.OnMessage(envelope.Src, message)
		}
		done := object{"type": "done", "wake": nil, "state": node.Report()}
		if timers := host.timers(); len(timers) > 0 {
			done["wake"] = host.deadlines[timers[0]]
		}
		host.write("tester", done)
		must(output.Flush())
	}
}

// Your Raft node. README.md says how to test it, and glue.go lists what the Host can do.
package main

// Features gets "persistence", "exactly-once" and "snapshots" when your node supports them.
var Features = []string{}

// Message is any message between nodes. Add the fields that you need. Only the fields whose
// names start with a capital letter are sent or stored, in nested structs too.
type Message struct {
	Type string `json:"type"`
}

// Node holds all state: a restart creates a new Node, but keeps global variables.
// Go iterates over a map in random order, so never let that order affect what you send.
type Node struct {
	host *Host
}

// NewNode is called at every start.
func NewNode(host *Host) *Node {
	return &Node{host: host}
}

// OnRequest handles a client's request. Its Type determines the fields and the reply:
//
//	read   Key            Reply{Type: "read_ok", Value: ...}
//	write  Key, Value     Reply{Type: "write_ok"}
//	cas    Key, From, To  Reply{Type: "cas_ok"}
//
// The other reply is an error, with the code 20 if the key does not exist, 22 if the key does
// not hold From, or 11 if this node is not the leader.
func (n *Node) OnRequest(request Request) {
	n.host.Reply(request, Reply{Type: "error", Code: 11})
}

// OnMessage handles a message that a peer sent with host.Send.
func (n *Node) OnMessage(sender string, message Message) {
}

// OnTimer handles the expiry of a timer that was set with host.SetTimer.
func (n *Node) OnTimer(name string) {
}

// Report returns the state for raftcheck to check and draw. Once you have elections, return a
// &Report{...}.
func (n *Node) Report() *Report {
	return nil
}

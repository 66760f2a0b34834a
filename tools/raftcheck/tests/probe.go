// Uses every operation of the glue, and must write the same outputs as probe.py.
package main

import "fmt"

var Features = []string{"persistence"}

type Message struct {
	Type string `json:"type"`
}

type Node struct {
	host   *Host
	starts int
}

func NewNode(host *Host) *Node {
	node := &Node{host: host}
	host.Load("starts", &node.starts)
	node.starts++
	host.Store("starts", node.starts)
	host.Store("obsolete", nil)
	host.Sync()
	host.SetTimer("c", 5)
	host.SetTimer("b", 10)
	host.SetTimer("a", 10)
	return node
}

func (n *Node) OnRequest(request Request) {
	n.host.Reply(request, Reply{Type: "read_ok", Value: request.From - request.To})
}

func (n *Node) OnMessage(sender string, message Message) {
	n.host.CancelTimer("a")
	n.host.Send(sender, message)
}

func (n *Node) OnTimer(name string) {
	fmt.Println("timer", name)
	n.host.Send(n.host.Peers[0], Message{Type: name})
	n.host.CancelTimer("b")
	if name == "a" {
		n.host.SetTimer("a", n.host.Random(30, 30))
	}
}

func (n *Node) Report() *Report {
	return &Report{Role: n.host.ID, Term: n.host.Now, Log: []int{n.starts}}
}

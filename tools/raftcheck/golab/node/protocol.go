// The lines that the node exchanges with raftcheck. Stories omit fields whose names start with _.

package node

import (
	"bufio"
	"encoding/base64"
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
)

type input struct {
	Src  string
	Now  int64
	Body body
}

type body struct {
	Type string

	NodeID          string
	NodeIDs         []string
	Seed            uint64
	State, Snapshot []byte // The durable records.

	MsgID, Key, Value, From, To int64

	Call    string // The ID of this RPC request.
	Answers string // The ID of the request that this reply belongs to.
	Data    []byte
}

var (
	inputs  = bufio.NewReader(os.Stdin)
	outputs *os.File
	unsent  []byte
	traffic int // The bytes read and written since the last garbage collection.
)

// reserveOutput redirects whatever the learner prints to standard error.
func reserveOutput() {
	descriptor, err := syscall.Dup(syscall.Stdout)
	if err == nil {
		err = syscall.Dup3(syscall.Stderr, syscall.Stdout, 0)
	}
	if err != nil {
		panic(err)
	}
	outputs = os.NewFile(uintptr(descriptor), "raftcheck")
}

// readInput returns the next input, or exits if there is none.
func readInput() (next input) {
	line, err := inputs.ReadString('\n')
	if err != nil {
		os.Exit(0)
	}
	traffic += len(line)
	next.Src, next.Now = fields(line).text("src"), fields(line).number("now")
	rest, b := fields(line).after("body"), &next.Body
	b.Type = rest.text("type")
	switch {
	case strings.HasPrefix(next.Src, "n"):
		b.Call, b.Answers, b.Data = rest.text("_call"), rest.text("_answers"), rest.data("_value")
	case strings.HasPrefix(next.Src, "c"):
		b.MsgID, b.Key, b.Value = rest.number("msg_id"), rest.number("key"), rest.number("value")
		b.From, b.To = rest.number("from"), rest.number("to")
	case b.Type == "init":
		names, _, _ := strings.Cut(string(rest.after("node_ids")), "]")
		b.NodeIDs = strings.Split(strings.Trim(names, `["`), `","`)
		b.NodeID, b.Seed = rest.text("node_id"), uint64(rest.number("seed"))
		b.State, b.Snapshot = rest.after("state").data("_data"), rest.after("snapshot").data("_data")
	}
	return next
}

// fields is a part of an input. A search for names is much faster than encoding/json, and is
// enough: raftcheck writes compact JSON, these values need no escapes, and the names of the
// learner's fields start with capitals. An absent field has the zero value.
type fields string

func (f fields) after(name string) fields {
	_, rest, _ := strings.Cut(string(f), `"`+name+`":`)
	return fields(rest)
}

func (f fields) text(name string) string {
	value := strings.TrimPrefix(string(f.after(name)), `"`)
	return value[:max(strings.IndexAny(value, `",}`), 0)]
}

func (f fields) number(name string) int64 {
	value, _ := strconv.ParseInt(f.text(name), 10, 64)
	return value
}

func (f fields) data(name string) []byte {
	value, _ := base64.StdEncoding.DecodeString(f.text(name))
	if len(value) == 0 {
		return nil // a Raft may compare what it reads from a new Persister with nil
	}
	return value
}

// send queues a message. The format gives the fields of its body.
func send(dest, format string, arguments ...any) {
	unsent = append(unsent, `{"src":"`+setup.NodeID+`","dest":"`+dest+`","body":{`...)
	unsent = append(fmt.Appendf(unsent, format, arguments...), "}}\n"...)
}

func flush() {
	outputs.Write(unsent) // if raftcheck has ended, the next read exits
	traffic += len(unsent)
	unsent = unsent[:0]
}

// fail ends the node with a failure that raftcheck shrinks. The text follows the node's name.
func fail(format string, arguments ...any) { exitWith("fail", format, arguments) }

// crash is like fail, for a panic.
func crash(format string, arguments ...any) { exitWith("crash", format, arguments) }

// abandon is like fail, for a failure that is too slow to shrink.
func abandon(format string, arguments ...any) { exitWith("abandon", format, arguments) }

// unsupported ends the test without a story, because the Raft may be correct.
func unsupported(design, remedy string) {
	exitWith("unsupported", "%s, a design that --go-lab does not support; %s", []any{design, remedy})
}

// driver/go_lab.cpp reads this line, which is not part of the protocol.
func exitWith(verb, format string, arguments []any) {
	fmt.Fprintln(outputs, verb, strings.ReplaceAll(fmt.Sprintf(format, arguments...), "\n", " "))
	os.Exit(2)
}

// The key-value store, its commands and its snapshots.

package node

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
	"strings"
)

// A command is a client's request. The Raft gets it as a string, such as "c2#1 write 3 7" or
// "c2#2 cas 3 7 8", which is readable in stories and in the learner's own output.
type command struct {
	client    string
	msgID     int
	operation string
}

func commandText(client string, request body) string {
	text := fmt.Sprintf("%s#%d %s %d", client, request.MsgID, request.Type, request.Key)
	switch request.Type {
	case "write":
		return fmt.Sprint(text, " ", request.Value)
	case "cas":
		return fmt.Sprint(text, " ", request.From, request.To)
	}
	return text
}

// parseCommand returns false for anything that the Raft has added, such as a no-op.
func parseCommand(value reflect.Value) (command, bool) {
	if value = indirect(value); value.Kind() != reflect.String {
		return command{}, false
	}
	name, operation, _ := strings.Cut(value.String(), " ")
	client, number, _ := strings.Cut(name, "#")
	msgID, err := strconv.Atoi(number)
	return command{client, msgID, operation}, err == nil && operation != ""
}

// Every snapshot starts with these bytes. Their number is a multiple of three, so they also
// determine the start of the snapshot in base64.
const snapshotStart = `{"snapshot_at":`

type store struct {
	Index    int `json:"snapshot_at"` // The index of the last applied entry.
	Commands int // How many of the applied entries were commands.
	Values   map[string]string
	LastIDs  map[string]int // The highest applied msg_id of each client.
}

func newStore() store {
	return store{Values: map[string]string{}, LastIDs: map[string]int{}}
}

func decodeStore(snapshot []byte) (store, error) {
	decoded := newStore()
	err := json.Unmarshal(snapshot, &decoded)
	return decoded, err
}

// findStore returns the first snapshot in these records, or an empty store. A Raft may save the
// snapshot inside a value of its own, where gob keeps the bytes and JSON writes them in base64.
func findStore(records ...[]byte) store {
	for _, record := range records {
		if at := bytes.Index(record, []byte(base64.StdEncoding.EncodeToString([]byte(snapshotStart)))); at >= 0 {
			text, _, _ := bytes.Cut(record[at:], []byte(`"`))
			record, _ = base64.StdEncoding.DecodeString(string(text))
		}
		if at := bytes.Index(record, []byte(snapshotStart)); at >= 0 {
			if found := newStore(); json.NewDecoder(bytes.NewReader(record[at:])).Decode(&found) == nil {
				return found
			}
		}
	}
	return newStore()
}

func (s *store) encode() []byte {
	snapshot, _ := json.Marshal(s)
	return snapshot
}

func (s *store) hasApplied(c command) bool {
	return c.msgID <= s.LastIDs[c.client]
}

// apply returns the fields of the reply.
func (s *store) apply(c command) string {
	s.Commands++
	s.LastIDs[c.client] = max(s.LastIDs[c.client], c.msgID)
	words := strings.Fields(c.operation)
	verb, key := words[0], words[1]
	value, exists := s.Values[key]
	switch {
	case verb != "write" && !exists:
		return `"type":"error","code":20`
	case verb == "read":
		return `"type":"read_ok","value":` + value
	case verb == "cas" && value != words[2]:
		return `"type":"error","code":22`
	}
	s.Values[key] = words[len(words)-1]
	return `"type":"` + verb + `_ok"`
}

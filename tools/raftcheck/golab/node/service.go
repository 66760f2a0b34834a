// The service above the Raft: it proposes the clients' requests, reads applyCh and takes snapshots.
// It demands no more of applyCh than the lab's own tests do.

package node

import "reflect"

const entriesPerSnapshot = 5

type compactor interface {
	Snapshot(index int, snapshot []byte)
}

// Until 2022, the service asked the Raft before it installed a snapshot.
type conditionalInstaller interface {
	CondInstallSnapshot(term, index int, snapshot []byte) bool
}

var (
	installer     conditionalInstaller // It is nil in later years.
	applied       = newStore()
	snapshotIndex int                  // The index of the last snapshot taken or installed.
	proposed      = map[command]bool{} // The requests that this node has yet to answer.
)

func propose(client string, request body) {
	defer watch("Start")()
	text := commandText(client, request)
	parsed, _ := parseCommand(reflect.ValueOf(text))
	proposed[parsed] = true
	if _, _, isLeader := raft.Start(text); !isLeader {
		answer(parsed, `"type":"error","code":11`)
	}
}

func answer(request command, fields string) {
	if proposed[request] {
		delete(proposed, request)
		send(request.client, `%s,"in_reply_to":%d`, fields, request.msgID)
	}
}

func applyAll(applyCh reflect.Value) {
	for message := range applyCh.Seq() {
		field := message.FieldByName
		if compacts && field("SnapshotValid").Bool() {
			applySnapshot(integer(field("SnapshotTerm")), integer(field("SnapshotIndex")), field("Snapshot").Bytes())
		} else if field("CommandValid").Bool() {
			applyEntry(integer(field("CommandIndex")), field("Command"))
		}
	}
}

func applyEntry(index int, value reflect.Value) {
	// The lab tolerates a repeated entry before its last part, and in its earlier years.
	if index <= applied.Index && (installer != nil || !compacts) {
		return
	}
	if index != applied.Index+1 {
		fail("sent entry %d on applyCh, where entry %d was due; send snapshots and all entries, even "+
			"no-ops, in order from one goroutine, and save a snapshot together with its log", index, applied.Index+1)
	}
	applied.Index = index
	if request, ok := parseCommand(value); ok {
		if applied.Commands == 0 {
			verifyLogField(request)
		}
		answer(request, applied.apply(request))
	}
	if compacts && index%entriesPerSnapshot == 0 {
		defer watch("Snapshot")()
		snapshotIndex = index
		raft.(compactor).Snapshot(index, applied.encode())
	}
}

func applySnapshot(term, index int, snapshot []byte) {
	defer watch("CondInstallSnapshot")()
	if installer == nil || installer.CondInstallSnapshot(term, index, snapshot) {
		install(snapshot, index)
	}
}

func install(snapshot []byte, index int) {
	decoded, err := decodeStore(snapshot)
	if err != nil && findStore(snapshot).Index > 0 {
		unsupported("wraps the snapshots that it sends on applyCh",
			"send exactly the bytes that Snapshot received, or use --until persistence")
	}
	if err != nil {
		fail("gave the service an empty or altered snapshot; " +
			"keep the bytes that Snapshot received in every save, and load them after a restart")
	}
	if decoded.Index != index {
		fail("sent the snapshot of index %d on applyCh with SnapshotIndex %d; "+
			"always change and save a snapshot and its index together", decoded.Index, index)
	}
	applied, snapshotIndex = decoded, index
}

func integer(value reflect.Value) int {
	if value.CanUint() {
		return int(value.Uint())
	}
	return int(value.Int())
}

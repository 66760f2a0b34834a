package raft

// The names in this file are those that `raftcheck --go-lab` looks for.

type ApplyMsg struct {
	CommandValid, SnapshotValid               bool
	CommandIndex, SnapshotIndex, SnapshotTerm int
	Command                                   any
	Snapshot                                  []byte
}

type Persister struct{ parts [2][]byte }

func (p *Persister) Save(state, image []byte) { p.parts = [2][]byte{state, image} }
func (p *Persister) ReadRaftState() []byte    { return p.parts[0] }
func (p *Persister) ReadSnapshot() []byte     { return p.parts[1] }

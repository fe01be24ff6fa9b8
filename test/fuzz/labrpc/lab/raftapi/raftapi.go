// Package raftapi stands in for the lab's package of that name.
package raftapi

type Raft interface {
	GetState() (int, bool)
	Start(command interface{}) (int, int, bool)
	Snapshot(index int, snapshot []byte)
}

type ApplyMsg struct {
	CommandValid, SnapshotValid               bool
	CommandIndex, SnapshotIndex, SnapshotTerm int
	Command                                   interface{}
	Snapshot                                  []byte
}

//go:build etcd

package main

import (
	"math"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

// The size limit with which the library reads entries to apply them. It reads entries for a message with a lower one.
const allCommitted = math.MaxUint64

// An etcdLog is a raft.Storage for one goroutine. It compacts its array in place. The library's MemoryStorage
// grows a new one after each snapshot, and the benchmark would then measure Go's garbage collector.
type etcdLog struct {
	hardState raftpb.HardState
	snapshot  raftpb.Snapshot
	// The first is the last one that was compacted.
	entries []raftpb.Entry
}

func newEtcdLog() *etcdLog {
	return &etcdLog{entries: make([]raftpb.Entry, 1)}
}

func (l *etcdLog) InitialState() (raftpb.HardState, raftpb.ConfState, error) {
	return l.hardState, l.snapshot.Metadata.ConfState, nil
}

func (l *etcdLog) base() uint64                       { return l.entries[0].Index }
func (l *etcdLog) FirstIndex() (uint64, error)        { return l.base() + 1, nil }
func (l *etcdLog) LastIndex() (uint64, error)         { return l.base() + uint64(len(l.entries)) - 1, nil }
func (l *etcdLog) Snapshot() (raftpb.Snapshot, error) { return l.snapshot, nil }

func (l *etcdLog) Term(index uint64) (uint64, error) {
	if index < l.base() {
		return 0, raft.ErrCompacted
	}
	if index-l.base() >= uint64(len(l.entries)) {
		return 0, raft.ErrUnavailable
	}
	return l.entries[index-l.base()].Term, nil
}

func (l *etcdLog) Entries(from, to, maxBytes uint64) ([]raftpb.Entry, error) {
	if from <= l.base() {
		return nil, raft.ErrCompacted
	}
	found := l.entries[from-l.base() : to-l.base() : to-l.base()]
	if maxBytes == allCommitted {
		return found, nil
	}
	bytes := uint64(0)
	for i := range found {
		if bytes += uint64(len(found[i].Data)); i > 0 && bytes > maxBytes {
			found = found[:i]
			break
		}
	}
	// A message gets a copy, since it may still be in an inbox when the array is overwritten.
	return append([]raftpb.Entry(nil), found...), nil
}

func (l *etcdLog) append(entries []raftpb.Entry) {
	if len(entries) == 0 {
		return
	}
	l.entries = append(l.entries[:entries[0].Index-l.base()], entries...)
}

func (l *etcdLog) restore(snapshot raftpb.Snapshot) {
	l.snapshot = snapshot
	l.entries = []raftpb.Entry{{Index: snapshot.Metadata.Index, Term: snapshot.Metadata.Term}}
}

// compact takes the snapshot of the state at index, and drops all but keptEntries of the entries before it.
func (l *etcdLog) compact(index uint64, members raftpb.ConfState, state []byte) {
	metadata := raftpb.SnapshotMetadata{ConfState: members, Index: index, Term: l.entries[index-l.base()].Term}
	l.snapshot = raftpb.Snapshot{Data: state, Metadata: metadata}
	kept := l.entries[index-keptEntries-l.base():]
	l.entries = append(l.entries[:0], kept...)
}

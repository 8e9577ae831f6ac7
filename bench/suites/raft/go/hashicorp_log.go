//go:build hashicorp

package main

import (
	"sync"

	"github.com/hashicorp/raft"
)

// A hashicorpLog is a raft.LogStore in an array. The library's InmemStore is a map, which hashes every index.
type hashicorpLog struct {
	mutex   sync.RWMutex
	entries []*raft.Log
	first   uint64
}

func (l *hashicorpLog) FirstIndex() (uint64, error) {
	l.mutex.RLock()
	defer l.mutex.RUnlock()
	return l.first, nil
}

func (l *hashicorpLog) LastIndex() (uint64, error) {
	l.mutex.RLock()
	defer l.mutex.RUnlock()
	if len(l.entries) == 0 {
		return 0, nil
	}
	return l.first + uint64(len(l.entries)) - 1, nil
}

func (l *hashicorpLog) GetLog(index uint64, into *raft.Log) error {
	l.mutex.RLock()
	defer l.mutex.RUnlock()
	if index < l.first || index-l.first >= uint64(len(l.entries)) {
		return raft.ErrLogNotFound
	}
	*into = *l.entries[index-l.first]
	return nil
}

func (l *hashicorpLog) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

func (l *hashicorpLog) StoreLogs(entries []*raft.Log) error {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	// After a snapshot from the leader, the log continues behind a gap.
	if len(entries) > 0 && entries[0].Index != l.first+uint64(len(l.entries)) {
		l.entries, l.first = nil, entries[0].Index
	}
	l.entries = append(l.entries, entries...)
	return nil
}

// DeleteRange removes the start of the log or its end; the library asks for nothing else.
func (l *hashicorpLog) DeleteRange(from, to uint64) error {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	switch end := l.first + uint64(len(l.entries)); {
	case from > l.first:
		l.entries = l.entries[:from-l.first]
	case to+1 >= end:
		l.entries, l.first = nil, 0
	case to >= l.first:
		l.entries = append(make([]*raft.Log, 0, cap(l.entries)), l.entries[to+1-l.first:]...)
		l.first = to + 1
	}
	return nil
}

package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// logStore may have gaps, like a store on disk. The library's store in memory loses its bounds at a gap.
type logStore struct {
	entries sync.Map
	// Whether the last change has removed the end of the log.
	isTruncated atomic.Bool
}

func (s *logStore) bounds() (first, last uint64) {
	for key := range s.entries.Range {
		index := key.(uint64)
		first, last = min(cmp.Or(first, index), index), max(last, index)
	}
	return first, last
}

func (s *logStore) FirstIndex() (uint64, error)    { first, _ := s.bounds(); return first, nil }
func (s *logStore) LastIndex() (uint64, error)     { _, last := s.bounds(); return last, nil }
func (s *logStore) StoreLog(entry *raft.Log) error { return s.StoreLogs([]*raft.Log{entry}) }

func (s *logStore) StoreLogs(entries []*raft.Log) error {
	if s.isTruncated.Swap(false) && *expose == "failed-truncation" {
		return errors.New("no space left on device")
	}
	for _, entry := range entries {
		s.entries.Store(entry.Index, *entry)
	}
	return nil
}

func (s *logStore) GetLog(index uint64, entry *raft.Log) error {
	stored, isThere := s.entries.Load(index)
	if !isThere {
		return raft.ErrLogNotFound
	}
	*entry = stored.(raft.Log)
	return nil
}

func (s *logStore) DeleteRange(first, last uint64) error {
	oldest, newest := s.bounds()
	s.isTruncated.Store(first > oldest && last >= newest)
	for index := first; index <= last; index++ {
		s.entries.Delete(index)
	}
	return nil
}

// snapshots lists the newest snapshot first, like the library's store on disk. Its store in memory
// would let a late snapshot overwrite a newer one.
type snapshots struct {
	mutex sync.Mutex
	all   []*raft.SnapshotMeta
}

type sink struct {
	raft.DiscardSnapshotSink
	id string
}

func (s *sink) ID() string { return s.id }

func (s *snapshots) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration, membersIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	id := fmt.Sprint(len(s.all))
	s.all = append(s.all, &raft.SnapshotMeta{Version: version, ID: id, Index: index, Term: term, Configuration: members, ConfigurationIndex: membersIndex})
	slices.SortFunc(s.all, func(a, b *raft.SnapshotMeta) int { return cmp.Compare(b.Index, a.Index) })
	return &sink{id: id}, nil
}

func (s *snapshots) List() ([]*raft.SnapshotMeta, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return slices.Clone(s.all), nil
}

func (s *snapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	all, _ := s.List()
	at := slices.IndexFunc(all, func(each *raft.SnapshotMeta) bool { return each.ID == id })
	return all[at], io.NopCloser(&bytes.Buffer{}), nil
}

// Stores in memory that act like those on disk. The library's InmemSnapshotStore shows a snapshot before it is
// written, and none of its stores can be copied at one instant.

package example

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"sync"

	"github.com/hashicorp/raft"
)

type disk struct {
	mutex     sync.Mutex
	logs      map[uint64]raft.Log
	values    map[string]string
	snapshots []*snapshot
}

func newDisk() *disk { return &disk{logs: map[uint64]raft.Log{}, values: map[string]string{}} }

func (d *disk) lock() (unlock func()) {
	d.mutex.Lock()
	return d.mutex.Unlock
}

func (d *disk) clone() *disk {
	defer d.lock()()
	return &disk{logs: maps.Clone(d.logs), values: maps.Clone(d.values), snapshots: slices.Clone(d.snapshots)}
}

// store is the log, the stable store and the snapshots of one incarnation.
type store struct {
	*disk
	beforeWrite func(mayFail bool) error
}

func (s store) write(mayFail bool, change func()) error {
	if err := s.beforeWrite(mayFail); err != nil {
		return err
	}
	defer s.lock()()
	change()
	return nil
}

func (s store) StoreLog(entry *raft.Log) error { return s.StoreLogs([]*raft.Log{entry}) }

func (s store) StoreLogs(entries []*raft.Log) error {
	return s.write(true, func() {
		for _, entry := range entries {
			s.logs[entry.Index] = *entry
		}
	})
}

func (s store) DeleteRange(first, last uint64) error {
	return s.write(true, func() {
		maps.DeleteFunc(s.logs, func(index uint64, _ raft.Log) bool { return first <= index && index <= last })
	})
}

func (d *disk) GetLog(index uint64, entry *raft.Log) error {
	defer d.lock()()
	stored, isThere := d.logs[index]
	if !isThere {
		return raft.ErrLogNotFound
	}
	*entry = stored
	return nil
}

func (d *disk) FirstIndex() (uint64, error) { return d.findIndex(slices.Min), nil }
func (d *disk) LastIndex() (uint64, error)  { return d.findIndex(slices.Max), nil }

func (d *disk) findIndex(choose func([]uint64) uint64) uint64 {
	defer d.lock()()
	if len(d.logs) == 0 {
		return 0
	}
	return choose(slices.Collect(maps.Keys(d.logs)))
}

// Set hides its error, because the library panics if it cannot store a term. The server has crashed then, so
// nobody hears it any more.
func (s store) Set(key, value []byte) error {
	_ = s.write(false, func() { s.values[string(key)] = string(value) })
	return nil
}

func (s store) SetUint64(key []byte, value uint64) error { return s.Set(key, fmt.Append(nil, value)) }

func (d *disk) Get(key []byte) ([]byte, error) {
	defer d.lock()()
	value, isThere := d.values[string(key)]
	if !isThere {
		// The library compares this text.
		return nil, errors.New("not found")
	}
	return []byte(value), nil
}

func (d *disk) GetUint64(key []byte) (uint64, error) {
	value, err := d.Get(key)
	if err != nil {
		return 0, err
	}
	return strconv.ParseUint(string(value), 10, 64)
}

type snapshot struct {
	bytes.Buffer
	meta  raft.SnapshotMeta
	store store
}

func (s store) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration, membersIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	meta := raft.SnapshotMeta{Version: version, ID: fmt.Sprint(term, "-", index), Index: index, Term: term}
	meta.Configuration, meta.ConfigurationIndex = members, membersIndex
	return &snapshot{meta: meta, store: s}, nil
}

func (s *snapshot) ID() string    { return s.meta.ID }
func (s *snapshot) Cancel() error { return nil }

func (s *snapshot) Close() error {
	s.meta.Size = int64(s.Len())
	return s.store.write(true, func() { s.store.snapshots = append(s.store.snapshots, s) })
}

// List gives the newest first, as the library's FileSnapshotStore does.
func (d *disk) List() (all []*raft.SnapshotMeta, _ error) {
	defer d.lock()()
	for _, each := range d.snapshots {
		all = append(all, &each.meta)
	}
	slices.SortFunc(all, func(a, b *raft.SnapshotMeta) int {
		return cmp.Or(cmp.Compare(b.Term, a.Term), cmp.Compare(b.Index, a.Index))
	})
	return all, nil
}

func (d *disk) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	defer d.lock()()
	for _, each := range d.snapshots {
		if each.meta.ID == id {
			return &each.meta, io.NopCloser(bytes.NewReader(each.Bytes())), nil
		}
	}
	return nil, nil, fmt.Errorf("no snapshot has the id %s", id)
}

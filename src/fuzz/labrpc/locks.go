// Package sync is what the Raft imports as "sync" in simulated time. synctest stops the clock while
// a goroutine waits for one of Go's locks, so a Raft that sleeps with a lock would never wake up.
// These locks wait on a Cond, which lets time pass.
package sync

import "sync"

type (
	Cond      = sync.Cond
	Locker    = sync.Locker
	Map       = sync.Map
	Once      = sync.Once
	Pool      = sync.Pool
	WaitGroup = sync.WaitGroup
	Mutex     = RWMutex
)

var NewCond = sync.NewCond

type RWMutex struct {
	guard                   sync.Mutex
	changed                 *sync.Cond
	isLocked                bool
	readers, waitingWriters int
}

func (m *RWMutex) wait() {
	if m.changed == nil {
		m.changed = sync.NewCond(&m.guard)
	}
	m.changed.Wait()
}

// A free lock has no Cond, so it may be copied, as Go's own may.
func (m *RWMutex) wake() {
	if m.changed != nil {
		m.changed.Broadcast()
		m.changed = nil
	}
}

func (m *RWMutex) Lock() {
	m.guard.Lock()
	defer m.guard.Unlock()
	m.waitingWriters++
	for m.isLocked || m.readers > 0 {
		m.wait()
	}
	m.waitingWriters--
	m.isLocked = true
}

func (m *RWMutex) TryLock() bool {
	m.guard.Lock()
	defer m.guard.Unlock()
	if m.isLocked || m.readers > 0 {
		return false
	}
	m.isLocked = true
	return true
}

func (m *RWMutex) Unlock() {
	m.guard.Lock()
	defer m.guard.Unlock()
	if !m.isLocked {
		panic("sync: unlock of unlocked mutex")
	}
	m.isLocked = false
	m.wake()
}

// As in Go, a writer that waits keeps new readers out.
func (m *RWMutex) RLock() {
	m.guard.Lock()
	defer m.guard.Unlock()
	for m.isLocked || m.waitingWriters > 0 {
		m.wait()
	}
	m.readers++
}

func (m *RWMutex) RUnlock() {
	m.guard.Lock()
	defer m.guard.Unlock()
	if m.readers == 0 {
		panic("sync: RUnlock of unlocked RWMutex")
	}
	m.readers--
	m.wake()
}

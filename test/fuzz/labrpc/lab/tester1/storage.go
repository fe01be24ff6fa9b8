// Package tester stands in for the lab's tester. It has only the storage.
package tester

import "sync"

type Persister struct {
	lock  sync.Mutex
	parts [2][]byte
}

func (p *Persister) Save(state, snapshot []byte) {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.parts = [2][]byte{state, snapshot}
}

func (p *Persister) Copy() *Persister {
	p.lock.Lock()
	defer p.lock.Unlock()
	return &Persister{parts: p.parts}
}

func (p *Persister) ReadRaftState() []byte { return p.Copy().parts[0] }

func (p *Persister) ReadSnapshot() []byte { return p.Copy().parts[1] }

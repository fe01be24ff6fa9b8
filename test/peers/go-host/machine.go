package host

import "slices"

// Machine is the state machine: a hash of all commands up to an entry.
type Machine struct {
	Index, Term uint64
	Hash        uint32
	Members     Members
}

type clients struct {
	// The id of each command that waits at this server.
	commands map[string]string
	reads    map[string]bool
	// Reads that wait until the state machine has applied their index.
	confirmed []confirmedRead
}

type confirmedRead struct {
	id    string
	index uint64
}

// Apply gives an entry to the state machine, and answers its client.
func (h *Host) Apply(index uint64, entry Entry) {
	m := &h.Machine
	m.Index, m.Term, m.Hash = index, entry.Term, uint32(hash(uint64(m.Hash), entry.Command))
	if entry.Configuration != nil {
		m.Members = *entry.Configuration
	}
	h.out.Applied = append(h.out.Applied, entry)
	if id, waits := h.clients.commands[entry.Command]; waits {
		delete(h.clients.commands, entry.Command)
		h.tellClient(id, "index", index)
	}
}

// ConfirmRead takes the library's word that a read may be served from this index on.
func (h *Host) ConfirmRead(id string, index uint64) {
	h.clients.confirmed = append(h.clients.confirmed, confirmedRead{id, index})
}

// RejectRead answers the client of a read that this server does not serve.
func (h *Host) RejectRead(id string) {
	if h.clients.reads[id] {
		delete(h.clients.reads, id)
		h.tellClient(id, "refused", true)
	}
}

func (h *Host) propose(id, command string) {
	isTaken := h.server.Propose(command)
	if id != "" && isTaken {
		h.clients.commands[command] = id
	} else if id != "" {
		h.tellClient(id, "refused", true)
	}
}

func (h *Host) serveReads() {
	h.clients.confirmed = slices.DeleteFunc(h.clients.confirmed, func(read confirmedRead) bool {
		if read.index > h.Machine.Index {
			return false
		}
		if h.clients.reads[read.id] {
			delete(h.clients.reads, read.id)
			h.tellClient(read.id, "index", h.Machine.Index)
		}
		return true
	})
}

func (h *Host) tellClient(id, field string, value any) {
	h.out.Answered = append(h.out.Answered, map[string]any{"id": id, field: value})
}

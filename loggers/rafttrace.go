// Package rafttrace writes what a Raft server does, for `lockstep check`: one line for each call of
// a handler.
//
//	trace, err := rafttrace.Open("n1.ndjson", []string{"n1", "n2", "n3"}, "run 1")
//
//	func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
//		rf.mu.Lock()
//		defer rf.mu.Unlock()
//		...
//		trace.Call("n1", rf.traced(), rafttrace.From(args.CandidateId, args), rafttrace.To(args.CandidateId, reply))
//	}
//
// Call it at the end of each handler, under the lock that guards the server's state, and before the
// messages leave. Messages and entries may be structs or maps, with fields named as in the
// paper's Figure 2. If the servers do not begin with an empty log, call Initial before the first Call.
// Protobuf messages are structs like any other. A value that cannot be written whole is an error
// that names its field; the tag `json:"-"` leaves a field out. A call does not compare the whole log:
// see loggedLog and BeforeCompaction. When the servers have stopped, call Close, and then Check.
//
// If you cannot log under the server's lock, log only its messages: see WireTrace.
//
// Copy this file; it needs nothing but Go. It keeps to Go 1.15, the version in the go.mod of MIT's labs.
package rafttrace

import (
	"bytes"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/ioutil"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"sort"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"
	"unsafe"
)

// State is a server's state after a call. Fields that are left at nil are not checked.
type State struct {
	CurrentTerm interface{} `json:"currentTerm"`
	VotedFor    interface{} `json:"votedFor"` // nil, "" or -1 for nobody
	Role        interface{} `json:"role"`     // "Follower", "Candidate" or "Leader", or a type whose String gives that
	CommitIndex interface{} `json:"commitIndex,omitempty"`
	LastApplied interface{} `json:"lastApplied,omitempty"`
	// Log is a slice of structs with Term and Command: the first entry has index 1, or the one
	// behind SnapshotIndex. If your indexes begin at 0, leave them so: the check sees it.
	Log           interface{} `json:"-"`
	SnapshotIndex int         `json:"snapshotIndex,omitempty"`
	SnapshotTerm  int         `json:"snapshotTerm,omitempty"`
	VotesGranted  interface{} `json:"votesGranted,omitempty"` // a slice of servers, or a map to bool
	NextIndex     interface{} `json:"nextIndex,omitempty"`    // of a leader: a map by peer, or a slice in the order of the servers
	MatchIndex    interface{} `json:"matchIndex,omitempty"`
}

// Message is one that a handler received or sends, what it applied, or what it did for a client.
type Message struct {
	end, peer string
	content   interface{}
	id        interface{}
}

// From is a message that came from a peer.
func From(peer, content interface{}) Message { return Message{"from", textOf(peer), content, nil} }

// To is a message for a peer.
func To(peer, content interface{}) Message { return Message{"to", textOf(peer), content, nil} }

// textOf is fmt.Sprint, which is slow for a string.
func textOf(value interface{}) string {
	if text, isText := value.(string); isText {
		return text
	}
	return fmt.Sprint(value)
}

// WithID gives a request an id, or a reply the id of its request.
func (m Message) WithID(id interface{}) Message {
	m.id = id
	return m
}

// address adds the other end and the id to the fields of the message. They replace fields with these names.
func (m Message) address(fields map[string]interface{}) {
	if m.id != nil {
		setField(fields, "id", m.id)
	}
	setField(fields, m.end, m.peer)
}

// Applied is what the call gave to the state machine: a slice of entries or of their commands.
func Applied(entries interface{}) Message { return Message{end: "applied", content: entries} }

// Asked says that the call took a client's command. The id names the request in the whole run.
func Asked(id, command interface{}) Message { return ofClient("asked", id, "command", command) }

// AskedToRead says that the call took a client's read. An id that comes again is a retry.
func AskedToRead(id interface{}) Message { return ofClient("asked", id, "read", true) }

// Answered says that a command is committed at this index, or that a read is served from a state
// machine that has applied exactly this much.
func Answered(id, index interface{}) Message { return ofClient("answered", id, "index", index) }

// Refused is the reply to a client that its request will never run.
func Refused(id interface{}) Message { return ofClient("answered", id, "refused", true) }

func ofClient(list string, id interface{}, field string, value interface{}) Message {
	return Message{end: list, content: map[string]interface{}{"id": id, field: value}}
}

// Trace is the file that calls are logged to.
type Trace struct {
	mutex     sync.Mutex
	file      *os.File
	servers   []string
	logs      map[string]*loggedLog
	restarted map[string]bool
	leftOut   map[string]bool
	ends      map[string]map[string]interface{} // further fields, for the next line of each server
	encoder   encoder

	header                 Header // the latest one
	headerStart, headerEnd int64
	isInSetUp              bool // whether the lines since the header may still turn out to be a set-up
}

// Header has more fields for the first line, such as Header{"firstIndex": 0}.
type Header map[string]interface{}

// Open opens a file. In one that is there a new run begins, or the same execution continues.
// As servers, the first voters are enough. The execution names the run; it may be empty. It joins the files of all servers, where each
// writes its own, and a process that comes back after a crash continues it. Give each run another one.
func Open(path string, servers []string, execution string, more ...Header) (*Trace, error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return nil, err
	}
	trace := &Trace{file: file, servers: servers, logs: map[string]*loggedLog{}, restarted: map[string]bool{}}
	trace.leftOut, trace.ends = map[string]bool{}, map[string]map[string]interface{}{}
	trace.encoder = encoder{typesByName: map[string][]reflect.Type{}, commandTypes: map[reflect.Type]bool{}}
	trace.encoder.fullNames = map[reflect.Type]interface{}{}
	trace.encoder.ignoresTypes = os.Getenv("LOCKSTEP_TYPES") == "ignore"
	header := map[string]interface{}{"format": "lockstep-raft-handlers", "version": 1, "servers": servers}
	if execution != "" {
		header["execution"] = execution
	}
	for _, fields := range more {
		for name, value := range fields {
			header[name] = value
		}
	}
	line, err := json.Marshal(header)
	if err != nil {
		return nil, err
	}
	lines, err := wholeLines(file)
	if err != nil {
		return nil, err
	}
	start := bytes.Index(lines, append(line, '\n'))
	trace.header, trace.isInSetUp = header, execution == "" || start < 0
	if trace.isInSetUp {
		return trace, trace.writeHeader()
	}
	for _, match := range serverOfLine.FindAllSubmatch(lines[start:], -1) {
		var name string
		if json.Unmarshal(match[1], &name) == nil {
			trace.restarted[name] = true
		}
	}
	return trace, nil
}

var serverOfLine = regexp.MustCompile(`"server":("(?:[^"\\]|\\.)*"),`)

// EndSetUp says that the test's set-up is over, which may have seeded logs or appointed a leader. It removes
// the lines so far, and the trace gets a late start. Name the voters if the set-up has changed them.
// A second call removes nothing: it begins a further trace.
func (t *Trace) EndSetUp(voters ...string) error {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return t.endSetUp(voters)
}

func (t *Trace) endSetUp(voters []string) error {
	t.logs = map[string]*loggedLog{}
	if !t.isInSetUp && t.size() > t.headerEnd {
		return t.beginFurther(voters)
	}
	if err := t.cut(t.headerStart); err != nil {
		return err
	}
	return t.beginLate(voters)
}

// beginFurther begins another trace behind the lines so far.
func (t *Trace) beginFurther(voters []string) error {
	if execution, isNamed := t.header["execution"]; isNamed {
		t.header["execution"] = fmt.Sprint(execution, "+")
	}
	return t.beginLate(voters)
}

func (t *Trace) beginLate(voters []string) error {
	if len(voters) > 0 {
		listed, _ := t.header["servers"].([]string)
		t.header["servers"], t.header["voters"] = union(listed, voters), voters
	}
	t.header["lateStart"], t.isInSetUp = true, false
	return t.writeHeader()
}

func (t *Trace) writeHeader() error {
	t.headerStart = t.size()
	err := t.write(t.header)
	t.headerEnd = t.size()
	return err
}

// size gives 0 for a closed file. The next write reports that.
func (t *Trace) size() int64 {
	size, _ := t.file.Seek(0, io.SeekEnd)
	return size
}

func (t *Trace) cut(size int64) error {
	if _, err := t.file.Stat(); err != nil || t.file.Truncate(size) == nil {
		return err
	}
	// On Windows a file that is open for appending cannot be cut.
	return os.Truncate(t.file.Name(), size)
}

func union(one, other []string) []string {
	var all []string
	isListed := map[string]bool{}
	for _, name := range append(one[:len(one):len(one)], other...) {
		if !isListed[name] {
			isListed[name], all = true, append(all, name)
		}
	}
	return all
}

// Initial logs a server's first state. After a restart of the process it logs nothing.
func (t *Trace) Initial(server interface{}, state State) error {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	name := fmt.Sprint(server)
	if t.restarted[name] {
		return nil
	}
	t.encoder.learnFrom(state.Log)
	fields, err := t.stateOf(name, state, nil)
	if err != nil {
		return t.refuse(name, err)
	}
	return t.write(map[string]interface{}{"server": name, "initial": true, "state": fields})
}

// Call logs one call of a handler: the state afterwards, the message that came in, if there was one,
// and those that it sends.
func (t *Trace) Call(server interface{}, state State, messages ...Message) error {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	name := fmt.Sprint(server)
	line := map[string]interface{}{"server": name}
	if t.restarted[name] {
		delete(t.restarted, name)
		line["restarted"] = true
	}
	var sent []interface{}
	var received map[string]interface{}
	var err error
	t.encoder.learnFrom(state.Log)
	for _, message := range messages {
		if message.end == "applied" {
			continue
		}
		content, err := t.encoder.fieldsOf(message.content)
		if err != nil {
			return t.refuse(name, inField(message.end, err))
		}
		if message.end == "asked" || message.end == "answered" {
			earlier, _ := line[message.end].([]interface{})
			line[message.end] = append(earlier, content)
			continue
		}
		t.encoder.completeMessage(content, reflect.ValueOf(message.content))
		content[message.end] = message.peer
		if message.id != nil {
			setField(content, "id", message.id)
		}
		if message.end == "from" {
			line["received"], received = content, content
		} else {
			sent = append(sent, content)
		}
	}
	if sent != nil {
		line["sent"] = sent
	}
	if line["state"], err = t.stateOf(name, state, received); err != nil {
		return t.refuse(name, err)
	}
	// Last, because the log shows which types are commands.
	for _, message := range messages {
		if message.end == "applied" {
			applied, err := t.encoder.appliedList(message.content)
			if err != nil {
				return t.refuse(name, inField("applied", err))
			}
			earlier, _ := line["applied"].([]interface{})
			line["applied"] = append(append([]interface{}{}, earlier...), applied...)
		}
	}
	return t.write(line)
}

// EndOfLog gives lastLogIndex and lastLogTerm for the server's next line. If the log is too long to log,
// leave the Log of the State nil, and call this before each Call, under the same lock.
func (t *Trace) EndOfLog(server, lastLogIndex, lastLogTerm interface{}) {
	t.addToNextState(server, map[string]interface{}{"lastLogIndex": lastLogIndex, "lastLogTerm": lastLogTerm})
}

// StateDigest gives the server's next line a hash of its state machine after LastApplied.
// Equal states need equal digests.
func (t *Trace) StateDigest(server interface{}, digest string) {
	t.addToNextState(server, map[string]interface{}{"stateDigest": digest})
}

func (t *Trace) addToNextState(server interface{}, fields map[string]interface{}) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	name := fmt.Sprint(server)
	if t.ends[name] == nil {
		t.ends[name] = map[string]interface{}{}
	}
	for field, value := range fields {
		t.ends[name][field] = value
	}
}

// BeforeCompaction compares the whole log of the server's last call. Call it, under the server's lock,
// before you move, clear or reuse the entries that a snapshot replaces.
func (t *Trace) BeforeCompaction(server interface{}) error {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	name := fmt.Sprint(server)
	logged := t.logs[name]
	if logged == nil || logged.isCompared {
		return nil
	}
	logged.isCompared = true
	return t.writeChange(name, logged.lateChange(len(logged.entries), func(position int, entry []byte, _ bool) bool {
		// The call that compacts may have removed entries that are not committed.
		return logged.first+position <= logged.committed || logged.isOverwritten(position, entry) && !isCleared(entry, logged.entries[position])
	}))
}

// writeChange logs a change that no call has logged, if there is one.
func (t *Trace) writeChange(server string, late *lateChange) error {
	if late == nil {
		return nil
	}
	if late.err != nil {
		return t.refuse(server, late.err)
	}
	return t.write(map[string]interface{}{"server": server, "state": map[string]interface{}{"log": late.log}})
}

// Restarted says that a server restarts from its storage within the same process, as in a test.
func (t *Trace) Restarted(server interface{}) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.restarted[fmt.Sprint(server)] = true
	delete(t.logs, fmt.Sprint(server))
	delete(t.ends, fmt.Sprint(server))
}

// LeaveOut leaves a field of the state out of all later lines, such as "votedFor" if you cannot read it.
func (t *Trace) LeaveOut(field string) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.leftOut[plainName(field)] = true
	if t.leftOut["log"] {
		t.logs = map[string]*loggedLog{}
	}
}

// Close compares the whole of each server's last log, and ends the file. The servers must have stopped.
func (t *Trace) Close() error {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	var failure error
	for server, logged := range t.logs {
		if err := t.writeChange(server, logged.changeAtClose()); err != nil {
			failure = err
		}
	}
	if err := t.file.Close(); err != nil {
		return err
	}
	return failure
}

// WireTrace is the file for a wire trace: the messages of a Raft, without its state. Any goroutine may call
// its methods, with no lock of the Raft. Each writes its line before it returns.
//
//	trace.Sent("n1", rafttrace.To("n2", args).WithID(7))       // before the request leaves
//	trace.Received("n2", rafttrace.From("n1", args).WithID(7)) // before the Raft gets it
//	trace.Sent("n2", rafttrace.To("n1", reply).WithID(7))
//
// A request's id must be unique for its sender and receiver, also across restarts. If a method returns an
// error, drop the message. If goroutines of a stopped server may still run, give a Life as the server.
type WireTrace struct {
	trace *Trace
	lines map[string]int
	lives map[string]int
	out   func(server, event string, line []byte) error
	line  []byte

	pausedAt int64 // the size of the file before a forced step, or 0
}

// Life is an incarnation: a server between two restarts.
type Life struct {
	server string
	number int
}

// String gives the name of the server.
func (l Life) String() string { return l.server }

// ErrOldLife says that nothing was logged, because the server has restarted since this Life.
var ErrOldLife = errors.New("the server has restarted")

// OpenWire opens a file for a wire trace, as Open does.
func OpenWire(path string, servers []string, execution string, more ...Header) (*WireTrace, error) {
	trace, err := Open(path, servers, execution, append([]Header{{"format": "lockstep-raft-wire"}}, more...)...)
	if err != nil {
		return nil, err
	}
	out := func(_, _ string, line []byte) error {
		_, err := trace.file.Write(line)
		return err
	}
	return &WireTrace{trace: trace, lines: map[string]int{}, lives: map[string]int{}, out: out}, nil
}

// Sent logs a message that was made with To. Call it before the message leaves.
func (w *WireTrace) Sent(server interface{}, message Message) error {
	return w.log(server, "sent", func() (interface{}, error) { return w.fieldsOf(message, "to") })
}

// Received logs a message that was made with From. Call it before the Raft gets the message.
func (w *WireTrace) Received(server interface{}, message Message) error {
	return w.log(server, "received", func() (interface{}, error) { return w.fieldsOf(message, "from") })
}

// Applied logs that the state machine gets the command of the entry at this index.
func (w *WireTrace) Applied(server, index, command interface{}) error {
	return w.log(server, "applied", func() (interface{}, error) {
		return w.trace.encoder.fieldsOf(map[string]interface{}{"index": index, "command": command})
	})
}

// Digest logs a digest of the state machine after this index. Equal states need equal digests.
func (w *WireTrace) Digest(server, index interface{}, digest string) error {
	return w.log(server, "applied", func() (interface{}, error) {
		return w.trace.encoder.fieldsOf(map[string]interface{}{"index": index, "stateDigest": digest})
	})
}

// Change is what a write has made durable. The functions below make one.
type Change map[string]interface{}

// StoredTerm is the current term.
func StoredTerm(term uint64) Change { return Change{"term": term} }

// StoredVote is the vote, which belongs to the stored term. nil or "" is no vote.
func StoredVote(candidate interface{}) Change { return Change{"vote": candidate} }

// StoredVoteTerm is the term of the vote, if the store keeps that apart.
func StoredVoteTerm(term uint64) Change { return Change{"voteTerm": term} }

// StoredEntries are appended entries: the index of the first, and the term of each.
func StoredEntries(first uint64, terms ...uint64) Change {
	return Change{"first": first, "terms": append([]uint64{}, terms...)}
}

// DeletedFrom deletes the entry at this index and all later ones.
func DeletedFrom(index uint64) Change { return Change{"deleteFrom": index} }

// DeletedRange deletes the entries between two indexes, with both ends.
func DeletedRange(from, to uint64) Change { return Change{"deleteFrom": from, "deleteTo": to} }

// StoredSnapshot is a finished snapshot, with the index and the term of its last entry.
func StoredSnapshot(index, term uint64) Change {
	return Change{"snapshot": index, "snapshotTerm": term}
}

// WithVoters names the voters of the last entry or of the snapshot: one set, or several in a joint phase.
func (c Change) WithVoters(sets ...[]string) Change {
	c["configuration"] = map[string]interface{}{"voterSets": sets}
	return c
}

// Stored logs one atomic write. Call it after the flush, and before the Raft hears that the write is done.
// The header must name the kinds that you log: Header{"stores": []string{"term", "vote", "entries", "snapshots"}}.
func (w *WireTrace) Stored(server interface{}, changes ...Change) error {
	return w.log(server, "stored", func() (interface{}, error) {
		text, err := json.Marshal(append([]Change{}, changes...))
		return jsonText(text), err
	})
}

// Life returns the current incarnation of a server.
func (w *WireTrace) Life(server interface{}) Life {
	w.trace.mutex.Lock()
	defer w.trace.mutex.Unlock()
	return Life{fmt.Sprint(server), w.lives[fmt.Sprint(server)]}
}

// Restarted ends the incarnation of a server, and returns its next one. Call it before the new
// server reads the storage, and before you copy the storage for it.
func (w *WireTrace) Restarted(server interface{}) (Life, error) {
	w.trace.mutex.Lock()
	defer w.trace.mutex.Unlock()
	name := fmt.Sprint(server)
	w.lives[name]++
	delete(w.trace.restarted, name)
	return Life{name, w.lives[name]}, w.write(name, "restarted", true)
}

// EndSetUp says that the test's set-up is over, as in a Trace.
func (w *WireTrace) EndSetUp(voters ...string) error {
	w.trace.mutex.Lock()
	defer w.trace.mutex.Unlock()
	if w.pausedAt > 0 {
		return errors.New("a forced step has begun: call EndForced first")
	}
	w.lines = map[string]int{}
	return w.trace.endSetUp(voters)
}

// BeginForced ends the trace before a step outside the protocol, such as a forced restore. Lines are left
// out from now on.
func (w *WireTrace) BeginForced() error {
	w.trace.mutex.Lock()
	defer w.trace.mutex.Unlock()
	if w.pausedAt == 0 {
		w.pausedAt = w.trace.size()
	}
	// The check rejects this line, so that a step without its end cannot hide the rest of a test.
	return w.trace.write(map[string]string{"server": "a forced step has begun, and has no end"})
}

// EndForced begins a trace with a late start after that step, in the same file. Name the voters that it has.
func (w *WireTrace) EndForced(voters ...string) error {
	w.trace.mutex.Lock()
	defer w.trace.mutex.Unlock()
	if w.pausedAt > 0 {
		if err := w.trace.cut(w.pausedAt); err != nil {
			return err
		}
	}
	w.lines, w.pausedAt = map[string]int{}, 0
	return w.trace.beginFurther(voters)
}

// Close ends the file. Later calls return an error.
func (w *WireTrace) Close() error { return w.trace.Close() }

func (w *WireTrace) log(server interface{}, event string, encode func() (interface{}, error)) error {
	life, isLife := server.(Life)
	name := life.server
	if !isLife {
		name = textOf(server)
	}
	w.trace.mutex.Lock()
	defer w.trace.mutex.Unlock()
	if isLife && life.number != w.lives[name] {
		return ErrOldLife
	}
	if w.trace.restarted[name] {
		delete(w.trace.restarted, name)
		if err := w.write(name, "restarted", true); err != nil {
			return err
		}
	}
	value, err := encode()
	if err != nil {
		// The check rejects this line, so that an ignored error cannot end in a pass.
		_ = w.write(name, event, err.Error())
		return inField(event, err)
	}
	return w.write(name, event, value)
}

func (w *WireTrace) write(server, event string, value interface{}) error {
	if w.pausedAt > 0 {
		return nil
	}
	w.lines[server]++
	line := appendString(append(w.line[:0], `{"server":`...), server)
	line = strconv.AppendInt(append(line, `,"seq":`...), int64(w.lines[server]), 10)
	line, err := appendJSON(append(appendString(append(line, ','), event), ':'), value)
	if err == nil {
		w.line = append(line, "}\n"...)
		err = w.out(server, event, w.line)
	}
	return err
}

// jsonText is a value that appendJSON has written already.
type jsonText []byte

// appendJSON writes what json.Marshal would. That is slow for the small maps which messages are.
func appendJSON(text []byte, value interface{}) (_ []byte, err error) {
	switch value := value.(type) {
	case nil:
		return append(text, "null"...), nil
	case jsonText:
		return append(text, value...), nil
	case bool:
		return strconv.AppendBool(text, value), nil
	case int:
		return strconv.AppendInt(text, int64(value), 10), nil
	case int64:
		return strconv.AppendInt(text, value, 10), nil
	case uint64:
		return strconv.AppendUint(text, value, 10), nil
	case string:
		return appendString(text, value), nil
	case items:
		text = append(text, '[')
		for i := 0; i < len(value) && err == nil; i++ {
			if i > 0 {
				text = append(text, ',')
			}
			text, err = appendJSON(text, value[i])
		}
		return append(text, ']'), err
	case *object:
		return value.appendTo(text)
	case encoded:
		fields := newObject(len(value))
		for name, each := range value {
			fields.add(name, each)
		}
		return fields.appendTo(text)
	}
	whole, err := json.Marshal(value)
	return append(text, whole...), err
}

// items is a list, and object a struct or a map, as the trace has them. A map of Go costs several times as much.
type items []interface{}

type object struct {
	members []namedValue
	room    [4]namedValue // spares a small object a second allocation
}

type namedValue struct {
	name  string
	value interface{}
}

func newObject(size int) *object {
	o := &object{}
	o.members = o.room[:0]
	if size > len(o.room) {
		o.members = make([]namedValue, 0, size)
	}
	return o
}

func objectWith(name string, value interface{}) *object {
	o := newObject(1)
	o.add(name, value)
	return o
}

// add replaces an earlier field of this name, when the object is sorted.
func (o *object) add(name string, value interface{}) {
	o.members = append(o.members, namedValue{name, value})
}

// has says whether a field has this name, and is not nil.
func (o *object) has(name string) bool {
	for _, each := range o.members {
		if each.name == name && each.value != nil {
			return true
		}
	}
	return false
}

func (o *object) Len() int           { return len(o.members) }
func (o *object) Less(i, j int) bool { return o.members[i].name < o.members[j].name }
func (o *object) Swap(i, j int)      { o.members[i], o.members[j] = o.members[j], o.members[i] }

// sorted orders the fields by their names, and keeps the last one of each name.
func (o *object) sorted() []namedValue {
	sort.Stable(o)
	kept := o.members[:0]
	for i, each := range o.members {
		if i+1 == len(o.members) || each.name != o.members[i+1].name {
			kept = append(kept, each)
		}
	}
	o.members = kept
	return kept
}

func (o *object) appendTo(text []byte) (_ []byte, err error) {
	text = append(text, '{')
	for i, each := range o.sorted() {
		if i > 0 {
			text = append(text, ',')
		}
		if text, err = appendJSON(append(appendString(text, each.name), ':'), each.value); err != nil {
			break
		}
	}
	return append(text, '}'), err
}

// MarshalJSON is for an object inside a value that encoding/json writes.
func (o *object) MarshalJSON() ([]byte, error) { return o.appendTo(nil) }

// asMap gives the fields of an object, and nil for any other value.
func asMap(value interface{}) map[string]interface{} {
	o, isObject := value.(*object)
	if !isObject {
		return nil
	}
	// With room for the type, the id and both ends of a message.
	fields := make(map[string]interface{}, len(o.members)+4)
	for _, each := range o.members {
		fields[each.name] = each.value
	}
	return fields
}

func appendString(text []byte, value string) []byte {
	for i := 0; i < len(value); i++ {
		if c := value[i]; c < ' ' || c > '~' || c == '"' || c == '\\' || c == '<' || c == '>' || c == '&' {
			quoted, _ := json.Marshal(value)
			return append(text, quoted...)
		}
	}
	return append(append(append(text, '"'), value...), '"')
}

func (w *WireTrace) fieldsOf(message Message, end string) (encoded, error) {
	if message.end != end {
		return nil, errors.New("make a sent message with To, and a received one with From")
	}
	fields, err := w.encode(message.content)
	if err == nil {
		message.address(fields)
	}
	return fields, err
}

// encode gives the fields of a message. Its entries show how commands are declared, for Applied.
func (w *WireTrace) encode(content interface{}) (map[string]interface{}, error) {
	encoder, value := &w.trace.encoder, target(reflect.ValueOf(content))
	if value.Kind() == reflect.Struct {
		for i, field := range planOf(value.Type()).fields {
			if holdsEntries(field.key, value.Field(i)) {
				encoder.learnFrom(reflect.Zero(field.Type).Interface())
			}
		}
	}
	fields, err := encoder.fieldsOf(content)
	if err == nil {
		encoder.completeMessage(fields, value)
	}
	return fields, err
}

// encoded is a message whose fields are already as the trace has them.
type encoded map[string]interface{}

// Test is the part of *testing.T that Check needs.
type Test interface {
	Helper()
	Fatalf(format string, args ...interface{})
}

// Check fails a test with Lockstep's report, unless these traces pass. It runs Node.js on the file that
// the variable LOCKSTEP names, or on a lockstep.mjs in the current folder or above it. A pass prints the
// report too. To accept an assumption, name it in the header, as in Header{"allow": []string{"fallenTerm"}}.
func Check(test Test, paths ...string) {
	test.Helper()
	program := findLockstep()
	if program == "" {
		test.Fatalf("lockstep.mjs was not found. Put it into your repository, or set LOCKSTEP to its path.")
		return
	}
	arguments := append([]string{program, "check", "--engine", "compiled", "--"}, paths...)
	report, err := exec.Command("node", arguments...).CombinedOutput()
	if err != nil {
		test.Fatalf("lockstep check: %v\n%s", err, report)
		return
	}
	// The test's log would show it only with -v.
	fmt.Printf("lockstep check: %s", report)
}

func findLockstep() string {
	if named := os.Getenv("LOCKSTEP"); named != "" {
		return named
	}
	folder, _ := os.Getwd()
	for last := ""; folder != last; last, folder = folder, filepath.Dir(folder) {
		for _, name := range []string{"lockstep.mjs", ".github/lockstep/lockstep.mjs", "node_modules/lockstep-raft/dist/lockstep.mjs"} {
			if _, err := os.Stat(filepath.Join(folder, name)); err == nil {
				return filepath.Join(folder, name)
			}
		}
	}
	return ""
}

// refuse writes a line that the check rejects, so that an ignored error cannot end in a pass.
func (t *Trace) refuse(server string, err error) error {
	_ = t.write(map[string]interface{}{"server": server, "state": err.Error()})
	return err
}

// byServer names the items of a slice that has one item for each server.
func (t *Trace) byServer(value interface{}) interface{} {
	items := reflect.ValueOf(value)
	if items.Kind() != reflect.Slice && items.Kind() != reflect.Array || items.Len() != 0 && items.Len() != len(t.servers) {
		return value
	}
	named := map[string]interface{}{}
	for i := 0; i < items.Len(); i++ {
		named[t.servers[i]] = items.Index(i).Interface()
	}
	return named
}

func (t *Trace) stateOf(server string, state State, received map[string]interface{}) (map[string]interface{}, error) {
	if role, isNamed := state.Role.(fmt.Stringer); isNamed {
		state.Role = role.String()
	}
	if votes, isByServer := state.VotesGranted.([]bool); isByServer {
		state.VotesGranted = t.byServer(votes)
	}
	state.NextIndex, state.MatchIndex = t.byServer(state.NextIndex), t.byServer(state.MatchIndex)
	fields, err := t.encoder.fieldsOf(state)
	if err != nil {
		return nil, err
	}
	for name, value := range t.ends[server] {
		fields[name] = value
	}
	delete(t.ends, server)
	for name := range fields {
		if t.leftOut[plainName(name)] {
			delete(fields, name)
		}
	}
	if state.Log == nil || t.leftOut["log"] {
		return fields, nil
	}
	log, logged := reflect.ValueOf(state.Log), t.logs[server]
	if log.Kind() != reflect.Slice && log.Kind() != reflect.Array {
		return nil, fmt.Errorf("the log is a %s: give a slice", log.Type())
	}
	if logged != nil && logged.first <= state.SnapshotIndex {
		if err := t.writeChange(server, logged.changeAtCompaction(state.SnapshotIndex+1, log)); err != nil {
			return nil, err
		}
	}
	if logged == nil || logged.first != state.SnapshotIndex+1 || logged.copies.Type().Elem() != log.Type().Elem() {
		logged = &loggedLog{first: state.SnapshotIndex + 1, copies: reflect.Zero(reflect.SliceOf(log.Type().Elem()))}
		logged.encoder = &t.encoder
		logged.isWhole = os.Getenv("LOCKSTEP_WHOLE_LOG") == "1"
		t.logs[server] = logged
	}
	logged.committed, _ = strconv.Atoi(fmt.Sprint(fields["commitIndex"]))
	fields["log"], err = logged.change(log, received)
	return fields, err
}

// How many old entries a call compares by their memory, and how many by value.
const byMemory, byValue = 200, 8

// loggedLog is a server's log as the trace has it. A call compares the end of the log, the entries that
// the received message names, and some older ones in turn. So its time does not grow with the log, and a
// change of an old entry of a long log may be logged some calls late. A compaction and Close
// compare all. With LOCKSTEP_WHOLE_LOG=1, each call compares all.
type loggedLog struct {
	encoder               *encoder
	first, committed      int
	log, copies           reflect.Value
	entries               []json.RawMessage
	memoryTurn, valueTurn int
	isWhole               bool
	isCompared            bool // by BeforeCompaction, since the last call
}

// change gives the index of the first changed entry, and the entries from there on.
func (l *loggedLog) change(log reflect.Value, received map[string]interface{}) (interface{}, error) {
	l.log, l.isCompared = log, false
	same := smaller(log.Len(), len(l.entries))
	for same > 0 && l.differs(same-1) {
		same--
	}
	for _, position := range l.suspects(same, received) {
		if position < same && l.differs(position) {
			same = position
		}
	}
	return l.replace(same)
}

// lateChange is a change of an old entry that no call has logged.
type lateChange struct {
	log interface{}
	err error
}

// lateChange gives the first change among so many entries, or nil. An entry may have been changed through
// a pointer, or replaced in the server's array. The caller says which changes count.
func (l *loggedLog) lateChange(count int, counts func(position int, entry []byte, isInArray bool) bool) *lateChange {
	for position := 0; position < smaller(count, len(l.entries)); position++ {
		known := l.entries[position]
		entry, err := l.jsonAt(l.copies, position)
		mayCount := err == nil && !bytes.Equal(entry, known) && counts(position, entry, false)
		if err == nil && !mayCount {
			entry, err = l.jsonAt(l.log, position)
			if err == nil && (bytes.Equal(entry, known) || !counts(position, entry, true)) {
				continue
			}
		}
		if err != nil {
			return &lateChange{err: err}
		}
		l.entries[position] = entry
		return &lateChange{log: []interface{}{l.first + position, l.entries[position:]}}
	}
	return nil
}

// isOverwritten is false for a change that a call may make before it is logged: a follower replaces an
// entry that is not committed with one of another term.
func (l *loggedLog) isOverwritten(position int, entry []byte) bool {
	return l.first+position <= l.committed ||
		fieldOf(parsed(entry), "term") == fieldOf(parsed(l.entries[position]), "term")
}

// changeAtCompaction compares the entries that a snapshot has replaced. The new log begins at the index first.
func (l *loggedLog) changeAtCompaction(first int, log reflect.Value) *lateChange {
	if l.isCompared {
		return nil
	}
	isInPlace := log.Kind() == reflect.Slice && l.log.Kind() == reflect.Slice && log.Pointer() == l.log.Pointer()
	// Many programs make a placeholder of the snapshot's last entry.
	return l.lateChange(first-l.first-1, func(position int, entry []byte, isInArray bool) bool {
		if isInArray && isInPlace || isCleared(entry, l.entries[position]) {
			return false
		}
		if !isInArray {
			return l.isOverwritten(position, entry)
		}
		if position < log.Len() {
			moved, _ := l.jsonAt(log, position)
			isInPlace = bytes.Equal(entry, moved)
		}
		isInPlace = isInPlace || l.hasMoved(position, entry)
		return !isInPlace && l.isOverwritten(position, entry)
	})
}

// changeAtClose gives a change before an unchanged last entry, or nil. Any other may belong to a call that
// has not ended. That call may also have moved or cleared the first entries, in a compaction in place.
func (l *loggedLog) changeAtClose() *lateChange {
	last := len(l.entries) - 1
	if last < 0 || l.isCompared || l.differs(last) {
		return nil
	}
	isCompacted := false
	return l.lateChange(last, func(position int, entry []byte, isInArray bool) bool {
		isCompacted = isCompacted || position < 2 && (isCleared(entry, l.entries[position]) || isInArray && l.hasMoved(position, entry))
		return !isCompacted && (position >= 2 || l.isOverwritten(position, entry))
	})
}

// hasMoved says whether this entry and all behind it have moved forward in the server's array.
func (l *loggedLog) hasMoved(position int, entry []byte) bool {
	for source := position + 1; source < len(l.entries); source++ {
		isSame := bytes.Equal(entry, l.entries[source])
		for behind := 1; isSame && source+behind < len(l.entries); behind++ {
			next, _ := l.jsonAt(l.log, position+behind)
			isSame = bytes.Equal(next, l.entries[source+behind])
		}
		if isSame {
			return true
		}
	}
	return false
}

var zeroJSON = regexp.MustCompile(`^(null|0|false|""|\[\]|\{\})$`)

// isCleared says whether an entry has only lost its content, as when a compaction frees its memory.
func isCleared(entry, before []byte) bool {
	old := parsed(before)
	var isZero func(text string) bool
	isZero = func(text string) bool {
		fields := parsed([]byte(text))
		for name, each := range fields {
			if name != "$type" && !isZero(each.(string)) {
				return false
			}
		}
		return len(fields) > 0 || zeroJSON.MatchString(text) || text == `"0001-01-01T00:00:00Z"`
	}
	fields := parsed(entry)
	for name, each := range fields {
		if key := plainName(name); key != "term" && key != "index" && each != old[name] && !isZero(each.(string)) {
			return false
		}
	}
	return len(fields) > 0 || isZero(string(entry))
}

// parsed gives the JSON text of each field of an object.
func parsed(object []byte) map[string]interface{} {
	var texts map[string]json.RawMessage
	_ = json.Unmarshal(object, &texts) // Any other value has no fields.
	fields := map[string]interface{}{}
	for name, text := range texts {
		fields[name] = string(text)
	}
	return fields
}

func (l *loggedLog) suspects(count int, received map[string]interface{}) (positions []int) {
	if previous, err := strconv.Atoi(fmt.Sprint(fieldOf(received, "prevlogindex"))); err == nil {
		entries, _ := fieldOf(received, "entries").(items)
		// With room for indexes that count from 0.
		start := previous - l.first
		for at := start - smaller(start, 0); at < smaller(start+len(entries)+3, count); at++ {
			positions = append(positions, at)
		}
	}
	end := count
	if count > byMemory && l.memoryTurn > 0 && l.memoryTurn <= count {
		end = l.memoryTurn
	}
	l.memoryTurn = end - smaller(end, byMemory)
	if l.log.Kind() == reflect.Slice && !l.hasSameMemory(l.memoryTurn, end) {
		for at := l.memoryTurn; at < end; at++ {
			if !l.hasSameMemory(at, at+1) {
				positions = append(positions, at)
			}
		}
	}
	for taken := 0; taken < count && (taken < byValue || l.isWhole); taken++ {
		if l.valueTurn <= 0 || l.valueTurn > count {
			l.valueTurn = count
		}
		l.valueTurn--
		positions = append(positions, l.valueTurn)
	}
	return positions
}

func (l *loggedLog) hasSameMemory(start, end int) bool {
	size := (end - start) * int(l.log.Type().Elem().Size())
	memory := func(slice reflect.Value) []byte {
		return (*[1 << 30]byte)(unsafe.Pointer(slice.Index(start).UnsafeAddr()))[:size:size]
	}
	return size == 0 || bytes.Equal(memory(l.log), memory(l.copies))
}

// differs counts an entry that cannot be written as changed, so that replace reports it.
func (l *loggedLog) differs(position int) bool {
	l.copies.Index(position).Set(l.log.Index(position))
	entry, err := l.jsonAt(l.log, position)
	return err != nil || !bytes.Equal(entry, l.entries[position])
}

func (l *loggedLog) replace(start int) (interface{}, error) {
	l.entries, l.copies = l.entries[:start], l.copies.Slice(0, start)
	for position := start; position < l.log.Len(); position++ {
		entry, err := l.jsonAt(l.log, position)
		if err != nil {
			l.entries, l.copies = nil, l.copies.Slice(0, 0)
			return nil, err
		}
		l.entries, l.copies = append(l.entries, entry), reflect.Append(l.copies, l.log.Index(position))
	}
	return []interface{}{l.first + start, append([]json.RawMessage{}, l.entries[start:]...)}, nil
}

func smaller(a, b int) int {
	if a < b {
		return a
	}
	return b
}

func (l *loggedLog) jsonAt(log reflect.Value, position int) ([]byte, error) {
	whole, err := l.encoder.entry(log.Index(position), 0)
	if err != nil {
		return nil, inField("log", inField(strconv.Itoa(l.first+position), err))
	}
	return appendJSON(nil, whole)
}

func plainName(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }

// isSpelling says whether plainName gives `plain` for a name. Most names differ in their first letter.
func isSpelling(name, plain string) bool {
	if name != "" && plain != "" && name[0] != '_' && name[0] < utf8.RuneSelf && name[0]|' ' != plain[0]|' ' {
		return false
	}
	return plainName(name) == plain
}

// fieldOf gives a field however it is spelled, or nil.
func fieldOf(fields map[string]interface{}, name string) interface{} {
	for key, value := range fields {
		if isSpelling(key, name) {
			return value
		}
	}
	return nil
}

// setField replaces a field however it is spelled.
func setField(fields map[string]interface{}, name string, value interface{}) {
	plain := plainName(name)
	for key := range fields {
		if strings.EqualFold(strings.ReplaceAll(key, "_", ""), plain) {
			delete(fields, key)
		}
	}
	fields[name] = value
}

func hasField(fields map[string]interface{}, name string) bool {
	for key := range fields {
		if isSpelling(key, name) {
			return true
		}
	}
	return false
}

var (
	knownType = regexp.MustCompile(`^((requestvote|appendentries|installsnapshot)(request|response|reply)?|(vote|append)(request|response|reply)|heartbeat(response)?)$`)
	// Names that the check may not know, of replies that it reads by their fields.
	looseReply = regexp.MustCompile(`append|entr|snap|heartbeat|replicat|^ae|^(raft|rpc|re(ply|s|sp|sponse|sult)|ack|msg|message)*$`)
)

// completeMessage adds to a message the name of its struct, and the zeros that omitempty has left out.
func (e *encoder) completeMessage(fields map[string]interface{}, message reflect.Value) {
	message = reflect.Indirect(message)
	if message.Kind() != reflect.Struct {
		return
	}
	plan := planOf(message.Type())
	if plan.hasOwnForm {
		if own, err := ownForm(addressable(message)); own != nil || err != nil {
			return
		}
	}
	zeros := map[string]interface{}{}
	for i := range plan.fields {
		field := &plan.fields[i]
		name, kind := field.name, field.Type.Kind()
		if field.PkgPath != "" || !field.omitsEmpty {
			continue
		}
		value := reflect.Indirect(message.Field(i))
		if field.Tag.Get("protobuf") != "" && field.key == "type" && value.IsValid() {
			fields[name] = fmt.Sprint(value.Interface())
		} else if _, isThere := fields[name]; !isThere && kind != reflect.Ptr && kind != reflect.Interface {
			zeros[name], _ = e.plain(message.Field(i), 0)
		}
	}
	// One struct for all messages has the fields of the other types too. Then only a known type tells them apart.
	ownType := fieldOf(fields, "type")
	isShared := ownType != nil || fieldOf(zeros, "type") != nil
	for name, zero := range zeros {
		if !isShared || knownType.MatchString(plainName(fmt.Sprint(ownType))) || plainName(name) == "term" {
			fields[name] = zero
		}
	}
	isReadByFields := plan.isLooseReply && (fieldOf(fields, "success") != nil || len(fields) <= 1)
	if !isShared && plan.key != "" && !isReadByFields {
		fields["type"] = message.Type().Name()
	}
}

// typePlan has what is the same for all values of a type. Reflection is too slow to ask it for each value.
type typePlan struct {
	key          string // the plain name of the type
	hasOwnForm   bool
	isLooseReply bool
	isEntry      bool
	isProtobuf   bool
	fields       []plannedField
}

type plannedField struct {
	reflect.StructField
	name, key, tag string
	omitsEmpty     bool
}

var typePlans sync.Map // by the type

func planOf(of reflect.Type) *typePlan {
	if known, isKnown := typePlans.Load(of); isKnown {
		return known.(*typePlan)
	}
	p := &typePlan{key: plainName(of.Name()), hasOwnForm: hasOwnForm(of)}
	if of.Kind() == reflect.Struct {
		var names []string
		for i := 0; i < of.NumField(); i++ {
			field := of.Field(i)
			name, tag := nameOf(field), field.Tag.Get("json")
			p.fields = append(p.fields, plannedField{field, name, plainName(name), tag, strings.Contains(tag, ",omit")})
			names = append(names, name)
		}
		p.isEntry, p.isProtobuf = areOfEntry(names), isProtobuf(of)
		p.isLooseReply = !knownType.MatchString(p.key) && looseReply.MatchString(p.key)
	}
	typePlans.Store(of, p)
	return p
}

func nameOf(field reflect.StructField) string {
	if name := strings.Split(field.Tag.Get("json"), ",")[0]; name != "" {
		return name
	}
	return field.Name
}

func (t *Trace) write(line interface{}) error {
	text, err := json.Marshal(line)
	if err == nil {
		_, err = t.file.Write(append(text, '\n'))
	}
	return err
}

func (e *encoder) fieldsOf(value interface{}) (map[string]interface{}, error) {
	whole, err := e.plain(reflect.ValueOf(value), 0)
	if err != nil {
		return nil, err
	}
	if fields := asMap(whole); fields != nil {
		return fields, nil
	}
	if whole == nil {
		return nil, fmt.Errorf("a message is nil: leave it out")
	}
	text, err := json.Marshal(whole)
	if err != nil {
		return nil, err
	}
	fields := map[string]interface{}{}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	return fields, decoder.Decode(&fields)
}

// fieldError is a value that cannot be logged whole, with the fields that lead to it.
type fieldError struct {
	path  []string
	cause error
}

func (f fieldError) Error() string {
	return strings.Join(f.path[:smaller(len(f.path), 8)], ".") + ": " + f.cause.Error()
}

func (f fieldError) Unwrap() error { return f.cause }

func inField(name string, err error) error {
	if inner, hasPath := err.(fieldError); hasPath {
		return fieldError{append([]string{name}, inner.path...), inner.cause}
	}
	if err == nil {
		return nil
	}
	return fieldError{[]string{name}, err}
}

// encoder makes values of which encoding/json loses nothing. The types in a command are part of it:
// Put("k") is not Delete("k"). Those of messages and entries are not: a log and a message may use others.
type encoder struct {
	// Whether the entries declare the type of their command. Then a conversion to it changes nothing.
	hasTypedCommands bool
	// If the entries have no field Command, each type that they declare may be that of the command.
	declaredTypes map[reflect.Type]bool
	typesByName   map[string][]reflect.Type
	fullNames     map[reflect.Type]interface{}
	commandTypes  map[reflect.Type]bool
	logType       reflect.Type // the latest one that it has learned from
	ignoresTypes  bool         // with LOCKSTEP_TYPES=ignore
}

// writer writes one value, such as an item of a list. namedWriter writes the value of a field, and gets
// its plain name.
type writer func(value reflect.Value, depth int) (interface{}, error)
type namedWriter func(key string, value reflect.Value, depth int) (interface{}, error)

func (e *encoder) learnFrom(log interface{}) {
	if log == nil || reflect.TypeOf(log) == e.logType {
		return
	}
	e.logType = reflect.TypeOf(log)
	entry := innermost(e.logType)
	isTyped := map[string]bool{}
	e.hasTypedCommands = entry.Kind() == reflect.Struct && hasNoInterface(entry, isTyped)
	if typed, hasCommand := isTyped["command"]; hasCommand {
		e.hasTypedCommands = typed
	} else if entry.Kind() == reflect.Struct && !e.hasTypedCommands {
		e.declaredTypes = map[reflect.Type]bool{}
		for i := 0; i < entry.NumField(); i++ {
			e.declaredTypes[entry.Field(i).Type], e.declaredTypes[innermost(entry.Field(i).Type)] = true, true
		}
	}
}

// hasNoInterface says so for a whole struct, and for each of its fields.
func hasNoInterface(entry reflect.Type, isTyped map[string]bool) bool {
	all := true
	for i := 0; i < entry.NumField(); i++ {
		field := entry.Field(i)
		name, inner := plainName(nameOf(field)), innermost(field.Type)
		earlier, isSeen := isTyped[name]
		isTyped[name] = (earlier || !isSeen) && (inner.Kind() != reflect.Interface || field.Tag.Get("json") == "-")
		all = all && isTyped[name]
		if field.Anonymous && !isSeen && inner.Kind() == reflect.Struct {
			all = hasNoInterface(inner, isTyped) && all
		}
	}
	return all
}

// innermost gives the type behind pointers and in lists. The bound is for a type that is a list of itself.
func innermost(outer reflect.Type) reflect.Type {
	for i := 0; i < 4 && (outer.Kind() == reflect.Ptr || outer.Kind() == reflect.Slice || outer.Kind() == reflect.Array); i++ {
		outer = outer.Elem()
	}
	return outer
}

// plain writes a value of Raft itself, such as a message, a term or a configuration.
func (e *encoder) plain(value reflect.Value, depth int) (interface{}, error) {
	return content(value, depth, e.plain, textOfKey, func(key string, each reflect.Value, depth int) (interface{}, error) {
		switch kind := target(each).Kind(); {
		case key == "command":
			return e.command(each, depth)
		case !holdsEntries(key, each):
		case kind == reflect.Slice || kind == reflect.Array:
			return content(each, depth, e.entry, nil, nil)
		case kind == reflect.Struct && key != "entries":
			// The empty interface of a message's map does not say that entries have several types.
			if each.Type().NumMethod() == 0 {
				each = target(each)
			}
			return e.entry(each, depth)
		}
		return e.plain(each, depth)
	})
}

// holdsEntries says whether a field of a message has entries. A command has one form, whatever that is called.
func holdsEntries(name string, value reflect.Value) bool {
	if name == "entries" {
		return true
	}
	switch value = target(value); value.Kind() {
	case reflect.Struct:
		return oneEntry.MatchString(name) && isEntry(value)
	case reflect.Slice, reflect.Array:
		return value.Len() > 0 && isEntry(target(value.Index(0)))
	}
	return false
}

var (
	oneEntry   = regexp.MustCompile(`^(log|new|next)?entry$`) // LastEntry has only the position of an entry
	ofEntries  = regexp.MustCompile(`^((log|entry)?term(id|number)?|epoch)$`)
	ofMessages = regexp.MustCompile(`entries$|^(prev|last)log|^success$|granted$`)
)

// isEntry looks at the names. A message has a term too, and may be in the list of an envelope.
func isEntry(value reflect.Value) bool {
	var names []string
	switch value.Kind() {
	case reflect.Map:
		for _, key := range value.MapKeys() {
			names = append(names, fmt.Sprint(key))
		}
		return areOfEntry(names)
	case reflect.Struct:
		return planOf(value.Type()).isEntry
	}
	return false
}

func areOfEntry(names []string) (hasTerm bool) {
	for _, name := range names {
		if ofMessages.MatchString(plainName(name)) {
			return false
		}
		hasTerm = hasTerm || ofEntries.MatchString(plainName(name))
	}
	return hasTerm
}

func textOfKey(key reflect.Value, _ int) (interface{}, error) {
	if key.Type() == stringType {
		return key.Interface(), nil
	}
	return fmt.Sprint(key), nil
}

// isFlat says whether a value has only integers, texts and truth values. Then == compares all of it.
func isFlat(value reflect.Value) bool {
	switch kind := value.Kind(); kind {
	case reflect.Interface:
		return value.IsNil() || isFlat(value.Elem())
	case reflect.Struct:
		for i := 0; i < value.NumField(); i++ {
			if !isFlat(value.Field(i)) {
				return false
			}
		}
		return true
	default:
		return kind == reflect.String || kind >= reflect.Bool && kind <= reflect.Uint64
	}
}

// entry writes an entry of a log or of a message.
func (e *encoder) entry(value reflect.Value, depth int) (interface{}, error) {
	isMap := target(value).Kind() == reflect.Map
	hasTerm, hasContent, hasCommand := false, false, false
	whole, err := content(value, depth, e.command, textOfKey, func(key string, each reflect.Value, depth int) (interface{}, error) {
		if key == "term" || key == "index" {
			hasTerm = hasTerm || key == "term"
			return e.plain(each, depth)
		}
		if strings.HasPrefix(key, "conf") {
			members, err := e.plain(each, depth)
			if fields := asMap(members); err != nil || fieldOf(fields, "voters") != nil || fieldOf(fields, "votersets") != nil {
				return members, err
			}
		}
		hasContent = true
		hasCommand = hasCommand || key == "command"
		switch {
		case key == "command":
			return e.command(each, depth)
		case key == "type" && isMap:
			return e.declared(each, depth)
		}
		e.noteCommand(each)
		return e.part(each, depth)
	})
	fields, isObject := whole.(*object)
	_, writesItself := whole.(json.RawMessage)
	if err == nil && !hasTerm && !isMap && !writesItself && (isObject || value.Kind() == reflect.Interface) {
		return e.command(value, depth)
	}
	// In a list of an interface, PutEntry{1, "k"} and DeleteEntry{1, "k"} are different entries.
	isOneOfSeveral := value.Kind() == reflect.Interface && (!hasCommand || value.NumMethod() > 0)
	if err == nil && isObject && !isMap && hasContent && isOneOfSeveral && !e.ignoresTypes {
		err = e.addType(fields, target(value).Type())
	}
	return whole, err
}

// appliedList writes entries, or their commands. A command may have a field Term too.
func (e *encoder) appliedList(list interface{}) ([]interface{}, error) {
	whole, err := content(reflect.ValueOf(list), 0, func(value reflect.Value, depth int) (interface{}, error) {
		if inner := target(value); inner.IsValid() && (inner.Kind() == reflect.Map || !e.commandTypes[inner.Type()]) {
			entry, err := e.entry(inner, depth)
			fields := asMap(entry)
			if own, writesItself := entry.(json.RawMessage); writesItself {
				fields = parsed(own)
			}
			isCommand := e.commandTypes[inner.Type()] && !hasField(fields, "command")
			if err != nil || fieldOf(fields, "term") != nil && !isCommand {
				return entry, err
			}
		}
		return e.command(value, depth)
	}, textOfKey, func(string, reflect.Value, int) (interface{}, error) { return nil, nil })
	applied, isList := whole.(items)
	if own, writesItself := whole.(json.RawMessage); writesItself {
		decoder := json.NewDecoder(bytes.NewReader(own))
		decoder.UseNumber()
		isList = decoder.Decode(&applied) == nil
	}
	if err == nil && whole != nil && !isList {
		err = fmt.Errorf("it is a %T: give a slice of entries or of commands", list)
	}
	return applied, err
}

func (e *encoder) noteCommand(value reflect.Value) {
	if inner := target(value); inner.IsValid() {
		e.commandTypes[inner.Type()] = true
	}
}

// command writes a whole command, alike in an entry, in Asked and in Applied.
func (e *encoder) command(value reflect.Value, depth int) (interface{}, error) {
	e.noteCommand(value)
	if inner := target(value); e.hasTypedCommands || inner.IsValid() && inner.Type().Name() != "" && e.declaredTypes[inner.Type()] {
		return e.declared(value, depth)
	}
	return e.named(value, depth)
}

// part writes a part of a command. Only in an interface can its type be another one each time.
func (e *encoder) part(value reflect.Value, depth int) (interface{}, error) {
	if value.Kind() == reflect.Interface || value.Kind() == reflect.Ptr && value.Type().Elem().Kind() == reflect.Interface {
		return e.named(value, depth)
	}
	return e.declared(value, depth)
}

func (e *encoder) field(_ string, value reflect.Value, depth int) (interface{}, error) {
	return e.part(value, depth)
}

// commandContent writes an empty slice or map as nil, because gob and protobuf decode it as nil.
func (e *encoder) commandContent(value reflect.Value, depth int, item writer) (interface{}, error) {
	if inner := target(value); (inner.Kind() == reflect.Slice || inner.Kind() == reflect.Map) && inner.Len() == 0 {
		return nil, nil
	}
	return content(value, depth, item, e.key, e.field)
}

// declared writes a value whose type is known from its place.
func (e *encoder) declared(value reflect.Value, depth int) (interface{}, error) {
	whole, err := e.commandContent(value, depth, e.part)
	if fields, isObject := whole.(*object); err == nil && isObject && target(value).Kind() == reflect.Struct && !e.ignoresTypes {
		err = e.addType(fields, target(value).Type())
	}
	return whole, err
}

var (
	// The check knows a leader's empty entry by this word.
	noOp = regexp.MustCompile(`(?i)^no.?op$`)
	// Their values are alike before and after a trip through JSON.
	plainPackages = map[string]bool{"": true, "encoding/json": true, "encoding/json/jsontext": true, "math/big": true, "net": true, "net/netip": true, "time": true}
)

// named writes a value with the name of its type. The items of a list may be the commands of a batch.
func (e *encoder) named(value reflect.Value, depth int) (interface{}, error) {
	whole, err := e.commandContent(value, depth, e.named)
	inner := target(value)
	if err != nil || e.ignoresTypes || !inner.IsValid() || plainPackages[inner.Type().PkgPath()] && inner.Type().Name() != "" {
		return whole, err
	}
	isStruct := inner.Kind() == reflect.Struct
	text, _ := whole.(string)
	if !isStruct && (inner.Type().Name() == "" || noOp.MatchString(text) || noOp.MatchString(inner.Type().Name()) && inner.IsZero()) {
		return whole, nil
	}
	if fields, isObject := whole.(*object); isObject && !fields.has("$type") {
		return fields, e.addType(fields, inner.Type())
	}
	if list, isList := whole.(items); isList {
		name, err := e.fullName(inner.Type())
		// It stays a list, so that the check finds the commands of a batch in it.
		return append(list, objectWith("$list", name)), err
	}
	fields := objectWith("$value", whole)
	return fields, e.addType(fields, inner.Type())
}

func (e *encoder) addType(fields *object, of reflect.Type) (err error) {
	name, isKnown := e.fullNames[of]
	if !isKnown {
		if name, err = e.fullName(of); err != nil {
			return err
		}
		e.fullNames[of] = name
	}
	fields.add("$type", name)
	return nil
}

func (e *encoder) fullName(of reflect.Type) (string, error) {
	if of.Name() == "" {
		return "", nil
	}
	name := of.PkgPath() + "." + of.Name()
	// Two functions may each declare a type of this name. Then only their fields can tell them apart.
	for _, other := range e.typesByName[name] {
		if other == of {
			return name, nil
		}
		if !hasOwnField(of, other) && !hasOwnField(other, of) {
			return "", fmt.Errorf("two types have the name %s, and their fields do not tell them apart: rename one", name)
		}
	}
	e.typesByName[name] = append(e.typesByName[name], of)
	return name, nil
}

// hasOwnField says whether a struct is always written with a field that the other one lacks.
func hasOwnField(of, other reflect.Type) bool {
	if of.Kind() != reflect.Struct || other.Kind() != reflect.Struct || hasOwnForm(of) || hasOwnForm(other) {
		return false
	}
	names := map[string]bool{}
	for i := 0; i < other.NumField(); i++ {
		if other.Field(i).Anonymous {
			return false
		}
		names[nameOf(other.Field(i))] = true
	}
	for i := 0; i < of.NumField(); i++ {
		field := of.Field(i)
		if tag := field.Tag.Get("json"); !field.Anonymous && tag != "-" && !strings.Contains(tag, ",omit") && !names[nameOf(field)] {
			return true
		}
	}
	return false
}

// key writes a key of a command's map as text. Names that the logger makes begin with one "$".
func (e *encoder) key(key reflect.Value, depth int) (interface{}, error) {
	whole, err := e.part(key, depth)
	if err != nil {
		return nil, err
	}
	if text, isText := whole.(string); isText {
		if strings.HasPrefix(text, "$") {
			return "$" + text, nil
		}
		return whole, nil
	}
	text, err := json.Marshal(whole)
	if kind := key.Kind(); kind >= reflect.Bool && kind <= reflect.Uintptr {
		return string(text), err
	}
	return "$" + string(text), err
}

// target gives the value behind pointers and interfaces. It is not valid if one of them is nil.
func target(value reflect.Value) reflect.Value {
	for i := 0; i < 100 && (value.Kind() == reflect.Ptr || value.Kind() == reflect.Interface); i++ {
		value = value.Elem()
	}
	return value
}

// addressable copies only if it must: a copy would read what protobuf writes while another goroutine
// encodes the message.
func addressable(value reflect.Value) reflect.Value {
	if value.CanAddr() {
		return value
	}
	copied := reflect.New(value.Type()).Elem()
	copied.Set(value)
	return copied
}

// fieldAt gives a field of an addressable struct, also an unexported one.
func fieldAt(value reflect.Value, i int) reflect.Value {
	return reflect.NewAt(value.Field(i).Type(), unsafe.Pointer(value.Field(i).UnsafeAddr())).Elem()
}

// content writes what a value holds, without its type. The writers are for what is inside it.
func content(value reflect.Value, depth int, item, key writer, field namedWriter) (whole interface{}, err error) {
	value = target(value)
	kind := value.Kind()
	if kind == reflect.Invalid || (kind == reflect.Slice || kind == reflect.Map) && value.IsNil() {
		return nil, nil
	}
	if depth > 100 || kind == reflect.Ptr || kind == reflect.Interface {
		return nil, fmt.Errorf("a %s contains itself, or is nested too deeply: give the logger text or bytes, or tag the field `json:\"-\"`", value.Type())
	}
	if kind == reflect.Chan || kind == reflect.Func || kind == reflect.UnsafePointer {
		return nil, fmt.Errorf("a %s cannot be logged whole: give the logger text or bytes, or tag the field `json:\"-\"`", value.Type())
	}
	// Most values are of these types.
	switch value.Type() {
	case intType:
		return int(value.Int()), nil
	case stringType:
		return wholeText(value.String()), nil
	}
	plan := planOf(value.Type())
	if plan.hasOwnForm || kind == reflect.Struct || kind == reflect.Array {
		value = addressable(value)
	}
	if plan.hasOwnForm {
		if own, err := ownForm(value); own != nil || err != nil {
			return own, err
		}
	}
	switch kind {
	case reflect.String:
		if number, isNumber := value.Interface().(json.Number); isNumber {
			text, err := json.Marshal(number)
			return json.RawMessage(text), err
		}
		return wholeText(value.String()), nil
	case reflect.Float32, reflect.Float64:
		if math.IsInf(value.Float(), 0) || math.IsNaN(value.Float()) {
			return objectWith("$float", fmt.Sprint(value.Float())), nil
		}
	case reflect.Complex64, reflect.Complex128:
		return objectWith("$complex", fmt.Sprint(value.Complex())), nil
	case reflect.Slice, reflect.Array:
		if value.Type() == bytesType {
			return value.Bytes(), nil
		}
		list := make(items, value.Len())
		for i := range list {
			if list[i], err = item(value.Index(i), depth+1); err != nil {
				return nil, inField(strconv.Itoa(i), err)
			}
		}
		return list, nil
	case reflect.Map:
		fields := newObject(value.Len())
		for each := value.MapRange(); each.Next(); {
			text, err := key(each.Key(), depth+1)
			if err != nil {
				return nil, err
			}
			name := text.(string)
			inner, err := field(plainName(name), each.Value(), depth+1)
			if err != nil {
				return nil, inField(name, err)
			}
			fields.add(name, inner)
		}
		if len(fields.sorted()) < value.Len() {
			err = fmt.Errorf("two keys of a %s have the same text: use keys of one type", value.Type())
		}
		return fields, err
	case reflect.Struct:
		// With room for its type.
		fields := newObject(len(plan.fields) + 1)
		var room [16]string
		_, err := addFields(fields, append(room[:0], "$type"), value, plan, depth, field)
		return fields, err
	}
	return value.Interface(), nil
}

// wholeText keeps the bytes that encoding/json would replace.
func wholeText(text string) interface{} {
	if utf8.ValidString(text) {
		return text
	}
	return objectWith("$text", []byte(text))
}

// ownForm gives what an addressable value writes for itself, or nil. A method that a struct only has from
// an embedded field, such as a time.Time, does not count: it would hide the other fields.
func ownForm(value reflect.Value) (interface{}, error) {
	if !planOf(value.Type()).hasOwnForm {
		return nil, nil
	}
	var embedded []reflect.Value
	for i := 0; value.Kind() == reflect.Struct && i < value.NumField(); i++ {
		if field := value.Type().Field(i); field.Anonymous && hasOwnForm(field.Type) {
			inner := target(fieldAt(value, i))
			if !inner.IsValid() {
				return nil, nil
			}
			if own, err := ownForm(addressable(inner)); own == nil && err == nil {
				return nil, nil
			}
			embedded = append(embedded, addressable(inner))
		}
	}
	own, err := marshalled(value)
	for _, inner := range embedded {
		if inherited, _ := marshalled(inner); err == nil && value.NumField() > 1 && reflect.DeepEqual(own, inherited) {
			return nil, nil
		}
	}
	return own, err
}

var (
	jsonMarshaler = reflect.TypeOf((*json.Marshaler)(nil)).Elem()
	intType       = reflect.TypeOf(0)
	stringType    = reflect.TypeOf("")
	bytesType     = reflect.TypeOf([]byte(nil))
	textMarshaler = reflect.TypeOf((*encoding.TextMarshaler)(nil)).Elem()
)

func hasOwnForm(of reflect.Type) bool {
	if of.Kind() != reflect.Ptr && of.Kind() != reflect.Interface {
		of = reflect.PtrTo(of)
	}
	return of.Implements(jsonMarshaler) || of.Implements(textMarshaler)
}

func marshalled(value reflect.Value) (interface{}, error) {
	switch own := value.Addr().Interface().(type) {
	case json.Marshaler:
		text, err := json.Marshal(own)
		return json.RawMessage(text), err
	case encoding.TextMarshaler:
		text, err := own.MarshalText()
		return wholeText(string(text)), err
	}
	return nil, nil
}

// addFields adds the fields of a struct, unexported ones too, under the names of their json tags. Those of
// embedded structs come last. A name that is taken gets a mark. It gives the names that are taken then.
func addFields(fields *object, taken []string, value reflect.Value, plan *typePlan, depth int, write namedWriter) (_ []string, err error) {
	if depth > 100 {
		return nil, fmt.Errorf("a %s contains itself: tag the field `json:\"-\"`", value.Type())
	}
	var embedded []reflect.Value
	for i := range plan.fields {
		field, each := &plan.fields[i], value.Field(i)
		if field.PkgPath != "" {
			each = fieldAt(value, i)
		}
		name, key := field.name, field.key
		if field.tag == "-" || plan.isProtobuf && field.PkgPath != "" {
			if (name == "unknownFields" || field.Name == "XXX_unrecognized") && !isEmptyValue(each) {
				fields.add("$unknown", each.Interface())
			} else if name == "extensionFields" && !isEmptyValue(each) {
				fields.add("$extensions", fmt.Sprint(value.Addr().Interface()))
			}
			continue
		}
		if inner := reflect.Indirect(each); field.Anonymous && field.tag == "" && inner.Kind() == reflect.Struct {
			if own, err := ownForm(inner); own == nil && err == nil {
				embedded = append(embedded, inner)
				continue
			}
		}
		for isAmong(taken, name) {
			name, key = name+"'", key+"'"
		}
		taken = append(taken, name)
		if field.omitsEmpty && !strings.EqualFold(name, "term") && isEmptyValue(each) {
			continue
		}
		whole, err := write(key, each, depth+1)
		if err != nil {
			return nil, inField(name, err)
		}
		fields.add(name, whole)
	}
	for _, inner := range embedded {
		if taken, err = addFields(fields, taken, inner, planOf(inner.Type()), depth+1, write); err != nil {
			return nil, err
		}
	}
	return taken, nil
}

func isEmptyValue(value reflect.Value) bool {
	return value.IsZero() || (value.Kind() == reflect.Slice || value.Kind() == reflect.Map) && value.Len() == 0
}

func isAmong(names []string, name string) bool {
	for _, each := range names {
		if each == name {
			return true
		}
	}
	return false
}

// isProtobuf is false for a struct that only embeds a message of protobuf: its own fields are
// not caches.
func isProtobuf(of reflect.Type) bool {
	if _, hasMethod := reflect.PtrTo(of).MethodByName("ProtoReflect"); !hasMethod {
		return false
	}
	for i := 0; i < of.NumField(); i++ {
		if of.Field(i).Anonymous {
			return false
		}
	}
	return true
}

// wholeLines gives what is in a file, without a last line that a killed process did not finish: that
// is removed.
func wholeLines(file *os.File) ([]byte, error) {
	lines, err := ioutil.ReadAll(file)
	if err != nil {
		return nil, err
	}
	end := bytes.LastIndexByte(lines, '\n') + 1
	if end < len(lines) {
		err = os.Truncate(file.Name(), int64(end))
	}
	return lines[:end], err
}

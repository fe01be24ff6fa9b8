// This file wraps the transport of a Raft whose servers run in one process, as in a test. It logs a wire
// trace, and it loses, repeats and delays messages. Copy it beside rafttrace.go.
//
//	network := rafttrace.CheckedNetwork(t, []string{"n1", "n2", "n3"})
//	network.StartFaults(seed, electionTimeout)
//
//	node := network.Start("n1")         // for each start of a server
//	call := node.Wrap("n2", peer.Call)  // give this to the Raft instead of peer.Call
//
// In tests that were not written for it, use rafttrace.Record(t) in place of the first two lines.
//
// A call has one result, so the caller never gets a reply twice. The seed chooses the faults, but the
// Raft's goroutines and timers differ from run to run.

package rafttrace

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/ioutil"
	"math/rand"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"
)

// How many requests or replies of a hundred have each fault.
const percentLost, percentRepeated, percentLate = 4, 4, 4

// A late message takes up to so many election timeouts. A split, or the time between two, lasts up to so many.
const longestDelay, longestPhase = 4, 8

var errNoReply = errors.New("rafttrace: no reply")

// Network logs the calls between servers, and disturbs them. Any goroutine may call its methods.
type Network struct {
	// These two name the default, and change nothing.
	RequireCertificate, NoAssumptions bool

	trace  *WireTrace
	closed chan struct{}
	// Nil unless Record has made it. The mutex of the trace guards its fields.
	recording *recording
	// Nil unless a chaos test has made it.
	director director

	mutex   sync.Mutex
	nodes   map[string]*Node
	servers []string // those of the header, or with Record those that are known so far
	firstID int64
	calls   int64
	failure error
	// By a name that several servers have: the key of the one that has started last.
	latest map[string]string

	random     *rand.Rand // nil while there are no faults
	timeout    time.Duration
	leader     string          // the last server that sent entries in a new term
	leaderTerm int             // that term
	isCutOff   map[string]bool // one side of the split
	phaseEnd   time.Time
}

// director chooses the faults in place of StartFaults. The chaos test is one.
type director interface {
	// noteLine gets each line "sent" or "applied" first. It returns false if the server has crashed.
	noteLine(server, event string, text []byte) bool
	// chooseDelays has one delay for each copy of a message that arrives.
	chooseDelays(from, to string) []time.Duration
	reorders() bool
}

// Node is one incarnation of a server in a network.
type Node struct {
	network *Network
	life    Life
	// False while others only call it. The mutex of the network guards it.
	hasStarted bool
	// A line is written under the read lock, so none follows Stop.
	mutex     sync.RWMutex
	isStopped bool
}

// NewNetwork makes a network without faults, which logs to a trace.
func NewNetwork(trace *WireTrace) *Network {
	network := &Network{trace: trace, closed: make(chan struct{}), nodes: map[string]*Node{}, latest: map[string]string{}}
	network.servers = trace.trace.servers
	// If the trace continues an execution, the ids must be new. The file is longer than it has ids.
	if file, err := trace.trace.file.Stat(); err == nil && len(trace.trace.restarted) > 0 {
		network.firstID = file.Size()
	}
	return network
}

// NetworkTest is the part of *testing.T that CheckedNetwork needs.
type NetworkTest interface {
	Test
	Name() string
	Cleanup(func())
	Failed() bool
}

// CheckedNetwork makes a network whose trace is checked at the end of the test: see Check. The trace stays
// in the folder that the variable LOCKSTEP_TRACES names, or else in "traces". That of a passed test replaces
// the one of its last pass.
func CheckedNetwork(test NetworkTest, servers []string, more ...Header) *Network {
	test.Helper()
	must := func(err error) {
		if err != nil {
			test.Fatalf("rafttrace: %v", err)
		}
	}
	folder, name := placeOf(test)
	must(os.MkdirAll(folder, 0o755))
	file, err := ioutil.TempFile(folder, name+"-*.ndjson")
	must(err)
	must(file.Close())
	trace, err := OpenWire(file.Name(), servers, "", more...)
	must(err)
	network := NewNetwork(trace)
	test.Cleanup(func() {
		must(network.Close())
		Check(test, file.Name())
		if !test.Failed() {
			must(os.Rename(file.Name(), filepath.Join(folder, name+".ndjson")))
		}
	})
	return network
}

func placeOf(test NetworkTest) (folder, name string) {
	folder = os.Getenv("LOCKSTEP_TRACES")
	if folder == "" {
		folder = "traces"
	}
	return folder, regexp.MustCompile(`\W`).ReplaceAllString(test.Name(), "_")
}

// Numbered gives the names of servers that are numbered from 0.
func Numbered(count int) (servers []string) {
	for i := 0; i < count; i++ {
		servers = append(servers, strconv.Itoa(i))
	}
	return servers
}

// StartFaults begins to lose, repeat and delay messages, and to split the network. The Raft's election
// timeout scales the delays.
func (n *Network) StartFaults(seed int64, electionTimeout time.Duration) {
	if electionTimeout < time.Millisecond {
		panic("rafttrace: the election timeout is less than 1 ms: give a duration, such as 300*time.Millisecond")
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.random, n.timeout = rand.New(rand.NewSource(seed)), electionTimeout
	n.isCutOff, n.phaseEnd = nil, time.Now().Add(n.upTo(longestPhase))
}

// EndFaults heals the network. Late messages still arrive.
func (n *Network) EndFaults() {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.random, n.isCutOff = nil, nil
}

// Start begins an incarnation of a server. If the server has run before, it logs a restart. The old
// server must no longer be reachable through your transport.
func (n *Network) Start(server interface{}) *Node {
	return n.start(n.keyOf(fmt.Sprint(server)))
}

func (n *Network) start(name string) *Node {
	node := n.register(name)
	n.mutex.Lock()
	hasRun := node.hasStarted
	node.hasStarted = true
	n.mutex.Unlock()
	if !hasRun {
		return node
	}

	node.stop()
	life, err := n.trace.Restarted(name)
	n.note(err)
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.nodes[name] = &Node{network: n, life: life, hasStarted: true}
	return n.nodes[name]
}

// register gives the current incarnation of a server. A transport may keep a call until the first one starts.
func (n *Network) register(server string) *Node {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.nodes[server] == nil {
		n.nodes[server] = &Node{network: n, life: n.trace.Life(server)}
		if n.recording != nil {
			n.servers = append(n.servers, server)
		}
	}
	return n.nodes[server]
}

// Two clusters of one test may have the same names. So a server has a key: its name, and perhaps this mark
// with a number. Only names are in the finished file.
const keyMark = "\x00"

func nameOfKey(key string) string {
	if end := strings.Index(key, keyMark); end >= 0 {
		return key[:end]
	}
	return key
}

func (n *Network) keyOf(name string) string {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if key, isShared := n.latest[name]; isShared {
		return key
	}
	return name
}

func (n *Network) registerAll(names []string) (keys []string) {
	for _, name := range names {
		keys = append(keys, n.register(n.keyOf(name)).life.server)
	}
	return keys
}

// Stop cuts a server off until its next Start. Call it before you copy the storage of a server that still
// runs. Otherwise the trace may have messages that the copy knows nothing of.
func (n *Network) Stop(server interface{}) {
	if node := n.started(n.keyOf(fmt.Sprint(server))); node != nil {
		node.stop()
	}
}

func (node *Node) stop() {
	node.mutex.Lock()
	defer node.mutex.Unlock()
	node.isStopped = true
}

func (node *Node) hasStopped() bool {
	node.mutex.RLock()
	defer node.mutex.RUnlock()
	return node.isStopped
}

// Close ends the trace, and returns the first error of logging. Later calls between the servers fail.
// With Record they go on, and are not logged.
func (n *Network) Close() error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	select {
	case <-n.closed:
	default:
		close(n.closed)
		if err := n.closeTrace(); n.failure == nil {
			n.failure = err
		}
	}
	return n.failure
}

// Call is a blocking call, as in the labs of MIT's 6.5840. It fills the reply, or returns false.
type Call = func(method string, args, reply interface{}) bool

// Wrap gives a call to a peer that is logged and disturbed. The reply must be a pointer to a struct.
func (node *Node) Wrap(peer interface{}, call Call) Call {
	return func(method string, args, reply interface{}) bool {
		request := node.network.encode(node.life.server, args)
		subject := subjectOf(method, request)
		setField(request, "type", subject+"Request")
		return node.exchange(fmt.Sprint(peer), request, args, reply, func(args, fresh interface{}) (encoded, error) {
			if !call(method, args, fresh) {
				return nil, errNoReply
			}
			response := node.network.encode(node.life.server, fresh)
			setField(response, "type", subject+"Response")
			return response, nil
		}) == nil
	}
}

// Applied logs that the state machine gets the command of the entry at this index.
func (node *Node) Applied(index, command interface{}) {
	if director := node.network.director; director != nil {
		director.noteLine(node.life.server, "applied", []byte(fmt.Sprintf(`{"index":%d}`, index)))
	}
	node.log(func(trace *WireTrace) error { return trace.Applied(node.life, index, command) })
}

// Digest logs a digest of the state machine after this index. Equal states need equal digests.
func (node *Node) Digest(index interface{}, digest string) {
	node.log(func(trace *WireTrace) error { return trace.Digest(node.life, index, digest) })
}

// ApplyChannel gives a channel for the Raft, of the same type as the one that the state machine reads. It logs
// each command, and passes all messages on until the server stops. They are structs, as in MIT's labs.
func (node *Node) ApplyChannel(channel interface{}) interface{} {
	out := reflect.ValueOf(channel)
	for _, name := range []string{"CommandValid", "CommandIndex", "Command"} {
		if _, isThere := out.Type().Elem().FieldByName(name); !isThere {
			panic(fmt.Sprintf("rafttrace: %s has no field %s: call node.Applied instead", out.Type().Elem(), name))
		}
	}
	in := reflect.MakeChan(out.Type(), 0)
	go func() {
		defer out.Close()
		for message, isOpen := in.Recv(); isOpen; message, isOpen = in.Recv() {
			if message.FieldByName("CommandValid").Bool() {
				node.Applied(message.FieldByName("CommandIndex").Interface(), message.FieldByName("Command").Interface())
			}
			if node.log(func(*WireTrace) error { return nil }) {
				out.Send(message)
			}
		}
	}()
	return in.Interface()
}

// subjectOf gives the paper's name for a call: by a method such as "Raft.HandleAppendEntries", or by its fields.
func subjectOf(method string, request encoded) string {
	method = method[strings.LastIndexAny(method, "./")+1:]
	isNamed := func(word string) bool { return strings.Contains(plainName(method), word) }
	switch {
	case isNamed("prevote") || fieldOf(request, "prevote") == true || fieldOf(request, "isprevote") == true:
		return "PreVote"
	case isNamed("vote"):
		return "RequestVote"
	case hasField(request, "prevlogindex") && !isNamed("snapshot") || isNamed("append"):
		return "AppendEntries"
	case hasField(request, "lastincludedindex") || isNamed("snapshot"):
		return "InstallSnapshot"
	}
	return method
}

// deliverer makes the real call. It fills a fresh reply, and gives the reply's fields.
type deliverer func(args, fresh interface{}) (encoded, error)

// outcome is how one copy of a request has ended.
type outcome struct {
	reply reflect.Value
	text  jsonText
	err   error
}

// exchange sends a request, and fills the reply with the first one that comes back in time.
func (node *Node) exchange(peer string, request encoded, args, reply interface{}, deliver deliverer) error {
	n, from := node.network, node.life.server
	id, copies, patience := n.plan(from, request)
	text := n.textOf(request, from, peer, id)
	if !node.logText("sent", peer, text) {
		// A stopped server may retry in a loop.
		time.Sleep(10 * time.Millisecond)
		return errNoReply
	}
	trips := n.chooseTrips(from, peer, copies)
	copies = len(trips)
	outcomes := make(chan outcome, copies)
	send := func(args interface{}, travel trip) {
		fresh := reflect.New(reflect.TypeOf(reply).Elem())
		response, err := n.roundTrip(from, peer, id, text, travel, func() (encoded, error) { return deliver(args, fresh.Interface()) })
		outcomes <- outcome{fresh, response, err}
	}
	if n.recording != nil && copies == 1 && patience == 0 {
		// The transport gets the very call that it would get without the wrapper.
		send(args, trips[0])
	} else {
		for _, travel := range trips {
			// The caller may change its arguments once it has given up.
			go send(deepCopy(reflect.ValueOf(args)).Interface(), travel)
		}
	}
	var givesUp <-chan time.Time
	if patience > 0 {
		timer := time.NewTimer(patience)
		defer timer.Stop()
		givesUp = timer.C
	}
	err := errNoReply
	for ; copies > 0; copies-- {
		select {
		case first := <-outcomes:
			if first.err != nil {
				err = first.err
			} else if node.logText("received", peer, first.text) {
				reflect.ValueOf(reply).Elem().Set(first.reply.Elem())
				return nil
			}
		case <-givesUp:
			return errNoReply
		}
	}
	return err
}

// textOf writes a message once for both its ends, and names these. Otherwise the check would take a field
// such as LeaderId for its sender, although that may be unset, or name another server.
func (n *Network) textOf(message encoded, from, to string, id int64) jsonText {
	setField(message, "from", nameOfKey(from))
	setField(message, "to", nameOfKey(to))
	setField(message, "id", uint64(id))
	text, err := appendJSON(make([]byte, 0, 256), message)
	if err != nil {
		// The check rejects a text in place of a message.
		n.note(err)
		text, _ = appendJSON(nil, err.Error())
	}
	return text
}

// roundTrip takes one copy of a request to the peer, and its reply back.
func (n *Network) roundTrip(from, to string, id int64, request jsonText, travel trip, deliver func() (encoded, error)) (jsonText, error) {
	if !travel() {
		return nil, errNoReply
	}
	receiver := n.register(to)
	isListed := n.recording != nil || contains(n.servers, to) || n.started(to) != nil
	if isListed && !receiver.logText("received", from, request) {
		n.sleep(10 * time.Millisecond)
		return nil, errNoReply
	}
	fields, err := deliver()
	if err != nil {
		return nil, err
	}
	if !isListed {
		n.note(fmt.Errorf("%s replies, but is not among the servers %v: list it, or use Record", to, n.servers))
	}
	// If the peer has restarted meanwhile, either incarnation may have replied. Then the reply is
	// lost.
	response := n.textOf(fields, to, from, id)
	if !receiver.logText("sent", from, response) || !n.chooseTrips(to, from, 1)[0]() {
		return nil, errNoReply
	}
	return response, nil
}

func contains(servers []string, server string) bool {
	for _, each := range servers {
		if each == server {
			return true
		}
	}
	return false
}

// plan gives a request its id, says how often it is sent, and when the caller gives up: never, if that is 0.
func (n *Network) plan(from string, request encoded) (id int64, copies int, patience time.Duration) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.calls++
	if request["type"] == "AppendEntriesRequest" {
		if term := termOf(request); term > n.leaderTerm {
			n.leader, n.leaderTerm = from, term
		}
	}
	copies = 1
	if n.happens(percentRepeated) {
		copies = 2
	}
	// In a chaos test, two of three callers give up.
	if n.happens(70) || n.director != nil && n.director.reorders() && n.calls%3 != 0 {
		patience = n.timeout / 2
	}
	return n.firstID + n.calls, copies, patience
}

func termOf(request encoded) int {
	if term, isPlain := request["term"].(uint64); isPlain {
		return int(term)
	}
	term, _ := strconv.Atoi(fmt.Sprint(fieldOf(request, "term")))
	return term
}

func (n *Network) hasFaults() bool {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return n.random != nil || n.director != nil && n.director.reorders()
}

// trip waits as long as one copy of a message takes, and says whether it arrives.
type trip func() bool

// chooseTrips gives at least one trip. A director chooses the number of copies itself.
func (n *Network) chooseTrips(from, to string, copies int) (trips []trip) {
	if n.director == nil {
		for ; copies > 0; copies-- {
			trips = append(trips, func() bool { return n.travel(from, to) })
		}
		return trips
	}
	for _, delay := range n.director.chooseDelays(from, to) {
		delay := delay
		trips = append(trips, func() bool { return n.sleep(delay) })
	}
	if trips != nil {
		return trips
	}
	// A loss takes time too, because a Raft may retry at once.
	return []trip{func() bool {
		n.sleep(n.timeout / 10)
		return false
	}}
}

// travel waits as long as a message takes, and says whether it arrives. A loss takes time too.
func (n *Network) travel(from, to string) bool {
	n.mutex.Lock()
	n.changeSplit()
	var delay time.Duration
	isLost := n.happens(percentLost) || n.isCutOff[from] != n.isCutOff[to]
	if isLost {
		delay = n.upTo(0.5)
	} else if n.happens(percentLate) {
		delay = n.upTo(longestDelay)
	} else if n.random != nil {
		delay = n.upTo(0.05)
	}
	n.mutex.Unlock()
	return n.sleep(delay) && !isLost
}

// changeSplit heals or splits the network when its time has come. Every second split cuts off the leader.
func (n *Network) changeSplit() {
	if n.random == nil || time.Now().Before(n.phaseEnd) {
		return
	}
	n.phaseEnd = time.Now().Add(n.upTo(longestPhase))
	if n.isCutOff != nil && n.happens(70) {
		n.isCutOff = nil
		return
	}
	n.isCutOff = map[string]bool{}
	percent := 50
	if n.happens(50) {
		n.isCutOff[n.leader], percent = true, 15
	}
	for _, server := range n.servers {
		n.isCutOff[server] = n.isCutOff[server] || n.happens(percent)
	}
}

func (n *Network) happens(percent int) bool { return n.random != nil && n.random.Intn(100) < percent }

// upTo gives a random time of up to so many election timeouts.
func (n *Network) upTo(timeouts float64) time.Duration {
	return time.Duration(n.random.Float64() * timeouts * float64(n.timeout))
}

// sleep returns false if the network is closed first.
func (n *Network) sleep(duration time.Duration) bool {
	if duration == 0 {
		return true
	}
	timer := time.NewTimer(duration)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-n.closed:
		return false
	}
}

// started gives nil for a server that has never started.
func (n *Network) started(server string) *Node {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if node := n.nodes[server]; node != nil && node.hasStarted {
		return node
	}
	return nil
}

// note keeps the first error for Close.
func (n *Network) note(err error) {
	if err == nil {
		return
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.failure == nil && !errors.Is(err, os.ErrClosed) {
		n.failure = err
	}
}

// encode gives the fields of a message. If it cannot, the trace gets a line that the check rejects.
func (n *Network) encode(server string, message interface{}) encoded {
	n.trace.trace.mutex.Lock()
	fields, err := n.trace.encode(message)
	if err != nil {
		_ = n.trace.write(server, "sent", err.Error())
		fields = encoded{}
	}
	n.trace.trace.mutex.Unlock()
	n.note(err)
	return fields
}

// logText writes a line whose value is encoded already. The peer is the server itself if it is no message.
func (node *Node) logText(event, peer string, text jsonText) bool {
	if director := node.network.director; director != nil && event != "received" {
		if node.hasStopped() || !director.noteLine(node.life.server, event, text) {
			return false
		}
	}
	// To allocate under the lock of the trace would hold up all servers.
	var life, value interface{} = node.life, text
	return node.log(func(trace *WireTrace) error {
		return trace.log(life, event, func() (interface{}, error) {
			if recording := node.network.recording; recording != nil && peer != node.life.server {
				recording.last().join(node.life.server, peer)
			}
			return value, nil
		})
	})
}

// log says whether the line was written.
func (node *Node) log(write func(*WireTrace) error) bool {
	node.mutex.RLock()
	defer node.mutex.RUnlock()
	if node.isStopped {
		return false
	}
	err := write(node.network.trace)
	node.network.note(err)
	return err == nil
}

// deepCopy copies all that a wire format would: it shares only what unexported fields point to.
func deepCopy(value reflect.Value) reflect.Value {
	copied := reflect.New(value.Type()).Elem()
	copied.Set(value)
	switch kind := value.Kind(); {
	case kind == reflect.Struct:
		for i := 0; i < value.NumField(); i++ {
			if copied.Field(i).CanSet() {
				copied.Field(i).Set(deepCopy(value.Field(i)))
			}
		}
	case value.IsZero():
	case kind == reflect.Ptr:
		copied.Set(deepCopy(value.Elem()).Addr())
	case kind == reflect.Interface:
		copied.Set(deepCopy(value.Elem()))
	case kind == reflect.Map:
		copied.Set(reflect.MakeMap(value.Type()))
		for each := value.MapRange(); each.Next(); {
			copied.SetMapIndex(each.Key(), deepCopy(each.Value()))
		}
	case kind == reflect.Slice || kind == reflect.Array:
		if kind == reflect.Slice {
			copied.Set(reflect.MakeSlice(value.Type(), value.Len(), value.Len()))
			reflect.Copy(copied, value)
		}
		for i := 0; i < value.Len() && value.Type().Elem().Kind() != reflect.Uint8; i++ {
			if item := copied.Index(i); !isFlat(item) {
				item.Set(deepCopy(item))
			}
		}
	}
	return copied
}

// The rest of this file is for tests that were not written for the wrapper.

// All servers wait while the buffer is written, so it has room for all lines of most tests.
const recordingBuffer = 8 << 20

// recorded has the network of each running test.
var recorded = struct {
	sync.Mutex
	byTest map[NetworkTest]*Network
}{byTest: map[NetworkTest]*Network{}}

// Record gives the network of a test: the same one in each call, until that is closed. It needs no names,
// because servers register when they start. It checks nothing: run `lockstep check` after all tests.
//
// The test gets a new file with its name, in the folder of CheckedNetwork. Servers that never call each other
// are separate clusters, and each cluster is a trace in that file.
func Record(test NetworkTest, more ...Header) *Network {
	test.Helper()
	return recordNetwork(test, "", more)
}

// RecordAs is Record in a file with this name: "log/election" gives "traces/log/election.ndjson". Use it
// where several tests share one testing.T, as in Ginkgo. Call it before Record and NewRaft, which then give
// the same network. Close that network before you record the next one under another name.
func RecordAs(test NetworkTest, name string, more ...Header) *Network {
	test.Helper()
	if strings.Trim(name, "/") == "" {
		test.Fatalf("rafttrace: RecordAs needs a name, such as %q", "log/election")
	}
	return recordNetwork(test, name, more)
}

// recordNetwork takes an empty name for that of the test.
func recordNetwork(test NetworkTest, name string, more []Header) *Network {
	test.Helper()
	recorded.Lock()
	defer recorded.Unlock()
	if network := recorded.byTest[test]; network != nil && !network.isClosed() {
		if name != "" && name != network.recording.name {
			test.Fatalf("rafttrace: the test has a network already: call RecordAs first, or close that network")
		}
		return network
	}
	network, err := startRecording(test, name, more)
	if err != nil {
		test.Fatalf("rafttrace: %v", err)
	}
	recorded.byTest[test] = network
	test.Cleanup(func() {
		recorded.Lock()
		delete(recorded.byTest, test)
		recorded.Unlock()
		if err := network.Close(); err != nil {
			test.Fatalf("rafttrace: %v", err)
		}
		if log, canLog := test.(interface{ Logf(string, ...interface{}) }); canLog && network.recording.doubt != "" {
			log.Logf("rafttrace: %s", network.recording.doubt)
		}
	})
	return network
}

func (n *Network) isClosed() bool {
	select {
	case <-n.closed:
		return true
	default:
		return false
	}
}

func startRecording(test NetworkTest, name string, more []Header) (*Network, error) {
	folder, stem := placeOf(test)
	for position, part := range strings.FieldsFunc(name, func(letter rune) bool { return letter == '/' }) {
		if position > 0 {
			folder = filepath.Join(folder, stem)
		}
		stem = regexp.MustCompile(`\W`).ReplaceAllString(part, "_")
	}
	path, err := createFile(folder, stem)
	if err != nil {
		return nil, err
	}
	trace, err := OpenWire(path, nil, "")
	if err != nil {
		return nil, err
	}
	file := trace.trace.file
	network := NewNetwork(trace)
	network.recording = &recording{file: file, buffer: bufio.NewWriterSize(file, recordingBuffer), name: name, more: more}
	network.recording.parts = []*part{{links: map[string]string{}}}
	network.recording.firstVoters, network.recording.follows = map[string][]string{}, map[string]string{}
	trace.out = network.recording
	// The headers come last. If the process dies first, the check asks about this file.
	return network, file.Truncate(0)
}

// createFile replaces no trace, because a test of the same name may have left a fault there.
func createFile(folder, name string) (string, error) {
	// A test may change its folder.
	folder, err := filepath.Abs(folder)
	if err == nil {
		err = os.MkdirAll(folder, 0o755)
	}
	if err != nil {
		return "", err
	}
	name = name[:smaller(len(name), 200)]
	path := filepath.Join(folder, name+".ndjson")
	for number := 2; ; number++ {
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
		if err == nil {
			return path, file.Close()
		} else if !os.IsExist(err) {
			return "", err
		}
		path = filepath.Join(folder, fmt.Sprintf("%s-%d.ndjson", name, number))
	}
}

// Voters names the first voters of one cluster of Record. Without it, all servers of the cluster vote.
func (n *Network) Voters(voters ...string) {
	keys := n.registerAll(voters)
	n.changeRecording("Voters", func(r *recording) { r.last().addVoters(keys) })
}

// EndSetUp says that the test's set-up is over: see Trace.EndSetUp. It holds for all clusters of the network.
func (n *Network) EndSetUp(voters ...string) {
	if n.recording == nil {
		n.note(n.trace.EndSetUp(voters...))
		return
	}
	n.endSetUp(n.registerAll(voters))
}

func (n *Network) endSetUp(keys []string) {
	n.changeRecording("EndSetUp", func(r *recording) {
		setUp := r.last()
		setUp.isDropped = len(r.parts) == 1 || setUp.size == 0
		r.beginPart(keys)
		for one, other := range setUp.links {
			r.last().join(one, other)
		}
		n.trace.lines = map[string]int{}
	})
}

// Forced marks a step outside the protocol, such as a forced restore or recovery, in a network of Record.
// It ends the trace, runs the step without logging, and begins a trace with a late start. The step may be
// nil while the servers are stopped. Name the voters after it, unless they are still the first ones.
func (n *Network) Forced(step func() error, voters ...string) error {
	return n.force(step, n.registerAll(voters))
}

func (n *Network) force(step func() error, keys []string) error {
	n.changeRecording("Forced", func(r *recording) { r.pauses++ })
	defer n.changeRecording("Forced", func(r *recording) {
		r.beginPart(keys)
		r.pauses--
		n.trace.lines = map[string]int{}
	})
	if step == nil {
		return nil
	}
	return step()
}

func (n *Network) changeRecording(method string, change func(*recording)) {
	if n.recording == nil {
		panic("rafttrace: " + method + " needs a network of Record, because others write their header first")
	}
	n.trace.trace.mutex.Lock()
	defer n.trace.trace.mutex.Unlock()
	change(n.recording)
}

// closeTrace needs the mutex of the network.
func (n *Network) closeTrace() (err error) {
	if n.recording == nil {
		return n.trace.Close()
	}
	n.random, n.isCutOff = nil, nil
	n.changeRecording("Close", func(r *recording) {
		r.pauses++
		err = r.finish(n.servers)
	})
	return err
}

// recording collects the lines of a test. Only its end shows which servers belong together.
type recording struct {
	// name is that of RecordAs, or empty.
	name string

	file   *os.File
	buffer *bufio.Writer
	more   []Header
	parts  []*part
	pauses int // lines are left out while it is positive

	// A wrapper that knows its library fills the rest.
	roster      interface{}         // its own record of the servers
	firstVoters map[string][]string // by a server's key: the names that its first configuration has
	together    [][]string          // the keys of each first configuration, as far as they are known
	follows     map[string]string   // from a server with a new store to the stopped one that had its name
	doubt       string              // why the test cannot be recorded
}

// part is what lies between two forced steps.
type part struct {
	start, size int64             // of its lines in the file
	links       map[string]string // from each server of a cluster, they lead to the same one
	voterSets   [][]string
	isDropped   bool // it is a set-up
}

// beginPart keeps the voters of the clusters that get no new ones.
func (r *recording) beginPart(voters []string) {
	next := &part{start: r.last().start + r.last().size, links: map[string]string{}}
	next.addVoters(voters)
	for _, earlier := range r.last().voterSets {
		next.addVoters(earlier)
	}
	for _, keys := range r.together {
		if !next.hasVoterAmong(keys) {
			next.joinAll(keys)
		}
	}
	r.parts = append(r.parts, next)
}

func (r *recording) last() *part { return r.parts[len(r.parts)-1] }

func (r *recording) Write(line []byte) (int, error) {
	if r.pauses > 0 {
		return len(line), nil
	}
	r.last().size += int64(len(line))
	return r.buffer.Write(line)
}

// finish replaces the file by one that has a header and the lines for each cluster of each part.
func (r *recording) finish(servers []string) error {
	whole, err := os.Create(r.file.Name() + ".tmp")
	if err != nil {
		return err
	}
	out := bufio.NewWriterSize(whole, 1<<16)
	failures := []error{r.buffer.Flush()}
	for _, part := range r.parts {
		for _, cluster := range part.clusters(servers) {
			r.requireOwnNames(cluster)
		}
	}
	for number, part := range r.parts {
		if part.isDropped || r.doubt != "" {
			continue
		}
		for _, cluster := range part.clusters(servers) {
			lines := io.NewSectionReader(r.file, part.start, part.size)
			failures = append(failures, json.NewEncoder(out).Encode(r.header(number, cluster)), r.copyLines(out, lines, cluster))
		}
	}
	if r.doubt != "" {
		// The check rejects this line, so that the test does not count as checked.
		line := map[string]string{"server": nameOfKey(servers[0]), "sent": "rafttrace: " + r.doubt}
		failures = append(failures, json.NewEncoder(out).Encode(r.header(0, servers)), json.NewEncoder(out).Encode(line))
	}
	for _, err := range append(failures, out.Flush(), whole.Close(), r.file.Close()) {
		if err != nil {
			return err
		}
	}
	if err := os.Rename(whole.Name(), r.file.Name()); err != nil || len(servers) > 0 {
		return err
	}
	return os.Remove(r.file.Name())
}

// requireOwnNames lets two servers of a cluster have one name only if one has replaced the other.
func (r *recording) requireOwnNames(cluster []string) {
	last := map[string]string{}
	for _, key := range cluster {
		name := nameOfKey(key)
		if earlier, isTaken := last[name]; isTaken && r.follows[key] != earlier {
			r.giveUp("two servers have the name " + name + ", and seem to be in one cluster")
		}
		last[name] = key
	}
}

func (r *recording) giveUp(reason string) {
	if r.doubt == "" {
		r.doubt = "this test is not recorded, because " + reason + ". Give each cluster its own names, and shut a server down before it starts again."
		r.pauses++
	}
}

func namesOfKeys(keys []string) (names []string) {
	for _, key := range keys {
		names = append(names, nameOfKey(key))
	}
	return union(names, nil)
}

func (r *recording) findVoters(number int, cluster []string) []string {
	for _, voters := range r.parts[number].voterSets {
		if contains(cluster, voters[0]) {
			return namesOfKeys(voters)
		}
	}
	for _, key := range cluster {
		if voters := r.firstVoters[key]; len(voters) > 0 {
			return voters
		}
	}
	return nil
}

func (r *recording) header(number int, cluster []string) Header {
	voters := r.findVoters(number, cluster)
	header := Header{"format": "lockstep-raft-wire", "version": 1, "servers": union(namesOfKeys(cluster), voters)}
	for _, fields := range r.more {
		for name, value := range fields {
			header[name] = value
		}
	}
	if number > 0 {
		header["lateStart"] = true
	}
	if voters != nil {
		header["voters"] = voters
	}
	return header
}

// copyLines copies those of a cluster, with names in place of keys.
func (r *recording) copyLines(out *bufio.Writer, lines io.Reader, cluster []string) error {
	var keys, names [][]byte
	var isRestart []bool
	for _, key := range cluster {
		keys = append(keys, appendString([]byte(`{"server":`), key))
		names = append(names, appendString([]byte(`{"server":`), nameOfKey(key)))
		isRestart = append(isRestart, r.follows[key] != "" && contains(cluster, r.follows[key]))
	}
	for in := bufio.NewReaderSize(lines, 1<<16); ; {
		line, err := in.ReadBytes('\n')
		for i, key := range keys {
			if err != nil || !bytes.HasPrefix(line, key) {
				continue
			}
			// The writer keeps its first error for Flush.
			if isRestart[i] {
				fmt.Fprintf(out, "%s,\"seq\":0,\"restarted\":true}\n", names[i])
				isRestart[i] = false
			}
			out.Write(names[i])
			out.Write(line[len(key):])
		}
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
	}
}

// addVoters does nothing if one of them is a voter already.
func (p *part) addVoters(voters []string) {
	if len(voters) > 0 && !p.hasVoterAmong(voters) {
		p.voterSets = append(p.voterSets, append([]string{}, voters...))
		p.joinAll(voters)
	}
}

func (p *part) hasVoterAmong(servers []string) bool {
	for _, known := range p.voterSets {
		for _, server := range servers {
			if contains(known, server) {
				return true
			}
		}
	}
	return false
}

func (p *part) joinAll(servers []string) {
	for _, server := range servers {
		p.join(servers[0], server)
	}
}

func (p *part) join(one, other string) {
	if one, other = p.root(one), p.root(other); one != other {
		p.links[other] = one
	}
}

func (p *part) root(server string) string {
	if next, isLinked := p.links[server]; isLinked {
		return p.root(next)
	}
	return server
}

// clusters keeps the order of the servers, so a cluster has the same place in each run.
func (p *part) clusters(servers []string) (clusters [][]string) {
	places := map[string]int{}
	for _, server := range servers {
		root := p.root(server)
		if _, isKnown := places[root]; !isKnown {
			places[root], clusters = len(clusters), append(clusters, nil)
		}
		clusters[places[root]] = append(clusters[places[root]], server)
	}
	return clusters
}

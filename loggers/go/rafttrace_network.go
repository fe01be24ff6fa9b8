// This file wraps the transport of a Raft whose servers run in one process, as in a test. It logs a wire
// trace, and it loses, repeats and delays messages. Copy it beside rafttrace.go.
//
//	network := rafttrace.CheckedNetwork(t, []string{"n1", "n2", "n3"})
//	network.StartFaults(seed, electionTimeout)
//
//	node := network.Start("n1")         // for each start of a server
//	call := node.Wrap("n2", peer.Call)  // give this to the Raft instead of peer.Call
//
// A call has one result, so the caller never gets a reply twice. The seed chooses the faults, but the
// Raft's goroutines and timers differ from run to run.

package rafttrace

import (
	"errors"
	"fmt"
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
	// RequireCertificate lets the verdict UNCERTIFIED fail the test of CheckedNetwork.
	RequireCertificate bool

	trace  *WireTrace
	closed chan struct{}

	mutex   sync.Mutex
	nodes   map[string]*Node
	firstID int64
	calls   int64
	failure error

	random     *rand.Rand // nil while there are no faults
	timeout    time.Duration
	leader     string          // the last server that sent entries in a new term
	leaderTerm int             // that term
	isCutOff   map[string]bool // one side of the split
	phaseEnd   time.Time
}

// Node is one incarnation of a server in a network.
type Node struct {
	network *Network
	life    Life
	// A line is written under the read lock, so none follows Stop.
	mutex     sync.RWMutex
	isStopped bool
}

// NewNetwork makes a network without faults, which logs to a trace.
func NewNetwork(trace *WireTrace) *Network {
	network := &Network{trace: trace, closed: make(chan struct{}), nodes: map[string]*Node{}}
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
	folder := os.Getenv("LOCKSTEP_TRACES")
	if folder == "" {
		folder = "traces"
	}
	must(os.MkdirAll(folder, 0o755))
	name := regexp.MustCompile(`\W`).ReplaceAllString(test.Name(), "_")
	file, err := ioutil.TempFile(folder, name+"-*.ndjson")
	must(err)
	must(file.Close())
	trace, err := OpenWire(file.Name(), servers, "", more...)
	must(err)
	network := NewNetwork(trace)
	test.Cleanup(func() {
		must(network.Close())
		if network.RequireCertificate {
			CheckCertified(test, file.Name())
		} else {
			Check(test, file.Name())
		}
		if !test.Failed() {
			must(os.Rename(file.Name(), filepath.Join(folder, name+".ndjson")))
		}
	})
	return network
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
	node := &Node{network: n, life: n.trace.Life(server)}
	if n.node(fmt.Sprint(server)) != nil {
		n.Stop(server)
		var err error
		node.life, err = n.trace.Restarted(server)
		n.note(err)
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.nodes[fmt.Sprint(server)] = node
	return node
}

// Stop cuts a server off until its next Start. Call it before you copy the storage of a server that still
// runs. Otherwise the trace may have messages that the copy knows nothing of.
func (n *Network) Stop(server interface{}) {
	if node := n.node(fmt.Sprint(server)); node != nil {
		node.mutex.Lock()
		defer node.mutex.Unlock()
		node.isStopped = true
	}
}

// Close fails all calls from now on, and closes the trace. It returns the first error of logging.
func (n *Network) Close() error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	select {
	case <-n.closed:
	default:
		close(n.closed)
		if err := n.trace.Close(); n.failure == nil {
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
		// The caller may change its arguments once it has given up.
		args = deepCopy(reflect.ValueOf(args)).Interface()
		request := node.network.encode(args)
		subject := subjectOf(method, request)
		setField(request, "type", subject+"Request")
		return node.exchange(fmt.Sprint(peer), request, reply, func(fresh interface{}) (encoded, error) {
			if !call(method, deepCopy(reflect.ValueOf(args)).Interface(), fresh) {
				return nil, errNoReply
			}
			response := node.network.encode(fresh)
			setField(response, "type", subject+"Response")
			return response, nil
		}) == nil
	}
}

// Applied logs that the state machine gets the command of the entry at this index.
func (node *Node) Applied(index, command interface{}) {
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
type deliverer func(fresh interface{}) (encoded, error)

// outcome is how one copy of a request has ended.
type outcome struct {
	reply  reflect.Value
	fields encoded
	err    error
}

// exchange sends a request, and fills the reply with the first one that comes back in time.
func (node *Node) exchange(peer string, request encoded, reply interface{}, deliver deliverer) error {
	n := node.network
	withEnds(request, node.life.server, peer)
	id, copies, patience := n.plan(node.life.server, request)
	if !node.sent(To(peer, request).WithID(id)) {
		// A stopped server may retry in a loop.
		time.Sleep(10 * time.Millisecond)
		return errNoReply
	}
	outcomes := make(chan outcome, copies)
	for i := 0; i < copies; i++ {
		go func() {
			fresh := reflect.New(reflect.TypeOf(reply).Elem())
			fields, err := n.roundTrip(node.life.server, peer, id, request, fresh.Interface(), deliver)
			outcomes <- outcome{fresh, fields, err}
		}()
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
			} else if node.received(From(peer, first.fields).WithID(id)) {
				reflect.ValueOf(reply).Elem().Set(first.reply.Elem())
				return nil
			}
		case <-givesUp:
			return errNoReply
		}
	}
	return err
}

// withEnds names both ends of a message. Otherwise the check would take a field such as LeaderId for its
// sender, although that may be unset, or name another server.
func withEnds(message encoded, from, to string) {
	setField(message, "from", from)
	setField(message, "to", to)
}

// roundTrip takes one copy of a request to the peer, and its reply back.
func (n *Network) roundTrip(from, to string, id int64, request encoded, fresh interface{}, deliver deliverer) (encoded, error) {
	if !n.travel(from, to) {
		return nil, errNoReply
	}
	receiver := n.node(to)
	if receiver == nil || !receiver.received(From(from, request).WithID(id)) {
		n.sleep(10 * time.Millisecond)
		return nil, errNoReply
	}
	response, err := deliver(fresh)
	if err != nil {
		return nil, err
	}
	withEnds(response, to, from)
	// If the peer has restarted meanwhile, either incarnation may have replied. Then the reply is
	// lost.
	if !receiver.sent(To(from, response).WithID(id)) || !n.travel(to, from) {
		return nil, errNoReply
	}
	return response, nil
}

// plan gives a request its id, says how often it is sent, and when the caller gives up: never, if that is 0.
func (n *Network) plan(from string, request encoded) (id int64, copies int, patience time.Duration) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.calls++
	if request["type"] == "AppendEntriesRequest" {
		if term, _ := strconv.Atoi(fmt.Sprint(fieldOf(request, "term"))); term > n.leaderTerm {
			n.leader, n.leaderTerm = from, term
		}
	}
	copies = 1
	if n.happens(percentRepeated) {
		copies = 2
	}
	if n.happens(70) {
		patience = n.timeout / 2
	}
	return n.firstID + n.calls, copies, patience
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
	for _, server := range n.trace.trace.servers {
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
	timer := time.NewTimer(duration)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-n.closed:
		return false
	}
}

func (n *Network) node(server string) *Node {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return n.nodes[server]
}

// note keeps the first error for Close.
func (n *Network) note(err error) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.failure == nil && !errors.Is(err, os.ErrClosed) {
		n.failure = err
	}
}

// encode gives the fields of a message. If it cannot, the trace gets a line that the check rejects.
func (n *Network) encode(message interface{}) encoded {
	n.trace.trace.mutex.Lock()
	fields, err := n.trace.encode(message)
	if err != nil {
		_ = n.trace.write(n.trace.trace.servers[0], "sent", err.Error())
		fields = encoded{}
	}
	n.trace.trace.mutex.Unlock()
	n.note(err)
	return fields
}

func (node *Node) sent(message Message) bool {
	return node.log(func(trace *WireTrace) error { return trace.Sent(node.life, message) })
}

func (node *Node) received(message Message) bool {
	return node.log(func(trace *WireTrace) error { return trace.Received(node.life, message) })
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

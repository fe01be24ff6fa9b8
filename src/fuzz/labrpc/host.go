// The process of one server for `lockstep fuzz --labrpc`. It calls the lab's interface as the lines
// on its standard input say, and reports what the Raft does. It decides nothing: see events.ts.
//
// The types of the lab differ by year, so it reaches them by reflection. It keeps to Go 1.15,
// because the user's go.mod sets the version of the language.
package main

import (
	"bufio"
	"bytes"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"reflect"
	"regexp"
	"runtime"
	"sync"
	"time"

	raft "LOCKSTEP_RAFT_PACKAGE"
)

const (
	tick = 100 * time.Millisecond
	// A Raft whose GetState takes so many ticks is stuck.
	ticksUntilStuck = 50
	// The longest time that the lab's network lets a call wait.
	longestCall = 7 * time.Second
	// It stands for a map or for bytes. If they are the entries, the messages then get no verdict.
	opaque = "(not shown)"
)

type object = map[string]interface{}

type order struct {
	Order, Method                           string
	ID, Me, Servers, Command, SnapshotEvery int
	AsksToInstall, ReadsDuringMake          bool
	Nanoseconds                             int64
	Gob                                     []byte
}

// A Raft from its Make to its crash.
type incarnation struct {
	// Closed when Make has returned. Only then may rf be read.
	made      chan struct{}
	rf        interface{}
	persister reflect.Value
	isCrashed bool
}

var (
	// simulated.go replaces these three.
	output io.Writer = os.Stdout
	run              = serve
	settle func()

	began time.Time
	// It guards isCrashed, and the variables below.
	lock sync.Mutex
	// The persister's content at the last output. A crash loses what was saved later.
	storedState, storedSnapshot []byte
	lastCall                    int
	// An open call gets the bytes of its reply, or nil if it has failed.
	calls = map[int]chan []byte{}
)

func main() {
	os.Stdout = os.Stderr
	run()
}

func serve() {
	began = time.Now()
	orders := json.NewDecoder(bufio.NewReader(os.Stdin))
	var current *incarnation
	for {
		var next order
		if orders.Decode(&next) != nil {
			return
		}
		switch next.Order {
		case "make":
			current = makeRaft(next)
		case "crash":
			current.crash()
		case "start":
			go current.start(next.Command)
		case "handle":
			go current.handle(next)
		case "return":
			endCall(next.ID, next.Gob)
		case "sleep":
			time.Sleep(time.Duration(next.Nanoseconds))
		case "settle":
			settle()
		}
	}
}

// Returns false after the crash. Nothing that the Raft does then has an effect.
func (server *incarnation) emit(event object) bool {
	lock.Lock()
	defer lock.Unlock()
	if server.isCrashed {
		return false
	}
	// A copy has a state and a snapshot that belong together.
	source := server.persister
	if copyOf := methodOf(source, "Copy", "Checkpoint"); copyOf.IsValid() {
		source = invoke(copyOf)[0]
	}
	read := func(name string) []byte {
		return append([]byte(nil), invoke(methodOf(source, name))[0].Bytes()...)
	}
	storedState, storedSnapshot = read("ReadRaftState"), read("ReadSnapshot")
	event["hasSaved"], event["at"] = len(storedState) > 0, time.Since(began).Milliseconds()
	line, err := json.Marshal(event)
	must(err)
	// The mark sets a line apart from what the Raft prints.
	output.Write([]byte("\x1e" + string(line) + "\n"))
	return true
}

func makeRaft(settings order) *incarnation {
	constructor := reflect.ValueOf(raft.Make)
	parameter := constructor.Type().In
	server := &incarnation{made: make(chan struct{}), persister: reflect.New(parameter(2).Elem())}
	peers := reflect.MakeSlice(parameter(0), settings.Servers, settings.Servers)
	for peer := 0; peer < settings.Servers; peer++ {
		end := reflect.New(parameter(0).Elem().Elem())
		end.Elem().FieldByName("LockstepCall").Set(reflect.ValueOf(server.callerOf(peer)))
		peers.Index(peer).Set(end)
	}
	if len(storedState)+len(storedSnapshot) > 0 {
		invoke(methodOf(server.persister, "SaveStateAndSnapshot", "Save"), storedState, storedSnapshot)
	}
	applyCh := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, parameter(3).Elem()), 0)
	commands := commandsIn(storedSnapshot)
	server.emit(object{"event": "ready", "commands": commands})
	go server.watch()
	go func() {
		early := make(chan []reflect.Value, 1)
		if settings.ReadsDuringMake {
			go func() { early <- receiveUntil(server.made, applyCh) }()
		} else {
			early <- nil
		}
		result := invoke(constructor, peers.Interface(), settings.Me, server.persister.Interface(), applyCh.Interface())
		server.rf = result[0].Interface()
		close(server.made)
		server.apply(<-early, applyCh, commands, settings)
	}()
	return server
}

// What comes on a channel until another one is closed.
func receiveUntil(end chan struct{}, channel reflect.Value) (messages []reflect.Value) {
	cases := []reflect.SelectCase{{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(end)}, {Dir: reflect.SelectRecv, Chan: channel}}
	for {
		_, message, isOpen := reflect.Select(cases)
		if !isOpen {
			return messages
		}
		messages = append(messages, message)
	}
}

func (server *incarnation) crash() {
	lock.Lock()
	defer lock.Unlock()
	server.isCrashed = true
	go func() {
		<-server.made
		if rf, canBeKilled := server.rf.(interface{ Kill() }); canBeKilled {
			rf.Kill()
		}
	}()
}

func (server *incarnation) start(command int) {
	<-server.made
	result := server.call("Start", command)
	server.emit(object{"event": "started", "command": command, "index": result[0].Int(), "term": result[1].Int(), "isLeader": result[2].Bool()})
}

// Authors give the parameters and results types of their own, which no Go interface would fit.
func (server *incarnation) call(name string, arguments ...interface{}) []reflect.Value {
	return invoke(server.method(name), arguments...)
}

func (server *incarnation) method(name string) reflect.Value {
	method := methodOf(reflect.ValueOf(server.rf), name)
	if !method.IsValid() {
		panic("the Raft has no method " + name)
	}
	return method
}

// Takes the place of ClientEnd.Call. Values travel as gob, as they do in the lab.
func (server *incarnation) callerOf(peer int) func(string, interface{}, interface{}) bool {
	return func(method string, args interface{}, reply interface{}) bool {
		encoded, fields := encode(reflect.ValueOf(args))
		returned := make(chan []byte, 1)
		lock.Lock()
		lastCall++
		id := lastCall
		calls[id] = returned
		lock.Unlock()
		defer time.AfterFunc(longestCall, func() { endCall(id, nil) }).Stop()
		server.emit(object{"event": "called", "id": id, "peer": peer, "method": method, "gob": encoded, "fields": fields})
		answer := <-returned
		if answer != nil {
			must(gob.NewDecoder(bytes.NewReader(answer)).Decode(reply))
		}
		return answer != nil
	}
}

func endCall(id int, answer []byte) {
	lock.Lock()
	defer lock.Unlock()
	if returned, isOpen := calls[id]; isOpen {
		delete(calls, id)
		returned <- answer
	}
}

func (server *incarnation) handle(request order) {
	<-server.made
	handler := server.method(request.Method)
	args := reflect.New(handler.Type().In(0))
	must(gob.NewDecoder(bytes.NewReader(request.Gob)).DecodeValue(args))
	reply := reflect.New(handler.Type().In(1).Elem())
	handler.Call([]reflect.Value{args.Elem(), reply})
	encoded, fields := encode(reply)
	server.emit(object{"event": "replied", "id": request.ID, "gob": encoded, "fields": fields})
}

// The fields are read from the bytes. A Raft with a data race may change the value meanwhile.
func encode(value reflect.Value) (encoded []byte, fields interface{}) {
	var buffer bytes.Buffer
	must(gob.NewEncoder(&buffer).EncodeValue(value))
	encoded = buffer.Bytes()
	sent := reflect.New(value.Type())
	must(gob.NewDecoder(bytes.NewReader(encoded)).DecodeValue(sent))
	return encoded, view(sent, nil)
}

// A value as JSON, without its bytes. An item of a list gets the field Command, whatever its author
// calls it: only a command has the type interface{}.
func view(value reflect.Value, item object) interface{} {
	switch value.Kind() {
	case reflect.Invalid, reflect.Chan, reflect.Func:
		return nil
	case reflect.Map:
		return opaque
	case reflect.Ptr:
		return view(value.Elem(), item)
	case reflect.Interface:
		inner := view(value.Elem(), nil)
		if item == nil || item["Command"] != nil {
			return inner
		}
		item["Command"] = inner
		return nil
	case reflect.Slice, reflect.Array:
		if value.Type().Elem().Kind() == reflect.Uint8 {
			return opaque
		}
		list := make([]interface{}, value.Len())
		for index := range list {
			found := object{}
			list[index] = view(value.Index(index), found)
			if fields, isObject := list[index].(object); isObject && len(found) > 0 {
				fields["Command"] = found["Command"]
			} else if len(found) > 0 {
				list[index] = found["Command"]
			}
		}
		return list
	case reflect.Struct:
		fields := object{}
		for index := 0; index < value.NumField(); index++ {
			if field := value.Type().Field(index); field.PkgPath == "" {
				if inner := view(value.Field(index), item); inner != nil {
					fields[field.Name] = inner
				}
			}
		}
		return fields
	}
	return value.Interface()
}

// Reads the channel of applied commands. Like the lab's tester, it calls Snapshot before it reads on.
func (server *incarnation) apply(early []reflect.Value, applyCh reflect.Value, commands []int, settings order) {
	// In 2020, snapshots were not a part of the interface. Each author made up their own.
	compactor, hasSnapshots := server.rf.(interface{ Snapshot(int, []byte) })
	installer, canDecline := server.rf.(interface{ CondInstallSnapshot(int, int, []byte) bool })
	for _, name := range []string{"SnapshotValid", "Snapshot", "SnapshotIndex", "SnapshotTerm"} {
		_, hasField := applyCh.Type().Elem().FieldByName(name)
		hasSnapshots = hasSnapshots && hasField
	}
	for {
		var message reflect.Value
		if len(early) > 0 {
			message, early = early[0], early[1:]
		} else if next, isOpen := applyCh.Recv(); isOpen {
			message = next
		} else {
			return
		}
		field := message.FieldByName
		if hasSnapshots && field("SnapshotValid").Bool() {
			term, index := int(field("SnapshotTerm").Int()), int(field("SnapshotIndex").Int())
			snapshot := field("Snapshot").Bytes()
			if settings.AsksToInstall && canDecline && !installer.CondInstallSnapshot(term, index, snapshot) {
				continue
			}
			commands = commandsIn(snapshot)
			server.emit(object{"event": "installed", "index": index, "commands": commands})
		} else if field("CommandValid").Bool() {
			index := int(field("CommandIndex").Int())
			// A command that the Raft has made itself counts as 0.
			command, _ := field("Command").Interface().(int)
			if !server.emit(object{"event": "applied", "index": index, "command": command}) || index != len(commands)+1 {
				continue
			}
			commands = append(commands, command)
			if hasSnapshots && settings.SnapshotEvery > 0 && index%settings.SnapshotEvery == 0 {
				compactor.Snapshot(index, snapshotOf(commands))
			}
		}
	}
}

// It begins with its index, as the snapshots of the lab's tester do. Some Rafts read that.
func snapshotOf(commands []int) []byte {
	var buffer bytes.Buffer
	must(gob.NewEncoder(&buffer).Encode(len(commands)))
	buffer.WriteString("commands")
	must(json.NewEncoder(&buffer).Encode(commands))
	return buffer.Bytes()
}

// A Raft may store a header of its own with the snapshot.
var commandsInSnapshot = regexp.MustCompile(`commands(\[[-\d,]*\])`)

func commandsIn(snapshot []byte) []int {
	commands := []int{}
	if match := commandsInSnapshot.FindSubmatch(snapshot); match != nil {
		must(json.Unmarshal(match[1], &commands))
	}
	return commands
}

// Ticks show that this process gets enough time. Each one also asks the Raft whether it leads.
func (server *incarnation) watch() {
	asks := make(chan struct{})
	defer close(asks)
	go func() {
		<-server.made
		reported := int64(-1)
		for range asks {
			state := server.call("GetState")
			if term := state[0].Int(); state[1].Bool() && term != reported {
				reported = term
				server.emit(object{"event": "leads", "term": term})
			}
		}
	}()
	for unanswered := 0; server.emit(object{"event": "tick", "isStuck": unanswered >= ticksUntilStuck}); {
		time.Sleep(tick)
		select {
		case asks <- struct{}{}:
			unanswered = 0
		default:
			unanswered++
		}
		if unanswered == ticksUntilStuck {
			stacks := make([]byte, 4<<20)
			fmt.Fprintf(os.Stderr, "GetState does not return. The goroutines:\n%s", stacks[:runtime.Stack(stacks, true)])
		}
	}
}

// The first of these methods that the value has.
func methodOf(value reflect.Value, names ...string) (method reflect.Value) {
	for _, name := range names {
		if method = value.MethodByName(name); method.IsValid() {
			break
		}
	}
	return method
}

func invoke(function reflect.Value, arguments ...interface{}) []reflect.Value {
	values := make([]reflect.Value, len(arguments))
	for index, argument := range arguments {
		values[index] = reflect.ValueOf(argument).Convert(function.Type().In(index))
	}
	return function.Call(values)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

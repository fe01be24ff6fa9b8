// A chaos test whose servers are processes. Each is this program again, and has its storage and its socket in
// the run's folder.

package cases

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"cases/rafttrace"
)

func TestMain(m *testing.M) {
	if address := os.Getenv("SERVER_ADDRESS"); address != "" {
		serve(address)
	}
	os.Exit(m.Run())
}

func must[Value any](value Value, err error) Value {
	if err != nil {
		panic(err)
	}
	return value
}

// post may lose the message, because its receiver may be down.
func post(folder string, m message) {
	if socket, err := net.Dial("unixgram", filepath.Join(folder, m.To+".socket")); err == nil {
		_, _ = socket.Write(must(json.Marshal(m)))
		_ = socket.Close()
	}
}

type process struct {
	*rafttrace.ChaosRun
	waiting *sync.Map
}

func serve(address string) {
	p := process{must(rafttrace.Join(address, timeout)), &sync.Map{}}
	var state stored
	if text, err := os.ReadFile(p.Server); err == nil {
		must(0, json.Unmarshal(text, &state))
	}
	_ = os.Remove(p.Server + ".socket")
	socket := must(net.ListenPacket("unixgram", p.Server+".socket"))
	server := startServer(p.Server, p.Servers, state, p)
	if plant("process") {
		panic("the planted bug")
	}
	fmt.Println("ready")
	go func() {
		// The input closes if the test dies.
		_, _ = os.Stdin.Read([]byte{0})
		os.Exit(1)
	}()
	for buffer := make([]byte, 1<<16); ; {
		var m message
		size, _, _ := socket.ReadFrom(buffer)
		must(0, json.Unmarshal(buffer[:size], &m))
		if m.Type == "propose" {
			go p.propose(server, m.Entries[0].Command.(string))
		} else if p.Trace.Received(p.Server, rafttrace.From(m.From, m)) == nil {
			go server.receive(m)
		}
	}
}

func (p process) propose(server *server, command string) {
	p.waiting.Store(command, true)
	if !server.propose(command) {
		p.waiting.Delete(command)
		p.Refused(command)
	}
}

func (p process) save(state stored) error {
	if err := p.BeforeWrite(p.Server, false); err != nil {
		return err
	}
	must(0, os.WriteFile(p.Server+".new", must(json.Marshal(state)), 0o600))
	return os.Rename(p.Server+".new", p.Server)
}

func (p process) send(m message) {
	if p.Trace.Sent(p.Server, rafttrace.To(m.To, m)) == nil {
		p.Carry(m.From, m.To, func() { post(".", m) })
	}
}

func (p process) apply(index int, command any) {
	_ = p.Trace.Applied(p.Server, index, command)
	if _, isAwaited := p.waiting.LoadAndDelete(command); isAwaited {
		p.Answered(command.(string))
	}
}

func TestProcesses(t *testing.T) {
	rafttrace.Chaos{Links: rafttrace.Unordered, ElectionTimeout: timeout, Runs: 1}.Test(t, func(run *rafttrace.ChaosRun) {
		folder, children := t.TempDir(), map[string]*exec.Cmd{}
		kill := func(child *exec.Cmd) { _, _ = child.Process.Kill(), child.Wait() }
		for step := run.Next(); step != nil; step = run.Next() {
			switch step.Kind {
			case "start":
				child := exec.Command(must(os.Executable()))
				child.Dir, child.Stderr = folder, os.Stderr
				child.Env = append(os.Environ(), "SERVER_ADDRESS="+run.Address(step.Server))
				_, output := must(child.StdinPipe()), must(child.StdoutPipe())
				must(0, child.Start())
				defer kill(child)
				children[step.Server] = child
				_, _ = output.Read([]byte{0})
			case "stop":
				kill(children[step.Server])
			case "propose":
				post(folder, message{Type: "propose", To: step.Server, Entries: []entry{{Command: step.Command}}})
			case "wait":
				time.Sleep(timeout / 10)
			}
		}
	})
}

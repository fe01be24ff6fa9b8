// Public API of dragonboat only: real NodeHosts, its TCP transport and its tan LogDB, on 127.0.0.1.
// One voter and one non-voting replica. The voter's process dies during one slow write.
// The exit code is 1 if it sees harm. `go run . after` is the control: the voter dies after that write.
package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"time"

	"github.com/lni/dragonboat/v4"
	"github.com/lni/dragonboat/v4/config"
	"github.com/lni/dragonboat/v4/logger"
	"github.com/lni/dragonboat/v4/plugin/tan"
	"github.com/lni/dragonboat/v4/raftio"
	pb "github.com/lni/dragonboat/v4/raftpb"
	sm "github.com/lni/dragonboat/v4/statemachine"
)

var addr = map[uint64]string{}

// chooseAddresses takes two free ports.
func chooseAddresses() {
	for id := uint64(1); id <= 2; id++ {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		must(err)
		defer listener.Close()
		addr[id] = listener.Addr().String()
	}
}

type list struct{ seen []string }

func (l *list) Update(e sm.Entry) (sm.Result, error) {
	l.seen = append(l.seen, fmt.Sprintf("%d:%s", e.Index, e.Cmd))
	return sm.Result{}, nil
}
func (l *list) Lookup(any) (any, error)                                                   { return fmt.Sprint(l.seen), nil }
func (l *list) SaveSnapshot(io.Writer, sm.ISnapshotFileCollection, <-chan struct{}) error { return nil }
func (l *list) RecoverFromSnapshot(io.Reader, []sm.SnapshotFile, <-chan struct{}) error   { return nil }
func (l *list) Close() error                                                              { return nil }

type factory struct{ dies string }
type db struct {
	raftio.ILogDB
	dies string
}

func (factory) Name() string { return tan.Factory.Name() }
func (f factory) Create(c config.NodeHostConfig, cb config.LogDBCallback, d, w []string) (raftio.ILogDB, error) {
	inner, err := tan.Factory.Create(c, cb, d, w)
	return db{inner, f.dies}, err
}
func (d db) SaveRaftState(us []pb.Update, worker uint64) error {
	for _, u := range us {
		for _, e := range u.EntriesToSave {
			if d.dies != "" && len(e.Cmd) > 0 && string(e.Cmd[1:]) == "LOST" {
				if d.dies == "after" {
					must(d.ILogDB.SaveRaftState(us, worker))
				}
				time.Sleep(time.Second)
				os.Exit(9)
			}
		}
	}
	return d.ILogDB.SaveRaftState(us, worker)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
func start(dir string, id uint64, dies string) *dragonboat.NodeHost {
	c := config.NodeHostConfig{NodeHostDir: fmt.Sprint(dir, "/", id), RTTMillisecond: 20, RaftAddress: addr[id]}
	c.Expert.LogDBFactory = factory{dies}
	nh, err := dragonboat.NewNodeHost(c)
	must(err)
	members := map[uint64]string{1: addr[1]}
	if id == 2 {
		members = nil
	}
	must(nh.StartReplica(members, id == 2, func(uint64, uint64) sm.IStateMachine { return &list{} },
		config.Config{ShardID: 1, ReplicaID: id, ElectionRTT: 10, HeartbeatRTT: 1, CheckQuorum: true, PreVote: true, IsNonVoting: id == 2}))
	return nh
}
func retry(f func(context.Context) error) {
	for i := 0; ; i++ {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		err := f(ctx)
		cancel()
		if err == nil {
			return
		} else if i > 100 {
			panic(err)
		}
		time.Sleep(100 * time.Millisecond)
	}
}
func write(nh *dragonboat.NodeHost, v string) {
	retry(func(c context.Context) error {
		_, err := nh.SyncPropose(c, nh.GetNoOPSession(1), []byte(v))
		return err
	})
}
func read(nh *dragonboat.NodeHost) (v any) {
	retry(func(c context.Context) (err error) { v, err = nh.SyncRead(c, 1, nil); return })
	return
}

func main() {
	for _, p := range []string{"raft", "rsm", "transport", "dragonboat", "logdb", "tan", "config", "raftpb", "settings", "registry", "server"} {
		logger.GetLogger(p).SetLevel(logger.CRITICAL)
	}
	if len(os.Args) == 5 { // the voter's first incarnation
		addr[1], addr[2] = os.Args[3], os.Args[4]
		nh := start(os.Args[2], 1, os.Args[1])
		retry(func(c context.Context) error { return nh.SyncRequestAddNonVoting(c, 1, 2, addr[2], 0) })
		write(nh, "first")
		time.Sleep(3 * time.Second)
		write(nh, "LOST")
		return
	}
	if readsDiffer(append(os.Args[1:], "during")[0]) {
		os.Exit(1)
	}
}

func readsDiffer(dies string) bool {
	chooseAddresses()
	dir, err := os.MkdirTemp("", "dbharm")
	must(err)
	defer os.RemoveAll(dir)
	learner := start(dir, 2, "")
	child := exec.Command(os.Args[0], dies, dir, addr[1], addr[2])
	child.Stderr = os.Stderr
	fmt.Println("the voter died:", child.Run())
	voter := start(dir, 1, "")
	read(voter)
	time.Sleep(3 * time.Second)
	b, a := read(learner), read(voter)
	fmt.Println("SyncRead on the non-voting:", b)
	fmt.Println("SyncRead on the voter:     ", a)
	if a != b {
		fmt.Println("HARM: linearizable reads differ, with no write between them")
	}
	write(voter, "second")
	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Second)
	defer cancel()
	v, err := learner.SyncRead(ctx, 1, nil)
	fmt.Println("after one more write, SyncRead on the non-voting:", v, err)
	voter.Close()
	learner.Close()
	return a != b
}

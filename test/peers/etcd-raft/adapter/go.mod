module lockstep-raft.test/peers/etcd-raft/adapter

go 1.27

require (
	go.etcd.io/raft/v3 v3.7.0
	google.golang.org/protobuf v1.36.11
	lockstep-raft.test/peers/go-host v0.0.0
)

replace lockstep-raft.test/peers/go-host => ../../go-host

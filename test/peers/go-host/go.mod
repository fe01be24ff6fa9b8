module lockstep-raft.test/peers/go-host

go 1.27

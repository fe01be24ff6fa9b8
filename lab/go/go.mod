module raftlab

go 1.27

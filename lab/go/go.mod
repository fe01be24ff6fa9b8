module raftlab

go 1.21

// Package labrpc stands in for the lab's network. It has the one call that a Raft uses.
package labrpc

type ClientEnd struct {
}

// Call reaches nobody. Lockstep must put its own network here.
func (end *ClientEnd) Call(method string, request interface{}, reply interface{}) bool {
	return false
}

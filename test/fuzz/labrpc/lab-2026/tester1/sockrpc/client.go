// Package sockrpc stands for the connection from a server's process to the tester of 2026.
package sockrpc

type RPCClnt struct {
	send func(string, interface{}, interface{}) bool
}

func (client *RPCClnt) RPCMarshall(method string, args interface{}, reply interface{}) bool {
	return client.send(method, args, reply)
}

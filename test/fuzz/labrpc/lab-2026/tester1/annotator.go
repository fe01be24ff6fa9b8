package tester

import "standin/tester1/sockrpc"

// In the lab of 2026, only the tester's daemon sets this client.
var rpcc *sockrpc.RPCClnt

func Annotate(tag, description, details string) {
	rpcc.RPCMarshall("annotate", []string{tag, description, details}, new(int))
}

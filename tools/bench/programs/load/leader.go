package main

import (
	"fmt"
	"time"
)

// How long a cluster may take to have a leader.
const electionPatience = 30 * time.Second

// findLeader asks one server after the other whether it leads, until one says so.
func findLeader(addresses []string, leads func(address string) (bool, error)) (string, error) {
	var last error
	for deadline := time.Now().Add(electionPatience); time.Now().Before(deadline); {
		for _, address := range addresses {
			is, err := leads(address)
			if err != nil {
				last = err
			} else if is {
				return address, nil
			}
		}
		time.Sleep(50 * time.Millisecond)
	}
	return "", fmt.Errorf("no server says that it leads; the last error: %v", last)
}

// connection is a client of one server, which takes puts only while it leads.
type connection interface {
	client
	close()
}

// leaderClient follows the leader, because a busy machine can cause an election at any time.
type leaderClient struct {
	// It is nil after a failed request.
	current connection
	connect func() (connection, error)
}

// followLeader connects clients to the leader. Each looks for it again after a failed request.
func followLeader(
	addresses []string,
	clients int,
	leads func(address string) (bool, error),
	dial func(address string) (connection, error),
) ([]client, error) {
	connect := func() (connection, error) {
		leader, err := findLeader(addresses, leads)
		if err != nil {
			return nil, err
		}
		return dial(leader)
	}
	var connected []client
	for len(connected) < clients {
		current, err := connect()
		if err != nil {
			return nil, err
		}
		connected = append(connected, &leaderClient{current, connect})
	}
	return connected, nil
}

func (c *leaderClient) put(key string, value []byte) error {
	if c.current == nil {
		current, err := c.connect()
		if err != nil {
			return err
		}
		c.current = current
	}
	err := c.current.put(key, value)
	if err != nil {
		c.current.close()
		c.current = nil
	}
	return err
}

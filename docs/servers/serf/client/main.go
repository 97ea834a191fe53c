// Command client tests whether the agents of Serf agree. A get succeeds if every agent lists all agents as alive. A post also
// changes a tag of one agent, and waits until every agent knows it.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	serf "github.com/hashicorp/serf/client"

	"github.com/orrery-sim/orrery/docs/servers/loop"
)

var agents = strings.Split(os.Args[1], ",")

func main() {
	for err := agree("", 0); err != nil; err = agree("", 0) {
		log.Println("waiting for the cluster:", err)
		time.Sleep(200 * time.Millisecond)
	}
	loop.Serve(do)
}

func do(ctx context.Context, op loop.Operation) (loop.Result, error) {
	if op.F == "get" {
		return loop.Result{}, agree("", 0)
	}
	agent := agents[op.ID%len(agents)]
	err := call(agent, func(c *serf.RPCClient) error { return c.UpdateTags(map[string]string{"id": strconv.Itoa(op.ID)}, nil) })
	if err != nil {
		return loop.Result{}, err
	}
	for err = agree(agent, op.ID); err != nil && ctx.Err() == nil; err = agree(agent, op.ID) {
		time.Sleep(200 * time.Millisecond)
	}
	return loop.Result{Server: agent}, err
}

// agree returns an error unless every agent lists all agents as alive, and the one named tagged with at least this id.
func agree(tagged string, id int) error {
	for _, agent := range agents {
		var members []serf.Member
		if err := call(agent, func(c *serf.RPCClient) (err error) { members, err = c.Members(); return err }); err != nil {
			return err
		}
		if len(members) != len(agents) {
			return fmt.Errorf("%s lists %d members", agent, len(members))
		}
		for _, m := range members {
			if m.Status != "alive" {
				return fmt.Errorf("%s lists %s as %s", agent, m.Name, m.Status)
			}
			if known, err := strconv.Atoi(m.Tags["id"]); m.Name == tagged && (err != nil || known < id) {
				return fmt.Errorf("%s has an old tag of %s", agent, m.Name)
			}
		}
	}
	return nil
}

// call uses a new connection, because the library does not reconnect.
func call(agent string, use func(*serf.RPCClient) error) error {
	c, err := serf.ClientFromConfig(&serf.Config{Addr: agent + ":7373", Timeout: time.Second})
	if err != nil {
		return err
	}
	return errors.Join(use(c), c.Close())
}

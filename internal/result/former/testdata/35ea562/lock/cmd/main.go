// Command cmd runs the scenarios of lock: go run ./lock/cmd list
package main

import (
	"github.com/orrery-sim/orrery/cmd"
	"github.com/orrery-sim/orrery/scenarios"

	"example.com/user/35ea562/lock"
)

func main() { cmd.Main(scenarios.Catalog{lock.System}) }

package faults_test

import (
	"testing"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/sim"
)

// maintained is a toy whose servers log a line 5 ms after each command.
type maintained struct{ *toy }

func (c maintained) Commands() []string { return []string{"join", "leave"} }

func (c maintained) Command(name, server string) {
	c.w.Lookup(server).Go(name, func(p *sim.Proc) {
		p.Sleep(5 * time.Millisecond)
		p.Log("done")
	})
}

// struckCommands counts the commands of 40 seeds whose logged line a fault follows at once. Each saved run must repeat its storm.
func struckCommands(t *testing.T, commands ...string) (n int) {
	t.Helper()
	storm := faults.DefaultStorm
	storm.Dense, storm.Commands, storm.Budget = true, commands, faults.Budget{Down: faults.AllServers}
	for seed := range uint64(40) {
		c, again := maintained{newToy(t, seed, 3)}, maintained{newToy(t, seed, 3)}
		plan := faults.NewPlan(c)
		plan.AddStorm(&storm, denseLength)
		c.w.Run(denseLength)
		drawn := plan.Drawn()
		if _, err := drawn.Install(again); err != nil {
			t.Fatal(err)
		}
		if again.w.Run(denseLength); again.w.Hash() != c.w.Hash() {
			t.Errorf("seed %d goes differently with its drawn faults:\n%s", seed, drawn)
		}
		for i := 1; i < len(drawn); i++ {
			action, _ := drawn[i-1].Step.(faults.Action)
			if lag := drawn[i].At - drawn[i-1].At - 5*time.Millisecond; action.Name == "do" && lag >= 0 && lag < 10*time.Microsecond {
				n++
			}
		}
	}
	return n
}

func TestStormWithDifferentCommandsHasMaintenance(t *testing.T) {
	if got, usual := struckCommands(t, "join", "leave"), struckCommands(t, "join", "join"); got <= 3*usual+10 {
		t.Errorf("a fault follows the line of %d commands if they differ, and of %d if they do not", got, usual)
	}
}

package crush

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/internal/dev/golden"
	_ "github.com/orrery-sim/orrery/nodes/systest" // for its flag -systest.seeds
	"pgregory.net/rapid"
)

// cluster is a tree with the disks that are out, or keep only a part of their data.
type cluster struct {
	root  *Item
	keeps map[int]Weight
	apart int
	disks int // to choose
}

func (c cluster) rule() Rule {
	return Rule{Apart: c.apart, Keeps: func(disk int) Weight {
		if w, known := c.keeps[disk]; known {
			return w
		}
		return One
	}}
}

// grow returns racks of servers of disks.
func grow(racks, servers, disks int, weight func(disk int) Weight) *Item {
	id, disk := 0, -1
	var level func(counts ...int) *Item
	level = func(counts ...int) *Item {
		if len(counts) == 0 {
			disk++
			return &Item{ID: disk, Weight: weight(disk)}
		}
		var items []*Item
		for range counts[0] {
			items = append(items, level(counts[1:]...))
		}
		id--
		return Bucket(id, items...)
	}
	return level(racks, servers, disks)
}

// mappings returns what we choose for the numbers below n, as crushtool prints it.
func (c cluster) mappings(n int) string {
	var b strings.Builder
	for i, choose := range []func(*Item, uint32, int) []int{c.rule().First, c.rule().Spread} {
		for x := range n {
			disks := strings.ReplaceAll(fmt.Sprint(choose(c.root, uint32(x), c.disks)), "-1", "2147483647")
			fmt.Fprintf(&b, "CRUSH rule %d x %d %s\n", i, x, strings.ReplaceAll(disks, " ", ","))
		}
	}
	return b.String()
}

// text returns the tree in crushtool's language.
func (c cluster) text() string {
	var devices, buckets strings.Builder
	name := func(item *Item) string { return strings.ReplaceAll(fmt.Sprintf("i%d", item.ID), "-", "b") }
	var write func(b *Item)
	write = func(b *Item) {
		if b.Level == 0 {
			fmt.Fprintf(&devices, "device %d %s\n", b.ID, name(b))
			return
		}
		for _, item := range b.Items {
			write(item)
		}
		fmt.Fprintf(&buckets, "level%d %s {\n id %d\n alg straw2\n hash 0\n", b.Level, name(b), b.ID)
		for _, item := range b.Items {
			fmt.Fprintf(&buckets, " item %s weight %.5f\n", name(item), float64(item.Weight)/float64(One))
		}
		buckets.WriteString("}\n")
	}
	write(c.root)
	step := "chooseleaf"
	if c.apart == 0 {
		step = "choose" // as in Ceph's own rules
	}
	rule := func(id int, steps, mode string) string {
		return fmt.Sprintf("rule r%d {\n id %d\n type replicated\n min_size 1\n max_size 10\n%s step take %s\n step %s %s 0 type level%d\n step emit\n}\n",
			id, id, steps, name(c.root), step, mode, c.apart)
	}
	return "tunable choose_local_tries 0\ntunable choose_local_fallback_tries 0\ntunable choose_total_tries 50\n" +
		"tunable chooseleaf_descend_once 1\ntunable chooseleaf_vary_r 1\ntunable chooseleaf_stable 1\n" +
		devices.String() + "type 0 level0\ntype 1 level1\ntype 2 level2\ntype 3 level3\n" + buckets.String() +
		rule(0, "", "firstn") + rule(1, " step set_chooseleaf_tries 5\n step set_choose_tries 100\n", "indep")
}

// ask returns the mappings of crushtool.
func (c cluster) ask(t interface{ Fatalf(string, ...any) }, dir string, n int) string {
	run := func(args ...string) string {
		out, err := exec.Command("crushtool", args...).CombinedOutput()
		if err != nil {
			t.Fatalf("crushtool %s: %v\n%s", strings.Join(args, " "), err, out)
		}
		return string(out)
	}
	source, compiled := filepath.Join(dir, "map.txt"), filepath.Join(dir, "map")
	if err := os.WriteFile(source, []byte(c.text()), 0o666); err != nil {
		t.Fatalf("%v", err)
	}
	run("-c", source, "-o", compiled)
	args := []string{"-i", compiled, "--test", "--show-mappings", "--num-rep", fmt.Sprint(c.disks), "--min-x", "0", "--max-x", fmt.Sprint(n - 1)}
	for disk, w := range c.keeps {
		args = append(args, "--weight", fmt.Sprint(disk), fmt.Sprint(float64(w)/float64(One)))
	}
	return run(args...)
}

func installed() bool {
	_, err := exec.LookPath("crushtool")
	return err == nil
}

// TestMappings compares the package with mappings that crushtool 16.2.15 printed, of Debian 12. The commands were:
//
//	crushtool -c map.txt -o map
//	crushtool -i map --test --show-mappings --num-rep N --min-x 0 --max-x 59 --weight DISK PART
//
// Where crushtool is installed, the test runs them again.
func TestMappings(t *testing.T) {
	even := func(int) Weight { return One }
	for name, c := range map[string]cluster{
		"racks":  {root: grow(4, 2, 2, even), apart: 2, disks: 3},
		"uneven": {root: grow(2, 3, 2, func(disk int) Weight { return One / 2 * Weight(1+disk%5) }), apart: 1, disks: 5, keeps: map[int]Weight{2: 0, 7: One / 4}},
		"disks":  {root: grow(1, 1, 6, func(disk int) Weight { return One * Weight(5-disk) }), apart: 0, disks: 5, keeps: map[int]Weight{1: 0}},
	} {
		t.Run(name, func(t *testing.T) {
			const n = 60
			ours := c.mappings(n)
			if installed() {
				if theirs := c.ask(t, t.TempDir(), n); ours != theirs {
					t.Fatalf("crushtool has other mappings:\n%s", firstDifference(ours, theirs))
				}
			}
			golden.Check(t, ours, filepath.Join("testdata", name+".txt"))
		})
	}
}

// TestCrushtool compares random trees with crushtool.
func TestCrushtool(t *testing.T) {
	if !installed() {
		effort.Missing(t, "there is no crushtool here: apt-get install ceph-base")
	}
	dir := t.TempDir()
	rapid.Check(t, func(t *rapid.T) {
		quarters := rapid.SliceOfN(rapid.IntRange(0, 12), 64, 64).Draw(t, "weights")
		keeps := rapid.MapOfN(rapid.IntRange(0, 15), rapid.SampledFrom([]Weight{0, One / 4, One / 2, One}), 0, 6).Draw(t, "keeps")
		small := rapid.IntRange(1, 4)
		c := cluster{
			root:  grow(small.Draw(t, "racks"), small.Draw(t, "servers"), small.Draw(t, "disks"), func(disk int) Weight { return One / 4 * Weight(quarters[disk]) }),
			keeps: keeps, apart: rapid.IntRange(0, 2).Draw(t, "apart"), disks: rapid.IntRange(1, 6).Draw(t, "chosen"),
		}
		if ours, theirs := c.mappings(200), c.ask(t, dir, 200); ours != theirs {
			t.Fatalf("crushtool has other mappings:\n%s\nfor\n%s", firstDifference(ours, theirs), c.text())
		}
	})
}

func firstDifference(ours, theirs string) string {
	a, b := strings.Split(ours, "\n"), strings.Split(theirs, "\n")
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return fmt.Sprintf("ours:   %s\ntheirs: %s", a[i], b[i])
		}
	}
	return fmt.Sprintf("ours has %d lines, theirs %d", len(a), len(b))
}

// TestMoved adds a disk with a share of the weight. About the same share of the data moves, and all of it to the new disk.
func TestMoved(t *testing.T) {
	const inputs = 20_000
	choose := func(last Weight, x int) []int {
		root := grow(1, 1, 10, func(disk int) Weight {
			if disk == 9 {
				return last
			}
			return One
		})
		return cluster{root: root}.rule().First(root, uint32(x), 1)
	}
	for _, last := range []Weight{One / 2, One, 3 * One} {
		moved := 0
		for x := range inputs {
			before, after := choose(0, x), choose(last, x)
			if !slices.Equal(before, after) {
				if moved++; after[0] != 9 {
					t.Fatalf("%d moved from disk %d to disk %d, which is not new", x, before[0], after[0])
				}
			}
		}
		want := float64(last) / float64(last+9*One)
		if share := float64(moved) / inputs; share < want-0.01 || share > want+0.01 {
			t.Errorf("a disk with %.3f of the weight got %.3f of the data", want, share)
		}
	}
}

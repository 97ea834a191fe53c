package shape

import (
	"maps"
	"slices"
	"strconv"

	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// block is a block with its place in the tree.
type block struct {
	picture.Block
	parent *block
	depth  int
	leaf   bool
	branch *branch
}

// branch is a chain of blocks that stand in one row.
type branch struct {
	blocks []*block // the newest first
	nodes  []string // whose heads are on it; none if it was dropped
}

// tree draws time from left to right. Each branch that a server builds on has a row, with these servers at its end: above
// the first branch, and below the others. Dropped branches come last.
func (s *sheet) tree(t picture.Tree) {
	g := treeGrid{step: 3}
	if s.wide() {
		g.step, g.gap = 5, 1
	}
	branches := branchesOf(t)
	g.depths = shownDepths(branches, (s.Columns+g.step-1)/g.step-1)
	height := s.branchRows(branches, &g)
	for i, br := range branches {
		y, drawn := g.rows[br]
		if !drawn {
			continue
		}
		for _, b := range br.blocks {
			if slices.Contains(g.depths, b.depth) {
				s.block(b, g.x(b), y, g.step)
				s.link(b, g)
			}
		}
		end, rows := g.x(br.blocks[0])+g.step-1, s.headRows(br)
		if rows > 0 {
			needs, top := -1, y+1+g.gap
			for _, name := range br.nodes {
				needs += sign + width(name) + 1
			}
			if i == 0 {
				top = y - g.gap - rows
			}
			left := max(min(end, s.Columns)-needs, min(g.x(br.blocks[len(br.blocks)-1])+1, s.Columns-needs), 0)
			s.flowSome(left, top, s.Columns-left, rows, br.nodes)
		} else if len(br.blocks) > 1 && !slices.ContainsFunc(s.marks, func(m Mark) bool { return m.Y == y && m.X >= end }) {
			s.note(end+1, y, s.Columns, words.Grouped(len(br.blocks))+" dropped", Warn)
		}
	}
	s.centre(height)
}

// treeGrid is where the blocks stand.
type treeGrid struct {
	step   int   // columns from one block to the next
	gap    int   // free rows between blocks and servers
	depths []int // that have a column, in order
	rows   map[*branch]int
}

func (g treeGrid) x(b *block) int {
	i, _ := slices.BinarySearch(g.depths, b.depth)
	return i * g.step
}

// headRows returns the number of rows for the servers of a branch.
func (s *sheet) headRows(br *branch) int { return min(flowRows(s.Columns, br.nodes), 2) }

// link draws the line to a block from the last one before it that is drawn.
func (s *sheet) link(b *block, g treeGrid) {
	before := b.parent
	for before != nil && !slices.Contains(g.depths, before.depth) {
		before = before.parent
	}
	if before == nil {
		return
	}
	y := g.rows[b.branch]
	if from, drawn := g.rows[before.branch]; drawn && from <= y {
		m := Mark{Kind: Line, X: g.x(before), Y: from, W: g.x(b) - g.x(before) + 1, H: y - from + 1, Tone: Soft}
		if before != b.parent {
			m.Fill = Dotted
			s.explain(Bar, Soft, Dotted, "blocks left out")
		}
		s.add(m)
	}
}

func (s *sheet) block(b *block, x, y, step int) {
	m := Mark{Kind: Bar, X: x, Y: y, W: (step + 1) / 2, Tone: series(0), Fill: Solid, Tall: s.wide(), ID: "#" + strconv.FormatUint(b.ID, 36)}
	if len(b.branch.nodes) == 0 {
		m.Tone, m.Fill = Soft, Hatched
		s.explain(Bar, Soft, Hatched, "dropped")
	} else {
		s.explain(Bar, m.Tone, Solid, "block")
	}
	if b.Followed {
		s.add(Mark{Kind: Outline, X: x, Y: y, W: m.W})
		s.pin(x, y, m.W)
	} else if count := words.Grouped(b.Items); b.Items > 0 && s.wide() && width(count) < m.W {
		m.Text = count
		s.explain(Text, "", "", "numbers are items in a block")
	}
	s.add(m)
}

// branchesOf splits a tree into branches: first those of the heads, in their order, then the dropped ones, the newest first.
// A branch comes after the one that it leaves.
func branchesOf(t picture.Tree) (branches []*branch) {
	blocks := map[uint64]*block{}
	var all []*block
	for _, b := range t.Blocks {
		if blocks[b.ID] != nil {
			continue
		}
		next := &block{Block: b, parent: blocks[b.Parent], leaf: true}
		if next.parent != nil {
			next.depth, next.parent.leaf = next.parent.depth+1, false
		}
		blocks[b.ID], all = next, append(all, next)
	}
	claim := func(tip *block) {
		br := &branch{}
		b := tip
		for ; b != nil && b.branch == nil; b = b.parent {
			b.branch, br.blocks = br, append(br.blocks, b)
		}
		if len(br.blocks) > 0 {
			branches = append(branches, br)
		}
	}
	for _, h := range t.Heads {
		tip := blocks[h.Block]
		for _, other := range t.Heads { // a server that only lags has no branch of its own
			if b := blocks[other.Block]; tip != nil && b != nil && b.branch == nil && descends(b, tip) {
				tip = b
			}
		}
		claim(tip)
		if b := blocks[h.Block]; b != nil {
			b.branch.nodes = append(b.branch.nodes, h.Node)
		}
	}
	slices.SortStableFunc(all, func(a, b *block) int { return b.depth - a.depth })
	for _, b := range all {
		if b.leaf {
			claim(b)
		}
	}
	return branches
}

func descends(b, from *block) bool {
	for b != nil && b.depth > from.depth {
		b = b.parent
	}
	return b == from
}

// shownDepths chooses the depths that get a column: those of followed blocks, the ends of recent branches, and then the newest.
func shownDepths(branches []*branch, most int) []int {
	chosen, newest := map[int]bool{}, -1
	choose := func(depth int) {
		if len(chosen) < most && depth >= 0 {
			chosen[depth] = true
		}
	}
	for _, br := range branches {
		newest = max(newest, br.blocks[0].depth)
	}
	choose(newest)
	for _, wanted := range []func(*branch) bool{
		func(br *branch) bool {
			return slices.ContainsFunc(br.blocks, func(b *block) bool { return b.Followed })
		},
		func(br *branch) bool { return len(br.nodes) > 0 },
		func(br *branch) bool { return br.blocks[0].depth+3*len(br.blocks)+most > newest },
	} {
		for _, br := range branches {
			if !wanted(br) {
				continue
			}
			for _, b := range br.blocks {
				if b.Followed {
					choose(b.depth)
				}
			}
			if first := br.blocks[len(br.blocks)-1]; first.parent != nil {
				choose(first.depth)
				choose(first.depth - 1)
				choose(br.blocks[0].depth)
			}
		}
	}
	for depth := newest; depth >= 0 && len(chosen) < most; depth-- {
		choose(depth)
	}
	return slices.Sorted(maps.Keys(chosen))
}

// branchRows gives a row to each branch that can be seen and fits, and returns the height of them all. Dropped branches share
// a row if they are apart.
func (s *sheet) branchRows(branches []*branch, g *treeGrid) (height int) {
	const usual = 6 // rows of branches and their servers
	pitch, next := s.pitch(usual), 0
	g.rows = map[*branch]int{}
	oldest := map[int]int{} // by row of dropped branches: the first depth in use
	for i, br := range branches {
		first := br.blocks[len(br.blocks)-1]
		if !slices.ContainsFunc(br.blocks, func(b *block) bool { return slices.Contains(g.depths, b.depth) }) {
			continue
		}
		y, needs := next, 1
		if rows := s.headRows(br); rows > 0 && i == 0 {
			y += rows + g.gap
		} else if rows > 0 {
			needs += rows + g.gap
		}
		for _, row := range slices.Sorted(maps.Keys(oldest)) {
			if br.blocks[0].depth < oldest[row] && (first.parent == nil || g.rows[first.parent.branch] < row) {
				y = min(y, row)
			}
		}
		if y+needs > s.Rows {
			continue
		}
		if g.rows[br], height = y, max(height, y+needs); len(br.nodes) == 0 {
			oldest[y] = first.depth - 1
		}
		next = max(next, y+needs+pitch-1)
	}
	return height
}
